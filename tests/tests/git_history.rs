//! Tests that Lectern's git remote keeps the history that students push, using real git. See `ssh.rs` for git through
//! the SSH gate, and `checks.rs` for git on runners.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::Child;

use lectern_client::{Dirs, LocalFile, NewPush, NewSubmission, submit_work_once, v1};
use lectern_tests::cluster::make_file;
use lectern_tests::git::Repository;
use lectern_tests::{Class, Person, RunResult, load, wait};
use serde_json::Value;

/// The content of the starter file `walk.py`.
const WALK: &str = "first\n2\n3\n4\n5\n6\n7\nlast\n";
const MERGE: [&str; 2] = ["pull", "--no-rebase"];
const REBASE: [&str; 2] = ["pull", "--rebase"];

/// An assignment whose starter files are `walk.py` and the program `run.sh`.
struct Homework<'a> {
    class: &'a Class,
    slug: &'static str,
    name: String,
    address: String,
}

impl<'a> Homework<'a> {
    fn new(class: &'a Class, slug: &'static str, options: &[&str]) -> Self {
        class.file(&format!("{slug}/starter/walk.py"), WALK);
        make_executable(Path::new(&class.file(&format!("{slug}/starter/run.sh"), "echo run\n")));
        let homework = Self { class, slug, name: format!("cs101/{slug}"), address: format!("lectern::cs101/{slug}") };
        class.assignment(slug, &[&["--starter", &homework.path("starter")], options].concat());
        homework
    }

    fn path(&self, name: &str) -> String {
        self.class.cluster.path(&format!("{}/{name}", self.slug)).display().to_string()
    }

    /// Creates an empty folder in which git runs as Ada.
    fn folder(&self, name: &str) -> Repository {
        Repository::at(&self.class.student, self.path(name).into())
    }

    fn clone_as(&self, student: &Person, name: &str) -> Repository {
        Repository::at(student, self.path(name).into()).cloned(&[&self.address])
    }

    /// Clones the assignment as Ada.
    fn clone_to(&self, name: &str) -> Repository {
        self.clone_as(&self.class.student, name)
    }

    /// Makes a clone that has only the root commit.
    fn released_clone(&self, student: &Person, name: &str) -> Repository {
        let clone = self.clone_as(student, name);
        let root = clone.git(&["rev-list", "--max-parents=0", "HEAD"]).ok().stdout;
        clone.ok(&["reset", "--hard", root.trim()]);
        clone.ok(&["update-ref", "refs/remotes/origin/main", root.trim()]);
        clone
    }

    /// Stores a push without its history: submits only the files and puts the commit id in the
    /// submission's comment.
    fn released_push(&self, clone: &Repository) {
        let (folder, comment) = (clone.folder.to_str().unwrap(), format!("git commit {}", clone.id("HEAD")));
        self.class.student.run(&["submit", &self.name, folder, "--comment", &comment]).ok();
        clone.ok(&["update-ref", "refs/remotes/origin/main", "HEAD"]);
    }

    /// Submits files as Ada, without git. Each file's content is its own name.
    fn submit(&self, names: &[&str]) {
        let paths: Vec<String> =
            names.iter().map(|name| self.class.file(&format!("{}/loose/{name}", self.slug), name)).collect();
        let args: Vec<&str> = ["submit", &self.name].into_iter().chain(paths.iter().map(String::as_str)).collect();
        self.class.student.run(&args).ok();
    }

    /// Has the instructor update the starter files, changing the first line of `walk.py` to `corrected`.
    fn correct(&self, options: &[&str]) -> RunResult {
        self.class.file(&format!("{}/starter/walk.py", self.slug), WALK.replace("first", "corrected"));
        let starter = self.path("starter");
        self.class
            .instructor
            .run(&[&["assignment", "update", &self.name, "--starter", &starter], options].concat())
            .ok()
    }

    fn attempts(&self) -> usize {
        self.class.attempts(&self.class.student, &self.name)
    }

