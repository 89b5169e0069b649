//! The membership service, used by operators and joining nodes to change the cluster's members.
//!
//! The leader decides on the Raft thread whether to grant each request, and replicates the granted changes. The
//! response has a message that explains what will happen.

use lectern_client::setup::JoinTokenText;
use lectern_proto::internal::v1::{
    self as internal, ClusterChange, CreateJoinToken, Enrol, Enrolled, MemberCard, cluster_change::Kind, outcome,
};
use lectern_proto::v1::{
    CorrectTimeRequest, CorrectTimeResponse, CreateJoinTokenRequest, CreateJoinTokenResponse, DrainNodeRequest,
    DrainNodeResponse, JoinRequest, JoinResponse, JoinToken, JoinWorkerRequest, JoinWorkerResponse,
    ListJoinTokensRequest, ListJoinTokensResponse, ListMembershipEventsRequest, ListMembershipEventsResponse,
    ListWorkersRequest, ListWorkersResponse, MemberAddress, MembershipEvent, PurgeDisksRequest, PurgeDisksResponse,
    RemoveNodeRequest, RemoveNodeResponse, RestoreNodeRequest, RestoreNodeResponse, RevokeJoinTokenRequest,
    RevokeJoinTokenResponse, TransferLeaderRequest, TransferLeaderResponse,
};
use lectern_raft::NodeId;
use lectern_raft::membership::{DesiredState, Request as Ask};
use lectern_rpc::Call;
use prost::Message;
use tonic::{Code, Request, Response, Status};

use super::operator::Operator;
use crate::config::is_address;
use crate::listener::Origin;
use crate::node;
use crate::services::Api;
use crate::services::errors::{self, reasons};
use crate::services::metadata::Caller;

const HOUR_MS: i64 = 3_600_000;
/// The default lifetime of a join token.
const DEFAULT_LIFETIME_MS: i64 = HOUR_MS;
const MAX_LIFETIME_MS: i64 = 30 * 24 * HOUR_MS;
const MAX_USES: u32 = 100;
const MAX_LABEL_CHARS: usize = 100;
const MAX_VERSION_CHARS: usize = 64;

impl Api {
    /// Checks that the caller is an operator, then runs `handler` on the leader.
    pub(in crate::services) async fn for_operator<Q, F>(
        &self,
        mut request: Request<Q>,
        handler: F,
    ) -> Result<Response<Q::Response>, Status>
    where
        Q: Call,
        F: AsyncFnOnce(Operator, Q) -> Result<Q::Response, Status>,
    {
        let operator = self.require_operator(&request)?;
        operator.sign_request(&mut request, &self.operators, self.node.cluster_clock_ms());
        self.at_leader(request, async |_, request| handler(operator, request).await).await
    }

    /// Returns the operator who makes this call, or refuses the call.
    pub(super) fn require_operator<Q: Call>(&self, request: &Request<Q>) -> Result<Operator, Status> {
        let has_tls = self.node.tls().is_some();
        let has_left = |node| self.node.members().has_left(node);
        Operator::require(request, &self.operators, has_tls, has_left, &self.node.proof_clocks_ms())
    }

    /// Asks the leader's replica whether a membership request is allowed. Returns the replica's explanation, or an
    /// error if the replica refuses.
    async fn check_request(&self, request: Ask) -> Result<String, Status> {
        let answer = self.node.ask(request).await.map_err(|error| errors::from_node(&error))?;
        if answer.granted { Ok(answer.text) } else { Err(refused(answer.text)) }
    }

    /// Proposes a membership change and returns the decoded response once it is applied.
    pub(in crate::services) async fn commit_change<R: Message + Default>(
        &self,
        operator: &str,
        kind: Kind,
    ) -> Result<R, Status> {
        let change = ClusterChange { operator: operator.into(), kind: Some(kind) };
        let outcome = self.node.propose_change(change).await.map_err(|error| errors::from_node(&error))?;
        match outcome.result {
            Some(outcome::Result::Response(bytes)) => {
                R::decode(&*bytes).map_err(|_| errors::internal("a change's response does not decode"))
            }
            Some(outcome::Result::Refusal(refusal)) => Err(errors::from_refusal(refusal)),
            None => Err(errors::internal("a change had no outcome")),
        }
    }

