//! Tests of membership: growing a cluster, refusals, operators' requests, and a lost majority.

mod lab;

use crate::eventually;
use lab::Lab;
use lectern_proto::v1::{
    CreateJoinTokenRequest, DrainNodeRequest, IssueAdminCodeRequest, JoinRequest, ListJoinTokensRequest,
    ListMembershipEventsRequest, ListReceiptKeysRequest, RemoveNodeRequest, RestoreNodeRequest, RevokeJoinTokenRequest,
    TransferLeaderRequest,
};
use lectern_raft::Identity;
use lectern_rpc::proof::Prover;
use lectern_server::recover::Survivor;
use lectern_server::store::{Caches, NodeDisk};
use tonic::{Code, Status};

/// The incarnation (disk id) that a joining node sends.
const INCARNATION: &str = "01K4ZZZZZZZZZZZZZZZZZZZZZ1";
const FIRST_INCARNATION: &str = "01K4ZZZZZZZZZZZZZZZZZZZZZ2";

fn join_request(token: &str, incarnation: &str) -> JoinRequest {
    JoinRequest {
        token: token.into(),
        incarnation: incarnation.into(),
        client_address: "127.0.0.1:1".into(),
        peer_address: "127.0.0.1:2".into(),
        version: "9".into(),
        max_feature_level: lectern_proto::FORMAT,
        wants_authority: false,
    }
}

#[test]
#[ignore = "slow"]
fn added_members_are_kept_after_restart() {
    let mut lab = Lab::new(3, 1);
    let token = lab.token(2);
    for machine in [2, 3] {
        assert_eq!(lab.join(machine, &token).unwrap().node, machine as u64);
        assert_eq!(
            lab.join(machine, "not even looked at").unwrap().node,
            machine as u64,
            "a node that has already joined keeps its id"
        );
        lab.start(machine);
    }
    lab.await_members(&[1, 2, 3], &[]);
    for machine in [1, 2, 3] {
        lab.stop(machine);
    }
    for machine in [1, 2, 3] {
        lab.start(machine);
    }
    lab.await_members(&[1, 2, 3], &[]);
    // Node 2 received the earlier history only through a snapshot. As leader, it must still be able to serve that
    // history.
    lab.make_leader(2);
    let tokens = lab.operator_call_with_retry(2, &ListJoinTokensRequest {}).unwrap().tokens;
    assert_eq!((tokens.len(), tokens[0].uses, tokens[0].uses_left, &tokens[0].created_by[..]), (1, 2, 0, "ada"));
    let events = lab.operator_call_with_retry(2, &ListMembershipEventsRequest {}).unwrap().events;
    let has_event = |text: &str| events.iter().any(|event| event.text.contains(text));
    assert!(has_event("node 2 is a learner") && has_event("node 3 votes"), "{events:?}");
}

#[test]
fn rejects_invalid_join_tokens() {
    let lab = Lab::new(1, 1);
    let assert_refused = |token: &str, text: &str| {
        let status = lab.call(1, None, join_request(token, INCARNATION)).unwrap_err();
        assert!(status.message().contains(text), "{status:?}");
    };
    let token = lab.token(1);
    assert_refused("lcj_nonsense", "not a join token");
    let cluster = token.rsplit_once('.').unwrap().1;
    assert_refused(&token.replace(cluster, "01JZZZZZZZZZZZZZZZZZZZZZZZ"), "but this is cluster");
    let forged = format!("lcj_{}.{cluster}", "ab".repeat(32));
    assert_refused(&forged, "does not know the join token");
    assert_eq!(lab.call(1, None, join_request(&token, FIRST_INCARNATION)).unwrap().node_id, 2);
    assert_refused(&token, "used up");
    assert_eq!(
        lab.call(1, None, join_request(&token, FIRST_INCARNATION)).unwrap().node_id,
        2,
        "a retried join gets the same node id"
    );
    let token_id = lab.operator_call(1, ListJoinTokensRequest {}).unwrap().tokens[0].token_id.clone();
    lab.operator_call(1, RevokeJoinTokenRequest { token_id }).unwrap();
    let revoked = lab.call(1, None, join_request(&token, FIRST_INCARNATION)).unwrap_err();
    assert!(revoked.message().contains("was revoked"), "a retry fails once the token is revoked: {revoked:?}");
    let short = CreateJoinTokenRequest { lifetime_ms: 1, ..CreateJoinTokenRequest::default() };
    let created = lab.operator_call(1, short).unwrap();
    let expires_at_ms = created.info.unwrap().expires_at_ms;
    eventually("the token's end", || (lab.node(1).now_ms() > expires_at_ms).then_some(()));
    assert_refused(&created.token, "expired");
    let created = lab.operator_call(1, CreateJoinTokenRequest::default()).unwrap();
    let token_id = created.info.unwrap().token_id;
    lab.operator_call(1, RevokeJoinTokenRequest { token_id }).unwrap();
    assert_refused(&created.token, "does not know the join token");
    let endless = CreateJoinTokenRequest { lifetime_ms: i64::MAX, ..CreateJoinTokenRequest::default() };
    assert_eq!(lab.operator_call(1, endless).unwrap_err().code(), Code::InvalidArgument);
}

