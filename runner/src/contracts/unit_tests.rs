//! Places and scores the unit tests of compiled languages. pytest shares the placing.
//!
//! The names come from the instructor's files. So a result lists every test, even if nothing compiles.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use lectern_frontend::bundle::discovery::test_name;
use lectern_frontend::bundle::sheet::shares;
use lectern_frontend::bundle::test_files::{Layout, file_name};
use lectern_frontend::session::{Error, Result};
use lectern_grading::points::POINT;

use super::read_text;
use crate::contracts::workspace::Workspace;
use crate::environment::state::remove;
use crate::outcome::results::{BUILD_TEST, Outcome, Report, Status, Test};
use crate::outcome::stack_trace;
use crate::sandbox::capture::truncate_middle;
use crate::sandbox::overlay;
use crate::sandbox::safe_folder::Folder;

/// The folder with the submission, in which the tests start.
pub const DIRECTORY: &str = super::classroom::WORKSPACE;
/// A test with more cases than this gets one result for all of them.
const MAX_CASES: usize = 100;
const MAX_MESSAGE_BYTES: usize = 4_000;

/// One run of a test. A parameterised test has several.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Case {
    pub passed: bool,
    pub output: String,
}

impl Case {
    pub fn failed(output: &str) -> Self {
        Self { passed: false, output: truncate_middle(stack_trace::shorten(output).trim(), MAX_MESSAGE_BYTES) }
    }

    fn into_test(self, name: &str, points: i64) -> Test {
        Test::new(name, points, if self.passed { Status::Passed } else { Status::Failed }, self.output)
    }
}

/// What is known about a submission's tests.
#[derive(Default)]
pub struct Results {
    /// The cases by file and test.
    cases: BTreeMap<(String, String), Vec<Case>>,
    /// The compiler's errors about the student's files.
    build_failure: Option<Case>,
    /// What the tests printed.
    pub log: String,
}

impl Results {
    /// Returns the results of a submission that doesn't compile.
    pub fn not_compiled(errors: &str) -> Self {
        Self { build_failure: Some(Case::failed(errors)), ..Self::default() }
    }

    /// Returns the number of tests that have a result.
    pub fn count(&self) -> usize {
        self.cases.len()
    }

    pub fn add(&mut self, file: &str, test: &str, cases: Vec<Case>) {
        self.cases.insert((file.into(), test.into()), cases);
    }

    /// Fails the tests of a file that can't be built with the submission.
    pub fn fail_to_build(&mut self, file: &str, tests: &[String], errors: &str) {
        let name = file_name(file);
        let case =
            Case::failed(&format!("{name} doesn't compile with your code. Check your names and types.\n{errors}"));
        for test in tests {
            self.add(file, test, vec![case.clone()]);
        }
    }

    /// Returns a result for each test. The score sheet then gives them their points.
    pub fn score(mut self, workspace: &Workspace) -> Outcome {
        let missing = self.build_failure.clone().unwrap_or_else(|| Case::failed("This test did not run."));
        let build = self.build_failure.unwrap_or(Case { passed: true, output: String::new() });
        let mut tests = vec![build.into_test(BUILD_TEST, 0)];

        for (file, ids) in &workspace.bundle.unit_tests {
            for id in ids {
                let cases = self.cases.remove(&(file.clone(), id.clone())).unwrap_or_else(|| vec![missing.clone()]);
                let scored = score_cases(&test_name(id), cases, POINT);
                tests.extend(scored.into_iter().map(|test| test.in_file(file)));
            }
        }
        Outcome::Checked(Report { log: self.log, ..Report::from_tests(tests) })
    }
}

/// Splits a test's points among its cases.
fn score_cases(name: &str, cases: Vec<Case>, points: i64) -> Vec<Test> {
    let count = cases.len();
    let numbered = cases.into_iter().zip(shares(points, count)).zip(1_usize..);
    let tests: Vec<Test> =
        numbered.map(|((case, share), number)| case.into_test(&format!("{name}[{number}]"), share)).collect();
    if (2..=MAX_CASES).contains(&count) {
        return tests;
    }

    let score = tests.iter().map(|test| test.score).sum();
    let shown = tests.into_iter().min_by_key(|test| test.status == Status::Passed).unwrap_or_default();
    vec![Test { name: name.into(), score, max_score: points, ..shown }]
}

/// Copies the project beside the submission.
pub fn prepare(workspace: &Workspace) -> Result<()> {
    place_sources(workspace, Language::Compiled)?;

    // Every source file is compiled, so a solution in the project would stand in for the student's work.
    let tests = workspace.bundle.files.replacing(Layout::UnitTests);
    let mut exclude = vec!["setup.sh"];
    exclude.extend(workspace.bundle.files.paths().filter(|path| is_solution(path) && !tests.contains(path)));
    workspace.add_bundle_files("", Layout::UnitTests, &exclude)
}

/// The kind of source files that a project's tests use.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Language {
    /// Java or C.
    Compiled,
    Python,
    /// Whatever a project's students write.
    Any,
}

impl Language {
    pub fn is_source(self, name: &str) -> bool {
        let Some((stem, extension)) = name.rsplit_once('.') else { return false };
        match self {
            Self::Any => true,
            Self::Compiled => matches!(extension, "java" | "c" | "h"),
            // Any package may have files with these names.
            Self::Python => extension == "py" && !matches!(stem, "__init__" | "__main__" | "conftest"),
        }
    }
}

/// Puts each source file that was submitted without its folders into its place in the project.
pub fn place_sources(workspace: &Workspace, language: Language) -> Result<()> {
    let given = workspace.bundle.files.paths().filter(|path| !is_solution(path)).collect();
    move_sources(workspace, &given, language)
}

