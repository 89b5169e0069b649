//! The gRPC clients and servers for the messages in `lectern-proto`.
//!
//! The generated stubs are in `v1` (the public API) and `internal::v1` (node to node). Start with `methods`, which
//! lists every public unary method and how it may be retried. `proof` authenticates the metadata that nodes and
//! operators send, and `gate` handles the credentials of ssh gates. `RequestCodec` and `BytesCodec` are custom tonic
//! codecs.

/// Clients and servers of the public services.
#[allow(missing_docs, clippy::all, clippy::pedantic)]
pub mod v1 {
    include!(concat!(env!("OUT_DIR"), "/clients/lectern.v1.rs"));
    include!(concat!(env!("OUT_DIR"), "/servers/lectern.v1.rs"));
}

/// Clients and servers of the node-to-node services.
#[allow(missing_docs, clippy::all, clippy::pedantic)]
pub mod internal {
    /// Version 1.
    pub mod v1 {
        include!(concat!(env!("OUT_DIR"), "/clients/lectern.internal.v1.rs"));
        include!(concat!(env!("OUT_DIR"), "/servers/lectern.internal.v1.rs"));
    }
}

mod codec;
pub mod gate;
pub mod methods;
pub mod proof;
pub mod receipt;
mod requests;

pub use codec::{BytesCodec, encode};
pub use methods::{Call, Kind, Method};
pub use requests::{RequestCodec, decode_request};

/// A key in the `ErrorInfo` of a `BUSY` status. It says that the node shed the call, and that `RetryInfo` has its turn.
pub const SHED_KEY: &str = "shed";
