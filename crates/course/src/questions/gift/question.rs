//! Parses a single GIFT question.

use std::ops::Range;

use lectern_proto::v1::{ItemKind, NumericAnswer};

use super::answers::{self, Answer, Mark, parse_true_false, split};
use super::text::{brace_groups, find_general_feedback, find_unescaped, unescape};
use crate::questions::BLANK;
use crate::questions::html::{Format, Missing, to_markdown};
use crate::questions::imported::quote;
use crate::questions::moodle::{Draft, WeightedAnswer};
use crate::questions::{limits, numbers, parts};

/// Strips a leading `::title::` from the text.
pub(super) fn without_title(text: &str) -> &str {
    let text = text.trim_start();
    let title = text.strip_prefix("::").and_then(|rest| rest.find("::").map(|end| &rest[end + 2..]));
    title.unwrap_or(text).trim_start()
}

/// Returns the byte ranges of the `{…}` answer blocks in a text. Skips braces that look like code or formulas.
pub(super) fn answer_blocks(text: &str) -> Result<Vec<Range<usize>>, &'static str> {
    let inside = |group: &Range<usize>| text[group.start + 1..group.end - 1].trim();
    let mut groups = brace_groups(text)?;
    groups.retain(|group| {
        let inside = inside(group);
        inside.is_empty() || inside.starts_with(['=', '~', '#']) || parse_true_false(inside).is_some()
    });
    if groups.iter().any(|group| !inside(group).is_empty()) {
        groups.retain(|group| !inside(group).is_empty());
    }
    Ok(groups)
}

/// Returns true if the block is plain text rather than a question. `Which city? {Paris}` counts as a question, even
/// though its answer is malformed.
pub(super) fn is_text(text: &str) -> bool {
    let looks_like_answer = |group: &Range<usize>| {
        text[..group.start].trim_end().ends_with(['?', ':']) && text[group.end..].trim().is_empty()
    };
    answer_blocks(text).is_ok_and(|ranges| ranges.is_empty())
        && !brace_groups(text).is_ok_and(|groups| groups.iter().any(looks_like_answer))
}

/// Unescapes GIFT text and converts it to Markdown. A prefix such as `[html]` overrides `default_format`.
pub(super) fn markdown(text: &str, default_format: Format, missing: &mut Vec<Missing>) -> String {
    let (format, text) = split_format_prefix(text, default_format);
    to_markdown(&unescape(text), format, missing)
}

fn split_format_prefix(text: &str, default_format: Format) -> (Format, &str) {
    let text = text.trim_start();
    let named = [
        ("[html]", Format::Html),
        ("[moodle]", Format::Auto),
        ("[markdown]", Format::Plain),
        ("[plain]", Format::Plain),
    ];
    let found = named.into_iter().find_map(|(name, format)| Some((format, text.strip_prefix(name)?)));
    found.unwrap_or((default_format, text))
}

/// Parses a question, which may produce several drafts. On failure, returns the reason for skipping the question.
pub(super) fn read(text: &str) -> Result<Vec<Draft>, String> {
    limits::check_text(text)?;
    let body = without_title(text);
    let ranges = answer_blocks(body).map_err(|why| format!("a question was left out: {why}"))?;
    let range = match &*ranges {
        [range] => range,
        [] => return Err("a question was left out: its answer {…} needs = or ~ before each part".into()),
        several => {
            let count = several.len();
            return Err(format!(
                "a question with {count} answers {{…}} was left out: Lectern asks one thing at a time; if these are several \
                 questions, put an empty line between them"
            ));
        }
    };
    let (before, after) = (&body[..range.start], body[range.end..].trim_end());
    let stem = if after.trim().is_empty() { before.to_owned() } else { [before, BLANK, after].concat() };
    let (default_format, stem) = split_format_prefix(&stem, Format::Auto);
    let mut draft = Draft::default();
    draft.item.prompt = to_markdown(&unescape(stem), default_format, &mut draft.missing);
    if draft.item.prompt.is_empty() {
        return Err("an answer was left out: it has no question before it".into());
    }
    let inside = body[range.start + 1..range.end - 1].trim();
    let (inside, general_feedback) =
        find_general_feedback(inside).map_or((inside, ""), |at| (inside[..at].trim(), &inside[at + 4..]));
    draft.item.feedback = markdown(general_feedback, default_format, &mut draft.missing);
    if inside.is_empty() {
        draft.item.set_kind(ItemKind::Essay);
        return Ok(vec![draft]);
    }
    if let Some(inside) = inside.strip_prefix('#') {
        numeric(&mut draft, inside.trim(), default_format)?;
    } else if find_unescaped(inside, '~').is_some() {
        let answers = parse_answers(&mut draft, inside);
        let several = answers.iter().all(|answer| answer.mark == Mark::Wrong);
        let given = answers.iter().map(|answer| choice_answer(&mut draft, answer, default_format)).collect();
        draft.set_choices(given, several)?;
    } else if let Some(right) = parse_true_false(inside) {
        true_or_false(&mut draft, inside, right, default_format);
    } else {
        let answers = parse_answers(&mut draft, inside);
        let pairs: Option<Vec<(&str, &str)>> = answers.iter().map(|answer| answer.text.split_once("->")).collect();
        if let Some(pairs) = pairs.filter(|pairs| pairs.len() > 1) {
            let mut convert = |text: &str| markdown(text, default_format, &mut draft.missing);
            let pairs: Vec<(String, String)> =
                pairs.into_iter().map(|(one, other)| (convert(one), convert(other))).collect();
            let items = parts::split_pairs(&draft.item, &pairs)?;
            return Ok(draft.split_into(items, "pairs"));
        }
        let given = answers.iter().map(|answer| typed_answer(&mut draft, answer, default_format)).collect();
        draft.set_short_text(given)?;
    }
    Ok(vec![draft])
}

