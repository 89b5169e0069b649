use lectern_proto::POINT;
use lectern_proto::internal::v1::GradeRecord;
use lectern_proto::v1::{self, SubmissionType};

use super::*;
use crate::fixture::{Class, cs101, on};
use crate::records::submission;
use crate::rules::preview;

/// Runs a handler that checks nothing and grades bob, under the rules of `body`.
fn grade_bob(class: &Class, who: &str, body: &Body, assignment_id: &str) -> bool {
    let handle = |tx: &mut Tx<'_, '_>| {
        tx.put(tables::Grades, (AssignmentId::new(assignment_id), UserId::new(&class.bob)), &GradeRecord::default());
        Ok(())
    };
    class.world.query(who, |view| preview::run(view, |tx| Permit::enforce(tx, body, handle))).is_ok()
}

#[test]
fn careless_handler_is_held_to_the_contract() {
    let mut class = Class::with_sections();
    let id = class.assignment("hw", 10, |_| {});
    for (body, allowed) in [
        (Body::SetGrade(v1::SetGradeRequest { ..cs101() }), &["ines", "root"][..]),
        (Body::SetGrade(v1::SetGradeRequest { course: "hist1".into(), ..Default::default() }), &[]),
        (Body::Submit(v1::SubmitRequest { ..cs101() }), &["bob"]),
        (Body::CreateModule(v1::CreateModuleRequest { ..cs101() }), &[]),
    ] {
        let callers = ["ada", "bob", "eve", "tom", "ines", "root"].into_iter();
        assert_eq!(callers.filter(|who| grade_bob(&class, who, &body, &id)).collect::<Vec<_>>(), allowed, "{body:?}");
    }
}

#[test]
fn limited_ta_changes_only_assignments_of_own_sections() {
    let mut class = Class::with_sections();
    for (slug, sections, is_own) in
        [("all", &[][..], false), ("b", &["B"], false), ("ab", &["A", "B"], false), ("a", &["A"], true)]
    {
        class.create_work("ines", slug, |it| it.sections = sections.iter().map(|&name| name.into()).collect()).unwrap();
        assert_eq!(class.edit_work("tom", slug, |it| it.points_possible = POINT).is_ok(), is_own, "{slug}");
        assert_eq!(class.delete_work("tom", slug).is_ok(), is_own, "{slug}");
    }
    assert_eq!(class.create_work("tom", "extra", |_| {}).unwrap_err(), "WRONG_ROLE");
}

#[test]
fn only_meetings_of_the_guest_admit_guests() {
    let mut class = Class::with_sections();
    class.create_work("ines", "exam", |_| {}).unwrap();
    for (slug, sections) in [("lab", vec![]), ("lab-a", vec!["A".to_owned()])] {
        let types = vec![SubmissionType::None.into()];
        class.create_work("ines", slug, |it| (it.submission_types, it.sections) = (types, sections)).unwrap();
    }
    for (slug, points, refused) in [("exam", 100, true), ("lab-a", 100, true), ("lab", 200, true), ("lab", 100, false)]
    {
        let score = Some(points * POINT);
        let code = class.send("tom", v1::OpenRoomCodeRequest { score, ..on(slug) }).unwrap().code.unwrap().code;
        let check_in = v1::CheckInRequest { course: String::new(), code };
        assert_eq!(class.send("bob", check_in).is_err(), refused, "{slug}");
        let mark = v1::MarkAttendanceRequest {
            users: vec!["bob".into()],
            presence: v1::Presence::Present.into(),
            score,
            ..on(slug)
        };
        assert_eq!(class.send("tom", mark).is_err(), refused, "{slug}");
    }
}

#[test]
fn hidden_score_shows_neither_an_assignment_nor_a_retake() {
    let mut class = Class::with_sections();
    class.set_allowance("retakes", 1).unwrap();
    class.create_work("ines", "exam-b", |it| (it.sections, it.post_manually) = (vec!["B".into()], true)).unwrap();
    let retake = Some(v1::Retake { allowance: "retakes".into(), units: 1 });
    class.create_work("ines", "resit", |it| (it.retake, it.post_manually) = (retake, true)).unwrap();
    let read = |class: &Class| class.view_of("ada").my_grades().unwrap();
    let before = read(&class);
    class.give_points("exam-b", "ada", 50);
    class.give_points("resit", "ada", 50);
    assert_eq!(read(&class), before);
}

#[test]
fn anonymous_work_withholds_balances_from_tas() {
    let mut class = Class::with_sections();
    class.set_policy(v1::GradingPolicy { late_days: 2, ..Default::default() }).unwrap();
    class.assignment("essay", 10, |it| it.anonymous_grading = true);
    let request = v1::ListAllowancesRequest { user: "ada".into(), ..cs101() };
    for (who, expected) in [("tom", (true, 0)), ("ines", (false, 1))] {
        let list = class.ask(who, &request).unwrap();
        assert_eq!((list.withheld, list.students[0].allowances.len()), expected);
    }
}

#[test]
fn teammate_does_not_read_the_reason() {
    let mut class = Class::with_team_work("hw");
    let request = v1::SubmitForStudentRequest {
        user: "bob".into(),
        text: "our words".into(),
        reason: "in hospital".into(),
        ..on("hw")
    };
    class.send("ines", request).unwrap();
    let store = &class.world.store;
    let hw = class.assignment_record("hw");
    let read = |user_id: &String| {
        team::with_text(store, submission::latest(store, hw.id(), UserId::new(user_id)).unwrap().unwrap())
    };
    assert_eq!([&class.ada, &class.bob].map(|it| read(it).unwrap().by_staff.unwrap().reason), ["", "in hospital"]);
}

#[test]
fn removed_student_sees_no_later_work() {
    let mut class = Class::with_sections();
    class.create_work("ines", "hw1", |_| {}).unwrap();
    class.give_points("hw1", "ada", 80);
    class.by("ines").set_enrollment_state("ada", v1::EnrollmentState::Deleted).unwrap();
    class.advance(1);
    class.create_work("ines", "hw2", |_| {}).unwrap();
    let list = class.view_of("ada").my_grades().unwrap();
    assert_eq!((list.grades.len(), list.total.unwrap().r#final), (1, Some(8_000)));
}
