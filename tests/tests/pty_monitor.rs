//! Tests the monitor in a real terminal, against real nodes.

use std::time::Duration;

use lectern_client::{Client, ClientOptions, OperatorKey};
use lectern_tests::pty_suite::Subject;
use lectern_tests::terminal::{Exit, Launch, TIMEOUT, Terminal};
use lectern_tests::{Cluster, wait};
use rustix::process::Signal;

/// Prepares to launch the monitor in a terminal that is wide enough for all of its text.
fn launch(cluster: &Cluster) -> Launch {
    cluster.person("lectern-monitor").full_screen().size(120, 40)
}

/// Uses a single-node cluster, because it starts quickly.
fn subject() -> Subject {
    let cluster = Cluster::bootstrap(1).started();
    let launch = launch(&cluster);
    Subject { launch, ready: "Leader: node 1", idle_keys: "space", keep_alive: Box::new(cluster) }
}

lectern_tests::pty_suite!(subject);

/// Text that the monitor shows when all three nodes are healthy.
const HEALTHY: &str = "All 3 nodes are up. Submissions continue if one fails.";

fn start_monitor(cluster: &Cluster) -> Terminal {
    let mut terminal = launch(cluster).start();
    terminal.wait_for(HEALTHY);
    terminal
}

/// Pauses the screen while it shows a healthy cluster. Retries, because on a busy machine the status can change just
/// before the pause.
fn pause_when_healthy(terminal: &mut Terminal) {
    loop {
        terminal.wait_for(HEALTHY);
        terminal.keys("space");
        terminal.wait_for("paused");
        if terminal.screen().contains(HEALTHY) {
            return;
        }
        terminal.keys("space");
    }
}

#[test]
fn shows_leader_failure_and_new_leader() {
    let mut cluster = Cluster::start();
    let mut terminal = start_monitor(&cluster);
    let killed = cluster.kill_leader();
    terminal.wait_for(&format!("Node {killed} (leader) went down."));
    wait::until_true("the leader to appear in the headline and the event list", || {
        let (next, screen) = (cluster.await_leader(), terminal.screen());
        screen.contains(&format!("Leader: node {next}")) && screen.contains(&format!("Node {next} elected"))
    });
    terminal.wait_for("2 of 3 nodes are up. One more failure stops submissions.");
    cluster.start_node(killed);
    terminal.wait_for(&format!("Node {killed} is back after"));
    terminal.wait_for(HEALTHY);
}

#[test]
fn history_outlasts_the_restart_of_all_nodes() {
    let mut cluster = Cluster::start();
    let await_events = |cluster: &Cluster, texts: &[&str]| {
        wait::until_true(&format!("the history to have {texts:?}"), || {
            let history = cluster.monitor().run_line("history").stdout;
            texts.iter().all(|text| history.contains(text))
        });
    };

    let follower = cluster.await_follower();
    cluster.terminate(follower);
    cluster.start_node(follower);
    let stop = [format!("Node {follower} was stopped."), format!("Node {follower} is back after")];
    await_events(&cluster, &[&stop[0], &stop[1]]);

    (1..=3).for_each(|node| _ = cluster.terminate(node));
    cluster.start_all();
    let joined = cluster.add_node();
    await_events(&cluster, &[&stop[0], &stop[1], &format!("Node {joined} joined the cluster.")]);
}

#[test]
fn only_operators_get_warnings() {
    let mut cluster = Cluster::start();
    let leader = cluster.await_leader();
    cluster.kill(leader % 3 + 1);

    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let address = cluster.address(leader);
    let warnings = |operator| {
        let options = ClientOptions { operator, ..ClientOptions::new(vec![address.clone()]) };
        let status = runtime.block_on(async { Client::connect(options)?.status_with_events(&address, 1).await });
        status.expect("the leader answers").warnings
    };

    let key = OperatorKey::load(&cluster.data_dir(leader), "ada").expect("the node has a key");
    wait::until("a warning about the dead peer", TIMEOUT, || warnings(Some(key.clone())).pop());
    assert_eq!(warnings(None), []);
}