    /// Returns the attempt that counts towards Ada's grade.
    fn counted(&self) -> Value {
        self.class.instructor.run(&["submission", "show", &self.name, "ada"]).json()
    }

    /// Returns the names of the files in the attempt that counts for Ada, separated by spaces.
    fn counted_files(&self) -> String {
        let counted = self.counted();
        let mut names: Vec<&str> =
            counted["files"].as_array().unwrap().iter().map(|it| it["name"].as_str().unwrap()).collect();
        names.sort_unstable();
        names.join(" ")
    }

    /// Clones the assignment again, and asserts that the new clone has the same `HEAD` as `pushed` and a complete
    /// history. Returns the new clone.
    #[track_caller]
    fn assert_stored(&self, pushed: &Repository) -> Repository {
        let clone = self.clone_to(&format!("clone-of-{}", pushed.id("HEAD")));
        assert_eq!(clone.id("HEAD"), pushed.id("HEAD"));
        clone.ok(&["fsck"]);
        clone
    }
}

fn make_executable(path: &Path) {
    fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
}

fn is_executable(clone: &Repository, name: &str) -> bool {
    clone.folder.join(name).metadata().unwrap().permissions().mode() & 0o100 != 0
}

/// Creates the team set `pairs`, with one team of Ada and a new student, Bob. Returns Bob.
fn team_up(class: &Class) -> Person {
    let bob = class.another_student("bob");
    class.instructor.run(&["team", "create", "cs101", "pairs"]).ok();
    class.instructor.run(&["team", "set", "cs101", "pairs", "Red", "ada", "bob"]).ok();
    bob
}

/// Makes two clones push at the same time, and asserts that exactly one succeeds. Returns the clone whose push was
/// refused. Both pushes are paused after git's own checks, while `meanwhile` runs.
fn race(clones: [&Repository; 2], meanwhile: impl FnOnce()) -> &Repository {
    const HOOK: &str = "#!/bin/sh\ntouch .git/ready\nwhile [ -e .git/ready ]; do sleep 0.05; done\n";
    let pushes: [Child; 2] = clones.map(|clone| {
        clone.write(".git/hooks/pre-push", HOOK);
        make_executable(&clone.folder.join(".git/hooks/pre-push"));
        clone.command(&["push"]).spawn().unwrap()
    });
    wait::until_true("both pushes", || clones.iter().all(|clone| clone.read(".git/ready").is_some()));
    meanwhile();
    for name in [".git/hooks/pre-push", ".git/ready"] {
        for clone in clones {
            fs::remove_file(clone.folder.join(name)).unwrap();
        }
    }
    let results = pushes.map(|push| RunResult::new("git push".into(), push.wait_with_output().unwrap()));
    assert_eq!(results.iter().filter(|result| result.code == 0).count(), 1, "{results:?}");
    let loser = usize::from(results[0].code == 0);
    assert!(results[loser].stderr.contains("newer work was submitted"), "{results:?}");
    clones[loser]
}

#[test]
fn student_can_push_from_two_computers() {
    let class = Class::shared();
    let homework = Homework::new(&class, "git-solo", &[]);
    let laptop = homework.clone_to("laptop");
    assert!(is_executable(&laptop, "run.sh"));
    laptop.write("one.py", "1");
    laptop.fails(&["push"], "unchanged starter files");
    laptop.ok(&["commit", "--allow-empty", "--message", "Forgot to add"]);
    laptop.fails(&["push"], "Not committed, so not in this push: one.py");
    assert_eq!(homework.attempts(), 0);

    make_executable(&laptop.folder.join("one.py"));
    laptop.commit("two.py", "2");
    laptop.ok(&["push"]);
    assert_eq!(homework.counted_files(), "one.py run.sh two.py walk.py");
    let pushed = laptop.id("HEAD");
    laptop.ok(&REBASE);
    assert_eq!(laptop.id("HEAD"), pushed);
    assert!(laptop.ok(&["push"]).contains("Attempt 1 was submitted already"));

    let desktop = homework.assert_stored(&laptop);
    assert!(is_executable(&desktop, "one.py"));
    desktop.commit("three.py", "3");
    desktop.ok(&["push"]);
    laptop.commit("four.py", "4");
    laptop.fails(&["push"], "Your branch lacks attempt 2");
    laptop.fails(&["push", "origin", "main:master"], "rejected");
    laptop.fails(&["push", "--force-with-lease"], "stale info");
    laptop.ok(&["fetch"]);
    laptop.ok(&["push", "--force-with-lease"]);
    assert_eq!(homework.attempts(), 3);

    let shallow = homework.folder("shallow").cloned(&["--depth=1", &homework.address]);
    shallow.commit("five.py", "5");
    shallow.ok(&["push"]);
    let whole = homework.assert_stored(&shallow);
    assert_eq!(whole.git(&["rev-list", "--count", "HEAD"]).ok().stdout, "6\n");
}

