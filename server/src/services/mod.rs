//! The public gRPC services of one node.
//!
//! ```text
//! connection ─► measure (metrics, limits) ─► dispatch.rs finds the method's handler on [`Api`]
//!                                             │ write: write.rs        on the leader; followers use forward.rs, once
//!                                             │ read: read.rs          linearizable, on any node
//!                                             │ streams: stream.rs     download, export, watch, status
//!                                             ▼
//!                                          Node
//! ```
//!
//! The files in this folder are that path, which every call takes. The methods with more to do than to propose or query
//! are in `course/`, `cluster/` and `sign_in/`.
//!
//! Invariants:
//! * Every unary write goes through `write.rs`, so all writes handle idempotency keys, forwarding and refusals alike.
//! * Secrets never leave this module. The Raft log only gets hashes, and `tracing` gets neither requests nor metadata.
//! * This module never checks permissions. The domain checks them, either during apply or on the snapshot that a read
//!   uses.
//! * Every queue is bounded. A call that doesn't fit is refused immediately with `BUSY`.
//! * A call holds its slots in these limits until the client has read the response. See `limits/response_body.rs`.

mod check;
mod client_address;
mod cluster;
mod course;
mod dispatch;
pub(crate) mod errors;
mod forward;
mod hold;
mod measure;
pub(crate) mod metadata;
mod methods;
mod old_programs;
mod priority;
mod read;
mod reflection;
mod routes;
mod serve;
mod sign_in;
mod stream;
mod write;

use std::net::IpAddr;
use std::ops::Deref;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use crate::identity::Providers;
use crate::search_index::SearchIndex;
use lectern_rpc::proof::Prover;
use tokio::sync::watch::Receiver;

use crate::limits::{Admission, AutosaveRate, ConcurrencyLimit, ConnectionCapacity, KeyedQuota, SignInQueue};
use crate::node::Node;
use client_address::ForwardingKey;
use course::accesses::Accesses;
use course::pages::Pages;
use course::watch;
pub(crate) use errors::reasons;
use forward::Forwarder;
use hold::HeldCalls;
pub use serve::{ServeError, ServeOptions, serve};
use sign_in::delegation_tokens::DelegationTokens;
use sign_in::directory::ThrottledDirectory;
use sign_in::login_throttle::LoginThrottle;
use sign_in::passwords::Passwords;
pub use sign_in::secrets;
use sign_in::single_sign_on::SingleSignOn;
use sign_in::token_last_used::TokensLastUsed;
use sign_in::{delegation_tokens, passwords};

/// The maximum number of chunks proposed concurrently (2 MiB), so that small commands don't queue behind files.
const MAX_CONCURRENT_CHUNKS: usize = 8;
const MAX_CHUNKS_QUEUED: usize = 256;
/// The maximum KiB of in-flight writes per account. This is enough for two writes of the maximum size, or about 30
/// chunks.
const MAX_WRITE_KIB_PER_ACCOUNT: usize = 8 << 10;
/// The per-account limit on the total size of large in-flight requests, in KiB. Includes requests still being read.
const MAX_REQUEST_KIB_PER_ACCOUNT: usize = MAX_WRITE_KIB_PER_ACCOUNT;
/// The maximum KiB of large requests being read or handled across all accounts.
const MAX_REQUEST_KIB_TOTAL: usize = 256 << 10;
/// The maximum number of concurrent searches, so that a slow disk under the search index doesn't block other calls.
const MAX_CONCURRENT_SEARCHES: usize = 16;
const MAX_SEARCHES_QUEUED: usize = 256;
/// The maximum number of concurrent downloads and exports.
const MAX_CONCURRENT_DOWNLOADS: usize = 64;
const MAX_DOWNLOADS_QUEUED: usize = 1_024;
/// The maximum number of running and queued downloads per account.
const MAX_DOWNLOADS_PER_ACCOUNT: usize = 8;
/// The maximum number of pending password checks per address, and of pending code checks. This is half of the queue
/// for an identity provider, so that other addresses can still sign in.
const MAX_GUESSES_PER_ADDRESS: usize = passwords::MAX_QUEUED / 2;
const MAX_WATCHERS_PER_ACCOUNT: usize = 32;

/// The maximum number of watchers of the cluster status. These watchers don't have to sign in, so a separate limit
/// keeps them from crowding out signed-in watchers.
const MAX_STATUS_WATCHERS: usize = 64;

/// Implements all public gRPC services. Clones share the same state.
#[derive(Clone)]
pub(crate) struct Api(Arc<Inner>);

