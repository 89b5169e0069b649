//! Email notifications: each user's settings, and the record of which emails were sent or refused.

mod coursework;
mod emails;
mod requests;
mod threads;

use lectern_proto::internal::v1::{MailPersonRecord, MailingRecord, NoteMail, SentMail};
use lectern_proto::v1::{self, MailKind};

use crate::access::prelude::*;
use crate::records::{account, mail};
use crate::rules::audit;
use crate::store::decode;
use crate::store::keys::time_value;

pub use emails::{Email, MailTask, Request, Topic, emails, reminders, tasks};

/// Turns kinds of mail on or off for the caller.
pub(crate) fn set_mail_settings(
    tx: &mut Tx<'_, '_>,
    request: &v1::SetMailSettingsRequest,
) -> Result<v1::SetMailSettingsResponse> {
    let user_id = tx.actor.user()?.id().to_owned();
    if request.kinds().any(|kind| kind == MailKind::Unspecified) || request.kinds.len() > mail::KINDS.len() {
        return refuse(because::no_such_mail());
    }
    let before = mail::person(&*tx.store, &user_id)?;
    let is_named = |kind: MailKind| request.kinds.is_empty() || request.kinds().any(|named| named == kind);
    let is_off = |kind: &MailKind| if is_named(*kind) { request.off } else { mail::is_off(&before, *kind) };
    let off = mail::KINDS.into_iter().filter(is_off).map(Into::into).collect();
    let mut person = MailPersonRecord { off, ..before };
    if !request.off {
        // Turning mail on also retries an address that the mail server refused.
        person.refused_address.clear();
    }
    tx.put(tables::MailPeople, &user_id, &person);
    Ok(v1::SetMailSettingsResponse { settings: Some(settings(&tx.view())?) })
}

/// Returns the caller's email address and notification settings.
pub fn get_mail_settings(view: &View<'_>, _: &v1::GetMailSettingsRequest) -> Result<v1::GetMailSettingsResponse> {
    Ok(v1::GetMailSettingsResponse { settings: Some(settings(view)?) })
}

fn settings(view: &View<'_>) -> Result<v1::MailSettings> {
    let user_id = view.actor.user()?.id();
    // Read the address from the store. The actor was loaded before the command ran, so the actor's copy may be stale.
    let address = lookup::user(view.store, user_id)?.and_then(|record| record.user).unwrap_or_default().email;
    let person = mail::person(view.store, user_id)?;
    let is_refused = !address.is_empty() && person.refused_address == address;
    Ok(v1::MailSettings {
        address,
        off: mail::KINDS.into_iter().filter(|kind| mail::is_off(&person, *kind)).map(Into::into).collect(),
        sending: mail::since_ms(view.store)?.is_some(),
        refusal: if is_refused { person.refusal } else { String::new() },
    })
}

/// Returns the addresses that the mail server refused. An address is omitted if its account now has a different
/// address. Only administrators can make this request.
pub fn list_refused_addresses(
    view: &View<'_>,
    request: &v1::ListRefusedAddressesRequest,
) -> Result<v1::ListRefusedAddressesResponse> {
    view.actor.require_admin()?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let pick = |key: &[u8], bytes: &[u8]| {
        let person: MailPersonRecord = decode(Table::MailPeople, bytes)?;
        let user_id = tables::MailPeople.parts(key);
        let user = lookup::user(view.store, user_id)?.and_then(|record| record.user).unwrap_or_default();
        if person.refused_address.is_empty() || person.refused_address != user.email {
            return Ok(None);
        }
        Ok(Some(v1::RefusedAddress {
            person: Some(lookup::person(view.store, user_id)?),
            address: person.refused_address,
            refusal: person.refusal,
            refused_at_ms: person.refused_at_ms,
        }))
    };
    let (addresses, next_page_token) =
        paging::collect(view.store, tables::MailPeople, (), Order::Ascending, &page, pick)?;
    Ok(v1::ListRefusedAddressesResponse { addresses, next_page_token })
}

/// Clears the refusal of one account's address, or of all addresses. Only administrators can make this request.
pub(crate) fn reset_refused_addresses(
    tx: &mut Tx<'_, '_>,
    request: &v1::ResetRefusedAddressesRequest,
) -> Result<v1::ResetRefusedAddressesResponse> {
    tx.actor.require_admin()?;
    let (prefix, subject) = if request.user.is_empty() {
        (UserIdBuf::default(), "all".to_owned())
    } else {
        let user = account::existing(&*tx.store, &request.user)?.user.unwrap_or_default();
        (user.id().to_owned(), user.username)
    };
    let mut count = 0;
    for (key, person) in tx.store.records(tables::MailPeople, &*prefix, None, Order::Ascending, usize::MAX)? {
        if !person.refused_address.is_empty() {
            let cleared = MailPersonRecord { off: person.off, ..MailPersonRecord::default() };
            tx.put(tables::MailPeople, tables::MailPeople.parts(&key), &cleared);
            count += 1;
        }
    }
    if count > 0 {
        audit::Entry::for_cluster("account.reset-mail", &subject).write(tx);
    }
    Ok(v1::ResetRefusedAddressesResponse { count })
}

/// Returns true if the cluster has started sending mail.
pub fn has_started(store: &dyn Store) -> StoreResult<bool> {
    Ok(mail::since_ms(store)?.is_some())
}

/// Returns how many accounts have an address that the mail server refused.
pub fn count_refused_addresses(store: &dyn Store) -> StoreResult<usize> {
    let people = store.records(tables::MailPeople, (), None, Order::Ascending, usize::MAX)?;
    let mut refused = 0;
    for (key, person) in people.into_iter().filter(|(_, person)| !person.refused_address.is_empty()) {
        let user = lookup::user(store, tables::MailPeople.parts(&key))?.and_then(|record| record.user);
        refused += usize::from(user.is_some_and(|user| user.email == person.refused_address));
    }
    Ok(refused)
}

/// Records the emails that the leader has sent, and removes the marks for the mail tasks that the leader has finished.
/// A mark is the stored record of a pending task. If a mark changed after the leader read it, the mark is kept.
pub(crate) fn note_mail(tx: &mut Tx<'_, '_>, request: &NoteMail) -> Result<()> {
    if request.begins && mail::since_ms(&*tx.store)?.is_none() {
        let since_ms = tx.now_ms();
        tx.put(tables::Mailing, mail::MAILING, &MailingRecord { since_ms });
    }
    for sent in &request.sent {
        record_sent(tx, sent)?;
    }
    for done in &request.done {
        let key = (done.course_id(), &*done.subject);
        let mark = tx.store.get(tables::MailMarks, key)?;
        if mark.is_some_and(|mark| mark.last_index == done.last_index) {
            tx.delete(tables::MailMarks, key);
        }
    }
    Ok(())
}

fn record_sent(tx: &mut Tx<'_, '_>, sent: &SentMail) -> StoreResult<()> {
    if sent.refusal.is_empty() {
        tx.put_raw(tables::MailSent, (sent.user_id(), &sent.mail_id), time_value(sent.at_ms));
        return Ok(());
    }
    let person = MailPersonRecord {
        refused_address: sent.address.clone(),
        refusal: sent.refusal.clone(),
        refused_at_ms: tx.now_ms(),
        ..mail::person(&*tx.store, sent.user_id())?
    };
    tx.put(tables::MailPeople, sent.user_id(), &person);
    Ok(())
}

#[cfg(test)]
mod tests;
