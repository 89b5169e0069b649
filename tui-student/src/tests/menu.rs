//! Tests for the menu and the catalogue.

use lectern_test_kit::screens::{Harness, check_catalogue, check_menu, check_phrases, check_subcommands};
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::theme::ThemeName;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

use super::{loaded, open, open_in, press, sample_assignment, settle};
use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::home::screen::Home;
use crate::quizzes::screen::take::QuizAttemptScreen;

#[test]
fn catalogue_is_consistent() {
    check_catalogue::<Student>();
}

#[test]
fn every_action_is_found_by_its_label_from_the_home() {
    check_menu(&open(Home::default()), &["sign-in", "browser", "home", "add-key", "exam-questions"]);
}

#[test]
fn everyday_phrases_find_their_job_first() {
    let mut harness = loaded(Home::default());
    press(&mut harness, ":");
    check_phrases(&harness, concat!(env!("CARGO_MANIFEST_DIR"), "/src/tests/phrases.tsv"));
}

#[test]
fn every_subcommand_has_a_row_or_is_shell_only() {
    check_subcommands::<Student>(&[
        "connect",
        "activate",
        "sign-in",
        "whoami",
        "status",
        "course accept",
        "course list",
    ]);
}

#[test]
fn options_of_a_question_share_one_row() {
    let mut harness = loaded(QuizAttemptScreen::new(crate::quizzes::tests::place(), 2));
    harness.keys("g p p p ?");

    let options = harness.menu_titles().into_iter().filter(|title| title.starts_with("option"));
    assert_eq!(options.count(), 1, "{}", harness.screen());
}

#[test]
fn cursor_follows_the_selection_for_screen_readers() {
    for keys in ["? down down", ": g r a d e down"] {
        let ctx = RenderContext::new(ThemeName::Mono, true);
        let mut harness = open_in(ctx, Home::default());
        harness.keys(keys);

        let mut buffer = Buffer::empty(Rect::new(0, 0, 80, 24));
        let cursor = harness.app().view(&mut buffer).expect("the cursor is shown");
        assert_eq!(buffer[cursor].symbol(), ">", "{keys}");
    }
}

/// Two editors of one draft would overwrite each other's text.
#[test]
fn opening_a_draft_again_returns_to_it() {
    let mut harness = loaded(AssignmentScreen::new(sample_assignment()));
    press(&mut harness, "e");
    let title_line = |harness: &Harness<Student>| harness.screen().lines().next().unwrap_or_default().to_owned();
    let in_draft = title_line(&harness);

    harness.keys("f1");
    harness.type_text("submissions and receipts\n");
    settle(&mut harness);
    assert_eq!(harness.app().scope().map(|scope| scope.name), Some("assignment"));

    harness.keys("e");
    assert_eq!(title_line(&harness), in_draft);
}
