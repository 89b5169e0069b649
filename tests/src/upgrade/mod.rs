//! The rolling upgrade drill. Upgrades `lectern-server` one node at a time while a student keeps submitting.
//!
//! Afterwards, every acknowledged submission must be stored exactly once, and the cluster must be at the new release's
//! feature level. The new features must work on the old course.

mod new_features;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use lectern_client::{Client, v1};
use lectern_lms::levels;
use tokio::runtime::Runtime;
use tokio::task::JoinHandle;

use crate::cluster::TIMEOUT;
use crate::load::{self, save_drafts};
use crate::{Class, Cluster, wait};

/// The rubric for essays.
const RUBRIC: &str = r#"
[[criterion]]
title = "Right"
points = "6"
level = [{ title = "Always", points = "6" }, { title = "Mostly", points = "4" }]
"#;

/// A question that is added to the question bank after each node's upgrade.
const ITEM: &str = r#"
[[item]]
kind = "choice"
prompt = "How often does the loop run?"
points = "2"
topics = ["loops"]
option = [{ text = "never" }, { text = "three times", right = true }]
"#;

/// A release of `lectern-server`.
#[derive(Clone, Debug)]
pub struct Release {
    /// The server binary, or `None` for the one built from this workspace.
    pub program: Option<PathBuf>,
    /// Overrides the highest feature level that the binary supports.
    pub max_level: Option<u32>,
}

/// The result of the drill.
#[derive(Debug)]
pub struct UpgradeReport {
    /// The number of acknowledged submissions.
    pub acknowledged: usize,
    /// The number of acknowledged submissions that are missing afterwards.
    pub lost: usize,
    /// The number of texts that are stored more than once.
    pub duplicated: usize,
    /// The longest time between two acknowledgements.
    pub longest_pause: Duration,
    /// The cluster's feature level before and after the upgrade.
    pub levels: (u32, u32),
    /// The last line that the old release logged when it refused to run on the upgraded state. `None` if the feature
    /// level didn't rise.
    pub downgrade_error: Option<String>,
}

/// The acknowledged texts by submission id, and the time of each acknowledgement.
#[derive(Default)]
struct Tally {
    acknowledged: BTreeMap<String, String>,
    times: Vec<Instant>,
}

struct Writers {
    stop: Arc<AtomicBool>,
    tally: Arc<Mutex<Tally>>,
    running: Vec<JoinHandle<()>>,
}

/// Runs the drill on a new cluster of `nodes` nodes. Panics if a node stops unexpectedly, a step times out, or a new
/// feature gives a wrong result.
pub fn upgrade(nodes: u32, old: &Release, new: &Release) -> UpgradeReport {
    let mut cluster = Cluster::bootstrap_with_program(nodes, old.program.clone());
    (1..=nodes).for_each(|node| set_release(&mut cluster, node, old));
    let mut class = Class::with_cluster(cluster);
    class.assignment("hw1", &[]);
    let runtime = Runtime::new().expect("a runtime");
    let client = load::client(&class.student, &class.cluster.endpoints());
    // Once all nodes have connected, the feature level rises to the highest level that all nodes support.
    let old_level = old.max_level.unwrap_or(levels::FLOOR);
    let before = wait::until("the old feature level", TIMEOUT, || {
        Some(feature_level(&client, &runtime)).filter(|it| *it >= old_level)
    });
    class.assignment("hw2", &[]);
    new_features::prepare(&class);
    let writers = Writers::start(&client, &runtime, 4);
    for (round, node) in upgrade_order(&mut class, nodes).into_iter().enumerate() {
        writers.await_more(50);
        // On SIGTERM, a leader transfers leadership before it exits.
        let code = class.cluster.terminate(node);
        assert_eq!(code, Some(0), "node {node}:\n{}", class.cluster.log(node));
        set_release(&mut class.cluster, node, new);
        class.cluster.start_node(node);
        class.cluster.await_caught_up();
        run_everyday_commands(&class, round);
        // After the last round, the states are compared once the new features have been used.
        if round + 1 < nodes as usize {
            assert_states_match(&mut class);
        }
    }
    let new_level = new.max_level.unwrap_or(before);
    let after = wait::until("the new feature level", TIMEOUT, || {
        Some(feature_level(&client, &runtime)).filter(|it| *it >= new_level)
    });
    writers.await_more(50);
    let tally = writers.finish(&runtime);
    let stored = list_submissions(&client, &runtime);
    let mut by_text: BTreeMap<&str, usize> = BTreeMap::new();
    for text in stored.values() {
        *by_text.entry(text).or_default() += 1;
    }
    if after >= levels::NEWEST {
        new_features::verify(&class);
    }
    assert_states_match(&mut class);
    let downgrade_error = (after > before).then(|| attempt_downgrade(&mut class, old));
    UpgradeReport {
        acknowledged: tally.acknowledged.len(),
        lost: tally.acknowledged.iter().filter(|(id, text)| stored.get(*id) != Some(text)).count(),
        duplicated: by_text.values().filter(|count| **count > 1).count(),
        longest_pause: tally.times.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap_or_default(),
        levels: (before, after),
        downgrade_error,
    }
}

