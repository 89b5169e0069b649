//! Tests of the screens' rendering and key handling.

use std::path::Path;

use lectern_proto::v1::{
    ClusterEvent, ClusterEventKind as Kind, Member, MemberStanding, NodeRole, NodeStatus, NodeWarning,
    SnapshotTransfer, TermStart,
};
use lectern_test_kit::screens::{Harness, check_guides, check_picture, check_released_keys, check_scopes};
use lectern_tui_kit::app::Input;
use lectern_tui_kit::demo::DemoApp;
use lectern_tui_kit::program::Incoming;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::ScreenId;
use lectern_tui_kit::theme::ThemeName;
use proptest::prelude::*;

use super::{Overview, SCOPES};
use crate::cli::Cli;
use crate::doctor::{Checkup, Finding, Level, Queue};
use crate::effects::{Effect, Message, Monitor, PollResult};
use crate::launcher::DemoCommand;
use crate::model::Model;
use crate::node_command::NodeCommand;
use crate::testing::{START_MS, address, answer, member, no_answer, with_events, with_members, without};

type MonitorHarness = Harness<Monitor>;

/// Delivers poll results to the overview screen, which receives them for as long as the program runs.
fn deliver(monitor: &mut MonitorHarness, answers: impl IntoIterator<Item = PollResult>) {
    for answer in answers {
        let message = Message::Status(answer);
        let incoming = Incoming::Message { to: Some(ScreenId(1)), request: RequestId(1), message };
        monitor.input(Input::Incoming(incoming));
    }
}

fn own_status(answer: &mut PollResult) -> &mut NodeStatus {
    answer.result.as_mut().unwrap().self_.as_mut().unwrap()
}

fn opened(ctx: RenderContext) -> MonitorHarness {
    Harness::with_render_context(Model::new((1..=3).map(address).collect()), Overview::default(), START_MS, ctx)
}

fn dark() -> MonitorHarness {
    opened(RenderContext::new(ThemeName::Dark, false))
}

/// Returns what node 2 reports after it has replaced node 1.
fn failover_events(at_ms: i64) -> Vec<ClusterEvent> {
    vec![
        ClusterEvent { duration_ms: 130_000, ..ClusterEvent::new(Kind::Outage, 0, at_ms - 7_200_000) },
        ClusterEvent { was_leader: true, ..ClusterEvent::new(Kind::Down, 1, at_ms) },
        ClusterEvent { term: 8, duration_ms: 68, ..ClusterEvent::new(Kind::Elected, 2, at_ms + 700) },
    ]
}

/// Simulates 100 seconds of writes, after which the leader fails and node 2 is elected.
fn after_failover(mut monitor: MonitorHarness) -> MonitorHarness {
    let mut commit = 1_204;
    for second in 0..100_u64 {
        commit += second * 7 % 50;
        deliver(&mut monitor, (1..=3).map(|node| answer(node, 1, 7, commit)));
        monitor.advance_time(1_000);
    }
    deliver(&mut monitor, [no_answer(1, "connection refused")]);
    monitor.advance_time(700);
    let candidate = |node: u64, role: NodeRole| {
        let mut reply = without(answer(node, 0, 8, commit), &[1]);
        own_status(&mut reply).role = role.into();
        reply
    };
    deliver(&mut monitor, [candidate(2, NodeRole::Candidate), candidate(3, NodeRole::Follower)]);
    monitor.advance_time(500);
    let mut behind = without(answer(3, 2, 8, commit - 150), &[1]);
    let own = own_status(&mut behind);
    own.clock_offset_seconds = Some(-1.25);
    own.notice = "the disk is almost full: 1.2 GiB of 40 GiB are free".into();
    let mut leader = with_events(without(answer(2, 2, 8, commit + 9), &[1]), &failover_events(START_MS + 100_000));
    let transfer = SnapshotTransfer {
        node_id: 3,
        sending: true,
        bytes_done: 12 << 20,
        bytes_total: 40 << 20,
        started_at_ms: START_MS,
        bytes_saved: 1_288 << 20,
        bytes_per_second: 4 << 20,
        resumed: 2,
    };
    let own = own_status(&mut leader);
    own.snapshots = vec![transfer];
    own.first_index = commit - 100;
    own.last_index += 3;
    own.term_starts.push(TermStart { index: commit + 1, term: 8 });
    deliver(&mut monitor, [leader, behind]);
    report_findings(&mut monitor);
    monitor.advance_time(12_000);
    monitor
}

