//! Turns the chunks of a response body into answer text, and determines how the answer ended.

use super::event::Events;
use super::line::{Counts, Line};
use super::thoughts::Thoughts;
use crate::model::client::Api;
use crate::model::form::ThoughtPlace;

/// The maximum length of a response line. Normal lines hold only a token or two.
pub const MAX_LINE_BYTES: usize = 1 << 20;

/// How many times a model may repeat a token before Ollama stops the model.
const REPEAT_LIMIT: u32 = 30;
/// Part of the error message that Ollama sends when a model reaches the repeat limit.
const REPEAT_LIMIT_ERROR: &str = "token repeat limit";

/// How the model's answer ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum End {
    /// The model finished its answer.
    Stop(Counts),
    /// The answer reached its length limit or filled the context.
    Length(Counts),
    /// The request was rejected or never sent, for example because the prompt doesn't fit in the model's context. This
    /// doesn't count as a model failure.
    Refused(String),
    /// The server stayed busy for longer than the tutor waits. This doesn't count as a model failure.
    Busy(String),
    /// Ollama stopped the model for repeating itself. This doesn't count as a model failure.
    Repeats,
    /// Ollama reported an error or sent an invalid response.
    UpstreamError(String),
    /// The connection closed before the answer was complete.
    Truncated,
    /// Ollama sent nothing for too long.
    Idle,
    /// The caller disconnected or asked to stop.
    Cancelled,
}

impl End {
    /// Classifies an error message from Ollama.
    pub fn from_error(message: String) -> End {
        if message.contains(REPEAT_LIMIT_ERROR) { End::Repeats } else { End::UpstreamError(message) }
    }

    /// Returns the label value used in metrics.
    pub fn name(&self) -> &'static str {
        match self {
            End::Stop(_) => "stop",
            End::Length(_) => "length",
            End::Refused(_) => "refused",
            End::Busy(_) => "busy",
            End::Repeats => "repeats",
            End::UpstreamError(_) => "upstream_error",
            End::Truncated => "truncated",
            End::Idle => "idle",
            End::Cancelled => "cancelled",
        }
    }

    /// Returns true if the request ended with an error, as opposed to an answer or a timeout.
    pub fn is_error(&self) -> bool {
        matches!(self, End::Refused(_) | End::UpstreamError(_))
    }

    /// Returns true if the model finished its answer normally.
    pub fn is_complete(&self) -> bool {
        matches!(self, End::Stop(_))
    }
}

/// An incremental parser for one streamed answer.
#[derive(Debug, Default)]
pub struct Reader {
    buffer: Vec<u8>,
    end: Option<End>,
    /// The most recent token. `repeat_count` says how many times in a row it was repeated.
    last_token: String,
    repeat_count: u32,
    thoughts: Thoughts,
    has_thought_field: bool,
    /// The parser for an OpenAI-compatible stream. `None` for Ollama's.
    events: Option<Events>,
}

impl Reader {
    /// Creates a reader for the stream of an API. The default reads Ollama's.
    pub fn new(api: Api) -> Reader {
        Reader { events: (api == Api::OpenAi).then(Events::default), ..Reader::default() }
    }

    /// Says where to expect the model's thoughts, which are never returned.
    #[must_use]
    pub fn with_thoughts(self, place: ThoughtPlace) -> Reader {
        if place == ThoughtPlace::Apart { self } else { Reader { thoughts: Thoughts::possibly_open(), ..self } }
    }

    /// Consumes a chunk of the body, and returns the text of any lines that the chunk completes. Input after the end of
    /// the answer is ignored.
    pub fn feed(&mut self, chunk: &[u8]) -> String {
        let mut text = String::new();
        for part in chunk.split_inclusive(|byte| *byte == b'\n') {
            if self.end.is_some() {
                break;
            }
            self.buffer.extend_from_slice(part);
            if self.buffer.len() > MAX_LINE_BYTES {
                self.end = Some(End::UpstreamError("a line of its answer is too long".into()));
            } else if part.ends_with(b"\n") {
                text += &self.take_line();
            }
        }
        text
    }

    /// Parses and clears the buffered line, returning its text.
    fn take_line(&mut self) -> String {
        let bytes = std::mem::take(&mut self.buffer);
        if bytes.trim_ascii().is_empty() {
            return String::new();
        }
        let line = self.events.as_mut().map_or_else(|| Line::parse(&bytes), |events| events.parse(&bytes));
        self.apply(line)
    }

    fn apply(&mut self, line: Line) -> String {
        match line {
            Line::Text(text) => {
                let is_repeat = !text.is_empty() && text.trim() == self.last_token;
                self.repeat_count = if is_repeat { self.repeat_count + 1 } else { 0 };
                if !is_repeat {
                    text.trim().clone_into(&mut self.last_token);
                }
                self.thoughts.strip(text)
            }
            Line::Thought(text) => {
                self.has_thought_field = true;
                self.apply(Line::Text(text))
            }
            Line::Error(message) => {
                self.end = Some(End::from_error(message));
                String::new()
            }
            Line::Done(text, reason, counts) => {
                self.end = Some(match reason.as_str() {
                    "stop" => End::Stop(counts),
                    "length" => End::Length(counts),
                    other => End::UpstreamError(format!("it ended for a reason that is not known: {other}")),
                });
                let answer = self.thoughts.strip(text);
                if reason == "stop" { answer + &self.thoughts.finish() } else { answer }
            }
        }
    }

    /// Returns true if the model has thought so far, in a field of its own or between tags.
    pub(crate) fn has_thoughts(&self) -> bool {
        self.has_thought_field || self.thoughts.has_any()
    }

    /// Returns how the answer ended, or `None` if it hasn't ended yet.
    pub fn end(&self) -> Option<&End> {
        self.end.as_ref()
    }

    /// Finishes parsing at the end of the body. Returns the text of any unterminated last line, and how the answer
    /// ended.
    pub fn finish(mut self) -> (String, End) {
        let is_valid_json = serde_json::from_slice::<serde::de::IgnoredAny>(&self.buffer).is_ok();
        // Ignore a partial line. A partial line means that the stream was truncated, so it must not be reported as an
        // Ollama error.
        let mut text = if self.end.is_none() && is_valid_json { self.take_line() } else { String::new() };
        // Not every server sends `[DONE]`.
        if let Some(done) = self.events.as_ref().and_then(Events::done).filter(|_| self.end.is_none()) {
            text += &self.apply(done);
        }
        // Some Ollama versions stop a repeating model without sending an error.
        let fallback = if self.repeat_count >= REPEAT_LIMIT { End::Repeats } else { End::Truncated };
        (text, self.end.unwrap_or(fallback))
    }
}
