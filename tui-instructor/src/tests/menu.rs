//! Tests for the menu and the catalogue.

use lectern_test_kit::screens::{Harness, check_catalogue, check_menu, check_phrases, check_subcommands};
use lectern_tui_kit::catalogue::{self, Needs};
use lectern_tui_kit::operation::Operation;

use super::fake::{Fake, data};
use super::{click_on, keys, position_of, start_and_press};
use crate::app::places::{Contents, Directory, PROCTORED, QUIZ};
use crate::app::program::Instructor;

/// The keys that open each screen on which a student is selected, starting from the home.
const STUDENT_SCREENS: [&str; 5] = ["enter 2 j j", "enter 6 I", "enter enter", "enter enter enter", "enter 6"];

/// Searches for `query`, and chooses the first result.
pub(super) fn choose(program: &mut Harness<Instructor>, fake: &mut Fake, query: &str) {
    keys(program, fake, ":");
    program.input(lectern_tui_kit::app::Input::Paste(query.into()));
    keys(program, fake, "enter");
}

/// Takes the first answer to each of the menu's questions.
pub(super) fn answer_questions(program: &mut Harness<Instructor>, fake: &mut Fake) {
    for _ in 0..2 {
        if program.screen().contains(": which ") {
            keys(program, fake, "enter");
        }
    }
}

/// Returns the name of a student of the fake class that is in the row under the cursor.
fn student_under_cursor(program: &Harness<Instructor>) -> Option<String> {
    let screen = program.screen();
    let row: String = screen.lines().find_map(|line| line.split_once('▸'))?.1.chars().take(40).collect();
    (0..8).map(|index| data::person(index).name).find(|name| row.contains(name))
}

fn find(query: &str) -> (Harness<Instructor>, Fake) {
    let (mut program, fake) = start_and_press("enter 2 :");
    program.type_text(query);
    (program, fake)
}

#[test]
fn everyday_phrases_find_their_job_first() {
    let (program, _) = start_and_press(":");
    check_phrases(&program, concat!(env!("CARGO_MANIFEST_DIR"), "/src/tests/phrases.tsv"));
}

#[test]
fn every_subcommand_has_a_row_or_is_shell_only() {
    check_subcommands::<Instructor>(&["connect", "activate", "sign-in", "whoami", "status", "course accept"]);
}

#[test]
fn whole_word_of_a_task_outranks_prefix_of_a_place() {
    for (query, title) in [
        ("extension", "Give an extension"),
        ("extension req", "Extension requests"),
        ("extension requests", "Extension requests"),
        ("statistics", "Statistics"),
    ] {
        let (mut program, _) = start_and_press(":");
        program.type_text(query);
        program.assert_shows(&format!("▸ {title}"));
    }
}

#[test]
fn task_asks_for_its_place_and_waits_for_the_screen() {
    let (mut program, mut fake) = find("post grades for hw1");
    program.assert_shows("$ lectern-instructor grade post COURSE/ASSIGNMENT");
    program.keys("enter");
    program.assert_shows("Post grades: which assignment?");
    program.assert_shows("$ lectern-instructor grade post cs101/hw1");
    keys(&mut program, &mut fake, "enter");
    program.assert_shows("Post the grades of hw1");
}

#[test]
fn exam_form_shows_the_exam_settings() {
    let (mut program, mut fake) = find("programming exam");
    keys(&mut program, &mut fake, "enter");
    answer_questions(&mut program, &mut fake);

    program.assert_shows("New programming exam");
    program.assert_shows("Time limit");
}

#[test]
fn question_leaves_no_words_in_the_list_of_places() {
    let (mut program, _) = find("who is late");
    program.keys("enter");

    program.assert_shows("Show who has submitted: which");
    program.assert_hides("No results.");
}

/// Otherwise a late dialog could take a `y` that was meant for something else.
#[test]
fn key_cancels_the_waiting_action() {
    let (mut program, mut fake) = find("post grades hw1");
    program.keys("enter enter");
    keys(&mut program, &mut fake, "j");
    program.assert_hides("Post the grades of");
}

#[test]
fn catalogue_is_consistent() {
    check_catalogue::<Instructor>();
}

#[test]
fn every_action_is_found_by_its_label_from_the_home() {
    let (program, _) = start_and_press("");
    check_menu(&program, &["home", "file-form", "picker", "import", "consent", "sign-in", "browser"]);
}