    /// Checks an operator's request and replicates it, unless it is a dry run or is already in effect.
    ///
    /// A request that is already in effect succeeds, because an operator may retry after losing the response.
    async fn node_change(
        &self,
        operator: &Operator,
        node: NodeId,
        desired: DesiredState,
        dry_run: bool,
    ) -> Result<String, Status> {
        if desired == DesiredState::Leave && self.node.members().has_left(node) {
            return Ok(format!("node {node} has left the cluster"));
        }
        let (wish, kind) = match desired {
            DesiredState::Drained => (Ask::Drain(node), Kind::Drain(node)),
            DesiredState::Stay => (Ask::Restore(node), Kind::Restore(node)),
            DesiredState::Leave => (Ask::Remove(node), Kind::Remove(node)),
        };
        let text = self.check_request(wish).await?;
        if dry_run {
            return Ok(text);
        }
        if self.node.members().roster().desired(node) != desired {
            self.commit_change::<()>(&operator.name, kind).await?;
        }
        tracing::info!(operator = operator.name, ?wish, text, "an operator's request was granted");
        Ok(text)
    }

    async fn transfer_leadership(&self, operator: &Operator, to: NodeId, dry_run: bool) -> Result<String, Status> {
        let text = self.check_request(Ask::Transfer(to)).await?;
        if dry_run {
            return Ok(text);
        }
        tracing::info!(operator = operator.name, to, "an operator hands over leadership");
        if self.node.transfer_leadership(to).await {
            return Ok(format!("node {to} leads"));
        }
        let message = format!("node {to} did not take over the leadership in time; check the status, and try again");
        Err(refused(message))
    }

    async fn issue_join_token(
        &self,
        operator: &Operator,
        request: CreateJoinTokenRequest,
    ) -> Result<CreateJoinTokenResponse, Status> {
        let CreateJoinTokenRequest { label, lifetime_ms, uses, worker } = request;
        if let Some(worker) = &worker {
            self.check_worker(worker, uses)?;
        }
        let lifetime_ms = if lifetime_ms == 0 { DEFAULT_LIFETIME_MS } else { lifetime_ms };
        if !(1..=MAX_LIFETIME_MS).contains(&lifetime_ms) || uses > MAX_USES {
            let message = format!("a join token is valid for at most 30 days and {MAX_USES} nodes");
            return Err(errors::invalid(reasons::JOIN_TOKEN, message));
        }
        if label.chars().count() > MAX_LABEL_CHARS || label.chars().any(char::is_control) {
            let message = format!("a label is one line of at most {MAX_LABEL_CHARS} characters");
            return Err(errors::invalid(reasons::JOIN_TOKEN, message));
        }
        let authority = self.node.tls().and_then(crate::tls::Tls::authority);
        let token = JoinTokenText::new(self.node.cluster_id(), authority)
            .map_err(|error| errors::internal(&error.to_string()))?;
        let create = CreateJoinToken { token_id: token.id().to_vec(), label, lifetime_ms, uses: uses.max(1), worker };
        let info: JoinToken = self.commit_change(&operator.name, Kind::CreateJoinToken(create)).await?;
        tracing::info!(operator = operator.name, id = info.token_id, uses = info.uses, "created a join token");
        Ok(CreateJoinTokenResponse { token: token.to_string(), info: Some(info) })
    }