/// Takes snapshots of the screen at common terminal sizes.
fn assert_snapshots(name: &str, monitor: &mut MonitorHarness) {
    for (width, height) in [(80, 24), (120, 40), (40, 12)] {
        monitor.size = (width, height);
        insta::assert_snapshot!(format!("{name}_{width}x{height}"), monitor.picture());
    }
}

#[test]
fn menu_finds_every_action_and_names_shell_commands() {
    let mut monitor = dark();
    let screens = [super::overview::SCOPE.name, super::overview::DEMO_SCOPE.name, super::node::SCOPE.name];
    lectern_test_kit::screens::check_menu(&monitor, &screens);
    lectern_test_kit::screens::check_subcommands::<Monitor>(&["status", "watch"]);

    for (query, command) in [
        ("backup", "$ lectern-server backup"),
        ("correct time", "$ lectern-monitor correct-time"),
        ("transfer leader", "▸ Make a node the leader"),
    ] {
        monitor.keys(":");
        monitor.type_text(query);
        monitor.assert_shows(command);
        monitor.keys("esc");
    }
}

#[test]
fn menu_points_to_facts_and_to_the_instructor_app() {
    let model = Model::new((1..=3).map(address).collect());
    let demo =
        Harness::with_render_context(model, Overview::for_demo(), START_MS, RenderContext::new(ThemeName::Dark, false));
    for mut monitor in [dark(), demo] {
        for (query, first) in [
            ("reset password", "▸ Reset a password"),
            ("add a user", "▸ Manage users"),
            ("logs", "▸ Go to the event log"),
            ("queue", "▸ Check the autograder"),
            ("last backup", "▸ Check the last backup"),
            ("health", "▸ Show the doctor's findings"),
        ] {
            monitor.keys(":");
            monitor.type_text(query);
            monitor.assert_shows(first);
            monitor.assert_hides("unavailable");
            monitor.keys("esc");
        }
    }
}

#[test]
fn shows_loading_before_first_response() {
    assert_snapshots("loading", &mut dark());
}

#[test]
fn renders_healthy_cluster() {
    let mut monitor = dark();
    deliver(&mut monitor, (1..=3).map(|node| answer(node, 1, 7, 1_204)));
    assert_snapshots("healthy", &mut monitor);
}

#[test]
fn renders_failover_history() {
    assert_snapshots("elected", &mut after_failover(dark()));
}

#[test]
fn guide_screenshot_is_up_to_date() {
    check_picture(Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs")), "failover", |ctx| {
        let mut monitor = after_failover(opened(ctx));
        monitor.size = (120, 36);
        monitor
    });
}

#[test]
fn shows_error_when_all_nodes_unreachable() {
    let mut monitor = dark();
    deliver(&mut monitor, (1..=3).map(|node| no_answer(node, "connection refused")));
    assert_snapshots("failed", &mut monitor);
}

#[test]
fn explains_lost_majority() {
    let mut monitor = dark();
    deliver(
        &mut monitor,
        [
            without(answer(2, 0, 7, 1_204), &[1, 3]),
            no_answer(1, "connection refused"),
            no_answer(3, "connection refused"),
        ],
    );
    assert_snapshots("no_majority", &mut monitor);
}

#[test]
fn isolated_leader_has_no_quorum() {
    let mut members = voters(3);
    for follower in &mut members[1..] {
        follower.silent_ms = Some(3_000);
    }

    let monitor = with_cluster(dark(), &[1, 2, 3], &members);
    monitor.assert_shows("2 of 3 nodes are up. Submissions wait until a leader is elected.");
    monitor.assert_hides("failure");
}

#[test]
fn partition_is_no_election() {
    let mut monitor = with_cluster(dark(), &[1, 2, 3], &voters(3));
    monitor.size = (120, 40);
    for _ in 0..3 {
        monitor.advance_time(2_000);
        deliver(&mut monitor, (1..=3).map(|node| without(answer(node, 0, 7, 1_204), &[1, 2, 3])));
    }

    monitor.assert_shows("No majority: the nodes can't reach each other. Nobody can submit.");
    monitor.assert_shows("Links  1─×─2  1─×─3  2─×─3");
    monitor.assert_shows("// cut off");
    monitor.assert_hides("elect");
}

