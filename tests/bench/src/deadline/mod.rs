//! Plays the last minutes before a deadline in week 12, for classes of growing size.
//!
//! Every student has the program open, with TLS and a watch stream. A third type a draft, and the others look at the
//! home. Everybody submits 20 files within five minutes, somebody posts every ten seconds, and the leader fails
//! halfway. Afterwards all acknowledged work is read back.
//!
//! `rush` runs one class on a `site`, and `student` is what each student does. `record` collects what they saw,
//! `waits` when they saw it, and `timeline` what happened in each second. `report` and `plot` present it.

pub mod failure;
mod plot;
pub mod read_back;
mod record;
mod report;
pub mod rush;
pub mod site;
mod squeeze;
mod step;
mod student;
mod timeline;
pub mod waits;

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use lectern_client::Secret;
use serde_json::json;
use tokio::runtime::Runtime;

use self::failure::Failure;
use self::report::Outcome;
use self::site::Site;
use crate::history::Term;
use crate::release::Release;
use crate::{BenchResult, machine, print_line};

/// Play the last minutes before a deadline. Exits with 1 if acknowledged work is lost.
#[derive(Args)]
pub struct Deadline {
    /// The sizes of the classes. After a class whose receipts take a second or whose screens take three,
    /// the larger ones are skipped.
    #[arg(long, value_name = "N,M", value_delimiter = ',', default_value = "250,1000,2500")]
    #[arg(value_parser = clap::value_parser!(u32).range(30..=10_000))]
    classes: Vec<u32>,
    #[command(flatten)]
    scenario: Scenario,
    /// How often to run each class. Every run begins with the same data, and gets a column of its own.
    // The seeded assignment is due after an hour, so more runs would submit late.
    #[arg(long, value_name = "N", default_value_t = 1, conflicts_with = "endpoint")]
    #[arg(value_parser = clap::value_parser!(u32).range(1..=5))]
    runs: u32,
    /// Also measure the lectern-server of an earlier release in this folder. The clients stay those of this build.
    #[arg(long, value_name = "DIR")]
    old: Option<PathBuf>,
    /// Raise each node's limit on connections. A class of more than 6,000 needs this.
    #[arg(long, value_name = "N", conflicts_with = "endpoint", value_parser = clap::value_parser!(u32).range(100..))]
    max_connections: Option<u32>,
    /// Run the nodes only on these cores, such as 0-1. Apps that share the nodes' cores miss their own timers under
    /// overload.
    #[arg(long, value_name = "LIST", requires = "app_cores", conflicts_with_all = ["endpoint", "squeeze"])]
    node_cores: Option<String>,
    /// Run the students' apps only on these cores.
    #[arg(long, value_name = "LIST", requires = "node_cores")]
    app_cores: Option<String>,
    /// Use your own test cluster. Each class adds a course and its accounts, which stay there.
    #[arg(long, value_name = "ADDRESS", requires = "token_file", conflicts_with = "old")]
    endpoint: Option<String>,
    /// A file with the token of that cluster's administrator.
    #[arg(long, value_name = "FILE", requires = "endpoint")]
    token_file: Option<PathBuf>,
    /// Print CPU time, new connections and the clients' own lag for each second. The JSON always has them.
    #[arg(long)]
    timeline: bool,
    /// Draw the time to each receipt of the last run, and save it as an SVG.
    #[arg(long, value_name = "FILE")]
    plot: Option<PathBuf>,
    /// Print the results as JSON on the last line.
    #[arg(long)]
    json: bool,
}

/// What each class does.
#[derive(Args, Clone, Copy)]
struct Scenario {
    /// How much of the five minutes to play. The rates stay the same, so fewer students submit in a shorter run.
    #[arg(long, default_value_t = 300, value_parser = clap::value_parser!(u32).range(20..=300))]
    seconds: u32,
    /// How many students open the app each second.
    #[arg(long, value_name = "N", default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..))]
    arrivals: u32,
    /// The size of each submission, whose 20 files are equally large.
    #[arg(long, value_name = "KIB", default_value_t = 20, value_parser = clap::value_parser!(u32).range(1..=50_000))]
    size: u32,
    /// Start with empty caches. The memory per client then includes their growth.
    #[arg(long)]
    cold: bool,
    /// What happens to the leader halfway.
    #[arg(long, value_name = "HOW", value_enum, default_value = "kill", conflicts_with = "endpoint")]
    failure: Failure,
    /// After 15 seconds, let busy loops take half of the CPU for 20 seconds. Needs a run of at least 150 seconds.
    ///
    /// The class has recovered when, for ten seconds, the p99 of screens and of receipts is at most 100 ms above that
    /// before the squeeze.
    #[arg(long, conflicts_with = "endpoint")]
    squeeze: bool,
}

