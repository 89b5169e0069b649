use super::*;
use crate::access::watch;
use crate::fixture::{Class, on};
use crate::records::anonymous;
use lectern_proto::v1::{self, AccountRights};

/// Returns a class with Ada in section A and Bob in section B. The TA, Tom, can only see section A.
fn class() -> Class {
    let mut class = Class::new();
    class.assignment("hw1", 10, |settings| settings.anonymous_grading = true);
    class.split_into_sections();
    class
}

/// Opens a thread like the `similar case` command does, and returns the thread's number.
fn open(class: &mut Class, author: &str, students: &str) -> u64 {
    let request = v1::CreateThreadRequest {
        title: format!("Similar passages: {students}"),
        body: "The same typo.".into(),
        visibility: ThreadVisibility::Private.into(),
        ..on("hw1")
    };
    class.send(author, request).unwrap().thread.unwrap().number
}

/// Returns true if a user can read the thread. Checks that the thread list agrees.
fn reads(class: &Class, user: &str, number: u64) -> bool {
    let is_shown = class.view_of(user).thread(number).is_ok();
    let listed = class.view_of(user).threads().unwrap();
    assert_eq!(listed.iter().any(|thread| thread.number == number), is_shown);
    is_shown
}

#[test]
fn reading_a_case_requires_access_to_both_students() {
    let mut class = class();
    for students in ["ada and bob", "bob and ada", "ada and nobody"] {
        let case = open(&mut class, "ines", students);
        let readers = ["ines", "root", "tom", "ada", "bob"].map(|user| reads(&class, user, case));
        assert_eq!(readers, [true, true, false, false, false], "{students}");
        assert_eq!(class.by("tom").reply(case, "I agree.").unwrap_err(), "NOT_FOUND");
    }
}

#[test]
fn case_leaves_no_trace_for_staff_without_access() {
    let mut class = class();
    open(&mut class, "ines", "ada and bob");
    let event = class.world.events.iter().find(|event| event.kind == v1::EventKind::Thread).unwrap().clone();
    let traces = |class: &Class| {
        let home = class.view_of("tom").home().unwrap();
        let listed = class.view_of("tom").notifications().unwrap();
        [
            home.courses[0].open_threads > 0,
            home.unread.iter().any(|item| item.thread_number > 0),
            listed.iter().any(|item| item.thread_number > 0),
            watch::may_see(&class.world.store, UserId::new(&class.world.user_id("tom")), false, &event).unwrap(),
        ]
    };
    assert_eq!(traces(&class), [false; 4]);
    class.move_to("bob", "A");
    assert_eq!(traces(&class), [true; 4]);
}

/// Even the case's author loses access when a student moves out of the author's sections.
#[test]
fn access_depends_on_current_sections() {
    let mut class = class();
    class.move_to("bob", "A");
    let case = open(&mut class, "tom", "ada and bob");
    assert!(reads(&class, "tom", case));
    class.move_to("bob", "B");
    assert!(!reads(&class, "tom", case));
    class.limit_to("tom", &["A", "B"]);
    assert!(reads(&class, "tom", case));
}

#[test]
fn case_title_can_name_students_by_anonymous_number() {
    let mut class = class();
    let assignment = lookup::assignment(&class.world.store, class.course_id(), "hw1").unwrap().unwrap();
    let [ada, bob] = ["ada", "bob"].map(|user| {
        class.submit(user, "hw1", "my work", "").unwrap();
        let number = anonymous::number(&class.world.store, assignment.id(), UserId::new(&class.world.user_id(user)));
        anonymous::by_number(number.unwrap()).username
    });
    let case = open(&mut class, "ines", &format!("{ada} and {bob}"));
    assert!(!reads(&class, "tom", case));
    class.move_to("bob", "A");
    assert!(reads(&class, "tom", case));
}

#[test]
fn cross_course_case_requires_access_to_both_courses() {
    let mut class = class();
    let case = open(&mut class, "root", "ada and student-1 (hist1/hw1)");
    assert!(!reads(&class, "tom", case));
    let (course_id, tom) = (class.other_course_id.clone(), class.world.user_id("tom"));
    class.world.enroll(&course_id, &tom, EnrollmentType::Ta);
    assert!(reads(&class, "tom", case));

    let case = open(&mut class, "ines", "ada and student-1 (deleted/hw1)");
    assert_eq!(["ines", "tom"].map(|user| reads(&class, user, case)), [true, false]);
}

#[test]
fn reused_username_does_not_grant_access() {
    let mut class = class();
    let case = open(&mut class, "ines", "ada and carl");
    class.world.now_ms += 1;
    let (course_id, carl) = (class.course_id.clone(), class.world.person("carl", AccountRights::default()));
    class.world.enroll(&course_id, &carl, EnrollmentType::Student);
    class.move_to("carl", "A");
    assert!(!reads(&class, "tom", case));
}

#[test]
fn thread_opened_by_student_is_not_a_case() {
    let mut class = class();
    let thread = open(&mut class, "ada", "ada and bob");
    assert_eq!(["ada", "tom", "bob"].map(|user| reads(&class, user, thread)), [true, true, false]);
}

#[test]
fn data_export_omits_case_after_author_loses_access() {
    let mut class = class();
    class.move_to("bob", "A");
    open(&mut class, "tom", "ada and bob");
    let request = v1::ListOwnRecordsRequest { page_token: crate::to_hex(&class.course_id) };
    let exported = |class: &Class| {
        let text = format!("{:?}", class.ask("tom", &request).unwrap());
        ["ada and bob", "The same typo."].map(|part| text.contains(part))
    };
    assert_eq!(exported(&class), [true; 2]);
    class.move_to("bob", "B");
    assert_eq!(exported(&class), [false; 2]);
}