/// Runs a sample of everyday commands, so that nodes of both releases have to apply them.
fn run_everyday_commands(class: &Class, round: usize) {
    let (student, instructor) = (&class.student, &class.instructor);
    let essay = class.file(&format!("essay{round}.txt"), format!("written in round {round}").repeat(20_000));
    student.run_with_input(&["draft", "save", "cs101/hw2", "-"], "a thought").ok();
    student.run(&["submit", "cs101/hw2", &essay]).ok();
    student.run(&["thread", "ask", "cs101/hw2", "--title", "Part 2?", "--body", "What is a group?"]).ok();
    instructor.run(&["thread", "answer", &format!("cs101/{}", round + 1), "--body", "See page 12."]).ok();
    let attempt = (round + 1).to_string();
    instructor.run(&["grade", "set", "cs101/hw2", "ada", &attempt, "--attempt", &attempt]).ok();
    instructor.run(&["announcement", "post", "cs101", "--title", "Room", "--body", "We meet in room 5."]).ok();
    instructor.run(&["material", "add", "cs101", &essay]).ok();
    instructor.run(&["group", "create", &format!("cs101/group{round}"), "--weight", "10"]).ok();
    run_advanced_commands(class, round);
}

/// Runs commands for rosters, policies, rubrics, teams and quizzes. Each round's quiz also includes the questions of
/// earlier rounds.
fn run_advanced_commands(class: &Class, round: usize) {
    let (student, instructor) = (&class.student, &class.instructor);
    let entries: Vec<String> = (1..=round + 1).map(|item| format!("[[entry]]\nitem = {item}\n")).collect();
    for (name, content) in [
        ("rubric.toml", RUBRIC.to_owned()),
        ("item.toml", ITEM.to_owned()),
        ("quiz.toml", entries.concat()),
        ("users.csv", format!("user_id,login_id,full_name\nsis-new{round},new{round},New\n")),
        ("enrollments.csv", format!("user_id,role\nsis-new{round},student\n")),
    ] {
        instructor.write(name, content);
    }
    student.write("work.py", "x = 1277\n");
    for (person, line) in [
        (instructor, "roster import cs101 --users users.csv --enrollments enrollments.csv"),
        (instructor, "policy set cs101 --late-percent 10 --late-every day --missing 0"),
        (instructor, "assignment create cs101/essay# --title Essay --points 6 --type files --due '2020-01-06 12:00'"),
        (instructor, "rubric set cs101/essay# rubric.toml"),
        (student, "submit cs101/essay# work.py"),
        (instructor, "grader assign cs101/essay# noether"),
        (instructor, "comment line cs101/essay# ada 1 'Why 1277?' --file work.py"),
        (instructor, "grade mark cs101/essay# ada right=always"),
        (instructor, "override set cs101/essay# --student ada --due +3d --reason 'was ill'"),
        (instructor, "grade post cs101/essay#"),
        (instructor, "team create cs101 labs#"),
        (instructor, "team set cs101 labs# Alpha ada"),
        (instructor, "assignment create cs101/project# --title Project --points 10 --type files --teams labs#"),
        (student, "submit cs101/project# work.py"),
        (instructor, "grade set cs101/project# ada 8"),
        (instructor, "item add cs101 item.toml"),
        (instructor, "quiz create cs101/quiz# quiz.toml --title Loops"),
        (student, "quiz start cs101/quiz#"),
        (student, "quiz answer cs101/quiz# 1 2"),
        (student, "quiz finish cs101/quiz# --yes"),
        (instructor, "quiz regrade cs101/quiz# 1 --also-right 1 --reason 'never is right, too'"),
        (instructor, "item release cs101 --topic loops"),
    ] {
        person.run_line(&line.replace('#', &round.to_string())).ok();
    }
}

/// Writes enough log entries to make the nodes compare their states. A node whose state has diverged stops, which fails
/// the drill.
fn assert_states_match(class: &mut Class) {
    const COMPARISON_INTERVAL: u64 = 1_000;
    save_drafts(&load::client(&class.student, &class.cluster.endpoints()), 50, COMPARISON_INTERVAL);
    class.cluster.await_caught_up();
    class.cluster.assert_none_stopped();
}