#[test]
fn earlier_trouble_shows_beside_log_and_roles() {
    let mut events = failover_events(START_MS - 70_000);
    events.push(ClusterEvent::new(Kind::Back, 1, START_MS - 60_000));
    let mut monitor = dark();
    deliver(&mut monitor, (1..=3).map(|node| with_events(answer(node, 2, 8, 1_204), &events)));

    for size in [(125, 13), (80, 24), (120, 40)] {
        monitor.size = size;
        monitor.assert_shows("All 3 nodes are up");
        monitor.assert_shows("Last incident, 1 minute ago: Node 1 (leader) went down. Back after 10 s.");
        monitor.assert_shows("Node 1 is back after 10 s.");
        monitor.assert_shows("node 3  7■■■■");
        if size.1 > 13 {
            monitor.assert_shows("██×××××━━");
        }
    }
}

#[test]
fn node_page_shows_load_and_warnings() {
    let mut poll = answer(3, 1, 7, 1_204);
    poll.result.as_mut().unwrap().warnings =
        vec![NodeWarning { at_ms: START_MS, text: "cannot send\u{1b}[2J email".into() }];
    let mut monitor = as_operator();
    deliver(&mut monitor, [poll]);
    monitor.keys("enter");
    monitor.assert_shows("12% of a core");
    monitor.assert_shows("cannot send");
}

#[test]
fn panes_stay_in_place_during_failures() {
    for size in [(60, 24), (80, 24), (120, 40)] {
        let corners = |mut monitor: MonitorHarness| -> Vec<usize> {
            monitor.size = size;
            monitor.screen().lines().map(|line| line.matches(['╭', '┏']).count()).collect()
        };

        let healthy = corners(with_cluster(dark(), &[1, 2, 3], &voters(3)));
        assert_eq!(corners(after_failover(dark())), healthy);
        assert_eq!(corners(with_cluster(dark(), &[1, 2], &degraded()[..3])), healthy);
        assert_eq!(corners(with_cluster(dark(), &[], &voters(3))), healthy);
    }
}

#[test]
fn plain_mode_is_ascii_text() {
    let mut monitor = after_failover(opened(RenderContext::new(ThemeName::Mono, true)));
    assert_snapshots("plain", &mut monitor);
    assert!(monitor.screen().is_ascii());
}

#[test]
fn renders_node_details() {
    let mut monitor = after_failover(dark());
    monitor.keys("down down enter");
    monitor.assert_shows("state on disk 17.0 MiB");
    assert_snapshots("node", &mut monitor);
    monitor.keys("]");
    monitor.assert_shows("cluster / node 1");
    monitor.size = (80, 24);
    insta::assert_snapshot!("node_dead_80x24", monitor.picture());
}

#[test]
fn pressing_enter_on_an_event_opens_its_node() {
    let mut monitor = after_failover(dark());
    monitor.keys("tab");
    monitor.keys("enter");
    monitor.assert_shows("cluster / node");
    monitor.keys("esc G enter");
    monitor.assert_shows("This event is not about a single node.");
}

#[test]
fn node_table_can_be_filtered() {
    let mut monitor = after_failover(dark());
    monitor.keys("/");
    monitor.type_text("unreachable");
    monitor.assert_shows("1 of 3");
    monitor.assert_hides("candidate");
    assert_snapshots("filter", &mut monitor);
    monitor.size = (80, 24);
    monitor.keys("esc");
    monitor.assert_shows("follower");
}

#[test]
fn paused_screen_is_frozen_until_resumed() {
    let mut monitor = dark();
    monitor.size = (120, 40);
    deliver(&mut monitor, (1..=3).map(|node| answer(node, 1, 7, 1_204)));
    monitor.keys("space");
    let paused = monitor.screen();
    deliver(&mut monitor, (1..=3).map(|node| answer(node, 1, 7, 9_999)));
    monitor.advance_time(60_000);
    assert_eq!(monitor.screen(), paused);
    assert_snapshots("held", &mut monitor);
    monitor.size = (120, 40);
    monitor.keys("space");
    monitor.assert_shows("9999");
}

#[test]
fn polls_newly_discovered_nodes() {
    let mut monitor: MonitorHarness = Harness::new(Model::new(vec![address(1)]), Overview::default(), START_MS);
    deliver(&mut monitor, [answer(1, 1, 7, 1_204)]);
    let followed: Vec<&Effect> = monitor.effects().filter(|it| matches!(it, Effect::Poll { .. })).collect();
    assert_eq!(followed.len(), 3, "{followed:?}");
}

