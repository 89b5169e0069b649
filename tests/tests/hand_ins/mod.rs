//! Tests receipts, the outbox, and choosing which attempt counts. Uses the real programs and a real cluster.

mod folders;
mod git;

use std::fs;

use lectern_tests::cluster::TIMEOUT;
use lectern_tests::{Class, Cluster, Person, RunResult, wait};
use serde_json::Value;

fn submit(student: &Person, file: &str) -> Value {
    student.run(&["submit", "cs101/hw1", file]).json()
}

/// Starts a class with the assignment `hw1`, and waits until the leader has set the receipt signing key.
fn class(nodes: u32) -> Class {
    let class = Class::with_hw1_on(Cluster::bootstrap(nodes).with_slow_uploads());
    wait::until_true("a key for receipts", || {
        let keys = class.student.run(&["receipt", "keys"]).json();
        keys["keys"].as_array().is_some_and(|keys| !keys.is_empty())
    });
    class
}

fn receipt_path(receipt: &Value) -> String {
    receipt["path"].as_str().expect("the receipt has a saved path").to_owned()
}

#[test]
fn receipt_passes_offline_verification_unless_modified() {
    let mut class = class(3);
    let work = class.file("work.py", "print('hello')\n");
    let copy = class.cluster.path("copy.receipt").display().to_string();
    let done = class.student.run(&["submit", "cs101/hw1", &work, "--receipt", &copy]).json();
    let (receipt, submission) = (&done["receipt"], &done["submission"]);
    let (saved_path, text) = (receipt_path(receipt), receipt["text"].as_str().expect("a text"));
    assert_eq!(fs::read_to_string(&saved_path).unwrap(), text);
    assert_eq!(fs::read_to_string(&copy).unwrap(), text);
    let digest = submission["files"][0]["digest"].as_str().expect("a digest");
    let line = format!("file: {digest} 15 work.py\n");
    assert!(text.contains(&line), "{text} has no {line}");
    assert!(text.contains(&format!("log: index {}, term {}\n", submission["index"], submission["term"])), "{text}");

    // The instructor sees the same digest, and every node confirms the receipt, even after the student is renamed.
    let graded = class.instructor.run(&["submission", "show", "cs101/hw1", "ada"]).json();
    assert_eq!(graded["files"][0]["digest"], submission["files"][0]["digest"]);
    class.admin.run(&["account", "update", "ada", "--username", "lovelace"]).ok();
    for node in 1..=3 {
        let there = class.instructor.via(&class.cluster.endpoint(node));
        assert_eq!(there.run(&["receipt", "verify", &saved_path]).json()["compared"], true);
    }

    // Kill all nodes, so that the remaining checks run offline.
    class.cluster.kill_all();
    assert_eq!(class.student.run(&["receipt", "list"]).json()["receipts"].as_array().unwrap().len(), 1);
    assert_eq!(class.student.run(&["receipt", "verify", &saved_path]).json()["late"], false);
    assert_eq!(class.instructor.run(&["receipt", "verify", &saved_path, "--offline"]).json()["compared"], false);
    let forged = class.file("forged.receipt", text.replace("attempt: 1", "attempt: 2"));
    class.student.run(&["receipt", "verify", &forged]).refused(1, "RECEIPT_CHANGED");
    let other = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a";
    class.student.run(&["receipt", "verify", &saved_path, "--key", other]).refused(1, "RECEIPT_KEY_UNKNOWN");
    class.student.run(&["receipt", "verify", &work]).refused(1, "NOT_A_RECEIPT");
    let stranger = class.cluster.person("lectern-student");
    stranger.run(&["receipt", "verify", &saved_path]).refused(1, "RECEIPT_KEY_UNKNOWN");
}

#[test]
#[ignore = "slow"]
fn old_receipts_stay_valid_after_key_rotation() {
    let mut class = class(3);
    let work = class.file("work.py", "1\n");
    let before = submit(&class.student, &work)["receipt"].clone();
    class.instructor.run(&["receipt", "rotate-key"]).refused(1, "WRONG_ROLE");
    let rotated = class.admin.run(&["receipt", "rotate-key", "--reason", "a backup disk was lost"]).json();
    let killed = class.cluster.fail_over();
    let other = class.file("other.py", "2\n");
    let after = submit(&class.student, &other)["receipt"].clone();
    assert_eq!(after["key_id"], rotated["key"]["id"], "the new leader signs with the rotated key");
    assert_ne!(after["key_id"], before["key_id"]);
    for receipt in [&before, &after] {
        class.student.run(&["receipt", "verify", &receipt_path(receipt)]).ok();
        assert_eq!(class.instructor.run(&["receipt", "verify", &receipt_path(receipt)]).json()["compared"], true);
    }
    class.cluster.start_node(killed);
    let audit = class.admin.run(&["audit", "list"]).json();
    let rotations = audit["entries"].as_array().unwrap().iter().filter(|entry| entry["action"] == "receipt_key.set");
    assert_eq!(rotations.map(|entry| &entry["reason"]).collect::<Vec<_>>(), ["a backup disk was lost", ""]);
}

