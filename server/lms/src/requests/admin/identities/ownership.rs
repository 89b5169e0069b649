//! Decides whether a person owns the account that their username or SIS id matches.
//!
//! Usernames are reused, and staff numbers overlap with student numbers. The more an account is worth, the more facts
//! must agree. An administrator's link, or a sign-in to the account, needs no other facts.

use lectern_proto::internal::v1::{SignInWithClaims, UserRecord};
use lectern_proto::likeness::{self, Likeness};
use lectern_proto::v1::User;

use super::matching;
use crate::access::prelude::*;
use crate::records::{account, link};

/// How long an administrator's link by username counts as a confirmation. Later, the username may have been reused.
const CONFIRMATION_MS: i64 = 90 * 24 * 60 * 60 * 1000;

/// Returns the account that the person owns, or `None` if no account matches. Refuses a doubtful match.
pub(super) fn find(tx: &Tx<'_, '_>, claims: &SignInWithClaims) -> Result<Option<UserRecord>> {
    let signed_in = signed_in_user_id(tx, claims)?;
    let Some(record) = matching::find(&*tx.store, claims, signed_in.as_deref())? else { return Ok(None) };
    let user = record.user.clone().unwrap_or_default();
    let is_confirmed = link::find(&record, &claims.provider).is_some_and(|pending| {
        let is_recent = tx.now_ms().saturating_sub(pending.linked_at_ms) <= CONFIRMATION_MS;
        let names_person =
            !pending.username.is_empty() && pending.username == link::provider_username(&claims.username);
        pending.by_admin && !link::was_used(pending) && is_recent && names_person
    });
    if is_confirmed
        || signed_in.as_deref() == Some(user.id())
        || facts_suffice(&record, &user, account::is_staff(&*tx.store, &user)?, claims)
    {
        return Ok(Some(record));
    }
    refuse(because::owner_unconfirmed())
}

/// Returns the account that the person is already signed in to. Scripts' tokens and ssh sessions don't count, because
/// they have fewer rights than the link would give.
fn signed_in_user_id(tx: &Tx<'_, '_>, claims: &SignInWithClaims) -> Result<Option<UserIdBuf>> {
    if claims.current_token_id.is_empty() {
        return Ok(None);
    }
    let token = tx.store.get(tables::Tokens, &claims.current_token_id)?;
    let token = token.filter(|token| token.sign_in && token.gate.is_none() && token.expires_at_ms > tx.now_ms());
    Ok(token.map(|token| token.user_id().to_owned()))
}

fn facts_suffice(record: &UserRecord, user: &User, is_staff: bool, claims: &SignInWithClaims) -> bool {
    use Likeness::{Different, Same, Similar, Unknown};

    let person = User {
        username: link::provider_username(&claims.username),
        name: claims.name.clone(),
        email: claims.email.trim().into(),
        ..User::default()
    };
    let same_username = matching::username_agrees(record, &person.username);
    // An id that repeats the username is not a second fact.
    let same_id = !user.sis_user_id.is_empty()
        && user.sis_user_id == claims.sis_user_id
        && !user.sis_user_id.eq_ignore_ascii_case(&person.username);
    if same_username && same_id {
        return true;
    }
    if matching::is_privileged(user) || matching::ids_conflict(user, claims) {
        return false;
    }
    let name = likeness::of_names(user, &person);
    let email = likeness::of_emails(user, &person);
    let is_from_roster = !record.made_by_course_id.is_empty();
    let is_same_person = name == Same && (email == Same || (email == Unknown && is_from_roster));
    if is_staff {
        return is_same_person;
    }
    // An address is usually reused together with the username, so it can't outweigh another name.
    if record.ever_activated {
        return is_same_person || (name == Unknown && email == Same);
    }
    match name {
        Same => true,
        Similar | Unknown => email == Same || (email == Unknown && same_username),
        Different => false,
    }
}
