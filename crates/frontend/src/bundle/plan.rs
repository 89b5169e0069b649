//! Reads and writes [`PLAN_FILE`], which says how a bundle's tests are run and which of them count.

use std::collections::BTreeSet;
use std::fs::File;
use std::path::Path;

use serde_json::{Value, json};
use zip::ZipArchive;

use crate::bundle::archive::list_files;
use crate::bundle::expected_tests::{ExpectedTest, ExpectedTests};
use crate::bundle::results::Results;
use crate::session::{Error, Result};

/// The file with the plan, at the top of a bundle.
pub const PLAN_FILE: &str = "lectern-tests.json";

/// The value of `rules` in a plan that was recorded under today's rules.
const RULES: &str = "0.8";
const EARLIER_RULES: [&str; 2] = ["0.6", "0.7"];

/// Returns true for an empty entry that stored zip files may have. It is no path, and no part of the tests.
pub fn is_runner_guard(name: &str) -> bool {
    name.contains("./These tests need lectern-runner ")
}

/// Returns true if a path is a zip file that has its plan, as uploaded tests do.
pub fn is_in_zip(path: &Path) -> bool {
    let archive = File::open(path).ok().filter(|_| path.is_file()).and_then(|file| ZipArchive::new(file).ok());
    let files = archive.and_then(|mut archive| list_files(&mut archive).ok()).unwrap_or_default();
    files.iter().any(|(_, name)| name == PLAN_FILE)
}

/// What the instructor has chosen, and what their solution has shown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[allow(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub struct TestPlan {
    /// True if `tests` was recorded under other rules, so a runner must first confirm it.
    pub is_unconfirmed: bool,
    /// The command that builds a project.
    pub build: Option<String>,
    /// The command that runs a project's tests.
    pub run: Option<String>,
    /// True if doctests count even beside other tests in Python.
    pub doctests: bool,
    /// True if `requirements.txt` is installed even if no import fails without it.
    pub requirements: bool,
    /// True if the test command only works in a terminal.
    pub terminal: bool,
    /// The files of a project that are equal in the solution and the starter code.
    pub helpers: BTreeSet<String>,
    /// The files of a project that were left out of the bundle, because they are the solution.
    pub solved: Vec<String>,
    /// The tests of the solution's run.
    pub tests: Option<ExpectedTests>,
    /// Where those tests' results come from.
    pub results: Results,
}

impl TestPlan {
    /// Reads [`PLAN_FILE`]. An unknown field is an error, because a later release may grade by it.
    pub fn parse(text: &str) -> Result<Self> {
        let invalid = |why: String| Error::local_file(format!("{PLAN_FILE} {}", crate::text::clean(&why)));
        let file: Value = serde_json::from_str(text).map_err(|error| invalid(format!("is not JSON: {error}")))?;
        let fields =
            file.as_object().ok_or_else(|| invalid("must be an object, such as {\"run\": \"make\"}".into()))?;

        let mut plan = Self::default();
        for (field, value) in fields {
            let wrong = |kind: &str| invalid(format!("needs {kind} for `{field}`"));
            let command = || value.as_str().map(command).ok_or_else(|| wrong("a command in quotes"));
            let switch = || value.as_bool().ok_or_else(|| wrong("true or false"));
            let paths = || paths(value).ok_or_else(|| wrong("a list of paths inside the project"));

            match field.as_str() {
                "rules" if value == RULES || EARLIER_RULES.iter().any(|rules| value == rules) => {}
                "rules" => return Err(wrong("\"0.8\" or a newer version of Lectern")),
                "build" => plan.build = command()?,
                "run" => plan.run = command()?,
                "doctests" => plan.doctests = switch()?,
                "requirements" => plan.requirements = switch()?,
                "terminal" => plan.terminal = switch()?,
                "helpers" => plan.helpers = paths()?.into_iter().collect(),
                "solved" => plan.solved = paths()?,
                "tests" => plan.tests = Some(ExpectedTests::from_json(value).map_err(|it| invalid(it.to_string()))?),
                "results" => {
                    plan.results =
                        Results::from_json(value).ok_or_else(|| wrong("what `verify --record-tests` writes"))?;
                }
                _ => {
                    return Err(invalid(format!(
                        "has the field `{field}`, which this version of Lectern doesn't know"
                    )));
                }
            }
        }
        plan.is_unconfirmed = plan.tests.is_some() && file["rules"] != RULES;
        if !plan.has_matching_results() {
            return Err(invalid("has `tests` that don't fit its `rules` and `results`. Record them again".into()));
        }
        Ok(plan)
    }

    /// Returns true if each test has what its kind of results needs, and nothing that the rules would ignore.
    fn has_matching_results(&self) -> bool {
        let tests = self.tests.as_ref().map_or(&[][..], |tests| &tests.0);
        let has_scores = self.results.scores().is_some();
        let has_lines = matches!(self.results, Results::Lines { .. });
        let fits = |test: &ExpectedTest| {
            let has_line = !test.prints.is_empty() && test.passes.contains(&test.prints);
            test.max_score.is_some() == has_scores
                && has_line == has_lines
                && (has_scores || test.visibility.is_empty())
        };
        let is_recorded = !self.is_unconfirmed && !tests.is_empty();
        (is_recorded || self.results == Results::Tool) && tests.iter().all(fits)
    }

