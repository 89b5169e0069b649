//! The public gRPC services of one node.
//!
//! ```text
//! connection ─► measure (metrics, room) ─► one service trait for each proto service, all on [`Api`]
//!                                             │ write: write.rs        here when this node leads, else forward.rs, once
//!                                             │ read: read.rs          linearizable, on any node
//!                                             │ streams: stream.rs     download, export, watch, status
//!                                             ▼
//!                                          Node
//! ```
//!
//! Invariants:
//! * Every unary write takes the path of `write.rs`, so keys, forwarding and refusals are the same for all of them.
//! * No secret goes further than this module: the log sees hashes, and `tracing` sees neither requests nor metadata.
//! * Permission is judged by the domain, on the snapshot an answer comes from or in apply; never here.
//! * Whatever waits is bounded, and what does not fit is refused at once with BUSY.
//! * A call keeps its places until its answer has been taken: see `limits/response_body.rs`.

mod accesses;
mod accounts;
mod audit;
mod auth;
mod authenticator;
mod bulk;
mod check;
mod checks;
mod claims;
mod client_address;
mod cluster;
mod courses;
mod delegation_tokens;
mod directory;
mod directory_guesses;
pub(crate) mod errors;
mod files;
mod forward;
mod generated;
mod grades;
mod health;
mod links;
mod login_throttle;
mod materials;
mod measure;
mod membership;
pub(crate) mod metadata;
mod methods;
mod operator;
mod pages;
mod passwords;
mod quizzes;
mod reachability;
mod read;
mod receipts;
mod reflection;
mod routes;
mod search;
pub mod secrets;
mod serve;
mod single_sign_on;
mod ssh;
mod stream;
mod teams;
mod threads;
mod time;
mod token_last_used;
mod tutors;
mod watch;
mod write;

use std::net::IpAddr;
use std::ops::Deref;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use lectern_identity::Providers;
use lectern_proto::MAX_REQUEST_BYTES;
use lectern_rpc::proof::Prover;
use lectern_search_index::Finder;
use tokio::sync::watch::Receiver;

use crate::limits::{ConcurrencyLimit, KeyedQuota, Room};
use crate::node::Node;
use accesses::Accesses;
use authenticator::{Authenticator, ByPassword};
use client_address::ForwardingKey;
use delegation_tokens::DelegationTokens;
use directory::AskedDirectory;
pub(crate) use errors::reasons;
use forward::Forwarder;
use generated::service;
use login_throttle::LoginThrottle;
use pages::Pages;
use passwords::Passwords;
pub use serve::{ServeError, ServeOptions, serve};
use single_sign_on::SingleSignOn;
use token_last_used::TokensLastUsed;

/// Chunks proposed at once: 2 MiB, so that small commands are not queued behind files.
const CHUNKS_AT_ONCE: usize = 8;
const MAX_CHUNKS_QUEUED: usize = 256;
/// KiB of changes of one account that are under way: two of the largest, or some thirty chunks.
const CHANGES_PER_ACCOUNT: usize = 8 << 10;
/// KiB of large requests that are read or answered: those of one account, and of all.
const REQUESTS_PER_ACCOUNT: usize = CHANGES_PER_ACCOUNT;
const REQUESTS: usize = 256 << 10;
/// Searches at once: a slow disk under the index holds up nothing else.
const SEARCHES_AT_ONCE: usize = 16;
const SEARCHES_QUEUED: usize = 256;
/// Downloads and exports at once.
const DOWNLOADS_AT_ONCE: usize = 64;
const DOWNLOADS_QUEUED: usize = 1_024;
/// Of one account: under way, and in the queue.
const DOWNLOADS_PER_ACCOUNT: usize = 8;
/// Passwords and codes of one address that wait for their judgement: half of the queue, so that others sign in, too.
const GUESSES_PER_ADDRESS: usize = passwords::QUEUE / 2;
/// Watchers; they do not queue. See [`that_may_watch`].
const WATCHERS: usize = 4_096;
/// Of one account.
const WATCHERS_PER_ACCOUNT: usize = 32;

/// Watchers of the cluster's own state, who need no sign-in: apart, so that they take nobody's place.
const ONLOOKERS: usize = 64;

/// The base that all services share. Clones refer to the same one.
#[derive(Clone)]
pub(crate) struct Api(Arc<Inner>);

