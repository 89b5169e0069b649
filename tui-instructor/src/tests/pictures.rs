//! Snapshot tests that render every screen in every state at three terminal sizes.

use std::fmt::Write as _;
use std::path::Path;

use lectern_proto::v1;
use lectern_test_kit::screens::{Harness, check_picture};
use lectern_tui_kit::files::{Entry, Listing};
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::theme::ThemeName;

use super::fake::{Fake, NOW, Scenario, check, person};
use super::{keys, settled, signed_in, start_on};
use crate::app::model::AssignmentRef;
use crate::app::program::Instructor;
use crate::home::screen::HomeScreen;
use crate::quizzes::quiz::screen::QuizScreen;

/// The screen states to snapshot, each with the cluster behaviour that produces it.
const STATES: [(&str, Scenario); 4] =
    [("loading", Scenario::Silent), ("empty", Scenario::Empty), ("ready", Scenario::Busy), ("failed", Scenario::Down)];

/// Opens a screen by pressing the keys in `path`, starting at the home screen.
///
/// The cluster switches to the scenario `mood` just before the last key, so only the target screen's requests are
/// affected.
fn open_screen(mut fake: Fake, path: &str, mood: Scenario) -> Harness<Instructor> {
    if path.is_empty() {
        let mut program = super::at_home();
        fake.scenario = mood;
        program.serve(&mut fake);
        return program;
    }
    let mut program = settled(&mut fake);
    let (before, last) = path.rsplit_once(' ').unwrap_or(("", path));
    keys(&mut program, &mut fake, before);
    program.keys(last);
    fake.scenario = mood;
    program.serve(&mut fake);
    program.load_preview(&mut fake);
    program
}

/// Returns a fake cluster with sample data.
fn busy() -> Fake {
    Fake::new(Scenario::Busy)
}

/// Renders the screen at each size and compares it with the snapshot called `name`.
fn check_snapshot(name: &str, mut program: Harness<Instructor>) {
    let mut text = String::new();
    for (size, picture) in program.pictures() {
        let _ = writeln!(text, "=== {size} ===\n{picture}");
    }
    insta::with_settings!({ omit_expression => true, prepend_module_to_snapshot => false }, {
        insta::assert_snapshot!(name, text);
    });
}

/// Opens a screen by pressing the keys in `path`, and checks a snapshot of that screen in each of the `STATES`.
fn snapshot_states(name: &str, path: &str) {
    snapshot_states_with(busy, name, path);
}

/// Like `snapshot_states`, but calls `cluster` to create the fake cluster.
fn snapshot_states_with(cluster: fn() -> Fake, name: &str, path: &str) {
    for (state, mood) in STATES {
        check_snapshot(&format!("{name}_{state}"), open_screen(cluster(), path, mood));
    }
}

/// Checks a single snapshot of a screen. Use this for screens that show only data that is already loaded, and so have
/// only one state.
fn snapshot_ready(name: &str, path: &str) {
    check_snapshot(name, open_screen(busy(), path, Scenario::Busy));
}

#[test]
fn renders_home_and_its_lists() {
    snapshot_states("home", "");
    snapshot_states("waiting", "w");
    snapshot_states("courses", "L");
    snapshot_states("terms", "L t");
    snapshot_ready("term_form", "L t e");
    snapshot_states("tokens", "T");
    snapshot_states("calendar", "D");
    snapshot_states("accounts", "A");
    snapshot_states("all_audit", "U");
}

#[test]
fn renders_student_gradebook_and_assignment_screens() {
    snapshot_states("student", "enter 6 I");
    snapshot_ready("gradebook_typing", "enter 6 e 7 . 5");
    snapshot_ready("duplicate_form", "enter d");
    snapshot_ready("assignments_selected", "enter space space");
}

#[test]
fn renders_question_bank_and_topics() {
    snapshot_states("bank", "enter b");
    snapshot_ready("practice_drafts", "enter b v");
    snapshot_ready("bank_marked", "enter b m m");
    snapshot_ready("quiz_form", "enter b m m z");
    snapshot_ready("import_items_form", "enter b i");
    snapshot_ready("import_items", "enter b i q . z i p ctrl-s");
    snapshot_states("topics", "enter t");
}

/// Opens the quiz screen against a cluster in the scenario `mood`, then presses the keys in `pressed`.
fn open_quiz(mood: Scenario, pressed: &str) -> Harness<Instructor> {
    let mut fake = Fake::new(mood);
    let hw = AssignmentRef { course: "cs101".into(), assignment: "quiz1".into() };
    let mut program = start_on(QuizScreen::new(hw), &mut fake);
    program.keys(pressed);
    program
}

#[test]
fn renders_quiz() {
    for (state, mood) in STATES {
        check_snapshot(&format!("quiz_{state}"), open_quiz(mood, ""));
    }
    check_snapshot("quiz_attempts", open_quiz(Scenario::Busy, "tab"));
    check_snapshot("quiz_regrade_form", open_quiz(Scenario::Busy, "r"));
}

