//! Tests that typed and pasted text is never lost.

use lectern_tui_kit::app::Input;
use lectern_tui_kit::shared::discussion::WriteScreen;
use lectern_tui_kit::testkit::Harness;

use super::open;
use crate::app::program::Student;
use crate::chat::tests::new_thread;

fn write_question() -> Harness<Student> {
    open(WriteScreen::private_question("cs101"))
}

#[test]
fn lines_pasted_into_a_title_move_to_the_body() {
    let mut harness = write_question();
    harness.input(Input::Paste("Broken cart\rif x:\r    y()\r".into()));
    harness.keys("ctrl-s");

    let sent = new_thread(&harness);
    assert_eq!([sent.title, sent.body], ["Broken cart", "if x:\n    y()"]);
}
