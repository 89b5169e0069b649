use std::io;

use super::*;
use crate::folder::tests::{HEADER, Memory, memory, open, problems, pull, text};
use crate::folder::{COURSE_FILE, Content, Source, Today, leave_out, read, update};

const TASK: &str = "assignments/p1/task.md";
const SOLVED: &str = "def add(a, b): return a + b";

fn task(settings: &str) -> String {
    format!("+++\npoints = 10\n{settings}\n+++\n")
}

/// Returns a folder whose `content` selects everything, with a project in `p1`.
fn project(settings: &str, more: &[(&str, &str)]) -> Memory {
    let course = format!("{HEADER}content = ['**']");
    let task = task(&format!("source = 'p1'\n{settings}"));
    let files = [
        (COURSE_FILE, course.as_str()),
        (TASK, &task),
        ("notes.md", "# Notes"),
        ("p1/README.md", "# Adding\n\nAdd."),
        ("p1/src/add.py", "pass"),
        ("p1/test_add.py", "assert"),
    ];
    memory(&[&files[..], more].concat())
}

fn names(files: &[StoredFile]) -> String {
    files.iter().map(|file| file.name.as_str()).collect::<Vec<_>>().join(" ")
}

/// Returns the names of all materials and starter files.
fn handed_out(folder: &Folder) -> String {
    let materials = folder.course.materials.iter().map(|it| it.file.clone());
    let starters = folder.course.assignments.iter().flat_map(|it| it.attachments.clone());
    names(&materials.chain(starters).collect::<Vec<_>>())
}

#[track_caller]
fn refusal(mut source: impl Source) -> String {
    read(&mut source, &Today::default()).unwrap_err()[0].to_string()
}

#[test]
fn new_project_is_left_out_of_content() {
    let mut files = project("", &[("p2/handout/add.py", "pass"), ("p2/src/add.py", SOLVED)]);
    let paths: Vec<String> = files.keys().cloned().collect();
    let taken = std::collections::BTreeSet::from(["p2".to_owned()]);

    let changes = leave_out(&open(&files), &paths, &taken).unwrap();
    let Content::Text(settings) = &changes[COURSE_FILE] else { panic!("course.toml is no text") };
    files.insert(COURSE_FILE.into(), settings.clone().into_bytes());

    assert_eq!(handed_out(&open(&files)), "notes.md src/add.py test_add.py");
    assert!(leave_out(&open(&files), &paths, &taken).unwrap().is_empty());
}

#[test]
fn source_gives_task_starter_and_tests() {
    let more =
        [("p1/tests/hidden.py", "assert 2"), ("p1/visibility.toml", ""), ("p1/add_sol.py", ""), ("p1/a", "\x7fELF")];
    let folder = open(&project("", &more));

    let assignment = &folder.course.assignments[0];
    assert_eq!((&*assignment.title, &*assignment.description), ("Adding", "# Adding\n\nAdd."));
    assert_eq!(handed_out(&folder), "notes.md src/add.py test_add.py");

    let source = &folder.sources()["p1"];
    assert_eq!(names(&source.tests()), "src/add.py test_add.py tests/hidden.py visibility.toml");
    assert_eq!(source.left_out, ["a", "add_sol.py"]);
    assert!(folder.course.checkers[0].is_from_source());
    assert_eq!(folder.warnings, [""; 0]);
}

#[test]
fn solution_reaches_neither_students_nor_tests() {
    for (setting, path) in [
        ("'p1/mine'", "p1/mine/add.py"),
        ("'./mine/p1/'", "mine/p1/src/add.py"),
        ("'mine/add.py'", "mine/add.py"),
        ("'p1/mine'", "p1/mine/add-solution.py"),
        ("{ 'src/add.py' = 'p1/mine.py' }", "p1/mine.py"),
    ] {
        let folder = open(&project(&format!("solution = {setting}"), &[(path, SOLVED)]));
        assert_eq!(handed_out(&folder), "notes.md src/add.py test_add.py", "{setting}");

        let source = &folder.sources()["p1"];
        assert_eq!(source.tests(), source.starter);
        assert_eq!(source.solution, [StoredFile::of("src/add.py", SOLVED.as_bytes())]);
    }
}