#[test]
fn strips_control_characters_from_node_status() {
    let mut monitor = dark();
    let mut hostile = answer(1, 1, 7, 1_204);
    let own = own_status(&mut hostile);
    own.notice = "\u{1b}[2J\u{202e}gone".into();
    own.version = "\u{1b}]0;owned\u{7}".into();
    own.client_address = "127.0.0.1:7600\u{1b}[H".into();
    deliver(&mut monitor, [hostile]);
    monitor.keys("enter");
    assert!(!monitor.screen().chars().any(|c| c.is_control() && c != '\n'), "{}", monitor.screen());
}

/// Simulates a cluster of `members` led by node 1, in which only the nodes in `answering` are still reachable.
fn with_cluster(mut monitor: MonitorHarness, answering: &[u64], members: &[Member]) -> MonitorHarness {
    let silent: Vec<u64> = (1..=members.len() as u64).filter(|node| !answering.contains(node)).collect();
    let everyone = (1..=members.len() as u64).map(|node| with_members(answer(node, 1, 7, 1_204), members.to_vec()));
    deliver(&mut monitor, everyone);
    monitor.advance_time(72_000);
    deliver(
        &mut monitor,
        answering.iter().map(|node| without(with_members(answer(*node, 1, 7, 1_204), members.to_vec()), &silent)),
    );
    deliver(&mut monitor, silent.iter().map(|node| no_answer(*node, "connection refused")));
    monitor
}

fn voters(count: u64) -> Vec<Member> {
    (1..=count).map(|node| member(node, MemberStanding::Voter)).collect()
}

/// Returns three voters and a spare node. One voter, node 3, has been offline for a while.
fn degraded() -> Vec<Member> {
    let mut members = voters(3);
    members[2] = Member {
        silent_ms: Some(72_000),
        healthy_ms: None,
        degraded: true,
        next: "offline 1:12; becomes a learner in 3:48; node 4 votes in its place".into(),
        ..members[2].clone()
    };
    let next = "becomes a voter in 3:48, in the place of node 3".into();
    members.push(Member { next, ..member(4, MemberStanding::Learner) });
    members
}

#[test]
fn offline_member_shows_pending_replacement() {
    let mut monitor = with_cluster(dark(), &[1, 2, 4], &degraded());
    assert_snapshots("degraded", &mut monitor);
    monitor.size = (80, 24);
    monitor.assert_shows("3 of 4 nodes are up. One more failure stops submissions.");
    monitor.keys("down down enter");
    monitor.assert_shows("It is offline 1:12");
}

#[test]
fn renders_offline_member_in_plain_mode() {
    let mut monitor = with_cluster(opened(RenderContext::new(ThemeName::Mono, true)), &[1, 2, 4], &degraded());
    assert_snapshots("degraded_plain", &mut monitor);
    assert!(monitor.screen().is_ascii());
}

#[test]
fn shows_membership_change_in_progress() {
    let mut members = voters(3);
    members[2] = member(3, MemberStanding::Leaving);
    members.push(member(4, MemberStanding::Joining));
    let mut monitor = dark();
    let joint = |node| {
        let mut reply = with_members(answer(node, 1, 7, 1_204), members.clone());
        reply.result.as_mut().unwrap().membership.as_mut().unwrap().joint = true;
        reply
    };
    deliver(&mut monitor, (1..=4).map(joint));
    assert_snapshots("joint", &mut monitor);
}

#[test]
fn shows_snapshot_progress_of_lagging_learner() {
    let mut members = voters(3);
    let next = "is catching up".into();
    members.push(Member { healthy_ms: None, next, ..member(4, MemberStanding::Learner) });
    let mut monitor = dark();
    let mut leader = with_members(answer(1, 1, 7, 1_204), members.clone());
    let transfer = SnapshotTransfer {
        node_id: 4,
        sending: true,
        bytes_done: 12 << 20,
        bytes_total: 40 << 20,
        started_at_ms: START_MS,
        ..SnapshotTransfer::default()
    };
    own_status(&mut leader).snapshots = vec![transfer];
    let mut learner = with_members(answer(4, 1, 7, 1_204), members.clone());
    own_status(&mut learner).applied_index = 0;
    let others = [2, 3].map(|node| with_members(answer(node, 1, 7, 1_204), members.clone()));
    deliver(&mut monitor, [leader, learner].into_iter().chain(others));
    assert_snapshots("catching_up", &mut monitor);
    monitor.size = (80, 24);
    monitor.keys("G enter");
    monitor.assert_shows("It is catching up");
}

