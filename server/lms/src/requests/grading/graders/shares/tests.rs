use super::*;
use crate::fixture::{Class, RunResult, on, sample};

/// Creates a class with seven students: ada, bob and five more. The staff are tom and ines.
fn class() -> Class {
    let mut class = Class::with_hw1();
    for at in 1..=5 {
        class.add_student(&format!("s{at}"));
    }
    class
}

fn request(graders: &[&str]) -> v1::AssignGradersRequest {
    v1::AssignGradersRequest { graders: graders.iter().map(ToString::to_string).collect(), ..on("hw1") }
}

/// Assigns graders. Returns the number of students whose grader changed, and each grader's student count.
fn assign(class: &mut Class, who: &str, request: v1::AssignGradersRequest) -> RunResult<(u32, Vec<(String, u32)>)> {
    let answer = class.send(who, request)?;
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
    class.add_student("late");
    assert_eq!(assign(&mut class, "ines", request(&["tom", "ines"])).unwrap(), (1, counts(4, 4)));
    // Reassign one student, then assign all students to one grader, then unassign them all.
    let ada = v1::AssignGradersRequest { users: vec!["ada".into()], ..request(&["ines"]) };
    assert_eq!(assign(&mut class, "ines", ada).unwrap(), (1, counts(3, 5)));
    let anew = v1::AssignGradersRequest { anew: true, ..request(&["tom"]) };
    assert_eq!(assign(&mut class, "ines", anew).unwrap(), (5, vec![("tom".into(), 8)]));
    let none = v1::AssignGradersRequest { anew: true, ..request(&[]) };
    assert_eq!(assign(&mut class, "ines", none).unwrap(), (8, Vec::new()));
}

#[test]
fn students_who_completed_the_course_get_a_grader() {
    let mut class = class();
    class.by("ines").set_enrollment_state("ada", v1::EnrollmentState::Completed).unwrap();
    assert_eq!(assign(&mut class, "ines", request(&["tom"])).unwrap(), (7, vec![("tom".into(), 7)]));
}

#[test]
fn students_of_former_grader_become_unassigned() {
    let mut class = class();
    assign(&mut class, "ines", request(&["tom", "ines"])).unwrap();
    class.by("ines").set_enrollment_state("tom", v1::EnrollmentState::Inactive).unwrap();
    let progress = class.ask("ines", &v1::GetGradingProgressRequest { ..on("hw1") }).unwrap();
    assert_eq!((progress.unassigned, progress.graders[0].students), (4, 3));
    let listed = class.view_of("ines").submissions("hw1").unwrap();
    assert_eq!(listed.iter().filter(|row| row.graded_by.is_some()).count(), 3);
    assert_eq!(assign(&mut class, "ines", request(&["ines"])).unwrap(), (4, vec![("ines".into(), 7)]));
}

/// Students outside the named section are distributed among the other graders.
#[test]
fn assigns_grader_by_section() {
    let mut class = class();
    let enroll = v1::EnrollRequest { section: "B".into(), ..sample::student("eve") };
    class.send("ines", enroll).unwrap();
    let section = v1::SectionGrader { section: "B".into(), grader: "tom".into() };
    let by_section = v1::AssignGradersRequest { sections: vec![section], ..request(&["ines"]) };
    assert_eq!(assign(&mut class, "ines", by_section).unwrap(), (8, counts(1, 7)));
}

#[test]
fn anonymous_grading_shuffles_students() {
    let mut class = class();
    for at in 6..=40 {
        class.add_student(&format!("s{at}"));
    }
    class.assignment("blind", 10, |settings| settings.anonymous_grading = true);
    let graders_alternate = |class: &mut Class, slug: &str| {
        assign(class, "ines", v1::AssignGradersRequest { assignment: slug.into(), ..request(&["tom", "ines"]) })
            .unwrap();
        let graders: Vec<_> = load(&class.world.store, &class.assignment_record(slug)).unwrap().into_values().collect();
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
    class.submission("hw1", "ada", 1, false);
    class.submission("hw1", "bob", 1, false);
    assign(&mut class, "ines", request(&["tom"])).unwrap();
    for (user, attempt, score) in [("ada", 1, 7), ("s1", 0, 4)] {
        class.by("ines").grade_attempt("hw1", user, attempt, score).unwrap();
    }
    let request = v1::GetGradingProgressRequest { ..on("hw1") };
    let progress = class.ask("tom", &request).unwrap();
    let (ines, tom) = (&progress.graders[0], &progress.graders[1]);
    assert_eq!((ines.students, ines.given, ines.mean), (0, 2, Some(55_000)));
    assert_eq!((tom.students, tom.graded, tom.waiting, tom.given, tom.mean), (7, 2, 1, 0, None));
    assert_eq!(class.ask("ada", &request).unwrap_err(), "WRONG_ROLE");
}

/// Returns a user's unread grading notifications, as pairs of assignment slug and student count.
fn unread_notifications(class: &Class, who: &str) -> Vec<(String, u32)> {
    let response = class.view_of(who).unread_notifications().unwrap();
    let grading = response.into_iter().filter(|it| it.kind() == v1::NotificationKind::Grading);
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
    let is_for_tom = |event: &crate::Event| event.audience == Audience::User(class.world.user_id("tom").into());
    assert!(class.world.events.iter().any(is_for_tom), "tom receives an event");
    let home = class.view_of("tom").home().unwrap();
    assert_eq!(home.courses[0].unread_notifications, 1);
    class.send("tom", v1::MarkReadRequest { everything: true, ..Default::default() }).unwrap();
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
