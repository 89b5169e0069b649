//! Sign-in, tokens, passwords and redeeming one-time codes. The codes are issued in `admin/codes`.
//!
//! This module never sees plaintext secrets. The API layer hashes passwords with argon2id, and hashes tokens and codes
//! with BLAKE3. The API layer also verifies passwords, so this module only checks that the verified password version is
//! still current.
//!
//! A user can have at most [`limits::TOKENS_PER_USER`] tokens: half for sign-ins and half for named tokens. Expired
//! tokens are removed before the limit is checked. At the limit, a new sign-in evicts the least recently used sign-in
//! token, so forgotten devices can't lock a user out. Named tokens are never evicted, because scripts depend on them. A
//! new named token is refused at the limit. Sign-ins through ssh gates are counted separately, so a gate can't evict
//! other sign-ins.

use lectern_proto::internal::v1::{
    ActivateAccount, IssueToken, SetPassword, TokenRecord, TouchToken, UserRecord, schedule_record,
};
use lectern_proto::v1::{
    ChangePasswordResponse, ListTokensRequest, ListTokensResponse, RevokeTokenRequest, RevokeTokenResponse,
    SignInResponse, SignOutRequest, SignOutResponse, Token, User, UserState, WhoAmIRequest, WhoAmIResponse,
};

use crate::access::actor::Actor;
use crate::access::prelude::*;
use crate::records::account::{self, state_label};
use crate::requests::admin::{accounts, gates, identities, ssh_keys};
use crate::requests::people::enrollments;
use crate::rules::audit::Entry;
use crate::rules::schedule;
use crate::store::hex::{from_hex, to_hex};
use crate::store::tables::Key;

/// The length of a token id or a code hash.
pub(crate) const HASH_BYTES: usize = 32;
/// The maximum lifetime of a token or code: a year and a day.
const MAX_LIFETIME_MS: i64 = 366 * 24 * 60 * 60 * 1000;

/// Looks up an account by username, ignoring case. The API layer uses the record to verify a sign-in.
pub fn credentials(store: &dyn Store, username: &str) -> StoreResult<Option<UserRecord>> {
    account::by_username(store, username)
}

/// Issues a sign-in token after the API layer has verified the password, or a named token for a signed-in user. The
/// response's `token` is left empty, because only the API layer knows the secret.
pub(crate) fn issue_token(tx: &mut Tx<'_, '_>, request: &IssueToken) -> Result<SignInResponse> {
    let sign_in = request.password_version > 0;
    let user = if sign_in {
        let record = tx.store.get(tables::Users, UserId::new(&request.user_id))?;
        let record = record.ok_or_else(because::bad_credentials)?;
        let user = record.user.clone().unwrap_or_default();
        if record.password_version != request.password_version {
            return refuse(because::bad_credentials());
        }
        if user.state() != UserState::Active {
            return refuse(because::this_account_is(&state_label(user.state())));
        }
        user
    } else {
        tx.actor.user()?.clone()
    };
    let token = add_token(tx, user.id(), (&request.new_token_id, &request.name), request.lifetime_ms, sign_in)?;
    Ok(sign_in_response(&token, user))
}

pub(crate) fn sign_in_response(token: &TokenRecord, user: User) -> SignInResponse {
    SignInResponse {
        token: String::new(),
        token_id: to_hex(&token.token_id),
        expires_at_ms: token.expires_at_ms,
        user: Some(user),
    }
}

pub(crate) fn add_token(
    tx: &mut Tx<'_, '_>,
    user_id: &UserId,
    (token_id, name): (&[u8], &str),
    lifetime_ms: i64,
    sign_in: bool,
) -> Result<TokenRecord> {
    if token_id.len() != HASH_BYTES || tx.store.contains(tables::Tokens, token_id)? {
        return refuse(because::bad_token_id());
    }
    require_lifetime(lifetime_ms)?;
    let name = if sign_in { validate::optional_line("device_label", name)? } else { validate::line("name", name)? };
    let (name, lifetime_ms) = match &tx.gate {
        Some(connection) => {
            let gate = gates::authenticate(tx.store, &connection.gate_id, |_| true)?;
            (format!("ssh to {}", gate.name), lifetime_ms.min(limits::GATE_SIGN_IN_MS))
        }
        None => (name, lifetime_ms),
    };
    enforce_token_limit(tx, user_id, sign_in)?;
    let token = TokenRecord {
        token_id: token_id.to_vec(),
        user_id: user_id.into(),
        name,
        created_at_ms: tx.now_ms(),
        expires_at_ms: tx.now_ms() + lifetime_ms,
        last_used_at_ms: None,
        sign_in,
        gate: tx.gate.clone(),
        ssh_key: String::new(),
    };
    if let Some(key) = key_by_gate(&token) {
        tx.put_raw(tables::TokensByGate, key, Vec::new());
    }
    tx.put(tables::Tokens, token_id, &token);
    tx.put_raw(tables::TokensByUser, (user_id, token_id), Vec::new());
    let expiry = schedule_record::What::TokenId(token_id.to_vec());
    schedule::at(tx, token.expires_at_ms, token_id, expiry);
    Ok(token)
}

