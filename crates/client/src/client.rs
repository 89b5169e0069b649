//! The `Client` type. A program creates one client and clones it as needed. Cloning is cheap.

use std::fmt;
use std::sync::{Arc, PoisonError, RwLock};
use std::time::Duration;

use lectern_proto::v1;
use lectern_rpc::v1::cluster_service_client::ClusterServiceClient;
use lectern_rpc::{Call, Kind};
use lectern_tls::Trust;
use tokio::sync::watch;
use tokio::time::Instant;

use crate::failure::{connect_failure_reason, root_cause, status_message};
use crate::node::{Lane, Node};
use crate::nodes::Nodes;
use crate::shared_reads::SharedReads;
use crate::watch::{EventStream, Placement};
use crate::{AnyResponse, ClientError, ClientOptions, EncodedCall, Issuer, Link, Reason, Secret, call};

/// The timeout of an attempt on a saturated link. A node's own timeout is 1.5 times this value.
const SLOW_LINK_TIMEOUT: Duration = Duration::from_mins(1);

/// A connection to a cluster, through any of its nodes.
///
/// Writes go to the leader if it is known, and reads to the node that responded most recently. After
/// [`Client::watch_and_spread`], one node gets all calls. During failures and elections, a call is retried with the same
/// idempotency key until [`ClientOptions::call_deadline`] has passed.
#[derive(Clone)]
pub struct Client {
    shared: Arc<Shared>,
}

pub(crate) struct Shared {
    pub(crate) options: ClientOptions,
    pub(crate) nodes: Arc<Nodes>,
    /// The token sent with each call, and the cluster that issued it.
    credentials: RwLock<(Option<Secret>, Issuer)>,
    link: watch::Sender<Link>,
    spread: watch::Sender<Spread>,
    /// The status in the latest heartbeat.
    heartbeat_status: watch::Sender<Option<v1::GetStatusResponse>>,
    reads: SharedReads,
}

/// The progress of [`Client::watch_and_spread`].
#[derive(Clone, Copy, PartialEq, Eq)]
enum Spread {
    Off,
    /// Reads wait for their node, at most until this time.
    Choosing(Instant),
    Chosen,
}

impl fmt::Debug for Client {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Client").field("nodes", &self.shared.nodes.addresses()).finish_non_exhaustive()
    }
}

impl Client {
    /// Creates a client, which connects on its first call. Fails if an address is invalid, or if connecting to an
    /// address would send clear text over a network.
    pub fn connect(options: ClientOptions) -> Result<Self, ClientError> {
        let nodes = Arc::new(Nodes::new(&options)?);
        Ok(Self::from_parts(options, nodes))
    }

    /// Returns a client that uses another user's token, but shares this client's connections.
    #[must_use]
    pub fn on_behalf_of(&self, token: Secret) -> Self {
        let Shared { options, nodes, .. } = &*self.shared;
        let options = ClientOptions { token: Some(token), issuer: Issuer::Current, ..options.clone() };
        Self::from_parts(options, Arc::clone(nodes))
    }

    /// Returns a client with its own connections and longer timeouts. On a saturated network, keep-alive replies arrive
    /// so late that the normal timeouts would drop the connection.
    pub(crate) fn with_longer_timeouts(&self) -> Result<Self, ClientError> {
        let (token, issuer) = self.credentials();
        // Never exceed the transfer timeout, which the user may have shortened.
        let limit = self.options().transfer_timeout;
        let options = ClientOptions {
            endpoints: self.addresses(),
            trust: self.trust(),
            token,
            issuer,
            attempt_timeout: SLOW_LINK_TIMEOUT.min(limit),
            call_deadline: (SLOW_LINK_TIMEOUT * 2).min(limit),
            first_contact_deadline: (SLOW_LINK_TIMEOUT * 2).min(limit),
            ..self.options().clone()
        };
        let client = Self::connect(options)?;
        // It knows the members already.
        client.nodes().claim_discovery();
        Ok(client)
    }

