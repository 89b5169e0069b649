//! Arithmetic that the rules for late work share.

/// An hour in milliseconds.
pub const HOUR_MS: i64 = 3_600_000;
/// 100 %, in hundredths of a percent.
const HUNDRED_PERCENT: i128 = 10_000;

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
