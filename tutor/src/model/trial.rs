//! Asks a model a trivial question in several forms, to find the one that its server answers with the least thinking.

use ollama_rs::generation::chat::ChatMessage;

use super::client::{Api, Client, Limits};
use super::form::{Form, ThoughtPlace};
use super::profile::Profile;
use super::request::{self, Model, Thinking};
use super::stream::End;

const QUESTION: &str = "What is 2 + 3? Reply with the number alone.";
/// This is enough for an answer, and keeps a thinking model from taking long.
const SHORT_TOKENS: usize = 24;
const END_OF_THOUGHTS: &str = "</think>";
/// The forms to try if an OpenAI-compatible server refuses the usual one. That one comes first, because Ollama ignores
/// `max_completion_tokens`.
const OTHER_FORMS: [Form; 3] = [
    Form { max_completion_tokens: true, ..Form::USUAL },
    Form { omits_temperature: true, ..Form::USUAL },
    Form { max_completion_tokens: true, omits_temperature: true, ..Form::USUAL },
];

/// What a model made of the question.
struct Response {
    text: String,
    has_thoughts: bool,
    end: End,
}

/// Returns the model's profile, without its speed. The error says how the last request ended.
pub(crate) async fn run(client: &Client, model: &Model, limits: Limits) -> Result<Profile, End> {
    let in_form = |form| Model { form, temperature: 0.0, ..model.clone() };
    let mut result = try_form(client, in_form(Form::USUAL), limits).await;
    for form in OTHER_FORMS {
        if client.api() == Api::OpenAi && result.as_ref().is_err_and(End::is_error) {
            result = try_form(client, in_form(form), limits).await;
        }
    }
    result.map(|model| Profile { thinking: Some(model.thinking), form: Some(model.form), timing: None })
}

/// Returns the settings with which the model thinks least.
async fn try_form(client: &Client, mut model: Model, limits: Limits) -> Result<Model, End> {
    // Only Ollama says whether a model can think.
    let can_think = client.api() == Api::OpenAi || model.thinking != Thinking::Unable;
    let candidates: &[(Thinking, bool)] = match client.api() {
        Api::Ollama if can_think => &[(Thinking::Off, false)],
        Api::Ollama => &[(Thinking::Unable, false)],
        Api::OpenAi => &[(Thinking::Unable, false), (Thinking::Off, false), (Thinking::Off, true)],
    };
    for &(thinking, reasoning_effort) in candidates {
        let form = Form { reasoning_effort, ..model.form };
        let brief = Model { thinking, form, answer: SHORT_TOKENS, ..model.clone() };
        let Response { text, has_thoughts, end } = ask(client, &brief, limits).await;
        match end {
            // A model that thinks briefly about this question thinks at length about a real one.
            End::Stop(_) if !text.trim().is_empty() && !has_thoughts => return Ok(brief),
            End::Busy(_) | End::Idle | End::Truncated => return Err(end),
            _ => {}
        }
    }

    // Let it finish, to see where its thoughts go.
    if can_think {
        model.thinking = Thinking::On;
    }
    let Response { text, has_thoughts, end } = ask(client, &model, limits).await;
    model.form.thoughts = match end {
        _ if text.contains(END_OF_THOUGHTS) => ThoughtPlace::Inline,
        // Ollama refuses to turn thinking on for such a model. Inline thoughts get their tokens without that.
        _ if has_thoughts && !can_think => ThoughtPlace::Inline,
        End::Length(_) | End::Repeats if !text.is_empty() => ThoughtPlace::Unknown,
        End::Stop(_) | End::Length(_) | End::Repeats => ThoughtPlace::Apart,
        end => return Err(end),
    };
    Ok(model)
}

async fn ask(client: &Client, model: &Model, limits: Limits) -> Response {
    let body = request::body(model, vec![ChatMessage::user(QUESTION.into())]);
    let mut text = String::new();
    let mut has_thoughts = false;
    let collect = |piece: &str| {
        text += piece;
        true
    };
    let end = client.chat_noting_thoughts(&body, limits, collect, &mut has_thoughts).await;

    // If the chat template has the opening tag, the answer only shows where the thoughts end.
    has_thoughts |= text.contains(END_OF_THOUGHTS);
    Response { text, has_thoughts, end }
}

#[cfg(test)]
mod tests {
    use lectern_test_kit::fake_ollama::{After, Reply, answer, done, line};
    use serde_json::{Value, json};

    use super::*;
    use crate::fixture::{MODEL, server};