fn parse_answers<'a>(draft: &mut Draft, inside: &'a str) -> Vec<Answer<'a>> {
    let (answers, warnings) = split(inside);
    draft.remarks.extend(warnings);
    answers
}

/// Converts a multiple-choice option. Its text becomes Markdown.
fn choice_answer(draft: &mut Draft, answer: &Answer<'_>, default_format: Format) -> WeightedAnswer {
    WeightedAnswer {
        text: markdown(answer.text, default_format, &mut draft.missing),
        ..typed_answer(draft, answer, default_format)
    }
}

/// Converts an answer that students must type. The answer stays plain text and is not converted to Markdown.
fn typed_answer(draft: &mut Draft, answer: &Answer<'_>, default_format: Format) -> WeightedAnswer {
    WeightedAnswer {
        percent: answer.percent(),
        text: unescape(answer.text),
        feedback: markdown(answer.feedback, default_format, &mut draft.missing),
    }
}

/// Fills in a true/false question. The feedback for a wrong answer follows the first `#`, and the feedback for a
/// correct answer follows the second.
fn true_or_false(draft: &mut Draft, inside: &str, right: bool, default_format: Format) {
    let wrong_feedback = find_unescaped(inside, '#').map_or("", |at| &inside[at + 1..]);
    let (wrong_feedback, right_feedback) = find_unescaped(wrong_feedback, '#')
        .map_or((wrong_feedback, ""), |at| (&wrong_feedback[..at], &wrong_feedback[at + 1..]));
    let [wrong_feedback, right_feedback] =
        [wrong_feedback, right_feedback].map(|text| markdown(text, default_format, &mut draft.missing));
    draft.set_true_false(right, &right_feedback, &wrong_feedback);
}

fn numeric(draft: &mut Draft, inside: &str, default_format: Format) -> Result<(), String> {
    // `~#…` holds the feedback for all wrong answers.
    let (right, others) = find_unescaped(inside, '~').map_or((inside, ""), |at| (&inside[..at], &inside[at + 1..]));
    let others = find_unescaped(others, '#').map_or("", |at| &others[at + 1..]);
    let answers = match right.trim() {
        right if right.starts_with('=') => parse_answers(draft, right),
        right => vec![answers::parse_answer(Mark::Right, right, &mut draft.remarks)],
    };
    let given = answers.iter().map(|answer| typed_answer(draft, answer, default_format)).collect();
    draft.set_numeric(given, parse_number)?;
    if !others.trim().is_empty() {
        draft.item.wrong_feedback = markdown(others, default_format, &mut draft.missing);
    }
    Ok(())
}

fn parse_number(text: &str) -> Result<NumericAnswer, String> {
    let left_out =
        || format!("a question was left out: {} is not a number such as 3.14, 3.14:0.01 or 1..5", quote(text));
    numbers::parse_moodle_answer(text).ok_or_else(left_out)
}
