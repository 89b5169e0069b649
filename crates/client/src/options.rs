//! Client options: addresses, credentials and timeouts.

use std::fmt;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use lectern_tls::{OwnCertificate, Trust};
use tonic::codegen::BoxFuture;
use tonic::transport::{self, Channel};

use crate::{Issuer, OperatorKey, Secret};

/// Options for [`crate::Client::connect`]. Start with [`ClientOptions::new`] and override fields as needed.
#[derive(Clone, Debug)]
pub struct ClientOptions {
    /// Node addresses, as `HOST:PORT` or `lectern://HOST:PORT#sha256:…`. One reachable node is enough, because the
    /// client asks that node for the other nodes' addresses.
    pub endpoints: Vec<String>,
    /// How to verify the cluster's identity. A fingerprint in `endpoints` takes precedence.
    pub trust: Trust,
    /// An operator's client certificate.
    pub certificate: Option<OwnCertificate>,
    /// An operator's key, for a cluster without certificates.
    pub operator: Option<OperatorKey>,
    /// The token that the ssh gate provides for this connection, if the program is being served over ssh.
    pub gate_pass: Option<Secret>,
    /// The signed-in user's token.
    pub token: Option<Secret>,
    /// The cluster that issued the token. The token is never sent to any other cluster.
    pub issuer: Issuer,
    /// The local address to connect from. With `None`, the system picks one.
    pub source_address: Option<IpAddr>,
    /// Replaces the connections to all nodes and tutors, for servers in the same process.
    pub channel: Option<ChannelSource>,
    /// How long a call waits for its connection before it tries another node. Connecting goes on in the background.
    pub connect_timeout: Duration,
    /// The total timeout for a call, including retries. It should be long enough to outlast an election.
    pub call_deadline: Duration,
    /// The total timeout for a call if no node has ever responded. It is shorter than `call_deadline`, because the
    /// address may be wrong.
    pub first_contact_deadline: Duration,
    /// The timeout for a call's first attempt. Later attempts get more time. Bulk calls and those of an open app
    /// have none, but their pings follow from it.
    pub attempt_timeout: Duration,
    /// The longest pause between two attempts.
    pub max_backoff: Duration,
    /// How long an upload or download may make no progress before it fails.
    pub transfer_timeout: Duration,
    /// Whether calls to a server of an older format fail with `SERVER_TOO_OLD`. Its status can always be read.
    pub refuses_older_server: bool,
    /// The program's name and version. The server refuses Lectern's programs if they are too old.
    pub user_agent: String,
}

impl ClientOptions {
    /// Creates options with the default timeouts: 30 s per call, or 5 s if no node has ever responded.
    pub fn new(endpoints: impl IntoIterator<Item = impl Into<String>>) -> Self {
        Self {
            endpoints: endpoints.into_iter().map(Into::into).collect(),
            trust: Trust::default(),
            certificate: None,
            operator: None,
            gate_pass: None,
            token: None,
            issuer: Issuer::Current,
            source_address: None,
            channel: None,
            connect_timeout: Duration::from_secs(2),
            call_deadline: Duration::from_secs(30),
            first_contact_deadline: Duration::from_secs(5),
            attempt_timeout: Duration::from_secs(2),
            max_backoff: Duration::from_secs(1),
            transfer_timeout: Duration::from_mins(2),
            refuses_older_server: false,
            user_agent: concat!("lectern-client/", env!("CARGO_PKG_VERSION")).into(),
        }
    }

    /// Sets the token to send with each call.
    #[must_use]
    pub fn with_token(mut self, token: Option<Secret>) -> Self {
        self.token = token;
        self
    }

    /// Returns how long an open app's reads and events wait for its move to a random member: a second by default.
    pub(crate) fn move_time(&self) -> Duration {
        self.connect_timeout / 2
    }
}

type Connecting = BoxFuture<Channel, transport::Error>;

/// Opens a channel to an address, without a network.
#[derive(Clone)]
pub struct ChannelSource(Arc<dyn Fn(&str) -> Connecting + Send + Sync>);

impl ChannelSource {
    /// Creates a source that calls `open` with the address for each new connection.
    pub fn new(open: impl Fn(&str) -> Connecting + Send + Sync + 'static) -> Self {
        Self(Arc::new(open))
    }

    pub(crate) fn open(&self, address: &str) -> Connecting {
        (self.0)(address)
    }
}

/// Uses one channel for all addresses.
impl From<Channel> for ChannelSource {
    fn from(channel: Channel) -> Self {
        Self::new(move |_| Box::pin(std::future::ready(Ok(channel.clone()))))
    }
}

impl fmt::Debug for ChannelSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ChannelSource").finish_non_exhaustive()
    }
}