    fn from_parts(options: ClientOptions, nodes: Arc<Nodes>) -> Self {
        let credentials = RwLock::new((options.token.clone(), options.issuer.clone()));
        let link = watch::Sender::new(Link::Connecting);
        let spread = watch::Sender::new(Spread::Off);
        let heartbeat_status = watch::Sender::new(None);
        let reads = SharedReads::default();
        Self { shared: Arc::new(Shared { options, nodes, credentials, link, spread, heartbeat_status, reads }) }
    }

    /// Makes a unary call. If the request is a write that takes an idempotency key, generates a new key and uses it for
    /// every retry.
    pub async fn call<Q: Call>(&self, request: Q) -> Result<Q::Response, ClientError> {
        Ok(self.call_encoded(None, &EncodedCall::new(&request)).await?.into_message::<Q>())
    }

    /// Makes a unary call with the caller's idempotency key, so that a write can be retried safely after a restart. The
    /// key is ignored if the request doesn't take one.
    pub async fn call_with_key<Q: Call>(&self, key: &str, request: Q) -> Result<Q::Response, ClientError> {
        Ok(self.call_encoded(Some(key), &EncodedCall::new(&request)).await?.into_message::<Q>())
    }

    /// Makes a unary call that is already encoded. A write that takes an idempotency key gets `key`, or else a new one.
    pub async fn call_encoded(&self, key: Option<&str>, call: &EncodedCall) -> Result<AnyResponse, ClientError> {
        let takes_key = call.method.kind == Kind::Keyed;
        let key = takes_key.then(|| key.map_or_else(new_key, str::to_owned));
        call::call(self, call, key, None).await
    }

    /// Sends an app's `SignInRequest` or `ActivateRequest`. The caller sets the token.
    ///
    /// Unlike [`Client::call`], this waits for as long as the server is busy, and repeats the request if its answer is
    /// lost. Before each wait, `on_wait` gets the estimated time until the user's turn, if the server names one.
    pub async fn sign_in<Q: Call<Response = v1::SignInResponse>>(
        &self,
        request: Q,
        on_wait: impl Fn(Option<Duration>) + Send + Sync,
    ) -> Result<v1::SignInResponse, ClientError> {
        Ok(call::call(self, &EncodedCall::new(&request), None, Some(&on_wait)).await?.into_message::<Q>())
    }

    /// Subscribes to changes in the connection state.
    pub fn link(&self) -> watch::Receiver<Link> {
        self.shared.link.subscribe()
    }

    /// Streams the events after `after_index`. If `after_index` is 0, streams only new events. `courses` lists course
    /// slugs or ids, and an empty list means all of the account's courses.
    ///
    /// The stream reconnects automatically, and only ends if the cluster refuses the request.
    pub fn watch(&self, after_index: u64, courses: Vec<String>) -> EventStream {
        EventStream::start(self.clone(), after_index, courses, Placement::Stay)
    }

    /// Streams the new events of all the account's courses, and moves the stream and this client's calls to a random
    /// member. Apps that stay open use this, so that a class doesn't call a single node.
    ///
    /// Reads wait for the move for up to a second. Members that don't answer are skipped. From now on, a call waits for
    /// as long as its node answers pings, or asks it to. A forum post's event has its unread row. Equal reads of
    /// an assignment or its attempts share one answer for a few seconds, until an event or a write.
    pub fn watch_and_spread(&self) -> EventStream {
        self.shared.nodes.stay_open();
        self.shared.spread.send_replace(Spread::Choosing(Instant::now() + self.options().move_time()));
        EventStream::start(self.clone(), 0, Vec::new(), Placement::Spread)
    }

    /// Makes the next reads ask the server, instead of sharing an earlier answer.
    pub fn forget_reads(&self) {
        self.shared.reads.clear();
    }

    pub(crate) fn shared_reads(&self) -> &SharedReads {
        &self.shared.reads
    }

    /// Subscribes to the status that comes with the heartbeats of [`Client::watch_and_spread`].
    pub fn heartbeat_status(&self) -> watch::Receiver<Option<v1::GetStatusResponse>> {
        self.shared.heartbeat_status.subscribe()
    }

    pub(crate) fn record_heartbeat_status(&self, status: v1::GetStatusResponse) {
        self.learn(&status);
        self.shared.heartbeat_status.send_replace(Some(status));
    }

