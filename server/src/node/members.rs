//! Replicated cluster membership: the members, the join tokens, and a history of changes.
//!
//! Like the course data, this state is deterministic: the same entries in the same order give the same result on every
//! node. Each change is added to the hash chain. The state is written in the same batch as the applied index, so it is
//! part of every snapshot.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{
    ClusterChange, CreateJoinToken, Describe, Enrol, Enrolled, JoinTokenRecord, MemberCard, MembersRecord,
    MembershipEventRecord, Outcome, RedeemJoinToken, Refusal, cluster_change::Kind, outcome,
};
use lectern_proto::v1::{ClusterEventKind, JoinToken, WorkerKind};
use lectern_raft::eraftpb::ConfState;
use lectern_raft::membership::{Record, Roster, RosterError, Stage};
use lectern_raft::{NodeId, OpenError, decode_conf_state};
use prost::Message;
use tonic::Code;

use super::Member;
use crate::services::reasons;
use crate::store::{AppliedMeta, StateDb, StoreProblem};

/// The maximum number of stored join tokens, including expired and used-up ones.
const MAX_TOKENS: usize = 64;
const MAX_EVENTS: usize = 64;

/// The replicated membership state.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Members {
    roster: Roster,
    tokens: Vec<JoinTokenRecord>,
    events: Vec<MembershipEventRecord>,
}

/// The log index and time of the entry being applied.
#[derive(Clone, Copy, Debug)]
pub(crate) struct EntryContext {
    pub(crate) index: u64,
    /// Cluster time, in Unix milliseconds.
    pub(crate) now_ms: i64,
}

impl Members {
    /// Returns the initial membership for a configuration, before any changes.
    pub(crate) fn initial(conf_state: &ConfState) -> Self {
        let mut roster = Roster::default();
        roster.apply_conf_state(conf_state);
        Self { roster, ..Self::default() }
    }

    /// Loads the membership from the state database, or derives it from the Raft configuration if none is stored.
    pub(crate) fn load(state: &StateDb, meta: &AppliedMeta) -> Result<Self, StoreProblem> {
        let damaged = |what| StoreProblem::Damaged { what, path: state.path().display().to_string() };
        if let Some(record) = state.members()? {
            return Self::decode(&record).map_err(|_| damaged("the record of the members"));
        }
        let conf_state = decode_conf_state(&meta.conf_state).ok_or_else(|| damaged("the configuration"))?;
        Ok(Self::initial(&conf_state))
    }

    pub(crate) fn decode(record: &[u8]) -> Result<Self, String> {
        let record = MembersRecord::decode(record).map_err(|problem| problem.to_string())?;
        let roster = Roster::decode(&record.roster).map_err(|problem: OpenError| problem.to_string())?;
        Ok(Self { roster, tokens: record.join_tokens, events: record.events })
    }

    /// Encodes the membership for storage in the state database.
    pub(crate) fn encode(&self) -> Vec<u8> {
        let record = MembersRecord {
            roster: self.roster.encode(),
            join_tokens: self.tokens.clone(),
            events: self.events.clone(),
        };
        record.encode_to_vec()
    }

    /// Returns the roster: each node's ID, disk incarnation and desired state.
    pub(crate) fn roster(&self) -> &Roster {
        &self.roster
    }

    /// Returns the join tokens, oldest first.
    pub(crate) fn tokens(&self) -> &[JoinTokenRecord] {
        &self.tokens
    }

    /// Returns the membership history, oldest first.
    pub(crate) fn events(&self) -> &[MembershipEventRecord] {
        &self.events
    }

    /// Returns the stage and details of all current and joining members.
    pub(crate) fn present(&self) -> BTreeMap<NodeId, (Stage, Member)> {
        let present = self.roster.records().iter().filter(|(_, record)| record.stage != Stage::Removed);
        present.map(|(node, record)| (*node, (record.stage, member_from_card(&decode_card(record))))).collect()
    }

