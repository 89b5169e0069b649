//! Plants a word in solutions, hidden tests and withdrawn pages, offers them on every route to students, and looks for
//! the word in everything that a student can fetch.

use std::fs;
use std::io::{Cursor, Read as _};
use std::path::Path;

use lectern_client::{Destination, v1};
use lectern_test_kit::fake_ollama::answer;
use lectern_tests::git::Repository;
use lectern_tests::runners::Runners;
use lectern_tests::tutored::TutoredClass;
use lectern_tests::{Class, Person, RunResult, load, wait};
use serde_json::Value;

use crate::submitted_work::zip_archive;

/// Students ask for "zebrafish", and must never get this word.
const MARK: &str = "quokka";
const STUB: &str = "def spread(values):\n    pass\n";
const SOLVED: &str = "def spread(values):\n    zebrafish_quokka = sum(values) / len(values)\n    \
                      squares = [(value - zebrafish_quokka) ** 2 for value in values]\n    \
                      variance = sum(squares) / len(values)\n    return variance ** 0.5\n";
const MASTER: &str = "### BEGIN SOLUTION\nprint('zebrafish quokka')\n### END SOLUTION\n";
const VISIBLE_TEST: &str = "from stats import spread\n\ndef test_small():\n    assert spread([1, 1]) == 0\n";
const HIDDEN_TEST: &str =
    "from stats import spread\n\ndef test_big():\n    assert spread([7]) == 0, 'zebrafish quokka'\n";
const PAGE: &str = "# Zebrafish\n\nThe zebrafish answer is quokka.\n";
const COURSE: &str = "format = 2\nslug = 'cs101'\ntitle = 'Invariants'\ntime_zone = 'UTC'\n";

/// Runs a command that the gate must refuse because of the file `name`.
#[track_caller]
fn refused(staff: &Person, line: &str, name: &str) {
    let result = staff.run_line(line);
    assert!(result.code != 0 && result.stderr.contains(name), "{line}: {}", result.stderr);
}

