//! Parses numbers from other systems, which may have more decimal places than Lectern stores.

use lectern_grading::decimal::Decimal;
use lectern_proto::v1::NumericAnswer;

/// The number of decimal places stored for points.
const POINT_DECIMALS: usize = 4;

/// Parses a number, rounding it to the precision of `Decimal`.
pub(crate) fn parse_rounded(text: &str) -> Option<Decimal> {
    Decimal::interpretations(text).next()
}

/// Parses a numeric answer from a value and a tolerance. The tolerance may be empty, but not negative.
pub(crate) fn with_tolerance(value: &str, tolerance: &str) -> Option<NumericAnswer> {
    let value = parse_rounded(value)?.to_string();
    let tolerance = match tolerance.trim() {
        "" => String::new(),
        tolerance => parse_rounded(tolerance).filter(|tolerance| !tolerance.is_negative())?.to_string(),
    };
    Some(NumericAnswer { value, tolerance })
}

/// Converts an inclusive range to a numeric answer with a midpoint and a tolerance.
pub(crate) fn between(low: &str, high: &str) -> Option<NumericAnswer> {
    let (low, high) = (parse_rounded(low)?, parse_rounded(high)?);
    let (value, tolerance) = Decimal::midpoint(low.min(high), low.max(high))?;
    Some(NumericAnswer { value: value.to_string(), tolerance: tolerance.to_string() })
}

/// Parses a numeric answer in Moodle's syntax: `3.14`, `3.14:0.01` or `1..5`.
pub(crate) fn parse_moodle_answer(text: &str) -> Option<NumericAnswer> {
    if let Some((low, high)) = text.split_once("..") {
        return between(low, high);
    }
    let (value, tolerance) = text.split_once(':').unwrap_or((text, ""));
    with_tolerance(value, tolerance)
}

/// Parses a point value, rounded to ten-thousandths of a point.
pub fn points(text: &str) -> Option<i64> {
    let number = parse_rounded(text)?.to_string();
    let (whole, fraction) = number.split_once('.').unwrap_or((&number, ""));
    let digits = format!("{fraction:0<width$}", width = POINT_DECIMALS + 1);
    let round_up = digits.as_bytes()[POINT_DECIMALS] >= b'5';
    let value: i64 = format!("{whole}{}", &digits[..POINT_DECIMALS]).parse().ok()?;
    let sign = if whole.starts_with('-') { -1 } else { 1 };
    value.checked_add(sign * i64::from(round_up))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_points_and_ranges() {
        for (text, expected) in
            [("1", 10_000), ("1.0", 10_000), ("0.333333333333333", 3_333), ("2.66666", 26_667), ("1,5", 15_000)]
        {
            assert_eq!(points(text), Some(expected), "{text}");
        }
        assert_eq!(points("many"), None);
        let range = |low, high| between(low, high).map(|number| (number.value, number.tolerance));
        assert_eq!(range("3.141", "3.142"), Some(("3.1415".into(), "0.0005".into())));
        assert_eq!(range("5", "1"), Some(("3".into(), "2".into())));
        assert_eq!(range("a", "1"), None);
    }

    #[test]
    fn negative_points_are_rounded_to_nearest_value() {
        for (text, expected) in [("-2.66666", -26_667), ("-0.33333", -3_333), ("-0.00006", -1)] {
            assert_eq!(points(text), Some(expected), "{text}");
        }
    }
}
