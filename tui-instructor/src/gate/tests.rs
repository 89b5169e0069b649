use super::*;

const STUB: &str = "def spread(values):\n    \"\"\"Returns the standard deviation of a list of numbers.\"\"\"\n";
const WORK: &str = "    middle = sum(values) / len(values)\n    squares = [(value - middle) ** 2 for value in values]\n    \
                    variance = sum(squares) / len(values)\n    return variance ** 0.5\n";
const TEST: &str = "def test_big():\n    assert spread([4711]) == 0\n";
const HOUR_MS: i64 = 3_600_000;

fn files(files: &[(&str, &str)]) -> Vec<File> {
    files.iter().map(|(name, text)| File { name: (*name).into(), content: text.as_bytes().into() }).collect()
}

fn objected(gate: &Gate, upload: &[(&str, &str)], assignment: Option<&str>, from_ms: Option<i64>) -> Vec<String> {
    let review = gate.review(&files(upload), Destination { assignment, from_ms }).unwrap();
    review.objections().iter().map(|objection| objection.finding.path.clone()).collect()
}

#[test]
fn solution_is_secret_while_its_assignment_is_open() {
    let closes_at_ms = text::now_ms() + HOUR_MS;
    let solved = format!("{STUB}{WORK}");
    let mut gate = Gate::default();
    gate.add_solution("p1", closes_at_ms, &files(&[("stats.py", &solved)]), &files(&[("src/stats.py", STUB)]));
    let edited = format!("# From project 1.\n{}", solved.replace('\n', "\r\n"));
    let upload = [("lib.py", edited.as_str()), ("stats.py", STUB)];

    assert_eq!(objected(&gate, &upload, Some("p2"), None), ["lib.py"]);
    assert_eq!(objected(&gate, &upload, None, Some(closes_at_ms - 1)), ["lib.py"]);
    assert_eq!(objected(&gate, &upload, Some("p2"), Some(closes_at_ms)), [""; 0]);
}

#[test]
fn library_that_students_have_anyway_is_no_solution() {
    let library = files(&[("lib.py", WORK)]);
    let mut gate = Gate::default();
    gate.add_solution("p1", i64::MAX, &library, &library);

    assert_eq!(objected(&gate, &[("lib.py", WORK)], Some("p2"), None), [""; 0]);
}

#[test]
fn hidden_test_is_found_under_any_name() {
    let tests = [("test_a.py", TEST), ("visibility.toml", "test_big = 'hidden'")];
    let mut gate = Gate::default();
    assert_eq!(objected(&gate, &tests, Some("hw"), None), ["test_a.py", "visibility.toml"]);

    gate.add_tests("hw", &files(&tests)).unwrap();
    let upload = [("test_b.py", &*TEST.replace('\n', "\r\n")), ("test_a.py", "def test_small(): assert 1")];
    assert_eq!(objected(&gate, &upload, Some("hw"), None), ["test_b.py"]);
}

#[test]
fn only_a_settled_review_passes() {
    let upload = files(&[("a.py", ""), ("a_sol.py", ""), ("Solution.java", ""), ("hw1_key.py", ""), ("a.o", "")]);
    let review = || Gate::default().review(&upload, Destination { assignment: Some("hw"), from_ms: None }).unwrap();

    let mut unsettled = review();
    let withheld: Vec<String> = unsettled.withhold(Objection::is_clear_cut).into_iter().map(|it| it.file).collect();
    assert_eq!(withheld, ["a_sol.py", "a.o"]);
    let error = unsettled.pass(|first| format!("Name {}.", first.file)).unwrap_err().to_string();
    assert!(error.contains("hw1_key.py (its name suggests") && error.ends_with("Name Solution.java."), "{error}");

    let mut settled = review();
    settled.accept(|_| true);
    settled.pass(|_| String::new()).unwrap();
}

#[test]
fn starter_code_in_the_tests_zip_is_no_test() {
    let scratch = lectern_frontend::files::scratch::Scratch::new().unwrap();
    let path = scratch.path().join("tests.zip");
    let tests = [("stats.py", STUB), ("test_a.py", TEST), ("visibility.toml", "'*' = 'hidden'")];
    let entries = tests.map(|(name, text)| (lectern_course::StoredFile::of(name, b""), text.as_bytes().to_vec()));
    crate::autograding::bundles::pack(&entries, &path).unwrap();

    let mut gate = Gate::default();
    gate.add_tests("hw", &File::read_all(&[LocalFile::named(path, "tests.zip")]).unwrap()).unwrap();
    assert_eq!(objected(&gate, &tests[..2], Some("hw"), None), ["test_a.py"]);
}
