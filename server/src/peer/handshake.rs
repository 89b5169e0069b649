//! Mutual authentication between the nodes of a cluster. It works with or without TLS.
//!
//! ```text
//! caller                                                     answerer
//!   introduction: hello, nonce                  ──►
//!                   ◄──  challenge: its introduction, proof of both ("answers")
//!   proof of both ("calls")                     ──►
//!                   ◄──  welcome, or why not
//! ```
//!
//! A proof is a keyed BLAKE3 hash of both introductions, with a key derived from the cluster secret. Each side adds a
//! fresh nonce, which prevents replay. The labels "calls" and "answers" prevent one side's proof from being reflected
//! as the other's. The hash covers the introductions' raw bytes, because a newer release may add fields.
//!
//! Both sides then derive a *session* key. This key authenticates snapshots, which the caller sends in separate calls.

use std::sync::{Mutex, PoisonError};

use lectern_proto::internal::v1::{Hello, Introduction, SnapshotStart, VouchedStart};
use prost::Message as _;
use subtle::ConstantTimeEq as _;

const NONCE_LEN: usize = 32;
const ANSWERER_LABEL: &[u8] = b"answers";
const CALLER_LABEL: &[u8] = b"calls";
const SESSION_LABEL: &[u8] = b"session";

/// The shared key that nodes use to authenticate each other. `Debug` output hides it.
#[derive(Clone)]
pub struct PeerKey([u8; blake3::KEY_LEN]);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Side {
    Caller,
    Answerer,
}

/// A session between two authenticated nodes.
pub(super) struct Session {
    key: [u8; blake3::KEY_LEN],
    /// The last sequence number that was signed or verified. Each number is valid once, to prevent replay.
    last_sequence: Mutex<u64>,
}

impl PeerKey {
    /// Wraps the peer key that was derived from the cluster secret.
    pub(crate) fn new(key: [u8; blake3::KEY_LEN]) -> Self {
        Self(key)
    }

    /// Computes the proof that `side` of this handshake knows the key.
    pub(super) fn prove(&self, side: Side, caller: &Introduction, answerer: &Introduction) -> Vec<u8> {
        let label = match side {
            Side::Caller => CALLER_LABEL,
            Side::Answerer => ANSWERER_LABEL,
        };
        self.hash(label, caller, answerer).as_bytes().to_vec()
    }

    /// Returns true if `proof` is valid for `side` of this handshake.
    pub(super) fn verify(&self, proof: &[u8], side: Side, caller: &Introduction, answerer: &Introduction) -> bool {
        // Require both nonces, since a proof without them could be replayed.
        let fresh = [caller, answerer].iter().all(|introduction| introduction.nonce.len() == NONCE_LEN);
        fresh && bool::from(self.prove(side, caller, answerer).ct_eq(proof))
    }

    /// Derives the session for a completed handshake.
    pub(super) fn session(&self, caller: &Introduction, answerer: &Introduction) -> Session {
        Session { key: *self.hash(SESSION_LABEL, caller, answerer).as_bytes(), last_sequence: Mutex::new(0) }
    }

    fn hash(&self, label: &[u8], caller: &Introduction, answerer: &Introduction) -> blake3::Hash {
        let mut hasher = blake3::Hasher::new_keyed(&self.0);
        for part in [label, &caller.hello, &caller.nonce, &answerer.hello, &answerer.nonce] {
            hasher.update(&(part.len() as u64).to_be_bytes()).update(part);
        }
        hasher.finalize()
    }
}

impl std::fmt::Debug for PeerKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("PeerKey")
    }
}

impl Session {
    /// Signs the first message of a snapshot with the session key and the next sequence number.
    pub(super) fn sign(&self, start: &SnapshotStart) -> VouchedStart {
        let mut last = self.last_sequence.lock().unwrap_or_else(PoisonError::into_inner);
        *last += 1;
        let start = start.encode_to_vec();
        VouchedStart { proof: self.hash(*last, &start).as_bytes().to_vec(), number: *last, start }
    }

