//! Remembers the solutions that passed while another one failed, so that the next attempt runs only what has changed.

use std::fs;
use std::path::PathBuf;

use lectern_client::private_file;
use lectern_course::folder::AssignmentSource;
use lectern_frontend::session::{Result, Session};
use lectern_proto::v1;
use serde_json::{Value, json};

/// What a solution's run has found.
pub struct Run {
    /// The text of the graded tests' plan, and then that of the public tests.
    pub plans: Vec<String>,
    pub max_score: i64,
}

/// A local file with the run of one source's solution. It is private, because a plan can quote hidden tests.
pub struct PassedRun {
    path: PathBuf,
    /// The digest of everything that the run depends on, except the machine.
    inputs: String,
}

impl PassedRun {
    pub fn new(key: &str, source: &AssignmentSource, settings: &v1::CheckerSettings, session: &Session) -> Self {
        let name = blake3::hash(format!("{}\n{key}\n{}", session.owner(), source.path).as_bytes()).to_hex();
        let inputs = format!("{}\n{}\n{settings:?}", env!("CARGO_PKG_VERSION"), source.stamp().name);
        Self {
            path: session.profiles().dirs().state.join("solutions").join(format!("{}.json", &name[..16])),
            inputs: blake3::hash(inputs.as_bytes()).to_hex().to_string(),
        }
    }

    /// Returns the saved run, unless it had other inputs or its file is damaged.
    pub fn read(&self) -> Option<Run> {
        let saved: Value = serde_json::from_str(&private_file::read(&self.path).ok()??).ok()?;
        if saved["inputs"] != self.inputs {
            return None;
        }
        let plans = serde_json::from_value(saved["plans"].clone()).ok()?;
        Some(Run { plans, max_score: saved["max_score"].as_i64()? })
    }

    pub fn write(&self, run: &Run) -> Result<()> {
        let saved = json!({"inputs": self.inputs, "plans": run.plans, "max_score": run.max_score});
        private_file::replace(&self.path, &saved.to_string())
    }

    /// Deletes the run. A file that stays behind does no harm.
    pub fn forget(&self) {
        let _ = fs::remove_file(&self.path);
    }
}