#[test]
#[ignore = "slow"]
fn pull_merges_corrected_starter_files() {
    let class = Class::shared();
    let homework = Homework::new(&class, "git-corrected", &[]);
    let (pulls, pushes) = (homework.clone_to("pulls"), homework.clone_to("pushes"));
    for clone in [&pulls, &pushes] {
        clone.commit("walk.py", WALK.replace("last", "mine"));
    }
    let merged = Some(WALK.replace("first", "corrected").replace("last", "mine"));
    homework.correct(&[]);
    assert!(class.student.text_output(&["notification", "list"]).contains("starter files changed"));
    pulls.ok(&MERGE);
    assert_eq!(pulls.read("walk.py"), merged);

    // Once the student has pushed, `origin/main` stays at the submitted commit. The corrected starter files must then
    // be pulled from the `starter` branch.
    pushes.ok(&["push"]);
    assert!(pushes.ok(&["fetch"]).contains("git pull --no-rebase origin starter"));
    assert_eq!(pushes.id("origin/main"), pushes.id("HEAD"));
    pushes.ok(&["pull", "--no-rebase", "origin", "starter"]);
    assert_eq!(pushes.read("walk.py"), merged);
    pushes.ok(&["push"]);
    assert!(!pushes.ok(&["fetch"]).contains("starter files"));
}

#[test]
#[ignore = "slow"]
fn replaced_starter_is_gone_unless_it_was_fetched() {
    let class = Class::shared();
    let homework = Homework::new(&class, "git-unfetched", &[]);
    let newcomer = class.another_student("git-newcomer");
    class.student.run(&["start", &homework.name, "--dir", &homework.path("started")]).ok();
    homework.correct(&[]);

    let has_old_file = |clone: Repository| clone.git(&["log", "--all", "--patch"]).ok().stdout.contains("first");
    assert!(has_old_file(homework.clone_to("second-computer")));
    assert!(!has_old_file(homework.clone_as(&newcomer, "new")));
}

#[test]
#[ignore = "slow"]
fn late_team_merges_clones_of_different_starters() {
    let class = Class::with_nodes(1);
    let bob = class.another_student("bob");
    class.instructor.run(&["team", "create", "cs101", "pairs"]).ok();
    let homework = Homework::new(&class, "git-late-team", &["--teams", "pairs"]);
    let early = homework.clone_to("early");
    homework.correct(&[]);
    let late = homework.clone_as(&bob, "late");
    early.commit("walk.py", WALK.replace("last", "mine"));
    late.commit("b.py", "b");

    class.instructor.run(&["team", "set", "cs101", "pairs", "Red", "ada", "bob"]).ok();
    early.ok(&["push"]);
    assert!(late.ok(&["fetch"]).contains("git pull --no-rebase origin starter"));
    late.ok(&["pull", "--no-rebase", "origin", "starter"]);
    late.ok(&MERGE);
    late.ok(&["push"]);
    early.ok(&["pull", "--ff-only"]);
    assert_eq!(early.read("walk.py"), Some(WALK.replace("first", "corrected").replace("last", "mine")));
}

