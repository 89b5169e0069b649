//! Analyses what the user has typed: what each word can stand for, how much it says, and which places it names.

use super::vocabulary::{Class, Term, VOCABULARY, split};
use crate::app::menu::item::Item;
use crate::place::{ASSIGNMENT, COURSE, PERSON, Place};

/// Further words are ignored, so that a pasted page can't stall the menu.
const MAX_WORDS: usize = 24;
/// A shorter word is one letter away from too many others.
const MIN_MISSPELT_BYTES: usize = 5;

/// How much a term counts for if it isn't the typed word itself.
const OTHER_FORM: f32 = 0.92;
const SYNONYM: f32 = 0.8;
const COMPLETION: f32 = 0.7;
const MISSPELLING: f32 = 0.6;
/// The weight that every word has, however many rows have it.
const BASE_WEIGHT: f32 = 1.0;
/// The share of its weight that a hint keeps.
const HINT: f32 = 0.5;

/// How a word is compared with the rows' terms. Each way is tried only if the one before it finds nothing.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reading {
    Whole,
    Unfinished,
    Misspelt,
    Unknown,
}

pub(super) struct Word {
    pub(super) term: Term,
    pub(super) reading: Reading,
    /// Higher for a word that few rows have.
    pub(super) weight: f32,
    synonyms: Vec<&'static str>,
    /// Whether the user may still be typing it.
    is_last: bool,
}

impl Word {
    /// Returns how well `term` stands for this word, from 0 to 1.
    pub(super) fn similarity(&self, term: &Term) -> f32 {
        let is_start = || term.text.starts_with(&self.term.text);
        match self.reading {
            Reading::Whole if term.text == self.term.text => 1.0,
            Reading::Whole if term.stem == self.term.stem => OTHER_FORM,
            Reading::Whole if self.synonyms.contains(&&*term.stem) => SYNONYM,
            Reading::Whole if self.is_last && is_start() => COMPLETION * COMPLETION,
            Reading::Unfinished if is_start() => COMPLETION,
            Reading::Misspelt if is_one_slip_apart(&self.term.stem, &term.stem) => MISSPELLING,
            _ => 0.0,
        }
    }

    /// Finds the reading with which some of the `jobs` have this word, and weighs the word.
    fn look_up(&mut self, jobs: &[&Item], is_name: bool) {
        let may_be_misspelt = !is_name && self.term.text.len() >= MIN_MISSPELT_BYTES;
        let readings = [(Reading::Whole, true), (Reading::Unfinished, !is_name), (Reading::Misspelt, may_be_misspelt)];

        for (reading, _) in readings.into_iter().filter(|(_, applies)| *applies) {
            self.reading = reading;
            let has_word = |job: &Item| job.wording().terms().any(|term| self.similarity(term) >= MISSPELLING);
            let found = jobs.iter().filter(|job| has_word(job)).count();
            if found > 0 {
                let share = if self.term.class == Class::Content { 1.0 } else { HINT };
                self.weight = share * (BASE_WEIGHT + ratio(jobs.len(), found).ln_1p());
                return;
            }
        }
        self.reading = Reading::Unknown;
    }
}

/// A course, assignment or person that some of the words name.
pub(super) struct Mention<'a> {
    pub(super) place: &'a Place,
    /// Indexes of `Query::words`.
    pub(super) words: Vec<usize>,
}

pub(super) struct Query<'a> {
    pub(super) words: Vec<Word>,
    pub(super) mentions: Vec<Mention<'a>>,
}

