//! One question of a file.

use std::ops::Range;

use lectern_proto::v1::{ItemKind, NumericAnswer};

use super::answers::{self, Answer, Mark, split, truth};
use super::text::{find, general, groups, unescape};
use crate::BLANK;
use crate::html::{Format, Missing, to_markdown};
use crate::imported::quote;
use crate::moodle::{Draft, Given};
use crate::{limits, numbers, parts};

/// A text without its title, `::like this::`.
pub(super) fn without_title(text: &str) -> &str {
    let text = text.trim_start();
    let title = text.strip_prefix("::").and_then(|rest| rest.find("::").map(|end| &rest[end + 2..]));
    title.unwrap_or(text).trim_start()
}

/// The places of the answers `{…}` in a text. Other braces belong to programs and formulas.
pub(super) fn places(text: &str) -> Result<Vec<Range<usize>>, &'static str> {
    let inside = |group: &Range<usize>| text[group.start + 1..group.end - 1].trim();
    let mut groups = groups(text)?;
    groups.retain(|group| {
        let inside = inside(group);
        inside.is_empty() || inside.starts_with(['=', '~', '#']) || truth(inside).is_some()
    });
    if groups.iter().any(|group| !inside(group).is_empty()) {
        groups.retain(|group| !inside(group).is_empty());
    }
    Ok(groups)
}

/// Returns whether a text asks nothing. `Which city? {Paris}` does, although its answer is not written as one.
pub(super) fn is_text(text: &str) -> bool {
    let asks = |group: &Range<usize>| {
        text[..group.start].trim_end().ends_with(['?', ':']) && text[group.end..].trim().is_empty()
    };
    places(text).is_ok_and(|places| places.is_empty()) && !groups(text).is_ok_and(|groups| groups.iter().any(asks))
}

/// A text in the format that it names, `[html]…`, or in that of its question.
pub(super) fn markdown(text: &str, own: Format, missing: &mut Vec<Missing>) -> String {
    let (format, text) = format(text, own);
    to_markdown(&unescape(text), format, missing)
}

fn format(text: &str, own: Format) -> (Format, &str) {
    let text = text.trim_start();
    let named = [
        ("[html]", Format::Html),
        ("[moodle]", Format::Loose),
        ("[markdown]", Format::Plain),
        ("[plain]", Format::Plain),
    ];
    let found = named.into_iter().find_map(|(name, format)| Some((format, text.strip_prefix(name)?)));
    found.unwrap_or((own, text))
}

/// Reads a question, which may become several, or says why it is left out.
pub(super) fn read(text: &str) -> Result<Vec<Draft>, String> {
    limits::check_text(text)?;
    let body = without_title(text);
    let places = places(body).map_err(|why| format!("a question was left out: {why}"))?;
    let place = match &*places {
        [place] => place,
        [] => return Err("a question was left out: its answer {…} needs = or ~ before each part".into()),
        several => {
            let count = several.len();
            return Err(format!(
                "a question with {count} answers {{…}} was left out: Lectern asks one thing at a time; if these are several \
                 questions, put an empty line between them"
            ));
        }
    };
    let (before, after) = (&body[..place.start], body[place.end..].trim_end());
    let stem = if after.trim().is_empty() { before.to_owned() } else { [before, BLANK, after].concat() };
    let (own, stem) = format(&stem, Format::Loose);
    let mut draft = Draft::default();
    draft.item.prompt = to_markdown(&unescape(stem), own, &mut draft.missing);
    if draft.item.prompt.is_empty() {
        return Err("an answer was left out: it has no question before it".into());
    }
    let inside = body[place.start + 1..place.end - 1].trim();
    let (inside, to_all) = general(inside).map_or((inside, ""), |at| (inside[..at].trim(), &inside[at + 4..]));
    draft.item.feedback = markdown(to_all, own, &mut draft.missing);
    if inside.is_empty() {
        draft.item.set_kind(ItemKind::Essay);
        return Ok(vec![draft]);
    }
    if let Some(inside) = inside.strip_prefix('#') {
        numeric(&mut draft, inside.trim(), own)?;
    } else if find(inside, '~').is_some() {
        let answers = answers_of(&mut draft, inside);
        let several = answers.iter().all(|answer| answer.mark == Mark::Wrong);
        let given = answers.iter().map(|answer| given(&mut draft, answer, own)).collect();
        draft.choice(given, several)?;
    } else if let Some(right) = truth(inside) {
        true_or_false(&mut draft, inside, right, own);
    } else {
        let answers = answers_of(&mut draft, inside);
        let pairs: Option<Vec<(&str, &str)>> = answers.iter().map(|answer| answer.text.split_once("->")).collect();
        if let Some(pairs) = pairs.filter(|pairs| pairs.len() > 1) {
            let mut words = |text: &str| markdown(text, own, &mut draft.missing);
            let pairs: Vec<(String, String)> =
                pairs.into_iter().map(|(one, other)| (words(one), words(other))).collect();
            let items = parts::of_pairs(&draft.item, &pairs)?;
            return Ok(draft.divided(items, "pairs"));
        }
        let given = answers.iter().map(|answer| typed(&mut draft, answer, own)).collect();
        draft.short_text(given)?;
    }
    Ok(vec![draft])
}

fn answers_of<'a>(draft: &mut Draft, inside: &'a str) -> Vec<Answer<'a>> {
    let (answers, doubts) = split(inside);
    draft.remarks.extend(doubts);
    answers
}

/// An answer to choose.
fn given(draft: &mut Draft, answer: &Answer<'_>, own: Format) -> Given {
    Given { text: markdown(answer.text, own, &mut draft.missing), ..typed(draft, answer, own) }
}

/// An answer to type: what it says is no Markdown.
fn typed(draft: &mut Draft, answer: &Answer<'_>, own: Format) -> Given {
    Given {
        percent: answer.percent(),
        text: unescape(answer.text),
        feedback: markdown(answer.feedback, own, &mut draft.missing),
    }
}

/// After the first `#` stands what is said to those who were wrong, after the second what is said to the others.
fn true_or_false(draft: &mut Draft, inside: &str, right: bool, own: Format) {
    let wrong_words = find(inside, '#').map_or("", |at| &inside[at + 1..]);
    let (wrong_words, right_words) =
        find(wrong_words, '#').map_or((wrong_words, ""), |at| (&wrong_words[..at], &wrong_words[at + 1..]));
    let [wrong_words, right_words] = [wrong_words, right_words].map(|words| markdown(words, own, &mut draft.missing));
    draft.true_or_false(right, &right_words, &wrong_words);
}

fn numeric(draft: &mut Draft, inside: &str, own: Format) -> Result<(), String> {
    // `~#…` is said to everyone else.
    let (right, others) = find(inside, '~').map_or((inside, ""), |at| (&inside[..at], &inside[at + 1..]));
    let others = find(others, '#').map_or("", |at| &others[at + 1..]);
    let answers = match right.trim() {
        right if right.starts_with('=') => answers_of(draft, right),
        right => vec![answers::one(Mark::Right, right, &mut draft.remarks)],
    };
    let given = answers.iter().map(|answer| typed(draft, answer, own)).collect();
    draft.numeric(given, number)?;
    if !others.trim().is_empty() {
        draft.item.wrong_feedback = markdown(others, own, &mut draft.missing);
    }
    Ok(())
}

fn number(text: &str) -> Result<NumericAnswer, String> {
    let left_out =
        || format!("a question was left out: {} is not a number such as 3.14, 3.14:0.01 or 1..5", quote(text));
    numbers::written(text).ok_or_else(left_out)
}
