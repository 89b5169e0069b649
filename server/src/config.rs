//! `server.toml`: what a node is told.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Read as _;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use lectern_identity::SignInSettings;
use lectern_raft::membership::Settings;
use lectern_tls::Paths;
use serde::Deserialize;

use crate::mail::MailSettings;

mod check;

pub(crate) use check::Prepared;
pub use check::is_address;

/// A configuration takes a few hundred bytes.
const MOST_BYTES: u64 = 1 << 20;

/// One node's configuration. `lectern-server run --help` describes each key.
#[derive(Clone, Debug, Deserialize, PartialEq)]
#[serde(deny_unknown_fields)]
pub struct Config {
    /// The directory for all of the node's data.
    pub data_dir: PathBuf,
    /// The address where this node serves clients, HOST:PORT.
    pub client_listen: String,
    /// The address given to clients; empty: the same as `client_listen`.
    #[serde(default)]
    pub client_advertise: String,
    /// The address where this node serves other nodes.
    pub peer_listen: String,
    /// The address given to other nodes; empty: the same as `peer_listen`.
    #[serde(default)]
    pub peer_advertise: String,
    /// The address where this node serves metrics; absent: none.
    pub metrics_listen: Option<String>,
    /// This machine's clock is right, though no time server sets it.
    #[serde(default)]
    pub trust_clock: bool,
    /// Peer addresses by node number, where they differ from those the cluster was founded with.
    #[serde(default)]
    pub peers: BTreeMap<String, String>,
    /// Certificates; without them nothing but loopback is listened on.
    pub tls: Option<TlsFiles>,
    /// The log's level and format.
    #[serde(default)]
    pub log: Log,
    /// Clocks of the replica.
    #[serde(default)]
    pub timing: Timing,
    /// Bounds.
    #[serde(default)]
    pub limits: Limits,
    /// When membership follows the nodes that are online.
    #[serde(default)]
    pub membership: Membership,
    /// How people get mail; absent: they get none.
    pub mail: Option<MailSettings>,
    /// The institution's identity providers.
    #[serde(default)]
    pub sign_in: SignInSettings,
}

/// See [`Config::tls`].
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub struct TlsFiles {
    /// This node's certificate with its chain, PEM.
    pub cert: PathBuf,
    /// Its key.
    pub key: PathBuf,
    /// The authorities that are trusted, PEM: one file, or a list of them.
    pub ca: OneOrMany,
}

/// A path, or a list of paths.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(untagged)]
pub enum OneOrMany {
    /// `ca = "ca.pem"`.
    One(PathBuf),
    /// `ca = ["new.pem", "old.pem"]`.
    Many(Vec<PathBuf>),
}

impl TlsFiles {
    /// For reading them.
    pub fn paths(&self) -> Paths {
        let authorities = match &self.ca {
            OneOrMany::One(path) => vec![path.clone()],
            OneOrMany::Many(paths) => paths.clone(),
        };
        Paths { certificate: self.cert.clone(), key: self.key.clone(), authorities }
    }
}

/// See [`Config::log`].
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields, default)]
pub struct Log {
    /// For people or for programs.
    pub format: LogFormat,
    /// As tracing's `EnvFilter` reads it (`raft` is the log of raft-rs); the environment's `LECTERN_LOG` goes first.
    pub filter: String,
}

impl Default for Log {
    fn default() -> Self {
        Self { format: LogFormat::Human, filter: "info,raft=warn".into() }
    }
}

/// See [`Log::format`].
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
pub enum LogFormat {
    /// One readable line each.
    Human,
    /// One JSON object a line.
    Json,
}

/// See [`Config::timing`].
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields, default)]
pub struct Timing {
    /// One tick of the replica.
    pub tick_ms: u64,
    /// A leader's heartbeat, in ticks.
    pub heartbeat_ticks: u32,
    /// The shortest election timeout, in ticks.
    pub election_ticks_min: u32,
    /// One tick more than the longest election timeout.
    pub election_ticks_max: u32,
}

impl Default for Timing {
    fn default() -> Self {
        Self { tick_ms: 20, heartbeat_ticks: 2, election_ticks_min: 10, election_ticks_max: 20 }
    }
}

