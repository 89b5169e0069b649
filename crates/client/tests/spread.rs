//! Tests that open programs spread their watches and reads over the members.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use lectern_client::{Client, ClientOptions, EventStream, Link, WatchItem};
use lectern_proto::v1;
use tokio::task::JoinSet;
use tonic::Code;

use crate::support::{Cluster, Fault, status};

/// So many that a member is left out by chance in fewer than one of ten million runs.
const PROGRAMS: usize = 48;

fn cluster() -> Cluster {
    let cluster = Cluster::start(3);
    cluster.world().sends_heartbeat = true;
    cluster
}

/// Opens programs that only know the first node, and waits until they use all three. Their first reads wait for the
/// move, however busy the machine is.
async fn spread_programs(cluster: &Cluster) -> Vec<(Client, EventStream)> {
    let programs = open_programs_with(&cluster.options(&[0]));
    await_readers(cluster, &programs, &[0, 1, 2]).await;
    programs
}

/// Opens programs whose reads don't wait long for a member that never answers.
fn open_impatient_programs(cluster: &Cluster) -> Vec<(Client, EventStream)> {
    open_programs_with(&ClientOptions { connect_timeout: Duration::from_secs(2), ..cluster.options(&[0]) })
}

fn open_programs_with(options: &ClientOptions) -> Vec<(Client, EventStream)> {
    let open = |_| {
        let client = Client::connect(options.clone()).unwrap();
        let events = client.watch_and_spread();
        (client, events)
    };
    (0..PROGRAMS).map(open).collect()
}

/// Makes a read, and returns the node that answered it.
async fn reader(cluster: &Cluster, client: &Client) -> usize {
    client.call(v1::WhoAmIRequest {}).await.unwrap();
    cluster.received::<v1::WhoAmIRequest>().last().unwrap().node
}

/// Waits until the programs read from exactly these nodes, and each has one watch stream there.
async fn await_readers(cluster: &Cluster, programs: &[(Client, EventStream)], nodes: &[usize]) {
    let deadline = Instant::now() + Duration::from_mins(2);
    loop {
        let mut readers = Vec::new();
        for (client, _) in programs {
            readers.push(reader(cluster, client).await);
        }
        let mut watched: Vec<_> =
            cluster.world().watches.iter().filter(|(_, sender)| !sender.is_closed()).map(|(node, _)| *node).collect();
        readers.sort_unstable();
        watched.sort_unstable();
        if readers == watched && readers.iter().collect::<BTreeSet<_>>() == nodes.iter().collect() {
            return;
        }
        assert!(Instant::now() < deadline, "reads go to {readers:?}, and watches to {watched:?}");
    }
}

