//! Splits a GIFT answer block into answers, each with its weight and feedback.
//!
//! Authors often put code in answers without escaping `=` and `#`, as in `=sorted(numbers, reverse=True)` or `=C#`. If
//! an `=` or `#` can't plausibly start an answer or feedback, that character is treated as text and the question gets a
//! warning.

use lectern_grading::decimal::Decimal;

use super::text::{find_unescaped, unescaped_chars};
use crate::questions::moodle::percent;

/// Whether an answer is marked as correct (`=` or no prefix) or incorrect (`~`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mark {
    Right,
    Wrong,
}

/// An answer as written in the file, with its escapes intact.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Answer<'a> {
    pub mark: Mark,
    /// The explicit weight in percent, such as `%50%`.
    pub weight: Option<Decimal>,
    pub text: &'a str,
    pub feedback: &'a str,
}

impl Answer<'_> {
    /// Returns the percentage of the points that this answer earns.
    pub(super) fn percent(&self) -> Decimal {
        self.weight.unwrap_or_else(|| percent(if self.mark == Mark::Right { 100 } else { 0 }))
    }
}

/// Splits an answer block into answers. Also returns warnings about special characters that were treated as text.
pub(super) fn split(text: &str) -> (Vec<Answer<'_>>, Vec<String>) {
    let (marks, mut warnings) = find_markers(text);
    let ends = marks.iter().skip(1).map(|(_, start, _)| *start).chain([text.len()]);
    let parts: Vec<(Mark, &str)> =
        marks.iter().zip(ends).map(|((mark, _, begin), end)| (*mark, &text[*begin..end])).collect();
    let answers = parts.into_iter().map(|(mark, part)| parse_answer(mark, part, &mut warnings)).collect();
    (answers, warnings)
}

/// Finds the `=` and `~` markers that start answers, as (kind, marker offset, answer text offset). Also returns a
/// warning for the first `=` or `~` that was treated as text.
fn find_markers(text: &str) -> (Vec<(Mark, usize, usize)>, Vec<String>) {
    let signs: Vec<(usize, char)> =
        unescaped_chars(text).filter(|(_, character)| ['=', '~'].contains(character)).collect();
    let starts_line =
        |at: usize| text[..at].trim_end_matches([' ', '\t']).chars().next_back().is_none_or(|c| c == '\n');
    let is_one_per_line = signs.iter().filter(|(at, _)| starts_line(*at)).count() > 1;
    let has_space_after = |at: usize| text[at + 1..].starts_with(char::is_whitespace);
    let first_has_space_after = signs.first().is_some_and(|(at, _)| has_space_after(*at));
    let starts_answer = |at: usize, sign: char| {
        let before = text[..at].chars().next_back();
        let after = text[at + 1..].chars().next();
        if starts_line(at) {
            return true;
        }
        if sign == '~' {
            return before != Some('/') && (before.is_some_and(char::is_whitespace) || !is_one_per_line);
        }
        let is_operator =
            before.is_some_and(|c| "=!<>+-*/%&|^:".contains(c)) || after.is_some_and(|c| "=>".contains(c));
        let is_separated = before.is_some_and(char::is_whitespace)
            && (!has_space_after(at) || first_has_space_after && !is_one_per_line);
        is_separated && !is_operator
    };
    let mut marks: Vec<(Mark, usize, usize)> = Vec::new();
    let mut literal_signs = Vec::new();
    for (at, sign) in signs {
        // `~=` is treated as one marker, which starts a correct answer.
        match marks.last_mut().filter(|(mark, _, begin)| *mark == Mark::Wrong && text[*begin..at].trim_end().is_empty())
        {
            Some(last) if sign == '=' => *last = (Mark::Right, last.1, at + 1),
            _ if starts_answer(at, sign) => {
                marks.push((if sign == '=' { Mark::Right } else { Mark::Wrong }, at, at + 1));
            }
            _ => literal_signs.push((at, sign)),
        }
    }
    // In `{~no=yes}`, the only `=` must mark the correct answer, even without a space before it.
    if let ([(at, '=')], true) = (&*literal_signs, marks.iter().all(|(mark, _, _)| *mark == Mark::Wrong))
        && !text.contains('%')
        && text[..*at].ends_with(char::is_alphanumeric)
    {
        marks.push((Mark::Right, *at, at + 1));
        marks.sort_unstable_by_key(|(_, start, _)| *start);
        literal_signs.clear();
    }
    let warnings = literal_signs.iter().take(1).map(|(at, sign)| {
        let line = text[..*at].rfind('\n').map_or(0, |end| end + 1);
        let start = marks.iter().map(|(_, _, begin)| *begin).filter(|begin| begin <= at).max().unwrap_or(0).max(line);
        let end = marks.iter().map(|(_, start, _)| *start).find(|start| start > at).unwrap_or(text.len());
        let whole = text[start..end].lines().next().unwrap_or_default();
        format!(
            "the {sign} in {} was read as part of the answer; write \\{sign} to keep it, or put each answer on its own \
             line",
            crate::questions::imported::quote(whole)
        )
    });
    let warnings = warnings.collect();
    (marks, warnings)
}

