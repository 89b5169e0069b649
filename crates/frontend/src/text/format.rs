//! Formats and parses exact values, such as times, points, digests and states.

use jiff::Timestamp;
use lectern_grading::Percent;
use lectern_grading::points::POINT;
use lectern_proto::v1;

/// The exclusive upper limit for parsed points. It is far more than any course awards.
const MAX_POINTS: i64 = 1_000_000_000 * POINT;

/// Formats Unix milliseconds as an RFC 3339 time in UTC.
pub fn rfc3339(ms: i64) -> String {
    Timestamp::from_millisecond(ms).map_or_else(|_| "invalid".into(), |time| time.to_string())
}

pub use lectern_client::to_hex as hex;
pub use lectern_grading::points::format as points;

/// Parses a non-negative number with at most four decimal places. Returns ten-thousandths of a point.
pub fn parse_points(text: &str) -> Result<i64, String> {
    let problem = || format!("`{text}` is not a number of points; write 12 or 12.5, with at most four decimal places");
    let value = lectern_grading::points::parse(text).map_err(|_| problem())?;
    if text.starts_with('-') || value >= MAX_POINTS { Err(problem()) } else { Ok(value) }
}

/// Parses a signed number of points, such as `5`, `+1` or `-0.5`.
pub fn parse_signed_points(text: &str) -> Result<i64, String> {
    let (sign, points) = match text.strip_prefix('-') {
        Some(points) => (-1, points),
        None => (1, text.strip_prefix('+').unwrap_or(text)),
    };
    Ok(sign * parse_points(points)?)
}

/// Parses a percentage with at most two decimal places. Returns hundredths of a percent.
pub fn parse_percent(text: &str) -> Result<i64, String> {
    match Percent::parse(text.trim_end_matches(['%', ' '])) {
        Ok(percent) if percent.0 >= 0 => Ok(percent.0),
        _ => Err(format!("`{text}` is not a percentage; write 90 or 87.5, with at most two decimal places")),
    }
}

/// Formats hundredths of a percent, such as `87.5%`. `None` becomes a dash.
pub fn percent(hundredths: Option<i64>) -> String {
    hundredths.map_or_else(|| "–".into(), |hundredths| format!("{}%", percent_number(hundredths)))
}

/// Formats hundredths of a percent without the `%` sign, such as `60` or `87.5`. This is the inverse of
/// [`parse_percent`].
pub fn percent_number(hundredths: i64) -> String {
    points(hundredths * (POINT / 100))
}

/// Returns the label for a regrade request's state.
pub fn regrade_state(regrade: &v1::Regrade) -> &'static str {
    match regrade.outcome() {
        v1::RegradeOutcome::Unspecified => "pending",
        v1::RegradeOutcome::Granted => "granted",
        v1::RegradeOutcome::Denied => "declined",
        v1::RegradeOutcome::Withdrawn => "withdrawn",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn points_are_exact_decimals() {
        for (value, text) in [(0, "0"), (125_000, "12.5"), (10_000, "1"), (1, "0.0001"), (-5_000, "-0.5")] {
            assert_eq!(points(value), text);
        }
        for wrong in ["", ".", "1.", ".5", "1.23456", "1e3", "-1", "1,5", "9999999999"] {
            assert!(parse_points(wrong).is_err(), "{wrong}");
        }
        assert_eq!(["5", "+1", "-0.5"].map(parse_signed_points), [Ok(50_000), Ok(10_000), Ok(-5_000)]);
        assert!(parse_signed_points("--1").is_err() && parse_signed_points("-").is_err());
    }

    #[test]
    fn percentages_omit_trailing_zeros() {
        assert_eq!([6_000, 8_750, 6_667, 0].map(|it| percent(Some(it))), ["60%", "87.5%", "66.67%", "0%"]);
        assert_eq!((percent(None), parse_percent("87.5 %")), ("–".into(), Ok(8_750)));
    }

    proptest::proptest! {
        #[test]
        fn points_survive_a_round_trip(value in 0_i64..10_000_000_000) {
            proptest::prop_assert_eq!(parse_points(&points(value)), Ok(value));
        }
    }
}
