//! Lectern's client library. It finds the leader, retries failed calls with the same idempotency key, streams events,
//! transfers files, and stores profiles and tokens. It has no user interface.
//!
//! Start with `Client` in `client.rs`. The retry loop is in `call.rs`, and `nodes.rs` chooses the node to call.
//! `submit.rs` submits a student's work, and `outbox` queues the work while the cluster is unreachable.
//!
//! A program loads the server address and account from [`Profiles`], creates one [`Client`], and passes requests to it:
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
//! Errors are returned as [`ClientError`]. Each error has a message, advice for the user ([`ClientError::advice`]) and
//! a process exit code ([`ClientError::exit_code`]).

mod address;
mod attempt;
mod backoff;
mod call;
mod client;
pub mod cluster;
mod connection;
mod diagnosis;
mod dirs;
mod download;
mod encoded;
mod error;
mod export;
mod failure;
mod hedge;
mod issuer;
mod link;
mod local;
mod node;
mod nodes;
mod operator;
mod options;
pub mod outbox;
mod partial_file;
pub mod private_file;
mod profile;
mod reason;
pub mod receipt;
mod release;
mod retry;
mod save;
mod saved_members;
mod secret;
// Only servers are installed, and the apps must build for Windows too.
#[cfg(unix)]
pub mod setup;
mod shared_reads;
mod small_files;
mod small_work;
mod status_probe;
mod submit;
mod subscription;
mod tutor;
mod uplink;
mod upload;
mod watch;

pub use address::{ClusterAddress, DEFAULT_PORT};
pub use client::{Client, new_key};
pub use cluster::is_replicating;
pub use dirs::Dirs;
pub use download::download;
pub use encoded::{AnyResponse, EncodedCall};
pub use error::{BadRow, ClientError, TestObstacle};
pub use issuer::Issuer;
pub use lectern_proto::v1;
pub use lectern_rpc::receipt::to_hex;
pub use lectern_rpc::{Call, Kind};
pub use lectern_tls::{Fingerprint, OwnCertificate, Trust, is_operator_name};
pub use link::Link;
pub use local::{
    Ignored, LocalFile, NEW_VERSIONS_DIR, STARTER_FILE, Skipped, Walk, declare, make_executable, open_regular,
    read_at_most, read_regular, walk_directory, walk_whole_directory,
};
pub use operator::OperatorKey;
pub use options::{ChannelSource, ClientOptions};
pub use profile::{ClusterIds, ClusterTrust, DEFAULT_PROFILE, Identity, Overrides, Profile, Profiles, SavedToken};
pub use reason::Reason;
pub use retry::{CreatedSecret, ListedSecret, RetryJournal, WriteOutcome};
pub use save::{Destination, Saved, save};
pub use secret::Secret;
pub use small_files::SmallFiles;
pub use status_probe::{StatusProbe, StatusSample};
pub use submit::{NewPush, NewSubmission, OnStage, Stage, SubmitOutcome, submit_work, submit_work_once};
pub use tonic::Code;
pub use tutor::{AnswerStream, DraftStream, citation_label, cited_pages, merge_citations};
pub use upload::{OnProgress, Progress, upload, upload_declared, upload_files};
pub use watch::{EventStream, WatchItem};

use std::time::{SystemTime, UNIX_EPOCH};

/// Returns this machine's current time, in Unix milliseconds.
pub fn now_ms() -> i64 {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    i64::try_from(now.as_millis()).unwrap_or(i64::MAX)
}
