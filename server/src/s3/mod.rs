//! A small blocking client for S3-compatible storage, for backups. Start with [`Bucket`].
//!
//! It follows the Amazon S3 API Reference for `GetObject`, `HeadObject`, `PutObject`, `DeleteObject`,
//! `ListObjectsV2` and `GetBucketLifecycleConfiguration`. It relies on two of S3's guarantees: an upload never leaves a
//! partial object, and a listing shows every finished upload.
//!
//! Invariants:
//! * Requests only go to the configured endpoint. No redirect is followed, and no metadata service is asked for keys.
//! * A signed URL grants access, so it never appears in an error.
//! * While a bucket has an exclusive lock, no attempt to change an object starts unless that lock still holds.

mod bucket;
mod error;
mod http;
mod lock;
pub mod response;
mod retry;
mod settings;
#[cfg(test)]
mod tests;
mod xml;

pub use bucket::{Bucket, Object};
pub use error::Error;
pub use lock::{Lock, LockMode};
pub use retry::MAX_OUTAGE;
pub use settings::{Address, CREDENTIAL_VARIABLES, ENDPOINT_VARIABLES};
