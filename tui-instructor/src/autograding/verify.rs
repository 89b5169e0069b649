//! Tries new tests with the instructor's solution on this machine, before they are uploaded.

use lectern_client::TestObstacle;
use lectern_frontend::bundle::Bundle;
use lectern_frontend::bundle::plan::TestPlan;
use lectern_frontend::features::checks::runner;
use lectern_frontend::files::scratch::Scratch;
use lectern_frontend::session::{Error, Result, input, output};
use lectern_frontend::text::format;
use lectern_proto::v1;

use super::args::TestsArgs;

/// Runs the tests and the public tests locally, against both the solution and the starter code. Does nothing if no
/// solution was given. If the solution's run defines the tests that count, they are added to the `opened` bundle.
///
/// Returns the maximum score that the tests report for the solution, or `None` if the tests have no points.
pub async fn verify(
    tests: &TestsArgs,
    opened: Vec<&mut Bundle>,
    settings: &v1::CheckerSettings,
) -> Result<Option<i64>> {
    let Some(solution) = &tests.solution else { return Ok(None) };
    let scratch = Scratch::new()?;
    let max_score_file = scratch.path().join("max-score");
    for (index, (bundle, opened)) in tests.bundle.iter().chain(&tests.public).zip(opened).enumerate() {
        let label = tests.label.clone().unwrap_or_else(|| bundle.display().to_string());
        output::note(&format!("Trying {label} on this machine:"));
        let mut command = runner::command("verify", settings.limits);
        let list_file = scratch.path().join(format!("tests-{index}"));
        command.env(runner::RECORD_TESTS_VARIABLE, &list_file);
        command.args((!settings.image.is_empty()).then(|| format!("--image={}", settings.image)));
        command.args(tests.allow_setup.then_some("--allow-setup"));
        if index == 0 {
            command.arg("--max-score-file").arg(&max_score_file);
            let named = settings.criteria.iter().flat_map(|criterion| &criterion.tests);
            command.args(named.map(|test| format!("--expect-test={test}")));
        }
        if let Some(starter) = &tests.starter {
            command.arg("--starter").arg(starter);
        }
        // Send the runner's output to stderr, since stdout is reserved for this command's result.
        let path = if opened.is_adapted() { opened.upload_path() } else { bundle };
        command.arg("--").arg(path).arg(solution).stdout(std::io::stderr());
        let status = match runner::status(command).await {
            // The cluster's runners can define a project's tests too.
            Err(error) if opened.project().is_some() && error.test_obstacle() == Some(TestObstacle::NoRunner) => {
                output::note("lectern-runner isn't installed here, so a runner tries your solution after the upload.");
                return Ok(None);
            }
            status => status?,
        };
        if !status.success() {
            for note in opened.file_notes() {
                output::note(&format!("note: {note}"));
            }
            return Err(not_verified(status.code(), opened.project().is_some()));
        }

        if list_file.exists() {
            *opened = opened.with_plan(&TestPlan::parse(&input::read_text(&list_file)?)?)?;
        }
    }
    let max_score = format::parse_points(input::read_text(&max_score_file)?.trim()).map_err(Error::local_file)?;
    Ok(Some(max_score).filter(|max_score| *max_score > 0))
}

/// Returns the error for a runner that exited with `code`. The runner has already printed its reason.
pub(super) fn not_verified(code: Option<i32>, is_project: bool) -> Error {
    // The runner exits with 2 if it refuses to start, for example without --allow-setup. The tests may be correct.
    if code == Some(2) {
        return Error::autograder("the tests were not tried or set. The message above says why");
    }
    // Without the solution, most projects are refused later.
    if is_project {
        return Error::autograder("the tests were not set. Correct them, and run this again");
    }
    Error::autograder("the tests were not set. Correct them, or leave out --solution")
}
