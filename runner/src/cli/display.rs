//! Formats the outcome of a local check the same way that the student and instructor programs show results.

use lectern_client::v1::{self, CheckState, TestVisibility};
use lectern_frontend::features::checks::check;
use lectern_runner::Outcome;

use crate::serve::to_proto_report;

/// Converts an outcome to an API `Check`, without hiding anything.
fn to_full_check(outcome: &Outcome, is_protected: bool) -> v1::Check {
    match outcome {
        Outcome::Checked(report) => v1::Check {
            state: CheckState::Checked.into(),
            report: Some(to_proto_report(report.clone(), is_protected)),
            ..v1::Check::default()
        },
        Outcome::Failed { reason, output } | Outcome::Unreadable { reason, output } => v1::Check {
            state: CheckState::Failed.into(),
            failure: format!("{reason}\n{}", output.trim()),
            unreadable: matches!(outcome, Outcome::Unreadable { .. }),
            ..v1::Check::default()
        },
    }
}

/// Returns the outcome as graders see it.
pub fn to_staff(outcome: &Outcome) -> v1::Check {
    to_full_check(outcome, false)
}

/// Returns the outcome as a student sees it before the due date. The score counts only the visible tests.
pub fn to_student(outcome: &Outcome, is_protected: bool) -> v1::Check {
    let mut check = to_full_check(outcome, is_protected);
    if let Outcome::Unreadable { reason, .. } = outcome {
        check.failure.clone_from(reason);
    }

    let Some(report) = &mut check.report else { return check };
    let all = report.tests.len();
    report.tests.retain(|test| test.visibility() == TestVisibility::Visible);
    check.hidden_tests = u32::try_from(all - report.tests.len()).unwrap_or(u32::MAX);
    if check.hidden_tests > 0 {
        report.score = report.tests.iter().map(|test| test.score).fold(0, i64::saturating_add);
        report.max_score = report.tests.iter().map(|test| test.max_score).fold(0, i64::saturating_add);
    }
    if report.log_visibility() != TestVisibility::Visible {
        report.log.clear();
    }
    check
}

/// Formats a check as text: the score, any errors, then each test.
pub fn format_check(check: &v1::Check, is_staff: bool) -> String {
    format!("Autograder: {}\n{}", check::status_text(check), check::describe(check, is_staff))
}

#[cfg(test)]
mod tests {
    use lectern_runner::{Report, Status, Test, Visibility};

    use super::*;

    #[test]
    fn hidden_overall_result_is_not_shown_to_student() {
        let visible = Test::new("compiles", 4, Status::Passed, "");
        for (tests, score, shown) in [(vec![], 44, 0), (vec![], 0, 0), (vec![visible], 44, 4)] {
            let report = Report {
                score,
                output: "44 of 50".into(),
                visibility: Visibility::Hidden,
                ..Report::from_tests(tests)
            };
            let check = to_student(&Outcome::Checked(report), false);
            let report = check.report.unwrap();
            assert_eq!((report.score, &*report.output, check.hidden_tests), (shown, "", 1));
        }
    }
}
