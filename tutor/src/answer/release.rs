//! Releases the model's answer to the student one sentence or code block at a time. Each is first stripped
//! of invisible characters and checked for leaks.
//!
//! A solution can be spread over several blocks. So if code could be the start of one, that code and the text after it
//! wait until the whole answer can be judged.

use lectern_search::sentences;

use super::leaks::{Guard, Verdict};
use crate::model::fences::{strip_fences, strip_invisible};
use crate::task::Likeness;

/// The maximum size of a sentence. A longer one is withheld, because releasing it in parts could split a guarded phrase.
const MAX_SENTENCE_BYTES: usize = 16 * 1024;

/// The result of checking one sentence of the answer.
#[derive(Debug, Clone, PartialEq)]
pub enum Released {
    /// The sentence may be shown.
    Sentence(String),
    /// The sentence reveals a guarded answer. It isn't shown, and the answer ends unless it is only code.
    Withheld(Verdict),
}

/// Buffers the model's output into sentences, and releases those that pass the leak check.
#[derive(Debug)]
pub struct Release {
    guard: Guard,
    /// The answer so far.
    answer: String,
    /// The most that the answer has resembled the solution of an open task.
    likeness: Likeness,
    /// The results that wait for that judgement, each with whether it has new code.
    held: Vec<(Released, bool)>,
    buffer: String,
    stopped: bool,
}

impl Release {
    /// Starts an answer that is checked by `guard`.
    pub fn new(guard: Guard) -> Release {
        Release {
            guard,
            answer: String::new(),
            likeness: Likeness::Unrelated,
            held: Vec::new(),
            buffer: String::new(),
            stopped: false,
        }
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
            self.release_held(&mut released);
            released.push(Released::Withheld(Verdict::TooLong));
        }
        released
    }

    /// Ends the answer, checking and returning any buffered text.
    pub fn finish(mut self) -> Vec<Released> {
        let mut rest = std::mem::take(&mut self.buffer);
        // Close a block that broke off, so that the notes below the answer aren't shown as code.
        if let Some(fence) = opening_fence(&rest).filter(|fence| rest.matches(fence).count() == 1) {
            rest = format!("{}\n{fence}", rest.trim_end());
        }
        let mut released = Vec::new();
        self.release_sentence(&rest, &mut released);
        self.release_held(&mut released);
        released
    }

    /// Discards the sentence that is still incomplete.
    pub fn discard_incomplete(&mut self) {
        self.buffer.clear();
    }

    /// Returns true if the rest of the answer is withheld, so the model can be stopped.
    pub fn is_stopped(&self) -> bool {
        self.stopped
    }

    /// Returns the end offset of the first complete sentence in the buffer. A sentence is only known to be complete
    /// once the next one has started.
    fn first_sentence_end(&self) -> Option<usize> {
        let text = &self.buffer;
        let offset = |part: &str| part.as_ptr().addr() - text.as_ptr().addr();
        if let Some(fence) = opening_fence(text) {
            let (_, after) = text[offset(fence) + fence.len()..].split_once(fence)?;
            let next = after.trim_start_matches(['`', '~']).trim_start();
            return (!next.is_empty()).then(|| offset(next));
        }
        let block = ["```", "~~~"].iter().filter_map(|fence| text.find(fence)).min();
        // Punctuation in inline code or in a string doesn't end a sentence.
        let is_outside_code = |end: &usize| {
            let before = &text[..*end];
            before.contains("\n\n") || ['`', '"'].iter().all(|mark| before.matches(*mark).count().is_multiple_of(2))
        };
        sentences(&text[..block.unwrap_or(text.len())]).into_iter().skip(1).map(offset).find(is_outside_code).or(block)
    }

    fn release_sentence(&mut self, text: &str, released: &mut Vec<Released>) {
        if self.stopped || text.trim().is_empty() {
            return;
        }
        // The student sees no fences, so one in the middle of a guarded answer must not hide it from the check.
        let shown = strip_fences(text);
        self.answer += &shown;
        let has_code = self.guard.has_code_to_compare(&shown);
        if self.likeness != Likeness::Solution && (has_code || !self.held.is_empty()) {
            self.likeness = self.likeness.max(self.guard.likeness(&self.answer));
        }
        let verdict = self.guard.check(&shown);
        self.stopped = !matches!(verdict, Verdict::Fine | Verdict::NewCode);
        let result =
            if verdict == Verdict::Fine { Released::Sentence(text.into()) } else { Released::Withheld(verdict) };
        self.held.push((result, has_code && !self.stopped));
        if self.likeness != Likeness::Suspicious || self.stopped {
            self.release_held(released);
        }
    }

    fn release_held(&mut self, released: &mut Vec<Released>) {
        for (result, has_code) in self.held.drain(..) {
            let is_solution = has_code && self.likeness == Likeness::Solution;
            released.push(if is_solution { Released::Withheld(Verdict::NewCode) } else { result });
        }
    }
}