    /// Returns true if the client belongs to a program that stays open.
    pub(crate) fn stays_open(&self) -> bool {
        *self.shared.spread.borrow() != Spread::Off
    }

    /// Waits while the node for reads is being chosen. A class is given one address, and that node would otherwise
    /// serve everybody's first screen.
    pub(crate) async fn wait_for_reader(&self) {
        let Spread::Choosing(limit) = *self.shared.spread.borrow() else { return };
        let mut spread = self.shared.spread.subscribe();
        let _ = tokio::time::timeout_at(limit, spread.wait_for(|spread| *spread == Spread::Chosen)).await;
    }

    /// Lets waiting reads go on, because their node is chosen or the watch has failed.
    pub(crate) fn release_reads(&self) {
        if self.stays_open() {
            self.shared.spread.send_replace(Spread::Chosen);
        }
    }

    /// Fetches the cluster status, trying each node in turn until one responds.
    pub async fn status(&self) -> Result<v1::GetStatusResponse, ClientError> {
        let mut last = None;
        for node in self.shared.nodes.own_node_first() {
            match self.status_at(&node, 0).await {
                Ok(status) => return Ok(status),
                Err(error) => last = Some(error),
            }
        }
        Err(last.unwrap_or_else(|| ClientError::usage("no node is known")))
    }

    /// Fetches the cluster status from the node at `address`, and adds that address to the known nodes.
    pub async fn status_of(&self, address: &str) -> Result<v1::GetStatusResponse, ClientError> {
        self.status_with_events(address, 0).await
    }

    /// Like [`Self::status_of`], but also fetches the node's newest events. An operator gets its warnings too.
    pub async fn status_with_events(
        &self,
        address: &str,
        max_events: u32,
    ) -> Result<v1::GetStatusResponse, ClientError> {
        let node = self.shared.nodes.get_or_add(address, &self.shared.options)?;
        self.status_at(&node, max_events).await
    }

    /// Fetches the cluster status from all nodes concurrently. This works without a leader or a majority.
    pub async fn statuses(&self) -> Vec<(String, Result<v1::GetStatusResponse, ClientError>)> {
        self.statuses_within(self.shared.options.connect_timeout + self.shared.options.attempt_timeout).await
    }

    /// Like [`Client::statuses`], but waits at most `timeout` for each node.
    pub(crate) async fn statuses_within(
        &self,
        timeout: Duration,
    ) -> Vec<(String, Result<v1::GetStatusResponse, ClientError>)> {
        let mut tasks = Vec::new();
        for node in self.shared.nodes.all() {
            let client = self.clone();
            let address = node.address.clone();
            tasks.push((address, tokio::spawn(async move { client.status_within(&node, 0, timeout).await })));
        }
        let mut views = Vec::new();
        for (address, task) in tasks {
            let view = task.await.unwrap_or_else(|error| Err(ClientError::unreachable(error.to_string())));
            views.push((address, view));
        }
        views
    }

    /// Sets the token for this client and all its clones. Passing `None` signs out. The token must come from the
    /// current cluster.
    pub fn set_token(&self, token: Option<Secret>) {
        *self.shared.credentials.write().unwrap_or_else(PoisonError::into_inner) = (token, Issuer::Current);
        self.forget_reads();
    }

    /// Signs out and switches this client and all its clones to another cluster. If an address is invalid, returns an
    /// error and changes nothing.
    pub fn redirect(&self, endpoints: &[String], trust: Trust) -> Result<(), ClientError> {
        let Shared { nodes, options, .. } = &*self.shared;
        let others = Nodes::new(&ClientOptions { endpoints: endpoints.to_vec(), trust, ..options.clone() })?;
        // Clear the token first, so that a call in flight can't send it to the new cluster.
        self.set_token(None);
        nodes.replace_with(others);

        // Forget the old cluster's status. That is no heartbeat, so it wakes nobody.
        self.shared.heartbeat_status.send_if_modified(|status| {
            *status = None;
            false
        });
        Ok(())
    }

    /// Returns true if a user is signed in.
    pub fn has_token(&self) -> bool {
        self.token().is_some()
    }

