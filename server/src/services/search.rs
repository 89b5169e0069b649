//! Finding things by their words, on this node's index.

use std::sync::Arc;

use lectern_lms::search::{self, Hits, Scope, Text};
use lectern_lms::{Store, Table};
use lectern_proto::internal::v1::FileRecord;
use lectern_proto::v1::{self, MaterialKind, SearchKind};
use lectern_search_index::{Finder, Follow, News, State, Trouble};
use tonic::{Code, Request, Response, Status};

use super::errors::{self, reasons};
use super::files::verified;
use super::metadata::Caller;
use super::pages::Format;
use super::{Api, service};
use crate::node::{Feed, Subscription};

/// Hits of one answer when none is said, and at most.
const HITS: usize = 20;
const MAX_HITS: usize = 60;
/// Bytes of what is looked for.
const QUERY_BYTES: usize = 1_000;
/// Tries to read a file while others are being read, each a little later.
const TRIES: u32 = 20;
const BETWEEN_TRIES: std::time::Duration = std::time::Duration::from_millis(250);

service! {
    SearchService {
        async fn search(
            &self,
            request: Request<v1::SearchRequest>,
        ) -> Result<Response<v1::SearchResponse>, Status> {
            let caller = Caller::of(&request)?;
            let v1::SearchRequest { query, course, kinds, limit } = request.into_inner();
            if query.len() > QUERY_BYTES {
                return Err(errors::invalid("TOO_LONG", format!("a search can have at most {QUERY_BYTES} bytes")));
            }
            let limit = if limit == 0 { HITS } else { (limit as usize).min(MAX_HITS) };
            // One that this release does not know has no things: left out, it would stand for all kinds.
            let kinds = kinds.into_iter().map(|kind| SearchKind::try_from(kind).unwrap_or_default()).collect();
            let finder = self.finder.clone().ok_or_else(no_index)?;
            let scope = self.query(&caller, move |view| search::scope(view, &course)).await?;
            let (api, place) = (self.clone(), self.searches.enter().await?);
            // The place belongs to the work, not to the call: one that is given up makes no room for another while a slow disk is still read.
            let searching = tokio::spawn(async move {
                let _place = place;
                api.find(&caller, &finder, scope, kinds, query, limit).await
            });
            let found = searching.await.map_err(|error| errors::internal(&error.to_string()))?;
            found.map(Response::new)
        }
    }
}

impl Api {
    /// The best hits in that scope that the caller may see: things of these kinds that have the words of the query.
    async fn find(
        &self,
        caller: &Caller,
        finder: &Arc<Finder>,
        scope: Scope,
        kinds: Vec<SearchKind>,
        query: String,
        limit: usize,
    ) -> Result<v1::SearchResponse, Status> {
        let search = finder.search(scope, kinds, query).await.map_err(|trouble| failed(&trouble))?;
        let mut search = search.ok_or_else(no_index)?;
        metrics::counter!("lectern_searches_total").increment(1);
        let mut hits = Hits::default();
        while hits.len() < limit {
            let candidates = search.next().await.map_err(|trouble| failed(&trouble))?;
            if candidates.is_empty() {
                break;
            }
            let judged = self.query(caller, move |view| search::judge(view, candidates)).await?;
            hits.add(judged);
        }
        Ok(v1::SearchResponse { hits: hits.into_first(limit), incomplete: !finder.is_complete() })
    }
}

/// Clients ask another node then.
fn no_index() -> Status {
    let message =
        "this node has no search index at the moment; try again soon, or ask its operator (limits.search_mib)";
    errors::status(Code::FailedPrecondition, reasons::NO_SEARCH_INDEX, message)
}

fn failed(trouble: &Trouble) -> Status {
    tracing::warn!(%trouble, "a search failed");
    no_index()
}

/// Opens the index and keeps it up with this node's state, until the node stops.
pub(super) async fn keep(api: Api, finder: Arc<Finder>, options: lectern_search_index::Options) {
    let mut stopping = api.stopping();
    tokio::select! {
        () = lectern_search_index::keep(finder, Own(api), options) => {}
        _ = stopping.wait_for(|stopping| *stopping) => {}
    }
}

/// This node's own state.
struct Own(Api);

impl State for Own {
    async fn read<T: Send + 'static>(
        &self,
        question: impl FnOnce(&dyn Store) -> lectern_lms::Result<T> + Send + 'static,
    ) -> Result<T, Trouble> {
        let read = self.0.node.read_stale(move |store, _| question(store)).await;
        Ok(read.map_err(|error| Trouble::State(error.to_string()))??)
    }

    async fn pages(&self, text: Text) -> Option<Vec<v1::Page>> {
        let (kind, file) = match text {
            Text::Pages(pages) => return Some(pages),
            Text::File(kind, file) => (kind, file),
        };
        let mut tries = 0;
        loop {
            match self.pages_of(kind, &file).await {
                Ok(pages) => return Some(pages),
                // A file that is no PDF, or is locked: it stays so.
                Err(status) if status.code() == Code::FailedPrecondition => return Some(Vec::new()),
                // People who read go first.
                Err(status) if status.code() == errors::busy("").code() && tries < TRIES => tries += 1,
                Err(status) => {
                    tracing::warn!(file = file.file_id, problem = status.message(), "a material can't be searched yet");
                    return None;
                }
            }
            tokio::time::sleep(BETWEEN_TRIES * tries).await;
        }
    }

    fn free_bytes(&self) -> u64 {
        // It is measured every few seconds; before that, and where the system does not say, there is nothing to fear.
        let node = self.0.node.status().self_.filter(|node| node.disk_total_bytes > 0);
        node.map_or(u64::MAX, |node| node.disk_free_bytes)
    }

    fn follow(&self) -> impl Follow {
        Events(self.0.node.subscribe(0))
    }
}

impl Own {
    async fn pages_of(&self, kind: MaterialKind, file: &FileRecord) -> Result<Vec<v1::Page>, Status> {
        let format = if kind == MaterialKind::Pdf { Format::Pdf } else { Format::Text };
        let node = self.0.node.clone();
        let chunk = move |digest: Vec<u8>| {
            let node = node.clone();
            async move {
                let wanted = digest.clone();
                let read = node.read_stale(move |store: &dyn Store, _| store.get(Table::Chunks, &wanted)).await;
                let chunk =
                    read.map_err(|error| errors::from_node(&error))?.map_err(|error| errors::from_store(&error))?;
                let chunk = chunk.ok_or_else(|| Status::not_found("the file was deleted in the meantime"))?;
                verified(chunk, &digest).map_err(errors::from_failure)
            }
        };
        Ok(self.0.pages.of(format, file, chunk).await?.to_vec())
    }
}

struct Events(Subscription);

impl Follow for Events {
    async fn next(&mut self) -> Option<News> {
        Some(match self.0.next().await? {
            Feed::Event(event) => News::Event(event),
            Feed::Resync(_) => News::Missed,
        })
    }
}
