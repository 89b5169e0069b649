//! Generates corrupted PDFs, and checks that reading them never crashes or hangs the caller.

use std::fs;
use std::panic::catch_unwind;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use lectern_documents::extract::{DEFAULT_ADDRESS_SPACE_BYTES, ExtractError, Limits, extract_pages};

/// The number of corrupted copies per document and kind of mutation.
const COPIES: u64 = 6;
/// The extraction limits for each document.
const LIMITS: Limits = Limits {
    wall: Duration::from_secs(20),
    cpu_seconds: 10,
    address_space_bytes: DEFAULT_ADDRESS_SPACE_BYTES,
    max_output_bytes: 32 << 20,
};
/// Extra time allowed beyond the wall-clock limit, because a busy machine can be slow to kill the child.
const GRACE: Duration = Duration::from_mins(1);

/// The outcomes of reading a set of documents.
#[derive(Debug, Default)]
pub struct Tally {
    /// The number of documents that yielded pages.
    pub read: u32,
    /// The number of documents that were rejected because of their content.
    pub refused: u32,
    /// Descriptions of failures in the extractor itself: hangs, panics and helper errors.
    pub failures: Vec<String>,
}

impl Tally {
    /// Extracts a document with `helper`, as the server would, and records the outcome.
    pub fn check(&mut self, helper: &Path, file: &Path, name: &str) {
        let started = Instant::now();
        let result = catch_unwind(|| extract_pages(helper, file, &LIMITS));
        let elapsed = started.elapsed();
        let problem = match result {
            _ if elapsed > LIMITS.wall + GRACE => format!("it held its reader for {elapsed:?}"),
            Err(_) => "its reader panicked".into(),
            Ok(Err(
                error @ (ExtractError::Helper { .. }
                | ExtractError::HelperMissing { .. }
                | ExtractError::Unreadable { .. }),
            )) => error.to_string(),
            Ok(Err(_)) => return self.refused += 1,
            Ok(Ok(_)) => return self.read += 1,
        };
        self.failures.push(format!("{name}: {problem}"));
    }

    /// Checks corrupted copies of the sample course's PDFs. The copies are the same on every run.
    pub fn check_mutated_samples(&mut self, helper: &Path) {
        let copy = tempfile::NamedTempFile::new().expect("a temporary file");
        for sample in find_pdfs(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../data/sample-course/materials")) {
            let original = fs::read(&sample).expect("the sample is readable");
            for (kind, mutate) in MUTATIONS {
                for seed in 1..=COPIES {
                    let mut bytes = original.clone();
                    mutate(&mut bytes, &mut Rng(seed));
                    fs::write(copy.path(), bytes).expect("the file is writable");
                    self.check(helper, copy.path(), &format!("{} {kind}, seed {seed}", sample.display()));
                }
            }
        }
    }
}

/// Returns all PDFs in a folder and its subfolders, sorted by path.
pub fn find_pdfs(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).unwrap_or_else(|error| panic!("{} cannot be read: {error}", folder.display()));
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.expect("the folder is readable").path()).collect();
    paths.sort();
    let is_pdf = |path: &PathBuf| path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("pdf"));
    paths
        .into_iter()
        .flat_map(|path| if path.is_dir() { find_pdfs(&path) } else { vec![path] })
        .filter(is_pdf)
        .collect()
}

/// A deterministic xorshift64 random number generator.
struct Rng(u64);

impl Rng {
    fn below(&mut self, bound: usize) -> usize {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        usize::try_from(self.0 % bound as u64).expect("the value fits in usize")
    }

    fn byte(&mut self) -> u8 {
        u8::try_from(self.below(256)).expect("it is below 256")
    }
}

type Mutation = fn(&mut Vec<u8>, &mut Rng);

const MUTATIONS: [(&str, Mutation); 4] = [
    ("cut off", |bytes, rng| bytes.truncate(rng.below(bytes.len()))),
    ("overwritten", |bytes, rng| {
        for _ in 0..20 {
            let at = rng.below(bytes.len());
            bytes[at] = rng.byte();
        }
    }),
    ("with a block moved", |bytes, rng| {
        let start = rng.below(bytes.len());
        let end = (start + 500).min(bytes.len());
        let block: Vec<u8> = bytes.drain(start..end).collect();
        let to = rng.below(bytes.len() + 1);
        bytes.splice(to..to, block);
    }),
    // Changing digits corrupts lengths, offsets and object numbers.
    ("with other digits", |bytes, rng| {
        for byte in bytes.iter_mut().filter(|byte| byte.is_ascii_digit()) {
            if rng.below(50) == 0 {
                *byte = b'0' + rng.byte() % 10;
            }
        }
    }),
];