    /// Returns the score for passing every test, if the solution's run has listed them.
    pub fn total(&self) -> Option<i64> {
        let of_tests = self.tests.as_ref()?.total();
        Some(self.results.scores().map_or(of_tests, |scores| scores.total))
    }

    /// Returns the text of [`PLAN_FILE`], with one file or test on each line.
    pub fn to_text(&self) -> String {
        let mut fields = Vec::new();
        if !self.is_unconfirmed {
            fields.push(format!("\"rules\": \"{RULES}\""));
        }
        for (name, command) in [("build", &self.build), ("run", &self.run)] {
            fields.extend(command.iter().map(|command| format!("\"{name}\": {}", json!(command))));
        }
        for (name, is_set) in
            [("doctests", self.doctests), ("requirements", self.requirements), ("terminal", self.terminal)]
        {
            if is_set {
                fields.push(format!("\"{name}\": true"));
            }
        }
        fields.extend(self.results.to_json().map(|results| format!("\"results\": {results}")));

        let lists = [
            ("helpers", self.helpers.iter().map(|path| json!(path)).collect()),
            ("solved", self.solved.iter().map(|path| json!(path)).collect()),
            ("tests", self.tests.as_ref().map_or_default(ExpectedTests::to_json)),
        ];
        for (name, values) in lists.into_iter().filter(|(_, values)| !values.is_empty()) {
            let lines: Vec<String> = values.iter().map(|value| format!("  {value}")).collect();
            fields.push(format!("\"{name}\": [\n{}\n]", lines.join(",\n")));
        }
        format!("{{{}}}\n", fields.join(",\n"))
    }
}

/// Returns a command without the white space around it, or `None` if it is empty.
pub(crate) fn command(text: &str) -> Option<String> {
    Some(text.trim().to_owned()).filter(|command| !command.is_empty())
}

fn paths(value: &Value) -> Option<Vec<String>> {
    let is_inside = |path: &&str| !path.split('/').any(|part| matches!(part, "" | "." | "..")) && !path.contains('\0');
    value.as_array()?.iter().map(|path| path.as_str().filter(is_inside).map(str::to_owned)).collect()
}

#[cfg(test)]
mod tests {
    use lectern_grading::points::POINT;

    use super::*;
    use crate::bundle::results::Scores;

    #[test]
    fn plan_survives_its_file() {
        let quoted = ExpectedTest { name: "adds \"two\"".into(), ..ExpectedTest::default() };
        let tests = ExpectedTests(vec![
            quoted,
            ExpectedTest {
                suite: "A".into(),
                name: "b".into(),
                is_todo: true,
                prints: "PASS".into(),
                ..ExpectedTest::default()
            },
        ]);
        assert_eq!(tests.total(), POINT);

        let plan = TestPlan {
            run: Some("echo \"a\"\nmake".into()),
            is_unconfirmed: true,
            terminal: true,
            doctests: true,
            helpers: ["a.h".to_owned()].into(),
            solved: vec!["src/a.c".into()],
            tests: Some(tests),
            ..TestPlan::default()
        };
        for plan in [plan, TestPlan::default()] {
            assert_eq!(TestPlan::parse(&plan.to_text()).unwrap(), plan);
        }
    }

    #[test]
    fn recorded_results_survive_their_file() {
        let named = ExpectedTest { name: "a".into(), ..ExpectedTest::default() };
        let weighted = ExpectedTest { max_score: Some(POINT / 2), visibility: "hidden".into(), ..named.clone() };
        let printed =
            ExpectedTest { prints: "OK".into(), passes: "a OK".into(), fails: "a NOK".into(), ..named.clone() };
        let scores = Scores { place: "results.json".into(), total: 100 * POINT, ..Scores::default() };
        let scores = Scores { fields: ["score".to_owned()].into(), ..scores };

        for (results, test, total) in [
            (Results::Scores(scores), weighted, 100),
            (Results::Lines { ignored: vec!["All OK".into()] }, printed, 1),
            (Results::ExitCode { is_proven: false }, named, 1),
        ] {
            let tests = Some(ExpectedTests(vec![test]));
            let plan = TestPlan { tests, results, ..TestPlan::default() };
            assert_eq!(TestPlan::parse(&plan.to_text()).unwrap(), plan);
            assert_eq!(plan.total(), Some(total * POINT));
            assert!(TestPlan::parse(&plan.to_text().replace("0.8", "0.7")).is_err());
        }
    }

    #[test]
    fn unusable_plan_is_refused() {
        for (text, reason) in [
            ("{", "is not JSON"),
            (r#"{"rules": "0.9"}"#, "a newer version of Lectern for `rules`"),
            ("[]", "must be an object"),
            (r#"{"tests": []}"#, "lists no tests"),
            (r#"{"tests": [{"name": "a"}], "weights": 1}"#, "the field `weights`"),
            (r#"{"tests": [{"name": "a", "points": 2}]}"#, "a test has a `name`"),
            (r#"{"tests": [{"name": "a", "max_score": 2}]}"#, "Record them again"),
            (r#"{"results": {"kind": "magic"}}"#, "for `results`"),
            (r#"{"tests": ["a"]}"#, "a test has a `name`"),
            (r#"{"run": ["make"]}"#, "a command in quotes for `run`"),
            (r#"{"solved": ["../a"]}"#, "paths inside the project"),
        ] {
            let error = TestPlan::parse(text).unwrap_err().to_string();
            assert!(error.contains(reason), "{error}");
        }
    }
}
