//! Signing in with the account of the institution's directory.
//!
//! This runs on the leader, like all that judges secrets. The directory verifies the password, and the log gets what it
//! says of the person. Passwords kept by the cluster are tried first, so that their owners never wait for the
//! directory.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use lectern_identity::{Candidate, Claims, Directory, Problem};
use lectern_lms::{auth, identities};
use lectern_proto::v1::SignInResponse;
use tonic::Status;

use super::auth::Guess;
use super::claims::provider_is_down;
use super::directory_guesses::DirectoryGuesses;
use super::metadata::Caller;
use super::{Api, errors, passwords};
use crate::limits::ConcurrencyLimit;

/// The name of the directory in accounts: it stays when the directory moves to another address.
pub(super) const PROVIDER: &str = "ldap";
/// People whose passwords the directory judges at once.
const AT_ONCE: usize = 256;

/// The directory as the API layer asks it.
pub struct AskedDirectory {
    directory: Directory,
    guesses: Mutex<DirectoryGuesses>,
    limit: ConcurrencyLimit,
}

impl AskedDirectory {
    /// Nobody has guessed yet.
    pub fn new(directory: Directory) -> Self {
        let settings = directory.settings();
        let window = Duration::from_secs(60 * u64::from(settings.wrong_password_minutes));
        Self {
            guesses: Mutex::new(DirectoryGuesses::new(settings.wrong_passwords, window)),
            limit: ConcurrencyLimit::new("sign-ins", AT_ONCE, passwords::QUEUE),
            directory,
        }
    }

    /// Returns what the directory says of somebody whose password is right; `None` if it isn't, or there is no such
    /// person.
    async fn ask(
        &self,
        username: &str,
        password: &str,
        address: IpAddr,
        now_ms: i64,
    ) -> Result<Option<Claims>, Status> {
        // One person has one name, however it was typed. An empty password would be an anonymous bind.
        let Some(username) = identities::normal_username(username).filter(|_| !password.is_empty()) else {
            return Ok(None);
        };
        let _place = self.limit.enter().await?;
        match self.directory.find(&username).await {
            Ok(candidate) => self.verify(candidate, password, address, now_ms).await,
            Err(problem) => judgement(&problem),
        }
    }

    async fn verify(
        &self,
        candidate: Candidate<'_>,
        password: &str,
        address: IpAddr,
        now_ms: i64,
    ) -> Result<Option<Claims>, Status> {
        let guesses = || self.guesses.lock().unwrap_or_else(PoisonError::into_inner);
        let name = candidate.bind_name().to_owned();
        guesses().begin(&name, address, now_ms).map_err(errors::too_many_attempts)?;
        match candidate.verify(password).await {
            Ok(claims) => {
                guesses().succeeded(&name);
                Ok(Some(claims))
            }
            Err(problem) => {
                if matches!(problem, Problem::Unreachable { .. }) {
                    guesses().not_judged(&name, address);
                }
                judgement(&problem)
            }
        }
    }
}

/// Returns the answer to a guess that was not accepted.
fn judgement(problem: &Problem) -> Result<Option<Claims>, Status> {
    match problem {
        Problem::NotAccepted(_) => Ok(None),
        Problem::Unreachable { .. } | Problem::Misconfigured(_) => Err(provider_is_down(problem)),
    }
}

impl Api {
    /// Signs somebody in whose password is none that the cluster keeps.
    pub(super) async fn sign_in_by_directory(
        &self,
        directory: &AskedDirectory,
        guess: Guess<'_>,
        caller: &Caller,
        (username, password): (&str, &str),
        token_name: String,
    ) -> Result<SignInResponse, Status> {
        let address = caller.address.unwrap_or(IpAddr::V4(Ipv4Addr::UNSPECIFIED));
        let judged = directory.ask(username, password, address, self.node.clock_ms()).await;
        if let Err(status) = &judged
            && self.has_password(username).await
        {
            // It was a wrong guess at the password that the cluster keeps, and stays charged.
            return Err(status.clone());
        }
        let claims = guess.judge(judged)?.ok_or_else(|| self.bad_credentials())?;
        let unknown_people = directory.directory.settings().unknown_people;
        self.sign_in_with_claims(caller, PROVIDER, claims, unknown_people, token_name).await
    }

    /// Returns whether the cluster keeps a password for this username, or can't tell.
    pub(super) async fn has_password(&self, username: &str) -> bool {
        let username = username.to_owned();
        let record = self.look(move |store, _| Ok(auth::credentials(store, &username)?)).await;
        record.map_or(true, |record| record.is_some_and(|record| !record.password_hash.is_empty()))
    }
}
