//! Scores quiz answers with exact arithmetic.
//!
//! | kind | full points | partial credit, if the question allows it |
//! |---|---|---|
//! | choice | one right option | – |
//! | choices | every right option and no other | (right chosen − wrong chosen) / all right options, at least 0 |
//! | numeric | within the tolerance of an accepted number, in any notation | – |
//! | short text | an accepted answer, ignoring spacing, the style of quotes and dashes, and by default case | – |
//! | ordering | every option in the right position | options in the right position / all options |
//! | essay | graded by a person | – |
//!
//! If a question's options have weights, an answer earns the sum of the chosen weights, from nothing to all points.
//! This is Moodle's rule (`grade_response` in `question/type/multichoice/question.php`).
//!
//! Scores are in ten-thousandths of a point, rounded half up.

use std::collections::BTreeSet;

use lectern_proto::v1::{ItemContent, ItemKind, ItemPool, ItemPools, ItemRegrade, RegradeRule};
use unicode_normalization::UnicodeNormalization;

use crate::scientific;

/// The weight of an option that earns all points.
pub const FULL_WEIGHT: i64 = 1_000_000;

/// The score of a question.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Mark {
    /// The points earned.
    pub score: i64,
    /// Whether the answer earned full points.
    pub right: bool,
    /// Whether a regrade dropped the question, so that it doesn't count towards the total.
    pub dropped: bool,
}

/// Prepares a short text for comparison. Typographic quotes and dashes count as ASCII, because word processors write `’`
/// where keyboards type `'`.
fn comparable(item: &ItemContent, text: &str) -> String {
    let text: String = text.chars().map(ascii_look_alike).collect();
    let text = normalize_text(&text, item.case_sensitive);
    if item.ignore_spaces { without_spaces(&text) } else { text }
}

/// Returns whether `typed` matches `pattern`, in which `*` matches any text and `\*` is a literal asterisk.
fn matches_pattern(item: &ItemContent, typed: &str, pattern: &str) -> bool {
    let (mut encoded, mut characters) = (String::new(), pattern.chars().peekable());
    while let Some(character) = characters.next() {
        match character {
            '\\' if characters.peek() == Some(&'*') => encoded.extend(characters.next()),
            '*' => encoded.push(WILDCARD),
            _ => encoded.push(character),
        }
    }
    crate::test_names::matches_wildcards(&comparable(item, &encoded), &comparable(item, typed), WILDCARD)
}

/// Represents a wildcard during pattern matching. An answer never contains this character, because answers with control
/// characters are refused.
const WILDCARD: char = '\u{1}';

/// Removes the spaces of a text, except between digits, because `1 23` and `12 3` are different numbers.
fn without_spaces(text: &str) -> String {
    let mut joined = String::new();
    for word in text.split_whitespace() {
        if joined.ends_with(|c: char| c.is_ascii_digit()) && word.starts_with(|c: char| c.is_ascii_digit()) {
            joined.push(' ');
        }
        joined.push_str(word);
    }
    joined
}

/// Maps a typographic quote or dash to the ASCII character that looks like it.
fn ascii_look_alike(character: char) -> char {
    match character {
        '‘' | '’' | '‛' | 'ʼ' | '′' | '´' | '`' => '\'',
        '“' | '”' | '„' | '‟' | '″' => '"',
        '‐' | '‑' | '‒' | '–' | '—' | '−' => '-',
        _ => character,
    }
}

/// Returns true if a regrade applies to a student who was asked this version of the question. Full points and drops
/// don't cover later versions, which have been corrected. One that is stored without a version covers all.
pub fn covers_version(regrade: &ItemRegrade, version: u32) -> bool {
    let is_for_a_flaw = matches!(regrade.rule(), RegradeRule::FullPoints | RegradeRule::Drop);
    !is_for_a_flaw || regrade.version == 0 || version <= regrade.version
}

/// Scores an answer. `options` holds the original 1-based positions of the chosen options. `regrades` must only contain
/// regrades for this question.
pub fn mark(item: &ItemContent, options: &[u32], typed: &str, points: i64, regrades: &[&ItemRegrade]) -> Mark {
    if regrades.iter().any(|it| it.rule() == RegradeRule::Drop) {
        return Mark { score: 0, right: false, dropped: true };
    }
    let full_points = regrades.iter().any(|it| it.rule() == RegradeRule::FullPoints);
    let also_right = regrades.iter().filter(|it| it.rule() == RegradeRule::AlsoRight);
    let (part, whole) = if full_points {
        (1, 1)
    } else {
        earned_fraction(item, options, typed, &also_right.copied().collect::<Vec<_>>())
    };
    let right = part == whole;
    let score = if right || item.partial_credit || has_weights(item) { round_half_up(points, part, whole) } else { 0 };
    Mark { score, right, dropped: false }
}

