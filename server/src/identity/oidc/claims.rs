//! Maps an OpenID Connect provider's claims to Lectern's `Claims`.

use serde_json::{Map, Value};

use crate::identity::{Claims, GroupList, OidcSettings, ProviderError};

pub(super) fn lacks_any(claims: &Map<String, Value>, settings: &OidcSettings) -> bool {
    let names = &settings.claims;
    let groups = (!settings.course_creators.is_empty()).then_some(&names.groups);
    let mut used =
        [&names.subject, &names.sis_id, &names.username, &names.name, &names.email].into_iter().chain(groups);
    used.any(|name| !name.is_empty() && find(claims, name).is_none())
}

/// Extracts the user's identity from the provider's claims. Ignores the e-mail address if it is marked as unverified.
pub(super) fn read(claims: &Map<String, Value>, settings: &OidcSettings) -> Result<Claims, ProviderError> {
    let names = &settings.claims;
    let first = |name: &str| values(find(claims, name)).into_iter().next().unwrap_or_default();
    let is_unverified = values(claims.get("email_verified")) == ["false"];
    let claim = |name: &str| if name == "email" && is_unverified { String::new() } else { first(name) };
    let subject = first(&names.subject);
    if subject.is_empty() {
        let problem = format!("the provider sends no claim `{}`; correct claims.subject or scopes", names.subject);
        return Err(ProviderError::Misconfigured(problem));
    }
    if settings.is_google() {
        require_google_owns_address(&first("email"), &first("hd"))?;
    }
    let mut groups = values(find(claims, &names.groups));
    groups.retain(|group| settings.course_creators.contains(group));
    Ok(Claims {
        subject,
        sis_user_id: claim(&names.sis_id),
        username: without_domain(claim(&names.username), &settings.username_domain)?,
        name: claim(&names.name),
        email: claim(&names.email),
        groups,
        group_list: group_list(claims, &names.groups),
    })
}

/// Looks up a claim by its name, or else by a path such as `realm_access.roles`. The whole name is tried first, because
/// some providers use URLs as names.
fn find<'a>(claims: &'a Map<String, Value>, name: &str) -> Option<&'a Value> {
    claims.get(name).or_else(|| {
        name.match_indices('.').find_map(|(at, _)| find(claims.get(&name[..at])?.as_object()?, &name[at + 1..]))
    })
}

/// Above 200 groups, Entra ID omits the claim and names it in `_claim_names`, or sets `hasgroups`. Its documentation
/// calls this the "groups overage claim".
fn group_list(claims: &Map<String, Value>, name: &str) -> GroupList {
    if find(claims, name).is_some() {
        return GroupList::Complete;
    }
    let is_elsewhere = claims.get("_claim_names").is_some_and(|names| names.get(name).is_some());
    let is_omitted = name == "groups" && values(claims.get("hasgroups")) == ["true"];
    if is_elsewhere || is_omitted { GroupList::TooLong } else { GroupList::Missing }
}

/// Rejects a personal Google account with a non-Gmail address, because the account's owner may no longer control that
/// address. Google sets the `hd` (hosted domain) claim only for accounts that an institution manages. See "Verify the
/// Google ID token" in Google's documentation.
fn require_google_owns_address(email: &str, hosted_domain: &str) -> Result<(), ProviderError> {
    let is_gmail = ["@gmail.com", "@googlemail.com"].iter().any(|domain| email.to_lowercase().ends_with(domain));
    if is_gmail || email.is_empty() || !hosted_domain.is_empty() {
        return Ok(());
    }
    Err(ProviderError::NotAccepted(format!("{email} is a personal Google account")))
}

/// Returns a claim's values as strings. Some providers send ids as numbers, or single values as lists.
fn values(claim: Option<&Value>) -> Vec<String> {
    match claim {
        Some(Value::String(text)) => vec![text.clone()],
        Some(value @ (Value::Number(_) | Value::Bool(_))) => vec![value.to_string()],
        Some(Value::Array(list)) => list.iter().flat_map(|value| values(Some(value))).collect(),
        _ => Vec::new(),
    }
}