#[test]
#[ignore = "slow"]
fn keeps_listing_nodes_during_total_outage() {
    let mut cluster = Cluster::start();
    let mut terminal = start_monitor(&cluster);
    cluster.kill_all();
    terminal.wait_for("No node is reachable");
    for node in 1..=3 {
        terminal.wait_for(&cluster.address(node));
    }
    cluster.start_all();
    terminal.wait_for(HEALTHY);
}

#[test]
#[ignore = "slow"]
fn finds_cluster_that_starts_later() {
    let mut cluster = Cluster::bootstrap(3);
    let mut terminal = launch(&cluster).start();
    terminal.wait_for("No node is reachable");
    // A single node knows all the members, but can't elect a leader.
    cluster.start_node(2);
    terminal.wait_for("No majority");
    terminal.wait_for("1 of 3 nodes is up, and 2 are needed");
    cluster.start_all();
    terminal.wait_for(HEALTHY);
}

#[test]
#[ignore = "slow"]
fn frozen_node_does_not_block_updates() {
    let mut cluster = Cluster::start();
    let mut terminal = start_monitor(&cluster);
    let follower = cluster.await_follower();
    // After SIGSTOP, the node still accepts connections but never responds.
    cluster.signal(follower, "STOP");
    terminal.wait_for(&format!("Node {follower} stopped answering."));
    terminal.wait_for("2 of 3 nodes are up");
    cluster.signal(follower, "CONT");
    terminal.wait_for_all(&[&format!("Node {follower} froze."), &format!("Node {follower} is back after")]);
    terminal.wait_for(HEALTHY);
}

#[test]
#[ignore = "slow"]
fn shows_the_current_rate_of_writes() {
    let cluster = Cluster::start();
    let mut terminal = start_monitor(&cluster);
    terminal.wait_for("0/s, peak");
    // Generate writes by creating accounts.
    let admin = cluster.admin();
    for number in 0..20 {
        admin.run(&["account", "create", &format!("user{number}"), "--name", "Somebody"]).ok();
    }
    terminal.wait_until("a rate of writes above nothing", |screen| {
        let line = screen.lines().find(|line| line.contains("writes")).unwrap_or_default();
        line.contains("peak") && !line.contains("peak 0/s")
    });
}

#[test]
#[ignore = "slow"]
fn bracket_keys_cycle_through_node_screens() {
    let cluster = Cluster::start();
    let mut terminal = start_monitor(&cluster);
    terminal.keys("g enter");
    terminal.wait_for("cluster / node 1");
    terminal.wait_for("Seen by other nodes");
    terminal.wait_for(&cluster.address(1));
    terminal.keys("]");
    terminal.wait_for("cluster / node 2");
    terminal.keys("[ [");
    terminal.wait_for("cluster / node 3");
    terminal.keys("esc");
    terminal.wait_gone("Seen by other nodes");
    terminal.quit_with("q");
}

#[test]
#[ignore = "slow"]
fn paused_screen_catches_up_on_resume() {
    let mut cluster = Cluster::start();
    let mut terminal = start_monitor(&cluster);
    pause_when_healthy(&mut terminal);
    let killed = cluster.fail_over();
    let screen = terminal.screen();
    assert!(screen.contains(HEALTHY), "{screen}");
    terminal.wait_quiet(Duration::from_secs(1));
    terminal.keys("space");
    terminal.wait_for(&format!("Node {killed} (leader) went down."));
}

#[test]
#[ignore = "slow"]
fn paste_triggers_no_shortcuts() {
    let subject = subject();
    let mut terminal = subject.start();
    terminal.paste("q q q");
    terminal.keys("?");
    terminal.wait_for("Keys of this screen");
    terminal.keys("esc /");
    terminal.paste("leader q");
    terminal.wait_for("/leader q");
    terminal.keys("esc");
    terminal.wait_gone("/leader q");
    terminal.signal(Signal::TERM);
    assert_eq!(terminal.exit(), Exit::code(143));
}

#[test]
#[ignore = "slow"]
fn log_is_readable_on_smallest_screen() {
    let cluster = Cluster::start();
    let mut terminal = launch(&cluster).size(40, 10).start();
    terminal.wait_for("leader");
    // The last node's row fits too.
    terminal.wait_for(" 3  ");
    terminal.keys("tab G");
    terminal.wait_for("started.");
}
