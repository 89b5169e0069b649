use lectern_walk::class;

use super::{focus, staff};

#[test]
fn only_an_ordering_question_asks_for_an_order() {
    let mut ines = staff(&class(), "ines", "enter b a");
    ines.assert_shows("Option 1");
    ines.assert_hides("right order");

    focus(&mut ines, "Kind");
    ines.press("right right right right");
    ines.assert_shows("right order");
}