/// See [`Config::limits`].
#[derive(Clone, Debug, Deserialize, PartialEq)]
#[serde(deny_unknown_fields, default)]
pub struct Limits {
    /// RocksDB's memory: blocks and write buffers of log and state together.
    pub cache_mib: usize,
    /// The part of it for data that is not written to tables yet.
    pub write_buffer_mib: usize,
    /// Seconds of the log that are kept, for peers that fall behind.
    pub log_keep_seconds: u64,
    /// … at most these MiB of them.
    pub log_keep_mib: u64,
    /// … and at most so many entries; as many as there are where it is absent.
    pub log_keep_entries: Option<u64>,
    /// MiB up to which the log also keeps all that follows a snapshot on its way to a peer.
    pub log_cap_mib: u64,
    /// MiB a second that snapshots to all peers together are read and sent with.
    pub snapshot_mib_per_second: u64,
    /// MiB a second of files that the cluster accepts while this node leads.
    pub upload_mib_per_second: u64,
    /// Days within which everything on the disk is read and checked once; 0 for never.
    pub scrub_days: f64,
    /// … at most with these MiB a second. A purge copies chunks at the same speed.
    pub scrub_mib_per_second: u64,
    /// MiB of the disk that files leave free, for the log and for what is small; 0 for none.
    pub disk_reserve_mib: u64,
    /// MiB on disk that the index for searches may take; 0 for no index.
    pub search_mib: u64,
    /// Events that a watcher may lag behind before it is told to ask again for everything.
    pub event_ring: usize,
    /// Connections of clients at once; as many as the process may open files for where it is absent.
    pub max_connections: Option<usize>,
    /// … of one address; half of them where it is absent.
    pub max_connections_per_address: Option<usize>,
}

/// Slow enough for a disk that others share.
const UPLOAD_MIB_PER_SECOND: u64 = 16;

impl Limits {
    /// Returns how fast each database writes its files in the background. It must keep up, or all writes stall: one thread writes
    /// every upload twice, for the log and for the state. Half as much again is left for everything else.
    pub(crate) fn background_mib_per_second(&self) -> u64 {
        3 * self.upload_mib_per_second.max(UPLOAD_MIB_PER_SECOND)
    }
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            cache_mib: 128,
            write_buffer_mib: 64,
            log_keep_seconds: 600,
            log_keep_mib: 1_024,
            log_keep_entries: None,
            log_cap_mib: 4_096,
            snapshot_mib_per_second: 32,
            upload_mib_per_second: UPLOAD_MIB_PER_SECOND,
            scrub_days: 7.0,
            scrub_mib_per_second: 8,
            disk_reserve_mib: 1_024,
            search_mib: 2_048,
            event_ring: 10_000,
            max_connections: None,
            max_connections_per_address: None,
        }
    }
}

/// See [`Config::membership`], and [`Settings`] for each key.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields, default)]
#[allow(missing_docs)] // They are the settings.
pub struct Membership {
    pub target_voters: usize,
    pub max_members: usize,
    pub settle_ms: u64,
    pub lag_ms: u64,
    pub ready_ms: u64,
    pub degraded_ms: u64,
    pub replace_ms: u64,
    pub forget_ms: u64,
    pub retry_ms: u64,
}

impl Default for Membership {
    fn default() -> Self {
        let Settings {
            target_voters,
            max_members,
            settle_ms,
            lag_ms,
            ready_ms,
            degraded_ms,
            replace_ms,
            forget_ms,
            retry_ms,
        } = Settings::default();
        Self { target_voters, max_members, settle_ms, lag_ms, ready_ms, degraded_ms, replace_ms, forget_ms, retry_ms }
    }
}

impl Membership {
    /// For the replica.
    pub fn settings(&self) -> Settings {
        Settings {
            target_voters: self.target_voters,
            max_members: self.max_members,
            settle_ms: self.settle_ms,
            lag_ms: self.lag_ms,
            ready_ms: self.ready_ms,
            degraded_ms: self.degraded_ms,
            replace_ms: self.replace_ms,
            forget_ms: self.forget_ms,
            retry_ms: self.retry_ms,
        }
    }
}

/// The configuration cannot be used: what is wrong and what to do.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    /// The file cannot be read.
    #[error("cannot read the configuration {path}: {source}")]
    Read {
        /// Which file.
        path: PathBuf,
        /// The system's error.
        source: std::io::Error,
    },
    /// The file is not what it should be.
    #[error("the configuration {path} is not valid: {problem}")]
    Parse {
        /// Which file.
        path: PathBuf,
        /// The parser's error.
        problem: String,
    },
    /// A value makes no sense.
    #[error("the configuration's {key} is wrong: {problem}")]
    Value {
        /// Which key.
        key: String,
        /// Why.
        problem: String,
    },
}

/// The addresses of a checked configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Addresses {
    /// The address for clients.
    pub client: SocketAddr,
    /// The address for peers.
    pub peer: SocketAddr,
    /// The address for metrics.
    pub metrics: Option<SocketAddr>,
}

