//! Tests `course init`, `plan`, `apply` and `pull`, with edits in the folder and on the server.

use std::fs;
use std::path::PathBuf;

use lectern_tests::program::RunResult;
use lectern_tests::{Class, wait};
use serde_json::{Value, json};

const REFUSED: i32 = 1;
const TASK: &str = "assignments/hw1/task.md";

/// A course folder, and the cluster that it is applied to.
pub struct Folder {
    pub class: Class,
    pub dir: PathBuf,
}

impl Folder {
    pub fn empty(name: &str) -> Self {
        let class = Class::with_nodes(1);
        Self { dir: class.cluster.path(name), class }
    }

    /// Returns the example that `course init` creates, applied as the course `demo`.
    fn example() -> Self {
        let example = Self::empty("demo");
        example.course("init", &[]).ok();
        example.course("check", &[]).ok();
        assert_eq!(example.course("apply", &["--yes"]).json()["new_course"], true);
        example
    }

    /// Runs a `course` subcommand, such as `plan`, on the folder.
    pub fn course(&self, subcommand: &str, options: &[&str]) -> RunResult {
        let args = [&["course", subcommand, self.dir.to_str().expect("UTF-8")][..], options].concat();
        let mut command = self.class.admin.command(&args);
        RunResult::of(command.env("LECTERN_RUNNER_STATE", self.class.cluster.path("local")))
    }

    pub fn run(&self, line: &str) -> Value {
        self.class.admin.run_line(line).json()
    }

    pub fn write(&self, name: &str, content: &str) {
        self.class.file(self.dir.join(name).to_str().expect("UTF-8"), content);
    }

    fn git(&self, line: &str) {
        let line = format!("-c user.name=T -c user.email=t@example.org {line}");
        let output = self.class.admin.git(&self.dir, &line.split(' ').collect::<Vec<_>>()).output().expect("git runs");
        assert!(output.status.success(), "{output:?}");
    }

    /// Publishes a course with ada in it, and returns the slugs of the materials that she sees.
    fn publish(&self, course: &str) -> Value {
        self.run(&format!("course publish {course}"));
        self.run(&format!("roster add {course} ada"));
        let listed = self.class.student.run(&["material", "list", course]).json();
        listed["materials"].as_array().expect("a list").iter().map(|it| it["slug"].clone()).collect()
    }

    pub fn read(&self, name: &str) -> String {
        fs::read_to_string(self.dir.join(name)).expect("it exists")
    }

    pub fn edit(&self, name: &str, old: &str, new: &str) {
        let text = self.read(name);
        assert!(text.contains(old), "{text}");
        fs::write(self.dir.join(name), text.replace(old, new)).expect("writable");
    }

    #[track_caller]
    pub fn assert_in_step(&self) {
        let plan = self.course("plan", &[]).json();
        for list in ["changes", "changed_on_server", "not_deleted", "conflicts"] {
            assert_eq!(plan[list], json!([]), "{plan}");
        }
    }
}

#[test]
fn folder_edits_are_merged_with_server_edits() {
    let example = Folder::example();
    example.assert_in_step();
    assert_eq!(example.run("course show demo")["state"], "unpublished");

    // `course apply` keeps an edit that was made on the server, and `course pull` copies that edit into the folder.
    example.run("assignment update demo/hw1 --title Screen");
    example.edit(TASK, "# attempts = 5", "attempts = 5");
    example.edit("materials/welcome.md", "Start", "Begin");
    example.course("apply", &["--yes"]).ok();
    let hw1 = example.run("assignment show demo/hw1");
    assert_eq!((&hw1["title"], &hw1["allowed_attempts"]), (&json!("Screen"), &json!(5)), "{hw1}");
    assert_eq!(example.run("checker show demo/hw1")["checker"]["version"], 1, "the tests haven't changed");
    example.course("pull", &[]).ok();
    assert!(example.read(TASK).contains("expected output.\ntitle = \"Screen\"\n"), "{}", example.read(TASK));
    example.assert_in_step();

    // One conflict blocks the whole apply, including the changes that don't conflict.
    example.run("assignment update demo/hw1 --title Theirs");
    example.edit(TASK, "Screen", "Ours");
    example.edit("course.toml", "Introduction", "Guide");
    example.course("apply", &["--yes"]).refused(REFUSED, "CONFLICT");
    example.course("pull", &[]).refused(REFUSED, "CONFLICT");
    assert_eq!(example.run("course show demo")["title"], "Introduction to programming");
    example.course("apply", &["--yes", "--overwrite", "hw1"]).ok();
    assert_eq!(example.run("assignment show demo/hw1")["title"], "Ours");

    fs::remove_dir_all(example.dir.join("assignments/quiz1")).expect("it exists");
    example.course("apply", &["--yes"]).ok();
    example.run("assignment show demo/quiz1");
    example.course("apply", &["--yes", "--delete"]).ok();
    example.class.admin.run_line("assignment show demo/quiz1").refused(REFUSED, "NOT_FOUND");

    // Copying the course to the next term also copies its tests. `pull --course` then switches the folder to the copy.
    let due = example.read(TASK);
    example.run("course copy demo next --shift 26w");
    assert_eq!(example.run("assignment show next/hw1")["has_checker"], true);
    example.course("pull", &["--course", "next"]).ok();
    assert!(example.read("course.toml").contains("slug = \"next\"") && example.read(TASK) != due);
    example.assert_in_step();
}

