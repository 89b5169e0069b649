//! Recognises a solution in another file, even after it was renamed, reformatted, commented or quoted in a page.

use std::collections::HashSet;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};

/// The number of consecutive words that are compared.
const RUN_WORDS: usize = 5;
/// Two programs can share fewer runs by chance.
const MIN_SHARED_RUNS: usize = 12;
/// So many shared runs are a copy, even if they are a small part of the solution.
const MANY_SHARED_RUNS: usize = 100;
const COMMENT_STARTS: [&str; 6] = ["#", "//", "/*", "* ", "--", ";"];

/// The runs of words in a text, without its punctuation and its lines of comments.
#[derive(Clone, Debug, Default)]
pub struct Fingerprint(HashSet<u64>);

impl Fingerprint {
    /// Takes the fingerprint of a file.
    pub fn of(content: &[u8]) -> Self {
        // A notebook has its line ends as `\n`, and UTF-16 has a zero byte in each ASCII letter.
        let text = String::from_utf8_lossy(content).replace("\\n", "\n").replace('\0', "");
        let code = text.lines().filter(|line| !is_comment(line));
        let words = code.flat_map(|line| line.split(|letter: char| !letter.is_alphanumeric() && letter != '_'));
        let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
        Self(words.windows(RUN_WORDS).map(hash).collect())
    }

    /// Forgets what `starter` has too, so that only the work of solving it remains.
    pub fn subtract(&mut self, starter: &Self) {
        self.0.retain(|run| !starter.0.contains(run));
    }

    /// Returns true if `other` has at least half of this text, or a long part of it.
    pub fn is_copied_in(&self, other: &Self) -> bool {
        let shared = self.0.intersection(&other.0).count();
        shared >= MANY_SHARED_RUNS || (shared >= MIN_SHARED_RUNS && 2 * shared >= self.0.len())
    }
}

fn is_comment(line: &str) -> bool {
    let line = line.trim_start_matches([' ', '\t', '"', ',']);
    COMMENT_STARTS.iter().any(|start| line.starts_with(start))
}

fn hash(run: &[&str]) -> u64 {
    let mut hasher = DefaultHasher::new();
    run.hash(&mut hasher);
    hasher.finish()
}
