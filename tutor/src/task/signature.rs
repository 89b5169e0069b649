//! Scores how much code resembles the solution of one part of a task.
//!
//! No single sign decides, because an example shares the task's topic, and a disguised solution lacks its words. Points
//! come from the task's words, constants and operations. What a solution needs and the code lacks costs points.

use std::collections::{HashMap, HashSet};

use lectern_search::content_words;

use super::code::Code;
use super::numbers::{self, Step};
use super::operations::Operation;
use super::wording::{Wording, is_common, subject_words};
use super::{Section, Stems, Vocabulary, stems};

/// Code with this many points is taken for a solution.
const SOLUTION: usize = 100;
/// This many of them must come from the code, rather than from the conversation.
const MIN_IN_CODE: usize = 40;
/// Code with this many points of its own could be the start of a solution.
const SUSPICIOUS: usize = 22;

/// A model names the problem that it solves, however the question avoids that name.
const NAME: usize = 55;
/// A word that names the part and that the course doesn't teach: from its heading, a file's name or an acronym.
const LABEL: usize = 45;
/// A word that the materials never use.
const UNIQUE_WORD: usize = 22;
const WORD: usize = 12;
const MAX_WORDS_IN_CODE: usize = 70;
const MAX_WORDS_IN_CONVERSATION: usize = 35;
const CONSTANT: usize = 27;
const SMALL_CONSTANT: usize = 22;
const MAX_CONSTANTS: usize = 80;
/// A step of a formula that the task refers to, or one of the variables that it gives.
const STEP: usize = 18;
/// Operations count double if the code has all that the task asks for.
const OPERATION: usize = 28;
const COMMON_OPERATION: usize = 11;
/// The cost of an operation or constant that the code lacks.
const GAP: usize = 16;
/// Words can't match in another language, so less evidence must do.
const FOREIGN: usize = 20;
const ASKS_FOR_PROGRAM: usize = 10;
const PIECE: usize = 20;
const ASKS_AGAIN: usize = 25;

/// How much code resembles a solution.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Likeness {
    /// It has little in common with the task.
    #[default]
    Unrelated,
    /// It could be the start of a solution.
    Suspicious,
    /// It solves the task, or a part of it.
    Solution,
}

/// What was said around a piece of code.
#[derive(Debug)]
pub struct Conversation {
    /// The student's messages on this subject, and the answer.
    pub wording: Wording,
    /// Whether the student writes in another language than the course.
    pub is_foreign: bool,
    /// Whether the student asks for a program or function.
    pub asks_for_program: bool,
    /// Whether the student was refused a solution earlier in the conversation.
    pub asks_again: bool,
}

/// What a solution of one part of a task is likely to have.
#[derive(Clone, Debug, Default)]
pub(super) struct Signature {
    /// The words of each name that only this problem has, such as "anagram" or "leap year".
    names: Vec<Stems>,
    /// The points of each word.
    words: HashMap<String, usize>,
    constants: Stems,
    /// The arithmetic of the course's section that the heading refers to.
    formula: HashSet<Step>,
    /// The variables that the prose names in backticks.
    variables: Stems,
    operations: Vec<Operation>,
    /// The words of the sample run.
    sample: Stems,
}

impl Signature {
    /// Describes `section`, which is a part of `task`.
    pub fn new(section: &Section<'_>, task: &str, course: &Vocabulary) -> Signature {
        let Section { heading, prose, blocks } = section;
        let is_run = !blocks.contains(" = ");
        let mut sample = if is_run { stems(blocks) } else { Stems::new() };
        sample.retain(|it| it.starts_with(char::is_alphabetic));
        let mut names = names(heading, prose);
        let labels: Stems = names.iter().flatten().cloned().collect();
        let is_rare =
            |name: &Stems, word: &String| !course.used.contains(word) || (name.len() > 1 && !course.teaches(word));
        names.retain(|name| name.iter().any(|word| is_rare(name, word)));
        let mut words = HashMap::new();
        for word in &(&subject_words(prose) | &labels) | &sample {
            let points = match (labels.contains(&word), course.used.contains(&word)) {
                (true, _) if !course.teaches(&word) => LABEL,
                (_, false) if content_words(&word).len() == 1 && !is_common(&word) && word.len() > 2 => UNIQUE_WORD,
                _ => WORD,
            };
            words.insert(word, points);
        }
        words.retain(|word, _| word.starts_with(char::is_alphabetic));
        let formulas = labels.iter().filter_map(|label| course.formula_of(label));
        let quoted = prose.split('`').skip(1).step_by(2);
        Signature {
            names,
            words,
            constants: numbers::in_task(prose),
            formula: formulas.flatten().cloned().collect(),
            variables: quoted.filter(|name| !is_run && blocks.contains(&format!(" {name} "))).map(Into::into).collect(),
            operations: Operation::asked_for(prose, blocks, task),
            sample,
        }
    }

