//! Tests that concurrent writes are synced to the log together, and that queued checks survive a leader crash.

use std::collections::BTreeSet;

use lectern_client::{Client, v1};
use lectern_tests::load::{client, save_drafts, submit_request};
use lectern_tests::{Class, Person};
use tokio::runtime::Runtime;

/// The delay added to each log sync, in milliseconds. It is long enough for all writers to queue their next write
/// during one sync, even on a busy machine.
const SYNC_DELAY_MS: &str = "400";
const WRITERS: u64 = 50;
const ROUNDS: u64 = 8;

/// Writes that arrive during a log sync are batched into the next sync.
#[test]
#[ignore = "slow"]
fn concurrent_writes_are_synced_to_the_log_together() {
    let mut class = Class::with_hw1(1, &[]);
    class.cluster.node_env.push((1, "LECTERN_FAULT_LOG_SYNC".into(), SYNC_DELAY_MS.into()));
    class.cluster.kill(1);
    class.cluster.start_all();
    let client = client(&class.student, &class.cluster.endpoints());
    let syncs = || class.cluster.metric_sum(1, "lectern_log_fsync_seconds_count");
    let before = syncs();
    save_drafts(&client, WRITERS, WRITERS * ROUNDS);
    let sync_count = syncs() - before;
    assert!(sync_count >= ROUNDS, "each round is durable before the next one begins: {sync_count} syncs");
    assert!(sync_count * 4 <= WRITERS * ROUNDS, "{sync_count} syncs for {} writes", WRITERS * ROUNDS);
}

/// The number of checks to queue for the runners, one per submission.
const CHECKS: usize = 200;

/// Creates a runner account and signs it in.
pub fn create_runner(class: &Class, runtime: &Runtime, admin: &Client, username: &str) -> Person {
    let rights = v1::AccountRights { runner: true, ..v1::AccountRights::default() };
    let account = v1::CreateUserRequest {
        username: username.into(),
        name: username.into(),
        rights: Some(rights),
        ..v1::CreateUserRequest::default()
    };
    runtime.block_on(admin.call(account)).expect("the account is made");
    class.cluster.activate(username, &class.admin.issue_code(username))
}

/// Uploads a dummy checker for `cs101/hw1`, so that each submission queues a check.
pub async fn set_checker(instructor: &Client) {
    let data = b"#!/bin/sh";
    let digest = blake3::hash(data).as_bytes().to_vec();
    let file = v1::FileDeclaration {
        name: "run_autograder".into(),
        size: data.len() as u64,
        digest: digest.clone(),
        executable: false,
    };
    let begin = v1::BeginUploadRequest { course: "cs101".into(), files: vec![file], directory: false };
    let upload_id = instructor.call(begin).await.expect("begun").upload.expect("an upload").upload_id;
    let chunk = v1::PutChunkRequest {
        upload_id: upload_id.clone(),
        digest,
        data: data.to_vec().into(),
        ..v1::PutChunkRequest::default()
    };
    instructor.call(chunk).await.expect("stored");
    let set = v1::SetCheckerRequest {
        course: "cs101".into(),
        assignment: "hw1".into(),
        settings: Some(v1::CheckerSettings { upload_id, ..v1::CheckerSettings::default() }),
        ..v1::SetCheckerRequest::default()
    };
    instructor.call(set).await.expect("set");
}

/// Leases up to 8 queued checks for the given runner process.
async fn lease_checks(runner: &Client, process: &str) -> Vec<v1::CheckLease> {
    let ask = v1::LeaseChecksRequest {
        process: process.into(),
        most: 8,
        format: lectern_proto::FORMAT,
        ..Default::default()
    };
    runner.call(ask).await.expect("a leader eventually responds").leases
}

/// Reports a result for each check in `leases`. Then keeps leasing checks and reporting their results until the queue
/// is empty. Returns the ids of the checks whose results the server accepted.
async fn check_all(runner: Client, process: &str, mut leases: Vec<v1::CheckLease>) -> Vec<String> {
    let mut accepted_ids = Vec::new();
    while !leases.is_empty() {
        for v1::CheckLease { check_id, lease, .. } in leases {
            let report = v1::ReportCheckRequest {
                check_id: check_id.clone(),
                lease,
                report: Some(v1::CheckReport { score: 1, max_score: 1, ..v1::CheckReport::default() }),
                ..v1::ReportCheckRequest::default()
            };
            if runner.call(report).await.expect("a leader eventually responds").accepted {
                accepted_ids.push(check_id);
            }
        }
        leases = lease_checks(&runner, process).await;
    }
    accepted_ids
}

/// Kills the leader while checks are queued or leased. Each check must still complete exactly once.
#[test]
#[ignore = "slow"]
fn queued_checks_survive_leader_crash() {
    let mut class = Class::with_hw1(3, &[]);
    let (runtime, endpoints) = (Runtime::new().expect("a runtime"), class.cluster.endpoints());
    let [admin, instructor, student] =
        [&class.admin, &class.instructor, &class.student].map(|person| client(person, &endpoints));
    let [runner_one, runner_two] =
        ["robin", "rita"].map(|name| client(&create_runner(&class, &runtime, &admin, name), &endpoints));
    runtime.block_on(async {
        set_checker(&instructor).await;
        for number in 0..CHECKS {
            student.call(submit_request(&number.to_string())).await.expect("submitted");
        }
    });
    let initial_leases = runtime.block_on(lease_checks(&runner_one, "one"));
    assert_eq!(initial_leases.len(), 8);
    class.cluster.kill_leader();
    let (first, second) = runtime.block_on(async {
        tokio::join!(check_all(runner_one, "one", initial_leases), async {
            let leases = lease_checks(&runner_two, "two").await;
            check_all(runner_two, "two", leases).await
        })
    });
    let accepted_ids: Vec<String> = first.into_iter().chain(second).collect();
    assert_eq!((accepted_ids.len(), accepted_ids.iter().collect::<BTreeSet<_>>().len()), (CHECKS, CHECKS));
    let get = v1::GetCheckerRequest { course: "cs101".into(), assignment: "hw1".into() };
    let counts = runtime.block_on(instructor.call(get)).expect("read").counts.expect("for graders");
    assert_eq!([counts.waiting, counts.running, counts.checked, counts.failed], [0, 0, 200, 0]);
}
