//! Sign-in through the institution's LDAP directory.
//!
//! Like all checks of secrets, this sign-in runs on the leader. The directory verifies the password, and the user's
//! claims are written to the log. Passwords stored in the cluster are tried first, so users with a stored password
//! never wait for the directory.

use std::net::{IpAddr, Ipv4Addr};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use crate::identity::{Candidate, Claims, Directory, ProviderError};
use lectern_lms::{Reason, auth, identities};
use lectern_proto::v1::SignInResponse;
use tonic::Status;

use super::auth::Guess;
use super::claims::provider_unavailable;
use super::directory_guesses::DirectoryGuesses;
use super::passwords;
use crate::limits::ConcurrencyLimit;
use crate::services::metadata::Caller;
use crate::services::{Api, errors};

/// The provider name stored in accounts. It stays the same if the directory's address changes.
pub(super) const PROVIDER: &str = "ldap";
/// The maximum number of concurrent password checks against the directory.
const MAX_CONCURRENT_SIGN_INS: usize = 256;

/// The institution's directory, with limits on concurrent sign-ins and wrong passwords.
pub struct ThrottledDirectory {
    directory: Directory,
    guesses: Mutex<DirectoryGuesses>,
    limit: ConcurrencyLimit,
}

impl ThrottledDirectory {
    /// Wraps a directory, using the wrong-password limit from its settings.
    pub fn new(directory: Directory) -> Self {
        let settings = directory.settings();
        let window = Duration::from_secs(60 * u64::from(settings.wrong_password_minutes));
        Self {
            guesses: Mutex::new(DirectoryGuesses::new(settings.wrong_passwords, window)),
            limit: ConcurrencyLimit::new("sign-ins", MAX_CONCURRENT_SIGN_INS, passwords::MAX_QUEUED),
            directory,
        }
    }

    /// Verifies a password with the directory and returns the user's claims. Returns `None` if the password is wrong or
    /// the user doesn't exist.
    async fn authenticate(
        &self,
        username: &str,
        password: &str,
        address: IpAddr,
        now_ms: i64,
    ) -> Result<Option<Claims>, Status> {
        // Normalize the username, so that all spellings map to one user. Reject an empty password, which LDAP treats as
        // an anonymous bind.
        let Some(username) = identities::normalize_username(username).filter(|_| !password.is_empty()) else {
            return Ok(None);
        };
        let _permit = self.limit.enter().await?;
        match self.directory.find(&username).await {
            Ok(candidate) => self.verify(candidate, password, address, now_ms).await,
            Err(problem) => classify_problem(&problem),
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
                if matches!(problem, ProviderError::Unreachable { .. }) {
                    guesses().refund(&name, address);
                }
                classify_problem(&problem)
            }
        }
    }
}

/// Maps rejected credentials to `None`, and directory failures to an error.
fn classify_problem(problem: &ProviderError) -> Result<Option<Claims>, Status> {
    match problem {
        ProviderError::NotAccepted(_) => Ok(None),
        ProviderError::PasswordExpired(_) => Err(errors::refused(
            Reason::BadCredentials,
            "your password has expired; change it at your institution, then sign in again",
        )),
        ProviderError::Unreachable { .. } | ProviderError::Misconfigured(_) => Err(provider_unavailable(problem)),
    }
}

impl Api {
    /// Signs a user in through the directory. Called when the entered password doesn't match one stored in the cluster.
    pub(super) async fn sign_in_by_directory(
        &self,
        directory: &ThrottledDirectory,
        guess: Guess<'_>,
        caller: &Caller,
        (username, password): (&str, &str),
        token_name: String,
    ) -> Result<SignInResponse, Status> {
        let address = caller.address.unwrap_or(IpAddr::V4(Ipv4Addr::UNSPECIFIED));
        let result = Box::pin(directory.authenticate(username, password, address, self.node.clock_ms())).await;
        if let Err(status) = &result
            && self.has_password(username).await
        {
            // The directory failed, but the attempt was still a wrong guess of the password stored in the cluster. So
            // don't refund the guess.
            return Err(status.clone());
        }
        let claims = guess.finish(result)?.ok_or_else(|| self.bad_credentials())?;
        let unknown_people = directory.directory.settings().unknown_people;
        self.sign_in_with_claims(caller, PROVIDER, claims, unknown_people, token_name).await
    }

    /// Returns true if the cluster stores a password for this username, or if the lookup fails.
    pub(super) async fn has_password(&self, username: &str) -> bool {
        let username = username.to_owned();
        let record = self.read_unauthenticated(move |store, _| Ok(auth::credentials(store, &username)?)).await;
        record.map_or(true, |record| record.is_some_and(|record| !record.password_hash.is_empty()))
    }
}