    /// Lists the addresses of all known nodes.
    pub fn addresses(&self) -> Vec<String> {
        self.shared.nodes.addresses()
    }

    /// Returns the addresses to save for the program's next start. The list is empty if no node has responded.
    pub fn next_endpoints(&self) -> Vec<String> {
        self.shared.nodes.next_endpoints()
    }

    /// Returns how the client verifies the cluster's identity.
    pub fn trust(&self) -> Trust {
        self.shared.nodes.trust()
    }

    /// Returns the leader's address, if it is known.
    pub fn leader(&self) -> Option<String> {
        self.shared.nodes.leader()
    }

    /// Returns the options of this client.
    pub fn options(&self) -> &ClientOptions {
        &self.shared.options
    }

    /// Returns the signed-in user's token.
    pub fn token(&self) -> Option<Secret> {
        self.credentials().0
    }

    /// Returns the token and the cluster that issued it.
    pub(crate) fn credentials(&self) -> (Option<Secret>, Issuer) {
        self.shared.credentials.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub(crate) fn nodes(&self) -> &Nodes {
        &self.shared.nodes
    }

    /// Updates the connection state. Subscribers are notified if `change` returns true.
    pub(crate) fn update_link(&self, change: impl FnOnce(&mut Link) -> bool) {
        self.shared.link.send_if_modified(change);
    }

    /// Refreshes the list of cluster members in the background, unless it was refreshed recently.
    pub(crate) fn discover(&self) {
        if self.shared.nodes.claim_discovery() {
            let client = self.clone();
            tokio::spawn(async move { client.status().await });
        }
    }

    async fn status_at(&self, node: &Arc<Node>, max_events: u32) -> Result<v1::GetStatusResponse, ClientError> {
        let timeout = self.options().connect_timeout + self.options().attempt_timeout;
        self.status_within(node, max_events, timeout).await
    }

    async fn status_within(
        &self,
        node: &Arc<Node>,
        max_events: u32,
        timeout: Duration,
    ) -> Result<v1::GetStatusResponse, ClientError> {
        let mut request = tonic::Request::new(v1::GetStatusRequest { max_events });
        if let Some(operator) = &self.options().operator {
            let message = prost::Message::encode_to_vec(request.get_ref());
            operator.sign(<v1::GetStatusRequest as lectern_rpc::Call>::PATH, &message, request.metadata_mut());
        }

        self.nodes().resolve(node, self.options().call_deadline).await;
        let fetch = async {
            let explain =
                |error: &(dyn std::error::Error + 'static)| (connect_failure_reason(error), root_cause(error));
            let connection = node.connect(Lane::Calls).await.map_err(|error| explain(&error))?;
            let answer = ClusterServiceClient::new(connection.channel()).get_status(request).await;
            answer.map(tonic::Response::into_inner).map_err(|status| match connect_failure_reason(&status) {
                Reason::Unreachable => (Reason::Unreachable, status_message(&status)),
                _ => explain(&status),
            })
        };
        let timed_out = |_| Err((Reason::Unreachable, "no answer in time".into()));
        let answer = tokio::time::timeout(timeout, fetch).await.unwrap_or_else(timed_out);
        let status = answer
            .map_err(|(reason, message)| ClientError::unavailable(reason, format!("{}: {message}", node.address)))?;
        self.learn(&status);
        Ok(status)
    }

    /// Records the members and the leader from a status response.
    pub(crate) fn learn(&self, status: &v1::GetStatusResponse) {
        let Shared { nodes, options, .. } = &*self.shared;
        nodes.record_contact();
        for node in &status.nodes {
            nodes.learn(&node.client_address, options);
        }
        if let Some(leader) = status.nodes.iter().find(|node| node.node_id == status.leader_id)
            && status.membership.as_ref().is_none_or(|membership| nodes.accept_epoch(membership.epoch))
        {
            nodes.set_leader(&leader.client_address, options);
            // Only take the member list from a node that knows a leader. A node without a leader may be partitioned and
            // out of date.
            nodes.set_members(status.nodes.iter().map(|node| node.client_address.as_str()), options);
        }
    }
}

/// Generates a new idempotency key.
pub fn new_key() -> String {
    ulid::Ulid::generate().to_string()
}
