//! Runs Gradescope bundles. See <https://gradescope-autograders.readthedocs.io/en/latest/specs/> and
//! <https://gradescope-autograders.readthedocs.io/en/latest/submission_metadata/>.

use std::path::Path;

use lectern_frontend::session::{Error, Result};
use serde_json::{Value, json};

use super::{gradescope_results, reports};
use crate::contracts::expected::{self, TestList};
use crate::contracts::workspace::{Step, Work, Workspace, describe_failure};
use crate::environment::state::StateDir;
use crate::outcome::results::{Origin, Outcome, Report};
use crate::sandbox::limits::LimitReached;
use crate::sandbox::process::shell;
use crate::sandbox::safe_folder::Folder;

/// The program that runs the tests.
pub const PROGRAM: &str = "run_autograder";
/// The maximum size of `results.json`, in bytes. Also limits the size of `run_autograder`.
const MAX_RESULT_BYTES: u64 = 16 << 20;

/// Copies `run_autograder` from `/autograder/source` to `/autograder`. If it is a script, converts Windows line endings
/// so that a shell can run it.
pub fn install(autograder: &Path, state: &StateDir) -> Result<()> {
    let source = autograder.join("source");
    let read = Folder::open(&source).and_then(|source| source.read(PROGRAM, MAX_RESULT_BYTES));
    let mut content = read.map_err(|error| Error::io(source.join(PROGRAM), error))?.unwrap_or_default();
    if content.starts_with(b"#!") {
        content.retain(|byte| *byte != b'\r');
    }
    state.write(&autograder.join(PROGRAM), &content, true)
}

/// Writes `submission_metadata.json`.
pub fn prepare(workspace: &Workspace, work: &Work) -> Result<()> {
    let default_content = || placeholder_metadata().to_string().into_bytes();
    let content = work.metadata.map_or_else(default_content, <[u8]>::to_vec);
    workspace.state().write(&workspace.autograder().join("submission_metadata.json"), &content, false)
}

/// Returns metadata with all documented fields. The name and dates are placeholders, so that identical files get
/// identical results.
fn placeholder_metadata() -> Value {
    json!({
        "id": 1,
        "created_at": "2000-01-02T00:00:00.000000+00:00",
        "assignment": {
            "due_date": "2000-01-03T00:00:00.000000+00:00",
            "group_size": null,
            "group_submission": false,
            "id": 1,
            "course_id": 1,
            "late_due_date": null,
            "release_date": "2000-01-01T00:00:00.000000+00:00",
            "title": "Assignment",
            "total_points": "0.0",
        },
        "submission_method": "upload",
        "users": [{"email": "student@example.com", "id": 1, "name": "Student"}],
        "previous_submissions": [],
    })
}

/// Runs `run_autograder` and parses its result.
pub fn check(workspace: &Workspace) -> Result<Outcome> {
    // Start the script through a shell. Otherwise, if the script's interpreter were missing, the sandbox would appear
    // to be broken.
    let ended = workspace.run(Step::new(shell(format!("exec /autograder/{PROGRAM}")), "/autograder"))?;

    let files = workspace.files()?;
    let mut limit_reached = ended.limit_reached;
    let parsed = match files.read("results/results.json", MAX_RESULT_BYTES) {
        Ok(Some(bytes)) => gradescope_results::parse(&bytes).map_err(|error| error.to_string()),
        Ok(None) => reports::find(&files, workspace.bundle),
        Err(error) => {
            // Checkers copy the student's output into the result, so treat an oversized result as the submission's
            // fault.
            if error.kind() == std::io::ErrorKind::FileTooLarge {
                limit_reached = limit_reached.or(Some(LimitReached::Files));
            }
            Err(format!("results.json can't be used: {error}"))
        }
    };

    let log = ended.output.text();
    if let TestList::Only(list) = &workspace.bundle.test_list {
        // The solution gets a report, so the submission is why there is none.
        let mut report = parsed.unwrap_or_else(|reason| {
            limit_reached = limit_reached.or_else(|| LimitReached::from_output(&log));
            Report { origin: Origin::NoTests, log: format!("{reason}\n"), ..Report::default() }
        });
        report.log.insert_str(0, &log);
        report.limit_reached = limit_reached;
        if report.origin != Origin::Explicit {
            report = expected::score(report, list, workspace.bundle, &workspace.submitted);
        }
        return Ok(Outcome::Checked(report));
    }

    Ok(match parsed {
        Ok(report) => Outcome::Checked(Report { log, limit_reached, ..report }),
        Err(reason) => {
            let failure = describe_failure(&ended).map_or_default(|failure| format!(" {failure}"));
            Outcome::without_result(
                limit_reached,
                &ended.output,
                format!("The checker has no result: {reason}.{failure}"),
            )
        }
    })
}
