//! A built environment: a base system, and the layers that its preparation has left.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use lectern_frontend::session::Result;

use crate::environment::root::{Layer, Root};
use crate::environment::state::StateDir;
use crate::environment::system::System;

/// The folders of an environment's layers, lowest first.
pub(crate) const LAYERS: [&str; 2] = ["layer", "caches"];
/// The folder in the sandbox that receives the tar archives of downloaded packages.
pub(crate) const SHARED_FOLDER: &str = "/run/lectern/downloads";
/// Stands in for `apt` and `apt-get` in a run without network access.
pub(crate) const OFFLINE_APT: &str = include_str!("apt.sh");
/// The variables that keep package managers offline. Maven and Gradle are configured through files instead.
const VARIABLES: [(&str, &str); 6] = [
    ("PIP_NO_INDEX", "1"),
    ("PIP_FIND_LINKS", "/opt/lectern/wheels"),
    ("npm_config_offline", "true"),
    ("npm_config_audit", "false"),
    ("npm_config_update_notifier", "false"),
    ("CARGO_NET_OFFLINE", "true"),
];

/// A built environment, ready to run tests in.
#[derive(Clone, Debug)]
pub struct Environment {
    /// The folder with the layers.
    pub(crate) folder: PathBuf,
    /// The folder that is mounted at `/autograder` during a run.
    pub(crate) autograder: PathBuf,
    pub(crate) system: System,
    /// Remembers which searches for missing tools found no problem here, so that they aren't repeated.
    pub(crate) verified: Arc<Verified>,
}

/// Remembers whether an environment has passed the program lookup and the trial run, so that they aren't repeated.
/// Failures aren't cached, since an operator may fix their cause.
#[derive(Debug, Default)]
pub(crate) struct Verified {
    pub(crate) programs: AtomicBool,
    pub(crate) trial: AtomicBool,
    /// True once the solution has started the expected tests here.
    pub(crate) solution: AtomicBool,
}

impl Environment {
    /// Returns the base system, such as an image or the host's own files.
    pub fn system(&self) -> &System {
        &self.system
    }

    /// Returns true if the environment has the packages that the tests download.
    pub fn has_caches(&self) -> bool {
        self.folder.join(LAYERS[1]).exists()
    }

    /// Returns the environment variables that tell package managers to use the cached packages.
    pub(crate) fn variables(&self) -> &'static [(&'static str, &'static str)] {
        if self.has_caches() { &VARIABLES } else { &[] }
    }

    /// Creates the root file system of one run.
    pub(crate) fn root(&self, state: &StateDir, writes: Layer) -> Result<Root> {
        let folders = LAYERS.iter().map(|name| self.folder.join(name)).filter(|folder| folder.exists());
        Root::new(state, &self.system, &folders.map(Layer::new).collect::<Vec<_>>(), writes)
    }
}