#[test]
fn withhold_corrects_the_guess() {
    let more = [("p1/data/big.txt", "1"), ("p1/data/small.txt", "2"), ("p1/setup.sh", ""), ("extra/test_more.py", "")];
    let folder = open(&project("withhold = ['Data/', '!small.txt', '!setup.sh']\ntests = 'extra'", &more));

    assert_eq!(handed_out(&folder), "notes.md data/small.txt setup.sh src/add.py test_add.py");
    assert_eq!(names(&folder.sources()["p1"].withheld), "data/big.txt test_more.py");
}

#[test]
fn hidden_inputs_are_withheld() {
    let folder = open(&project("", &[("p1/hidden_inputs/1.txt", "7")]));

    assert_eq!(handed_out(&folder), "notes.md src/add.py test_add.py");
    assert!(names(&folder.sources()["p1"].withheld).contains("hidden_inputs/1.txt"));
}

#[test]
fn broad_exception_hands_out_no_secrets() {
    let more = ["p1/src/add_solution.py", "p1/src/test_hidden.py", "p1/src/.env", "p1/reference/api.md"];
    let given = |settings: &str| handed_out(&open(&project(settings, &more.map(|path| (path, "")))));

    assert_eq!(given("withhold = ['*', '!src/']"), "notes.md src/add.py");
    assert_eq!(given("withhold = ['*', '!*.py']"), "notes.md src/add.py test_add.py");
    assert_eq!(given("withhold = ['*', '!reference/', '!.env']"), "notes.md reference/api.md src/.env");
}

/// Without such a file, correct work fails the test.
#[test]
fn notices_left_out_data_that_a_test_mentions() {
    let missed = |settings: &str, test: &str| {
        let more = [(test, "open('a_solution.txt'); add_sol.py"), ("p1/a_solution.txt", "1"), ("p1/add_sol.py", "")];
        let files = project(settings, &[&more[..], &[("p1/b_solution.txt", "2")]].concat());
        open(&files).sources()["p1"].missed.join(" ")
    };

    assert_eq!(missed("", "p1/a_test.go"), "a_solution.txt");
    assert_eq!(missed("tests = 'extra'", "extra/more.py"), "a_solution.txt");
    assert_eq!(missed("", "p1/notes.txt"), "");
    assert_eq!(missed("withhold = ['a_solution.txt']", "p1/a_test.go"), "");
}

#[test]
fn included_files_follow_the_same_rules() {
    let more = [("lib/kit/a.py", ""), ("lib/kit/a_sol.py", ""), ("lib/kit/b.py", ""), ("lib/kit/mine.py", SOLVED)];
    let settings = "include = ['lib/kit', 'notes.md']\nwithhold = ['b.py']\nsolution = 'lib/kit/mine.py'";
    let folder = open(&project(settings, &more));
    assert_eq!(handed_out(&folder), "kit/a.py notes.md src/add.py test_add.py");
}

#[test]
fn project_keeps_its_place_beside_shared_files() {
    let task = task("source = 'labs/a b'\nbeside = ['labs/data']\nrun = 'make'\nsolution = 'mine'");
    let paths = ["labs/a b/add.py", "labs/a b/visibility.toml", "labs/data/in.txt", "labs/data/sol.txt", "mine/add.py"];
    let mut files = memory(&[(TASK, &task)]);
    files.extend(paths.map(|path| (path.into(), path.into())));

    let folder = open(&files);
    let source = &folder.sources()["p1"];
    assert_eq!(handed_out(&folder), "a b/add.py data/in.txt");
    assert_eq!([names(&source.withheld), names(&source.solution)], ["visibility.toml", "a b/add.py"]);
    assert_eq!(source.run.as_deref(), Some("cd './a b' && make"));
}

#[test]
fn stub_named_solution_is_starter_code() {
    let more = [("p1/Solution.java", "class Solution {}"), ("mine/Solution.java", SOLVED)];
    assert!(handed_out(&open(&project("solution = 'mine'", &more))).contains(" Solution.java"));
    assert!(!handed_out(&open(&project("", &more[..1]))).contains("Solution.java"));
}