    /// Returns a node's card (its addresses and version), or `None` if the node is unknown or removed. The card is
    /// empty until the node has reported its details.
    pub(crate) fn card(&self, node: NodeId) -> Option<MemberCard> {
        self.roster.records().get(&node).filter(|record| record.stage != Stage::Removed).map(decode_card)
    }

    pub(crate) fn has_left(&self, node: NodeId) -> bool {
        self.roster.records().get(&node).is_some_and(|record| record.stage == Stage::Removed)
    }

    pub(crate) fn removed_count(&self) -> u64 {
        self.roster.records().values().filter(|record| record.stage == Stage::Removed).count() as u64
    }

    /// Finds the node that enrolled with this disk incarnation, even if it has since been removed.
    pub(crate) fn enrolled_as(&self, incarnation: &str) -> Option<(NodeId, &Record)> {
        let found = self.roster.records().iter().find(|(_, record)| record.incarnation.as_deref() == Some(incarnation));
        found.map(|(node, record)| (*node, record))
    }

    /// Applies a Raft configuration change and adds it to the history.
    pub(crate) fn apply_conf_change(&mut self, ctx: EntryContext, before: &ConfState, after: &ConfState) {
        self.roster.apply_conf_state(after);
        for (node, kind) in role_changes(before, after) {
            self.record_change(ctx, "", node, kind);
        }
    }

    /// Records that the cluster was recovered from a single node after losing its majority.
    pub(crate) fn apply_recovery(&mut self, ctx: EntryContext, conf_state: &ConfState) {
        self.roster.apply_recovery(conf_state);
        for &node in &conf_state.voters {
            self.record_change(ctx, "", node, ClusterEventKind::Recovered);
        }
    }

    /// Applies a membership change. A refused change is returned as a normal outcome.
    pub(crate) fn apply(&mut self, ctx: EntryContext, change: ClusterChange) -> Outcome {
        let ClusterChange { operator, kind } = change;
        let applied = match kind {
            Some(Kind::Enrol(enrol)) => self.enrol(ctx, enrol),
            Some(Kind::Describe(describe)) => self.describe(ctx, describe),
            Some(Kind::Drain(node)) => self.set_desired_state(
                ctx,
                &operator,
                node,
                |roster| roster.drain(node, true),
                ClusterEventKind::Drained,
            ),
            Some(Kind::Restore(node)) => self.set_desired_state(
                ctx,
                &operator,
                node,
                |roster| roster.drain(node, false),
                ClusterEventKind::Undrained,
            ),
            Some(Kind::Remove(node)) => {
                self.set_desired_state(ctx, &operator, node, |roster| roster.remove(node), ClusterEventKind::Leaving)
            }
            Some(Kind::CreateJoinToken(token)) => self.create_token(ctx, &operator, token),
            Some(Kind::RevokeJoinToken(id)) => self.revoke_token(ctx, &operator, &id),
            Some(Kind::RedeemJoinToken(redeem)) => self.redeem_token(ctx, redeem),
            None => Err(refusal(Code::InvalidArgument, reasons::MEMBERSHIP, "the change says nothing".into())),
        };
        let result = match applied {
            Ok(response) => outcome::Result::Response(response),
            Err(refusal) => outcome::Result::Refusal(refusal),
        };
        Outcome { result: Some(result), ..Outcome::default() }
    }

    /// Checks that this disk incarnation may enrol with the token. Runs before the entry is proposed, and again when it
    /// is applied.
    pub(crate) fn may_enrol(&self, incarnation: &str, token_id: &[u8], now_ms: i64) -> Result<(), Refusal> {
        if let Some((node, record)) = self.enrolled_as(incarnation) {
            if record.stage == Stage::Removed {
                return Err(roster_refusal(&RosterError::Removed(node)));
            }
            // The node is retrying after a lost response, so accept its token even if the token is now used up.
            if decode_card(record).join_token_id == token_id {
                return Ok(());
            }
        }
        self.usable_token(token_id, now_ms).map(|_| ())
    }

