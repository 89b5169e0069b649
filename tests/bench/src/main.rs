//! Benchmarks Lectern against etcd. The two systems take turns running the same workload, so the ratios between their
//! results stay valid on a noisy machine.
//!
//! Run it with `scripts/bench`. The method is in docs/project/performance.md. With `--json`, the last line of
//! output is:
//! `{"ratios":{NAME:{"ours":…,"etcd":…,"ratio":…,"range":…,"target":…,"met":…,"unit":…}}}`.
//!
//! Exits with 0 if everything was measured, whether or not the targets were met. Exits with 2 if a measurement failed
//! or etcd is missing.
//!
//! The subcommands measure only Lectern. [`deadline`] and [`exam`] play a class whose programs are open, and [`storm`]
//! sends bare submissions; they exit with 1 if a guarantee is violated. [`costs`] measures what must not grow with
//! use, [`grades`] measures grading rules, and [`grading`] the autograder.
//!
//! Start reading at `run`, which schedules the comparison. `system` defines the interface that `lectern` and `etcd`
//! implement, `load` drives the clients, and `report` holds the targets and formats the results.

mod busy_loops;
mod caller;
mod costs;
mod crowd;
mod deadline;
mod empty;
mod etcd;
mod etcd_api;
mod exam;
mod grades;
mod grading;
mod history;
mod lectern;
mod load;
mod machine;
mod memory;
mod pause;
mod release;
mod report;
mod run;
mod seeder;
mod stats;
mod store;
mod storm;
mod system;
mod upload;

use std::error::Error;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Parser, Subcommand};
use tokio::runtime::Runtime;

use crate::run::RunSize;

/// The result of a benchmark step, with any error boxed.
type BenchResult<T> = Result<T, Box<dyn Error + Send + Sync>>;

/// Benchmark Lectern against etcd. Data is written to the temporary folder (TMPDIR), which must be on a disk.
#[derive(Parser)]
#[command(args_conflicts_with_subcommands = true)]
struct Args {
    #[command(subcommand)]
    alone: Option<LecternBenchmark>,
    /// Run a shorter benchmark (about ten minutes).
    #[arg(long)]
    quick: bool,
    /// Print the results as JSON on the last line.
    #[arg(long)]
    json: bool,
    /// Run only the loads whose names start with NAME. `speed` runs all loads and uploads; `memory` measures memory use
    /// with a large state.
    #[arg(long, value_name = "NAME")]
    only: Option<String>,
    /// Compare only writes and storing, also with the lectern-server of an earlier release, which is in this folder.
    #[arg(long, value_name = "DIR", conflicts_with_all = ["only", "json"])]
    old: Option<PathBuf>,
    /// Path to the etcd executable.
    #[arg(long, default_value = "/usr/bin/etcd", value_name = "FILE")]
    etcd: PathBuf,
    /// Run as the no-op server.
    #[arg(long, hide = true)]
    serve_empty: bool,
}

/// Benchmarks that measure only Lectern.
#[derive(Subcommand)]
enum LecternBenchmark {
    Deadline(deadline::Deadline),
    Exam(exam::Exam),
    Costs(costs::Costs),
    Storm(storm::Storm),
    Grades(grades::Grades),
    Grading(grading::Grading),
    /// Run the busy loops of `deadline --squeeze`.
    #[command(hide = true)]
    BusyLoops,
}

fn main() -> ExitCode {
    match measure(&Args::parse()) {
        Ok(code) => code,
        Err(error) => {
            eprintln!("error: the measurement could not be made: {error}");
            ExitCode::from(2)
        }
    }
}

fn measure(args: &Args) -> BenchResult<ExitCode> {
    let runtime = Runtime::new()?;
    let has_kept_promises = match &args.alone {
        Some(LecternBenchmark::Deadline(deadline)) => deadline.run(&runtime)?,
        Some(LecternBenchmark::Exam(exam)) => exam.run(&runtime)?,
        Some(LecternBenchmark::Storm(storm)) => storm.run(&runtime)?,
        Some(LecternBenchmark::Costs(costs)) => costs.run(&runtime).map(|()| true)?,
        Some(LecternBenchmark::Grades(grades)) => grades.run(&runtime).map(|()| true)?,
        Some(LecternBenchmark::Grading(grading)) => grading.run(&runtime).map(|()| true)?,
        Some(LecternBenchmark::BusyLoops) => busy_loops::run().map(|()| true)?,
        None => return Ok(if compare(&runtime, args)? { ExitCode::SUCCESS } else { ExitCode::from(2) }),
    };
    Ok(if has_kept_promises { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Runs the comparison with etcd. Returns false if etcd is missing, in which case only Lectern is measured.
fn compare(runtime: &Runtime, args: &Args) -> BenchResult<bool> {
    if args.serve_empty {
        runtime.block_on(empty::serve())?;
        return Ok(true);
    }
    let etcd = args.etcd.exists().then_some(args.etcd.as_path());
    match etcd {
        Some(program) => print_line(&etcd::version(program)?),
        None => eprintln!("There is no etcd at {}: its column stays empty.", args.etcd.display()),
    }
    let extent = if args.quick { RunSize::QUICK } else { RunSize::FULL };
    if args.old.is_some() {
        let releases = release::Release::list(args.old.as_deref())?;
        print_line(&run::releases(runtime, &releases, etcd, extent)?);
        return Ok(etcd.is_some());
    }

    let comparisons = match args.only.as_deref() {
        Some(memory::NAME) => memory::measure(runtime, etcd, extent)?,
        Some(name) => run::measure(runtime, etcd, extent, Some(name))?,
        None => [run::measure(runtime, etcd, extent, None)?, memory::measure(runtime, etcd, extent)?].concat(),
    };
    print_line(&report::table(&comparisons));
    if args.json {
        print_line(&report::json_line(&comparisons));
    }
    Ok(etcd.is_some())
}

#[allow(clippy::print_stdout, reason = "the report is the output of this program")]
fn print_line(text: &str) {
    println!("{text}");
}