#[test]
fn older_version_of_a_solution_is_no_stub() {
    for name in ["SOLUTION.md", "ref/add.py", "src/add_sol.py"] {
        let (old, new) = (format!("p1/{name}"), format!("mine/{name}"));
        let more = [(old.as_str(), "old"), (new.as_str(), "new"), ("mine/src/add.py", SOLVED)];
        let folder = open(&project("solution = 'mine'", &more));
        assert_eq!(handed_out(&folder), "notes.md src/add.py test_add.py", "{name}");
    }

    let more = [("p1/solutions/fast/mul.py", SOLVED), ("p1/solutions/slow/mul.py", "other")];
    let folder = open(&project("solution = 'p1/solutions/fast'", &more));
    assert_eq!(handed_out(&folder), "notes.md src/add.py test_add.py");
    assert_eq!(names(&folder.sources()["p1"].solution), "mul.py");
}

#[test]
fn overlapping_sources_keep_each_others_secrets() {
    let inner = task("source = 'p1/bonus'");
    let twin = task("source = 'p1'\nreadme = 'p1/part2.md'\nsolution = 'p1/mine'\nwithhold = ['test_add.py']");
    let more = [
        ("assignments/p2/task.md", inner.as_str()),
        ("assignments/p3/task.md", &twin),
        ("p1/bonus/more.py", ""),
        ("p1/part2.md", "# Part 2"),
        ("p1/mine/add.py", SOLVED),
    ];
    let folder = open(&project("", &more));

    let starters: Vec<String> = folder.course.assignments.iter().map(|it| names(&it.attachments)).collect();
    assert_eq!(starters, ["src/add.py", "more.py", "src/add.py"]);
}

#[test]
fn task_file_can_be_inside_its_source() {
    let task = task("source = 'assignments/p1'\nsolution = 'assignments/p1/solution'");
    let files = [
        (TASK, task.as_str()),
        ("assignments/p1/README.md", "Add."),
        ("assignments/p1/tests/test_add.py", ""),
        ("assignments/p1/solution/add.py", SOLVED),
    ];
    let folder = open(&memory(&files));

    assert_eq!(handed_out(&folder), "tests/test_add.py");
    assert_eq!(folder.warnings, [""; 0]);
}

#[test]
fn readme_hands_out_only_harmless_pictures() {
    let task = task("source = 'p1/code'\nreadme = 'p1/README.md'");
    let readme = "![](tree.png) ![](tree_sol.png) [a](answers.pdf) [b](code/add.py) [c](code/) ![](code/secret/a.png)";
    let paths = ["tree.png", "tree_sol.png", "unused.png", "answers.pdf", "code/add.py", "code/secret/a.png"];
    let mut files = memory(&[(TASK, &task), ("p1/README.md", readme)]);
    files.extend(paths.map(|path| (format!("p1/{path}"), path.into())));

    let folder = open(&files);
    assert_eq!(handed_out(&folder), "add.py tree.png");
    assert_eq!(folder.warnings.len(), 3, "{:?}", folder.warnings);
}

#[test]
fn leaks_and_mistakes_are_refused() {
    let marked = "# BEGIN SOLUTION\nreturn 1\n# END SOLUTION";
    for (settings, more, reason) in [
        ("solution = 'p1'", &[][..], "has its `solution` or `tests` there"),
        ("solution = 'mine'", &[], "there are no files at `mine`"),
        ("solution = '../../mine'", &[], "inside the course's folder or beside it"),
        ("solution = '../.ssh'", &[], "inside the course's folder or beside it"),
        ("solution = 'mine'", &[("mine/add.py", "pass")], "has every file of the solution"),
        (
            "solution = 'mine'",
            &[("mine/add.py", SOLVED), ("p1/old.py", SOLVED)],
            "p1/old.py: students would get this copy",
        ),
        ("withhold = ['best*']", &[], "`best*` in `withhold` matches no file"),
        ("readme = 'p1/TASK.md'", &[], "there is no file `p1/TASK.md`"),
        ("run = 'make'\nchecker = false", &[], "remove it or `checker = false`"),
        ("", &[("p1/README.md", marked)], "p1/README.md: this would be the task"),
        ("", &[("assignments/p1/starter/a.py", "")], "doesn't use assignments/p1/starter/"),
    ] {
        let refusal = refusal(project(settings, more));
        assert!(refusal.contains(reason), "{refusal}");
    }

    for (settings, reason) in [("source = '.'", "inside"), ("source = 'p2'", "no directory"), ("run = 'a'", "needs a")]
    {
        let problem = &problems(&[(TASK, &task(settings))])[0];
        assert!(problem.starts_with("assignments/p1/task.md:3: ") && problem.contains(reason), "{problem}");
    }
}

