//! Tests of the instructor's daily work: the home screen, a student's page, typing scores and selecting rows.

use std::collections::BTreeSet;

use lectern_proto::v1;
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::keymap::Keymap;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::theme::ThemeName;

use super::fake::{DAY, Fake, NOW, Scenario};
use super::{at_home, keys, signed_in, start_and_press};
use crate::app::keys::SCOPES;
use crate::app::program::Instructor;
use crate::assignments::assignment::{self, Several};
use crate::home::screen::HomeScreen;

#[test]
fn home_shows_tasks_and_charts() {
    for plain in [false, true] {
        let ctx = RenderContext::new(ThemeName::Mono, plain);
        let mut program: Harness<Instructor> =
            Harness::with_render_context(signed_in(), HomeScreen::default(), NOW, ctx);
        let mut fake = Fake::new(Scenario::Busy);
        program.serve(&mut fake);
        for text in [" requests in cs101", "19 of 20 submitted", "median 7/10", "a day"] {
            program.assert_shows(text);
        }
        assert!(!plain || program.screen().is_ascii(), "{}", program.screen());
    }
}

#[test]
fn choosing_task_on_home_screen_opens_it() {
    start_and_press("2 enter").0.assert_shows("Requests for you in cs101");
    start_and_press("2 G enter").0.assert_shows("(to grade)");
    let (program, _) = start_and_press("3 j");
    program.assert_shows("No scores yet.");
    assert_eq!(program.screen().matches('▸').count(), 1);
}

#[test]
fn extension_is_given_to_all_selected_students() {
    let (program, _) = start_and_press("enter 6 space j space o 2 d tab f l u ctrl-s");
    let Several(sent) = program.last::<Several<v1::PostponeDatesRequest>>();
    let given: Vec<_> = sent.iter().map(|it| format!("{} {}", it.user, it.seconds)).collect();
    assert_eq!(given, ["u00 172800", "u02 172800"]);
}

fn updates(program: &Harness<Instructor>) -> Vec<v1::UpdateAssignmentRequest> {
    program.last::<Several<v1::UpdateAssignmentRequest>>().0
}

#[test]
fn dates_of_selected_assignments_can_be_moved_together() {
    let (program, _) = start_and_press("enter space space > 7 ctrl-s");
    let due = |it: &v1::UpdateAssignmentRequest| it.settings.as_ref().and_then(|it| it.due_at_ms).unwrap_or(0);
    assert_eq!(updates(&program).iter().map(|it| (due(it) - NOW) / DAY).collect::<Vec<_>>(), [7, 14]);
}

#[test]
fn opening_date_moves_only_on_request() {
    for (pressed, opens_at_ms) in [("> 7 ctrl-s", NOW - DAY), ("> 7 tab space ctrl-s", NOW + 6 * DAY)] {
        let (mut program, mut fake) = start_and_press("");
        program.keys("enter");
        let mut all = super::fake::data::assignments();
        all[0].settings.as_mut().unwrap().unlock_at_ms = Some(NOW - DAY);
        program.serve_with(&mut fake, |call| call.query(|_: &assignment::Assignments| all.clone()));
        keys(&mut program, &mut fake, pressed);
        let [request] = &updates(&program)[..] else { panic!("one assignment is selected") };
        assert_eq!(request.settings.as_ref().unwrap().unlock_at_ms, Some(opens_at_ms));
    }
}

#[test]
fn extension_finds_student_by_name() {
    let (mut program, mut fake) = start_and_press("enter o a");
    program.type_text("hakan");
    program.assert_shows("Håkan Ångström (hakan)");
    program.keys("ctrl-u");
    super::fill(&mut program, &["pascal", "3 days"]);
    program.type_text("ill");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("Which one? Blaise Pascal (blaise), Blaise Pascal 2");
    program.keys("end");
    program.type_text(" 2");
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<v1::PostponeDatesRequest>();
    assert_eq!((&*request.user, request.seconds), ("blaise1", 3 * 86_400));
}

#[test]
fn bulk_publish_skips_already_published_assignments() {
    let (program, _) = start_and_press("enter space j space p y");
    assert!(matches!(&updates(&program)[..], [it] if it.assignment == "project"));
}

#[test]
fn duplicating_assignment_suggests_next_unused_number() {
    let (program, _) = start_and_press("enter d tab tab ctrl-u 3 ctrl-s");
    let copies = program.last::<assignment::duplicate::Copies>();
    assert_eq!((&*copies.slug, &*copies.title, copies.count), ("hw3", "Homework 3: Minutes and change", 3));
}

#[test]
fn new_assignment_needs_only_title() {
    let (mut program, mut fake) = start_and_press("enter a");
    program.assert_hides("Prerequisite");
    program.type_text("Lab 4: Lists\nfri");
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<assignment::Create>();
    assert!(!request.settings.published);
    let due = request.settings.due_at_ms.map(lectern_frontend::text::format::rfc3339);
    assert_eq!((&*request.hw.assignment, due.as_deref()), ("lab-4", Some("2026-11-27T22:59:59Z")));
}

#[test]
fn can_excuse_work_due_before_student_joined() {
    let (mut program, mut fake) = start_and_press("enter 2 j enter");
    for text in ["id s7001", "1 of 3 late days left", "2 late days", "extension"] {
        program.assert_shows(text);
    }
    keys(&mut program, &mut fake, "J ctrl-s");
    assert!(matches!(&program.last::<Several<assignment::Excuse>>().0[..], [it] if it.hw.assignment == "hw2"));
}