/// Puts each file that was submitted without its folders in the place of one of the `given` files.
pub fn move_sources(workspace: &Workspace, given: &BTreeSet<&str>, language: Language) -> Result<()> {
    let submission = workspace.autograder().join("submission");
    let io_error = |error| Error::io(&submission, error);
    let submitted = Folder::open(&submission).and_then(|folder| folder.file_paths()).map_err(io_error)?;

    for (from, to) in misplaced(&submitted, given, language) {
        // The project's file is then another module, such as a reference that the tests compare the work with.
        if language == Language::Python && tests_use(workspace, from)? {
            continue;
        }

        let folder = Path::new(to).parent().unwrap_or(Path::new(""));
        overlay::create_folders(&submission, folder, workspace.state().users()).map_err(io_error)?;
        remove(&submission.join(to)).map_err(io_error)?;
        match language {
            Language::Compiled | Language::Any => {
                fs::rename(submission.join(from), submission.join(to)).map_err(io_error)?;
            }
            // The student's other files may import it from where it was submitted, so it stays there too.
            Language::Python => fs::hard_link(submission.join(from), submission.join(to)).map_err(io_error)?,
        }
    }
    Ok(())
}

/// Returns true if a test file uses the Python file at exactly this path.
fn tests_use(workspace: &Workspace, path: &str) -> Result<bool> {
    let bundle = workspace.bundle;
    let folder = Folder::open(bundle.folder()).map_err(|error| Error::io(bundle.folder(), error))?;
    for file in bundle.unit_tests.keys() {
        if read_text(&folder, file)?.is_some_and(|code| uses_module(&code, path)) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns true if Python code imports the file at `path`, or names it in a string.
fn uses_module(code: &str, path: &str) -> bool {
    let module = path.trim_end_matches(".py").replace('/', ".");
    let imports = |line: &str| match line.trim().split_once(' ') {
        Some(("from", rest)) => rest.split_whitespace().next() == Some(module.as_str()),
        Some(("import", rest)) => rest.split(',').any(|it| it.split_whitespace().next() == Some(module.as_str())),
        _ => false,
    };
    let is_quoted = |name: &str| ['"', '\''].iter().any(|quote| code.contains(&format!("{quote}{name}{quote}")));

    code.lines().any(imports) || is_quoted(path) || is_quoted(&module)
}

fn is_solution(path: &str) -> bool {
    let top = path.split_once('/').map_or("", |(folder, _)| folder);
    lectern_base::file_kind::is_solved_folder(top) || path.ends_with("solution.c")
}

/// Pairs each source file that was submitted without its folders with its place in the project. Left where it is, the
/// starter code would be tested instead.
fn misplaced<'a>(submitted: &'a [String], given: &BTreeSet<&'a str>, language: Language) -> Vec<(&'a str, &'a str)> {
    let mut by_name: BTreeMap<&str, (Vec<&str>, Vec<&str>)> = BTreeMap::new();
    let present: BTreeSet<&str> = submitted.iter().map(String::as_str).collect();
    for &path in present.difference(given) {
        by_name.entry(file_name(path)).or_default().0.push(path);
    }
    for &path in given.difference(&present) {
        by_name.entry(file_name(path)).or_default().1.push(path);
    }
    by_name.retain(|name, _| language.is_source(name));

    let mut moves = Vec::new();
    for (strays, mut places) in by_name.into_values() {
        // In Python, `a/util.py` and `b/util.py` are different modules.
        let is_clear = language == Language::Compiled && strays.len() == 1 && places.len() == 1;
        for stray in strays {
            let fits =
                |place: &&str| is_clear || Path::new(stray).ends_with(place) || Path::new(place).ends_with(stray);
            if let Some(at) = places.iter().position(fits) {
                moves.push((stray, places.remove(at)));
            }
        }
    }
    moves
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cases_share_the_points() {
        for (count, results) in [(2, 2), (200, 1)] {
            let cases = (0..count).map(|at| Case { passed: at % 2 == 0, output: String::new() }).collect();
            let report = Report::from_tests(score_cases("a", cases, POINT));

            assert_eq!((report.tests.len(), report.score, report.max_score), (results, POINT / 2, POINT));
            assert_eq!(report.tests.last().unwrap().status, Status::Failed);
        }
    }

    #[test]
    fn file_without_folders_replaces_its_starter() {
        let given = BTreeSet::from(["src/A.java", "src/B.java", "src/x/C.java", "src/y/C.java"]);
        let submitted = ["A.java", "old/B.java", "src/B.java", "hw/src/y/C.java"].map(String::from);

        let moves = misplaced(&submitted, &given, Language::Compiled);
        assert_eq!(moves, [("A.java", "src/A.java"), ("hw/src/y/C.java", "src/y/C.java")]);
    }

    #[test]
    fn finds_use_of_top_level_module() {
        for (code, expected) in [
            ("import os, sort as mine", true),
            ("    from sort import merge", true),
            ("run(['python3', 'sort.py'])", true),
            ("from lab import sort", false),
            ("from lab.sort import merge", false),
            ("import sorted_list", false),
        ] {
            assert_eq!(uses_module(code, "sort.py"), expected, "{code}");
        }
    }

    #[test]
    fn python_module_of_another_package_stays() {
        let given = BTreeSet::from(["shapes/__init__.py", "shapes/square.py", "shapes/util.py"]);
        let submitted = ["__init__.py", "square.py", "mine/util.py"].map(String::from);

        assert_eq!(misplaced(&submitted, &given, Language::Python), [("square.py", "shapes/square.py")]);
    }
}
