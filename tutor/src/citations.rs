//! Finds the source passage for each sentence of an answer.
//!
//! A passage is only cited if it contains the sentence's exact wording. Partial overlap isn't enough, because a
//! sentence can share half of its words with a passage and still mean the opposite.

use lectern_search::{Passage, sentences, stemmed};

use crate::code::CodeTracker;

/// Sentences with fewer words than this are never given a source.
const MIN_WORDS: usize = 3;
/// Stems of filler words, which are ignored when comparing sentences.
const FILLER_WORDS: &[&str] =
    &["a", "also", "an", "and", "here", "so", "that", "the", "then", "therefor", "these", "this", "thus"];

/// A sentence from the model, with its source if it has one.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Cited {
    /// The sentence, with the model's own citation marks removed.
    pub text: String,
    /// The zero-based index of the passage that contains the sentence.
    pub source: Option<usize>,
}

/// The passages that an answer may cite, split into clauses.
#[derive(Debug, Clone, Default)]
pub struct Sources {
    /// Word stems, grouped by passage and then by clause.
    passages: Vec<Vec<Vec<String>>>,
}

impl Sources {
    /// Prepares passages for matching against sentences. `given` holds the passages that were sent to the model.
    pub fn new(given: &[Passage]) -> Sources {
        Sources { passages: given.iter().map(|passage| clauses(&passage.text())).collect() }
    }

    /// Removes the model's citation marks, such as `[1]`, from a sentence and finds the sentence's source passage.
    ///
    /// Brackets in code are kept, since they belong to lists or index expressions. `code` tracks code blocks that span
    /// several sentences.
    pub fn check(&self, sentence: &str, code: &mut CodeTracker) -> Cited {
        let before = *code;
        let mut text = strip_citation_marks(sentence, code);
        loop {
            // Repeat, because removing the inner mark of `[1[9]]` leaves another mark.
            let mut code_copy = before;
            let next = strip_citation_marks(&text, &mut code_copy);
            if next == text {
                break;
            }
            text = next;
        }
        let source = self.passages.iter().position(|clauses| matches_clauses(clauses, &text));
        Cited { text, source }
    }
}

/// Returns true if the sentence equals one or more consecutive clauses of a passage. Only whole clauses match, because
/// a partial match could omit a condition.
fn matches_clauses(clauses: &[Vec<String>], sentence: &str) -> bool {
    let stems: Vec<String> = self::clauses(sentence).concat();
    if stems.len() < MIN_WORDS {
        return false;
    }
    (0..clauses.len()).any(|first| {
        let mut rest = stems.as_slice();
        for clause in &clauses[first..] {
            match rest.strip_prefix(clause.as_slice()) {
                Some([]) => return true,
                Some(after) => rest = after,
                None => return false,
            }
        }
        false
    })
}

/// Splits a text into clauses and returns each clause's word stems, without filler words.
fn clauses(text: &str) -> Vec<Vec<String>> {
    let split_list_items = |text: &str| text.replace("\n–", "\n\n").replace("\n-", "\n\n").replace("\n•", "\n\n");
    let text = split_list_items(text);
    let parts = sentences(&text).into_iter().flat_map(|sentence| sentence.split([';', ':']));
    let stems = parts.map(|part| {
        stemmed(&spell_out_operators(part))
            .into_iter()
            .filter(|stem| !FILLER_WORDS.contains(&stem.as_str()))
            .collect::<Vec<String>>()
    });
    stems.filter(|stems| !stems.is_empty()).collect()
}

/// Replaces operators with placeholder words. The search tokeniser drops operators next to a word, but `n-1` must
/// differ from `n+1`, and `-4` from `4`.
fn spell_out_operators(clause: &str) -> String {
    // A leading `- ` or `> ` marks a list item or a quotation, so it isn't an operator.
    let clause = clause.trim_start();
    let clause = clause.strip_prefix("- ").or_else(|| clause.strip_prefix("> ")).unwrap_or(clause);
    let mut spelt = String::new();
    for (at, c) in clause.char_indices() {
        let is_operand = |c: Option<char>| c.is_some_and(|c| c.is_alphanumeric() || "()[]".contains(c));
        let is_product =
            c == '*' && is_operand(clause[..at].chars().next_back()) && is_operand(clause[at + 1..].chars().next());
        let is_unequal = c == '!' && clause[at + 1..].starts_with('=');
        if is_product || is_unequal || "%+-/<=>^".contains(c) {
            spelt.extend([" sign", &u32::from(c).to_string(), " "]);
        } else {
            spelt.push(c);
        }
    }
    spelt
}