/// Sends an event on every open watch stream.
fn send(cluster: &Cluster, index: u64, kind: v1::EventKind) {
    for (_, sender) in &cluster.world().watches {
        let _ = sender.try_send(Ok(v1::WatchEvent { index, kind: kind.into(), ..Default::default() }));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn programs_spread_at_start_and_after_failure() {
    let cluster = cluster();
    let mut programs = spread_programs(&cluster).await;
    cluster.kill(0);
    await_readers(&cluster, &programs, &[1, 2]).await;
    send(&cluster, 5, v1::EventKind::Grade);
    let is_grade = |item| matches!(item, Some(Ok(WatchItem::Event(event))) if event.index == 5);
    assert!(is_grade(programs[0].1.next().await), "moving causes no reload");
}

#[tokio::test(flavor = "multi_thread")]
async fn only_uploads_leave_the_one_connection() {
    let cluster = cluster();
    let programs = spread_programs(&cluster).await;

    for (client, _) in &programs {
        cluster.world().received.clear();
        client.call(v1::RevokeTokenRequest { token_id: "x".repeat(200_000) }).await.unwrap();
        client.call(v1::SaveDraftRequest::default()).await.unwrap_err();
        client.call(v1::PutChunkRequest::default()).await.unwrap_err();
        client.call(v1::WhoAmIRequest {}).await.unwrap();

        let [write, autosave, upload, read] = cluster.world().received.clone().try_into().unwrap();
        assert_eq!([write.from, autosave.from], [read.from; 2]);
        assert_eq!(upload.node, 0, "an upload goes to the leader");
        // Connections to different nodes can have the same local port.
        assert_ne!((upload.node, upload.from), (read.node, read.from));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn calls_and_watch_leave_a_node_that_answers_no_ping() {
    let cluster = cluster();
    let programs = open_programs_with(&cluster.short_attempt_options(&[0]));
    await_readers(&cluster, &programs, &[0, 1, 2]).await;

    cluster.freeze(2);
    cluster.world().watches.retain(|(node, _)| *node != 2);
    let mut calls = JoinSet::new();
    for (client, _) in &programs {
        let client = client.clone();
        calls.spawn(async move { client.call(v1::WhoAmIRequest {}).await.unwrap() });
    }
    calls.join_all().await;

    await_readers(&cluster, &programs, &[0, 1]).await;
}

/// A slow election ends the watches on all nodes.
#[tokio::test(flavor = "multi_thread")]
async fn watch_without_leader_keeps_its_connection() {
    let cluster = cluster();
    let programs = spread_programs(&cluster).await;
    let connections = async || {
        let mut connections = Vec::new();
        for (client, _) in &programs {
            reader(&cluster, client).await;
            connections.push(cluster.received::<v1::WhoAmIRequest>().last().unwrap().from);
        }
        connections
    };
    let before = connections().await;

    let watches = std::mem::take(&mut cluster.world().watches);
    for (_, sender) in watches {
        let _ = sender.try_send(Err(status(Code::Unavailable, "NO_LEADER")));
    }
    await_readers(&cluster, &programs, &[0, 1, 2]).await;

    assert_eq!(connections().await, before);
}

#[tokio::test(flavor = "multi_thread")]
async fn unusable_member_is_skipped_silently() {
    for is_dead in [true, false] {
        let cluster = cluster();
        if is_dead {
            cluster.kill(2);
        } else {
            cluster.world().behind = Some(2);
        }
        let programs = open_impatient_programs(&cluster);
        await_readers(&cluster, &programs, &[0, 1]).await;
        assert!(programs.iter().all(|(client, _)| matches!(*client.link().borrow(), Link::Up { .. })));
        assert!(cluster.received::<v1::WhoAmIRequest>().iter().all(|call| call.node != 2));
    }
}

/// While a class arrives, a member can be too slow to open a watch.
#[tokio::test(flavor = "multi_thread")]
async fn slow_member_gets_its_share_later() {
    let cluster = cluster();
    cluster.world().behind = Some(2);
    let programs = open_impatient_programs(&cluster);
    await_readers(&cluster, &programs, &[0, 1]).await;

    cluster.world().behind = None;
    send(&cluster, 5, v1::EventKind::Heartbeat);
    await_readers(&cluster, &programs, &[0, 1, 2]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn failed_reader_is_left_until_its_next_heartbeat() {
    let cluster = cluster();
    let programs = spread_programs(&cluster).await;
    let mut moved = None;
    for (client, _) in &programs {
        if reader(&cluster, client).await == 2 {
            moved = Some(client);
        }
    }
    let client = moved.unwrap();
    cluster.fail::<v1::WhoAmIRequest>([Fault::Refuse(Code::Unavailable, "NO_LEADER")]);
    assert_ne!(reader(&cluster, client).await, 2);
    assert_ne!(reader(&cluster, client).await, 2, "the next read doesn't wait for that node again");
    send(&cluster, 5, v1::EventKind::Heartbeat);
    await_readers(&cluster, &programs, &[0, 1, 2]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn calls_stay_away_from_a_node_that_cannot_forward() {
    let cluster = cluster();
    let mut programs = spread_programs(&cluster).await;
    let (client, events) = &mut programs[0];
    let own_node = reader(&cluster, client).await;
    cluster.fail::<v1::WhoAmIRequest>([Fault::Refuse(Code::Unavailable, "NO_LEADER")]);
    assert_ne!(reader(&cluster, client).await, own_node);

    let mut status = client.status().await.unwrap();
    status.nodes[0].client_unreachable = true;
    let kind = v1::EventKind::Heartbeat.into();
    let heartbeat = v1::WatchEvent { index: 5, kind, status: Some(Box::new(status)), ..Default::default() };
    for (_, sender) in &cluster.world().watches {
        let _ = sender.try_send(Ok(heartbeat.clone()));
    }
    send(&cluster, 6, v1::EventKind::Grade);
    events.next().await.unwrap().unwrap();

    assert_ne!(reader(&cluster, client).await, own_node);
}

#[tokio::test(flavor = "multi_thread")]
async fn plain_calls_stay_on_first_node() {
    let cluster = cluster();
    for _ in 0..PROGRAMS {
        let client = cluster.client(&[0]);
        client.status().await.unwrap();
        assert_eq!(reader(&cluster, &client).await, 0);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn shared_read_follows_events_writes_and_accounts() {
    let cluster = cluster();
    let client = cluster.client(&[0]);
    let mut events = client.watch_and_spread();
    let attempts = async || client.call(v1::ListAttemptsRequest::default()).await.unwrap().attempts.len();
    let add_attempt = || cluster.world().attempts.push(v1::Submission::default());

    assert_eq!(tokio::join!(attempts(), attempts()), (0, 0));
    assert_eq!(cluster.received::<v1::ListAttemptsRequest>().len(), 1);

    add_attempt();
    client.call(v1::SubmitRequest::default()).await.unwrap();
    assert_eq!(attempts().await, 1);

    add_attempt();
    client.set_token(None);
    assert_eq!(attempts().await, 2);

    add_attempt();
    send(&cluster, 9, v1::EventKind::Submission);
    events.next().await.unwrap().unwrap();
    assert_eq!(attempts().await, 3);
}