#[test]
fn renders_assignment_screens() {
    snapshot_states("assignments", "enter");
    snapshot_states_with(Fake::with_rubric, "builder", "enter B");
    snapshot_ready("question_form", "enter b e");
    snapshot_states("overrides", "enter o");
    snapshot_ready("new_override_form", "enter o a");
    snapshot_states("outages", "enter O");
    snapshot_states("extending", "enter O enter");
    snapshot_ready("copy_course", "d");
}

#[test]
fn renders_people_and_join_codes() {
    snapshot_states("people", "enter 2");
    snapshot_states("join_codes", "enter 2 J");
    snapshot_ready("join_code_form", "enter 2 J a");
    snapshot_ready("join_code_made", "enter 2 J a tab + 7 d ctrl-s");
    snapshot_ready("join_code_revoked", "enter 2 J x");
}

#[test]
fn renders_teams() {
    snapshot_states("team_sets", "enter 2 T");
    snapshot_states("teams", "enter 2 T enter");
    snapshot_ready("team_set_form", "enter 2 T a");
    snapshot_ready("team_set_deleted", "enter 2 T x");
    snapshot_ready("team_form", "enter 2 T enter e");
    snapshot_ready("team_move_form", "enter 2 T enter m");
    snapshot_ready("team_draw_form", "enter 2 T enter D");
    snapshot_ready("team_import_form", "enter 2 T enter i");
    snapshot_ready("team_import", "enter 2 T enter i t . c s v ctrl-s");
}

#[test]
fn renders_materials_and_messages() {
    snapshot_states("materials", "enter 3");
    snapshot_states("openings", "enter 3 o");
    snapshot_states("threads", "enter 4");
    snapshot_states("thread", "enter 4 enter");
    snapshot_ready("moderation", "enter 4 enter m");
    snapshot_states("announcements", "enter 5");
}

#[test]
fn renders_gradebook_screens() {
    snapshot_states("gradebook", "enter 6");
    snapshot_states("final_grades", "enter 6 T");
    snapshot_states("changes", "enter 6 u");
    snapshot_states("groups", "enter 6 w");
    snapshot_states("statistics", "enter 6 0 t");
}

#[test]
fn renders_lists_of_students_to_write_to() {
    snapshot_ready("failing", "i enter");
    snapshot_ready("stuck_students", "enter 4 T enter");
    snapshot_ready("recipients", "i enter M");
}

#[test]
fn renders_requests_and_audit_log() {
    snapshot_states("requests", "enter 7");
    snapshot_states("audit", "enter 8");
    snapshot_states("accesses", "enter 8 o");
}

#[test]
fn renders_grading_screens() {
    snapshot_states("queue", "enter enter");
    snapshot_states("grading", "enter enter enter");
    snapshot_states("graders", "enter enter A");
    snapshot_ready("graders_form", "enter enter A e");
    snapshot_states("comments", "enter enter enter f W e l l alt-c");
    snapshot_ready("comment_deleted", "enter enter enter alt-c x");
}

#[test]
fn renders_rubric_and_rubric_grading() {
    let snapshot =
        |name: &str, path: &str| check_snapshot(name, open_screen(Fake::with_rubric(), path, Scenario::Busy));
    snapshot_states_with(Fake::with_rubric, "rubric", "enter enter R");
    snapshot("rubric_removed", "enter enter R x");
    snapshot("marking", "enter enter enter 2 K 1");
    snapshot("marking_comment", "enter enter enter 2 up m T r y");
    snapshot("marking_across", "enter enter enter c b 1 n");
}

#[test]
fn renders_checker_and_test_results() {
    snapshot_states("checker", "enter enter T");
    snapshot_ready("checker_form", "enter enter T e");
    snapshot_ready("checker_stop", "enter enter T s");
    let checked = || Fake { check: Some(check()), ..busy() };
    check_snapshot("grading_tests", open_screen(checked(), "enter enter enter", Scenario::Busy));
    check_snapshot("grading_all_tests", open_screen(checked(), "enter enter enter V", Scenario::Busy));
}

#[test]
fn renders_line_comment_and_grading_hold() {
    snapshot_ready("line", "enter enter enter i j j m W h y ?");
    let mut fake = busy();
    fake.rubric.holds = vec![v1::GradingHold {
        grader: Some(person(7)),
        student: Some(person(0)),
        expires_at_ms: NOW + 60_000,
        ..Default::default()
    }];
    check_snapshot("held", open_screen(fake, "enter enter enter", Scenario::Busy));
}

#[test]
fn renders_team_and_individual_scores() {
    let with_team = || {
        let members = (0..4).map(|member| person(member * 5)).collect();
        Fake { team: Some(v1::Team { name: "Team 1".into(), members, ..Default::default() }), ..busy() }
    };
    check_snapshot("team_work", open_screen(with_team(), "enter enter enter 9", Scenario::Busy));
    check_snapshot("team_work_alone", open_screen(with_team(), "enter enter enter t 7", Scenario::Busy));
}

