//! Holds a call's resources until its response has been sent.
//!
//! HTTP/2 buffers unread response data for as long as the connection lasts. A call therefore releases its slots only
//! after the last frame of its response has been written to the connection.

use std::any::Any;
use std::net::IpAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use http_body::{Frame, SizeHint};
use tonic::Status;
use tonic::body::Body;

use super::connection_limit::{Delivery, OpenCall};
use super::{KeyedQuota, QuotaExceeded, QuotaSlots};

/// Frames of up to this many bytes are exempt from the quota. Even with the maximum number of concurrent calls, such
/// frames use at most 64 MiB in total.
const SMALL_FRAME_BYTES: usize = 16 << 10;

/// Slots that are released once the client has read the response. A streaming call stores its slots in the response's
/// extensions.
#[derive(Clone)]
pub(crate) struct HeldSlots {
    _slots: Arc<dyn Any + Send + Sync>,
}

impl HeldSlots {
    pub(crate) fn new(slots: impl Send + Sync + 'static) -> Self {
        Self { _slots: Arc::new(slots) }
    }
}

/// A call's resources, held until the client has read the response.
struct Held<P: ?Sized = dyn Any + Send + Sync> {
    /// Keeps the connection from counting as idle.
    open: Option<OpenCall>,
    _slots: P,
}

/// The quota for buffered response data in KiB, and the client address to charge.
pub(crate) type ResponseQuota = (KeyedQuota<IpAddr>, IpAddr);

/// A response body that holds the call's resources until every frame has been sent.
pub(crate) struct ResponseBody {
    body: Body,
    held: Arc<Held>,
    /// The quota that buffered frames are charged to. `None` for a streaming call, whose buffered bytes are already
    /// limited by the slots that it holds.
    quota: Option<ResponseQuota>,
}

impl ResponseBody {
    pub(crate) fn new(
        body: Body,
        open: Option<OpenCall>,
        slots: impl Send + Sync + 'static,
        quota: Option<ResponseQuota>,
    ) -> Self {
        let held = Held { open, _slots: slots };
        Self { body, held: Arc::new(held), quota }
    }

    /// Charges a data frame to the quota, and attaches the call's resources to the frame. If the quota is exceeded,
    /// ends the response with error trailers instead.
    fn track_frame(&mut self, frame: Frame<Bytes>) -> Frame<Bytes> {
        let bytes = match frame.into_data() {
            Ok(bytes) => bytes,
            Err(trailers) => return trailers,
        };
        match self.reserve(&bytes) {
            Ok(reservation) => {
                let delivery = self.held.open.as_ref().map(OpenCall::deliver);
                let piece = TrackedBytes {
                    bytes,
                    _reservation: reservation,
                    _delivery: delivery,
                    _held: Arc::clone(&self.held),
                };
                Frame::data(Bytes::from_owner(piece))
            }
            Err(error) => {
                self.body = Body::empty();
                Frame::trailers(Status::from(error).into_http::<Body>().into_parts().0.headers)
            }
        }
    }

    fn reserve(&self, bytes: &Bytes) -> Result<Option<QuotaSlots<IpAddr>>, QuotaExceeded> {
        let counted = self.quota.as_ref().filter(|_| bytes.len() > SMALL_FRAME_BYTES);
        counted.map(|(quota, address)| quota.take_many(address, bytes.len().div_ceil(1 << 10))).transpose()
    }
}

impl http_body::Body for ResponseBody {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        let this = self.get_mut();
        let frame = ready!(Pin::new(&mut this.body).poll_frame(context));
        Poll::Ready(frame.map(|frame| frame.map(|frame| this.track_frame(frame))))
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

/// The data of a response frame. The data is dropped once it has been written, or when the response's stream ends.
struct TrackedBytes {
    bytes: Bytes,
    _reservation: Option<QuotaSlots<IpAddr>>,
    _delivery: Option<Delivery>,
    _held: Arc<Held>,
}

impl AsRef<[u8]> for TrackedBytes {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

#[cfg(test)]
mod tests {
    use std::future::poll_fn;

    use http_body::Body as _;

    use super::*;

    /// A response body with a single frame of the given size.
    struct SingleFrameBody(Option<usize>);

    impl http_body::Body for SingleFrameBody {
        type Data = Bytes;
        type Error = Status;

        fn poll_frame(mut self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
            Poll::Ready(self.0.take().map(|bytes| Ok(Frame::data(vec![7_u8; bytes].into()))))
        }
    }

    /// Builds a single-frame response that holds `slots`, and returns the frame. Drops the body, as HTTP/2 does once it
    /// has buffered every frame.
    async fn response_frame(bytes: usize, slots: &Arc<()>, quota: &ResponseQuota) -> Frame<Bytes> {
        let mut answer =
            ResponseBody::new(Body::new(SingleFrameBody(Some(bytes))), None, Arc::clone(slots), Some(quota.clone()));
        poll_fn(|context| Pin::new(&mut answer).poll_frame(context)).await.unwrap().unwrap()
    }

    fn quota(kib: usize) -> ResponseQuota {
        (KeyedQuota::new("KiB of answers to your address", kib), IpAddr::from([10, 0, 0, 1]))
    }

    #[tokio::test]
    async fn slots_are_held_until_response_is_sent() {
        let (slots, room) = (Arc::new(()), quota(64));
        let data = response_frame(5, &slots, &room).await.into_data().unwrap();
        assert_eq!((&*data, Arc::strong_count(&slots)), (&[7; 5][..], 2));
        drop(data);
        assert_eq!(Arc::strong_count(&slots), 1);
    }

    #[tokio::test]
    async fn full_quota_rejects_only_large_responses() {
        let (slots, room) = (Arc::new(()), quota(64));
        let waiting = response_frame(40 << 10, &slots, &room).await;
        let trailers = response_frame(40 << 10, &slots, &room).await.into_trailers().unwrap();
        let refused = Status::from_header_map(&trailers).unwrap();
        assert_eq!(refused.code(), tonic::Code::ResourceExhausted);
        assert!(refused.message().contains("KiB of answers"), "{refused}");
        assert!(response_frame(SMALL_FRAME_BYTES, &slots, &room).await.is_data());
        drop(waiting);
        assert!(response_frame(40 << 10, &slots, &room).await.is_data());
    }
}
