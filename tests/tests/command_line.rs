//! End-to-end tests of command-line error handling: existing output files, endless input files, bad arguments and a
//! cluster without a majority.

use std::fs;
use std::os::unix::fs::FileTypeExt as _;
use std::process::Command;

use lectern_tests::cluster::TIMEOUT;
use lectern_tests::{Class, wait};

const REFUSED: i32 = 1;
const USAGE: i32 = 2;
const UNREACHABLE: i32 = 4;

#[test]
#[ignore = "slow"]
fn overwriting_a_local_file_requires_the_force_flag() {
    let class = Class::with_nodes(1);
    let notes = class.file("notes.md", "# Notes\n");
    class.instructor.run(&["material", "add", "cs101", &notes, "--slug", "notes"]).ok();
    let mine = class.file("mine/notes.md", "my own words");
    let save = ["material", "save", "cs101/notes", "-o", &mine];
    class.student.run(&save).refused(REFUSED, "LOCAL_FILE");
    assert_eq!(fs::read_to_string(&mine).unwrap(), "my own words");
    class.student.run(&[&save[..], &["--force"]].concat()).ok();
    assert_eq!(fs::read_to_string(&mine).unwrap(), "# Notes\n");
    assert_eq!(class.student.run(&save).json()["already_there"], true);
    assert_eq!(class.student.run(&["material", "save", "cs101/notes", "-o", "-"]).ok().stdout, "# Notes\n");
    class.student.run(&["material", "save", "cs101/notes", "-o", "/dev/full"]).refused(REFUSED, "LOCAL_FILE");
    assert!(fs::metadata("/dev/full").unwrap().file_type().is_char_device());
    class.student.run(&["material", "read", "cs101/notes", "--page", "99999"]).refused(REFUSED, "NOT_FOUND");

    class.assignment("hw1", &[]);
    let program = class.file("program.py", "print(1)\n");
    class.student.run(&["submit", "cs101/hw1", &program]).ok();
    let dir = class.cluster.path("mine").to_str().unwrap().to_owned();
    let changed = class.file("mine/program.py", "print(2)\n");
    class.student.run(&["submission", "fetch", "cs101/hw1", "--dir", &dir]).refused(REFUSED, "LOCAL_FILE");
    assert_eq!(fs::read_to_string(&changed).unwrap(), "print(2)\n");
    let grades = class.file("grades.csv", "");
    class.instructor.run(&["gradebook", "export", "cs101", "-o", &grades]).refused(REFUSED, "LOCAL_FILE");
    class.instructor.run(&["roster", "codes", "cs101", "-o", &grades]).refused(REFUSED, "LOCAL_FILE");
    class.instructor.run(&["gradebook", "export", "cs101", "-o", &grades, "--force"]).ok();
}

/// An unusable file gives a `LOCAL_FILE` error, not a usage error. The test covers special files, empty folders, and
/// binary data passed as text.
#[test]
fn rejects_unusable_input_files() {
    let class = Class::with_hw1(1, &[]);
    let fifo = class.cluster.path("fifo.py").to_str().unwrap().to_owned();
    assert!(Command::new("mkfifo").arg(&fifo).status().unwrap().success());
    let picture = class.file("picture.txt", b"GIF89a\0\xff\0");
    let empty = class.cluster.path("empty").to_str().unwrap().to_owned();
    fs::create_dir(&empty).unwrap();
    for args in [
        &["submit", "cs101/hw1", &fifo][..],
        &["submit", "cs101/hw1", "/dev/zero"],
        &["submit", "cs101/hw1", &empty],
        &["submit", "cs101/hw1", "--text", &fifo],
        &["submit", "cs101/hw1", "--text", &picture],
        &["draft", "save", "cs101/hw1", "/dev/zero"],
    ] {
        class.student.run(args).refused(REFUSED, "LOCAL_FILE");
    }
    let feedback = ["grade", "set", "cs101/hw1", "ada", "1", "--feedback-file", &fifo];
    class.instructor.run(&feedback).refused(REFUSED, "LOCAL_FILE");
    let post = ["announcement", "post", "cs101", "--title", "Hello", "--body", "-"];
    assert_eq!(class.instructor.run_with_input(&post, "All of you").json()["body"], "All of you");
}