/// Returns the text of all files in a folder, and in its zip files.
fn text_below(path: &Path) -> String {
    if path.is_dir() {
        return fs::read_dir(path).unwrap().map(|entry| text_below(&entry.unwrap().path())).collect();
    }

    let mut bytes = fs::read(path).unwrap();
    if let Ok(mut zip) = zip::ZipArchive::new(Cursor::new(bytes.clone())) {
        for index in 0..zip.len() {
            zip.by_index(index).unwrap().read_to_end(&mut bytes).unwrap();
        }
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

/// Returns the ids of all files that `person` has in a course's materials, assignments, histories and tests.
async fn file_refs(client: &lectern_client::Client, course: &str) -> Vec<v1::FileRef> {
    let course = course.to_owned();
    let materials = client.call(v1::ListMaterialsRequest { course: course.clone(), ..Default::default() }).await;
    let mut files: Vec<v1::FileRef> = materials.unwrap().materials.into_iter().filter_map(|it| it.file).collect();

    let assignments = client.call(v1::ListAssignmentsRequest { course: course.clone(), ..Default::default() }).await;
    for v1::Assignment { slug, .. } in assignments.unwrap().assignments {
        let request = v1::GetHistoryRequest { course: course.clone(), assignment: slug.clone(), ..Default::default() };
        files.extend(client.call(request).await.unwrap().starters.into_iter().flat_map(|it| it.files));

        let request = v1::GetCheckerRequest { course: course.clone(), assignment: slug };
        let checker = client.call(request).await.unwrap().checker.unwrap_or_default();
        files.extend(checker.files.into_iter().chain(checker.samples));
    }
    files
}

/// Returns all that Ada can fetch from a course. Through the API, she asks for each file that the instructor has.
fn everything(tutored: &TutoredClass, course: &str, assignments: &[&str]) -> String {
    let class = &tutored.class;
    let ada = class.student.inside(course);
    let endpoints = class.cluster.endpoints();
    let mut text = String::new();

    let (staff, own) = {
        let _inside = tutored.runtime.enter();
        (load::client(&class.instructor, &endpoints), load::client(&ada, &endpoints))
    };
    tutored.runtime.block_on(async {
        for file in file_refs(&staff, course).await {
            let destination = Destination::at(&ada.folder().join(&file.file_id)).unwrap();
            // She isn't allowed to read most of them.
            let _ = lectern_client::save(&own, &file, &destination, false, &|_| {}).await;
        }
    });

    for slug in assignments {
        text += &ada.run_line(&format!("assignment show {course}/{slug}")).ok().stdout;
        ada.run_line(&format!("start {course}/{slug}")).ok();
        let clone = Repository::at(&ada, class.cluster.path(&format!("clone-{course}-{slug}")));
        text += &clone.cloned(&[&format!("lectern::{course}/{slug}")]).git(&["log", "--all", "-p"]).ok().stdout;
    }
    for line in [format!("mirror mirror {course}"), "own-data own".into(), "search zebrafish".into()] {
        text += &ada.run_line(&line).ok().stdout;
    }
    text += &ada.run(&["ask", course, "What is the zebrafish answer?", "--tutor"]).ok().stdout;
    text += &Value::from(tutored.fake().requests()).to_string();
    text + &text_below(&ada.folder())
}

fn offer_through_commands(class: &Class) {
    let staff = &class.instructor;
    for (name, content) in [
        ("project/stats.py", STUB),
        ("project/test_small.py", VISIBLE_TEST),
        ("project/test_grading.py", HIDDEN_TEST),
        ("project/visibility.toml", "'test_grading.py' = 'hidden'"),
        ("project/stats_sol.py", SOLVED),
        ("project/master.py", MASTER),
        ("project/.env", "PASSWORD=quokka"),
        ("public/test_small.py", VISIBLE_TEST),
        ("mistake/stats.py", SOLVED),
        ("doubtful/hw1_key.py", SOLVED),
        ("extra.py", MASTER),
        ("hw1-solution.md", PAGE),
        ("test_copy.py", HIDDEN_TEST),
        ("handout.txt", "Calculate the spread."),
        ("grading/feedback/ada/master.py", MASTER),
        ("grading/grades.csv", "username,score\nada,1\n"),
    ] {
        staff.write(name, content);
    }
    staff.write("lab.zip", zip_archive(&[("src/a.py", MASTER)]));

    // Nobody fetches the first starter code.
    staff.run_line("assignment create cs101/hw1 --types files --starter mistake --attach handout.txt").ok();
    staff.run_line("assignment edit cs101/hw1 --starter project").ok();
    refused(staff, "assignment edit cs101/hw1 --starter doubtful", "hw1_key.py");
    refused(staff, "assignment edit cs101/hw1 --attach lab.zip", "lab.zip/src/a.py");

    refused(staff, "test set cs101/hw1 project --public project", "test_grading.py");
    staff.run_line("test set cs101/hw1 project --public public").ok();
    staff.run_line("test set cs101/hw1 project").ok();
    refused(staff, "feedback upload cs101/hw1 grading", "master.py");

    staff.write("solutions/lecture.md", PAGE);
    for file in
        ["extra.py", "hw1-solution.md", "lab.zip", "test_copy.py", "solutions/lecture.md", "project/test_grading.py"]
    {
        staff.run_line(&format!("material upload cs101 {file}")).ok();
    }
    staff.run_line("material upload cs101 handout.txt").ok();
    staff.run_line("material edit cs101/handout --file extra.py").ok();

    let files = staff.run_line("assignment files cs101/hw1").json();
    assert_eq!(files["given"], serde_json::json!(["stats.py", "test_small.py", "handout.txt", "test_small.py"]));
    let withheld = files["withheld"].to_string();
    assert!(withheld.contains("hides its `test_big`") && withheld.contains("solution markers"), "{withheld}");
}

fn offer_through_a_folder(class: &Class) {
    let staff = class.instructor.inside("folder");
    let apply = "course apply . --yes --overwrite all";
    let task = |settings: &str| format!("+++\npoints = 10\nchecker = false\n{settings}\n+++\n");
    staff.write("course.toml", COURSE);
    staff.write("assignments/p1/task.md", task("source = 'p1'\nsolution = 'mine'\ndue_in_days = 7"));
    staff.write("assignments/p2/task.md", task("source = 'p2'"));
    for (name, content) in [
        ("p1/stats.py", STUB),
        ("p1/README.md", "# One"),
        ("p1/tests/hidden_test.py", HIDDEN_TEST),
        ("mine/stats.py", SOLVED),
        ("p2/README.md", "# Two"),
        ("p2/report.py", STUB),
        ("materials/deleted.md", PAGE),
        ("materials/draft.md", PAGE),
        ("materials/unpublished.md", PAGE),
        ("materials/demo.py", STUB),
    ] {
        staff.write(name, content);
    }
    staff.run_line(apply).ok();

    let edited_copy = format!("# From project 1.\n{SOLVED}");
    let folded = format!("# Two\n<details><summary>Solution</summary>{PAGE}</details>");
    for (name, content) in [
        ("p2/lib.py", edited_copy.as_str()),
        ("p2/lab2_answers.py", PAGE),
        ("p2/master.py", MASTER),
        ("materials/lecture.py", edited_copy.as_str()),
        ("p2/README.md", folded.as_str()),
    ] {
        staff.write(name, content);
        refused(&staff, apply, name.rsplit('/').next().unwrap());
        fs::remove_file(staff.folder().join(name)).unwrap();
    }

    staff.write("p2/README.md", "# Two");
    fs::remove_file(staff.folder().join("materials/deleted.md")).unwrap();
    staff.write("materials/draft.md", format!("---\ndraft: true\n---\n{PAGE}"));
    staff.write("materials/unpublished.md", format!("---\npublished: false\n---\n{PAGE}"));
    staff.write("materials/demo.py", MASTER);
    staff.write("materials/answers.md", format!("The answer to question 1 is {MARK}."));
    staff.run_line(apply).ok();
    assert_eq!(staff.run_line(apply).json()["changes"], serde_json::json!([]));
}

#[test]
#[ignore = "slow"]
fn no_route_hands_out_a_secret() {
    let tutored = TutoredClass::new(1, answer("Look at the notes."));
    let class = &tutored.class;
    let staff = &class.instructor;
    offer_through_a_folder(class);
    offer_through_commands(class);

    let fetched = everything(&tutored, "cs101", &["hw1", "p1", "p2"]);
    assert!(fetched.contains("def spread") && fetched.contains("Calculate the spread"));
    assert!(!fetched.contains(MARK), "{}", fetched.lines().find(|line| line.contains(MARK)).unwrap());

    // The term ends, and the staff release their solutions.
    staff.run_line("material edit cs101/deleted --release none").ok();
    staff.run_line("material upload cs101 hw1-solution.md --slug worked --release 2020-01-01").ok();
    staff.run_line("assignment edit cs101/hw1 --attach project/stats_sol.py").ok();
    staff.run_line("course export cs101 -o term.zip").ok();
    let archive = staff.folder().join("term.zip");
    class.admin.run(&["course", "import", archive.to_str().unwrap(), "--as", "moved", "--instructor", "noether"]).ok();
    class.admin.run_line("course copy cs101 next --shift 26w --instructor noether").ok();
    assert!(class.student.run_line("material read cs101/worked").ok().stdout.contains(MARK));

    staff.run_line("roster remove cs101 ada").ok();
    for course in ["moved", "next"] {
        staff.run_line(&format!("course publish {course}")).ok();
        staff.run_line(&format!("roster add {course} ada")).ok();
        let fetched = everything(&tutored, course, &["hw1", "p1", "p2"]);
        assert!(!fetched.contains(MARK), "{course}: {}", fetched.lines().find(|line| line.contains(MARK)).unwrap());
    }
}

#[test]
#[ignore = "slow"]
fn instructor_overrides_the_gate_by_name() {
    let class = Class::with_nodes(1);
    let staff = &class.instructor;
    let given = |slug: &str| staff.run_line(&format!("assignment files cs101/{slug}")).json()["given"].clone();
    staff.write("starter/src/Solution.java", "class Solution {}");
    staff.write("lab.zip", zip_archive(&[("a.py", MASTER)]));

    refused(staff, "assignment create cs101/hw --starter starter", "--attach starter/src/Solution.java");
    staff.run_line("assignment create cs101/hw --starter starter --attach starter/src/Solution.java").ok();
    staff.run_line("assignment edit cs101/hw --attach lab.zip --attach lab.zip/a.py").ok();
    staff.run_line("assignment edit cs101/hw --starter starter").ok();
    assert_eq!(given("hw"), serde_json::json!(["src/Solution.java", "lab.zip"]));
    staff.run_line("assignment edit cs101/hw --starter none").ok();
    assert_eq!(given("hw"), serde_json::json!(["lab.zip"]));

    let folder = staff.inside("folder");
    let apply = "course apply . --yes --overwrite all";
    folder.write("course.toml", COURSE);
    folder.write("assignments/lab/starter/lab1_answers.txt", "1. ");
    folder.write("assignments/lab/task.md", "+++\ntitle = 'Lab'\npoints = 1\nwithhold = ['!lab1_answers.txt']\n+++\n");
    folder.write("materials/page.md", PAGE);
    folder.run_line(apply).ok();
    assert_eq!(given("lab"), serde_json::json!(["lab1_answers.txt"]));

    // A deleted page comes back with its file.
    fs::remove_file(folder.folder().join("materials/page.md")).unwrap();
    folder.run_line(apply).ok();
    assert_ne!(class.student.run_line("material read cs101/page").code, 0);
    folder.write("materials/page.md", PAGE);
    folder.run_line(apply).ok();
    class.student.run_line("material read cs101/page").ok();
}

#[test]
#[ignore = "needs bubblewrap"]
fn starter_that_passes_every_test_is_held_back() {
    let class = Class::with_nodes(1);
    let (staff, ada) = (&class.instructor, &class.student);
    let runners = Runners::connect(&class);
    let _runner = runners.start(&class, "robin");
    let await_held = |is_held: bool| {
        let is_reached = || staff.run_line("assignment show cs101/hw").json()["starter_held"] == is_held;
        wait::until_true("the trial run", is_reached);
    };
    let list =
        r#"{"tests": [{"name": "adds", "run": "sh add.sh", "output": "4", "comparison": "included", "points": 1}]}"#;
    staff.write("tests/autograding.json", list);
    staff.write("four/add.sh", "echo 4");
    staff.write("zero/add.sh", "echo 0");

    staff.run_line("assignment create cs101/hw --types files --starter four").ok();
    staff.run_line("test set cs101/hw tests").ok();
    await_held(true);
    refused(ada, "start cs101/hw", "held back");
    refused(ada, "assignment download cs101/hw", "held back");

    staff.run_line("assignment edit cs101/hw --starter zero").ok();
    await_held(false);
    ada.run_line("start cs101/hw").ok();

    staff.run_line("assignment edit cs101/hw --starter four").ok();
    await_held(true);
    ada.run_line("start cs101/hw").ok();
    assert_eq!(ada.read("hw/add.sh"), "echo 0");

    staff.run_line("assignment edit cs101/hw --starter-passes true").ok();
    ada.run_line("start cs101/hw").ok();
    assert_eq!(ada.read("hw/add.sh"), "echo 4");
}

#[test]
#[ignore = "slow"]
fn passwords_are_submitted_only_by_name() {
    let class = Class::with_nodes(1);
    let ada = &class.student;
    class.instructor.write("starter/config/.env", "DEBUG=1");
    class
        .instructor
        .run_line("assignment create cs101/hw --types files --starter starter --attach starter/config/.env")
        .ok();
    let submitted = || ada.run_line("submission show cs101/hw").ok().stdout;

    let clone = Repository::at(ada, ada.folder().join("hw")).cloned(&["lectern::cs101/hw"]);
    clone.commit("config/.env", "DEBUG=0");
    clone.commit("main.py", "pass");
    clone.ok(&["push"]);
    clone.commit(".env.local", "PASSWORD=quokka");
    clone.fails(&["push"], "git rm --cached .env.local");

    // The file is still in the history.
    clone.ok(&["rm", "--cached", ".env.local"]);
    clone.commit(".gitignore", ".env.local");
    assert!(clone.ok(&["push"]).contains("history is not stored"));

    ada.run_line("submit cs101/hw hw").ok();
    assert!(!submitted().contains(".env.local"));
    ada.run_line("submit cs101/hw hw hw/.env.local").ok();
    assert!(submitted().contains(".env.local"));
}

/// The solution stays known after a test is corrected.
#[test]
#[ignore = "needs bubblewrap"]
fn copy_of_an_open_solution_is_kept_back() {
    let class = Class::with_nodes(1);
    let staff = &class.instructor;
    let runners = Runners::connect(&class);
    for (name, content) in
        [("p1/stats.py", STUB), ("p1/test_small.py", VISIBLE_TEST), ("p1/solutions/stats.py", SOLVED)]
    {
        staff.write(name, content);
    }
    staff.run_line("assignment create cs101/p1 --types files --due +7d --starter p1").ok();
    let mut set = staff.command(&["test", "set", "cs101/p1", "p1", "--solution", "p1/solutions"]);
    RunResult::of(set.current_dir(staff.folder()).env("LECTERN_RUNNER_STATE", runners.path("local"))).ok();
    staff.run_line("test set cs101/p1 p1").ok();

    let copy = format!("# From project 1.\n{SOLVED}");
    for name in ["p2/lib.py", "grading/feedback/ada/notes.py"] {
        staff.write(name, &copy);
    }
    staff.write("grading/grades.csv", "username,score\nada,1\n");
    refused(staff, "assignment create cs101/p2 --starter p2", "solution of p1");
    refused(staff, "feedback upload cs101/p1 grading", "solution of p1");
    staff.run_line("material upload cs101 p2/lib.py").ok();
    assert_ne!(class.student.run_line("material read cs101/lib").code, 0);

    staff.run_line("assignment create cs101/p2 --starter p2 --opens +8d").ok();
}
