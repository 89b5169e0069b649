//! Keeps hidden tests out of the feedback of the tests that students see.
//!
//! Students' code can read the tests beside it, and remember what a hidden test gave it. So the run of all tests only
//! decides the scores. The words that students see come from another run in a new workspace, with a
//! [redacted](crate::contracts::redaction) bundle.

use std::collections::{BTreeSet, VecDeque};

use lectern_frontend::session::Result;

use crate::contracts::Contract;
use crate::contracts::bundle::Bundle;
use crate::contracts::pytest::function;
use crate::contracts::redaction::{redact, unit_test};
use crate::environment::state::StateDir;
use crate::outcome::results::{Origin, Outcome, Report, Status, Test, Visibility};
use crate::sandbox::capture::truncate_middle;

const NO_FEEDBACK: &str = "This test failed beside the hidden tests, but not when it ran without them, so its output \
                           isn't shown. Check that your code keeps no state between tests, and has every name that the \
                           task asks for.";
const REMEDY: &str = "If it needs a hidden test, move what they share into a file without tests.";
const MAX_QUOTED_BYTES: usize = 2_000;

/// Replaces the feedback of each test that students will ever see. `run` runs a bundle on the same submission.
pub(super) fn replace(
    report: &mut Report,
    bundle: &Bundle,
    state: &StateDir,
    run: &dyn Fn(&Bundle) -> Result<Outcome>,
) -> Result<()> {
    // Grades can be posted before or after the due date, so neither of those two groups may show the other.
    for shown in [Visibility::Visible, Visibility::AfterDueDate, Visibility::AfterPublished] {
        let mut tests = report.tests.iter().filter(|test| test.visibility == shown);
        if tests.all(|test| test.output.is_empty() && has_trusted_name(test, bundle)) {
            continue;
        }
        let Some(redacted) = redact(bundle, shown, state)? else { continue };

        let mut second = match run(&redacted)? {
            // If the tests don't start without the hidden ones, their feedback would blame the student.
            Outcome::Checked(second) if second.origin != Origin::NoTests || report.origin == Origin::NoTests => second,
            _ => Report::default(),
        };
        second.remove_escapes();
        bundle.hidden_tests.apply(&mut second);
        second.tests.retain(|test| test.visibility == shown);
        copy_feedback(report, shown, second.tests.into(), bundle);
    }
    Ok(())
}

/// Returns true if a test's name and tags are the instructor's. pytest's come from the process with the student's code.
fn has_trusted_name(test: &Test, bundle: &Bundle) -> bool {
    if bundle.contract != Contract::Pytest {
        return true;
    }
    let mut files = bundle.unit_tests.iter().chain(&bundle.doctests);
    files.any(|(file, ids)| ids.contains(&test.name) && unit_test(file, &test.name).extra_fields == test.extra_fields)
}

/// Gives the tests with the visibility `shown` the feedback of the `second` run.
fn copy_feedback(report: &mut Report, shown: Visibility, mut second: VecDeque<Test>, bundle: &Bundle) {
    let names: BTreeSet<String> = report.tests.iter().map(|test| test.name.clone()).collect();

    for test in report.tests.iter_mut().filter(|test| test.visibility == shown) {
        let is_trusted = has_trusted_name(test, bundle);
        let is_same = |other: &Test| {
            // Random parameters give a case another name in each run.
            let is_renamed =
                !is_trusted && !names.contains(&other.name) && function(&other.name) == function(&test.name);
            (other.name == test.name || is_renamed) && other.extra_fields == test.extra_fields
        };
        let again = second.iter().position(is_same).and_then(|at| second.remove(at));

        let is_confirmed = again.as_ref().is_some_and(|again| again.status == test.status);
        if !is_confirmed {
            let output = truncate_middle(&test.output, MAX_QUOTED_BYTES);
            let note = format!("\n`{}` has another result without the hidden tests. {REMEDY}\n{output}", test.name);
            report.log.push_str(&note);
        }

        test.output = if test.status == Status::Failed { NO_FEEDBACK.into() } else { String::new() };
        match again {
            Some(again) => {
                test.name = again.name;
                if is_confirmed {
                    test.output = again.output;
                }
            }
            None if is_trusted => {}
            // The name itself may quote a hidden test.
            None => test.visibility = Visibility::Hidden,
        }
    }
}