pub(crate) fn require_lifetime(lifetime_ms: i64) -> Result<()> {
    if (1..=MAX_LIFETIME_MS).contains(&lifetime_ms) {
        return Ok(());
    }
    refuse(because::bad_token_lifetime())
}

/// Makes space for a new token by removing expired ones. If the user is still at the limit, a new sign-in evicts the
/// least recently used sign-in token, but a new named token is refused.
fn enforce_token_limit(tx: &mut Tx<'_, '_>, user_id: &UserId, sign_in: bool) -> Result<()> {
    let now_ms = tx.now_ms();
    let (expired, valid): (Vec<_>, Vec<_>) =
        tokens_of(tx.store, user_id)?.into_iter().partition(|token| token.expires_at_ms <= now_ms);
    for token in &expired {
        drop_token(tx, token);
    }
    let is_same_kind = |token: &TokenRecord| token.sign_in == sign_in && token.gate.is_some() == tx.gate.is_some();
    let mut same_kind: Vec<_> = valid.into_iter().filter(is_same_kind).collect();
    if same_kind.len() < limits::TOKENS_PER_USER / 2 {
        return Ok(());
    }
    if !sign_in {
        return refuse(because::too_many_tokens(&same_kind.len()));
    }
    same_kind.sort_by_key(|token| (token.last_used_at_ms.unwrap_or(token.created_at_ms), token.token_id.clone()));
    let surplus = same_kind.len() + 1 - limits::TOKENS_PER_USER / 2;
    for token in &same_kind[..surplus] {
        drop_token(tx, token);
    }
    Ok(())
}

pub(crate) fn tokens_of(store: &dyn Store, user_id: &UserId) -> StoreResult<Vec<TokenRecord>> {
    let rows = store.prefix(tables::TokensByUser, user_id, None, Order::Ascending, usize::MAX)?;
    let mut tokens = Vec::with_capacity(rows.len());
    for (key, _) in rows {
        let (_, token_id) = tables::TokensByUser.parts(&key);
        tokens.extend(store.get(tables::Tokens, token_id)?);
    }
    Ok(tokens)
}

pub(crate) fn drop_token(tx: &mut Tx<'_, '_>, token: &TokenRecord) {
    tx.delete(tables::Tokens, &token.token_id);
    tx.delete(tables::TokensByUser, (token.user_id(), &token.token_id));
    if let Some(key) = key_by_gate(token) {
        tx.delete(tables::TokensByGate, key);
    }
}

fn key_by_gate(token: &TokenRecord) -> Option<Key<'_, tables::TokensByGate>> {
    token.gate.as_ref().map(|connection| (&*connection.gate_id, &*connection.connection_id, &*token.token_id))
}

/// Revokes all of an account's tokens other than `except`. Also removes its ssh keys, since an attacker with a stolen
/// password may have added one.
pub(crate) fn revoke_all(tx: &mut Tx<'_, '_>, user_id: &UserId, except: Option<&[u8]>) -> Result<()> {
    ssh_keys::remove_all(tx, user_id)?;
    for token in tokens_of(tx.store, user_id)? {
        if except != Some(token.token_id.as_slice()) {
            drop_token(tx, &token);
        }
    }
    Ok(())
}

/// Redeems a one-time code to set a password and sign in, either on first use or after a reset. Existing tokens are
/// revoked.
///
/// On first use, enrolments that were waiting for the account's activation become active. The user must still accept
/// any other invitations.
pub(crate) fn activate_account(tx: &mut Tx<'_, '_>, request: &ActivateAccount) -> Result<SignInResponse> {
    let mut record = verify_code(tx, UserId::new(&request.user_id), &request.code_hash)?;
    let mut user = record.user.clone().unwrap_or_default();
    if request.password_hash.is_empty() {
        return refuse(because::no_password_hash());
    }
    revoke_all(tx, user.id(), None)?;
    let is_first = !record.ever_activated;
    let action = if is_first { "account.activate" } else { "account.reset" };
    let (before, after) = (state_label(user.state()), state_label(UserState::Active));
    Entry::for_cluster(action, &user.username).before(&before).after(&after).write(tx);
    user.set_state(UserState::Active);
    record.user = Some(user.clone());
    record.password_hash.clone_from(&request.password_hash);
    record.password_version += 1;
    identities::clear_code(&mut record);
    record.ever_activated = true;
    accounts::save(tx, &record);
    if is_first {
        enrollments::activate_invited(tx, user.id())?;
    }
    let id_and_name = (&*request.new_token_id, &*request.token_name);
    let token = add_token(tx, user.id(), id_and_name, request.token_lifetime_ms, true)?;
    Ok(sign_in_response(&token, user))
}

