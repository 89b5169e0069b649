use jiff::tz::TimeZone;
use lectern_course::folder::COURSE_FILE;
use lectern_frontend::files::scratch::Scratch;
use lectern_proto::v1::{self, CheckScores, RerunAction};

use super::command::next_step;
use super::reruns::{LastRerun, RerunStatus, StartRerun};
use super::summary::{describe, format_rerun};
use super::verify::not_verified;
use super::{Check, Checker, Checks, SetTests};
use crate::tests::fake::checks::{self, rerun};
use crate::tests::fake::{Call, Fake, rubrics};
use crate::tests::{keys, start_and_press};
use crate::ui::settings::flags::Flags;

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Checker| fake.if_busy(rubrics::checker));
    call.query(|_: &Checks| fake.if_busy(checks::results));
    call.query(|_: &Check| fake.if_busy(|| Some(rubrics::check())));
    call.query(|_: &LastRerun| fake.if_busy(rerun));
    call.accept::<SetTests>();
    call.accept::<StartRerun>();
    call.accept::<v1::RerunChecksRequest>();
}

fn apply(flags: &[&str], before: v1::CheckerSettings) -> Result<v1::CheckerSettings, String> {
    let before = v1::Checker { settings: Some(before), ..Default::default() };
    let after = Flags::parse(flags).unwrap().apply(&before, &TimeZone::UTC);
    after.map(|checker| checker.settings.unwrap()).map_err(|error| error.to_string())
}

#[test]
fn options_select_how_scores_are_used() {
    let new = apply(&[], v1::CheckerSettings::default()).unwrap();
    assert_eq!((new.scores(), new.limits), (CheckScores::Grade, None));
    let by_rubric = apply(&["--criterion=style=pep8"], new).unwrap();
    assert_eq!((by_rubric.scores(), by_rubric.criteria.len()), (CheckScores::Criteria, 1));
    let kept = apply(&["--results-per-day=5"], by_rubric.clone()).unwrap();
    assert_eq!((kept.scores(), kept.results_per_day), (CheckScores::Criteria, 5));
    assert!(apply(&["--scores=shown"], by_rubric).unwrap().criteria.is_empty());
    assert!(apply(&["--scores=criteria"], v1::CheckerSettings::default()).unwrap_err().contains("--criteria"));
}

#[test]
fn fractional_or_too_long_time_limit_is_rejected() {
    let limits =
        apply(&["--wall=90s", "--cpu=2m", "--memory=64"], v1::CheckerSettings::default()).unwrap().limits.unwrap();
    assert_eq!((limits.wall_seconds, limits.cpu_seconds, limits.memory_mib), (90, 120, 64));
    for wrong in ["--wall=41m", "--wall=500ms"] {
        assert!(Flags::<v1::Checker>::parse(&[wrong]).is_err(), "{wrong}");
    }
}

#[test]
fn new_image_needs_new_approval() {
    let approved = v1::CheckerSettings { setup_approved: true, image: "old".into(), ..Default::default() };
    assert!(apply(&["--image=old"], approved.clone()).unwrap().setup_approved);
    assert!(!apply(&["--image=new"], approved).unwrap().setup_approved);
}

#[test]
fn description_explains_why_checks_are_blocked() {
    let settings = v1::CheckerSettings { has_setup: true, ..Default::default() };
    let checker = v1::Checker { stopped: true, settings: Some(settings), ..Default::default() };
    let description = describe(&checker, &v1::GetCheckerResponse::default()).join("\n");
    for hint in ["STOPPED", "NEEDS an administrator", "NONE asked"] {
        assert!(description.contains(hint), "{description}");
    }
}

#[test]
fn rerun_summary_shows_changes_or_progress() {
    let rerun = v1::Rerun { total: 95, done: 95, up: 12, down: 3, same: 80, ..Default::default() };
    assert_eq!(format_rerun(&rerun), "12 up, 3 down, 80 the same");
    assert_eq!(format_rerun(&v1::Rerun { done: 4, ..rerun }), "4 of 95 tested");
}

#[test]
fn new_tests_in_a_course_folder_are_applied() {
    let folder = Scratch::new().unwrap();
    let tests = folder.path().join("assignments/hw1/tests");
    assert!(next_step(&tests).starts_with("To use them: test set "));
    std::fs::create_dir_all(&tests).unwrap();
    std::fs::write(folder.path().join(COURSE_FILE), "").unwrap();
    assert!(next_step(&tests).contains("task.md, then run: course apply "));
    std::fs::write(tests.with_file_name("task.md"), "").unwrap();
    assert_eq!(next_step(&tests), format!("To use them: course apply {}", folder.path().display()));
}

