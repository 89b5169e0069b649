//! Grades a project by its own scores.
//!
//! The tests' names, maxima and visibility come from the solution's run. A grader that fails halfway can then neither
//! shrink the total nor show a hidden test.

pub(super) mod search;
#[cfg(test)]
mod tests;
pub(crate) mod total_line;

use std::collections::{BTreeMap, VecDeque};

use lectern_frontend::bundle::expected_tests::{ExpectedTest, ExpectedTests};
use lectern_frontend::bundle::results::{LINE, Results, Scores};
use lectern_frontend::bundle::test_files::list_some;

use super::command::Ended;
use super::{describe, quote_end};
use crate::contracts::compiler_errors::build_errors;
use crate::contracts::workspace::Workspace;
use crate::outcome::results::{BUILD_TEST, Origin, Outcome, Report, Status, Test, Visibility};
use search::Found;

/// The name of the only test, if the scores are just a total.
const TOTAL_TEST: &str = "Score";
const NO_RESULT: &str = "This test has no result.";
const NOT_BUILT: &str = "This test did not run, because the code doesn't compile.";

/// Returns the outcome of a run that is to define the tests. Unless it has full points, it defines none.
pub(super) fn record(found: Found, ended: &Ended) -> Outcome {
    let failed =
        |reason: String| Outcome::Failed { reason: format!("{reason}\n{}", describe(ended)), output: String::new() };
    let mut report = match found.report {
        Ok(report) => report,
        Err(error) => return failed(format!("The command's scores can't be used: {error}.")),
    };
    report.remove_escapes();

    // Gradescope needs no maxima. Without any, each test is worth what the solution gets.
    if report.tests.iter().all(|test| test.max_score <= 0) {
        for test in &mut report.tests {
            test.max_score = test.score.max(0);
        }
    }
    let sum = Report::from_tests(report.tests.clone()).max_score;
    let is_flawless = report.tests.iter().all(|test| test.score >= test.max_score);
    let is_sum = report.score == Report::from_tests(report.tests.clone()).score;
    // A total that isn't the sum of the tests has a scale of its own, such as percent.
    let total = found.max_score.unwrap_or(if sum > 0 && (is_sum || !is_flawless) { sum } else { report.score });
    if total <= 0 {
        return failed(format!("The command's scores give no points. {}", report.output));
    }
    add_total_test(&mut report, total);

    let is_full = report.score >= total;
    if !is_full && report.tests.iter().all(|test| test.status == Status::Passed) {
        report.tests.push(Test::new(TOTAL_TEST, 0, Status::Failed, report.output.clone()));
    }
    let scores = Scores { place: found.place, total, visibility: hiding_name(report.visibility), fields: found.fields };
    Outcome::Checked(Report {
        max_score: total,
        log: ended.output.clone(),
        limit_reached: ended.limit_reached,
        origin: if is_full { Origin::Explicit } else { Origin::NoTests },
        results: Results::Scores(scores),
        ..report
    })
}

/// Returns the solution's `report` as graded by its total in `line`, or `None` if that line has no clear score.
pub(crate) fn with_total_line(report: &Report, line: &str, total: i64) -> Option<Report> {
    let score = total_line::read(line, &report.log).filter(|score| *score >= total)?;
    let results = Results::Scores(Scores { place: format!("{LINE}{line}"), total, ..Scores::default() });
    let mut report = Report { score, max_score: total, tests: Vec::new(), results, ..report.clone() };
    add_total_test(&mut report, total);
    Some(report)
}

/// Gives scores that are just a total one test, so that criteria can name it.
fn add_total_test(report: &mut Report, total: i64) {
    if report.tests.is_empty() {
        let status = if report.score >= total { Status::Passed } else { Status::Failed };
        let test = Test::new(TOTAL_TEST, total, status, "");
        report.tests.push(Test { score: report.score, visibility: report.visibility, ..test });
    }
}