#[test]
fn rejects_outdated_or_misconfigured_joiner() {
    let lab = Lab::new(1, 1);
    let token = lab.token(1);
    let valid = || join_request(&token, INCARNATION);
    let assert_refused = |request: JoinRequest, text: &str| {
        let status = lab.call(1, None, request).unwrap_err();
        assert!(status.message().contains(text), "{status:?}");
    };
    assert_refused(JoinRequest { max_feature_level: 1, ..valid() }, "install the same release");
    assert_refused(JoinRequest { peer_address: "n4".into(), ..valid() }, "not HOST:PORT");
    assert_refused(JoinRequest { client_address: lab.client_address(1), ..valid() }, "node 1 uses");
    for incarnation in ["", "disk 4", &"x".repeat(10_000), "01K4ZZZZZZZZZZZZZZZZZZZZ\n1"] {
        assert_refused(join_request(&token, incarnation), "identify its disk");
    }
    for version in ["1\u{1b}[2J", &"9".repeat(100)] {
        assert_refused(JoinRequest { version: version.into(), ..valid() }, "release");
    }

    // An unknown token is rejected first.
    let cluster = token.rsplit_once('.').unwrap().1;
    let forged = format!("lcj_{}.{cluster}", "ab".repeat(32));
    assert_refused(JoinRequest { max_feature_level: 0, token: forged, ..valid() }, "does not know the join token");
    let tokens = lab.operator_call(1, ListJoinTokensRequest {}).unwrap().tokens;
    assert_eq!(tokens[0].uses_left, 1, "rejected joins don't consume the token");
}

#[test]
fn retried_join_returns_same_node_id() {
    let mut lab = Lab::new(2, 1);
    let token = lab.token(1);
    // Simulate a node that saved its incarnation and sent a join request, but crashed before the response arrived.
    let incarnation = ulid::Ulid::generate().to_string();
    let number = lab.call(1, None, join_request(&token, &incarnation)).unwrap().node_id;
    std::fs::create_dir_all(lab.data_dir(2)).unwrap();
    std::fs::write(lab.data_dir(2).join("joining"), &incarnation).unwrap();
    let identity = lab.join(2, &token).unwrap();
    assert_eq!((identity.node, identity.incarnation), (number, incarnation));
    lab.start(2);
    lab.await_members(&[1], &[number]);
    // The first join request had a different address. The cluster must switch to the node's current address.
    let node = |lab: &Lab| lab.node(1).status().nodes.into_iter().find(|node| node.node_id == number);
    eventually("the new address", || (node(&lab)?.client_address == lab.client_address(2)).then_some(()));
}