    #[tokio::test]
    async fn thinking_is_off_only_if_the_model_obeys() {
        let cut_off = Reply::Pieces(vec![(line("Okay, the user") + &done("length", 9, 24)).into_bytes()], After::End);
        let thought = json!({"message": {"content": "", "thinking": "Hm."}});
        let apart =
            Reply::Pieces(vec![format!("{thought}\n{}{}", line("5"), done("stop", 9, 3)).into_bytes()], After::End);
        for (reply, thinking, thoughts) in [
            (answer("5"), Thinking::Off, ThoughtPlace::Apart),
            (answer("Hm.</think> 5"), Thinking::On, ThoughtPlace::Inline),
            (answer("<think>Hm.</think> 5"), Thinking::On, ThoughtPlace::Apart),
            (answer("<think> </think> 5"), Thinking::Off, ThoughtPlace::Apart),
            (apart, Thinking::On, ThoughtPlace::Apart),
            (cut_off, Thinking::On, ThoughtPlace::Unknown),
        ] {
            let (fake, client) = server(Api::Ollama, reply).await;
            let profile = run(&client, &Model { thinking: Thinking::On, ..MODEL }, Limits::WARM).await.unwrap();
            assert_eq!((profile.thinking, profile.form.unwrap().thoughts), (Some(thinking), thoughts));
            assert_eq!(fake.requests()[0]["think"], false);
        }
    }

    #[tokio::test]
    async fn imported_model_gets_tokens_for_its_thoughts() {
        let (_fake, client) = server(Api::Ollama, answer("<think>Hm.</think> 5")).await;
        let profile = run(&client, &MODEL, Limits::WARM).await.unwrap();

        let model = Model { thinking: profile.thinking.unwrap(), form: profile.form.unwrap(), ..MODEL };
        let body = request::body(&model, Vec::new());
        assert!(body["think"].is_null() && body["options"]["num_predict"].as_u64() > Some(2_000), "{body}");
    }

    fn events(text: &str) -> Reply {
        let chunk = json!({"choices": [{"delta": {"content": text}, "finish_reason": "stop"}]});
        Reply::Pieces(vec![format!("data: {chunk}\n\n").into_bytes()], After::End)
    }

    /// Tries an OpenAI-compatible server, and returns its answer to a request in the form that was found.
    async fn answer_after_trial(reply: fn(&Value) -> Reply) -> Result<String, End> {
        let (fake, client) = server(Api::OpenAi, answer("")).await;
        fake.reply_with(reply);

        let profile = run(&client, &MODEL, Limits::WARM).await?;
        let model = Model { thinking: profile.thinking.unwrap(), form: profile.form.unwrap(), ..MODEL };
        Ok(ask(&client, &model, Limits::WARM).await.text)
    }

    #[tokio::test]
    async fn finds_the_form_that_is_answered() {
        let strict = |body: &Value| {
            let is_accepted = body["max_completion_tokens"].is_number() && body["temperature"].is_null();
            if is_accepted { events("5") } else { Reply::Refusal(400, "unsupported".into()) }
        };
        let needs_effort = |body: &Value| events(if body["reasoning_effort"] == "none" { "5" } else { "" });
        assert_eq!(answer_after_trial(strict).await.unwrap(), "5");
        assert_eq!(answer_after_trial(needs_effort).await.unwrap(), "5");
        assert_eq!(answer_after_trial(|_| events("Hm.</think> 5")).await.unwrap(), "5");
    }

    #[tokio::test]
    async fn brief_thoughts_count_as_thinking() {
        let thought = |field: &str| json!({"choices": [{"delta": {field: "Hm."}}]});
        let counted = json!({"usage": {"completion_tokens_details": {"reasoning_tokens": 8}}});
        for chunk in [thought("reasoning_content"), thought("reasoning"), counted] {
            let last = json!({"choices": [{"delta": {"content": "5"}, "finish_reason": "stop"}]});
            let stream = format!("data: {chunk}\n\ndata: {last}\n\n").into_bytes();
            let (_fake, client) = server(Api::OpenAi, Reply::Pieces(vec![stream], After::End)).await;

            let profile = run(&client, &MODEL, Limits::WARM).await.unwrap();
            assert_eq!(profile.thinking, Some(Thinking::On), "{chunk}");
        }
    }

    #[tokio::test]
    async fn refusal_is_an_error_but_a_timeout_is_not() {
        assert!(answer_after_trial(|_| Reply::Refusal(401, "wrong key".into())).await.unwrap_err().is_error());
        assert_eq!(answer_after_trial(|_| Reply::Refusal(504, "late".into())).await, Err(End::Idle));
    }
}
