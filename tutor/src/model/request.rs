//! The body of a chat request, and the settings of the model that it goes to.

use ollama_rs::generation::chat::ChatMessage;
use ollama_rs::generation::chat::request::ChatMessageRequest;
use ollama_rs::generation::parameters::{KeepAlive, ThinkType, TimeUnit};
use ollama_rs::models::ModelOptions;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::form::{self, Form, ThoughtPlace};

/// The model's settings, from the configuration. They never change at runtime, because a different context length makes
/// Ollama reload the model.
#[derive(Debug, Clone, PartialEq)]
pub struct Model {
    /// The model's name in Ollama.
    pub name: String,
    /// The context length, in tokens.
    pub context: usize,
    /// The maximum answer length, in tokens.
    pub answer: usize,
    /// The sampling temperature.
    pub temperature: f32,
    /// The number of CPU threads to use, or `None` to let Ollama choose.
    pub threads: Option<u32>,
    /// Whether the model is allowed to run in a cloud.
    pub cloud: bool,
    /// Whether the model thinks before it answers.
    pub thinking: Thinking,
    /// The form of request that its server answers.
    pub form: Form,
}

/// Whether a model thinks before it answers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Thinking {
    /// It isn't known to think, so requests don't mention thinking.
    Unable,
    /// It thinks, and the server keeps its thoughts apart from the answer.
    On,
    /// It is told not to think, and obeys.
    Off,
    /// It is told not to think, but may do so anyway, and then only marks where its thoughts end.
    Discouraged,
}

impl Model {
    /// Returns the tokens for thinking, which come on top of the context and the answer.
    fn thinking_tokens(&self) -> usize {
        if self.thinking == Thinking::On || self.form.thoughts == ThoughtPlace::Inline { THINKING_TOKENS } else { 0 }
    }
}

/// An earlier message in the thread.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Turn {
    /// A message from the student.
    Student(String),
    /// An answer from the tutor.
    Tutor(String),
}

impl Turn {
    /// Returns the message's text.
    pub fn text(&self) -> &str {
        let (Turn::Student(text) | Turn::Tutor(text)) = self;
        text
    }
}

/// A chat request, with the sizes needed to check the model's token count afterwards.
#[derive(Debug, Clone, PartialEq)]
pub struct Request {
    /// The body of `/api/chat`.
    pub body: Value,
    /// The total size of the messages, in bytes.
    pub bytes: usize,
    /// The number of messages.
    pub messages: usize,
}

const THINKING_TOKENS: usize = 2_048;

/// How long Ollama keeps the model loaded after a request. The tutor sends another request before this time runs out.
pub(crate) const KEEP_ALIVE: KeepAlive = KeepAlive::Until { time: 15, unit: TimeUnit::Minutes };

/// Builds the JSON body of a chat request. Also adds options that `ollama_rs` lacks. These options enable streaming,
/// and forbid silent truncation and context shifting.
pub(crate) fn body(model: &Model, messages: Vec<ChatMessage>) -> Value {
    let answer = i32::try_from(model.answer + model.thinking_tokens()).unwrap_or(i32::MAX);
    let options = loading_options(model).num_predict(answer).temperature(model.temperature);
    let mut request = ChatMessageRequest::new(model.name.clone(), messages).options(options).keep_alive(KEEP_ALIVE);
    request = match model.thinking {
        Thinking::Unable => request,
        Thinking::On if model.name.contains("gpt-oss") => request.think(ThinkType::Low),
        Thinking::On => request.think(ThinkType::True),
        Thinking::Off | Thinking::Discouraged => request.think(ThinkType::False),
    };
    // Serialization can't fail, because the request only contains strings and numbers.
    let mut body = serde_json::to_value(request).unwrap_or_default();
    body["stream"] = true.into();
    body["truncate"] = false.into();
    body["shift"] = false.into();
    if model.form != Form::USUAL {
        body[form::FIELD] = json!(model.form);
    }
    body
}

/// Builds a request that only loads the model, with the same options that questions use. Since version 0.30.9, Ollama
/// also reloads a model if `shift` differs between requests (`needsReload` in its `server/sched.go`).
pub(crate) fn load(model: &Model) -> Value {
    let options = loading_options(model);
    json!({"model": model.name, "stream": false, "shift": false, "keep_alive": KEEP_ALIVE, "options": options})
}

/// Returns the options that affect model loading. Ollama reloads the model if they differ between requests.
fn loading_options(model: &Model) -> ModelOptions {
    let options = ModelOptions::default().num_ctx((model.context + model.thinking_tokens()) as u64);
    match model.threads {
        Some(threads) => options.num_thread(threads),
        None => options,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture::MODEL;

    #[test]
    fn prompt_is_never_cut_silently() {
        let body = body(&MODEL, Vec::new());
        assert_eq!([&body["stream"], &body["truncate"], &body["shift"]], [true, false, false]);
        assert_eq!(body["options"]["num_ctx"], 2_048);
        assert!(body.get("tools").is_none() && body["think"].is_null());
    }

    #[test]
    fn thinking_has_its_own_budget() {
        let body = body(&Model { thinking: Thinking::On, ..MODEL }, Vec::new());
        assert_eq!(body["think"], true);
        assert_eq!([&body["options"]["num_predict"], &body["options"]["num_ctx"]], [2_304, 4_096]);
    }

    #[test]
    fn loading_and_chatting_use_the_same_options() {
        let model = Model { threads: Some(3), ..MODEL };
        let (loaded, asked) = (load(&model), body(&model, Vec::new()));
        for option in ["num_ctx", "num_thread"] {
            assert!(loaded["options"][option].is_number(), "{loaded}");
            assert_eq!(loaded["options"][option], asked["options"][option]);
        }
        assert_eq!([&loaded["keep_alive"], &loaded["shift"]], [&asked["keep_alive"], &asked["shift"]]);
    }
}
