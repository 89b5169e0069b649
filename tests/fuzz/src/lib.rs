//! Fuzz targets for Lectern's parsers and state machine.
//!
//! Each target takes untrusted bytes, and panics if the code under test panics or violates a property, such as a round
//! trip. Start reading at `TARGETS`, which lists all targets. The targets are implemented in `domain` (commands and
//! imports), `files` (file formats) and `texts` (typed and displayed text).
//!
//! `scripts/fuzz` runs the targets under libFuzzer, using the binaries in `libfuzzer/`. `tests/seeds.rs` runs them as
//! ordinary tests, on the files in `seeds/` and on random mutations of those files.

mod domain;
mod files;
mod round_trip;
mod texts;

/// A fuzz target. It panics if the input exposes a bug.
pub type Target = fn(&[u8]);

/// All fuzz targets, sorted by name.
pub const TARGETS: [(&str, Target); 32] = [
    ("answer", texts::answer),
    ("apply", domain::apply),
    ("canvas", files::canvas),
    ("code", texts::code),
    ("course", files::course),
    ("dates", texts::dates),
    ("decode", texts::decoded),
    ("diagnosis", texts::diagnosis),
    ("draft", texts::draft),
    ("formula", texts::formula),
    ("gift", files::gift),
    ("grades", domain::grades),
    ("items", files::items),
    ("join_token", texts::join_token),
    ("latex", texts::latex),
    ("listing", files::listing),
    ("markdown", texts::markdown),
    ("model_stream", texts::model_stream),
    ("moodle_xml", files::moodle_xml),
    ("notebook", files::notebook),
    ("ods", files::ods),
    ("packed", files::packed),
    ("pages", texts::pages),
    ("people", domain::people),
    ("qti", files::qti),
    ("quiz", files::quiz),
    ("receipt", files::receipt),
    ("roster", domain::roster),
    ("rubric", files::rubric),
    ("table", files::table),
    ("teams", domain::teams),
    ("typed", texts::typed),
];

/// Returns the target with the given name.
///
/// # Panics
/// Panics if there is no such target.
pub fn target(name: &str) -> Target {
    let found = TARGETS.iter().find(|(known, _)| *known == name);
    found.unwrap_or_else(|| panic!("there is no target `{name}`")).1
}
