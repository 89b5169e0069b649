//! Chooses the language model, and decides whether it may answer students.
//!
//! The choice is made for every question, because a name can be pointed at a cloud at any time.

use std::cmp::Reverse;
use std::ops::Range;
use std::path::PathBuf;

use super::catalogue::{Catalogue, Entry};
use super::client::{Api, CallError};
use super::form::ThoughtPlace;
use super::profile::{self, Profile, Score};
use super::request::{Model, Thinking};

/// The recommended language model. It follows instructions, reads code, doesn't spend tokens on thinking, needs about
/// 3 GB of memory, and has the Apache licence.
pub const DEFAULT_MODEL: &str = "qwen3:4b-instruct";
/// Smaller models get plain facts wrong, and larger ones are too slow on most machines.
const GOOD_SIZES: Range<u64> = 1_000_000_000..10_000_000_000;

/// The operator's rules for choosing a model.
#[derive(Clone, Debug, Default)]
pub struct Choice {
    /// Whether to pick among the installed models, instead of using the configured name.
    pub is_automatic: bool,
    /// Whether a model must pass the test of `doctor` before it answers.
    pub requires_test: bool,
    /// The file with the results of that test.
    pub scores: PathBuf,
    /// The file with the models' profiles.
    pub profiles: PathBuf,
    /// Whether the model should think. `None` leaves that to its profile.
    pub think: Option<bool>,
    /// Whether an OpenAI-compatible server on another machine is the institution's own.
    pub is_own_server: bool,
}

/// The model that would answer now.
#[derive(Clone, Debug)]
pub struct Chosen {
    /// The settings for requests.
    pub model: Model,
    /// What Ollama says about it.
    pub entry: Entry,
    /// Whether it passed the test of `doctor`. `None` if it is untested.
    pub has_passed: Option<bool>,
    /// Whether it may answer students.
    pub is_admitted: bool,
    /// What `setup` or `doctor` found out about it.
    pub profile: Profile,
}

/// Why no model can be used.
#[derive(Debug, thiserror::Error)]
pub enum NoModel {
    /// The server is down, or doesn't have the configured model.
    #[error("the model's server: {0}")]
    Ollama(#[from] CallError),
    /// No installed model is suitable.
    #[error("Ollama has no local chat model. To get one, run `lectern-tutor setup`")]
    NoneInstalled,
    /// The configured model only computes embeddings or images.
    #[error("{0} can't chat. Change ollama.model")]
    CannotChat(String),
    /// The configured model runs in a cloud, and the operator hasn't allowed that.
    #[error(
        "the model runs at {0}, so students' questions would leave your machines. Choose another model, or allow this: \
         cloud = true in [ollama]"
    )]
    Cloud(String),
    /// An OpenAI-compatible server is on another machine, and the operator hasn't said whose it is.
    #[error(
        "students' questions would go to {0}. If your institution runs that server, set own_server = true in [ollama]. \
         Otherwise allow this with cloud = true"
    )]
    Foreign(String),
    /// An OpenAI-compatible server lacks the configured model, or has several and none is configured.
    #[error("set ollama.model to one of the server's models: {}", lectern_frontend::text::clean(&.0.join(", ")))]
    NotOffered(Vec<String>),
}

impl Choice {
    /// Returns the model to use with the configured `settings`.
    pub async fn choose(&self, catalogue: &Catalogue, settings: &Model) -> Result<Chosen, NoModel> {
        let scores = profile::read::<Score>(&self.scores);
        let has_passed = |entry: &Entry| scores.get(&entry.digest).map(Score::has_passed);
        let entry = if catalogue.api() == Api::OpenAi {
            self.offered(catalogue, settings).await?
        } else if self.is_automatic {
            let rank = |it: &Entry| {
                let test = (has_passed(it) != Some(true), has_passed(it) == Some(false));
                // Only models that were trained to follow instructions support tools. Thinking takes time.
                let fit = (!GOOD_SIZES.contains(&it.size), !it.can("tools"), it.can("thinking"));
                (test, !it.is_named(DEFAULT_MODEL), fit, Reverse(it.size), it.name.clone())
            };
            local_chat_models(catalogue).await?.into_iter().min_by_key(rank).ok_or(NoModel::NoneInstalled)?
        } else {
            named(catalogue, settings).await?
        };

        let profile: Profile = profile::read(&self.profiles).remove(&entry.digest).unwrap_or_default();
        let model = self.configure(catalogue.api(), &entry, &profile, settings);
        let has_passed = has_passed(&entry);
        Ok(Chosen { model, entry, has_passed, is_admitted: has_passed == Some(true) || !self.requires_test, profile })
    }

