//! The members of the cluster, as operators and joining nodes change them. The leader decides on the raft thread,
//! replicates what it grants, and answers with a sentence about what will happen.

use lectern_proto::internal::v1::{
    self as internal, ClusterChange, CreateJoinToken, Enrol, Enrolled, MemberCard, cluster_change::Kind, outcome,
};
use lectern_proto::v1::{
    CorrectTimeRequest, CorrectTimeResponse, CreateJoinTokenRequest, CreateJoinTokenResponse, DrainNodeRequest,
    DrainNodeResponse, JoinRequest, JoinResponse, JoinToken, ListJoinTokensRequest, ListJoinTokensResponse,
    ListMembershipEventsRequest, ListMembershipEventsResponse, MemberAddress, MembershipEvent, PurgeDisksRequest,
    PurgeDisksResponse, RemoveNodeRequest, RemoveNodeResponse, RestoreNodeRequest, RestoreNodeResponse,
    RevokeJoinTokenRequest, RevokeJoinTokenResponse, TransferLeaderRequest, TransferLeaderResponse,
};
use lectern_raft::NodeId;
use lectern_raft::membership::{DesiredState, Request as Ask};
use lectern_rpc::Call;
use lectern_rpc::v1::membership_service_server::MembershipService;
use prost::Message;
use tonic::{Code, Request, Response, Status};

use super::Api;
use super::errors::{self, reasons};
use super::metadata::Caller;
use super::operator::Operator;
use crate::config::is_address;
use crate::join_token::JoinTokenText;
use crate::listener::Origin;
use crate::node;

const HOUR_MS: i64 = 3_600_000;
/// The default lifetime of a join token.
const USUAL_LIFETIME_MS: i64 = HOUR_MS;
const LONGEST_LIFETIME_MS: i64 = 30 * 24 * HOUR_MS;
const MOST_USES: u32 = 100;
/// Characters of a token's label, and of a release's name.
const LABEL_CHARS: usize = 100;
const VERSION_CHARS: usize = 64;

impl Api {
    /// Runs `here` on the leader for an operator, and for nobody else.
    pub(super) async fn for_operator<Q, F>(
        &self,
        mut request: Request<Q>,
        here: F,
    ) -> Result<Response<Q::Response>, Status>
    where
        Q: Call,
        F: AsyncFnOnce(Operator, Q) -> Result<Q::Response, Status>,
    {
        let secured = self.node.tls().is_some();
        let has_left = |node| self.node.members().has_left(node);
        let operator = Operator::require(&request, &self.operators, secured, has_left, &self.node.proof_clocks_ms())?;
        operator.state(&mut request, &self.operators, self.node.cluster_clock_ms());
        self.at_leader(request, async |_, request| {
            self.require_members()?;
            here(operator, request).await
        })
        .await
    }

    /// A mixed cluster has nodes that would stop at what they do not understand.
    fn require_members(&self) -> Result<(), Status> {
        if self.node.keeps_members() {
            return Ok(());
        }
        let message = "not all nodes run a release with join tokens and drained nodes, or they have not met yet; \
                       upgrade them all, and try again in a moment";
        Err(errors::status(Code::FailedPrecondition, reasons::MEMBERSHIP, message))
    }

    /// Returns what the leader says to a request; a refusal is an error.
    async fn judge(&self, ask: Ask) -> Result<String, Status> {
        let answer = self.node.ask(ask).await.map_err(|error| errors::from_node(&error))?;
        if answer.granted { Ok(answer.text) } else { Err(refused(answer.text)) }
    }