#[test]
fn rejects_member_with_wiped_disk() {
    let mut lab = Lab::new(3, 1);
    let token = lab.token(2);
    for machine in [2, 3] {
        lab.join(machine, &token).unwrap();
        lab.start(machine);
    }
    lab.await_members(&[1, 2, 3], &[]);
    lab.stop(3);
    let data = lab.data_dir(3);
    let joined = std::fs::read(data.join("joined.json")).unwrap();
    let before = NodeDisk::open(&data, &Caches::new(8 << 20, 8 << 20)).unwrap().identity.unwrap();
    std::fs::remove_dir_all(&data).unwrap();
    let disk = NodeDisk::open(&data, &Caches::new(8 << 20, 8 << 20)).unwrap();
    std::fs::write(data.join("joined.json"), joined).unwrap();
    lectern_raft::bootstrap_log(&disk.log, &Identity { incarnation: "another".into(), ..before }, &[]).unwrap();
    drop(disk);
    lab.start(3);
    eventually("the refusal", || {
        let nodes = lab.node(3).status().nodes;
        nodes.iter().any(|node| node.notice.contains("lost its disk")).then_some(())
    });
    assert_eq!(lab.node(3).status().self_.unwrap().applied_index, 0);
}

/// Node 4 joins and becomes leader while node 3 is down, so node 3 has never heard of its new leader.
#[test]
#[ignore = "slow"]
fn node_catches_up_from_unknown_leader() {
    let mut lab = Lab::new(5, 3);
    lab.await_members(&[1, 2, 3], &[]);
    lab.stop(3);
    let token = lab.token(2);
    for machine in [4, 5] {
        assert_eq!(lab.join(machine, &token).unwrap().node, machine as u64);
        lab.start(machine);
    }
    lab.await_members(&[1, 2, 3, 4, 5], &[]);
    lab.make_leader(4);
    let applied = |lab: &Lab, machine| lab.node(machine).status().self_.unwrap().applied_index;
    let leader_applied = applied(&lab, 4);
    lab.start(3);
    eventually("node 3 to have caught up", || (applied(&lab, 3) >= leader_applied).then_some(()));
}

#[test]
fn admin_calls_require_operator_key() {
    let lab = Lab::new(1, 1);
    lab.leader();
    let assert_refused = |status: Status| {
        assert_eq!(status.code(), Code::PermissionDenied);
        assert!(status.message().contains("operator.key"), "{status:?}");
    };
    let stranger = Prover::new([1; 32]);
    for prover in [None, Some(&stranger)] {
        assert_refused(lab.call(1, prover, CreateJoinTokenRequest::default()).unwrap_err());
        assert_refused(lab.call(1, prover, ListJoinTokensRequest {}).unwrap_err());
        assert_refused(lab.call(1, prover, RevokeJoinTokenRequest::default()).unwrap_err());
        assert_refused(lab.call(1, prover, ListMembershipEventsRequest {}).unwrap_err());
        assert_refused(
            lab.call(1, prover, IssueAdminCodeRequest { username: "admin".into(), create: false }).unwrap_err(),
        );
        assert_refused(lab.call(1, prover, RemoveNodeRequest { node_id: 1, only_ask: true }).unwrap_err());
        assert_refused(lab.call(1, prover, DrainNodeRequest { node_id: 1, only_ask: true }).unwrap_err());
        assert_refused(lab.call(1, prover, RestoreNodeRequest { node_id: 1, only_ask: true }).unwrap_err());
        assert_refused(lab.call(1, prover, TransferLeaderRequest { node_id: 1, only_ask: true }).unwrap_err());
    }
    assert!(lab.operator_call(1, ListJoinTokensRequest {}).unwrap().tokens.is_empty());
}

