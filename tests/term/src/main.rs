//! The command line of the term simulator.

#![allow(clippy::print_stdout, reason = "the report is this program's output")]

use std::error::Error;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::{Instant, SystemTime};

use clap::Parser;
use lectern_term::{Harm, Law, Mentions, Options, Report, play, replay, shrink, trace};

/// With fewer terms, a rare command or check may be missing by chance.
const TERMS_FOR_COVERAGE: u64 = 200;

/// Play random terms, and check the laws of grading.
#[derive(Parser)]
struct Arguments {
    /// Play for this many minutes
    #[arg(long, default_value_t = 1)]
    minutes: u64,
    /// Play this many terms instead
    #[arg(long, conflicts_with = "minutes")]
    terms: Option<u64>,
    /// Start at this seed instead of a fresh one
    #[arg(long)]
    seed: Option<u64>,
    /// Check only this law
    #[arg(long)]
    law: Option<Law>,
    /// Check only the laws about scores, and fail only if a score is wrong
    #[arg(long)]
    scores: bool,
    /// Switch on the known mistake for this law
    #[arg(long, value_name = "LAW")]
    mistake: Option<Law>,
    /// Print a story only for violations whose title contains this text
    #[arg(long, value_name = "TEXT", default_value = "")]
    shrink: Vec<String>,
    /// Print how often each command, check and exception occurred
    #[arg(long)]
    counts: bool,
    /// Print the refusals and the changed grades of each step of a story
    #[arg(long, requires = "stories")]
    trace: bool,
    /// Replay these stories instead of drawing terms
    stories: Vec<PathBuf>,
}

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    let options = Options { only: arguments.law, only_scores: arguments.scores, mistake: arguments.mistake };
    let mut holds = !arguments.stories.is_empty() || explore(&arguments, options);
    for path in &arguments.stories {
        let read = || -> Result<_, Box<dyn Error>> { Ok(std::fs::read_to_string(path)?.parse()?) };
        match read() {
            Ok(story) => {
                if arguments.trace {
                    println!("{}", trace(&story, options).join("\n"));
                }
                for violation in replay(&story, options) {
                    println!("{}: {}\n  {}", path.display(), violation.title, violation.detail);
                    holds &= arguments.scores && violation.harm != Harm::Score;
                }
            }
            Err(error) => {
                eprintln!("{}: {error}", path.display());
                return ExitCode::from(2);
            }
        }
    }
    ExitCode::from(u8::from(!holds))
}

/// Plays terms and prints the report. Returns true if every law held.
fn explore(arguments: &Arguments, options: Options) -> bool {
    let first = arguments.seed.unwrap_or_else(|| SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs() * 1000);
    let started = Instant::now();
    let mut report = Report::default();
    let mut terms = 0;
    let mut broken_terms = 0_u64;
    let mut wrong_terms = 0_u64;
    while arguments.terms.map_or(started.elapsed().as_secs() / 60 < arguments.minutes, |wanted| terms < wanted) {
        let seed = first.wrapping_add(terms);
        // A long run shows its failures at once. The stories follow at the end, when the shortest of each is known.
        let titles = play(seed, options, &mut report);
        broken_terms += u64::from(!titles.is_empty());
        wrong_terms += u64::from(titles.iter().any(|title| title.ends_with(&format!("[{}]", Harm::Score))));
        for title in titles {
            eprintln!("seed {seed} breaks {title}");
        }
        terms += 1;
    }
    if arguments.counts {
        println!("{report}");
    }
    for finding in report.findings.values() {
        let title = &finding.violation.title;
        if arguments.shrink.iter().any(|text| title.contains(text)) {
            println!("# seed {}\n{}", finding.seed, shrink(finding, options));
        } else {
            println!("# seed {}: {title}\n#   {}", finding.seed, finding.violation.detail);
        }
    }
    let needs_coverage = terms >= TERMS_FOR_COVERAGE && options.only.is_none() && !options.only_scores;
    let gaps = report.gaps();
    if needs_coverage || arguments.counts {
        for gap in &gaps {
            println!("{gap}");
        }
    }
    let wrong = report.findings.values().filter(|it| it.violation.harm == Harm::Score).count();
    let Mentions { warnings, needless, notes } = report.mentions;
    println!("{warnings} warnings, {needless} of them needless; {notes} notes; {} exceptions", report.exceptions());
    println!(
        "{terms} terms from seed {first}: {} commands, {} comparisons, {} violations in {broken_terms} terms, {wrong} about a score in {wrong_terms} terms",
        report.commands(),
        report.comparisons(),
        report.findings.len()
    );
    if options.only_scores {
        return wrong == 0;
    }
    report.findings.is_empty() && (gaps.is_empty() || !needs_coverage)
}
