//! The runner's configuration file, `runner.toml`.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::thread::available_parallelism;

use lectern_client::{Client, ClientOptions, ClusterAddress, Dirs, Secret, Trust};
use lectern_frontend::session::{Error, Result};
use serde::Deserialize;

/// The memory to allow for each concurrent check (1.5 GiB): the default limit plus headroom for the system.
const MEMORY_PER_JOB: u64 = 3 << 29;

/// A runner's configuration. `lectern-runner serve --help` describes each key.
#[derive(Clone, Debug, Deserialize, PartialEq)]
#[serde(deny_unknown_fields)]
pub struct Config {
    /// The client addresses of the cluster's nodes.
    pub nodes: Vec<String>,
    /// A PEM file with the cluster's CA certificates. Not needed if the addresses include fingerprints or the cluster
    /// has no certificates.
    pub ca: Option<PathBuf>,
    /// The file containing the runner account's token.
    pub token_file: PathBuf,
    /// How many submissions to check at once. Defaults to as many as processors and memory allow.
    pub jobs: Option<usize>,
    /// The root file system for tests that name no image. Defaults to the default image, or else the host's.
    pub system: Option<PathBuf>,
    /// The loopback address to serve metrics on. If unset, metrics aren't served.
    pub metrics_listen: Option<SocketAddr>,
    /// The log filter, in tracing's `EnvFilter` syntax.
    #[serde(default = "default_log")]
    pub log: String,
}

fn default_log() -> String {
    "info".into()
}

/// Returns the default path of `runner.toml`: under `/etc` for root, otherwise in the user's configuration folder.
pub fn default_path() -> Result<PathBuf> {
    if rustix::process::getuid().is_root() {
        return Ok("/etc/lectern-runner/runner.toml".into());
    }
    Ok(Dirs::from_env()?.config.join("runner.toml"))
}

impl Config {
    /// Reads and validates a configuration file. Relative paths are resolved against the file's folder.
    pub fn load(path: &Path) -> Result<Self> {
        if !path.exists() {
            return Err(Error::local_file(format!(
                "{} is missing; `lectern-runner join` or `lectern-runner connect` writes it",
                path.display()
            )));
        }
        let bytes = std::fs::read(path).map_err(|error| Error::io(path, error))?;
        let text = lectern_base::encoding::decode(&bytes).text;
        let invalid = |reason: String| Error::local_file(format!("{}: {reason}", path.display()));
        let mut config: Self = toml::from_str(&text).map_err(|error| invalid(error.to_string()))?;
        let folder = path.parent().unwrap_or(Path::new(""));
        for file in config.ca.iter_mut().chain(&mut config.system).chain([&mut config.token_file]) {
            *file = folder.join(&file);
        }
        if config.jobs == Some(0) {
            return Err(invalid("`jobs` must be at least 1; stop the runner to check nothing".into()));
        }
        if let Some(address) = config.metrics_listen.filter(|address| !address.ip().is_loopback()) {
            return Err(invalid(format!("metrics would be in clear text at {address}; listen on 127.0.0.1")));
        }
        Ok(config)
    }

    /// Returns true if any configured node has one of the given addresses.
    pub fn has_any_node(&self, addresses: &[String]) -> bool {
        let nodes = self.nodes.iter().filter_map(|node| node.parse::<ClusterAddress>().ok());
        nodes.map(|node| node.endpoint()).any(|node| addresses.contains(&node))
    }

    /// Returns how many submissions to check at once.
    pub fn jobs(&self) -> usize {
        self.jobs.unwrap_or_else(|| {
            let system = rustix::system::sysinfo();
            let memory = system.totalram * u64::from(system.mem_unit);
            default_jobs(available_parallelism().map_or(1, usize::from), memory)
        })
    }

    /// Creates a client that authenticates with the runner's token.
    pub fn client(&self) -> Result<Client> {
        let token = std::fs::read_to_string(&self.token_file).map_err(|error| Error::io(&self.token_file, error))?;
        let mut options = ClientOptions::new(self.nodes.clone()).with_token(Some(Secret::new(token.trim())));
        if let Some(ca) = &self.ca {
            options.trust = Trust::from_file(ca).map_err(|error| Error::local_file(format!("ca: {error}")))?;
        }
        options.user_agent = concat!("lectern-runner/", env!("CARGO_PKG_VERSION")).into();
        options.refuses_older_server = true;
        Client::connect(options)
    }
}

/// Returns the default number of concurrent checks, at least 1. Each check needs one processor and `MEMORY_PER_JOB`
/// bytes.
fn default_jobs(processors: usize, memory: u64) -> usize {
    processors.min(usize::try_from(memory / MEMORY_PER_JOB).unwrap_or(usize::MAX)).max(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn load(text: &str) -> std::result::Result<Config, String> {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("runner.toml");
        std::fs::write(&path, text).unwrap();
        let mut config = Config::load(&path).map_err(|error| error.to_string())?;
        config.token_file = config.token_file.strip_prefix(folder.path()).unwrap().into();
        Ok(config)
    }

    #[test]
    fn loads_minimal_config() {
        let config = load("nodes = [\"127.0.0.1:7600\"]\ntoken_file = \"token\"\n").unwrap();
        assert_eq!((config.token_file, config.jobs, &*config.log), ("token".into(), None, "info"));
    }

    #[test]
    fn accepts_example_and_rejects_invalid_configs() {
        let example = include_str!("../../../data/ops/examples/runner.toml");
        load(example).unwrap();
        for (extra_line, expected) in
            [("jobs = 0", "at least 1"), ("metrics_listen = \"0.0.0.0:1\"", "clear text"), ("typo = 1", "typo")]
        {
            let text = format!("nodes = [\"a\"]\ntoken_file = \"token\"\n{extra_line}\n");
            assert!(load(&text).unwrap_err().contains(expected), "{extra_line}");
        }
        let missing = Config::load(Path::new("/nowhere/runner.toml")).unwrap_err();
        assert!(missing.to_string().contains("lectern-runner connect"), "{missing}");
    }

    #[test]
    fn default_jobs_are_limited_by_processors_and_memory() {
        assert_eq!([default_jobs(8, 64 << 30), default_jobs(8, 4 << 30), default_jobs(8, 1 << 20)], [8, 2, 1]);
    }
}
