//! Fault tests: nodes that stop, lag or have a wrong clock, lost replies, and reused idempotency keys.

use lectern_client::Reason;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use lectern_client::{Link, new_key, v1};
use lectern_tests::cluster::{STEADY_LEADER, TIMEOUT, make_file};
use lectern_tests::load::{client, save_drafts, submit_request};
use lectern_tests::proxy::Proxy;
use lectern_tests::{Class, Cluster, Person, wait};

/// Starts three nodes with long election timeouts, so that the leader doesn't change by accident.
fn class_with_steady_leader() -> Class {
    Class::with_hw1_on(Cluster::bootstrap(3).with_config(STEADY_LEADER))
}

#[test]
fn submissions_succeed_with_one_node_down() {
    let mut class = Class::with_hw1(3, &[]);
    for node in 1..=3 {
        class.cluster.kill(node);
        class.student.submit_text("cs101/hw1", &format!("without {node}")).ok();
        class.cluster.start_node(node);
        class.cluster.await_leader();
        class.cluster.await_caught_up();
    }
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 3);
    class.cluster.assert_none_stopped();
}

#[test]
#[ignore = "slow"]
fn sigterm_transfers_leadership_and_exits_cleanly() {
    let mut class = class_with_steady_leader();
    let leader = class.cluster.await_leader();
    assert_eq!(class.cluster.terminate(leader), Some(0), "{}", class.cluster.log(leader));
    let log = class.cluster.log(leader);
    assert!(!log.contains("no other node took over the leadership in time"), "{log}");
    class.student.submit_text("cs101/hw1", "after the hand-over").ok();
}

/// Nodes 1 and 2 advertise a client address where nothing listens, so node 3 must end up as the leader.
#[test]
#[ignore = "slow"]
fn leader_with_wrong_client_address_steps_down() {
    let mut cluster = Cluster::bootstrap(3);
    let unused_address = cluster.address(1).replace(".1:7600", ".9:7600");
    let bad_config = format!("client_advertise = {unused_address:?}\n{STEADY_LEADER}");
    cluster.node_config = vec![(1, bad_config.clone()), (2, bad_config), (3, STEADY_LEADER.into())];
    cluster.start_all();
    cluster.kill(3);
    let leader = cluster.await_leader();
    cluster.start_node(3);
    wait::until_true("node 3 to lead", || cluster.await_leader() == 3);
    let status = cluster.status();
    let notice = status["nodes"][leader as usize - 1]["notice"].as_str().unwrap_or_default();
    assert!(notice.contains("correct `client_advertise`"), "{status}");
    cluster.assert_none_stopped();
}

#[test]
fn writes_fail_without_a_majority() {
    let mut class = Class::with_hw1(3, &[]);
    class.cluster.kill(1);
    class.cluster.kill(2);
    let ask = ["thread", "ask", "cs101/hw1", "--title", "Who is there?", "--body", "Anybody?", "--timeout", "3s"];
    let ran = class.student.run(&ask);
    assert!(ran.code == 4 || ran.code == 6, "{}: {}", ran.code, ran.stderr);
    let ran = class.student.run_with_input(&["submit", "cs101/hw1", "--text", "-", "--timeout", "3s"], "into the void");
    ran.assert_failed(5, "NOT submitted");
    let status = class.cluster.status();
    assert!(status["leader"].is_null(), "{status}");
    // By now, the node holds no more writes, and says at once that nothing was changed.
    let other = ["thread", "ask", "cs101/hw1", "--title", "Hello?", "--body", "Anybody?", "--timeout", "3s"];
    wait::until_true("a certain failure", || class.student.run(&other).code == 4);
    class.cluster.start_node(1);
    class.cluster.await_leader();
    class.student.submit_text("cs101/hw1", "with a majority").ok();
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 2, "the queued submission is sent first, exactly once");
}

