//! Notices a course's own grading program among its tests, and tells the instructor how to use it.

use std::cmp::Reverse;

use crate::bundle::plan::TestPlan;
use crate::bundle::project::{Project, command_line, names};
use crate::bundle::test_files::{TestFiles, extension, file_name};
use crate::text;

/// Names the part of the manual about a course's own scores.
pub const MANUAL: &str = "\"Your own scores\" in the manual";
/// The names of grading programs, without their extensions.
const NAMES: [&str; 9] =
    ["autograde", "autograder", "calculate_grade", "grade", "grader", "run_grader", "score", "scorer", "scoring"];
const INTERPRETERS: [(&str, &str); 5] =
    [("py", "python3"), ("sh", "bash"), ("js", "node"), ("rb", "ruby"), ("pl", "perl")];
/// Signs that a program reads a test tool's report, and that it starts the tests itself.
const READS_REPORT: [&str; 3] = ["json.load(", "ElementTree", "junitparser"];
const STARTS_TESTS: [&str; 7] = ["subprocess", "unittest", "pytest.main", "os.system", "importlib", "exec(", "timeout"];
const JSON_FLAG: &str = "--json";

/// Why a file seems to calculate scores. The clearest sign comes last.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Sign {
    /// It has a grader's name, and speaks of tests and points.
    Name,
    /// Its tests have weights for `gradescope-utils`.
    Weights,
    /// It writes Gradescope's format.
    Format,
    /// It starts the test runner of `gradescope-utils`.
    Runner,
    /// It has this option for Gradescope's format.
    Option(String),
}

/// A file that seems to calculate scores.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Scorer {
    path: String,
    sign: Sign,
    /// True if the tests must have run before it.
    reads_report: bool,
    is_executable: bool,
    /// True if running it does nothing, because another program must import it.
    is_library: bool,
}

impl Scorer {
    /// Returns `None` unless the file seems to calculate scores.
    pub(crate) fn find(path: &str, code: &str) -> Option<Self> {
        let is_executable = code.starts_with("#!");
        let is_program = is_executable || text::languages::is_code(path);
        if !is_program || path.contains("gradescope_utils/") {
            return None;
        }

        let has_any = |signs: &[&str]| signs.iter().any(|sign| code.contains(sign));
        let has_format = code.contains("max_score") && has_any(&["results.json", "radescope", "\"tests\"", "'tests'"]);
        let sign = if let Some(option) = gradescope_option(code) {
            Sign::Option(option.into())
        } else if code.contains("JSONTestRunner(") {
            Sign::Runner
        } else if has_format && has_json_flag(code) {
            Sign::Option(JSON_FLAG.into())
        } else if has_format {
            Sign::Format
        } else if code.contains("gradescope_utils") && has_any(&["weight(", "partial_credit("]) {
            Sign::Weights
        } else if has_graders_name(path)
            && has_any(&["test", "Test"])
            && has_any(&["score", "Score", "points", "Points"])
        {
            Sign::Name
        } else {
            return None;
        };
        let reads_report = has_any(&READS_REPORT) && !has_any(&STARTS_TESTS);
        let is_library = sign != Sign::Weights && is_library(path, code);
        Some(Self { path: path.into(), sign, reads_report, is_executable, is_library })
    }

    /// Returns the command that calculates the scores, after `tests` has run the tests if it must.
    fn command(&self, tests: &str) -> Option<String> {
        let is_plain = self.path.chars().all(|letter| letter.is_alphanumeric() || "_-./".contains(letter));
        let path = if is_plain { self.path.clone() } else { command_line::quote(&self.path) };
        if self.sign == Sign::Weights {
            let folder = self.path.rsplit_once('/').map_or(".", |(folder, _)| folder);
            return Some(format!(
                "python3 -c \"import sys, unittest; from gradescope_utils.autograder_utils.json_test_runner import \
                 JSONTestRunner; JSONTestRunner().run(unittest.TestLoader().discover(sys.argv[1]))\" {folder}"
            ));
        }

        if self.is_library {
            return None;
        }

        let mut command = match INTERPRETERS.iter().find(|(known, _)| *known == extension(&self.path)) {
            Some((_, interpreter)) => format!("{interpreter} {path}"),
            None if self.is_executable => format!("./{path}"),
            None => return None,
        };
        if let Sign::Option(option) = &self.sign {
            command = format!("{command} {option}");
        }
        Some(if self.reads_report { format!("{tests}; {command}") } else { command })
    }
}

fn has_graders_name(path: &str) -> bool {
    let stem = names::stem(path).to_lowercase().replace('-', "_");
    NAMES.contains(&stem.as_str()) || stem.starts_with("grade_")
}

/// Returns true for Python code that ends with a definition, and so never calls it.
fn is_library(path: &str, code: &str) -> bool {
    let last = code.lines().rfind(|line| line.starts_with(|first: char| first.is_alphabetic() || first == '_'));
    let is_definition = |line: &str| ["def ", "async def ", "class "].iter().any(|start| line.starts_with(start));
    path.rsplit('.').next() == Some("py") && last.is_some_and(is_definition)
}

/// Returns true if a program defines `--json` as an option without a value.
fn has_json_flag(code: &str) -> bool {
    code.lines().any(|line| line.contains("store_true") && line.split(['"', '\'']).any(|part| part == JSON_FLAG))
}

/// Returns true if a command is one Python script, which an added option would reach.
fn is_python_script(command: &str) -> bool {
    let is_script = command.split_whitespace().nth(1).is_some_and(|word| word.rsplit('.').next() == Some("py"));
    command.starts_with("python") && is_script && !command.contains([';', '&', '|', '>', '\n'])
}