    /// Writes a change down; what apply answered.
    async fn change<R: Message + Default>(&self, operator: &str, kind: Kind) -> Result<R, Status> {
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

    /// Judges an operator's request and replicates it, unless it was only asked about or is already in effect. A
    /// request that is already fulfilled is granted, because an operator who lost the answer asks again.
    async fn wish(&self, operator: &Operator, wish: &Wished, only_ask: bool) -> Result<String, Status> {
        if let Wished::Removed(node) = *wish
            && self.node.members().has_left(node)
        {
            return Ok(format!("node {node} has left the cluster"));
        }
        let text = self.judge(wish.ask()).await?;
        if only_ask {
            return Ok(text);
        }
        if !wish.is_in(&self.node) {
            self.change::<()>(&operator.name, wish.kind()).await?;
        }
        tracing::info!(operator = operator.name, ?wish, text, "an operator's request was granted");
        Ok(text)
    }

    async fn hand_over(&self, operator: &Operator, to: NodeId, only_ask: bool) -> Result<String, Status> {
        let text = self.judge(Ask::Transfer(to)).await?;
        if only_ask {
            return Ok(text);
        }
        tracing::info!(operator = operator.name, to, "an operator hands over leadership");
        if self.node.transfer(to).await {
            return Ok(format!("node {to} leads"));
        }
        let message = format!("node {to} did not take over the leadership in time; check the status, and try again");
        Err(refused(message))
    }

    async fn make_token(
        &self,
        operator: &Operator,
        request: CreateJoinTokenRequest,
    ) -> Result<CreateJoinTokenResponse, Status> {
        let CreateJoinTokenRequest { label, lifetime_ms, uses } = request;
        let lifetime_ms = if lifetime_ms == 0 { USUAL_LIFETIME_MS } else { lifetime_ms };
        if !(1..=LONGEST_LIFETIME_MS).contains(&lifetime_ms) || uses > MOST_USES {
            let message = format!("a join token is valid for at most 30 days and {MOST_USES} nodes");
            return Err(errors::invalid(reasons::JOIN_TOKEN, message));
        }
        if label.chars().count() > LABEL_CHARS || label.chars().any(char::is_control) {
            let message = format!("a label is one line of at most {LABEL_CHARS} characters");
            return Err(errors::invalid(reasons::JOIN_TOKEN, message));
        }
        let authority = self.node.tls().and_then(crate::tls::Tls::authority);
        let token = JoinTokenText::new(self.node.cluster_id(), authority)
            .map_err(|error| errors::internal(&error.to_string()))?;
        let create = CreateJoinToken { token_id: token.id().to_vec(), label, lifetime_ms, uses: uses.max(1) };
        let info: JoinToken = self.change(&operator.name, Kind::CreateJoinToken(create)).await?;
        tracing::info!(operator = operator.name, id = info.token_id, uses = info.uses, "created a join token");
        Ok(CreateJoinTokenResponse { token: token.to_string(), info: Some(info) })
    }

    /// A node joins: it gets a number, the same one each time it asks.
    async fn admit(&self, request: JoinRequest) -> Result<JoinResponse, Status> {
        self.require_members()?;
        let token = self.check_join(&request)?;
        let members = self.node.members();
        let JoinRequest { incarnation, client_address, peer_address, version, max_feature_level, .. } = request;
        let id = token.id();
        members.may_join(&incarnation, &id, self.node.now_ms()).map_err(errors::from_refusal)?;
        self.require_release(&version, max_feature_level)?;
        let enrolled = members.enrolled_as(&incarnation).map(|(node, _)| node);
        self.require_own_address(enrolled, &client_address, &peer_address)?;
        let again = enrolled.is_some();
        let text = if again {
            "it has its number already, and joins when it is connected".to_owned()
        } else {
            self.judge(Ask::Join).await?
        };
        let (peer, joining) = (peer_address.clone(), incarnation.clone());
        let card = MemberCard { client_address, peer_address, version, max_feature_level, join_token_id: id.to_vec() };
        let Enrolled { node_id } = self.change("", Kind::Enrol(Enrol { incarnation, card: Some(card) })).await?;
        tracing::info!(node = node_id, peer, again, "a node is joining");
        // Revoked meanwhile: what follows would tell the cluster's secret.
        self.node.members().may_join(&joining, &id, self.node.now_ms()).map_err(errors::from_refusal)?;
        let others = self.node.described().into_iter().filter(|(node, _)| *node != node_id);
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
        })
    }

    fn check_join(&self, request: &JoinRequest) -> Result<JoinTokenText, Status> {
        let token: JoinTokenText = request
            .token
            .parse()
            .map_err(|error: crate::join_token::NoJoinToken| errors::invalid(reasons::JOIN_TOKEN, error.to_string()))?;
        let own = self.node.cluster_id();
        if token.cluster_id != own {
            let message = format!(
                "the join token is for cluster {}, but this is cluster {own}; call a node of the token's cluster",
                token.cluster_id
            );
            return Err(errors::status(Code::PermissionDenied, reasons::JOIN_TOKEN, message));
        }
        for (which, address) in [("client", &request.client_address), ("peer", &request.peer_address)] {
            if !is_address(address) {
                return Err(errors::invalid(reasons::MEMBERSHIP, format!("the {which} address is not HOST:PORT")));
            }
        }
        if !lectern_lms::ids::is_id(&request.incarnation) {
            return Err(errors::invalid(reasons::MEMBERSHIP, "a joining node must identify its disk with an id"));
        }
        if request.version.len() > VERSION_CHARS || request.version.chars().any(char::is_control) {
            return Err(errors::invalid(reasons::MEMBERSHIP, "the release of the joining node is not valid"));
        }
        Ok(token)
    }

    /// Two nodes at one address would be taken for each other. One that answers no more may have left its place to the `joining` one.
    fn require_own_address(&self, joining: Option<NodeId>, client: &str, peer: &str) -> Result<(), Status> {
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

    /// A node that joins must understand what is in the log. Told only to who has a token.
    fn require_release(&self, version: &str, max_feature_level: u32) -> Result<(), Status> {
        let level = self.node.feature_level();
        if max_feature_level >= level {
            return Ok(());
        }
        Err(refused(format!(
            "this cluster is at feature level {level}, but lectern-server {version} only knows {max_feature_level}; \
             install the same release as on the other nodes"
        )))
    }
}

