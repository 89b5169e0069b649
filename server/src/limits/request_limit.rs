//! Requires callers to be signed in before they send a large request or make a write.
//!
//! Until the caller is authenticated, at most [`PREAUTH_BYTES`] of the request are read, and nothing is appended to the
//! log. A request above that size counts against the account's quota until the request is answered.

use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll, ready};

use lectern_lms::View;
use tonic::Status;
use tonic::body::Body;
use tonic::codegen::http::{HeaderValue, Request, header};

use super::{PreauthBody, QuotaSlots, UnknownCaller};
use crate::services::Api;
use crate::services::metadata::{Caller, token_id};

/// The maximum number of bytes to read from an unauthenticated caller. The largest `NoteAccesses` request must fit
/// within this limit, because nodes send those requests without a token.
const PREAUTH_BYTES: usize = 128 << 10;

/// Writes of up to this many bytes are exempt from the quota. Even at the maximum number of concurrent calls, writes
/// this small can't exceed the node's memory budget for writes.
const SMALL_WRITE_BYTES: usize = 16 << 10;

/// The memory reserved for a large request. The memory stays reserved from the time the request is read until it is
/// answered. Every request has a `RequestLoad` in its extensions.
#[derive(Clone, Default)]
pub(crate) struct RequestLoad(Arc<Mutex<Option<QuotaSlots<String>>>>);

impl RequestLoad {
    fn add(&self, more: QuotaSlots<String>) {
        let mut reserved = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        match &mut *reserved {
            Some(reserved) => reserved.merge(more),
            None => *reserved = Some(more),
        }
    }
}

/// Authenticates the caller of a large request, and charges the request's size to the account's quota.
struct RequestCaller {
    api: Api,
    identity: Identity,
    load: RequestLoad,
}

/// The progress of looking up the account that owns the token. The lookup only starts once the request exceeds
/// `PREAUTH_BYTES`.
enum Identity {
    NotStarted(Option<HeaderValue>),
    Pending(Pin<Box<dyn Future<Output = Result<String, Status>> + Send>>),
    /// The account id, and the number of KiB already charged for this request.
    Known(String, usize),
}

impl UnknownCaller for RequestCaller {
    fn poll_authenticated(&mut self, bytes_read: usize, context: &mut Context<'_>) -> Poll<Result<(), Status>> {
        if let Identity::NotStarted(token) = &mut self.identity {
            let (api, token) = (self.api.clone(), token.take());
            let lookup = async move { api.account_of(&token_id(token.as_ref())?).await };
            self.identity = Identity::Pending(Box::pin(lookup));
        }
        if let Identity::Pending(lookup) = &mut self.identity {
            self.identity = Identity::Known(ready!(lookup.as_mut().poll(context))?, 0);
        }
        if let Identity::Known(account, counted) = &mut self.identity {
            let kib = bytes_read.div_ceil(1 << 10);
            self.load.add(self.api.requests_per_account.take_many(account, kib - *counted)?);
            *counted = kib;
        }
        Poll::Ready(Ok(()))
    }
}

impl Api {
    /// Wraps the request's body to enforce the size limits. If the caller presents a delegation token, also adds the
    /// token to the request's extensions.
    pub(crate) fn limit_request(&self, mut request: Request<Body>) -> Request<Body> {
        let token = request.headers().get(header::AUTHORIZATION).cloned();
        let shown = |token| self.delegation_tokens.parse(token, request.uri().path());
        if let Some(delegation) = token.as_ref().and_then(shown) {
            request.extensions_mut().insert(delegation);
        }
        let load = request.extensions().get::<RequestLoad>().cloned().unwrap_or_default();
        let caller = RequestCaller { api: self.clone(), identity: Identity::NotStarted(token), load };
        request.map(|body| Body::new(PreauthBody::new(body, caller, PREAUTH_BYTES)))
    }

    /// Checks that the caller is signed in, and reserves memory for a write. Without this check, a forged token would
    /// only be rejected when the command is applied, after every node had stored the request.
    ///
    /// The returned quota slots must be held until the write completes. A small write needs no slots if the caller's
    /// token was used recently.
    pub(crate) async fn reserve_for_write(
        &self,
        caller: &Caller,
        bytes: usize,
    ) -> Result<Option<QuotaSlots<String>>, Status> {
        if bytes <= SMALL_WRITE_BYTES && self.last_used.was_used_recently(&caller.token_id, self.node.now_ms()) {
            return Ok(None);
        }
        let account = self.account_of(&caller.token_id).await?;
        Ok(Some(self.writes_per_account.take_many(&account, bytes.div_ceil(1 << 10))?))
    }

    /// Returns the id of the account that owns the token.
    pub(crate) async fn account_of(&self, token_id: &[u8]) -> Result<String, Status> {
        let caller = Caller::with_token(token_id.to_vec());
        caller.require_token()?;
        let account = |view: &View<'_>| Ok(view.actor.user_id().to_string());
        // Look up the token in the local state first. If the lookup fails, this node may be behind, so retry with a
        // linearizable read.
        if let Ok(account) = self.query_local(token_id, account).await {
            return Ok(account);
        }
        self.query(&caller, account).await
    }
}

#[cfg(test)]
mod tests {
    use lectern_lms::limits;
    use lectern_proto::v1::{NoteAccessesRequest, NotedAccess};
    use prost::Message as _;

    use super::*;

    /// Nodes send `NoteAccesses` requests without a token.
    #[test]
    fn largest_note_accesses_request_is_within_preauth_limit() {
        let id = || "0".repeat(26);
        let access = NotedAccess { course_id: id(), assignment_id: id(), student_id: id(), reader_id: id() };
        let longest = NoteAccessesRequest { accesses: vec![access; limits::NOTED_ACCESSES] };
        assert!(longest.encoded_len() < PREAUTH_BYTES, "{}", longest.encoded_len());
    }
}
