//! Redeems a join token for a worker, i.e. a tutor or a runner.
//!
//! The worker generates its own account token, and sends only the hash to the cluster. The account token is derived
//! from the join token and a random seed on disk. A repeated join therefore sends the same request, and a new join
//! token yields a new account token.

use std::path::{Path, PathBuf};

use crate::{Client, ClientOptions, Trust, v1};

use crate::setup::{JoinTokenText, Result, files};

/// The BLAKE3 context string for deriving the token of the worker's account.
const TOKEN_CONTEXT: &str = "lectern 2026-12 token of a worker's account";

/// The state of a tutor or runner while it joins a cluster.
pub struct WorkerJoin<'a> {
    token: &'a JoinTokenText,
    token_file: PathBuf,
    secret: [u8; 32],
    client: Client,
}

impl<'a> WorkerJoin<'a> {
    /// Prepares to join. `finish` will save the account token to `token_file`. Must be called within a Tokio runtime.
    pub fn new(token: &'a JoinTokenText, token_file: &Path) -> Result<Self> {
        if token.contacts.is_empty() {
            return Err("this token names no node; copy all of it, or create one with `lectern-monitor add`".into());
        }
        let seed = files::read_or_create(&token_file.with_file_name("join-seed"), files::random_line)?;
        let secret = blake3::derive_key(TOKEN_CONTEXT, &[seed.as_bytes(), &token.id()].concat());
        let mut options = ClientOptions::new(token.contacts.clone());
        options.trust = token.authority.map_or(Trust::Loopback, Trust::Fingerprint);
        Ok(Self { token, token_file: token_file.into(), secret, client: Client::connect(options)? })
    }

    /// Returns true if the worker has already joined with this token.
    pub fn is_done(&self) -> bool {
        files::read(&self.token_file).is_ok_and(|text| text == self.account_token())
    }

    /// Returns the client addresses of the cluster's nodes. Fails unless a node proves that it belongs to the cluster.
    pub async fn nodes(&self) -> Result<Vec<String>> {
        self.client.status().await?;
        Ok(self.client.addresses())
    }

    /// Asks the cluster to admit this worker, which consumes the join token. `signing_request` is a tutor's certificate
    /// signing request, and is empty for a runner.
    pub async fn redeem(&self, kind: v1::WorkerKind, signing_request: Vec<u8>) -> Result<v1::JoinWorkerResponse> {
        let new_token_id = blake3::hash(&self.secret).as_bytes().to_vec();
        let token = self.token.to_string();
        let request = v1::JoinWorkerRequest { token, kind: kind.into(), new_token_id, signing_request };
        let response = self.client.call(request).await?;
        files::step_done("admitted");
        Ok(response)
    }

    /// Saves the account token. Call this after writing all other files, because `is_done` takes the saved token as
    /// proof that the join is complete.
    pub fn finish(self) -> Result<()> {
        files::write(&self.token_file, &self.account_token())
    }

    fn account_token(&self) -> String {
        format!("lct_{}\n", hex::encode(self.secret))
    }
}