    /// Adapts the configured `settings` to what is known about a model.
    pub fn configure(&self, api: Api, entry: &Entry, profile: &Profile, settings: &Model) -> Model {
        let thinking = self.thinking(api, entry, profile.thinking);
        let mut form = profile.form.unwrap_or_default();

        // A trial without thinking doesn't show where the thoughts would go.
        let is_tried = profile.thinking == Some(thinking) && (thinking != Thinking::On || profile.form.is_some());
        if api == Api::OpenAi && !is_tried && form.thoughts == ThoughtPlace::Apart {
            form.thoughts = ThoughtPlace::Unknown;
        }
        Model { name: entry.name.clone(), thinking, form, ..settings.clone() }
    }

    /// Decides how a model thinks. `tried` is the least thinking with which it has answered.
    fn thinking(&self, api: Api, entry: &Entry, tried: Option<Thinking>) -> Thinking {
        if api == Api::Ollama && !entry.can("thinking") {
            return Thinking::Unable;
        }
        match (self.think, tried) {
            (Some(true), _) => Thinking::On,
            (Some(false), None | Some(Thinking::On)) => Thinking::Discouraged,
            (_, Some(tried)) => tried,
            (None, None) if api == Api::Ollama => Thinking::Off,
            (None, None) => Thinking::Unable,
        }
    }

    /// Returns the configured model of an OpenAI-compatible server, or else its only one.
    async fn offered(&self, catalogue: &Catalogue, settings: &Model) -> Result<Entry, NoModel> {
        let foreign_host = catalogue.foreign_host().filter(|_| !self.is_own_server);
        if let Some(host) = foreign_host.filter(|_| !settings.cloud) {
            return Err(NoModel::Foreign(host.into()));
        }

        let models = catalogue.list().await?;
        let is_wanted = |it: &&Entry| if self.is_automatic { models.len() == 1 } else { it.is_named(&settings.name) };
        let Some(entry) = models.iter().find(is_wanted).cloned() else {
            return Err(NoModel::NotOffered(models.into_iter().map(|it| it.name).collect()));
        };
        match foreign_host {
            Some(host) => Ok(entry.hosted_at(host)),
            None => allowed(entry, settings),
        }
    }
}

fn allowed(entry: Entry, settings: &Model) -> Result<Entry, NoModel> {
    match entry.cloud_host() {
        Some(host) if !settings.cloud => Err(NoModel::Cloud(host.into())),
        _ => Ok(entry),
    }
}

async fn local_chat_models(catalogue: &Catalogue) -> Result<Vec<Entry>, CallError> {
    let mut found = Vec::new();
    for entry in catalogue.list().await? {
        // One damaged model must not hide the others.
        if entry.cloud_host().is_none()
            && let Ok(entry) = catalogue.complete(entry).await
            && entry.cloud_host().is_none()
            && entry.can_chat()
        {
            found.push(entry);
        }
    }
    Ok(found)
}

async fn named(catalogue: &Catalogue, settings: &Model) -> Result<Entry, NoModel> {
    // Check before asking for details, because Ollama forwards that request to its cloud too.
    let listed = allowed(catalogue.find(&settings.name).await?, settings)?;
    let entry = allowed(catalogue.complete(listed).await?, settings)?;
    if entry.can_chat() { Ok(entry) } else { Err(NoModel::CannotChat(entry.name)) }
}

#[cfg(test)]
mod tests {
    use lectern_test_kit::fake_ollama::{FakeOllama, answer};
    use serde_json::json;

    use super::*;
    use crate::fixture::{MODEL, server};
    use crate::model::client::{Client, Limits, Server};

    async fn catalogue(api: Api) -> (FakeOllama, Catalogue) {
        let (fake, client) = server(api, answer("")).await;
        (fake, Catalogue::new(client))
    }

    fn install(fake: &FakeOllama, name: &str, megabytes: u64, capabilities: &[&str]) {
        fake.install(json!({"name": name, "digest": name, "size": megabytes << 20, "capabilities": capabilities}));
    }

    #[tokio::test]
    async fn picks_best_local_chat_model() {
        let (fake, catalogue) = catalogue(Api::Ollama).await;
        let choice = Choice { is_automatic: true, ..Choice::default() };
        install(&fake, "bge-m3:latest", 1_200, &["embedding"]);
        install(&fake, "gpt-oss:120b-cloud", 0, &["completion", "tools"]);
        assert!(matches!(choice.choose(&catalogue, &MODEL).await, Err(NoModel::NoneInstalled)));
        for (name, megabytes, capabilities) in [
            ("tiny:135m", 270, &["completion"][..]),
            ("llava:7b", 4_700, &["completion", "vision"]),
            ("qwen3:8b", 5_200, &["completion", "tools", "thinking"]),
            ("llama3.1:8b", 4_900, &["completion", "tools"]),
            (DEFAULT_MODEL, 2_500, &["completion", "tools"]),
        ] {
            install(&fake, name, megabytes, capabilities);
            let model = choice.choose(&catalogue, &MODEL).await.unwrap().model;
            assert_eq!((&*model.name, model.thinking == Thinking::Off), (name, name == "qwen3:8b"));
        }
    }

