//! Runs a plain folder of pytest tests. `pytest_driver.py` gives each test its own limits.
//!
//! A result has exactly the listed test functions, even if their file fails to load. If pytest collects others, the list
//! is wrong, and the work gets no score.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use lectern_frontend::bundle::test_files::{Layout, name_some};
use lectern_frontend::session::{Error, Result};
use lectern_grading::points::POINT;
use serde::Deserialize;

use super::size::check_tests;
use super::unit_tests::{self, Language};
use super::{doctests, pytest_batch};
use crate::contracts::bundle::Bundle;
use crate::contracts::expected::TestList;
use crate::contracts::workspace::Workspace;
use crate::environment::state::remove;
use crate::outcome::results::{Outcome, Report, Status, Test};
use crate::sandbox::capture::truncate_middle;

/// Signs that tests expect to be in the project's subfolder `tests`.
pub const SUBFOLDER_SIGNS: [&str; 7] =
    ["from tests", "import tests", "\"tests/", "'tests/", ".parent.parent", ".parents[1]", "dirname(os.path.dirname("];
/// The files that can configure pytest, in its order of precedence.
const SETTINGS: [&str; 4] = ["pytest.ini", "pyproject.toml", "tox.ini", "setup.cfg"];
const OTHER_TESTS: &str = "pytest finds other tests than Lectern has listed, so their points are unknown.";
const NOT_COLLECTED: &str = "pytest did not find this test.";

/// A line of the driver's report.
#[derive(Deserialize)]
#[serde(untagged)]
enum Event {
    Collected { cases: Vec<String>, titles: BTreeMap<String, String> },
    Finished { case: String, passed: bool, output: String },
    Failed { error: String },
}

fn is_package(bundle: &Bundle) -> bool {
    bundle.files.paths().any(|path| path == "__init__.py")
}

/// Returns the folder for the bundle's files, relative to the submission.
fn subfolder(bundle: &Bundle) -> &'static str {
    let has_own = bundle.files.paths().any(|path| path.starts_with("tests/") || path.starts_with("test/"));
    // Doctests are in the students' own files.
    if (is_package(bundle) || bundle.expects_subfolder) && !has_own && bundle.doctests.is_empty() {
        "tests/"
    } else {
        ""
    }
}

/// Copies the tests beside the submission.
pub fn prepare(workspace: &Workspace) -> Result<()> {
    if subfolder(workspace.bundle).is_empty() {
        unit_tests::place_sources(workspace, Language::Python)?;
    }

    let files = &workspace.bundle.files;
    let (submitted, replacing) = (workspace.files()?, files.replacing(Layout::UnitTests));
    // Outside a package, starter code in `tests/` would be imported in place of the student's file.
    let is_solved =
        |path: &&str| !replacing.contains(path) && submitted.open_file(format!("submission/{path}")).is_ok();
    let mut exclude = vec!["setup.sh"];
    if !is_package(workspace.bundle) {
        exclude.extend(files.paths().filter(|path| !path.contains('/')).filter(is_solved));
    }
    workspace.add_bundle_files(subfolder(workspace.bundle), Layout::UnitTests, &exclude)?;
    doctests::write(workspace)?;
    remove_submitted_plugins(workspace)
}

/// Removes each `conftest.py` of the student's that pytest would load. It could skip tests, or break correct work.
/// The folders above a test file are no symlinks, because the bundle's files are in place.
fn remove_submitted_plugins(workspace: &Workspace) -> Result<()> {
    let (files, folder) = (&workspace.bundle.files, Path::new(subfolder(workspace.bundle)));
    let own: BTreeSet<_> = files.paths().map(|path| folder.join(path)).collect();
    for test in test_files(workspace.bundle).map(|file| folder.join(file.path)) {
        for plugin in test.ancestors().skip(1).map(|it| it.join("conftest.py")).filter(|it| !own.contains(it)) {
            remove(&workspace.autograder().join("submission").join(&plugin))
                .map_err(|error| Error::io(&plugin, error))?;
        }
    }
    Ok(())
}

/// A file that pytest runs.
struct TestFile<'a> {
    path: String,
    /// The file in the bundle that has its tests.
    source: &'a str,
    functions: &'a [String],
}

fn test_files(bundle: &Bundle) -> impl Iterator<Item = TestFile<'_>> {
    let own = bundle.unit_tests.iter().map(|(source, functions)| TestFile { path: source.clone(), source, functions });
    let generated = bundle.doctests.iter().enumerate();
    let generated =
        generated.map(|(index, (source, functions))| TestFile { path: doctests::test_file(index), source, functions });
    // In a redacted bundle, a file may have no tests left.
    own.chain(generated).filter(|file| !file.functions.is_empty())
}

