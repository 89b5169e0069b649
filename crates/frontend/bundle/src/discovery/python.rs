//! Finds the tests that pytest runs. See <https://docs.pytest.org/en/stable/example/pythoncollection.html>.

use std::collections::BTreeMap;

use lectern_grading::test_names::matches_wildcards;

use super::{UnitTests, is_named_as_test};
use crate::test_files::file_name;

/// The functions of a bundle's Python files, and pytest's settings.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Modules {
    functions: BTreeMap<String, Vec<String>>,
    /// The files that look like tests by their name and an assertion.
    likely: Vec<String>,
    /// A file with tests that a decorator skips.
    pub skipping_file: Option<String>,
    /// The setting `python_files`.
    file_patterns: Vec<String>,
    /// The setting `python_functions`.
    function_patterns: Vec<String>,
}

impl Modules {
    pub fn add(&mut self, path: &str, text: &str) {
        self.functions.insert(path.into(), functions(text));
        if is_named_as_test(path) && file_name(path) != "conftest.py" && text.contains("assert") {
            self.likely.push(path.into());
            if text.contains("@pytest.mark.skip") || text.contains("@unittest.skip") {
                self.skipping_file = Some(path.into());
            }
        }
    }

    pub fn configure(&mut self, path: &str, text: &str) {
        if matches!(path, "pytest.ini" | "pyproject.toml" | "tox.ini" | "setup.cfg") {
            self.file_patterns.extend(setting(text, "python_files"));
            self.function_patterns.extend(setting(text, "python_functions"));
        }
    }

    /// Returns the tests in the files that pytest finds by itself.
    pub fn collected(&self) -> UnitTests {
        let patterns = || self.file_patterns.iter().map(String::as_str).chain(["test_*.py", "*_test.py"]);
        let is_collected = |path: &&String| {
            patterns()
                .any(|it| matches_wildcards(it, if it.contains('/') { path.as_str() } else { file_name(path) }, '*'))
        };
        self.tests_in(self.functions.keys().filter(is_collected))
    }

    /// Returns the tests in files such as `test.py`, which courses name on pytest's command line.
    pub fn otherwise_named(&self) -> UnitTests {
        self.tests_in(self.likely.iter())
    }

    fn tests_in<'a>(&self, paths: impl Iterator<Item = &'a String>) -> UnitTests {
        let is_test = |id: &&String| {
            let name = id.rsplit("::").next().unwrap_or_default();
            let mut patterns = self.function_patterns.iter().map(String::as_str).chain(["test"]);
            patterns.any(|pattern| name.starts_with(pattern) || matches_wildcards(pattern, name, '*'))
        };

        let mut tests: UnitTests =
            paths.map(|path| (path.clone(), self.functions[path].iter().filter(is_test).cloned().collect())).collect();
        tests.retain(|_, ids| !ids.is_empty());
        tests
    }
}

/// Returns the words of a list in an INI or TOML file. It may continue on indented lines.
fn setting(text: &str, name: &str) -> Vec<String> {
    let mut lines = text.lines().skip_while(|line| !line.starts_with(name));
    let first = lines.next().and_then(|line| line.split_once('=')).map(|(_, value)| value);
    let values = first.into_iter().chain(lines.take_while(|line| line.starts_with([' ', '\t'])));

    let values = values.map(|line| line.split('#').next().unwrap_or_default());
    let words = values.flat_map(|line| line.split([' ', '\t', ',', '"', '\'', '[', ']']));
    words.filter(|word| !word.is_empty()).map(str::to_owned).collect()
}

/// Lists a file's functions as `name` or `Class::name`, without fixtures and those that are always skipped.
fn functions(text: &str) -> Vec<String> {
    let mut found = Vec::new();
    let mut class = None;
    let mut is_left_out = false;
    let mut left_out_indent = None;

    for line in text.lines() {
        let code = line.trim_start();
        let indent = line.len() - code.len();
        if let Some(decorator) = code.strip_prefix('@') {
            let name = decorator.split(['(', ' ']).next().and_then(|name| name.rsplit('.').next());
            is_left_out |= matches!(name, Some("skip" | "fixture"));
        }

        let Some((kind @ ("class" | "def"), rest)) = code.trim_start_matches("async ").split_once(' ') else {
            continue;
        };
        let name = rest.split(['(', ':', ' ']).next().unwrap_or_default();
        if indent == 0 {
            class = (kind == "class").then_some(name);
        }

        left_out_indent = left_out_indent.filter(|outer| indent > *outer);
        if std::mem::take(&mut is_left_out) {
            left_out_indent = left_out_indent.or(Some(indent));
        } else if left_out_indent.is_none() && kind == "def" {
            found.push(class.map_or_else(|| name.to_owned(), |class| format!("{class}::{name}")));
        }
    }
    found
}
