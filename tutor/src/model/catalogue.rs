//! Asks the server which models it has, what they can do, and where they run.
//!
//! The types of `ollama_rs` lack a model's digest and remote host, so this module reads the responses itself.

use std::collections::HashMap;
use std::sync::Mutex;

use serde::Deserialize;
use serde_json::json;

use super::client::{Api, CallError, Client, METADATA_TIMEOUT};
use super::{host, lock};

/// The oldest version that the tutor is tested with. Older ones may cut a long prompt without saying so.
pub const OLDEST_OLLAMA: &str = "0.24";
/// Where Ollama sends requests for a model whose name marks it as a cloud model.
const CLOUD_HOST: &str = "ollama.com";

/// What Ollama says about a model.
#[derive(Clone, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(default)]
pub struct Entry {
    /// The name, with its tag.
    pub name: String,
    /// The digest of the model's files. Empty if Ollama doesn't list the model.
    pub digest: String,
    /// The size of the files in bytes.
    pub size: u64,
    capabilities: Vec<String>,
    remote_host: String,
}

impl Entry {
    /// Compares names as Ollama does: case doesn't matter, and `:latest` is optional.
    pub fn is_named(&self, name: &str) -> bool {
        let normal = |name: &str| name.trim().to_lowercase().trim_end_matches(":latest").to_owned();
        normal(&self.name) == normal(name)
    }

    /// Returns the host that Ollama forwards the model's requests to, or `None` if the model runs locally.
    pub fn cloud_host(&self) -> Option<&str> {
        if !self.remote_host.is_empty() {
            return Some(&self.remote_host);
        }
        // Ollama forwards such names even if they were never pulled.
        let tag = self.name.rsplit_once(':')?.1.trim().to_lowercase();
        (tag == "cloud" || tag.ends_with("-cloud")).then_some(CLOUD_HOST)
    }

    /// Marks the model as one that runs at `host`.
    #[must_use]
    pub fn hosted_at(self, host: &str) -> Entry {
        Entry { remote_host: host.into(), ..self }
    }

    /// Returns true if the model has a capability, such as `thinking`.
    pub fn can(&self, capability: &str) -> bool {
        self.capabilities.iter().any(|it| it == capability)
    }

    /// Returns true if the model can chat.
    pub fn can_chat(&self) -> bool {
        self.can("completion")
    }
}

/// The models of one Ollama server.
#[derive(Debug)]
pub struct Catalogue {
    client: Client,
    /// The responses of `/api/show` by digest. Ollama reads the model's files for each one.
    details: Mutex<HashMap<String, Entry>>,
}

impl Catalogue {
    /// Creates a catalogue. It makes no request yet.
    pub fn new(client: Client) -> Catalogue {
        Catalogue { client, details: Mutex::default() }
    }

    /// Returns the server's API.
    pub fn api(&self) -> Api {
        self.client.api()
    }

    /// Lists the installed models. Their capabilities may be missing: see [`Catalogue::complete`].
    pub async fn list(&self) -> Result<Vec<Entry>, CallError> {
        #[derive(Deserialize)]
        struct Tags {
            models: Option<Vec<Entry>>,
        }
        if self.api() == Api::OpenAi {
            return self.list_compatible().await;
        }
        Ok(serde_json::from_value::<Tags>(self.client.get("api/tags").await?)?.models.unwrap_or_default())
    }

    /// Lists the models of an OpenAI-compatible server. It tells only their names, so the address stands for a digest.
    async fn list_compatible(&self) -> Result<Vec<Entry>, CallError> {
        #[derive(Deserialize)]
        struct Models {
            data: Vec<Listed>,
        }
        #[derive(Deserialize)]
        struct Listed {
            id: String,
        }

        let models: Models = serde_json::from_value(self.client.get("models").await?)?;
        let address = host::without_credentials(self.client.url().as_str());
        let entry = |it: Listed| Entry { digest: format!("{address} {}", it.id), name: it.id, ..Entry::default() };
        Ok(models.data.into_iter().map(entry).collect())
    }

    /// Returns the host of an OpenAI-compatible server on another machine. Nothing in that API says who runs it.
    pub fn foreign_host(&self) -> Option<&str> {
        let url = self.client.url();
        url.host_str().filter(|_| self.api() == Api::OpenAi && !lectern_tls::is_loopback(url))
    }

    /// Returns Ollama's version if it is older than [`OLDEST_OLLAMA`]. A build from its source calls itself 0.0.0.
    pub async fn outdated_version(&self) -> Result<Option<String>, CallError> {
        let response = self.client.get("api/version").await?;
        let version = response["version"].as_str().unwrap_or_default();
        let numbers = |version: &str| version.split('.').take(2).map_while(|it| it.parse().ok()).collect::<Vec<u32>>();
        let is_outdated = numbers(version) > vec![0, 0] && numbers(version) < numbers(OLDEST_OLLAMA);
        Ok(is_outdated.then(|| lectern_frontend::text::clean(version)))
    }

    /// Looks up a name in the list. An unlisted model gets an entry without a digest.
    pub async fn find(&self, name: &str) -> Result<Entry, CallError> {
        let listed = self.list().await?.into_iter().find(|entry| entry.is_named(name));
        Ok(Entry { name: name.into(), ..listed.unwrap_or_default() })
    }

    /// Adds the model's capabilities, and a remote host that the list didn't show.
    pub async fn complete(&self, entry: Entry) -> Result<Entry, CallError> {
        let cached = lock(&self.details).get(&entry.digest).filter(|_| !entry.digest.is_empty()).cloned();
        let shown = if let Some(shown) = cached {
            shown
        } else {
            let response = self.client.post("api/show", &json!({"model": entry.name}), METADATA_TIMEOUT).await?;
            let shown: Entry = serde_json::from_value(response)?;
            lock(&self.details).insert(entry.digest.clone(), shown.clone());
            shown
        };
        let remote_host = if entry.remote_host.is_empty() { shown.remote_host } else { entry.remote_host };
        Ok(Entry { capabilities: shown.capabilities, remote_host, ..entry })
    }
}