/// Returns the list of the tests in the solution's run.
pub(crate) fn list(tests: &[Test]) -> ExpectedTests {
    let expected = |test: &Test| ExpectedTest {
        name: test.name.clone(),
        max_score: Some(test.max_score.max(0)),
        visibility: hiding_name(test.visibility),
        ..ExpectedTest::default()
    };
    ExpectedTests(tests.iter().map(expected).collect())
}

fn hiding_name(visibility: Visibility) -> String {
    if visibility == Visibility::Visible { String::new() } else { visibility.name().into() }
}

/// Returns the `recorded` visibility. A run may hide what the solution's run has shown, but never the reverse.
fn visibility(recorded: &str, reported: Visibility) -> Visibility {
    Visibility::from_name(recorded).unwrap_or(reported)
}

/// Returns the outcome of a submission's run.
pub(super) fn score(workspace: &Workspace, mut ended: Ended, scores: &Scores, expected: &ExpectedTests) -> Outcome {
    let (mut report, has_total) = match ended.scores.take() {
        Some(Found { report: Ok(report), text, has_total, .. }) => {
            (Report { log: ended.output.replacen(&text, "", 1), ..report }, has_total)
        }
        Some(Found { report: Err(error), .. }) => {
            return without_scores(workspace, &ended, &format!("{error}."), scores, expected);
        }
        None => {
            let problem = format!("No scores in {}.", scores.describe_place());
            return without_scores(workspace, &ended, &problem, scores, expected);
        }
    };
    report.remove_escapes();

    let shows_log = !workspace.bundle.hides_tests();
    let log_visibility = shows_log.then(|| report.log_visibility.unwrap_or(Visibility::Visible));
    let report = match align(report, has_total, scores, expected) {
        Ok(report) => report,
        Err(unknown) => {
            return Outcome::Unreadable {
                reason: "The grader gives points for tests that it doesn't have for the solution.".into(),
                output: format!("Not in the solution's run: {}.", list_some(&unknown)),
            };
        }
    };
    Outcome::Checked(scaled(Report { log_visibility, limit_reached: ended.limit_reached, ..report }, workspace))
}

/// Gives a report the recorded tests. Fails with the names of other tests, if they would add points.
fn align(
    mut report: Report,
    has_total: bool,
    scores: &Scores,
    expected: &ExpectedTests,
) -> Result<Report, Vec<String>> {
    if matches!(&expected.0[..], [only] if only.name == TOTAL_TEST) {
        add_total_test(&mut report, scores.total);
    }
    let (found, others) = pair(expected, std::mem::take(&mut report.tests));
    let unknown: Vec<String> = others.iter().filter(|test| test.score > 0).map(|test| test.name.clone()).collect();
    if !unknown.is_empty() && !has_total {
        return Err(unknown);
    }

    let has_run = found.iter().any(Option::is_some);
    report.tests = expected.0.iter().zip(found).map(|(listed, found)| as_listed(listed, found, NO_RESULT)).collect();

    // Another test may be a deduction, or say why nothing ran. It could also be a hidden test under another name.
    let hidden = expected.0.iter().filter_map(|test| Visibility::from_name(&test.visibility));
    let strictest = hidden.max_by_key(|visibility| *visibility as u8);
    for test in others {
        report.tests.push(Test { max_score: 0, visibility: strictest.unwrap_or(test.visibility), ..test });
    }

    Ok(Report {
        max_score: scores.total,
        visibility: visibility(&scores.visibility, report.visibility),
        fails_after_build: has_run && report.score < scores.total,
        ..report
    })
}

