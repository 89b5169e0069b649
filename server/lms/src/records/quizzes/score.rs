//! The exact score of an answer: arithmetic without tables.
//!
//! | kind | right | part of the points, where the item gives any |
//! |---|---|---|
//! | choice | one right option | – |
//! | choices | every right option and no other | (right ones − wrong ones) / all right ones, never below 0 |
//! | numeric | within the tolerance of one of its numbers, however it is written | – |
//! | short text | an accepted answer, case, spaces, quotation marks and dashes folded | – |
//! | ordering | every option in its place | options in their place / all |
//! | essay | a person decides (`written.rs`) | – |
//!
//! Points are ten-thousandths, rounded half up.

use std::collections::BTreeSet;

use lectern_grading::decimal::Decimal;
use lectern_proto::internal::v1::{AttemptQuestionRecord, QuizAttemptRecord};
use lectern_proto::v1::{Answer, ItemContent, ItemKind, ItemRegrade, RegradeRule};
use unicode_normalization::UnicodeNormalization;

/// The score of a question.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Mark {
    pub score: i64,
    /// All points.
    pub right: bool,
    /// It counts nowhere.
    pub dropped: bool,
}

/// The typed answer and its meaning.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Typed<'a> {
    pub text: &'a str,
    /// `’` and `'` are the same: word processors write the one, and keyboards the other.
    pub with_lookalikes: bool,
}

impl Typed<'_> {
    fn folded(self, text: &str) -> String {
        if self.with_lookalikes { folded(&text.chars().map(as_typed).collect::<String>()) } else { folded(text) }
    }

    /// Returns whether it is an answer with `*` for any text.
    fn fits(self, pattern: &str) -> bool {
        let (mut marked, mut characters) = (String::new(), pattern.chars().peekable());
        while let Some(character) = characters.next() {
            match character {
                '\\' if characters.peek() == Some(&'*') => marked.extend(characters.next()),
                '*' => marked.push(ANY),
                _ => marked.push(character),
            }
        }
        let (pattern, text) = (self.folded(&marked), self.folded(self.text));
        let mut pieces = pattern.split(ANY);
        let Some(mut rest) = text.strip_prefix(pieces.next().unwrap_or_default()) else { return false };
        let Some(last) = pieces.next_back() else { return rest.is_empty() };
        for piece in pieces {
            let Some((_, after)) = rest.split_once(piece) else { return false };
            rest = after;
        }
        rest.ends_with(last)
    }
}

/// Stands for any text while an answer is compared. Nobody types it: control characters are refused.
const ANY: char = '\u{1}';

/// The character of a keyboard that looks like this one.
fn as_typed(character: char) -> char {
    match character {
        '‘' | '’' | '‛' | 'ʼ' | '′' | '´' | '`' => '\'',
        '“' | '”' | '„' | '‟' | '″' => '"',
        '‐' | '‑' | '‒' | '–' | '—' | '−' => '-',
        _ => character,
    }
}

/// Scores an answer. `options` are the places in the item, from 1, of what was chosen; `regrades` those of this item.
pub(crate) fn mark(
    item: &ItemContent,
    options: &[u32],
    typed: Typed<'_>,
    points: i64,
    regrades: &[&ItemRegrade],
) -> Mark {
    if regrades.iter().any(|it| it.rule() == RegradeRule::Drop) {
        return Mark { score: 0, right: false, dropped: true };
    }
    let everyone = regrades.iter().any(|it| it.rule() == RegradeRule::FullPoints);
    let also = regrades.iter().filter(|it| it.rule() == RegradeRule::AlsoRight);
    let (part, whole) = if everyone { (1, 1) } else { share(item, options, typed, &also.copied().collect::<Vec<_>>()) };
    let right = part == whole;
    let score = if right || item.partial_credit { round_half_up(points, part, whole) } else { 0 };
    Mark { score, right, dropped: false }
}