/// Removes citation marks outside code, along with any stray space that they would leave behind.
fn strip_citation_marks(sentence: &str, code: &mut CodeTracker) -> String {
    let mut text = String::new();
    for (part, is_code) in code.parts(sentence) {
        if is_code {
            text += part;
            continue;
        }
        let mut rest = part;
        while let Some(open) = rest.find('[') {
            text += &rest[..open];
            rest = &rest[open..];
            let may_be_index = text.ends_with(|c: char| c.is_alphanumeric() || matches!(c, '_' | ')' | ']'));
            if let Some((_, length)) =
                parse_citation_mark(rest).filter(|(numbers, _)| !(may_be_index && *numbers == "0"))
            {
                rest = &rest[length..];
                if rest.is_empty() || rest.starts_with(['.', ',', ';', ':', '!', '?', ' ', '\n']) {
                    text.truncate(text.trim_end_matches(' ').len());
                }
            } else {
                text.push('[');
                rest = &rest[1..];
            }
        }
        text += rest;
    }
    text
}

/// Parses a leading citation mark such as `[1]` or `[1, 2]`. Returns the text inside the brackets and the mark's
/// length.
fn parse_citation_mark(text: &str) -> Option<(&str, usize)> {
    let close = text.find(']')?;
    let inner = text[1..close].trim();
    let is_number = |number: &str| !number.trim().is_empty() && number.trim().bytes().all(|byte| byte.is_ascii_digit());
    inner.split(',').all(is_number).then_some((inner, close + 1))
}

#[cfg(test)]
pub(crate) mod tests {
    use lectern_search::Part;

    use super::*;

    pub(crate) fn passage(page: u32, text: &str) -> Passage {
        Passage {
            material: "book".into(),
            material_title: "Book".into(),
            title: "Loops".into(),
            section: 0,
            ordinal: page,
            hash: String::new(),
            parts: vec![Part { page, text: text.into() }],
            score: 1.0,
        }
    }

    const DIVISIONS: &str = "Python has two division operators. The slash always gives a float, even if the result is whole. \
                             The double slash gives the quotient rounded down\nto a whole number, and the percent sign gives \
                             the remainder that is left.\n– Floats approximate; do not compare them with ==.\n– Stop when the \
                             count is zero.";

    fn source(sentence: &str) -> Option<usize> {
        let given = [passage(1, "A tuple is immutable."), passage(2, DIVISIONS)];
        Sources::new(&given).check(sentence, &mut CodeTracker::default()).source
    }

    #[test]
    fn matching_sentence_gets_source() {
        for sentence in [
            "Python has two division operators [1].",
            "So the slash always gives a float, even if the result is whole.",
            "Python has two division operators: the slash always gives a float, even if the result is whole.",
            "Do not compare them with `==`.",
        ] {
            assert_eq!(source(sentence), Some(1), "{sentence}");
        }
        assert_eq!(source("Tuples are good. "), None);
    }

    #[test]
    fn altered_sentence_gets_no_source() {
        for sentence in [
            "The slash gives the quotient rounded down to a whole number [2].",
            "The double slash always gives a float, even if the result is whole [2].",
            "The slash always gives a float [2].",
            "Compare them with ==.",
            "Do not compare them with =.",
            "The slash never gives a float, even if the result is whole.",
            "Python has three division operators.",
            "Stop.",
        ] {
            assert_eq!(source(sentence), None, "{sentence}");
        }
    }

    #[test]
    fn sentence_with_a_different_operator_gets_no_source() {
        let sources =
            Sources::new(&[passage(1, "The last index is n-1. So -7 // 2 is -4. The area is a*b. Stop if a<b.")]);
        let source = |sentence| sources.check(sentence, &mut CodeTracker::default()).source;
        for sentence in ["The last index is `n - 1`.", "- So -7 // 2 is `-4`.", "The area is a*b.", "Stop if a < b."] {
            assert_eq!(source(sentence), Some(0), "{sentence}");
        }
        for sentence in ["The last index is n+1.", "So -7 // 2 is 4.", "The area is a/b.", "Stop if a>b."] {
            assert_eq!(source(sentence), None, "{sentence}");
        }
    }

    fn text(sentence: &str) -> String {
        Sources::default().check(sentence, &mut CodeTracker::default()).text
    }

    #[test]
    fn citation_marks_written_by_model_are_removed() {
        assert_eq!(text("Loops [3] repeat [1, 9] [99999999999999999999999]."), "Loops repeat.");
        assert_eq!(text("Nested [1[3]], and twice [[9]3]."), "Nested, and twice.");
        assert_eq!(text("The total is 47[9]11."), "The total is 4711.");
    }

    #[test]
    fn keeps_brackets_in_code() {
        for code in ["Write `a = [1, 2]` or `a[9]`.", "So:\n```python\na = [1, 2]\nprint(a[1], [10, 20])\n```"] {
            assert_eq!(text(code), code);
        }
        for code in ["Write a[i] or x[1:2].", "The first is a[0], then rows[0][0].", "An open [ stays", "[]"] {
            assert_eq!(text(code), code);
        }
    }

    proptest::proptest! {
        #[test]
        fn stripping_marks_is_idempotent(sentence in "[\\[\\]0-9, a-c]{0,40}") {
            let once = text(&sentence);
            proptest::prop_assert_eq!(text(&once), once);
        }
    }
}
