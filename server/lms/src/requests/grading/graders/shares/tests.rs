use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::EnrollmentType;

use super::*;
use crate::fixture::Class;
use crate::requests::coursework::attempts;
use crate::requests::grading::graders::get_grading_progress;

type RunResult<T> = std::result::Result<T, String>;

/// Creates a class with seven students: ada, bob and five more. The staff are tom and ines.
fn class() -> Class {
    let mut class = Class::new();
    class.assignment("hw1", 10, |_| {});
    for at in 1..=5 {
        let user_id = class.world.person(&format!("s{at}"), v1::AccountRights::default());
        class.world.enroll(&class.course_id.clone(), &user_id, EnrollmentType::Student);
    }
    class
}

fn request(graders: &[&str]) -> v1::AssignGradersRequest {
    v1::AssignGradersRequest {
        course: "cs101".into(),
        assignment: "hw1".into(),
        graders: graders.iter().map(ToString::to_string).collect(),
        ..v1::AssignGradersRequest::default()
    }
}

/// Assigns graders. Returns the number of students whose grader changed, and each grader's student count.
fn assign(class: &mut Class, who: &str, request: v1::AssignGradersRequest) -> RunResult<(u32, Vec<(String, u32)>)> {
    let answer: v1::AssignGradersResponse = class.world.run(who, Body::AssignGraders(request))?;
    let count = |it: v1::GraderProgress| (it.grader.unwrap().username, it.students);
    Ok((answer.changed, answer.progress.unwrap().graders.into_iter().map(count).collect()))
}

fn counts(tom: u32, ines: u32) -> Vec<(String, u32)> {
    vec![("ines".into(), ines), ("tom".into(), tom)]
}

/// A student who enrols later goes to the grader with the fewest students.
#[test]
fn students_are_distributed_evenly() {
    let mut class = class();
    assert_eq!(assign(&mut class, "ines", request(&["tom", "ines"])).unwrap(), (7, counts(4, 3)));
    let user_id = class.world.person("late", v1::AccountRights::default());
    class.world.enroll(&class.course_id.clone(), &user_id, EnrollmentType::Student);
    assert_eq!(assign(&mut class, "ines", request(&["tom", "ines"])).unwrap(), (1, counts(4, 4)));
    // Reassign one student, then assign all students to one grader, then unassign them all.
    let ada = v1::AssignGradersRequest { users: vec!["ada".into()], ..request(&["ines"]) };
    assert_eq!(assign(&mut class, "ines", ada).unwrap(), (1, counts(3, 5)));
    let anew = v1::AssignGradersRequest { anew: true, ..request(&["tom"]) };
    assert_eq!(assign(&mut class, "ines", anew).unwrap(), (5, vec![("tom".into(), 8)]));
    let none = v1::AssignGradersRequest { anew: true, ..request(&[]) };
    assert_eq!(assign(&mut class, "ines", none).unwrap(), (8, Vec::new()));
}

fn set_state(class: &mut Class, who: &str, state: v1::EnrollmentState) {
    let (course, user, state) = ("cs101".into(), who.into(), Some(state.into()));
    let update = v1::UpdateEnrollmentRequest { course, user, state, ..Default::default() };
    class.world.run::<v1::UpdateEnrollmentResponse>("ines", Body::UpdateEnrollment(update)).unwrap();
}

#[test]
fn students_who_completed_the_course_get_a_grader() {
    let mut class = class();
    set_state(&mut class, "ada", v1::EnrollmentState::Completed);
    assert_eq!(assign(&mut class, "ines", request(&["tom"])).unwrap(), (7, vec![("tom".into(), 7)]));
}

#[test]
fn students_of_former_grader_become_unassigned() {
    let mut class = class();
    assign(&mut class, "ines", request(&["tom", "ines"])).unwrap();
    set_state(&mut class, "tom", v1::EnrollmentState::Inactive);
    let progress_request = v1::GetGradingProgressRequest { course: "cs101".into(), assignment: "hw1".into() };
    let progress = class.world.query("ines", |view| get_grading_progress(view, &progress_request)).unwrap();
    assert_eq!((progress.unassigned, progress.graders[0].students), (4, 3));
    let list_request =
        v1::ListSubmissionsRequest { course: "cs101".into(), assignment: "hw1".into(), ..Default::default() };
    let listed = class.world.query("ines", |view| attempts::list_submissions(view, &list_request)).unwrap().submissions;
    assert_eq!(listed.iter().filter(|row| row.graded_by.is_some()).count(), 3);
    assert_eq!(assign(&mut class, "ines", request(&["ines"])).unwrap(), (4, vec![("ines".into(), 7)]));
}

/// Students outside the named section are distributed among the other graders.
#[test]
fn assigns_grader_by_section() {
    let mut class = class();
    let enroll = v1::EnrollRequest {
        course: "cs101".into(),
        user: "eve".into(),
        r#type: EnrollmentType::Student.into(),
        section: "B".into(),
        ..Default::default()
    };
    class.world.run::<v1::EnrollResponse>("ines", Body::Enroll(enroll)).unwrap();
    let section = v1::SectionGrader { section: "B".into(), grader: "tom".into() };
    let by_section = v1::AssignGradersRequest { sections: vec![section], ..request(&["ines"]) };
    assert_eq!(assign(&mut class, "ines", by_section).unwrap(), (8, counts(1, 7)));
}

