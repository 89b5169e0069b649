//! Checks a course's late policy, and says whether an attempt is late. `rules/settle/` derives what that costs.

use lectern_grading::late::HOUR_MS;
use lectern_proto::internal::v1::{JudgementRecord, SubmissionRecord, Words};
use lectern_proto::v1::{GradingPolicy, LateInterval};

use crate::store::phrases::audit_messages;
use crate::store::prelude::*;

/// 100%, in hundredths of a percent.
const HUNDRED_PERCENT: u32 = 10_000;
/// The maximum number of late days that a policy can give each student.
const MAX_LATE_DAYS: u32 = 365;

/// Refuses a policy with a percentage above 100, an invalid late interval or too many late days.
pub(crate) fn check(policy: &GradingPolicy) -> Result<()> {
    let late = policy.late.unwrap_or_default();
    if late.deduct > HUNDRED_PERCENT
        || late.floor > HUNDRED_PERCENT
        || policy.missing_percent.is_some_and(|percent| percent > HUNDRED_PERCENT)
    {
        return refuse(because::more_than_all_points());
    }
    let interval = LateInterval::try_from(late.interval);
    if interval.is_err() || (late.deduct > 0 && interval == Ok(LateInterval::Unspecified)) {
        return refuse(because::no_late_interval());
    }
    if policy.late_days > MAX_LATE_DAYS {
        return refuse(because::too_many_late_days(&MAX_LATE_DAYS));
    }
    Ok(())
}

/// Returns the due date that applies to an attempt, and whether the attempt is late. The due date at submission time
/// applies, unless the due date has since been postponed.
pub(crate) fn status(submission: &SubmissionRecord) -> JudgementRecord {
    submission.eased.unwrap_or(JudgementRecord { due_at_ms: submission.due_at_ms, late: submission.late })
}

pub(crate) fn is_late(submission: &SubmissionRecord) -> bool {
    status(submission).late
}

/// Returns how late an attempt is in milliseconds, or 0 if it is on time.
fn late_ms(submission: &SubmissionRecord) -> i64 {
    let JudgementRecord { due_at_ms, late } = status(submission);
    due_at_ms.filter(|_| late).map_or(0, |due| submission.submitted_at_ms - due)
}

/// Describes an attempt's lateness for the audit trail, such as `on time` or `late by 30 hours, 2 late days`.
pub(crate) fn describe(submission: &SubmissionRecord) -> Words {
    if !is_late(submission) {
        return audit_messages::on_time();
    }
    let hours = (late_ms(submission) + HOUR_MS - 1) / HOUR_MS;
    match submission.late_days {
        0 => audit_messages::late_by(&hours),
        days => audit_messages::late_by_with_days(&hours, &days),
    }
}

#[cfg(test)]
mod tests;