/// The inside of a [`Api`].
pub(crate) struct Inner {
    pub(crate) node: Node,
    forwarder: Forwarder,
    forwarding_key: ForwardingKey,
    operators: Prover,
    pub(crate) delegation_tokens: DelegationTokens,
    authenticator: Box<dyn Authenticator>,
    /// The institution's own accounts, where people sign in with them.
    directory: Option<AskedDirectory>,
    single_sign_on: Option<SingleSignOn>,
    passwords: Passwords,
    login_throttle: Mutex<LoginThrottle>,
    /// Guesses that wait for their judgement, by the guesser's address.
    own_guesses: KeyedQuota<IpAddr>,
    pub(crate) last_used: TokensLastUsed,
    accesses: Accesses,
    pages: Pages,
    /// The index for searches, where this node keeps one.
    finder: Option<Arc<Finder>>,
    pub(crate) own_requests: KeyedQuota<String>,
    pub(crate) own_changes: KeyedQuota<String>,
    chunks: ConcurrencyLimit,
    searches: ConcurrencyLimit,
    downloads: ConcurrencyLimit,
    own_downloads: KeyedQuota<String>,
    watchers: ConcurrencyLimit,
    own_watchers: KeyedQuota<String>,
    /// By their address.
    near_watchers: KeyedQuota<IpAddr>,
    majority: watch::Majority,
    onlookers: ConcurrencyLimit,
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
        connections: Room,
        finder: Option<Arc<Finder>>,
        providers: Providers,
        stopping: Receiver<bool>,
    ) -> Result<Self, ServeError> {
        let passwords = Passwords::new()?;
        let authenticator = Box::new(ByPassword { node: node.clone(), passwords: passwords.clone() });
        let forwarding_key = ForwardingKey::new(node.keys().forwarding_key());
        // A second of chunks at most: a client that waits for two assumes that the leader has failed.
        let chunks_queued = MAX_CHUNKS_QUEUED.min(node.chunks_per_second());
        Ok(Self(Arc::new(Inner {
            forwarding_key,
            operators: node.keys().operators(),
            delegation_tokens: DelegationTokens::new(node.keys().derive(delegation_tokens::CONTEXT)),
            single_sign_on: providers.open_id.map(|provider| SingleSignOn::new(provider, node.keys())),
            forwarder: Forwarder::new(node.tls().cloned()),
            node,
            authenticator,
            directory: providers.directory.map(AskedDirectory::new),
            passwords,
            login_throttle: Mutex::default(),
            own_guesses: KeyedQuota::new("sign-ins and codes from your address", GUESSES_PER_ADDRESS),
            last_used: TokensLastUsed::default(),
            accesses: Accesses::default(),
            pages: Pages::new(extracts)?,
            finder,
            own_requests: KeyedQuota::new("KiB of your requests", REQUESTS_PER_ACCOUNT).within(REQUESTS),
            own_changes: KeyedQuota::new("KiB of your changes", CHANGES_PER_ACCOUNT),
            chunks: ConcurrencyLimit::new("uploads", CHUNKS_AT_ONCE, chunks_queued),
            searches: ConcurrencyLimit::new("searches", SEARCHES_AT_ONCE, SEARCHES_QUEUED),
            downloads: ConcurrencyLimit::new("downloads", DOWNLOADS_AT_ONCE, DOWNLOADS_QUEUED),
            own_downloads: KeyedQuota::new("of your downloads", DOWNLOADS_PER_ACCOUNT),
            watchers: ConcurrencyLimit::new("watchers", WATCHERS.min(that_may_watch(connections.total)), 0),
            own_watchers: KeyedQuota::new("of your watchers", WATCHERS_PER_ACCOUNT),
            near_watchers: KeyedQuota::new("watchers from your address", that_may_watch(connections.per_address)),
            majority: watch::Majority::default(),
            onlookers: ConcurrencyLimit::new("watchers of the cluster", ONLOOKERS, 0),
            stopping,
        })))
    }

    /// Turns true when the node stops: streams end then.
    fn stopping(&self) -> Receiver<bool> {
        self.stopping.clone()
    }
}

/// Returns how many of these connections may watch. A watch lasts as long as its program is open, and its connection is
/// never closed to make room. The others are for calls, and for nodes that pass calls on.
fn that_may_watch(connections: usize) -> usize {
    connections - connections / 4
}
