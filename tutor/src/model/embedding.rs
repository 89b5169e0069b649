//! Computes text embeddings. Texts with similar meanings get similar vectors.

use std::time::Duration;

use lectern_search::without_accents;
use ollama_rs::generation::embeddings::GenerateEmbeddingsResponse;
use ollama_rs::generation::embeddings::request::GenerateEmbeddingsRequest;
use ollama_rs::models::ModelOptions;
use reqwest::StatusCode;
use serde::Deserialize;
use serde_json::json;

use super::budget::truncate;
use super::catalogue::Catalogue;
use super::client::{Api, CallError, Client};
use super::request::KEEP_ALIVE;

/// Texts are truncated to this many bytes, because small embedding models don't read more.
const MAX_TEXT_BYTES: usize = 1_000;
/// A text of this many bytes fits a model of 256 tokens, even if each byte is a token.
const SAFE_TEXT_BYTES: usize = 250;
/// The timeout for one request, which may include loading the model.
const TIMEOUT: Duration = Duration::from_mins(2);
/// Symbols that a BERT model recognises only if each is a separate token. Ollama 0.24 doesn't separate these symbols
/// from adjacent characters, so a single `==` in a text would ruin that text's whole vector.
const SYMBOLS: &[char] = &['$', '+', '<', '=', '>', '^', '|', '~'];

/// An embedding, normalised to unit length.
pub type Vector = Vec<f32>;

/// Why texts can't be embedded.
#[derive(Debug, thiserror::Error)]
pub enum EmbeddingError {
    /// Ollama doesn't answer.
    #[error(transparent)]
    Call(#[from] CallError),
    /// The model runs at this host.
    #[error("it runs at {0}, and only a local model may read every question and passage")]
    Cloud(String),
    /// A vector is missing or unusable.
    #[error("its answer has no vector for each text")]
    NoVector,
}

/// An embedding model on the institution's own server.
#[derive(Debug, Clone)]
pub struct Embedder {
    client: Client,
    name: String,
    digest: String,
}

impl Embedder {
    /// Looks up and loads a model. Returns `None` if the model isn't installed, or an error if the model can't be used.
    pub async fn find(client: &Client, name: &str) -> Result<Option<Embedder>, EmbeddingError> {
        let catalogue = Catalogue::new(client.clone());
        let mut entry = catalogue.find(name).await?;
        if entry.digest.is_empty() {
            return Ok(None);
        }
        if client.api() == Api::Ollama && entry.cloud_host().is_none() {
            entry = catalogue.complete(entry).await?;
        }
        if let Some(host) = entry.cloud_host() {
            return Err(EmbeddingError::Cloud(host.into()));
        }
        let embedder = Embedder { client: client.clone(), name: entry.name, digest: entry.digest };
        embedder.embed(&["loop".into()]).await?;
        Ok(Some(embedder))
    }

    /// Returns the digest of the model's files. Vectors are only comparable if their models have the same digest.
    pub fn digest(&self) -> &str {
        &self.digest
    }

    /// Returns one vector for each text.
    pub async fn embed(&self, texts: &[String]) -> Result<Vec<Vector>, EmbeddingError> {
        let input: Vec<String> = texts.iter().map(|text| preprocess(text)).collect();
        let vectors = match self.client.api() {
            Api::Ollama => self.ask_ollama(input).await?,
            Api::OpenAi => match self.ask_compatible(&input, usize::MAX).await {
                // Unlike Ollama, these servers refuse a text with too many tokens.
                Err(error) if is_too_long(&error) => self.ask_compatible(&input, SAFE_TEXT_BYTES).await?,
                result => result?,
            },
        };

        let is_valid = vectors.len() == texts.len() && vectors.windows(2).all(|two| two[0].len() == two[1].len());
        let vectors = vectors.into_iter().map(normalised).collect::<Option<Vec<_>>>().filter(|_| is_valid);
        vectors.ok_or(EmbeddingError::NoVector)
    }

    async fn ask_ollama(&self, input: Vec<String>) -> Result<Vec<Vector>, CallError> {
        // One thread is enough for a question, and leaves the other cores to the language model.
        let options = ModelOptions::default().num_thread(1);
        let request =
            GenerateEmbeddingsRequest::new(self.name.clone(), input.into()).options(options).keep_alive(KEEP_ALIVE);
        let response = self.client.post("api/embed", &serde_json::to_value(request)?, TIMEOUT).await?;
        Ok(serde_json::from_value::<GenerateEmbeddingsResponse>(response)?.embeddings)
    }