/// Returns the part of an item that an answer got, as a fraction.
fn share(item: &ItemContent, options: &[u32], typed: Typed<'_>, also: &[&ItemRegrade]) -> (i64, i64) {
    let chosen: BTreeSet<u32> = options.iter().copied().collect();
    let is_right = |place: u32| option_at(item, place).is_some_and(|option| option.right);
    let now_right = |place: &u32| also.iter().any(|it| it.options.contains(place));
    let yes = |right: bool| (i64::from(right), 1);
    match item.kind() {
        ItemKind::Choice => yes(chosen.len() == 1 && chosen.iter().all(|place| is_right(*place) || now_right(place))),
        ItemKind::Choices => {
            // An option that is right too may be chosen or not: it is neither missed nor wrong.
            let counted = chosen.iter().filter(|place| !now_right(place) || is_right(**place));
            let (good, bad): (Vec<u32>, Vec<u32>) = counted.copied().partition(|place| is_right(*place));
            let all = item.options.iter().filter(|option| option.right).count();
            (size(good.len()).saturating_sub(size(bad.len())).max(0), size(all).max(1))
        }
        ItemKind::Numeric => {
            // `1,000` can mean a thousand, too.
            let numbers: Vec<Decimal> = Decimal::readings(typed.text).collect();
            let right = |value: &str, tolerance: &str| {
                let (value, tolerance) = (Decimal::parse(value), Decimal::parse(tolerance).or(Decimal::parse("0")));
                value
                    .zip(tolerance)
                    .is_some_and(|(value, tolerance)| numbers.iter().any(|number| number.is_within(value, tolerance)))
            };
            yes(item.numbers.iter().any(|it| right(&it.value, &it.tolerance))
                || also.iter().any(|it| right(&it.text, "")))
        }
        ItemKind::ShortText => {
            let given = typed.folded(typed.text);
            let fits = item.wildcards && item.accepted.iter().any(|text| typed.fits(text));
            let accepted = item.accepted.iter().chain(also.iter().map(|it| &it.text));
            yes(!given.is_empty() && (fits || accepted.map(|text| typed.folded(text)).any(|text| text == given)))
        }
        ItemKind::Ordering => {
            let in_place = options.iter().zip(1..).filter(|(place, wanted)| *place == wanted).count();
            (size(in_place), size(item.options.len()).max(1))
        }
        ItemKind::Essay | ItemKind::Unspecified => (0, 1),
    }
}

/// Returns a short text as it is compared: lower case, one space between words, none around them, compatible letters
/// alike.
pub(crate) fn folded(text: &str) -> String {
    let text: String = text.nfkc().collect::<String>().to_lowercase();
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Returns whether anything was answered.
pub(crate) fn is_answered(answer: Option<&Answer>) -> bool {
    answer.is_some_and(|answer| !answer.chosen.is_empty() || !answer.text.trim().is_empty())
}

/// Returns the places in the item of the options that were chosen, in the order in which they were.
pub(crate) fn places(question: &AttemptQuestionRecord) -> Vec<u32> {
    let shown = question.answer.iter().flat_map(|answer| &answer.chosen);
    shown.filter_map(|number| question.order.get((*number as usize).checked_sub(1)?).copied()).collect()
}

/// Returns the score of an attempt whose questions are marked: of the points of the questions that count, brought to
/// what all of them give. So everyone's attempt is of the same points, whatever was dropped.
pub(crate) fn total(attempt: &QuizAttemptRecord) -> i64 {
    let counted = || attempt.questions.iter().filter(|question| !question.dropped);
    let score: i64 = counted().map(|question| question.score).sum();
    let possible: i64 = counted().map(|question| question.points).sum();
    if possible == 0 {
        // No question is left, so nobody loses anything.
        return attempt.points_possible;
    }
    round_half_up(attempt.points_possible, score, possible)
}

/// `points × part / whole`, rounded half up.
pub(crate) fn round_half_up(points: i64, part: i64, whole: i64) -> i64 {
    let (points, part, whole) = (i128::from(points), i128::from(part), i128::from(whole));
    let rounded = (2 * points * part + whole).div_euclid(2 * whole);
    i64::try_from(rounded).unwrap_or(i64::MAX)
}

fn option_at(item: &ItemContent, place: u32) -> Option<&lectern_proto::v1::ItemOption> {
    item.options.get((place as usize).checked_sub(1)?)
}

fn size(count: usize) -> i64 {
    i64::try_from(count).unwrap_or(i64::MAX)
}

#[cfg(test)]
#[path = "score_tests.rs"]
mod tests;