    /// Verifies and decodes the first message of a snapshot. Returns `None` if it is invalid or replayed.
    pub(super) fn verify(&self, signed: &VouchedStart) -> Option<SnapshotStart> {
        if !bool::from(self.hash(signed.number, &signed.start).as_bytes().ct_eq(&signed.proof)) {
            return None;
        }
        let mut last = self.last_sequence.lock().unwrap_or_else(PoisonError::into_inner);
        if signed.number <= *last {
            return None;
        }
        *last = signed.number;
        SnapshotStart::decode(&signed.start[..]).ok()
    }

    fn hash(&self, number: u64, start: &[u8]) -> blake3::Hash {
        blake3::Hasher::new_keyed(&self.key).update(&number.to_be_bytes()).update(start).finalize()
    }
}

/// Builds this node's introduction for one handshake, with a fresh nonce.
pub(super) fn introduction(hello: &Hello) -> Result<Introduction, String> {
    let mut nonce = vec![0; NONCE_LEN];
    getrandom::fill(&mut nonce).map_err(|error| format!("the system has no random numbers: {error}"))?;
    Ok(Introduction { hello: hello.encode_to_vec(), nonce })
}

/// Decodes the hello in an introduction. Don't trust the hello until the sender's proof is verified.
pub(super) fn decode_hello(introduction: &Introduction) -> Result<Hello, String> {
    Hello::decode(&introduction.hello[..]).map_err(|error| format!("its introduction cannot be read: {error}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn introduce(node_id: u64) -> Introduction {
        introduction(&Hello { node_id, ..Hello::default() }).unwrap()
    }

    #[test]
    fn proof_requires_cluster_key() {
        let (key, other) = (PeerKey::new([7; 32]), PeerKey::new([8; 32]));
        let (caller, answerer) = (introduce(1), introduce(2));
        for side in [Side::Caller, Side::Answerer] {
            assert!(key.verify(&key.prove(side, &caller, &answerer), side, &caller, &answerer));
            assert!(!key.verify(&other.prove(side, &caller, &answerer), side, &caller, &answerer));
            assert!(!key.verify(&[], side, &caller, &answerer));
        }
        assert_eq!(format!("{key:?}"), "PeerKey");
    }

    #[test]
    fn rejects_replayed_or_reflected_proof() {
        let key = PeerKey::new([7; 32]);
        let (caller, answerer) = (introduce(1), introduce(2));
        let proof = key.prove(Side::Caller, &caller, &answerer);
        assert!(!key.verify(&proof, Side::Answerer, &caller, &answerer), "given back");
        assert!(!key.verify(&proof, Side::Caller, &answerer, &caller), "turned round");
        assert!(!key.verify(&proof, Side::Caller, &caller, &introduce(2)), "a replayed proof is rejected");
        let changed =
            Introduction { hello: Hello { node_id: 3, ..Hello::default() }.encode_to_vec(), ..caller.clone() };
        assert!(!key.verify(&proof, Side::Caller, &changed, &answerer), "another hello");
        let no_nonce = Introduction { nonce: Vec::new(), ..answerer };
        assert!(!key.verify(&key.prove(Side::Caller, &caller, &no_nonce), Side::Caller, &caller, &no_nonce));
    }

    #[test]
    fn signed_snapshot_message_cannot_be_replayed() {
        let key = PeerKey::new([7; 32]);
        let (caller, answerer) = (introduce(1), introduce(2));
        let (sender, receiver) = (key.session(&caller, &answerer), key.session(&caller, &answerer));
        let start = SnapshotStart { snapshot_id: "s".into(), ..SnapshotStart::default() };
        let signed = sender.sign(&start);
        assert_eq!(receiver.verify(&signed), Some(start.clone()));
        assert_eq!(receiver.verify(&signed), None, "a replayed message is rejected");
        let later = sender.sign(&start);
        let changed = VouchedStart { start: SnapshotStart::default().encode_to_vec(), ..later.clone() };
        assert_eq!(receiver.verify(&changed), None);
        assert_eq!(key.session(&caller, &introduce(2)).verify(&later), None, "another session");
        assert_eq!(receiver.verify(&later), Some(start));
    }
}
