//! Public key authentication: looks up keys for sshd, and signs in with the key that sshd verified.

use std::time::Duration;

use lectern_base::ssh_key::PublicKey;
use lectern_client::{Client, Reason, v1};
use lectern_frontend::session::{Error, Result, output};

use crate::settings::{self, Settings};

/// The timeout for looking up a key in the cluster. sshd looks up each key twice.
const KEY_LOOKUP_TIMEOUT: Duration = Duration::from_secs(3);
/// The maximum number of sign-in attempts when responses are lost. Any extra sessions created by retries end when the
/// connection closes.
const MAX_SIGN_IN_ATTEMPTS: u32 = 3;

/// Prints an `authorized_keys` line for a key. Prints nothing if the cluster reports that the key is unknown, so that
/// the SSH client offers its next key.
///
/// If the cluster doesn't respond, the key is accepted anyway, so that the user sees the real error instead of
/// "Permission denied". Accepting the key grants no access, because no program runs until [`sign_in`] succeeds.
pub async fn authorize(kind: &str, key: &str) -> Result<()> {
    let Ok(key) = format!("{kind} {key}").parse::<PublicKey>() else { return Ok(()) };
    let request = v1::CheckGateRequest { secret: settings::secret()?.expose().into(), fingerprint: key.fingerprint() };
    let answer = tokio::time::timeout(KEY_LOOKUP_TIMEOUT, Settings::load()?.client(None)?.call(request)).await;
    if !matches!(answer, Ok(Ok(checked)) if !checked.key_is_known) {
        output::bytes(format!("restrict,pty {key}\n").as_bytes());
    }
    Ok(())
}

/// Signs in the owner of the key that opened this connection.
pub async fn sign_in(client: &Client) -> Result<v1::SignInResponse> {
    let request = v1::SignInWithSshKeyRequest {
        secret: settings::secret()?.expose().into(),
        fingerprint: verified_key()?.fingerprint(),
    };
    let mut tries = 1;
    loop {
        match client.call(request.clone()).await {
            Err(Error::OutcomeUnknown { .. }) if tries < MAX_SIGN_IN_ATTEMPTS => tries += 1,
            Err(Error::OutcomeUnknown { message, .. }) => return Err(Error::unavailable(Reason::Unreachable, message)),
            answer => return answer,
        }
    }
}

/// Returns the public key that authenticated this connection. sshd writes it to the file named by `SSH_USER_AUTH`.
fn verified_key() -> Result<PublicKey> {
    let auth_info =
        std::env::var_os("SSH_USER_AUTH").and_then(|path| std::fs::read_to_string(path).ok()).unwrap_or_default();
    let key = auth_info.lines().find_map(|line| line.strip_prefix("publickey ")?.parse().ok());
    key.ok_or_else(|| Error::environment("sshd did not say which key you used; tell the operator"))
}
