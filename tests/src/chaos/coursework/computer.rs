//! Runs git and Lectern's programs as a signed-in user.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::{env, fs};

use tokio::process::Command;

use crate::chaos::network::Addresses;
use crate::chaos::retry::RETRY_TIMEOUT;

/// Where to find Lectern's client programs, and how they connect to the cluster under test.
#[derive(Clone)]
pub struct Installation {
    /// The folder with `lectern-instructor` and `git-remote-lectern`.
    pub(super) bin: PathBuf,
    /// Every address that a node can have.
    pub(super) endpoints: Vec<String>,
    /// The CA certificate, if the cluster uses TLS.
    pub(super) ca: Option<PathBuf>,
}

/// A user's working directory, settings and token.
pub(super) struct Computer {
    installation: Installation,
    home: PathBuf,
    token: String,
}

impl Installation {
    /// Creates an installation that uses the programs in the folder `bin`. Fails if one of them hasn't been built.
    pub fn new(bin: PathBuf, addresses: &Addresses, ca: Option<PathBuf>) -> Result<Self, String> {
        let programs = ["lectern-instructor", "git-remote-lectern"].map(|name| bin.join(name));
        if let Some(missing) = programs.iter().find(|program| !program.exists()) {
            return Err(format!("{} is not built; build it, or pass --no-coursework", missing.display()));
        }
        Ok(Self { bin, endpoints: (1..=addresses.slot_count()).map(|slot| addresses.client(slot)).collect(), ca })
    }

    /// Creates a user's folders in `home`.
    pub(super) fn computer(&self, home: &Path, token: &str) -> Result<Computer, String> {
        fs::create_dir_all(home.join("work")).map_err(|error| format!("{}: {error}", home.display()))?;
        Ok(Computer { installation: self.clone(), home: home.into(), token: token.into() })
    }
}

impl Computer {
    /// Writes a file in the working directory.
    pub fn write(&self, name: &str, content: &str) -> Result<(), String> {
        let path = self.home.join("work").join(name);
        let written = path.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| fs::write(&path, content));
        written.map_err(|error| format!("{}: {error}", path.display()))
    }

    /// Runs a command line, which is split at spaces, and returns its output. Logs failures in `failures.log`.
    pub async fn run(&self, line: &str) -> Result<String, String> {
        let output = tokio::time::timeout(RETRY_TIMEOUT, self.command(line)?.output()).await;
        let output = output.map_err(|_| format!("`{line}` hangs"))?.map_err(|error| format!("`{line}`: {error}"))?;
        let [stdout, stderr] = [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes));
        if output.status.success() {
            return Ok(stdout.trim().into());
        }
        let failure = format!("`{line}` ended with {}: {stderr}", output.status);
        let log = fs::File::options().create(true).append(true).open(self.home.join("failures.log"));
        // The log only helps with debugging, so an error in writing it must not hide the failure.
        let _ = log.and_then(|mut log| log.write_all(failure.as_bytes()));
        Err(failure)
    }

    fn command(&self, line: &str) -> Result<Command, String> {
        let Installation { bin, endpoints, ca } = &self.installation;
        let inherited = env::var_os("PATH").unwrap_or_default();
        let path = env::join_paths([bin.clone()].into_iter().chain(env::split_paths(&inherited)));
        let mut words = line.split(' ');
        let mut command = Command::new(words.next().unwrap_or_default());
        command.args(words).current_dir(self.home.join("work")).stdin(Stdio::null()).kill_on_drop(true);
        command
            .env_clear()
            .env("PATH", path.map_err(|error| error.to_string())?)
            .envs(["HOME", "TMPDIR", "GIT_CEILING_DIRECTORIES"].map(|name| (name, &self.home)))
            .envs([("LECTERN_ENDPOINTS", &endpoints.join(",")), ("LECTERN_TOKEN", &self.token)])
            .envs(ca.iter().map(|ca| ("LECTERN_CA", ca)))
            .envs([("GIT_AUTHOR_NAME", "Ada"), ("GIT_COMMITTER_NAME", "Ada"), ("EMAIL", "ada@example.org")])
            .env("GIT_CONFIG_NOSYSTEM", "1");
        Ok(command)
    }
}