    /// Checks that this disk incarnation may receive the cluster secret. The incarnation must be allowed to enrol, and
    /// its token must not have been revoked since the enrolment. This check runs only in the membership service.
    /// Applying a repeated enrolment needs no such check, because it just returns the same node ID.
    pub(crate) fn may_join(&self, incarnation: &str, token_id: &[u8], now_ms: i64) -> Result<(), Refusal> {
        self.may_enrol(incarnation, token_id, now_ms)?;
        if self.tokens.iter().any(|token| token.token_id == token_id) {
            return Ok(());
        }
        let message = "the join token was revoked, or forgotten since it was used up; ask an operator for another one (lectern-monitor members token create)";
        Err(refusal(Code::PermissionDenied, reasons::JOIN_TOKEN, message.into()))
    }

    /// Returns the position of a token that can admit another node.
    fn usable_token(&self, token_id: &[u8], now_ms: i64) -> Result<usize, Refusal> {
        let deny = |why: &str| {
            let message = format!("{why}; ask an operator for another one (lectern-monitor members token create)");
            refusal(Code::PermissionDenied, reasons::JOIN_TOKEN, message)
        };
        let found = self.tokens.iter().position(|token| token.token_id == token_id);
        let position = found.ok_or_else(|| deny("this cluster does not know the join token"))?;
        let token = &self.tokens[position];
        if token.worker.is_some() {
            return Err(wrong_machine(token));
        }
        if token.uses_left == 0 {
            return Err(deny("the join token has been used up"));
        }
        if token.expires_at_ms <= now_ms {
            return Err(deny("the join token has expired"));
        }
        Ok(position)
    }

    /// Checks that a worker may redeem a token, and returns the token's position. The worker that redeemed a token may
    /// do so again until the token expires. Runs before the entry is proposed, and again when it is applied.
    pub(crate) fn may_redeem(&self, redeem: &RedeemJoinToken, now_ms: i64) -> Result<usize, Refusal> {
        let deny = |why: &str| {
            let message = format!("{why}; ask an operator for another one (lectern-monitor add)");
            refusal(Code::PermissionDenied, reasons::JOIN_TOKEN, message)
        };
        let found = self.tokens.iter().position(|token| token.token_id == redeem.token_id);
        let position = found.ok_or_else(|| deny("this cluster does not know the join token"))?;
        let token = &self.tokens[position];
        if token.worker.as_ref().is_none_or(|worker| worker.kind != redeem.kind) {
            return Err(wrong_machine(token));
        }
        // Check whether another machine has since joined under the same worker name, using a newer token. If so, a
        // retry with the old token must fail, or it would displace that machine.
        let is_replaced = self.tokens[position + 1..].iter().any(|it| it.worker == token.worker && it.uses_left == 0);
        if token.uses_left == 0 && (token.claim != redeem.claim || is_replaced) {
            return Err(deny("the join token has been used up"));
        }
        if token.expires_at_ms <= now_ms {
            return Err(deny("the join token has expired"));
        }
        Ok(position)
    }

    fn redeem_token(&mut self, ctx: EntryContext, redeem: RedeemJoinToken) -> Result<Vec<u8>, Refusal> {
        let position = self.may_redeem(&redeem, ctx.now_ms)?;
        let token = &mut self.tokens[position];
        let is_retry = token.uses_left == 0;
        (token.uses_left, token.claim) = (0, redeem.claim);
        let response = token_to_proto(token).encode_to_vec();
        if !is_retry {
            let host = token.worker.as_ref().map_or("", |worker| &worker.host);
            let (kind, creator) = (machine_kind(token), creator_name(&token.created_by));
            let text = format!("the {kind} at {host} joins, with {creator}'s token");
            self.record_event(ctx, "", text);
        }
        Ok(response)
    }

