use lectern_walk::class;

use super::{class_file, staff};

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
