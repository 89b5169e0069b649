use lectern_proto::internal::v1::command::Body;
use lectern_proto::{POINT, v1::CourseState};

use crate::fixture::Class;
use crate::requests::grades;

use super::*;

type RunResult<R> = std::result::Result<R, String>;

fn set(class: &mut Class, who: &str, percent: Option<i64>, base_revision: u64) -> RunResult<v1::CourseTotal> {
    let request = v1::SetFinalGradeRequest {
        course: "cs101".into(),
        user: "ada".into(),
        percent,
        base_revision,
        reason: "oral exam".into(),
    };
    let response: RunResult<v1::SetFinalGradeResponse> = class.world.run(who, Body::SetFinalGrade(request));
    response.map(|response| response.total.unwrap())
}

fn student_total(class: &Class) -> v1::CourseTotal {
    let request = v1::ListMyGradesRequest { course: "cs101".into(), ..v1::ListMyGradesRequest::default() };
    class.world.query("ada", |view| grades::list_my_grades(view, &request)).unwrap().total.unwrap()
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
    let grade = v1::SetGradeRequest {
        course: "cs101".into(),
        assignment: "hw1".into(),
        user: "ada".into(),
        score: 5 * POINT,
        ..v1::SetGradeRequest::default()
    };
    class.world.run::<v1::SetGradeResponse>("tom", Body::SetGrade(grade)).unwrap();
    set(&mut class, "ines", Some(9_000), 0).unwrap();
    let for_staff = |event: &crate::Event| matches!(event.audience, Audience::Staff | Audience::StaffOf(_));
    assert!(class.world.events.iter().all(for_staff), "no event tells of it");
    assert_eq!((student_total(&class).r#override, student_total(&class).r#final), (None, Some(5_000)));
    class.set_course_state(CourseState::Completed);
    assert_eq!((student_total(&class).r#override, student_total(&class).override_revision), (Some(9_000), 0));
}

#[test]
fn course_with_override_cannot_be_deleted() {
    let mut class = Class::new();
    set(&mut class, "ines", Some(9_000), 0).unwrap();
    let state = Some(CourseState::Deleted.into());
    let delete = v1::UpdateCourseRequest { course: "cs101".into(), state, ..v1::UpdateCourseRequest::default() };
    let try_delete = |class: &mut Class| {
        class.world.run::<v1::UpdateCourseResponse>("root", Body::UpdateCourse(delete.clone())).map(drop)
    };
    assert_eq!(try_delete(&mut class).unwrap_err(), "WRONG_STATE");
    set(&mut class, "ines", None, 1).unwrap();
    assert_eq!(try_delete(&mut class), Ok(()));
}
