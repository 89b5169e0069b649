//! Validates and normalizes a question's content.

use std::collections::BTreeSet;

use lectern_grading::scientific;
use lectern_proto::v1::{ItemContent, ItemKind, NumericAnswer};

use crate::records::quizzes::score;
use crate::store::phrases::names;
use crate::store::prelude::*;

const MAX_PROMPT_BYTES: usize = 16 * 1024;
/// The maximum size of an option or a feedback text.
const MAX_TEXT_BYTES: usize = 4 * 1024;
const MAX_OPTIONS: usize = 50;
/// The maximum number of accepted answers for a numeric or short-text question.
const MAX_ACCEPTED_ANSWERS: usize = 100;
const MAX_TOPICS: usize = 20;
pub(crate) const MAX_DIFFICULTY: u32 = 5;

/// Validates a question and returns it normalized for storage, or returns a refusal for the first problem.
///
/// Fields that don't apply to the question's kind are rejected. If they were dropped silently, the author's text would
/// be lost.
pub(crate) fn check(content: &ItemContent) -> Result<ItemContent> {
    let mut content = content.clone();
    content.prompt = content.prompt.trim().to_owned();
    if content.prompt.is_empty() {
        return refuse(because::empty_prompt());
    }
    validate::body("prompt", &content.prompt, MAX_PROMPT_BYTES)?;
    for feedback in [&content.feedback, &content.right_feedback, &content.wrong_feedback] {
        validate::body("feedback", feedback, MAX_TEXT_BYTES)?;
    }
    validate::points("points", content.points)?;
    if !(1..=MAX_DIFFICULTY).contains(&content.difficulty) {
        return refuse(because::bad_difficulty(&MAX_DIFFICULTY));
    }
    content.topics = check_topics(&content.topics)?;
    if let Some(source) = &content.source {
        for text in [&source.material, &source.section, &source.key] {
            validate::body("source", text, MAX_TEXT_BYTES)?;
        }
    }
    check_kind(&content)?;
    check_options(&mut content)?;
    check_weights(&content)?;
    check_numbers(&mut content.numbers)?;
    check_accepted(&mut content)?;
    Ok(content)
}

/// Normalizes a topic for storage and comparison: a single line in lower case.
pub(crate) fn normalize_topic(text: &str) -> Result<String> {
    Ok(validate::line("topic", text)?.to_lowercase())
}

fn check_topics(topics: &[String]) -> Result<Vec<String>> {
    if topics.len() > MAX_TOPICS {
        return refuse(because::too_many_topics(&MAX_TOPICS));
    }
    let mut unique: Vec<String> = Vec::new();
    for text in topics {
        let topic = normalize_topic(text)?;
        if !unique.contains(&topic) {
            unique.push(topic);
        }
    }
    Ok(unique)
}

/// Checks that a question has the fields that its kind needs, and no others.
fn check_kind(content: &ItemContent) -> Result<()> {
    let kind = content.kind();
    let right = content.options.iter().filter(|option| option.right).count();
    let (options, numbers, accepted) =
        (!content.options.is_empty(), !content.numbers.is_empty(), !content.accepted.is_empty());
    let refusal = match kind {
        ItemKind::Choice | ItemKind::Choices if content.options.len() < 2 => because::two_options(),
        ItemKind::Choice | ItemKind::Choices if right == 0 => because::no_right_option(),
        ItemKind::Ordering if content.options.len() < 2 => because::two_options_in_order(),
        ItemKind::Ordering if right > 0 => because::ordering_has_no_marks(),
        ItemKind::Numeric if !numbers => because::no_right_number(),
        ItemKind::ShortText if !accepted => because::no_accepted_answer(),
        ItemKind::Numeric | ItemKind::ShortText | ItemKind::Essay if options => because::typed_has_no_options(),
        ItemKind::Choice | ItemKind::Choices | ItemKind::Ordering | ItemKind::ShortText | ItemKind::Essay
            if numbers =>
        {
            because::only_numeric_has_numbers()
        }
        ItemKind::Choice | ItemKind::Choices | ItemKind::Ordering | ItemKind::Numeric | ItemKind::Essay if accepted => {
            because::only_text_is_accepted()
        }
        ItemKind::Unspecified => because::no_question_kind(),
        ItemKind::Essay if !content.right_feedback.is_empty() || !content.wrong_feedback.is_empty() => {
            because::no_right_essay()
        }
        _ if content.wildcards && kind != ItemKind::ShortText => because::only_text_has_wildcards(),
        _ if content.case_sensitive && kind != ItemKind::ShortText => because::only_text_is_case_sensitive(),
        _ if content.ignore_spaces && kind != ItemKind::ShortText => because::only_text_ignores_spaces(),
        _ if content.partial_credit && !matches!(kind, ItemKind::Choices | ItemKind::Ordering) => {
            because::no_partial_credit()
        }
        _ => return Ok(()),
    };
    refuse(refusal)
}

