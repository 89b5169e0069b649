use lectern_proto::v1;
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::operation::Operation;
use lectern_tui_kit::remote::Failure;

use super::Roster;
use super::import::{ImportRosters, PreviewImport};
use super::new_person::AddNewPerson;
use crate::tests::fake::data::{import_row, people};
use crate::tests::fake::{Call, Fake, NOW, person};
use crate::tests::{keys, signed_in, start_and_press};
use crate::ui::import::{Preview, PreviewScreen};

pub fn answer(call: &mut Call<'_>, _fake: &mut Fake) {
    call.change(|_: &v1::EnrollRequest| v1::EnrollResponse { enrollment: people(1).pop() });
    call.change(|_: &v1::UpdateEnrollmentRequest| v1::UpdateEnrollmentResponse { enrollment: people(1).pop() });
    call.accept::<AddNewPerson>();
    call.query(|_: &PreviewImport| preview());
    call.change(|_: &ImportRosters| v1::ImportRosterResponse {
        invited: 1,
        enrolled: 1,
        unchanged: 1,
        rows: Vec::new(),
    });
}

fn preview() -> Preview<ImportRosters> {
    let change = ImportRosters(vec![v1::ImportRosterRequest {
        course: "cs101".into(),
        enrollments_csv: b"course_id,user_id,role,section_id,status\n".to_vec(),
        ..Default::default()
    }]);
    Preview {
        change,
        rows: vec![
            import_row(2, v1::ImportAction::Create, &person(2).username, "will be invited and enrolled as student"),
            import_row(3, v1::ImportAction::Unchanged, &person(3).username, "takes part already"),
        ],
        counts: vec![(1, "invited"), (1, "enrolled"), (1, "unchanged")],
    }
}

#[test]
fn imported_roster_matches_its_preview() {
    let (mut program, mut fake) = start_and_press("enter 2 i");
    program.type_text("enrollments.csv");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("1 invited, 1 enrolled, 1 unchanged");
    assert!(!program.operations().iter().any(Operation::is_change));
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<ImportRosters>().0.remove(0);
    assert!(!request.preview && request.enrollments_csv.starts_with(b"course_id"));
    program.assert_shows("Done: 1 invited, 1 enrolled, 1 unchanged.");
}

#[test]
fn import_from_course_list_is_not_limited_to_one_course() {
    let (mut program, _) = start_and_press("L i");
    program.type_text("enrollments.csv");
    program.keys("tab tab");
    program.type_text("Autumn 2026");
    program.keys("ctrl-s");
    let PreviewImport(options) = program.last();
    assert_eq!((&*options.course, &*options.term), ("", "Autumn 2026"));
}

#[test]
fn role_change_requires_reason() {
    let (mut program, mut fake) = start_and_press("enter 2 j e right ctrl-s");
    program.assert_shows("This is required.");
    program.type_text("helps with grading");
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<v1::UpdateEnrollmentRequest>();
    assert_eq!(request.r#type, Some(v1::EnrollmentType::Ta.into()));
    assert_eq!((request.state, request.reason.as_str()), (None, "helps with grading"));
}

#[test]
fn refused_row_shows_its_whole_reason() {
    let message = format!("{}; then import the file again", "no account has this address ".repeat(3));
    let row = v1::ImportRow { action: v1::ImportAction::Refused.into(), message, ..Default::default() };
    let preview = Preview { rows: vec![row], counts: Vec::new(), change: ImportRosters(Vec::new()) };
    Harness::new(signed_in(), PreviewScreen::new(preview), NOW).assert_shows("import the file again");
}

#[test]
fn new_person_needs_name_and_email_and_gets_a_code() {
    let (mut program, mut fake) = start_and_press("enter 2 a J o ctrl-s");
    program.assert_shows("Type an address");
    program.type_text("jo@example.org");
    keys(&mut program, &mut fake, "ctrl-s");

    let added = program.last::<AddNewPerson>();
    assert_eq!((&*added.name, &*added.enroll.user), ("Jo", "jo@example.org"));
    assert_eq!(program.last::<v1::IssueCodesRequest>().users, ["jo@example.org"]);
    program.assert_shows("One-time codes");
}

#[test]
fn only_a_new_person_takes_a_student_id() {
    let (program, _) = start_and_press("enter 2 a J o tab j @ x tab tab tab tab s 7 ctrl-s");
    assert_eq!(program.last::<AddNewPerson>().student_id, "s7");

    let (program, _) = start_and_press("enter 2 a tab tab j o tab tab tab s 7 ctrl-s");
    program.assert_shows("An existing account keeps its id.");
}

#[test]
fn username_alone_enrols_an_existing_account() {
    let (program, _) = start_and_press("enter 2 a tab tab j o ctrl-s");
    assert_eq!(program.last::<v1::EnrollRequest>().user, "jo");
}

#[test]
fn removal_names_the_person_and_requires_reason() {
    let (mut program, mut fake) = start_and_press("enter 2 j x ctrl-s");
    program.assert_shows("This is required.");
    program.assert_shows("ctrl-s remove");

    program.type_text("dropped the course");
    keys(&mut program, &mut fake, "ctrl-s");

    let request = program.last::<v1::UpdateEnrollmentRequest>();
    let removed = people(2).remove(1).person.unwrap();
    assert_eq!(request.user, removed.username);
    assert_eq!(request.state, Some(v1::EnrollmentState::Deleted.into()));
    assert_eq!(request.reason, "dropped the course");
    program.assert_shows(&format!("Removed {} from cs101.", removed.name));
}

/// Returns the screen after `pressed`, once the roster has reloaded with a newcomer.
fn screen_with_newcomer(pressed: &str) -> String {
    let (mut program, _) = start_and_press("enter 2");
    let mut members = people(2);
    program.keys("f5");
    program.answer_query::<Roster>(Ok(members.clone()));

    program.keys(pressed);
    let newcomer = v1::PersonRef { username: "jo".into(), name: "Jo Newcomer".into(), ..Default::default() };
    members.push(v1::Enrollment { person: Some(newcomer), ..members[1].clone() });
    program.answer_query::<Roster>(Ok(members));
    program.screen()
}

/// Otherwise the next `e` or `x` would act on another row.
#[test]
fn new_row_is_selected_only_after_adding() {
    assert!(screen_with_newcomer("a esc").contains("▸ Jo Newcomer"));
    assert!(screen_with_newcomer("e esc").contains("  Jo Newcomer"));
}

#[test]
fn refused_form_does_not_suggest_a_retry() {
    let (mut program, _) = start_and_press("enter 2 a tab tab j o");
    program.keys("ctrl-s");
    program.answer_change::<v1::EnrollRequest>(Err(Failure::local("there is no account jo")));

    program.assert_shows("NOT saved: there is no account jo");
    program.assert_hides("try again");
}

#[test]
fn remarks_are_labelled_as_notes() {
    let note =
        lectern_tables::sis::Note { file: "class.csv".into(), message: "has no roles".into(), ..Default::default() };
    let rows = crate::ui::import_rows::with_notes(Vec::new(), &[note]);
    let program = Harness::new(signed_in(), PreviewScreen::new(Preview { rows, ..preview() }), NOW);

    program.assert_shows("note       class.csv");
}