/// An operator's request about a node.
#[derive(Clone, Copy, Debug)]
enum Wished {
    Drained(NodeId),
    Restored(NodeId),
    Removed(NodeId),
}

impl Wished {
    fn ask(self) -> Ask {
        match self {
            Self::Drained(node) => Ask::Drain(node),
            Self::Restored(node) => Ask::Restore(node),
            Self::Removed(node) => Ask::Remove(node),
        }
    }

    fn kind(self) -> Kind {
        match self {
            Self::Drained(node) => Kind::Drain(node),
            Self::Restored(node) => Kind::Restore(node),
            Self::Removed(node) => Kind::Remove(node),
        }
    }

    fn is_in(self, node: &node::Node) -> bool {
        let wish = |of| node.members().roster().desired(of);
        match self {
            Self::Drained(node) => wish(node) == DesiredState::Drained,
            Self::Restored(node) => wish(node) == DesiredState::Stay,
            Self::Removed(node) => wish(node) == DesiredState::Leave,
        }
    }
}

fn refused(text: String) -> Status {
    errors::status(Code::FailedPrecondition, reasons::MEMBERSHIP, text)
}

/// The cluster's secret goes into the answer: not where others could read along.
fn require_private(origin: &Origin, secured: bool) -> Result<(), Status> {
    let loopback = origin.address.is_some_and(|address| address.ip().to_canonical().is_loopback());
    if secured || loopback {
        return Ok(());
    }
    let message =
        "a joining node gets the cluster's secret, which needs TLS or a single machine; give the nodes certificates";
    Err(errors::status(Code::FailedPrecondition, reasons::MEMBERSHIP, message))
}

/// A configuration brings no time of its own, and the state's clock stands still where nobody writes: what happened later is
/// shown as no earlier.
fn never_runs_back(events: &mut [MembershipEvent]) {
    let mut latest = 0;
    for event in events {
        latest = event.at_ms.max(latest);
        event.at_ms = latest;
    }
}

fn event(event: &internal::MembershipEventRecord) -> MembershipEvent {
    let internal::MembershipEventRecord { at_ms, index, operator, text } = event.clone();
    MembershipEvent { at_ms, index, operator, text }
}

#[tonic::async_trait]
impl MembershipService for Api {
    async fn join(&self, request: Request<JoinRequest>) -> Result<Response<JoinResponse>, Status> {
        require_private(&Origin::of(&request), self.node.tls().is_some())?;
        self.at_leader(request, async |_, request| self.admit(request).await).await
    }

    async fn create_join_token(
        &self,
        request: Request<CreateJoinTokenRequest>,
    ) -> Result<Response<CreateJoinTokenResponse>, Status> {
        self.for_operator(request, async |operator, request| self.make_token(&operator, request).await).await
    }

