//! Tells the test files of a bundle from its starter code. The instructor's test files replace a student's copies, but
//! starter code must never replace the student's solution. Runners and `checker set` both use these rules.

use std::collections::{BTreeMap, BTreeSet};

use lectern_base::file_kind::Junk;

use crate::bundle::discovery::{Discovery, UnitTests};
use crate::bundle::project;
use crate::bundle::protection::WITHHELD_FILES;
use crate::bundle::scorer::Scorer;
use crate::bundle::weights::POINTS_FILE;
use crate::session::{Error, Result};
use crate::text;

/// An optional list of a bundle's test files and folders, one on each line. It replaces the guess from their names.
/// A line that starts with `!` names a file or folder of the students, and leaves the rest of the guess as it is.
/// One that starts with `-` names a file or folder that takes no part in testing.
pub const LIST_FILE: &str = "test-files.txt";
const TEST_FOLDERS: [&str; 4] = ["test", "tests", "__tests__", "spec"];
/// Words that show that a file checks something. A name isn't enough: `primality_test.py` may be the task.
const CHECKS: [&str; 8] = ["assert", "expect", "pytest", "unittest", "@test", "test_case", "diff ", "t.error"];
/// Words that ask students to complete a file.
const BLANKS: [&str; 4] = ["your code here", "write your", "add your", "your tests"];
/// The files of C test libraries that projects keep a copy of.
pub const C_LIBRARIES: [&str; 6] = ["acutest.h", "minunit.h", "unity.c", "unity.h", "unity_internals.h", "utest.h"];
const MAX_NAMED: usize = 12;
/// In a long list, a folder with more files than this is named instead of them.
const MAX_NAMED_IN_FOLDER: usize = 3;

/// The files of a bundle, with what their names and contents say about them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TestFiles {
    /// Each file's path, and whether it looks like a test file.
    files: BTreeMap<String, bool>,
    /// The files in a folder such as `cache_tests/` that students aren't asked to complete.
    helpers: BTreeSet<String>,
    /// The test files and folders in [`LIST_FILE`].
    listed: Option<Vec<String>>,
    /// The students' files and folders in [`LIST_FILE`].
    students: Vec<String>,
    /// The files and folders in [`LIST_FILE`] that are taken out of both the tests and the submissions.
    pub untested: Vec<String>,
    /// The text of the files that say which recipe a project needs.
    pub(crate) manifests: BTreeMap<String, String>,
    /// The files that seem to calculate scores.
    pub(crate) scorers: Vec<Scorer>,
    /// The unit tests in the files.
    pub discovery: Discovery,
}

impl TestFiles {
    /// Records a file of the bundle.
    pub fn add(&mut self, path: &str, text: &str) {
        if path == LIST_FILE {
            self.read_list(text);
        }
        let is_foreign =
            |part: &str| part.starts_with('.') || Junk::Cache.is_folder(part) || Junk::Packages.is_folder(part);
        if WITHHELD_FILES.contains(&path) || path == "setup.sh" {
            return;
        }
        let is_own = !path.split('/').any(is_foreign);
        self.files.insert(path.into(), is_own && looks_like_test(path, text));
        if is_own && named_test_folder(path).is_some() && !has_blanks(text) {
            self.helpers.insert(path.into());
        }
        if is_own {
            self.discovery.add(path, text);
            self.scorers.extend(Scorer::find(path, text));
        }
        if is_own && project::is_read_by_recipes(path) {
            self.manifests.insert(path.into(), text.into());
        }
    }

    fn read_list(&mut self, text: &str) {
        let (mut listed, mut students, mut untested) = (Vec::new(), Vec::new(), Vec::new());
        for line in text.lines().map(str::trim).filter(|line| !line.starts_with('#')) {
            let (list, rest) = match line.split_at_checked(1) {
                Some(("!", rest)) => (&mut students, rest),
                Some(("-", rest)) => (&mut untested, rest),
                _ => (&mut listed, line),
            };
            let path = rest.trim_start().trim_start_matches("./").trim_end_matches('/');
            list.extend((!path.is_empty()).then(|| path.to_owned()));
        }

        self.listed = (!listed.is_empty() || (students.is_empty() && untested.is_empty())).then_some(listed);
        self.students = students;
        self.untested = untested;
    }

