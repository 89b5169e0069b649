use lectern_test_kit::screens::Harness;

use super::*;
use crate::app::program::Student;
use crate::home::HomeData;
use crate::home::screen::Home;
use crate::tests::{NOW_MS, fixtures, open};

const DAY_MS: i64 = 86_400_000;

fn lost(restored_at_ms: i64) -> Lost {
    Lost {
        assignment_ref: AssignmentRef::new("cs101", "hw2"),
        attempt: 3,
        submitted_at_ms: 100,
        contents: vec!["sort.py".into()],
        receipt: "/receipts/hw2-3.receipt".into(),
        restored_at_ms,
        ..Lost::default()
    }
}

fn home_after_restore(restored_at_ms: i64) -> Harness<Student> {
    let mut harness = open(Home::default());
    harness.answer_query::<HomeData>(Ok(fixtures::home()));
    harness.answer_query::<LostWork>(Ok(vec![lost(restored_at_ms)]));
    harness
}

#[test]
fn only_work_that_is_as_good_makes_up_for_a_loss() {
    let covers =
        |submitted_at_ms, late| lost(0).is_covered_by(&v1::Submission { submitted_at_ms, late, ..Default::default() });

    assert!(!covers(99, false), "an older attempt");
    assert!(covers(100, true), "the staff entered it with its time");
    assert!(covers(101, false), "it was submitted again in time");
    assert!(!covers(101, true), "only the receipt proves that it was on time");
}

#[test]
fn home_leads_to_the_lost_work() {
    let mut harness = home_after_restore(NOW_MS - DAY_MS);
    harness.assert_shows("A restore of the server lost 1 submission of yours.");

    harness.keys("L");
    harness.answer_query::<LostWork>(Ok(vec![lost(NOW_MS - DAY_MS)]));
    for text in ["cs101/hw2", "Send the staff each receipt", "hw2-3.receipt", "sort.py"] {
        harness.assert_shows(text);
    }
}

#[test]
fn home_stops_warning_after_four_weeks() {
    home_after_restore(NOW_MS - 29 * DAY_MS).assert_hides("A restore");
}
