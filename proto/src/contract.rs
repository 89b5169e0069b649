//! Tracks which request fields of the API contract a client knows.
//!
//! On the wire, a field that a client has cleared looks the same as a field that the client doesn't know. The client
//! therefore lists the fields it knows in the [`HEADER`], as a release number plus any newer fields. Updates keep the
//! stored values of all other fields.
//!
//! The build finds newer fields by comparing the current contract with the released one in `releases.tsv`. New
//! fields need no annotation.

/// The request header in which a client states which fields it knows, such as
/// `lectern-contract: 0.1.0 AssignmentGroupSettings.bonus`.
pub const HEADER: &str = "lectern-contract";

/// The release to assume if a request has no `lectern-contract` header, as `docs/reference/api.md` promises.
const DEFAULT_RELEASE: Version = [0, 2, 0];

/// Major, minor and patch number.
pub type Version = [u32; 3];

/// A field or enum value that was added to a request after the method was first released.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AddedField {
    /// `Message.field` or `Enum.VALUE`.
    pub name: &'static str,
    /// The version that introduced the field or value.
    pub since: Version,
}

#[allow(clippy::all, clippy::pedantic)]
mod generated {
    use super::{AddedField, Version};

    include!(concat!(env!("OUT_DIR"), "/added_fields.rs"));
}

/// Returns the fields, including nested ones, that were added to a method's request after the method was first
/// released. `path` is the method's gRPC path.
pub fn added_fields(path: &str) -> &'static [AddedField] {
    generated::added_fields(path)
}

/// Returns the `lectern-contract` header to send when calling the method at `path`. Returns `None` if no header is
/// needed, because the request has gained no fields since `DEFAULT_RELEASE`.
pub fn header(path: &str) -> Option<String> {
    let added = added_fields(path);
    if added.iter().all(|field| field.since <= DEFAULT_RELEASE) {
        return None;
    }
    let release = generated::LAST_RELEASE.map(|number| number.to_string()).join(".");
    let unreleased = added.iter().filter(|field| field.since > generated::LAST_RELEASE).map(|field| field.name);
    Some([release.as_str()].into_iter().chain(unreleased).collect::<Vec<_>>().join(" "))
}

/// Returns the request fields that the client doesn't know, according to its header. Returns `None` if the header is
/// malformed.
///
/// The header may name releases and fields that this build doesn't have.
pub fn unknown_fields(path: &str, header: Option<&str>) -> Option<Vec<String>> {
    let mut words = header.unwrap_or_default().split([' ', ',']).filter(|word| !word.is_empty());
    let release = match header {
        Some(_) => parse_version(words.next()?)?,
        None => DEFAULT_RELEASE,
    };
    let named: Vec<&str> = words.collect();
    let unknown = added_fields(path).iter().filter(|field| field.since > release && !named.contains(&field.name));
    Some(unknown.map(|field| field.name.to_owned()).collect())
}

fn parse_version(text: &str) -> Option<Version> {
    text.split('.').map(|number| number.parse().ok()).collect::<Option<Vec<u32>>>()?.try_into().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    const UPDATE_GROUP: &str = "/lectern.v1.GradingService/UpdateAssignmentGroup";
    const CHOOSE_ATTEMPT: &str = "/lectern.v1.SubmissionService/ChooseAttempt";
    /// Added in 0.2.0.
    const BONUS: &str = "AssignmentGroupSettings.bonus";
    /// Added in 0.3.0.
    const USER: &str = "ChooseAttemptRequest.user";

    fn knows(path: &str, header: Option<&str>, field: &str) -> bool {
        !unknown_fields(path, header).unwrap().iter().any(|name| name == field)
    }

    #[test]
    fn known_fields_depend_on_release() {
        assert!(!knows(UPDATE_GROUP, Some("0.1.0"), BONUS));
        assert!(knows(UPDATE_GROUP, Some("0.1.0"), "AssignmentGroupSettings.weight"));
        assert!(knows(UPDATE_GROUP, Some("0.2.0"), BONUS));
        assert!(!knows(CHOOSE_ATTEMPT, Some("0.2.0"), USER));
        assert!(knows(CHOOSE_ATTEMPT, Some("0.3.0"), USER));
        assert!(knows(CHOOSE_ATTEMPT, Some("12.0.0 Future.field"), USER));
        assert!(!knows("/lectern.v1.QuizService/UpdateItem", Some("0.1.0"), "ItemKind.ITEM_KIND_ESSAY"));
    }

    #[test]
    fn fields_listed_in_header_are_known() {
        assert!(knows(UPDATE_GROUP, Some(&format!("0.1.0 {BONUS}")), BONUS));
        assert_eq!(unknown_fields(CHOOSE_ATTEMPT, header(CHOOSE_ATTEMPT).as_deref()), Some(Vec::new()));
    }

    #[test]
    fn missing_header_implies_release_0_2_0() {
        assert!(knows(UPDATE_GROUP, None, BONUS));
        assert!(!knows(CHOOSE_ATTEMPT, None, USER));
    }

    #[test]
    fn malformed_contract_header_is_rejected() {
        for header in ["", "latest", "0.2", "0.2.0.1", BONUS] {
            assert_eq!(unknown_fields(UPDATE_GROUP, Some(header)), None, "{header}");
        }
    }
}