#[test]
#[ignore = "slow"]
fn total_follows_declared_points_unless_stated() {
    let example = Folder::example();
    let total = |slug: &str| example.run(&format!("checker show {slug}"))["checker"]["total"].clone();
    example.write("assignments/a/task.md", "+++\ntitle = 'A'\npoints = 100\n+++\n");
    example.write("assignments/b/task.md", "+++\ntitle = 'B'\npoints = 100\n[checker]\ntotal = 100\n+++\n");
    for points in ["3", "4"] {
        let tests = json!({"tests": [{"name": "a", "run": "true", "points": points}]}).to_string();
        example.write("assignments/a/tests/autograding.json", &tests);
        example.write("assignments/b/tests/autograding.json", &tests);
        example.course("apply", &["--yes"]).ok();
        assert_eq!([total("demo/a"), total("demo/b")], [points, "100"]);
        example.assert_in_step();
    }
    example.course("pull", &[]).ok();
    assert!(!example.read("assignments/a/task.md").contains("total"));
    example.run("course copy demo next --shift 26w");
    assert_eq!([total("next/a"), total("next/b")], ["4", "100"]);
    let source = |slug: &str| example.run(&format!("checker show {slug}"))["checker"]["total_source"].clone();
    assert_eq!([source("next/a"), source("next/b")], ["solution", "instructor"]);
}

#[test]
#[ignore = "slow"]
fn plan_shows_whose_grades_change() {
    let example = Folder::example();
    for line in ["course publish demo", "roster add demo ada", "grade set demo/hw1 ada 10", "grade post demo/hw1"] {
        example.run(line);
    }

    example.edit(TASK, "points = 10", "points = 20");
    example.course("apply", &["--yes", "--lower"]).refused(REFUSED, "NEEDS_CHOICE");
    example.course("apply", &["--yes", "--keep-points"]).refused(REFUSED, "LOWERS_GRADES");
    let scaled = example.course("apply", &["--yes", "--scale"]).ok();
    assert!(!scaled.stderr.contains("10 of 20"), "{}", scaled.stderr);
    assert_eq!(example.run("submission list demo/hw1")["submissions"][0]["grade"]["score"], "20");

    // The plan must predict the effect of a group and an assignment that don't exist on the server yet.
    example.class.file("demo/assignments/exam/task.md", "+++\ntitle = 'Exam'\npoints = 50\ngroup = 'exams'\n+++\n");
    example.edit("course.toml", "[[module]]", "[[group]]\nkey = 'exams'\nweight = 100\n\n[[module]]");
    // Add many assignments, to check that the effect on grades is still predicted for a long plan.
    for number in 0..60 {
        let task = "+++\ntitle = 'A'\npoints = 1\npublished = false\n+++\n";
        example.class.file(&format!("demo/assignments/a{number}/task.md"), task);
    }
    let impact = example.course("plan", &[]).json()["impact"].clone();
    let change = &impact["letter_changes"][0];
    assert_eq!([&change["student"]["username"], &change["before"], &change["after"]], ["ada", "C", "F"], "{impact}");

    // The server refuses to delete `hw1`, and this is detected before anything is changed, so `exam` isn't created
    // either.
    fs::remove_dir_all(example.dir.join("assignments/hw1")).expect("it exists");
    example.course("apply", &["--yes", "--delete"]).refused(REFUSED, "WRONG_STATE");
    example.class.admin.run_line("assignment show demo/exam").refused(REFUSED, "NOT_FOUND");
}

