//! Tests which nodes the status probe asks.

use lectern_client::StatusProbe;

use crate::support::Cluster;

/// Probes the cluster's status once. Returns the indexes of the nodes that were asked, and the reported leader's id.
async fn sample(cluster: &Cluster, probe: &mut StatusProbe) -> (Vec<usize>, Option<u64>) {
    let leader = probe.sample().await.unwrap().leader();
    (std::mem::take(&mut cluster.world().status_calls), leader)
}

#[tokio::test(flavor = "multi_thread")]
async fn probe_normally_asks_only_one_node() {
    let cluster = Cluster::start(3);
    cluster.world().leader = Some(2);
    let mut probe = StatusProbe::new(cluster.client(&[0, 1, 2]));
    assert_eq!(sample(&cluster, &mut probe).await, (vec![0], Some(3)));
}

#[tokio::test(flavor = "multi_thread")]
async fn survey_asks_all_nodes_and_prefers_the_leader() {
    let cluster = Cluster::start(4);
    cluster.kill(3);
    cluster.world().leader = Some(1);

    let survey = StatusProbe::new(cluster.client(&[0, 1, 2, 3])).survey().await.unwrap();
    assert_eq!(survey.status.self_.unwrap().node_id, 2);
    assert_eq!(survey.others.unwrap().len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn asks_next_node_if_first_is_partitioned() {
    let cluster = Cluster::start(3);
    cluster.world().leader = Some(2);
    cluster.world().partitioned = Some(0);
    let mut probe = StatusProbe::new(cluster.client(&[0, 1, 2]));
    assert_eq!(sample(&cluster, &mut probe).await, (vec![0, 1], Some(3)));
}

#[tokio::test(flavor = "multi_thread")]
async fn probe_fails_only_if_no_node_answers() {
    let cluster = Cluster::start(2);
    let mut probe = StatusProbe::new(cluster.client(&[0, 1]));
    cluster.kill(0);
    cluster.world().leader = None;
    assert_eq!(sample(&cluster, &mut probe).await, (vec![1], None));
    cluster.kill(1);
    assert!(probe.sample().await.is_err());
}