/// Parses an answer's weight, text and feedback. `part` excludes the leading `=` or `~`.
pub(super) fn parse_answer<'a>(mark: Mark, part: &'a str, warnings: &mut Vec<String>) -> Answer<'a> {
    let (weight, rest) = parse_weight(part.trim());
    // Exporters write a weight and a `#` even if there is no feedback. So if an answer has a weight, its `#` always
    // starts the feedback and is never literal text.
    let is_text = |at: usize| {
        let (before, after) = (&rest[..at], rest[at + 1..].trim_start());
        let word = before.rsplit(|c: char| !c.is_alphanumeric()).next().unwrap_or_default();
        // Treat `#` as text in names like `C#`, and at the start of an answer, as in `#include`.
        let is_name = word.len() == 1 && word.chars().all(|c| c.is_ascii_uppercase());
        let ends_there =
            after.is_empty() || after.starts_with([',', ';', '.', ')', '/']) || find_unescaped(after, '#').is_some();
        weight.is_none() && (before.trim().is_empty() && !after.is_empty() || is_name && ends_there)
    };
    let mut hashes = unescaped_chars(rest).filter(|(_, character)| *character == '#').map(|(at, _)| at);
    let first = hashes.next();
    let literal_hash = first.filter(|at| is_text(*at));
    let at = if literal_hash.is_some() { hashes.next() } else { first };
    let (text, feedback) = at.map_or((rest, ""), |at| (&rest[..at], &rest[at + 1..]));
    if literal_hash.is_some() {
        let whole = crate::questions::imported::quote(text);
        warnings.push(format!("the # in {whole} was read as part of the answer; write \\# to keep it"));
    }
    Answer { mark, weight, text: text.trim(), feedback: feedback.trim() }
}

/// Parses a leading weight such as `%50%`, and returns it with the remaining text. Non-numbers such as `%d%s` are left
/// as text.
pub(crate) fn parse_weight(text: &str) -> (Option<Decimal>, &str) {
    let found = text.strip_prefix('%').and_then(|inner| inner.split_once('%')).and_then(|(number, rest)| {
        let is_number = number.trim_start_matches('-').starts_with(|c: char| c.is_ascii_digit());
        Some((Decimal::parse(number).filter(|_| is_number)?, rest))
    });
    found.map_or((None, text), |(weight, rest)| (Some(weight), rest.trim_start()))
}

/// Parses a true/false answer (`T`, `TRUE`, `F` or `FALSE`), ignoring any feedback after it.
pub(super) fn parse_true_false(text: &str) -> Option<bool> {
    let word = find_unescaped(text, '#').map_or(text, |at| &text[..at]);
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
        let (answers, warnings) = split(text);
        (answers.iter().map(|it| (it.mark == Mark::Right, it.text.to_owned())).collect(), warnings.len())
    }

    #[test]
    fn splits_answers_with_unescaped_markers() {
        for (text, expected, warnings) in [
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
            assert_eq!(read(text), (expected, warnings), "{text}");
        }
    }

    #[test]
    fn parses_weight_between_percent_signs() {
        let parsed = |text| Decimal::parse(text);
        for (text, expected) in [
            ("%50%a", (parsed("50"), "a")),
            ("%-33.33333% a", (parsed("-33.33333"), "a")),
            ("%33,3%a", (parsed("33.3"), "a")),
            ("%50%%d%s", (parsed("50"), "%d%s")),
            ("%d%s", (None, "%d%s")),
            ("%", (None, "%")),
        ] {
            assert_eq!(parse_weight(text), expected, "{text}");
        }
    }
}
