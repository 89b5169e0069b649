use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{self, GradingPolicy, OverrideSettings};

use crate::fixture::{Class, HOUR_MS};
use crate::records::grade;
use crate::requests::course::{calendar, home};
use crate::requests::coursework::{assignments, attempts};
use crate::requests::grading::grades;
use crate::requests::messages::{announcements, notifications};
use crate::requests::results::gradebook;
use crate::store::levels;
use crate::store::prelude::*;

/// Returns a class with ada in section A and bob in section B. Missing work gets 0. The assignment `lab` is for A.
fn class() -> (Class, String) {
    let mut class = Class::new();
    class.move_to("ada", "A");
    class.move_to("bob", "B");
    class.advance(1);
    class.set_policy(GradingPolicy { missing_percent: Some(0), ..GradingPolicy::default() }).unwrap();
    let id = class.assignment("lab", 10, |it| it.post_manually = false);
    assign(&mut class, "ines", &["A"]).unwrap();
    class.advance(1);
    (class, id)
}

fn lab(class: &Class, who: &str) -> Result<v1::Assignment, String> {
    let request = v1::GetAssignmentRequest { course: "cs101".into(), assignment: "lab".into() };
    class.world.query(who, |view| assignments::get_assignment(view, &request)).map(|it| it.assignment.unwrap())
}

fn assign(class: &mut Class, who: &str, sections: &[&str]) -> Result<v1::UpdateAssignmentResponse, String> {
    let current = lab(class, "ines").unwrap();
    let sections = sections.iter().map(|&name| name.to_owned()).collect();
    let request = v1::UpdateAssignmentRequest {
        course: "cs101".into(),
        assignment: "lab".into(),
        settings: Some(v1::AssignmentSettings { sections, ..current.settings.unwrap() }),
        revision: current.revision,
        ..v1::UpdateAssignmentRequest::default()
    };
    class.world.run(who, Body::UpdateAssignment(request))
}

fn row(class: &Class, username: &str) -> v1::GradebookRow {
    let request = v1::GetGradebookRequest { course: "cs101".into(), ..Default::default() };
    let rows = class.world.query("ines", |view| gradebook::get_gradebook(view, &request)).unwrap().rows;
    rows.into_iter().find(|row| row.student.as_ref().unwrap().username == username).unwrap()
}

fn has_grade(class: &Class, id: &str, user_id: &str) -> bool {
    grade::grade(&class.world.store, AssignmentId::new(id), UserId::new(user_id)).unwrap().is_some()
}

fn excuse(class: &mut Class, section: &str) -> Result<v1::SetOverrideResponse, String> {
    let request = v1::SetOverrideRequest {
        course: "cs101".into(),
        assignment: "lab".into(),
        section: section.into(),
        settings: Some(OverrideSettings { excused: true, ..OverrideSettings::default() }),
        ..v1::SetOverrideRequest::default()
    };
    class.world.run("ines", Body::SetOverride(request))
}

/// Returns a student's assignments, grades, calendar, home screen, notifications and announcements as one string.
fn lists(class: &Class, who: &str) -> String {
    let course = || "cs101".to_owned();
    let shown = class.world.query(who, |view| {
        let dates = v1::ListDatesRequest { course: course(), cancelled: true, ..Default::default() };
        Ok(format!(
            "{:?}",
            (
                assignments::list_assignments(
                    view,
                    &v1::ListAssignmentsRequest { course: course(), ..Default::default() }
                )?,
                grades::list_my_grades(view, &v1::ListMyGradesRequest { course: course(), ..Default::default() })?,
                calendar::list_dates(view, &dates)?,
                home::get_home(view, &v1::GetHomeRequest {})?,
                notifications::list_notifications(view, &v1::ListNotificationsRequest::default())?,
                announcements::list_announcements(
                    view,
                    &v1::ListAnnouncementsRequest { course: course(), ..Default::default() }
                )?,
            )
        ))
    });
    shown.unwrap()
}

#[test]
fn other_sections_do_not_see_assignment() {
    let (mut class, _) = class();
    assert_eq!(lab(&class, "ada").unwrap().settings.unwrap().sections, ["A"]);
    assert!(lists(&class, "ada").contains("Title of lab"));
    assert_eq!(lab(&class, "bob").unwrap_err(), "NOT_FOUND");
    assert!(!lists(&class, "bob").contains("Title of lab"));
    assert_eq!(class.submit("bob", "lab", "mine", "").unwrap_err(), "NOT_FOUND");
}

#[test]
fn only_assigned_students_are_counted_for_staff() {
    let (class, _) = class();
    assert_eq!(lab(&class, "ines").unwrap().counts.unwrap().students, 1);
    let request = v1::ListSubmissionsRequest { course: "cs101".into(), assignment: "lab".into(), ..Default::default() };
    assert_eq!(
        class.world.query("ines", |view| attempts::list_submissions(view, &request)).unwrap().submissions.len(),
        1
    );
}