/// After `--forget-starters`, an existing clone is based on starter files that the server no longer has. The same
/// happens if the starter files were replaced before the cluster was upgraded to store git history.
#[test]
#[ignore = "slow"]
fn clone_can_push_after_its_starter_files_are_deleted() {
    let class = Class::shared();
    let homework = Homework::new(&class, "git-forgotten", &[]);
    let old = homework.clone_to("old");
    homework.correct(&["--forget-starters"]);
    assert!(!homework.clone_to("new").git(&["log", "--all", "--patch"]).ok().stdout.contains("first"));
    old.commit("a.py", "a");
    old.ok(&["push"]);
    homework.assert_stored(&old);
    old.fails(&["pull", "--no-rebase", "origin", "starter"], "unrelated histories");
}

#[test]
#[ignore = "slow"]
fn non_git_submission_appears_as_a_commit() {
    let class = Class::shared();
    let homework = Homework::new(&class, "git-loose", &[]);
    homework.submit(&["run.sh", "x.py"]);
    let (one, other) = (homework.clone_to("one"), homework.clone_to("other"));
    assert_eq!(one.id("HEAD"), other.id("HEAD"));
    assert!(one.read(".lectern.toml").is_some() && is_executable(&one, "run.sh"));
    assert_eq!((one.read("x.py").as_deref(), one.read("walk.py")), (Some("x.py"), None));
    homework.correct(&[]);
    homework.assert_stored(&one);

    one.commit("a.py", "a.py");
    one.ok(&["push"]);
    homework.submit(&["a.py", "x.py", "y.py"]);
    homework.submit(&["a.py", "x.py", "y.py", "z.py"]);
    other.ok(&["pull", "--ff-only"]);
    assert!(other.read("z.py").is_some());
    one.commit("w.py", "w");
    one.fails(&["push"], "rejected");
    one.ok(&MERGE);
    one.ok(&["push"]);
    assert_eq!(homework.counted_files(), "a.py w.py x.py y.py z.py");
    homework.assert_stored(&one);
}

#[test]
#[ignore = "slow"]
fn disallowed_files_are_kept_in_git_but_not_submitted() {
    let class = Class::shared();
    let homework = Homework::new(&class, "git-python", &["--extension", "py", "--max-file-bytes", "100"]);
    let clone = homework.clone_to("clone");
    // Students' existing clones have `.lectern.toml` in their root commit, so Lectern must keep generating exactly this
    // content.
    let marker = "assignment = \"cs101/git-python\"\nfiles_alone = false\nnot_taken = [\"run.sh\", \".gitignore\", \".ignore\"]\n";
    assert_eq!(clone.read(".lectern.toml").unwrap(), marker);
    clone.commit("README.md", "long ".repeat(100));
    let output = clone.ok(&["push"]);
    assert!(output.contains("left out: README.md, run.sh (cs101/git-python accepts only .py)"), "{output}");
    assert_eq!(homework.counted_files(), "walk.py");
    homework.submit(&["b.py"]);
    clone.ok(&["pull", "--ff-only"]);
    assert!(clone.read("README.md").is_some() && clone.read("b.py").is_some());
}

#[test]
#[ignore = "slow"]
fn student_can_push_master_from_own_repository() {
    let class = Class::shared();
    for (slug, format) in [("git-sha1", "sha1"), ("git-sha256", "sha256")] {
        let homework = Homework::new(&class, slug, &[]);
        let own = homework.folder("own");
        own.ok(&["init", "--initial-branch=master", &format!("--object-format={format}")]);
        own.ok(&["remote", "add", "origin", &homework.address]);
        own.commit("a.py", "a");
        let output = own.ok(&["push", "--set-upstream", "origin", "master"]);
        assert_eq!(output.contains("history is not stored"), format == "sha256", "{output}");
        own.commit("b.py", "b");
        let before = own.id("HEAD");
        own.ok(&REBASE);
        assert_eq!(own.id("HEAD"), before);
        own.ok(&["push"]);
        assert!(own.ok(&["push"]).contains("Attempt 2 was submitted already"));
        assert!(homework.clone_to("clone").read("b.py").is_some());
    }
}

