//! Applies the cases on standard input, and writes a replay to standard output. `scripts/record-replay` builds this
//! program as an example of the commit that it records. `../README.md` describes the format.

mod state;

use std::collections::{BTreeMap, HashMap};
use std::io::{self, Read, Write};

use lectern_lms::{Change, Overlay, apply};
use prost::Message;

use state::{State, table};

const REFERENCE_BIT: u32 = 1 << 31;
/// Digests don't compress, and this prefix is enough to notice a change.
const DIGEST_BYTES: usize = 8;
/// A few full chunks of random bytes would double the size of the replay.
const MAX_PART_BYTES: usize = 100_000;

type Rows = BTreeMap<(u8, Vec<u8>), Vec<u8>>;

struct Case {
    title: Vec<u8>,
    index: Vec<u8>,
    batch_limit: Vec<u8>,
    command: Vec<u8>,
    rows: Rows,
}

fn read_part(input: &mut impl Read) -> Option<Vec<u8>> {
    let mut length = [0; 4];
    input.read_exact(&mut length).ok()?;
    let mut part = vec![0; u32::from_le_bytes(length) as usize];
    input.read_exact(&mut part).expect("the part is complete");
    Some(part)
}

fn read_case(input: &mut impl Read) -> Option<Case> {
    let title = read_part(input)?;
    let mut next = || read_part(input).expect("the case is complete");
    let index = next();
    let batch_limit = next();
    let command = next();

    let mut rows = Vec::new();
    while let [table] = next()[..] {
        rows.push(((table, next()), next()));
    }
    Some(Case { title, index, batch_limit, command, rows: Rows::from_iter(rows) })
}

#[derive(Default)]
struct Recorder {
    output: Vec<u8>,
    /// The number of each part that has been written.
    parts: HashMap<Vec<u8>, u32>,
    title: Vec<u8>,
    state: State,
    /// A copy of the rows in `state`, to compare with the next case.
    rows: Rows,
}

impl Recorder {
    fn write(&mut self, step: &[&[u8]]) {
        for &part in step {
            if let Some(number) = self.parts.get(part) {
                self.output.extend((number | REFERENCE_BIT).to_le_bytes());
            } else {
                self.parts.insert(part.to_vec(), self.parts.len() as u32);
                self.output.extend((part.len() as u32).to_le_bytes());
                self.output.extend(part);
            }
        }
    }

    fn commit(&mut self, changes: Vec<Change>) {
        for Change { table, key, value } in changes.clone() {
            match value {
                Some(value) => self.rows.insert((table as u8, key), value),
                None => self.rows.remove(&(table as u8, key)),
            };
        }
        self.state.tables.commit(changes);
    }

    /// Writes the steps that lead from the current state to that of `case`.
    fn prepare(&mut self, case: &Case) {
        let mut gone: Vec<_> = self.rows.keys().filter(|key| !case.rows.contains_key(key)).cloned().collect();
        if case.title != self.title || gone.len() > case.rows.len() / 2 {
            self.write(&[b"W", &case.title]);
            self.title.clone_from(&case.title);
            self.state = State::default();
            self.rows.clear();
            gone.clear();
        }

        for (number, key) in gone {
            self.write(&[b"D", &[number], &key]);
            self.commit(vec![Change { table: table(number), key, value: None }]);
        }
        for (row @ (number, key), value) in &case.rows {
            if self.rows.get(row) != Some(value) {
                self.write(&[b"P", &[*number], key, value]);
                self.commit(vec![Change { table: table(*number), key: key.clone(), value: Some(value.clone()) }]);
            }
        }

        let batch_limit = u64::from_le_bytes(case.batch_limit[..].try_into().unwrap()) as usize;
        if batch_limit != self.state.batch_limit {
            self.write(&[b"B", &case.batch_limit]);
            self.state.batch_limit = batch_limit;
        }
    }

    fn apply(&mut self, case: &Case) {
        let index = u64::from_le_bytes(case.index[..].try_into().unwrap());
        let mut overlay = Overlay::new(&self.state);
        let applied = apply(index, 1, &case.command, &mut overlay).expect("the command applies");
        let changes = overlay.into_changes();

        let digest = &applied.changes_digest[..DIGEST_BYTES];
        self.write(&[b"C", &case.index, &case.command, digest, &applied.outcome.encode_to_vec()]);
        self.commit(changes);
    }
}

fn main() -> io::Result<()> {
    let mut input = io::stdin().lock();
    let mut recorder = Recorder::default();
    while let Some(case) = read_case(&mut input) {
        if case.rows.values().chain([&case.command]).any(|part| part.len() > MAX_PART_BYTES) {
            continue;
        }
        recorder.prepare(&case);
        recorder.apply(&case);
    }
    io::stdout().write_all(&recorder.output)
}