    /// Admits a joining node and assigns its node ID. A node that retries gets the same ID.
    async fn admit(&self, request: JoinRequest) -> Result<JoinResponse, Status> {
        let token = self.check_join(&request)?;
        let members = self.node.members();
        let JoinRequest {
            incarnation, client_address, peer_address, version, max_feature_level, wants_authority, ..
        } = request;
        let id = token.id();
        members.may_join(&incarnation, &id, self.node.now_ms()).map_err(errors::from_refusal)?;
        require_same_format(&version, max_feature_level)?;
        let enrolled = members.enrolled_as(&incarnation).map(|(node, _)| node);
        self.require_unused_addresses(enrolled, &client_address, &peer_address)?;
        let authority = wants_authority.then(|| self.authority_for(&id)).transpose()?;
        let again = enrolled.is_some();
        let text = if again {
            "it has its number already, and joins when it is connected".to_owned()
        } else {
            self.check_request(Ask::Join).await?
        };
        let (peer, joining_incarnation) = (peer_address.clone(), incarnation.clone());
        let card = MemberCard { client_address, peer_address, version, max_feature_level, join_token_id: id.to_vec() };
        let enrol = Enrol { incarnation, card: Some(card) };
        let Enrolled { node_id } = self.commit_change("", Kind::Enrol(enrol)).await?;
        tracing::info!(node = node_id, peer, again, "a node is joining");
        // The token may have been revoked in the meantime, so check it again before revealing the cluster's secret.
        self.node.members().may_join(&joining_incarnation, &id, self.node.now_ms()).map_err(errors::from_refusal)?;
        let others = self.node.member_details().into_iter().filter(|(node, _)| *node != node_id);
        let members = others.map(|(node_id, node::Member { peer_address, client_address, .. })| MemberAddress {
            node_id,
            peer_address,
            client_address,
        });
        Ok(JoinResponse {
            node_id,
            cluster_id: self.node.cluster_id().into(),
            epoch: self.node.epoch(),
            members: members.collect(),
            cluster_secret: self.node.keys().secret().to_vec(),
            text,
            authority,
        })
    }

    /// Parses a join token, and checks that it is for this cluster.
    pub(in crate::services) fn parse_join_token(&self, text: &str) -> Result<JoinTokenText, Status> {
        let token =
            text.parse::<JoinTokenText>().map_err(|error| errors::invalid(reasons::JOIN_TOKEN, error.to_string()))?;
        let cluster_id = self.node.cluster_id();
        if token.cluster_id != cluster_id {
            let message = format!(
                "the join token is for cluster {}, but this is cluster {cluster_id}; call a node of the token's cluster",
                token.cluster_id
            );
            return Err(errors::status(Code::PermissionDenied, reasons::JOIN_TOKEN, message));
        }
        Ok(token)
    }

    fn check_join(&self, request: &JoinRequest) -> Result<JoinTokenText, Status> {
        let token = self.parse_join_token(&request.token)?;
        for (which, address) in [("client", &request.client_address), ("peer", &request.peer_address)] {
            if !is_address(address) {
                return Err(errors::invalid(reasons::MEMBERSHIP, format!("the {which} address is not HOST:PORT")));
            }
        }
        if !lectern_lms::ids::is_id(&request.incarnation) {
            return Err(errors::invalid(reasons::MEMBERSHIP, "a joining node must identify its disk with an id"));
        }
        if request.version.len() > MAX_VERSION_CHARS || request.version.chars().any(char::is_control) {
            return Err(errors::invalid(reasons::MEMBERSHIP, "the release of the joining node is not valid"));
        }
        Ok(token)
    }

    /// Refuses the join if another reachable node uses the `client` or `peer` address, since the two nodes would be
    /// mistaken for each other. The `joining` node may take over an unreachable node's addresses.
    fn require_unused_addresses(&self, joining: Option<NodeId>, client: &str, peer: &str) -> Result<(), Status> {
        let taken = self.node.status().nodes.into_iter().find(|other| {
            let is_same = other.client_address == client || other.peer_address == peer;
            is_same && other.reachable && Some(other.node_id) != joining
        });
        let Some(other) = taken else { return Ok(()) };
        Err(refused(format!(
            "node {} uses {} and {} already; choose other addresses for this node, or stop that node and try again in \
             a moment",
            other.node_id, other.client_address, other.peer_address
        )))
    }
}

