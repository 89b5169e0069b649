//! The auth service: sign-in, account activation, passwords and tokens.
//!
//! Secrets never reach the log. The log only stores argon2id hashes of passwords, and BLAKE3 hashes of tokens and
//! codes. Calls that handle secrets run on the leader, so that a single node counts all guesses, and computes and
//! proposes all hashes.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::PoisonError;
use std::time::Instant;

use lectern_lms::{Actor, Reason, auth, validate};
use lectern_proto::internal::v1::{ActivateAccount, IssueToken, SetPassword, UserRecord, command::Body};
use lectern_proto::v1;
use prost::Message as _;
use subtle::ConstantTimeEq as _;
use tonic::{Request, Response, Status};
use tonic_types::StatusExt as _;

use super::passwords;
use super::secrets::{self, Secret};
use crate::limits::{KeyedQuota, QuotaSlots, Turn, network};
use crate::services::metadata::Caller;
use crate::services::{Api, errors};

const DAY_MS: i64 = 24 * 60 * 60 * 1000;
/// The lifetime of the token that a device gets when signing in.
pub(in crate::services) const SIGN_IN_LIFETIME_MS: i64 = 90 * DAY_MS;
const DEFAULT_TOKEN_DAYS: u32 = 90;
const MAX_TOKEN_DAYS: u32 = 365;
const MAX_LABEL_CHARS: usize = 80;

/// An authenticated user.
struct Identity {
    user_id: String,
    /// The version of the password that was verified. The state machine refuses the command if the password has changed
    /// since the verification.
    password_version: u64,
}

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn sign_in(
        &self,
        request: Request<v1::SignInRequest>,
    ) -> Result<Response<v1::SignInResponse>, Status> {
        self.at_leader(request, async |caller, request| self.sign_in_on_leader(&caller, request).await).await
    }

    pub(in crate::services) async fn activate(
        &self,
        request: Request<v1::ActivateRequest>,
    ) -> Result<Response<v1::SignInResponse>, Status> {
        self.at_leader(request, async |caller, request| self.activate_on_leader(&caller, request).await).await
    }

    pub(in crate::services) async fn change_password(
        &self,
        request: Request<v1::ChangePasswordRequest>,
    ) -> Result<Response<v1::ChangePasswordResponse>, Status> {
        self.at_leader(request, async |caller, request| self.change_password_on_leader(&caller, request).await).await
    }

    pub(in crate::services) async fn create_token(
        &self,
        request: Request<v1::CreateTokenRequest>,
    ) -> Result<Response<v1::CreateTokenResponse>, Status> {
        self.at_leader(request, async |caller, request| self.create_token_on_leader(&caller, request).await).await
    }
}

impl Api {
    async fn sign_in_on_leader(
        &self,
        caller: &Caller,
        request: v1::SignInRequest,
    ) -> Result<v1::SignInResponse, Status> {
        let label = device_label(&request.device_label)?;
        let (turn, guess) = self.begin_guess(caller, &request.username)?;
        let result = self.authenticate(&request.username, request.password.clone()).await;
        // A slow directory must not hold up the queue.
        drop(turn);

        if let (Ok(None), Some(directory)) = (&result, &self.directory) {
            let credentials = (&*request.username, &*request.password);
            return self.sign_in_by_directory(directory, guess, caller, credentials, label).await;
        }
        let identity = guess.finish(result)?.ok_or_else(|| self.bad_credentials())?;
        self.issue_sign_in_token(caller, identity, label).await
    }

    /// Verifies a password against the argon2id hash in the replicated state. Returns `None` if the credentials are
    /// wrong. Neither the result nor the timing reveals whether the username exists.
    async fn authenticate(&self, username: &str, password: String) -> Result<Option<Identity>, Status> {
        let username = username.to_owned();
        let record = self.read_unauthenticated(move |store, _| Ok(auth::credentials(store, &username)?)).await?;
        let known = record.filter(|record| !record.password_hash.is_empty());
        let hash = known.as_ref().map(|record| record.password_hash.clone());
        if !self.passwords.verify(password, hash).await? {
            return Ok(None);
        }
        Ok(known.map(|record| Identity {
            user_id: record.user.unwrap_or_default().user_id,
            password_version: record.password_version,
        }))
    }

