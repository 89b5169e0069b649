//! Tests of the student program against a fake server: user flows, screen snapshots and random key presses.

mod accounts;
mod allowances;
mod changes;
mod chat;
mod courses;
mod drafts;
mod feedback;
mod fixtures;
mod flows;
mod home;
mod late;
mod more_pictures;
mod numbers;
mod pictures;
mod practice;
mod quizzes;
mod random;
mod reading;
mod server;
mod submissions;
mod tutor;
mod workbench;

use std::path::Path;

use lectern_tui_kit::screen::Screen;
use lectern_tui_kit::shared::account;
use lectern_tui_kit::testkit::{Harness, check_guides, check_released_keys, check_scopes};

use crate::actions::SCOPES;
use crate::cli::Cli;
use crate::model::{AssignmentRef, Model};
use crate::program::Student;

/// Tuesday 24 November 2026, 12:00 UTC.
const NOW_MS: i64 = 1_795_521_600_000;
const HOUR_MS: i64 = 3_600_000;
const DAY_MS: i64 = 24 * HOUR_MS;

/// Returns the directory that contains the user guides.
fn docs() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs"))
}

fn sample_assignment() -> AssignmentRef {
    AssignmentRef::new("cs101", "hw2")
}

/// Starts the program on the screen `first`, with a signed-in user.
fn open(first: impl Screen<Student> + 'static) -> Harness<Student> {
    Harness::new(Model::new(account::State::signed_in("zoe")), first, NOW_MS)
}

#[test]
fn key_bindings_do_not_conflict() {
    check_scopes(SCOPES);
}

/// Screens for entering an answer, a message or a path are exempt, because they have their own key bindings.
/// `check_scopes` covers the keys that all programs share, such as `a`.
#[test]
fn letter_keys_are_consistent_across_screens() {
    const OWN_KEYS: [&str; 4] = ["take", "practice", "pick", "write"];
    let meanings: [(&str, &[&str]); 2] = [("c", &["calendar"]), ("f", &["files", "add-files", "next-file"])];
    let actions =
        SCOPES.iter().filter(|scope| !OWN_KEYS.contains(&scope.name)).flat_map(lectern_tui_kit::action::Scope::actions);
    for action in actions {
        for (key, names) in meanings {
            assert!(!action.keys.contains(&key) || names.contains(&action.name), "{key}: {}", action.name);
        }
    }
}

#[test]
fn key_guide_and_man_page_are_current() {
    check_guides::<Cli>(docs(), SCOPES);
}

#[test]
fn released_keys_toml_keeps_its_meaning() {
    check_released_keys("lectern-student", SCOPES, concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/released").as_ref());
}
