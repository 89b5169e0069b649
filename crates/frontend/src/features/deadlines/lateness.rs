//! Describes lateness to the user: whether work was on time, the deduction, and the remaining late days.

use lectern_proto::v1;

use crate::features::deadlines::{earn_back, late_rule};
use crate::session::args::AssignmentRef;
use crate::text;

/// Describes whether an attempt was on time and how many late days it used. If the lateness was waived, the attempt
/// uses no late days.
pub fn timeliness(submission: &v1::Submission) -> String {
    let is_waived = submission.grade.as_ref().is_some_and(|it| it.late_waived && it.attempt == submission.attempt);
    match (submission.late, submission.late_days) {
        _ if submission.resubmits_attempt > 0 => "resubmission".into(),
        (false, _) => "on time".into(),
        (true, days) if days > 0 && !is_waived => {
            format!("late, {} used", text::count(days, "late day", "late days"))
        }
        (true, _) => "late".into(),
    }
}

/// If submitting now would cost late days or points, returns a warning that the user must confirm.
///
/// There is no warning after the assignment closes, because work can no longer be submitted. There is also no warning
/// if an earlier attempt was on time, because that attempt still counts. A resubmission always gets its terms.
pub fn penalty_warning(assignment: &AssignmentRef, response: &v1::GetAssignmentResponse) -> Option<String> {
    let found = response.assignment.as_ref()?;
    if let Some(terms) = earn_back::consequence(found, response.now_ms) {
        return Some(terms);
    }

    let mine = found.mine?;
    let due = mine.due_at_ms.filter(|due| *due < response.now_ms)?;
    let is_closed = mine.lock_at_ms.is_some_and(|lock| lock < response.now_ms);
    if is_closed || late_rule::keeps_on_time_attempt(found) {
        return None;
    }
    let (at, ago) = (text::time(due), text::relative_time(due, response.now_ms));
    let cost = late_rule::cost_at(found, response.now_ms, "Submitting now")?;
    Some(format!("{assignment} was due {at} ({ago}). {cost}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waived_lateness_uses_no_late_days() {
        let graded = |late_waived| {
            let grade = Some(v1::Grade { attempt: 1, late_waived, ..Default::default() });
            timeliness(&v1::Submission { attempt: 1, late: true, late_days: 2, grade, ..Default::default() })
        };
        assert_eq!((&*graded(false), &*graded(true)), ("late, 2 late days used", "late"));
    }

    #[test]
    fn warns_only_when_penalty_applies() {
        let steps = vec![v1::LateStep { deduct: 1_000, ..Default::default() }];
        let rule = v1::LateRule { steps, allowance: "late-days".into(), ..Default::default() };
        let warning_for = |mine, rule: &v1::LateRule, late_days| {
            let payers = vec![v1::LatePayer { student: None, units: late_days }];
            let late_terms = Some(v1::LateTerms { rule: Some(rule.clone()), payers, ..Default::default() });
            let settings = Some(v1::AssignmentSettings { points_possible: 100_000, ..Default::default() });
            let assignment = Some(v1::Assignment { mine: Some(mine), late_terms, settings, ..Default::default() });
            penalty_warning(&"cs101/lab2".parse().unwrap(), &v1::GetAssignmentResponse { assignment, now_ms: 9_000 })
        };

        let late = v1::MySubmissionState { due_at_ms: Some(1_000), ..Default::default() };
        assert!(warning_for(late, &rule, Some(3)).unwrap().contains("uses 1 late day (you have 3)."));
        assert!(warning_for(late, &rule, Some(0)).unwrap().contains("costs up to 1 of 10 points."));
        assert_eq!(warning_for(late, &v1::LateRule::default(), None), None);

        let early = v1::MySubmissionState { due_at_ms: Some(10_000), ..late };
        let closed = v1::MySubmissionState { lock_at_ms: Some(2_000), ..late };
        let on_time = v1::MySubmissionState { submitted_at_ms: Some(500), ..late };
        for mine in [early, closed, on_time] {
            assert_eq!(warning_for(mine, &rule, Some(3)), None);
        }
    }
}
