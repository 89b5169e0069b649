//! Mail settings: whether the cluster sends mail, and which users receive it.

use lectern_proto::internal::v1::{MailPersonRecord, UserRecord};
use lectern_proto::v1::{MailKind, User, UserState};

use crate::store::prelude::*;

/// The key of the only record in [`tables::Mailing`].
pub(crate) const MAILING: &str = "mailing";

pub(crate) const KINDS: [MailKind; 8] = [
    MailKind::Answer,
    MailKind::Grade,
    MailKind::Due,
    MailKind::Announcement,
    MailKind::Dates,
    MailKind::Decision,
    MailKind::Question,
    MailKind::Request,
];

/// Returns true if a user has turned off a kind of mail.
pub(crate) fn is_off(person: &MailPersonRecord, kind: MailKind) -> bool {
    person.off().any(|off| off == kind)
}

/// Returns when mail was turned on for the cluster, or `None` if it is off.
pub(crate) fn since_ms(store: &dyn Store) -> StoreResult<Option<i64>> {
    Ok(store.get(tables::Mailing, MAILING)?.map(|mailing| mailing.since_ms))
}

/// Returns a user's mail preferences and delivery status.
pub(crate) fn person(store: &dyn Store, user_id: &UserId) -> StoreResult<MailPersonRecord> {
    Ok(store.get(tables::MailPeople, user_id)?.unwrap_or_default())
}

/// Returns the user if they should receive this kind of mail. The user must be active and have a working address, and
/// must not have turned off this kind of mail.
pub(crate) fn recipient(store: &dyn Store, user_id: &UserId, kind: MailKind) -> StoreResult<Option<User>> {
    let record: Option<UserRecord> = store.get(tables::Users, user_id)?;
    let user = record.and_then(|record| record.user).unwrap_or_default();
    if user.state() != UserState::Active || user.email.is_empty() {
        return Ok(None);
    }
    let settings = person(store, user_id)?;
    let is_wanted = !is_off(&settings, kind) && settings.refused_address != user.email;
    Ok(is_wanted.then_some(user))
}
