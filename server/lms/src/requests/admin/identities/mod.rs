//! Signing in through an identity provider, such as a university's directory.
//!
//! The API layer verifies the person with the provider, and forwards the provider's claims about them. The first
//! sign-in links an account to the person's *subject*, which is their permanent id at the provider. `admin/identities/matching.rs` finds
//! that account, `admin/identities/ownership.rs` checks that it is theirs, and `links/` has the administrators' commands.
//!
//! Somebody else may have had access to the account before it was linked, such as an instructor who used its one-time
//! code. The first sign-in therefore removes the password and revokes all earlier sign-ins, tokens, keys and codes. As
//! an exception, if only one administrator still has a password, that password is kept in case the provider is down.

mod matching;
mod ownership;

use std::borrow::Cow;

use lectern_proto::internal::v1::{Identity, SignInWithClaims, UserRecord};
use lectern_proto::v1::{SignInResponse, User, UserState};

use crate::access::actor::Actor;
use crate::access::prelude::*;
use crate::records::account::{self, state_label};
use crate::records::link;
use crate::requests::admin::{accounts, auth};
use crate::requests::people::enrollments;
use crate::rules::audit::Entry;
use crate::store::phrases::{Value, audit_messages};

/// Signs in a person whom a provider has verified. Their first sign-in links the account to the provider, and also
/// activates an invited account.
pub(crate) fn sign_in_with_claims(tx: &mut Tx<'_, '_>, claims: &SignInWithClaims) -> Result<SignInResponse> {
    if claims.provider.is_empty() || claims.subject.is_empty() {
        return refuse(because::no_subject());
    }
    let claims = &*with_roster_sis_id(tx, claims)?;
    let before = match link::by_subject(tx.store, &claims.provider, &claims.subject)? {
        Some(record) => record,
        None => link_first_match(tx, claims)?,
    };
    let mut record = before.clone();
    let mut user = record.user.clone().unwrap_or_default();
    if !matches!(user.state(), UserState::Invited | UserState::Active) {
        return refuse(because::this_account_is(&state_label(user.state())));
    }
    matching::check_pending_link(tx.store, &record, claims)?;
    matching::check_old_link(&record, claims)?;
    end_earlier_access(tx, &mut record, &mut user, claims)?;
    fill_missing_fields(tx, &mut user, claims)?;
    let old_user = before.user.clone().unwrap_or_default();
    if let Some(identity) = record.identities.iter_mut().find(|identity| identity.provider == claims.provider) {
        identity.valid_until_ms = tx.now_ms().saturating_add(claims.token_lifetime_ms);
        sync_course_creator_right(identity, &mut user, claims);
        record_sign_in(identity, &old_user, &user, claims);
    }
    link::lift_blocks(&mut record, &claims.provider);
    accounts::write_audit(tx, &old_user, &user, &audit_messages::from_provider(&claims.provider));
    let is_first = !record.ever_activated;
    if is_first {
        let subject = &user.username;
        let before = &state_label(user.state());
        Entry::for_cluster("account.activate", subject).before(before).after(&"active").write(tx);
        user.set_state(UserState::Active);
        record.ever_activated = true;
        clear_code(&mut record);
    }
    record.user = Some(user.clone());
    if record != before {
        accounts::save(tx, &record);
    }
    if is_first {
        enrollments::activate_invited(tx, user.id())?;
    }
    let named = (&*claims.new_token_id, &*claims.token_name);
    let token = auth::add_token(tx, user.id(), named, claims.token_lifetime_ms, true)?;
    Ok(auth::sign_in_response(&token, user))
}

/// Normalizes a username as typed by a user. Returns `None` if it is not a valid username.
pub fn normalize_username(text: &str) -> Option<String> {
    account::validate_username(text).ok()
}

/// Replaces the provider's SIS id with the roster's, if they differ only in leading zeros.
fn with_roster_sis_id<'a>(tx: &Tx<'_, '_>, claims: &'a SignInWithClaims) -> Result<Cow<'a, SignInWithClaims>> {
    if let Some(sis_user_id) = matching::padded_sis_id(&*tx.store, &claims.sis_user_id)? {
        return Ok(Cow::Owned(SignInWithClaims { sis_user_id, ..claims.clone() }));
    }
    Ok(Cow::Borrowed(claims))
}

