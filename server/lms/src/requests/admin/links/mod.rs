//! Administrators' commands for the links between accounts and identity providers.
//!
//! A command that affects all links to a provider handles only one batch of accounts, and returns a page token for the
//! next batch. This way, no single log entry stalls the Raft log.

use lectern_proto::internal::v1::{Identity, UserRecord};
use lectern_proto::v1::{self, UserState};

use crate::access::prelude::*;
use crate::records::{account, link};
use crate::requests::admin::{accounts, identities};
use crate::rules::audit::Entry;
use crate::store::hex::to_hex;

/// The number of accounts that one command reads. All nodes must use the same number, because it affects the result of
/// applying a Raft log entry.
const BATCH: usize = 500;

/// Lists the links between accounts and identity providers, ordered by username.
pub fn list_links(view: &View<'_>, request: &v1::ListLinksRequest) -> Result<v1::ListLinksResponse> {
    view.actor.require_admin()?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let pick = |_: &[u8], user_id: &[u8]| {
        let links = link::list(&view.store.get(tables::Users, UserId::decode(user_id))?.unwrap_or_default());
        Ok((!links.is_empty()).then(|| v1::ListLinksResponse { links, ..Default::default() }))
    };
    let (accounts, next_page_token) =
        paging::collect(view.store, tables::UsersByName, (), Order::Ascending, &page, pick)?;
    Ok(v1::ListLinksResponse {
        links: accounts.into_iter().flat_map(|account| account.links).collect(),
        next_page_token,
    })
}

/// Links an account to a person at a provider. If the account already has a link to that provider, the old link is
/// removed.
///
/// The account's password keeps working until the person signs in, so a mistyped name doesn't lock out the account's
/// owner.
pub(crate) fn link_account(tx: &mut Tx<'_, '_>, request: &v1::LinkAccountRequest) -> Result<v1::LinkAccountResponse> {
    tx.actor.require_admin()?;
    let reason = validate::optional_line("reason", &request.reason)?;
    let identity = requested_link(request, tx.now_ms())?;
    let mut record = account::existing(tx.store, &request.user)?;
    let user = record.user.clone().unwrap_or_default();
    if user.state() == UserState::Deleted {
        return refuse(because::account_deleted(&user.username));
    }
    if user.rights.is_some_and(|rights| rights.tutor || rights.runner) {
        return refuse(because::service_account_not_linked(&user.username));
    }
    let (name, owner) = if identity.subject.is_empty() {
        (&identity.username, link::by_pending_username(tx.store, &identity.provider, &identity.username)?)
    } else {
        (&identity.subject, link::by_subject(tx.store, &identity.provider, &identity.subject)?)
    };
    if let Some(owner) = owner.and_then(|owner| owner.user).filter(|owner| owner.user_id != user.user_id) {
        return refuse(because::linked_elsewhere(name, &owner.username));
    }
    unlink_and_block(tx, &mut record, &identity.provider, &reason)?;
    if !record.ever_activated {
        // Invalidate the account's one-time code. An instructor may know it, and could use it to take over the account.
        identities::clear_code(&mut record);
    }
    let (subject, after) = (&user.username, &link::describe(&identity));
    Entry::for_cluster("account.link", subject).after(after).reason(&reason).write(tx);
    let link = link::to_proto(&record, &identity);
    identities::put_link(tx, &mut record, identity);
    link::lift_blocks(&mut record, &request.provider);
    accounts::save(tx, &record);
    Ok(v1::LinkAccountResponse { link: Some(link) })
}

/// Validates a request to link an account, and returns the provider identity to link it to.
fn requested_link(request: &v1::LinkAccountRequest, now_ms: i64) -> Result<Identity> {
    // Discard the normalised strings that the validators return, because names from identity providers are compared
    // byte by byte.
    validate::line("provider", &request.provider)?;
    validate::optional_line("subject", &request.subject)?;
    validate::optional_line("username", &request.username)?;
    let (subject, username) = (request.subject.trim().to_owned(), link::provider_username(&request.username));
    if subject.is_empty() == username.is_empty() {
        return refuse(because::link_needs_one_name());
    }
    let provider = request.provider.clone();
    Ok(Identity { provider, subject, username, linked_at_ms: now_ms, by_admin: true, ..Identity::default() })
}

