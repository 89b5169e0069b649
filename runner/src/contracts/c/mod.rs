//! Runs unit tests in C. Each test file becomes a program, and each test gets a process of its own.
//!
//! - Unity: <https://github.com/ThrowTheSwitch/Unity>
//! - Criterion: <https://criterion.readthedocs.io/en/master/env.html>

use std::ffi::OsString;
use std::time::Duration;

use lectern_frontend::bundle::discovery::CLibrary;
use lectern_frontend::bundle::test_files::{C_LIBRARIES, file_name};
use lectern_frontend::session::{Error, Result};

use super::unit_tests::{Case, DIRECTORY, Results};
use crate::contracts::workspace::{Step, Workspace, describe_failure};
use crate::outcome::formats::without_escapes;
use crate::outcome::results::Outcome;
use crate::sandbox::limits::Limits;
use crate::sandbox::process::ProgramResult;
use crate::sandbox::safe_folder::Folder;

/// The CPU time of one test, unless the instructor set a limit.
const TEST_TIME: Duration = Duration::from_secs(10);
/// A test that waits gets more time, so that a busy machine fails no correct work.
const WALL_FACTOR: u32 = 3;
const MAX_SOURCE_BYTES: u64 = 1 << 20;

/// Compiles the submission, then builds and runs each test file.
pub fn check(workspace: &Workspace) -> Result<Outcome> {
    let bundle = workspace.bundle;
    for file in bundle.unit_tests.keys() {
        if let Some(reason) = missing_library(workspace, bundle.files.discovery.c_library(file))? {
            return Ok(Outcome::Failed { reason, output: String::new() });
        }
    }

    let own: Vec<&str> = bundle.files.paths().filter(|path| bundle.files.discovery.is_c_program(path)).collect();
    let starter = list_starter(workspace)?;
    let compiled = run(workspace, include_str!("compile.sh"), &own, &starter, None)?;
    if let Some(reached) = compiled.limit_reached {
        return Ok(Outcome::Failed { reason: format!("The C compiler failed. {reached}"), output: String::new() });
    }
    if compiled.code != 0 {
        return Ok(Results::not_compiled(&compiled.output.text()).score(workspace));
    }

    let mut results = Results::default();
    // In a redacted bundle, a file may have no tests left.
    for (file, tests) in bundle.unit_tests.iter().filter(|(_, tests)| !tests.is_empty()) {
        let library = bundle.files.discovery.c_library(file);
        let arguments = [&[file.as_str()][..], link_options(library)].concat();
        let linked = run(workspace, include_str!("link.sh"), &arguments, include_str!("select.c"), None)?;
        if linked.code != 0 {
            let output = linked.output.text().replace(&format!("{DIRECTORY}/"), "");
            if let Some(header) = missing_test_header(file, &output) {
                let reason = format!(
                    "{file} includes {header}, which the tests' folder lacks. Use a folder that holds both files."
                );
                // Students see the compiler's errors in an outcome's output, but these may quote a hidden test.
                return Ok(Outcome::Failed { reason: format!("{reason}\n{output}"), output: String::new() });
            }

            // The test may need a starter file that was left out.
            results.fail_to_build(file, tests, &format!("{output}{}", compiled.output.text()));
            continue;
        }

        for test in tests {
            results.add(file, test, vec![run_test(workspace, library, test)?]);
        }
    }
    Ok(results.score(workspace))
}

/// Returns a line for each C file of the starter code, which says whether the student changed more than its line ends.
fn list_starter(workspace: &Workspace) -> Result<String> {
    let bundle = workspace.bundle;
    let given = Folder::open(bundle.folder()).map_err(|error| Error::io(bundle.folder(), error))?;
    let submitted = workspace.mounted_submission()?;
    let read = |folder: &Folder, path: &str| {
        let mut bytes = folder.read(path, MAX_SOURCE_BYTES).ok()??;
        bytes.retain(|byte| *byte != b'\r');
        Some(bytes)
    };

    let mut lines = Vec::new();
    for path in bundle.files.paths().filter(|path| matches!(path.rsplit_once('.'), Some((_, "c")))) {
        let is_unchanged = read(&given, path).is_some_and(|text| read(&submitted, path) == Some(text));
        let state = if is_unchanged { "unchanged" } else { "edited" };
        lines.push(format!("{state} {path}"));
    }
    Ok(lines.join("\n"))
}

fn link_options(library: CLibrary) -> &'static [&'static str] {
    match library {
        CLibrary::Unity => &["-DLECTERN_UNITY", "-Wl,--wrap=UnityDefaultTestRun"],
        CLibrary::Criterion => &["-lcriterion"],
        CLibrary::Check => &["-lcheck", "-lsubunit"],
        CLibrary::Plain => &[],
    }
}