#[test]
#[ignore = "slow"]
fn client_reconnects_when_majority_returns() {
    let mut class = Class::with_nodes(3);
    let program = client(&class.student, &class.cluster.address(3));
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let _changes = runtime.block_on(async { program.watch(0, Vec::new()) });
    let await_link = |description: &str, predicate: fn(&Link) -> bool| {
        let mut link = program.link();
        let link_matches = async { link.wait_for(predicate).await.is_ok() };
        let in_time = runtime.block_on(async { tokio::time::timeout(TIMEOUT, link_matches).await });
        assert_eq!(in_time, Ok(true), "the connection state never became {description}");
    };
    await_link("connected", |link| matches!(link, Link::Up { .. }));
    class.cluster.kill(1);
    class.cluster.kill(2);
    await_link("cut off", |link| matches!(link, Link::Retrying { .. }));
    class.cluster.start_node(1);
    await_link("connected again", |link| matches!(link, Link::Up { .. }));
}

#[test]
#[ignore = "long drill"]
fn lagging_node_catches_up_from_snapshot() {
    const ENTRIES: u64 = 10_000;
    let mut class = Class::with_nodes(3);
    class.cluster.extra_config = "[limits]\nlog_keep_entries = 2000\n".into();
    class.cluster.kill_all();
    class.cluster.start_all();
    class.assignment("hw1", &[]);
    let leader = class.cluster.await_leader();
    let behind = if leader == 3 { 2 } else { 3 };
    class.cluster.await_caught_up();
    class.cluster.kill(behind);
    let before = max_commit_index(&class);
    let endpoints = class.cluster.endpoints();
    save_drafts(&client(&class.student, &endpoints), 100, ENTRIES);
    assert!(max_commit_index(&class) >= before + ENTRIES);
    class.cluster.restart_and_catch_up(behind);
    let installed = class.cluster.metric_sum(behind, "lectern_snapshots_installed_total");
    assert!(installed > 0, "the log was compacted, so a snapshot was needed:\n{}", class.cluster.log(behind));
    // Check that the node really has the state: it must serve a read while only one other node is running.
    let other = (1..=3).find(|node| *node != behind && *node != leader).expect("three nodes");
    class.cluster.kill(other);
    let here = class.student.via(&class.cluster.address(behind));
    let draft = here.run(&["draft", "show", "cs101/hw1"]).json();
    assert_eq!(draft["revision"].as_u64(), Some(ENTRIES));
    class.cluster.assert_none_stopped();
}