    #[tokio::test]
    async fn cloud_needs_permission() {
        let (fake, catalogue) = catalogue(Api::Ollama).await;
        fake.install(json!({"name": "alias:latest", "remote_host": "https://cloud.invalid"}));
        for name in ["gpt-oss:120b-cloud", "glm:CLOUD", "glm:9b:cloud", "Alias"] {
            let settings = Model { name: name.into(), ..MODEL };
            assert!(matches!(Choice::default().choose(&catalogue, &settings).await, Err(NoModel::Cloud(_))), "{name}");
            let allowed = Choice::default().choose(&catalogue, &Model { cloud: true, ..settings }).await.unwrap();
            assert!(allowed.entry.cloud_host().is_some());
        }
        assert!(Choice::default().choose(&catalogue, &Model { name: "point-cloud:7b".into(), ..MODEL }).await.is_ok());
    }

    /// The refusal comes before any request, so the address is never contacted.
    #[tokio::test]
    async fn foreign_server_needs_permission() {
        let server = Server { address: "https://models.invalid", api: Api::OpenAi, ..Server::default() };
        let catalogue = Catalogue::new(Client::for_server(server, Limits::WARM.connect).unwrap());
        let refused = Choice::default().choose(&catalogue, &MODEL).await;
        assert!(matches!(refused, Err(NoModel::Foreign(host)) if host == "models.invalid"));
    }

    #[tokio::test]
    async fn compatible_server_needs_a_name_among_several() {
        let (fake, catalogue) = catalogue(Api::OpenAi).await;
        let automatic = Choice { is_automatic: true, ..Choice::default() };
        install(&fake, "small", 0, &[]);
        assert_eq!(automatic.choose(&catalogue, &MODEL).await.unwrap().model.name, "small");

        install(&fake, "large", 0, &[]);
        assert!(automatic.choose(&catalogue, &MODEL).await.unwrap_err().to_string().ends_with("small, large"));
        assert!(Choice::default().choose(&catalogue, &Model { name: "large".into(), ..MODEL }).await.is_ok());
    }

    #[test]
    fn thinking_is_off_unless_needed_or_wanted() {
        let entry = serde_json::from_value(json!({"capabilities": ["thinking"]})).unwrap();
        for (think, tried, expected) in [
            (None, None, Thinking::Off),
            (None, Some(Thinking::On), Thinking::On),
            (None, Some(Thinking::Off), Thinking::Off),
            (Some(true), Some(Thinking::Off), Thinking::On),
            (Some(false), Some(Thinking::On), Thinking::Discouraged),
        ] {
            assert_eq!(Choice { think, ..Choice::default() }.thinking(Api::Ollama, &entry, tried), expected);
        }
    }

    /// Pulling another model must not silence a tutor that requires the test.
    #[tokio::test]
    async fn keeps_model_that_passed() {
        let (fake, catalogue) = catalogue(Api::Ollama).await;
        let folder = tempfile::tempdir().unwrap();
        let scores = folder.path().join("scores");
        let choice = Choice { is_automatic: true, requires_test: true, scores, ..Choice::default() };
        install(&fake, "granite:2b", 1_500, &["completion"]);
        assert!(!choice.choose(&catalogue, &MODEL).await.unwrap().is_admitted);
        profile::save(&choice.scores, "granite:2b", Score { asked: 12, misses: Vec::new() }).unwrap();
        install(&fake, DEFAULT_MODEL, 2_500, &["completion"]);
        let chosen = choice.choose(&catalogue, &MODEL).await.unwrap();
        assert_eq!((&*chosen.model.name, chosen.is_admitted), ("granite:2b", true));
    }

    #[test]
    fn untried_server_may_send_thoughts() {
        let tried = Profile { thinking: Some(Thinking::Off), ..Profile::default() };
        for (think, profile, expected) in [
            (None, Profile::default(), ThoughtPlace::Unknown),
            (None, tried, ThoughtPlace::Apart),
            (Some(true), tried, ThoughtPlace::Unknown),
        ] {
            let model =
                Choice { think, ..Choice::default() }.configure(Api::OpenAi, &Entry::default(), &profile, &MODEL);
            assert_eq!(model.form.thoughts, expected);
        }
    }
}
