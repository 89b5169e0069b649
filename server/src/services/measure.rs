//! Middleware that records metrics for every call and limits the number of concurrent calls.
//!
//! One address may use at most half of the call slots. A call takes its slot before the request is read, and holds it
//! until the client has read the response.
//!
//! For a stream, the recorded duration ends when the response begins. If the stream has its own concurrency limit, it
//! also releases its call slot when the response begins.

use std::net::IpAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Instant;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tonic::Status;
use tonic::body::Body;
use tonic::codegen::http::{Request, Response};
use tower::{Layer, Service};

use super::errors;
use super::methods::{CountedBody, Method};
use crate::limits::{HeldSlots, KeyedQuota, OpenCall, QuotaSlots, RequestLoad, ResponseBody, network};
use crate::listener::Origin;

/// The maximum total size of unread responses in KiB, not counting small responses. This is enough for eight responses
/// of the maximum size.
const MAX_UNREAD_RESPONSE_KIB: usize = 256 << 10;

/// The slots that a call holds: one in its address's limit, and one in the node's limit.
type CallSlots = (Option<QuotaSlots<IpAddr>>, OwnedSemaphorePermit);

/// Records call metrics, and refuses new calls while `max_calls` calls are in progress. Clones share the same limits.
#[derive(Clone)]
pub struct MeasureLayer(Arc<CallLimits>);

/// The limits on concurrent calls and unread responses.
struct CallLimits {
    calls: Arc<Semaphore>,
    calls_per_address: KeyedQuota<IpAddr>,
    unread_responses: KeyedQuota<IpAddr>,
}

impl MeasureLayer {
    /// Creates a layer that allows `max_calls` concurrent calls.
    pub fn new(max_calls: usize) -> Self {
        Method::register_all();
        Self(Arc::new(CallLimits {
            calls: Arc::new(Semaphore::new(max_calls)),
            calls_per_address: KeyedQuota::new("calls from your address", max_calls.div_ceil(2)),
            unread_responses: KeyedQuota::new("KiB of answers to your address", MAX_UNREAD_RESPONSE_KIB / 2)
                .with_total_limit(MAX_UNREAD_RESPONSE_KIB),
        }))
    }
}

impl CallLimits {
    /// Takes the slots for a new call from `address`. Fails with `BUSY` if a limit is reached.
    fn enter(&self, origin: Option<&Origin>, address: Option<IpAddr>) -> Result<(Option<OpenCall>, CallSlots), Status> {
        let open = origin.map_or(Ok(None), Origin::begin_call).map_err(errors::busy)?;
        let address_slot = address.map(|address| self.calls_per_address.take(&address)).transpose()?;
        let permit = Arc::clone(&self.calls).try_acquire_owned();
        let permit = permit.map_err(|_| errors::busy("this node is busy; try again in a moment"))?;
        Ok((open, (address_slot, permit)))
    }
}

impl<S> Layer<S> for MeasureLayer {
    type Service = Measure<S>;

    fn layer(&self, inner: S) -> Measure<S> {
        Measure { inner, limits: Arc::clone(&self.0) }
    }
}

/// The service created by [`MeasureLayer`].
#[derive(Clone)]
pub struct Measure<S> {
    inner: S,
    limits: Arc<CallLimits>,
}

impl<S> Service<Request<Body>> for Measure<S>
where
    S: Service<Request<Body>, Response = Response<Body>> + 'static,
    S::Future: Send,
    S::Error: Send,
{
    type Response = Response<Body>;
    type Error = S::Error;
    type Future = Pin<Box<dyn Future<Output = Result<Response<Body>, S::Error>> + Send>>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), S::Error>> {
        self.inner.poll_ready(context)
    }

    fn call(&mut self, mut request: Request<Body>) -> Self::Future {
        let (started, method) = (Instant::now(), Method::of(request.uri().path()));
        let origin = request.extensions().get::<Origin>();
        let address = origin.and_then(|origin| origin.address).map(|from| network(from.ip()));
        let entered = self.limits.enter(origin, address);
        let response_quota = address.map(|address| (self.limits.unread_responses.clone(), address));
        let load = RequestLoad::default();
        request.extensions_mut().insert(load.clone());
        let admitted = entered.map(|held| (self.inner.call(request), held));
        Box::pin(async move {
            let (mut response, open, slots) = match admitted {
                Ok((pending_response, (open, slots))) => (pending_response.await?, open, Some(slots)),
                Err(refused) => (refused.into_http(), None, None),
            };
            drop(load);
            method.record_duration(started.elapsed());
            let stream_slots = response.extensions_mut().remove::<HeldSlots>();
            let (slots, response_quota) = if stream_slots.is_some() { (None, None) } else { (slots, response_quota) };
            let (head, body) = response.into_parts();
            let body = ResponseBody::new(body, open, (slots, stream_slots), response_quota);
            let body = Body::new(CountedBody::new(body, method, &head.headers));
            Ok(Response::from_parts(head, body))
        })
    }
}

#[cfg(test)]
mod tests {
    use tonic::Code;

    use super::*;

    #[tokio::test]
    async fn refuses_calls_over_limit() {
        let inner = tower::service_fn(|_: Request<Body>| {
            std::future::ready(Ok::<_, std::convert::Infallible>(Response::new(Body::empty())))
        });
        for (max_calls, code) in [(1, Code::Ok), (0, Code::ResourceExhausted)] {
            let mut service = MeasureLayer::new(max_calls).layer(inner);
            let response = service.call(Request::new(Body::empty())).await.unwrap();
            let status = Status::from_header_map(response.headers());
            assert_eq!(status.map_or(Code::Ok, |status| status.code()), code);
        }
    }

    #[tokio::test]
    async fn call_slot_is_released_if_stream_has_its_own_limit() {
        for (has_own_slots, expected) in [(false, Code::ResourceExhausted), (true, Code::Ok)] {
            let inner = tower::service_fn(move |_: Request<Body>| {
                let mut response = Response::new(Body::new("an answer".to_owned()));
                if has_own_slots {
                    response.extensions_mut().insert(HeldSlots::new(()));
                }
                std::future::ready(Ok::<_, std::convert::Infallible>(response))
            });
            let mut service = MeasureLayer::new(1).layer(inner);
            let _unread = service.call(Request::new(Body::empty())).await.unwrap();
            let next = service.call(Request::new(Body::empty())).await.unwrap();
            assert_eq!(Status::from_header_map(next.headers()).map_or(Code::Ok, |status| status.code()), expected);
        }
    }

    #[tokio::test]
    async fn one_address_cannot_take_all_slots() {
        let inner = tower::service_fn(|_: Request<Body>| {
            std::future::ready(Ok::<_, std::convert::Infallible>(Response::new(Body::empty())))
        });
        let mut service = MeasureLayer::new(4).layer(inner);
        let mut call = |address: &str| {
            let mut request = Request::new(Body::empty());
            request.extensions_mut().insert(Origin::from(Some(address.parse().unwrap()), None));
            service.call(request)
        };
        let unfinished = [call("10.0.0.1:1"), call("10.0.0.1:2")];
        let refused = call("10.0.0.1:3").await.unwrap();
        assert_eq!(Status::from_header_map(refused.headers()).unwrap().code(), Code::ResourceExhausted);
        assert!(Status::from_header_map(call("10.0.0.2:1").await.unwrap().headers()).is_none());
        drop(unfinished);
        assert!(Status::from_header_map(call("10.0.0.1:3").await.unwrap().headers()).is_none());
    }
}
