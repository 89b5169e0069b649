//! Judges whether a passage answers a question, or only shares words with it.
//!
//! BM25 counts words anywhere in a passage. An answer has the question's terms close together, in prose, and often in
//! its heading or in a definition. `tutor/README.md` names the questions on which the weights were tuned.

use crate::passage::Passage;
use crate::rank;
use crate::sentences::{is_code, sentences};
use crate::subject::{Subject, SubjectWord};
use crate::terms::Stems;
use crate::tokenizer::content_words;

/// How much a term counts outside prose. Code and tables use a term without explaining it.
const CODE_CREDIT: f32 = 0.55;
const TABLE_CREDIT: f32 = 0.8;
/// The number of neighbouring sentences in which terms count as close together.
const WINDOW: usize = 3;

/// What a passage's score adds to its coverage, which is at most 1.
const KEYWORD_WEIGHT: f32 = 0.6;
const HEADING_WEIGHT: f32 = 0.15;
const DEFINITION_WEIGHT: f32 = 0.35;
/// How much of a definition a sentence is if it merely starts with the term.
const STATEMENT_CREDIT: f32 = 0.6;
/// The score multiplier for the answer to somebody else's, different question.
const OTHER_QUESTION_FACTOR: f32 = 0.6;
/// A heading is about the question if the question has this fraction of its words.
const MIN_FOCUS: f32 = 0.7;

/// A passage with less coverage answers no question, however far it leads.
const MIN_COVERAGE: f32 = 0.6;
/// How far a passage must lead the next section. A course uses its main terms everywhere, so having them proves little.
const LEAD: f32 = 0.4;
/// The lead that is enough for a passage that defines the subject, or has it as its heading.
const SUBJECT_LEAD: f32 = 0.1;
/// A heading names the subject if it has all of it, and if that is this fraction of the heading's words.
const NAMING_FOCUS: f32 = 0.5;
/// In a question with at most this many terms, each of them is part of the subject. A longer one has background too.
const SHORT_QUESTION_TERMS: usize = 3;
/// The stems that come before a term where it is introduced.
pub(crate) const NAMING: [&str; 6] = [" is call", " are call", " this is", " known as", " the name", " the term"];

/// How well one passage fits a question.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Fit {
    /// The score for ranking.
    pub score: f32,
    /// The mean coverage of the subject by the best sentence, the best window and the whole passage.
    coverage: f32,
    role: Role,
    /// True if the passage has a main term in the student's wording or as a related phrase, and not only as a synonym.
    has_wording: bool,
}

/// What a passage does with the question's subject.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Role {
    /// It poses exercises, answers another question, or lacks the words that matter.
    #[default]
    Unrelated,
    /// It has the question's terms.
    Discusses,
    /// It defines the subject, or has it as its heading.
    Introduces,
}

/// A sentence, table row or code block.
struct Unit {
    stems: Stems,
    credit: f32,
    is_statement: bool,
}

impl Fit {
    /// Rates a passage. `keyword_score` is relative to the best candidate's.
    pub fn new(subject: &Subject, passage: &Passage, keyword_score: f32) -> Fit {
        let main = subject.main_words();
        let Some(rarest) = main.iter().max_by(|a, b| a.rarity.total_cmp(&b.rarity)) else {
            return Fit { score: keyword_score * rank::section_factor(passage), ..Fit::default() };
        };

        let heading = Stems::of(&passage.title);
        let units = units(passage);
        let credit = |word: &SubjectWord, units: &[Unit]| {
            units.iter().map(|unit| unit.credit * word.credit(&unit.stems)).fold(word.credit(&heading), f32::max)
        };
        let best_of = |size: usize| {
            let windows = units.windows(size.min(units.len()));
            windows.map(|window| subject.weighted_mean(|word| credit(word, window))).fold(0.0, f32::max)
        };
        let overall = best_of(units.len());
        // The lines of a summary or a schedule have nothing to do with each other.
        let coverage = if passage.explains() { (best_of(1) + best_of(WINDOW) + overall) / 3.0 } else { best_of(1) };

        let focus = focus(subject, &passage.title);
        let definition = if main.len() <= 2 { definition(rarest, &units) } else { 0.0 };
        let mut score = coverage
            + KEYWORD_WEIGHT * keyword_score
            + HEADING_WEIGHT * focus * subject.weighted_mean(|word| word.credit(&heading))
            + DEFINITION_WEIGHT * definition * overall;
        if focus < 1.0 {
            score *= rank::section_factor(passage);
        }

        let in_heading = main.iter().filter(|word| word.credit(&heading) > 0.0).count();
        let is_other_question = is_question(&passage.title) && focus < MIN_FOCUS && in_heading < main.len().clamp(2, 3);
        if is_other_question {
            score *= OTHER_QUESTION_FACTOR;
        }

        let is_vague = rarest.term.is_minor && definition < 1.0 && focus < 1.0;
        // A page on reading files doesn't say how to read a ZIP file, if the course never mentions ZIP.
        let is_beyond_course = main.len() <= SHORT_QUESTION_TERMS
            && main.iter().any(|word| word.is_unknown && credit(word, &units) <= 0.0);
        let has_all = main.iter().all(|word| credit(word, &units) > 0.0);
        let lacks_symbol = main.iter().any(|word| word.term.is_symbol() && credit(word, &units) <= 0.0);
        let role = if is_other_question || is_vague || is_beyond_course || lacks_symbol || rank::is_exercises(passage) {
            Role::Unrelated
        } else if (in_heading == main.len() && focus >= NAMING_FOCUS) || (definition >= 1.0 && has_all) {
            Role::Introduces
        } else {
            Role::Discusses
        };
        let has_wording = main
            .iter()
            .any(|word| units.iter().map(|unit| &unit.stems).chain([&heading]).any(|it| word.is_worded_in(it)));
        Fit { score, coverage, role, has_wording }
    }

