//! Plays seeded walks through the apps, and reports broken promises and what was never reached.

#![allow(clippy::print_stdout, reason = "the report is this program's output")]

use std::process::{Command, ExitCode};
use std::{env, fs, io};

use clap::Parser;
use lectern_walk::{Bug, Coverage, play};

/// Set in the process that does the walking.
const ISOLATED_VARIABLE: &str = "LECTERN_WALK_ISOLATED";

/// Walks through the student and instructor apps at random, against the real domain in memory.
#[derive(Parser)]
struct Arguments {
    /// The first walk's seed. By default, it comes from the clock
    #[arg(long)]
    seed: Option<u32>,
    /// How many walks to play, with consecutive seeds
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..))]
    walks: u32,
    /// Fail unless the walks reach this share of each app's screens and actions
    #[arg(long, value_name = "PERCENT", default_value_t = 0, value_parser = clap::value_parser!(u8).range(..=100))]
    reach: u8,
    /// Print the screen after each step
    #[arg(long)]
    screens: bool,
    /// Give the apps this seeded bug, and stop at the first walk that finds it
    #[arg(long)]
    bug: Option<Bug>,
}

fn main() -> io::Result<ExitCode> {
    let arguments = Arguments::parse();
    let has_passed = if env::var_os(ISOLATED_VARIABLE).is_some() { walk(&arguments) } else { run_isolated()? };
    Ok(if has_passed { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Runs this program again where random keys can do no harm: with an empty home, and without other programs on the path
/// or beside it. A seed then also means the same on every machine.
fn run_isolated() -> io::Result<bool> {
    let program = env::current_exe()?;
    let home = tempfile::tempdir_in(program.with_file_name(""))?;
    let link = home.path().join("lectern-walk");
    fs::hard_link(&program, &link)?;

    let mut command = Command::new(link);
    command.args(env::args_os().skip(1)).env_clear();
    command.envs(env::vars_os().filter(|(name, _)| name == "TMPDIR" || name == "RUST_BACKTRACE"));
    command.env(ISOLATED_VARIABLE, "1").env("HOME", home.path()).env("PATH", home.path()).env("TZ", "UTC");
    Ok(command.status()?.success())
}

fn walk(arguments: &Arguments) -> bool {
    let from_clock = || u32::try_from(lectern_client::now_ms() % 1_000_000_000).unwrap_or(0);
    let first = arguments.seed.unwrap_or_else(from_clock);
    let watch: fn(&str) = if arguments.screens { |step| println!("{step}") } else { |_| {} };

    let mut coverage = Coverage::default();
    let mut failures = 0;
    for seed in (0..arguments.walks).map(|offset| first.wrapping_add(offset)) {
        let Err(failure) = play(seed, arguments.bug, &mut coverage, watch) else { continue };
        println!("{failure}");
        failures += 1;

        if arguments.bug.is_some_and(|bug| failure.reveals(bug)) {
            println!("Seed {seed} found the seeded bug.");
            return false;
        }
    }

    if arguments.walks > 1 {
        print!("{coverage}");
    }
    let reaches_enough = coverage.lowest_percent() >= arguments.reach.into();
    if !reaches_enough {
        println!("The walks reached less than {}%.", arguments.reach);
    }
    println!("{} passed, {failures} failed, from seed {first}", arguments.walks - failures);
    failures == 0 && reaches_enough
}
