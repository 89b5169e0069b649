use lectern_walk::class;

use super::{class_file, staff};

#[test]
fn month_has_past_dates_and_opens_on_the_next() {
    let mut ines = staff(&class(), "ines", "c");
    ines.assert_shows("Paper exam");

    ines.press("enter");
    assert!(ines.screen().lines().next().unwrap().contains("quiz"), "{}", ines.screen());
}

#[test]
fn export_keeps_the_name_until_the_file_is_written() {
    let mut ines = staff(&class(), "ines", "c w ctrl-u");
    ines.paste(&class_file("notes.md/dates.ics"));
    ines.press("enter");
    ines.assert_shows("No file was written");
    ines.assert_shows("Write to: ");

    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("dates.ics");
    ines.press("ctrl-u");
    ines.paste(path.to_str().unwrap());
    ines.press("enter");
    assert!(path.exists());
    ines.assert_hides("Write to: ");
}