    /// Returns the error for a wrong username or password. With single sign-on, the message explains how to use the
    /// institution's account instead.
    pub(in crate::services) fn bad_credentials(&self) -> Status {
        let advice = if self.directory.is_some() {
            "try again, or ask your administrator"
        } else if self.single_sign_on.is_some() {
            "try again, or use your institution's account: `sign-in --browser`, or ctrl-o on the screen"
        } else {
            "try again, or ask for a new code"
        };
        errors::refused(Reason::BadCredentials, format!("username or password is wrong; {advice}"))
    }

    /// Issues a sign-in token to a user whose password has been verified.
    async fn issue_sign_in_token(
        &self,
        caller: &Caller,
        identity: Identity,
        label: String,
    ) -> Result<v1::SignInResponse, Status> {
        let secret = new_token()?;
        let body = Body::IssueToken(IssueToken {
            user_id: identity.user_id,
            password_version: identity.password_version,
            new_token_id: secret.id,
            name: label,
            lifetime_ms: SIGN_IN_LIFETIME_MS,
        });
        let response: v1::SignInResponse = self.propose(caller, body).await?;
        Ok(v1::SignInResponse { token: secret.text, ..response })
    }

    async fn activate_on_leader(
        &self,
        caller: &Caller,
        request: v1::ActivateRequest,
    ) -> Result<v1::SignInResponse, Status> {
        let label = device_label(&request.device_label)?;
        passwords::check(&request.username, &request.new_password)?;
        let code_hash = secrets::code_hash(&request.code);
        let (_turn, guess) = self.begin_guess(caller, &request.username)?;
        let username = request.username.clone();
        let checked = self
            .read_unauthenticated(move |store, now_ms| {
                let record = auth::credentials(store, &username)?;
                Ok(record.filter(|record| is_code_valid(record, &code_hash, now_ms)))
            })
            .await;
        if matches!(checked, Ok(None)) {
            // The code is invalid, but the client may be retrying a successful activation whose response was lost. In
            // that case the new password is already set, so try signing in with it.
            let result = self.authenticate(&request.username, request.new_password).await;
            let identity = guess.finish(result)?.ok_or_else(wrong_code)?;
            return self.issue_sign_in_token(caller, identity, label).await;
        }
        let record = guess.finish(checked)?.ok_or_else(wrong_code)?;
        let secret = new_token()?;
        let body = Body::ActivateAccount(ActivateAccount {
            user_id: record.user.unwrap_or_default().user_id,
            code_hash: code_hash.to_vec(),
            password_hash: self.passwords.hash(request.new_password).await?,
            new_token_id: secret.id,
            token_name: label,
            token_lifetime_ms: SIGN_IN_LIFETIME_MS,
        });
        let response: v1::SignInResponse = self.propose(caller, body).await?;
        Ok(v1::SignInResponse { token: secret.text, ..response })
    }

    async fn change_password_on_leader(
        &self,
        caller: &Caller,
        request: v1::ChangePasswordRequest,
    ) -> Result<v1::ChangePasswordResponse, Status> {
        caller.require_token()?;
        let token_id = caller.token_id.clone();
        let user = self
            .read_unauthenticated(move |store, now_ms| Ok(Actor::by_token(store, &token_id, now_ms)?.user()?.clone()))
            .await?;
        if !self.has_password(&user.username).await {
            let message = "your password is your institution's; change it there";
            return Err(errors::refused(Reason::WrongState, message));
        }
        passwords::check(&user.username, &request.new_password)?;
        let (_turn, guess) = self.begin_guess(caller, &user.username)?;
        let wrong_password =
            || errors::refused(Reason::BadCredentials, "the old password is wrong; nothing was changed");
        let result = self.authenticate(&user.username, request.old_password).await;
        if matches!(result, Ok(None)) {
            // The old password is wrong, but the client may be retrying a successful change whose response was lost.
            // Report success if the new password is already set.
            let result = self.authenticate(&user.username, request.new_password).await;
            return guess.finish(result)?.map(|_| v1::ChangePasswordResponse {}).ok_or_else(wrong_password);
        }
        let identity = guess.finish(result)?.ok_or_else(wrong_password)?;
        let body = Body::SetPassword(SetPassword {
            old_password_version: identity.password_version,
            password_hash: self.passwords.hash(request.new_password).await?,
        });
        self.propose(caller, body).await
    }

