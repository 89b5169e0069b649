//! Finds the account of a person who signs in through an identity provider (e.g. LDAP) for the first time.
//!
//! A *link* ties an account to a person at a provider. The account is matched first by a pending link (one that an
//! administrator has prepared), then by SIS id, then by username. Email addresses never find an account, because people
//! can choose their own. If the matches conflict, the sign-in is refused and an administrator must link the account.
//!
//! A username or SIS id must be confirmed by a second fact, such as the name. Institutions reuse usernames, and staff
//! numbers overlap with student numbers.

use lectern_proto::internal::v1::{SignInWithClaims, UserRecord};
use lectern_proto::v1::User;

use crate::records::{account, link};
use crate::store::prelude::*;

/// Returns the account that matches the person described by `claims`, or `None` if there is none. `signed_in` is the
/// id of the account that they are already signed in to.
pub(super) fn find(
    store: &dyn Store,
    claims: &SignInWithClaims,
    signed_in: Option<&UserId>,
) -> Result<Option<UserRecord>> {
    let username = link::provider_username(&claims.username);
    if let Some(record) = link::by_pending_username(store, &claims.provider, &username)? {
        // A link that was used before is pending again because an administrator relinked the provider's accounts. Its
        // username may be outdated: the provider may have given it to somebody else since the account's last sign-in.
        let is_relinked = link::find(&record, &claims.provider).is_some_and(link::was_used);
        if !is_relinked || !(ids_conflict(&user(&record), claims) || is_blocked(&record, claims)) {
            return Ok(Some(record));
        }
    }
    let Some(record) = by_id_or_username(store, claims, &username, signed_in)? else { return Ok(None) };
    let is_taken = link::find(&record, &claims.provider)
        .is_some_and(|link| !link.subject.is_empty() || !(link.username.is_empty() || link.username == username));
    if is_taken {
        return refuse(because::account_of_another(&user(&record).username));
    }
    Ok(Some(record))
}

fn by_id_or_username(
    store: &dyn Store,
    claims: &SignInWithClaims,
    username: &str,
    signed_in: Option<&UserId>,
) -> Result<Option<UserRecord>> {
    let is_own = |record: &UserRecord| signed_in == Some(user(record).id());
    let by_id = account::by_sis_id(store, &claims.sis_user_id)?.filter(|record| !is_blocked(record, claims));
    let by_name = if username.is_ascii() { account::by_username(store, username)? } else { None };
    if let Some(record) = by_id {
        let has_namesake = by_name.is_some_and(|other| other.user != record.user && !is_blocked(&other, claims));
        let is_owned = link::is_in_use(&record) && !is_relinked_by_id(&record, &claims.provider);
        let needs_username = is_owned || is_privileged(&user(&record)) || has_namesake;
        if needs_username && !username_agrees(&record, username) && !is_own(&record) {
            return refuse(because::id_and_username_disagree(&username));
        }
        return Ok(Some(record));
    }
    let Some(record) = by_name else { return Ok(None) };
    if is_blocked(&record, claims) {
        return refuse(because::link_was_removed(&username));
    }
    if !is_own(&record) {
        require_username_suffices(&user(&record), claims)?;
    }
    if !username_agrees(&record, username) {
        return refuse(because::account_of_another(&username));
    }
    Ok(Some(record))
}

/// Returns the SIS id of the only account whose id equals `id` apart from leading zeros. A provider that stores ids as
/// numbers drops the zeros, and so does a spreadsheet. Returns `None` if several accounts match.
pub(super) fn padded_sis_id(store: &dyn Store, id: &str) -> Result<Option<String>> {
    const MAX_DIGITS: usize = 16;
    let digits = id.trim_start_matches('0');
    if digits.is_empty() || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return Ok(None);
    }
    let mut found = Vec::new();
    for width in digits.len()..=MAX_DIGITS {
        let padded = format!("{digits:0>width$}");
        if account::by_sis_id(store, &padded)?.is_some() {
            found.push(padded);
        }
    }
    Ok(found.pop().filter(|_| found.is_empty()))
}

/// Refuses a sign-in that matches two accounts. This happens if the person is already linked to the account `record`,
/// and an administrator has also linked their username to another account.
///
/// The `account link` command can't detect this conflict, because only pending links are indexed by username.
pub(super) fn check_pending_link(store: &dyn Store, record: &UserRecord, claims: &SignInWithClaims) -> Result<()> {
    let username = link::provider_username(&claims.username);
    let Some(other) = link::by_pending_username(store, &claims.provider, &username)? else { return Ok(()) };
    // If the other account's link was used before, it is only pending because the provider's accounts were relinked. It
    // belongs to someone who had this username earlier, so there is no conflict.
    if link::find(&other, &claims.provider).is_some_and(link::was_used) {
        return Ok(());
    }
    refuse(because::linked_twice(&user(record).username, &user(&other).username))
}

/// If this account has an old link to the identity provider, refuses the sign-in unless the person's SIS id or
/// username matches the account. A missing SIS id never matches.
pub(super) fn check_old_link(record: &UserRecord, claims: &SignInWithClaims) -> Result<()> {
    let is_unchecked =
        link::find(record, &claims.provider).is_some_and(|link| link.linked_at_ms == 0 && link.username.is_empty());
    let (user, username) = (user(record), link::provider_username(&claims.username));
    let ids_match = !user.sis_user_id.is_empty() && user.sis_user_id == claims.sis_user_id;
    if is_unchecked && !ids_match && user.username != username {
        return refuse(because::old_link_unconfirmed(&user.username, &username));
    }
    Ok(())
}

fn require_username_suffices(user: &User, claims: &SignInWithClaims) -> Result<()> {
    if !claims.sis_user_id.is_empty() && !user.sis_user_id.is_empty() {
        return refuse(because::account_of_another(&user.username));
    }
    if is_privileged(user) {
        return refuse(because::username_is_not_enough(&user.username));
    }
    Ok(())
}

/// Returns true if `username` is the account's username at one of its linked identity providers. If no such username is
/// stored, compares with the account's Lectern username instead. This stops a different person from getting into the
/// account through a second provider.
pub(super) fn username_agrees(record: &UserRecord, username: &str) -> bool {
    let mut linked = record.identities.iter().map(|link| &link.username).filter(|name| !name.is_empty()).peekable();
    if linked.peek().is_none() { user(record).username == username } else { linked.any(|name| name == username) }
}

/// Returns true if the account is waiting to be relinked to `provider`, and its username there is unknown. In that
/// case, only the account's SIS id identifies the owner.
fn is_relinked_by_id(record: &UserRecord, provider: &str) -> bool {
    link::find(record, provider)
        .is_some_and(|link| link.subject.is_empty() && link.username.is_empty() && !link.by_admin)
}

fn is_blocked(record: &UserRecord, claims: &SignInWithClaims) -> bool {
    let username = link::provider_username(&claims.username);
    record.blocked_identities.iter().any(|blocked| link::blocks(blocked, &claims.provider, &claims.subject, &username))
}

/// Returns true if the account and the person have different SIS ids.
pub(super) fn ids_conflict(user: &User, claims: &SignInWithClaims) -> bool {
    !claims.sis_user_id.is_empty() && !user.sis_user_id.is_empty() && claims.sis_user_id != user.sis_user_id
}

/// Returns true for the accounts of administrators, operators and services.
pub(super) fn is_privileged(user: &User) -> bool {
    let rights = user.rights.unwrap_or_default();
    rights.admin || rights.operator || rights.tutor || rights.runner
}

fn user(record: &UserRecord) -> User {
    record.user.clone().unwrap_or_default()
}