/// Runs each file of tests.
pub fn check(workspace: &Workspace) -> Result<Outcome> {
    let files = &workspace.bundle.files;
    let folder = subfolder(workspace.bundle);
    let settings = SETTINGS.into_iter().find(|name| files.paths().any(|path| path == *name));
    let settings = settings.map_or_else(|| "/dev/null".into(), |name| format!("{folder}{name}"));

    let paths: Vec<String> = test_files(workspace.bundle).map(|file| format!("{folder}{}", file.path)).collect();
    let runs = pytest_batch::run_all(workspace, &paths, &settings)?;

    let mut tests = Vec::new();
    for (TestFile { source, functions, .. }, run) in test_files(workspace.bundle).zip(&runs.files) {
        match read(functions, &run.report, &run.fallback, &workspace.bundle.test_list) {
            Ok(found) => tests.extend(found.into_iter().map(|test| test.in_file(source))),
            Err(disputed) => {
                let remedy = "To list the tests by a run, use `test set --solution`.";
                let output = format!("In {source}, they differ in {}. {remedy}", name_some(&disputed));
                return Ok(Outcome::Unreadable { reason: OTHER_TESTS.into(), output });
            }
        }
    }

    Ok(Outcome::Checked(Report { log: runs.log, ..Report::from_tests(tests) }))
}

/// Returns a result for each case of a file's `functions`. Fails with the functions about which pytest disagrees.
fn read(
    functions: &[String],
    report: &str,
    fallback: &str,
    list: &TestList,
) -> std::result::Result<Vec<Test>, Vec<String>> {
    let (mut collected, mut results, mut first_error) = (Vec::new(), BTreeMap::new(), None);
    let mut renamed = BTreeMap::new();
    for event in report.lines().filter_map(|line| serde_json::from_str(line).ok()) {
        match event {
            Event::Collected { cases, titles } => {
                collected = cases;
                renamed = titles;
            }
            Event::Finished { case, passed, output } => drop(results.insert(case, (passed, output))),
            Event::Failed { error } => first_error = first_error.or(Some(error)),
        }
    }
    let why_missing = truncate_middle(first_error.as_deref().unwrap_or(fallback), 4_000);
    if check_tests(collected.len()).is_err() {
        collected.clear();
    }

    let listed: BTreeSet<&str> = functions.iter().map(String::as_str).collect();
    let found: BTreeSet<&str> = collected.iter().map(|case| without_file(function(case))).collect();
    let has_loaded = !collected.is_empty() && first_error.is_none();
    let disputed: Vec<String> = match list {
        TestList::Recording => Vec::new(),
        TestList::Any if has_loaded => found.symmetric_difference(&listed).map(|name| (*name).to_owned()).collect(),
        _ => found.difference(&listed).map(|name| (*name).to_owned()).collect(),
    };
    if !disputed.is_empty() {
        return Err(disputed);
    }

    let to_test = |case: &String| {
        let (passed, output) = results.remove(case).unwrap_or_else(|| (false, why_missing.clone()));
        let test = Test::new(without_file(case), POINT, if passed { Status::Passed } else { Status::Failed }, output);

        // A course's criteria and hints may use the title.
        match renamed.get(case) {
            Some(title) => test.with_tag(without_file(title)),
            None => test,
        }
    };
    let mut tests: Vec<Test> = collected.iter().map(to_test).collect();

    // Each function is listed, so that its criterion gets 0 and its visibility applies.
    if !(has_loaded && *list == TestList::Recording) {
        let reason = if has_loaded { NOT_COLLECTED } else { &why_missing };
        let missing = functions.iter().filter(|name| !found.contains(name.as_str()));
        tests.extend(missing.map(|name| Test::new(name, POINT, Status::Failed, reason)));
    }
    Ok(tests)
}

/// Returns a test's id without its file.
fn without_file(case: &str) -> &str {
    let name = case.split_once("::").map_or(case, |(_, name)| name);
    name.strip_prefix(doctests::PREFIX).unwrap_or(name)
}

/// Returns a test's id without its parameters.
pub(crate) fn function(case: &str) -> &str {
    case.split_once('[').map_or(case, |(function, _)| function)
}

#[cfg(test)]
mod tests {
    use lectern_frontend::bundle::expected_tests::ExpectedTests;
    use serde_json::json;

    use super::*;

    #[test]
    fn renamed_test_matches_function_and_title() {
        let collected = json!({"cases": ["a.py::test_a"], "titles": {"a.py::test_a": "adds numbers"}});
        let test =
            read(&["test_a".into()], &collected.to_string(), "", &TestList::Any).unwrap().remove(0).in_file("a.py");

        assert_eq!(test.name, "test_a");
        assert!(test.matches("adds numbers") && test.matches("a.py"));
    }

    #[test]
    fn run_must_agree_with_the_list() {
        let recorded = TestList::Only(ExpectedTests(Vec::new()));
        for (list, cases, expected) in [
            (&TestList::Any, &["f::a[1]", "f::a[2]", "f::b"][..], Ok("a[1] a[2] b")),
            (&TestList::Any, &[], Ok("a b")),
            (&TestList::Any, &["f::a"], Err("b")),
            (&recorded, &["f::a"], Ok("a b")),
            (&recorded, &["f::a", "f::b", "f::c"], Err("c")),
            (&TestList::Recording, &["f::a", "f::c"], Ok("a c")),
        ] {
            let report = json!({"cases": cases, "titles": {}}).to_string();
            let names = |tests: Vec<Test>| tests.into_iter().map(|test| test.name).collect::<Vec<_>>().join(" ");
            let found = read(&["a".into(), "b".into()], &report, "", list).map(names).map_err(|names| names.join(" "));

            assert_eq!(found.as_deref().map_err(String::as_str), expected, "{cases:?}");
        }
    }
}
