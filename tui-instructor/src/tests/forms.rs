//! Opens every form, and checks it against the rules for forms. A new form needs a line here.

use std::path::Path;

use lectern_frontend::session::args::AssignmentRef;
use lectern_test_kit::screens::{FormWalk, Harness};
use lectern_tui_kit::screen::Screen;
use lectern_tui_kit::widgets::form::{Candidates, Kind};

use super::fake::{Fake, Scenario, unreachable_failure};
use super::{click_on, keys, signed_in, start_and_press, start_on};
use crate::app::Instructor;
use crate::assignments::attendance::screen::AttendanceScreen;
use crate::assignments::{assignment, builder};
use crate::messages::help_queue::screen::queue::HelpQueueScreen;
use crate::quizzes::proctoring::screen::LiveQuizScreen;
use crate::quizzes::quiz::screen::QuizScreen;

/// The keys that lead from the home screen to each form that starts without stored values.
const BLANK_FORMS: &[&str] = &[
    "a",
    "d",
    "X",
    "A a",
    "A i",
    "A j x",
    "A X",
    "A L a",
    "L i",
    "L t a",
    "R y",
    "R x",
    "R m",
    "enter a",
    "enter Q",
    "enter d",
    "enter >",
    "enter x",
    "enter M",
    "enter o a",
    "enter O a",
    "enter b a",
    "enter b i",
    "enter b m z",
    "enter L b a",
    "enter enter %",
    "enter enter % ctrl-s enter a",
    "enter enter E",
    "enter enter U",
    "enter enter space space o",
    "enter 6 -",
    "enter 2 a",
    "enter 2 i",
    "enter 2 K",
    "enter 2 j x",
    "enter 2 j enter +",
    "enter 2 J a",
    "enter 2 T a",
    "enter 2 T enter a",
    "enter 2 T enter m",
    "enter 2 T enter D",
    "enter 2 T enter i",
    "enter 3 a",
    "enter 3 M",
    "enter 4 T v",
    "enter 6 B",
    "enter 6 E",
    "enter 6 A",
    "enter 6 M",
    "enter 6 i",
    "enter 6 ~",
    "enter 6 w a",
    "enter 6 = a",
    "enter 6 = <",
    "enter 6 = b",
    "enter 6 = h",
    "enter 7 x",
    "enter 7 E y",
];

/// The keys that lead to each form that edits something.
const EDITING_FORMS: &[&str] = &[
    "A e",
    "enter e",
    "enter S",
    "enter b e",
    "enter L e",
    "enter L G e",
    "enter L S",
    "enter enter A e",
    "enter enter T e",
    "enter 2 j e",
    "enter 2 T enter e",
    "enter 3 e",
    "enter 6 o",
    "enter 6 w e",
    "enter 6 w S",
    "enter 6 = r",
];

fn open(screen: impl Screen<Instructor> + 'static, pressed: &str) -> Harness<Instructor> {
    let mut fake = Fake::new(Scenario::Busy);
    let mut program = start_on(screen, &mut fake);
    keys(&mut program, &mut fake, pressed);
    program
}

#[test]
fn every_form_obeys_the_rules() {
    let mut walk = FormWalk::default();
    for (paths, is_blank) in [(BLANK_FORMS, true), (EDITING_FORMS, false)] {
        for path in paths {
            walk.visit(path, is_blank, || start_and_press(path).0);
        }
    }

    let lab = || AssignmentRef::new("cs101", "lab3");
    for key in ["+", "E", "R", "a"] {
        walk.visit(&format!("proctoring {key}"), true, || open(LiveQuizScreen::new(lab()), key));
    }
    for key in ["o", "a"] {
        walk.visit(&format!("help queue {key}"), true, || open(HelpQueueScreen::new("cs101"), key));
    }
    walk.visit("moodle", true, crate::moodle::tests::open_form);
    walk.visit("guest", true, || open(AttendanceScreen::new(lab()), "a"));
    walk.visit("regrade", true, || open(QuizScreen::new(AssignmentRef::new("cs101", "quiz1")), "r"));
    walk.visit("topic", true, || open(crate::quizzes::quiz::form::regrade_topic(&lab(), "loops".into()), ""));
    walk.visit("exam", true, || open(assignment::form::create_exam("cs101", &signed_in()), ""));
    walk.visit("ids", true, || open(crate::results::final_grades::screen::missing_ids_form("cs101", 2), ""));

    let fake = Fake::with_rubric();
    let blueprint = builder::tests::blueprint(&lab(), &fake);
    walk.visit("criterion", true, || open(builder::criterion::form(&blueprint, None), ""));
    walk.visit("test", true, || open(builder::test_form::form(&blueprint, None), ""));
    walk.visit("pool", true, || open(builder::quiz::pool(&blueprint, None), ""));
    walk.visit("quiz rules", false, || open(builder::quiz::rules(&blueprint), ""));

    walk.finish(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src"));
}

#[test]
fn short_form_is_a_popup_over_its_screen() {
    let (mut program, _) = start_and_press("enter 2 j x");
    program.assert_shows("Remove Ada Lovelace from cs101");
    program.assert_shows("Håkan Ångström");

    program.size = (60, 24);
    program.assert_hides("Håkan Ångström");
}

#[test]
fn click_on_more_unfolds_the_form() {
    let (mut program, _) = start_and_press("enter 6 w a");
    program.assert_hides("made from the name");
    click_on(&mut program, "[+]");
    program.assert_shows("made from the name");
}

#[test]
fn picker_loads_its_own_list_and_takes_a_click() {
    let (mut program, mut fake) = start_and_press("enter o a b l a");
    assert!(program.sent::<Candidates>().contains(&Kind::Students.of("cs101")));

    click_on(&mut program, "Blaise Pascal (blaise)");
    keys(&mut program, &mut fake, "tab");
    assert_eq!(program.form().unwrap().text("name"), "blaise");
}

#[test]
fn picker_without_a_list_takes_a_username() {
    let (mut program, _) = start_and_press("enter o");
    program.keys("a");
    program.answer_query::<Candidates>(Err(unreachable_failure()));
    program.type_text("ada");

    program.assert_shows("No list, but you can type the name.");
    assert_eq!(program.form().unwrap().text("name"), "ada");
}
