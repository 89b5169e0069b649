//! The gRPC service for full-text search, using this node's local index.

use std::sync::Arc;

use crate::search_index::{ChangeStream, IndexError, Notification, SearchIndex, State};
use lectern_lms::search::{self, Hits, Scope, Text};
use lectern_lms::{Store, Table};
use lectern_proto::internal::v1::FileRecord;
use lectern_proto::v1::{self, MaterialKind, SearchKind};
use tonic::{Code, Request, Response, Status};

use super::files::verify_digest;
use super::pages::Format;
use crate::node::{Feed, Subscription};
use crate::services::Api;
use crate::services::errors::{self, reasons};
use crate::services::metadata::Caller;

/// The number of hits to return if the request sets no limit.
const DEFAULT_HITS: usize = 20;
const MAX_HITS: usize = 60;
const MAX_QUERY_BYTES: usize = 1_000;
/// How many times the indexer retries a file while text extraction is busy. The delay grows with each retry.
const MAX_RETRIES: u32 = 20;
const RETRY_DELAY: std::time::Duration = std::time::Duration::from_millis(250);

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn search(
        &self,
        request: Request<v1::SearchRequest>,
    ) -> Result<Response<v1::SearchResponse>, Status> {
        let caller = Caller::of(&request)?;
        let v1::SearchRequest { query, course, kinds, limit } = request.into_inner();
        if query.len() > MAX_QUERY_BYTES {
            return Err(errors::invalid("TOO_LONG", format!("a search can have at most {MAX_QUERY_BYTES} bytes")));
        }
        let limit = if limit == 0 { DEFAULT_HITS } else { (limit as usize).min(MAX_HITS) };
        // Map unknown kinds to the default kind, which matches nothing. Dropping unknown kinds could leave the list
        // empty, and an empty list matches all kinds.
        let kinds = kinds.into_iter().map(|kind| SearchKind::try_from(kind).unwrap_or_default()).collect();
        let finder = self.finder.clone().ok_or_else(no_index)?;
        let scope = self.query(&caller, move |view| search::scope(view, &course)).await?;
        let (api, permit) = (self.clone(), self.searches.enter().await?);
        // The task holds the permit, so that cancelling the call doesn't release the permit while the search is
        // still reading from a slow disk.
        let searching = tokio::spawn(async move {
            let _permit = permit;
            api.find(&caller, &finder, scope, kinds, query, limit).await
        });
        let found = searching.await.map_err(|error| errors::internal(&error.to_string()))?;
        found.map(Response::new)
    }
}

impl Api {
    /// Searches `scope` for `query`, and returns the best hits of the given kinds. Only includes hits that the caller
    /// may see.
    async fn find(
        &self,
        caller: &Caller,
        finder: &Arc<SearchIndex>,
        scope: Scope,
        kinds: Vec<SearchKind>,
        query: String,
        limit: usize,
    ) -> Result<v1::SearchResponse, Status> {
        let search = finder.search(scope, kinds, query).await.map_err(|error| search_failed(&error))?;
        let mut search = search.ok_or_else(no_index)?;
        metrics::counter!("lectern_searches_total").increment(1);
        let mut hits = Hits::default();
        while hits.len() < limit {
            let candidates = search.next().await.map_err(|error| search_failed(&error))?;
            if candidates.is_empty() {
                break;
            }
            let visible = self.query(caller, move |view| search::check_candidates(view, candidates)).await?;
            hits.add(visible);
        }
        Ok(v1::SearchResponse { hits: hits.into_first(limit), incomplete: !finder.is_complete() })
    }
}

/// Returns the error for a node without a usable search index. Clients respond by trying another node.
fn no_index() -> Status {
    let message =
        "this node has no search index at the moment; try again soon, or ask its operator (limits.search_mib)";
    errors::status(Code::FailedPrecondition, reasons::NO_SEARCH_INDEX, message)
}

fn search_failed(error: &IndexError) -> Status {
    tracing::warn!(trouble = %error, "a search failed");
    no_index()
}