    async fn create_token_on_leader(
        &self,
        caller: &Caller,
        request: v1::CreateTokenRequest,
    ) -> Result<v1::CreateTokenResponse, Status> {
        let _share = self.reserve_for_write(caller, request.encoded_len()).await?;
        let name = validate::line("name", &request.name).map_err(errors::from_failure)?;
        let days = match request.lifetime_days {
            0 => DEFAULT_TOKEN_DAYS,
            days @ 1..=MAX_TOKEN_DAYS => days,
            _ => return Err(errors::refused(Reason::InvalidArgument, "lifetime_days must be from 1 to 365")),
        };
        let lifetime_ms = i64::from(days) * DAY_MS;
        let secret = new_token()?;
        let body = Body::IssueToken(IssueToken {
            user_id: String::new(),
            password_version: 0,
            new_token_id: secret.id,
            name: name.clone(),
            lifetime_ms,
        });
        let issued: v1::SignInResponse = self.propose(caller, body).await?;
        let info = v1::Token {
            token_id: issued.token_id,
            name,
            created_at_ms: issued.expires_at_ms - lifetime_ms,
            expires_at_ms: issued.expires_at_ms,
            last_used_at_ms: None,
            current: false,
        };
        Ok(v1::CreateTokenResponse { token: secret.text, info: Some(info) })
    }

    /// Gets a turn to hash passwords, and counts a guess for `username`, which is untrusted input. Fails if the caller is
    /// being throttled or must wait in the queue. Waiting doesn't count as a guess.
    fn begin_guess(&self, caller: &Caller, username: &str) -> Result<(Turn<'_>, Guess<'_>), Status> {
        let address = network(address_of(caller));
        let turn =
            self.sign_in_queue.enter(address, username, self.passwords.pace(), Instant::now()).map_err(|wait| {
                metrics::counter!("lectern_queued_sign_ins_total").increment(1);
                errors::sign_in_queued(wait)
            })?;

        // Strip whitespace, because throttle keys that contain a space are reserved for code guesses. If spaces were
        // kept, an attacker could use a crafted username to block a classmate from entering codes.
        let guess = self.count_guess(caller, username.split_whitespace().collect(), &self.sign_ins_per_address)?;
        Ok((turn, guess))
    }

    /// Counts a signed-in user's guess of a join code or quiz access code. Fails if the user is being throttled.
    pub(in crate::services) async fn begin_code_guess(
        &self,
        caller: &Caller,
        code_kind: &str,
    ) -> Result<Guess<'_>, Status> {
        let user_id = self.query(caller, |view| Ok(view.actor.user()?.user_id.clone())).await?;
        self.count_guess(caller, format!("{code_kind} {user_id}"), &self.codes_per_address)
    }

    fn count_guess(&self, caller: &Caller, account: String, quota: &KeyedQuota<IpAddr>) -> Result<Guess<'_>, Status> {
        let address = address_of(caller);
        let share = quota.take(&network(address))?;
        let now_ms = self.node.clock_ms();
        let mut login_throttle = self.login_throttle.lock().unwrap_or_else(PoisonError::into_inner);
        login_throttle.begin(&account, address, now_ms).map_err(errors::too_many_attempts)?;
        metrics::counter!("lectern_guesses_total").increment(1);
        Ok(Guess { api: self, account, address, _share: share })
    }
}