impl<'a> Query<'a> {
    /// Analyses a query that is in lower case and without accents.
    pub(super) fn new(folded: &str, items: &'a [Item]) -> Self {
        let mut terms = VOCABULARY.terms(folded);
        terms.truncate(MAX_WORDS);
        // `an` may become `announce`.
        if let [only] = &mut terms[..] {
            only.class = Class::Content;
        }

        let (jobs, mut places): (Vec<_>, Vec<_>) = items.iter().partition(|item| item.as_place().is_none());
        let is_target = |place: &Place| [COURSE, ASSIGNMENT, PERSON].iter().any(|kind| place.is(kind));
        places.retain(|item| item.as_place().is_some_and(is_target));
        let names: Vec<Vec<&str>> = places.iter().map(|item| name_parts(item)).collect();

        let count = terms.len();
        let mut words = Vec::new();
        for (at, term) in terms.into_iter().enumerate() {
            let synonyms = VOCABULARY.synonyms(&term.stem);
            let mut word = Word { term, reading: Reading::Unknown, weight: 0.0, synonyms, is_last: at + 1 == count };
            if matches!(word.term.class, Class::Content | Class::Hint) {
                let is_name = names.iter().flatten().any(|part| *part == word.term.text);
                word.look_up(&jobs, is_name);
            }
            words.push(word);
        }

        let mentions = places.iter().zip(&names).filter_map(|(item, parts)| mention(item.as_place()?, parts, &words));
        Self { mentions: mentions.collect(), words }
    }

    /// Returns true if the user wants to see something rather than change it, as in `who is enrolled`.
    pub(super) fn is_inquiry(&self) -> bool {
        let start: Vec<&str> = self.words.iter().take(2).map(|word| &*word.term.text).collect();
        let is_how_to = matches!(start[..], ["how", "to" | "do" | "can"]);
        !is_how_to && self.words.first().is_some_and(|word| VOCABULARY.is_inquiry(&word.term))
    }

    /// Returns the query without its fillers and hints: `hw1` for `open my hw1`.
    pub(super) fn essence(&self) -> String {
        let kept = self.words.iter().filter(|word| matches!(word.term.class, Class::Content | Class::Number));
        kept.map(|word| &*word.term.text).collect::<Vec<_>>().join(" ")
    }
}

/// Returns the words of a place's title, own name and keywords.
fn name_parts(place: &Item) -> Vec<&str> {
    let [title, path, keywords] = &place.folded;
    let name = path.rsplit('/').next().unwrap_or(path);
    split(title).chain(split(name)).chain(split(keywords)).collect()
}

fn mention<'a>(place: &'a Place, parts: &[&str], words: &[Word]) -> Option<Mention<'a>> {
    let mut naming: Vec<usize> = Vec::new();
    for (at, word) in words.iter().enumerate() {
        let text = &*word.term.text;
        let continues = naming.last().is_some_and(|last| last + 1 == at);
        let is_part = match word.term.class {
            Class::Content if word.reading != Reading::Whole => parts.iter().any(|part| part.starts_with(text)),
            Class::Content => parts.contains(&text),
            // The 3 of `add 3 points` isn't Lab 3, but a student can be called Will.
            _ => (continues || (word.is_last && place.is(PERSON))) && parts.contains(&text),
        };
        naming.extend(is_part.then_some(at));
    }
    (!naming.is_empty()).then_some(Mention { place, words: naming })
}

/// Returns true if one letter is wrong, missing, extra or swapped. People rarely mistype the first.
fn is_one_slip_apart(typed: &str, meant: &str) -> bool {
    let same = typed.bytes().zip(meant.bytes()).take_while(|(a, b)| a == b).count();
    let typed = &typed.as_bytes()[same..];
    let meant = &meant.as_bytes()[same..];

    let is_swap = matches!((typed, meant), ([a, b, rest @ ..], [c, d, other @ ..]) if (a, b, rest) == (d, c, other));
    let is_slip = [(1, 1), (1, 0), (0, 1)].into_iter().any(|(a, b)| typed.get(a..) == meant.get(b..));
    same > 0 && (is_swap || is_slip)
}

pub(super) fn ratio(part: usize, whole: usize) -> f32 {
    let float = |count: usize| f32::from(u16::try_from(count).unwrap_or(u16::MAX));
    float(part) / float(whole.max(1))
}