#[test]
fn every_entry_opens_over_the_screen_without_saving() {
    let needs_quiz = |needs: Needs| [QUIZ, PROCTORED].map(Needs::assignment).contains(&needs);
    let mut without_selection = Vec::new();
    for entry in catalogue::entries::<Instructor>().filter(|entry| !needs_quiz(entry.needs)) {
        let (mut program, mut fake) = start_and_press("enter 3");
        program.size = (160, 40);
        choose(&mut program, &mut fake, entry.title);
        answer_questions(&mut program, &mut fake);

        program.assert_hides(": which ");
        let saves_at_once = entry.title.starts_with("Recalculate");
        assert_eq!(program.operations().iter().any(Operation::is_change), saves_at_once, "{}", entry.title);
        if entry.title != "Sign out" {
            program.assert_shows("home / cs101");
        }

        // A course's list of students must say who is selected.
        let selection = program.app().selection();
        let is_missed = student_under_cursor(&program).is_some_and(|name| !selection.who().name.starts_with(&name));
        if is_missed && entry.needs != Needs::NOTHING {
            without_selection.push(entry.title);
        }
    }
    assert_eq!(without_selection, [""; 0]);
}

#[test]
fn every_screen_with_a_student_offers_all_actions_for_students() {
    for route in STUDENT_SCREENS {
        let (mut program, mut fake) = start_and_press(route);
        let selection = program.app().selection();
        assert!(selection.is_student, "{route}");

        keys(&mut program, &mut fake, "?");
        let mut applicable = vec![Needs::STUDENT, Needs::PERSON];
        if !selection.assignment.is_empty() {
            applicable.extend([Needs::WORK, Needs::WORK_OR_ASSIGNMENT]);
        }
        let listed = program.menu_titles();
        for entry in catalogue::entries::<Instructor>().filter(|entry| applicable.contains(&entry.needs)) {
            assert!(listed.iter().any(|title| title == entry.title), "{route}: {}", entry.title);
        }
    }
}

#[test]
fn entry_takes_the_selected_student_and_keeps_the_way_back() {
    for route in STUDENT_SCREENS {
        let (mut program, mut fake) = start_and_press(route);
        let before = (program.app().scope().map(|scope| scope.name), program.app().selection());

        choose(&mut program, &mut fake, "remove from the course");
        program.assert_shows(&format!("Remove {}", before.1.who().name));
        keys(&mut program, &mut fake, "esc");
        assert_eq!((program.app().scope().map(|scope| scope.name), program.app().selection()), before);
    }
}

#[test]
fn typed_name_overrides_the_selection() {
    let (mut program, mut fake) = start_and_press("enter enter");
    let other = data::person(3);
    assert_ne!(program.app().selection().who(), other);

    choose(&mut program, &mut fake, &format!("explain grade {}", other.username));
    program.assert_shows("which student?");
    keys(&mut program, &mut fake, "enter");
    assert_eq!(program.app().selection().who().username, other.username);
}

#[test]
fn unknown_name_does_not_fall_back_to_the_selection() {
    let (mut program, mut fake) = start_and_press("enter enter");
    choose(&mut program, &mut fake, "post grades zzz");
    program.assert_shows("Post grades: which assignment?");
    program.assert_shows("No results.");
}

#[test]
fn menu_asks_for_the_missing_assignment() {
    let (mut program, mut fake) = start_and_press(STUDENT_SCREENS[0]);
    let student = program.app().selection().who();

    choose(&mut program, &mut fake, "excuse a student");
    program.assert_shows("Excuse a student: which assignment?");
    keys(&mut program, &mut fake, "enter");
    program.assert_shows(&format!("Excuse {}", student.name));
}

#[test]
fn listed_key_runs_its_action() {
    let (mut program, mut fake) = start_and_press("enter ?");
    keys(&mut program, &mut fake, "Q");
    program.assert_shows("New quiz");
}

#[test]
fn unlisted_letter_starts_a_search() {
    let (mut program, _) = start_and_press("enter ?");
    program.type_text("curve");
    program.assert_shows("▸ Curve scores");
}

#[test]
fn unavailable_action_says_why() {
    let (mut program, mut fake) = start_and_press("enter :");
    program.type_text("who is admitted");
    program.assert_shows("This assignment has no prerequisite.");

    keys(&mut program, &mut fake, "enter");
    program.assert_shows("✗ This assignment has no prerequisite.");
}

#[test]
fn action_of_another_screen_opens_that_screen() {
    let (mut program, mut fake) = start_and_press("");
    choose(&mut program, &mut fake, "hurdle formulas require");
    program.assert_shows("home / formulas");
    program.assert_shows("Press h to require a minimum");
}

