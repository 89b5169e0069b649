//! Locates the directories where the programs store settings and data.

use std::env;
use std::path::PathBuf;

use etcetera::BaseStrategy as _;

use crate::ClientError;

/// The user's configuration and state directories.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Dirs {
    /// Settings: `LECTERN_CONFIG_DIR`, otherwise `lectern` in the XDG configuration directory or `%APPDATA%`.
    pub config: PathBuf,
    /// Data: `LECTERN_STATE_DIR`, otherwise `lectern` in the XDG state directory or `%LOCALAPPDATA%`.
    pub state: PathBuf,
}

impl Dirs {
    /// Returns the folder for copies of course data that are used while the cluster is unreachable.
    pub fn offline(&self) -> PathBuf {
        self.state.join("offline")
    }

    /// Finds the directories from environment variables, falling back to the system's defaults.
    pub fn from_env() -> Result<Self, ClientError> {
        let env_path = |variable: &str| env::var_os(variable).filter(|value| !value.is_empty()).map(PathBuf::from);
        if let (Some(config), Some(state)) = (env_path("LECTERN_CONFIG_DIR"), env_path("LECTERN_STATE_DIR")) {
            return Ok(Self { config, state });
        }
        let base = etcetera::choose_base_strategy().map_err(|error| {
            ClientError::usage(format!("no home directory: {error}; set LECTERN_CONFIG_DIR and LECTERN_STATE_DIR"))
        })?;
        // Windows has no state directory, so use the local data directory. The regular data directory is synced to
        // other machines, which must not happen to tokens.
        let state = base.state_dir().unwrap_or_else(|| base.cache_dir());
        Ok(Self {
            config: env_path("LECTERN_CONFIG_DIR").unwrap_or_else(|| base.config_dir().join("lectern")),
            state: env_path("LECTERN_STATE_DIR").unwrap_or_else(|| state.join("lectern")),
        })
    }

    pub(crate) fn profiles(&self) -> PathBuf {
        self.config.join("profiles.toml")
    }

    pub(crate) fn tokens(&self) -> PathBuf {
        self.state.join("tokens.toml")
    }
}
