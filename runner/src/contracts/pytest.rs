//! Runs a plain folder of pytest tests. `pytest_driver.py` gives each test its own limits.
//!
//! A file's points follow from the number of test functions in its text. A student's run can't change them, even if
//! the file fails to load.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use lectern_bundle::test_files::{Layout, file_name};
use lectern_session::{Error, Result};
use serde::Deserialize;

use super::classroom::shares;
use super::size::check_tests;
use super::unit_tests::{self, Language};
use super::{doctests, pytest_batch};
use crate::contracts::bundle::Bundle;
use crate::contracts::workspace::Workspace;
use crate::environment::state::remove;
use crate::outcome::results::{Outcome, Report, Status, Test};
use crate::sandbox::capture::truncate_middle;

/// Signs that tests expect to be in the project's subfolder `tests`.
pub const SUBFOLDER_SIGNS: [&str; 7] =
    ["from tests", "import tests", "\"tests/", "'tests/", ".parent.parent", ".parents[1]", "dirname(os.path.dirname("];
/// The files that can configure pytest, in its order of precedence.
const SETTINGS: [&str; 4] = ["pytest.ini", "pyproject.toml", "tox.ini", "setup.cfg"];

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

/// Runs each file of tests. The test functions share the checker's total.
pub fn check(workspace: &Workspace) -> Result<Outcome> {
    let files = &workspace.bundle.files;
    let mut points = unit_tests::points(workspace).into_iter();
    let folder = subfolder(workspace.bundle);
    let settings = SETTINGS.into_iter().find(|name| files.paths().any(|path| path == *name));
    let settings = settings.map_or_else(|| "/dev/null".into(), |name| format!("{folder}{name}"));

    let paths: Vec<String> = test_files(workspace.bundle).map(|file| format!("{folder}{}", file.path)).collect();
    let runs = pytest_batch::run_all(workspace, &paths, &settings)?;

    let mut tests = Vec::new();
    for (TestFile { source, functions, .. }, run) in test_files(workspace.bundle).zip(&runs.files) {
        let worth = points.by_ref().take(functions.len()).sum();
        let scored = score(functions, &run.report, worth, &run.fallback);
        tests.extend(scored.into_iter().map(|test| test.with_tag(file_name(source))));
    }

    Ok(Outcome::Checked(Report { log: runs.log, ..Report::from_tests(tests) }))
}

/// Splits a file's points among its functions, and a function's points among its parameters.
fn score(functions: &[String], report: &str, points: i64, fallback: &str) -> Vec<Test> {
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
    if collected.is_empty() || check_tests(collected.len()).is_err() {
        // Each function is listed, so that its criterion gets 0 and its visibility applies.
        let worth = functions.iter().zip(shares(points, functions.len()));
        return worth.map(|(name, share)| Test::new(name, share, Status::Failed, &why_missing)).collect();
    }
    let mut cases_of: BTreeMap<&str, usize> = BTreeMap::new();
    for case in &collected {
        *cases_of.entry(function(case)).or_default() += 1;
    }
    let of_functions = cases_of.iter().zip(shares(points, cases_of.len()));
    let mut worth: BTreeMap<&str, Vec<i64>> =
        of_functions.map(|((name, count), share)| (*name, shares(share, *count))).collect();
    let to_test = |case: &String| {
        let (passed, output) = results.remove(case).unwrap_or_else(|| (false, why_missing.clone()));
        let share = worth.get_mut(function(case)).and_then(Vec::pop).unwrap_or_default();
        let test = Test::new(without_file(case), share, if passed { Status::Passed } else { Status::Failed }, output);

        // Release 0.4 named the test after its title, so a course's criteria and hints may use that.
        match renamed.get(case) {
            Some(title) => test.with_tag(without_file(title)),
            None => test,
        }
    };
    collected.iter().map(to_test).collect()
}

/// Returns a test's id without its file.
fn without_file(case: &str) -> &str {
    let name = case.split_once("::").map_or(case, |(_, name)| name);
    name.strip_prefix(doctests::PREFIX).unwrap_or(name)
}

/// Returns a test's id without its parameters.
fn function(case: &str) -> &str {
    case.split_once('[').map_or(case, |(function, _)| function)
}

#[cfg(test)]
mod tests {
    use lectern_grading::points::POINT;
    use proptest::prelude::*;
    use serde_json::json;

    use super::*;

    #[test]
    fn renamed_test_matches_function_and_title() {
        let collected = json!({"cases": ["a.py::test_a"], "titles": {"a.py::test_a": "adds numbers"}});
        let test = score(&["test_a".into()], &collected.to_string(), POINT, "").remove(0).with_tag("a.py");

        assert_eq!(test.name, "test_a");
        assert!(test.matches("adds numbers") && test.matches("a.py"));
    }

    proptest! {
        #[test]
        fn report_cannot_change_the_maximum(cases in prop::collection::vec("[ab:\\[é]{0,4}", 0..9), noise in ".*") {
            let passed = json!({"case": cases.first(), "passed": true, "output": ""});
            let lines = format!("{}\n{passed}\n{noise}\n{passed}", json!({"cases": cases, "titles": {}}));
            let report = Report::from_tests(score(&["test_a".into()], &lines, 7 * POINT, ""));
            prop_assert_eq!(report.max_score, 7 * POINT);
            prop_assert_eq!(report.score == report.max_score, cases.len() == 1);
        }
    }
}
