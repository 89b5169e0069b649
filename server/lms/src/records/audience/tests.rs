use lectern_proto::POINT;
use lectern_proto::v1::{self, GradingPolicy, OverrideSettings};

use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on};
use crate::requests::course::{calendar, home};
use crate::requests::coursework::assignments;
use crate::requests::grading::grades;
use crate::requests::messages::{announcements, notifications};

/// Returns a class with ada in section A and bob in section B. Missing work gets 0. The assignment `lab` is for A.
fn class() -> Class {
    let mut class = Class::new();
    class.move_to("ada", "A");
    class.move_to("bob", "B");
    class.advance(1);
    class.set_policy(GradingPolicy { missing_percent: Some(0), ..GradingPolicy::default() }).unwrap();
    class.assignment("lab", 10, |it| it.post_manually = false);
    assign(&mut class, "ines", &["A"]).unwrap();
    class.advance(1);
    class
}

fn assign(class: &mut Class, who: &str, sections: &[&str]) -> RunResult<v1::UpdateAssignmentResponse> {
    let sections = sections.iter().map(|&name| name.to_owned()).collect();
    class.by(who).update_assignment("lab", |settings| settings.sections = sections)
}

fn has_grade(class: &Class, user: &str) -> bool {
    class.stored_grade("lab", user).is_some()
}

fn excuse(class: &mut Class, section: &str) -> RunResult<v1::SetOverrideResponse> {
    let request = v1::SetOverrideRequest {
        section: section.into(),
        settings: Some(OverrideSettings { excused: true, ..OverrideSettings::default() }),
        ..on("lab")
    };
    class.send("ines", request)
}

/// Returns a student's assignments, grades, calendar, home screen, notifications and announcements as one string.
fn lists(class: &Class, who: &str) -> String {
    let shown = class.world.query(who, |view| {
        let dates = v1::ListDatesRequest { cancelled: true, ..cs101() };
        Ok(format!(
            "{:?}",
            (
                assignments::list_assignments(view, &v1::ListAssignmentsRequest { ..cs101() })?,
                grades::list_my_grades(view, &v1::ListMyGradesRequest { ..cs101() })?,
                calendar::list_dates(view, &dates)?,
                home::get_home(view, &v1::GetHomeRequest {})?,
                notifications::list_notifications(view, &v1::ListNotificationsRequest::default())?,
                announcements::list_announcements(view, &v1::ListAnnouncementsRequest { ..cs101() })?,
            )
        ))
    });
    shown.unwrap()
}

#[test]
fn other_sections_do_not_see_assignment() {
    let mut class = class();
    assert_eq!(class.view_of("ada").assignment("lab").unwrap().settings.unwrap().sections, ["A"]);
    assert!(lists(&class, "ada").contains("Title of lab"));
    assert_eq!(class.view_of("bob").assignment("lab").unwrap_err(), "NOT_FOUND");
    assert!(!lists(&class, "bob").contains("Title of lab"));
    assert_eq!(class.submit("bob", "lab", "mine", "").unwrap_err(), "NOT_FOUND");
}

#[test]
fn only_assigned_students_are_counted_for_staff() {
    let class = class();
    assert_eq!(class.view_of("ines").assignment("lab").unwrap().counts.unwrap().students, 1);
    assert_eq!(class.view_of("ines").submissions("lab").unwrap().len(), 1);
}

#[test]
fn assignment_does_not_affect_grades_in_other_sections() {
    let mut class = class();
    class.advance(2 * HOUR_MS);
    assert!(has_grade(&class, "ada") && !has_grade(&class, "bob"));
    let (ada, bob) = (class.view_of("ines").gradebook_row("ada"), class.view_of("ines").gradebook_row("bob"));
    assert_eq!((ada.final_possible, ada.cells[0].missing), (10 * POINT, true));
    assert_eq!((bob.final_possible, bob.cells[0].missing, bob.cells[0].not_assigned), (0, false, true));
}

