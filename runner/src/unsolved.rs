//! Runs the tests on unsolved work, and tells the instructor what that shows.
//!
//! Passing a solution doesn't show that tests can fail, and neither does work that doesn't build.

use std::collections::BTreeSet;

use lectern_bundle::project::inline_tests::is_rust;
use lectern_bundle::test_files::name_some;
use lectern_grading::points;
use lectern_session::Result;
use lectern_text as text;

use crate::contracts::read_text;
use crate::expected::{NEEDS_NO_WORK, lacks_result};
use crate::safe_folder::Folder;
use crate::tools::is_full;
use crate::{Bundle, Environment, Limits, Outcome, Report, Runner, Work};

const NO_FAILURE_SEEN: &str = "Warning: no test was seen to fail, because the unsolved code doesn't build or finish. \
                               Wrong work may get full points. To check, give --starter a folder with wrong code that builds.";
const STOPS_EARLY: &str = "Warning: some tests had no result with the starter code. If the command stops at a failure, \
                           students lose the points of all tests after it.";

/// The outcome of an empty submission. The bundle's own files stand in for those that it lacks.
#[derive(Debug)]
pub struct Unsolved(Outcome);

impl Runner {
    /// Runs the tests on an empty submission.
    pub fn try_unsolved(&self, bundle: &Bundle, environment: &Environment, limits: &Limits) -> Result<Unsolved> {
        let empty = self.state().create_scratch()?;
        self.check(bundle, environment, &Work::of(empty.path()), limits).map(Unsolved)
    }
}

impl Unsolved {
    /// Returns the problem of tests that give an empty submission full points.
    pub fn problem(&self) -> Option<String> {
        is_full(&self.0, 0).then(|| NEEDS_NO_WORK.into())
    }

    /// Says what students get without any work.
    pub fn score_note(&self) -> Option<String> {
        let report = report(&self.0)?;
        let total = text::with_points(report.max_score);
        Some(format!("Unchanged starter code gets {} of {total}.", points::format(report.score)))
    }

    /// Warns if a project's tests may misgrade wrong work. `starter` is the outcome of separate starter code.
    pub fn warnings(&self, bundle: &Bundle, starter: Option<&Outcome>) -> Vec<String> {
        self.failure_warning(bundle, starter).into_iter().chain(editable_tests_warning(bundle)).collect()
    }

    fn failure_warning(&self, bundle: &Bundle, starter: Option<&Outcome>) -> Option<String> {
        let project = bundle.contract.project()?;
        let mut reports = starter.into_iter().chain([&self.0]).filter_map(report);
        let Some(failing) = reports.find(|report| report.fails_after_build) else {
            return Some(NO_FAILURE_SEEN.into());
        };

        let lacks_results = failing.tests.len() > 1 && failing.tests.iter().any(|test| lacks_result(&test.output));
        (lacks_results && project.scripts.single.is_empty()).then(|| STOPS_EARLY.into())
    }
}

/// Warns about tests that share a file with the students' code. Rust's are restored even there.
fn editable_tests_warning(bundle: &Bundle) -> Option<String> {
    let project = bundle.contract.project()?;
    let folder = Folder::open(bundle.folder()).ok()?;
    let names = bundle.expected_tests()?.0.iter().flat_map(|test| words(&test.name));
    let functions: BTreeSet<&str> = names.filter(|word| word.starts_with("test_")).collect();

    let is_editable =
        |path: &&str| text::languages::is_code(path) && !is_rust(path) && !project.restored.contains(*path);
    let has_test = |path: &&str| {
        let code = read_text(&folder, path).ok().flatten().unwrap_or_default();
        code.split('(').filter_map(|before| words(before).next_back()).any(|name| functions.contains(name))
    };
    let paths: Vec<&str> = bundle.files.paths().filter(is_editable).filter(has_test).collect();
    if paths.is_empty() {
        return None;
    }
    Some(format!(
        "Warning: students can pass by editing the tests in {}. Move them to a file of their own.",
        name_some(&paths)
    ))
}

fn words(code: &str) -> impl DoubleEndedIterator<Item = &str> {
    code.split(|letter: char| !letter.is_alphanumeric() && letter != '_')
}

fn report(outcome: &Outcome) -> Option<&Report> {
    if let Outcome::Checked(report) = outcome { Some(report) } else { None }
}