/// Refuses a joining node with another data format, since it couldn't talk to its peers.
fn require_same_format(version: &str, format: u32) -> Result<(), Status> {
    if format == lectern_proto::FORMAT {
        return Ok(());
    }
    Err(refused(format!(
        "this cluster is at feature level {}, but lectern-server {version} has {format}; install the same release as on \
         the other nodes",
        lectern_proto::FORMAT
    )))
}

pub(in crate::services) fn refused(text: String) -> Status {
    errors::status(Code::FailedPrecondition, reasons::MEMBERSHIP, text)
}

/// Requires TLS or a loopback connection, because the join response contains the cluster's secret.
fn require_private_connection(origin: &Origin, has_tls: bool) -> Result<(), Status> {
    let loopback = origin.address.is_some_and(|address| address.ip().to_canonical().is_loopback());
    if has_tls || loopback {
        return Ok(());
    }
    let message =
        "a joining node gets the cluster's secret, which needs TLS or a single machine; give the nodes certificates";
    Err(errors::status(Code::FailedPrecondition, reasons::MEMBERSHIP, message))
}

/// Adjusts event times so that they never decrease. Raft configuration changes carry no timestamp, and the cluster time
/// only advances on writes, so a later event can have an earlier time.
fn make_times_monotonic(events: &mut [MembershipEvent]) {
    let mut latest = 0;
    for event in events {
        latest = event.at_ms.max(latest);
        event.at_ms = latest;
    }
}

