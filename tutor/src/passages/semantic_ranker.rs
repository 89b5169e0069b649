//! Ranks passages by semantic similarity to the question, if the server has an embedding model.
//!
//! Passages are embedded in the background, so a question never waits for passage embeddings. Until those are ready,
//! passages are ranked by keywords alone. A question waits only for its own embedding, up to a deadline.

use std::collections::BTreeSet;
use std::error::Error;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use lectern_search::{Candidates, Index, Passage, Subject, pieces};
use tokio::sync::Notify;
use tokio::task::spawn_blocking;
use tokio::time::{sleep, timeout};

use super::vectors::VectorCache;
use crate::model::client::Client;
use crate::model::embedding::{Embedder, Vector, similarity};
use crate::model::lock;

/// How long a search may wait for embeddings.
const EMBEDDING_TIMEOUT: Duration = Duration::from_millis(500);
/// How often to check whether the embedding model is available. The check also keeps the model loaded.
const MODEL_POLL_INTERVAL: Duration = Duration::from_mins(1);
/// The delay before retrying after an embedding failure.
const RETRY_DELAY: Duration = Duration::from_secs(30);

/// The passages that match a question.
#[derive(Debug, Default)]
pub(crate) struct Ranking {
    /// The passages, best first.
    pub passages: Vec<Passage>,
    /// True if the first passage very likely answers the question.
    pub is_sure: bool,
    /// The keywords that say what the question is about.
    pub subject: Subject,
    /// The piece of each passage that is closest in meaning to the question. Empty without embeddings.
    pub closest_pieces: Vec<String>,
}

/// Ranks passages with an embedding model, and tracks which courses still need embeddings.
pub(crate) struct SemanticRanker {
    /// The server of the embedding model. `None` if semantic ranking is disabled.
    client: Option<Client>,
    model_name: String,
    folder: PathBuf,
    embedder: Mutex<Option<Embedder>>,
    pending_courses: Mutex<BTreeSet<String>>,
    wake: Notify,
}

impl SemanticRanker {
    /// Creates a ranker that uses the model `model_name` and stores embedding vectors in `folder`.
    pub fn new(client: Option<Client>, model_name: String, folder: PathBuf) -> SemanticRanker {
        SemanticRanker {
            client,
            model_name,
            folder,
            embedder: Mutex::default(),
            pending_courses: Mutex::default(),
            wake: Notify::new(),
        }
    }

    /// Returns the best candidates, ranked by semantic similarity and keywords. Falls back to keywords alone if
    /// embeddings aren't available in time.
    pub async fn rank(&self, course: &str, candidates: &Candidates) -> Ranking {
        let compared = timeout(EMBEDDING_TIMEOUT, self.compare(course, candidates)).await.ok().flatten();
        count_search(compared.is_some());
        let subject = candidates.subject().clone();
        let Some(compared) = compared else {
            let (passages, is_sure) = (candidates.rank_by_keywords(), candidates.is_sure_by_keywords());
            return Ranking { passages, is_sure, subject, closest_pieces: Vec::new() };
        };
        let (closest, similarity): (Vec<usize>, Vec<f32>) = compared.into_iter().unzip();
        let passages = candidates.rank_with_similarity(&similarity);
        let closest_piece = |passage: &Passage| {
            let is_same = |other: &Passage| other.material == passage.material && other.ordinal == passage.ordinal;
            pieces(passage).into_iter().nth(closest[candidates.passages().iter().position(is_same)?])
        };
        let closest_pieces = passages.iter().map(|passage| closest_piece(passage).unwrap_or_default()).collect();
        Ranking { passages, is_sure: candidates.is_sure_with_similarity(&similarity), subject, closest_pieces }
    }

    /// Finds the piece of each candidate passage that is most similar to the question. Returns the index and similarity
    /// of each such piece.
    async fn compare(&self, course: &str, candidates: &Candidates) -> Option<Vec<(usize, f32)>> {
        let embedder = lock(&self.embedder).clone()?;
        let (vectors, passages) =
            (VectorCache::new(&self.folder, course, embedder.digest()), candidates.passages().to_vec());
        let read = move || passages.iter().map(|passage| vectors.read(passage)).collect::<Option<Vec<_>>>();
        let Some(passages) = spawn_blocking(read).await.ok()? else {
            self.mark_changed(course);
            return None;
        };
        let question = embedder.embed(&[candidates.question().into()]).await.ok()?.pop()?;
        let closest = |pieces: &Vec<Vector>| {
            let scored =
                pieces.chunks(1).enumerate().filter_map(|(at, piece)| Some((at, similarity(&question, piece)?)));
            scored.max_by(|a, b| a.1.total_cmp(&b.1))
        };
        passages.iter().map(closest).collect()
    }

    /// Schedules the course's passages for embedding.
    pub fn mark_changed(&self, course: &str) {
        if self.client.is_some() && lock(&self.pending_courses).insert(course.into()) {
            self.wake.notify_one();
        }
    }

    /// Deletes the vectors of a course.
    pub fn forget(&self, course: &str) {
        if let Err(error) = VectorCache::new(&self.folder, course, "").keep_only(Vec::new()) {
            tracing::warn!(course, "could not delete the embeddings: {error}");
        }
    }

    /// Keeps the model loaded, and embeds the passages of changed courses. Never returns.
    pub async fn run(&self, index: &Arc<Index>) {
        let Some(client) = &self.client else { return std::future::pending().await };
        let mut is_failing = false;
        loop {
            match self.embed_pending_courses(client, index).await {
                Ok(()) => {
                    is_failing = false;
                    // Run again after the timeout or a notification, whichever comes first.
                    let _ = timeout(MODEL_POLL_INTERVAL, self.wake.notified()).await;
                }
                Err(error) => {
                    if !std::mem::replace(&mut is_failing, true) {
                        tracing::warn!("passages are found by words alone, because {} fails: {error}", self.model_name);
                    }
                    sleep(RETRY_DELAY).await;
                }
            }
        }
    }

    async fn embed_pending_courses(
        &self,
        client: &Client,
        index: &Arc<Index>,
    ) -> Result<(), Box<dyn Error + Send + Sync>> {
        let found = Embedder::find(client, &self.model_name).await;
        *lock(&self.embedder) = found.as_ref().ok().cloned().flatten();
        let Some(embedder) = found? else { return Ok(()) };
        // If embedding fails, the next question about the course schedules it again.
        while let Some(course) = self.next_course() {
            let vectors = VectorCache::new(&self.folder, &course, embedder.digest());
            let (index, name, stored) = (Arc::clone(index), course.clone(), vectors.clone());
            let passages = spawn_blocking(move || index.passages(&name)).await??;
            // Embed one passage per request, so that a question's embedding waits behind at most one passage.
            for passage in spawn_blocking(move || stored.keep_only(passages)).await?? {
                let (embeddings, vectors) = (embedder.embed(&pieces(&passage)).await?, vectors.clone());
                spawn_blocking(move || vectors.write(&passage, &embeddings)).await??;
            }
            tracing::info!("all passages have embeddings in {course}");
        }
        Ok(())
    }

    fn next_course(&self) -> Option<String> {
        lock(&self.pending_courses).pop_first()
    }
}

/// Counts a search that found passages.
fn count_search(is_by_meaning: bool) {
    let by = if is_by_meaning { "meaning" } else { "words" };
    metrics::counter!("lectern_tutor_searches_total", "by" => by).increment(1);
}