/// Finds and links the account of a person whose subject (their id at the provider) isn't linked yet. If the person has
/// no account and the claims allow creating one, creates an account.
fn link_first_match(tx: &mut Tx<'_, '_>, claims: &SignInWithClaims) -> Result<UserRecord> {
    let mut record = match ownership::find(tx, claims)? {
        Some(record) => record,
        None if claims.create_unknown => create(tx, claims)?,
        None => return refuse(because::nobody_added_you(&claims.username)),
    };
    let pending = take_link(tx, &mut record, &claims.provider)?.unwrap_or_default();
    let identity = Identity {
        provider: claims.provider.clone(),
        subject: claims.subject.clone(),
        username: link::provider_username(&claims.username),
        linked_at_ms: tx.now_ms(),
        secured: false,
        ..pending
    };
    let after = link::describe(&identity);
    put_link(tx, &mut record, identity);
    let username = record.user.clone().unwrap_or_default().username;
    Entry::for_cluster("account.link", &username).after(&after).write(tx);
    accounts::save(tx, &record);
    Ok(record)
}

fn create(tx: &mut Tx<'_, '_>, claims: &SignInWithClaims) -> Result<UserRecord> {
    let username = account::validate_username(&claims.username)?;
    if tx.store.contains(tables::UsersByName, &username)? {
        return refuse(because::account_of_another(&username));
    }
    let name = validate::line("name", &claims.name).unwrap_or_else(|_| username.clone());
    Ok(accounts::create(tx, User { username, name, ..User::default() }, &"first sign-in"))
}

/// Locks out anyone who had access to the account before it was linked. If this sign-in removes the password, also
/// locks out anyone who signed in with that password.
fn end_earlier_access(
    tx: &mut Tx<'_, '_>,
    record: &mut UserRecord,
    user: &mut User,
    claims: &SignInWithClaims,
) -> Result<()> {
    let is_new = link::find(record, &claims.provider).is_some_and(|link| link.linked_at_ms > 0 && !link.secured);
    let has_password = !record.password_hash.is_empty();
    if is_new && has_password {
        reset_mail_settings(tx, user.id())?;
    }
    // The account's email address may belong to someone else. An instructor may have put their own address in the
    // roster, or the address may come from a person who was linked by mistake.
    let is_doubtful = (has_password && !record.made_by_course_id.is_empty()) || !record.blocked_identities.is_empty();
    let email = account::validate_email(&claims.email).unwrap_or_default();
    if is_new && is_doubtful && !email.is_empty() {
        user.email = email;
    }
    let is_first = (is_new && record.ever_activated) || link::has_old(record);
    let loses_password = can_remove_password(tx.store, record)?;
    if loses_password {
        clear_password(record);
    }
    clear_code(record);
    if is_first {
        secure(tx, record, &audit_messages::first_provider_sign_in(&claims.provider))?;
    } else if loses_password {
        revoke_credentials(tx, record, &audit_messages::provider_replaced_password(&claims.provider))?;
    }
    Ok(())
}

/// Signs out a linked account, so that credentials from before it was linked stop working. The caller saves the record.
///
/// An administrator's password is removed too, if it may date from before the account had admin rights. An instructor
/// could know such a password.
pub(crate) fn secure(tx: &mut Tx<'_, '_>, record: &mut UserRecord, reason: &dyn Value) -> Result<()> {
    if is_admin(record) && (record.was_promoted || !record.made_by_course_id.is_empty()) {
        clear_password(record);
    }
    for identity in record.identities.iter_mut().filter(|identity| identity.linked_at_ms == 0) {
        identity.secured = true;
    }
    revoke_credentials(tx, record, reason)
}

/// Revokes an account's sign-ins, tokens, ssh keys and one-time code, and writes an audit entry. The caller saves the
/// record.
pub(crate) fn revoke_credentials(tx: &mut Tx<'_, '_>, record: &mut UserRecord, reason: &dyn Value) -> Result<()> {
    let user = record.user.clone().unwrap_or_default();
    clear_code(record);
    revoke_others(tx, user.id())?;
    Entry::for_cluster("account.sign-out", &user.username).reason(reason).write(tx);
    Ok(())
}

/// Revokes an account's tokens and keys. The token that authenticated the current command is kept, so that
/// administrators don't lock themselves out.
pub(crate) fn revoke_others(tx: &mut Tx<'_, '_>, user_id: &UserId) -> Result<()> {
    let own = if let Actor::Person { token_id, .. } = &tx.actor { Some(token_id.clone()) } else { None };
    auth::revoke_all(tx, user_id, own.as_deref())
}

/// Turns all kinds of mail on again.
pub(crate) fn reset_mail_settings(tx: &mut Tx<'_, '_>, user_id: &UserId) -> Result<()> {
    if tx.store.contains(tables::MailPeople, user_id)? {
        tx.delete(tables::MailPeople, user_id);
    }
    Ok(())
}

/// Invalidates the account's one-time code.
pub(crate) fn clear_code(record: &mut UserRecord) {
    record.code_hash.clear();
    record.code_expires_at_ms = 0;
}

