//! The source of a backup: a checkpoint of the running node, or the directory of a stopped one.

use std::io::{self, BufRead as _, BufReader, Read as _, Write as _};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::thread;
use std::time::{Duration, Instant};

use lectern_raft::Identity;

use super::BackupError;
use super::control::{self, CheckpointInfo, FORMAT, MAX_LINE_BYTES, Request, RequestKind, Response};
use crate::store::{DataDirError, DiskProblem, INITIAL_STATE, StoppedNode};

/// How long to wait for a checkpoint. The node first flushes all pending writes, which takes a while on a slow disk.
const RESPONSE_TIMEOUT: Duration = Duration::from_mins(5);
/// How long to wait for a starting node to listen on its socket.
const START_TIMEOUT: Duration = Duration::from_mins(5);
/// The pause between attempts to reach a starting node.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// A node's state. The state stays unchanged for as long as this value exists.
pub(super) struct Source {
    /// The state's RocksDB directory.
    pub(super) directory: PathBuf,
    pub(super) identity: Identity,
    /// Whether a majority confirmed that the state contains all acknowledged changes.
    pub(super) confirmed: bool,
    /// The commit index of a stopped node. `None` if the node is running.
    pub(super) committed: Option<u64>,
    _guard: Guard,
}

#[allow(dead_code, reason = "the fields are guards that clean up when dropped")]
enum Guard {
    /// The running node deletes the checkpoint when this connection ends.
    Running(UnixStream),
    /// Locks the data directory, so that the node can't start.
    Stopped(Box<StoppedNode>),
}

impl Source {
    /// Acquires the state of the running or stopped node in `data_dir`. If the node is starting, waits for it.
    pub(super) fn acquire(data_dir: &Path) -> Result<Self, BackupError> {
        let started = Instant::now();
        Self::acquire_with_retry(data_dir, || {
            thread::sleep(RETRY_INTERVAL);
            started.elapsed() < START_TIMEOUT
        })
    }

    /// Acquires the node's state. If the data directory is locked but nothing listens on the node's backup socket,
    /// calls `wait`. Retries if `wait` returns true.
    fn acquire_with_retry(data_dir: &Path, mut wait: impl FnMut() -> bool) -> Result<Self, BackupError> {
        let directory = control::directory(data_dir);
        loop {
            match StoppedNode::open(data_dir) {
                Ok(node) => return Ok(Self::stopped(node)),
                Err(DiskProblem::DataDir(DataDirError::Locked(_))) => {}
                Err(problem) => return Err(problem.into()),
            }
            let error = match request_checkpoint(&directory) {
                Ok((stream, response)) => return Self::running(&directory, stream, response),
                Err(error) => error,
            };
            let has_no_listener = matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::ConnectionRefused);
            if !has_no_listener || !wait() {
                return Err(BackupError::Node(format!(
                    "{} is in use, but no node answers on its socket {} ({error}); if a node is running there, check \
                     its log; if another command is using it, wait until it ends",
                    data_dir.display(),
                    directory.join("socket").display()
                )));
            }
        }
    }

    fn stopped(node: StoppedNode) -> Self {
        let name = node.view.state_directory.as_deref().unwrap_or(INITIAL_STATE);
        Self {
            directory: node.data.state(name),
            identity: node.view.identity.clone(),
            confirmed: false,
            committed: Some(node.view.hard_state.commit),
            _guard: Guard::Stopped(Box::new(node)),
        }
    }

    fn running(directory: &Path, stream: UnixStream, response: Response) -> Result<Self, BackupError> {
        match response {
            Response::Problem(problem) => Err(BackupError::Node(format!("the node created no checkpoint: {problem}"))),
            Response::Checkpoint(CheckpointInfo { name, cluster_id, epoch, node, incarnation, confirmed }) => {
                Ok(Self {
                    directory: directory.join(name),
                    identity: Identity { cluster_id, epoch, node, incarnation },
                    confirmed,
                    committed: None,
                    _guard: Guard::Running(stream),
                })
            }
        }
    }
}

/// Requests a checkpoint from the running node. The checkpoint exists until the returned connection is closed.
fn request_checkpoint(directory: &Path) -> io::Result<(UnixStream, Response)> {
    let mut stream = UnixStream::connect(control::socket_path(directory)?.path)?;
    stream.set_read_timeout(Some(RESPONSE_TIMEOUT))?;
    stream.write_all(control::encode_line(&Request { format: FORMAT, want: RequestKind::Checkpoint }).as_bytes())?;
    let mut line = String::new();
    BufReader::new((&stream).take(MAX_LINE_BYTES)).read_line(&mut line)?;
    let response = serde_json::from_str(&line).map_err(|_| io::Error::other("its answer cannot be read"))?;
    Ok((stream, response))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::DataDir;
    use crate::store::testing::bootstrap_node;

    #[test]
    fn waits_for_starting_node_until_timeout() {
        let temp = tempfile::tempdir().unwrap();
        bootstrap_node(temp.path());
        let mut starting = Some(DataDir::lock(temp.path()).unwrap());
        let timeout_error = Source::acquire_with_retry(temp.path(), || false).err().map(|problem| problem.to_string());
        assert!(timeout_error.is_some_and(|why| why.contains("no node answers on its socket")));
        // The node exits during the wait, which releases the lock.
        assert!(Source::acquire_with_retry(temp.path(), || starting.take().is_some()).is_ok());
    }
}