#[test]
fn json_flag_applies_to_usage_errors() {
    let class = Class::shared();
    class.student.run(&["nosuchcommand"]).refused(USAGE, "USAGE");
    class.student.run(&["submit"]).refused(USAGE, "USAGE");
    class.student.run(&[]).refused(USAGE, "USAGE");
    class.instructor.run(&["grade"]).refused(USAGE, "USAGE");
    class.instructor.run(&["grade", "set", "cs101/bad-usage", "ada", "abc"]).refused(USAGE, "USAGE");
    class.student.run(&["next", "--profile", "nope"]).refused(USAGE, "USAGE");
}

/// A student who never signed in can still be graded, and a score above the maximum is flagged.
#[test]
#[ignore = "slow"]
fn student_who_never_signed_in_can_be_graded() {
    let class = Class::with_hw1(1, &["--points", "20"]);
    class.admin.run(&["account", "create", "kwabena", "--name", "Kwabena Tauschwald"]).ok();
    class.instructor.run(&["roster", "add", "cs101", "kwabena"]).ok();
    let set = class.instructor.run(&["grade", "set", "cs101/hw1", "kwabena", "25"]).json();
    assert_eq!((&set["grade"]["score"], &set["grade"]["above_maximum"]), (&"25".into(), &true.into()), "{set}");
    let csv = class.instructor.run(&["gradebook", "export", "cs101"]).ok().stdout;
    assert!(csv.contains("kwabena") && csv.contains(",25,"), "{csv}");
    let listed = class.instructor.run(&["submission", "list", "cs101/hw1"]).json();
    let shown = class.instructor.run(&["assignment", "show", "cs101/hw1"]).json();
    let count = listed["submissions"].as_array().map(Vec::len).unwrap();
    assert_eq!(shown["counts"]["students"], count, "{shown}");
}

#[test]
#[ignore = "slow"]
fn only_staff_see_who_never_signed_in() {
    let class = Class::with_nodes(1);
    class.admin.run(&["account", "create", "kwabena", "--name", "Kwabena Tauschwald"]).ok();
    class.instructor.run(&["roster", "add", "cs101", "kwabena"]).ok();
    for (person, expected) in [(&class.instructor, 1), (&class.student, 0)] {
        let roster = person.with_program("lectern-instructor").text_output(&["roster", "list", "cs101"]);
        assert_eq!(roster.matches("never signed in").count(), expected, "{roster}");
    }
}

#[test]
#[ignore = "slow"]
fn updating_assignment_prints_settings_but_not_description() {
    let class = Class::with_hw1(1, &["--description", "Write a loop."]);
    class.instructor.run(&["group", "create", "cs101/homework"]).ok();
    let output =
        class.instructor.text_output(&["assignment", "update", "cs101/hw1", "--group", "homework", "--attempts", "2"]);
    assert!(
        output.contains("\nAttempts 2 allowed\nGroup    homework\n") && !output.contains("Write a loop."),
        "{output}"
    );
    let shown = class.student.text_output(&["assignment", "show", "cs101/hw1"]);
    assert!(shown.contains("\nGroup    homework\n") && shown.contains("Write a loop."), "{shown}");
}

/// Without a majority, commands fail with `NO_QUORUM`, and the status shows null for a dead node's statistics.
#[test]
#[ignore = "slow"]
fn commands_fail_with_no_quorum_when_majority_is_lost() {
    let mut class = Class::with_nodes(3);
    class.student.run(&["next"]).ok();
    let dead = class.cluster.fail_over();
    class.cluster.kill_leader();
    // Retry, because the error must come from the surviving node, which may stall briefly on a busy machine.
    let error = wait::until("the loss of quorum to be reported", TIMEOUT, || {
        let result = class.student.run(&["next", "--timeout", "2s"]);
        result.stderr.contains("NO_QUORUM").then(|| result.refused(UNREACHABLE, "NO_QUORUM"))
    });
    assert_eq!(error["error"]["message"], "no majority: 1 of 3 nodes answers");
    let status = class.cluster.status();
    let nodes = status["nodes"].as_array().unwrap();
    let dead_node = nodes.iter().find(|node| node["node"] == dead).unwrap();
    assert!(dead_node["commit"].is_null() && dead_node["disk_free_bytes"].is_null(), "{dead_node}");
    let wrong = class.student.via(&class.cluster.metrics_address(reachable_node(nodes))).run(&["next"]);
    wrong.refused(UNREACHABLE, "UNREACHABLE");
}

fn reachable_node(nodes: &[serde_json::Value]) -> u32 {
    let node = nodes.iter().find(|node| node["reachable"] == true).expect("one node is left");
    node["node"].as_u64().and_then(|node| u32::try_from(node).ok()).expect("its number")
}
