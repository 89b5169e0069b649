//! Plays the last minutes before a deadline in week 12, for classes of growing size.
//!
//! Every student has the program open, with TLS and a watch stream. A third type a draft, and the others look at the
//! home. Everybody submits 20 files within five minutes, somebody posts every ten seconds, and the leader is killed
//! halfway. Afterwards all acknowledged work is read back.
//!
//! `rush` runs one class, `student` is what each student does, and `record` collects what they saw.

mod crowd;
mod old_program;
mod program;
mod read_back;
mod record;
mod report;
mod rush;
mod student;

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use serde_json::json;
use tokio::runtime::Runtime;

use self::report::Outcome;
use crate::release::Release;
use crate::{BenchResult, machine, print_line};

/// Play the last minutes before a deadline. Exits with 1 if acknowledged work is lost.
#[derive(Args)]
pub struct Deadline {
    /// The sizes of the classes. After a class that is too slow, the larger ones are skipped.
    #[arg(long, value_name = "N,M", value_delimiter = ',', default_value = "250,1000,2500")]
    #[arg(value_parser = clap::value_parser!(u32).range(30..=6_000))]
    classes: Vec<u32>,
    /// How much of the five minutes to play. The rates stay the same, so fewer students submit in a shorter run.
    #[arg(long, default_value_t = 300, value_parser = clap::value_parser!(u32).range(20..=300))]
    seconds: u32,
    /// Also replay the calls of release 0.3.0 against its lectern-server, which is in this folder.
    #[arg(long, value_name = "DIR")]
    old: Option<PathBuf>,
    /// Print the results as JSON on the last line.
    #[arg(long)]
    json: bool,
}

impl Deadline {
    /// Runs the classes and prints a report. Returns false if acknowledged work was lost.
    pub fn run(&self, runtime: &Runtime) -> BenchResult<bool> {
        let mut classes = self.classes.clone();
        classes.sort_unstable();
        // A program has a connection to each node at most.
        machine::allow_open_files(u64::from(classes.last().copied().unwrap_or_default()) * 3 + 500)?;
        let mut outcomes = Vec::new();
        for release in Release::list(self.old.as_deref(), &["lectern-server"])? {
            for students in &classes {
                let outcome = rush::run(runtime, &release, *students, Duration::from_secs(self.seconds.into()))?;
                print_line(&outcome.summary());
                let is_fast = outcome.is_fast();
                outcomes.push(outcome);
                if !is_fast {
                    break;
                }
            }
        }
        print_line(&report::table(&outcomes));
        if self.json {
            let classes: Vec<_> = outcomes.iter().map(Outcome::to_json).collect();
            print_line(&json!({ "deadline": { "seconds": self.seconds, "classes": classes } }).to_string());
        }
        Ok(outcomes.iter().all(|outcome| outcome.lost.is_empty()))
    }
}
