//! Tests that typed and pasted text is never lost.

use lectern_test_kit::screens::Harness;
use lectern_tui_kit::app::Input;
use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::shared::discussion::WriteScreen;

use super::tutor::new_thread;
use super::{open, settle};
use crate::app::program::Student;
use crate::practice::screen::Mastery;

fn write_question() -> Harness<Student> {
    open(WriteScreen::private_question("cs101"))
}

fn list_topics() -> Harness<Student> {
    open(ListScreen::new(Mastery::new("cs101")))
}

#[test]
fn lines_pasted_into_a_title_move_to_the_body() {
    let mut harness = write_question();
    harness.input(Input::Paste("Broken cart\rif x:\r    y()\r".into()));
    harness.keys("ctrl-s");

    let sent = new_thread(&harness);
    assert_eq!([sent.title, sent.body], ["Broken cart", "if x:\n    y()"]);
}

/// The fields are a title, a body and a table's filter.
#[test]
fn deleting_keys_can_be_undone_in_every_field() {
    for deleting in ["ctrl-u", "ctrl-w", "home ctrl-k", "alt-backspace"] {
        let fields = [(write_question(), ""), (write_question(), "tab"), (list_topics(), "/")];
        for (mut harness, opening) in fields {
            settle(&mut harness);
            harness.keys(opening);
            harness.type_text("zebra");
            harness.keys(deleting);
            harness.assert_hides("zebra");

            harness.keys("alt-u");
            harness.assert_shows("zebra");
            harness.keys("f3");
            harness.assert_hides("zebra");
        }
    }
}

#[test]
fn unbound_alt_key_keeps_typed_text() {
    for (mut harness, opening) in [(write_question(), "tab"), (list_topics(), "/")] {
        settle(&mut harness);
        harness.keys(opening);
        harness.type_text("zebra");
        harness.keys("alt-x");
        harness.assert_shows("zebra");
    }
}
