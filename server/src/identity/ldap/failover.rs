//! Chooses among the directory's servers, and moves on to the next when one is unavailable.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::time::{Instant, timeout_at};

use super::Directory;
use crate::identity::ProviderError;

/// How long a server that was unavailable is asked last.
const AVOID_FOR: Duration = Duration::from_mins(1);

/// When each server was last unavailable, by its URL. Clones share the times.
#[derive(Clone, Debug, Default)]
pub(super) struct Failures(Arc<Mutex<BTreeMap<String, Instant>>>);

impl Failures {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<String, Instant>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn is_recent(&self, url: &str) -> bool {
        self.lock().get(url).is_some_and(|at| at.elapsed() < AVOID_FOR)
    }
}

/// The servers and the time that one sign-in has left.
pub(super) struct Failover<'a> {
    directory: &'a Directory,
    /// The current server first.
    urls: VecDeque<&'a str>,
    deadline: Instant,
    problems: Vec<String>,
}

impl<'a> Failover<'a> {
    pub(super) fn new(directory: &'a Directory) -> Self {
        let mut urls: Vec<&str> = directory.settings.url.iter().map(String::as_str).collect();
        urls.sort_by_cached_key(|url| directory.failures.is_recent(url));

        let deadline = Instant::now() + directory.settings.timeout();
        Self { directory, urls: urls.into(), deadline, problems: Vec::new() }
    }

    /// Returns the server to ask now.
    pub(super) fn url(&self) -> &'a str {
        self.urls.front().copied().unwrap_or_default()
    }

    /// Runs a request that another server can repeat. It gets an equal share of the time that is left.
    pub(super) async fn within_share<T>(
        &self,
        request: impl Future<Output = Result<T, ProviderError>>,
    ) -> Result<T, ProviderError> {
        let now = Instant::now();
        let servers = u32::try_from(self.urls.len()).unwrap_or(u32::MAX).max(1);
        self.until(now + self.deadline.saturating_duration_since(now) / servers, request).await
    }

    /// Runs a request that must not be repeated. It gets all the time that is left.
    pub(super) async fn within_deadline<T>(
        &self,
        request: impl Future<Output = Result<T, ProviderError>>,
    ) -> Result<T, ProviderError> {
        self.until(self.deadline, request).await
    }

    async fn until<T>(
        &self,
        deadline: Instant,
        request: impl Future<Output = Result<T, ProviderError>>,
    ) -> Result<T, ProviderError> {
        let answer = timeout_at(deadline, request).await;
        answer.unwrap_or_else(|_| Err(self.directory.unreachable(&"no answer in time")))
    }

    /// Makes the next sign-ins ask the current server last.
    pub(super) fn avoid_current(&self) {
        self.directory.failures.lock().insert(self.url().to_owned(), Instant::now());
    }

    /// Moves on to the next server if `error` means that the current one is unavailable. Fails if it means anything
    /// else, or if no server is left.
    pub(super) fn move_on(&mut self, error: ProviderError) -> Result<(), ProviderError> {
        let ProviderError::Unreachable { problem, .. } = error else { return Err(error) };
        let failed = self.url();
        self.avoid_current();
        self.urls.pop_front();

        if self.urls.is_empty() {
            self.problems.push(problem);
            return Err(self.directory.unreachable(&self.problems.join("; ")));
        }

        tracing::warn!(url = self.url(), failed, problem, "using another directory server");
        self.problems.push(problem);
        Ok(())
    }
}
