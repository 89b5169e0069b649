//! Tests assignments whose files stay in a directory of the course's repository, from `course init` to a grade.

use std::fs;
use std::path::Path;

use lectern_tests::cluster::TIMEOUT;
use lectern_tests::runners::Runners;
use lectern_tests::{git, wait};
use serde_json::{Value, json};

use crate::course_folder::Folder;

const TASK: &str = "assignments/lab1/task.md";
/// Every file that students must not get has this word.
const SECRET: &str = "zanzibar";
const CHECK: &str = "for n in 1 2; do [ \"$(sh double.sh $n)\" = $((n * 2)) ] && echo \"PASS: case$n\" || echo \"FAIL: case$n\"; done\n";

impl Folder {
    /// Returns a repository with notes and one project, whose `content` selects everything.
    fn repository() -> Self {
        let repository = Self::empty("labs");
        repository.write("notes.md", "# Notes\nQuokkas double numbers.\n");
        repository.write("lab1/README.md", "# Doubling\nDouble a number.\n");
        repository.write("lab1/double.sh", "echo 0\n");
        repository.write("lab1/check.sh", CHECK);
        repository.write("lab1/tests/hidden/input.txt", SECRET);
        repository.write("lab1/SOLUTION.md", SECRET);
        repository.write("lab1/build/double.txt", SECRET);
        repository.course("init", &["--assignments"]).ok();

        repository
            .write("course.toml", "format = 2\nslug = 'labs'\ntitle = 'Labs'\ntime_zone = 'UTC'\ncontent = ['**']\n");
        repository.edit(TASK, "published = false", "post_manually = false");
        repository
    }

    fn publish_labs(&self) {
        self.run("course publish labs");
        self.run("roster add labs ada");
    }

    fn tests_version(&self) -> Value {
        self.run("test show labs/lab1")["checker"]["version"].clone()
    }
}

fn file_names(folder: &Path) -> Vec<String> {
    let files = lectern_client::walk_directory(folder).expect("a directory").files;
    files.into_iter().map(|file| file.name).collect()
}

#[test]
fn students_get_only_the_starter_code() {
    let repository = Folder::repository();
    let plan = repository.course("plan", &[]).json();
    assert_eq!(plan["sources"][0]["starter"], json!(["check.sh", "double.sh"]), "{plan}");
    repository.course("apply", &["--yes"]).ok();
    repository.assert_in_step();
    repository.publish_labs();

    let student = &repository.class.student;
    let work = repository.class.cluster.path("work");
    student.run(&["start", "labs/lab1", "--dir", work.to_str().expect("UTF-8")]).ok();
    assert_eq!(file_names(&work), ["check.sh", "double.sh"]);

    let clone = repository.class.cluster.path("clone");
    let clone = git::Repository::at(student, clone).cloned(&["lectern::labs/lab1"]);
    assert!(!clone.ok(&["log", "--all", "--patch"]).contains(SECRET));
    assert_eq!(clone.read("double.sh").as_deref(), Some("echo 0\n"));

    assert_eq!(student.run(&["material", "list", "labs"]).column("materials", "slug"), ["notes"]);

    let search = |word: &str| student.run(&["search", word]).json().to_string();
    wait::until_true("the search index", || search("quokkas").contains("notes"));
    assert!(!search(SECRET).contains("lab1"));
}

#[test]
fn pull_leaves_the_source_alone() {
    let repository = Folder::repository();
    repository.course("apply", &["--yes"]).ok();
    let files = file_names(&repository.dir);

    repository.run("assignment edit labs/lab1 --title Twice --description Other");
    let pulled = repository.course("pull", &[]).json();
    assert_eq!(pulled["not_pulled"][0]["settings"][0]["name"], "text", "{pulled}");
    assert!(repository.read(TASK).contains("title = \"Twice\""));
    assert_eq!(repository.read("lab1/README.md"), "# Doubling\nDouble a number.\n");
    assert_eq!(file_names(&repository.dir), files);

    // The server's text was never in the folder, so a new README must not replace it silently.
    repository.edit("lab1/README.md", "a number", "any number");
    repository.course("apply", &["--yes"]).refused(1, "CONFLICT");
    repository.course("apply", &["--yes", "--overwrite", "lab1"]).ok();
    repository.assert_in_step();
    assert_eq!(repository.tests_version(), 1);

    let tests = repository.class.file("other/run_autograder", "true");
    repository.class.admin.run(&["test", "set", "labs/lab1", tests.trim_end_matches("run_autograder")]).ok();
    assert_eq!(repository.course("plan", &[]).json()["changed_on_server"][0]["kind"], "tests");
    assert_eq!(repository.course("pull", &[]).json()["files"], json!([]));
    repository.course("apply", &["--yes", "--overwrite", "lab1"]).ok();

    fs::remove_dir_all(repository.dir.join("assignments")).expect("it exists");
    repository.edit("course.toml", "'**'", "'notes.md'");
    repository.course("apply", &["--yes", "--delete"]).ok();
    repository.assert_in_step();
}

