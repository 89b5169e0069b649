use super::*;
use crate::fixture::{Class, RunResult, cs101};

fn invite(class: &mut Class, user: &str) {
    let request =
        v1::EnrollRequest { user: user.into(), r#type: EnrollmentType::Student.into(), invite: true, ..cs101() };
    class.send("ines", request).unwrap();
}

fn answer(class: &mut Class, who: &str, accept: bool) -> RunResult<EnrollmentState> {
    Ok(class.send(who, v1::AnswerInvitationRequest { accept, ..cs101() })?.state())
}

/// Returns two lists: the courses that a user can open, and the courses that the user can't open. The second list
/// includes the enrolment state for each course.
fn courses(class: &Class, who: &str) -> (Vec<String>, Vec<(String, EnrollmentState)>) {
    let home = class.view_of(who).home().unwrap();
    let open = home.courses.into_iter().map(|course| course.slug).collect();
    (open, home.closed.iter().map(|course| (course.slug.clone(), course.state())).collect())
}

#[test]
fn invitee_can_accept_or_decline() {
    let mut class = Class::new();
    assert_eq!(answer(&mut class, "eve", true).unwrap_err(), "NOT_FOUND");
    invite(&mut class, "eve");
    assert_eq!(courses(&class, "eve"), (vec!["hist1".into()], vec![("cs101".into(), EnrollmentState::Invited)]));
    assert_eq!(answer(&mut class, "ada", true).unwrap_err(), "NOT_FOUND", "ada is already enrolled");
    assert_eq!(answer(&mut class, "eve", false).unwrap(), EnrollmentState::Deleted);
    assert_eq!(courses(&class, "eve").1, []);
    assert_eq!(answer(&mut class, "eve", true).unwrap_err(), "NOT_FOUND");
    invite(&mut class, "eve");
    assert_eq!(answer(&mut class, "eve", true).unwrap(), EnrollmentState::Active);
    assert_eq!(courses(&class, "eve").0.len(), 2);
}

#[test]
fn invitation_is_hidden_until_course_is_published() {
    let mut class = Class::new();
    invite(&mut class, "eve");
    class.set_course_state(CourseState::Unpublished);
    assert_eq!(courses(&class, "eve").1, []);
    assert_eq!(answer(&mut class, "eve", true).unwrap_err(), "NOT_FOUND");
    class.set_course_state(CourseState::Completed);
    assert_eq!(answer(&mut class, "eve", true).unwrap_err(), "WRONG_STATE");
}

#[test]
fn course_is_listed_as_closed_for_inactive_member() {
    let mut class = Class::new();
    class.by("ines").set_enrollment_state("ada", EnrollmentState::Inactive).unwrap();
    assert_eq!(courses(&class, "ada"), (vec![], vec![("cs101".into(), EnrollmentState::Inactive)]));
    assert_eq!(answer(&mut class, "ada", true).unwrap_err(), "NOT_FOUND");
}
