//! Authentication by password.

use lectern_lms::auth;
use tonic::Status;

use super::passwords::Passwords;
use crate::node::Node;
use crate::services::read::read_unauthenticated;

/// An authenticated user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Identity {
    /// The user's account ID.
    pub user_id: String,
    /// The version of the password that was verified. The state machine refuses the command if the password has changed
    /// since the verification.
    pub password_version: u64,
}

/// Verifies a username and password.
#[tonic::async_trait]
pub trait Authenticator: Send + Sync {
    /// Returns the user's identity, or `None` if the credentials are wrong. Neither the result nor the timing reveals
    /// whether the username exists.
    async fn authenticate(&self, username: &str, password: String) -> Result<Option<Identity>, Status>;
}

/// Verifies passwords against the argon2id hashes in the replicated state.
pub struct PasswordAuthenticator {
    /// The node to read accounts from.
    pub node: Node,
    /// The pool that verifies passwords.
    pub passwords: Passwords,
}

#[tonic::async_trait]
impl Authenticator for PasswordAuthenticator {
    async fn authenticate(&self, username: &str, password: String) -> Result<Option<Identity>, Status> {
        let username = username.to_owned();
        let record = read_unauthenticated(&self.node, move |store, _| Ok(auth::credentials(store, &username)?)).await?;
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
}