#[test]
fn assignment_does_not_affect_grades_in_other_sections() {
    let (mut class, id) = class();
    class.advance(2 * HOUR_MS);
    assert!(has_grade(&class, &id, &class.ada) && !has_grade(&class, &id, &class.bob));
    let (ada, bob) = (row(&class, "ada"), row(&class, "bob"));
    assert_eq!((ada.final_possible, ada.cells[0].missing), (10 * POINT, true));
    assert_eq!((bob.final_possible, bob.cells[0].missing, bob.cells[0].not_assigned), (0, false, true));
}

#[test]
fn changing_assigned_sections_updates_missing_work_scores() {
    let (mut class, id) = class();
    class.advance(2 * HOUR_MS);
    assign(&mut class, "ines", &["B"]).unwrap();
    assert!(!has_grade(&class, &id, &class.ada) && has_grade(&class, &id, &class.bob));
}

#[test]
fn student_who_submitted_keeps_assignment_after_changing_section() {
    let (mut class, _) = class();
    class.submit("ada", "lab", "mine", "").unwrap();
    class.move_to("ada", "B");
    assign(&mut class, "ines", &["B"]).unwrap();
    class.move_to("ada", "A");
    assert!(lab(&class, "ada").is_ok());
    assert_eq!(row(&class, "ada").final_possible, 10 * POINT);
}

#[test]
fn changing_section_before_due_date_changes_assigned_work() {
    let (mut class, _) = class();
    class.move_to("ada", "B");
    class.move_to("bob", "A");
    assert!(lab(&class, "ada").is_err() && lab(&class, "bob").is_ok());
    assert!(lists(&class, "ada").contains("cancelled: true"));
}

/// Changing section after the due date must not change who has the assignment. Otherwise a student who leaves the
/// section would lose their zero for missing work, and one who joins it would get a zero for work that they never saw.
#[test]
fn changing_section_after_due_date_keeps_assigned_work() {
    let (mut class, id) = class();
    class.advance(2 * HOUR_MS);
    class.move_to("ada", "B");
    class.move_to("bob", "A");
    class.advance(1);
    assert!(has_grade(&class, &id, &class.ada) && !has_grade(&class, &id, &class.bob));
    assert!(lab(&class, "ada").is_ok() && lab(&class, "bob").is_err());
}

#[test]
fn extension_lets_student_from_other_section_submit() {
    let (mut class, _) = class();
    class.set_override("lab", "bob", OverrideSettings { extra_attempts: 1, ..OverrideSettings::default() });
    assert!(class.submit("bob", "lab", "mine", "").is_ok());
}

#[test]
fn excusing_a_section_removes_missing_scores() {
    let (mut class, id) = class();
    assign(&mut class, "ines", &[]).unwrap();
    class.advance(2 * HOUR_MS);
    excuse(&mut class, "A").unwrap();
    assert!(!has_grade(&class, &id, &class.ada) && has_grade(&class, &id, &class.bob));
    let ada = row(&class, "ada");
    assert_eq!((ada.final_possible, ada.cells[0].excused, ada.cells[0].not_assigned), (0, true, false));
    assert!(lab(&class, "ada").unwrap().mine.unwrap().excused);
}

#[test]
fn excusing_section_is_refused_at_older_feature_level() {
    let (mut class, _) = class();
    class.world.set_feature_level(levels::AUDIENCES - 1);
    assert_eq!(excuse(&mut class, "A").unwrap_err(), "INVALID_ARGUMENT");
}

#[test]
fn invalid_changes_to_assigned_sections_are_rejected() {
    let (mut class, _) = class();
    assert_eq!(assign(&mut class, "ines", &["C"]).unwrap_err(), "NOT_FOUND");
    assert_eq!(assign(&mut class, "tom", &["B"]).unwrap_err(), "WRONG_ROLE");
    assert!(assign(&mut class, "tom", &["A"]).is_ok());
    class.move_to("ada", "B");
    let request = v1::DeleteSectionRequest { course: "cs101".into(), section: "A".into() };
    let deleted = class.world.run::<v1::DeleteSectionResponse>("ines", Body::DeleteSection(request));
    assert_eq!(deleted.unwrap_err(), "WRONG_STATE");
}

#[test]
fn announcement_reaches_only_its_sections() {
    let (mut class, _) = class();
    let request = v1::CreateAnnouncementRequest {
        course: "cs101".into(),
        title: "New room".into(),
        body: "Room 5".into(),
        sections: vec!["A".into()],
    };
    let created: v1::CreateAnnouncementResponse = class.world.run("tom", Body::CreateAnnouncement(request)).unwrap();
    assert_eq!(created.announcement.unwrap().sections, ["A"]);
    assert!(lists(&class, "ada").contains("New room"));
    assert!(!lists(&class, "bob").contains("New room"));
}
