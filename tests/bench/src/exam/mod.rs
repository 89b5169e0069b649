//! Plays an exam hall, in which everybody acts within the same few seconds.
//!
//! The students sign in from one address, start together, and answer questions or submit files. The proctor posts a
//! correction and adds time. The leader fails, and then time runs out. Afterwards all acknowledged work is read back.
//!
//! `hall` conducts one run by the times of its `scenario`. `student` and `proctor` press the keys of the real apps, and
//! `paper` is what the exam asks. `record` collects what the students saw, `check` compares that with what is stored,
//! and `report` holds the targets.

mod check;
mod cpu;
mod hall;
mod paper;
mod proctor;
mod record;
mod report;
mod scenario;
mod student;

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};

use clap::Args;
use lectern_client::{Client, Dirs, Overrides, Profiles};
use lectern_frontend::session::Session;
use serde_json::json;
use tokio::runtime::Runtime;

use self::report::Outcome;
use self::scenario::Scenario;
use crate::release::Release;
use crate::{BenchResult, machine, print_line};

/// Play an exam hall. Exits with 1 if acknowledged work is lost or a score is wrong.
///
/// The first question, a saved answer and a receipt should each take under 1 s at p99. The correction, the added time
/// and the scores should reach everybody within 10 s. A sign-in may wait, but must succeed.
#[derive(Args)]
pub struct Exam {
    #[command(flatten)]
    scenario: Scenario,
    /// How often to play the exam. Every run has a new cluster, and gets a column of its own.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..))]
    runs: u32,
    /// Also measure the lectern-server in this folder. The apps stay those of this build.
    #[arg(long, value_name = "DIR")]
    old: Option<PathBuf>,
    /// Skip this build's server.
    #[arg(long, requires = "old")]
    only_old: bool,
    /// Print the results as JSON on the last line.
    #[arg(long)]
    json: bool,
}

impl Exam {
    /// Plays the exam and prints a report. Returns false if acknowledged work was lost or a score is wrong.
    pub fn run(&self, runtime: &Runtime) -> BenchResult<bool> {
        let releases = Release::list(self.old.as_deref())?;
        // An app has a connection to each node at most, and may have a file open.
        machine::allow_open_files(u64::from(self.scenario.apps()) * 4 + 500)?;

        let mut outcomes = Vec::new();
        let played = self.play(runtime, &releases[usize::from(self.only_old)..], &mut outcomes);

        if outcomes.len() > 1 {
            print_line(&report::table(&outcomes));
        }
        if self.json {
            let runs: Vec<_> = outcomes.iter().map(Outcome::to_json).collect();
            print_line(&json!({ "exam": { "runs": runs } }).to_string());
        }

        if !outcomes.iter().all(|outcome| outcome.findings.is_clean()) {
            return Ok(false);
        }
        played.map(|()| true)
    }

    /// Lets the releases take turns. Prints the results of each run, and adds them to `outcomes`.
    fn play(&self, runtime: &Runtime, releases: &[Release], outcomes: &mut Vec<Outcome>) -> BenchResult<()> {
        for release in (0..self.runs).flat_map(|_| releases) {
            // The test harness panics if a node has stopped.
            let played = catch_unwind(AssertUnwindSafe(|| hall::run(runtime, release, self.scenario)));
            let outcome = played.unwrap_or_else(|_| Err("the cluster failed".into()))?;

            print_line(&outcome.summary());
            print_line(&report::table(std::slice::from_ref(&outcome)));
            outcomes.push(outcome);
        }

        match outcomes.iter().find_map(|outcome| outcome.interruption.as_deref()) {
            Some(reason) => Err(reason.into()),
            None => Ok(()),
        }
    }
}

/// Returns the session of somebody who knows the server's address, but hasn't signed in. `home` is their machine.
fn signed_out_session(home: &Path, endpoint: &str) -> BenchResult<Session> {
    let profiles = Profiles::new(Dirs { config: home.join("config"), state: home.join("state") });
    let identity = profiles.resolve(&Overrides { endpoints: vec![endpoint.into()], ..Default::default() })?;
    Ok(Session::new(Client::connect(identity.options())?, profiles, identity, false))
}