fn check_options(content: &mut ItemContent) -> Result<()> {
    if content.options.len() > MAX_OPTIONS {
        return refuse(because::too_many_options(&MAX_OPTIONS));
    }
    for option in &mut content.options {
        option.text = option.text.trim().to_owned();
        if option.text.is_empty() {
            return refuse(because::empty_option());
        }
        validate::body(&names::an_option(), &option.text, MAX_TEXT_BYTES)?;
        validate::body(&names::an_option_feedback(), &option.feedback, MAX_TEXT_BYTES)?;
    }
    let mut texts: Vec<&String> = content.options.iter().map(|option| &option.text).collect();
    texts.sort_unstable();
    if let Some((duplicate, _)) = texts.iter().zip(texts.iter().skip(1)).find(|(one, next)| one == next) {
        return refuse(because::option_twice(&duplicate));
    }
    Ok(())
}

/// Checks that the options' weights agree with which options are right.
fn check_weights(content: &ItemContent) -> Result<()> {
    const FULL: i64 = score::FULL_WEIGHT;
    if content.options.iter().all(|option| option.weight == 0) {
        return Ok(());
    }
    for option in &content.options {
        let (is_valid, allowed) = match (content.kind(), option.right) {
            (ItemKind::Choice, true) => (matches!(option.weight, 0 | FULL), "100"),
            (ItemKind::Choice, false) => ((0..FULL).contains(&option.weight), "0 to 99.9999"),
            (ItemKind::Choices, true) => ((1..=FULL).contains(&option.weight), "0.0001 to 100"),
            (ItemKind::Choices, false) => ((-FULL..=0).contains(&option.weight), "-100 to 0"),
            _ => return refuse(because::only_choices_have_weights()),
        };
        if !is_valid {
            return refuse(because::bad_option_weight(&option.text, &allowed));
        }
    }
    Ok(())
}

fn check_numbers(numbers: &mut [NumericAnswer]) -> Result<()> {
    if numbers.len() > MAX_ACCEPTED_ANSWERS {
        return refuse(because::too_many_numbers(&MAX_ACCEPTED_ANSWERS));
    }
    for number in numbers {
        let Some(value) = scientific::normalize(&number.value) else {
            return refuse(because::bad_number(&number.value));
        };
        number.value = value;
        if number.tolerance.trim().is_empty() {
            number.tolerance.clear();
            continue;
        }
        let Some(tolerance) = scientific::normalize(&number.tolerance).filter(|it| !it.starts_with('-')) else {
            return refuse(because::bad_tolerance(&number.tolerance));
        };
        number.tolerance = tolerance;
    }
    Ok(())
}

fn check_accepted(content: &mut ItemContent) -> Result<()> {
    if content.accepted.len() > MAX_ACCEPTED_ANSWERS {
        return refuse(because::too_many_accepted(&MAX_ACCEPTED_ANSWERS));
    }
    for text in &mut content.accepted {
        *text = validate::line(&names::an_accepted_answer(), text)?;
    }
    let mut seen = BTreeSet::new();
    content.accepted.retain(|text| seen.insert(score::normalize_text(text, content.case_sensitive)));
    Ok(())
}
