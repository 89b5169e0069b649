//! Maps an OpenID Connect provider's claims to Lectern's `Claims`.

use serde_json::{Map, Value};

use crate::{Claims, OidcSettings, ProviderError};

/// Returns true if any of the configured claims is missing.
pub(super) fn lacks_any(claims: &Map<String, Value>, settings: &OidcSettings) -> bool {
    let names = &settings.claims;
    let groups = (!settings.course_creators.is_empty()).then_some(&names.groups);
    let mut used = [&names.sis_id, &names.username, &names.name, &names.email].into_iter().chain(groups);
    used.any(|name| !name.is_empty() && !claims.contains_key(name))
}

/// Extracts the user's identity from the provider's claims. Ignores the e-mail address if it is marked as unverified.
pub(super) fn read(claims: &Map<String, Value>, settings: &OidcSettings) -> Result<Claims, ProviderError> {
    let names = &settings.claims;
    let first = |name: &str| values(claims.get(name)).into_iter().next().unwrap_or_default();
    let is_unverified = values(claims.get("email_verified")) == ["false"];
    let claim = |name: &str| if name == "email" && is_unverified { String::new() } else { first(name) };
    let mut groups = values(claims.get(&names.groups));
    groups.retain(|group| settings.course_creators.contains(group));
    Ok(Claims {
        subject: first("sub"),
        sis_user_id: claim(&names.sis_id),
        username: without_domain(claim(&names.username), &settings.username_domain)?,
        name: claim(&names.name),
        email: claim(&names.email),
        groups,
    })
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
fn without_domain(username: String, domain: &str) -> Result<String, ProviderError> {
    match username.rsplit_once('@') {
        _ if domain.is_empty() => Ok(username),
        Some((local, user_domain)) if user_domain.eq_ignore_ascii_case(domain) => Ok(local.to_owned()),
        _ => Err(ProviderError::NotAccepted(format!("the username `{username}` does not end with @{domain}"))),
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
