//! Ordering passages by meaning, if Ollama has an embedding model.
//!
//! No question waits for the embeddings of passages: they are made in the background, and words alone decide until then. A question
//! waits for its own embedding until a deadline.

use std::collections::BTreeSet;
use std::error::Error;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use lectern_search::{Candidates, Index, Passage, pieces};
use tokio::sync::Notify;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep, timeout, timeout_at};

use super::metrics;
use super::vectors::Vectors;
use crate::client::Client;
use crate::embedding::{Embedder, similarity};

/// The time that a question's search may wait for embeddings.
pub(super) const PATIENCE: Duration = Duration::from_millis(500);
/// The interval at which the model is looked for, which also keeps it loaded.
const LOOK_AGAIN: Duration = Duration::from_mins(1);
/// The pause after a failure.
const TRY_AGAIN: Duration = Duration::from_secs(30);

/// The embedding model, and the courses that wait for it.
pub(super) struct Meaning {
    client: Client,
    /// The model's name; empty if none is to be used.
    name: String,
    folder: PathBuf,
    embedder: Mutex<Option<Embedder>>,
    waiting: Mutex<BTreeSet<String>>,
    wake: Notify,
}

impl Meaning {
    /// Uses the model of this name, and keeps its vectors in `folder`.
    pub fn new(client: Client, name: String, folder: PathBuf) -> Meaning {
        Meaning { client, name, folder, embedder: Mutex::default(), waiting: Mutex::default(), wake: Notify::new() }
    }

    /// Returns the best candidates: by meaning and words if that is done before the deadline, otherwise by words.
    pub async fn order(&self, course: &str, candidates: &Candidates, deadline: Instant) -> Vec<Passage> {
        let compared = timeout_at(deadline, self.compare(course, candidates)).await.ok().flatten();
        metrics::count_search(compared.is_some());
        compared.map_or_else(|| candidates.by_words(), |similarity| candidates.by_meaning(&similarity))
    }

    /// Returns the similarity of each candidate to the question.
    async fn compare(&self, course: &str, candidates: &Candidates) -> Option<Vec<f32>> {
        let embedder = lock(&self.embedder).clone()?;
        let (vectors, passages) =
            (Vectors::of(&self.folder, course, embedder.digest()), candidates.passages().to_vec());
        let read = move || passages.iter().map(|passage| vectors.read(passage)).collect::<Option<Vec<_>>>();
        let Some(passages) = spawn_blocking(read).await.ok()? else {
            self.changed(course);
            return None;
        };
        let question = embedder.embed(&[candidates.question().into()]).await.ok()?.pop()?;
        passages.iter().map(|pieces| similarity(&question, pieces)).collect()
    }

    /// Notes that the passages of a course have changed.
    pub fn changed(&self, course: &str) {
        if !self.name.is_empty() && lock(&self.waiting).insert(course.into()) {
            self.wake.notify_one();
        }
    }

    /// Deletes the vectors of a course.
    pub fn forget(&self, course: &str) {
        if let Err(error) = Vectors::of(&self.folder, course, "").keep_only(Vec::new()) {
            tracing::warn!(course, "could not delete the embeddings: {error}");
        }
    }

    /// Keeps the model loaded, and embeds the passages of changed courses. Never returns.
    pub async fn keep_up(&self, index: &Arc<Index>) {
        if self.name.is_empty() {
            return std::future::pending().await;
        }
        let mut is_failing = false;
        loop {
            match self.catch_up(index).await {
                Ok(()) => {
                    is_failing = false;
                    // Either is a reason to look again.
                    let _ = timeout(LOOK_AGAIN, self.wake.notified()).await;
                }
                Err(error) => {
                    if !std::mem::replace(&mut is_failing, true) {
                        tracing::warn!("passages are found by words alone, because {} fails: {error}", self.name);
                    }
                    sleep(TRY_AGAIN).await;
                }
            }
        }
    }

    async fn catch_up(&self, index: &Arc<Index>) -> Result<(), Box<dyn Error + Send + Sync>> {
        let found = Embedder::find(&self.client, &self.name).await;
        *lock(&self.embedder) = found.clone().ok().flatten();
        let Some(embedder) = found? else { return Ok(()) };
        // A course that fails is noted again by its next question.
        while let Some(course) = self.next_course() {
            let vectors = Vectors::of(&self.folder, &course, embedder.digest());
            let (index, name, stored) = (Arc::clone(index), course.clone(), vectors.clone());
            let passages = spawn_blocking(move || index.passages(&name)).await??;
            // One passage a request, so that a question waits for one at most.
            for passage in spawn_blocking(move || stored.keep_only(passages)).await?? {
                let (made, vectors) = (embedder.embed(&pieces(&passage)).await?, vectors.clone());
                spawn_blocking(move || vectors.write(&passage, &made)).await??;
            }
            tracing::info!("all passages have embeddings in {course}");
        }
        Ok(())
    }

    fn next_course(&self) -> Option<String> {
        lock(&self.waiting).pop_first()
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