/// Says what to install if the tests' library is missing. Otherwise every student would get 0.
fn missing_library(workspace: &Workspace, library: CLibrary) -> Result<Option<String>> {
    let (header, package) = match library {
        CLibrary::Criterion => ("criterion/criterion.h", "libcriterion-dev"),
        CLibrary::Check => ("check.h", "check"),
        CLibrary::Unity if !workspace.bundle.files.paths().any(|path| path.ends_with("unity.c")) => {
            return Ok(Some("The tests use Unity. Put unity.c and its headers into their folder.".into()));
        }
        CLibrary::Unity | CLibrary::Plain => return Ok(None),
    };

    let found = run(workspace, "gcc -E -o /dev/null -", &[], &format!("#include <{header}>"), None)?;
    Ok((found.code != 0)
        .then(|| format!("The runner has no `{header}`. Add a setup.sh with: apt-get install -y {package}")))
}

/// Returns the header that the compiler missed in a test file, if students aren't meant to supply it. Such a header is
/// a test library, or outside the project.
fn missing_test_header<'a>(file: &str, errors: &'a str) -> Option<&'a str> {
    let (_, message) = errors.lines().find_map(|line| line.strip_prefix(file)?.split_once(": fatal error: "))?;
    let header = message.strip_suffix(": No such file or directory")?;

    let is_outside = header.matches("../").count() > file.matches('/').count();
    (is_outside || C_LIBRARIES.contains(&file_name(header))).then_some(header)
}

fn run_test(workspace: &Workspace, library: CLibrary, test: &str) -> Result<Case> {
    let mut limits = *workspace.limits();
    if limits.cpu == Limits::default().cpu {
        limits.cpu = TEST_TIME;
        limits.wall = limits.wall.min(TEST_TIME * WALL_FACTOR);
    }

    let script = match library {
        CLibrary::Criterion => r#"exec /tmp/build/test --jobs 1 --filter "${1/::/\/}""#,
        _ => r#"LECTERN_TEST="$1" exec /tmp/build/test"#,
    };
    let ended = run(workspace, script, &[test], "", Some(limits))?;
    let output = without_escapes(&ended.output.text());

    // A `main` may return 0 whatever happened.
    let is_confirmed = match library {
        CLibrary::Unity => output.contains(&format!(":{test}:PASS")),
        CLibrary::Criterion => output.contains("Passing: 1 "),
        CLibrary::Check => true,
        CLibrary::Plain => !output.lines().any(reports_failure),
    };
    let failure = describe_failure(&ended);
    if failure.is_none() && is_confirmed {
        return Ok(Case { passed: true, output: String::new() });
    }

    // If the library got as far as its summary, it has explained the failure.
    let summary = ["\n-----------------------\n1 Tests", "[====] Synthesis"].iter().find_map(|it| output.rfind(it));
    Ok(match summary {
        Some(at) if ended.limit_reached.is_none() => Case::failed(&output[..at]),
        _ => Case::failed(&format!("{output}{}", failure.as_deref().unwrap_or("The test did not finish."))),
    })
}

/// Returns true for a line such as `[FAIL] push` or `push: FAILED`, but not for a count such as `FAILED: 0`.
pub(super) fn reports_failure(line: &str) -> bool {
    let words: Vec<&str> = line.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|it| !it.is_empty()).collect();
    let Some(at) = words.iter().position(|word| matches!(*word, "FAIL" | "FAILED")) else { return false };

    let is_summary = words.iter().any(|word| matches!(*word, "PASS" | "PASSED")) && words.contains(&"0");
    !is_summary && words[at + 1..] != ["0"] && words[..at] != ["0"]
}

fn run(
    workspace: &Workspace,
    script: &str,
    arguments: &[&str],
    input: &str,
    limits: Option<Limits>,
) -> Result<ProgramResult> {
    let command = ["/usr/bin/env", "bash", "-c", script, "bash"].iter().chain(arguments).map(OsString::from).collect();
    workspace.run(Step { command, directory: DIRECTORY, input: input.into(), merge_stderr: true, limits })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_some_headers_are_the_students_to_supply() {
        for (includer, header, is_instructors) in [
            ("tests/a.c", "../../utils/utils.h", true),
            ("tests/a.c", "minunit.h", true),
            ("tests/a.c", "../src/list.h", false),
            ("list.h", "../../mine.h", false),
        ] {
            let errors = format!("{includer}:2:10: fatal error: {header}: No such file or directory");
            assert_eq!(missing_test_header("tests/a.c", &errors).is_some(), is_instructors, "{header}");
        }
    }

    #[test]
    fn count_of_zero_is_no_failure() {
        assert!(["[FAIL] push", "FAIL: expected 3, got 0", "test 0 FAILED"].into_iter().all(reports_failure));
        assert!(!["FAILED: 0", "3 PASSED, 0 FAILED", "0 FAILED", "ok"].into_iter().any(reports_failure));
    }
}