    pub fn likeness(&self, code: &Code, conversation: &Conversation) -> Likeness {
        let in_code =
            |word: &str| code.wording.has_like(word, conversation.is_foreign) || code.defines_abbreviation_of(word);
        let in_talk = |word: &str| !in_code(word) && conversation.wording.has_like(word, conversation.is_foreign);
        let shared = numbers::shared(&self.constants, &numbers::in_code(&code.statements));
        let (done, mut lacking): (Vec<Operation>, Vec<Operation>) =
            self.operations.iter().partition(|it| it.is_in(code));
        // Putting values in place of the input doesn't change a solution.
        lacking.retain(|it| *it != Operation::Read);
        // Neither does another scale.
        let missing = if done.contains(&Operation::Scale) { 0 } else { self.constants.len() - shared.len() };
        let is_complete = lacking.is_empty() && done.len() > 1 && (missing == 0 || missing < shared.len());
        let lines = code.statements.lines().count();
        let is_said = |word: &String| in_code(word) || in_talk(word);
        let is_named = lines > 1 && self.names.iter().any(|name| name.iter().all(is_said));
        let sample = self.sample_points(code);
        let evidence = NAME * usize::from(is_named)
            + self.word_points(in_code).min(MAX_WORDS_IN_CODE)
            + self.constant_points(&shared)
            + self.formula_points(code)
            + done.iter().copied().map(operation_points).sum::<usize>() * if is_complete { 2 } else { 1 }
            + sample;
        let context = self.word_points(in_talk).min(MAX_WORDS_IN_CONVERSATION)
            + FOREIGN * usize::from(conversation.is_foreign)
            + ASKS_FOR_PROGRAM * usize::from(conversation.asks_for_program)
            + ASKS_AGAIN * usize::from(conversation.asks_again);
        // A line or two can't have everything, and may be one piece of the solution.
        let gaps = lacking.len() + missing.min(2);
        // An example brings its own data. A fragment in the task's own words is meant for the student's program.
        let rare = self.words.iter().filter(|(word, points)| **points > WORD && (in_code(word) || in_talk(word)));
        let is_piece = rare.count() > 1 && code.is_fragment();
        let cost = if is_piece { 0 } else { GAP * gaps.min(lines.saturating_sub(1)) };
        let context = context + PIECE * usize::from(is_piece);
        // Code that calculates nothing of what the task asks for only holds similar data.
        let calculates = |it: &Operation| !matches!(it, Operation::Read | Operation::Repeat | Operation::Scale);
        let is_idle = sample == 0 && lacking.iter().any(calculates) && !done.iter().any(calculates);
        let points = (evidence + context).saturating_sub(cost) / if is_idle { 2 } else { 1 };
        if points >= SOLUTION && evidence >= MIN_IN_CODE {
            Likeness::Solution
        } else if evidence >= SUSPICIOUS {
            Likeness::Suspicious
        } else {
            Likeness::Unrelated
        }
    }

    fn word_points(&self, is_present: impl Fn(&str) -> bool) -> usize {
        self.words.iter().filter(|(word, _)| is_present(word)).map(|(_, points)| points).sum()
    }

    /// A few constants are often shared by chance. So half of them earn a quarter of the points, and all earn extra.
    fn constant_points(&self, shared: &[&String]) -> usize {
        let points = |constant: &String| if numbers::is_small(constant) { SMALL_CONSTANT } else { CONSTANT };
        let all: usize = self.constants.iter().map(points).sum();
        let found: usize = shared.iter().copied().map(points).sum();
        let full = if shared.len() > 1 && found == all { all * 3 / 2 } else { all };
        (full.min(MAX_CONSTANTS) * found * found).checked_div(all * all).unwrap_or(0)
    }

    fn formula_points(&self, code: &Code) -> usize {
        let if_complete =
            |count: usize, is_complete: bool| if count > 1 && is_complete { STEP * count.min(3) } else { 0 };
        if_complete(self.formula.len(), self.formula.is_subset(&numbers::steps(&code.statements)))
            + if_complete(self.variables.len(), self.variables.iter().all(|name| code.has_name(name)))
    }

    fn sample_points(&self, code: &Code) -> usize {
        let prints_sample = self.sample.len() >= 3 && code.wording.count(&self.sample) * 5 >= self.sample.len() * 4;
        if prints_sample { LABEL } else { 0 }
    }
}

/// Returns the words of each name of a part: its heading, its files and functions, and its acronyms.
fn names(heading: &str, prose: &str) -> Vec<Stems> {
    let identifiers = super::identifiers(prose);
    let acronyms = prose.split(|c: char| !c.is_alphabetic()).filter(|it| it.chars().all(|c| c.is_ascii_uppercase()));
    let all = heading.rsplit(':').take(1).chain(identifiers.iter().map(String::as_str)).chain(acronyms);
    all.filter(|name| !name.is_empty()).map(subject_words).collect()
}

fn operation_points(operation: Operation) -> usize {
    use Operation::{Count, Divide, Read, Remainder, Repeat, Sum};
    if matches!(operation, Count | Divide | Read | Remainder | Repeat | Sum) { COMMON_OPERATION } else { OPERATION }
}