#[test]
#[ignore = "slow"]
fn shallow_repository_is_submitted_without_history() {
    let class = Class::shared();
    let homework = Homework::new(&class, "git-shallow", &[]);
    let source = homework.folder("source");
    source.ok(&["init"]);
    source.commit("a.py", "a");
    source.commit("b.py", "b");
    let shallow = homework.folder("shallow").cloned(&["--depth=1", &format!("file://{}", homework.path("source"))]);
    let note = shallow.ok(&["push", &homework.address, "main"]);
    assert!(note.contains("the repository is shallow") && note.contains("push a new commit"), "{note}");
    shallow.commit("c.py", "c");
    shallow.ok(&["push", &homework.address, "main"]);
    assert_eq!(homework.counted_files(), "a.py b.py c.py");

    // The earlier pushes stored files but no commits, so git can't tell that pushing an amended commit would drop the
    // last one. Lectern's `pre-receive` hook refuses the push instead, unless the student passes `-o force`.
    shallow.ok(&["commit", "--amend", "--message", "Other words"]);
    shallow.fails(&["push", "--force", &homework.address, "main"], "git push -o force");
    shallow.ok(&["push", "-o", "force", &homework.address, "main"]);
    assert_eq!(homework.attempts(), 3);
}

#[test]
#[ignore = "slow"]
fn grader_can_fetch_history_and_diff_attempts() {
    let class = Class::shared();
    let homework = Homework::new(&class, "git-graded", &[]);
    let (clone, fetched) = (homework.clone_to("clone"), homework.folder("fetched"));
    let fetch =
        |options: &[&str]| class.instructor.run(&[&["submission", "fetch", &homework.name, "--git"], options].concat());
    for (name, content) in [("a.py", "one\n"), ("a.py", "two\n")] {
        clone.commit(name, content);
        clone.ok(&["push"]);
        fetch(&["ada", "--force", "--dir", &homework.path("fetched")]).ok();
        assert_eq!(fetched.id("HEAD"), clone.id("HEAD"));
    }
    assert_eq!(fetched.git(&["status", "--short"]).ok().stdout, " D .lectern.toml\n");
    fetch(&["--dir", &homework.path("all")]).ok();
    assert_eq!(homework.folder("all/ada").id("HEAD"), clone.id("HEAD"));
    assert!(is_executable(&homework.folder("all/ada"), "run.sh"));
    fetch(&["ada", "--dir", &homework.path("clone")]).refused(1, "LOCAL_FILE");

    let diff = class.instructor.run(&["submission", "diff", &homework.name, "ada"]).json();
    assert_eq!(diff["files"].as_array().map(Vec::len), Some(1));
    assert_eq!(
        (&diff["files"][0]["name"], &diff["files"][0]["hunks"]),
        (&"a.py".into(), &"@@ -1 +1 @@\n-one\n+two\n".into())
    );
}

#[test]
#[ignore = "slow"]
fn diff_shows_changes_to_both_mode_and_line_ends() {
    let class = Class::shared();
    let homework = Homework::new(&class, "git-diff-mode", &[]);
    let clone = homework.clone_to("clone");
    clone.commit("a.py", "one\n");
    clone.ok(&["push"]);
    clone.commit("a.py", "one\r\n");
    clone.ok(&["update-index", "--chmod=+x", "a.py"]);
    clone.ok(&["commit", "-m", "Make a.py executable"]);
    clone.ok(&["push"]);

    let diff = class.instructor.run(&["submission", "diff", &homework.name, "ada"]).json();
    assert_eq!(diff["files"][0]["note"], "now executable, only the line endings or the encoding differ");
}