    /// Returns the text of a [`LIST_FILE`] that names these files, and keeps the students' ones.
    pub(crate) fn list_of<'a>(&self, paths: impl Iterator<Item = &'a str>) -> String {
        let mut lines =
            vec!["# The tests, and the files that are equal in the solution and the starter code.".to_owned()];
        lines.extend(paths.map(str::to_owned));
        lines.extend(self.students.iter().map(|path| format!("!{path}")));
        lines.extend(self.untested.iter().map(|path| format!("-{path}")));
        lines.join("\n") + "\n"
    }

    /// Returns whether the instructor's list names a project's file, or `None` if there is no list or it is empty.
    pub(crate) fn is_in_list(&self, path: &str) -> Option<bool> {
        let listed = self.listed.as_ref().filter(|lines| !lines.is_empty())?;
        Some(listed.iter().any(|line| is_within(path, line)))
    }

    /// Returns true if the instructor has said that a file is the students' to write.
    pub fn is_students(&self, path: &str) -> bool {
        self.students.iter().any(|line| is_within(path, line))
    }

    /// Returns true if the instructor has said that a file takes no part in testing.
    pub fn is_untested(&self, path: &str) -> bool {
        self.untested.iter().any(|line| is_within(path, line))
    }

    pub(crate) fn looks_like_test(&self, path: &str) -> bool {
        self.files.get(path) == Some(&true) || self.helpers.contains(path)
    }

    /// Returns the doctests of the students' files. Those of the instructor's files would pass without any work.
    pub(crate) fn doctests(&self) -> UnitTests {
        let restored = self.replacing(Layout::UnitTests);
        let mut doctests = self.discovery.doctests.clone();
        doctests.retain(|path, _| restored.binary_search(&path.as_str()).is_err());
        doctests.retain(|path, _| !project::names::is_in_solutions(path));
        doctests
    }

    /// Fails if the list names a file that the bundle lacks.
    pub fn validate(&self) -> Result<()> {
        match self.listed.iter().flatten().find(|line| !self.files.keys().any(|path| is_within(path, line))) {
            Some(line) => Err(Error::local_file(format!(
                "{LIST_FILE} names {}, which is not among the tests' files",
                text::clean(line)
            ))),
            None => Ok(()),
        }
    }

    /// Returns true if the instructor has listed the test files.
    pub fn is_listed(&self) -> bool {
        self.listed.is_some()
    }

    /// Returns the paths of all files that go beside the submission.
    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.files.keys().map(String::as_str)
    }

    /// Returns the paths of the files that replace a student's copies.
    pub fn replacing(&self, layout: Layout) -> Vec<&str> {
        let tests = self.unit_tests(layout);
        let folders: BTreeSet<&str> = tests.keys().filter_map(|path| named_test_folder(path)).collect();
        let is_helper =
            |path: &str| self.helpers.contains(path) && named_test_folder(path).is_some_and(|it| folders.contains(it));

        let replaces = |path: &&str| match &self.listed {
            _ if self.is_students(path) => false,
            _ if tests.contains_key(*path) => true,
            None if layout == Layout::UnitTests && C_LIBRARIES.contains(&file_name(path)) => true,
            Some(lines) => lines.iter().any(|line| is_within(path, line)),
            None => layout == Layout::OnlyTests || self.files[*path] || is_helper(path),
        };
        self.paths().filter(replaces).collect()
    }

    fn unit_tests(&self, layout: Layout) -> UnitTests {
        if layout == Layout::UnitTests {
            self.discovery.tests().map_or_default(|(_, tests)| tests)
        } else {
            UnitTests::new()
        }
    }

    /// Tells the instructor which files replace a student's copies, and which don't.
    pub fn describe(&self, layout: Layout) -> Vec<String> {
        let replacing = self.replacing(layout);
        let is_kept =
            |path: &&str| replacing.binary_search(path).is_err() && !path.starts_with('.') && !path.contains("__/");
        let kept: Vec<&str> = self.paths().filter(is_kept).collect();
        let mut notes = Vec::new();
        if !replacing.is_empty() {
            notes.push(format!("These files replace a student's copies: {}.", name_some(&replacing)));
        }
        if !kept.is_empty() {
            notes.push(format!(
                "These are used only if a submission lacks them, so they must hold no solution: {}. To choose the test \
                 files yourself, list them in {LIST_FILE}.",
                name_some(&kept)
            ));
        }

        for path in self.paths() {
            if let Some(name) = intended_settings(path) {
                let path = text::clean(path);
                notes.push(format!("{path} has no effect. Lectern reads only {name} in the top folder of the tests."));
            }
        }

        let left_out = self.discovery.left_out(&self.unit_tests(layout));
        if layout == Layout::UnitTests && !left_out.is_empty() {
            let names = name_some(&left_out);
            notes.push(format!("These look like tests, but are not run: {names}. See \"Unit tests\" in the manual."));
        }

        let skipped = self.discovery.skipped();
        if layout == Layout::UnitTests && !skipped.is_empty() {
            notes.push(skipped_note(&skipped));
        }
        notes
    }
}

