//! Reads the numbers in tasks and in code. They are the same in every language, and survive renaming.

use std::collections::HashSet;

use super::{Stems, stems};

/// Numbers up to this one are too common to count as items of a list.
const MAX_SMALL: f64 = 12.0;
const NUMBER_WORDS: [&str; 10] = ["three", "four", "five", "six", "seven", "eight", "nine", "ten", "eleven", "twelve"];
/// Words after which a number is a place, as in "Notes 3".
const PLACE_WORDS: &str = "chapter exercise homework lecture line notes page part python section slide step week";
/// Pairs of units, and the constants that convert between them. A task names the units and leaves the constants out.
const CONVERSIONS: [(&str, &[&str]); 13] = [
    ("second minute", &["60"]),
    ("second hour", &["3600"]),
    ("second day", &["86400"]),
    ("minute hour", &["60"]),
    ("minute day", &["1440"]),
    ("hour day", &["24"]),
    ("day week", &["7"]),
    ("day year", &["365"]),
    ("inch feet", &["12"]),
    ("inch centimetre", &["2.54"]),
    ("byte kilobyte", &["1024"]),
    ("celsius fahrenheit", &["32", "9", "5"]),
    ("celsius kelvin", &["273.15"]),
];

/// A multiplication, division or remainder with a number, such as `('%', "2")`.
pub(super) type Step = (char, String);

/// A number in a text, with the text on both sides of it.
struct Literal<'a> {
    before: &'a str,
    digits: &'a str,
    after: &'a str,
}

impl Literal<'_> {
    /// Returns false for 0 to 2, and for a small item of a list.
    fn is_telling(&self) -> bool {
        let is_digit = |c: char| c.is_ascii_digit();
        let is_item = self.before.strip_suffix(',').is_some_and(|rest| rest.ends_with(is_digit))
            || self.after.strip_prefix(',').is_some_and(|rest| rest.trim_start().starts_with(is_digit));
        self.digits.parse().is_ok_and(|value: f64| value > if is_item { MAX_SMALL } else { 2.0 })
    }
}

fn literals(text: &str) -> Vec<Literal<'_>> {
    let mut found = Vec::new();
    let mut at = 0;
    while let Some(offset) = text[at..].find(|c: char| c.is_ascii_digit()) {
        let (before, rest) = text.split_at(at + offset);
        let run = rest.split(|c: char| !c.is_ascii_digit() && c != '.').next().unwrap_or(rest);
        at += offset + run.len();
        if !before.ends_with(|c: char| c.is_ascii_alphabetic() || c == '_') {
            let digits = run.trim_end_matches('.').trim_end_matches(".0");
            found.push(Literal { before: before.trim_end(), digits, after: text[at..].trim_start() });
        }
    }
    found
}

/// Returns the steps of the arithmetic in `text`.
pub(super) fn steps(text: &str) -> HashSet<Step> {
    let step = |literal: Literal<'_>| {
        let before = literal.before.trim_end_matches('=').chars().next_back().filter(|c| "*/%".contains(*c));
        Some((before.or(literal.after.starts_with("* ").then_some('*'))?, literal.digits.to_owned()))
    };
    literals(text).into_iter().filter_map(step).collect()
}

/// Returns true if `text` lists at least four numbers in falling order, as for coins, numerals or grade boundaries.
pub(super) fn has_scale(text: &str) -> bool {
    let falls = |a: &Literal<'_>, b: &Literal<'_>| {
        a.after.starts_with(',') && b.before.ends_with(',') && a.digits.parse::<f64>().ok() > b.digits.parse().ok()
    };
    literals(text).chunk_by(falls).any(|run| run.len() >= 4)
}

/// Returns the constants in code. Of the widths in formats, only the first counts, because a table has arbitrary ones.
pub(super) fn in_code(code: &str) -> Stems {
    let is_width = |it: &Literal<'_>| it.before.ends_with([':', '<', '>', '^']) && it.after.starts_with(['}', 'd']);
    let (widths, others): (Vec<_>, Vec<_>) = literals(code).into_iter().filter(Literal::is_telling).partition(is_width);
    widths.iter().take(1).chain(&others).map(|it| it.digits.to_owned()).collect()
}

/// Returns the constants that a task's prose states or implies. Remarks in parentheses are skipped.
pub(super) fn in_task(prose: &str) -> Stems {
    let outside = prose.split('(').map(|part| part.rsplit(')').next().unwrap_or(part));
    let prose = outside.collect::<Vec<_>>().join(" ").to_lowercase();
    let is_place = |literal: &Literal<'_>| {
        let word = literal.before.rsplit(|c: char| !c.is_alphabetic()).next().unwrap_or_default();
        PLACE_WORDS.split(' ').any(|place| place == word)
    };
    let stated = literals(&prose).into_iter().filter(|it| it.is_telling() && !is_place(it));
    let mut found: Stems = stated.map(|it| it.digits.to_owned()).collect();
    let words: HashSet<&str> = prose.split(|c: char| !c.is_alphabetic()).collect();
    let spelled = NUMBER_WORDS.iter().zip(3..).filter(|(word, _)| words.contains(*word));
    found.extend(spelled.map(|(_, value): (_, u8)| value.to_string()));
    let all = stems(&prose);
    let implied = CONVERSIONS.iter().filter(|(units, _)| stems(units).is_subset(&all));
    found.extend(implied.flat_map(|(_, constants)| constants.iter().map(|it| (*it).to_owned())));
    found
}

/// Returns the task's constants that code has, in one of their usual forms: 1000 as the end of `range(1001)`, and 1440
/// as 24 and 60 or the other way round.
pub(super) fn shared<'a>(task: &'a Stems, code: &Stems) -> Vec<&'a String> {
    /// Comparing products takes quadratic time, and a task with more constants holds a table of data.
    const MAX_FACTORS: usize = 12;
    let has = |value: u64| code.contains(&value.to_string());
    let factors: Vec<u64> = task.iter().filter_map(|it| it.parse::<u32>().ok().map(u64::from)).collect();
    let is_in_product = |value: u64| {
        let mut pairs = factors.iter().flat_map(|a| factors.iter().map(move |b| (*a, *b)));
        pairs.any(|(a, b)| {
            let is_conversion = a != b && is_factor(a) && is_factor(b) && factors.contains(&(a * b));
            is_conversion && ((value == a && has(a * b)) || (value == a * b && has(a) && has(b)))
        })
    };
    let has_form = |value: u64| {
        (value >= 100 && has(value.saturating_add(1))) || (factors.len() <= MAX_FACTORS && is_in_product(value))
    };
    task.iter().filter(|it| code.contains(*it) || it.parse().is_ok_and(has_form)).collect()
}

fn is_factor(value: u64) -> bool {
    CONVERSIONS.iter().any(|(_, constants)| *constants == [value.to_string()])
}

/// Returns true for a number that many programs have by chance.
pub(super) fn is_small(number: &str) -> bool {
    number.parse().is_ok_and(|value: f64| value <= MAX_SMALL)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn task_states_or_implies_constants() {
        let task = "Read Notes 3. Print up to 500 inches as feet, in four columns. (Expect 41.)";
        assert_eq!(in_task(task), stems("500 12 4"));
    }

    #[test]
    fn constants_match_in_other_forms() {
        let task = stems("1000 24 60 1440");
        for (code, count) in [("range(1, 1001)", 1), ("t // 1440", 3), ("t // 60 // 24", 3), ("t // 60", 1)] {
            assert_eq!(shared(&task, &in_code(code)).len(), count, "{code}");
        }
    }
}