/// Returns the nodes in upgrade order. The leader comes last, so that leadership moves only once.
fn upgrade_order(class: &mut Class, nodes: u32) -> Vec<u32> {
    let leader = class.cluster.await_leader();
    (1..=nodes).filter(|node| *node != leader).chain([leader]).collect()
}

/// Makes `node` use `release` the next time it starts.
fn set_release(cluster: &mut Cluster, node: u32, release: &Release) {
    const LEVEL: &str = "LECTERN_FAULT_MAX_FEATURE_LEVEL";
    cluster.programs.retain(|(id, _)| *id != node);
    cluster.programs.extend(release.program.clone().map(|program| (node, program)));
    cluster.node_env.retain(|(id, key, _)| (*id, key.as_str()) != (node, LEVEL));
    cluster.node_env.extend(release.max_level.map(|level| (node, LEVEL.to_owned(), level.to_string())));
}

/// Restarts one node with the old release, which must refuse to run on the newer state. Returns the node's last log
/// line.
fn attempt_downgrade(class: &mut Class, old: &Release) -> String {
    let node = upgrade_order(class, 1)[0];
    class.cluster.terminate(node);
    set_release(&mut class.cluster, node, old);
    class.cluster.start_node(node);
    wait::until("the old release to stop", TIMEOUT, || (!class.cluster.is_running(node)).then_some(()));
    let status = class.cluster.await_exit(node);
    assert!(!status.success(), "the old release must reject the newer state");
    class.cluster.log(node).lines().last().unwrap_or_default().to_owned()
}

/// Returns the cluster's feature level, as applied by the node that answers.
fn feature_level(client: &Client, runtime: &Runtime) -> u32 {
    runtime.block_on(client.status()).expect("a node answers").feature_level
}

impl Writers {
    fn start(client: &Client, runtime: &Runtime, count: usize) -> Self {
        let (stop, tally) = (Arc::new(AtomicBool::new(false)), Arc::new(Mutex::new(Tally::default())));
        let write = |writer| runtime.spawn(write(client.clone(), writer, Arc::clone(&stop), Arc::clone(&tally)));
        let running = (0..count).map(write).collect();
        Self { stop, tally, running }
    }

    /// Waits for `count` more acknowledgements.
    fn await_more(&self, count: usize) {
        let acknowledged = || self.tally.lock().unwrap_or_else(PoisonError::into_inner).times.len();
        let before = acknowledged();
        wait::until("work to be acknowledged", TIMEOUT, || (acknowledged() >= before + count).then_some(()));
    }

    fn finish(self, runtime: &Runtime) -> Tally {
        self.stop.store(true, Ordering::Relaxed);
        runtime.block_on(async {
            for writer in self.running {
                writer.await.expect("no call failed");
            }
        });
        std::mem::take(&mut self.tally.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

/// Submits texts in a loop until `stop` is set. Panics if any call fails.
async fn write(client: Client, writer: usize, stop: Arc<AtomicBool>, tally: Arc<Mutex<Tally>>) {
    let mut round = 0_u64;
    while !stop.load(Ordering::Relaxed) {
        round += 1;
        let text = format!("writer {writer}, round {round}");
        let request = v1::SubmitRequest {
            course: "cs101".into(),
            assignment: "hw1".into(),
            text: text.clone(),
            ..Default::default()
        };
        let response = client.call(request).await.unwrap_or_else(|error| panic!("{text}: {error}"));
        let mut tally = tally.lock().unwrap_or_else(PoisonError::into_inner);
        tally.acknowledged.insert(response.submission.expect("submitted").submission_id, text);
        tally.times.push(Instant::now());
    }
}

/// Returns all stored texts by submission id.
fn list_submissions(client: &Client, runtime: &Runtime) -> BTreeMap<String, String> {
    runtime.block_on(async {
        let (mut stored, mut page_token) = (BTreeMap::new(), String::new());
        loop {
            let request = v1::ListAttemptsRequest {
                course: "cs101".into(),
                assignment: "hw1".into(),
                page_size: 500,
                page_token,
                ..Default::default()
            };
            let page = client.call(request).await.expect("a majority is up");
            stored.extend(page.attempts.into_iter().map(|attempt| (attempt.submission_id, attempt.text)));
            if page.next_page_token.is_empty() {
                return stored;
            }
            page_token = page.next_page_token;
        }
    })
}
