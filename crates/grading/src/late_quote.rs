//! Calculates in advance what a late submission would cost. The server uses the same calculation to decide whether to
//! refuse the submission.

use lectern_proto::v1::LatePayer;

use crate::late_rule::Rule;

/// The cost of a late submission for a student or a team.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quote {
    /// The cost for each student, in the same order as the `payers` passed to `quote`.
    pub shares: Vec<Share>,
    /// True if the submission is refused unless staff permit it, because a student has too few allowance units, such as
    /// late days.
    pub refused: bool,
}

/// The cost of a late submission for one student.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Share {
    /// The number of allowance units, such as late days, that the student spends.
    pub units: u32,
    /// The deduction if the work earns full marks. This is an upper bound for the deduction from any lower score.
    pub deducted: i64,
}

/// If every team member must spend allowance units (such as late days), returns the smallest balance among the members.
/// Returns `None` for other rules, and for a single student.
fn team_units(rule: &Rule, payers: &[LatePayer]) -> Option<u32> {
    let fewest = payers.iter().map(|payer| payer.units.unwrap_or(0)).min();
    fewest.filter(|_| rule.settings.all_members_pay && payers.len() > 1)
}

/// Calculates the cost of submitting `late_ms` late to an assignment worth `possible` points.
pub fn quote(rule: &Rule, payers: &[LatePayer], possible: i64, late_ms: i64) -> Quote {
    let team_limit = team_units(rule, payers).unwrap_or(u32::MAX);
    let share = |payer: &LatePayer| {
        let units = rule.units_spent(late_ms, possible, team_limit.min(payer.units.unwrap_or(0)));
        Share { units, deducted: rule.price(possible, possible, late_ms, units).deducted }
    };
    let shares: Vec<Share> = payers.iter().map(share).collect();
    Quote { refused: shares.iter().any(|share| rule.refuses(late_ms, share.units)), shares }
}