#[test]
fn renders_five_nodes_with_one_drained() {
    let mut members = voters(5);
    members[4].drained = true;
    members[4].next = "keeps its vote: no spare is ready to take its place".into();
    assert_snapshots("five", &mut with_cluster(dark(), &[1, 2, 3, 4, 5], &members));
}

#[test]
fn drained_node_says_whether_it_can_be_switched_off() {
    let drained = |index: usize, answering: &[u64]| {
        let mut members = voters(3);
        members[index].drained = true;
        members[index].next = "leads on, because no other healthy voter is to stay".into();
        with_cluster(dark(), answering, &members)
    };
    drained(0, &[1, 2, 3]).assert_shows("Node 1 is drained and about to transfer leadership");
    drained(1, &[1, 2, 3]).assert_shows("Node 2 can be switched off; one more failure would then stop");
    drained(1, &[1, 2]).assert_shows("switching it off now would stop submissions");
}

/// Opens the monitor as an operator. The cluster has three healthy nodes, and node 3 is selected.
fn as_operator() -> MonitorHarness {
    let model = Model::new((1..=3).map(address).collect()).with_key_operator(Some("ada".into()));
    let mut monitor: MonitorHarness = Harness::new(model, Overview::default(), START_MS);
    deliver(&mut monitor, (1..=3).map(|node| answer(node, 1, 7, 1_204)));
    monitor.keys("G");
    monitor
}

/// Returns the fake leader's preview of a command.
fn preview_text(command: NodeCommand, node: u64) -> String {
    match command {
        NodeCommand::Transfer => format!("node {node} leads, and node 1 follows"),
        NodeCommand::Drain => format!("node {node} gives its vote to a spare"),
        NodeCommand::Restore => format!("node {node} may vote again"),
        NodeCommand::Remove => format!("node {node} leaves the cluster"),
    }
}

/// Acts as a leader that accepts every command. Returns the previews and commands that the screen requested.
fn accept_requests(monitor: &mut MonitorHarness) -> Vec<Effect> {
    let mut seen = Vec::new();
    monitor.settle(|effect| {
        seen.push(effect.clone());
        match effect {
            Effect::Preview { command, node } => Some(vec![Message::Preview(Ok(preview_text(*command, *node)))]),
            Effect::Execute { node, .. } => Some(vec![Message::Done(Ok(format!("node {node} leaves at once")))]),
            _ => None,
        }
    });
    seen.retain(|effect| !matches!(effect, Effect::Poll { .. } | Effect::Doctor));
    seen
}

#[test]
fn header_does_not_repeat_the_role_as_a_name() {
    let model = Model::new((1..=3).map(address).collect()).with_key_operator(Some("operator".into()));
    let mut monitor: MonitorHarness = Harness::new(model, Overview::default(), START_MS);
    deliver(&mut monitor, (1..=3).map(|node| answer(node, 1, 7, 1_204)));

    monitor.assert_shows("operator · live");
    assert!(!monitor.picture().contains("operator: "));
}

#[test]
fn removing_node_shows_preview_and_needs_confirmation() {
    let mut monitor = as_operator();
    monitor.assert_shows("operator: ada · live");
    monitor.keys("X");
    assert_eq!(accept_requests(&mut monitor), [Effect::Preview { command: NodeCommand::Remove, node: 3 }]);
    monitor.assert_shows("Remove node 3 from the cluster for good?");
    monitor.assert_shows("Node 3 leaves the cluster. Its number is never reused");
    insta::assert_snapshot!("remove_80x24", monitor.picture());
    monitor.keys("n");
    assert_eq!(accept_requests(&mut monitor), [], "declining sends no request");
    monitor.keys("X");
    accept_requests(&mut monitor);
    monitor.keys("y");
    assert_eq!(accept_requests(&mut monitor), [Effect::Execute { command: NodeCommand::Remove, node: 3 }]);
    monitor.assert_shows("Node 3 leaves at once.");
}