#[test]
#[ignore = "slow"]
fn late_attempt_counts_only_if_chosen() {
    let class = class(1);
    class.instructor.run(&["assignment", "update", "cs101/hw1", "--due", "2099-01-01 12:00"]).ok();
    let work = class.file("work.py", "in time\n");
    assert_eq!(submit(&class.student, &work)["counted"]["because"], "latest");
    class.instructor.run(&["assignment", "update", "cs101/hw1", "--due", "2020-01-01 12:00"]).ok();
    let late = submit(&class.student, &class.file("late.py", "late\n"));
    assert_eq!((&late["counted"]["attempt"], &late["counted"]["because"]), (&1.into(), &"on_time".into()));

    let shown = class.instructor.run(&["submission", "show", "cs101/hw1", "ada"]).json();
    assert_eq!((&shown["attempt"], &shown["late"]), (&1.into(), &false.into()));
    class.student.run(&["submission", "choose", "cs101/hw1", "2"]).ok();
    let shown = class.instructor.run(&["submission", "show", "cs101/hw1", "ada"]).json();
    assert_eq!((&shown["attempt"], &shown["counted"]["because"]), (&2.into(), &"chosen".into()));
    let audit = class.instructor.run(&["audit", "list", "cs101"]).json();
    assert_eq!(audit["entries"][0]["action"], "submission.choose");
    class.student.run(&["submission", "choose", "cs101/hw1", "0"]).ok();
    let mine = class.student.run(&["submission", "list", "cs101/hw1"]).json();
    assert_eq!(mine["counted"]["attempt"], 1);
    let page = class.student.text_output(&["assignment", "show", "cs101/hw1"]);
    assert!(page.contains("Your latest attempt doesn't count. Attempt 1 counts"), "{page}");
    let list = class.instructor.text_output(&["submission", "list", "cs101/hw1"]);
    assert!(list.contains("1 of 2"), "{list}");

    // An empty allowance must not be reported as a closed assignment.
    for (closes, reason) in [("never", "more late days than you can spend"), ("1d", "is closed")] {
        class.instructor.run(&["late", "set", "cs101", "--when-empty", "refuse", "--closes", closes]).ok();
        let error = class.student.run_without_json(&["submit", "cs101/hw1", &work]).stderr;
        assert!(error.contains(reason), "{error}");
    }
}

/// The receipt still says that the work was late, and stays valid.
#[test]
#[ignore = "slow"]
fn postponing_due_date_removes_late_deduction() {
    let mut class = class(3);
    class.instructor.run(&["policy", "set", "cs101", "--late-percent", "10", "--late-every", "day"]).ok();
    let set_due = |due_date: &str| {
        class.instructor.run(&["assignment", "update", "cs101/hw1", "--points", "10", "--due", due_date])
    };
    set_due("2020-01-01 12:00").ok();
    let receipt = receipt_path(&submit(&class.student, &class.file("late.py", "late\n"))["receipt"]);
    class.instructor.run(&["grade", "set", "cs101/hw1", "ada", "9"]).ok();
    let shown = |class: &Class| {
        let shown = class.instructor.run(&["submission", "show", "cs101/hw1", "ada"]).json();
        (shown["late"].clone(), shown["grade"]["score"].clone())
    };
    assert_eq!(shown(&class), (true.into(), "0".into()), "the late penalty reduces the score to 0");
    set_due("2099-01-01 12:00").ok();
    class.cluster.fail_over();
    let is_on_time = || (shown(&class) == (false.into(), "9".into())).then_some(());
    wait::until("the submission to count as on time", TIMEOUT, is_on_time);
    assert_eq!(class.student.run(&["receipt", "verify", &receipt]).json()["late"], true);
    assert_eq!(class.instructor.run(&["receipt", "verify", &receipt]).json()["compared"], true);
}

