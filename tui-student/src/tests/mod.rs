//! Tests of the student program against a fake server: user flows, screen snapshots and random key presses.

pub mod accounts;
mod allowances;
mod changes;
mod courses;
pub mod fixtures;
mod flows;
mod menu;
mod more_pictures;
mod numbers;
pub mod pictures;
mod previews;
mod random;
mod reading;
pub mod server;
pub mod tutor;
mod typing;

use std::path::Path;

use lectern_frontend::session::Query;
use lectern_test_kit::screens::{FormWalk, Harness, check_guides, check_released_keys, check_scopes};
use lectern_tui_kit::operation::Operation;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::Screen;
use lectern_tui_kit::shared::account;
use lectern_tui_kit::theme::ThemeName;

use crate::app::cli::Cli;
use crate::app::keys::SCOPES;
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::Student;

/// Tuesday 24 November 2026, 12:00 UTC.
pub const NOW_MS: i64 = 1_795_521_600_000;
pub const HOUR_MS: i64 = 3_600_000;
pub const DAY_MS: i64 = 24 * HOUR_MS;

/// Returns the directory that contains the user guides.
pub fn docs() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs"))
}

pub fn sample_assignment() -> AssignmentRef {
    AssignmentRef::new("cs101", "hw2")
}

/// Returns the model of a user who is signed in.
pub fn model() -> Model {
    Model::new(account::State::signed_in("zoe"))
}

/// Returns the render context of most tests.
pub fn dark() -> RenderContext {
    RenderContext::new(ThemeName::Dark, false)
}

/// Starts the program on the screen `first`, with a signed-in user.
pub fn open(first: impl Screen<Student> + 'static) -> Harness<Student> {
    open_in(dark(), first)
}

/// Like [`open`], but with the given render context.
pub fn open_in(ctx: RenderContext, first: impl Screen<Student> + 'static) -> Harness<Student> {
    Harness::with_render_context(model(), first, NOW_MS, ctx)
}

/// Like [`open`], and then [`settle`].
pub fn loaded(first: impl Screen<Student> + 'static) -> Harness<Student> {
    let mut harness = open(first);
    settle(&mut harness);
    harness
}

/// Answers all that is pending with the sample course's data.
pub fn settle(harness: &mut Harness<Student>) {
    harness.serve(&mut server::ServerMode::Ready);
}

/// Like [`settle`], but answers each query of type `Q` with `output`.
pub fn settle_with<Q: Query<Output: Clone>>(harness: &mut Harness<Student>, output: &Q::Output) {
    harness.serve_with(&mut server::ServerMode::Ready, |call| call.query(|_: &Q| output.clone()));
}

/// Presses keys, and then calls [`settle`].
pub fn press(harness: &mut Harness<Student>, keys: &str) {
    harness.keys(keys);
    settle(harness);
}

/// Returns the operations of type `T` that wait for an answer.
pub fn pending<T: Clone + 'static>(harness: &Harness<Student>) -> Vec<T> {
    harness.pending().filter_map(Operation::get).cloned().collect()
}

#[test]
fn every_form_obeys_the_rules() {
    let assignment = lectern_proto::v1::Assignment::default();
    let mut walk = FormWalk::default();
    walk.visit("attend", true, || open(crate::attendance::screen::form()));
    walk.visit("extension", true, || open(crate::extensions::screen::form(&assignment)));
    walk.visit("help queue", true, || crate::help_queue::tests::at_home(None, "o"));
    walk.visit("seat", false, || open(crate::help_queue::form::TicketForm::moving("cs101", "window")));
    walk.visit("ssh key", true, || open(crate::ssh_keys::screen::add_form()));
    walk.finish(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src"));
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

#[test]
fn features_do_not_depend_on_each_other_in_circles() {
    lectern_test_kit::screens::check_features(&std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("src"));
}
