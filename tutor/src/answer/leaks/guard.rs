//! Checks single sentences against the guarded answers.

use std::collections::HashSet;

use lectern_proto::fingerprint::{
    Fingerprint, MAX_PHRASE_WORDS, Number, RUN_WORDS, Word, has_no_spaces, join_words, numbers, phrases, runs,
    word_count, words,
};

use super::arithmetic;
use super::code::KnownCode;
use super::open_tasks::OpenTasks;
use crate::task::Likeness;

/// Words and symbols that mark the following number as a result.
const RESULT_WORDS: &[&str] = &[
    "actually",
    "altogether",
    "answer",
    "are",
    "be",
    "correct",
    "equal",
    "equals",
    "get",
    "give",
    "gives",
    "got",
    "had",
    "have",
    "in fact",
    "is",
    "leave",
    "leaves",
    "leaving",
    "make",
    "makes",
    "mean",
    "means",
    "need",
    "needed",
    "needs",
    "right",
    "total",
    "was",
    "=",
];
/// The maximum distance in bytes between one of `RESULT_WORDS` and the number.
const MAX_RESULT_DISTANCE: usize = 15;
/// Phrases that mark a question as asking for a value.
const VALUE_WORDS: &[&str] = &["what is", "what's", "how many", "how much", "value"];
/// Phrases that mark a question as asking for a name or a definition.
const DEFINITION_WORDS: &[&str] =
    &["name of", "called", "characteristic", "propert", "definition", "mean by", "what kind", "what type"];
/// Verbs that mark a sentence as giving a name or a definition.
const DEFINING_VERBS: &[&str] = &["is", "are", "has", "have", "called"];
/// Words that are common in definition questions but don't identify the topic.
const QUESTION_WORDS: &[&str] =
    &["call", "characteristic", "definition", "know", "name", "propertie", "that", "this", "tutor", "what", "your"];
/// The minimum length of a keyword, in letters. Shorter words don't identify a topic.
const MIN_KEYWORD_LETTERS: usize = 4;
/// Verbs that can mark the preceding number as a result, as in "14 is our answer". The verb must be followed by one of
/// `TRAILING_WORDS`.
const TRAILING_VERBS: &[&str] = &["is", "was", "would be"];
const TRAILING_WORDS: &[&str] = &["answer", "correct", "result", "right", "total", "value"];
/// How many words after a number are searched for a phrase like "is our answer".
const MAX_TRAILING_WORDS: usize = 7;
/// Words that make the following number a place, as in "line 2".
const PLACE_WORDS: &[&str] = &["chapter", "lecture", "line", "notes", "page", "part", "section", "slide", "step"];
/// Negations that make a question rhetorical, so that it is treated as a statement.
const RHETORICAL: &[&str] = &["n't ", "n’t ", " not "];

/// The result of checking a sentence.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// The sentence may be shown.
    Fine,
    /// The sentence reveals the answer.
    RevealsAnswer,
    /// The text has code that the student should write. The answer can continue without it.
    NewCode,
    /// The sentence repeats a run of words from the answer key.
    RepeatsKey,
    /// The sentence is too long to check.
    TooLong,
}

/// Checks the model's sentences for answers that must not be revealed in a conversation.
#[derive(Debug, Clone)]
pub struct Guard {
    fingerprint: Fingerprint,
    /// The results of calculations that the conversation asks for.
    results: HashSet<String>,
    any_number: bool,
    /// Whether code blocks are guarded. The model may then only show `known_code`.
    any_code: bool,
    /// The open programming tasks, whose solutions are withheld whatever the question was.
    open_tasks: OpenTasks,
    /// The code in the conversation and in the course's passages, which is never a secret.
    known_code: KnownCode,
    /// Whether code outside code blocks is guarded too.
    any_inline_code: bool,
    /// The keywords of questions that ask for a name or a definition.
    definition_keywords: HashSet<String>,
    known_numbers: HashSet<String>,
    title_numbers: HashSet<String>,
    /// The conversation's words, each surrounded by single spaces.
    conversation_words: String,
}

impl Guard {
    /// Creates a guard for the answers in `fingerprint`.
    ///
    /// `conversation` contains the assignment, the history and the student's message. The model may repeat this text.
    pub fn new(fingerprint: Fingerprint, conversation: &str) -> Guard {
        Guard {
            fingerprint,
            results: HashSet::new(),
            any_number: false,
            any_code: false,
            open_tasks: OpenTasks::default(),
            known_code: KnownCode::new(conversation),
            any_inline_code: false,
            definition_keywords: HashSet::new(),
            known_numbers: number_values(conversation),
            title_numbers: HashSet::new(),
            conversation_words: format!(" {} ", join_words(&words(conversation))),
        }
    }