#[test]
fn transfers_leadership_from_node_screen() {
    let mut monitor = as_operator();
    monitor.keys("enter L");
    assert_eq!(accept_requests(&mut monitor), [Effect::Preview { command: NodeCommand::Transfer, node: 3 }]);
    monitor.keys("y");
    assert_eq!(accept_requests(&mut monitor), [Effect::Execute { command: NodeCommand::Transfer, node: 3 }]);
}

#[test]
fn dialogs_for_transferring_and_draining_show_a_preview() {
    for (key, order) in [("L", "transfer"), ("D", "drain")] {
        let mut monitor = as_operator();
        monitor.keys(key);
        accept_requests(&mut monitor);
        insta::assert_snapshot!(format!("{order}_80x24"), monitor.picture());
    }
}

#[test]
fn refused_preview_shows_error_without_dialog() {
    let mut monitor = as_operator();
    monitor.keys("D");
    monitor.settle(|effect| match effect {
        Effect::Poll { .. } | Effect::Doctor => None,
        _ => Some(vec![Message::Preview(Err(Failure::local("node 3 cannot be drained now: no spare is ready")))]),
    });
    monitor.assert_shows("Node 3 cannot be drained now: no spare is ready.");
    monitor.assert_hides("Drain node 3?");
}

#[test]
fn rejects_inapplicable_or_unauthorized_commands() {
    let mut monitor = as_operator();
    monitor.keys("R");
    monitor.assert_shows("Node 3 is not drained.");
    monitor.keys("g L");
    monitor.assert_shows("Node 1 is the leader already.");
    assert_eq!(accept_requests(&mut monitor), []);
    let mut guest = dark();
    deliver(&mut guest, (1..=3).map(|node| answer(node, 1, 7, 1_204)));
    guest.keys("X");
    guest.assert_shows("For operators: start with --cert and --key");
    assert_eq!(accept_requests(&mut guest), []);
}

#[test]
fn commands_are_disabled_in_log_pane() {
    let mut monitor = as_operator();
    monitor.keys("tab X");
    monitor.assert_shows("Press tab and select a node first");
    assert_eq!(accept_requests(&mut monitor), []);
    monitor.keys("tab X");
    assert_eq!(accept_requests(&mut monitor), [Effect::Preview { command: NodeCommand::Remove, node: 3 }]);
}

/// Answers the pending run of `doctor`.
fn report_findings(monitor: &mut MonitorHarness) {
    let finding = |check, level, message: &str, remedy: &str| Finding {
        check,
        level,
        message: message.into(),
        remedy: remedy.into(),
    };
    let findings = vec![
        finding("versions", Level::Ok, "all nodes run 0.1.0", ""),
        finding("disks", Level::Warning, "node 3 has 1.2 GiB free", "free some space"),
        finding("nodes", Level::Problem, "node 1 does not answer", "start it"),
    ];
    monitor.reply(
        |effect| *effect == Effect::Doctor,
        Message::Findings(Ok(Checkup { findings, queue: Queue::Length(12) })),
    );
}

#[test]
fn problem_shows_at_every_size() {
    let mut monitor = after_failover(dark());
    for _pane in ["nodes", "events"] {
        for width in [40, 60, 80, 125, 200] {
            for height in 10..=26 {
                monitor.size = (width, height);
                monitor.assert_shows("1 problem");
            }
        }

        monitor.size = (125, 13);
        monitor.assert_shows("Last backup: ");
        monitor.assert_shows("Autograder queue: 12 test runs waiting");
        monitor.keys("tab");
    }
}

#[test]
fn doctor_lists_worst_first_with_remedies() {
    let mut monitor = after_failover(dark());
    monitor.assert_shows("doctor: 1 problem, 1 warning");
    monitor.assert_shows("Autograder queue: 12 test runs waiting");
    monitor.keys("d");
    let screen = monitor.screen();
    let places = ["Remedy: start it", "Remedy: free some space", "versions"].map(|text| screen.find(text).unwrap());
    assert!(places.is_sorted(), "{screen}");
}

#[test]
fn doctor_runs_sooner_after_an_event() {
    let mut monitor = as_operator();
    report_findings(&mut monitor);
    for (wait_ms, poll, runs) in
        [(30_000, answer(1, 1, 7, 1_204), 1), (5_000, answer(1, 1, 7, 1_204), 0), (0, no_answer(3, "refused"), 1)]
    {
        monitor.advance_time(wait_ms);
        deliver(&mut monitor, [poll.clone(), poll]);
        assert_eq!(monitor.effects().filter(|effect| **effect == Effect::Doctor).count(), runs);
        (0..runs).for_each(|_| report_findings(&mut monitor));
    }
}