/// The kind of bundle whose files go beside the submission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Layout {
    /// GitHub Classroom's tests alone.
    OnlyTests,
    /// A template repository, with starter code.
    Repository,
    /// A folder with unit tests, which may have starter code too.
    UnitTests,
}

/// Tells the instructor which tests are skipped.
pub fn skipped_note(names: &[String]) -> String {
    format!("These tests are skipped, and earn no points: {}.", name_some(names))
}

/// Lists paths in one line. A long list names large folders as a whole, and leaves out its end.
pub fn name_some(paths: &[impl AsRef<str>]) -> String {
    let mut by_folder: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for path in paths.iter().map(AsRef::as_ref) {
        let top = path.split_once('/').filter(|_| paths.len() > MAX_NAMED).map_or(path, |(folder, _)| folder);
        by_folder.entry(top).or_default().push(path);
    }

    let mut names = Vec::new();
    for (folder, inside) in by_folder {
        if inside.len() > MAX_NAMED_IN_FOLDER {
            names.push(format!("{} files in {folder}/", inside.len()));
        } else {
            names.extend(inside.into_iter().map(str::to_owned));
        }
    }
    list_some(&names)
}

/// Lists the first few names, and counts the rest.
pub fn list_some(names: &[impl AsRef<str>]) -> String {
    let first: Vec<&str> = names.iter().take(MAX_NAMED).map(AsRef::as_ref).collect();
    let shown = text::clean(&first.join(", "));
    if names.len() > MAX_NAMED { format!("{shown} and {} more", names.len() - MAX_NAMED) } else { shown }
}

fn is_within(path: &str, parent: &str) -> bool {
    path.strip_prefix(parent).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Returns the last part of a path in a bundle.
pub fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Returns what follows the last dot of a name, or an empty string if it has none.
pub fn extension(name: &str) -> &str {
    name.rsplit_once('.').map_or("", |(_, extension)| extension)
}

/// Returns the file of settings that a misspelled or misplaced file was probably meant to be.
fn intended_settings(path: &str) -> Option<&'static str> {
    let name = file_name(path).to_lowercase();
    let (stem, extension) = name.split_once('.')?;
    match extension {
        "toml" | "toml.txt" if stem.starts_with("visi") || stem == "hidden" => Some("visibility.toml"),
        "toml" | "toml.txt" if stem.starts_with("hint") => Some("hints.toml"),
        "toml" | "toml.txt" if matches!(stem, "point" | "points" | "weights") => Some(POINTS_FILE),
        "txt" if matches!(stem, "test-files" | "test_files" | "testfiles") => Some(LIST_FILE),
        _ => None,
    }
}

