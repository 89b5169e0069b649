//! Tests submitting with `git push`, using real git, the remote helper and a real cluster.

use std::fs;
use std::os::unix::fs::symlink;

use lectern_tests::cluster::make_file;
use lectern_tests::git::Repository;
use lectern_tests::{Class, RunResult, wait};

/// Creates an empty repository whose `lectern` remote points to `cs101/hw1`.
fn new_repository(class: &Class, name: &str) -> Repository {
    let repository = Repository::at(&class.student, class.cluster.path(name));
    repository.ok(&["init", "--quiet"]);
    repository.ok(&["remote", "add", "lectern", "lectern::cs101/hw1"]);
    repository
}

/// Runs `git push` and asserts that it fails with `message` in its stderr.
#[track_caller]
fn assert_push_refused(repository: &Repository, args: &[&str], message: &str) {
    let ran = repository.git(&[&["push"], args].concat());
    assert!(ran.code != 0 && ran.stderr.contains(message) && ran.stderr.contains("NOT submitted."), "{ran:?}");
}

/// Also checks that a clone contains the starter files and ignores an editor's, and that a push saves a receipt.
#[test]
#[ignore = "slow"]
fn pushing_a_commit_twice_submits_it_once() {
    let class = super::class(1);
    let starter = class.file("starter.py", "def days(minutes): ...\n");
    class.instructor.run(&["assignment", "update", "cs101/hw1", "--attach", &starter]).ok();
    let clone = Repository::at(&class.student, class.cluster.path("hw1")).cloned(&["lectern::cs101/hw1"]);
    assert_eq!(fs::read_to_string(clone.folder.join("starter.py")).unwrap(), "def days(minutes): ...\n");
    clone.git(&["pull", "--quiet"]).ok();

    clone.write(".vscode/settings.json", "{}");
    clone.commit("src/days.py", "print(1)\n");
    let output = clone.ok(&["push"]);
    assert!(output.contains("remote: ✓ submitted, on time (") && output.contains("kept by the server"), "{output}");
    assert!(output.contains("lectern-student receipt show cs101/hw1 --attempt 1"), "{output}");
    assert_eq!(class.student.run(&["receipt", "list"]).json()["receipts"].as_array().map(Vec::len), Some(1));
    let again = clone.ok(&["push"]);
    assert!(again.contains("Attempt 1 was submitted already, on time ("), "{again}");
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 1);
    let shown = class.instructor.run(&["submission", "show", "cs101/hw1", "ada"]).json();
    let names = shown["files"].as_array().expect("files").iter().map(|file| file["name"].as_str());
    assert_eq!(names.collect::<Vec<_>>(), [Some("src/days.py"), Some("starter.py")]);

    // Force-pushing an earlier commit creates a new attempt, because the student wants that commit to be graded.
    clone.commit("src/days.py", "print(2)\n");
    clone.ok(&["push"]);
    clone.git(&["reset", "--quiet", "--hard", "HEAD~"]).ok();
    clone.ok(&["push", "--force"]);
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 3);
}