/// Unlinks an account from one identity provider, or from all of them if the request names none.
pub(crate) fn unlink_account(
    tx: &mut Tx<'_, '_>,
    request: &v1::UnlinkAccountRequest,
) -> Result<v1::UnlinkAccountResponse> {
    tx.actor.require_admin()?;
    let reason = validate::optional_line("reason", &request.reason)?;
    let mut record = account::existing(tx.store, &request.user)?;
    let is_chosen = |identity: &&Identity| request.provider.is_empty() || identity.provider == request.provider;
    let removed: Vec<_> =
        record.identities.iter().filter(is_chosen).map(|identity| link::to_proto(&record, identity)).collect();
    if removed.is_empty() {
        return refuse(because::not_linked(&request.user));
    }
    for link in &removed {
        unlink_and_block(tx, &mut record, &link.provider, &reason)?;
    }
    accounts::save(tx, &record);
    Ok(v1::UnlinkAccountResponse { user: record.user, removed })
}

/// Unlinks a person who was linked by mistake, and blocks them from being linked again automatically.
fn unlink_and_block(tx: &mut Tx<'_, '_>, record: &mut UserRecord, provider: &str, reason: &str) -> Result<()> {
    let Some(identity) = unlink(tx, record, provider, reason)?.filter(link::was_used) else { return Ok(()) };
    identities::reset_mail_settings(tx, record.user.clone().unwrap_or_default().user_id())?;
    if link::index_row(&identity).is_some() {
        record.blocked_identities.push(link::to_block(identity));
    }
    Ok(())
}

/// Removes and returns the account's link to an identity provider. Also clears the email address, SIS id and right to
/// create courses, if they came from that provider. The caller must save `record`.
///
/// If someone has signed in through the link, they may have created tokens and keys, so all of the account's tokens and
/// keys are revoked. The password and one-time code are kept, because that person couldn't have set them.
fn unlink(tx: &mut Tx<'_, '_>, record: &mut UserRecord, provider: &str, reason: &str) -> Result<Option<Identity>> {
    let Some(identity) = identities::take_link(tx, record, provider)? else { return Ok(None) };
    let before = record.user.clone().unwrap_or_default();
    let (subject, removed) = (&before.username, &link::describe(&identity));
    Entry::for_cluster("account.unlink", subject).before(removed).reason(&reason).write(tx);
    if link::was_used(&identity) {
        identities::revoke_others(tx, before.user_id())?;
    }
    let mut user = before.clone();
    if identity.gave_course_creator {
        user.rights.get_or_insert_default().course_creator = false;
    }
    if user.email == identity.given_email {
        user.email.clear();
    }
    if user.sis_user_id == identity.given_sis_user_id {
        user.sis_user_id.clear();
        accounts::index_sis_id(tx, &before.sis_user_id, &user);
    }
    accounts::write_audit(tx, &before, &user, &reason);
    record.user = Some(user);
    Ok(Some(identity))
}

/// Relinks all accounts of an identity provider. Each link forgets its subject (the person's id at the provider), and
/// is pending until the person's next sign-in supplies a new one. Nobody is signed out.
pub(crate) fn link_provider(
    tx: &mut Tx<'_, '_>,
    request: &v1::LinkProviderRequest,
) -> Result<v1::LinkProviderResponse> {
    tx.actor.require_admin()?;
    let reason = validate::optional_line("reason", &request.reason)?;
    validate::line("provider", &request.provider)?;
    let from = if request.from_provider.is_empty() { &request.provider } else { &request.from_provider };
    let (accounts, next_page_token) =
        update_batch(tx, &request.page_token, |tx, record| relink(tx, record, from, &request.provider, &reason))?;
    Ok(v1::LinkProviderResponse { accounts, next_page_token })
}

