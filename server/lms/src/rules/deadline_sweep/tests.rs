use lectern_proto::v1;

use crate::fixture::{Class, HOUR_MS, cs101};
use crate::records::grade;
use crate::store::prelude::*;

const DAY_MS: i64 = 24 * HOUR_MS;

/// Returns how many of the students are late on the course's first assignment.
fn count_late(class: &Class, students: &[String]) -> usize {
    students.iter().filter(|user| class.stored_row(user).cell(1).late).count()
}

/// Extends the course's grace period by a minute, which triggers a sweep of all students.
fn extend_grace_period(class: &mut Class) {
    class.send("ines", v1::UpdateCourseRequest { grace_seconds: Some(120), ..cs101() }).unwrap();
}

#[test]
fn sweeps_many_attempts_in_batches() {
    let mut class = Class::with_hw1();
    let mut students = Vec::new();
    for at in 0..120 {
        let user_id = class.add_student(&format!("student{at}"));
        for attempt in 1..=10 {
            class.submission("hw1", &user_id, attempt, true);
        }
        students.push(user_id);
    }
    class.submit("ada", "hw1", "in time", "").unwrap();
    assert_eq!(count_late(&class, &students), 120);
    extend_grace_period(&mut class);
    let left = count_late(&class, &students);
    assert!((1..120).contains(&left), "{left}");
    class.advance(0);
    assert_eq!(count_late(&class, &students), 0);
}

/// An extension granted just before the course is completed still takes effect. If the course is completed before the
/// work is due, the work isn't scored as missing.
#[test]
fn completed_course_runs_only_pending_sweeps() {
    let mut class = Class::new();
    let hw1 = class.assignment("hw1", 10, |_| {});
    let ada = class.ada.clone();
    let hw2 = class.assignment("hw2", 10, |settings| settings.due_at_ms = settings.due_at_ms.map(|due| due + DAY_MS));
    class.set_policy(v1::GradingPolicy { missing_percent: Some(0), ..v1::GradingPolicy::default() }).unwrap();
    class.world.now_ms += 3 * HOUR_MS;
    class.submit("ada", "hw1", "two hours late", "").unwrap();
    let due = Some(v1::OverriddenDate { at_ms: Some(class.world.now_ms + HOUR_MS) });
    class.set_override("hw1", "ada", v1::OverrideSettings { due, ..v1::OverrideSettings::default() });
    class.by("ines").set_course_state(v1::CourseState::Completed).unwrap();
    class.advance(2 * DAY_MS);
    assert_eq!(count_late(&class, std::slice::from_ref(&ada)), 0);
    let has_grade = |assignment_id: &str| {
        grade::grade(&class.world.store, AssignmentId::new(assignment_id), UserId::new(&class.bob)).unwrap().is_some()
    };
    assert_eq!((has_grade(&hw1), has_grade(&hw2)), (true, false));
}

#[test]
fn extension_triggers_sweep_of_affected_student_only() {
    let mut class = Class::new();
    let hw1 = class.assignment("hw1", 10, |_| {});
    let (ada, bob) = (class.ada.clone(), class.bob.clone());
    // Bob's work is flagged as late although it isn't. If the sweep visited him, it would clear the flag.
    class.submission("hw1", "bob", 1, true);
    class.set_due_date(&hw1, class.world.now_ms + 2 * HOUR_MS);
    class.world.now_ms += 3 * HOUR_MS;
    class.submit("ada", "hw1", "two hours late", "").unwrap();
    let due = Some(v1::OverriddenDate { at_ms: Some(class.world.now_ms + HOUR_MS) });
    class.set_override("hw1", "ada", v1::OverrideSettings { due, ..v1::OverrideSettings::default() });
    class.advance(0);
    assert_eq!((count_late(&class, &[ada]), count_late(&class, std::slice::from_ref(&bob))), (0, 1));
    extend_grace_period(&mut class);
    class.advance(0);
    assert_eq!(count_late(&class, &[bob]), 0);
}