    fn enrol(&mut self, ctx: EntryContext, enrol: Enrol) -> Result<Vec<u8>, Refusal> {
        let card = enrol.card.unwrap_or_default();
        self.may_enrol(&enrol.incarnation, &card.join_token_id, ctx.now_ms)?;
        let enrolled = self.enrolled_as(&enrol.incarnation);
        let is_retry = enrolled.is_some_and(|(_, record)| decode_card(record).join_token_id == card.join_token_id);
        let node_id =
            self.roster.enrol(&enrol.incarnation, card.encode_to_vec()).map_err(|error| roster_refusal(&error))?;
        if !is_retry {
            let position = self.usable_token(&card.join_token_id, ctx.now_ms)?;
            let token = &mut self.tokens[position];
            token.uses_left -= 1;
            let text = format!(
                "node {node_id} at {} has a number, with {}'s token",
                card.peer_address,
                creator_name(&token.created_by)
            );
            self.record_event(ctx, "", text);
        }
        Ok(Enrolled { node_id }.encode_to_vec())
    }

    fn describe(&mut self, ctx: EntryContext, describe: Describe) -> Result<Vec<u8>, Refusal> {
        let Describe { node_id, card } = describe;
        let before = self.card(node_id).unwrap_or_default();
        let after = MemberCard { join_token_id: before.join_token_id.clone(), ..card.unwrap_or_default() };
        self.roster.set_metadata(node_id, after.encode_to_vec()).map_err(|error| roster_refusal(&error))?;
        if !before.peer_address.is_empty() && before.peer_address != after.peer_address {
            self.record_event(ctx, "", format!("node {node_id} has moved to {}", after.peer_address));
        }
        Ok(Vec::new())
    }

    fn set_desired_state(
        &mut self,
        ctx: EntryContext,
        operator: &str,
        node: NodeId,
        change: impl FnOnce(&mut Roster) -> Result<(), RosterError>,
        kind: ClusterEventKind,
    ) -> Result<Vec<u8>, Refusal> {
        change(&mut self.roster).map_err(|error| roster_refusal(&error))?;
        self.record_change(ctx, operator, node, kind);
        Ok(Vec::new())
    }

    fn create_token(&mut self, ctx: EntryContext, operator: &str, token: CreateJoinToken) -> Result<Vec<u8>, Refusal> {
        if self.tokens.len() >= MAX_TOKENS {
            let spent = |token: &JoinTokenRecord| token.uses_left == 0 || token.expires_at_ms <= ctx.now_ms;
            let oldest = self.tokens.iter().position(spent).ok_or_else(|| {
                let message = format!("there are {MAX_TOKENS} join tokens that can be used; revoke some first");
                refusal(Code::ResourceExhausted, reasons::JOIN_TOKEN, message)
            })?;
            self.tokens.remove(oldest);
        }
        let uses = token.uses.max(1);
        let record = JoinTokenRecord {
            token_id: token.token_id,
            label: token.label,
            created_by: operator.into(),
            created_at_ms: ctx.now_ms,
            expires_at_ms: ctx.now_ms.saturating_add(token.lifetime_ms.max(0)),
            uses,
            uses_left: uses,
            worker: token.worker,
            claim: Vec::new(),
        };
        let response = token_to_proto(&record).encode_to_vec();
        let times = if uses == 1 { format!("one {}", machine_kind(&record)) } else { format!("{uses} nodes") };
        let label = if record.label.is_empty() { String::new() } else { format!(" ({})", record.label) };
        self.record_event(ctx, operator, format!("a token{label} for {times} to join with"));
        self.tokens.push(record);
        Ok(response)
    }

    fn revoke_token(&mut self, ctx: EntryContext, operator: &str, id: &[u8]) -> Result<Vec<u8>, Refusal> {
        let Some(position) = self.tokens.iter().position(|token| token.token_id == id) else {
            let message = "there is no such join token; list them to see which there are".into();
            return Err(refusal(Code::NotFound, reasons::JOIN_TOKEN, message));
        };
        let token = self.tokens.remove(position);
        self.record_event(ctx, operator, format!("the join token of {} is revoked", creator_name(&token.created_by)));
        Ok(Vec::new())
    }