#[test]
#[ignore = "slow"]
fn newest_version_gets_the_last_attempt() {
    let mut class = class(1);
    for slug in ["queued", "direct"] {
        class.assignment(slug, &["--attempts", "1"]);
    }
    let (draft, corrected) = (class.file("draft.txt", "draft\n"), class.file("corrected.txt", "corrected\n"));

    class.cluster.kill(1);
    for (assignment, file) in [("cs101/queued", &draft), ("cs101/queued", &corrected), ("cs101/direct", &draft)] {
        class.student.run(&["submit", assignment, file, "--timeout", "1s"]).refused(5, "QUEUED");
    }
    class.cluster.start_all();
    class.student.run(&["submit", "cs101/direct", &corrected]).ok();
    class.student.run(&["status"]).ok();

    for assignment in ["cs101/queued", "cs101/direct"] {
        let attempts = class.student.run(&["submission", "list", assignment]).json().to_string();
        assert!(attempts.contains("corrected.txt") && !attempts.contains("draft.txt"), "{attempts}");
    }
    assert_eq!(class.student.run(&["outbox", "list"]).json()["queued"], serde_json::json!([]));

    // Skipping the older version is no failure.
    class.assignment("sent", &["--attempts", "1"]);
    class.cluster.kill(1);
    for file in [&draft, &corrected] {
        class.student.run(&["submit", "cs101/sent", file, "--timeout", "1s"]).refused(5, "QUEUED");
    }
    class.cluster.start_all();
    class.student.run(&["outbox", "send"]).ok();
}

#[test]
fn offline_submission_is_queued_and_sent_once() {
    let mut class = class(3);
    let work = class.file("work.py", "written on a train\n");
    class.cluster.kill_all();
    let submit_args = ["submit", "cs101/hw1", &work, "--timeout", "1s"];
    let queued = class.student.run(&submit_args).refused(5, "QUEUED");
    assert!(queued["error"]["message"].as_str().unwrap().starts_with("NOT submitted"), "{queued}");
    class.student.run(&submit_args).refused(5, "QUEUED");
    // Editing the original file doesn't affect the queued submission.
    fs::write(&work, "changed afterwards\n").unwrap();
    let waiting = class.student.run(&["outbox", "list"]).json();
    let waiting = waiting["queued"].as_array().unwrap();
    assert_eq!(waiting.len(), 1, "a repeated submission is queued once");
    assert_eq!((&waiting[0]["submitted"], &waiting[0]["files"][0]), (&false.into(), &"work.py".into()));
    class.student.run(&["outbox", "send", "--timeout", "1s"]).refused(4, "UNREACHABLE");

    class.cluster.start_all();
    // Any command that reaches the cluster also sends the queued submission.
    class.student.run(&["status"]).ok();
    assert_eq!(class.student.run(&["outbox", "list"]).json()["queued"].as_array().unwrap().len(), 0);
    let attempts = class.student.run(&["submission", "list", "cs101/hw1"]).json();
    assert_eq!(attempts["attempts"].as_array().unwrap().len(), 1);
    let fetched = class.cluster.path("fetched").display().to_string();
    class.student.run(&["submission", "fetch", "cs101/hw1", "--dir", &fetched]).ok();
    assert_eq!(fs::read_to_string(format!("{fetched}/work.py")).unwrap(), "written on a train\n");
}

#[test]
#[ignore = "slow"]
fn outbox_is_sent_even_if_the_command_is_refused() {
    let mut class = class(1);
    class.cluster.kill(1);
    let work = class.file("work.py", "1\n");
    class.student.run(&["submit", "cs101/hw1", &work, "--timeout", "1s"]).refused(5, "QUEUED");
    class.cluster.start_all();
    class.student.run(&["assignment", "show", "cs101/hw9"]).refused(1, "NOT_FOUND");
    assert_eq!(class.student.run(&["outbox", "list"]).json()["queued"].as_array().unwrap().len(), 0);
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 1);
}

#[test]
#[ignore = "slow"]
fn outbox_keeps_order_and_skips_discarded_work() {
    let mut class = class(1);
    class.cluster.kill(1);
    for content in ["first", "second", "third"] {
        let work = class.file("work.py", content);
        class.student.run(&["submit", "cs101/hw1", &work, "--timeout", "1s"]).refused(5, "QUEUED");
    }
    let waiting = class.student.run(&["outbox", "list"]).json();
    let second = waiting["queued"][1]["id"].as_str().unwrap();
    class.student.run(&["outbox", "discard", second]).ok();
    class.cluster.start_all();
    let last = submit(&class.student, &class.file("work.py", "fourth"));
    assert_eq!(last["submission"]["attempt"], 3, "queued submissions are sent first");
    let text = |attempt: &str| {
        let into = class.cluster.path(&format!("attempt-{attempt}")).display().to_string();
        class.student.run(&["submission", "fetch", "cs101/hw1", "--attempt", attempt, "--dir", &into]).ok();
        fs::read_to_string(format!("{into}/work.py")).unwrap()
    };
    assert_eq!([text("1"), text("2"), text("3")], ["first", "third", "fourth"]);
}

