//! Scores how well a row that does something answers a query.

use super::query::{Query, Reading, ratio};
use super::vocabulary::{Class, Term, VOCABULARY};
use crate::app::menu::item::{Choice, Item};

/// How much a term counts for in the title, the other words and the help.
const FIELD_WEIGHTS: [f32; 3] = [1.0, 0.9, 0.5];
/// The share that a term keeps if the query has nothing else of its phrase.
const OUT_OF_CONTEXT: f32 = 0.6;
/// What a word adds for each further phrase that has it, and for how many of them.
const REPETITION: f32 = 0.06;
const MAX_REPETITIONS: u8 = 3;
/// How much the closest phrase counts again.
const CLOSEST_PHRASE: f32 = 0.5;
/// What a row gains if it can act on a place that the query names.
const NAME_BONUS: f32 = 1.0;

/// The share of its score that a row keeps in each of these cases.
const PARTIAL: f32 = 0.85;
const UNASKED_DESTRUCTION: f32 = 0.75;
const UNAVAILABLE: f32 = 0.9;
const IN_A_SHELL: f32 = 0.9;
const UNASKED_CHANGE: f32 = 0.85;
pub(super) const PLAIN_KEY: f32 = 0.6;

/// The phrases that describe a row, each with its weight. The first is the title.
#[derive(Debug)]
pub(in crate::app::menu) struct Wording(Vec<(f32, Vec<Term>)>);

impl Wording {
    pub(in crate::app::menu) fn new([title, words, help]: &[String; 3]) -> Self {
        let phrase = |field: usize, text: &str| {
            let mut terms = VOCABULARY.terms(text);
            terms.retain(|term| term.class != Class::Filler);
            (FIELD_WEIGHTS[field], terms)
        };

        let mut phrases = vec![phrase(0, title)];
        phrases.extend(words.split(',').map(|text| phrase(1, text)));
        phrases.push(phrase(2, help));
        Self(phrases)
    }

    pub(super) fn terms(&self) -> impl Iterator<Item = &Term> {
        self.0.iter().flat_map(|(_, terms)| terms)
    }

    fn title(&self) -> &[Term] {
        &self.0[0].1
    }

    pub(super) fn has_in_title(&self, term: &Term) -> bool {
        self.title().iter().any(|it| it.stem == term.stem)
    }

    /// Returns true if the title or one of the other words starts as an inquiry does.
    fn informs(&self) -> bool {
        self.0.iter().filter_map(|(_, terms)| terms.first()).any(|first| VOCABULARY.is_inquiry(first))
    }

    /// Returns true if the title starts with a verb such as `delete`.
    pub(in crate::app::menu) fn is_destructive(&self) -> bool {
        self.title().first().is_some_and(|verb| VOCABULARY.is_destructive(verb))
    }
}

#[derive(Clone, Copy)]
pub(super) struct Score {
    pub(super) points: f32,
    /// Whether the row accounts for every word that matters. Otherwise it is a guess.
    pub(super) is_complete: bool,
}

/// Scores a row, unless it has none of the words that matter.
///
/// Each word counts once for its best term anywhere. The words of the closest phrase count again, so `add student`
/// prefers a row with that phrase to one that has the two words apart.
pub(super) fn score(query: &Query<'_>, item: &Item) -> Option<Score> {
    let mut strengths = vec![0.0_f32; query.words.len()];
    let mut uses = vec![0_u8; query.words.len()];
    let mut closest = 0.0_f32;
    for (field_weight, terms) in &item.wording().0 {
        let coverage = coverage(query, terms);
        if coverage <= 0.0 {
            continue;
        }

        let context = coverage + (1.0 - coverage) * OUT_OF_CONTEXT;
        let mut points = 0.0;
        for (at, word) in query.words.iter().enumerate() {
            let strength = field_weight * terms.iter().map(|term| word.similarity(term)).fold(0.0, f32::max);
            strengths[at] = strengths[at].max(strength * context);
            uses[at] += u8::from(strength > 0.0 && uses[at] <= MAX_REPETITIONS);
            points += word.weight * strength;
        }
        closest = closest.max(points * coverage);
    }
    for (strength, uses) in strengths.iter_mut().zip(uses) {
        *strength *= 1.0 + REPETITION * f32::from(uses.saturating_sub(1));
    }

    let words = || query.words.iter().zip(&strengths);
    let has_content = words().any(|(word, _)| word.term.class == Class::Content);
    if !words().any(|(word, strength)| *strength > 0.0 && (word.term.class == Class::Content || !has_content)) {
        return None;
    }

    let mut points = CLOSEST_PHRASE * closest + words().map(|(word, strength)| word.weight * strength).sum::<f32>();
    let mut is_complete = true;
    let kinds = item.needs.kinds();
    for (at, (word, strength)) in words().enumerate() {
        if word.term.class != Class::Content || (*strength > 0.0 && word.reading != Reading::Misspelt) {
            continue;
        }

        let named = || query.mentions.iter().filter(|mention| mention.words.contains(&at));
        if named().any(|mention| kinds.iter().any(|kind| mention.place.is(kind))) {
            points += NAME_BONUS;
        } else {
            // `suspend ada` leads to the list of accounts, where the user chooses her.
            is_complete &= !item.is_entry() && word.reading == Reading::Unknown && named().next().is_some();
        }
    }
    Some(Score { points: points * discount(query, item, is_complete), is_complete })
}

fn is_asked_for(query: &Query<'_>, term: &Term) -> bool {
    query.words.iter().any(|word| word.similarity(term) > 0.0)
}

/// Returns the share of a phrase that the query has. A hint counts for a third of a word.
fn coverage(query: &Query<'_>, phrase: &[Term]) -> f32 {
    let size = |term: &Term| if term.class == Class::Content { 3 } else { 1 };
    let asked = phrase.iter().filter(|term| is_asked_for(query, term));
    ratio(asked.map(size).sum(), phrase.iter().map(size).sum())
}

fn discount(query: &Query<'_>, item: &Item, is_complete: bool) -> f32 {
    let wording = item.wording();
    let cases = [
        (!is_complete, PARTIAL),
        (wording.is_destructive() && !is_asked_for(query, &wording.title()[0]), UNASKED_DESTRUCTION),
        (query.is_inquiry() && !wording.informs(), UNASKED_CHANGE),
        // An entry may be unavailable only for the selection, and the user may go on to name another place.
        (item.reason.is_some() && !item.is_entry(), UNAVAILABLE),
        (matches!(item.choice, Choice::Command(_)), IN_A_SHELL),
        (item.is_plain_key_elsewhere(), PLAIN_KEY),
    ];
    cases.iter().filter(|(applies, _)| *applies).map(|(_, share)| share).product()
}
