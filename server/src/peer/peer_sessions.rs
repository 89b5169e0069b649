//! Tracks sessions with authenticated peers. Each peer has up to two, one for the stream in each direction.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use lectern_proto::internal::v1::{Hello, SnapshotStart, VouchedStart};
use lectern_raft::NodeId;
use prost::Message as _;

use super::duplicate_process::DuplicateProcesses;
use super::handshake::{Session, Side};

/// The active sessions with all peers.
pub(super) struct PeerSessions {
    boot: Vec<u8>,
    duplicates: Mutex<DuplicateProcesses>,
    /// Sessions by peer and by this node's side of the handshake.
    sessions: Mutex<HashMap<(NodeId, Side), Arc<Session>>>,
}

/// An active session with a peer. Dropping it ends the session.
pub(super) struct PeerSession {
    registry: Arc<PeerSessions>,
    peer: NodeId,
    boot: Vec<u8>,
    side: Side,
    session: Arc<Session>,
}

impl PeerSessions {
    /// Creates an empty set of sessions, with a new boot ID for this process.
    pub(super) fn new() -> Arc<Self> {
        let boot = ulid::Ulid::generate().to_string().into_bytes();
        Arc::new(Self { boot, duplicates: Mutex::default(), sessions: Mutex::default() })
    }

    /// Returns the boot ID, which uniquely identifies this process.
    pub(super) fn boot(&self) -> &[u8] {
        &self.boot
    }

    /// Starts a session with an authenticated peer. Fails if another process is already connected as that peer. `side`
    /// is this node's side of the handshake.
    pub(super) fn begin(self: &Arc<Self>, side: Side, hello: &Hello, session: Session) -> Result<PeerSession, String> {
        let (peer, session) = (hello.node_id, Arc::new(session));
        self.duplicates().open_stream(peer, &hello.boot, &hello.peer_address, Instant::now())?;
        self.sessions().insert((peer, side), Arc::clone(&session));
        Ok(PeerSession { registry: Arc::clone(self), peer, boot: hello.boot.clone(), side, session })
    }

    /// Calls the callback with the greater of two indexes: the peer's durable index from `hello`, and the highest
    /// applied index that the peer's process has reported.
    ///
    /// A report of an applied index can arrive before an older hello. Using only the hello's index would then make the
    /// peer look as if it had lost data. The lock is held during the callback, so no new report can be recorded until
    /// the callback returns.
    pub(super) fn with_durable_index(&self, hello: &Hello, with_durable_index: impl FnOnce(u64)) {
        let duplicates = self.duplicates();
        with_durable_index(hello.durable_index.max(duplicates.applied(hello.node_id, &hello.boot)));
    }

    /// Signs the first message of a snapshot for a peer. Fails if there is no outbound session with that peer.
    pub(super) fn sign_snapshot_start(&self, to: NodeId, start: &SnapshotStart) -> Result<VouchedStart, String> {
        let session = self.sessions().get(&(to, Side::Caller)).cloned();
        session.map(|session| session.sign(start)).ok_or_else(|| "it is not connected".into())
    }

    /// Verifies and decodes the first message of a snapshot, using the sender's inbound session.
    pub(super) fn verify_snapshot_start(&self, signed: &VouchedStart) -> Result<SnapshotStart, String> {
        // The message isn't verified yet, so only use it to look up the session key.
        let claimed = SnapshotStart::decode(&signed.start[..]).map_err(|error| error.to_string())?;
        let from = claimed.hello.map_or_default(|hello| hello.node_id);
        let session = self.sessions().get(&(from, Side::Answerer)).cloned();
        session
            .and_then(|session| session.verify(signed))
            .ok_or_else(|| format!("no connected node confirms a snapshot from node {from}"))
    }

    fn duplicates(&self) -> MutexGuard<'_, DuplicateProcesses> {
        self.duplicates.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn sessions(&self) -> MutexGuard<'_, HashMap<(NodeId, Side), Arc<Session>>> {
        self.sessions.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl PeerSession {
    pub(super) fn record_contact(&self) {
        self.registry.duplicates().record_contact(self.peer, &self.boot, Instant::now());
    }

    /// Records an applied index that the peer reported. Call this before passing the report to the replica.
    pub(super) fn record_applied(&self, index: u64) {
        self.registry.duplicates().record_applied(self.peer, &self.boot, index);
    }
}

impl Drop for PeerSession {
    fn drop(&mut self) {
        self.registry.duplicates().close_stream(self.peer, &self.boot);
        let mut sessions = self.registry.sessions();
        // Don't remove a newer session that has replaced this one.
        let key = (self.peer, self.side);
        if sessions.get(&key).is_some_and(|session| Arc::ptr_eq(session, &self.session)) {
            sessions.remove(&key);
        }
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::internal::v1::Introduction;

    use super::super::handshake::PeerKey;
    use super::*;

    fn hello(node_id: NodeId) -> Hello {
        Hello { node_id, boot: b"boot".to_vec(), ..Hello::default() }
    }

    #[test]
    fn durable_index_is_raised_to_reported_applied_index() {
        let (key, peer_sessions) = (PeerKey::new([7; 32]), PeerSessions::new());
        let session = key.session(&Introduction::default(), &Introduction::default());
        let durable_index = |hello: &Hello| {
            let mut index = 0;
            peer_sessions.with_durable_index(hello, |durable| index = durable);
            index
        };
        let introduced = Hello { durable_index: 40, ..hello(1) };
        let peer_session = peer_sessions.begin(Side::Answerer, &introduced, session).unwrap();
        assert_eq!(durable_index(&introduced), 40);
        peer_session.record_applied(45);
        assert_eq!(durable_index(&introduced), 45);
        let restarted = Hello { boot: b"another".to_vec(), ..introduced };
        assert_eq!(durable_index(&restarted), 40, "a restarted peer may have lost entries");
    }

    #[test]
    fn snapshot_requires_active_session() {
        let key = PeerKey::new([7; 32]);
        let (one, two) = (PeerSessions::new(), PeerSessions::new());
        assert_ne!(one.boot(), two.boot());
        let session = || key.session(&Introduction::default(), &Introduction::default());
        let start = SnapshotStart { hello: Some(hello(1)), ..SnapshotStart::default() };
        assert!(one.sign_snapshot_start(2, &start).is_err());
        let outbound = one.begin(Side::Caller, &hello(2), session()).unwrap();
        let signed = one.sign_snapshot_start(2, &start).unwrap();
        assert!(two.verify_snapshot_start(&signed).unwrap_err().contains("node 1"));
        let first = two.begin(Side::Answerer, &hello(1), session()).unwrap();
        let second = two.begin(Side::Answerer, &hello(1), session()).unwrap();
        drop(first);
        assert_eq!(two.verify_snapshot_start(&signed), Ok(start.clone()), "the newest session is used");
        let from_other_node = SnapshotStart { hello: Some(hello(3)), ..start.clone() };
        assert!(two.verify_snapshot_start(&one.sign_snapshot_start(2, &from_other_node).unwrap()).is_err());
        drop((second, outbound));
        assert!(one.sign_snapshot_start(2, &start).is_err());
    }
}