fn max_commit_index(class: &Class) -> u64 {
    let status = class.cluster.status();
    let nodes = status["nodes"].as_array().expect("nodes").iter();
    nodes.filter_map(|node| node["commit"].as_u64()).max().expect("a commit index")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn requests_with_same_idempotency_key_create_one_submission() {
    let class = tokio::task::spawn_blocking(|| Class::with_hw1(3, &[]));
    let class = class.await.expect("the class starts");
    let first = client(&class.student, &class.cluster.address(1));
    let second = client(&class.student, &class.cluster.address(2));
    let key = new_key();
    let (one, two) = tokio::join!(
        first.call_with_key(&key, submit_request("once")),
        second.call_with_key(&key, submit_request("once"))
    );
    let id = |response: v1::SubmitResponse| response.submission.expect("submitted").submission_id;
    assert_eq!(id(one.expect("accepted")), id(two.expect("accepted")));
    let reused = first.call_with_key(&key, submit_request("something else")).await.expect_err("another request");
    assert!(reused.is_refused_for(Reason::KeyReused), "{reused:?}");
    let attempts = tokio::task::spawn_blocking(move || class.attempts(&class.student, "cs101/hw1"));
    assert_eq!(attempts.await.expect("counted"), 1);
}

#[test]
#[ignore = "slow"]
fn retrying_after_lost_reply_creates_one_submission() {
    let (class, proxy) = class_behind_proxy();
    class.assignment("hw1", &[]);
    let direct = class.cluster.address(1);
    let client = Arc::new(client(&class.student, &direct.replace(".1:7600", ".9:7600")));
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    runtime.block_on(client.call(v1::WhoAmIRequest {})).expect("the proxy forwards");
    proxy.drop_replies();
    let call = runtime.spawn({
        let client = Arc::clone(&client);
        async move { client.call(submit_request("heard once")).await }
    });
    let here = class.student.via(&direct);
    wait::until_true("the submission whose reply is lost", || class.attempts(&here, "cs101/hw1") == 1);
    assert!(!call.is_finished(), "the reply cannot have arrived");
    proxy.reset();
    let answer = runtime.block_on(call).expect("no panic").expect("the retry with the same key succeeds");
    assert_eq!(answer.submission.expect("submitted").attempt, 1);
    assert_eq!(class.attempts(&here, "cs101/hw1"), 1);
}

/// Starts a class whose instructor and student reach its only node through a proxy.
fn class_behind_proxy() -> (Class, Proxy) {
    let mut class = Class::with_nodes(1);
    let direct = class.cluster.address(1);
    let proxy_address = direct.replace(".1:7600", ".9:7600");
    class.cluster.kill(1);
    class.cluster.extra_config = format!("client_advertise = {proxy_address:?}\n");
    class.cluster.start_all();
    (class.instructor, class.student) = (class.instructor.via(&proxy_address), class.student.via(&proxy_address));
    (class, Proxy::start(&proxy_address, &direct))
}

/// Runs a command twice, and returns the second run's output. In the first run, the reply to the write that contains
/// `trigger` is lost.
fn repeat_after_lost_reply(proxy: &Proxy, person: &Person, trigger: &str, args: &[&str]) -> serde_json::Value {
    let mut runs = (0..3).map(|spared| {
        proxy.drop_replies_after(trigger, spared);
        let run = person.start(&[args, &["--timeout", "3s"]].concat()).finish();
        proxy.reset();
        run
    });

    // A preview contains the write. If its reply is lost, the server counts as unreachable, and nothing has changed.
    let lost = runs.find(|run| run.code != 4).expect("a run gets past the previews");
    assert_eq!(lost.code, 6, "{}: {}", lost.command, lost.stderr);
    person.run(args).json()
}

#[test]
#[ignore = "slow"]
fn repeating_command_after_lost_reply_adds_time_and_attempts_once() {
    const REASON: &str = "a power cut in the lab";
    let (class, proxy) = class_behind_proxy();
    let (instructor, student) = (&class.instructor, &class.student);
    let repeat = |person: &Person, line: &str| {
        let args: Vec<_> = line.split(' ').chain(["--reason", REASON]).collect();
        let output = repeat_after_lost_reply(&proxy, person, REASON, &args);
        assert!(output["continued_from"].is_string(), "{line}: {output}");
        output
    };
    class.assignment("hw1", &["--due", "2099-01-10 12:00"]);
    instructor.run_line("allowance set cs101 late-days 3").ok();
    instructor.run_line("late set cs101 --auto-extend 3d").ok();
    assert_eq!(repeat(instructor, "allowance give cs101 ada 2")["allowances"][0]["extra"], 2);
    repeat(student, "extend request cs101/hw1 --by 1d");
    let extended = repeat(instructor, "extend set cs101/hw1 --student ada --by 2d").to_string();
    assert!(extended.contains("2099-01-13"), "{extended}");
    repeat(instructor, "submission add cs101/hw1 ada --text mailed");
    assert_eq!(class.attempts(student, "cs101/hw1"), 1);

    let items = class.file("items.toml", "[[item]]\nkind = \"short_text\"\nprompt = \"Who?\"\naccepted = [\"Ada\"]\n");
    instructor.run(&["question", "add", "cs101", &items]).ok();
    let quiz = class.file("quiz.toml", "time_limit = \"30m\"\n[[entry]]\nitem = 1\n");
    instructor.run(&["quiz", "create", "cs101/exam", &quiz]).ok();
    student.run_line("quiz start cs101/exam").ok();
    assert_eq!(repeat(instructor, "quiz add-time cs101/exam 10m --all")["students"][0]["added_seconds"], 600);
    student.run_line("quiz finish cs101/exam --yes").ok();
    repeat(instructor, "quiz reopen cs101/exam --student ada --time 5m");
}

#[test]
#[ignore = "slow"]
fn repeating_command_after_lost_reply_creates_no_duplicates() {
    let (class, proxy) = class_behind_proxy();
    let (instructor, student) = (&class.instructor, &class.student);
    let repeat = |person: &Person, trigger: &str, args: &[&str]| repeat_after_lost_reply(&proxy, person, trigger, args);
    let post = ["announcement", "post", "cs101", "--title", "Room 2", "--body", "Not in room 1."];
    let posted = repeat(instructor, "Not in room 1.", &post);
    assert!(posted["continued_from"].is_string(), "{posted}");
    let announcements = instructor.run(&["announcement", "list", "cs101"]).json();
    assert_eq!(announcements["announcements"].as_array().map(Vec::len), Some(1), "{announcements}");

    repeat(student, "What is an invariant?", &["ask", "cs101", "What is an invariant?"]);
    let threads = student.run(&["thread", "list", "cs101"]).json();
    assert_eq!(threads["threads"].as_array().map(Vec::len), Some(1), "{threads}");

    let created = repeat(student, "nightly backup", &["token", "create", "nightly backup"]);
    assert_eq!(created["revoked"].as_array().map(Vec::len), Some(1), "{created}");
    let tokens = student.run(&["token", "list"]).json();
    let nightly = tokens["tokens"].as_array().expect("tokens").iter().filter(|it| it["name"] == "nightly backup");
    assert_eq!(nightly.map(|it| &it["id"]).collect::<Vec<_>>(), [&created["id"]]);
}

#[test]
#[ignore = "slow"]
fn saved_token_is_not_sent_to_other_cluster() {
    let (ours, mut theirs) = (Class::with_nodes(1), Cluster::bootstrap(1));
    theirs.start_all();
    let here = ours.student.via(&theirs.endpoints());
    for args in [&["status"][..], &["ask", "cs101", "What is an invariant?"]] {
        let refused = here.run(args).refused(3, "OTHER_CLUSTER");
        assert!(refused["error"]["message"].as_str().is_some_and(|it| it.contains(&theirs.address(1))), "{refused}");
    }
    // With a separate profile for each cluster, the student can use both.
    let address = format!("lectern://{}", theirs.address(1));
    let without_endpoints = ours.student.via("");
    let saved = without_endpoints.run(&["--profile", "theirs", "connect", &address]).json();
    assert_eq!(saved["profile"], "theirs");
    without_endpoints.run(&["--profile", "theirs", "status"]).refused(3, "NOT_SIGNED_IN");
    without_endpoints.run(&["--profile", "default", "status"]).ok();
}

#[test]
fn every_node_returns_the_latest_data() {
    let class = Class::with_hw1(3, &[]);
    for round in 1..=5 {
        class.student.submit_text("cs101/hw1", &format!("round {round}")).ok();
        for node in 1..=3 {
            let here = class.student.via(&class.cluster.address(node));
            assert_eq!(class.attempts(&here, "cs101/hw1"), round, "node {node}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn node_with_skewed_clock_never_leads() {
    const HOUR_MS: i64 = 3_600_000;
    let mut class = Class::with_hw1(3, &["--due", "+30m"]);
    // Restart the leader with its clock an hour ahead.
    let skewed = class.cluster.kill_leader();
    class.cluster.node_env.push((skewed, "LECTERN_FAULT_CLOCK_OFFSET_MS".into(), HOUR_MS.to_string()));
    class.cluster.restart_and_catch_up(skewed);
    let submitted = class.student.submit_text("cs101/hw1", "on time").json();
    assert_eq!(submitted["submission"]["late"], false, "{submitted}");
    // Transferring leadership to the skewed node is refused because of its clock. Every node must still recognize the
    // operator, including the skewed node.
    for node in 1..=3 {
        wait::until_true(&format!("node {node} to pass on why"), || {
            let transfer = ["transfer-leader", &skewed.to_string(), "--yes"];
            let ran = class.cluster.run_as_operator_via(&class.cluster.address(node), &transfer);
            assert!(!ran.stderr.contains("NOT_AN_OPERATOR"), "{}", ran.stderr);
            ran.stderr.contains("its clock is 3")
        });
    }
    // Even when only two nodes are left, the node with the correct clock becomes the leader instead of the skewed node.
    let leader = class.cluster.kill_leader();
    assert_ne!(leader, skewed);
    assert_ne!(class.cluster.await_leader(), skewed);
    let again = class.student.submit_text("cs101/hw1", "on time too").json();
    assert_eq!(again["submission"]["late"], false, "{again}");
    let shown = again["submission"]["stamped_at"].as_str().expect("a time").to_owned();
    let now = SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970");
    assert!(shown < format_time(now + Duration::from_mins(2)), "{shown} is in the future");
}

#[test]
#[ignore = "slow"]
fn outage_at_due_date_makes_nobody_late() {
    let mut class = class_with_steady_leader();
    // Turn off the grace period, which would cover such a short outage by itself.
    class.instructor.run(&["course", "update", "cs101", "--grace-seconds", "0"]).ok();
    let now = || SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970");
    let signal_all = |signal: &str| (1..=3).for_each(|node| class.cluster.signal(node, signal));
    let mut pause = Duration::from_secs(4);
    let due = loop {
        let due = now() + pause;
        class.instructor.run(&["assignment", "update", "cs101/hw1", "--due", &format_time(due)]).ok();
        signal_all("STOP");
        if now() < due {
            break due;
        }
        // The due date passed before the test could stop all nodes. Try again with more time.
        signal_all("CONT");
        pause *= 2;
    };
    wait::until_true("the due date plus the pause to pass", || now() >= due + pause);
    signal_all("CONT");
    wait::until_true("the outage to be recorded", || {
        let submitted = class.student.submit_text("cs101/hw1", "not my fault").json();
        submitted["submission"]["late"] == false
    });
    class.cluster.assert_none_stopped();
}

/// Starts three nodes with long election timeouts. Each node reads its clock offset, in milliseconds, from a file. The
/// `file` function returns that file's name for each node.
fn class_with_clock_offsets(file: impl Fn(u32) -> String) -> Class {
    let mut class = Class::with_nodes(3);
    class.cluster.extra_config = STEADY_LEADER.into();
    for node in 1..=3 {
        let offset = class.file(&file(node), "0");
        class.cluster.node_env.push((node, "LECTERN_FAULT_CLOCK_OFFSET_MS".into(), format!("@{offset}")));
        class.cluster.restart(node);
        class.cluster.await_caught_up();
    }
    class
}

/// Simulates an overnight suspension of the machine that runs all nodes. The due date of `hw1` passes during the night.
/// Asserts that work submitted in the morning is not late.
fn suspend_past_due_date(class: &mut Class) {
    const NIGHT_MS: &str = "28800000";
    class.assignment("hw1", &["--due", "+3h"]);
    // While a machine is suspended, only its system clock advances.
    class.file("clock", NIGHT_MS);
    let now = SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970");
    let morning = format_time(now + Duration::from_hours(7));
    wait::until_true("the morning", || {
        let submitted = class.student.submit_text("cs101/hw1", "slept well").json();
        assert_eq!(submitted["submission"]["late"], false, "{submitted}");
        submitted["submission"]["stamped_at"].as_str().expect("a time") > morning.as_str()
    });
    class.cluster.assert_none_stopped();
}

#[test]
#[ignore = "slow"]
fn suspending_machine_overnight_makes_nobody_late() {
    suspend_past_due_date(&mut class_with_clock_offsets(|_| "clock".into()));
}

/// The cluster must notice the outage even if an upload starts before the suspension and continues after it.
#[test]
#[ignore = "slow"]
fn suspending_machine_during_upload_makes_nobody_late() {
    let mut class = class_with_clock_offsets(|_| "clock".into());
    class.assignment("hw2", &[]);
    let film = class.cluster.path("film.bin");
    make_file(&film, 100_000_000, 5);
    // The upload's chunks are queued, so some chunks arrive before the suspension but get their timestamp after it.
    let upload = class.another_student("grace").start(&["submit", "cs101/hw2", film.to_str().expect("UTF-8")]);
    suspend_past_due_date(&mut class);
    upload.kill();
}

/// The jump of the leader's clock must not make any submission late.
#[test]
#[ignore = "slow"]
fn leader_steps_down_after_clock_jump() {
    const HOUR_MS: &str = "3600000";
    let mut class = class_with_clock_offsets(|node| format!("clock{node}"));
    class.assignment("hw1", &["--due", "+30m"]);
    let client = Arc::new(client(&class.student, &class.cluster.endpoints()));
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let leader = class.cluster.await_leader();
    // Submit continuously, so that some requests arrive after the clock jump but before the nodes have compared their
    // clocks.
    let submissions = runtime.spawn({
        let client = Arc::clone(&client);
        async move {
            let mut accepted = Vec::new();
            for round in 0..30 {
                let answer = client.call(submit_request(&format!("round {round}"))).await.expect("a majority is up");
                accepted.push(answer.submission.expect("submitted"));
            }
            accepted
        }
    });
    class.file(&format!("clock{leader}"), HOUR_MS);
    let other = wait::until("another leader", TIMEOUT, || {
        let now = class.cluster.await_leader();
        (now != leader).then_some(now)
    });
    let accepted = runtime.block_on(submissions).expect("no panic");
    assert!(accepted.iter().all(|submission| !submission.late), "{accepted:?}");
    assert!(class.cluster.log(leader).contains("hands leadership over"), "{}", class.cluster.log(leader));
    // Correct the old leader's clock, so that this node counts towards the majority again when the new leader dies.
    class.file(&format!("clock{leader}"), "0");
    class.cluster.kill(other);
    class.cluster.await_leader();
    let again = class.student.submit_text("cs101/hw1", "on time").json();
    assert_eq!(again["submission"]["late"], false, "{again}");
    class.cluster.restart_and_catch_up(other);
}

/// Formats a time since the Unix epoch as RFC 3339, as the programs print it.
fn format_time(since_epoch: Duration) -> String {
    let ms = i64::try_from(since_epoch.as_millis()).expect("in range");
    lectern_frontend::text::format::rfc3339(ms)
}

#[test]
#[ignore = "slow"]
fn student_cannot_obtain_a_classmates_chunk_by_knowing_its_digest() {
    let class = Class::with_hw1(1, &[]);
    let secret = class.file("secret.txt", "the model answer nobody else has");
    class.student.run(&["submit", "cs101/hw1", &secret]).ok();
    let digest = blake3::hash(b"the model answer nobody else has").as_bytes().to_vec();
    let thief = client(&class.another_student("mallory"), &class.cluster.endpoints());
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    runtime.block_on(async {
        let request = v1::PledgeRequest {
            course: "cs101".into(),
            assignment: "hw1".into(),
            files: vec![v1::FileDeclaration { name: "mine.txt".into(), size: 32, digest, executable: false }],
            ..Default::default()
        };
        let pledge = thief.call(request).await.expect("any digest can be pledged").pledge.expect("a pledge");
        let missing: Vec<u32> = pledge.upload.expect("an upload").files[0].missing.clone();
        assert_eq!(missing, [0], "the response doesn't reveal that the content exists");
        let request = v1::SubmitRequest { pledge_id: pledge.pledge_id, ..submit_request("") };
        let refused = thief.call(request).await.expect_err("the content was never uploaded");
        assert!(refused.is_refused_for(Reason::ChunksMissing), "{refused:?}");
    });
}
