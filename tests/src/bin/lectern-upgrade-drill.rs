//! The upgrade drill, run by `scripts/upgrade-drill`. It upgrades a cluster one node at a time while a student submits
//! work.
//!
//! The last line of the output is a JSON object. Exits with 1 if any submission was lost or duplicated.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;
use lectern_tests::program::bin;
use lectern_tests::upgrade::upgrade;
use serde_json::json;

/// Upgrade a cluster node by node under load, then count acknowledged and lost submissions.
#[derive(Parser)]
struct Args {
    /// The old `lectern-server`. Defaults to the one built here.
    #[arg(long, value_name = "FILE")]
    old: Option<PathBuf>,
    /// The number of nodes, which must be odd.
    #[arg(long, default_value_t = 3, value_parser = parse_odd)]
    nodes: u32,
}

fn parse_odd(text: &str) -> Result<u32, &'static str> {
    text.parse().ok().filter(|number| number % 2 == 1).ok_or("give an odd number, such as 3 or 5")
}

#[allow(clippy::print_stdout, reason = "the program prints its results")]
fn main() -> ExitCode {
    let args = Args::parse();
    let old = args.old.unwrap_or_else(|| bin("lectern-server"));
    let result = upgrade(args.nodes, &old);

    let line = json!({
        "acknowledged": result.acknowledged, "lost": result.lost, "doubled": result.duplicated,
        "pauses": result.pauses,
        "longest_pause_ms": u64::try_from(result.longest_pause.as_millis()).unwrap_or(u64::MAX),
        "level_before": result.formats.0, "level_after": result.formats.1, "old_says": result.downgrade_error,
    });
    println!("{line}");
    if result.lost == 0 && result.duplicated == 0 && result.acknowledged > 0 {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}
