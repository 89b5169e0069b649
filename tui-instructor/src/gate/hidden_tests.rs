//! Finds the tests that are meant to be hidden, but are in a file that students get.

use std::collections::{BTreeMap, BTreeSet};

use lectern_frontend::bundle::discovery::test_name;
use lectern_frontend::bundle::expected_tests::ExpectedTest;
use lectern_frontend::bundle::test_files::{TestFiles, file_name};
use lectern_frontend::bundle::{Bundle, VISIBILITY_FILE};
use lectern_frontend::features::checks::visibility::{self, Visibility};
use lectern_frontend::session::{Error, Result};
use lectern_frontend::text::{self as text, languages};
use lectern_grading::test_names::{matches, matches_wildcards, selects};

use super::File;

/// The values of Gradescope's `@visibility` that hide a test.
const HIDING_VALUES: [&str; 3] = ["hidden", "after_due_date", "after_published"];
const COMMENT_STARTS: [&str; 7] = ["# ", "//", "/*", "* ", "(*", "-- ", ";"];

/// The files that list the inputs and outputs of tests.
const TEST_LISTS: [&str; 2] = ["autograding.json", "classroom.yml"];

/// A file that can have tests.
struct GivenFile {
    name: String,
    text: String,
}

impl GivenFile {
    fn code_lines(&self) -> impl Iterator<Item = &str> {
        self.text.lines().map(str::trim).filter(|line| !COMMENT_STARTS.iter().any(|start| line.starts_with(start)))
    }

    /// Returns the words and the quoted texts, which is how all frameworks name their tests.
    fn possible_names(&self) -> BTreeSet<&str> {
        let mut names = BTreeSet::new();
        for line in self.code_lines() {
            names.extend(line.split(|letter: char| !letter.is_alphanumeric() && letter != '_'));
            names.extend(line.split(['"', '\'', '`']).skip(1).step_by(2));
        }
        names
    }

    /// Rust keeps its tests beside the code.
    fn has_tests(&self) -> bool {
        is_test_code(&self.name) || TEST_LISTS.contains(&file_name(&self.name)) || self.text.contains("#[test]")
    }

    fn has_hiding_decorator(&self) -> bool {
        let hides = |line: &str| line.contains("visibility(") && HIDING_VALUES.iter().any(|value| line.contains(value));
        self.code_lines().any(|line| line.starts_with('@') && hides(line))
    }
}

/// Returns true for source code whose path says that it has tests.
pub fn is_test_code(name: &str) -> bool {
    languages::is_code(name) && lectern_base::file_kind::has_test_word(name)
}

/// Returns true for a file that is named like tests, or like the rules that hide them.
pub fn may_have_tests(name: &str) -> bool {
    is_test_code(name) || TEST_LISTS.contains(&file_name(name)) || file_name(name) == VISIBILITY_FILE
}

fn given_files(files: &[File]) -> Vec<GivenFile> {
    let code = files.iter().filter(|file| languages::is_code(&file.name) || TEST_LISTS.contains(&file.base_name()));
    code.map(|file| GivenFile {
        name: file.name.clone(),
        text: lectern_base::encoding::decode(&file.content).text.into(),
    })
    .collect()
}

/// Returns the name of each file with a test that is hidden by a decorator, or by a `visibility.toml` among the
/// `files`. The value says what hides it.
pub(super) fn find(files: &[File]) -> Result<BTreeMap<String, String>> {
    let mut rules = Vec::new();
    for file in files.iter().filter(|file| file.base_name() == VISIBILITY_FILE) {
        rules.extend(visibility::parse(&lectern_base::encoding::decode(&file.content).text)?);
    }
    Ok(find_exposed(&Rules(rules), &[], &given_files(files)))
}

/// The lines of a `visibility.toml`.
struct Rules(Vec<(String, Visibility)>);

impl Rules {
    /// Decides as a runner does: a test's own name wins, and then the longest pattern.
    fn hides(&self, test: &str, file: &str) -> bool {
        let matching = self.0.iter().filter(|(pattern, _)| selects(pattern, test, [file_name(file)]));
        let decisive = matching.max_by_key(|(it, _)| (!it.contains('*') && matches(it, test), it.len()));
        decisive.is_some_and(|(_, visibility)| *visibility != Visibility::Visible)
    }

    /// Returns a pattern that seems to hide a test in this file. Without a run, the tests' names are only a guess.
    fn guess(&self, file: &GivenFile) -> Option<&str> {
        let names = file.possible_names();
        let has_exceptions = self.0.iter().any(|(_, visibility)| *visibility == Visibility::Visible);
        let is_in_file = |pattern: &str| {
            let Some(part) = pattern.rsplit([':', '/']).find(|part| part.contains(char::is_alphanumeric)) else {
                return !has_exceptions;
            };
            let is_hidden =
                |name: &&str| matches_wildcards(part, name, '*') && (part != pattern || self.hides(name, ""));
            selects(pattern, "", [file_name(&file.name)]) || names.iter().any(is_hidden)
        };

        let hiding = self.0.iter().filter(|(_, visibility)| *visibility != Visibility::Visible);
        hiding.map(|(pattern, _)| pattern.as_str()).find(|pattern| is_in_file(pattern))
    }
}