/// Returns the outermost folder of a path that has a name such as `cache_tests` or `UnitTests`. The singular isn't
/// enough, because `primality_test` may be the task.
fn named_test_folder(path: &str) -> Option<&str> {
    let mut folders = path.match_indices('/').map(|(end, _)| &path[..end]);
    folders.find(|folder| ["_tests", "-tests", "Tests", "unittests"].iter().any(|ending| folder.ends_with(ending)))
}

/// Returns true if a file asks students to complete it.
fn has_blanks(text: &str) -> bool {
    let lower = text.to_lowercase();
    text.contains("TODO") || BLANKS.iter().any(|words| lower.contains(words))
}

fn looks_like_test(path: &str, text: &str) -> bool {
    let (folders, name) = path.rsplit_once('/').unwrap_or(("", path));
    let (stem, extension) = name.rsplit_once('.').unwrap_or((name, ""));
    let is_named = stem.split(['_', '-', '.']).any(|word| TEST_FOLDERS.contains(&word)) || stem.contains("Test");
    let mentions = |words: &[&str]| {
        let lower = text.to_lowercase();
        words.iter().any(|word| lower.contains(word))
    };
    let is_test = matches!(name, "conftest.py" | "pytest.ini")
        || folders.split('/').any(|folder| TEST_FOLDERS.contains(&folder))
        || (is_named && !matches!(extension, "md" | "txt") && mentions(&CHECKS));
    is_test && !has_blanks(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn starter_code_is_no_test_file() {
        for (path, text, expected) in [
            ("test_square.py", "assert square(2) == 4", true),
            ("SquareTest.java", "@Test", true),
            ("src/square.spec.js", "expect(1)", true),
            ("tests/data/1.out", "4", true),
            ("square.py", "assert x > 0", false),
            ("contest.py", "assert x > 0", false),
            ("primality_test.py", "def is_prime(n): pass", false),
            ("src/test/java/MyTest.java", "@Test // TODO", false),
        ] {
            assert_eq!(looks_like_test(path, text), expected, "{path}");
        }
    }

    /// A student could otherwise pass by editing the function that compares the results.
    #[test]
    fn unit_tests_keep_their_helpers() {
        let mut files = TestFiles::default();
        files.add("cache_tests/cache_tests.c", "int main() { assert(same(f(), 1)); }");
        files.add("cache_tests/mine.h", "// TODO");
        for path in ["cache.c", "cache_tests/utils.h", "prime_tests/fermat.c"] {
            files.add(path, "");
        }

        assert_eq!(files.replacing(Layout::UnitTests), ["cache_tests/cache_tests.c", "cache_tests/utils.h"]);
        assert_eq!(files.replacing(Layout::Repository), ["cache_tests/cache_tests.c"]);
    }

    /// Students would otherwise see the tests that were meant to be hidden.
    #[test]
    fn unit_tests_name_ignored_settings() {
        for (path, is_ignored) in
            [("visiblity.toml", true), ("tests/visibility.toml", true), ("visibility.toml", false), ("a.toml", false)]
        {
            let mut files = TestFiles::default();
            files.add(path, "");

            let note =
                format!("{path} has no effect. Lectern reads only visibility.toml in the top folder of the tests.");
            assert_eq!(files.describe(Layout::UnitTests).contains(&note), is_ignored, "{path}");
        }
    }

    #[test]
    fn list_replaces_the_guess() {
        let mut files = TestFiles::default();
        for path in ["check/a", "checker.py", "test_a.py"] {
            files.add(path, "assert");
        }
        assert_eq!(files.replacing(Layout::Repository), ["test_a.py"]);
        files.add(LIST_FILE, "./check/\r\n\r\n# a comment\r\n");
        assert_eq!([Layout::Repository, Layout::OnlyTests].map(|it| files.replacing(it)), [["check/a"]; 2]);
        files.validate().unwrap();
        files.add(LIST_FILE, "../other");
        assert!(files.validate().is_err());
    }
}