#[test]
fn result_list_shows_latest_attempts_by_default() {
    let (mut program, mut fake) = start_and_press("enter enter T enter");
    program.assert_shows("Full score: 1 of 2 students.");
    program.assert_shows("could not be tested: no python3");
    program.assert_hides("3 of 10 points");
    keys(&mut program, &mut fake, ".");
    program.assert_shows("3 of 10 points");
    keys(&mut program, &mut fake, "enter");
    program.assert_shows("Ada Lovelace, attempt 2");
    program.assert_shows("zero minutes");
}

#[test]
fn rerun_is_previewed_before_it_is_applied() {
    let (mut program, mut fake) = start_and_press("enter enter T ctrl-t");
    program.assert_shows("Test results: 2 up, 1 down, 11 the same.");
    program.assert_shows("9 becomes 7 (posted)");
    keys(&mut program, &mut fake, "ctrl-s");
    assert_eq!(program.sent::<v1::RerunChecksRequest>(), []);
    keys(&mut program, &mut fake, "y");
    assert_eq!(program.last::<v1::RerunChecksRequest>().action(), RerunAction::Apply);
}

#[test]
fn progress_of_unfinished_rerun_is_polled() {
    let (mut program, _) = start_and_press("enter enter T");
    program.keys("ctrl-t");
    let unfinished = v1::Rerun { version: 2, total: 14, done: 5, ..Default::default() };
    program.answer_query::<LastRerun>(Ok(RerunStatus { impact: None, rerun: Some(unfinished), ..rerun() }));
    program.assert_shows("5 of 14 tested");
    assert!(program.last::<LastRerun>().is_poll);
}

#[test]
fn rerun_of_outdated_tests_is_dropped_and_restarted() {
    let (mut program, mut fake) = start_and_press("enter enter T");
    program.keys("ctrl-t");
    program.answer_query::<LastRerun>(Ok(RerunStatus { version: 3, ..rerun() }));
    keys(&mut program, &mut fake, "ctrl-s ctrl-t");
    assert_eq!(program.sent::<v1::RerunChecksRequest>(), []);
    assert!(program.last::<StartRerun>().outdated.is_some());
}

/// Tests that only lack `--allow-setup` need no correction.
#[test]
fn only_a_failed_trial_names_the_tests_as_wrong() {
    assert_eq!(not_verified(Some(2), true).to_string(), "the tests were not tried or set. The message above says why");
    assert!(not_verified(Some(1), false).to_string().contains("Correct them, or leave out --solution"));
    assert!(!not_verified(Some(1), true).to_string().contains("--solution"));
}

#[test]
fn trial_with_a_warning_is_no_success() {
    let notes = vec!["A note.".into(), "Warning: no test was seen to fail.".into()];
    let trial = v1::Trial { state: v1::CheckState::Checked.into(), notes, ..Default::default() };
    let (mut program, _) = start_and_press("enter enter");
    program.keys("T");
    program.answer_query::<Checker>(Ok(v1::GetCheckerResponse { trial: Some(trial), ..rubrics::checker() }));

    program.assert_shows("WARNING  no test was seen to fail.");
    program.assert_hides("found no problem");
}

/// A toast would show three lines of them, for a few seconds.
#[test]
fn notes_on_new_tests_stay_on_the_screen() {
    let (mut program, _) = start_and_press("enter enter T e");
    program.keys("t ctrl-s");
    program.answer_change::<SetTests>(Ok(vec!["A long note. ".repeat(40), "Decorators have no effect.".into()]));
    program.assert_shows("Decorators have no effect.");

    program.keys("esc");
    program.assert_shows("Tests of hw");
}

#[test]
fn oldest_wait_grows_on_the_screen() {
    let (mut program, _) = start_and_press("enter enter");
    program.keys("T");
    for seconds in [2, 12] {
        let queue = Some(v1::QueueStatus { length: 1, oldest_wait_ms: Some(seconds * 1_000) });
        program.answer_query::<Checker>(Ok(v1::GetCheckerResponse { queue, ..rubrics::checker() }));

        program.assert_shows(&format!("oldest wait {seconds} seconds"));
        program.advance_time(10_000);
    }
}
