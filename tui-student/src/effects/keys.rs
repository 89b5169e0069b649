//! Adding and removing the person's ssh keys.

use lectern_proto::v1;
use lectern_session::Session;
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::shared::call_with_key;

use super::Message;
use crate::program::Student;

/// A change to the user's ssh keys.
#[derive(Clone, Debug, PartialEq)]
pub enum KeyChange {
    /// Add a key.
    Add(v1::AddSshKeyRequest),
    /// Remove the key with this fingerprint.
    Remove(String),
}

/// Adds or removes an ssh key. `key` is the idempotency key.
pub(super) async fn change(session: &Session, key: &str, change: KeyChange, reply: &Reply<Student>) -> Message {
    Message::SshKeysChanged(match change {
        KeyChange::Add(request) => call_with_key(session, key, request, reply).await.map(drop),
        KeyChange::Remove(fingerprint) => {
            call_with_key(session, key, v1::RemoveSshKeyRequest { fingerprint }, reply).await.map(drop)
        }
    })
}