#[test]
#[ignore = "slow"]
fn hidden_material_stays_hidden_in_both_terms() {
    let example = Folder::example();
    // The page is longer than one chunk of a download.
    let visible = format!("Count the wombats.\n\n{}", "More text.\n".repeat(30_000));
    example.write("materials/lab.md", &format!("<!-- eleventy -->{visible}"));
    example.write("materials/solved.md", "+++\nrelease = 'never'\n+++\n![](tree.png)\n");
    example.write("materials/tree.png", "pixels");
    example.course("apply", &["--yes"]).ok();
    example.assert_in_step();
    assert_eq!(example.publish("demo"), json!(["lab", "welcome"]));

    let student = &example.class.student;
    let hits = |word| student.run(&["search", word]).json()["hits"].clone();
    wait::until_true("the search index", || hits("wombats") != json!([]));
    assert_eq!(hits("eleventy"), json!([]));
    assert!(!student.text_output(&["material", "read", "demo/lab"]).contains("eleventy"));
    let saved = example.class.cluster.path("lab.md");
    student.run(&["material", "save", "demo/lab", "--output", saved.to_str().expect("UTF-8")]).ok();
    assert_eq!(fs::read_to_string(saved).expect("it exists"), visible);

    example.run("material update demo/solved --release none");
    let module = example.run("module list demo")["modules"][0]["id"].as_str().expect("an id").to_owned();
    for release in ["never", "none"] {
        example.run(&format!("module update demo {module} --release {release}"));
    }
    example.course("pull", &[]).ok();
    let first_day = example.run("course copy demo next --shift 26w")["first_day"].clone();
    assert_eq!(first_day["hidden"]["materials"], json!(["solved"]));
    assert_eq!(first_day["visible"]["materials"], json!(["lab"]));
    // Last term's folder must not release them again.
    example.course("apply", &["--yes", "--course", "next"]).ok();
    assert_eq!(example.publish("next"), json!(["lab"]));
}

#[test]
#[ignore = "slow"]
fn variants_keep_their_originals() {
    let example = Folder::example();
    let question = |key: &str, settings: &str| {
        format!("[[item]]\nkey = '{key}'\nkind = 'short_text'\nprompt = '{key}?'\naccepted = ['a']\n{settings}\n")
    };
    let family = [
        question("early", "variant_of = 'sum'\npractice = true"),
        question("sum", "practice = true"),
        question("unreleased", "variant_of = 'sum'"),
    ];
    example.write("questions/sums.toml", &family.concat());
    example.course("apply", &["--yes"]).ok();
    example.assert_in_step();

    example.run("course copy demo next --shift 26w");
    for course in ["demo", "next"] {
        let listed = example.run(&format!("question list {course}"));
        let items = listed["items"].as_array().expect("a list");
        let find = |prompt: &str| items.iter().find(|it| it["content"]["prompt"] == prompt).expect("it exists");
        for (prompt, is_released) in [("early?", true), ("unreleased?", false)] {
            assert_eq!(find(prompt)["content"]["variant_of"], find("sum?")["number"]);
            assert_eq!(find(prompt)["practice"], is_released);
        }
    }

    example.edit("questions/sums.toml", "variant_of = 'sum'\npractice", "practice");
    assert!(example.course("apply", &["--yes"]).stderr.contains("can't be changed"));
}

#[test]
#[ignore = "slow"]
fn windows_checkout_changes_nothing() {
    let example = Folder::example();
    fs::remove_file(example.dir.join(".gitattributes")).expect("it exists");
    example.write("questions/lf.toml", "[[item]]\nkey = 'lf'\nkind = 'essay'\nprompt = \"\"\"A\nB\"\"\"\n");
    // These reach the server with CRLF, as every file of a Windows clone did with release 0.3.
    example
        .write("questions/crlf.toml", "[[item]]\r\nkey = 'crlf'\r\nkind = 'essay'\r\nprompt = \"\"\"C\r\nD\"\"\"\r\n");
    example.write("materials/crlf.md", "+++\r\ntitle = 'A'\r\n+++\r\nOld\r\n");
    example.course("apply", &["--yes"]).ok();
    for line in ["init", "config core.autocrlf true", "add .", "commit -m Add", "rm -r .", "reset --hard"] {
        example.git(line);
    }
    assert!(example.read("assignments/hw1/tests/autograding.json").contains("\r\n"));
    example.assert_in_step();

    example.edit("materials/crlf.md", "Old", "New");
    example.course("apply", &["--yes"]).ok();
    example.assert_in_step();
    let pulled = example.class.cluster.path("pulled");
    example.class.admin.run(&["course", "pull", pulled.to_str().expect("UTF-8"), "--course", "demo"]).ok();
    assert!(fs::read_to_string(pulled.join("materials/crlf.md")).expect("it exists").ends_with("New\n"));
    assert!(pulled.join(".gitattributes").exists());
}

