//! Tests submitting with `git push`, using real git, the remote helper and a real cluster.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::PathBuf;

use lectern_tests::cluster::{TIMEOUT, make_file};
use lectern_tests::{Class, RunResult, wait};

/// A student's git repository.
struct Repository<'a> {
    class: &'a Class,
    folder: PathBuf,
}

impl<'a> Repository<'a> {
    /// Creates an empty repository whose `lectern` remote points to `cs101/hw1`.
    fn new(class: &'a Class, name: &str) -> Self {
        let repository = Self { class, folder: class.cluster.path(name) };
        fs::create_dir_all(&repository.folder).expect("the folder is writable");
        repository.git(&["init", "--quiet"]).ok();
        repository.git(&["remote", "add", "lectern", "lectern::cs101/hw1"]).ok();
        repository
    }

    fn git(&self, args: &[&str]) -> RunResult {
        let output = self.class.student.git(&self.folder, args).output().expect("git starts");
        RunResult::new(format!("git {}", args.join(" ")), output)
    }

    fn commit(&self, name: &str, content: &str) {
        let path = self.folder.join(name);
        fs::create_dir_all(path.parent().expect("the path has a parent")).expect("the folder is writable");
        fs::write(path, content).expect("the folder is writable");
        self.commit_all();
    }

    fn commit_all(&self) {
        self.git(&["add", "--all"]).ok();
        self.git(&["commit", "--quiet", "--message", "Work"]).ok();
    }

    /// Runs `git push`, asserts that it succeeds, and returns its stderr.
    fn push(&self, args: &[&str]) -> String {
        self.git(&[&["push"], args].concat()).ok().stderr
    }

    /// Runs `git push` and asserts that it fails with `message` in its stderr.
    fn assert_push_refused(&self, args: &[&str], message: &str) {
        let ran = self.git(&[&["push"], args].concat());
        assert!(
            ran.code != 0 && ran.stderr.contains(message),
            "`{}` ended with {}: {}",
            ran.command,
            ran.code,
            ran.stderr
        );
        assert!(ran.stderr.contains("NOT submitted."), "{}", ran.stderr);
    }

    fn attempts(&self) -> usize {
        self.class.attempts(&self.class.student, "cs101/hw1")
    }
}

/// Also checks that a clone contains the starter files and ignores an editor's, and that a push saves a receipt.
#[test]
#[ignore = "slow"]
fn pushing_a_commit_twice_submits_it_once() {
    let class = super::class(1);
    let starter = class.file("starter.py", "def days(minutes): ...\n");
    class.instructor.run(&["assignment", "update", "cs101/hw1", "--attach", &starter]).ok();
    let outside = class.cluster.path("");
    let cloned = class.student.git(&outside, &["clone", "lectern::cs101/hw1"]).output().expect("git starts");
    RunResult::new("git clone".into(), cloned).ok();
    let clone = Repository { class: &class, folder: class.cluster.path("hw1") };
    assert_eq!(fs::read_to_string(clone.folder.join("starter.py")).unwrap(), "def days(minutes): ...\n");
    clone.git(&["pull", "--quiet"]).ok();

    fs::create_dir(clone.folder.join(".vscode")).unwrap();
    fs::write(clone.folder.join(".vscode/settings.json"), "{}").unwrap();
    clone.commit("src/days.py", "print(1)\n");
    let output = clone.push(&[]);
    assert!(output.contains("remote: ✓ submitted, on time (") && output.contains("kept by the server"), "{output}");
    assert!(output.contains("lectern-student receipt show cs101/hw1 --attempt 1"), "{output}");
    assert_eq!(class.student.run(&["receipt", "list"]).json()["receipts"].as_array().map(Vec::len), Some(1));
    let again = clone.push(&[]);
    assert!(again.contains("Attempt 1 was submitted already, on time ("), "{again}");
    assert_eq!(clone.attempts(), 1);
    let shown = class.instructor.run(&["submission", "show", "cs101/hw1", "ada"]).json();
    let names = shown["files"].as_array().expect("files").iter().map(|file| file["name"].as_str());
    assert_eq!(names.collect::<Vec<_>>(), [Some("src/days.py"), Some("starter.py")]);

    // Force-pushing an earlier commit creates a new attempt, because the student wants that commit to be graded.
    clone.commit("src/days.py", "print(2)\n");
    clone.push(&[]);
    clone.git(&["reset", "--quiet", "--hard", "HEAD~"]).ok();
    clone.push(&["--force"]);
    assert_eq!(clone.attempts(), 3);
}

