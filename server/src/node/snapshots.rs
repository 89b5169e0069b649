//! The snapshot worker. It creates checkpoints for followers, converts the state after an upgrade, and deletes
//! checkpoints and states that are no longer needed.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender};
use std::time::Duration;
use std::{fs, io};

use lectern_raft::{Failpoint, Input, Mark, NodeId, SnapshotMeta};
use tokio::runtime::Handle;
use tokio::task::AbortHandle;

use super::Shared;
use crate::peer::Hub;
use crate::store::{Caches, DataDir, StateDb};
use crate::{conversion, fatal, faults};

/// How long to wait for the apply thread to reach the index that a checkpoint needs.
const APPLY_TIMEOUT: Duration = Duration::from_secs(30);
/// How often to check whether replaced states can be deleted.
const RETIRE_INTERVAL: Duration = Duration::from_millis(500);

pub(super) enum SnapshotWork {
    /// Creates a checkpoint whose applied index is `at_least` or higher.
    Make { to: NodeId, at_least: u64 },
    /// Stages a copy of the state in this release's format.
    Convert(Mark),
    /// Streams a checkpoint to a peer.
    Send { to: NodeId, id: String, message: Vec<u8> },
    /// Deletes a checkpoint whose transfer has finished or failed.
    Sent { id: String },
    /// Deletes a checkpoint that the replica no longer needs, and aborts its transfer. A staged snapshot is kept for the
    /// next transfer instead.
    Discard { id: String },
    /// Deletes a replaced state once its last reader is done.
    Retire(Arc<StateDb>),
}

pub(super) struct SnapshotWorker {
    pub(super) shared: Arc<Shared>,
    pub(super) hub: Arc<Hub>,
    pub(super) data: Arc<DataDir>,
    pub(super) caches: Caches,
    pub(super) runtime: Handle,
    /// The sender for the worker's own queue. A transfer uses this sender to report that the transfer has ended.
    pub(super) self_tx: Sender<SnapshotWork>,
    /// The IDs of checkpoints that are created but not yet sent, by recipient.
    pub(super) unsent: BTreeMap<NodeId, String>,
    /// The transfers in progress, by checkpoint ID.
    pub(super) sending: BTreeMap<String, AbortHandle>,
    pub(super) retired: Vec<Arc<StateDb>>,
}

impl SnapshotWorker {
    /// Runs until `incoming` is closed or the node stops.
    pub(super) fn run(mut self, incoming: &Receiver<SnapshotWork>) {
        loop {
            match incoming.recv_timeout(RETIRE_INTERVAL) {
                Ok(work) => self.work(work),
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return,
            }
            self.delete_retired();
            self.hub.drop_stale_snapshot();
            if self.shared.is_stopped() {
                return;
            }
        }
    }

    fn work(&mut self, work: SnapshotWork) {
        match work {
            SnapshotWork::Make { to, at_least } => {
                let result = self.make(to, at_least);
                if let Err(problem) = &result {
                    tracing::warn!(to, problem, "could not create a snapshot");
                }
                faults::point(Failpoint::SnapshotMade);
                self.shared.inbox.push(Input::SnapshotMade { to, result });
            }
            SnapshotWork::Convert(mark) => self.convert(mark),
            SnapshotWork::Send { to, id, message } => {
                self.unsent.remove(&to);
                let self_tx = self.self_tx.clone();
                let sending = self.hub.send_snapshot(to, id.clone(), message, move |id| {
                    let _ignored = self_tx.send(SnapshotWork::Sent { id });
                });
                self.sending.insert(id, sending);
            }
            SnapshotWork::Sent { id } => {
                self.sending.remove(&id);
                delete(&self.data.snapshot(&id));
                faults::point(Failpoint::SnapshotLeft);
            }
            SnapshotWork::Discard { id } => {
                if let Some(sending) = self.sending.remove(&id) {
                    tracing::warn!(id, "gave up sending a snapshot");
                    sending.abort();
                }
                self.unsent.retain(|_, made| *made != id);
                if self.data.reuse_staged(&id).is_err() {
                    delete(&self.data.staging(&id));
                }
                delete(&self.data.snapshot(&id));
                faults::point(Failpoint::SnapshotDiscarded);
            }
            SnapshotWork::Retire(state) => self.retired.push(state),
        }
    }

    /// Stops the node if the conversion fails, so that another node can lead.
    fn convert(&self, mark: Mark) {
        let id = ulid::Ulid::generate().to_string();
        let path = self.data.staging(&id);
        if let Err(problem) = conversion::convert(&self.shared.state.current(), &path, mark) {
            delete(&path);
            fatal::stop(&format!("cannot convert this node's data, which is unchanged: {problem}"));
        }
        faults::point(Failpoint::Converted);
        self.shared.inbox.push(Input::Converted { id });
    }

    fn make(&mut self, to: NodeId, at_least: u64) -> Result<SnapshotMeta, String> {
        if let Some(unsent) = self.unsent.remove(&to) {
            delete(&self.data.snapshot(&unsent));
        }
        let mut applied = self.shared.events.applied();
        let reached =
            async { tokio::time::timeout(APPLY_TIMEOUT, applied.wait_for(|index| *index >= at_least)).await.is_ok() };
        if !self.runtime.block_on(reached) {
            return Err(format!("entry {at_least} is not applied yet"));
        }
        let name = ulid::Ulid::generate().to_string();
        let path = self.data.snapshot(&name);
        let made = self.shared.state.current().checkpoint(&path);
        let meta = made.and_then(|()| StateDb::checkpoint_meta(&path, &self.caches));
        match meta {
            Ok(meta) => {
                tracing::info!(to, id = name, index = meta.index, "created a snapshot");
                metrics::counter!("lectern_snapshots_made_total").increment(1);
                self.unsent.insert(to, name.clone());
                Ok(SnapshotMeta { id: name, index: meta.index, term: meta.term, conf_state: meta.conf_state })
            }
            Err(problem) => {
                delete(&path);
                Err(problem.to_string())
            }
        }
    }

    /// Closes and deletes replaced states that have no readers left.
    fn delete_retired(&mut self) {
        let (idle, in_use): (Vec<_>, Vec<_>) =
            std::mem::take(&mut self.retired).into_iter().partition(|state| Arc::strong_count(state) == 1);
        self.retired = in_use;
        for state in idle {
            let path = state.path().to_path_buf();
            drop(state);
            delete(&path);
        }
    }
}

/// Deletes a directory if it exists. If that fails, the directory is cleaned up at the next start.
fn delete(path: &std::path::Path) {
    if let Err(problem) = fs::remove_dir_all(path)
        && problem.kind() != io::ErrorKind::NotFound
    {
        tracing::warn!(path = %path.display(), %problem, "could not delete a directory");
    }
}
