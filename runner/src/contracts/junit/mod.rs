//! Runs JUnit tests, from a Maven project or a plain folder.
//!
//! Maven only fetches the [`libraries`]. `Compile.java` builds a submission, and `RunTests.java` runs its tests. Unlike
//! `mvn test`, that ignores a submitted `pom.xml`, and lets a test that loops or exits lose only its own point.

pub mod libraries;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use lectern_frontend::bundle::test_files::Layout;
use lectern_frontend::session::Result;
use serde::Deserialize;

use super::unit_tests::{Case, DIRECTORY, Results};
use crate::contracts::java;
use crate::contracts::workspace::{Step, Workspace, describe_failure};
use crate::outcome::results::{MAX_TEST_OUTPUT, Outcome};
use crate::sandbox::capture::truncate_middle;
use crate::sandbox::process::{ProgramResult, shell};

const MAX_REPORT_BYTES: u64 = 16 << 20;

/// The compiler's errors.
#[derive(Deserialize)]
struct Errors {
    /// Those in the student's files.
    work: String,
    /// Those in each test file.
    tests: BTreeMap<String, String>,
}

/// A line of the driver's report.
#[derive(Deserialize)]
#[serde(untagged)]
enum Event {
    Running { running: Vec<String> },
    Finished { test: String, passed: bool, output: String },
    Stopped { stopped: String },
}

/// Compiles and tests each module.
pub fn check(workspace: &Workspace) -> Result<Outcome> {
    let suite = &workspace.bundle.unit_tests;
    let modules: BTreeSet<&str> = suite.keys().map(|file| module_of(file)).collect();
    let mut results = Results::default();

    for module in modules {
        let ended = compile(workspace, module)?;
        let output = ended.output.text();
        let Ok(errors) = serde_json::from_str::<Errors>(output.lines().last().unwrap_or_default()) else {
            let cause = explain_crash(&output).map(str::to_owned).or_else(|| describe_failure(&ended));
            let reason = format!("The Java compiler failed. {}", cause.unwrap_or_default());
            return Ok(Outcome::Failed { reason, output });
        };
        if !errors.work.is_empty() {
            return Ok(Results::not_compiled(&errors.work).score(workspace));
        }

        let mut file_of = BTreeMap::new();
        for (file, tests) in suite.iter().filter(|(file, _)| module_of(file) == module) {
            if let Some(own) = errors.tests.get(file) {
                // The cause may be in a helper or a base class, which has no tests of its own to show it.
                let helpers = errors.tests.iter().filter(|(path, _)| !suite.contains_key(*path));
                let messages: Vec<&str> = helpers.map(|(_, text)| text.as_str()).chain([own.as_str()]).collect();
                results.fail_to_build(file, tests, &messages.join("\n"));
            } else {
                file_of.extend(tests.iter().map(|test| (test.as_str(), file.as_str())));
            }
        }
        run_tests(workspace, module, file_of, &mut results)?;
    }
    Ok(results.score(workspace))
}

/// Says what to do about a known crash of the compiler. Lombok uses javac's internals, which change with each JDK.
fn explain_crash(output: &str) -> Option<&'static str> {
    output.contains("at lombok.").then_some(
        "This version of Lombok may not support the runner's JDK. Use a newer Lombok in pom.xml, or name an --image \
         with the project's JDK.",
    )
}

/// Returns the folder of a test file's module, with its slash. It is empty for the top folder.
fn module_of(file: &str) -> &str {
    file.find("/src/test/").map_or("", |at| &file[..=at])
}

fn compile(workspace: &Workspace, module: &str) -> Result<ProgramResult> {
    let files = &workspace.bundle.files;
    let mut test_files = files.replacing(Layout::UnitTests);
    test_files.extend(files.paths().filter(|path| path.contains("src/test/")));
    test_files.retain(|path| module_of(path) == module);

    run_java(workspace, "", &["-XX:TieredStopAtLevel=1", "lectern.Compile", module], &test_files)
}

/// Runs the `pending` tests, each with its file. After a test that ends the process, a new one runs the rest.
fn run_tests(
    workspace: &Workspace,
    module: &str,
    mut pending: BTreeMap<&str, &str>,
    results: &mut Results,
) -> Result<()> {
    while !pending.is_empty() {
        let tests: Vec<&str> = pending.keys().copied().collect();
        let path = format!("results/junit-{}.jsonl", results.count());
        let ended = run_java(workspace, module, &["-ea", "lectern.RunTests", &format!("/autograder/{path}")], &tests)?;
        results.log.push_str(&truncate_middle(&ended.output.text(), MAX_TEST_OUTPUT));

        let report = workspace.files()?.read(path, MAX_REPORT_BYTES).ok().flatten().unwrap_or_default();
        let mut reason = describe_failure(&ended).unwrap_or_else(|| "JUnit did not run this test.".into());
        for (test, cases) in read_report(&String::from_utf8_lossy(&report), &mut reason) {
            if let Some(file) = pending.remove(test.as_str()) {
                results.add(file, &test, cases);
            }
        }

        if pending.len() == tests.len() {
            for (test, file) in std::mem::take(&mut pending) {
                results.add(file, test, vec![Case::failed(&reason)]);
            }
        }
    }
    Ok(())
}

/// Returns the cases of each test. Updates `reason` if the report says why the run ended.
///
/// A test that was still running fails as a whole, because the number of its cases is unknown.
fn read_report(report: &str, reason: &mut String) -> BTreeMap<String, Vec<Case>> {
    let mut cases: BTreeMap<String, Vec<Case>> = BTreeMap::new();
    let mut interrupted = Vec::new();

    for event in report.lines().filter_map(|line| serde_json::from_str(line).ok()) {
        match event {
            Event::Running { running } => interrupted = running,
            Event::Finished { test, passed, output } => cases.entry(test).or_default().push(Case { passed, output }),
            Event::Stopped { stopped } => *reason = stopped,
        }
    }

    for test in interrupted {
        cases.insert(test, vec![Case::failed(reason)]);
    }
    cases
}

fn run_java(workspace: &Workspace, folder: &str, arguments: &[&str], input: &[&str]) -> Result<ProgramResult> {
    let mut command = shell(include_str!("java.sh"));
    command.push(folder.into());
    command.extend(java::heap_options(workspace.limits()).map(Into::into));
    command.extend(arguments.iter().map(Into::into));

    let limits = Some(workspace.limits().with_timeout(Duration::MAX));
    let input = input.join("\n").into_bytes();
    workspace.run(Step { command, directory: DIRECTORY, input, merge_stderr: true, limits })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn interrupted_test_loses_its_passed_cases() {
        let report = r#"{"test": "A::a", "passed": true, "output": ""}
            {"test": "A::b", "passed": true, "output": ""}
            {"running": ["A::b"]}
            {"stopped": "Stopped."}"#;
        let cases = read_report(report, &mut String::new());

        assert!(cases["A::a"][0].passed);
        assert_eq!(cases["A::b"], [Case::failed("Stopped.")]);
    }

    #[test]
    fn explains_crash_in_lombok() {
        assert!(explain_crash("\tat lombok.javac.Javac.<clinit>(Javac.java:186)").unwrap().contains("newer Lombok"));
        assert_eq!(explain_crash("java.lang.OutOfMemoryError"), None);
    }

    #[test]
    fn finds_module_of_test_file() {
        assert_eq!(["src/test/java/A.java", "cars/src/test/java/A.java", "A.java"].map(module_of), ["", "cars/", ""]);
    }
}
