//! Releases the model's answer to the student one sentence at a time. Before it is released, each sentence is stripped
//! of invisible characters and checked for leaks.

use lectern_search::sentences;

use crate::citations::{Cited, Sources};
use crate::code::CodeTracker;
use crate::fences::strip_invisible;
use crate::leaks::{Guard, Verdict};

/// The maximum size of a sentence. A longer one is withheld, because releasing it in parts could split a guarded phrase.
const MAX_SENTENCE_BYTES: usize = 16 * 1024;

/// The result of checking one sentence of the answer.
#[derive(Debug, Clone, PartialEq)]
pub enum Released {
    /// The sentence may be shown.
    Sentence(Cited),
    /// The sentence reveals a guarded answer. It isn't shown, and the answer ends.
    Withheld(Verdict),
}

/// Buffers the model's output into sentences, and releases those that pass the leak check.
#[derive(Debug)]
pub struct Release {
    guard: Guard,
    sources: Sources,
    code: CodeTracker,
    buffer: String,
    stopped: bool,
}

impl Release {
    /// Starts an answer that is checked by `guard` and may cite `sources`.
    pub fn new(guard: Guard, sources: Sources) -> Release {
        Release { guard, sources, code: CodeTracker::default(), buffer: String::new(), stopped: false }
    }

    /// Adds text from the model, and returns a result for each sentence that this text completes.
    pub fn feed(&mut self, text: &str) -> Vec<Released> {
        self.buffer += &strip_invisible(text);
        let mut released = Vec::new();
        while let Some(end) = self.first_sentence_end() {
            let sentence: String = self.buffer.drain(..end).collect();
            self.release_sentence(&sentence, &mut released);
        }
        if self.buffer.len() > MAX_SENTENCE_BYTES && !std::mem::replace(&mut self.stopped, true) {
            released.push(Released::Withheld(Verdict::TooLong));
        }
        released
    }

    /// Ends the answer, checking and returning any buffered text.
    pub fn finish(mut self) -> Vec<Released> {
        let rest = std::mem::take(&mut self.buffer);
        let mut released = Vec::new();
        self.release_sentence(&rest, &mut released);
        released
    }

    /// Returns true if a sentence was withheld, so the model can be stopped.
    pub fn is_stopped(&self) -> bool {
        self.stopped
    }

    /// Returns the end offset of the first complete sentence in the buffer. A sentence is only known to be complete
    /// once the next one has started.
    fn first_sentence_end(&self) -> Option<usize> {
        let found = sentences(&self.buffer);
        let [_, second, ..] = found.as_slice() else { return None };
        Some(second.as_ptr().addr() - self.buffer.as_ptr().addr())
    }

    fn release_sentence(&mut self, text: &str, released: &mut Vec<Released>) {
        if self.stopped || text.trim().is_empty() {
            return;
        }
        let cited = self.sources.check(text, &mut self.code);
        // Check the text as it will be shown: removing a citation mark can join the two halves of a number.
        match self.guard.check(&cited.text) {
            Verdict::Fine => released.push(Released::Sentence(cited)),
            verdict => {
                self.stopped = true;
                released.push(Released::Withheld(verdict));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::citations::tests::passage;
    use lectern_fingerprint::Fingerprint;

    fn shown(released: &[Released]) -> String {
        let text = |released: &Released| match released {
            Released::Sentence(cited) => cited.text.clone(),
            Released::Withheld(_) => "■".into(),
        };
        released.iter().map(text).collect()
    }

    #[test]
    fn leak_is_withheld_regardless_of_chunk_size() {
        let answer = "Look at the loop. The total is 4711. So you are done.";
        let guard = Guard::new(Fingerprint::from_solution([1; 32], "4711", ""), "");
        for size in 1..answer.len() {
            let mut release = Release::new(guard.clone(), Sources::default());
            let mut released = Vec::new();
            for chunk in answer.as_bytes().chunks(size) {
                released.extend(release.feed(std::str::from_utf8(chunk).expect("ASCII")));
            }
            assert!(release.is_stopped() || size > 40);
            released.extend(release.finish());
            assert_eq!(shown(&released), "Look at the loop. ■", "{size}");
        }
    }

    #[test]
    fn long_sentence_is_never_split() {
        let guard = Guard::new(Fingerprint::from_solution([1; 32], "4711", ""), "");
        let mut release = Release::new(guard.clone(), Sources::default());
        // The number starts at byte 1,998.
        let mut released = release.feed(&format!("{} is 4711 here", "x".repeat(1_994)));
        released.extend(release.finish());
        assert_eq!(shown(&released), "■");
        let endless = Release::new(guard, Sources::default()).feed(&"x ".repeat(MAX_SENTENCE_BYTES));
        assert_eq!(endless, [Released::Withheld(Verdict::TooLong)]);
    }

    /// A citation mark must neither be mistaken for an answer nor hide one.
    #[test]
    fn leak_check_ignores_citation_marks() {
        let passages = [passage(1, "A while loop repeats its body."), passage(2, "It ends.")];
        let run_release = |guard: &Guard, output: &str| {
            let mut release = Release::new(guard.clone(), Sources::new(&passages));
            let mut released = release.feed(output);
            released.extend(release.finish());
            shown(&released)
        };
        let question = "What is a while loop?";
        let value = Guard::new(Fingerprint::default(), question).with_question(question);
        let two = Guard::new(Fingerprint::from_solution([1; 32], "2", ""), "");
        for guard in [value, two] {
            assert_eq!(
                run_release(&guard, "A while loop repeats its body [1]. It ends [2]."),
                "A while loop repeats its body. It ends."
            );
        }
        let guard = Guard::new(Fingerprint::from_solution([1; 32], "4711", ""), "");
        for hidden in ["The total is 47[9]11.", "The total is 47[1]11."] {
            assert_eq!(run_release(&guard, hidden), "■", "{hidden}");
        }
    }

    proptest::proptest! {
        #[test]
        fn harmless_answer_is_released_unchanged(answer in "[a-zé .!?\\n]{0,300}", size in 1usize..20) {
            let guard = Guard::new(Fingerprint::default(), "");
            let mut release = Release::new(guard, Sources::new(&[passage(1, "text")]));
            let chars: Vec<char> = answer.chars().collect();
            let mut released = Vec::new();
            for words in chars.chunks(size) {
                released.extend(release.feed(&words.iter().collect::<String>()));
            }
            released.extend(release.finish());
            let shown = shown(&released);
            proptest::prop_assert_eq!(shown.trim_end(), answer.trim_end());
        }
    }
}