/// Fails if one of the `given` files has a test that `bundle` hides.
pub fn require_withheld(bundle: &Bundle, given: &[File]) -> Result<()> {
    let rules = Rules(visibility::parse(&bundle.visibility)?);
    let recorded = bundle.plan().tests.as_ref().map_or(&[][..], |tests| &tests.0);

    let Some((file, reason)) = find_exposed(&rules, recorded, &given_files(given)).pop_first() else { return Ok(()) };
    Err(Error::local_file(text::clean(&format!(
        "students would get {file}, but {reason}. Add that file to `withhold`, or move its hidden tests into a file that \
         is withheld"
    ))))
}

/// Returns the files with a hidden test, and what hides it. `recorded` has the tests of the solution's run.
fn find_exposed(rules: &Rules, recorded: &[ExpectedTest], given: &[GivenFile]) -> BTreeMap<String, String> {
    let mut files = TestFiles::default();
    for file in given {
        files.add(&file.name, &file.text);
    }
    let unit_tests = files.discovery.tests().map_or_default(|(_, tests)| tests);

    let mut exposed = BTreeMap::new();
    for file in given {
        let ids = unit_tests.get(&file.name).map(Vec::as_slice);
        exposed.extend(what_hides(file, ids, rules, recorded).map(|reason| (file.name.clone(), reason)));
    }
    exposed
}

/// Says what hides one of a file's tests, if anything does. `ids` are those of its unit tests.
fn what_hides(file: &GivenFile, ids: Option<&[String]>, rules: &Rules, recorded: &[ExpectedTest]) -> Option<String> {
    if file.has_hiding_decorator() {
        return Some("a `@visibility` in it hides a test".into());
    }
    if ids.is_none() && !file.has_tests() {
        return None;
    }

    let names = file.possible_names();
    let is_here = |test: &&ExpectedTest| names.contains(test.name.rsplit([':', '/']).next().unwrap_or_default());
    let here: Vec<&ExpectedTest> = recorded.iter().filter(is_here).collect();
    if let Some(test) = here.iter().find(|test| HIDING_VALUES.contains(&test.visibility.as_str())) {
        return Some(format!("your own scores hide its `{}`", test.name));
    }

    let hidden = if let Some(ids) = ids {
        ids.iter().map(|id| test_name(id)).find(|test| rules.hides(test, &file.name))
    } else {
        let known = here.iter().map(|test| test.name.as_str()).find(|test| rules.hides(test, ""));
        known.or_else(|| rules.guess(file)).map(str::to_owned)
    };
    Some(format!("{VISIBILITY_FILE} hides its `{}`", hidden?))
}

#[cfg(test)]
mod tests {
    use super::*;

    const PYTHON: (&str, &str) = ("test_a.py", "def test_small(): assert 1\ndef test_big(): assert 2\n");
    const RUST: (&str, &str) = ("src/lib.rs", "// The secret tests come later.\n#[test]\nfn big_input() {}\n");
    const JEST: (&str, &str) = ("a.test.js", "it('adds big numbers', () => {})\n");

    fn is_exposed(rules: &str, recorded: &[ExpectedTest], (name, text): (&str, &str)) -> bool {
        let given = [GivenFile { name: name.into(), text: text.into() }];
        !find_exposed(&Rules(visibility::parse(rules).unwrap()), recorded, &given).is_empty()
    }

    fn recorded(visibility: &str) -> ExpectedTest {
        ExpectedTest { name: "tests::big_input".into(), visibility: visibility.into(), ..ExpectedTest::default() }
    }

    #[test]
    fn finds_hidden_tests_in_starter_files() {
        for (rules, file, expected) in [
            ("test_big = 'hidden'", PYTHON, true),
            ("'test_a.py' = 'after_due_date'", PYTHON, true),
            ("'*' = 'hidden'\n'test_a.py' = 'visible'", PYTHON, false),
            ("test_other = 'hidden'", PYTHON, false),
            ("'tests::big*' = 'hidden'", RUST, true),
            ("'secret*' = 'hidden'", RUST, false),
            ("'*' = 'hidden'", JEST, true),
            ("'big one' = 'hidden'", ("autograding.json", r#"{"tests": [{"name": "big one"}]}"#), true),
            ("'sum::adds big *' = 'hidden'", JEST, true),
            ("", ("test_a.py", "@visibility('hidden')\ndef test_a(): pass"), true),
            ("", ("test_a.py", "@visibility('visible')\ndef test_a(): pass"), false),
        ] {
            assert_eq!(is_exposed(rules, &[], file), expected, "{rules}");
        }
    }

    #[test]
    fn recorded_names_settle_a_wildcard() {
        let rules = "'*' = 'hidden'\n'small*' = 'visible'";
        assert!(!is_exposed(rules, &[], RUST));
        assert!(is_exposed(rules, &[recorded("")], RUST));
    }

    #[test]
    fn own_scores_can_hide_a_test() {
        assert!(!is_exposed("", &[recorded("")], RUST));
        assert!(is_exposed("", &[recorded("after_due_date")], RUST));
    }
}
