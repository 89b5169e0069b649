use lectern_proto::{POINT, v1};

use super::*;
use crate::fixture::{Class, HOUR_MS, cs101};

fn daily_policy(late_days: u32) -> GradingPolicy {
    let late = v1::LatePolicy { deduct: 1_000, interval: LateInterval::Day.into(), floor: 5_000 };
    GradingPolicy { late: Some(late), late_days, ..GradingPolicy::default() }
}

/// Submits as ada and returns the number of late days spent.
fn submit(class: &mut Class, assignment: &str) -> u32 {
    class.by("ada").submit(assignment, "my work").unwrap().submission.unwrap().late_days
}

fn grade(class: &mut Class, assignment: &str, attempt: u32, waive_late: bool) -> v1::Grade {
    let request = v1::SetGradeRequest { waive_late, ..class.grade_request(assignment, "ada", attempt, 9) };
    class.send("tom", request).unwrap().grade.unwrap()
}

#[test]
fn late_deduction_applies_unless_waived() {
    let mut class = Class::with_hw1();
    class.set_policy(daily_policy(0)).unwrap();
    submit(&mut class, "hw1");
    class.world.now_ms += 30 * HOUR_MS;
    submit(&mut class, "hw1");
    let late = grade(&mut class, "hw1", 2, false);
    assert_eq!((late.entered_score, late.points_deducted, late.score), (9 * POINT, 2 * POINT, 7 * POINT));
    let on_time = grade(&mut class, "hw1", 1, false);
    assert_eq!(on_time.points_deducted, 0, "the first attempt was on time");
    let waived = grade(&mut class, "hw1", 2, true);
    assert_eq!((waived.score, waived.late_waived), (9 * POINT, true));
    class.world.now_ms += 30 * 24 * HOUR_MS;
    submit(&mut class, "hw1");
    assert_eq!(grade(&mut class, "hw1", 3, false).score, 5 * POINT, "the floor");
    let mine = class.view_of("ada").my_grades().unwrap();
    assert_eq!(mine.total.unwrap().current, None, "the grade is still hidden");
}

/// Work within the grace period isn't late. After the grace period, lateness is measured from the due date.
#[test]
fn lateness_is_measured_from_due_date() {
    let mut class = Class::with_hw1();
    class.set_policy(daily_policy(0)).unwrap();
    class.world.now_ms += HOUR_MS + 60_000;
    submit(&mut class, "hw1");
    assert_eq!(grade(&mut class, "hw1", 1, false).points_deducted, 0);
    class.world.now_ms += 24 * HOUR_MS - 60_000;
    submit(&mut class, "hw1");
    assert_eq!(grade(&mut class, "hw1", 2, false).points_deducted, POINT, "exactly 24 hours count as one day");
    class.world.now_ms += 1;
    submit(&mut class, "hw1");
    assert_eq!(grade(&mut class, "hw1", 3, false).points_deducted, 2 * POINT);
}

#[test]
fn submission_spends_only_available_late_days() {
    let mut class = Class::with_hw1();
    class.assignment("hw2", 10, |settings| settings.due_at_ms = settings.due_at_ms.map(|due| due + 100 * HOUR_MS));
    class.set_policy(daily_policy(3)).unwrap();
    class.world.now_ms += 27 * HOUR_MS;
    assert_eq!(submit(&mut class, "hw1"), 2);
    assert_eq!(grade(&mut class, "hw1", 1, false).points_deducted, 0, "two of the three late days cover the delay");
    assert_eq!(submit(&mut class, "hw1"), 2, "resubmitting doesn't spend late days twice");
    class.world.now_ms += 150 * HOUR_MS;
    assert_eq!(submit(&mut class, "hw2"), 1, "only one late day is left");
    assert_eq!(grade(&mut class, "hw2", 1, false).points_deducted, 3 * POINT, "four days late, minus one late day");
}

/// Returns a class with two late days, in which `hw1` and `hw2` are each two days overdue.
fn two_days_late() -> Class {
    let mut class = Class::with_hw1();
    class.assignment("hw2", 10, |_| {});
    class.set_policy(daily_policy(2)).unwrap();
    class.world.now_ms += 27 * HOUR_MS;
    class
}

#[test]
fn excused_work_spends_no_late_days() {
    let mut class = two_days_late();
    assert_eq!(submit(&mut class, "hw1"), 2);
    class.set_override("hw1", "ada", v1::OverrideSettings { excused: true, ..v1::OverrideSettings::default() });
    assert_eq!(submit(&mut class, "hw2"), 2, "excusing hw1 refunds its late days");
}

#[test]
fn late_days_are_refunded_when_deduction_is_waived() {
    let mut class = two_days_late();
    assert_eq!(submit(&mut class, "hw1"), 2);
    grade(&mut class, "hw1", 1, true);
    assert_eq!(submit(&mut class, "hw2"), 2);
}

#[test]
fn waiver_applies_only_to_graded_attempt() {
    let mut class = two_days_late();
    submit(&mut class, "hw1");
    grade(&mut class, "hw1", 1, true);
    assert_eq!(submit(&mut class, "hw1"), 2, "the waiver doesn't cover a new attempt");
    assert_eq!(submit(&mut class, "hw2"), 0);
}

/// Daylight saving changes in Berlin: 2026-10-25 has 25 hours, and 2027-03-28 has 23. Each entry holds the timestamp of
/// noon on the day before the change, and the number of hours until the next noon.
const DST_CHANGES: [(i64, i64); 2] = [(1_792_836_000_000, 25), (1_806_145_200_000, 23)];

/// Sets the due date to noon and submits at noon on the next day. Returns the deduction and the late days spent.
fn submit_next_noon((due_at_ms, hours): (i64, i64), late_days: u32) -> (i64, u32) {
    let mut class = Class::new();
    class.assignment("hw1", 10, |settings| settings.due_at_ms = Some(due_at_ms));
    class.set_policy(daily_policy(late_days)).unwrap();
    let in_berlin = v1::UpdateCourseRequest { time_zone: Some("Europe/Berlin".into()), ..cs101() };
    class.send("ines", in_berlin).unwrap();
    class.world.now_ms = due_at_ms + hours * HOUR_MS;
    let spent = submit(&mut class, "hw1");
    (grade(&mut class, "hw1", 1, false).points_deducted, spent)
}

#[test]
fn daylight_saving_does_not_change_days_late() {
    for night in DST_CHANGES {
        assert_eq!(submit_next_noon(night, 0), (POINT, 0), "{night:?}");
        assert_eq!(submit_next_noon(night, 3), (0, 1), "{night:?}");
    }
}

#[test]
fn rejects_invalid_policy() {
    let mut class = Class::new();
    let late = |deduct, interval: LateInterval, floor| GradingPolicy {
        late: Some(v1::LatePolicy { deduct, interval: interval.into(), floor }),
        ..GradingPolicy::default()
    };
    for policy in [
        late(10_001, LateInterval::Day, 0),
        late(1_000, LateInterval::Day, 10_001),
        late(1_000, LateInterval::Unspecified, 0),
        GradingPolicy { missing_percent: Some(10_001), ..GradingPolicy::default() },
        GradingPolicy { late_days: 366, ..GradingPolicy::default() },
    ] {
        assert_eq!(class.set_policy(policy).unwrap_err(), "INVALID_ARGUMENT");
    }
}