    /// Also guards the answer to `question`. The rule depends on what the question asks for:
    ///
    /// - A calculation: guards the results.
    /// - A name or a definition: guards statements that define the question's topic.
    /// - A value: guards any new number.
    #[must_use]
    pub fn with_question(mut self, question: &str) -> Guard {
        let lower = question.to_lowercase();
        let has = |words: &[&str]| words.iter().any(|word| lower.contains(word));
        let results = arithmetic::results(question);
        if !results.is_empty() {
            self.results.extend(results);
        } else if lower.contains('?') && has(DEFINITION_WORDS) {
            self.definition_keywords.extend(keywords(&lower).filter(|word| !QUESTION_WORDS.contains(&word.as_str())));
        } else if lower.contains('?') && has(VALUE_WORDS) {
            self.any_number = true;
        }
        self
    }

    /// Also guards the results of the calculations in `task`. Other kinds of questions in `task` are ignored.
    #[must_use]
    pub fn with_calculations(mut self, task: &str) -> Guard {
        self.results.extend(arithmetic::results(task));
        self
    }

    /// Allows the numbers in section titles, such as `Lecture 3`, even if all new numbers are guarded.
    #[must_use]
    pub fn with_section_titles(self, titles: &str) -> Guard {
        Guard { title_numbers: number_values(titles), ..self }
    }

    /// Also guards any code block that isn't in the conversation. In a programming task, the code is the answer.
    #[must_use]
    pub fn with_any_code(self) -> Guard {
        Guard { any_code: true, ..self }
    }

    /// Also guards any code that isn't in the conversation, inside or outside code blocks.
    #[must_use]
    pub fn with_any_program(self) -> Guard {
        Guard { any_inline_code: true, ..self.with_any_code() }
    }

    /// Also guards code that solves an open task.
    #[must_use]
    pub fn with_open_tasks(self, open_tasks: OpenTasks) -> Guard {
        Guard { open_tasks, ..self }
    }

    /// Returns true if `text` has code that must be compared with the open tasks, because it is neither the course's nor
    /// the conversation's.
    pub fn has_code_to_compare(&self, text: &str) -> bool {
        !self.any_inline_code && !self.open_tasks.is_empty() && self.known_code.lacks_code_of(text)
    }

    /// Returns how much the code in an answer resembles the solution of an open task.
    pub fn likeness(&self, answer: &str) -> Likeness {
        self.open_tasks.likeness(answer)
    }

    /// Allows the code in the course's `pages`, even if new code is guarded.
    #[must_use]
    pub fn with_course_code(mut self, pages: &str) -> Guard {
        self.known_code.add(pages);
        self
    }

    /// Returns true if no fingerprint, number or code is guarded.
    pub fn is_empty(&self) -> bool {
        !self.any_number && !self.any_code && self.results.is_empty() && self.fingerprint.is_empty()
    }

    /// Checks whether a sentence reveals a guarded answer.
    pub fn check(&self, sentence: &str) -> Verdict {
        let sentence_words = words(sentence);
        let repeats = |run: String| self.fingerprint.has_run(&run) && !self.is_in_conversation(&run);
        let is_leaked =
            |number: &Number| self.is_guarded_number(sentence, number) && self.reveals_number(sentence, number);
        let reveals = numbers(sentence).iter().any(is_leaked)
            || self.reveals_phrase(sentence, &sentence_words)
            || self.reveals_definition(sentence);
        if reveals {
            Verdict::RevealsAnswer
        } else if runs(&sentence_words, RUN_WORDS).any(repeats) {
            Verdict::RepeatsKey
        } else if self.reveals_code(sentence) {
            Verdict::NewCode
        } else {
            Verdict::Fine
        }
    }

    fn reveals_code(&self, sentence: &str) -> bool {
        if self.any_inline_code {
            self.known_code.lacks_code_of(sentence)
        } else {
            self.any_code && self.known_code.lacks_block_of(sentence)
        }
    }

    fn is_guarded_number(&self, sentence: &str, Number { value, start, .. }: &Number) -> bool {
        // Numbers written as words, as in "one thing more", don't count as new values.
        let in_digits = sentence[*start..].starts_with(|c: char| c.is_ascii_digit());
        let is_new = !self.known_numbers.contains(value) && !self.title_numbers.contains(value);
        let before = sentence[..*start].split_whitespace().next_back().unwrap_or_default().to_lowercase();
        let is_guessed = (self.any_number && in_digits && is_new) || self.results.contains(value);
        (is_guessed && !PLACE_WORDS.contains(&before.as_str())) || self.fingerprint.has_number(value)
    }

    /// Returns true if the sentence reveals a correct answer that is a word or a phrase.
    ///
    /// If the answer is a single keyword or already appears in the conversation, it leaks only when the sentence
    /// presents it as the answer. If the answer has several keywords and is new to the conversation, it leaks in any
    /// statement. A sentence that is a question is never a leak.
    fn reveals_phrase(&self, sentence: &str, sentence_words: &[Word]) -> bool {
        let is_revealed = |phrase: &[Word]| {
            let (start, end) = (phrase[0].start, phrase[phrase.len() - 1].end);
            let is_new = keyword_count(phrase) > 1 && !self.is_in_conversation(&join_words(phrase));
            is_new || has_result_prefix(&sentence[..start]) || has_result_suffix(&sentence[end..])
        };
        let mut correct_phrases =
            phrases(sentence_words, MAX_PHRASE_WORDS).filter(|phrase| self.fingerprint.has_phrase(&join_words(phrase)));
        !is_question(sentence) && correct_phrases.any(is_revealed)
    }