#[test]
#[ignore = "slow"]
fn renames_are_followed_or_refused() {
    let example = Folder::example();
    for week in ["one", "two"] {
        example.write(&format!("materials/{week}/notes.md"), &format!("# Week {week}\n![](tree.png)\n"));
        example.write(&format!("materials/{week}/tree.png"), week);
    }
    example.course("apply", &["--yes"]).ok();
    example.run("material update demo/two-notes --release never");
    let rename = |old: &str, new: &str| fs::rename(example.dir.join(old), example.dir.join(new)).unwrap();
    rename("materials/two", "materials/second");
    example.course("apply", &["--yes"]).ok();
    assert_eq!(example.publish("demo"), json!(["one-notes", "one-tree", "welcome"]));

    example.write("notes.md", "# Replaced\n");
    example.run(&format!("material update demo/one-notes --file {}", example.dir.join("notes.md").display()));
    example.course("pull", &[]).ok();
    assert!(example.read("materials/one/notes.md").ends_with("# Replaced\n"));
    example.assert_in_step();

    rename("assignments/hw1", "assignments/doubling");
    example.course("apply", &["--yes"]).refused(REFUSED, "LIKELY_RENAME");
    example.course("apply", &["--yes", "--delete"]).ok();
    rename("assignments/doubling", "assignments/twice");
    example.course("apply", &["--yes", "--new", "twice"]).ok();
}

#[test]
#[ignore = "slow"]
fn folder_has_the_files_that_git_has() {
    let mut example = Folder::example();
    example.git("init");
    example.write(".git/info/exclude", "mine.py\n");
    for (name, content) in [(".gitignore", "*.dat\n"), ("input.dat", "1"), ("output.dat", "2"), ("mine.py", "3")] {
        example.write(&format!("assignments/hw1/starter/{name}"), content);
    }
    example.git("add --force assignments/hw1/starter/input.dat");
    example.course("apply", &["--yes"]).ok();
    let shown = example.run("assignment show demo/hw1").to_string();
    assert_eq!(["input.dat", "output.dat", "mine.py"].map(|name| shown.contains(name)), [true, false, false]);

    example.dir = example.class.cluster.path("pulled");
    example.course("pull", &["--course", "demo"]).ok();
    example.assert_in_step();
}

#[test]
#[ignore = "slow"]
fn colleague_cannot_undo_an_uncommitted_apply() {
    let mut example = Folder::example();
    for line in ["init", "add .", "commit -m First", "clone . ../colleague"] {
        example.git(line);
    }
    for (old, new) in [("# attempts = 5", "attempts = 5"), ("attempts = 5", "attempts = 6")] {
        example.edit(TASK, old, new);
        example.course("apply", &["--yes"]).ok();
    }
    example.git("commit -am Attempts");
    example.dir = example.class.cluster.path("colleague");
    example.edit("materials/welcome.md", "Start", "Begin");
    example.git("commit -am Page");
    example.course("apply", &["--yes"]).refused(REFUSED, "OLD_CHECKOUT");
    example.git("pull --no-rebase --no-edit");
    example.edit(TASK, "attempts = 6", "attempts = 7");
    example.course("apply", &["--yes"]).ok();
}

#[test]
#[ignore = "slow"]
fn copy_outside_git_cannot_undo_a_colleague() {
    let mut example = Folder::example();
    let (own, colleague) = (example.dir.clone(), example.class.cluster.path("colleague"));
    example.dir.clone_from(&colleague);
    example.course("pull", &["--course", "demo"]).ok();
    example.dir.clone_from(&own);
    example.edit(TASK, "# attempts = 5", "attempts = 5");
    example.course("apply", &["--yes"]).ok();

    example.dir = colleague;
    example.edit("materials/welcome.md", "Start", "Begin");
    example.course("apply", &["--yes"]).refused(REFUSED, "OLD_CHECKOUT");
    example.course("pull", &[]).ok();
    assert!(example.read(TASK).contains("attempts = 5") && example.read("materials/welcome.md").contains("Begin"));
    example.course("apply", &["--yes"]).ok();

    example.dir = own;
    example.course("apply", &["--yes"]).refused(REFUSED, "OLD_CHECKOUT");
    example.course("apply", &["--yes", "--overwrite", "welcome"]).ok();
    example.assert_in_step();
}

#[test]
#[ignore = "slow"]
fn module_is_recognised_by_its_materials() {
    let example = Folder::example();
    example.edit("course.toml", "week-1", "first");
    example.edit("course.toml", "Week 1", "First");
    example.course("apply", &["--yes"]).refused(REFUSED, "LIKELY_RENAME");
}

#[test]
#[ignore = "slow"]
fn second_init_advises_apply() {
    Folder::example().course("init", &[]).assert_failed(REFUSED, "course apply");
}

#[test]
#[ignore = "slow"]
fn next_lists_grades_until_they_are_posted() {
    let class = Class::with_nodes(1);
    class.assignment("hidden", &["--points", "10", "--post-at-once", "false"]);
    class.instructor.run_line("grade set cs101/hidden ada 1").ok();
    assert_eq!(class.instructor.run_line("next").column("needs_posting", "slug"), ["hidden"]);
    class.instructor.run_line("grade post cs101/hidden").ok();
    assert_eq!(class.instructor.run_line("next").json()["needs_posting"], json!([]));
}