#[test]
fn operator_can_transfer_drain_restore_and_remove() {
    let mut lab = Lab::new(4, 3);
    lab.await_members(&[1, 2, 3], &[]);
    let leader = lab.leader();
    let other = if leader == 1 { 2 } else { 1 };
    let transfer = |to: usize, only_ask| TransferLeaderRequest { node_id: to as u64, only_ask };
    // A voter counts as healthy once it has every entry that was committed at least a second ago.
    let dry_run_text =
        eventually("another healthy voter", || lab.operator_call(other, transfer(other, true)).ok()).text;
    assert_eq!(dry_run_text, format!("node {leader} hands leadership to node {other}"));
    assert_eq!(lab.leader(), leader, "a dry run doesn't transfer leadership");
    assert_eq!(
        lab.operator_call_with_retry(other, &transfer(other, false)).unwrap().text,
        format!("node {other} leads")
    );
    // Repeat the request, as a client would after a lost response.
    assert_eq!(
        lab.operator_call_with_retry(leader, &transfer(other, false)).unwrap().text,
        format!("node {other} leads")
    );

    let drained = lab.leader();
    let drain = |only_ask| DrainNodeRequest { node_id: drained as u64, only_ask };
    eventually("a successor", || lab.operator_call(drained, drain(true)).ok());
    let text = lab.operator_call_with_retry(drained, &drain(false)).unwrap().text;
    assert!(text.contains("does not lead from now on"), "{text}");
    eventually("the next leader", || (lab.leader() != drained).then_some(()));
    let drained_member = || lab.membership()?.members.into_iter().find(|member| member.node_id == drained as u64);
    eventually("the drained node in the status", || drained_member()?.drained.then_some(()));
    let restore = RestoreNodeRequest { node_id: drained as u64, only_ask: false };
    assert!(lab.operator_call_with_retry(drained, &restore).unwrap().text.contains("may vote and lead again"));
    assert!(lab.operator_call_with_retry(drained, &restore).unwrap().text.contains("is not drained"), "asked again");

    let remove = |node_id| RemoveNodeRequest { node_id, only_ask: false };
    let refused = lab.operator_call_with_retry(drained, &remove(drained as u64)).unwrap_err();
    assert_eq!(refused.code(), Code::FailedPrecondition);
    assert!(refused.message().contains("let another node join first"), "{refused:?}");
    assert!(lab.operator_call_with_retry(1, &remove(9)).unwrap_err().message().contains("there is no node 9"));
    let token = lab.token(1);
    lab.join(4, &token).unwrap();
    lab.start(4);
    lab.await_members(&[1, 2, 3], &[4]);
    lab.stop(4);
    let signing_key_id =
        || lab.operator_call_with_retry(1, &ListReceiptKeysRequest {}).ok()?.keys.pop().map(|key| key.key_id);
    let old_key_id = eventually("a key that signs receipts", signing_key_id);
    // Remove node 4 while it is stopped. A running node exits when it is removed, which would end the test process.
    assert!(lab.operator_call_with_retry(1, &remove(4)).unwrap().text.contains("leaves at once"));
    lab.await_members(&[1, 2, 3], &[]);
    assert_eq!(lab.operator_call_with_retry(1, &remove(4)).unwrap().text, "node 4 has left the cluster", "asked again");
    let events = lab.operator_call_with_retry(1, &ListMembershipEventsRequest {}).unwrap().events;
    let history: Vec<_> = events.iter().map(|event| (&event.operator[..], &event.text[..])).collect();
    assert_eq!(history[..2], [("", "node 4 has left the cluster"), ("ada", "node 4 is to leave for good")]);
    eventually("a key that the removed node does not know", || (signing_key_id()? != old_key_id).then_some(()));
}

#[test]
fn recovers_cluster_from_single_survivor() {
    let mut lab = Lab::new(4, 3);
    lab.await_members(&[1, 2, 3], &[]);
    (1..=3).for_each(|machine| lab.stop(machine));
    let identity = Survivor::open(&lab.data_dir(2)).unwrap().recover().unwrap();
    lab.start(2);
    lab.await_members(&[2], &[]);
    assert_eq!(lab.membership().unwrap().epoch, identity.epoch);
    // Wipe node 3 before restarting it. With its old data, the node would exit because it was left out of the recovery.
    // That exit would end the test process.
    std::fs::remove_dir_all(lab.data_dir(3)).unwrap();
    let token = lab.token(1);
    assert_eq!(lab.join(3, &token).unwrap().node, 4, "node id 3 is not reused");
    lab.start(3);
    lab.await_members(&[2], &[4]);
}