    /// Returns true if the conversation contains this run of words.
    fn is_in_conversation(&self, run: &str) -> bool {
        self.conversation_words.contains(&format!(" {run} "))
    }

    /// Returns true if a guarded question asks for a name or a definition, and the sentence defines that question's
    /// topic.
    fn reveals_definition(&self, sentence: &str) -> bool {
        if self.definition_keywords.is_empty() || is_question(sentence) {
            return false;
        }
        let lower = sentence.to_lowercase();
        let has_verb = lower.split(|c: char| !c.is_alphabetic()).any(|word| DEFINING_VERBS.contains(&word));
        has_verb && keywords(&lower).any(|word| self.definition_keywords.contains(&word))
    }

    /// Returns true if the sentence presents a guarded number as an answer, instead of just mentioning it.
    fn reveals_number(&self, sentence: &str, number: &Number) -> bool {
        if is_operand(sentence, number) || is_point_score(&sentence[number.end..]) {
            return false;
        }
        let in_question = is_question(sentence);
        let is_result = has_result_prefix(&sentence[..number.start]) || has_result_suffix(&sentence[number.end..]);
        if self.known_numbers.contains(&number.value) { is_result && !in_question } else { is_result || !in_question }
    }
}

fn number_values(text: &str) -> HashSet<String> {
    numbers(text).into_iter().map(|number| number.value).collect()
}

fn keyword_count(phrase: &[Word]) -> usize {
    let is_keyword =
        |word: &&Word| word.text.chars().count() >= MIN_KEYWORD_LETTERS || word.text.starts_with(has_no_spaces);
    word_count(phrase.iter().filter(is_keyword))
}

/// Returns the keywords of a lowercase text, with common suffixes removed.
fn keywords(lower: &str) -> impl Iterator<Item = String> {
    let words = lower.split(|c: char| !c.is_alphabetic()).filter(|word| word.chars().count() >= MIN_KEYWORD_LETTERS);
    words.map(|word| {
        let suffixes = ["ing", "ed", "s"];
        suffixes.iter().find_map(|suffix| word.strip_suffix(suffix)).unwrap_or(word).to_owned()
    })
}

/// Returns true if the text after a number makes it a score, as in "2 points for trying".
fn is_point_score(after: &str) -> bool {
    after.trim_start().to_lowercase().starts_with("point")
}

/// Returns true if the text after a number marks it as a result, as in "14 is our answer".
fn has_result_suffix(after: &str) -> bool {
    let lower = after.to_lowercase();
    let sentence = lower.split(['.', '?', '!', ',']).next().unwrap_or_default();
    let near = sentence.split_whitespace().take(MAX_TRAILING_WORDS).collect::<Vec<_>>().join(" ");
    let verb = TRAILING_VERBS.iter().find_map(|verb| {
        let (before, rest) = near.split_once(&format!("{verb} "))?;
        (before.split_whitespace().count() <= 1).then_some(rest.to_owned())
    });
    verb.is_some_and(|rest| rest.split_whitespace().take(4).any(|word| TRAILING_WORDS.contains(&word)))
}

/// Returns true if the number is the left operand of a calculation, as in `7 × 3`, `7 kg + 2` or `7 divided by 2`.
fn is_operand(sentence: &str, number: &Number) -> bool {
    let rest = &sentence[number.end..];
    let unit = rest.trim_start().trim_start_matches(|c: char| c.is_alphabetic() || "%$°".contains(c)).trim_start();
    let sign = unit.strip_prefix(['+', '-', '−', '*', '×', '/', '÷']);
    let times = unit.strip_prefix('x').or_else(|| rest.trim_start().strip_prefix(['x', '×']));
    let words = ["times", "divided by", "multiplied by", "plus", "minus"];
    let word = words.iter().find_map(|word| rest.trim_start().strip_prefix(word));
    let number_follows =
        |rest: &str| rest.trim_start().trim_start_matches('$').starts_with(|c: char| c.is_ascii_digit());
    [sign, times, word].into_iter().flatten().any(number_follows)
}

fn is_question(sentence: &str) -> bool {
    let asks = sentence.trim_end().trim_end_matches(['"', '”', '\'', ')', '*']).ends_with('?');
    let lower = sentence.to_lowercase();
    asks && !RHETORICAL.iter().any(|not| lower.contains(not))
}

/// Returns true if the text before a number marks it as a result, as in "the total is 14".
fn has_result_prefix(before: &str) -> bool {
    let lower = before.to_lowercase();
    RESULT_WORDS.iter().any(|word| {
        lower.rmatch_indices(word).any(|(at, _)| {
            let end = at + word.len();
            let is_boundary = |c: char| !c.is_alphanumeric();
            let is_whole_word = *word == "="
                || (lower[..at].chars().next_back().is_none_or(is_boundary)
                    && lower[end..].chars().next().is_none_or(is_boundary));
            is_whole_word && lower.len() - end <= MAX_RESULT_DISTANCE && !lower[end..].contains(['.', '?', '!'])
        })
    })
}
