//! Credentials for ssh gates: a gate's secret, and the passes that the gate issues to its connections.
//!
//! ```text
//! secret ── BLAKE3 ──► pass key ── keyed BLAKE3 ──► pass
//! ```
//!
//! With the secret, a gate can sign users in by their public keys. The cluster stores only the pass key. A pass is a
//! token that identifies one connection and the client's address. A pass grants no rights. On the contrary, a session
//! created with a pass has fewer rights than a normal session.

use std::fmt;
use std::net::IpAddr;

/// The metadata key for the pass of the calling connection.
pub const PASS: &str = "lectern-gate-pass";
/// The maximum lifetime of a connection and its sessions, in milliseconds.
pub const MAX_CONNECTION_MS: i64 = 12 * 60 * 60 * 1000;

const SECRET_PREFIX: &str = "lcg_";
const PASS_KEY_PREFIX: &str = "lck_";
/// The length of a ULID.
const ID_CHARS: usize = 26;

/// Formats a gate's secret as the text that its operator receives.
pub fn format_secret(gate_id: &str, random: [u8; blake3::KEY_LEN]) -> String {
    format!("{SECRET_PREFIX}{gate_id}_{}", blake3::Hash::from_bytes(random).to_hex())
}

/// The key that a gate signs its passes with. `Debug` omits the key, and comparisons take constant time.
#[derive(Clone, PartialEq, Eq)]
pub struct PassKey {
    gate_id: String,
    key: blake3::Hash,
}

impl PassKey {
    /// Creates a key from the bytes that the cluster stores. Returns `None` if their length is wrong.
    pub fn new(gate_id: &str, key: &[u8]) -> Option<Self> {
        Some(Self { gate_id: gate_id.into(), key: blake3::Hash::from_slice(key).ok()? })
    }

    /// Derives the key from a gate's secret.
    pub fn from_secret(secret: &str) -> Option<Self> {
        let (gate_id, random) = parse_credential(secret, SECRET_PREFIX)?;
        Some(Self { gate_id, key: blake3::hash(random.as_bytes()) })
    }

    /// Parses the output of [`Self::to_text`].
    pub fn from_text(text: &str) -> Option<Self> {
        parse_credential(text, PASS_KEY_PREFIX).map(|(gate_id, key)| Self { gate_id, key })
    }

    /// Formats the key for storing in a file.
    pub fn to_text(&self) -> String {
        format!("{PASS_KEY_PREFIX}{}_{}", self.gate_id, self.key.to_hex())
    }

    /// Returns the id of the gate that owns this key.
    pub fn gate_id(&self) -> &str {
        &self.gate_id
    }

    /// Issues a pass for a connection that starts at `now_ms`.
    pub fn issue_pass(&self, connection_id: &str, address: IpAddr, now_ms: i64) -> String {
        let payload = format!("{},{connection_id},{address},{}", self.gate_id, now_ms + MAX_CONNECTION_MS);
        format!("{payload},{}", self.mac(&payload).to_hex())
    }

    fn mac(&self, payload: &str) -> blake3::Hash {
        blake3::keyed_hash(self.key.as_bytes(), payload.as_bytes())
    }
}

impl fmt::Debug for PassKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "PassKey({})", self.gate_id)
    }
}

/// Parses `{prefix}{gate_id}_{hex}` into the gate id and the key bytes.
fn parse_credential(text: &str, prefix: &str) -> Option<(String, blake3::Hash)> {
    let (gate_id, hex) = text.trim().strip_prefix(prefix)?.split_once('_')?;
    Some((parse_id(gate_id)?, blake3::Hash::from_hex(hex).ok()?))
}

fn parse_id(text: &str) -> Option<String> {
    (text.len() == ID_CHARS && text.bytes().all(|byte| byte.is_ascii_alphanumeric())).then(|| text.into())
}

/// A pass received with a call. Don't trust its fields until [`Pass::is_signed_by`] has verified it.
#[derive(Clone)]
pub struct Pass {
    /// The id of the gate.
    pub gate_id: String,
    /// The id of the connection.
    pub connection_id: String,
    /// The ssh client's IP address.
    pub address: IpAddr,
    /// When the pass expires, in Unix milliseconds by the gate's clock.
    pub expires_at_ms: i64,
    payload: String,
    mac: blake3::Hash,
}

impl Pass {
    /// Parses a pass without verifying it.
    pub fn parse(text: &str) -> Option<Self> {
        let (payload, mac) = text.rsplit_once(',')?;
        let parts: Vec<&str> = payload.split(',').collect();
        let &[gate_id, connection_id, address, expires_at_ms] = parts.as_slice() else { return None };
        Some(Self {
            gate_id: parse_id(gate_id)?,
            connection_id: parse_id(connection_id)?,
            address: address.parse().ok()?,
            expires_at_ms: expires_at_ms.parse().ok()?,
            payload: payload.into(),
            mac: blake3::Hash::from_hex(mac).ok()?,
        })
    }

    /// Returns true if the pass was signed with the given key.
    pub fn is_signed_by(&self, key: &PassKey) -> bool {
        key.mac(&self.payload) == self.mac
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GATE: &str = "01K00000000000000000000001";
    const CONNECTION: &str = "01K00000000000000000000002";

    fn key(random: u8) -> PassKey {
        PassKey::from_secret(&format_secret(GATE, [random; 32])).unwrap()
    }

    #[test]
    fn rejects_forged_or_modified_pass() {
        let text = key(7).issue_pass(CONNECTION, "2001:db8::7".parse().unwrap(), 5);
        let pass = Pass::parse(&text).unwrap();
        assert_eq!(
            (&*pass.gate_id, &*pass.connection_id, pass.expires_at_ms),
            (GATE, CONNECTION, 5 + MAX_CONNECTION_MS)
        );
        assert!(pass.is_signed_by(&key(7)) && !pass.is_signed_by(&key(8)));
        assert!(!Pass::parse(&text.replace("db8::7", "db8::8")).unwrap().is_signed_by(&key(7)));
        assert!(Pass::parse("").is_none() && Pass::parse(&text.replace(CONNECTION, "2")).is_none());
    }

    #[test]
    fn pass_key_cannot_be_used_as_secret() {
        let text = key(7).to_text();
        assert_eq!(PassKey::from_text(&text), Some(key(7)));
        assert_eq!(PassKey::from_secret(&text), None);
        assert_ne!(PassKey::from_secret(&text.replace(PASS_KEY_PREFIX, SECRET_PREFIX)), Some(key(7)));
    }
}