impl Scenario {
    fn validate(self) -> BenchResult<()> {
        let needed = squeeze::min_run_length();
        if self.squeeze && self.length() < needed {
            let seconds = needed.as_secs();
            return Err(
                format!("the run is too short to recover from --squeeze; use --seconds {seconds} or more").into()
            );
        }
        Ok(())
    }

    fn length(self) -> Duration {
        Duration::from_secs(self.seconds.into())
    }

    fn arrival_interval(self) -> Duration {
        Duration::from_secs(1) / self.arrivals
    }
}

impl Deadline {
    /// Runs the classes and prints a report. Returns false if acknowledged work was lost.
    pub fn run(&self, runtime: &Runtime) -> BenchResult<bool> {
        self.scenario.validate()?;
        if let Some(path) = &self.plot {
            plot::check_writable(path)?;
        }

        let mut classes = self.classes.clone();
        classes.sort_unstable();
        // An app has one connection, and another for uploads. Some need a third while they change nodes.
        let students = u64::from(classes.last().copied().unwrap_or_default());
        machine::allow_open_files(students * 5 / 2 + 500)?;

        let mut outcomes = Vec::new();
        let mut last_error = None;
        for release in Release::list(self.old.as_deref())? {
            for students in &classes {
                let first_run = outcomes.len();
                let play = || self.run_class(runtime, &release, *students, &mut outcomes);
                // The test harness panics if a node has stopped.
                let played = catch_unwind(AssertUnwindSafe(play)).unwrap_or_else(|_| Err("the cluster failed".into()));
                if let Err(error) = played {
                    print_line(&format!("    not measured: {error}"));
                    last_error = Some(error);
                    break;
                }

                if !outcomes[first_run..].iter().all(Outcome::is_usable) {
                    break;
                }
            }
        }

        if outcomes.len() > 1 {
            print_line(&report::table(&outcomes));
        }
        if self.json {
            let Scenario { seconds, arrivals, size, cold, failure, squeeze } = self.scenario;
            let classes: Vec<_> = outcomes.iter().map(Outcome::to_json).collect();
            let results = json!({
                "seconds": seconds, "arrivals": arrivals, "size_kib": size, "cold": cold, "classes": classes,
                "failure": failure.name(), "squeeze": squeeze,
            });
            print_line(&json!({ "deadline": results }).to_string());
        }

        if let (Some(path), Some(outcome)) = (&self.plot, outcomes.last()) {
            last_error = last_error.or(plot::save(path, outcome, self.scenario.failure).err());
        }

        if outcomes.iter().any(|outcome| !outcome.lost.is_empty()) {
            return Ok(false);
        }
        last_error.map_or(Ok(true), Err)
    }

    /// Runs one class. Prints the results of each run, and adds them to `outcomes`.
    fn run_class(
        &self,
        runtime: &Runtime,
        release: &Release,
        students: u32,
        outcomes: &mut Vec<Outcome>,
    ) -> BenchResult<()> {
        // A node inherits the cores that this process has when it starts the node.
        let move_to = |cores: &Option<String>| cores.as_deref().map_or(Ok(()), machine::move_to_cores);
        move_to(&self.node_cores)?;
        let mut site = self.site(runtime, release, students)?;
        for run in 1..=self.runs {
            if run > 1 {
                print_line(&format!("{}, {students} students, run {run}", release.name));
                move_to(&self.node_cores)?;
                site.rewind()?;
            }
            move_to(&self.app_cores)?;
            let outcome = rush::run(runtime, &mut site, self.scenario)?;

            if self.timeline {
                print_line(&timeline::table(&outcome.timeline));
            }
            print_line(&outcome.summary());
            print_line(&report::table(std::slice::from_ref(&outcome)));
            outcomes.push(outcome);
        }
        Ok(())
    }

    fn site(&self, runtime: &Runtime, release: &Release, students: u32) -> BenchResult<Site> {
        let (Some(endpoint), Some(token_file)) = (&self.endpoint, &self.token_file) else {
            return Site::local(release, Term::WEEK_12, students, self.max_connections);
        };
        let token =
            std::fs::read_to_string(token_file).map_err(|error| format!("{}: {error}", token_file.display()))?;
        runtime.block_on(Site::remote(endpoint, &Secret::new(token.trim()), students))
    }
}