#[test]
fn extra_time_can_be_granted_from_student_page() {
    let (program, _) = start_and_press("enter 6 I + 5 0 ctrl-s");
    let request = program.last::<v1::UpdateEnrollmentRequest>();
    assert_eq!((&*request.user, request.extra_time_percent), ("ada", Some(50)));
}

#[test]
fn global_search_finds_students_and_screens() {
    for (query, expected) in [("s7001", "2 Questions"), ("late days", "Allowances in cs101")] {
        let (mut program, mut fake) = start_and_press(":");
        program.type_text(query);
        keys(&mut program, &mut fake, "enter");
        program.assert_shows(expected);
    }
}

#[test]
fn paper_exam_hides_submission_status() {
    let mut fake = Fake::new(Scenario::Busy);
    let mut program = at_home();
    crate::home::tests::serve_assignments(&mut program, &mut fake, |assignments| {
        for assignment in assignments {
            assignment.settings.get_or_insert_default().submission_types = vec![v1::SubmissionType::OnPaper.into()];
        }
    });
    program.assert_shows("median 7/10");
    program.assert_hides("submitted");
    let places = crate::app::places::all(program.app().model());
    assert!(places.iter().any(|place| place.facts.iter().any(|fact| fact.ends_with("to grade"))));
    assert!(places.iter().all(|place| !place.facts.concat().contains("submitted")));

    keys(&mut program, &mut fake, "3 enter");
    program.assert_shows("Dorothy Vaughan");
    program.assert_hides("on time");
}

#[test]
fn common_keys_are_consistent_across_screens() {
    let meanings = |key: &str| -> BTreeSet<&'static str> {
        let actions = SCOPES.iter().flat_map(lectern_tui_kit::action::Scope::actions);
        actions.filter(|action| action.keys.contains(&key)).map(|action| action.label).collect()
    };
    assert_eq!(
        [meanings("f"), meanings("c")],
        [BTreeSet::from(["feedback"]), BTreeSet::from(["calendar", "criterion"])]
    );
    // Beyond work to grade and weights, `w` keeps only its meanings on the screens that students have too.
    let shared = ["correct", "export", "save"];
    let own: Vec<_> = meanings("w").into_iter().filter(|label| !shared.contains(label)).collect();
    assert_eq!(own, ["grade", "to grade", "to grade only", "weights", "work"]);
}

/// An existing key bindings file may use keys that have since become the defaults of other actions.
#[test]
fn key_bindings_from_previous_release_still_load() {
    let file = "[gradebook]\nexport = ['e']\ncurve = ['x']\n[assignments]\ndelete = ['d']\n[home]\ncalendar = ['1']";
    assert!(Keymap::new(SCOPES, file).is_ok());
}

#[test]
fn widening_terminal_loads_submission_preview() {
    let (mut program, mut fake) = start_and_press("3");
    program.keys("enter");
    program.screen();
    program.serve(&mut fake);
    program.size = (200, 50);
    program.assert_shows("Loading the submission");
    assert!(program.app().wakes_at().is_some_and(|at| at <= NOW + 1_000));
    program.advance_time(1_000);
    program.serve(&mut fake);
    program.assert_hides("Loading the submission");
}

#[test]
fn click_opens_a_tab() {
    let (mut program, _) = start_and_press("enter");
    super::click_on(&mut program, "Gradebook");
    program.assert_shows("┏ Gradebook");
}

#[test]
fn tabs_keep_their_numbers() {
    let (mut program, _) = start_and_press("enter 2");
    for (width, tabs) in [
        (40, " 1  2 People  3  4  5  6  7  8"),
        (80, " 1 Work 2 People 3 Materials 4 Threads 5 Announce 6 Gradebook 7 Requests 8 Audit"),
        (95, " 1 Assignments 2 People"),
        (100, " 1 Assignments  2 People"),
    ] {
        program.size = (width, 24);
        program.assert_shows(tabs);
    }
}

#[test]
fn open_threads_task_lists_only_those() {
    let (mut program, mut fake) = start_and_press("2 /");
    program.type_text("open thread");
    keys(&mut program, &mut fake, "enter enter");
    program.assert_shows("Unanswered threads");
}

#[test]
fn threads_key_lists_what_home_counts() {
    use lectern_frontend::features::messages::threads::ThreadList;

    let (mut program, _) = start_and_press("");
    program.keys("t");
    let open = |number, title: &str| v1::Thread {
        number,
        title: title.into(),
        state: v1::ThreadState::Open.into(),
        ..Default::default()
    };
    program.answer_query::<ThreadList>(Ok(vec![
        open(1, "About ties"),
        v1::Thread { regrade: Some(v1::Regrade::default()), ..open(2, "Regrade of hello") },
        v1::Thread { asked_of: v1::AskedOf::Tutor.into(), held_answers: 1, ..open(3, "Held answer") },
    ]));
    program.assert_shows("About ties");
    program.assert_shows("Held answer");
    program.assert_hides("Regrade of hello");
}

#[test]
fn cyrillic_letters_are_shortcuts_outside_text_fields() {
    let (program, _) = start_and_press("enter ф A ф tab tab tab tab tab tab tab a alt-ы");
    assert_eq!(program.last::<assignment::Create>().settings.title, "Aф");

    start_and_press("enter p н").0.assert_shows("Choose your answer with the arrow keys");
    start_and_press("ก").0.assert_shows("Switch to a Latin keyboard layout");
}