pub(crate) struct Inner {
    pub(crate) node: Node,
    admission: Admission,
    autosaves: AutosaveRate,
    forwarder: Forwarder,
    held_calls: HeldCalls,
    forwarding_key: ForwardingKey,
    operators: Prover,
    pub(crate) delegation_tokens: DelegationTokens,
    /// The institution's LDAP directory, if it is used for sign-in.
    directory: Option<ThrottledDirectory>,
    single_sign_on: Option<SingleSignOn>,
    passwords: Passwords,
    login_throttle: Mutex<LoginThrottle>,
    sign_in_queue: SignInQueue,
    sign_ins_per_address: KeyedQuota<IpAddr>,
    /// Apart from sign-ins, so that latecomers don't keep the rest of the hall from starting an exam.
    codes_per_address: KeyedQuota<IpAddr>,
    pub(crate) last_used: TokensLastUsed,
    accesses: Accesses,
    pages: Pages,
    finder: Option<Arc<SearchIndex>>,
    pub(crate) requests_per_account: KeyedQuota<String>,
    pub(crate) writes_per_account: KeyedQuota<String>,
    chunks: ConcurrencyLimit,
    searches: ConcurrencyLimit,
    downloads: ConcurrencyLimit,
    downloads_per_account: KeyedQuota<String>,
    watchers: ConcurrencyLimit,
    watchers_per_account: KeyedQuota<String>,
    watchers_per_address: KeyedQuota<IpAddr>,
    majority: watch::QuorumCheck,
    status_watchers: ConcurrencyLimit,
    stopping: Receiver<bool>,
}

impl Deref for Api {
    type Target = Inner;

    fn deref(&self) -> &Inner {
        &self.0
    }
}

impl Api {
    fn new(
        node: Node,
        extracts: PathBuf,
        connections: ConnectionCapacity,
        finder: Option<Arc<SearchIndex>>,
        providers: Providers,
        stopping: Receiver<bool>,
    ) -> Result<Self, ServeError> {
        let forwarding_key = ForwardingKey::new(node.keys().forwarding_key());
        // Queue only as many chunks as the node accepts in one second. A client that has to wait for two seconds
        // assumes that the leader has failed.
        let chunks_queued = MAX_CHUNKS_QUEUED.min(node.chunks_per_second());
        Ok(Self(Arc::new(Inner {
            admission: Admission::default(),
            autosaves: AutosaveRate::default(),
            held_calls: HeldCalls::default(),
            forwarding_key,
            operators: node.keys().operator_prover(),
            delegation_tokens: DelegationTokens::new(node.keys().derive(delegation_tokens::CONTEXT)),
            single_sign_on: providers.open_id.map(|provider| SingleSignOn::new(provider, node.keys())),
            forwarder: Forwarder::new(node.tls().cloned()),
            node,
            directory: providers.directory.map(ThrottledDirectory::new),
            passwords: Passwords::default(),
            login_throttle: Mutex::default(),
            sign_in_queue: SignInQueue::default(),
            sign_ins_per_address: KeyedQuota::new("sign-ins from your address", MAX_GUESSES_PER_ADDRESS),
            codes_per_address: KeyedQuota::new("codes from your address", MAX_GUESSES_PER_ADDRESS),
            last_used: TokensLastUsed::default(),
            accesses: Accesses::default(),
            pages: Pages::new(extracts)?,
            finder,
            requests_per_account: KeyedQuota::new("KiB of your requests", MAX_REQUEST_KIB_PER_ACCOUNT)
                .with_total_limit(MAX_REQUEST_KIB_TOTAL),
            writes_per_account: KeyedQuota::new("KiB of your changes", MAX_WRITE_KIB_PER_ACCOUNT),
            chunks: ConcurrencyLimit::new("uploads", MAX_CONCURRENT_CHUNKS, chunks_queued),
            searches: ConcurrencyLimit::new("searches", MAX_CONCURRENT_SEARCHES, MAX_SEARCHES_QUEUED),
            downloads: ConcurrencyLimit::new("downloads", MAX_CONCURRENT_DOWNLOADS, MAX_DOWNLOADS_QUEUED),
            downloads_per_account: KeyedQuota::new("of your downloads", MAX_DOWNLOADS_PER_ACCOUNT),
            watchers: ConcurrencyLimit::new("watchers", max_watch_connections(connections.total), 0),
            watchers_per_account: KeyedQuota::new("of your watchers", MAX_WATCHERS_PER_ACCOUNT),
            watchers_per_address: KeyedQuota::new(
                "watchers from your address",
                max_watch_connections(connections.per_address),
            ),
            majority: watch::QuorumCheck::default(),
            status_watchers: ConcurrencyLimit::new("watchers of the cluster", MAX_STATUS_WATCHERS, 0),
            stopping,
        })))
    }

    /// Returns a receiver that becomes true when the node shuts down. Streams watch it to know when to end.
    fn stopping(&self) -> Receiver<bool> {
        self.stopping.clone()
    }
}

/// Returns how many of the given connections may be used for watches. Further watchers are refused, not queued.
///
/// A watch lasts as long as the client program runs, and a watch's connection is never evicted. So a quarter of the
/// connections are reserved for ordinary and forwarded calls.
fn max_watch_connections(connections: usize) -> usize {
    connections - connections / 4
}
