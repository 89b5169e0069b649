//! Parses numbers from other systems, which may have more decimal places than Lectern stores.

use lectern_grading::decimal::Decimal;
use lectern_grading::scientific::Scientific;
use lectern_proto::v1::NumericAnswer;

/// The number of decimal places stored for points.
const POINT_DECIMALS: usize = 4;
/// Numbers below this power of ten are not rounded, because few of their digits would remain.
const MIN_ROUNDED_MAGNITUDE: i32 = -4;

/// Parses a number, rounding it to the precision of `Decimal`.
pub(crate) fn parse_rounded(text: &str) -> Option<Decimal> {
    Decimal::interpretations(text).next()
}

/// Returns the number if it is too large or too small to be rounded to a `Decimal`.
fn parse_extreme(text: &str) -> Option<Scientific> {
    let number = Scientific::parse(text).filter(|_| Decimal::parse(text).is_none())?;
    (number.magnitude() < MIN_ROUNDED_MAGNITUDE || parse_rounded(text).is_none()).then_some(number)
}

fn answer_text(text: &str) -> Option<String> {
    parse_extreme(text).map(|it| it.to_string()).or_else(|| parse_rounded(text).map(|it| it.to_string()))
}

/// Parses a numeric answer from a value and a tolerance. The tolerance may be empty, but not negative.
pub(crate) fn with_tolerance(value: &str, tolerance: &str) -> Option<NumericAnswer> {
    let value = answer_text(value)?;
    let tolerance = match tolerance.trim() {
        "" => String::new(),
        tolerance => answer_text(tolerance).filter(|tolerance| !tolerance.starts_with('-'))?,
    };
    Some(NumericAnswer { value, tolerance })
}

/// Converts an inclusive range to a numeric answer with a midpoint and a tolerance.
pub(crate) fn between(low: &str, high: &str) -> Option<NumericAnswer> {
    if parse_extreme(low).or(parse_extreme(high)).is_some()
        && let Some((value, tolerance)) = Scientific::parse(low)?.midpoint(Scientific::parse(high)?)
    {
        return Some(NumericAnswer { value: value.to_string(), tolerance: tolerance.to_string() });
    }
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
    fn tiny_answers_are_not_rounded_to_zero() {
        for text in ["1.6e-19:1e-20", "1.5e-19..1.7e-19"] {
            let answer = parse_moodle_answer(text).unwrap();
            assert_eq!([answer.value, answer.tolerance], ["1.6e-19", "1e-20"]);
        }
    }

    #[test]
    fn negative_points_are_rounded_to_nearest_value() {
        for (text, expected) in [("-2.66666", -26_667), ("-0.33333", -3_333), ("-0.00006", -1)] {
            assert_eq!(points(text), Some(expected), "{text}");
        }
    }
}