    /// Returns true if the passage very likely answers the question. `lead` is its score minus the next section's.
    pub fn is_answer(self, lead: f32) -> bool {
        // "Approximation" may stand for "0.1 + 0.2", but a section on approximating a circle doesn't explain that sum.
        if !self.has_wording {
            return false;
        }

        match self.role {
            Role::Unrelated => false,
            Role::Discusses => self.coverage >= MIN_COVERAGE && lead >= LEAD,
            Role::Introduces => self.coverage >= MIN_COVERAGE && lead >= SUBJECT_LEAD,
        }
    }

    /// Returns true if the passage can't be the answer, whatever an embedding model says.
    pub fn is_unrelated(self) -> bool {
        self.role == Role::Unrelated
    }
}

/// Splits a passage. The first unit is the material's title, so there is always one.
fn units(passage: &Passage) -> Vec<Unit> {
    let mut units = vec![Unit { stems: Stems::of(&passage.material_title), credit: CODE_CREDIT, is_statement: false }];
    let text = passage.text();
    let heading = rank::heading(&passage.title);
    let body = text.split_once('\n').filter(|(first, _)| first.trim_matches(['#', ' ']) == heading);

    for block in body.map_or(text.as_str(), |(_, rest)| rest).split("\n\n").map(str::trim) {
        if block.starts_with('|') {
            units.extend(block.lines().map(|row| Unit {
                stems: Stems::of(row),
                credit: TABLE_CREDIT,
                is_statement: false,
            }));
        } else if is_code(block) {
            units.push(Unit { stems: Stems::of(block), credit: CODE_CREDIT, is_statement: false });
        } else {
            let to_unit = |it: &str| Unit { stems: prose_stems(it), credit: 1.0, is_statement: !it.ends_with('?') };
            units.extend(block.split("\n- ").flat_map(sentences).map(to_unit));
        }
    }
    units
}

/// Stems a sentence without splitting its identifiers, because `exam_count` says nothing about exams.
fn prose_stems(sentence: &str) -> Stems {
    let words: Vec<&str> = sentence.split_whitespace().filter(|word| !word.trim_matches('_').contains('_')).collect();
    Stems::of(&words.join(" ").to_lowercase())
}

/// Returns the fraction of a heading's words that the question has.
fn focus(subject: &Subject, title: &str) -> f32 {
    let mut words = content_words(rank::heading(title));
    words.retain(|word| !word.chars().all(char::is_numeric));
    words.sort();
    words.dedup();

    let asked: Vec<&str> = subject.words.iter().flat_map(|it| it.term.wordings()).flat_map(Stems::words).collect();
    let shared = words.iter().filter(|word| asked.contains(&word.as_str())).count();
    let to_float = |count: usize| f32::from(u16::try_from(count).unwrap_or(u16::MAX));
    to_float(shared) / to_float(words.len().max(1))
}

/// Returns 1 if a sentence defines the term, less if one makes a statement about it, and otherwise 0.
fn definition(word: &SubjectWord, units: &[Unit]) -> f32 {
    // All of these are stems.
    const KINDS: [&str; 6] = ["function", "statement", "oper", "keyword", "method", "sign"];
    const COPULAS: [&str; 5] = ["is a ", "is an ", "is the ", "mean ", "refer "];

    let is_a = Stems::of("is a");
    let rate = |sentence: &Stems, wording: &Stems| {
        let (before, after) = sentence.around(wording)?;
        let before = [" a", " an", " the"].iter().find_map(|article| before.strip_suffix(article)).unwrap_or(before);
        // "An endless loop is a loop that…" has the wordings of "what is a loop", but defines something else.
        if wording.contains(&is_a) {
            return before.is_empty().then_some(1.0);
        }

        let is_named = NAMING.iter().any(|it| before.ends_with(it))
            || before.strip_prefix(" the ").is_some_and(|kind| KINDS.contains(&kind));
        // An abbreviation may follow the term, as in "An integer (int) is a whole number".
        let after_next = after.split_once(' ').map_or("", |(_, rest)| rest);
        let is_equated = COPULAS.iter().any(|it| after.starts_with(it) || after_next.starts_with(it));

        if is_named || (before.is_empty() && is_equated) {
            Some(1.0)
        } else {
            ((before.is_empty() && !after.is_empty()) || wording.is_phrase()).then_some(STATEMENT_CREDIT)
        }
    };
    let statements = units.iter().filter(|unit| unit.is_statement);
    statements.flat_map(|unit| word.term.wordings().filter_map(move |it| rate(&unit.stems, it))).fold(0.0, f32::max)
}

/// Returns true if a section's title is a question in somebody's own words, as in a forum or a FAQ.
fn is_question(title: &str) -> bool {
    const MAX_HEADING_WORDS: usize = 12;
    title.contains('?') || title.split_whitespace().count() > MAX_HEADING_WORDS
}