/// Opens the search index and keeps it in sync with this node's state until the node stops.
pub(in crate::services) async fn run_indexer(
    api: Api,
    finder: Arc<SearchIndex>,
    options: crate::search_index::Options,
) {
    let mut stopping = api.stopping();
    let feed = async {
        api.node.upgraded().await;
        crate::search_index::run_feed(finder, LocalState(api), options).await;
    };
    tokio::select! {
        () = feed => {}
        _ = stopping.wait_for(|stopping| *stopping) => {}
    }
}

/// Gives the search indexer access to this node's state.
struct LocalState(Api);

impl State for LocalState {
    async fn read<T: Send + 'static>(
        &self,
        query: impl FnOnce(&dyn Store) -> lectern_lms::Result<T> + Send + 'static,
    ) -> Result<T, IndexError> {
        let read = self.0.node.read_stale(move |store, _| query(store)).await;
        Ok(read.map_err(|error| IndexError::State(error.to_string()))??)
    }

    async fn pages(&self, text: Text) -> Option<Vec<v1::Page>> {
        let (kind, file) = match text {
            Text::Pages(pages) => return Some(pages),
            Text::File(kind, file) => (kind, file),
        };
        let mut tries = 0;
        loop {
            match self.extract_pages(kind, &file).await {
                Ok(pages) => return Some(pages),
                // The file is not a valid PDF or is password-protected. Retrying won't help, so index it without text.
                Err(status) if status.code() == Code::FailedPrecondition => return Some(Vec::new()),
                // Extraction is busy. Back off, since users reading documents have priority.
                Err(status) if status.code() == errors::busy("").code() && tries < MAX_RETRIES => tries += 1,
                Err(status) => {
                    tracing::warn!(file = file.file_id, problem = status.message(), "a material can't be searched yet");
                    return None;
                }
            }
            tokio::time::sleep(RETRY_DELAY * tries).await;
        }
    }

    fn free_bytes(&self) -> u64 {
        // Disk space is sampled every few seconds. Assume that there is enough space until the first sample is taken,
        // or if the OS doesn't report disk space.
        let node = self.0.node.status().self_.filter(|node| node.disk_total_bytes > 0);
        node.map_or(u64::MAX, |node| node.disk_free_bytes)
    }

    fn subscribe(&self) -> impl ChangeStream {
        Events(self.0.node.subscribe(0))
    }
}

impl LocalState {
    async fn extract_pages(&self, kind: MaterialKind, file: &FileRecord) -> Result<Vec<v1::Page>, Status> {
        let Some(text_format) = lectern_documents::material_text::Format::new(kind, &file.name) else {
            return Ok(Vec::new());
        };
        let format = if kind == MaterialKind::Pdf { Format::Pdf } else { Format::Text };
        let node = self.0.node.clone();
        let fetch_chunk = move |digest: Vec<u8>| {
            let node = node.clone();
            async move {
                let wanted = digest.clone();
                let read = node.read_stale(move |store: &dyn Store, _| store.value(Table::Chunks, &wanted)).await;
                let chunk =
                    read.map_err(|error| errors::from_node(&error))?.map_err(|error| errors::from_store(&error))?;
                let chunk = chunk.ok_or_else(|| Status::not_found("the file was deleted in the meantime"))?;
                verify_digest(chunk, &digest).map_err(errors::from_failure)
            }
        };
        let pages = self.0.pages.get(format, file, fetch_chunk).await?;

        let converting =
            tokio::task::spawn_blocking(move || lectern_documents::material_text::text(text_format, pages.to_vec()));
        converting.await.map_err(|error| errors::internal(&error.to_string()))
    }
}

struct Events(Subscription);

impl ChangeStream for Events {
    async fn next(&mut self) -> Option<Notification> {
        Some(match self.0.next().await? {
            Feed::Event(event) => Notification::Event(event),
            Feed::Resync(_) => Notification::Missed,
        })
    }
}