fn verify_code(tx: &Tx<'_, '_>, user_id: &UserId, code_hash: &[u8]) -> Result<UserRecord> {
    let record = tx.store.get(tables::Users, user_id)?.ok_or_else(because::bad_code)?;
    if record.code_hash.is_empty() || record.code_hash != code_hash {
        return refuse(because::bad_code());
    }
    let state = record.user.as_ref().map_or_default(User::state);
    // Suspending an account clears its code. So if a suspended account has a code, an operator issued the code after
    // the suspension to let the user back in.
    if !matches!(state, UserState::Invited | UserState::Active | UserState::Suspended) {
        return refuse(because::this_account_is(&state_label(state)));
    }
    if record.code_expires_at_ms <= tx.now_ms() {
        return refuse(because::code_expired());
    }
    Ok(record)
}

/// Revokes the token that made the call.
pub(crate) fn sign_out(tx: &mut Tx<'_, '_>, _request: &SignOutRequest) -> Result<SignOutResponse> {
    let token = own_token(tx.store, &tx.actor)?;
    drop_token(tx, &token);
    Ok(SignOutResponse {})
}

fn own_token(store: &dyn Store, actor: &Actor) -> Result<TokenRecord> {
    let Actor::Person { token_id, .. } = actor else { return refuse(because::not_signed_in()) };
    Ok(store.get(tables::Tokens, token_id)?.ok_or_else(because::not_signed_in)?)
}

/// Changes the caller's password. The API layer has verified the old password, and that password must still be current.
/// Revokes the caller's other tokens and any pending one-time code.
pub(crate) fn set_password(tx: &mut Tx<'_, '_>, request: &SetPassword) -> Result<ChangePasswordResponse> {
    let current = own_token(tx.store, &tx.actor)?;
    let mut record = account::existing(tx.store, &current.user_id)?;
    if record.password_version != request.old_password_version {
        return refuse(because::password_changed());
    }
    if request.password_hash.is_empty() {
        return refuse(because::no_password_hash());
    }
    record.password_hash.clone_from(&request.password_hash);
    record.password_version += 1;
    identities::clear_code(&mut record);
    accounts::save(tx, &record);
    revoke_all(tx, current.user_id(), Some(&current.token_id))?;
    Ok(ChangePasswordResponse {})
}

/// Revokes a token. Users can revoke their own tokens, and admins can revoke anyone's.
pub(crate) fn revoke_token(tx: &mut Tx<'_, '_>, request: &RevokeTokenRequest) -> Result<RevokeTokenResponse> {
    let me = tx.actor.user()?.user_id.clone();
    let token_id = from_hex(&request.token_id).ok_or_else(because::no_token)?;
    let token: TokenRecord = tx.store.get(tables::Tokens, &token_id)?.ok_or_else(because::no_token)?;
    if token.user_id != me && !tx.actor.rights().admin {
        return refuse(because::no_token());
    }
    if token.user_id != me {
        let subject = lookup::person(tx.store, token.user_id())?.username;
        Entry::for_cluster("token.revoke", &subject).before(&token.name).write(tx);
    }
    drop_token(tx, &token);
    Ok(RevokeTokenResponse {})
}

/// Updates the token's last-used time. The API layer sends this command at most once an hour.
pub(crate) fn touch_token(tx: &mut Tx<'_, '_>, _request: &TouchToken) -> Result<()> {
    let mut token = own_token(tx.store, &tx.actor)?;
    token.last_used_at_ms = Some(tx.now_ms());
    tx.put(tables::Tokens, &token.token_id, &token);
    Ok(())
}

/// Returns the caller's account and token.
pub fn who_am_i(view: &View<'_>, _request: &WhoAmIRequest) -> Result<WhoAmIResponse> {
    let token = own_token(view.store, view.actor)?;
    Ok(WhoAmIResponse {
        user: Some(view.actor.user()?.clone()),
        token_id: to_hex(&token.token_id),
        token_expires_at_ms: token.expires_at_ms,
        now_ms: view.now_ms,
    })
}

/// Lists the caller's unexpired tokens. A caller signed in through an ssh gate only sees the current token.
pub fn list_tokens(view: &View<'_>, request: &ListTokensRequest) -> Result<ListTokensResponse> {
    let current = own_token(view.store, view.actor)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let pick = |key: &[u8], _: &[u8]| {
        let (_, token_id) = tables::TokensByUser.parts(key);
        let token = view.store.get(tables::Tokens, token_id)?;
        let is_shown = |token: &TokenRecord| !view.actor.is_guest() || token.token_id == current.token_id;
        let valid = token.filter(|token| token.expires_at_ms > view.now_ms && is_shown(token));
        Ok(valid.map(|token| Token {
            current: token.token_id == current.token_id,
            token_id: to_hex(&token.token_id),
            name: token.name,
            created_at_ms: token.created_at_ms,
            expires_at_ms: token.expires_at_ms,
            last_used_at_ms: token.last_used_at_ms,
        }))
    };
    let (tokens, next_page_token) =
        paging::collect(view.store, tables::TokensByUser, current.user_id(), Order::Ascending, &page, pick)?;
    Ok(ListTokensResponse { tokens, next_page_token })
}

#[cfg(test)]
mod tests;
