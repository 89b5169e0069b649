//! Parses one line of an Ollama response.

use serde::Deserialize;
use serde_json::Value;

/// The token counts that Ollama reports at the end of an answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Counts {
    /// The number of prompt tokens that the model evaluated. If the prompt was cut off, this is lower than the number
    /// of tokens sent.
    pub prompt: u64,
    /// The number of tokens generated.
    pub answer: u64,
}

/// A parsed line of an Ollama response.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Line {
    /// A piece of the answer; it may be empty.
    Text(String),
    /// A piece of the model's thoughts, which is dropped, with any text of the answer that came with it.
    Thought(String),
    /// The last line, with the remaining text, the stop reason and the token counts.
    Done(String, String, Counts),
    /// Ollama reported an error, or the line was invalid.
    Error(String),
}

#[derive(Deserialize)]
struct Raw {
    error: Option<String>,
    message: Option<Message>,
    #[serde(default)]
    done: bool,
    done_reason: Option<String>,
    prompt_eval_count: Option<u64>,
    eval_count: Option<u64>,
}

#[derive(Deserialize)]
struct Message {
    #[serde(default)]
    content: String,
    thinking: Option<String>,
}

/// Returns the message of an error response. Ollama sends it as a string, and most other servers in an
/// object. Older versions of vLLM have it at the top.
pub(crate) fn error_message(body: &Value) -> Option<String> {
    let error = &body["error"];
    [error, &error["message"], &body["message"]].into_iter().find_map(Value::as_str).map(str::to_owned)
}

impl Line {
    /// Parses a line. Invalid input becomes `Line::Error`, just like an error that Ollama reports.
    pub fn parse(bytes: &[u8]) -> Line {
        let raw: Raw = match serde_json::from_slice(bytes) {
            Ok(raw) => raw,
            Err(error) => return Line::Error(format!("a line of its answer cannot be read: {error}")),
        };
        if let Some(error) = raw.error {
            return Line::Error(error);
        }
        let thought = raw.message.as_ref().and_then(|message| message.thinking.as_deref());
        let has_thought = thought.is_some_and(|it| !it.trim().is_empty());
        let text = raw.message.map(|message| message.content);
        if raw.done {
            let counts = Counts { prompt: raw.prompt_eval_count.unwrap_or(0), answer: raw.eval_count.unwrap_or(0) };
            return Line::Done(text.unwrap_or_default(), raw.done_reason.unwrap_or_else(|| "stop".into()), counts);
        }
        match text {
            Some(text) if has_thought => Line::Thought(text),
            Some(text) => Line::Text(text),
            None => Line::Error("a line of its answer says nothing".into()),
        }
    }
}