#[test]
#[ignore = "slow"]
fn invalid_push_fails_with_reason() {
    let class = super::class(1);
    let repository = new_repository(&class, "own");
    repository.commit("work.py", "print(1)\n");
    repository.git(&["branch", "experiment"]).ok();
    assert_push_refused(&repository, &["lectern", "experiment"], "git push REMOTE experiment:main");
    assert_push_refused(&repository, &["lectern", "--all"], "a push submits one branch");
    assert_push_refused(&repository, &["-o", "soon", "lectern", "main"], "there is no option `soon`");
    assert_push_refused(&repository, &["lectern::cs101/hw9", "main"], "hw9");
    let link = repository.folder.join("passwords");
    symlink("../../passwords", &link).expect("the folder is writable");
    repository.commit_all("Work");
    assert_push_refused(&repository, &["lectern", "main"], "passwords is a link that leads out of the repository");
    fs::remove_file(link).expect("the folder is writable");
    for number in 0..501 {
        repository.write(&format!("data/{number}"), "");
    }
    repository.commit_all("Work");
    assert_push_refused(&repository, &["lectern", "main"], "`git rm -r --cached data`");
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 0);

    // A late push costs points, so the student must confirm it with `-o late`.
    fs::remove_dir_all(repository.folder.join("data")).expect("the folder is writable");
    repository.commit_all("Work");
    class.instructor.run(&["policy", "set", "cs101", "--late-percent", "10", "--late-every", "day"]).ok();
    class.instructor.run(&["assignment", "update", "cs101/hw1", "--due", "2020-01-01 12:00"]).ok();
    assert_push_refused(&repository, &["lectern", "main"], "points. To submit it late: git push -o late");
    let late = repository.ok(&["push", "-o", "late", "lectern", "main"]);
    assert!(late.contains("remote: ✓ submitted, late ("), "{late}");
    class.instructor.run(&["assignment", "update", "cs101/hw1", "--lock", "2020-01-02 12:00"]).ok();
    repository.commit("work.py", "print(2)\n");
    assert_push_refused(&repository, &["lectern", "main"], "cs101/hw1 closed at");
    assert_push_refused(&repository, &["-o", "late", "lectern", "main"], "kept as late-work request");
    let requests = class.instructor.run(&["extension", "list", "cs101"]).json();
    assert_eq!(requests["requests"].as_array().map(Vec::len), Some(1));
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 1);
}

/// VS Code shows git's first line, unless git says that it failed to push some refs.
#[test]
fn editor_gets_the_reason_for_a_refusal() {
    let class = Class::shared();
    class.assignment("synced", &["--attempts", "1"]);
    let repository = new_repository(&class, "synced");
    let push = ["push", "lectern::cs101/synced", "main"];
    let sync = || RunResult::of(repository.command(&push).env("VSCODE_GIT_COMMAND", "push"));

    repository.commit("a.py", "print(1)");
    assert!(sync().ok().stderr.contains("✓ submitted"));
    assert!(sync().ok().stderr.contains("Nothing new"));

    repository.commit("a.py", "print(2)");
    let refused = sync();
    assert!(refused.code != 0 && refused.stderr.starts_with("NOT submitted. Reason: "), "{}", refused.stderr);
    assert!(!refused.stderr.contains("failed to push some refs"), "{}", refused.stderr);
    assert_eq!(repository.git(&push).code, 1, "a script gets git's usual exit code");
}

/// Also checks that a push fails, instead of being queued, when all nodes are down.
#[test]
#[ignore = "slow"]
fn push_survives_leader_crash() {
    let mut class = super::class(3);
    let repository = new_repository(&class, "own");
    make_file(&repository.folder.join("data.bin"), 16 << 20, 7);
    repository.commit_all("Work");
    let mut push = repository.command(&["push", "lectern", "main"]).spawn().expect("git starts");
    wait::until_true("the upload to start", || {
        let list = class.student.run(&["submission", "list", "cs101/hw1"]).json();
        let is_over = push.try_wait().expect("git runs").is_some();
        is_over || list["pledges"].as_array().is_some_and(|pledges| !pledges.is_empty())
    });
    let killed = class.cluster.kill_leader();
    let ran = RunResult::new("git push".into(), push.wait_with_output().expect("git ends")).ok();
    assert!(ran.stderr.contains("remote: ✓ submitted, on time (") && ran.stderr.contains("kept by 2 of 3 servers"));
    assert!(repository.ok(&["push", "lectern", "main"]).contains("submitted already"));
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 1);

    for node in (1..=3).filter(|node| *node != killed) {
        class.cluster.kill(node);
    }
    repository.commit("more.py", "print(1)\n");
    assert_push_refused(&repository, &["lectern", "main"], "Nothing is queued: push again later");
    assert_eq!(class.student.run(&["outbox", "list"]).json()["queued"].as_array().map(Vec::len), Some(0));
}
