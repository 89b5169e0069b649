//! Finds the unit tests in a bundle by reading its files.
//!
//! Nothing is run, so the instructor app knows the tests' total on any system, and no submission can change it.
//! Other tools than pytest, JUnit and those for C get a [recipe](crate::bundle::project::Recipe).

mod c;
mod doctests;
mod java;
mod python;
mod python_source;
mod tokens;

use std::collections::BTreeMap;

pub use c::CLibrary;

use crate::session::{Error, Result};

/// The ids of the tests in each file.
pub type UnitTests = BTreeMap<String, Vec<String>>;

/// What runs a bundle's unit tests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Framework {
    /// pytest, which also runs unittest's tests.
    Pytest,
    /// JUnit 3, 4, 5 or 6.
    Junit,
    /// A C compiler, with one of the libraries in [`CLibrary`].
    C,
}

/// What the source files of a bundle declare.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Discovery {
    python: python::Modules,
    java: Vec<java::Class>,
    c: BTreeMap<String, c::Program>,
    /// The names with examples in their docstrings, for each Python file.
    pub(crate) doctests: UnitTests,
}

impl Discovery {
    pub(crate) fn add(&mut self, path: &str, text: &str) {
        match path.rsplit_once('.').map_or("", |(_, extension)| extension) {
            "py" => {
                self.python.add(path, text);
                let names = doctests::names(path, text);
                if !names.is_empty() {
                    self.doctests.insert(path.into(), names);
                }
            }
            "ini" | "toml" | "cfg" => self.python.configure(path, text),
            "java" => self.java.extend(java::classes(path, text)),
            "c" => self.c.extend(c::Program::read(path, text).map(|program| (path.to_owned(), program))),
            _ => {}
        }
    }

    /// Returns the bundle's framework and its tests, if it has any.
    pub fn tests(&self) -> Option<(Framework, UnitTests)> {
        let in_c = self.c.iter().filter(|(_, program)| !program.tests.is_empty());
        let candidates = [
            (Framework::Pytest, by_file(self.python.collected())),
            (Framework::Junit, java::tests(&self.java)),
            (Framework::Pytest, by_file(self.python.otherwise_named())),
            (Framework::C, in_c.map(|(path, program)| (path.clone(), program.tests.clone())).collect()),
        ];
        candidates.into_iter().find(|(_, tests)| !tests.is_empty())
    }

    /// Returns the files that look like tests, but are not among `tests`.
    pub(crate) fn left_out(&self, tests: &UnitTests) -> Vec<String> {
        let all = by_file(self.python.otherwise_named())
            .into_keys()
            .chain(self.c.keys().cloned())
            .chain(java::tests(&self.java).into_keys());
        all.filter(|path| !tests.contains_key(path)).collect()
    }

    /// Returns the names of the tests that a decorator or an annotation switches off.
    pub(crate) fn skipped(&self) -> Vec<String> {
        let in_python = self.python_tests().into_iter().filter(|test| test.marks.is_skipped).map(|test| test.id);
        in_python.chain(java::skipped(&self.java)).collect()
    }

    /// Returns true if a test has one of Gradescope's decorators for its points or its visibility.
    pub fn has_decorators(&self) -> bool {
        let is_decorated = |it: &python::Test| {
            it.marks.weight.is_some() || it.marks.visibility.is_some() || it.marks.unsupported.is_some()
        };
        self.python_tests().iter().any(is_decorated)
    }

    /// Returns each test's `@weight` by its file and id. Fails if one of Gradescope's decorators can't be honoured.
    pub(crate) fn declared_weights(&self) -> Result<BTreeMap<(String, String), i64>> {
        let mut weights = BTreeMap::new();
        for test in self.python_tests().into_iter().filter(|test| !test.marks.is_skipped) {
            if let Some(decorator) = test.marks.unsupported {
                return Err(Error::local_file(crate::text::clean(&format!(
                    "{} has `{decorator}`, which only Gradescope's JSONTestRunner can honour. Give --run the command \
                     that starts it, or use only @weight and @visibility with plain values",
                    test.file
                ))));
            }
            weights.extend(test.marks.weight.map(|weight| ((test.file, test.id), weight)));
        }
        Ok(weights)
    }

    /// Returns the name and the `@visibility` of each test that it hides.
    pub fn declared_visibilities(&self) -> Vec<(String, String)> {
        let declared = self.python_tests().into_iter().filter_map(|test| Some((test.id, test.marks.visibility?)));
        declared.filter(|(_, visibility)| !visibility.is_empty()).collect()
    }

    fn python_tests(&self) -> Vec<python::Test> {
        let mut tests = self.python.collected();
        if tests.iter().all(|test| test.marks.is_skipped) {
            tests.retain(|test| !self.python.is_likely(&test.file));
            tests.extend(self.python.otherwise_named());
        }
        tests
    }

    /// Returns true if a C file is a test program, even one without usable tests.
    pub fn is_c_program(&self, path: &str) -> bool {
        self.c.contains_key(path)
    }

    /// Returns the library that a C test file uses.
    pub fn c_library(&self, path: &str) -> CLibrary {
        self.c.get(path).map_or(CLibrary::Plain, |program| program.library)
    }
}

/// Returns the ids of the Python tests that aren't skipped.
fn by_file(tests: Vec<python::Test>) -> UnitTests {
    let mut by_file = UnitTests::new();
    for test in tests.into_iter().filter(|test| !test.marks.is_skipped) {
        by_file.entry(test.file).or_default().push(test.id);
    }
    by_file
}

/// Returns the name that people see for a test's id. `shapes.SquareTest$Area::zero` becomes `SquareTest::Area::zero`.
pub fn test_name(id: &str) -> String {
    let name = if id.contains("::") { id.rsplit('.').next().unwrap_or(id) } else { id };
    name.replace('$', "::")
}

/// Returns the rule for tests in C if a bundle without tests has C files. It is meant to follow an error message.
pub(crate) fn advice_for_c(paths: &[String]) -> &'static str {
    if !paths.iter().any(|path| matches!(path.rsplit_once('.'), Some((_, "c")))) {
        return "";
    }
    ". A C program that doesn't use Unity, Criterion or Check is a test only if it has a name such as test_list.c or \
     list_test.c, and can fail through assert, exit(1) or the result of main. The name of the folder that holds all \
     the files doesn't count"
}

/// Returns true for paths such as `tests.py`, `lab1_tests.c`, `testList.c` and `tests/q1.py`, but not `greatest.c`.
fn is_named_as_test(path: &str) -> bool {
    let is_test_word = |word: &str| word.starts_with("test") || word.starts_with("unittest") || word.contains("Test");
    let stem = path.rsplit_once('.').map_or(path, |(stem, _)| stem);
    stem.split(|c: char| !c.is_alphabetic()).any(is_test_word) || stem.ends_with("tests")
}

#[cfg(test)]
mod tests;