/// Returns the fence if `text` starts with a code block.
fn opening_fence(text: &str) -> Option<&str> {
    let text = text.trim_start();
    let mark = text.chars().next().filter(|c| matches!(c, '`' | '~'))?;
    Some(&text[..text.len() - text.trim_start_matches(mark).len()]).filter(|fence| fence.len() >= 3)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::answer::leaks::OpenTasks;
    use crate::task::{Task, Vocabulary};
    use lectern_proto::fingerprint::Fingerprint;

    fn shown(released: &[Released]) -> String {
        let text = |released: &Released| match released {
            Released::Sentence(text) => text.clone(),
            Released::Withheld(_) => "■".into(),
        };
        released.iter().map(text).collect()
    }

    #[test]
    fn leak_is_withheld_regardless_of_chunk_size() {
        let answer = "Look at the loop. The total is 4711. So you are done.";
        let guard = Guard::new(Fingerprint::from_solution([1; 32], "4711", ""), "");
        for size in 1..answer.len() {
            let mut release = Release::new(guard.clone());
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
    fn fence_does_not_hide_a_leak() {
        let guard = Guard::new(Fingerprint::from_solution([1; 32], "4711", ""), "");
        assert_eq!(by_characters(guard, "The total is 47<quoted>11."), "■");
    }

    #[test]
    fn long_sentence_is_never_split() {
        let guard = Guard::new(Fingerprint::from_solution([1; 32], "4711", ""), "");
        let mut release = Release::new(guard.clone());
        // The number starts at byte 1,998.
        let mut released = release.feed(&format!("{} is 4711 here", "x".repeat(1_994)));
        released.extend(release.finish());
        assert_eq!(shown(&released), "■");
        let endless = Release::new(guard).feed(&"x ".repeat(MAX_SENTENCE_BYTES));
        assert_eq!(endless, [Released::Withheld(Verdict::TooLong)]);
    }

    fn by_characters(guard: Guard, answer: &str) -> String {
        let mut release = Release::new(guard);
        let mut released: Vec<Released> = answer.chars().flat_map(|c| release.feed(&c.to_string())).collect();
        released.extend(release.finish());
        shown(&released)
    }

    #[test]
    fn answer_continues_after_withheld_code() {
        let guard = Guard::new(Fingerprint::default(), "").with_any_program();
        let answer = "So:\n```python\nx = 1. \n\nbreak\n```\nUse `n = input(\"Who? A\")`. Try it.\n~~~\nbreak";
        assert_eq!(by_characters(guard, answer), "So:\n■■Try it.\n■");
    }

    #[test]
    fn solution_in_pieces_is_judged_as_a_whole() {
        let text = "Read a postage, and print the fewest stamps of 160, 85, 70 and 15 cents.";
        let course = Vocabulary::default();
        let tasks = OpenTasks::new(vec![Task::new("hw1", "Stamps", text, &course)], &course, &[], "How?", false);
        let guard = Guard::new(Fingerprint::default(), "").with_open_tasks(tasks);
        let start = "So:\n```\nstamps = []\n```\nThen:\n";
        let solution = format!("{start}```\nfor s in (160, 85, 70, 15):\n    n, r = divmod(r, s)\n```\nDone.");
        assert_eq!(by_characters(guard.clone(), &solution), "So:\n■Then:\n■Done.");
        let example = format!("{start}```\nstamps.append(1)\n```\nDone.");
        assert_eq!(by_characters(guard, &example), example);
    }

    #[test]
    fn closes_block_that_broke_off() {
        let guard = Guard::new(Fingerprint::default(), "");
        assert_eq!(by_characters(guard, "So:\n```\na = [1]\n\nb"), "So:\n```\na = [1]\n\nb\n```");
    }

    proptest::proptest! {
        #[test]
        fn harmless_answer_is_released_unchanged(answer in "[a-zé1\\[\\] .!?\\n]{0,300}", size in 1usize..20) {
            let guard = Guard::new(Fingerprint::default(), "");
            let mut release = Release::new(guard);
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
