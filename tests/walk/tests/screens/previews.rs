use lectern_walk::class;

use super::{select, staff};

#[test]
fn long_preview_is_read_to_its_end_and_another_key_resets_it() {
    let server = class();
    let body = format!("Opening words.\n\n{}Closing words.", "More.\n\n".repeat(50));
    server.run(&format!("ines announcement create cs1 --title Lengthy --body '{body}'"));

    let mut ines = staff(&server, "ines", "enter 5");
    select(&mut ines, "Lengthy");
    ines.assert_shows("Opening words.");
    ines.assert_hides("Closing words.");

    ines.press(&"shift-down ".repeat(20));
    ines.assert_shows("Closing words.");
    ines.assert_hides("Opening words.");

    // Presses beyond the end don't count.
    ines.press("shift-up");
    ines.assert_hides("Closing words.");
    ines.assert_hides("Opening words.");

    ines.press("up");
    ines.assert_shows("Opening words.");
}