/// A modified client can send arbitrary bytes as its git pack. A new clone must still contain the submitted files.
#[test]
#[ignore = "slow"]
fn clone_ignores_damaged_git_pack() {
    let class = Class::shared();
    let homework = Homework::new(&class, "git-damaged", &[]);
    let clone = homework.clone_to("clone");
    clone.commit("a.py", "a");
    clone.ok(&["push"]);
    clone.commit("a.py", "claimed");
    let client = load::client(&class.student, &class.cluster.endpoints());
    let file = |name: &str, content: &str| LocalFile::new(class.file(&format!("git-damaged/{name}"), content)).unwrap();
    tokio::runtime::Runtime::new().unwrap().block_on(async {
        let (course, assignment) = ("cs101".to_owned(), homework.slug.to_owned());
        let request =
            v1::GetHistoryRequest { course: course.clone(), assignment: assignment.clone(), ..Default::default() };
        let follows = client.call(request).await.unwrap().attempts.remove(0).submission_id;
        let push = NewPush {
            commit: clone.id("HEAD"),
            follows,
            pack: Some(file("pack", "PACK")),
            base_attempt: 1,
            master: false,
        };
        let work = NewSubmission {
            course,
            assignment,
            files: vec![file("a.py", "submitted")],
            push: Some(push),
            ..Default::default()
        };
        let dirs = Dirs { config: homework.path("config").into(), state: homework.path("state").into() };
        submit_work_once(&client, &dirs, "ada", &work, "damaged", &|_| {}).await.unwrap();
    });
    let other = homework.clone_to("other");
    assert_eq!((other.read("a.py").as_deref(), other.id("HEAD~")), (Some("submitted"), clone.id("HEAD~")));
    clone.commit("b.py", "b");
    clone.ok(&["push"]);
    homework.assert_stored(&clone);
}

#[test]
#[ignore = "slow"]
fn teammates_keep_each_others_work() {
    let class = Class::with_nodes(1);
    let bob = team_up(&class);
    let homework = Homework::new(&class, "team", &["--teams", "pairs"]);
    let (of_ada, of_bob) = (homework.clone_to("ada"), homework.clone_as(&bob, "bob"));
    of_ada.commit("a.py", "a");
    of_bob.commit("b.py", "b");
    let loser = race([&of_ada, &of_bob], || {});
    loser.fails(&["push"], "rejected");
    loser.fails(&["push", "--force"], "would drop your team's attempt 1");
    loser.ok(&MERGE);
    loser.ok(&["push"]);
    assert_eq!((homework.attempts(), homework.counted_files().as_str()), (2, "a.py b.py run.sh walk.py"));
    for student in [&class.student, &bob] {
        assert_eq!(student.run(&["submission", "list", "cs101/team"]).json()["pledges"], serde_json::json!([]));
    }

    let carl = class.another_student("carl");
    class.instructor.run(&["team", "set", "cs101", "pairs", "Red", "ada", "bob", "carl"]).ok();
    let of_carl = homework.clone_as(&carl, "carl");
    assert!(of_carl.ok(&["push"]).contains("before you joined"));
    of_carl.commit("c.py", "c");
    of_carl.ok(&["push"]);
    homework.assert_stored(&of_carl);

    // If the git history would exceed the student's storage quota, the files are still submitted, without the history.
    class.admin.run(&["course", "update", "cs101", "--student-quota-bytes", "50000"]).ok();
    make_file(&of_carl.folder.join("big"), 90_000, 1);
    of_carl.commit("d.py", "d");
    of_carl.ok(&["rm", "big"]);
    of_carl.commit("e.py", "e");
    assert!(of_carl.ok(&["push"]).contains("history is not stored: your storage is nearly full"));
    of_ada.ok(&REBASE);
    assert!(of_ada.read("e.py").is_some());
}

#[test]
#[ignore = "slow"]
fn former_teams_work_stays_out() {
    let class = Class::with_nodes(1);
    let bob = team_up(&class);
    let carl = class.another_student("carl");
    class.instructor.run_line("team set cs101 pairs Blue carl").ok();
    let homework = Homework::new(&class, "moved", &["--teams", "pairs"]);
    for (student, name) in [(&bob, "bob"), (&carl, "carl")] {
        let clone = homework.clone_as(student, name);
        clone.commit(&format!("{name}.py"), name);
        clone.ok(&["push"]);
    }
    let old = homework.clone_to("old");
    class.instructor.run_line("team set cs101 pairs Red bob").ok();
    class.instructor.run_line("team set cs101 pairs Blue carl ada").ok();
    old.commit("ada.py", "ada");
    old.fails(&["push"], "your team changed from Red to Blue");
    old.ok(&MERGE);
    old.fails(&["push"], "this push has the former team's work");
    let new = homework.clone_to("new");
    new.commit("ada.py", "ada");
    new.ok(&["push"]);
    assert_eq!(homework.counted_files(), "ada.py carl.py run.sh walk.py");
}

