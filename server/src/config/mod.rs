//! The node's configuration file, `server.toml`.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Read as _;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use crate::identity::SignInSettings;
use lectern_base::encoding::decode;
use lectern_raft::membership;
use lectern_tls::Paths;
use serde::Deserialize;

use crate::mail::MailSettings;

mod check;

pub(crate) use check::Prepared;
pub use check::is_address;

/// The maximum size of a configuration file. A typical one has a few hundred bytes.
const MAX_FILE_BYTES: u64 = 1 << 20;

/// One node's configuration. `lectern-server run --help` describes each key.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[serde(deny_unknown_fields)]
pub struct Config {
    /// The directory for all of the node's data.
    pub data_dir: PathBuf,
    /// The address where this node serves clients, HOST:PORT.
    pub client_listen: String,
    /// The address advertised to clients. If empty, `client_listen` is used.
    #[serde(default)]
    pub client_advertise: String,
    /// The address where this node serves other nodes.
    pub peer_listen: String,
    /// The address advertised to other nodes. If empty, `peer_listen` is used.
    #[serde(default)]
    pub peer_advertise: String,
    /// The address where this node serves metrics. If unset, metrics are not served.
    pub metrics_listen: Option<String>,
    /// Whether to trust this machine's clock even if no time server synchronises it.
    #[serde(default)]
    pub trust_clock: bool,
    /// Peer addresses by node number, for nodes whose address changed after the cluster was created.
    #[serde(default)]
    pub peers: BTreeMap<String, String>,
    /// The TLS certificate files. Without them, the node only listens on loopback.
    pub tls: Option<TlsFiles>,
    /// The log's level and format.
    #[serde(default)]
    pub log: Log,
    /// The Raft tick length, heartbeat interval and election timeouts.
    #[serde(default)]
    pub timing: Timing,
    /// Limits on memory, disk use, transfer rates and connections.
    #[serde(default)]
    pub limits: Limits,
    /// Settings for automatic membership changes when nodes go offline or come online.
    #[serde(default)]
    pub membership: membership::Settings,
    /// The mail server settings. If unset, no email is sent.
    pub mail: Option<MailSettings>,
    /// The institution's identity providers.
    #[serde(default)]
    pub sign_in: SignInSettings,
}

/// The `[tls]` section. See [`Config::tls`].
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub struct TlsFiles {
    /// The PEM file with this node's certificate and its chain.
    pub cert: PathBuf,
    /// The PEM file with this node's private key.
    pub key: PathBuf,
    /// One or more PEM files with the trusted certificate authorities.
    pub ca: OneOrMany,
    /// The folder with the CA's key. With it, the node renews its own certificate, and machines can join with a token.
    pub ca_dir: Option<PathBuf>,
}

/// A path, or a list of paths.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(untagged)]
pub enum OneOrMany {
    /// A single path, such as `ca = "ca.pem"`.
    One(PathBuf),
    /// A list of paths, such as `ca = ["new.pem", "old.pem"]`.
    Many(Vec<PathBuf>),
}

impl TlsFiles {
    /// Returns the file paths in the form that `lectern_tls` loads.
    pub fn paths(&self) -> Paths {
        let authorities = match &self.ca {
            OneOrMany::One(path) => vec![path.clone()],
            OneOrMany::Many(paths) => paths.clone(),
        };
        Paths { certificate: self.cert.clone(), key: self.key.clone(), authorities }
    }
}

/// The `[log]` section. See [`Config::log`].
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields, default)]
pub struct Log {
    /// Whether to log human-readable text or JSON.
    pub format: LogFormat,
    /// A filter in the syntax of tracing's `EnvFilter`. The target `raft` selects raft-rs. The environment variable
    /// `LECTERN_LOG` overrides this filter.
    pub filter: String,
}

impl Default for Log {
    fn default() -> Self {
        Self { format: LogFormat::Human, filter: "info,raft=warn".into() }
    }
}

/// The output format of log messages. See [`Log::format`].
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
pub enum LogFormat {
    /// One human-readable line per message.
    Human,
    /// One JSON object per line.
    Json,
}

/// The `[timing]` section. See [`Config::timing`].
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields, default)]
pub struct Timing {
    /// The length of a Raft tick, in milliseconds.
    pub tick_ms: u64,
    /// The interval between a leader's heartbeats, in ticks. The default depends on the other settings.
    pub heartbeat_ticks: Option<u32>,
    /// The shortest election timeout, in ticks.
    pub election_ticks_min: u32,
    /// The exclusive upper bound of the election timeout, in ticks.
    pub election_ticks_max: u32,
}