/// Removes the password and increments the password version. The new version makes any sign-in in progress fail, even
/// if the old password was already verified.
fn clear_password(record: &mut UserRecord) {
    if !record.password_hash.is_empty() {
        record.password_hash.clear();
        record.password_version += 1;
    }
}

/// Updates a link after a sign-in that changed the account from `before` to `after`.
fn record_sign_in(identity: &mut Identity, before: &User, after: &User, claims: &SignInWithClaims) {
    identity.username = link::provider_username(&claims.username);
    identity.secured = true;
    if after.email != before.email {
        identity.given_email.clone_from(&after.email);
    }
    if after.sis_user_id != before.sis_user_id {
        identity.given_sis_user_id.clone_from(&after.sis_user_id);
    }
}

/// Grants the right to create courses if the user is in one of the provider's course-creator groups. Revokes the right
/// when the user leaves these groups, but only if a group granted it.
fn sync_course_creator_right(identity: &mut Identity, user: &mut User, claims: &SignInWithClaims) {
    if claims.groups_unknown {
        return;
    }
    let rights = user.rights.get_or_insert_default();
    let is_member = !claims.groups.is_empty();
    if is_member != rights.course_creator && (is_member || identity.gave_course_creator) {
        rights.course_creator = is_member;
        identity.gave_course_creator = is_member;
    }
}

/// Fills in a missing email address and SIS id from the claims. Existing values, e.g. from the registrar's file, are
/// kept.
fn fill_missing_fields(tx: &mut Tx<'_, '_>, user: &mut User, claims: &SignInWithClaims) -> Result<()> {
    if user.email.is_empty() {
        user.email = account::validate_email(&claims.email).unwrap_or_default();
    }
    let sis_user_id = validate::optional_line("sis_user_id", &claims.sis_user_id).unwrap_or_default();
    if user.sis_user_id.is_empty() && !sis_user_id.is_empty() && account::by_sis_id(tx.store, &sis_user_id)?.is_none() {
        user.sis_user_id = sis_user_id;
        accounts::index_sis_id(tx, "", user);
    }
    Ok(())
}

/// Returns true if the account has a password, unless the account is the only administrator who still has a password.
fn can_remove_password(store: &dyn Store, record: &UserRecord) -> Result<bool> {
    if record.password_hash.is_empty() {
        return Ok(false);
    }
    let user_id = record.user.as_ref().map_or("", |user| &user.user_id);
    Ok(!is_admin(record)
        || accounts::has_other_admin(store, UserId::new(user_id), |other| !other.password_hash.is_empty())?)
}

fn is_admin(record: &UserRecord) -> bool {
    record.user.as_ref().is_some_and(|user| user.rights.unwrap_or_default().admin)
}

/// Returns true if the account has no local password and its latest provider sign-in has expired.
pub(crate) fn is_provider_sign_in_expired(record: &UserRecord, now_ms: i64) -> bool {
    let valid_until_ms = record.identities.iter().map(|identity| identity.valid_until_ms).max();
    record.password_hash.is_empty() && valid_until_ms.is_some_and(|until_ms| until_ms <= now_ms)
}

/// Adds a link to the record and to the index. The record must not already have a link to that provider. The caller
/// saves the record.
pub(crate) fn put_link(tx: &mut Tx<'_, '_>, record: &mut UserRecord, identity: Identity) {
    if let Some((table, key)) = link::index_row(&identity) {
        tx.put_raw(table, &key, record.user.clone().unwrap_or_default().user_id.into_bytes());
    }
    record.identities.push(identity);
}

/// Removes the link to a provider from the record and from the index. Returns the removed link. The caller saves the
/// record.
pub(crate) fn take_link(tx: &mut Tx<'_, '_>, record: &mut UserRecord, provider: &str) -> Result<Option<Identity>> {
    let Some(position) = record.identities.iter().position(|identity| identity.provider == provider) else {
        return Ok(None);
    };
    let identity = record.identities.remove(position);
    let user_id = record.user.clone().unwrap_or_default().user_id;
    // After a relink, two accounts can have pending links for the same username. Only one of them owns the index row.
    if let Some((table, key)) = link::index_row(&identity)
        && tx.store.get_raw(table, &key)?.is_some_and(|owner| owner == user_id.as_bytes())
    {
        tx.delete_row(table, key);
    }
    Ok(Some(identity))
}

/// Removes all links of an erased account, including blocked links.
pub(crate) fn unlink_all(tx: &mut Tx<'_, '_>, record: &mut UserRecord) -> Result<()> {
    for identity in record.identities.clone() {
        take_link(tx, record, &identity.provider)?;
    }
    record.blocked_identities.clear();
    Ok(())
}

#[cfg(test)]
mod tests;
