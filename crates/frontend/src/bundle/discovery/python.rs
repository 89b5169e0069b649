//! Finds the tests that pytest runs. See <https://docs.pytest.org/en/stable/example/pythoncollection.html>.

use std::collections::{BTreeMap, BTreeSet};

use lectern_grading::test_names::matches_wildcards;

use super::is_named_as_test;
use super::python_source::{self, Definition, Marks};
use crate::bundle::test_files::file_name;

/// The limit on the ancestors of one class.
const MAX_ANCESTORS: usize = 16;

/// A test function or method.
pub(super) struct Test {
    pub file: String,
    /// `name` or `Class::name`.
    pub id: String,
    /// Its own marks, and those of its class.
    pub marks: Marks,
}

/// The definitions of a bundle's Python files, and pytest's settings.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Modules {
    definitions: BTreeMap<String, Vec<Definition>>,
    /// The files that look like tests by their name and an assertion.
    likely: Vec<String>,
    /// The setting `python_files`.
    file_patterns: Vec<String>,
    /// The setting `python_classes`.
    class_patterns: Vec<String>,
    /// The setting `python_functions`.
    function_patterns: Vec<String>,
}

impl Modules {
    pub fn add(&mut self, path: &str, text: &str) {
        self.definitions.insert(path.into(), python_source::read(text));
        if is_named_as_test(path) && file_name(path) != "conftest.py" && text.contains("assert") {
            self.likely.push(path.into());
        }
    }

    pub fn configure(&mut self, path: &str, text: &str) {
        if matches!(path, "pytest.ini" | "pyproject.toml" | "tox.ini" | "setup.cfg") {
            self.file_patterns.extend(setting(text, "python_files"));
            self.class_patterns.extend(setting(text, "python_classes"));
            self.function_patterns.extend(setting(text, "python_functions"));
        }
    }

    /// Returns the tests in the files that pytest finds by itself, including skipped ones.
    pub fn collected(&self) -> Vec<Test> {
        let patterns = || self.file_patterns.iter().map(String::as_str).chain(["test_*.py", "*_test.py"]);
        let is_collected = |path: &&String| {
            patterns()
                .any(|it| matches_wildcards(it, if it.contains('/') { path.as_str() } else { file_name(path) }, '*'))
        };
        self.tests_in(self.definitions.keys().filter(is_collected))
    }

    /// Returns the tests in files such as `test.py`, which courses name on pytest's command line.
    pub fn otherwise_named(&self) -> Vec<Test> {
        self.tests_in(self.likely.iter())
    }

    /// Returns true if [`Self::otherwise_named`] covers a file.
    pub fn is_likely(&self, path: &str) -> bool {
        self.likely.iter().any(|own| own == path)
    }

    fn tests_in<'a>(&self, paths: impl Iterator<Item = &'a String>) -> Vec<Test> {
        let mut tests = Vec::new();
        for path in paths {
            let module = Test { file: path.clone(), id: String::new(), marks: Marks::default() };
            for definition in &self.definitions[path] {
                self.collect(definition, &module, false, &mut tests);
            }
        }
        tests
    }

    /// Adds the tests of a function or class. `owner` stands for the module or class around it.
    fn collect(&self, definition: &Definition, owner: &Test, is_in_test_case: bool, tests: &mut Vec<Test>) {
        let own = &definition.marks;
        let marks = Marks {
            is_skipped: own.is_skipped || owner.marks.is_skipped,
            visibility: own.visibility.clone().or_else(|| owner.marks.visibility.clone()),
            unsupported: own.unsupported.clone().or_else(|| owner.marks.unsupported.clone()),
            ..own.clone()
        };
        let name = &definition.name;
        let id = if owner.id.is_empty() { name.clone() } else { format!("{}::{name}", owner.id) };
        let found = Test { file: owner.file.clone(), id, marks };

        if !definition.is_class {
            let patterns = if is_in_test_case { &[][..] } else { &self.function_patterns };
            tests.extend((has_name(name, patterns, "test") && !own.is_fixture).then_some(found));
            return;
        }

        let lineage = self.lineage(definition, &owner.file);
        let is_test_case = lineage.iter().flat_map(|class| &class.bases).any(|base| base.ends_with("TestCase"));
        let members = || lineage.iter().flat_map(|class| &class.members);
        let has_constructor = members().any(|member| member.name == "__init__");
        if !is_test_case && (has_constructor || !has_name(name, &self.class_patterns, "Test")) {
            return;
        }

        // An inherited inner class could have its outer class as a base, and would then never end.
        let inner_classes = definition.members.iter().filter(|member| member.is_class && !is_test_case);
        let mut seen = BTreeSet::new();
        for member in members().filter(|member| !member.is_class).chain(inner_classes) {
            if seen.insert(&member.name) {
                self.collect(member, &found, is_test_case, tests);
            }
        }
    }

    /// Returns a class and its ancestors. A base is looked for in the class's `file` first.
    fn lineage<'a>(&'a self, class: &'a Definition, file: &str) -> Vec<&'a Definition> {
        let named = |name: &String| {
            let mut all = self.definitions[file].iter().chain(self.definitions.values().flatten());
            all.find(|other| other.is_class && other.name == *name && !std::ptr::eq(*other, class))
        };

        let mut lineage = vec![class];
        for index in 0..MAX_ANCESTORS {
            let Some(&next) = lineage.get(index) else { break };
            lineage.extend(next.bases.iter().take(MAX_ANCESTORS).filter_map(named));
        }
        lineage
    }
}

/// Returns true if a name starts with one of a setting's patterns, or matches it. `default` stands in for none.
fn has_name(name: &str, patterns: &[String], default: &str) -> bool {
    if patterns.is_empty() {
        return name.starts_with(default);
    }
    patterns.iter().any(|pattern| name.starts_with(pattern) || matches_wildcards(pattern, name, '*'))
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
