//! Keyed digests of the correct answers to questions.

use std::collections::HashSet;

use crate::v1;

use crate::fingerprint::numbers::numbers;
use crate::fingerprint::tokenizer::{join_words, runs, word_count, words};

/// A reply leaks an answer if it repeats this many consecutive words of the answer. Shorter runs of words also occur in
/// ordinary text.
pub const RUN_WORDS: usize = 6;
/// A correct answer with at most this many words is stored as a single phrase. Its words may also occur in ordinary
/// text, so the phrase only counts as a leak when a reply presents it as the answer.
pub const MAX_PHRASE_WORDS: usize = RUN_WORDS - 1;

type Digest = [u8; 16];

/// Digests of the texts that the tutor must not reveal. Each fingerprint uses a fresh random hash key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fingerprint {
    key: [u8; 32],
    numbers: HashSet<Digest>,
    phrases: HashSet<Digest>,
    runs: HashSet<Digest>,
}

impl Fingerprint {
    /// Creates an empty fingerprint with the given hash key.
    pub fn new(key: [u8; 32]) -> Self {
        Self { key, ..Self::default() }
    }

    /// Creates a fingerprint that protects the final number in `solution` and the wording of `text`.
    pub fn from_solution(key: [u8; 32], solution: &str, text: &str) -> Self {
        let mut fingerprint = Self::new(key);
        fingerprint.add_result(solution);
        fingerprint.add_text(text);
        fingerprint
    }

    /// Adds a correct answer. Depending on its content, the answer is stored as a number, as a short phrase or as runs
    /// of words.
    pub fn add_answer(&mut self, answer: &str) {
        let answer_words = words(answer);
        let numbers = numbers(answer);
        if let [number] = numbers.as_slice()
            && answer[..number.start].chars().chain(answer[number.end..].chars()).all(|c| !c.is_alphanumeric())
        {
            self.numbers.insert(self.digest(&number.value));
        } else if word_count(&answer_words) <= MAX_PHRASE_WORDS {
            let phrase = join_words(&answer_words);
            if !phrase.is_empty() {
                self.phrases.insert(self.digest(&phrase));
            }
        } else {
            self.add_text(answer);
        }
    }

    /// Adds the last number in a worked solution. That number is assumed to be the solution's result.
    pub fn add_result(&mut self, solution: &str) {
        if let Some(number) = numbers(solution).last() {
            self.numbers.insert(self.digest(&number.value));
        }
    }

    /// Adds a text that must not be quoted, by hashing each run of `RUN_WORDS` words.
    pub fn add_text(&mut self, text: &str) {
        let digests: Vec<_> = runs(&words(text), RUN_WORDS).map(|run| self.digest(&run)).collect();
        self.runs.extend(digests);
    }

    /// Returns true if the number is a correct answer. `value` must be normalised like `Number::value`.
    pub fn has_number(&self, value: &str) -> bool {
        !self.numbers.is_empty() && self.numbers.contains(&self.digest(value))
    }

    /// Returns true if the phrase is a correct answer. `phrase` must be in lower case, with single spaces between
    /// words.
    pub fn has_phrase(&self, phrase: &str) -> bool {
        !self.phrases.is_empty() && self.phrases.contains(&self.digest(phrase))
    }

    /// Returns true if this run of [`RUN_WORDS`] words occurs in a protected text.
    pub fn has_run(&self, run: &str) -> bool {
        !self.runs.is_empty() && self.runs.contains(&self.digest(run))
    }

    /// Returns true if the fingerprint has no digests.
    pub fn is_empty(&self) -> bool {
        self.numbers.is_empty() && self.phrases.is_empty() && self.runs.is_empty()
    }

    fn digest(&self, text: &str) -> Digest {
        let mut digest = [0; 16];
        digest.copy_from_slice(&blake3::keyed_hash(&self.key, text.as_bytes()).as_bytes()[..16]);
        digest
    }

    /// Converts the fingerprint to Protobuf. The hash key is omitted, since the requester already has it. Digests are
    /// sorted so that they don't reveal the order of the questions.
    pub fn to_proto(&self) -> v1::KeyFingerprint {
        let sorted = |digests: &HashSet<Digest>| {
            let mut digests: Vec<_> = digests.iter().map(|digest| digest.to_vec()).collect();
            digests.sort_unstable();
            digests
        };
        v1::KeyFingerprint { numbers: sorted(&self.numbers), phrases: sorted(&self.phrases), runs: sorted(&self.runs) }
    }

    /// Rebuilds a fingerprint from Protobuf and its hash `key`. Returns `None` if a digest has the wrong length.
    pub fn from_proto(key: [u8; 32], proto: &v1::KeyFingerprint) -> Option<Self> {
        let read = |digests: &[Vec<u8>]| -> Option<HashSet<Digest>> {
            digests.iter().map(|digest| Digest::try_from(digest.as_slice()).ok()).collect()
        };
        Some(Self { key, numbers: read(&proto.numbers)?, phrases: read(&proto.phrases)?, runs: read(&proto.runs)? })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn matches_answers_only_with_same_hash_key() {
        let mut fingerprint = Fingerprint::new([7; 32]);
        fingerprint.add_answer("1,200.0");
        fingerprint.add_answer("Ada *Lovelace*");
        fingerprint.add_answer("because the counter is not increased in its body");
        assert!(fingerprint.has_number("1200") && !fingerprint.has_number("12"));
        assert!(fingerprint.has_phrase("ada lovelace") && !fingerprint.has_phrase("ada"));
        assert!(fingerprint.has_run("the counter is not increased in"));
        let sent = fingerprint.to_proto();
        assert_eq!(Fingerprint::from_proto([7; 32], &sent), Some(fingerprint));
        let other = Fingerprint::from_proto([8; 32], &sent).unwrap();
        assert!(!other.has_number("1200"), "digests don't match under another key");
    }

    #[test]
    fn number_with_words_is_stored_as_phrase() {
        let mut fingerprint = Fingerprint::new([7; 32]);
        fingerprint.add_answer("after 3 turns");
        assert!(fingerprint.has_phrase("after 3 turns") && !fingerprint.has_number("3"));
    }

    #[test]
    fn rejects_digest_of_wrong_length() {
        let sent = v1::KeyFingerprint { numbers: vec![vec![1, 2, 3]], ..Default::default() };
        assert_eq!(Fingerprint::from_proto([7; 32], &sent), None);
    }

    #[test]
    fn ignores_answer_without_words() {
        let mut fingerprint = Fingerprint::new([7; 32]);
        fingerprint.add_answer(" … ");
        assert!(fingerprint.is_empty());
    }
}
