//! Asks the model to draft multiple-choice questions about a passage. The questions are meant for the question bank.
//!
//! The person who requested the drafts reviews and approves them, so this module only rejects clearly unusable ones.

use std::collections::HashSet;

use lectern_search::content_words;
use ollama_rs::generation::chat::ChatMessage;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::model::fences::{self, strip_invisible};
use crate::model::request::{self, Model};

const WRONG_OPTIONS: usize = 3;
/// The maximum lengths of a question and of an option.
const MAX_QUESTION_BYTES: usize = 500;
const MAX_OPTION_BYTES: usize = 200;

const FORM: &str = "Reply in JSON: the question, why (one short sentence that works out the answer), the right answer, and three \
wrong answers that are plausible but clearly false. Keep each answer under ten words. The student can't see the excerpt, so never \
mention it, and put everything that is needed into the question.";

/// Returns the task for a difficulty from 1 to 5.
fn task(difficulty: u32) -> &'static str {
    match difficulty {
        1 | 2 => {
            "Write an easy multiple-choice question that asks a student to recall one fact or term that the excerpt states."
        }
        4 | 5 => {
            "Write a hard multiple-choice question that makes a student reason. Describe a mistake that someone makes with \
             the excerpt's idea, and ask why it goes wrong. Begin the question with \"A student\"."
        }
        _ => {
            "Write a multiple-choice question that makes a student apply a rule of the excerpt. Make up a small new case \
             with concrete values, and ask for its result. Begin the question with \"Suppose\"."
        }
    }
}

/// A drafted multiple-choice question.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Draft {
    /// The question text.
    pub question: String,
    /// The correct option.
    pub right: String,
    /// The wrong options.
    pub wrong: Vec<String>,
    /// An explanation of the correct option.
    pub why: String,
}

/// The reason a model's reply can't be used as a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unusable {
    /// The reply doesn't match the requested JSON schema, or its question is empty or too long.
    #[error("it is not a question with options")]
    Malformed,
    /// An option is empty, too long or duplicated, or the number of options is wrong.
    #[error("an option is empty, too long, or there twice")]
    Options,
    /// The question, the correct option and its explanation share no content words with the passage.
    #[error("it is not about the passage")]
    OffTopic,
}

/// Builds the chat request that asks the model for a question about a passage.
pub fn request(model: &Model, title: &str, text: &str, difficulty: u32) -> Value {
    let system = format!("{FORM}\n{}\n{}", fences::INSTRUCTION, task(difficulty));
    let excerpt = fences::wrap("excerpt", &format!("{title}\n{text}"));
    let mut body = request::body(model, vec![ChatMessage::system(system), ChatMessage::user(excerpt)]);
    let text = json!({"type": "string"});
    body["format"] = json!({
        "type": "object",
        "properties": {
            "question": text, "why": text, "right": text,
            "wrong": {"type": "array", "items": text, "minItems": WRONG_OPTIONS, "maxItems": WRONG_OPTIONS},
        },
        "required": ["question", "right", "wrong", "why"],
    });
    body
}

/// Parses and validates the model's reply to [`request()`].
pub fn parse_reply(reply: &str, passage: &str) -> Result<Draft, Unusable> {
    let mut draft: Draft = serde_json::from_str(reply.trim()).map_err(|_| Unusable::Malformed)?;
    let all = [&mut draft.question, &mut draft.right, &mut draft.why].into_iter().chain(&mut draft.wrong);
    for text in all {
        *text = strip_invisible(text).trim().into();
    }
    if draft.question.is_empty() || draft.question.len() > MAX_QUESTION_BYTES {
        return Err(Unusable::Malformed);
    }
    let options: Vec<String> = draft.wrong.iter().chain([&draft.right]).map(|option| option.to_lowercase()).collect();
    let distinct: HashSet<&String> = options.iter().collect();
    let fits = |option: &String| !option.is_empty() && option.len() <= MAX_OPTION_BYTES;
    if options.len() != WRONG_OPTIONS + 1 || distinct.len() != options.len() || !options.iter().all(fits) {
        return Err(Unusable::Options);
    }
    let passage_words: HashSet<String> = content_words(passage).into_iter().collect();
    let draft_words = content_words(&format!("{} {} {}", draft.question, draft.right, draft.why));
    if !draft_words.iter().any(|word| passage_words.contains(word)) {
        return Err(Unusable::OffTopic);
    }
    Ok(draft)
}

#[cfg(test)]
mod tests {
    use super::*;

    const PASSAGE: &str = "A while loop repeats its body as long as its condition is true.";

    fn reply(question: &str, right: &str, wrong: &[&str]) -> String {
        json!({"question": question, "right": right, "wrong": wrong, "why": "It is tested first."}).to_string()
    }

    #[test]
    fn parses_valid_draft() {
        let wrong = ["Never", "Once", "When it likes"];
        let draft = parse_reply(&reply("When does a while loop end?", "When its condition is false", &wrong), PASSAGE);
        assert_eq!(draft.map(|draft| draft.wrong.len()), Ok(3));
    }

    /// A question on a new case may name the passage's idea only in its explanation.
    #[test]
    fn explanation_can_show_the_topic() {
        let reply = json!({"question": "Suppose n = 3. And then?", "right": "0", "wrong": ["1", "2", "3"], "why": "The loop ends."});
        assert!(parse_reply(&reply.to_string(), PASSAGE).is_ok());
    }

    #[test]
    fn rejects_unusable_drafts() {
        let wrong = ["Never", "Once", "When it likes"];
        assert_eq!(parse_reply("Here is your question:", PASSAGE), Err(Unusable::Malformed));
        assert_eq!(parse_reply(&reply(" ", "a", &wrong), PASSAGE), Err(Unusable::Malformed));
        assert_eq!(parse_reply(&reply("Which loop?", "never", &wrong), PASSAGE), Err(Unusable::Options));
        assert_eq!(parse_reply(&reply("Which loop?", "while", &wrong[..2]), PASSAGE), Err(Unusable::Options));
        assert_eq!(
            parse_reply(&reply("Who was Ada Lovelace?", "A countess", &wrong), PASSAGE),
            Err(Unusable::OffTopic)
        );
    }

    #[test]
    fn difficulty_chooses_the_task() {
        for (difficulty, verb) in [(1, "recall"), (3, "apply"), (5, "reason")] {
            let body = request(&crate::fixture::MODEL, "Loops", PASSAGE, difficulty);
            assert!(body["messages"].to_string().contains(verb), "{body}");
        }
    }

    #[test]
    fn request_contains_fenced_passage_and_a_schema() {
        let body = request(&crate::fixture::MODEL, "Loops", PASSAGE, 3);
        assert!(body["messages"][1]["content"].as_str().is_some_and(|text| text.starts_with("<quoted excerpt>")));
        assert_eq!(body["format"]["required"][1], "right");
    }
}
