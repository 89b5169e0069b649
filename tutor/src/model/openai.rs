//! Converts chat requests for the OpenAI-compatible API, which llama.cpp, vLLM and most model gateways speak.
//!
//! See `POST /v1/chat/completions` in llama.cpp's `tools/server/README.md`.

use serde_json::{Value, json};

use super::form::Form;

/// Converts the body of Ollama's `/api/chat`. The context length and the threads are the server's to choose.
pub(crate) fn chat_body(ollama: &Value, form: Form) -> Value {
    let all = ollama["messages"].as_array().into_iter().flatten();
    let messages: Vec<Value> = all.map(|it| json!({"role": it["role"], "content": it["content"]})).collect();
    let mut body = json!({
        "model": ollama["model"],
        "messages": messages,
        "stream": true,
        "stream_options": {"include_usage": true},
    });

    let limit = if form.max_completion_tokens { "max_completion_tokens" } else { "max_tokens" };
    body[limit] = ollama["options"]["num_predict"].clone();
    if !form.omits_temperature {
        body["temperature"] = ollama["options"]["temperature"].clone();
    }
    if let Some(schema) = ollama.get("format").filter(|it| it.is_object()) {
        body["response_format"] = json!({"type": "json_schema", "json_schema": {"name": "reply", "schema": schema}});
    }

    // Some servers refuse these fields, so they are only sent if they are needed.
    let forbids_thinking = ollama["think"] == false;
    if forbids_thinking && form.reasoning_effort {
        body["reasoning_effort"] = "none".into();
    } else if forbids_thinking {
        body["chat_template_kwargs"] = json!({"enable_thinking": false});
    }
    body
}

#[cfg(test)]
mod tests {
    use ollama_rs::generation::chat::ChatMessage;

    use super::*;
    use crate::fixture::MODEL;
    use crate::model::request::{self, Model, Thinking};

    /// Builds a request for an answer in JSON.
    fn structured_request(model: &Model) -> Value {
        let mut body = request::body(model, vec![ChatMessage::user("Warum?".into())]);
        body["format"] = json!({"type": "object", "required": ["english"]});
        body
    }

    #[test]
    fn sends_nothing_that_only_ollama_knows() {
        let body = chat_body(&structured_request(&MODEL), Form::USUAL);
        let mut keys: Vec<&String> = body.as_object().unwrap().keys().collect();
        keys.sort();
        let expected =
            ["max_tokens", "messages", "model", "response_format", "stream", "stream_options", "temperature"];
        assert_eq!(keys, expected);
        assert_eq!(body["messages"][0].as_object().unwrap().len(), 2);
        assert_eq!(body["response_format"]["json_schema"]["schema"]["required"][0], "english");
    }

    #[test]
    fn turns_thinking_off() {
        let body = chat_body(&structured_request(&Model { thinking: Thinking::Off, ..MODEL }), Form::USUAL);
        assert_eq!(body["chat_template_kwargs"]["enable_thinking"], false);
    }
}
