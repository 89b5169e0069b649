//! What `setup` and `doctor` find out about a model by trying it: whether it can do without thinking, and its speed.

use std::collections::BTreeMap;
use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use ollama_rs::generation::chat::ChatMessage;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::client::{Api, Client, Limits};
use crate::pace::Timing;
use crate::request::{self, Model, Thinking};
use crate::stream::End;

const TRIAL: &str = "What is 2 + 3? Reply with the number alone.";
/// This is enough for an answer, but not for thoughts.
const TRIAL_TOKENS: usize = 24;

/// The results of trying one model.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
pub struct Profile {
    /// The least thinking with which the model works.
    pub thinking: Option<Thinking>,
    /// How long a typical answer took.
    pub timing: Option<Timing>,
}

/// Reads a file of results. They are keyed by digest, so a new version of a model has none. Neither has a missing or
/// corrupt file.
pub fn read<T: DeserializeOwned>(path: &Path) -> BTreeMap<String, T> {
    fs::read(path).ok().and_then(|bytes| serde_json::from_slice(&bytes).ok()).unwrap_or_default()
}

/// Saves a model's result beside those of other models.
pub fn save<T: DeserializeOwned + Serialize>(path: &Path, digest: &str, result: T) -> io::Result<()> {
    let mut results = read(path);
    results.insert(digest.into(), result);
    lectern_atomic_file::write(path, &serde_json::to_vec_pretty(&results)?, 0o644)?;
    // `doctor` usually runs as root, whose umask could make the file unreadable for the account that runs the tutor.
    fs::set_permissions(path, Permissions::from_mode(0o644))
}

/// Returns the least thinking with which a model answers a trivial question at once. The error says why it didn't answer.
///
/// Some models think although they are told not to, and their thoughts then appear in the answer.
pub async fn try_thinking(client: &Client, model: &Model, limits: Limits) -> Result<Thinking, End> {
    let candidates: &[Thinking] = match client.api() {
        Api::Ollama if model.thinking == Thinking::Unable => return Ok(Thinking::Unable),
        Api::Ollama => &[Thinking::Off],
        // This API doesn't say whether a model thinks.
        Api::OpenAi => &[Thinking::Unable, Thinking::Off],
    };

    for &thinking in candidates {
        let model = Model { thinking, answer: TRIAL_TOKENS, temperature: 0.0, ..model.clone() };
        let mut answer = String::new();
        let collect = |text: &str| {
            answer += text;
            true
        };
        match client.chat(&request::body(&model, vec![ChatMessage::user(TRIAL.into())]), limits, collect).await {
            End::Stop(_) if !answer.trim().is_empty() && !answer.contains("</think>") => return Ok(thinking),
            End::Stop(_) | End::Length(_) | End::Repeats | End::Refused(_) => {}
            end => return Err(end),
        }
    }
    Ok(Thinking::On)
}

#[cfg(test)]
mod tests {
    use lectern_fake_ollama::{After, FakeOllama, Reply, answer, done, line};

    use super::*;
    use crate::fixture::MODEL;

    #[tokio::test]
    async fn thinking_is_off_only_if_the_model_obeys() {
        let cut_off = Reply::Pieces(vec![(line("Okay, the user") + &done("length", 9, 24)).into_bytes()], After::End);
        for (reply, expected) in
            [(answer("5"), Thinking::Off), (answer("Hm.</think> 5"), Thinking::On), (cut_off, Thinking::On)]
        {
            let fake = FakeOllama::start(reply).await.unwrap();
            let client = Client::new(&fake.url(), Limits::WARM.connect).unwrap();
            let model = Model { thinking: Thinking::On, ..MODEL };
            assert_eq!(try_thinking(&client, &model, Limits::WARM).await, Ok(expected));
            assert_eq!(fake.requests()[0]["think"], false);
        }
    }
}
