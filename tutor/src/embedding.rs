//! Computes text embeddings with Ollama. Texts with similar meanings get similar vectors.

use std::time::Duration;

use lectern_search::without_accents;
use serde_json::json;

use crate::budget::truncate;
use crate::client::Client;
use crate::request::KEEP_ALIVE;

/// Texts are truncated to this many bytes, because small embedding models don't read more.
const MAX_TEXT_BYTES: usize = 1_000;
/// The timeout for one request, which may include loading the model.
const TIMEOUT: Duration = Duration::from_mins(2);
/// Symbols that a BERT model recognises only if each is a separate token. Ollama 0.24 doesn't separate these symbols
/// from adjacent characters, so a single `==` in a text would ruin that text's whole vector.
const SYMBOLS: &[char] = &['$', '+', '<', '=', '>', '^', '|', '~'];

/// An embedding, normalised to unit length.
pub type Vector = Vec<f32>;

/// An embedding model that runs locally in Ollama.
#[derive(Debug, Clone)]
pub struct Embedder {
    client: Client,
    name: String,
    digest: String,
}

impl Embedder {
    /// Looks up and loads a model. Returns `None` if the model isn't installed, or an error if the model can't be used.
    pub async fn find(client: &Client, name: &str) -> Result<Option<Embedder>, String> {
        let Some(digest) = client.model_digest(name).await? else { return Ok(None) };
        if let Some(host) = client.cloud_host(name).await? {
            return Err(format!("it runs at {host}, and only a local model may read every question and passage"));
        }
        let embedder = Embedder { client: client.clone(), name: name.into(), digest };
        embedder.embed(&["loop".into()]).await?;
        Ok(Some(embedder))
    }

    /// Returns the digest of the model's files. Vectors are only comparable if their models have the same digest.
    pub fn digest(&self) -> &str {
        &self.digest
    }

    /// Returns one vector for each text.
    pub async fn embed(&self, texts: &[String]) -> Result<Vec<Vector>, String> {
        let input: Vec<String> = texts.iter().map(|text| preprocess(text)).collect();
        // One thread is enough for a question, and leaves the other cores to the language model.
        let body = json!({"model": self.name, "input": input, "keep_alive": KEEP_ALIVE, "options": {"num_thread": 1}});
        let mut response = self.client.post("api/embed", &body, TIMEOUT).await?;
        let vectors = response.get_mut("embeddings").map(serde_json::Value::take).unwrap_or_default();
        let vectors: Vec<Vector> = serde_json::from_value(vectors).unwrap_or_default();
        let is_valid = vectors.len() == texts.len() && vectors.windows(2).all(|two| two[0].len() == two[1].len());
        let vectors = vectors.into_iter().map(normalised).collect::<Option<Vec<_>>>().filter(|_| is_valid);
        vectors.ok_or_else(|| "its answer has no vector for each text".into())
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
    use lectern_fake_ollama::{FakeOllama, answer};

    use super::*;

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
        let fake = FakeOllama::start(answer("")).await.expect("a port");
        let client = Client::new(&fake.url(), TIMEOUT).expect("an address");
        let find = async || Embedder::find(&client, "mini").await;
        assert!(find().await.expect("it answers").is_none());
        fake.install_embedder("mini:latest", |_| Some(vec![0.0, 0.0]));
        assert!(find().await.expect_err("no direction").contains("no vector"));
        fake.install_embedder("mini:latest", |_| Some(vec![3.0, 4.0]));
        let embedder = find().await.expect("it answers").expect("the embedding model is installed");
        assert_eq!(embedder.embed(&["a".into()]).await, Ok(vec![vec![0.6, 0.8]]));
        fake.move_to_cloud("https://cloud.example.org");
        let embedded_before = fake.embedded().len();
        assert!(find().await.expect_err("a cloud").contains("cloud.example.org"));
        assert_eq!(fake.embedded().len(), embedded_before);
    }
}
