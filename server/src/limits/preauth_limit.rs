//! Limits how much of a request is read before the caller is authenticated.
//!
//! Messages can be large, and tonic buffers a whole message before passing it to the handler. Without this limit, an
//! unauthenticated client could make the node buffer a full-size request per call.

use std::pin::Pin;
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use http_body::{Frame, SizeHint};
use tonic::Status;
use tonic::body::Body;

/// A caller that has not been authenticated yet.
pub(crate) trait UnknownCaller: Unpin {
    /// Polls whether the caller is authenticated and may keep sending after `bytes_read` bytes. Once the request
    /// exceeds the limit for unauthenticated callers, this method is called before each frame. It is not called again
    /// after it returns an error.
    fn poll_authenticated(&mut self, bytes_read: usize, context: &mut Context<'_>) -> Poll<Result<(), Status>>;
}

/// A request body that is only read beyond `max_bytes` if the caller authenticates.
pub(crate) struct PreauthBody<C> {
    body: Body,
    caller: C,
    /// The number of bytes that an unauthenticated caller may send.
    max_bytes: usize,
    bytes_read: usize,
}

impl<C: UnknownCaller> PreauthBody<C> {
    pub(crate) fn new(body: Body, caller: C, max_bytes: usize) -> Self {
        Self { body, caller, max_bytes, bytes_read: 0 }
    }
}

impl<C: UnknownCaller> http_body::Body for PreauthBody<C> {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        let this = self.get_mut();
        if this.bytes_read > this.max_bytes
            && let Err(refusal) = ready!(this.caller.poll_authenticated(this.bytes_read, context))
        {
            (this.body, this.bytes_read) = (Body::empty(), 0);
            return Poll::Ready(Some(Err(refusal)));
        }
        let frame = ready!(Pin::new(&mut this.body).poll_frame(context));
        if let Some(Ok(frame)) = &frame {
            this.bytes_read += frame.data_ref().map_or(0, Bytes::len);
        }
        Poll::Ready(frame)
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}