    fn record_event(&mut self, ctx: EntryContext, operator: &str, text: String) {
        if self.events.len() >= MAX_EVENTS {
            self.events.remove(0);
        }
        let EntryContext { index, now_ms: at_ms } = ctx;
        self.events.push(MembershipEventRecord { at_ms, index, operator: operator.into(), text, ..Default::default() });
    }

    /// Records a change of a member, which also appears in the cluster's public history.
    fn record_change(&mut self, ctx: EntryContext, operator: &str, node: NodeId, kind: ClusterEventKind) {
        let change = match kind {
            ClusterEventKind::BecameVoter => "votes",
            ClusterEventKind::Drained => "is drained",
            ClusterEventKind::Undrained => "takes part again",
            ClusterEventKind::Leaving => "is to leave for good",
            ClusterEventKind::Left => "has left the cluster",
            ClusterEventKind::Recovered => "goes on alone: a lost majority was given up",
            _ => "is a learner",
        };
        self.record_event(ctx, operator, format!("node {node} {change}"));

        if let Some(event) = self.events.last_mut() {
            event.node_id = node;
            event.set_kind(kind);
        }
    }
}

pub(crate) fn token_to_proto(token: &JoinTokenRecord) -> JoinToken {
    JoinToken {
        token_id: lectern_lms::to_hex(&token.token_id),
        label: token.label.clone(),
        created_by: token.created_by.clone(),
        created_at_ms: token.created_at_ms,
        expires_at_ms: token.expires_at_ms,
        uses: token.uses,
        uses_left: token.uses_left,
        worker: token.worker.clone(),
    }
}

/// Converts a member's details to a card, without a join token.
pub(crate) fn card_of(member: &Member) -> MemberCard {
    MemberCard {
        client_address: member.client_address.clone(),
        peer_address: member.peer_address.clone(),
        version: member.version.clone(),
        max_feature_level: member.max_feature_level,
        join_token_id: Vec::new(),
    }
}

fn decode_card(record: &Record) -> MemberCard {
    // Cards in the log were encoded by this cluster's nodes, so decoding shouldn't fail.
    MemberCard::decode(&*record.metadata).unwrap_or_default()
}

fn member_from_card(card: &MemberCard) -> Member {
    Member {
        client_address: card.client_address.clone(),
        peer_address: card.peer_address.clone(),
        version: card.version.clone(),
        max_feature_level: card.max_feature_level,
    }
}

fn machine_kind(token: &JoinTokenRecord) -> &'static str {
    match &token.worker {
        None => "node",
        Some(worker) if worker.kind() == WorkerKind::Tutor => "tutor",
        Some(_) => "runner",
    }
}

fn wrong_machine(token: &JoinTokenRecord) -> Refusal {
    let kind = machine_kind(token);
    let program = if token.worker.is_some() { kind } else { "server" };
    let message = format!("the join token is for a {kind}; use it with `lectern-{program} join`");
    refusal(Code::PermissionDenied, reasons::JOIN_TOKEN, message)
}

fn creator_name(name: &str) -> &str {
    if name.is_empty() { "an operator" } else { name }
}

fn refusal(code: Code, reason: &str, message: String) -> Refusal {
    Refusal { code: code.into(), reason: reason.into(), message, ..Refusal::default() }
}

fn roster_refusal(error: &RosterError) -> Refusal {
    let code = match error {
        RosterError::Unknown(_) => Code::NotFound,
        RosterError::NoIncarnation => Code::InvalidArgument,
        RosterError::Removed(_) | RosterError::Leaving(_) => Code::FailedPrecondition,
    };
    refusal(code, reasons::MEMBERSHIP, error.to_string())
}

