//! Tests that commands applied by the first release still produce the same state and responses.
//!
//! The file `replay/0.1.0` was recorded from that release's own tests, and from some tests that create a cluster. It
//! holds scenarios that each start with empty tables.
//!
//! The file is a sequence of parts. Each part starts with a 4-byte little-endian number, which is normally the part's
//! length. If the highest bit is set, the number is instead the index of an identical earlier part. Several parts form
//! a step, and the first part gives the step's type:
//!
//! | step | parts |
//! |---|---|
//! | `W` | name of the scenario that starts here |
//! | `P` | table, key and value of a row that the test wrote directly |
//! | `D` | table and key of a row that the test deleted directly |
//! | `C` | log index, command, digest of its changes, outcome |

use std::collections::BTreeSet;
use std::fs;

use lectern_lms::memory::MemoryStore;
use lectern_lms::{ALL_TABLES, Change, Overlay, Table, apply};
use lectern_proto::internal::v1::{Command, Outcome};
use prost::Message;

/// Iterates over the parts of a replay file, resolving references to earlier parts.
struct Parts<'a> {
    rest: &'a [u8],
    seen: Vec<&'a [u8]>,
}

impl<'a> Iterator for Parts<'a> {
    type Item = &'a [u8];

    fn next(&mut self) -> Option<&'a [u8]> {
        let (head, rest) = self.rest.split_first_chunk()?;
        let (is_reference, number) = (head[3] & 0x80 > 0, (u32::from_le_bytes(*head) & !(1 << 31)) as usize);
        if is_reference {
            self.rest = rest;
            return Some(self.seen[number]);
        }
        let (part, rest) = rest.split_at(number);
        self.rest = rest;
        self.seen.push(part);
        Some(part)
    }
}

fn table(number: &[u8]) -> Table {
    let found = ALL_TABLES.iter().find(|table| [**table as u8] == number);
    *found.unwrap_or_else(|| panic!("there is no table {number:?}"))
}

/// Returns the kind of a command, such as `SetGrade`.
fn kind(command: &Command) -> String {
    let body = format!("{:?}", command.body.as_ref().expect("a command has a body"));
    body.split('(').next().unwrap_or_default().to_owned()
}

/// Applies a command and compares the result with the recording. If the two match, commits the command's changes.
/// Otherwise returns a description of the difference.
fn replay(store: &mut MemoryStore, index: u64, command: &[u8], digest: &[u8], outcome: &[u8]) -> Option<String> {
    let mut overlay = Overlay::new(store);
    let applied = match apply(index, 1, command, &mut overlay) {
        Ok(applied) => applied,
        Err(error) => return Some(error.to_string()),
    };
    let changes = overlay.into_changes();
    let outcome = Outcome::decode(outcome).expect("the recorded outcome decodes");
    if applied.outcome != outcome {
        return Some(format!("answers {:?}\ninstead of {outcome:?}", applied.outcome));
    }
    if applied.changes_digest != digest {
        return Some(format!("changes {changes:?}"));
    }
    store.commit(changes);
    None
}

#[test]
fn first_release_commands_replay_identically() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/replay/0.1.0");
    let scenarios = fs::read(path).expect("the replay file is readable");
    let mut parts = Parts { rest: &scenarios, seen: Vec::new() };
    let (mut store, mut title, mut command_number) = (MemoryStore::default(), String::new(), 0);
    let (mut kinds, mut differences, mut diverged) = (BTreeSet::new(), Vec::new(), false);
    while let Some(step) = parts.next() {
        let mut part = || parts.next().expect("the recorded step is complete");
        match step {
            b"W" => {
                (store, title, command_number, diverged) =
                    (MemoryStore::default(), String::from_utf8_lossy(part()).into(), 0, false);
            }
            b"P" => {
                let change = Change { table: table(part()), key: part().to_vec(), value: Some(part().to_vec()) };
                store.commit(vec![change]);
            }
            b"D" => store.commit(vec![Change { table: table(part()), key: part().to_vec(), value: None }]),
            b"C" => {
                command_number += 1;
                let index = u64::from_le_bytes(part().try_into().expect("an index has 8 bytes"));
                let (command, digest, outcome) = (part(), part(), part());
                // Once a scenario has diverged, its remaining results are meaningless.
                if diverged {
                    continue;
                }
                let decoded = Command::decode(command).expect("the recorded command decodes");
                if let Some(difference) = replay(&mut store, index, command, digest, outcome) {
                    differences.push(format!("command {command_number} of {title}: {decoded:?}\n{difference}"));
                    diverged = true;
                }
                kinds.insert(kind(&decoded));
            }
            _ => panic!("there is an unknown step after command {command_number} of {title}"),
        }
    }
    assert!(differences.is_empty(), "{} stories differ\n{}", differences.len(), differences.join("\n\n"));
    assert!(kinds.len() >= 90, "the scenarios cover too few commands: {kinds:?}");
}