#[test]
#[ignore = "slow"]
fn clones_from_release_0_2_0_keep_working() {
    let class = Class::with_nodes(1);
    let bob = team_up(&class);
    let homework = Homework::new(&class, "old", &["--teams", "pairs"]);
    let (of_ada, of_bob) = (homework.released_clone(&class.student, "ada"), homework.released_clone(&bob, "bob"));
    let unused = homework.released_clone(&bob, "unused");
    unused.fails(&["push"], "unchanged starter files");
    unused.ok(&["pull", "--ff-only"]);
    assert!(is_executable(&unused, "run.sh"));

    of_ada.commit("a.py", "a");
    homework.released_push(&of_ada);
    assert!(homework.clone_as(&bob, "new").read("a.py").is_some());
    of_ada.commit("a.py", "more");
    let before = of_ada.id("HEAD");
    of_ada.ok(&REBASE);
    assert_eq!(of_ada.id("HEAD"), before);
    of_bob.commit("b.py", "b");
    of_bob.fails(&["push"], "would drop your team's attempt 1");

    of_ada.ok(&["push"]);
    homework.assert_stored(&of_ada);
    of_bob.ok(&MERGE);
    of_bob.ok(&["push"]);
    assert_eq!(homework.counted_files(), "a.py b.py run.sh walk.py");
}

/// In each round, both team members commit and push at the same time. One push is refused, so that member pulls and
/// pushes again. Every other round kills the leader, either during the simultaneous pushes or during the retry. There
/// are enough pushes to exceed the maximum length of a chain of git packs.
#[test]
#[ignore = "slow"]
fn twenty_pushes_survive_killed_nodes() {
    let mut class = Class::with_nodes(3);
    let bob = team_up(&class);
    let (of_ada, of_bob) = {
        let homework = Homework::new(&class, "team", &["--teams", "pairs"]);
        (homework.clone_to("ada"), homework.clone_as(&bob, "bob"))
    };
    let mut pushed = Vec::new();
    for round in 0..11 {
        let pull = if round % 2 == 0 { REBASE } else { MERGE };
        for (clone, name) in [(&of_ada, "ada"), (&of_bob, "bob")] {
            clone.commit(&format!("{name}-{round}.py"), name);
            clone.ok(&pull);
        }
        let mut killed = None;
        let loser = race([&of_ada, &of_bob], || killed = (round % 4 == 1).then(|| class.cluster.kill_leader()));
        pushed.push(if std::ptr::eq(loser, &raw const of_ada) { &of_bob } else { &of_ada }.id("HEAD"));
        loser.ok(&pull);
        let push = loser.command(&["push"]).spawn().unwrap();
        if round % 4 == 3 {
            killed = Some(class.cluster.kill_leader());
        }
        RunResult::new("git push".into(), push.wait_with_output().unwrap()).ok();
        pushed.push(loser.id("HEAD"));
        if let Some(node) = killed {
            class.cluster.restart_and_catch_up(node);
        }
    }
    let clone = Repository::at(&bob, class.cluster.path("last")).cloned(&["lectern::cs101/team"]);
    clone.ok(&["fsck"]);
    for commit in &pushed {
        clone.ok(&["merge-base", "--is-ancestor", commit, "HEAD"]);
    }
    let counted = class.instructor.run(&["submission", "show", "cs101/team", "ada"]).json();
    assert_eq!((counted["attempt"].as_u64(), counted["files"].as_array().map(Vec::len)), (Some(22), Some(24)));
}
