//! Calculates deductions for late work.
//!
//! Lateness is the time since the due date, in milliseconds. A partial hour or day counts as a whole one.
//!
//! Days are calendar days. Work submitted `n` days after the deadline, at the same time of day, is `n` days late even
//! if daylight saving time started or ended in between. The dates of daylight saving changes vary by region and year,
//! so an extra hour is always allowed.

use lectern_proto::v1::{LateInterval, LatePolicy};

/// An hour in milliseconds.
pub const HOUR_MS: i64 = 3_600_000;
const DAY_MS: i64 = 24 * HOUR_MS;
/// 100 %, in hundredths of a percent.
const HUNDRED_PERCENT: i128 = 10_000;

/// The time by which work may be later than `n` × 24 hours and still count as `n` days late. This allows for daylight
/// saving changes.
const DST_SLACK_MS: i64 = HOUR_MS;

/// Converts lateness in milliseconds to days. A started day counts in full.
pub fn days_late(late_ms: i64) -> u32 {
    if late_ms <= 0 { 0 } else { started_intervals(late_ms - DST_SLACK_MS, DAY_MS).max(1) }
}

/// Returns the greatest lateness, in milliseconds, that still counts as `days` days late.
fn days_end_ms(days: u32) -> i64 {
    if days == 0 { 0 } else { i64::from(days) * DAY_MS + DST_SLACK_MS }
}

/// Applies a course's late policy to scores.
#[derive(Clone, Copy, Debug)]
pub struct LateRule {
    /// The deduction per interval, and the floor. Deductions never reduce a score below the floor.
    pub policy: LatePolicy,
}

impl LateRule {
    /// Returns the points to deduct from late work. `entered` is the work's score out of `possible`, and `late_ms` is
    /// its lateness. Nothing is deducted for the first `covered_days` days, since the student spent late days on them.
    ///
    /// The deduction is intervals · deduct · possible, rounded half up. It never takes the score below the policy's
    /// floor, and a score that is already below the floor is unchanged.
    pub fn deduction(&self, entered: i64, possible: i64, late_ms: i64, covered_days: u32) -> i64 {
        let uncapped =
            share(i128::from(self.charged_intervals(late_ms, covered_days)) * i128::from(self.policy.deduct), possible);
        let max_deduction = (i128::from(entered) - share(self.policy.floor.into(), possible)).max(0);
        i64::try_from(uncapped.min(max_deduction)).expect("the deduction is at most the entered score")
    }

    /// Returns the number of started intervals that are not covered by the student's late days.
    fn charged_intervals(&self, late_ms: i64, covered_days: u32) -> u32 {
        match self.policy.interval() {
            LateInterval::Hour => started_intervals(late_ms - days_end_ms(covered_days), HOUR_MS),
            LateInterval::Day => days_late(late_ms).saturating_sub(covered_days),
            LateInterval::Unspecified => 0,
        }
    }
}

/// Returns how many intervals have started once `after_ms` has elapsed. This is `after_ms / interval_ms`, rounded up,
/// or 0 if `after_ms` is negative.
pub(crate) fn started_intervals(after_ms: i64, interval_ms: i64) -> u32 {
    let count = after_ms.div_euclid(interval_ms) + i64::from(after_ms % interval_ms != 0);
    u32::try_from(count.max(0)).unwrap_or(u32::MAX)
}

/// Returns a percentage of `possible`, rounded half up. The percentage is given in hundredths of a percent.
pub(crate) fn share(hundredths: i128, possible: i64) -> i128 {
    (2 * hundredths * i128::from(possible.max(0)) + HUNDRED_PERCENT) / (2 * HUNDRED_PERCENT)
}

/// Converts a percentage of `possible` to a score, rounded half up. The percentage is given in hundredths of a percent.
pub fn percent_to_score(hundredths: u32, possible: i64) -> i64 {
    i64::try_from(share(hundredths.into(), possible)).expect("a percentage of the points fits in i64")
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::points::POINT;

    fn rule(deduct: u32, interval: LateInterval, floor: u32) -> LateRule {
        LateRule { policy: LatePolicy { deduct, interval: interval.into(), floor } }
    }

    #[test]
    fn deducts_per_started_interval_down_to_floor() {
        let daily = rule(1_000, LateInterval::Day, 5_000);
        let of_100 = |late_ms| daily.deduction(90 * POINT, 100 * POINT, late_ms, 0) / POINT;
        let first_day_end = DAY_MS + HOUR_MS;
        assert_eq!([of_100(0), of_100(1), of_100(first_day_end), of_100(first_day_end + 1)], [0, 10, 10, 20]);
        assert_eq!(of_100(30 * DAY_MS), 40, "50 are left");
        assert_eq!(daily.deduction(30 * POINT, 100 * POINT, DAY_MS, 0), 0, "a score below the floor is not reduced");
        let hourly = rule(50, LateInterval::Hour, 0);
        assert_eq!(hourly.deduction(POINT, 10 * POINT, 3 * HOUR_MS - 1, 0), 1_500);
        assert_eq!(rule(1_000, LateInterval::Unspecified, 0).deduction(POINT, POINT, DAY_MS, 0), 0);
    }

    #[test]
    fn late_days_postpone_deduction() {
        let (daily, hourly) = (rule(1_000, LateInterval::Day, 0), rule(1_000, LateInterval::Hour, 0));
        let first_day_end = DAY_MS + HOUR_MS;
        for rule in [daily, hourly] {
            let of_10 = |late_ms| rule.deduction(10 * POINT, 10 * POINT, late_ms, 1) / POINT;
            assert_eq!([of_10(1), of_10(first_day_end), of_10(first_day_end + 1)], [0, 0, 1], "{rule:?}");
        }
    }

    proptest! {
        #[test]
        fn daylight_saving_does_not_change_days_late(days in 1_u32..400, longer_ms in -HOUR_MS..=HOUR_MS) {
            let late_ms = i64::from(days) * DAY_MS + longer_ms;
            prop_assert_eq!(days_late(late_ms), days, "at the same time of day");
            prop_assert!(days_late(late_ms + 2 * HOUR_MS + 1) > days, "and not much longer");
        }

        #[test]
        fn deduction_matches_reference_implementation(
            deduct in 0_u32..10_000,
            floor in 0_u32..10_000,
            hourly: bool,
            entered in 0_i64..2_000_000,
            possible in 0_i64..1_000_000,
            late_ms in 0_i64..40 * DAY_MS,
            paid in 0_u32..5,
        ) {
            let rule = rule(deduct, if hourly { LateInterval::Hour } else { LateInterval::Day }, floor);
            let day_begins = |days: i64| if days == 0 { 0 } else { days * DAY_MS + HOUR_MS };
            // Add up one interval at a time, keeping four extra decimal places until the final rounding.
            let mut taken = 0_i128;
            let (mut day, mut begins) = (i64::from(paid), day_begins(paid.into()));
            while begins < late_ms {
                taken += i128::from(deduct) * i128::from(possible);
                day += 1;
                begins = if hourly { begins + HOUR_MS } else { day_begins(day) };
            }
            let rounded = |exact: i128| (exact + 5_000) / 10_000;
            let least = rounded(i128::from(floor) * i128::from(possible)).min(i128::from(entered));
            let left = (i128::from(entered) - rounded(taken)).max(least);
            let deducted = rule.deduction(entered, possible, late_ms, paid);
            prop_assert_eq!(i128::from(entered - deducted), left);
            prop_assert!((0..=entered).contains(&deducted));
            prop_assert!(rule.deduction(entered, possible, late_ms + 1, paid) >= deducted, "later is never cheaper");
        }
    }
}
