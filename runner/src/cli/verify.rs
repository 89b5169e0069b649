//! `lectern-runner verify`: checks that an assignment's tests work before they are published to students.

use lectern_frontend::features::checks::check;
use lectern_frontend::session::output;
use lectern_runner::{Origin, Outcome, Report, Status, describe_difference};
use serde_json::json;

use crate::cli::display;

/// The result of checking one condition.
#[derive(Debug)]
pub struct Step {
    name: &'static str,
    pub is_met: bool,
    pub description: String,
    /// The test results that show why the condition isn't met. May be empty.
    pub detail: String,
}

impl Step {
    fn new(name: &'static str, is_met: bool, description: String, outcome: &Outcome) -> Self {
        let detail = if is_met { String::new() } else { check::describe(&display::to_staff(outcome), true) };
        Self { name, is_met, description, detail }
    }
}

/// Returns true if a report has full points, even if extra-credit tests failed. If the tests are worth no points,
/// returns true only if they all passed.
pub fn has_full_score(report: &Report) -> bool {
    let all_pass = report.tests.iter().all(|test| test.status == Status::Passed);
    let is_scored = !report.tests.is_empty() || report.score > 0;
    let lacks_points = report.origin == Origin::TestTool && report.tests.iter().any(|test| test.score < test.max_score);
    if report.max_score > 0 { report.score >= report.max_score && !lacks_points } else { all_pass && is_scored }
}

/// Describes an outcome as a phrase, such as `gets 2 of 3 points`.
fn describe_outcome(outcome: &Outcome) -> String {
    match outcome {
        Outcome::Failed { .. } => "gets no result, because the tests don't work".into(),
        Outcome::Unreadable { .. } => "gets no score, because the results can't be read".into(),
        Outcome::Checked(Report { limit_reached: Some(_), .. }) => "reaches a limit".into(),
        Outcome::Checked(_) => format!("gets {}", check::status_text(&display::to_staff(outcome))),
    }
}

/// Returns the report if the run produced one without reaching a limit.
fn completed_report(outcome: &Outcome) -> Option<&Report> {
    match outcome {
        Outcome::Checked(report) if report.limit_reached.is_none() => Some(report),
        _ => None,
    }
}

/// Checks that the reference solution gets full points.
pub fn check_solution(outcome: &Outcome) -> Step {
    // Tests that got their points would bury the others.
    let mut shortfall = outcome.clone();
    if let Outcome::Checked(report) = &mut shortfall {
        report.tests.retain(|test| test.status != Status::Passed || test.score < test.max_score);

        // A command that is one test has its whole log as that test's output.
        if report.tests.iter().any(|test| test.output.contains(report.log.trim())) {
            report.log.clear();
        }
    }

    Step::new(
        "solution",
        completed_report(outcome).is_some_and(has_full_score),
        format!("the solution {}", describe_outcome(outcome)),
        &shortfall,
    )
}

/// Checks that the solution's result has a test whose name, number or tag matches.
pub fn check_test_exists(outcome: &Outcome, name: &str) -> Step {
    let tests = if let Outcome::Checked(report) = outcome { &report.tests[..] } else { &[] };
    let is_met = tests.iter().any(|test| test.matches(name));
    let names: Vec<&str> = tests.iter().map(|test| &*test.name).collect();
    let (description, detail) = if is_met {
        (format!("`{name}` matches a test"), String::new())
    } else {
        (format!("`{name}` matches no test's name, number or tag"), format!("The tests are: {}", names.join(", ")))
    };
    Step { name: "test", is_met, description, detail }
}

/// Checks that two runs of the same submission agree.
pub fn check_agreement(first: &Outcome, second: &Outcome) -> Step {
    let differs = describe_difference(first, second);
    let description =
        differs.as_ref().map_or_else(|| "two runs agree".into(), |how| format!("two runs disagree: {how}"));

    // The first run's failures are already shown with the solution's score.
    let detail = if differs.is_some() { check_solution(second).detail } else { String::new() };
    Step { name: "agreement", is_met: differs.is_none(), description, detail }
}

/// Checks that the starter code gets a result within the limits, and that it doesn't get full points.
pub fn check_starter(outcome: &Outcome) -> Step {
    let is_done = completed_report(outcome).map(has_full_score);
    let suffix = if is_done == Some(true) { ", so the tests ask for nothing" } else { "" };
    Step::new(
        "starter",
        // Unsolved code may crash a grader. That earns no points, and gets a warning.
        is_done == Some(false) || matches!(outcome, Outcome::Unreadable { .. }),
        format!("the starter code {}{suffix}", describe_outcome(outcome)),
        outcome,
    )
}

/// Checks that an empty submission doesn't get full points. `problem` says why it does.
pub fn check_unsolved(problem: Option<&str>) -> Step {
    let verb = if problem.is_some() { "gets" } else { "doesn't get" };
    let description = format!("an empty submission {verb} full points");
    let advice = problem.and_then(|text| text.split_once(". ")).map(|(_, advice)| advice.to_owned());
    Step { name: "unsolved", is_met: problem.is_none(), description, detail: advice.unwrap_or_default() }
}

/// Prints the steps, and then the notes. Returns true if all conditions are met.
pub fn show(steps: &[Step], notes: &[String], as_json: bool) -> bool {
    let is_ready = steps.iter().all(|step| step.is_met);
    let row =
        |step: &Step| json!({"name": step.name, "met": step.is_met, "found": step.description, "detail": step.detail});
    let rows: Vec<_> = steps.iter().map(row).collect();
    output::show(as_json, json!({"ready": is_ready, "steps": rows, "notes": notes}), || {
        let mut lines = Vec::new();
        for step in steps {
            lines.push(format!("{} {}", if step.is_met { '✓' } else { '✗' }, step.description));
            lines.extend(step.detail.lines().map(|line| format!("    {line}")));
        }
        let verdict = match (is_ready, notes.iter().any(|note| note.starts_with("Warning: "))) {
            (true, false) => "The tests are ready.",
            (true, true) => "The tests run, but may give wrong grades.",
            (false, _) => "The tests are not ready.",
        };
        lines.push(verdict.into());
        lines.extend_from_slice(notes);
        lines.join("\n")
    });
    is_ready
}

#[cfg(test)]
mod tests {
    use lectern_runner::Test;

    use super::*;

    #[test]
    fn disagreement_shows_the_second_failure() {
        let run = |status| Outcome::Checked(Report::from_tests(vec![Test::new("sort", 10_000, status, "Timed out")]));

        assert!(check_agreement(&run(Status::Passed), &run(Status::Failed)).detail.contains("Timed out"));
        assert!(check_agreement(&run(Status::Failed), &run(Status::Failed)).detail.is_empty());
    }
}