#[test]
#[ignore = "slow"]
fn resubmitting_queued_work_creates_one_attempt() {
    let mut class = class(1);
    let work = class.file("work.py", "1\n");
    class.cluster.kill(1);
    class.student.run(&["submit", "cs101/hw1", &work, "--timeout", "1s"]).refused(5, "QUEUED");
    class.cluster.start_all();
    assert_eq!(submit(&class.student, &work)["submission"]["attempt"], 1);
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 1);
    assert_eq!(class.student.run(&["outbox", "list"]).json()["queued"].as_array().unwrap().len(), 0);
}

fn run_with_token(student: &Person, token: &str, args: &[&str]) -> RunResult {
    RunResult::of(student.command(args).env("LECTERN_TOKEN", token))
}

/// If the student submits from another machine after queueing some work, the queued work is only sent on explicit
/// request.
#[test]
#[ignore = "slow"]
fn outbox_does_not_replace_newer_submission() {
    let mut class = class(1);
    let (desktop, token) = (class.cluster.person("lectern-student"), class.student.token("desktop"));
    class.cluster.kill(1);
    for content in ["old", "older than the desktop's"] {
        let work = class.file("work.py", content);
        class.student.run(&["submit", "cs101/hw1", &work, "--timeout", "1s"]).refused(5, "QUEUED");
    }
    class.cluster.start_all();
    run_with_token(&desktop, &token, &["submit", "cs101/hw1", &class.file("work.py", "new")]).ok();
    class.student.run(&["status"]).ok();
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 1);
    let waiting = class.student.run(&["outbox", "list"]).json();
    let waiting = waiting["queued"].as_array().expect("a list");
    assert!(waiting.iter().all(|item| item["problem"].as_str().is_some_and(|why| why.contains("attempt 1"))));
    let last = waiting[1]["id"].as_str().expect("an id");
    class.student.run(&["outbox", "send", last]).ok();
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 2);
}

#[test]
#[ignore = "slow"]
fn outbox_is_not_flushed_with_token_of_another_user() {
    let mut class = class(1);
    let (ada, bob) = (class.student.token("script"), class.another_student("bob").token("script"));
    let work = class.file("work.py", "ada's\n");
    class.cluster.kill(1);
    run_with_token(&class.student, &ada, &["submit", "cs101/hw1", &work, "--timeout", "1s"]).refused(5, "QUEUED");
    class.cluster.start_all();
    let attempts = |token: &str| {
        let list = run_with_token(&class.student, token, &["submission", "list", "cs101/hw1"]).json();
        list["attempts"].as_array().map(Vec::len)
    };
    run_with_token(&class.student, &bob, &["status"]).ok();
    assert_eq!((attempts(&bob), attempts(&ada)), (Some(0), Some(0)));
    // The `attempts(&ada)` call above was the first to reach the cluster with Ada's token. It listed no attempts, then
    // sent her queued work.
    assert_eq!(attempts(&ada), Some(1));
}

/// Work that was queued with a different token still appears in the outbox list. That work is only sent when the
/// student specifies its ID.
#[test]
#[ignore = "slow"]
fn work_queued_with_old_token_must_be_sent_explicitly() {
    let mut class = class(1);
    let token = class.student.token("script");
    let work = class.file("work.py", "1\n");
    class.cluster.kill(1);
    run_with_token(&class.student, &token, &["submit", "cs101/hw1", &work, "--timeout", "1s"]).refused(5, "QUEUED");
    class.cluster.start_all();
    let sent = class.student.run(&["outbox", "send"]).json();
    assert_eq!((sent["sent"].as_array().map(Vec::len), class.attempts(&class.student, "cs101/hw1")), (Some(0), 0));
    let waiting = class.student.run(&["outbox", "list"]).json()["queued"][0].clone();
    assert!(waiting["whose"].as_str().is_some_and(|whose| whose.starts_with("token ")), "{waiting}");
    assert_eq!(waiting["goes_by_itself"], false);
    class.student.run(&["outbox", "send", waiting["id"].as_str().expect("an id")]).ok();
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 1);
    assert_eq!(class.student.run(&["outbox", "list"]).json()["queued"].as_array().unwrap().len(), 0);
}