impl Default for Timing {
    fn default() -> Self {
        Self { tick_ms: 20, heartbeat_ticks: None, election_ticks_min: 10, election_ticks_max: 20 }
    }
}

impl Timing {
    /// Returns the ticks between heartbeats. Heartbeats are most of an idle cluster's work, so the default is 4, unless
    /// the ticks are long or the election timeout is short.
    pub(crate) fn heartbeat_ticks(&self) -> u32 {
        let allows_four = self.tick_ms <= 20 && self.election_ticks_min >= 10;
        self.heartbeat_ticks.unwrap_or(if allows_four { 4 } else { 2 })
    }
}

/// The `[limits]` section. See [`Config::limits`].
#[derive(Clone, Debug, Deserialize, PartialEq)]
#[serde(deny_unknown_fields, default)]
pub struct Limits {
    /// RocksDB's total memory for block caches and write buffers, shared by the log and the state.
    pub cache_mib: usize,
    /// The part of `cache_mib` that write buffers may use.
    pub write_buffer_mib: usize,
    /// How long to keep Raft log entries for peers that fall behind.
    pub log_keep_seconds: u64,
    /// The maximum size of the log kept for peers that fall behind.
    pub log_keep_mib: u64,
    /// The maximum number of log entries to keep for the benefit of peers that fall behind. Unlimited if unset.
    pub log_keep_entries: Option<u64>,
    /// The maximum size of the log while a snapshot is being sent to a peer. The entries that follow the snapshot are
    /// kept until the log reaches this size.
    pub log_cap_mib: u64,
    /// The maximum rate for reading and sending snapshots, across all peers.
    pub snapshot_mib_per_second: u64,
    /// The maximum rate at which the cluster accepts file uploads while this node is the leader.
    pub upload_mib_per_second: u64,
    /// The number of days between scrubs. A scrub reads all data on disk to check for corruption. 0 disables scrubs.
    pub scrub_days: f64,
    /// The maximum rate at which the scrub reads data, in MiB per second. A purge copies chunks at the same rate.
    pub scrub_mib_per_second: u64,
    /// The disk space reserved for the log and small records. Uploaded files may not use it. 0 disables the reserve.
    pub disk_reserve_mib: u64,
    /// The maximum size of the search index on disk. 0 disables the index.
    pub search_mib: u64,
    /// How many events a watcher may fall behind before it has to reload everything.
    pub event_ring: usize,
    /// The maximum number of client connections. The default depends on the open-file limit.
    pub max_connections: Option<usize>,
    /// The maximum number of client connections from one address. Defaults to half of `max_connections`.
    pub max_connections_per_address: Option<usize>,
}

/// The lowest rate limit for background writes. Small records need this much even if uploads are slow.
const MIN_BACKGROUND_MIB_PER_SECOND: u64 = 48;

impl Limits {
    /// Returns the rate limit for each database's background writes.
    ///
    /// All writes stall if the background writes fall behind. One thread writes every upload twice, once for the log
    /// and once for the state, which takes twice the upload rate. Adding 50% for all other data gives a limit of three
    /// times the upload rate.
    pub(crate) fn background_mib_per_second(&self) -> u64 {
        (3 * self.upload_mib_per_second).max(MIN_BACKGROUND_MIB_PER_SECOND)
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
            upload_mib_per_second: 64,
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

/// An error from loading or validating the configuration.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    /// The file cannot be read.
    #[error("cannot read the configuration {path}: {source}")]
    Read {
        /// The path of the configuration file.
        path: PathBuf,
        /// The underlying I/O error.
        source: std::io::Error,
    },
    /// The file is too large or cannot be parsed.
    #[error("the configuration {path} is not valid: {problem}")]
    Parse {
        /// The path of the configuration file.
        path: PathBuf,
        /// The parser's error.
        problem: String,
    },
    /// A key has an invalid value.
    #[error("the configuration's {key} is wrong: {problem}")]
    Value {
        /// The name of the key, such as `limits.cache_mib`.
        key: String,
        /// The reason the value is invalid.
        problem: String,
    },
}

/// The resolved listen addresses of a validated configuration.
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
    /// Reads and validates a configuration file.
    pub fn load(path: &Path) -> Result<Self, ConfigError> {
        let read_error = |source| ConfigError::Read { path: path.to_path_buf(), source };
        let parse_error = |problem| ConfigError::Parse { path: path.to_path_buf(), problem };
        let mut bytes = Vec::new();
        File::open(path).and_then(|file| file.take(MAX_FILE_BYTES + 1).read_to_end(&mut bytes)).map_err(read_error)?;
        if bytes.len() as u64 > MAX_FILE_BYTES {
            return Err(parse_error("it is larger than 1 MiB; is this another file?".into()));
        }
        let mut config = Self::parse(&decode(&bytes).text).map_err(|problem| parse_error(problem.to_string()))?;
        config.resolve_paths(path.parent().unwrap_or(Path::new("")))?;
        config.check()?;
        Ok(config)
    }

