//! The ways in which servers differ in the requests that they accept, and in where they put a model's thoughts.

use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The field of a request's body that tells the client the form. It is never sent.
pub(crate) const FIELD: &str = "form";

/// The form of request that a server answers. `setup` and `doctor` find it by trial.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(default)]
pub struct Form {
    /// Whether the length limit is called `max_completion_tokens` instead of `max_tokens`.
    pub max_completion_tokens: bool,
    /// Whether the temperature is left to the server.
    pub omits_temperature: bool,
    /// Whether `reasoning_effort` turns thinking off, instead of `chat_template_kwargs`.
    pub reasoning_effort: bool,
    /// Where the model's thoughts appear.
    pub thoughts: ThoughtPlace,
}

/// Where a model's thoughts appear in a response.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum ThoughtPlace {
    /// Nowhere, in a field of their own, or between two tags.
    #[default]
    Apart,
    /// Before the answer, with a tag only at their end.
    Inline,
    /// No trial has shown it, so any text may turn out to be thoughts.
    Unknown,
}

impl Form {
    /// The form that most servers answer.
    pub const USUAL: Form = Form {
        max_completion_tokens: false,
        omits_temperature: false,
        reasoning_effort: false,
        thoughts: ThoughtPlace::Apart,
    };

    /// Removes the form from a request's body, and returns it.
    pub(crate) fn take_from(body: &mut Value) -> Form {
        let field = body.as_object_mut().and_then(|fields| fields.remove(FIELD));
        field.and_then(|it| serde_json::from_value(it).ok()).unwrap_or_default()
    }
}
