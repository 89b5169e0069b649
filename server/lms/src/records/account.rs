//! Looks up accounts and validates their fields.

use lectern_proto::internal::v1::{EnrollmentRecord, UserRecord, Words};
use lectern_proto::v1::{AccountRights, EnrollmentState, EnrollmentType, User, UserState};

use crate::access::prelude::*;
use crate::store::phrases::names;
use crate::store::tables::{Key, Keyed};

/// Looks up an account by username or id. Refuses if it doesn't exist.
pub(crate) fn existing(store: &dyn Store, name_or_id: &str) -> Result<UserRecord> {
    let unknown = || because::no_account(&name_or_id);
    Ok(lookup::user(store, name_or_id)?.ok_or_else(unknown)?)
}

/// Looks up an account by username, ignoring case. Doesn't accept user ids.
pub(crate) fn by_username(store: &dyn Store, username: &str) -> StoreResult<Option<UserRecord>> {
    by_index(store, tables::UsersByName, &username.to_lowercase())
}

/// Looks up an account by its student information system (SIS) id.
pub(crate) fn by_sis_id(store: &dyn Store, sis_user_id: &str) -> StoreResult<Option<UserRecord>> {
    by_index(store, tables::UsersBySis, sis_user_id)
}

/// Returns true if the account has account-wide rights, or is an instructor or TA of any course.
pub(crate) fn is_staff(store: &dyn Store, user: &User) -> StoreResult<bool> {
    let teaches = |enrollment: &EnrollmentRecord| {
        enrollment.r#type() != EnrollmentType::Student && enrollment.state() != EnrollmentState::Deleted
    };
    Ok(user.rights.unwrap_or_default() != AccountRights::default()
        || enrollment::of_user(store, user.id())?.iter().any(teaches))
}

fn by_index<T: Keyed>(store: &dyn Store, index: T, name: Key<'_, T>) -> StoreResult<Option<UserRecord>> {
    let Some(user_id) = store.get_raw(index, name)? else { return Ok(None) };
    store.get(tables::Users, UserId::decode(&user_id))
}

/// Validates a username and returns its stored form, which is trimmed and in lower case. A username may contain
/// letters, digits and `. _ @ + -`, and must start with a letter or digit.
pub(crate) fn validate_username(text: &str) -> Result<String> {
    let text = text.trim().to_ascii_lowercase();
    let is_valid = text.starts_with(|c: char| c.is_ascii_alphanumeric())
        && text.len() <= limits::USERNAME_CHARS
        && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._@+-".contains(&byte));
    if is_valid {
        return Ok(text);
    }
    refuse(because::bad_username(&text, &limits::USERNAME_CHARS))
}

/// Checks that the text looks like an email address, and returns it. An empty address is allowed.
pub(crate) fn validate_email(text: &str) -> Result<String> {
    let text = validate::optional_line("email", text)?;
    let is_well_formed = text.split_once('@').is_some_and(|(local, domain)| !local.is_empty() && !domain.is_empty())
        && !text.contains(char::is_whitespace);
    if text.is_empty() || is_well_formed {
        return Ok(text);
    }
    refuse(because::bad_email(&text))
}

/// Returns the display name of an account state, for the audit log and messages.
pub(crate) fn state_label(state: UserState) -> Words {
    match state {
        UserState::Unspecified => Words::default(),
        UserState::Invited => names::state_invited(),
        UserState::Active => names::state_active(),
        UserState::Suspended => names::state_suspended(),
        UserState::Deleted => names::state_deleted(),
    }
}

/// Returns the state that a new enrolment gets for this account. The state is active, or invited if the account isn't
/// activated yet. Refuses tutors, runners, and suspended or deleted accounts.
pub(crate) fn enrollment_state(record: &UserRecord) -> Result<EnrollmentState> {
    let user = record.user.clone().unwrap_or_default();
    if user.rights.is_some_and(|rights| rights.tutor) {
        // A tutor must not be able to leak course content, so a tutor has no access of its own. It can only read with
        // the token of the user who asked the question.
        return refuse(because::tutors_join_no_course(&user.username));
    }
    if user.rights.is_some_and(|rights| rights.runner) {
        return refuse(because::runners_join_no_course(&user.username));
    }
    match user.state() {
        UserState::Active => Ok(EnrollmentState::Active),
        UserState::Invited => Ok(EnrollmentState::Invited),
        state => refuse(because::account_is(&user.username, &state_label(state))),
    }
}
