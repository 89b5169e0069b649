//! Tests what the staff learn about work that waits for its tests.

use lectern_proto::v1::{self, CheckerSettings, RerunAction};

use crate::fixture::on;
use crate::requests::checks::fixture::{CheckFixture, graded, report};

fn status(checked: &CheckFixture) -> (u32, Option<i64>) {
    let queue = checked.checker("ines").queue.unwrap();
    (queue.length, queue.oldest_wait_ms.map(|ms| ms / 1_000))
}

fn awaiting(checked: &CheckFixture) -> Vec<String> {
    let rows = checked.class.ask("ines", &v1::ListSubmissionsRequest { ..on("hw1") }).unwrap().submissions;
    rows.into_iter().filter(|row| row.awaits_tests).map(|row| row.submitter.unwrap().username).collect()
}

#[test]
fn staff_see_length_and_oldest_wait() {
    let mut checked = CheckFixture::new(graded());
    assert_eq!(status(&checked), (0, None));

    for (who, text) in [("ada", "1"), ("bob", "2")] {
        checked.submit(who, text);
        checked.class.advance(30_000);
    }
    assert_eq!(status(&checked), (2, Some(60)));
    assert_eq!(checked.checker("ada").queue, None);

    checked.lease("robin", 1);
    assert_eq!(status(&checked), (1, Some(30)));
}

#[test]
fn nobody_waits_for_a_rerun() {
    let mut checked = CheckFixture::new(graded());
    checked.submit_and_check("ada", "1");
    checked.set(graded()).unwrap();
    checked.rerun(RerunAction::Start).unwrap();

    assert_eq!(status(&checked), (1, None));
    assert!(awaiting(&checked).is_empty());
}

#[test]
fn grade_awaits_only_attempts_that_may_count() {
    for best_counts in [false, true] {
        let mut checked = CheckFixture::new(CheckerSettings { best_counts, ..graded() });
        checked.submit("ada", "9");
        checked.submit("ada", "5");
        assert_eq!(awaiting(&checked), ["ada"]);

        let newest = checked.lease("robin", 1).remove(0);
        assert_eq!(awaiting(&checked), ["ada"]);

        checked.report("robin", &newest, report(5));
        assert_eq!(awaiting(&checked).len(), usize::from(best_counts));

        checked.check_all();
        assert!(awaiting(&checked).is_empty());
    }
}

#[test]
fn grade_does_not_await_tests_that_are_only_shown() {
    let mut checked = CheckFixture::new(CheckerSettings::default());
    checked.submit("ada", "9");
    assert!(awaiting(&checked).is_empty());
}
