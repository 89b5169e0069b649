//! A runner: a machine, its state folder and its base system. Each layer above adds its own methods.

use std::path::Path;

use lectern_frontend::session::{Error, Result};

use crate::environment::helper::Helper;
use crate::environment::machine::{Machine, try_sandbox};
use crate::environment::state::StateDir;
use crate::environment::system::System;

/// The minimum free disk space. A machine with less counts as faulty, because it can't store even one file of the
/// maximum size.
const MIN_FREE_BYTES: u64 = 100 << 20;

/// Runs checks on this machine.
#[derive(Debug)]
pub struct Runner {
    pub(crate) machine: Machine,
    pub(crate) state: StateDir,
    pub(crate) system: System,
    pub(crate) check_helper: Option<Helper>,
}

impl Runner {
    /// Creates a runner that stores its environments in the `state` folder.
    pub fn new(machine: Machine, state: &Path, system: System) -> Result<Self> {
        let state = StateDir::open(state)?;
        let check_helper = Helper::install(&state)?;
        Ok(Self { machine, state, system, check_helper })
    }

    /// Returns the runner's state folder.
    pub fn state(&self) -> &StateDir {
        &self.state
    }

    /// Tests the machine by running a built-in program. No submission or checker can affect the result.
    pub fn self_test(&self) -> Result<()> {
        let runs = self.state.path("runs");
        let disk = rustix::fs::statvfs(&runs).map_err(|error| Error::io(&runs, error.into()))?;
        if disk.f_bavail.saturating_mul(disk.f_frsize) < MIN_FREE_BYTES {
            return Err(Error::environment(format!("the disk has less than {} MiB free", MIN_FREE_BYTES >> 20)));
        }
        try_sandbox(&self.machine, &self.state, &self.system)
    }
}
