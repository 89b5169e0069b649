//! Users' SSH public keys. SSH gates identify a user by one of these keys. Each key belongs to one account.

use lectern_base::ssh_key::{KeyError, PublicKey};
use lectern_proto::internal::v1::{SignInWithSshKey, SshKeyRecord};
use lectern_proto::v1::{self, SshKey, User, UserState};

use crate::access::prelude::*;
use crate::records::account;
use crate::requests::admin::{auth, identities};
use crate::rules::audit::Entry;

/// Parses a public key. The API layer also calls this, so that a private key is rejected before it reaches the Raft
/// log.
pub fn parse(text: &str) -> Result<PublicKey> {
    text.parse().or_else(|error| match error {
        KeyError::Private => refuse(because::private_ssh_key()),
        KeyError::Weak => refuse(because::weak_ssh_key()),
        KeyError::SeveralLines | KeyError::UnknownType | KeyError::Damaged => refuse(because::bad_ssh_key()),
    })
}

/// Adds a key to the caller's account. If the account already has the key, only the key's name is updated.
pub(crate) fn add_ssh_key(tx: &mut Tx<'_, '_>, request: &v1::AddSshKeyRequest) -> Result<v1::AddSshKeyResponse> {
    let user_id = tx.actor.user()?.id().to_owned();
    let public_key = parse(&request.public_key)?;
    let name = if request.name.is_empty() { &public_key.comment } else { &request.name };
    let (name, fingerprint) = (validate::optional_line("name", name)?, public_key.fingerprint());
    let key = match tx.store.get(tables::SshKeys, &fingerprint)? {
        Some(record) if record.user_id == user_id => SshKey { name, ..record.key.unwrap_or_default() },
        Some(_) => return refuse(because::ssh_key_of_another(&fingerprint)),
        None if keys_of(tx.store, &user_id)?.len() >= limits::SSH_KEYS_PER_USER => {
            return refuse(because::too_many_ssh_keys(&limits::SSH_KEYS_PER_USER));
        }
        None => SshKey {
            fingerprint,
            public_key: public_key.to_string(),
            name,
            added_at_ms: tx.now_ms(),
            last_used_at_ms: None,
        },
    };
    tx.put_raw(tables::SshKeysByUser, (&user_id, &key.fingerprint), Vec::new());
    tx.put(tables::SshKeys, &key.fingerprint, &SshKeyRecord { key: Some(key.clone()), user_id: user_id.into() });
    Ok(v1::AddSshKeyResponse { key: Some(key) })
}

/// Removes a key and ends the sessions that were signed in with it.
///
/// Administrators can remove any user's key. This is needed if a user has added a public key that belongs to somebody
/// else.
pub(crate) fn remove_ssh_key(
    tx: &mut Tx<'_, '_>,
    request: &v1::RemoveSshKeyRequest,
) -> Result<v1::RemoveSshKeyResponse> {
    let (me, fingerprint) = (tx.actor.user()?.user_id.clone(), &request.fingerprint);
    let record = tx.store.get(tables::SshKeys, fingerprint)?;
    let record = record.filter(|record| record.user_id == me || tx.actor.rights().admin);
    let owner = record.ok_or_else(because::no_ssh_key)?.user_id().to_owned();
    if owner != me {
        let subject = lookup::person(tx.store, &owner)?.username;
        Entry::for_cluster("key.remove", &subject).write(tx);
    }
    remove(tx, &owner, fingerprint);
    for token in auth::tokens_of(tx.store, &owner)?.iter().filter(|token| token.ssh_key == *fingerprint) {
        auth::drop_token(tx, token);
    }
    Ok(v1::RemoveSshKeyResponse {})
}

pub(crate) fn remove_all(tx: &mut Tx<'_, '_>, user_id: &UserId) -> StoreResult<()> {
    for key in keys_of(tx.store, user_id)? {
        remove(tx, user_id, &key.fingerprint);
    }
    Ok(())
}

fn remove(tx: &mut Tx<'_, '_>, user_id: &UserId, fingerprint: &str) {
    tx.delete(tables::SshKeys, fingerprint);
    tx.delete(tables::SshKeysByUser, (user_id, fingerprint));
}

/// Returns the caller's keys, oldest first.
pub fn list_ssh_keys(view: &View<'_>, _request: &v1::ListSshKeysRequest) -> Result<v1::ListSshKeysResponse> {
    let mut keys = keys_of(view.store, view.actor.user()?.id())?;
    keys.sort_by_key(|key| key.added_at_ms);
    Ok(v1::ListSshKeysResponse { keys })
}

fn keys_of(store: &dyn Store, user_id: &UserId) -> StoreResult<Vec<SshKey>> {
    let mut keys = Vec::new();
    for key in store.keys(tables::SshKeysByUser, user_id, usize::MAX)? {
        let (_, fingerprint) = tables::SshKeysByUser.parts(&key);
        keys.extend(store.get(tables::SshKeys, fingerprint)?.and_then(|record| record.key));
    }
    Ok(keys)
}

/// Looks up a key and its owner by fingerprint. Returns `None` if the key is unknown or the owner's account is not
/// active.
pub fn find(store: &dyn Store, fingerprint: &str) -> StoreResult<Option<(SshKey, User)>> {
    let Some(record) = store.get(tables::SshKeys, fingerprint)? else { return Ok(None) };
    let user = store.get(tables::Users, record.user_id())?.and_then(|record| record.user);
    Ok(record.key.zip(user.filter(|user| user.state() == UserState::Active)))
}

/// Signs in the owner of a key. The command must come through a known SSH gate.
pub(crate) fn sign_in_with_ssh_key(tx: &mut Tx<'_, '_>, request: &SignInWithSshKey) -> Result<v1::SignInResponse> {
    if tx.gate.is_none() {
        return refuse(because::gate_unknown());
    }
    let (mut key, user) = find(tx.store, &request.fingerprint)?.ok_or_else(because::ssh_key_unknown)?;
    // A key must stop working when the user's account at the institution expires.
    if identities::is_provider_sign_in_expired(&account::existing(tx.store, &user.user_id)?, tx.now_ms()) {
        return refuse(because::ssh_key_lapsed());
    }
    let mut token = auth::add_token(tx, user.id(), (&request.new_token_id, ""), limits::GATE_SIGN_IN_MS, true)?;
    token.ssh_key.clone_from(&request.fingerprint);
    tx.put(tables::Tokens, &token.token_id, &token);
    key.last_used_at_ms = Some(tx.now_ms());
    let record = SshKeyRecord { key: Some(key), user_id: user.user_id.clone() };
    tx.put(tables::SshKeys, &request.fingerprint, &record);
    Ok(auth::sign_in_response(&token, user))
}
