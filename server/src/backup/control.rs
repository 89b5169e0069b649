//! The protocol between the backup command and a running node. Each request and response is one line of JSON on a Unix
//! socket.
//!
//! The socket is in a subdirectory of the node's data directory, and only the owner can enter that subdirectory. So
//! anyone who can connect to the socket can already read the state from disk. The node keeps a checkpoint only while
//! the connection that requested it is open.

use std::fs::File;
use std::io;
use std::os::fd::AsRawFd as _;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::store::BACKUP;

/// The version of the request and response format.
pub(super) const FORMAT: u32 = 1;
/// The maximum length of a request or response.
pub(super) const MAX_LINE_BYTES: u64 = 64 << 10;
/// The longest path to use as a socket address. An address holds 108 bytes, including the terminating NUL.
const MAX_SOCKET_PATH: usize = 100;

#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub(super) struct Request {
    pub(super) format: u32,
    pub(super) want: RequestKind,
}

#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub(super) enum RequestKind {
    /// Requests a checkpoint of the current state, which lasts until the connection closes.
    Checkpoint,
}

#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub(super) enum Response {
    Checkpoint(CheckpointInfo),
    /// No checkpoint was created. The message gives the reason and advice.
    Problem(String),
}

/// A checkpoint of the running node, with the node's identity.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub(super) struct CheckpointInfo {
    /// The name of the checkpoint's directory, which is next to the socket.
    pub(super) name: String,
    pub(super) cluster_id: String,
    pub(super) epoch: u64,
    pub(super) node: u64,
    pub(super) incarnation: String,
    /// Whether a majority confirmed that the checkpoint contains all acknowledged changes.
    pub(super) confirmed: bool,
}

/// Returns the directory that holds the node's backup socket and checkpoint.
pub(super) fn directory(data_dir: &Path) -> PathBuf {
    data_dir.join(BACKUP)
}

/// Returns a path to the socket in `directory` that is short enough for a socket address.
pub(super) fn socket_path(directory: &Path) -> io::Result<SocketPath> {
    let path = directory.join("socket");
    if path.as_os_str().len() <= MAX_SOCKET_PATH {
        return Ok(SocketPath { path, _directory: None });
    }
    // The path is too long for a socket address, so refer to the directory by its file descriptor.
    let dir_handle = File::open(directory)?;
    let path = PathBuf::from(format!("/proc/self/fd/{}/socket", dir_handle.as_raw_fd()));
    Ok(SocketPath { path, _directory: Some(dir_handle) })
}

/// A path that fits in a socket address. The path is only valid until the `SocketPath` is dropped.
pub(super) struct SocketPath {
    pub(super) path: PathBuf,
    _directory: Option<File>,
}

/// Encodes a request or response as one line of JSON.
pub(super) fn encode_line(message: &impl Serialize) -> String {
    let mut line = serde_json::to_string(message).expect("the message serializes to JSON");
    line.push('\n');
    line
}

#[cfg(test)]
mod tests {
    use std::os::unix::net::{UnixListener, UnixStream};

    use super::*;

    #[test]
    #[cfg_attr(not(target_os = "linux"), ignore = "needs /proc")]
    fn socket_works_with_long_directory_path() {
        let temp = tempfile::tempdir().unwrap();
        for directory in [temp.path().to_path_buf(), temp.path().join("long".repeat(30)).join("long".repeat(30))] {
            std::fs::create_dir_all(&directory).unwrap();
            let address = socket_path(&directory).unwrap();
            let listener = UnixListener::bind(&address.path).unwrap();
            assert!(UnixStream::connect(socket_path(&directory).unwrap().path).is_ok());
            assert!(directory.join("socket").exists());
            drop(listener);
        }
    }

    #[test]
    fn messages_encode_as_one_line() {
        let request = Request { format: FORMAT, want: RequestKind::Checkpoint };
        assert_eq!(encode_line(&request), "{\"format\":1,\"want\":\"checkpoint\"}\n");
        assert_eq!(serde_json::from_str::<Request>(&encode_line(&request)).unwrap(), request);
        assert_eq!(encode_line(&Response::Problem("a\nb".into())), "{\"problem\":\"a\\nb\"}\n");
    }
}