#[test]
#[ignore = "slow"]
fn refused_submission_stays_in_outbox() {
    let mut class = class(1);
    class.instructor.run(&["assignment", "update", "cs101/hw1", "--attempts", "1"]).ok();
    let first = class.file("first.py", "1");
    submit(&class.student, &first);
    class.cluster.kill(1);
    let second = class.file("second.py", "2");
    class.student.run(&["submit", "cs101/hw1", &second, "--timeout", "1s"]).refused(5, "QUEUED");
    class.cluster.start_all();
    class.student.run(&["status"]).ok();
    let waiting = class.student.run(&["outbox", "list"]).json();
    assert!(waiting["queued"][0]["problem"].as_str().is_some_and(|why| why.contains("attempt")), "{waiting}");
    assert_eq!(waiting["queued"][0]["goes_by_itself"], false);
    class.student.run(&["outbox", "send"]).refused(1, "NO_ATTEMPTS_LEFT");
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 1);
}

/// `start` records the assignment in the folder, so `submit` needs no arguments there.
#[test]
#[ignore = "slow"]
fn submit_infers_assignment_from_folder() {
    let class = class(1);
    let (template, notes) = (class.file("template.py", "def answer(): ...\n"), class.file("notes.md", "# Hints\n"));
    class.assignment("hw2", &["--attach", &template, "--attach", &notes]);
    let folder = class.cluster.path("work");
    let dir = folder.display().to_string();
    let started = class.student.run(&["start", "cs101/hw2", "--dir", &dir]).json();
    assert_eq!(started["files"].as_array().unwrap().len(), 2);
    class.student.run(&["start", "cs101/hw2", "--dir", &dir]).ok();
    class.student.run(&["start", "cs101/hw1", "--dir", &dir]).refused(1, "LOCAL_FILE");
    class.file("work/template.py", "def answer(): return 42\n");
    class.file("work/.gitignore", "target/\n");
    class.file("work/target/out", "x");
    let inside = folder.join("src");
    class.file("work/src/more.py", "1\n");
    let done = RunResult::of(class.student.command(&["submit"]).current_dir(&inside)).json();
    let files = done["submission"]["files"].as_array().unwrap();
    let names: Vec<&str> = files.iter().map(|file| file["name"].as_str().unwrap()).collect();
    assert_eq!(names, [".gitignore", "notes.md", "src/more.py", "template.py"]);
    RunResult::of(class.student.command(&["submit"]).current_dir(class.cluster.path(""))).refused(2, "USAGE");
}

#[test]
#[ignore = "slow"]
fn start_inside_its_folder_replaces_no_work() {
    let class = class(1);
    class.assignment("hw2", &["--attach", &class.file("answer.py", "given\n")]);
    let folder = class.cluster.path("work");
    class.student.run(&["start", "cs101/hw2", "--dir", &folder.display().to_string()]).ok();
    class.file("work/answer.py", "edited\n");

    for (words, has_copy) in [(&["start", "cs101/hw2"][..], false), (&["start", "cs101/hw2", "--force"], true)] {
        RunResult::of(class.student.command(words).current_dir(&folder)).ok();

        assert_eq!(fs::read_to_string(folder.join("answer.py")).unwrap(), "edited\n");
        assert_eq!(folder.join("hw2/answer.py").exists(), has_copy);
    }
}

/// A folder that `start` created is submitted as individual files, until it has work in a subfolder.
#[test]
#[ignore = "slow"]
fn folder_is_submitted_as_files_if_only_files_are_accepted() {
    let class = class(1);
    let (template, sheet) = (class.file("template.py", "def answer(): ...\n"), class.file("sheet.md", "# Tasks\n"));
    let create = ["assignment", "create", "cs101/hw2", "--title", "hw2", "--type", "files", "--extension", "py"];
    class.instructor.run(&[&create[..], &["--attach", &template, "--attach", &sheet]].concat()).ok();
    let folder = class.cluster.path("work");
    let output = class.student.text_output(&["start", "cs101/hw2", "--dir", &folder.display().to_string()]);
    assert!(output.contains("To submit its files, run `lectern-student submit` in it"), "{output}");
    class.file("work/.gitignore", "*.log\n");
    class.file("work/debug.log", "x");
    let submit = || RunResult::of(class.student.command(&["submit"]).current_dir(&folder));
    let done = submit().json();
    assert_eq!(done["submission"]["directory"], false, "{done}");
    assert_eq!(done["submission"]["files"].as_array().map(Vec::len), Some(1), "{done}");
    assert_eq!(done["submission"]["files"][0]["name"], "template.py");

    class.file("work/src/more.py", "1\n");
    let done = submit().json();
    assert_eq!(done["submission"]["directory"], true, "{done}");
    assert_eq!(done["submission"]["files"].as_array().map(Vec::len), Some(2), "{done}");
}
