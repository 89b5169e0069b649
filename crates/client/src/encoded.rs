//! Calls without their message types, so that the code for sending and retrying is compiled once for all methods.

use std::any::Any;

use bytes::Bytes;
use lectern_proto::v1;
use lectern_rpc::{Call, Method};
use prost::{DecodeError, Message as _};

/// An encoded request to a unary method.
#[derive(Clone)]
pub struct EncodedCall {
    /// The method to call.
    pub method: Method,
    /// The encoded request.
    pub request: Bytes,
    /// True if repeating the call with a new idempotency key can add something twice.
    pub(crate) is_additive: bool,
    pub(crate) decode: fn(Bytes) -> Result<AnyResponse, DecodeError>,
}

/// The decoded response to an [`EncodedCall`].
pub struct AnyResponse(Box<dyn Any + Send>);

impl EncodedCall {
    /// Encodes a request.
    pub fn new<Q: Call>(request: &Q) -> Self {
        Self {
            method: Q::METHOD,
            request: lectern_rpc::encode(request),
            is_additive: Q::IS_ADDITIVE && !only_replaces(request),
            decode: |encoded| Ok(AnyResponse(Box::new(Q::Response::decode(encoded)?))),
        }
    }
}

impl AnyResponse {
    /// Returns the message. Panics unless `Q` is the type of the request that was sent.
    pub fn into_message<Q: Call>(self) -> Q::Response {
        let Ok(message) = self.0.downcast() else { panic!("the response belongs to another method") };
        *message
    }
}

/// Returns true if this request to an additive method adds nothing, because it edits a comment or withdraws a request.
fn only_replaces(request: &dyn Any) -> bool {
    request.downcast_ref::<v1::SaveCommentRequest>().is_some_and(|it| !it.comment_id.is_empty())
        || request.downcast_ref::<v1::CommentOnLineRequest>().is_some_and(|it| !it.comment_id.is_empty())
        || request.downcast_ref::<v1::RequestTimeRequest>().is_some_and(|it| it.seconds == 0)
}
