//! Limits how many bytes a caller can send to the peer port before it has authenticated as a node.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll};

use tonic::body::Body;
use tonic::codegen::http::Request;
use tonic::{Code, Status};

use crate::limits::{PreauthBody, UnknownCaller};

/// The number of bytes that a caller may send before authenticating. An introduction, a proof and a snapshot's start
/// frame need far fewer bytes.
const MAX_UNAUTHENTICATED_BYTES: usize = 64 << 10;

/// Whether the caller has authenticated as a node. Stored in each request's extensions.
#[derive(Clone, Debug, Default)]
pub(super) struct AuthFlag(Arc<AtomicBool>);

impl AuthFlag {
    /// Returns the request's flag, or an unset flag if the request has none.
    pub(super) fn of<Q>(request: &tonic::Request<Q>) -> Self {
        request.extensions().get::<Self>().cloned().unwrap_or_default()
    }

    /// Marks the caller as authenticated, which lifts the size limit.
    pub(super) fn set(&self) {
        self.0.store(true, Ordering::Release);
    }

    fn is_set(&self) -> bool {
        self.0.load(Ordering::Acquire)
    }
}

impl UnknownCaller for AuthFlag {
    fn poll_authenticated(&mut self, _: usize, _: &mut Context<'_>) -> Poll<Result<(), Status>> {
        let message = "so much is said by nodes only, and the caller has not proven that it is one";
        Poll::Ready(if self.is_set() { Ok(()) } else { Err(Status::new(Code::ResourceExhausted, message)) })
    }
}

/// Limits the size of the request body until the caller has authenticated.
pub(super) fn limit_body(mut request: Request<Body>) -> Request<Body> {
    let authenticated = AuthFlag::default();
    request.extensions_mut().insert(authenticated.clone());
    request.map(|body| Body::new(PreauthBody::new(body, authenticated, MAX_UNAUTHENTICATED_BYTES)))
}

#[cfg(test)]
mod tests {
    use std::pin::Pin;

    use bytes::Bytes;
    use http_body::{Body as _, Frame};

    use super::*;

    /// A request body of the given size in KiB, delivered in 1 KiB frames.
    struct TestBody(usize);

    impl http_body::Body for TestBody {
        type Data = Bytes;
        type Error = Status;

        fn poll_frame(mut self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
            if self.0 == 0 {
                return Poll::Ready(None);
            }
            self.0 -= 1;
            Poll::Ready(Some(Ok(Frame::data(Bytes::from_static(&[0; 1 << 10])))))
        }
    }

    /// Reads a body of `size_kib` KiB, authenticating the caller after `auth_after_kib` KiB. Returns the number of KiB
    /// read.
    async fn read_body(size_kib: usize, auth_after_kib: usize) -> Result<usize, Code> {
        let request = limit_body(Request::new(Body::new(TestBody(size_kib))));
        let authenticated = request.extensions().get::<AuthFlag>().cloned().expect("the request has an AuthFlag");
        let (mut body, mut read_kib) = (request.into_body(), 0);
        while let Some(frame) = std::future::poll_fn(|cx| Pin::new(&mut body).poll_frame(cx)).await {
            frame.map_err(|status| status.code())?;
            read_kib += 1;
            if read_kib == auth_after_kib {
                authenticated.set();
            }
        }
        Ok(read_kib)
    }

    #[tokio::test]
    async fn limits_body_size_until_authenticated() {
        assert_eq!(read_body(64, usize::MAX).await, Ok(64));
        assert_eq!(read_body(65, usize::MAX).await, Err(Code::ResourceExhausted));
        assert_eq!(read_body(10_000, 2).await, Ok(10_000));
    }
}
