//! Tests that a bug in one query or one entry loses nothing else.

use lectern_tests::cluster::PASSWORD;
use lectern_tests::program::server;
use lectern_tests::{Class, Cluster};

fn class_that_panics_at(text: &str) -> Class {
    let mut cluster = Cluster::bootstrap(1);
    cluster.node_env.push((1, "LECTERN_FAULT_PANIC_AT".into(), text.into()));
    let class = Class::with_hw1_on(cluster);
    class.student.submit_text("cs101/hw1", "work").ok();
    class
}

#[test]
#[ignore = "slow"]
fn panic_fails_only_its_query() {
    let mut class = class_that_panics_at("ListAnnouncements");
    let failed = class.instructor.run(&["announcement", "list", "cs101"]);
    assert!(failed.code != 0 && format!("{failed:?}").contains("internal error"), "{failed:?}");
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 1);
    assert!(class.cluster.metric_sum(1, "lectern_panics_total") > 0);
    class.cluster.assert_none_stopped();
}

/// Follows "An entry stops every node" in the manual.
#[test]
#[ignore = "slow"]
fn backup_has_everything_before_a_fatal_entry() {
    let mut class = class_that_panics_at("fatal title");
    assert_ne!(class.admin.run(&["course", "create", "cs2", "--title", "fatal title", "--timeout", "10s"]).code, 0);
    assert_eq!(class.cluster.await_exit(1).code(), Some(1));
    assert!(class.cluster.log(1).contains("An entry stops every node"));

    let [data, repository, passphrase] =
        ["node1", "backups", "passphrase"].map(|name| class.cluster.path(name).display().to_string());
    let run = |args: &[&str]| server(&[args, &["--passphrase-file", passphrase.as_str()]].concat());
    run(&["backup", "init", "--to", &repository]).ok();
    assert_eq!(run(&["backup", "--data", &data, "--to", &repository]).code, 3);
    server(&["set-aside", "--data", &data]).ok();
    let member = format!("1={},{}", class.cluster.peer_address(1), class.cluster.address(1));
    run(&["restore", "--from", &repository, "--data", &data, "--member", &member, "--accept-loss"]).ok();
    class.cluster.start_all();
    let student = class.cluster.person("lectern-student");
    student.run_with_input(&["sign-in", "ada", "--password-stdin"], &format!("{PASSWORD}\n")).ok();
    assert_eq!(class.attempts(&student, "cs101/hw1"), 1);
}
