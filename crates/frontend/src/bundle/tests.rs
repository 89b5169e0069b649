use std::fs::{self, File};

use lectern_grading::points::POINT;
use lectern_proto::v1::{self, CheckerSettings};
use zip::ZipArchive;

use super::*;
use crate::files::zip_file::decode_entry_name;

pub(crate) fn folder(files: &[(&str, &str)]) -> tempfile::TempDir {
    let folder = tempfile::tempdir().unwrap();
    for (name, content) in files {
        let path = folder.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, content).unwrap();
    }
    folder
}

fn entry_names(zip: &Path) -> Vec<String> {
    let archive = ZipArchive::new(File::open(zip).unwrap()).unwrap();
    archive.file_names_raw().map(decode_entry_name).collect()
}

#[test]
fn recorded_tests_travel_in_the_zip_file() {
    let list = |text| TestPlan::parse(text).unwrap();
    let tests = folder(&[("hw/run_autograder", "prove >a.tap"), ("hw/setup.sh", "pip install x")]);
    let plain = Bundle::open(tests.path()).unwrap();
    let earlier = plain.with_plan(&list(r#"{"tests": [{"name": "a"}]}"#)).unwrap();

    let saved = Bundle::open(earlier.upload_path()).unwrap();
    let bundle = saved.with_plan(&list(r#"{"tests": [{"name": "a"}, {"name": "b"}]}"#)).unwrap();
    let files = ["run_autograder", "setup.sh", PLAN_FILE].map(|name| format!("hw/{name}"));
    assert_eq!(entry_names(bundle.upload_path()), files);

    assert_eq!((bundle.declared_total, &bundle.setup_digest), (Some(2 * POINT), &plain.setup_digest));
    assert!(plain.counting_note().unwrap().contains("tests that students add"));
    assert!(bundle.counting_note().unwrap().contains("only from the 2 tests"));
}

#[test]
fn packs_folder_and_reports_warnings() {
    let tests = folder(&[("run_autograder", "python3 test.py"), ("setup.sh", "pip install x"), ("data/a", "1")]);
    let bundle = Bundle::open(tests.path()).unwrap();
    assert!(bundle.has_setup);
    let count = |setup_approved| bundle.warnings(&CheckerSettings { setup_approved, ..Default::default() }).len();
    assert_eq!((count(false), count(true)), (2, 1));
    let packed = fs::read(&bundle.zip.path).unwrap();
    assert_eq!(packed, fs::read(Bundle::open(tests.path()).unwrap().zip.path).unwrap());
    let copy = tests.path().join("copy.zip");
    fs::write(&copy, packed).unwrap();
    assert!(Bundle::open(&copy).unwrap().has_setup, "a zipped bundle has its setup script too");
}

#[test]
fn accepts_maven_project() {
    let test = "package a; class ATest { @Test void one() {} @Test void two() {} }";
    let bundle = Bundle::open(folder(&[("pom.xml", ""), ("src/test/java/a/ATest.java", test)]).path()).unwrap();
    assert_eq!((bundle.declared_total, bundle.has_setup), (Some(2 * POINT), true));

    let tests = ["ATest::*", "ATest.java", "one", "three"].map(String::from).into();
    let warnings = bundle.unmatched(&v1::CriterionTests { criterion: "right".into(), tests });
    assert_eq!(warnings, ["`three` matches no test, so `right` gets no score."]);
}

#[test]
fn weights_give_the_total() {
    let test = ("test_a.py", "def test_a(): assert f()\ndef test_b(): assert g()");
    let open = |weights| Bundle::open(folder(&[test, ("points.toml", weights)]).path()).unwrap();

    assert_eq!(open("\u{feff}test_a = 4\r\n").declared_total, Some(5 * POINT));
    assert!(open("test_c = 4").require_sheet().unwrap_err().to_string().contains("`test_c` in points.toml"));

    let own_points = folder(&[("autograding.json", "{}"), ("points.toml", "a = 1")]);
    assert!(Bundle::open(own_points.path()).unwrap().require_sheet().is_err());
}

#[test]
fn untested_folder_is_left_out() {
    let test = "def test_a(): assert f()";
    let files = [("test_a.py", test), ("later/test_b.py", test), ("test-files.txt", "-later/")];
    let bundle = Bundle::open(folder(&files).path()).unwrap();

    assert_eq!(entry_names(bundle.upload_path()), ["test-files.txt", "test_a.py"]);
    assert_eq!(bundle.declared_total, Some(POINT));
}

#[test]
fn warns_if_tests_lack_git_history() {
    let tests = folder(&[("autograding.json", r#"{"tests": [{"run": "git log | grep -q Merge"}]}"#)]);
    let bundle = Bundle::open(tests.path()).unwrap();
    assert!(bundle.warnings(&CheckerSettings::default())[0].contains("--history"));
    assert!(bundle.warnings(&CheckerSettings { history: true, ..Default::default() }).is_empty());
}

#[test]
fn detects_use_of_metadata() {
    let reads = |script| Bundle::open(folder(&[("run_autograder", script)]).path()).unwrap().reads_metadata;
    assert!(reads("jq .created_at submission_metadata.json") && !reads("python3 test.py"));
}

#[test]
fn libraries_get_metadata() {
    for file in [("setup.sh", ""), ("lib/grader.jar", ""), ("run.sh", "pip install otter-grader")] {
        let reads = |entry_point| Bundle::open(folder(&[(entry_point, ""), file]).path()).unwrap().reads_metadata;
        assert!(reads("run_autograder") && !reads("autograding.json"), "{file:?}");
    }
}

#[test]
fn wrapper_does_not_silence_warning() {
    let wrapped = folder(&[("hw1/run_autograder", "lectern-check student python3 a.py < in > /tmp/out")]);
    let warnings = Bundle::open(wrapped.path()).unwrap().warnings(&CheckerSettings::default());
    assert_eq!(warnings, [Protection::SharedSandbox.describe()]);
}

#[test]
fn packs_line_ends_as_committed() {
    let tests = folder(&[("run_autograder", ""), ("data/expected", "42\n")]);
    let packed = || fs::read(&Bundle::open(tests.path()).unwrap().zip.path).unwrap();
    let committed = packed();
    crate::files::git::git(tests.path(), &["init"]).unwrap();
    crate::files::git::git(tests.path(), &["add", "."]).unwrap();
    fs::write(tests.path().join("data/expected"), "42\r\n").unwrap();
    assert_eq!(packed(), committed);
}

#[test]
fn plain_makefile_needs_autolab_archive() {
    assert!(Bundle::open(folder(&[("Makefile", ""), ("autograde.tar", "")]).path()).is_ok());
    assert!(Bundle::open(folder(&[("Makefile", "")]).path()).is_err());
}

#[test]
fn rejects_bundle_without_tests() {
    let error = Bundle::open(folder(&[("notes.txt", "")]).path()).unwrap_err();
    assert!(error.to_string().contains("run_autograder"), "{error}");
    let file = folder(&[("a.zip", "no zip")]);
    assert!(Bundle::open(&file.path().join("a.zip")).unwrap_err().to_string().contains("cannot be used"));
}

/// Without a test's name, a program with a `main` could be the starter code.
#[test]
fn refusal_names_the_rule_for_c_tests() {
    let open = |name| Bundle::open(folder(&[(name, "int main() { assert(f()); }")]).path());
    let is_explained = |name| open(name).unwrap_err().to_string().contains("a name such as test_list.c");
    assert!(is_explained("tests/good.c") && is_explained("good.c") && !is_explained("notes.txt"));

    for name in ["tests/test_good.c", "tests/good_test.c"] {
        assert_eq!(open(name).unwrap().declared_total, Some(POINT), "{name}");
    }
}

/// A student's `from solutions.stats import *` would otherwise get full points.
#[test]
fn unit_tests_lose_the_solutions_that_they_do_not_use() {
    for (import, left_out) in [("stats", 1), ("solutions.stats", 0)] {
        let test = format!("# Tests your solutions.\nimport {import}\ndef test_a(): assert 1\n");
        let folder = folder(&[("test_stats.py", &test), ("stats.py", "pass"), ("solutions/stats.py", "x = 1")]);

        let bundle = Bundle::open(folder.path()).unwrap();
        assert_eq!((bundle.left_out().len(), bundle.contents.has("solutions/stats.py")), (left_out, left_out == 0));
    }
}
