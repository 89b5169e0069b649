//! The gate's configuration and secrets, stored in `/etc/lectern-ssh`.
//!
//! | file | readable by | used to |
//! |---|---|---|
//! | `gate.toml` | everyone | find the cluster |
//! | `pass.key` | `learn` | create passes, the tokens that identify a gate connection to the cluster |
//! | `secret` | `me` | create passes, and sign in the owners of public keys |

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use lectern_client::{Client, ClientOptions, Secret};
use lectern_frontend::session::{Error, Result};
use lectern_rpc::gate::PassKey;
use serde::{Deserialize, Serialize};

use crate::system;
use crate::users::{Account, User};

/// The directory that holds the gate's files.
pub const FOLDER: &str = "/etc/lectern-ssh";
/// The path of the settings file. Deleting the file closes all open connections.
pub const SETTINGS: &str = "/etc/lectern-ssh/gate.toml";
const PASS_KEY: &str = "/etc/lectern-ssh/pass.key";
const SECRET: &str = "/etc/lectern-ssh/secret";
/// The timeout for calls to the cluster. It is long enough to cover a leader election.
const CALL_TIMEOUT: Duration = Duration::from_secs(10);

/// The content of `gate.toml`.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Settings {
    /// The addresses of the cluster's nodes. Only one has to be reachable.
    pub nodes: Vec<String>,
    /// The maximum number of open connections for each user.
    pub connections: u16,
    /// The programs that connections need.
    pub programs: Programs,
}

/// The paths of the programs that connections need.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Programs {
    /// The folder with `lectern-ssh`, `lectern-student` and `git-remote-lectern`.
    pub lectern: PathBuf,
    /// The path of Bubblewrap.
    pub bwrap: PathBuf,
    /// The path of git.
    pub git: PathBuf,
}

impl Settings {
    /// Reads the settings from `gate.toml`.
    pub fn load() -> Result<Self> {
        toml::from_str(&read(SETTINGS)?).map_err(|error| Error::local_file(format!("{SETTINGS}: {error}")))
    }

    /// Writes the settings, the secret and the pass key. Only `me` can read the secret, and only `learn` can read the
    /// pass key.
    pub fn save(&self, secret: &Secret, key: &PassKey, (learn, me): (&Account, &Account)) -> Result<()> {
        system::make_folder(Path::new(FOLDER))?;
        system::write(Path::new(SECRET), secret.expose(), Some(me.gid))?;
        system::write(Path::new(PASS_KEY), &key.to_text(), Some(learn.gid))?;
        let text = toml::to_string(self).map_err(|error| Error::local_file(format!("{SETTINGS}: {error}")))?;
        system::write(Path::new(SETTINGS), &format!("# Changes apply to new connections.\n{text}"), None)
    }

    /// Creates a client for the cluster.
    pub fn client(&self, gate_pass: Option<Secret>) -> Result<Client> {
        let user_agent = concat!("lectern-ssh/", env!("CARGO_PKG_VERSION")).into();
        let options = ClientOptions::new(self.nodes.clone());
        Client::connect(ClientOptions { gate_pass, user_agent, call_deadline: CALL_TIMEOUT, ..options })
    }
}

/// Reads the gate's secret. Only the user `me` has permission to do so.
pub fn secret() -> Result<Secret> {
    read(SECRET).map(|text| Secret::new(text.trim()))
}

/// Loads the key used to create passes. The user `learn` reads the key from `pass.key`, and the user `me` derives it
/// from the secret.
pub fn pass_key(user: User) -> Result<PassKey> {
    let key = match user {
        User::Learn => PassKey::from_text(&read(PASS_KEY)?),
        User::Me => PassKey::from_secret(secret()?.expose()),
    };
    key.ok_or_else(|| Error::local_file(format!("a file in {FOLDER} is damaged; run `lectern-ssh install` again")))
}

fn read(path: &str) -> Result<String> {
    fs::read_to_string(path).map_err(|error| Error::io(path, error))
}
