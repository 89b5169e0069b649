//! End-to-end tests with node clocks that are ahead of the real time. Exams must not open early, receipts must flag
//! unconfirmed times, and operators must be able to correct a wrong cluster time.

use std::time::Duration;

use lectern_tests::cluster::TIMEOUT;
use lectern_tests::{Class, Cluster, wait};
use serde_json::Value;

/// How far ahead the wrong clocks are: two hours.
const AHEAD_MS: &str = "7200000";
const REFUSED: i32 = 1;
/// How long the tests keep the clocks wrong.
const SKEW_DURATION: Duration = Duration::from_secs(2);

/// Starts a class whose nodes have no time server. Node N reads its clock offset from the file `clock-N`. `exam` opens
/// in 90 minutes, and `hw1` is due in 30 minutes.
fn start_class(nodes: u32, trusted: bool) -> Class {
    let mut cluster = Cluster::bootstrap(nodes);
    for node in 1..=nodes {
        let file = cluster.path(&format!("clock-{node}"));
        std::fs::write(&file, "0").expect("the folder is writable");
        for (variable, value) in [
            ("LECTERN_FAULT_CLOCK_OFFSET_MS", format!("@{}", file.display())),
            ("LECTERN_FAULT_CLOCK_SYNCHRONISED", "no".to_owned()),
            ("LECTERN_TRUST_CLOCK", u8::from(trusted).to_string()),
        ] {
            cluster.node_env.push((node, variable.into(), value));
        }
    }
    let class = Class::with_cluster(cluster);
    class.assignment("exam", &["--unlock", "+90m"]);
    class.assignment("hw1", &["--due", "+30m"]);
    class
}

/// Restarts the given nodes with their clocks `ahead_ms` milliseconds ahead.
fn restart(class: &mut Class, nodes: &[u32], ahead_ms: &str) {
    for node in nodes {
        class.cluster.kill(*node);
        class.file(&format!("clock-{node}"), ahead_ms);
    }
    for node in nodes {
        class.cluster.start_node(*node);
    }
    class.cluster.await_leader();
}

fn submit(class: &Class) -> Value {
    class.student.submit_text("cs101/hw1", "my work").json()["submission"].clone()
}

fn assert_exam_not_open(class: &Class) {
    class.student.submit_text("cs101/exam", "early").refused(REFUSED, "NOT_UNLOCKED");
}

/// Submits repeatedly until the submission time is confirmed (or unconfirmed, if `confirmed` is false). Returns that
/// submission.
fn await_time_status(class: &Class, confirmed: bool) -> Value {
    wait::until("the expected time confirmation status", TIMEOUT, || {
        let submission = submit(class);
        assert_eq!(submission["late"], false, "{submission}");
        (submission["unconfirmed_at"].is_null() == confirmed).then_some(submission)
    })
}

#[test]
#[ignore = "slow"]
fn two_fast_clocks_do_not_open_exam() {
    let mut class = start_class(3, false);
    restart(&mut class, &[1, 2], AHEAD_MS);
    let unconfirmed = await_time_status(&class, false);
    assert_exam_not_open(&class);
    let status = class.cluster.status();
    assert_eq!(status["time"]["confirmed"], false, "{status}");
    let receipt = class.student.run(&["receipt", "show", "cs101/hw1"]).stdout;
    assert!(receipt.contains("time: unconfirmed"), "{receipt}");
    std::thread::sleep(SKEW_DURATION);
    assert_exam_not_open(&class);

    restart(&mut class, &[1, 2], "0");
    let confirmed = await_time_status(&class, true);
    assert_exam_not_open(&class);
    assert!(confirmed["stamped_at"].as_str() < unconfirmed["unconfirmed_at"].as_str(), "{confirmed} {unconfirmed}");
    wait::until_true("the status to report the confirmed time", || class.cluster.status()["time"]["confirmed"] == true);
    class.cluster.assert_none_stopped();
}

#[test]
#[ignore = "slow"]
fn one_fast_clock_has_no_effect() {
    let mut class = start_class(3, false);
    restart(&mut class, &[1], AHEAD_MS);
    for _ in 0..5 {
        let submission = submit(&class);
        assert!(submission["unconfirmed_at"].is_null() && submission["late"] == false, "{submission}");
        assert_exam_not_open(&class);
        std::thread::sleep(SKEW_DURATION / 5);
    }
    restart(&mut class, &[1], "0");
    assert_exam_not_open(&class);
    class.cluster.assert_none_stopped();
}

/// When an operator corrects the cluster time, receipts that were stamped with the wrong time are marked as
/// unconfirmed.
#[test]
#[ignore = "slow"]
fn receipts_become_unconfirmed_after_time_correction() {
    let mut class = start_class(1, true);
    restart(&mut class, &[1], AHEAD_MS);
    let early = wait::until("a submission stamped with the wrong time", TIMEOUT, || {
        let result = class.student.submit_text("cs101/exam", "early");
        (result.code == 0).then(|| result.json()["submission"].clone())
    });
    restart(&mut class, &[1], "0");
    class.cluster.await_metric(1, "lectern_time_ahead_seconds 7");
    let status = class.cluster.status();
    assert!(status["time"]["ahead_ms"].as_i64() > Some(6_000_000), "{status}");

    let corrected = class.cluster.retry_as_operator(&["correct-time", "--yes"]);
    assert!(corrected["text"].as_str().is_some_and(|text| text.contains("ahead")), "{corrected}");
    assert_exam_not_open(&class);
    let marked = wait::until("the receipt to be marked unconfirmed", TIMEOUT, || {
        let shown = class.instructor.run(&["submission", "show", "cs101/exam", "ada"]).json();
        let submission = shown.get("submission").cloned().unwrap_or(shown);
        (!submission["unconfirmed_at"].is_null()).then_some(submission)
    });
    assert_eq!(marked["unconfirmed_at"], early["stamped_at"]);
    assert!(await_time_status(&class, true)["stamped_at"].as_str() < early["stamped_at"].as_str());
    class.cluster.assert_none_stopped();
}
