//! Authenticates call metadata with a shared key.
//!
//! Any client can send metadata, so a node only trusts a value that comes with a *proof*. A proof is a keyed BLAKE3
//! hash of the subject (the claimed value), the time, the method and the request. A proof is only valid for one call,
//! and only for a minute. The key itself is never sent.
//!
//! Proofs have two uses:
//! - A node that forwards a call proves its client's address, or which operator's certificate it saw.
//! - An operator of a cluster without TLS proves their name, using the key in a node's data directory. Anyone who can
//!   read a node's files is therefore an operator.

use subtle::ConstantTimeEq as _;

use crate::Call;

/// The metadata key for the calling operator's name.
pub const OPERATOR: &str = "lectern-operator";
/// The metadata key for the proof of the operator's name. [`operator_subject`] returns the proof's subject.
pub const OPERATOR_PROOF: &str = "lectern-operator-proof";
/// The file in a node's data directory that holds the key for operator proofs, in hex.
pub const OPERATOR_KEY_FILE: &str = "operator.key";

/// The maximum difference between a proof's timestamp and the verifier's clock, in either direction.
const MAX_AGE_MS: i64 = 60_000;

/// Returns the subject for a proof of an operator's name.
pub fn operator_subject(name: &str) -> String {
    format!("operator:{name}")
}

/// Returns true if `at_ms` is within a minute of at least one of the given clock readings.
#[must_use]
pub fn is_fresh(at_ms: i64, clocks_ms: &[i64]) -> bool {
    clocks_ms.iter().any(|now_ms| now_ms.abs_diff(at_ms) <= MAX_AGE_MS.unsigned_abs())
}

/// Creates and verifies proofs with a secret key. `Debug` omits the key.
#[derive(Clone)]
pub struct Prover([u8; blake3::KEY_LEN]);

impl Prover {
    /// Creates a prover with the given key.
    pub fn new(key: [u8; blake3::KEY_LEN]) -> Self {
        Self(key)
    }

    /// Parses the contents of a key file: 64 hex digits.
    pub fn from_hex(text: &str) -> Option<Self> {
        Some(Self(*blake3::Hash::from_hex(text.trim()).ok()?.as_bytes()))
    }

    /// Formats the key for a key file.
    pub fn to_hex(&self) -> String {
        blake3::Hash::from_bytes(self.0).to_hex().to_string()
    }

    /// Creates a proof of `subject` for a call made at `now_ms`. The format is the time in milliseconds, a dot, and 64
    /// hex digits.
    pub fn prove<Q: Call>(&self, request: &Q, subject: &str, now_ms: i64) -> String {
        self.prove_encoded(Q::PATH, &request.encode_to_vec(), subject, now_ms)
    }

    /// Creates a proof of `subject` for a request that is already encoded.
    pub fn prove_encoded(&self, path: &str, request: &[u8], subject: &str, now_ms: i64) -> String {
        format!("{now_ms}.{}", self.mac(path, request, subject, now_ms).to_hex())
    }

    /// Returns true if the proof is valid for this key, subject and request, and its timestamp is within a minute of at
    /// least one of the given clock readings.
    #[must_use]
    pub fn check<Q: Call>(&self, request: &Q, subject: &str, proof: &str, clocks_ms: &[i64]) -> bool {
        self.check_encoded(Q::PATH, &request.encode_to_vec(), subject, proof, clocks_ms)
    }

    /// Does the work of [`Self::check`] for a request that is already encoded.
    #[must_use]
    pub fn check_encoded(&self, path: &str, request: &[u8], subject: &str, proof: &str, clocks_ms: &[i64]) -> bool {
        self.verify(path, request, subject, proof).is_some_and(|at_ms| is_fresh(at_ms, clocks_ms))
    }

    /// Returns the proof's timestamp if the proof is valid for this key, subject and request. Doesn't check its age.
    #[must_use]
    pub fn verified_timestamp_ms<Q: Call>(&self, request: &Q, subject: &str, proof: &str) -> Option<i64> {
        self.verify(Q::PATH, &request.encode_to_vec(), subject, proof)
    }

    fn verify(&self, path: &str, request: &[u8], subject: &str, proof: &str) -> Option<i64> {
        let (time, mac) = proof.split_once('.')?;
        let (at_ms, mac) = (time.parse().ok()?, blake3::Hash::from_hex(mac).ok()?);
        let expected = self.mac(path, request, subject, at_ms);
        bool::from(expected.as_bytes().ct_eq(mac.as_bytes())).then_some(at_ms)
    }

    fn mac(&self, path: &str, request: &[u8], subject: &str, at_ms: i64) -> blake3::Hash {
        let request = blake3::hash(request);
        let mut hasher = blake3::Hasher::new_keyed(&self.0);
        hasher.update(&at_ms.to_be_bytes());
        for part in [subject.as_bytes(), path.as_bytes(), request.as_bytes()] {
            hasher.update(&(part.len() as u64).to_be_bytes()).update(part);
        }
        hasher.finalize()
    }
}

impl std::fmt::Debug for Prover {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Prover")
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::{ActivateRequest, SignInRequest};

    use super::*;

    const NOW: i64 = 1_800_000_000_000;

    fn sign_in(username: &str) -> SignInRequest {
        SignInRequest { username: username.into(), ..SignInRequest::default() }
    }

    #[test]
    fn proof_is_valid_for_one_minute() {
        let prover = Prover::new([7; 32]);
        let reloaded = Prover::from_hex(&format!("{}\n", prover.to_hex())).unwrap();
        let proof = reloaded.prove(&sign_in("ada"), "192.0.2.7", NOW);
        for age in [0, MAX_AGE_MS, -MAX_AGE_MS] {
            assert!(prover.check(&sign_in("ada"), "192.0.2.7", &proof, &[NOW + age]));
        }
        for age in [MAX_AGE_MS + 1, -MAX_AGE_MS - 1] {
            assert!(!prover.check(&sign_in("ada"), "192.0.2.7", &proof, &[NOW + age]));
        }
        assert!(
            prover.check(&sign_in("ada"), "192.0.2.7", &proof, &[NOW + 60 * MAX_AGE_MS, NOW]),
            "one wrong clock is tolerated"
        );
        assert!(Prover::from_hex("abc").is_none());
    }

    #[test]
    fn proof_is_bound_to_request_subject_and_key() {
        let prover = Prover::new([7; 32]);
        let subject = operator_subject("ada");
        let proof = prover.prove(&sign_in("ada"), &subject, NOW);
        assert!(prover.check(&sign_in("ada"), &subject, &proof, &[NOW]));
        assert!(!prover.check(&sign_in("bob"), &subject, &proof, &[NOW]));
        let activate = ActivateRequest { username: "ada".into(), ..ActivateRequest::default() };
        assert!(!prover.check(&activate, &subject, &proof, &[NOW]));
        assert!(!prover.check(&sign_in("ada"), &operator_subject("bob"), &proof, &[NOW]));
        assert!(!Prover::new([8; 32]).check(&sign_in("ada"), &subject, &proof, &[NOW]));
        for forged in ["", "1", ".", "x.y", &format!("{NOW}."), &format!("{NOW}.{}", "0".repeat(64))] {
            assert!(!prover.check(&sign_in("ada"), &subject, forged, &[NOW]), "{forged}");
        }
    }
}
