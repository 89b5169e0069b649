//! The rolling upgrade drill, run by `scripts/upgrade-drill`. It upgrades a cluster one node at a time while students
//! submit work.
//!
//! The last line of the output is a JSON object. Exits with 1 if any submission was lost or duplicated.

use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;
use lectern_lms::levels;
use lectern_tests::upgrade::{Release, upgrade};
use serde_json::json;

/// Upgrade a cluster node by node under load, then count acknowledged and lost submissions.
#[derive(Parser)]
struct Args {
    /// The old `lectern-server`. Defaults to the one built here.
    #[arg(long, value_name = "FILE")]
    old: Option<PathBuf>,
    /// The new `lectern-server`. Defaults to the one built here.
    #[arg(long, value_name = "FILE")]
    new: Option<PathBuf>,
    /// Limit the old server to this feature level. Without --old, defaults to the second newest level.
    #[arg(long, value_name = "N")]
    old_level: Option<u32>,
    /// Limit the new server to this feature level.
    #[arg(long, value_name = "N")]
    new_level: Option<u32>,
    /// The number of nodes.
    #[arg(long, default_value_t = 3)]
    nodes: u32,
}

#[allow(clippy::print_stdout, reason = "the program prints its results")]
fn main() -> ExitCode {
    let args = Args::parse();
    // Servers built from this source tree support `levels::NEWEST`, so the default levels are derived from that
    // constant.
    let old_level = args.old_level.or(args.old.is_none().then_some(levels::NEWEST - 1));
    let new_level = args.new_level.or(args.new.is_none().then_some(levels::NEWEST));
    let old = Release { program: args.old, max_level: old_level };
    let new = Release { program: args.new, max_level: new_level };
    let result = upgrade(args.nodes, &old, &new);
    let line = json!({
        "acknowledged": result.acknowledged, "lost": result.lost, "doubled": result.duplicated,
        "longest_pause_ms": u64::try_from(result.longest_pause.as_millis()).unwrap_or(u64::MAX),
        "level_before": result.levels.0, "level_after": result.levels.1, "old_says": result.downgrade_error,
    });
    println!("{line}");
    if result.lost == 0 && result.duplicated == 0 && result.acknowledged > 0 {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}