    async fn list_join_tokens(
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

    async fn revoke_join_token(
        &self,
        request: Request<RevokeJoinTokenRequest>,
    ) -> Result<Response<RevokeJoinTokenResponse>, Status> {
        self.for_operator(request, async |operator, request| {
            let id = lectern_lms::from_hex(&request.token_id)
                .ok_or_else(|| errors::invalid(reasons::JOIN_TOKEN, "a join token's id is 64 hexadecimal digits"))?;
            self.change::<()>(&operator.name, Kind::RevokeJoinToken(id)).await?;
            tracing::info!(operator = operator.name, id = request.token_id, "revoked a join token");
            Ok(RevokeJoinTokenResponse {})
        })
        .await
    }

    async fn drain_node(&self, request: Request<DrainNodeRequest>) -> Result<Response<DrainNodeResponse>, Status> {
        self.for_operator(request, async |operator, DrainNodeRequest { node_id, only_ask }| {
            let text = self.wish(&operator, &Wished::Drained(node_id), only_ask).await?;
            Ok(DrainNodeResponse { text })
        })
        .await
    }

    async fn restore_node(
        &self,
        request: Request<RestoreNodeRequest>,
    ) -> Result<Response<RestoreNodeResponse>, Status> {
        self.for_operator(request, async |operator, RestoreNodeRequest { node_id, only_ask }| {
            let text = self.wish(&operator, &Wished::Restored(node_id), only_ask).await?;
            Ok(RestoreNodeResponse { text })
        })
        .await
    }

    async fn remove_node(&self, request: Request<RemoveNodeRequest>) -> Result<Response<RemoveNodeResponse>, Status> {
        self.for_operator(request, async |operator, RemoveNodeRequest { node_id, only_ask }| {
            let text = self.wish(&operator, &Wished::Removed(node_id), only_ask).await?;
            Ok(RemoveNodeResponse { text })
        })
        .await
    }

    async fn transfer_leader(
        &self,
        request: Request<TransferLeaderRequest>,
    ) -> Result<Response<TransferLeaderResponse>, Status> {
        self.for_operator(request, async |operator, TransferLeaderRequest { node_id, only_ask }| {
            let text = self.hand_over(&operator, node_id, only_ask).await?;
            Ok(TransferLeaderResponse { text })
        })
        .await
    }

    async fn list_membership_events(
        &self,
        request: Request<ListMembershipEventsRequest>,
    ) -> Result<Response<ListMembershipEventsResponse>, Status> {
        self.for_operator(request, async |_, _| {
            self.node.read(|_, _| ()).await.map_err(|error| errors::from_node(&error))?;
            let mut events: Vec<_> = self.node.members().events().iter().map(event).collect();
            never_runs_back(&mut events);
            events.reverse();
            Ok(ListMembershipEventsResponse { events })
        })
        .await
    }

    async fn purge_disks(&self, request: Request<PurgeDisksRequest>) -> Result<Response<PurgeDisksResponse>, Status> {
        self.for_operator(request, async |operator, _| {
            let body = internal::command::Body::PurgeDisks(internal::PurgeDisks { operator: operator.name });
            self.propose_secret(&Caller::with_token(Vec::new()), body).await
        })
        .await
    }

    async fn correct_time(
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
    fn a_history_that_is_shown_never_runs_back() {
        let mut events: Vec<_> = [5, 3, 9].map(|at_ms| MembershipEvent { at_ms, ..MembershipEvent::default() }).into();
        never_runs_back(&mut events);
        assert_eq!(events.iter().map(|event| event.at_ms).collect::<Vec<_>>(), [5, 5, 9]);
    }

    #[test]
    fn the_clusters_secret_is_told_over_tls_or_on_one_machine() {
        let from = |address: &str| Origin::from(Some(address.parse().unwrap()), None);
        assert!(require_private(&from("127.0.5.1:1"), false).is_ok());
        assert!(require_private(&from("[::ffff:127.0.0.1]:1"), false).is_ok());
        assert!(require_private(&from("10.0.0.1:1"), false).is_err());
        assert!(require_private(&from("10.0.0.1:1"), true).is_ok());
        assert!(require_private(&Origin::default(), false).is_err());
    }
}
