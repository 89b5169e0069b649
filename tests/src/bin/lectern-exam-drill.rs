//! The exam drill, run by `scripts/exam-drill`.

use std::process::ExitCode;
use std::time::Duration;

use clap::Parser;

/// Let a class sit a programming exam while the leader is killed and the quorum is lost.
#[derive(Parser)]
struct Args {
    /// The size of the class.
    #[arg(long, default_value_t = 200, value_parser = clap::value_parser!(u16).range(1..=2000))]
    students: u16,
    /// The least time without a quorum.
    #[arg(long, default_value_t = 180, value_parser = clap::value_parser!(u64).range(1..=1800))]
    outage_seconds: u64,
}

#[allow(clippy::print_stdout, reason = "the program prints its results")]
fn main() -> ExitCode {
    let args = Args::parse();
    let report = lectern_tests::exam::drill(args.students.into(), Duration::from_secs(args.outage_seconds));

    println!("{}", serde_json::json!(report));
    if report.faults.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