#[test]
fn changing_assigned_sections_updates_missing_work_scores() {
    let mut class = class();
    class.advance(2 * HOUR_MS);
    assign(&mut class, "ines", &["B"]).unwrap();
    assert!(!has_grade(&class, "ada") && has_grade(&class, "bob"));
}

#[test]
fn student_who_submitted_keeps_assignment_after_changing_section() {
    let mut class = class();
    class.submit("ada", "lab", "mine", "").unwrap();
    class.move_to("ada", "B");
    assign(&mut class, "ines", &["B"]).unwrap();
    class.move_to("ada", "A");
    assert!(class.view_of("ada").assignment("lab").is_ok());
    assert_eq!(class.view_of("ines").gradebook_row("ada").final_possible, 10 * POINT);
}

#[test]
fn changing_section_before_due_date_changes_assigned_work() {
    let mut class = class();
    class.move_to("ada", "B");
    class.move_to("bob", "A");
    assert!(class.view_of("ada").assignment("lab").is_err() && class.view_of("bob").assignment("lab").is_ok());
    assert!(lists(&class, "ada").contains("cancelled: true"));
}

/// Changing section after the due date must not change who has the assignment. Otherwise a student who leaves the
/// section would lose their zero for missing work, and one who joins it would get a zero for work that they never saw.
#[test]
fn changing_section_after_due_date_keeps_assigned_work() {
    let mut class = class();
    class.advance(2 * HOUR_MS);
    class.move_to("ada", "B");
    class.move_to("bob", "A");
    class.advance(1);
    assert!(has_grade(&class, "ada") && !has_grade(&class, "bob"));
    assert!(class.view_of("ada").assignment("lab").is_ok() && class.view_of("bob").assignment("lab").is_err());
}

#[test]
fn extension_lets_student_from_other_section_submit() {
    let mut class = class();
    class.set_override("lab", "bob", OverrideSettings { extra_attempts: 1, ..OverrideSettings::default() });
    assert!(class.submit("bob", "lab", "mine", "").is_ok());
}

#[test]
fn excusing_a_section_removes_missing_scores() {
    let mut class = class();
    assign(&mut class, "ines", &[]).unwrap();
    class.advance(2 * HOUR_MS);
    excuse(&mut class, "A").unwrap();
    assert!(!has_grade(&class, "ada") && has_grade(&class, "bob"));
    let ada = class.view_of("ines").gradebook_row("ada");
    assert_eq!((ada.final_possible, ada.cells[0].excused, ada.cells[0].not_assigned), (0, true, false));
    assert!(class.view_of("ada").assignment("lab").unwrap().mine.unwrap().excused);
}

#[test]
fn submission_list_names_an_excused_section() {
    let mut class = class();
    assign(&mut class, "ines", &[]).unwrap();
    excuse(&mut class, "A").unwrap();

    let rows = class.view_of("ines").submissions("lab").unwrap();
    let excused = rows.into_iter().filter(|row| row.excused).map(|row| row.submitter.unwrap().username);
    assert_eq!(excused.collect::<Vec<_>>(), ["ada"]);
}

#[test]
fn invalid_changes_to_assigned_sections_are_rejected() {
    let mut class = class();
    assert_eq!(assign(&mut class, "ines", &["C"]).unwrap_err(), "NOT_FOUND");
    assert_eq!(assign(&mut class, "tom", &["B"]).unwrap_err(), "WRONG_ROLE");
    assert!(assign(&mut class, "tom", &["A"]).is_ok());
    class.move_to("ada", "B");
    let deleted = class.send("ines", v1::DeleteSectionRequest { section: "A".into(), ..cs101() });
    assert_eq!(deleted.unwrap_err(), "WRONG_STATE");
}

#[test]
fn announcement_reaches_only_its_sections() {
    let mut class = class();
    let request = v1::CreateAnnouncementRequest {
        title: "New room".into(),
        body: "Room 5".into(),
        sections: vec!["A".into()],
        ..cs101()
    };
    let created = class.send("tom", request).unwrap();
    assert_eq!(created.announcement.unwrap().sections, ["A"]);
    assert!(lists(&class, "ada").contains("New room"));
    assert!(!lists(&class, "bob").contains("New room"));
}
