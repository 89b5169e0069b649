//! The client library of Lectern. It finds the leader, repeats calls after failures with the same idempotency key,
//! follows changes, transfers files, and keeps profiles and tokens. It has no user interface.
//!
//! A program reads the server and the account from [`Profiles`], creates one [`Client`], and makes calls by request:
//!
//! ```no_run
//! use lectern_client::{Client, Dirs, Overrides, Profiles, v1};
//!
//! # async fn example() -> Result<(), lectern_client::ClientError> {
//! let profiles = Profiles::new(Dirs::from_env()?);
//! let identity = profiles.resolve(&Overrides::default())?;
//! let client = Client::connect(identity.options())?;
//! let course = client.call(v1::GetCourseRequest { course: "cs101".into() }).await?.course;
//!
//! let mut events = client.watch(0, vec!["cs101".into()]);
//! while let Some(item) = events.next().await {
//!     match item? {
//!         lectern_client::WatchItem::Event(event) => drop(event), // ask again for the thing it names
//!         lectern_client::WatchItem::Resync { .. } => break,      // ask again for everything shown
//!     }
//! }
//! # Ok(())
//! # }
//! ```
//!
//! Failures are [`ClientError`]s. They say what happened, what to do ([`ClientError::advice`]), and with which code a
//! program exits ([`ClientError::exit_code`]).

mod address;
mod backoff;
mod call;
mod client;
mod diagnosis;
mod dirs;
mod download;
mod error;
mod export;
mod issuer;
mod link;
mod local;
mod nodes;
mod operator;
mod options;
pub mod outbox;
mod partial_file;
pub mod private_file;
mod profile;
pub mod receipt;
mod retry;
mod save;
mod secret;
mod submit;
mod tutor;
mod upload;
mod watch;

pub use address::{ClusterAddress, DEFAULT_PORT};
pub use client::{Client, new_key};
pub use dirs::Dirs;
pub use download::download;
pub use error::{BadRow, ClientError, TUTOR_AWAY, UNREACHABLE};
pub use issuer::Issuer;
pub use lectern_proto::v1;
pub use lectern_receipt::to_hex;
pub use lectern_rpc::{Call, Kind};
pub use lectern_tls::{Fingerprint, OwnCertificate, Trust, is_operator_name};
pub use link::Link;
pub use local::{
    Ignored, LocalFile, STARTER_FILE, Skipped, Walk, declare, open_regular, read_at_most, read_regular, walk_directory,
    walk_whole_directory,
};
pub use operator::OperatorKey;
pub use options::ClientOptions;
pub use profile::{ClusterIds, DEFAULT_PROFILE, Identity, Known, Overrides, Profile, Profiles, SavedToken};
pub use retry::{Answered, ListedSecret, Made, RetryJournal};
pub use save::{Destination, Saved, save};
pub use secret::Secret;
pub use submit::{HandIn, HandedIn, OnStage, Stage, hand_in, hand_in_once};
pub use tonic::Code;
pub use tutor::{Answering, Drafting, caution, cited_pages, cited_place, cited_places};
pub use upload::{OnProgress, Progress, upload, upload_declared, upload_files};
pub use watch::{EventStream, StatusStream, WatchItem};

use std::time::{SystemTime, UNIX_EPOCH};

/// Reads this machine's clock, in Unix milliseconds.
pub fn now_ms() -> i64 {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    i64::try_from(now.as_millis()).unwrap_or(i64::MAX)
}
