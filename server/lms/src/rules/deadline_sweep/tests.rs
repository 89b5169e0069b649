use lectern_proto::v1;

use crate::fixture::{Class, DAY_MS, HOUR_MS, cs101};

fn is_late(class: &Class, user: &str) -> bool {
    class.stored_row(user).cell(1).late
}

/// Returns how many of the students are late on the course's first assignment.
fn count_late(class: &Class, students: &[String]) -> usize {
    students.iter().filter(|user| is_late(class, user)).count()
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
    let mut class = Class::with_hw1();
    class.assignment("hw2", 10, |settings| settings.due_at_ms = settings.due_at_ms.map(|due| due + DAY_MS));
    class.set_policy(v1::GradingPolicy { missing_percent: Some(0), ..v1::GradingPolicy::default() }).unwrap();
    class.world.now_ms += 3 * HOUR_MS;
    class.submit("ada", "hw1", "two hours late", "").unwrap();
    class.extend("hw1", "ada", class.world.now_ms + HOUR_MS);
    class.by("ines").set_course_state(v1::CourseState::Completed).unwrap();
    class.advance(2 * DAY_MS);
    assert!(!is_late(&class, "ada"));
    assert_eq!(["hw1", "hw2"].map(|slug| class.stored_grade(slug, "bob").is_some()), [true, false]);
}

#[test]
fn extension_triggers_sweep_of_affected_student_only() {
    let mut class = Class::with_hw1();
    // Bob's work is flagged as late although it isn't. If the sweep visited him, it would clear the flag.
    class.submission("hw1", "bob", 1, true);
    class.set_due_date("hw1", class.world.now_ms + 2 * HOUR_MS);
    class.world.now_ms += 3 * HOUR_MS;
    class.submit("ada", "hw1", "two hours late", "").unwrap();
    class.extend("hw1", "ada", class.world.now_ms + HOUR_MS);
    class.advance(0);
    assert!(!is_late(&class, "ada") && is_late(&class, "bob"));
    extend_grace_period(&mut class);
    class.advance(0);
    assert!(!is_late(&class, "bob"));
}
