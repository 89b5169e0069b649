//! Plays the fixed seeds, the written stories and the known mistakes.

use std::path::{Path, PathBuf};

use lectern_term::{Harm, Law, Options, Report, Violation, play, replay, shrink};

/// This many terms use every command.
const SEEDS: u64 = 40;
const QUICK_SEEDS: u64 = 2;

#[test]
fn first_seeds_break_no_law() {
    play_without_violation(QUICK_SEEDS);
}

#[test]
#[ignore = "slow"]
fn fixed_seeds_break_no_law() {
    let report = play_without_violation(SEEDS);
    assert_eq!(report.gaps(), Vec::<String>::new());
}

fn play_without_violation(seeds: u64) -> Report {
    let mut report = Report::default();
    for seed in 0..seeds {
        play(seed, Options::default(), &mut report);
    }
    if let Some(first) = report.findings.values().next() {
        panic!(
            "{:#?}\nThe first, from seed {}:\n{}",
            report.findings.keys(),
            first.seed,
            shrink(first, Options::default())
        );
    }
    report
}

#[test]
#[ignore = "slow"]
fn written_stories_break_no_law() {
    let mut broken = replay_all("stories");
    broken.retain(|it| !it.violations.is_empty());
    assert!(broken.is_empty(), "{broken:#?}");
}

/// The first line of an unresolved story must stay true, so a story that was fixed has to move to `stories/`.
#[test]
#[ignore = "slow"]
fn unresolved_stories_name_their_violations() {
    for replayed in replay_all("unresolved") {
        let Replayed { path, first_line, violations } = &replayed;
        let is_titled = violations.iter().any(|it| *first_line == format!("# {}", it.title));
        assert!(violations.iter().all(|it| it.harm != Harm::Score), "a score is wrong: {replayed:#?}");
        assert!(is_titled, "the first line of {} names none of its violations: {replayed:#?}", path.display());
    }
}

#[derive(Debug)]
struct Replayed {
    path: PathBuf,
    first_line: String,
    violations: Vec<Violation>,
}

fn replay_all(folder: &str) -> Vec<Replayed> {
    let mut all = Vec::new();
    for entry in std::fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join(folder)).unwrap() {
        let path = entry.unwrap().path();
        let text = std::fs::read_to_string(&path).unwrap();
        let first_line = text.lines().next().unwrap_or_default().to_owned();
        let violations = replay(&text.parse().unwrap(), Options::default());
        all.push(Replayed { path, first_line, violations });
    }
    all
}

/// Returns a violation that occurs with the law's mistake, and not without it.
fn find_mistake(law: Law) -> lectern_term::Finding {
    let options = Options { only: Some(law), mistake: Some(law), only_scores: false };
    let found = (0..SEEDS).find_map(|seed| {
        let mut report = Report::default();
        play(seed, options, &mut report);
        let finding = report.findings.into_values().find(|it| it.violation.law == Some(law))?;
        replay(&finding.story, Options { mistake: None, ..options }).is_empty().then_some(finding)
    });
    found.unwrap_or_else(|| panic!("the law of {law} missed its known mistake"))
}

#[test]
#[ignore = "slow"]
fn each_law_finds_its_known_mistake() {
    for &law in <Law as clap::ValueEnum>::value_variants() {
        find_mistake(law);
    }
}

#[test]
#[ignore = "slow"]
fn known_mistake_counts_as_a_wrong_score() {
    let options = Options { only: Some(Law::Absence), mistake: Some(Law::Absence), only_scores: true };
    assert!(
        (0..SEEDS).any(|seed| play(seed, options, &mut Report::default()).iter().any(|it| it.ends_with("[score]")))
    );
}

#[test]
#[ignore = "slow"]
fn shrunk_story_fails_when_read_back() {
    let options = Options { only: Some(Law::Reach), mistake: Some(Law::Reach), only_scores: false };
    let finding = shrink(&find_mistake(Law::Reach), options);
    assert!(finding.story.to_string().lines().count() <= 8, "{finding}");
    let violations = replay(&finding.to_string().parse().unwrap(), options);
    assert!(violations.iter().any(|it| it.title == finding.violation.title), "{finding}");
}

#[test]
fn bad_story_names_its_line() {
    for line in [
        "submit",
        "1 +0h nobody submit {}",
        "1 +0h ada submit {\"txet\":1}",
        "1 +0h ada submit []",
        "1 0 ada submit {}",
    ] {
        let error = format!("# A comment\n{line}").parse::<lectern_term::Story>().err().unwrap();
        assert!(error.to_string().starts_with("line 2 "), "{error}");
    }
}