fn event(event: &internal::MembershipEventRecord) -> MembershipEvent {
    let internal::MembershipEventRecord { at_ms, index, operator, text, .. } = event.clone();
    MembershipEvent { at_ms, index, operator, text }
}

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn join(
        &self,
        request: Request<JoinRequest>,
    ) -> Result<Response<JoinResponse>, Status> {
        require_private_connection(&Origin::of(&request), self.node.tls().is_some())?;
        self.at_leader(request, async |_, request| self.admit(request).await).await
    }

    pub(in crate::services) async fn join_worker(
        &self,
        request: Request<JoinWorkerRequest>,
    ) -> Result<Response<JoinWorkerResponse>, Status> {
        self.at_leader(request, async |_, request| self.admit_worker(request).await).await
    }

    pub(in crate::services) async fn list_workers(
        &self,
        request: Request<ListWorkersRequest>,
    ) -> Result<Response<ListWorkersResponse>, Status> {
        self.for_operator(request, async |_, _| self.read_unauthenticated(lectern_lms::workers::worker_statuses).await)
            .await
    }

    pub(in crate::services) async fn create_join_token(
        &self,
        request: Request<CreateJoinTokenRequest>,
    ) -> Result<Response<CreateJoinTokenResponse>, Status> {
        self.for_operator(request, async |operator, request| self.issue_join_token(&operator, request).await).await
    }

    pub(in crate::services) async fn list_join_tokens(
        &self,
        request: Request<ListJoinTokensRequest>,
    ) -> Result<Response<ListJoinTokensResponse>, Status> {
        self.for_operator(request, async |_, _| {
            self.node.read(|_, _| ()).await.map_err(|error| errors::from_node(&error))?;
            let tokens = self.node.members().tokens().iter().rev().map(node::shown_token).collect();
            Ok(ListJoinTokensResponse { tokens })
        })
        .await
    }

    pub(in crate::services) async fn revoke_join_token(
        &self,
        request: Request<RevokeJoinTokenRequest>,
    ) -> Result<Response<RevokeJoinTokenResponse>, Status> {
        self.for_operator(request, async |operator, request| {
            let id = lectern_lms::from_hex(&request.token_id)
                .ok_or_else(|| errors::invalid(reasons::JOIN_TOKEN, "a join token's id is 64 hexadecimal digits"))?;
            self.commit_change::<()>(&operator.name, Kind::RevokeJoinToken(id)).await?;
            tracing::info!(operator = operator.name, id = request.token_id, "revoked a join token");
            Ok(RevokeJoinTokenResponse {})
        })
        .await
    }

    pub(in crate::services) async fn drain_node(
        &self,
        request: Request<DrainNodeRequest>,
    ) -> Result<Response<DrainNodeResponse>, Status> {
        self.for_operator(request, async |operator, DrainNodeRequest { node_id, only_ask }| {
            let text = self.node_change(&operator, node_id, DesiredState::Drained, only_ask).await?;
            Ok(DrainNodeResponse { text })
        })
        .await
    }

    pub(in crate::services) async fn restore_node(
        &self,
        request: Request<RestoreNodeRequest>,
    ) -> Result<Response<RestoreNodeResponse>, Status> {
        self.for_operator(request, async |operator, RestoreNodeRequest { node_id, only_ask }| {
            let text = self.node_change(&operator, node_id, DesiredState::Stay, only_ask).await?;
            Ok(RestoreNodeResponse { text })
        })
        .await
    }

    pub(in crate::services) async fn remove_node(
        &self,
        request: Request<RemoveNodeRequest>,
    ) -> Result<Response<RemoveNodeResponse>, Status> {
        self.for_operator(request, async |operator, RemoveNodeRequest { node_id, only_ask }| {
            let text = self.node_change(&operator, node_id, DesiredState::Leave, only_ask).await?;
            Ok(RemoveNodeResponse { text })
        })
        .await
    }

    pub(in crate::services) async fn transfer_leader(
        &self,
        request: Request<TransferLeaderRequest>,
    ) -> Result<Response<TransferLeaderResponse>, Status> {
        self.for_operator(request, async |operator, TransferLeaderRequest { node_id, only_ask }| {
            let text = self.transfer_leadership(&operator, node_id, only_ask).await?;
            Ok(TransferLeaderResponse { text })
        })
        .await
    }

    pub(in crate::services) async fn list_membership_events(
        &self,
        request: Request<ListMembershipEventsRequest>,
    ) -> Result<Response<ListMembershipEventsResponse>, Status> {
        self.for_operator(request, async |_, _| {
            self.node.read(|_, _| ()).await.map_err(|error| errors::from_node(&error))?;
            let mut events: Vec<_> = self.node.members().events().iter().map(event).collect();
            make_times_monotonic(&mut events);
            events.reverse();
            Ok(ListMembershipEventsResponse { events })
        })
        .await
    }

    pub(in crate::services) async fn purge_disks(
        &self,
        request: Request<PurgeDisksRequest>,
    ) -> Result<Response<PurgeDisksResponse>, Status> {
        self.for_operator(request, async |operator, _| {
            let body = internal::command::Body::PurgeDisks(internal::PurgeDisks { operator: operator.name });
            self.propose(&Caller::with_token(Vec::new()), body).await
        })
        .await
    }

    pub(in crate::services) async fn correct_time(
        &self,
        request: Request<CorrectTimeRequest>,
    ) -> Result<Response<CorrectTimeResponse>, Status> {
        self.for_operator(request, async |operator, request| self.correct_time_here(&operator, &request).await).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn event_times_never_decrease() {
        let mut events: Vec<_> = [5, 3, 9].map(|at_ms| MembershipEvent { at_ms, ..MembershipEvent::default() }).into();
        make_times_monotonic(&mut events);
        assert_eq!(events.iter().map(|event| event.at_ms).collect::<Vec<_>>(), [5, 5, 9]);
    }

    #[test]
    fn join_requires_tls_or_loopback() {
        let from = |address: &str| Origin::from(Some(address.parse().unwrap()), None);
        assert!(require_private_connection(&from("127.0.5.1:1"), false).is_ok());
        assert!(require_private_connection(&from("[::ffff:127.0.0.1]:1"), false).is_ok());
        assert!(require_private_connection(&from("10.0.0.1:1"), false).is_err());
        assert!(require_private_connection(&from("10.0.0.1:1"), true).is_ok());
        assert!(require_private_connection(&Origin::default(), false).is_err());
    }
}