#[test]
fn renders_course_forms_and_dialogs() {
    snapshot_ready("assignment_form", "enter a");
    snapshot_ready("assignment_settings", "enter e");
    snapshot_ready("assignment_published", "enter p");
    snapshot_ready("assignment_deletion", "enter x");
    snapshot_ready("course_form", "a");
    snapshot_ready("course_settings", "enter S");
    snapshot_ready("course_deletion", "X");
    snapshot_ready("person_form", "enter 2 a");
    snapshot_ready("role_form", "enter 2 j e");
    snapshot_ready("material_form", "enter 3 a");
    snapshot_ready("material_settings", "enter 3 e");
    snapshot_ready("material_deleted", "enter 3 x");
    snapshot_ready("module_deleted", "enter 3 j x");
    snapshot_ready("module_form", "enter 3 M");
    snapshot_ready("announcement", "enter 5 enter");
    snapshot_ready("write_announcement", "enter 5 a H i");
    snapshot_ready("search", "F s o r t");
    snapshot_ready("news", "!");
    snapshot_ready("audit_entry", "enter 8 enter");
    snapshot_ready("keys", "enter enter enter ?");
}

#[test]
fn renders_people_and_account_forms() {
    snapshot_ready("import_form", "enter 2 i");
    snapshot_ready("import", "enter 2 i e . c s v ctrl-s");
    check_snapshot("import_failed", open_screen(busy(), "enter 2 i e . c s v ctrl-s", Scenario::Down));
    snapshot_ready("codes_question", "enter 2 K");
    snapshot_ready("codes", "enter 2 K ctrl-s");
    snapshot_ready("codes_form", "enter 2 K ctrl-s S");
    snapshot_ready("account_form", "A e");
    snapshot_ready("new_account_form", "A a");
    snapshot_ready("account_deletion", "A X");
    snapshot_ready("import_accounts_form", "A i");
}

#[test]
fn renders_grade_and_request_forms() {
    snapshot_ready("post_question", "enter enter P");
    snapshot_ready("students", "enter enter enter 8 n 9 n l");
    snapshot_ready("feedback", "enter enter enter j j 9 . 5 f W e l l");
    snapshot_ready("extending_question", "enter O enter + ctrl-s");
    snapshot_ready("request", "enter 7 enter");
    snapshot_ready("decline", "enter 7 x");
    snapshot_ready("new_group_form", "enter 6 w a");
    snapshot_ready("group_form", "enter 6 w e");
    snapshot_ready("policy_form", "enter 6 w S");
    snapshot_ready("override_form", "enter 6 o");
    snapshot_ready("final_grade_form", "enter 6 M");
    snapshot_ready("import_grades_form", "enter 6 i");
    snapshot_ready("curve_form", "enter 6 ~");
    snapshot_ready("undo", "enter 6 u enter");
    snapshot_ready("statistics_of_one", "enter 6 t");
    snapshot_ready("grant_regrade", "R y");
    snapshot_ready("deny_regrade", "R x");
    snapshot_ready("route_regrade", "R m");
}

#[test]
fn renders_file_picker() {
    let mut program = open_screen(busy(), "enter 3 a ctrl-o", Scenario::Busy);
    let list_request = program.take_kit().expect("the directory is listed");
    let entry = |name: &str, is_dir, size| Entry { name: name.into(), path: name.into(), is_dir, size };
    let entries = vec![entry("week-1", true, 0), entry("notes.pdf", false, 2_500_000)];
    program.finish_kit(&list_request, KitAnswer::Listed(Ok(Listing { dir: "/home/grace/cs101".into(), entries })));
    check_snapshot("picker", program);
}

#[test]
fn grading_screen_is_ascii_in_plain_mode() {
    let mut fake = Fake::new(Scenario::Busy);
    let ctx = RenderContext::new(ThemeName::Mono, true);
    let mut program: Harness<Instructor> = Harness::with_render_context(signed_in(), HomeScreen::default(), NOW, ctx);
    program.serve(&mut fake);
    keys(&mut program, &mut fake, "enter enter enter 9 n");
    let screen = program.screen();
    assert!(screen.is_ascii(), "{screen}");
    insta::with_settings!({ omit_expression => true, prepend_module_to_snapshot => false }, {
        insta::assert_snapshot!("plain_grading", screen);
    });
}

#[test]
fn guide_screenshots_are_up_to_date() {
    for (name, size, path) in [
        ("instructor-home", (100, 28), ""),
        ("student-page", (100, 24), "enter 6 I"),
        ("grading", (100, 26), "enter enter enter 1 2"),
        ("builder", (110, 20), "enter B j j"),
        ("submissions", (120, 20), "enter enter"),
        ("menu", (120, 30), "enter enter j j ?"),
        ("gradebook", (100, 18), "enter 6 e 7 . 5"),
    ] {
        check_picture(Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs")), name, |ctx| {
            let mut fake = Fake::with_rubric();
            let mut program: Harness<Instructor> =
                Harness::with_render_context(signed_in(), HomeScreen::default(), NOW, ctx);
            program.size = size;
            program.serve(&mut fake);
            program.screen();
            keys(&mut program, &mut fake, path);
            program
        });
    }
}