#[test]
#[ignore = "needs bubblewrap"]
fn apply_records_the_solution_when_files_change() {
    let repository = Folder::repository();
    let runners = Runners::connect(&repository.class);
    repository.edit(TASK, "points =", "solution = '../private'\npoints =");

    repository.class.file("private/double.sh", "echo 2\n");
    assert!(repository.course("apply", &["--yes"]).stderr.contains("the tests of lab1 are not ready"));
    assert_eq!(repository.course("plan", &[]).json()["new_course"], true);

    repository.class.file("private/double.sh", "echo $(($1 * 2))\n");
    assert!(repository.course("apply", &["--yes"]).ok().stderr.contains("Trying lab1"));
    repository.assert_in_step();
    repository.edit(TASK, "points = 100", "points = 10");
    assert!(!repository.course("apply", &["--yes"]).ok().stderr.contains("Trying lab1"));

    repository.edit("lab1/check.sh", "in 1 2", "in 1 2 3 4");
    repository.course("apply", &["--yes"]).ok();
    assert_eq!(repository.tests_version(), 2);

    repository.publish_labs();
    let runner = runners.start(&repository.class, "first");
    let work = repository.class.file("work/double.sh", "echo 2\n");
    repository.class.student.run(&["submit", "labs/lab1", &work]).ok();
    let score = wait::until("a grade", TIMEOUT, || {
        Some(repository.run("submission show labs/lab1 ada")["grade"]["score"].clone()).filter(|it| !it.is_null())
    });
    assert_eq!(score, "2.5");
    runner.terminate();
}

#[test]
#[ignore = "needs bubblewrap"]
fn solution_that_passed_is_not_run_again() {
    let repository = Folder::repository();
    repository.edit(TASK, "points =", "solution = '../right'\npoints =");
    repository
        .write("assignments/lab2/task.md", &repository.read(TASK).replace("lab1", "lab2").replace("right", "wrong"));
    for name in ["README.md", "double.sh", "check.sh"] {
        repository.write(&format!("lab2/{name}"), &repository.read(&format!("lab1/{name}")));
    }
    repository.class.file("right/double.sh", "echo $(($1 * 2))\n");
    repository.class.file("wrong/double.sh", "echo 2\n");
    assert!(repository.course("apply", &["--yes"]).stderr.contains("the tests of lab2 are not ready"));

    repository.edit("lab1/check.sh", "in 1 2", "in 1 2 3");
    assert!(repository.course("apply", &["--yes"]).stderr.contains("Trying lab1"));

    repository.class.file("wrong/double.sh", "echo $(($1 + $1))\n");
    let shown = repository.course("apply", &["--yes"]).ok().stderr;
    assert!(shown.contains("Trying lab2") && !shown.contains("Trying lab1"), "{shown}");
    assert_eq!(repository.run("test show labs/lab1")["checker"]["total"], "3");
    repository.assert_in_step();
}

/// `--allow-setup` lets an instructor's own machine download packages, but not the runners.
#[test]
fn apply_says_that_tests_need_approval() {
    let repository = Folder::repository();
    repository.write("lab1/setup.sh", "true\n");
    let by_admin = repository.course("apply", &["--yes", "--allow-setup"]);
    assert!(by_admin.code == 0 && !by_admin.stderr.contains("test approve"), "{}", by_admin.stderr);

    repository.run("roster add labs noether --role instructor");
    repository.write("lab1/setup.sh", "echo new\n");
    let dir = repository.dir.to_str().expect("UTF-8");
    let applied = repository.class.instructor.run(&["course", "apply", dir, "--yes", "--allow-setup"]);
    assert!(applied.code == 0 && applied.stderr.contains("`test review labs/lab1`"), "{}", applied.stderr);
}

#[test]
#[ignore = "slow"]
fn project_of_a_deleted_proposal_is_named() {
    let repository = Folder::repository();
    let course = "format = 2\nslug = 'labs'\ntitle = 'Labs'\ntime_zone = 'UTC'\ncontent = ['**', '!/lab1']\n";
    repository.write("course.toml", course);
    let warnings = || repository.course("check", &[]).json()["warnings"].to_string();
    assert!(!warnings().contains("no assignment uses"));

    fs::remove_dir_all(repository.dir.join("assignments")).unwrap();
    assert!(warnings().contains("leaves out lab1, which no assignment uses"));
}