    async fn ask_compatible(&self, texts: &[String], max_bytes: usize) -> Result<Vec<Vector>, CallError> {
        #[derive(Deserialize)]
        struct Response {
            data: Vec<Item>,
        }
        #[derive(Deserialize)]
        struct Item {
            index: usize,
            embedding: Vector,
        }

        let input: Vec<&str> = texts.iter().map(|text| &text[..text.floor_char_boundary(max_bytes)]).collect();
        let body = json!({"model": self.name, "input": input, "encoding_format": "float"});
        let mut response: Response = serde_json::from_value(self.client.post("embeddings", &body, TIMEOUT).await?)?;
        response.data.sort_by_key(|item| item.index);
        Ok(response.data.into_iter().map(|item| item.embedding).collect())
    }
}

/// Returns true if a server may have refused a text for its length. Any other failure must not shorten the text, because
/// its vector is kept.
fn is_too_long(error: &CallError) -> bool {
    let CallError::Refused { status, message } = error else { return false };
    match *status {
        StatusCode::BAD_REQUEST | StatusCode::PAYLOAD_TOO_LARGE | StatusCode::UNPROCESSABLE_ENTITY => true,
        // llama.cpp reports "input is too large to process" as its own error.
        StatusCode::INTERNAL_SERVER_ERROR => message.contains("too large"),
        _ => false,
    }
}

/// Returns the cosine similarity between a question and the closest piece of a passage.
///
/// Returns `None` if all the pieces' vectors differ in length from the question's vector. Different lengths mean that
/// the vectors come from different models.
pub fn similarity(question: &[f32], pieces: &[Vector]) -> Option<f32> {
    let comparable = pieces.iter().filter(|piece| piece.len() == question.len());
    comparable.map(|piece| piece.iter().zip(question).map(|(a, b)| a * b).sum()).reduce(f32::max)
}

fn normalised(vector: Vector) -> Option<Vector> {
    let length = vector.iter().map(|part| part * part).sum::<f32>().sqrt();
    length.is_normal().then(|| vector.into_iter().map(|part| part / length).collect())
}

/// Normalises a text as the model's original tokeniser would.
fn preprocess(text: &str) -> String {
    let mut spaced = String::new();
    for c in without_accents(truncate(text, MAX_TEXT_BYTES).0).chars().filter(|c| *c != '`') {
        if SYMBOLS.contains(&c) { spaced.extend([' ', c, ' ']) } else { spaced.push(c) }
    }
    spaced.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use lectern_test_kit::fake_ollama::answer;

    use super::*;
    use crate::fixture::server;

    #[test]
    fn preprocessing_separates_symbols_and_removes_accents() {
        assert_eq!(preprocess(">>> `a==b`\nGrüße"), "> > > a = = b Gruße");
    }

    #[test]
    fn similarity_uses_closest_comparable_piece() {
        assert_eq!(similarity(&[1.0, 0.0], &[vec![0.0, 1.0], vec![0.5, 0.5]]), Some(0.5));
        assert_eq!(similarity(&[1.0, 0.0], &[vec![1.0]]), None);
    }

    #[tokio::test]
    async fn embedder_requires_working_local_model() {
        let (fake, client) = server(Api::Ollama, answer("")).await;
        let find = async || Embedder::find(&client, "mini").await;
        assert!(find().await.expect("it answers").is_none());
        fake.install_embedder("mini:latest", |_| Some(vec![0.0, 0.0]));
        assert!(find().await.expect_err("no direction").to_string().contains("no vector"));
        fake.install_embedder("mini:latest", |_| Some(vec![3.0, 4.0]));
        let embedder = find().await.expect("it answers").expect("the embedding model is installed");
        assert_eq!(embedder.embed(&["a".into()]).await.unwrap(), [vec![0.6, 0.8]]);
        fake.move_to_cloud("https://cloud.example.org");
        let embedded_before = fake.embedded().len();
        assert!(find().await.expect_err("a cloud").to_string().contains("cloud.example.org"));
        assert_eq!(fake.embedded().len(), embedded_before);
    }

    #[tokio::test]
    async fn compatible_server_embeds_in_order() {
        let (fake, client) = server(Api::OpenAi, answer("")).await;
        fake.install_embedder("mini", |text| Some(if text == "a" { vec![2.0, 0.0] } else { vec![0.0, 2.0] }));

        let embedder = Embedder::find(&client, "mini").await.unwrap().unwrap();
        assert_eq!(embedder.embed(&["a".into(), "b".into()]).await.unwrap(), [vec![1.0, 0.0], vec![0.0, 1.0]]);
    }

    #[tokio::test]
    async fn only_a_refusal_of_the_text_shortens_it() {
        let (whole, shortened) = (Some(vec![vec![1.0]]), Some(vec![vec![-1.0]]));

        for (api, status, times, expected) in [
            (Api::Ollama, 503, 2, &whole),
            (Api::OpenAi, 429, 2, &whole),
            (Api::OpenAi, 429, 5, &None),
            (Api::OpenAi, 502, 1, &None),
            (Api::OpenAi, 400, 1, &shortened),
        ] {
            let (fake, client) = server(api, answer("")).await;
            fake.install_embedder("mini", |text| {
                Some(if text.len() > SAFE_TEXT_BYTES { vec![1.0] } else { vec![-1.0] })
            });
            let embedder = Embedder { client, name: "mini".into(), digest: String::new() };
            fake.refuse_next(times, status, 0);
            assert_eq!(&embedder.embed(&["word ".repeat(100)]).await.ok(), expected, "{status}, {times} times");
        }
    }
}
