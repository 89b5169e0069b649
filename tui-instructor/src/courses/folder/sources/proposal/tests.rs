use lectern_course::folder::{self, Today};

use super::*;

fn content(path: &str) -> String {
    match name_of(path) {
        "README.md" => "# Task\nWrite `wc.py`.".into(),
        "test_read.py" => "def test_a(): assert open('../data/a.txt') and open('../solutions/a.txt')".into(),
        "test_own.py" => "from solution import *\ndef test_a(): assert add(1, 1) == 2".into(),
        "test_both.py" => "import solution, wc\ndef test_a(): assert wc.count() == solution.count()".into(),
        "sum.test.js" => "test('adds', () => expect(sum(1, 2)).toBe(3));".into(),
        name if name.starts_with("test_") => "def test_a(): assert 1".into(),
        _ => format!("content of {path}"),
    }
}

/// Returns each proposal's settings on one line, after checking that they make a valid course.
#[track_caller]
fn proposed(paths: &str) -> Vec<String> {
    let paths: Vec<String> = paths.split_whitespace().map(str::to_owned).collect();
    let repository = Repository { paths: &paths, ignored_solutions: &[], read: &content };
    let proposals = propose(&repository, |_| false, BTreeSet::new());

    let mut files: BTreeMap<String, Vec<u8>> = paths.iter().map(|path| (path.clone(), content(path).into())).collect();
    files.insert("course.toml".into(), "format = 2\nslug = 'a'\ntitle = 'A'\ntime_zone = 'UTC'".into());
    files.extend(proposals.iter().map(|it| (it.task.clone(), it.to_text("2027-01-26").into())));
    let course = folder::read(&mut files, &Today::default()).unwrap().course;
    assert_eq!(course.assignments.iter().filter(|it| !it.published).count(), proposals.len());

    let summary = |proposal: &Proposal| {
        let text = proposal.to_text("").replace('"', "");
        let settings: Vec<&str> = text.lines().skip(1).take_while(|line| !line.starts_with("points")).collect();
        format!("{}: {}", proposal.key, settings.join("; "))
    };
    proposals.iter().map(summary).collect()
}

#[test]
fn finds_projects_at_the_top() {
    let paths = "README.md discussions/d1/README.md discussions/d1/test_a.py notes/a.md \
                 project1/README.md project1/src/a.rb project1/test/public/public.rb \
                 project2/README.md project2/dune-project project2/test/a.ml \
                 shell/README.md shell/test_a.py hw1/README.md";
    assert_eq!(
        proposed(paths),
        [
            "hw1: source = hw1; checker = false # No tests were found.",
            "project1: source = project1; run = ruby test/public/public.rb",
            "project2: source = project2; run = dune runtest -f",
            "shell: source = shell",
        ]
    );
}

#[test]
fn finds_solutions_wherever_they_are() {
    for (solved, expected) in [
        ("labs/wc/solution/wc.py", "labs/wc/solution"),
        ("labs/wc-sol/wc.py", "labs/wc-sol"),
        ("solutions/wc/wc.py", "solutions/wc"),
        ("solutions/labs/wc/wc.py solutions/old/wc/wc.py", "solutions/labs/wc"),
        ("completed_labs/wc/wc.py completed_labs/wc/test_wc.py", "completed_labs/wc"),
        ("labs/wc/wc_solution.py", "{ wc.py = labs/wc/wc_solution.py }"),
        ("labs/wc/solution1.py labs/wc/solution2.py", "{ wc.py = labs/wc/solution1.py }"),
    ] {
        let found = proposed(&format!("labs/README.md labs/wc/README.md labs/wc/wc.py labs/wc/test_wc.py {solved}"));
        assert_eq!(found, [format!("wc: source = labs/wc; solution = {expected}")]);
    }
}

#[test]
fn solution_keeps_the_name_that_tests_import() {
    for (files, name) in [
        ("hw1/test_own.py", "solution.py"),
        ("hw1/test_own.py hw1/helper.py", "solution.py"),
        ("hw1/test_both.py hw1/wc.py", "wc.py"),
    ] {
        let found = proposed(&format!("hw1/README.md hw1/solution.py {files}"));
        assert_eq!(found, [format!("hw1: source = hw1; solution = {{ {name} = hw1/solution.py }}")]);
    }
}

#[test]
fn starter_directory_is_the_source() {
    let paths =
        ["README.md", "starter/a.py", "tests/test_a.py", "solution/a.py"].map(|it| format!("assignments/HW1/{it}"));
    let expected = "hw1: source = assignments/HW1/starter; readme = assignments/HW1/README.md; \
                    tests = assignments/HW1/tests; solution = assignments/HW1/solution";
    assert_eq!(proposed(&paths.join(" ")), [expected]);
}

/// Each project lacks a manifest of its own, or has tests that reach a file outside it.
#[test]
fn finds_what_tests_need_to_run() {
    for (paths, expected) in [
        ("go.mod sum/README.md sum/sum.go sum/sum_test.go", "sum: source = sum; include = [go.mod]"),
        ("hw1/main.go hw1/sum/sum.go hw1/sum/sum_test.go", "hw1: source = hw1; run = GO111MODULE=off go test -v ./..."),
        ("hw1/README.md hw1/sum.js hw1/sum.test.js", "hw1: source = hw1; run = npx jest"),
        (
            "data/a.txt data/b.txt solutions/a.txt wc/README.md wc/test_read.py",
            "wc: source = wc; beside = [data/a.txt]; run = pytest test_read.py",
        ),
    ] {
        assert_eq!(proposed(paths), [expected]);
    }
}

#[test]
fn namesakes_get_longer_keys() {
    let found = proposed("week1/lab/README.md week1/lab/test_a.py week2/lab/README.md week2/lab/test_a.py week2/a.md");
    assert_eq!(found, ["week1-lab: source = week1/lab", "week2-lab: source = week2/lab"]);
}
