//! Divides the process's file descriptors among databases, connections and other uses.
//!
//! Connections, database files and pipes all count against one open-file limit. If clients used up all descriptors, the
//! databases could not open files, and a node with a healthy disk would stop. The descriptors are therefore divided
//! once, at startup.

use rustix::io;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// The lowest open-file limit with which a node starts.
const MIN_OPEN_FILES: u64 = 448;
/// The number of databases that can be open at once: the log, the current state, and a new state that is about to
/// replace the current one.
const DATABASES: u64 = 3;
/// The number of additional read-only databases, for the scrub and for snapshots being sent to other nodes.
const READ_ONLY_DATABASES: u64 = 3;
/// The maximum number of open files for each read-only database.
pub(crate) const READ_ONLY_DATABASE_FILES: u8 = 32;
/// The maximum number of open files for each database. More would bring no benefit.
const MAX_FILES_PER_DATABASE: u64 = 512;
/// The maximum number of connections from other nodes. Each node uses two or three.
pub(crate) const PEER_CONNECTIONS: usize = 64;
pub(crate) const COLLECTOR_CONNECTIONS: usize = 8;
/// The maximum number of rejected connections that a listener keeps open. They stay open so that the callers can be
/// told why they were rejected.
pub(crate) const REJECTED_CONNECTIONS: usize = 16;
/// Descriptors reserved for logs, listeners, calls to other nodes, pipes to helpers and the search index.
const MISC_FILES: u64 = 64;
/// By default, the limit on client connections is at most this value. A higher limit must be configured explicitly,
/// because each connection uses memory.
const MAX_DEFAULT_CLIENTS: u64 = 4_096;
/// The highest open-file limit that macOS allows. On macOS, a request for unlimited open files fails and leaves the
/// limit at 256.
const MACOS_MAX_OPEN_FILES: u64 = 10_240;

/// The division of the process's file descriptors.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Descriptors {
    /// The process's open-file limit.
    pub(crate) allowed: u64,
    /// The maximum number of open files for each database.
    pub(crate) per_database: i32,
    /// The default limit on client connections.
    pub(crate) clients: usize,
    /// The highest limit on client connections that can be configured.
    pub(crate) max_clients: usize,
}

impl Descriptors {
    /// Raises the open-file limit as far as possible without privileges, and divides the descriptors.
    pub(crate) fn claim() -> Result<Self, String> {
        raise_limit(getrlimit(Resource::Nofile), |limit| setrlimit(Resource::Nofile, limit));
        Self::divide(getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX))
    }

    fn divide(allowed: u64) -> Result<Self, String> {
        if allowed < MIN_OPEN_FILES {
            return Err(format!(
                "this process may open {allowed} files, but a node needs {MIN_OPEN_FILES}; raise its limit (`ulimit -n`, or \
                 LimitNOFILE in a systemd unit)"
            ));
        }
        let per_database = (allowed / 8).min(MAX_FILES_PER_DATABASE);
        let max_clients = allowed - DATABASES * per_database - reserved_descriptors();
        let count = |count: u64| usize::try_from(count).unwrap_or(usize::MAX);
        Ok(Self {
            allowed,
            per_database: i32::try_from(per_database).expect("MAX_FILES_PER_DATABASE fits in i32"),
            clients: count(max_clients.min(MAX_DEFAULT_CLIENTS)),
            max_clients: count(max_clients),
        })
    }
}

/// Raises the soft limit to the hard limit. If that fails, tries the macOS maximum, but never lowers the soft limit.
fn raise_limit(before: Rlimit, set: impl Fn(Rlimit) -> io::Result<()>) {
    let maximum = before.maximum;
    let fallback = before.current.max(Some(MACOS_MAX_OPEN_FILES));
    // Some sandboxes reject both requests. In that case, keep the current limit.
    let _ignored = set(Rlimit { current: maximum, maximum }).or_else(|_| set(Rlimit { current: fallback, maximum }));
}

/// Returns the number of descriptors reserved for everything except clients and the writable databases.
fn reserved_descriptors() -> u64 {
    (PEER_CONNECTIONS + COLLECTOR_CONNECTIONS + REJECTED_CONNECTIONS) as u64
        + READ_ONLY_DATABASES * u64::from(READ_ONLY_DATABASE_FILES)
        + MISC_FILES
}

/// Returns advice to append to a "Too many open files" error, or `None` for any other error. The advice starts with a
/// space.
pub(crate) fn advice(error: &str) -> Option<&'static str> {
    if error.contains("Too many open files in system") {
        Some(" (the machine has reached its limit of open files; the disk is fine: raise fs.file-max)")
    } else if error.contains("Too many open files") {
        Some(
            " (this process has reached its limit of open files; the disk is fine: raise the limit with `ulimit -n` or \
             LimitNOFILE, and start again)",
        )
    } else {
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clients_cannot_use_up_reserved_descriptors() {
        for allowed in [MIN_OPEN_FILES, 512, 1_024, 4_096, 1 << 20, u64::MAX] {
            let parts = Descriptors::divide(allowed).unwrap();
            let databases = DATABASES * u64::try_from(parts.per_database).unwrap();
            assert!(databases + parts.max_clients as u64 + reserved_descriptors() <= allowed, "{parts:?}");
            assert!(parts.clients >= 32 && parts.clients <= parts.max_clients, "{parts:?}");
        }
        assert_eq!(Descriptors::divide(1_024).unwrap().clients, 392);
        assert!(Descriptors::divide(MIN_OPEN_FILES - 1).unwrap_err().contains("ulimit -n"));
    }

    #[test]
    fn tries_fallback_limit_when_hard_limit_is_rejected() {
        let requested = std::cell::RefCell::new(Vec::new());
        let refuse = |limit: Rlimit| {
            requested.borrow_mut().push(limit.current);
            Err(io::Errno::INVAL)
        };
        raise_limit(Rlimit { current: Some(256), maximum: None }, refuse);
        assert_eq!(requested.take(), [None, Some(MACOS_MAX_OPEN_FILES)]);
        raise_limit(Rlimit { current: Some(20_000), maximum: None }, refuse);
        assert_eq!(requested.take(), [None, Some(20_000)], "the limit is never lowered");
    }

    #[test]
    fn gives_advice_only_for_open_file_errors() {
        assert!(advice("IO error: While open a file: Too many open files").unwrap().contains("ulimit -n"));
        assert!(advice("Too many open files in system (os error 23)").unwrap().contains("fs.file-max"));
        assert_eq!(advice("No space left on device"), None);
    }
}
