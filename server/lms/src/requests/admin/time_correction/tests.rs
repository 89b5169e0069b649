use super::*;
use crate::fixture::{Class, HOUR_MS, on};
use lectern_proto::internal::v1::Advance;
use lectern_proto::v1::{GetSubmissionRequest, GradingPolicy, ListAuditRequest, Submission};

/// Returns Ada's attempt at `hw1` with the given number. If the number is 0, returns the attempt that counts.
fn attempt(class: &Class, attempt: u32) -> Submission {
    class.ask("ada", &GetSubmissionRequest { attempt, ..on("hw1") }).unwrap().submission.unwrap()
}

/// Returns the two times on an attempt's receipt: the cluster time, and the unconfirmed clock time, if any.
fn times(class: &Class, number: u32) -> (i64, Option<i64>) {
    let submission = attempt(class, number);
    (submission.stamped_at_ms, submission.unconfirmed_at_ms)
}

fn correct(class: &mut Class, leaderless_since_ms: Option<i64>, false_since_ms: Option<i64>) {
    class.send("", CorrectTime { operator: "grace".into(), leaderless_since_ms, false_since_ms }).unwrap();
    class.advance(0);
}

/// While the clocks are unconfirmed, the cluster time doesn't advance, and submissions also record the clock time.
#[test]
fn submission_records_unconfirmed_clock_time() {
    let mut class = Class::with_hw1();
    let confirmed_ms = class.world.now_ms;
    class.world.unconfirmed_at_ms = confirmed_ms + 2 * HOUR_MS;
    let submitted = class.by("ada").submit("hw1", "work").unwrap().submission.unwrap();
    assert!(!submitted.late, "the confirmed time is before the due date");
    assert_eq!(times(&class, 1), (confirmed_ms, Some(confirmed_ms + 2 * HOUR_MS)));
    assert_eq!(lookup::cluster(&class.world.store).unwrap().now_ms, confirmed_ms);
    class.world.unconfirmed_at_ms = 0;
    class.by("ada").submit("hw1", "work").unwrap();
    assert_eq!(times(&class, 2), (confirmed_ms, None));
}

#[test]
fn correction_rewinds_time_and_marks_future_submissions() {
    let mut class = Class::with_hw1();
    let real_ms = class.world.now_ms;
    let (wrong_ms, corrected_ms) = (real_ms + 2 * HOUR_MS, real_ms + 60_000);
    class.by("ada").submit("hw1", "work").unwrap();
    class.world.now_ms = wrong_ms;
    class.send("", Advance { leaderless_since_ms: Some(real_ms + 1), ..Advance::default() }).unwrap();
    class.by("ada").submit("hw1", "work").unwrap();
    class.world.now_ms = corrected_ms;
    class.by("ada").submit("hw1", "work").unwrap();
    assert_eq!(times(&class, 3), (wrong_ms, None), "time doesn't rewind without a correction");
    correct(&mut class, None, None);
    assert_eq!(lookup::cluster(&class.world.store).unwrap().now_ms, corrected_ms);
    assert_eq!(times(&class, 1), (real_ms, None));
    for attempt in [2, 3] {
        assert_eq!(times(&class, attempt), (corrected_ms, Some(wrong_ms)), "attempt {attempt}");
    }
    class.by("ada").submit("hw1", "work").unwrap();
    assert_eq!(times(&class, 4), (corrected_ms, None));
    assert_eq!(attempt(&class, 0).attempt, 4, "the new attempt supersedes future-dated ones");
    let outages = class.world.records(tables::Outages);
    assert!(outages.iter().all(|outage| outage.ended_at_ms <= corrected_ms), "{outages:?}");
    let entries = class.ask("root", &ListAuditRequest::default()).unwrap().entries;
    assert!(
        entries.iter().any(|entry| entry.action == "time.correct" && format!("{entry:?}").contains("grace")),
        "{entries:?}"
    );
}

#[test]
fn correction_clears_wrong_late_and_missing_status() {
    let mut class = Class::new();
    let hw1 = class.assignment("hw1", 10, |_| {});
    let real_ms = class.world.now_ms;
    class.set_policy(GradingPolicy { missing_percent: Some(0), ..GradingPolicy::default() }).unwrap();
    let score = |class: &Class| class.stored_grade("hw1", "bob");
    class.world.now_ms = real_ms + 2 * HOUR_MS;
    class.by("ada").submit("hw1", "work").unwrap();
    class.advance(0);
    assert!(attempt(&class, 1).late && score(&class).is_some(), "both were due by the wrong clock");
    class.world.now_ms = real_ms + 60_000;
    correct(&mut class, None, None);
    assert!(!attempt(&class, 1).late);
    let key = (AssignmentId::new(&hw1), UserId::new(&class.ada), 1_u32);
    let record: SubmissionRecord = class.world.store.get(tables::Submissions, key).unwrap().unwrap();
    assert!(!record.late, "the stored record is not late either");
    assert_eq!(score(&class), None, "the work is not due after the correction");
    class.world.now_ms = real_ms + 2 * HOUR_MS;
    class.advance(0);
    assert!(score(&class).is_some(), "the work is now scored as missing");
    assert!(!attempt(&class, 1).late);
}

/// The correction also marks the submissions made since `false_since_ms`.
#[test]
fn moving_time_forward_is_recorded_as_outage() {
    let mut class = Class::with_hw1();
    let began_ms = class.world.now_ms;
    class.by("ada").submit("hw1", "work").unwrap();
    class.world.now_ms += 1_000;
    class.by("ada").submit("hw1", "work").unwrap();
    let week_ms = 7 * 24 * HOUR_MS;
    class.world.now_ms = began_ms + week_ms;
    correct(&mut class, Some(began_ms + 1_000), Some(began_ms + 1_000));
    assert_eq!((times(&class, 1).1, times(&class, 2).1), (None, Some(began_ms + 1_000)));
    let due_ms = dates::after_outages(&class.world.store, began_ms + HOUR_MS).unwrap();
    assert!(due_ms > began_ms + week_ms, "due dates in the skipped period are extended");
}
