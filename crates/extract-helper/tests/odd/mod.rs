//! Documents that nobody meant to write, and whether they harm who reads them.

use std::fs;
use std::panic::catch_unwind;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use lectern_extract::{DEFAULT_ADDRESS_SPACE_BYTES, ExtractError, Limits, extract_pages};

/// Changed copies of each document, of each kind of change.
const COPIES: u64 = 12;
/// The limits for a document here.
const LIMITS: Limits = Limits {
    wall: Duration::from_secs(20),
    cpu_seconds: 10,
    address_space_bytes: DEFAULT_ADDRESS_SPACE_BYTES,
    max_output_bytes: 32 << 20,
};
/// Beyond that, a busy machine may take so long to end a child.
const GRACE: Duration = Duration::from_mins(1);

/// The results of reading documents.
#[derive(Debug, Default)]
pub struct Tally {
    /// They have pages.
    pub read: u32,
    /// They were refused, with a reason that is theirs.
    pub refused: u32,
    /// The errors that are the reader's fault.
    pub harm: Vec<String>,
}

impl Tally {
    /// Has `helper` read a document, as a server does.
    pub fn take(&mut self, helper: &Path, file: &Path, name: &str) {
        let begun = Instant::now();
        let read = catch_unwind(|| extract_pages(helper, file, &LIMITS));
        let took = begun.elapsed();
        let problem = match read {
            _ if took > LIMITS.wall + GRACE => format!("it held its reader for {took:?}"),
            Err(_) => "its reader panicked".into(),
            Ok(Err(
                error @ (ExtractError::Helper { .. }
                | ExtractError::HelperMissing { .. }
                | ExtractError::Unreadable { .. }),
            )) => error.to_string(),
            Ok(Err(_)) => return self.refused += 1,
            Ok(Ok(_)) => return self.read += 1,
        };
        self.harm.push(format!("{name}: {problem}"));
    }

    /// Has it read changed copies of the sample course's documents, the same ones each time.
    pub fn take_changed_samples(&mut self, helper: &Path) {
        let copy = tempfile::NamedTempFile::new().expect("a temporary file");
        for sample in documents(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../data/sample-course/materials")) {
            let sound = fs::read(&sample).expect("the sample is readable");
            for (kind, change) in CHANGES {
                for seed in 1..=COPIES {
                    let mut bytes = sound.clone();
                    change(&mut bytes, &mut Dice(seed));
                    fs::write(copy.path(), bytes).expect("the file is writable");
                    self.take(helper, copy.path(), &format!("{} {kind}, seed {seed}", sample.display()));
                }
            }
        }
    }
}

/// The PDFs in a folder and in those below it, in order.
pub fn documents(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).unwrap_or_else(|error| panic!("{} cannot be read: {error}", folder.display()));
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.expect("the folder is readable").path()).collect();
    paths.sort();
    let is_pdf = |path: &PathBuf| path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("pdf"));
    paths
        .into_iter()
        .flat_map(|path| if path.is_dir() { documents(&path) } else { vec![path] })
        .filter(is_pdf)
        .collect()
}

/// xorshift64: the same numbers for a seed.
struct Dice(u64);

impl Dice {
    fn below(&mut self, most: usize) -> usize {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        usize::try_from(self.0 % most as u64).expect("it is below a usize")
    }

    fn byte(&mut self) -> u8 {
        u8::try_from(self.below(256)).expect("it is below 256")
    }
}

type Change = fn(&mut Vec<u8>, &mut Dice);

const CHANGES: [(&str, Change); 4] = [
    ("cut off", |bytes, dice| bytes.truncate(dice.below(bytes.len()))),
    ("overwritten", |bytes, dice| {
        for _ in 0..20 {
            let at = dice.below(bytes.len());
            bytes[at] = dice.byte();
        }
    }),
    ("with a block moved", |bytes, dice| {
        let start = dice.below(bytes.len());
        let end = (start + 500).min(bytes.len());
        let block: Vec<u8> = bytes.drain(start..end).collect();
        let to = dice.below(bytes.len() + 1);
        bytes.splice(to..to, block);
    }),
    // Lengths, offsets and names of objects are made of digits.
    ("with other digits", |bytes, dice| {
        for byte in bytes.iter_mut().filter(|byte| byte.is_ascii_digit()) {
            if dice.below(50) == 0 {
                *byte = b'0' + dice.byte() % 10;
            }
        }
    }),
];
