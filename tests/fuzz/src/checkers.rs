//! Fuzz targets for the runner: bundles of tests, patterns that select tests, and what tests and compilers write.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;

use lectern_diagnosis::SourceFile;
use lectern_diagnosis::trace::{Trace, summary};
use lectern_grading::test_names;
use lectern_runner::contracts::{parse_junit, parse_results, parse_tap};
use lectern_runner::{Bundle, Example, Invocation, Outcome, Recipe, Report, StateDir, compiler_errors};
use tempfile::TempDir;

use crate::files::split_files;

/// The files that a bundle's format gives a meaning to. Other names in the input never reach the disk.
const BUNDLE_FILES: [&str; 23] = [
    "ATest.java",
    "CMakeLists.txt",
    "Cargo.toml",
    "Makefile",
    "a.py",
    "autograde-Makefile",
    "autograding.json",
    "classroom.yml",
    "go.mod",
    "hints.toml",
    "lab.yml",
    "lectern-tests.json",
    "package.json",
    "points.toml",
    "pyproject.toml",
    "pytest.ini",
    "run_autograder",
    "setup.sh",
    "test-files.txt",
    "test.py",
    "test_a.c",
    "test_a.py",
    "visibility.toml",
];

/// The reference for wildcards takes quadratic time.
const MAX_PATTERN_INPUT_BYTES: usize = 500;

/// Reads a bundle without running it. See [`split_files`] for the input.
pub(crate) fn bundle(bytes: &[u8]) {
    let (dir, state) = scratch();
    let source = dir.path().join("bundle");
    fs::create_dir(&source).expect("the folder is writable");

    let text = String::from_utf8_lossy(bytes);
    for (name, content) in split_files(&text).into_iter().filter(|(name, _)| BUNDLE_FILES.contains(name)) {
        fs::write(source.join(name), content).expect("the folder is writable");
    }

    if let Ok(bundle) = Bundle::read(&source, &state) {
        assert!(bundle.contract.notes().iter().all(|note| !note.is_empty()));
    }
}

/// Creates a temporary folder with a runner's state in it.
fn scratch() -> (TempDir, StateDir) {
    let dir = tempfile::Builder::new().permissions(Permissions::from_mode(0o755)).tempdir().expect("a folder");
    let state = StateDir::open(&dir.path().join("state")).expect("the folder is writable");
    (dir, state)
}

/// Finds the compiler's errors in a script's output. Each error must name one of the student's own files, and quote
/// the submission instead of the output.
pub(crate) fn compiler_output(bytes: &[u8]) {
    const OWN_FILES: [&str; 3] = ["A.java", "a.c", "a.py"];
    const OWN_CODE: &str = "submitted code";

    let (dir, state) = scratch();
    let create_folder = |name: &str, files: &[&str], content: &str| {
        let folder = dir.path().join(name);
        fs::create_dir(&folder).expect("the folder is writable");
        for file in files {
            fs::write(folder.join(file), content).expect("the folder is writable");
        }
        folder
    };
    let submission = create_folder("submission", &OWN_FILES, OWN_CODE);
    let tests = create_folder("bundle", &["run_autograder"], "#!/bin/sh\n");
    let bundle = Bundle::read(&tests, &state).expect("the bundle is valid");

    let outcome = Outcome::Failed { reason: String::new(), output: String::from_utf8_lossy(bytes).into_owned() };
    let errors = compiler_errors(&outcome, &bundle, &submission);

    let mut lines = errors.lines();
    while let Some(message) = lines.next() {
        assert!(message.split_once(':').is_some_and(|(file, _)| OWN_FILES.contains(&file)), "{errors}");
        assert!(matches!(lines.next().map(str::trim), Some("" | OWN_CODE)), "{errors}");
    }
}

/// Matches the pattern in the first line against the test's name that follows. Wildcards must agree with a reference,
/// and a test must be selected by its own name and by `*`.
pub(crate) fn test_pattern(bytes: &[u8]) {
    let text = String::from_utf8_lossy(&bytes[..bytes.len().min(MAX_PATTERN_INPUT_BYTES)]);
    let Some((pattern, name)) = text.split_once('\n') else { return };

    let is_match = reference_match(pattern, name);
    assert_eq!(test_names::matches_wildcards(pattern, name, '*'), is_match, "{pattern:?} on {name:?}");
    if name.is_empty() {
        return;
    }

    assert!(test_names::selects(pattern, name, ["test_a.py"]) || !is_match, "{pattern:?} on {name:?}");
    assert!(test_names::matches(name, name) && test_names::matches("*", name), "{name:?}");
}

/// Matches wildcards by tracking every offset in `text` that the pattern can reach.
fn reference_match(pattern: &str, text: &str) -> bool {
    let mut offsets: Vec<usize> = vec![0];
    for byte in pattern.bytes() {
        let Some(&first) = offsets.first() else { return false };
        offsets = if byte == b'*' {
            (first..=text.len()).collect()
        } else {
            offsets.into_iter().filter(|at| text.as_bytes().get(*at) == Some(&byte)).map(|at| at + 1).collect()
        };
    }
    offsets.contains(&text.len())
}

/// Parses a report in each format. Formats without points must give each test all of its points or none.
pub(crate) fn test_report(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    for test in [parse_junit(&text), parse_tap(&text)].into_iter().flatten().flatten() {
        assert!([0, test.max_score].contains(&test.score), "{test:?}");
    }
    drop(parse_results(bytes).map(Report::truncate_outputs));
}

/// Finds how to build and start a solution. The first line is an example's command, and the rest is the source code. A
/// C program must be built under the name that starts it.
pub(crate) fn recipe(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    let Some((command, code)) = text.split_once('\n') else { return };
    let examples = [Example { invocation: Invocation::Command(command.into()), ..Example::default() }];

    for name in ["A.java", "a.c", "a.py"] {
        let Ok(detected) = Recipe::detect(&[SourceFile { name: name.into(), text: code.into() }]) else { continue };
        let recipe = detected.clone().named_as_in(&examples);

        if name == "a.c" {
            let option = format!(" -o {} ", recipe.run);
            assert!(recipe.build.as_ref().is_some_and(|build| build.contains(&option)), "{recipe:?}");
        } else {
            assert_eq!(recipe, detected);
        }
    }
}

/// Folds a recording, which the student's code could have written. The app must be able to read and show the result.
pub(crate) fn trace(bytes: &[u8]) {
    const MAX_BYTES: usize = 1_000;

    let file = SourceFile { name: "a.py".into(), text: "def f(a):\n  while a:\n    a -= 1\n  print(a)".into() };
    let Ok(mut recorded) = Trace::parse_recording(bytes, &[file.name.clone(), "b.py".into()]) else { return };
    recorded.find_focus("Expected:\n1 é\nActual:\n1");
    let Ok(folded) = recorded.fold(MAX_BYTES) else { return };

    let json = folded.to_json();
    assert!(json.len() <= MAX_BYTES);

    let received = Trace::parse(&json).expect("a folded trace is valid");
    for (index, step) in received.steps.iter().enumerate() {
        assert_eq!(received.frames(index).len(), step.depth);
        step.effects();
    }
    summary(&received, &[file], "None");
}
