//! Tests that commands write the same bytes and give the same responses as in every release of this format. Otherwise,
//! nodes would diverge during a rolling upgrade. `README.md` describes the recording.

mod state;

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::Read;
use std::path::{Path, PathBuf};

use flate2::read::GzDecoder;
use lectern_lms::{Change, Overlay, apply};
use lectern_proto::FORMAT;
use lectern_proto::internal::v1::{Command, Outcome, outcome};
use prost::Message;

use state::{State, table};

/// Marks a part that repeats an earlier one.
const REFERENCE_BIT: u32 = 1 << 31;
/// The number of differences that a failure shows in full.
const SHOWN_DIFFERENCES: usize = 3;
/// A recording must have at least this many kinds of commands.
const MIN_KINDS: usize = 130;
/// Each of these commands must succeed in a recording.
const GRADING_COMMANDS: [&str; 8] =
    ["SetGrade", "ChangeGrades", "MarkAttendance", "RerunChecks", "SetTeam", "CheckIn", "SetRubric", "RegradeItem"];

/// Iterates over the parts of a recording, resolving references to earlier parts.
struct Parts<'a> {
    rest: &'a [u8],
    seen: Vec<&'a [u8]>,
}

impl<'a> Iterator for Parts<'a> {
    type Item = &'a [u8];

    fn next(&mut self) -> Option<&'a [u8]> {
        let (head, rest) = self.rest.split_first_chunk()?;
        let head = u32::from_le_bytes(*head);
        if head & REFERENCE_BIT != 0 {
            self.rest = rest;
            return Some(self.seen[(head & !REFERENCE_BIT) as usize]);
        }

        let (part, rest) = rest.split_at(head as usize);
        self.rest = rest;
        self.seen.push(part);
        Some(part)
    }
}

fn number(part: &[u8]) -> u64 {
    u64::from_le_bytes(part.try_into().expect("a number has 8 bytes"))
}

/// A command, and what the release made of it.
struct Recorded<'a> {
    index: u64,
    command: &'a [u8],
    digest_prefix: &'a [u8],
    outcome: Outcome,
}

impl Recorded<'_> {
    /// Returns the command's body as text, such as `SetGrade(SetGradeRequest { .. })`.
    fn body(&self) -> String {
        let command = Command::decode(self.command).expect("the recorded command decodes");
        format!("{:?}", command.body.expect("a command has a body"))
    }

    /// Applies the command. Returns a description of how the result differs from the recording, if it does.
    fn replay(&self, state: &mut State) -> Option<String> {
        let mut overlay = Overlay::new(state);
        let applied = match apply(self.index, 1, self.command, &mut overlay) {
            Ok(applied) => applied,
            Err(error) => return Some(error.to_string()),
        };
        let changes = overlay.into_changes();

        if applied.outcome != self.outcome {
            return Some(format!("answers    {}\ninstead of {}", describe(&applied.outcome), describe(&self.outcome)));
        }
        if !applied.changes_digest.starts_with(self.digest_prefix) {
            let rows: Vec<String> = changes.iter().map(describe_change).collect();
            return Some(format!("writes other rows than the release. It now writes:\n{}", rows.join("\n")));
        }

        state.tables.commit(changes);
        None
    }
}

fn describe(outcome: &Outcome) -> String {
    match &outcome.result {
        Some(outcome::Result::Response(bytes)) => format!("{} {:?}", bytes.escape_ascii(), outcome.rows),
        other => format!("{other:?}"),
    }
}

fn describe_change(change: &Change) -> String {
    let value = change.value.as_deref().unwrap_or(b"(deleted)");
    format!("  {:?} {}: {}", change.table, change.key.escape_ascii(), value.escape_ascii())
}

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/replay")
}

fn recording_name() -> String {
    format!("format-{FORMAT}.gz")
}

/// Returns true if the changelog's heading for this version has a date.
fn is_released() -> bool {
    let changelog = fs::read_to_string(folder().join("../../../../CHANGELOG.md")).expect("the changelog exists");
    let heading = concat!("## ", env!("CARGO_PKG_VERSION"), " (");
    let date = changelog.lines().find_map(|line| line.strip_prefix(heading)).expect("the changelog has this version");
    date.starts_with(|first: char| first.is_ascii_digit())
}

fn read_recording(path: &Path) -> Vec<u8> {
    let file = File::open(path).expect("the recording is readable");
    let mut bytes = Vec::new();
    GzDecoder::new(file).read_to_end(&mut bytes).expect("the recording is intact");
    bytes
}

/// Replays a recording, and panics if it is incomplete or a result differs.
fn check(recording: &[u8]) {
    let mut parts = Parts { rest: recording, seen: Vec::new() };
    let mut state = State::default();
    let mut title = String::new();
    let mut has_diverged = false;
    let mut kinds = BTreeSet::new();
    let mut missing = GRADING_COMMANDS.to_vec();
    let mut differences = Vec::new();

    while let Some(step) = parts.next() {
        let mut part = || parts.next().expect("the recorded step is complete");
        match step {
            b"W" => {
                state = State::default();
                title = String::from_utf8_lossy(part()).into();
                has_diverged = false;
            }
            b"P" => {
                let change = Change { table: table(part()[0]), key: part().to_vec(), value: Some(part().to_vec()) };
                state.tables.commit(vec![change]);
            }
            b"D" => state.tables.commit(vec![Change { table: table(part()[0]), key: part().to_vec(), value: None }]),
            b"B" => state.batch_limit = usize::try_from(number(part())).unwrap_or(usize::MAX),
            b"C" => {
                let recorded = Recorded {
                    index: number(part()),
                    command: part(),
                    digest_prefix: part(),
                    outcome: Outcome::decode(part()).expect("the recorded outcome decodes"),
                };
                let body = recorded.body();
                let kind = body.split('(').next().unwrap_or_default();
                kinds.insert(kind.to_owned());
                if matches!(recorded.outcome.result, Some(outcome::Result::Response(_))) {
                    missing.retain(|name| *name != kind);
                }

                // Once a scenario has diverged, its remaining results are meaningless.
                if !has_diverged && let Some(difference) = recorded.replay(&mut state) {
                    differences.push(format!("entry {} of {title}: {body}\n{difference}", recorded.index));
                    has_diverged = true;
                }
            }
            _ => panic!("{title} has an unknown step"),
        }
    }

    let count = differences.len();
    differences.truncate(SHOWN_DIFFERENCES);
    assert!(
        count == 0,
        "{count} scenarios differ from format {FORMAT}; see tests/replay/README.md\n\n{}",
        differences.join("\n\n")
    );
    assert!(kinds.len() >= MIN_KINDS, "the recording has only {} kinds of commands", kinds.len());
    assert!(missing.is_empty(), "these commands never succeed: {missing:?}");
}

#[test]
fn same_bytes_as_released_format() {
    let path = folder().join(recording_name());
    if path.exists() {
        check(&read_recording(&path));
    } else {
        // The rules of a format can change until it is released.
        assert!(!is_released(), "format {FORMAT} has no recording; run scripts/record-replay");
    }
}

#[test]
fn no_other_format_has_a_recording() {
    for entry in fs::read_dir(folder()).expect("the folder exists") {
        let path = entry.expect("the folder is readable").path();
        if path.extension().is_some_and(|extension| extension == "gz") {
            assert!(path.ends_with(recording_name()), "delete {}", path.display());
        }
    }
}
