//! Fuzz targets for Lectern's parsers and state machine.
//!
//! Each target takes untrusted bytes, and panics if the code under test panics or violates a property, such as a round
//! trip. Start reading at `TARGETS`, which lists all targets.
//!
//! `scripts/fuzz` runs the targets under libFuzzer, using the program in `libfuzzer/`. `tests/seeds.rs` runs them as
//! ordinary tests, on the files in `seeds/` and on random mutations of those files.

#![cfg(target_os = "linux")]

mod checkers;
mod commands;
mod credentials;
mod documents;
mod domain;
mod files;
mod folders;
mod lti;
mod passages;
mod projects;
mod round_trip;
mod search;
mod storage;
mod texts;

/// A fuzz target. It panics if the input exposes a bug.
pub type Target = fn(&[u8]);

/// All fuzz targets, sorted by name. `scripts/fuzz` reads the names from these lines.
pub const TARGETS: [(&str, Target); 58] = [
    ("answer", texts::answer),
    ("apply", domain::apply),
    ("bundle", checkers::bundle),
    ("canvas", files::canvas),
    ("code", texts::code),
    ("compiler_output", checkers::compiler_output),
    ("course", files::course),
    ("credential", credentials::credential),
    ("dates", texts::dates),
    ("decode", texts::decoded),
    ("diagnosis", texts::diagnosis),
    ("draft", texts::draft),
    ("folder", folders::folder),
    ("formula", texts::formula),
    ("gift", files::gift),
    ("git_command", commands::git_command),
    ("grades", domain::grades),
    ("html", files::html),
    ("id_token", credentials::id_token),
    ("inline_tests", projects::inline_tests),
    ("items", files::items),
    ("join_token", texts::join_token),
    ("late_rule", texts::late_rule),
    ("latex", texts::latex),
    ("listing", files::listing),
    ("lti", lti::lti),
    ("markdown", texts::markdown),
    ("model_stream", texts::model_stream),
    ("moodle_xml", files::moodle_xml),
    ("notebook", files::notebook),
    ("ods", files::ods),
    ("packed", files::packed),
    ("pages", texts::pages),
    ("pdf_layout", documents::pdf_layout),
    ("people", domain::people),
    ("qti", files::qti),
    ("quiz", files::quiz),
    ("receipt", files::receipt),
    ("recipe", checkers::recipe),
    ("roster", domain::roster),
    ("rubric", files::rubric),
    ("s3_response", storage::s3_response),
    ("search_query", search::query),
    ("ssh_command", commands::ssh_command),
    ("ssh_key", credentials::ssh_key),
    ("table", files::table),
    ("teams", domain::teams),
    ("test_output", projects::test_output),
    ("test_pattern", checkers::test_pattern),
    ("test_plan", projects::test_plan),
    ("test_report", checkers::test_report),
    ("trace", checkers::trace),
    ("tutor_answer", texts::tutor_answer),
    ("tutor_question", passages::tutor_question),
    ("tutor_quote", passages::tutor_quote),
    ("typed", texts::typed),
    ("word_layout", documents::word_layout),
    ("workflow", texts::workflow),
];

/// Returns the target with the given name.
///
/// # Panics
/// Panics if there is no such target.
pub fn target(name: &str) -> Target {
    let found = TARGETS.iter().find(|(known, _)| *known == name);
    found.unwrap_or_else(|| panic!("there is no target `{name}`")).1
}