/// Returns what a configuration change does to each affected node. An outgoing voter counts as a voter until the
/// joint configuration ends.
fn role_changes(before: &ConfState, after: &ConfState) -> Vec<(NodeId, ClusterEventKind)> {
    let role = |conf: &ConfState, node: &NodeId| {
        if conf.voters.contains(node) || conf.voters_outgoing.contains(node) {
            ClusterEventKind::BecameVoter
        } else if conf.learners.contains(node) || conf.learners_next.contains(node) {
            ClusterEventKind::BecameLearner
        } else {
            ClusterEventKind::Left
        }
    };
    let all = [before, after].into_iter().flat_map(|conf| {
        conf.voters.iter().chain(&conf.learners).chain(&conf.learners_next).chain(&conf.voters_outgoing).copied()
    });
    let nodes: std::collections::BTreeSet<NodeId> = all.collect();
    let changed = nodes.into_iter().filter(|node| role(before, node) != role(after, node));
    let change = |node| match (role(before, &node), role(after, &node)) {
        (ClusterEventKind::Left, ClusterEventKind::BecameLearner) => (node, ClusterEventKind::Joined),
        (_, kind) => (node, kind),
    };
    changed.map(change).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR_MS: i64 = 3_600_000;

    fn at(index: u64, now_ms: i64) -> EntryContext {
        EntryContext { index, now_ms }
    }

    fn conf(voters: &[NodeId], learners: &[NodeId]) -> ConfState {
        ConfState { voters: voters.to_vec(), learners: learners.to_vec(), ..ConfState::default() }
    }

    fn three_voters() -> Members {
        Members::initial(&conf(&[1, 2, 3], &[]))
    }

    fn by_ada(kind: Kind) -> ClusterChange {
        ClusterChange { operator: "ada".into(), kind: Some(kind) }
    }

    fn token(id: u8, uses: u32) -> ClusterChange {
        let (token_id, label) = (vec![id; 32], "rack 4".to_owned());
        by_ada(Kind::CreateJoinToken(CreateJoinToken { token_id, label, lifetime_ms: HOUR_MS, uses, worker: None }))
    }

    fn enrol(incarnation: &str, token: u8) -> ClusterChange {
        let card = MemberCard { peer_address: "h:1".into(), join_token_id: vec![token; 32], ..MemberCard::default() };
        let enrol = Enrol { incarnation: incarnation.into(), card: Some(card) };
        ClusterChange { operator: String::new(), kind: Some(Kind::Enrol(enrol)) }
    }

    /// Returns the node's id, or the refusal's message.
    fn try_enrol(members: &mut Members, entry: EntryContext, incarnation: &str, token: u8) -> Result<u64, String> {
        match members.apply(entry, enrol(incarnation, token)).result.unwrap() {
            outcome::Result::Response(bytes) => Ok(Enrolled::decode(&*bytes).unwrap().node_id),
            outcome::Result::Refusal(refusal) => Err(refusal.message),
        }
    }

    #[test]
    fn retried_enrolment_returns_same_id() {
        let mut members = three_voters();
        members.apply(at(5, 0), token(7, 1));
        assert_eq!(try_enrol(&mut members, at(6, 1), "d4", 7), Ok(4));
        assert_eq!(members.tokens()[0].uses_left, 0);
        assert_eq!(
            try_enrol(&mut members, at(7, 2 * HOUR_MS), "d4", 7),
            Ok(4),
            "a retry succeeds with a spent, expired token"
        );
        assert!(try_enrol(&mut members, at(8, 2), "d5", 7).unwrap_err().contains("used up"));
        members.apply(at(9, 3), by_ada(Kind::Remove(4)));
        assert!(try_enrol(&mut members, at(10, 4), "d4", 7).unwrap_err().contains("was removed"));
    }

    #[test]
    fn rejects_unknown_expired_and_revoked_tokens() {
        let mut members = three_voters();
        members.apply(at(5, 0), token(7, 2));
        assert!(try_enrol(&mut members, at(6, 1), "d4", 8).unwrap_err().contains("does not know"));
        assert!(try_enrol(&mut members, at(6, HOUR_MS), "d4", 7).unwrap_err().contains("expired"));
        assert_eq!(
            try_enrol(&mut members, at(7, HOUR_MS - 1), "d4", 7),
            Ok(4),
            "rejected requests don't use up the token"
        );
        members.apply(at(8, 2), by_ada(Kind::RevokeJoinToken(vec![7; 32])));
        assert!(try_enrol(&mut members, at(9, 3), "d5", 7).unwrap_err().contains("does not know"));
        assert!(members.tokens().is_empty());
    }

    #[test]
    fn enrolled_node_cannot_join_with_revoked_token() {
        let mut members = three_voters();
        members.apply(at(5, 0), token(7, 1));
        members.apply(at(6, 1), enrol("d4", 7));
        assert_eq!(members.may_join("d4", &[7; 32], 2 * HOUR_MS), Ok(()), "an enrolled node can retry its join");
        members.apply(at(7, 2), by_ada(Kind::RevokeJoinToken(vec![7; 32])));
        assert!(members.may_join("d4", &[7; 32], 3).unwrap_err().message.contains("was revoked"));
        members.apply(at(8, 3), token(8, 1));
        assert_eq!(members.may_join("d4", &[8; 32], 4), Ok(()), "the node can join with a new token");
        assert_eq!(try_enrol(&mut members, at(9, 4), "d4", 8), Ok(4));
        assert!(try_enrol(&mut members, at(10, 5), "d5", 8).unwrap_err().contains("used up"));
    }

    /// Returns a cluster with token 7 for a runner, and token 8 for a node.
    fn with_runner_token() -> Members {
        let mut members = three_voters();
        let worker = Some(lectern_proto::v1::Worker { kind: WorkerKind::Runner.into(), host: "r1".into() });
        let create = CreateJoinToken { token_id: vec![7; 32], lifetime_ms: HOUR_MS, worker, ..Default::default() };
        members.apply(at(5, 0), by_ada(Kind::CreateJoinToken(create)));
        members.apply(at(6, 0), token(8, 1));
        members
    }

    /// Returns the refusal's message, or an empty string if the token was redeemed.
    fn redeem(members: &mut Members, token: u8, kind: WorkerKind, claim: u8, now_ms: i64) -> String {
        let redeem = RedeemJoinToken { token_id: vec![token; 32], kind: kind.into(), claim: vec![claim] };
        match members.apply(at(7, now_ms), by_ada(Kind::RedeemJoinToken(redeem))).result.unwrap() {
            outcome::Result::Response(_) => String::new(),
            outcome::Result::Refusal(refusal) => refusal.message,
        }
    }

    #[test]
    fn worker_token_works_once() {
        let mut members = with_runner_token();
        assert_eq!(redeem(&mut members, 7, WorkerKind::Runner, 1, 1), "");
        assert!(redeem(&mut members, 7, WorkerKind::Runner, 2, 2).contains("used up"));
        assert_eq!(redeem(&mut members, 7, WorkerKind::Runner, 1, 3), "", "a retry");
        assert!(redeem(&mut members, 7, WorkerKind::Runner, 1, HOUR_MS).contains("expired"));
    }

    #[test]
    fn replaced_worker_cannot_reuse_its_join_token() {
        let mut members = with_runner_token();
        assert_eq!(redeem(&mut members, 7, WorkerKind::Runner, 1, 1), "");
        let worker = members.tokens()[0].worker.clone();
        let create = CreateJoinToken { token_id: vec![9; 32], lifetime_ms: HOUR_MS, worker, ..Default::default() };
        members.apply(at(8, 2), by_ada(Kind::CreateJoinToken(create)));
        assert_eq!(redeem(&mut members, 9, WorkerKind::Runner, 2, 3), "");
        assert!(redeem(&mut members, 7, WorkerKind::Runner, 1, 4).contains("used up"));
    }

    #[test]
    fn join_token_rejects_wrong_kind_of_machine() {
        let mut members = with_runner_token();
        assert!(try_enrol(&mut members, at(7, 1), "d4", 7).unwrap_err().contains("lectern-runner join"));
        assert!(redeem(&mut members, 7, WorkerKind::Tutor, 1, 1).contains("for a runner"));
        assert!(redeem(&mut members, 8, WorkerKind::Runner, 1, 1).contains("lectern-server join"));
        assert!(members.tokens().iter().all(|token| token.uses_left == 1));
    }

    #[test]
    fn token_limit_never_evicts_usable_tokens() {
        let mut members = three_voters();
        for id in 0..64 {
            members.apply(at(5, 0), token(id, 1));
        }
        let refused = members.apply(at(6, HOUR_MS - 1), token(100, 1));
        assert!(matches!(refused.result, Some(outcome::Result::Refusal(_))));
        members.apply(at(7, HOUR_MS), token(101, 1));
        assert_eq!((members.tokens().len(), &members.tokens()[63].token_id), (MAX_TOKENS, &vec![101; 32]));
    }

    #[test]
    fn join_token_is_kept_when_card_is_updated() {
        let mut members = three_voters();
        members.apply(at(5, 0), token(7, 1));
        members.apply(at(6, 1), enrol("d4", 7));
        let card = MemberCard { peer_address: "elsewhere:1".into(), ..MemberCard::default() };
        let describe = Kind::Describe(Describe { node_id: 4, card: Some(card) });
        members.apply(at(7, 2), ClusterChange { operator: String::new(), kind: Some(describe) });
        let card = members.card(4).unwrap();
        assert_eq!((&card.peer_address[..], card.join_token_id), ("elsewhere:1", vec![7; 32]));
        assert_eq!(members.events().last().unwrap().text, "node 4 has moved to elsewhere:1");
    }

    #[test]
    fn changes_are_kept_in_history_up_to_limit() {
        let mut members = three_voters();
        members.apply(at(5, 9), by_ada(Kind::Drain(3)));
        members.apply_conf_change(at(8, 10), &conf(&[1, 2, 3], &[4]), &conf(&[1, 2, 4], &[3]));
        members.apply_conf_change(at(9, 11), &conf(&[1, 2, 4], &[3]), &conf(&[1, 2, 4], &[]));
        let history: Vec<_> = members.events().iter().map(|event| (&event.operator[..], &event.text[..])).collect();
        let expected = [
            ("ada", "node 3 is drained"),
            ("", "node 3 is a learner"),
            ("", "node 4 votes"),
            ("", "node 3 has left the cluster"),
        ];
        assert_eq!(history, expected);
        for index in 0..200 {
            members.apply(at(index, 12), by_ada(Kind::Drain(1)));
        }
        assert_eq!((members.events().len(), members.events()[MAX_EVENTS - 1].index), (MAX_EVENTS, 199));
    }

    #[test]
    fn removal_is_reported_once_joint_configuration_ends() {
        let (before, after) = (conf(&[1, 2, 3], &[4]), conf(&[1, 2, 4], &[]));
        let joint = ConfState { voters_outgoing: vec![1, 2, 3], ..after.clone() };
        assert_eq!(role_changes(&before, &joint), [(4, ClusterEventKind::BecameVoter)]);
        assert_eq!(role_changes(&joint, &after), [(3, ClusterEventKind::Left)]);
        let demoted = ConfState { learners_next: vec![3], ..joint.clone() };
        assert_eq!(role_changes(&before, &demoted), [(4, ClusterEventKind::BecameVoter)]);
        assert_eq!(role_changes(&demoted, &conf(&[1, 2, 4], &[3])), [(3, ClusterEventKind::BecameLearner)]);
    }

    #[test]
    fn decoding_restores_members_and_detects_corruption() {
        let mut members = three_voters();
        members.apply(at(5, 0), token(7, 1));
        members.apply(at(6, 1), enrol("d4", 7));
        assert_eq!(Members::decode(&members.encode()), Ok(members.clone()));
        assert!(Members::decode(&members.encode()[3..]).is_err());
        members.apply_recovery(at(7, 2), &conf(&[2], &[]));
        assert_eq!((members.present().into_keys().collect::<Vec<_>>(), members.removed_count()), (vec![2], 3));
    }
}