    /// Resolves relative paths against the configuration file's folder, so that the folder can be moved or copied.
    fn resolve_paths(&mut self, folder: &Path) -> Result<(), ConfigError> {
        resolve_path("data_dir", &mut self.data_dir, folder, |path| path.join("log").is_dir())?;
        for (key, path) in self.mail.iter_mut().flat_map(MailSettings::files) {
            resolve_path(key, path, folder, Path::is_file)?;
        }
        self.sign_in.files().try_for_each(|(key, path)| resolve_path(key, path, folder, Path::is_file))?;
        let Some(TlsFiles { cert, key, ca, ca_dir }) = &mut self.tls else { return Ok(()) };
        ca_dir.iter_mut().try_for_each(|path| resolve_path("tls.ca_dir", path, folder, Path::is_dir))?;
        resolve_path("tls.cert", cert, folder, Path::is_file)?;
        resolve_path("tls.key", key, folder, Path::is_file)?;
        let authorities = match ca {
            OneOrMany::One(path) => std::slice::from_mut(path),
            OneOrMany::Many(paths) => paths.as_mut_slice(),
        };
        authorities.iter_mut().try_for_each(|path| resolve_path("tls.ca", path, folder, Path::is_file))
    }

    pub(crate) fn parse(text: &str) -> Result<Self, toml::de::Error> {
        toml::from_str(text)
    }

    /// Returns the address advertised to clients.
    pub fn client_address(&self) -> &str {
        if self.client_advertise.is_empty() { &self.client_listen } else { &self.client_advertise }
    }

    /// Returns the address advertised to other nodes.
    pub fn peer_address(&self) -> &str {
        if self.peer_advertise.is_empty() { &self.peer_listen } else { &self.peer_advertise }
    }
}

/// Resolves a relative path against `folder`.
///
/// Leaves the path unchanged if it exists in the working directory but not in `folder`. Fails if the path refers to one
/// file in `folder` and to a different file in the working directory.
fn resolve_path(
    key: &str,
    path: &mut PathBuf,
    folder: &Path,
    exists: impl Fn(&Path) -> bool,
) -> Result<(), ConfigError> {
    if path.as_os_str().is_empty() {
        return Ok(());
    }
    let in_folder = folder.join(&*path);
    let is_same =
        || in_folder.canonicalize().is_ok_and(|in_folder| path.canonicalize().is_ok_and(|path| path == in_folder));
    if path.is_absolute() || !exists(path) || is_same() {
        *path = in_folder;
    } else if exists(&in_folder) {
        let (file, directory) = (in_folder.display(), path.display());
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
    fn background_rate_grows_with_upload_rate_and_has_a_minimum() {
        let rate =
            |upload_mib_per_second| Limits { upload_mib_per_second, ..Limits::default() }.background_mib_per_second();
        assert_eq!([1, 16, 100].map(rate), [48, 48, 300]);
    }

    #[test]
    fn paths_are_relative_to_config_folder() {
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

    /// A relative path that exists only in the working directory is used as is. If it also exists in the
    /// configuration's folder, it is rejected as ambiguous.
    #[test]
    fn path_falls_back_to_working_directory() {
        let temp = tempfile::tempdir().unwrap();
        let resolve = |exists: &dyn Fn(&Path) -> bool| {
            let mut path = PathBuf::from("node/data");
            resolve_path("data_dir", &mut path, temp.path(), exists).map(|()| path)
        };
        assert_eq!(resolve(&Path::is_relative).unwrap(), Path::new("node/data"));
        assert_eq!(resolve(&|_| false).unwrap(), temp.path().join("node/data"));
        fs::create_dir_all(temp.path().join("node/data")).unwrap();
        let error = resolve(&|_| true).unwrap_err().to_string();
        assert!(error.contains("write the whole path"), "{error}");
    }
}