/// A guess that has been counted but not yet verified. If this value is dropped, the guess stays counted, so that
/// cancelling calls doesn't bypass the throttle.
pub(in crate::services) struct Guess<'a> {
    api: &'a Api,
    account: String,
    address: IpAddr,
    _share: QuotaSlots<IpAddr>,
}

impl Guess<'_> {
    /// Reports the verification result to the throttle, and returns the result unchanged. A correct guess resets the
    /// account's count, a wrong guess stays counted, and an error refunds the guess.
    pub(in crate::services) fn finish<T>(self, result: Result<Option<T>, Status>) -> Result<Option<T>, Status> {
        let mut login_throttle = self.api.login_throttle.lock().unwrap_or_else(PoisonError::into_inner);
        match &result {
            Ok(Some(_)) => login_throttle.succeeded(&self.account, self.address),
            Ok(None) => {}
            Err(_) => login_throttle.refund(&self.account, self.address),
        }
        result
    }

    /// Refunds the guess unless the write was refused for a wrong code. Returns the result unchanged.
    pub(in crate::services) fn finish_write<T>(self, result: Result<T, Status>) -> Result<T, Status> {
        if !result.as_ref().is_err_and(is_wrong_access_code) {
            self.refund();
        }
        result
    }

    /// Removes this guess from the count. Earlier wrong guesses stay counted.
    pub(in crate::services) fn refund(self) {
        let mut login_throttle = self.api.login_throttle.lock().unwrap_or_else(PoisonError::into_inner);
        login_throttle.refund(&self.account, self.address);
    }
}

fn address_of(caller: &Caller) -> IpAddr {
    caller.address.unwrap_or(IpAddr::V4(Ipv4Addr::UNSPECIFIED))
}

fn wrong_code() -> Status {
    errors::refused(
        Reason::BadCredentials,
        "username or code is wrong, or the code was used or has expired; sign in with your password, or ask your \
         instructor or an administrator for a new code",
    )
}

fn is_wrong_access_code(status: &Status) -> bool {
    status.get_details_error_info().is_some_and(|info| info.reason == Reason::WrongAccessCode.as_str())
}

fn is_code_valid(record: &UserRecord, code_hash: &[u8], now_ms: i64) -> bool {
    let matches = bool::from(record.code_hash.as_slice().ct_eq(code_hash));
    matches && record.code_expires_at_ms > now_ms
}

pub(in crate::services) fn new_token() -> Result<Secret, Status> {
    secrets::new_token().map_err(|error| errors::internal(&error.to_string()))
}

/// Validates a device label and returns the name to show in the token list.
pub(in crate::services) fn device_label(text: &str) -> Result<String, Status> {
    let label = validate::optional_line("device_label", text).map_err(errors::from_failure)?;
    if label.chars().count() > MAX_LABEL_CHARS {
        return Err(errors::refused(Reason::TooLong, "device_label has more than 80 characters; shorten it"));
    }
    Ok(if label.is_empty() { "unnamed device".into() } else { label })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_expired_wrong_or_missing_code() {
        let code_hash = secrets::code_hash("7KQM-X2PA-94TV-HWNC");
        let record = UserRecord { code_hash: code_hash.to_vec(), code_expires_at_ms: 1000, ..UserRecord::default() };
        assert!(is_code_valid(&record, &code_hash, 999));
        assert!(!is_code_valid(&record, &code_hash, 1000));
        assert!(!is_code_valid(&record, &secrets::code_hash("7KQM-X2PA-94TV-HWND"), 999));
        assert!(!is_code_valid(&UserRecord { code_expires_at_ms: 1000, ..UserRecord::default() }, &code_hash, 0));
    }

    #[test]
    fn validates_device_label() {
        assert_eq!(device_label("").unwrap(), "unnamed device");
        assert_eq!(device_label(" laptop ").unwrap(), "laptop");
        assert!(device_label("a\u{1b}[31m").is_err());
        assert!(device_label(&"x".repeat(81)).is_err());
    }
}
