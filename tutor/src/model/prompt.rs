//! Builds the prompt for a conversation, within the model's context.
//!
//! A server only reads what follows the start that a prompt shares with the previous one, and without a GPU it reads
//! just a few tokens a second. So a prompt only grows at its end: each text is quoted once, in the turn that first needs
//! it, and whatever differs between turns, such as the level of help, follows the student's message.

use std::collections::HashSet;

use ollama_rs::generation::chat::ChatMessage;

use super::budget::{Estimate, truncate};
use super::fences::{self, strip_invisible};
use super::request::{self, Model, Request};

/// A quote or an earlier message may fill at most one in this many parts of the prompt.
const SHARES: usize = 4;
/// A long conversation loses this many exchanges at a time, because each loss makes the server read it again.
const DROPPED_AT_ONCE: usize = 4;

/// A conversation, as the model reads it.
#[derive(Clone, Debug, Default)]
pub struct Prompt {
    /// The instructions that hold for every turn.
    pub system: String,
    /// The exchanges, oldest first. The last one has the message to answer.
    pub exchanges: Vec<Exchange>,
}

/// One message of the student, with what the model needs for it.
#[derive(Clone, Debug, Default)]
pub struct Exchange {
    /// The texts that the message is about, the most important first.
    pub quotes: Vec<Quote>,
    /// The student's message. The tutor never adds anyone's name to it.
    pub message: String,
    /// How to answer the message. May be empty.
    pub instruction: String,
    /// The tutor's answer, if there is one.
    pub answer: Option<String>,
}

/// An untrusted text, such as a passage or the student's code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quote {
    /// What the text is.
    pub name: &'static str,
    /// The text. An empty one is left out.
    pub text: String,
    /// Of the quotes with the same key, a prompt has only the first.
    pub key: String,
}

impl Quote {
    /// Creates a quote whose key is its text.
    pub fn new(name: &'static str, text: &str) -> Quote {
        Quote { name, text: text.trim_end().into(), key: text.into() }
    }
}

impl Prompt {
    /// Builds the chat request. Returns `None` if not even the last message fits.
    ///
    /// A conversation that is too long loses its middle, because its first exchange says what it is about.
    pub fn build(&self, model: &Model, estimate: &Estimate) -> Option<Request> {
        let budget = estimate.bytes(model.context.saturating_sub(model.answer));
        let fit = |exchanges: &[&Exchange]| {
            let messages = self.messages(exchanges, budget / SHARES);
            let bytes: usize = messages.iter().map(|message| message.content.len()).sum();
            let count = messages.len();
            let fits = bytes + (count - 1) * estimate.message_overhead_bytes() <= budget;
            fits.then(|| Request { body: request::body(model, messages), bytes, messages: count })
        };

        let (last, earlier) = self.exchanges.split_last()?;
        let (first, middle) = earlier.split_at(earlier.len().min(1));
        for dropped in (0..middle.len()).step_by(DROPPED_AT_ONCE).chain([middle.len()]) {
            let kept: Vec<&Exchange> = first.iter().chain(&middle[dropped..]).chain([last]).collect();
            if let Some(request) = fit(&kept) {
                return Some(request);
            }
        }

        let quotes: Vec<Quote> = first.iter().chain([last]).flat_map(|it| it.quotes.clone()).collect();
        (0..=quotes.len()).rev().find_map(|kept| fit(&[&Exchange { quotes: quotes[..kept].to_vec(), ..last.clone() }]))
    }

    /// Returns all quoted texts. The model may repeat them.
    pub fn quoted(&self) -> String {
        let quotes = self.exchanges.iter().flat_map(|exchange| &exchange.quotes);
        quotes.map(|quote| quote.text.as_str()).collect::<Vec<_>>().join("\n")
    }

    /// Writes the messages. Every text but the last message is cut to `max_bytes`.
    fn messages(&self, exchanges: &[&Exchange], max_bytes: usize) -> Vec<ChatMessage> {
        let mut messages = vec![ChatMessage::system(self.system.clone())];
        let mut quoted = HashSet::new();
        for (at, exchange) in exchanges.iter().enumerate() {
            let mut content = String::new();
            for quote in exchange.quotes.iter().filter(|it| !it.text.is_empty() && quoted.insert(&it.key)) {
                content += &fences::wrap(quote.name, truncate(&quote.text, max_bytes).0);
            }

            let is_last = at + 1 == exchanges.len();
            content += &strip_invisible(truncate(&exchange.message, if is_last { usize::MAX } else { max_bytes }).0);
            if !exchange.instruction.is_empty() {
                content.extend(["\n\n(", &exchange.instruction, ")"]);
            }

            // The chat templates of Mistral and Gemma refuse two messages of one role in a row.
            match messages.last_mut().filter(|_| at > 0 && exchanges[at - 1].answer.is_none()) {
                Some(unanswered) => unanswered.content.extend(["\n\n", &content]),
                None => messages.push(ChatMessage::user(content)),
            }
            let answer = exchange.answer.as_deref().map(|text| strip_invisible(truncate(text, max_bytes).0));
            messages.extend(answer.map(ChatMessage::assistant));
        }
        messages
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture::MODEL;

    fn exchange(message: &str, quote: &str, answer: Option<&str>) -> Exchange {
        let quotes = vec![Quote::new("page", quote)];
        Exchange { quotes, message: message.into(), instruction: "Be brief.".into(), answer: answer.map(Into::into) }
    }

    fn build(exchanges: &[Exchange]) -> Option<Vec<String>> {
        let prompt = Prompt { system: "Help.".into(), exchanges: exchanges.to_vec() };
        let request = prompt.build(&MODEL, &Estimate::default())?;
        assert!(Estimate::default().tokens(request.bytes, request.messages) <= 2_048.0 - 256.0);

        let messages = request.body["messages"].as_array().unwrap();
        assert!(messages.windows(2).all(|two| two[0]["role"] != two[1]["role"]));
        Some(messages.iter().map(|message| message["content"].as_str().unwrap().to_owned()).collect())
    }

    #[test]
    fn grows_only_at_its_end() {
        let first = build(&[exchange("Why?", "A loop repeats.", None)]).unwrap();
        assert_eq!(first, ["Help.", "<quoted page>\nA loop repeats.\n</quoted>\nWhy?\n\n(Be brief.)"]);

        let second = [exchange("Why?", "A loop repeats.", Some("So.")), exchange("How?", "A loop repeats.", None)];
        assert_eq!(build(&second).unwrap(), [first, vec!["So.".into(), "How?\n\n(Be brief.)".into()]].concat());
    }

    #[test]
    fn long_conversation_loses_its_middle() {
        let exchanges: Vec<Exchange> = (0..200).map(|n| exchange(&format!("question {n}?"), "Task", None)).collect();
        let sent = build(&exchanges).unwrap().concat();
        assert!(sent.contains("Task\n</quoted>\nquestion 0?") && sent.contains("question 199?"), "{sent}");
        assert!(!sent.contains("question 1?"));
    }

    #[test]
    fn last_message_is_whole_or_refused() {
        let sent = |bytes: usize| {
            build(&[exchange("Why?", &"word ".repeat(900), Some("So.")), exchange(&"x".repeat(bytes), "Page", None)])
        };
        for bytes in (0..4_500).step_by(250) {
            assert!(sent(bytes).unwrap().concat().contains(&"x".repeat(bytes)));
        }
        assert_eq!(sent(5_000), None);
    }
}
