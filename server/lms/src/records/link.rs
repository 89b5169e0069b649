//! Reads the links between Lectern accounts and users of identity providers.
//!
//! An account has at most one link for each provider. A subject is the provider's permanent id for a user. A link with
//! a subject is indexed in `UsersByIdentity`. If the subject isn't known yet, the link is *pending*. A pending link is
//! indexed in `PendingLinks` if the person's username at the provider is known.

use lectern_proto::internal::v1::{Identity, UserRecord};
use lectern_proto::v1::{AccountLink, LinkState, PersonRef};

use crate::records::account;
use crate::store::prelude::*;
use crate::store::tables::{Key, Keyed};

/// Returns the table and key under which an identity link is indexed, or `None` if it has neither subject nor username.
pub(crate) fn index_row(link: &Identity) -> Option<(Table, Vec<u8>)> {
    if !link.subject.is_empty() {
        return Some((Table::UsersByIdentity, key(&link.provider, &link.subject)));
    }
    (!link.username.is_empty()).then(|| (Table::PendingLinks, key(&link.provider, &link.username)))
}

fn key(provider: &str, name: &str) -> Vec<u8> {
    let mut hasher = blake3::Hasher::new();
    // The length prefix ensures that ("ab", "c") and ("a", "bc") hash differently.
    hasher.update(&(provider.len() as u64).to_be_bytes()).update(provider.as_bytes()).update(name.as_bytes());
    hasher.finalize().as_bytes().to_vec()
}

/// Returns the account that is linked to `subject`, the identity provider's permanent id for a user.
pub(crate) fn by_subject(store: &dyn Store, provider: &str, subject: &str) -> Result<Option<UserRecord>> {
    by_index(store, tables::UsersByIdentity, &key(provider, subject))
}

/// Returns the account that is waiting to be linked to the identity provider's user with this username.
pub(crate) fn by_pending_username(store: &dyn Store, provider: &str, username: &str) -> Result<Option<UserRecord>> {
    by_index(store, tables::PendingLinks, &key(provider, username))
}

fn by_index<T: Keyed>(store: &dyn Store, table: T, key: Key<'_, T>) -> Result<Option<UserRecord>> {
    store.get_raw(table, key)?.map(|user_id| account::existing(store, UserId::decode(&user_id))).transpose()
}

/// Normalises the username that a person has at a provider. Returns an empty string if the username is too long or has
/// control characters.
///
/// Only ASCII letters are lowercased. Unicode lowercasing would turn the Kelvin sign into `k`, so the result could be
/// another person's username.
pub(crate) fn provider_username(text: &str) -> String {
    let text = text.trim();
    let is_valid = text.len() <= limits::NAME_BYTES && !text.chars().any(validate::is_forbidden_char);
    if is_valid { text.to_ascii_lowercase() } else { String::new() }
}

pub(crate) fn find<'a>(record: &'a UserRecord, provider: &str) -> Option<&'a Identity> {
    record.identities.iter().find(|link| link.provider == provider)
}

/// Returns true if somebody has signed in to the account with this linked identity.
pub(crate) fn was_used(link: &Identity) -> bool {
    link.valid_until_ms > 0
}

/// Returns true if somebody owns the account: it has been activated, or is linked to a user of an identity provider.
pub(crate) fn is_in_use(record: &UserRecord) -> bool {
    record.ever_activated || !record.identities.is_empty()
}

/// Converts a removed identity link to a *block*: a record that stops the same person from being linked to the account
/// again.
///
/// A block stores only digests of the subject and username, because the block is kept after the person is erased.
pub(crate) fn to_block(link: Identity) -> Identity {
    let (subject, username) = (digest(&link.subject), digest(&link.username));
    Identity { provider: link.provider, subject, username, ..Identity::default() }
}

/// Returns the digest of a name in hex. An empty name stays empty.
fn digest(name: &str) -> String {
    if name.is_empty() { String::new() } else { blake3::hash(name.as_bytes()).to_hex().to_string() }
}

/// Returns true if `blocked`, an entry in an account's `blocked_identities`, matches this user of an identity provider.
pub(crate) fn blocks(blocked: &Identity, provider: &str, subject: &str, username: &str) -> bool {
    let is_same = if blocked.subject.is_empty() {
        blocked.username == digest(username)
    } else {
        blocked.subject == digest(subject)
    };
    blocked.provider == provider && is_same
}

/// Removes the identity that the account is now linked to at `provider` from the account's `blocked_identities`.
pub(crate) fn lift_blocks(record: &mut UserRecord, provider: &str) {
    let Some(link) = find(record, provider).cloned().map(to_block) else { return };
    let same = |a: &str, b: &str| !a.is_empty() && a == b;
    record.blocked_identities.retain(|blocked| {
        blocked.provider != provider
            || !(same(&blocked.subject, &link.subject) || same(&blocked.username, &link.username))
    });
}

/// Returns true if the account has an old link: one that was stored without securing the account.
/// Somebody who knew the account's password may then still be signed in.
pub(crate) fn has_old(record: &UserRecord) -> bool {
    record.identities.iter().any(|link| is_old(record, link))
}

fn is_old(record: &UserRecord, link: &Identity) -> bool {
    link.linked_at_ms == 0 && !link.secured && record.password_version > 0
}

/// Describes an identity link for the audit trail, such as `ldap zoe`.
pub(crate) fn describe(link: &Identity) -> String {
    let name = if link.username.is_empty() { &link.subject } else { &link.username };
    format!("{} {name}", link.provider).trim_end().to_owned()
}

/// Returns an account's current links to identity providers, followed by its blocked identities.
pub(crate) fn list(record: &UserRecord) -> Vec<AccountLink> {
    let current = record.identities.iter().map(|link| to_proto(record, link));
    let blocked = |link| AccountLink {
        state: LinkState::Blocked.into(),
        subject: String::new(),
        username: String::new(),
        ..to_proto(record, link)
    };
    current.chain(record.blocked_identities.iter().map(blocked)).collect()
}

/// Converts one of the account's current identity links to its API message.
pub(crate) fn to_proto(record: &UserRecord, link: &Identity) -> AccountLink {
    let state = if is_old(record, link) {
        LinkState::Old
    } else if link.subject.is_empty() || !was_used(link) {
        LinkState::Pending
    } else {
        LinkState::Active
    };
    let user = record.user.clone().unwrap_or_default();
    AccountLink {
        person: Some(PersonRef { user_id: user.user_id, username: user.username, name: user.name }),
        provider: link.provider.clone(),
        subject: link.subject.clone(),
        username: link.username.clone(),
        state: state.into(),
        by_admin: link.by_admin,
    }
}
