//! Many writes at a time, and what waits in the state while a leader dies.

use std::collections::BTreeSet;

use lectern_client::{Client, v1};
use lectern_tests::load::{client, save_drafts};
use lectern_tests::{Class, Person};
use tokio::runtime::Runtime;

/// The extra time of each sync of the log, in milliseconds: far longer than a busy machine needs for all the writes
/// that are to share it.
const SLOW_SYNC: &str = "400";
const WRITERS: u64 = 50;
const ROUNDS: u64 = 8;

#[test]
fn writes_that_come_while_the_disk_is_busy_share_the_next_sync() {
    let mut class = Class::on(1);
    class.assignment("hw1", &[]);
    class.cluster.node_env.push((1, "LECTERN_FAULT_LOG_SYNC".into(), SLOW_SYNC.into()));
    class.cluster.kill(1);
    class.cluster.start_all();
    let client = client(&class.student, &class.cluster.endpoints());
    let syncs = || class.cluster.counted(1, "lectern_log_fsync_seconds_count");
    let before = syncs();
    save_drafts(&client, WRITERS, WRITERS * ROUNDS);
    let took = syncs() - before;
    assert!(took >= ROUNDS, "each round is durable before the next one begins: {took} syncs");
    assert!(took * 4 <= WRITERS * ROUNDS, "{took} syncs for {} writes", WRITERS * ROUNDS);
}

/// Submissions that wait for a runner.
const CHECKS: usize = 200;

/// An account of a runner, signed in.
fn runner(class: &Class, runtime: &Runtime, admin: &Client, username: &str) -> Person {
    let rights = v1::AccountRights { runner: true, ..v1::AccountRights::default() };
    let account = v1::CreateUserRequest {
        username: username.into(),
        name: username.into(),
        rights: Some(rights),
        ..v1::CreateUserRequest::default()
    };
    runtime.block_on(admin.call(account)).expect("the account is made");
    let issued = class.admin.run(&["account", "code", username]).json();
    class.cluster.activate(username, issued["codes"][0]["code"].as_str().expect("a code"))
}

/// Has what is submitted for `cs101/hw1` checked.
async fn set_checker(instructor: &Client) {
    let data = b"#!/bin/sh";
    let digest = blake3::hash(data).as_bytes().to_vec();
    let file = v1::FileDeclaration { name: "run_autograder".into(), size: data.len() as u64, digest: digest.clone() };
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

async fn lease(runner: &Client, process: &str) -> Vec<v1::CheckLease> {
    let ask = v1::LeaseChecksRequest { process: process.into(), most: 8, ..Default::default() };
    runner.call(ask).await.expect("a leader answers in the end").leases
}

/// Reports on these checks and on all that waits, and returns those whose outcome was taken.
async fn check_all(runner: Client, process: &str, mut leases: Vec<v1::CheckLease>) -> Vec<String> {
    let mut taken = Vec::new();
    while !leases.is_empty() {
        for v1::CheckLease { check_id, lease, .. } in leases {
            let report = v1::ReportCheckRequest {
                check_id: check_id.clone(),
                lease,
                report: Some(v1::CheckReport { score: 1, max_score: 1, ..v1::CheckReport::default() }),
                ..v1::ReportCheckRequest::default()
            };
            if runner.call(report).await.expect("a leader answers in the end").accepted {
                taken.push(check_id);
            }
        }
        leases = lease(&runner, process).await;
    }
    taken
}

#[test]
fn a_leader_that_dies_while_200_checks_wait_loses_none_and_repeats_none() {
    let mut class = Class::on(3);
    class.assignment("hw1", &[]);
    let (runtime, endpoints) = (Runtime::new().expect("a runtime"), class.cluster.endpoints());
    let [admin, instructor, student] =
        [&class.admin, &class.instructor, &class.student].map(|person| client(person, &endpoints));
    let [one, two] = ["robin", "rita"].map(|name| client(&runner(&class, &runtime, &admin, name), &endpoints));
    runtime.block_on(async {
        set_checker(&instructor).await;
        for number in 0..CHECKS {
            let (course, assignment, text) = ("cs101".into(), "hw1".into(), number.to_string());
            let submit = v1::SubmitRequest { course, assignment, text, ..v1::SubmitRequest::default() };
            student.call(submit).await.expect("submitted");
        }
    });
    let begun = runtime.block_on(lease(&one, "one"));
    assert_eq!(begun.len(), 8);
    class.cluster.kill_leader();
    let (first, second) = runtime.block_on(async {
        tokio::join!(check_all(one, "one", begun), async {
            let work = lease(&two, "two").await;
            check_all(two, "two", work).await
        })
    });
    let taken: Vec<String> = first.into_iter().chain(second).collect();
    assert_eq!((taken.len(), taken.iter().collect::<BTreeSet<_>>().len()), (CHECKS, CHECKS));
    let get = v1::GetCheckerRequest { course: "cs101".into(), assignment: "hw1".into() };
    let counts = runtime.block_on(instructor.call(get)).expect("read").counts.expect("for graders");
    assert_eq!([counts.waiting, counts.running, counts.checked, counts.failed], [0, 0, 200, 0]);
}
