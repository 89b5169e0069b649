//! The answers of a question: where each begins, what it is worth, and what is said to those who give it.
//!
//! People write programs into answers without a backslash before `=` and `#`: `=sorted(numbers, reverse=True)`, `=C#`. What
//! cannot begin an answer or a comment is taken as text, and the question gets a remark.

use lectern_grading::decimal::Decimal;

use super::text::{find, plain};
use crate::moodle::percent;

/// The meaning of `=`, `~` or nothing before an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mark {
    Right,
    Wrong,
}

/// An answer as it is written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Answer<'a> {
    pub mark: Mark,
    /// In percent.
    pub weight: Option<Decimal>,
    pub text: &'a str,
    pub feedback: &'a str,
}

impl Answer<'_> {
    /// The part of the points that it gives, in percent.
    pub(super) fn percent(&self) -> Decimal {
        self.weight.unwrap_or_else(|| percent(if self.mark == Mark::Right { 100 } else { 0 }))
    }
}

/// The answers in a text, and what was taken as text in them although it has a meaning in GIFT.
pub(super) fn split(text: &str) -> (Vec<Answer<'_>>, Vec<String>) {
    let (marks, mut doubts) = marks(text);
    let ends = marks.iter().skip(1).map(|(_, start, _)| *start).chain([text.len()]);
    let parts: Vec<(Mark, &str)> =
        marks.iter().zip(ends).map(|((mark, _, begin), end)| (*mark, &text[*begin..end])).collect();
    let answers = parts.into_iter().map(|(mark, part)| one(mark, part, &mut doubts)).collect();
    (answers, doubts)
}

/// The marks that begin answers: which, where it stands, and where the answer begins.
fn marks(text: &str) -> (Vec<(Mark, usize, usize)>, Vec<String>) {
    let signs: Vec<(usize, char)> = plain(text).filter(|(_, character)| ['=', '~'].contains(character)).collect();
    let starts_line =
        |at: usize| text[..at].trim_end_matches([' ', '\t']).chars().next_back().is_none_or(|c| c == '\n');
    let is_listed = signs.iter().filter(|(at, _)| starts_line(*at)).count() > 1;
    let is_loose = |at: usize| text[at + 1..].starts_with(char::is_whitespace);
    let first_is_loose = signs.first().is_some_and(|(at, _)| is_loose(*at));
    let begins = |at: usize, sign: char| {
        let before = text[..at].chars().next_back();
        let after = text[at + 1..].chars().next();
        if starts_line(at) {
            return true;
        }
        if sign == '~' {
            return before != Some('/') && (before.is_some_and(char::is_whitespace) || !is_listed);
        }
        let is_operator =
            before.is_some_and(|c| "=!<>+-*/%&|^:".contains(c)) || after.is_some_and(|c| "=>".contains(c));
        let is_apart = before.is_some_and(char::is_whitespace) && (!is_loose(at) || first_is_loose && !is_listed);
        is_apart && !is_operator
    };
    let mut marks: Vec<(Mark, usize, usize)> = Vec::new();
    let mut others = Vec::new();
    for (at, sign) in signs {
        // `~=` is a right answer: nothing stands between the two.
        match marks.last_mut().filter(|(mark, _, begin)| *mark == Mark::Wrong && text[*begin..at].trim_end().is_empty())
        {
            Some(last) if sign == '=' => *last = (Mark::Right, last.1, at + 1),
            _ if begins(at, sign) => marks.push((if sign == '=' { Mark::Right } else { Mark::Wrong }, at, at + 1)),
            _ => others.push((at, sign)),
        }
    }
    // In `{~no=yes}` the only `=` there is must be the right answer.
    if let ([(at, '=')], true) = (&*others, marks.iter().all(|(mark, _, _)| *mark == Mark::Wrong))
        && !text.contains('%')
        && text[..*at].ends_with(char::is_alphanumeric)
    {
        marks.push((Mark::Right, *at, at + 1));
        marks.sort_unstable_by_key(|(_, start, _)| *start);
        others.clear();
    }
    let doubts = others.iter().take(1).map(|(at, sign)| {
        let line = text[..*at].rfind('\n').map_or(0, |end| end + 1);
        let start = marks.iter().map(|(_, _, begin)| *begin).filter(|begin| begin <= at).max().unwrap_or(0).max(line);
        let end = marks.iter().map(|(_, start, _)| *start).find(|start| start > at).unwrap_or(text.len());
        let whole = text[start..end].lines().next().unwrap_or_default();
        format!(
            "the {sign} in {} was read as part of the answer; write \\{sign} to keep it, or put each answer on its own \
             line",
            crate::imported::quote(whole)
        )
    });
    let doubts = doubts.collect();
    (marks, doubts)
}