#[test]
fn only_the_demo_can_break_nodes() {
    let mut real = as_operator();
    real.keys("K I H S A W");
    assert_eq!(accept_requests(&mut real), []);
    let mut demo: MonitorHarness = Harness::new(Model::new(vec![address(1)]), Overview::for_demo(), START_MS);
    deliver(&mut demo, (1..=3).map(|node| answer(node, 1, 7, 1_204)));
    demo.start_demo(DemoApp::Monitor);
    demo.assert_shows("K kill  S restart  I isolate  H heal  a add  W writes on/off");
    demo.assert_shows("> student");
    demo.keys("right K S left I H A tab K W");
    let commands =
        [DemoCommand::Kill(2), DemoCommand::Restart(2), DemoCommand::Isolate(1), DemoCommand::Heal, DemoCommand::Add];
    let expected = [&[Effect::StartClass][..], &commands.map(Effect::Demo), &[Effect::StopClass]].concat();
    assert_eq!(accept_requests(&mut demo), expected);
}

/// The selection must stay on the killed node, so that `S` restarts it.
#[test]
fn the_demo_can_kill_the_leader_at_once() {
    let mut demo: MonitorHarness = Harness::new(Model::new(vec![address(1)]), Overview::for_demo(), START_MS);
    deliver(&mut demo, (1..=3).map(|node| answer(node, 2, 7, 1_204)));
    demo.start_demo(DemoApp::Monitor);
    demo.keys("K");
    assert!(accept_requests(&mut demo).contains(&Effect::Demo(DemoCommand::Kill(2))));

    deliver(&mut demo, (1..=3).map(|node| answer(node, 3, 8, 1_205)));
    demo.keys("S");
    assert!(accept_requests(&mut demo).contains(&Effect::Demo(DemoCommand::Restart(2))));

    // A node's page has nothing to suggest.
    demo.keys("enter");
    demo.assert_shows("> student");
    demo.assert_hides(" Try ");
}

#[test]
fn click_selects_card_then_opens_it() {
    let mut monitor = as_operator();
    monitor.size = (120, 40);
    monitor.screen();
    monitor.click(60, 4);
    monitor.assert_shows("┏ node 2");
    monitor.click(60, 4);
    monitor.assert_shows("cluster / node 2");
}

#[test]
fn card_tells_isolated_node_from_dead_one() {
    for (answering, is_cut_off) in [(&[1, 2, 3, 4][..], true), (&[1, 2, 4], false)] {
        let mut monitor = with_cluster(dark(), answering, &degraded());
        monitor.size = (120, 40);
        assert_eq!(monitor.screen().contains("cut off 1:12"), is_cut_off);
    }
}

#[test]
fn guides_are_up_to_date() {
    check_guides::<Cli>(Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs")), SCOPES);
}

#[test]
fn key_bindings_do_not_conflict() {
    check_scopes(SCOPES);
}

fn answers() -> impl Strategy<Value = PollResult> {
    let success = (1..=4_u64, 0..=4_u64, 1..9_u64, any::<u64>())
        .prop_map(|(node, leader, term, commit)| answer(node, leader, term, commit));
    prop_oneof![success, (1..=4_u64).prop_map(|node| no_answer(node, "connection refused"))]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn random_input_never_panics(
        steps in prop::collection::vec((answers(), "[a-zA-Z0-9/?:\\[\\] ]{0,3}", 0..60_000_i64), 0..40),
        sizes in prop::collection::vec((0..300_u16, 0..100_u16), 1..8),
    ) {
        let mut monitor = dark();
        for (at, (answer, typed, ms)) in steps.into_iter().enumerate() {
            if monitor.app().has_ended() {
                break;
            }
            deliver(&mut monitor, [answer]);
            monitor.type_text(&typed);
            monitor.keys(["enter", "esc", "tab", "down"][at % 4]);
            monitor.advance_time(ms);
            monitor.size = sizes[at % sizes.len()];
            monitor.screen();
        }
    }
}

#[test]
fn released_keys_toml_keeps_its_meaning() {
    check_released_keys("lectern-monitor", SCOPES, concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/released").as_ref());
}