#[test]
fn subcommand_without_a_screen_is_named() {
    let (mut program, _) = start_and_press(":");
    program.type_text("course pull");
    program.assert_shows("$ lectern-instructor course pull");
}

#[test]
fn right_click_selects_the_row_and_opens_its_menu() {
    let (mut program, mut fake) = start_and_press("enter enter");
    let student = data::person(2);
    let (column, row) = position_of(&program, &student.name);

    program.right_click(column, row);
    click_on(&mut program, "Excuse a student");
    program.serve(&mut fake);
    program.assert_shows(&format!("Excuse {}", student.name));
}

#[test]
fn click_on_a_breadcrumb_goes_back_to_it() {
    let (mut program, _) = start_and_press("enter enter enter");
    click_on(&mut program, "cs101");
    assert_eq!(program.app().scope().map(|scope| scope.name), Some("assignments"));
}

#[test]
fn delete_does_not_offer_the_course_first() {
    let (mut program, _) = start_and_press(":");
    program.type_text("delete");
    program.assert_shows("▸ Delete an assignment");
}

#[test]
fn finds_thread_by_title() {
    let (mut program, mut fake) = start_and_press("");
    let contents = Contents { threads: vec![data::thread()], ..Contents::default() };
    program.keys(":");
    program.serve_with(&mut fake, |call| call.query(|_: &Directory| contents.clone()));

    program.type_text("does 23:59 count");
    keys(&mut program, &mut fake, "enter");
    program.assert_shows("thread 12");
}

#[test]
fn list_of_keys_leaves_the_rest_of_the_selection_to_the_search() {
    let (mut program, _) = start_and_press("enter enter ?");
    let keys = program.menu_titles();
    assert!(keys.len() <= 50, "{keys:?}");

    program.keys(":");
    for title in ["Delete a course", "Duplicate an assignment"].map(String::from) {
        assert!(!keys.contains(&title) && program.menu_titles().contains(&title), "{title}");
    }
}

#[test]
fn search_lists_no_generic_keys() {
    let (mut program, _) = find("teams");
    program.size = (160, 40);
    program.assert_hides("selected item");
    assert!(program.menu_titles().len() <= 10, "{:?}", program.menu_titles());
}

#[test]
fn partial_match_is_labelled() {
    find("take attendance").0.assert_hides("Guesses");
    find("take attendance outdoors").0.assert_shows("Guesses");
}

#[test]
fn extension_takes_a_student_or_an_assignment() {
    let student = data::person(3);
    for (name, title) in
        [(&*student.username, format!("Extension for {}", student.name)), ("hw1", "Extension in hw1".into())]
    {
        let (mut program, mut fake) = start_and_press("");
        choose(&mut program, &mut fake, &format!("extension {name}"));
        answer_questions(&mut program, &mut fake);
        program.assert_shows(&title);
    }
}

#[test]
fn esc_returns_from_whatever_the_menu_opened() {
    for query in ["hw1", "cs101", "cs101/people", "cs101/teams", "s7001", "create an account", "sign out"] {
        let (mut program, mut fake) = start_and_press("enter enter j enter");
        let position =
            |program: &Harness<Instructor>| (program.app().scope().map(|it| it.name), program.app().selection());
        let before = position(&program);

        choose(&mut program, &mut fake, query);
        keys(&mut program, &mut fake, "esc");
        assert_eq!(position(&program), before, "{query}");
    }
}

/// Presses Esc until the home screen shows, and returns the names of the screens on the way.
fn way_home(program: &mut Harness<Instructor>, fake: &mut Fake) -> Vec<&'static str> {
    let leave = |_| {
        let name = program.app().scope().map(|scope| scope.name).filter(|name| *name != "home")?;
        keys(program, fake, "esc");
        Some(name)
    };
    (0..30).map_while(leave).collect()
}

#[test]
fn many_jumps_close_the_oldest_screens_but_not_the_grading() {
    let (mut program, mut fake) = start_and_press("enter enter enter");
    for _ in 0..14 {
        choose(&mut program, &mut fake, "calendar");
    }

    let way = way_home(&mut program, &mut fake);
    assert_eq!((way.len(), way.last()), (11, Some(&"grading")));
}

#[test]
fn assignment_is_graded_on_one_screen_at_a_time() {
    let (mut program, mut fake) = start_and_press("enter enter enter");
    choose(&mut program, &mut fake, "hw1");
    keys(&mut program, &mut fake, "j enter");
    assert_eq!(way_home(&mut program, &mut fake), ["grading", "queue", "queue", "assignments"]);
}
