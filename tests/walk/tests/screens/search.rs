use lectern_walk::class;

use super::staff;

#[test]
fn undo_restores_a_cleared_query() {
    let mut ines = staff(&class(), "ines", "F");
    ines.paste("recursion");
    ines.press("esc");
    ines.assert_hides("Words: recursion");

    ines.press("alt-u");
    ines.assert_shows("Words: recursion");
}

#[test]
fn going_back_from_the_list_of_keys_keeps_the_text() {
    let mut ines = staff(&class(), "ines", "F");
    ines.paste("recursion");
    ines.press("f1 down down down");
    ines.assert_shows("▸ esc");

    ines.press("enter");
    ines.assert_shows("Words: recursion");
}