/// Strips the institution's domain from a username. Rejects other domains, so that a guest can't take over the account
/// of a local user with the same name.
fn without_domain(username: String, domains: &[String]) -> Result<String, ProviderError> {
    match username.rsplit_once('@') {
        _ if domains.is_empty() => Ok(username),
        Some((local, domain)) if domains.iter().any(|ours| ours.eq_ignore_ascii_case(domain)) => Ok(local.to_owned()),
        _ => {
            let domains = domains.join(" or @");
            Err(ProviderError::NotAccepted(format!("the username `{username}` does not end with @{domains}")))
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn read_with(settings: &str, claims: &Value) -> Result<Claims, ProviderError> {
        read(claims.as_object().unwrap(), &toml::from_str(settings).unwrap())
    }

    /// Also checks that groups outside `course_creators` are dropped.
    #[test]
    fn reads_numeric_and_list_claims() {
        let claims = json!({
            "sub": "u1", "number": 4711, "preferred_username": ["zoe"], "email": "zoe@uni.example",
            "groups": ["chess", "staff"],
        });
        let read = read_with("course_creators = ['staff']\nclaims.sis_id = 'number'", &claims).unwrap();
        assert_eq!([&read.subject, &read.sis_user_id, &read.username], ["u1", "4711", "zoe"]);
        assert_eq!((&*read.email, read.groups), ("zoe@uni.example", vec!["staff".to_owned()]));
    }

    #[test]
    fn reads_nested_claims() {
        let claims = json!({
            "sub": "u1", "realm_access": {"roles": ["staff"]},
            "resource_access": {"lectern.uni.example": {"roles": ["staff"]}}, "https://uni.example/roles": "staff",
        });
        for name in ["realm_access.roles", "resource_access.lectern.uni.example.roles", "https://uni.example/roles"] {
            let read = read_with(&format!("course_creators = ['staff']\nclaims.groups = '{name}'"), &claims).unwrap();
            assert_eq!(read.groups, ["staff"], "{name}");
        }
    }

    #[test]
    fn subject_can_be_another_claim() {
        let subject = |claims| read_with("claims.subject = 'oid'", &claims).map(|read| read.subject);
        assert_eq!(subject(json!({"sub": "pairwise", "oid": "permanent"})).as_deref(), Ok("permanent"));
        assert!(matches!(subject(json!({"sub": "pairwise"})), Err(ProviderError::Misconfigured(_))));
    }

    #[test]
    fn detects_group_overage() {
        for (claims, expected) in [
            (json!({"sub": "u1", "groups": []}), GroupList::Complete),
            (json!({"sub": "u1"}), GroupList::Missing),
            (json!({"sub": "u1", "_claim_names": {"groups": "src1"}}), GroupList::TooLong),
            (json!({"sub": "u1", "hasgroups": true}), GroupList::TooLong),
        ] {
            assert_eq!(read_with("", &claims).unwrap().group_list, expected, "{claims}");
        }
    }

    #[test]
    fn rejects_personal_google_account() {
        let settings = "issuer = 'https://accounts.google.com'\nclaims.username = 'email'";
        let mut claims = json!({"sub": "u1", "email": "zoe@uni.example", "email_verified": true});
        assert!(matches!(read_with(settings, &claims), Err(ProviderError::NotAccepted(_))));
        claims["hd"] = "uni.example".into();
        assert_eq!(read_with(settings, &claims).unwrap().username, "zoe@uni.example");
    }

    #[test]
    fn accepts_several_domains() {
        let settings = "username_domain = ['uni.example', 'students.uni.example']";
        let username = |name: &str| read_with(settings, &json!({"sub": "u1", "preferred_username": name}));
        assert_eq!(username("zoe@students.uni.example").unwrap().username, "zoe");
        assert_eq!(username("ines@uni.example").unwrap().username, "ines");
        assert!(username("eve@alumni.uni.example").is_err());
    }

    #[test]
    fn ignores_unverified_email() {
        for verified in [json!(false), json!("false")] {
            let claims = json!({"sub": "u1", "email": "dean@uni.example", "email_verified": verified});
            let read = read_with("claims.username = 'email'", &claims).unwrap();
            assert_eq!([read.email, read.username], ["", ""]);
        }
    }

    /// If the username were accepted, a guest could take over the account of a local user with the same name.
    #[test]
    fn rejects_username_from_other_domain() {
        let username = |name: &str| {
            let claims = json!({"sub": "u1", "preferred_username": name});
            read_with("username_domain = 'uni.example'", &claims).map(|read| read.username).ok()
        };
        assert_eq!(username("zoe@Uni.Example").as_deref(), Some("zoe"));
        for other in ["zoe@other.example", "zoe@uni.example@other.example", "zoe@notuni.example", "zoe"] {
            assert_eq!(username(other), None, "{other}");
        }
    }
}
