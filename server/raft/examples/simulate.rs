//! Runs simulated clusters from random seeds:
//!
//! ```text
//! simulate --seed 7               tells the story of one seed
//! simulate --seeds 5000           plays seeds 0 to 4999 on all cores, and sums up what they went through
//! simulate --seeds 5000..9000     plays these
//! simulate --minutes 480          plays for so long, from a seed that the clock gives (or --from N)
//!     --json                      the summary as one line of JSON
//!     --threads N                 fewer threads than cores
//!     --ticks N                   longer or shorter runs (2000)
//!     --upgrades                  every run has upgrades to a new data format
//!     --mutation trap-07          makes a known mistake (with --features mutations)
//! ```
//!
//! Exits with 1 if an invariant is violated, or if a run of at least 4,000 seeds did not cover every kind of fault.

#[path = "../lab/mod.rs"]
mod lab;

use std::{
    env,
    io::Write as _,
    ops::Range,
    process::ExitCode,
    time::{Duration, Instant, SystemTime, UNIX_EPOCH},
};

use lab::{FULL_COVERAGE_SEEDS, Summary, cores, machine_name, run_seed, run_seeds, silence_panics};
use lectern_raft_sim::{Options, Violation};

const USAGE: &str = "usage: simulate --seed N | --seeds N | --seeds A..B | --minutes M [--from N] [--json] [--threads N] \
                     [--ticks N] [--upgrades] [--mutation CODE]";

/// Which seeds to run.
#[derive(Debug)]
enum Seeds {
    One(u64),
    Range(Range<u64>),
    For(Duration, u64),
}

#[derive(Debug)]
struct Arguments {
    seeds: Seeds,
    json: bool,
    threads: usize,
    options: Options,
}

fn main() -> ExitCode {
    let args = match parse(env::args().skip(1)) {
        Ok(args) => args,
        Err(problem) => {
            print_line(&format!("error: {problem}\n{USAGE}"));
            return ExitCode::from(2);
        }
    };
    silence_panics();
    match args.seeds {
        Seeds::One(seed) => trace_seed(seed, &args.options),
        Seeds::Range(mut seeds) => print_summary(&run_seeds(|| seeds.next(), args.threads, &args.options), args.json),
        Seeds::For(length, from) => {
            let (end, mut seeds) = (Instant::now() + length, from..);
            let next = || if Instant::now() < end { seeds.next() } else { None };
            print_summary(&run_seeds(next, args.threads, &args.options), args.json)
        }
    }
}

fn parse(mut arguments: impl Iterator<Item = String>) -> Result<Arguments, String> {
    let (mut seeds, mut minutes, mut from) = (None, None, None);
    let (mut json, mut threads, mut options) = (false, cores(), Options::default());
    while let Some(name) = arguments.next() {
        if name == "--json" {
            json = true;
            continue;
        }
        if name == "--upgrades" {
            options.always_upgrades = true;
            continue;
        }
        let value = arguments.next().ok_or_else(|| format!("{name} needs a value"))?;
        let number = || value.parse::<u64>().map_err(|_| format!("{name} needs a number, not {value:?}"));
        match name.as_str() {
            "--seed" => seeds = Some(Seeds::One(number()?)),
            "--seeds" => seeds = Some(Seeds::Range(range(&value)?)),
            "--minutes" => minutes = Some(number()?),
            "--from" => from = Some(number()?),
            "--threads" => threads = usize::try_from(number()?.max(1)).map_err(|problem| problem.to_string())?,
            "--ticks" => options.ticks = number()?,
            "--mutation" => choose(&value)?,
            _ => return Err(format!("{name} is not known")),
        }
    }
    if let Some(minutes) = minutes {
        // Start from the current time by default, so that each nightly run uses different seeds.
        let clock = SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_secs());
        seeds = Some(Seeds::For(Duration::from_secs(minutes * 60), from.unwrap_or(clock)));
    }
    Ok(Arguments { seeds: seeds.ok_or("say what to play")?, json, threads, options })
}