/// Returns the result of each expected test, if there is one, and the other results.
fn pair(expected: &ExpectedTests, reported: Vec<Test>) -> (Vec<Option<Test>>, Vec<Test>) {
    let mut positions: BTreeMap<&str, VecDeque<usize>> = BTreeMap::new();
    for (position, test) in expected.0.iter().enumerate() {
        positions.entry(&test.name).or_default().push_back(position);
    }

    let is_same_list = reported.len() == expected.0.len();
    let mut found = vec![None; expected.0.len()];
    let mut renamed = Vec::new();
    for (own_position, test) in reported.into_iter().enumerate() {
        match positions.get_mut(test.name.as_str()).and_then(VecDeque::pop_front) {
            Some(position) => found[position] = Some(test),
            None => renamed.push((own_position, test)),
        }
    }

    // Some graders put the result into the name, as in `sort (3/5)`.
    let mut others = Vec::new();
    for (position, test) in renamed {
        let has_same_points = || test.max_score == 0 || test.max_score == expected.0[position].points();
        if is_same_list && found[position].is_none() && has_same_points() {
            found[position] = Some(test);
        } else {
            others.push(test);
        }
    }
    (found, others)
}

fn as_listed(listed: &ExpectedTest, found: Option<Test>, reason: &str) -> Test {
    let test = found.unwrap_or_else(|| Test::new("", 0, Status::Failed, reason));
    let max_score = listed.points();
    // Without its maximum, a test seems to pass with any score.
    let is_short = test.max_score != max_score && test.score < max_score;
    Test {
        name: listed.name.clone(),
        max_score,
        status: if is_short { Status::Failed } else { test.status },
        visibility: visibility(&listed.visibility, test.visibility),
        ..test
    }
}

/// Code that doesn't compile gets 0. After any other crash, the work may deserve some points, so the staff decide.
fn without_scores(
    workspace: &Workspace,
    ended: &Ended,
    problem: &str,
    scores: &Scores,
    expected: &ExpectedTests,
) -> Outcome {
    let errors = build_errors(&ended.output, workspace.bundle, &workspace.submitted);
    if !errors.is_empty() && ended.limit_reached.is_none() {
        return not_built(workspace, ended, scores, expected);
    }

    let reason = match ended.limit_reached {
        Some(reached) => format!("The tests ended without a score. {reached}"),
        None if scores.place.starts_with(LINE) => {
            "The tests ended without a score. Their total is missing, or printed with different numbers.".into()
        }
        None => "The tests ended without a score, probably because the code crashed or exited.".into(),
    };
    Outcome::Unreadable { reason, output: format!("{problem}\n{}", quote_end(ended)) }
}

/// Returns the outcome of a submission that doesn't compile.
pub(super) fn not_built(workspace: &Workspace, ended: &Ended, scores: &Scores, expected: &ExpectedTests) -> Outcome {
    let mut errors = build_errors(&ended.output, workspace.bundle, &workspace.submitted);
    if errors.is_empty() && !workspace.bundle.hides_tests() {
        errors = describe(ended);
    }

    let mut tests = vec![Test::new(BUILD_TEST, 0, Status::Failed, errors)];
    tests.extend(expected.0.iter().map(|listed| as_listed(listed, None, NOT_BUILT)));
    let report = Report {
        max_score: scores.total,
        tests,
        log: ended.output.clone(),
        limit_reached: ended.limit_reached,
        origin: Origin::NoTests,
        ..Report::default()
    };
    Outcome::Checked(scaled(report, workspace))
}

/// Converts the scores to the checker's total if a runner has listed the tests, because the server can't know theirs.
fn scaled(mut report: Report, workspace: &Workspace) -> Report {
    let (total, own_total) = (workspace.total, report.max_score);
    if !workspace.bundle.has_own_list || total <= 0 || own_total <= 0 {
        return report;
    }

    let of_tests = report.tests.iter_mut().flat_map(|test| [&mut test.score, &mut test.max_score]);
    for points in of_tests.chain([&mut report.score, &mut report.max_score]) {
        *points = i64::try_from(i128::from(*points) * i128::from(total) / i128::from(own_total)).unwrap_or(i64::MAX);
    }
    report
}
