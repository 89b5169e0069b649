//! Finds the one assignment that a student means by "hw1", "the first homework" or "my code".
//!
//! This decides whose records an answer shows. The limit on help comes from `open_work`, which casts a wider net.

use lectern_client::v1;

use super::context::{QuestionContext, is_open, is_quiz};
use super::{dates, intent, own_work};
use crate::task::is_source_extension;

const ORDINALS: [&str; 5] = ["first", "second", "third", "fourth", "fifth"];
/// Words that students use for one another.
const HOMEWORK: [&str; 3] = ["homework", "hw", "assignment"];

/// An assignment that a message names.
pub(crate) struct Named<'a> {
    pub assignment: &'a v1::Assignment,
    /// The message without the name.
    pub rest: String,
}

/// Returns the assignment that `text` names. If a name like "the quiz" fits several, returns the next open one.
pub(crate) fn find<'a>(asked: &'a QuestionContext, text: &str) -> Option<Named<'a>> {
    let text = format!(" {} ", normalized(text));
    let mut found = Vec::new();
    for assignment in &asked.assignments {
        let used = names(assignment).into_iter().filter(|name| text.contains(&format!(" {name} ")));
        found.extend(used.map(|name| (name, assignment)));
    }

    let (name, assignment) = found.into_iter().max_by_key(|(name, it)| {
        (
            name.contains(char::is_numeric),
            name.len(),
            is_open(it),
            std::cmp::Reverse(dates::due(it).unwrap_or(i64::MAX)),
        )
    })?;
    Some(Named { assignment, rest: text.replace(&format!(" {name} "), " ").trim().into() })
}

/// Returns `text` without the name of an assignment.
pub(crate) fn without_name(asked: &QuestionContext, text: &str) -> String {
    find(asked, text).map_or_else(|| text.into(), |named| named.rest)
}

/// Returns the assignment that `text` names, or else the conversation's.
pub(crate) fn meant<'a>(asked: &'a QuestionContext, text: &str) -> Option<&'a v1::Assignment> {
    find(asked, text).map(|named| named.assignment).or(asked.assignment.as_ref())
}

/// Like [`meant`], but takes "the homework" for the [`current`] assignment.
pub(crate) fn meant_or_current<'a>(asked: &'a QuestionContext, text: &str) -> Option<&'a v1::Assignment> {
    let named = meant(asked, text);
    if named.is_some() || !intent::has_phrase(text, &HOMEWORK.join(",")) || text.contains(char::is_numeric) {
        return named;
    }
    current(asked)
}

/// Returns the open assignment with failing tests, or else the one that is due next.
pub(crate) fn current(asked: &QuestionContext) -> Option<&v1::Assignment> {
    let open = asked.assignments.iter().filter(|it| is_open(it) && !is_quiz(it) && !it.content_hidden);
    open.min_by_key(|it| {
        let is_submitted = it.mine.is_some_and(|mine| mine.attempts_used > 0);
        (!own_work::has_failed_tests(asked, it), is_submitted, dates::due(it).unwrap_or(i64::MAX))
    })
}

fn normalized(text: &str) -> String {
    let text = text.to_lowercase().replace(['-', '#', '`'], " ");
    text.split_whitespace().map(|word| word.trim_end_matches(['?', '!', '.', ',', ':'])).collect::<Vec<_>>().join(" ")
}

/// Returns the names by which students refer to an assignment.
fn names(assignment: &v1::Assignment) -> Vec<String> {
    let short_title = dates::title(assignment).split(':').next().unwrap_or_default();
    let mut names = Vec::new();
    for name in [normalized(&assignment.slug), normalized(short_title)] {
        let (kind, digits) = name.split_at(name.trim_end_matches(|c: char| c.is_ascii_digit()).len());
        match digits.parse::<usize>() {
            Ok(_) if kind.is_empty() => {}
            Ok(number) => names.extend(numbered_names(kind.trim(), number).into_iter().chain([name.clone()])),
            // A title like "Loops" is also an ordinary word.
            Err(_) => {
                for spelling in [name.replace(' ', ""), name] {
                    names.extend(["the", "my", "the final"].map(|article| format!("{article} {spelling}")));
                }
            }
        }
    }

    let description = normalized(assignment.settings.as_ref().map_or("", |settings| &settings.description));
    let is_file = |word: &&str| word.rsplit_once('.').is_some_and(|(_, extension)| is_source_extension(extension));
    names.extend(description.split(' ').filter(is_file).map(str::to_owned));
    names
}

fn numbered_names(kind: &str, number: usize) -> Vec<String> {
    let kinds = if HOMEWORK.contains(&kind) { HOMEWORK.to_vec() } else { vec![kind] };
    let mut names = Vec::new();
    for kind in kinds {
        names.extend([format!("{kind} {number}"), format!("{kind}{number}")]);
        names.extend(ORDINALS.get(number.wrapping_sub(1)).map(|ordinal| format!("{ordinal} {kind}")));
    }
    if kind == "quiz" {
        names.push("the quiz".into());
    }
    names
}

#[cfg(test)]
mod tests {
    use super::super::context::tests::empty_question;
    use super::super::dates::tests::work;
    use super::*;

    #[test]
    fn finds_assignments_by_everyday_names() {
        let assignments = vec![
            work("hw1", "Homework 1: Sums", 1),
            work("hw12", "Homework 12", 2),
            work("a", "Dry-run: Hi", 3),
            work("loops", "Loops", 4),
        ];
        let asked = QuestionContext { assignments, ..empty_question() };
        for (text, slug) in [
            ("what is HW 1?", Some("hw1")),
            ("the first assignment", Some("hw1")),
            ("homework #12", Some("hw12")),
            ("my dry run", Some("a")),
            ("how do loops work", None),
        ] {
            assert_eq!(find(&asked, text).map(|it| it.assignment.slug.as_str()), slug, "{text}");
        }
    }
}