/// An answer without its mark.
pub(super) fn one<'a>(mark: Mark, part: &'a str, doubts: &mut Vec<String>) -> Answer<'a> {
    let (weight, rest) = weight(part.trim());
    // Programs that export write a weight, and then `#` also where nothing is said.
    let is_text = |at: usize| {
        let (before, after) = (&rest[..at], rest[at + 1..].trim_start());
        let word = before.rsplit(|c: char| !c.is_alphanumeric()).next().unwrap_or_default();
        // `C#`, and `#include`.
        let is_name = word.len() == 1 && word.chars().all(|c| c.is_ascii_uppercase());
        let ends_there = after.is_empty() || after.starts_with([',', ';', '.', ')', '/']) || find(after, '#').is_some();
        weight.is_none() && (before.trim().is_empty() && !after.is_empty() || is_name && ends_there)
    };
    let mut hashes = plain(rest).filter(|(_, character)| *character == '#').map(|(at, _)| at);
    let first = hashes.next();
    let kept = first.filter(|at| is_text(*at));
    let at = if kept.is_some() { hashes.next() } else { first };
    let (text, feedback) = at.map_or((rest, ""), |at| (&rest[..at], &rest[at + 1..]));
    if kept.is_some() {
        let whole = crate::imported::quote(text);
        doubts.push(format!("the # in {whole} was read as part of the answer; write \\# to keep it"));
    }
    Answer { mark, weight, text: text.trim(), feedback: feedback.trim() }
}

/// A number between two percent signs, and what comes after it. `%d%s` is none.
pub(crate) fn weight(text: &str) -> (Option<Decimal>, &str) {
    let found = text.strip_prefix('%').and_then(|inner| inner.split_once('%')).and_then(|(number, rest)| {
        let is_number = number.trim_start_matches('-').starts_with(|c: char| c.is_ascii_digit());
        Some((Decimal::parse(number).filter(|_| is_number)?, rest))
    });
    found.map_or((None, text), |(weight, rest)| (Some(weight), rest.trim_start()))
}

/// Returns whether a text says true or false, and what follows it.
pub(super) fn truth(text: &str) -> Option<bool> {
    let word = find(text, '#').map_or(text, |at| &text[..at]);
    match &*word.trim().to_uppercase() {
        "T" | "TRUE" => Some(true),
        "F" | "FALSE" => Some(false),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> (Vec<(bool, String)>, usize) {
        let (answers, doubts) = split(text);
        (answers.iter().map(|it| (it.mark == Mark::Right, it.text.to_owned())).collect(), doubts.len())
    }

    #[test]
    fn answers_begin_where_people_mean_them_to() {
        for (text, expected, doubts) in [
            ("~Grant ~Jefferson =no one", &["~Grant", "~Jefferson", "=no one"][..], 0),
            ("~=leaves~leave", &["=leaves", "~leave"], 0),
            ("~ = yes ~ no", &["=yes", "~no"], 0),
            ("=four =4", &["=four", "=4"], 0),
            ("~no=yes", &["~no", "=yes"], 0),
            ("= yes = no", &["=yes", "=no"], 0),
            (
                "\n=with sorted(a, reverse=True)\n~with a.first()",
                &["=with sorted(a, reverse=True)", "~with a.first()"],
                1,
            ),
            ("=x == 1 ~x = 1", &["=x == 1", "~x = 1"], 1),
            ("\n=x = 5\n~x := 5\n", &["=x = 5", "~x := 5"], 1),
            ("=a \\= b ~c\\~d", &["=a \\= b", "~c\\~d"], 0),
            ("=C# ~F# ~C", &["=C#", "~F#", "~C"], 2),
            ("=#include <stdio.h> ~import stdio", &["=#include <stdio.h>", "~import stdio"], 1),
            ("~wrong #Sorry. =right#Yes.", &["~wrong", "=right"], 0),
            ("=/home/~ada ~/root", &["=/home/~ada", "~/root"], 1),
        ] {
            let expected = expected.iter().map(|it| (it.starts_with('='), it[1..].to_owned())).collect::<Vec<_>>();
            assert_eq!(read(text), (expected, doubts), "{text}");
        }
    }

    #[test]
    fn a_weight_is_a_number_between_percent_signs() {
        let parsed = |text| Decimal::parse(text);
        for (text, expected) in [
            ("%50%a", (parsed("50"), "a")),
            ("%-33.33333% a", (parsed("-33.33333"), "a")),
            ("%33,3%a", (parsed("33.3"), "a")),
            ("%50%%d%s", (parsed("50"), "%d%s")),
            ("%d%s", (None, "%d%s")),
            ("%", (None, "%")),
        ] {
            assert_eq!(weight(text), expected, "{text}");
        }
    }
}