/// Returns the fraction of the points that an answer earns, as a numerator and a denominator.
fn earned_fraction(item: &ItemContent, options: &[u32], typed: &str, also_right: &[&ItemRegrade]) -> (i64, i64) {
    let chosen: BTreeSet<u32> = options.iter().copied().collect();
    let is_right = |position: u32| option_at(item, position).is_some_and(|option| option.right);
    let is_also_right = |position: &u32| also_right.iter().any(|it| it.options.contains(position));
    let weight = |position: &u32| option_at(item, *position).map_or(0, |option| option.weight);
    let all_or_nothing = |right: bool| (i64::from(right), 1);
    match item.kind() {
        ItemKind::Choice if chosen.len() != 1 => (0, 1),
        ItemKind::Choice if chosen.iter().all(|position| is_right(*position) || is_also_right(position)) => (1, 1),
        ItemKind::Choice => (chosen.iter().map(weight).sum(), FULL_WEIGHT),
        ItemKind::Choices => {
            // An option that a regrade also accepts as right is ignored. The score is the same whether or not the
            // student chose that option.
            let counted = chosen.iter().filter(|position| !is_also_right(position) || is_right(**position));
            if has_weights(item) {
                // If the positive weights add up to less than 100%, treat their sum as full marks. For example, three
                // weights of 33.3333% must earn all points.
                let whole = item.options.iter().map(|option| option.weight.max(0)).sum::<i64>().clamp(1, FULL_WEIGHT);
                return (counted.map(weight).sum::<i64>().clamp(0, whole), whole);
            }
            let (good, bad): (Vec<u32>, Vec<u32>) = counted.copied().partition(|position| is_right(*position));
            let all = item.options.iter().filter(|option| option.right).count();
            (to_i64(good.len()).saturating_sub(to_i64(bad.len())).max(0), to_i64(all).max(1))
        }
        ItemKind::Numeric => {
            let right = |value: &str, tolerance: &str| scientific::is_right(typed, value, tolerance);
            all_or_nothing(
                item.numbers.iter().any(|it| right(&it.value, &it.tolerance))
                    || also_right.iter().any(|it| right(&it.text, "")),
            )
        }
        ItemKind::ShortText => {
            let given = comparable(item, typed);
            let matches_wildcard =
                item.wildcards && item.accepted.iter().any(|text| matches_pattern(item, typed, text));
            let accepted = item.accepted.iter().chain(also_right.iter().map(|it| &it.text));
            all_or_nothing(
                !given.is_empty()
                    && (matches_wildcard || accepted.map(|text| comparable(item, text)).any(|text| text == given)),
            )
        }
        ItemKind::Ordering => {
            let in_place = options.iter().zip(1..).filter(|(position, wanted)| *position == wanted).count();
            (to_i64(in_place), to_i64(item.options.len()).max(1))
        }
        ItemKind::Essay | ItemKind::Unspecified => (0, 1),
    }
}

/// Normalises a short text for comparison: applies Unicode NFKC, and trims and collapses whitespace. Also converts it to
/// lower case, unless `case_sensitive` is set.
pub fn normalize_text(text: &str, case_sensitive: bool) -> String {
    let mut text: String = text.nfkc().collect();
    if !case_sensitive {
        text = text.to_lowercase();
    }
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Returns true if a question's `pools` setting lets `pool` draw it. The pool's filters must match too.
pub fn may_draw(pool: &ItemPool, pools: ItemPools) -> bool {
    let names_questions = !pool.items.is_empty();
    match pools {
        ItemPools::Unspecified => true,
        ItemPools::WithoutTopic => names_questions || pool.topic.is_empty(),
        ItemPools::None => names_questions,
    }
}

fn has_weights(item: &ItemContent) -> bool {
    item.options.iter().any(|option| option.weight != 0)
}

/// `points × part / whole`, rounded half up.
pub fn round_half_up(points: i64, part: i64, whole: i64) -> i64 {
    let (points, part, whole) = (i128::from(points), i128::from(part), i128::from(whole));
    let rounded = (2 * points * part + whole).div_euclid(2 * whole);
    i64::try_from(rounded).unwrap_or(i64::MAX)
}

fn option_at(item: &ItemContent, position: u32) -> Option<&lectern_proto::v1::ItemOption> {
    item.options.get((position as usize).checked_sub(1)?)
}

fn to_i64(count: usize) -> i64 {
    i64::try_from(count).unwrap_or(i64::MAX)
}
