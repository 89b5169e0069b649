use lectern_proto::v1::CourseState;

use super::*;
use crate::fixture::{Class, RunResult, cs101};

fn set(class: &mut Class, who: &str, percent: Option<i64>, base_revision: u64) -> RunResult<v1::CourseTotal> {
    let request =
        v1::SetFinalGradeRequest { user: "ada".into(), percent, base_revision, reason: "oral exam".into(), ..cs101() };
    Ok(class.send(who, request)?.total.unwrap())
}

fn student_total(class: &Class) -> v1::CourseTotal {
    class.view_of("ada").my_grades().unwrap().total.unwrap()
}

#[test]
fn only_instructor_can_override_and_only_before_completion() {
    let mut class = Class::new();
    for who in ["tom", "ada"] {
        assert_eq!(set(&mut class, who, Some(9_000), 0).unwrap_err(), "WRONG_ROLE");
    }
    assert_eq!(set(&mut class, "ines", Some(-1), 0).unwrap_err(), "INVALID_ARGUMENT");
    let total = set(&mut class, "ines", Some(9_000), 0).unwrap();
    assert_eq!((total.r#override, total.override_revision), (Some(9_000), 1));
    assert_eq!(set(&mut class, "ines", Some(8_000), 0).unwrap_err(), "STALE_REVISION");
    assert_eq!(set(&mut class, "ines", None, 1).unwrap().r#override, None);
    class.set_course_state(CourseState::Completed);
    assert_eq!(set(&mut class, "ines", Some(8_000), 2).unwrap_err(), "WRONG_STATE");
}

#[test]
fn override_is_hidden_until_course_completes() {
    let mut class = Class::new();
    class.assignment("hw1", 10, |settings| settings.post_manually = false);
    class.by("tom").grade("hw1", "ada", 5).unwrap();
    set(&mut class, "ines", Some(9_000), 0).unwrap();
    let for_staff = |event: &crate::Event| matches!(event.audience, Audience::Staff | Audience::StaffOf(_));
    assert!(class.world.events.iter().all(for_staff), "events go only to staff");
    assert_eq!((student_total(&class).r#override, student_total(&class).r#final), (None, Some(5_000)));
    class.set_course_state(CourseState::Completed);
    assert_eq!((student_total(&class).r#override, student_total(&class).override_revision), (Some(9_000), 0));
}

#[test]
fn course_with_override_cannot_be_deleted() {
    let mut class = Class::new();
    set(&mut class, "ines", Some(9_000), 0).unwrap();
    let try_delete = |class: &mut Class| class.by("root").set_course_state(CourseState::Deleted).map(drop);
    assert_eq!(try_delete(&mut class).unwrap_err(), "WRONG_STATE");
    set(&mut class, "ines", None, 1).unwrap();
    assert_eq!(try_delete(&mut class), Ok(()));
}

/// Gives ada 5 of 10 points, then sets her final grade.
fn set_first(class: &mut Class, request: v1::SetFinalGradeRequest) -> RunResult<v1::CourseTotal> {
    class.assignment("hw1", 10, |settings| settings.post_manually = false);
    class.by("tom").grade("hw1", "ada", 5).unwrap();
    let request = v1::SetFinalGradeRequest { course: "cs101".into(), user: "ada".into(), ..request };
    Ok(class.send("ines", request)?.total.unwrap())
}

fn label(label: &str) -> v1::SetFinalGradeRequest {
    v1::SetFinalGradeRequest { label: label.into(), ..Default::default() }
}

fn pass_from(from: i64) -> v1::SetFinalGradeRequest {
    let level = |name: &str, from| v1::GradingLevel { name: name.into(), from };
    v1::SetFinalGradeRequest { levels: vec![level("P", from), level("NP", 0)], ..Default::default() }
}

#[test]
fn label_replaces_grade_and_percentage() {
    let mut class = Class::new();
    let total = set_first(&mut class, label("I")).unwrap();
    assert_eq!(gradebook::final_cells(&total), ["", "I"]);
    assert_eq!(student_total(&class).final_level, "");
    class.set_course_state(CourseState::Completed);
    assert_eq!(student_total(&class).final_level, "I");

    class.set_course_state(CourseState::Available);
    assert_eq!(gradebook::final_cells(&set(&mut class, "ines", None, 1).unwrap()), ["50.00", ""]);
}

#[test]
fn own_scheme_gives_pass_or_fail() {
    for (from, expected) in [(5_000, "P"), (5_001, "NP")] {
        let total = set_first(&mut Class::new(), pass_from(from)).unwrap();
        assert_eq!(gradebook::final_cells(&total), ["50.00", expected]);
    }
}

#[test]
fn rejects_invalid_grades() {
    let both = v1::SetFinalGradeRequest { percent: Some(0), ..label("I") };
    for request in [both, label(" "), label("a\nb"), label(&"x".repeat(21)), pass_from(0)] {
        assert_eq!(set_first(&mut Class::new(), request.clone()).unwrap_err(), "INVALID_ARGUMENT", "{request:?}");
    }
}
