//! Checks a run's results against the rest of its output, which the tests share with the submission.

use std::collections::BTreeSet;

use lectern_frontend::bundle::expected_tests::ExpectedTests;
use lectern_frontend::bundle::results::Results;
use lectern_frontend::bundle::test_files::file_name;
use lectern_frontend::text::languages::is_code;

use super::command::{Commands, Ended};
use super::reruns;
use crate::contracts::c::reports_failure;
use crate::contracts::reports::{Damage, Format, Reading, recorded};
use crate::contracts::{file_paths, text_of};
use crate::outcome::results::{Status, Test};

/// Marks the `reading` as damaged if its score would be a guess.
pub(super) fn weigh(commands: Commands, ended: &Ended, reading: &mut Reading, expected: &ExpectedTests) {
    match reading.format {
        Format::Verdicts => weigh_other_verdicts(ended, reading, expected),
        Format::ExitCode => weigh_exit_code(commands, ended, reading, expected),
        _ if fails_unlisted_test(commands, reading, expected) => reading.damage = Some(Damage::Unlisted),
        _ => {}
    }
}

/// Returns true if one of the instructor's tests has failed, although the solution's run didn't report it. Catch2 leaves
/// out a test that passes without an assertion.
fn fails_unlisted_test(commands: Commands, reading: &Reading, expected: &ExpectedTests) -> bool {
    let listed: BTreeSet<&str> = expected.0.iter().map(|test| test.name.as_str()).collect();
    let unlisted = reading.tests.iter().filter(|test| test.status == Status::Failed && !listed.contains(&*test.name));
    let titles: Vec<String> = unlisted.map(|test| format!("(\"{}\"", file_name(&test.name))).collect();
    if titles.is_empty() {
        return false;
    }

    let sources = commands.project.restored.iter().filter(|path| is_code(path));
    let mut codes = sources.map(|path| text_of(commands.workspace.bundle.folder(), path));
    codes.any(|code| titles.iter().any(|title| code.contains(title)))
}

/// Leaves only the `expected` tests if they have all passed, so that a failure of the command counts.
///
/// Hand-written tests may print some checks only if they fail. If the command succeeds all the same, such a line can't
/// be told from the submission's own output.
fn weigh_other_verdicts(ended: &Ended, reading: &mut Reading, expected: &ExpectedTests) {
    let names: BTreeSet<&str> = expected.0.iter().map(|test| test.name.as_str()).collect();
    let (own, others): (Vec<Test>, Vec<Test>) =
        reading.tests.iter().cloned().partition(|test| names.contains(test.name.as_str()));
    if !reruns::missing(&own, expected).is_empty() || own.iter().any(|test| test.status != Status::Passed) {
        return;
    }

    if ended.failure.is_none() && others.iter().any(|test| reports_failure(&test.output)) {
        reading.damage = Some(Damage::Garbled);
    }
    reading.tests = own;
}

/// Withholds the result of a command that is one test, if its output casts doubt on an exit code of 0.
fn weigh_exit_code(commands: Commands, ended: &Ended, reading: &mut Reading, expected: &ExpectedTests) {
    let ([result], [test], None) = (&reading.tests[..], &expected.0[..], &ended.failure) else { return };

    let is_unproven = commands.workspace.bundle.plan.results == Results::ExitCode { is_proven: false };
    let doubt = if result.status == Status::Passed && is_unproven {
        (!recorded::has_line(&ended.output, &test.prints)).then_some(Damage::Unconfirmed)
    } else if result.status == Status::Passed {
        (!ended.output.contains(&test.prints)).then_some(Damage::Unfinished)
    } else {
        may_print_failure(commands).then_some(Damage::Garbled)
    };
    if doubt.is_some() {
        reading.damage = doubt;
        reading.tests.clear();
    }
}

/// Returns true if the student's own code has a word such as `FAIL` in a string.
fn may_print_failure(commands: Commands) -> bool {
    let folder = &commands.workspace.submitted;
    let mut paths = file_paths(folder);
    paths.retain(|path| is_code(path) && !commands.project.restored.contains(path));

    let has_word = |line: &str| line.contains(['"', '\'']) && reports_failure(line);
    paths.iter().any(|path| text_of(folder, path).lines().any(has_word))
}
