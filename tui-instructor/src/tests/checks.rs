//! Tests of the screens for test results, reruns and similar submissions, and of a change of time zone.

use lectern_proto::v1::{self, RerunAction};

use super::fake::checks::rerun;
use super::{keys, settle_altered, start_and_press};
use crate::app::effects::{Change, Effect, Message, Read};

fn actions(changes: &[Change]) -> Vec<RerunAction> {
    changes
        .iter()
        .filter_map(|change| if let Change::RerunChecks(it) = change { Some(it.action()) } else { None })
        .collect()
}

#[test]
fn result_list_shows_latest_attempts_by_default() {
    let (mut program, mut fake) = start_and_press("enter enter T enter");
    program.assert_shows("Full score: 1 of 2 students.");
    program.assert_shows("could not be checked: no python3");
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
    assert_eq!(actions(&fake.changes), []);
    keys(&mut program, &mut fake, "y");
    assert_eq!(actions(&fake.changes), [RerunAction::Apply]);
}

#[test]
fn progress_of_unfinished_rerun_is_polled() {
    let (mut program, _) = start_and_press("enter enter T");
    program.keys("ctrl-t");
    let read = program.take(|effect| matches!(effect, Effect::Read(Read::Rerun(..)))).unwrap();
    let mut status = rerun();
    (status.impact, status.rerun) = (None, Some(v1::Rerun { version: 2, total: 14, done: 5, ..Default::default() }));
    program.finish(&read, vec![Message::Rerun(Ok(Box::new(status)))]);
    program.assert_shows("5 of 14 checked");
    assert!(program.effects().any(|effect| matches!(effect, Effect::Read(Read::Rerun(_, true)))));
}

#[test]
fn rerun_of_outdated_tests_is_dropped_and_restarted() {
    let (mut program, mut fake) = start_and_press("enter enter T");
    program.keys("ctrl-t");
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::Rerun(Ok(status)) = message {
            status.version += 1;
        }
    });
    keys(&mut program, &mut fake, "ctrl-s ctrl-t");
    assert_eq!(actions(&fake.changes), [RerunAction::Drop, RerunAction::Start]);
}

#[test]
fn changing_time_zone_keeps_local_times() {
    let (mut program, mut fake) = start_and_press("enter S tab tab tab tab");
    program.keys(&["backspace"; 6].join(" "));
    program.type_text("Lisbon");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::UpdateCourse(request)) = fake.changes.last() else { panic!("{}", program.screen()) };
    assert_eq!((request.time_zone.as_deref(), request.keep_times), (Some("Europe/Lisbon"), true));
}