/// A folder in which the first path is a link to the second.
struct Linked(Memory, &'static str, &'static str);

impl Source for Linked {
    fn paths(&self) -> Vec<String> {
        self.0.keys().cloned().chain([self.1.into()]).collect()
    }

    fn read(&mut self, path: &str) -> io::Result<Vec<u8>> {
        let real = self.real_path(path).unwrap();
        self.0.read(&real)
    }

    fn is_executable(&self, _path: &str) -> bool {
        false
    }

    fn real_path(&self, path: &str) -> Option<String> {
        Some(if path == self.1 { self.2 } else { path }.into())
    }
}

#[test]
fn links_hand_out_no_secrets() {
    let files = project("solution = 'mine'", &[("mine/add.py", SOLVED), ("p1/tests/hidden.py", "")]);
    for secret in ["mine/add.py", "p1/tests/hidden.py"] {
        assert!(refusal(Linked(files.clone(), "p1/link.py", secret)).contains("through this link"));

        let folder = read(&mut Linked(files.clone(), "link.py", secret), &Today::default()).unwrap();
        assert!(!handed_out(&folder).contains("link.py"));
    }

    let folder = read(&mut Linked(files, "p1/link.md", "notes.md"), &Today::default()).unwrap();
    assert!(handed_out(&folder).contains("link.md"));
}

#[test]
fn stamp_follows_only_what_the_tests_need() {
    let stamp = |settings: &str, file: (&str, &str)| {
        let files = project(&format!("solution = 'mine'\n{settings}"), &[("mine/add.py", SOLVED), file]);
        open(&files).sources()["p1"].stamp()
    };
    let unchanged = ("notes.md", "");
    let first = stamp("", unchanged);
    assert_eq!(parse_stamp(&first.name).as_ref(), Some(&first));
    assert_eq!(stamp("due = 2027-01-26\nchecker.wall_seconds = 5", ("p1/README.md", "New")), first);

    for settings in ["run = 'make'", "build = 'make'", "withhold = ['test*']", "checker.public = true"] {
        assert_ne!(stamp(settings, unchanged), first, "{settings}");
    }
    for path in ["mine/add.py", "p1/test_add.py", "p1/tests/hidden.py"] {
        assert_ne!(stamp("", (path, "new")), first, "{path}");
    }
}

#[test]
fn withheld_readme_is_not_taken_for_the_task() {
    assert!(refusal(project("withhold = ['README.md']", &[])).contains("it would be the task"));

    let folder = open(&project("withhold = ['*.md']", &[]));
    assert_eq!(folder.course.assignments[0].title, "Adding");
}

#[test]
fn pulled_deletion_makes_no_materials_of_a_source() {
    let mut files = project("withhold = ['test_add.py']", &[]);
    let folder = open(&files);
    let mut course = folder.course.clone();
    course.assignments.clear();
    course.checkers.clear();
    let (old, new) = (Parts::of(&folder.course).unwrap(), Parts::of(&course).unwrap());

    let problem = update(&folder, &old, &new).unwrap_err().to_string();
    assert!(problem.contains("students would get p1/"), "{problem}");

    files.insert(COURSE_FILE.into(), format!("{HEADER}content = ['**', '!/p1']").into_bytes());
    let changes = update(&open(&files), &old, &new).unwrap();
    assert!(changes.contains_key(TASK));
}

#[test]
fn pull_changes_only_the_task_file() {
    let before = project("run = 'make' # as in the README", &[]);
    let mut files = before.clone();
    pull(&mut files, |course| {
        course.assignments[0].title = "Sums".into();
        course.assignments[0].submission_types = vec!["text".into(), "files".into()];
        course.checkers[0].best_counts = true;
    });

    assert!(text(&files, TASK).contains("source = 'p1'\nrun = 'make' # as in the README\n"));
    files.insert(TASK.into(), before[TASK].clone());
    assert_eq!(files, before);
}

#[test]
fn withhold_records_only_the_files_that_it_names() {
    let more = [("p1/lab1_key.py", "key"), ("p1/src/a.py", "a")];
    let folder = open(&project("withhold = ['!lab1_key.py', '!src/', '!README.md']", &more));

    assert_eq!(folder.named, [StoredFile::of("", b"key").digest].into());
    assert_eq!(folder.named_tasks, ["p1/README.md".to_owned()].into());
}