#[test]
#[ignore = "slow"]
fn invalid_push_fails_with_reason() {
    let class = super::class(1);
    let repository = Repository::new(&class, "own");
    repository.commit("work.py", "print(1)\n");
    repository.git(&["branch", "experiment"]).ok();
    repository.assert_push_refused(&["lectern", "experiment"], "git push REMOTE experiment:main");
    repository.assert_push_refused(&["lectern", "--all"], "a push submits one branch");
    repository.assert_push_refused(&["-o", "soon", "lectern", "main"], "there is no option `soon`");
    repository.assert_push_refused(&["lectern::cs101/hw9", "main"], "hw9");
    let link = repository.folder.join("passwords");
    symlink("../../passwords", &link).expect("the folder is writable");
    repository.commit_all();
    repository.assert_push_refused(&["lectern", "main"], "passwords is a link that leads out of the repository");
    fs::remove_file(link).expect("the folder is writable");
    for number in 0..501 {
        fs::create_dir_all(repository.folder.join("data")).expect("the folder is writable");
        fs::write(repository.folder.join(format!("data/{number}")), "").expect("the folder is writable");
    }
    repository.commit_all();
    repository.assert_push_refused(&["lectern", "main"], "`git rm -r --cached data`");
    assert_eq!(repository.attempts(), 0);

    // A late push costs points, so the student must confirm it with `-o late`.
    fs::remove_dir_all(repository.folder.join("data")).expect("the folder is writable");
    repository.commit_all();
    class.instructor.run(&["policy", "set", "cs101", "--late-percent", "10", "--late-every", "day"]).ok();
    class.instructor.run(&["assignment", "update", "cs101/hw1", "--due", "2020-01-01 12:00"]).ok();
    repository.assert_push_refused(&["lectern", "main"], "points. To submit it late: git push -o late");
    let late = repository.push(&["-o", "late", "lectern", "main"]);
    assert!(late.contains("remote: ✓ submitted, late ("), "{late}");
    class.instructor.run(&["assignment", "update", "cs101/hw1", "--lock", "2020-01-02 12:00"]).ok();
    repository.commit("work.py", "print(2)\n");
    repository.assert_push_refused(&["lectern", "main"], "cs101/hw1 closed at");
    repository.assert_push_refused(&["-o", "late", "lectern", "main"], "kept as late-work request");
    let requests = class.instructor.run(&["extension", "list", "cs101"]).json();
    assert_eq!((requests["requests"].as_array().map(Vec::len), repository.attempts()), (Some(1), 1));
}

/// VS Code shows git's first line, unless git says that it failed to push some refs.
#[test]
fn editor_gets_the_reason_for_a_refusal() {
    let class = Class::shared();
    class.assignment("synced", &["--attempts", "1"]);
    let repository = Repository::new(&class, "synced");
    let push = ["push", "lectern::cs101/synced", "main"];
    let sync = || {
        let mut git = class.student.git(&repository.folder, &push);
        RunResult::new("git push".into(), git.env("VSCODE_GIT_COMMAND", "push").output().expect("git starts"))
    };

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
    make_file(&class.cluster.path("data.bin"), 16 << 20, 7);
    let folder = {
        let repository = Repository::new(&class, "own");
        fs::rename(class.cluster.path("data.bin"), repository.folder.join("data.bin")).expect("the folder is writable");
        repository.commit_all();
        repository.folder
    };
    let mut push = class.student.git(&folder, &["push", "lectern", "main"]).spawn().expect("git starts");
    wait::until("the upload to start", TIMEOUT, || {
        let list = class.student.run(&["submission", "list", "cs101/hw1"]).json();
        let is_over = push.try_wait().expect("git runs").is_some();
        (is_over || list["pledges"].as_array().is_some_and(|pledges| !pledges.is_empty())).then_some(())
    });
    let killed = class.cluster.kill_leader();
    let ran = RunResult::new("git push".into(), push.wait_with_output().expect("git ends")).ok();
    assert!(ran.stderr.contains("remote: ✓ submitted, on time (") && ran.stderr.contains("kept by 2 of 3 servers"));
    let repository = Repository { class: &class, folder: folder.clone() };
    assert!(repository.push(&["lectern", "main"]).contains("submitted already"));
    assert_eq!(repository.attempts(), 1);

    for node in (1..=3).filter(|node| *node != killed) {
        class.cluster.kill(node);
    }
    let repository = Repository { class: &class, folder };
    repository.commit("more.py", "print(1)\n");
    repository.assert_push_refused(&["lectern", "main"], "Nothing is queued: push again later");
    assert_eq!(class.student.run(&["outbox", "list"]).json()["queued"].as_array().map(Vec::len), Some(0));
}