/// Turns an account's link to provider `from` into a pending link to provider `to`. Returns false if the account has no
/// link to `from`.
fn relink(tx: &mut Tx<'_, '_>, record: &mut UserRecord, from: &str, to: &str, reason: &str) -> Result<bool> {
    // People who are blocked from this account stay blocked. Match them by username from now on, because their subject
    // (their id at the provider) may have changed.
    for blocked in record.blocked_identities.iter_mut().filter(|blocked| blocked.provider == from) {
        to.clone_into(&mut blocked.provider);
        if !blocked.username.is_empty() {
            blocked.subject.clear();
        }
    }
    let Some(old) = identities::take_link(tx, record, from)? else { return Ok(false) };
    let before = link::describe(&old);
    let after = if let Some(current) = record.identities.iter_mut().find(|identity| identity.provider == to) {
        // The person has already signed in at the new provider.
        current.gave_course_creator |= old.gave_course_creator;
        link::describe(current)
    } else {
        let pending = Identity { provider: to.into(), subject: String::new(), ..old };
        // Two accounts can have the same username at the provider, if the provider reassigned it. The index of pending
        // links holds one account per username, so prefer the account that used the name most recently.
        let rival = link::by_pending_username(tx.store, to, &pending.username)?;
        let rival = rival.as_ref().and_then(|rival| link::find(rival, to));
        let after = link::describe(&pending);
        if rival.is_some_and(|rival| !link::was_used(rival) || rival.valid_until_ms > pending.valid_until_ms) {
            record.identities.push(pending);
        } else {
            identities::put_link(tx, record, pending);
        }
        after
    };
    let subject = &record.user.clone().unwrap_or_default().username;
    Entry::for_cluster("account.link", subject).before(&before).after(&after).reason(&reason).write(tx);
    Ok(true)
}

/// Unlinks all accounts from an identity provider. Unlike `unlink_account`, this doesn't block anyone from being linked
/// again: their next sign-in is matched to an account like a first sign-in.
pub(crate) fn unlink_provider(
    tx: &mut Tx<'_, '_>,
    request: &v1::UnlinkProviderRequest,
) -> Result<v1::UnlinkProviderResponse> {
    tx.actor.require_admin()?;
    let reason = validate::optional_line("reason", &request.reason)?;
    validate::line("provider", &request.provider)?;
    let (accounts, next_page_token) = update_batch(tx, &request.page_token, |tx, record| {
        Ok(unlink(tx, record, &request.provider, &reason)?.is_some())
    })?;
    Ok(v1::UnlinkProviderResponse { accounts, next_page_token })
}

/// Signs out one account, or all accounts that have an old link to an identity provider.
pub(crate) fn sign_out_accounts(
    tx: &mut Tx<'_, '_>,
    request: &v1::SignOutAccountsRequest,
) -> Result<v1::SignOutAccountsResponse> {
    tx.actor.require_admin()?;
    let reason = validate::optional_line("reason", &request.reason)?;
    if request.user.is_empty() != request.old_links {
        return refuse(because::sign_out_needs_one_target());
    }
    let secure_old = |tx: &mut Tx<'_, '_>, record: &mut UserRecord| -> Result<bool> {
        let is_old = link::has_old(record);
        if is_old {
            identities::secure(tx, record, &reason)?;
        }
        Ok(is_old)
    };
    if request.old_links {
        let (accounts, next_page_token) = update_batch(tx, &request.page_token, secure_old)?;
        return Ok(v1::SignOutAccountsResponse { accounts, next_page_token });
    }
    let mut record = account::existing(tx.store, &request.user)?;
    if !secure_old(tx, &mut record)? {
        identities::revoke_credentials(tx, &mut record, &reason)?;
    }
    accounts::save(tx, &record);
    Ok(v1::SignOutAccountsResponse { accounts: 1, next_page_token: String::new() })
}

/// Runs `update` on the next batch of accounts, and saves the accounts that changed.
///
/// Returns how often `update` returned true, and the token of the next batch. The token is empty after the last batch.
fn update_batch(
    tx: &mut Tx<'_, '_>,
    page_token: &str,
    mut update: impl FnMut(&mut Tx<'_, '_>, &mut UserRecord) -> Result<bool>,
) -> Result<(u32, String)> {
    let after = PageRequest::new(0, page_token)?.after;
    let rows = tx.store.records(tables::Users, (), after.as_deref(), Order::Ascending, BATCH)?;
    let next_page_token = rows.get(BATCH - 1).map_or_default(|(key, _)| to_hex(key));
    let mut count = 0;
    for (_, before) in rows {
        let mut record = before.clone();
        count += u32::from(update(tx, &mut record)?);
        if record != before {
            accounts::save(tx, &record);
        }
    }
    Ok((count, next_page_token))
}

#[cfg(test)]
mod tests;
