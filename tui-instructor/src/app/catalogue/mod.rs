//! Everything that staff can do from any screen, by what it acts on. If a word finds several entries, the earlier one
//! comes first.

mod account;
mod assignment;
mod course;
mod office_hours;
mod people;
mod results;
mod shell_only;
mod signposts;
mod student;

use lectern_frontend::session::Query;
use lectern_proto::v1;
use lectern_tui_kit::catalogue;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::selection::Selection;
pub use shell_only::SHELL_ONLY;
pub use signposts::{RELATED_COMMANDS, SIGNPOSTS};

use crate::app::{Cx, Instructor, Job};
use crate::ui::records;

type Entry = catalogue::Entry<Instructor>;

/// The whole catalogue.
pub const CATALOGUE: &[&[Entry]] = &[
    assignment::ENTRIES,
    course::ENTRIES,
    results::ENTRIES,
    student::ENTRIES,
    people::ENTRIES,
    office_hours::ENTRIES,
    account::ENTRIES,
];

/// Runs `query`, and then `open` with its result.
fn with<Q: Query>(query: Q, cx: &mut Cx<'_>, open: impl FnOnce(Q::Output, &mut Cx<'_>) + 'static) {
    cx.start(Job::query(query, open));
}

/// Reads the latest version of the selected assignment, and passes it to `open`.
fn with_assignment(selection: &Selection, cx: &mut Cx<'_>, open: impl FnOnce(v1::Assignment, &mut Cx<'_>) + 'static) {
    with(records::Assignment::of(&selection.hw()), cx, open);
}

/// Explains why an entry can't go on with what it has read.
fn refuse(reason: impl Into<String>, cx: &mut Cx<'_>) {
    cx.toast(Tone::Bad, reason);
}
