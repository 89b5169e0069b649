//! Tests who can access a checker's public tests.

use lectern_proto::PUBLIC_TESTS;
use lectern_proto::v1::{self, CheckerSettings};

use crate::fixture::HOUR_MS;
use crate::requests::checks::fixture::{CheckFixture, graded};

fn names(files: &[v1::FileRef]) -> Vec<&str> {
    files.iter().map(|file| &*file.name).collect()
}

/// Students get only the public tests, and only while the assignment is open. Runners get only the checker's other
/// files.
#[test]
fn students_can_only_read_public_tests() {
    let mut checked = CheckFixture::without_checker();
    let upload_id = checked.class.upload_directory("ines", &[("tests.zip", b"all"), (PUBLIC_TESTS, b"some")]);
    let set = checked.change("ines", CheckerSettings { upload_id, ..graded() }).unwrap();
    let readable = |checked: &CheckFixture| -> Vec<&str> {
        set.files.iter().filter(|file| checked.class.can_open("ada", &file.file_id)).map(|file| &*file.name).collect()
    };
    assert_eq!(names(&checked.checker("ada").checker.unwrap().files), [PUBLIC_TESTS]);
    assert_eq!(readable(&checked), [PUBLIC_TESTS]);
    checked.submit("ada", "7");
    assert_eq!(names(&checked.lease("robin", 1).remove(0).checker.unwrap().files), ["tests.zip"]);

    let later_ms = checked.class.world.now_ms + HOUR_MS;
    checked.class.change_settings("hw1", |settings| settings.unlock_at_ms = Some(later_ms));
    assert!(checked.checker("ada").checker.unwrap().files.is_empty() && readable(&checked).is_empty());
}

#[test]
fn rejects_checker_with_only_public_tests() {
    let mut checked = CheckFixture::without_checker();
    let upload_id = checked.class.upload_directory("ines", &[(PUBLIC_TESTS, b"some")]);
    assert_eq!(checked.change("ines", CheckerSettings { upload_id, ..graded() }).unwrap_err(), "INVALID_ARGUMENT");
}