impl Config {
    /// Reads and checks a file.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        let unread = |source| ConfigError::Read { path: path.to_path_buf(), source };
        let unfit = |problem| ConfigError::Parse { path: path.to_path_buf(), problem };
        let mut text = String::new();
        File::open(path).and_then(|file| file.take(MOST_BYTES + 1).read_to_string(&mut text)).map_err(unread)?;
        if text.len() as u64 > MOST_BYTES {
            return Err(unfit("it is larger than 1 MiB; is this another file?".into()));
        }
        let mut config = Self::parse(&text).map_err(|problem| unfit(problem.to_string()))?;
        config.settle_paths(path.parent().unwrap_or(Path::new("")))?;
        config.check()?;
        Ok(config)
    }

    /// Makes relative paths relative to the file's folder, so that the folder can be moved and copied.
    fn settle_paths(&mut self, folder: &Path) -> Result<(), ConfigError> {
        settle("data_dir", &mut self.data_dir, folder, |path| path.join("log").is_dir())?;
        if let Some(path) = self.mail.as_mut().and_then(|mail| mail.password_file.as_mut()) {
            settle("mail.password_file", path, folder, Path::is_file)?;
        }
        self.sign_in.files().try_for_each(|(key, path)| settle(key, path, folder, Path::is_file))?;
        let Some(TlsFiles { cert, key, ca }) = &mut self.tls else { return Ok(()) };
        settle("tls.cert", cert, folder, Path::is_file)?;
        settle("tls.key", key, folder, Path::is_file)?;
        let authorities = match ca {
            OneOrMany::One(path) => std::slice::from_mut(path),
            OneOrMany::Many(paths) => paths.as_mut_slice(),
        };
        authorities.iter_mut().try_for_each(|path| settle("tls.ca", path, folder, Path::is_file))
    }

    fn parse(text: &str) -> Result<Self, toml::de::Error> {
        toml::from_str(text)
    }

    /// Returns what clients are told to call.
    pub fn client_address(&self) -> &str {
        if self.client_advertise.is_empty() { &self.client_listen } else { &self.client_advertise }
    }

    /// Returns what peers are told to call.
    pub fn peer_address(&self) -> &str {
        if self.peer_advertise.is_empty() { &self.peer_listen } else { &self.peer_advertise }
    }
}

/// A relative path is relative to `folder`. If only the working directory has what it names, it stays as it is.
fn settle(key: &str, path: &mut PathBuf, folder: &Path, is_there: impl Fn(&Path) -> bool) -> Result<(), ConfigError> {
    if path.as_os_str().is_empty() {
        return Ok(());
    }
    let beside = folder.join(&*path);
    let is_same = || beside.canonicalize().is_ok_and(|beside| path.canonicalize().is_ok_and(|path| path == beside));
    if path.is_absolute() || !is_there(path) || is_same() {
        *path = beside;
    } else if is_there(&beside) {
        let (file, directory) = (beside.display(), path.display());
        let problem = format!("it could be {file}, or {directory} in the working directory; write the whole path");
        return Err(ConfigError::Value { key: key.into(), problem });
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn background_writes_speed_up_with_uploads_but_never_slow_down() {
        let rate =
            |upload_mib_per_second| Limits { upload_mib_per_second, ..Limits::default() }.background_mib_per_second();
        assert_eq!([1, 16, 100].map(rate), [48, 48, 300]);
    }

    #[test]
    fn a_copied_folder_names_its_own_data_and_certificates() {
        let temp = tempfile::tempdir().unwrap();
        let (first, copy) = (temp.path().join("first"), temp.path().join("copy"));
        let text = "data_dir = \"data\"\nclient_listen = \"127.0.0.1:1\"\npeer_listen = \"127.0.0.1:2\"\n\
                    [tls]\ncert = \"node.pem\"\nkey = \"node.key\"\nca = [\"ca.pem\", \"/etc/old.pem\"]\n";
        for folder in [&first, &copy] {
            fs::create_dir_all(folder.join("data/log")).unwrap();
            fs::write(folder.join("server.toml"), text).unwrap();
        }
        let config = Config::load(&copy.join("server.toml")).unwrap();
        assert_eq!(config.data_dir, copy.join("data"));
        let paths = config.tls.unwrap().paths();
        assert_eq!((paths.certificate, paths.key), (copy.join("node.pem"), copy.join("node.key")));
        assert_eq!(paths.authorities, [copy.join("ca.pem"), "/etc/old.pem".into()]);
    }

    #[test]
    fn a_path_that_only_the_working_directory_has_is_found_there_and_two_are_refused() {
        let temp = tempfile::tempdir().unwrap();
        let settled = |is_there: &dyn Fn(&Path) -> bool| {
            let mut path = PathBuf::from("node/data");
            settle("data_dir", &mut path, temp.path(), is_there).map(|()| path)
        };
        assert_eq!(settled(&Path::is_relative).unwrap(), Path::new("node/data"));
        assert_eq!(settled(&|_| false).unwrap(), temp.path().join("node/data"));
        fs::create_dir_all(temp.path().join("node/data")).unwrap();
        let refused = settled(&|_| true).unwrap_err().to_string();
        assert!(refused.contains("write the whole path"), "{refused}");
    }
}