fn range(text: &str) -> Result<Range<u64>, String> {
    let number = |text: &str| text.parse::<u64>().map_err(|_| format!("--seeds needs N or A..B, not {text:?}"));
    match text.split_once("..") {
        Some((from, to)) => Ok(number(from)?..number(to)?),
        None => Ok(0..number(text)?),
    }
}

#[cfg(feature = "mutations")]
fn choose(code: &str) -> Result<(), String> {
    use lectern_raft::mutation::{Mutation, choose_for_all};
    let known = Mutation::ALL.iter().copied().find(|mutation| mutation.code() == code);
    let codes: Vec<&str> = Mutation::ALL.iter().map(|mutation| mutation.code()).collect();
    choose_for_all(known.ok_or_else(|| format!("there is no mutation {code}, only {}", codes.join(", ")))?);
    Ok(())
}

#[cfg(not(feature = "mutations"))]
fn choose(_: &str) -> Result<(), String> {
    Err("--mutation needs a build with --features mutations".to_owned())
}

/// Runs one seed and prints its event trace.
fn trace_seed(seed: u64, options: &Options) -> ExitCode {
    print_line(&format!("seed {seed}, on {}", machine_name(seed)));
    match run_seed(seed, &Options { record_events: true, ..*options }) {
        Ok(report) => {
            for line in &report.event_log {
                print_line(line);
            }
            let happened = report.counters.table().into_iter().filter(|(_, count)| *count > 0);
            for (name, count) in happened {
                print_line(&format!("{count:>12} {name}"));
            }
            print_line(&format!("seed {seed} violated nothing, and everyone has applied entry {}", report.last_index));
            ExitCode::SUCCESS
        }
        Err(Violation { message, event_log, at, .. }) => {
            for line in &event_log {
                print_line(line);
            }
            print_line(&format!("seed {seed} at {at} ms: {message}"));
            ExitCode::FAILURE
        }
    }
}

fn print_summary(summary: &Summary, json: bool) -> ExitCode {
    let missing = if summary.seeds >= FULL_COVERAGE_SEEDS { summary.missing() } else { Vec::new() };
    let failed = !summary.violations.is_empty() || !missing.is_empty() || !summary.too_easy.is_empty();
    if json {
        print_line(&as_json(summary, &missing));
    } else {
        print_line(summary.table().trim_end());
        for violation in &summary.violations {
            print_line(&format!("{violation}\n  replay it with --seed {}", violation.seed));
        }
        if !missing.is_empty() {
            print_line(&format!("no run met these: {}", missing.join("; ")));
        }
        if !summary.too_easy.is_empty() {
            print_line(&format!("fewer than 2,000 steps or 3 faults: seeds {:?}", summary.too_easy));
        }
        let cpu =
            summary.cpu_ms_per_seed().map_or(String::new(), |cpu| format!(", {cpu:.1} ms of processor time each"));
        let (seeds, took) = (summary.seeds, summary.took);
        print_line(&format!("{seeds} seeds in {took:.1?}{cpu}, {} violations", summary.violations.len()));
    }
    if failed { ExitCode::FAILURE } else { ExitCode::SUCCESS }
}

fn as_json(summary: &Summary, missing: &[String]) -> String {
    let counters: Vec<String> =
        summary.counters.table().iter().map(|(name, count)| format!("{name:?}:{count}")).collect();
    let violated: Vec<String> = summary.violations.iter().map(|violation| violation.seed.to_string()).collect();
    format!(
        "{{\"seeds\":{},\"seconds\":{:.1},\"cpu_ms_a_seed\":{:.1},\"violations\":{},\"violated_seeds\":[{}],\"missing\":{missing:?},\
         \"counters\":{{{}}}}}",
        summary.seeds,
        summary.took.as_secs_f64(),
        summary.cpu_ms_per_seed().unwrap_or_default(),
        summary.violations.len(),
        violated.join(","),
        counters.join(",")
    )
}

/// Prints a line to stdout. Ignores errors, because the reader may have closed the pipe.
fn print_line(line: &str) {
    drop(writeln!(std::io::stdout().lock(), "{line}"));
}
