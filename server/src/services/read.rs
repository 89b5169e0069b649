//! The read path. Any node can serve linearizable reads. The token and permissions are checked on the same snapshot
//! that the query reads.

use std::collections::BTreeSet;
use std::time::Duration;

use lectern_lms::read_recorder::{ReadRecorder, WorkRead};
use lectern_lms::{Actor, Failure, Store, StoreError, View};
use lectern_rpc::{Call, Method};
use tonic::{Request, Response, Status};

use super::dispatch::split;
use super::metadata::{self, Caller};
use super::sign_in::delegation_tokens::DelegationToken;
use super::{Api, errors};
use crate::node::{Node, NodeError};

/// Stale reads are refused if this node's state is older than this. Otherwise, revoked permissions would keep working
/// on a node that is partitioned or has been offline.
const MAX_STALE_MS: u64 = 60_000;
/// The timeout for a read from local state.
const DEADLINE: Duration = Duration::from_secs(10);

impl Api {
    /// Handles a read request as the owner of the call's token.
    ///
    /// If the request has the metadata `lectern-consistency: stale`, it is served from this node's local state, and the
    /// response metadata gives the age of that state.
    pub(super) async fn read<Q: Call>(
        &self,
        request: Request<Q>,
        query: fn(&View<'_>, &Q) -> lectern_lms::Result<Q::Response>,
    ) -> Result<Response<Q::Response>, Status> {
        let (head, message) = split(request);
        self.serve_read(Q::METHOD, &head, move |view| query(view, &message)).await
    }

    /// Does the work of [`Self::read`], for a query that already holds its request.
    pub(super) async fn serve_read<R: Send + 'static>(
        &self,
        method: Method,
        head: &Request<()>,
        query: impl FnOnce(&View<'_>) -> lectern_lms::Result<R> + Send + 'static,
    ) -> Result<Response<R>, Status> {
        let caller = Caller::of(head)?;
        let age_ms = if caller.stale { self.node.state_age_ms() } else { None };
        let answer = self.query(&caller, move |view| {
            crate::faults::panic_at(method.path.as_bytes());
            query(view)
        });

        let mut response = Response::new(answer.await?);
        if let Some(age) = age_ms.and_then(|age| metadata::value(&age.to_string())) {
            response.metadata_mut().insert(metadata::STALE_MS, age);
        }
        Ok(response)
    }

    /// Runs `query` as the owner of the caller's token. The read is linearizable unless the caller asked for a stale
    /// read.
    pub(crate) async fn query<T: Send + 'static>(
        &self,
        caller: &Caller,
        query: impl FnOnce(&View<'_>) -> lectern_lms::Result<T> + Send + 'static,
    ) -> Result<T, Status> {
        caller.require_token()?;
        if caller.stale && self.node.state_age_ms().is_none_or(|age| age > MAX_STALE_MS) {
            return Err(errors::from_node(&NodeError::NoLeader));
        }
        let authenticated = as_token_owner(caller.token_id.clone(), caller.delegation_token.clone(), query);
        let answer = if caller.stale {
            with_timeout(self.node.read_stale(authenticated)).await
        } else {
            self.node.read(authenticated).await
        };
        let (answer, accessed) = *into_grpc_result(&self.node, answer)?;
        self.note_use(&caller.token_id);
        self.record_accesses(accessed);
        Ok(answer)
    }

    /// Runs a linearizable query that doesn't require a sign-in.
    pub(super) async fn read_unauthenticated<T: Send + 'static>(
        &self,
        query: impl FnOnce(&dyn Store, i64) -> lectern_lms::Result<T> + Send + 'static,
    ) -> Result<T, Status> {
        // Until the first leader has created the first administrator, report "no leader" instead of "no such user".
        let if_bootstrapped = move |store: &dyn Store, now_ms: i64| {
            if lectern_lms::lookup::cluster(store)?.cluster_id.is_empty() {
                return Ok(None);
            }
            query(store, now_ms).map(Some)
        };
        let answer = into_grpc_result(&self.node, self.node.read(if_bootstrapped).await)?;
        answer.ok_or_else(|| errors::from_node(&NodeError::NoLeader))
    }

    /// Runs `query` on local state, as the token's owner. Use this only if a linearizable read has already confirmed
    /// that the data is on this node.
    pub(crate) async fn query_local<T: Send + 'static>(
        &self,
        token_id: &[u8],
        query: impl FnOnce(&View<'_>) -> lectern_lms::Result<T> + Send + 'static,
    ) -> Result<T, Status> {
        let authenticated = as_token_owner(token_id.to_vec(), None, query);
        let (answer, accessed) =
            *into_grpc_result(&self.node, with_timeout(self.node.read_stale(authenticated)).await)?;
        self.record_accesses(accessed);
        Ok(answer)
    }
}

/// A query result, plus a record of which students' work the query read. Boxed because the value is moved several
/// times.
type RecordedRead<T> = Box<(T, BTreeSet<WorkRead>)>;

/// Wraps `query` so that it runs as the token's owner. If the caller presented a delegation token, the query is limited
/// to the delegated rights.
fn as_token_owner<T>(
    token_id: Vec<u8>,
    delegation_token: Option<Box<DelegationToken>>,
    query: impl FnOnce(&View<'_>) -> lectern_lms::Result<T> + Send + 'static,
) -> impl FnOnce(&dyn Store, i64) -> lectern_lms::Result<RecordedRead<T>> + Send + 'static {
    move |store, now_ms| {
        let mut actor = Actor::by_token(store, &token_id, now_ms)?;
        if let Some(delegation_token) = delegation_token {
            actor = actor.with_delegation(delegation_token.verify(store, now_ms)?);
        }
        let recorder = ReadRecorder::default();
        let answer = query(&View { store, actor: &actor, now_ms, recorder: Some(&recorder) })?;
        Ok(Box::new((answer, recorder.into_reads())))
    }
}

async fn with_timeout<T>(read: impl Future<Output = Result<T, NodeError>>) -> Result<T, NodeError> {
    tokio::time::timeout(DEADLINE, read).await.unwrap_or(Err(NodeError::NoQuorum))
}

/// Converts a query's errors to a gRPC status. Also reports damaged records to the node, so that a scrub checks the
/// disk.
fn into_grpc_result<T>(node: &Node, answer: Result<lectern_lms::Result<T>, NodeError>) -> Result<T, Status> {
    let answer = answer.map_err(|error| errors::from_node(&error))?;
    if let Err(Failure::Store(StoreError::Damaged { .. })) = &answer {
        node.note_damage();
    }
    answer.map_err(errors::from_failure)
}