#[test]
fn anonymous_grading_shuffles_students() {
    let mut class = class();
    for at in 6..=40 {
        let user_id = class.world.person(&format!("s{at}"), v1::AccountRights::default());
        class.world.enroll(&class.course_id.clone(), &user_id, EnrollmentType::Student);
    }
    class.assignment("blind", 10, |settings| settings.anonymous_grading = true);
    let graders_alternate = |class: &mut Class, slug: &str| {
        assign(class, "ines", v1::AssignGradersRequest { assignment: slug.into(), ..request(&["tom", "ines"]) })
            .unwrap();
        let assignment = lookup::assignment(&class.world.store, class.course_id(), slug).unwrap().unwrap();
        let graders: Vec<_> = load(&class.world.store, &assignment).unwrap().into_values().collect();
        graders.windows(2).all(|two| two[0] != two[1])
    };
    assert!(graders_alternate(&mut class, "hw1"));
    assert!(!graders_alternate(&mut class, "blind"));
}

#[test]
fn only_instructors_assign_staff_as_graders() {
    let mut class = class();
    assert_eq!(assign(&mut class, "tom", request(&["tom"])).unwrap_err(), "WRONG_ROLE");
    assert_eq!(assign(&mut class, "ines", request(&["ada"])).unwrap_err(), "NOT_FOUND");
    assert_eq!(assign(&mut class, "ines", request(&[])).unwrap_err(), "INVALID_ARGUMENT");
}

#[test]
fn progress_includes_graded_and_waiting_work() {
    let mut class = class();
    let hw1 = lookup::assignment(&class.world.store, class.course_id(), "hw1").unwrap().unwrap().assignment_id;
    let (ada, bob) = (class.ada.clone(), class.bob.clone());
    class.submission(&hw1, &ada, 1, false);
    class.submission(&hw1, &bob, 1, false);
    assign(&mut class, "ines", request(&["tom"])).unwrap();
    for (user, attempt, score) in [("ada", 1, 7), ("s1", 0, 4)] {
        let grade = v1::SetGradeRequest {
            course: "cs101".into(),
            assignment: "hw1".into(),
            user: user.into(),
            score: score * POINT,
            attempt,
            ..v1::SetGradeRequest::default()
        };
        class.world.run::<v1::SetGradeResponse>("ines", Body::SetGrade(grade)).unwrap();
    }
    let request = v1::GetGradingProgressRequest { course: "cs101".into(), assignment: "hw1".into() };
    let progress = class.world.query("tom", |view| get_grading_progress(view, &request)).unwrap();
    let (ines, tom) = (&progress.graders[0], &progress.graders[1]);
    assert_eq!((ines.students, ines.given, ines.mean), (0, 2, Some(55_000)));
    assert_eq!((tom.students, tom.graded, tom.waiting, tom.given, tom.mean), (7, 2, 1, 0, None));
    assert_eq!(class.world.query("ada", |view| get_grading_progress(view, &request)).unwrap_err(), "WRONG_ROLE");
}

/// Returns a user's unread grading notifications, as pairs of assignment slug and student count.
fn unread_notifications(class: &Class, who: &str) -> Vec<(String, u32)> {
    let request = v1::ListNotificationsRequest { unread_only: true, ..v1::ListNotificationsRequest::default() };
    let response = class
        .world
        .query(who, |view| crate::requests::messages::notifications::list_notifications(view, &request))
        .unwrap();
    let grading = response.notifications.into_iter().filter(|it| it.kind() == v1::NotificationKind::Grading);
    grading.map(|it| (it.assignment_slug, it.count)).collect()
}

/// Graders who assign students to themselves are not notified.
#[test]
fn grader_is_notified_of_new_students() {
    let mut class = class();
    assign(&mut class, "ines", request(&["tom", "ines"])).unwrap();
    let four = [("hw1".to_owned(), 4)];
    assert_eq!(unread_notifications(&class, "tom"), four);
    assert_eq!(unread_notifications(&class, "ines"), []);
    let is_for_tom = |event: &crate::Event| event.audience == Audience::User(id_of(&class, "tom"));
    assert!(class.world.events.iter().any(is_for_tom), "tom receives an event");
    let home =
        class.world.query("tom", |view| crate::requests::course::home::get_home(view, &v1::GetHomeRequest {})).unwrap();
    assert_eq!(home.courses[0].unread_notifications, 1);
    let everything = v1::MarkReadRequest { everything: true, ..v1::MarkReadRequest::default() };
    class.world.run::<v1::MarkReadResponse>("tom", Body::MarkRead(everything)).unwrap();
    class.world.now_ms += 1;
    let mut ada = v1::AssignGradersRequest { users: vec!["ada".into()], ..request(&["ines"]) };
    assign(&mut class, "ines", ada.clone()).unwrap();
    assert_eq!(unread_notifications(&class, "tom"), [], "losing students causes no notification");
    ada.graders = vec!["tom".into()];
    assign(&mut class, "ines", ada).unwrap();
    assert_eq!(unread_notifications(&class, "tom"), four);
    let none = v1::AssignGradersRequest { anew: true, ..request(&[]) };
    assign(&mut class, "ines", none).unwrap();
    assert_eq!(unread_notifications(&class, "tom"), [], "unassigning removes the notification");
}

fn id_of(class: &Class, who: &str) -> String {
    class.world.query(who, |view| Ok(view.actor.user_id().to_owned())).unwrap().into()
}