/// Returns the shortest option such as `--gradescope` that a program defines. Longer ones usually adjust it.
fn gradescope_option(code: &str) -> Option<&str> {
    let starts = code.match_indices("--gradescope").map(|(start, _)| start);
    let quoted = starts.filter(|start| code[..*start].ends_with(['"', '\'']));
    let options = quoted.filter_map(|start| code[start..].split(['"', '\'', ' ', '=', '/', '\n']).next());
    options.min_by_key(|option| option.len())
}

/// Says how to use the course's own grading program, if the tests seem to have one whose scores don't count.
pub fn advice(files: &TestFiles, plan: &TestPlan, project: Option<&Project>) -> Option<String> {
    if plan.results.scores().is_some() {
        return None;
    }

    let run = plan.run.as_deref().unwrap_or_default();
    let is_started =
        |scorer: &Scorer| run.contains(file_name(&scorer.path)) || (scorer.is_library && is_python_script(run));
    let is_students = |scorer: &Scorer| files.is_students(&scorer.path) || plan.solved.contains(&scorer.path);
    // A name alone doesn't outweigh the instructor's own command.
    let scorers = files.scorers.iter().filter(|it| !is_students(it) && (it.sign != Sign::Name || run.is_empty()));
    // Unit tests get their weights from the decorators themselves.
    let is_honoured =
        project.is_none() && files.discovery.has_decorators() && files.discovery.declared_weights().is_ok();
    let scorers = scorers.filter(|it| !(is_honoured && matches!(it.sign, Sign::Weights | Sign::Runner)));
    let scorer = scorers.max_by_key(|it| (&it.sign, has_graders_name(&it.path), Reverse(it.path.len())))?;
    // Only a run can show whether the command gives scores.
    if plan.tests.is_none() && is_started(scorer) {
        return None;
    }

    let tests = match project {
        _ if is_started(scorer) => "YOUR-TEST-COMMAND",
        Some(project) => project.short_command(),
        None if files.discovery.tests().is_some_and(|(it, _)| it == crate::bundle::discovery::Framework::Pytest) => {
            "python3 -m pytest"
        }
        None => "YOUR-TEST-COMMAND",
    };
    let command = match &scorer.sign {
        Sign::Option(option) if is_started(scorer) && !run.contains(option) => Some(format!("{run} {option}")),
        _ if is_started(scorer) => None,
        _ => scorer.command(tests),
    };

    let remedy = match command {
        Some(command) => format!("To use them, add --run {}", command_line::quote(&command)),
        None => format!("To use them, have the --run command write them to $REPORTS/results.json. See {MANUAL}."),
    };
    Some(text::clean(&format!("{} seems to have scores of its own, which don't count. {remedy}", scorer.path)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::expected_tests::{ExpectedTest, ExpectedTests};

    fn advise(files: &[(&str, &str)], run: Option<&str>) -> String {
        let mut all = TestFiles::default();
        for (path, code) in files {
            all.add(path, code);
        }
        let tests = Some(ExpectedTests(vec![ExpectedTest::default()]));
        advice(&all, &TestPlan { run: run.map(Into::into), tests, ..TestPlan::default() }, None).unwrap_or_default()
    }

    #[test]
    fn advice_has_the_whole_command() {
        let options = "add('--gradescope-visibility'); add('--gradescope')";
        let reader = format!("{options}; json.load(report)");
        let library = ("grading.py", "out['tests'] = [{'max_score': 1}]");
        let test = ("test_a.py", "def test_a(): assert f()");
        let weights = ("tests/test_a.py", "from gradescope_utils import weight\n@weight(2)");

        for (files, run, ending) in [
            (&[library, ("main.py", options)][..], None, "--run 'python3 main.py --gradescope'"),
            (&[("main.py", options)], Some("python3 main.py -q"), "--run 'python3 main.py -q --gradescope'"),
            (&[test, ("grader.py", &reader)], None, "--run 'python3 -m pytest; python3 grader.py --gradescope'"),
            (&[weights, ("run_tests.py", "JSONTestRunner(out)")], None, "--run 'python3 run_tests.py'"),
            (&[weights], None, "discover(sys.argv[1]))\" tests'"),
            (&[("grade-lab", "#!/bin/sh\n# points of each test")], None, "--run './grade-lab'"),
            (&[("Grader.java", "max_score results.json")], None, "in the manual."),
        ] {
            let advice = advise(files, run);
            assert!(advice.ends_with(ending), "{advice}");
        }
    }

    #[test]
    fn library_is_never_run() {
        let code = "def grade():\n    add('--json', action='store_true')\n    out['tests'] = [{'max_score': 1}]\n";
        let program = format!("{code}grade()\n");

        for (code, run, ending) in [
            (code, Some("python3 grader.py"), "--run 'python3 grader.py --json'"),
            (code, Some("make test"), "in the manual."),
            (code, None, "in the manual."),
            (&program, None, "--run 'python3 util.py --json'"),
        ] {
            let advice = advise(&[("util.py", code)], run);
            assert!(advice.ends_with(ending), "{advice}");
        }
    }

    #[test]
    fn task_about_grades_is_no_scorer() {
        assert_eq!(advise(&[("grade.py", "def letter(score): pass"), ("README.md", "'--gradescope'")], None), "");
        assert_eq!(advise(&[("grade.py", "test points"), ("test-files.txt", "!grade.py")], None), "");
    }
}
