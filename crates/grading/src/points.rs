//! Parses and formats points. They are stored as integer ten-thousandths, so `12.5` is 125000.

pub use lectern_proto::POINT;

/// The number of decimal places in a score.
const DECIMALS: usize = 4;

/// An error from parsing a number of points.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ParseError {
    /// The text is not a plain decimal number.
    #[error("write points as a number such as 12 or 12.5")]
    NotANumber,
    /// The number has more than four decimal places.
    #[error("points have at most four decimals, such as 0.3333")]
    TooManyDecimals,
    /// The number doesn't fit in an `i64`.
    #[error("this number of points is too large")]
    TooLarge,
}

/// Parses a decimal such as `12`, `12.5`, `0.0001` or `-1.25` into ten-thousandths of a point. Never rounds.
pub fn parse(text: &str) -> Result<i64, ParseError> {
    let (negative, digits) = match text.strip_prefix('-') {
        Some(rest) => (true, rest),
        None => (false, text),
    };
    let (whole, fraction) = digits.split_once('.').unwrap_or((digits, "0"));
    let all_digits = |part: &str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit());
    if !all_digits(whole) || !all_digits(fraction) {
        return Err(ParseError::NotANumber);
    }
    if fraction.len() > DECIMALS {
        return Err(ParseError::TooManyDecimals);
    }
    let whole: i128 = whole.parse::<i64>().map_err(|_| ParseError::TooLarge)?.into();
    let fraction: i128 = format!("{fraction:0<DECIMALS$}").parse().map_err(|_| ParseError::NotANumber)?;
    let value = whole * i128::from(POINT) + fraction;
    i64::try_from(if negative { -value } else { value }).map_err(|_| ParseError::TooLarge)
}

/// Formats `points` as the shortest decimal that [`parse`] parses back to the same value.
pub fn format(points: i64) -> String {
    let sign = if points < 0 { "-" } else { "" };
    let (whole, fraction) =
        (points.unsigned_abs() / POINT.unsigned_abs(), points.unsigned_abs() % POINT.unsigned_abs());
    if fraction == 0 {
        return format!("{sign}{whole}");
    }
    let fraction = format!("{fraction:0>DECIMALS$}");
    format!("{sign}{whole}.{}", fraction.trim_end_matches('0'))
}

/// Returns true if a score is more than 10% above the points possible, which extra credit rarely is.
pub fn is_far_above(score: i64, possible: i64) -> bool {
    possible > 0 && score > possible + possible / 10
}

/// Rescales a score, rounding half up. The input `score` is out of `possible`, and the result is out of `points`.
/// Returns `None` if `possible` isn't positive or the result overflows.
pub fn share(score: i64, possible: i64, points: i64) -> Option<i64> {
    let (score, possible, points) = (i128::from(score.max(0)), i128::from(possible), i128::from(points));
    let share = (possible > 0).then(|| (2 * score * points + possible) / (2 * possible))?;
    i64::try_from(share).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn share_is_rounded_half_up() {
        for (score, possible, points, expected) in
            [(1, 3, 10, Some(3)), (1, 2, 5, Some(3)), (3, 2, 10, Some(15)), (-1, 2, 10, Some(0)), (1, 0, 10, None)]
        {
            assert_eq!(share(score, possible, points), expected, "{score} of {possible}");
        }
        assert_eq!(share(i64::MAX, 1, i64::MAX), None);
    }

    #[test]
    fn parses_and_formats_points() {
        for (text, points) in [
            ("0", 0),
            ("12", 120_000),
            ("12.5", 125_000),
            ("0.0001", 1),
            ("-1.25", -12_500),
            ("1000000", 10_000_000_000),
        ] {
            assert_eq!(parse(text), Ok(points));
            assert_eq!(format(points), text);
        }
        assert_eq!(parse("7.50"), Ok(75_000));
        assert_eq!(parse("007"), Ok(70_000));
    }

    #[test]
    fn rejects_invalid_points() {
        for text in ["", ".", "5.", ".5", "1e3", "+1", "1,5", " 1", "--1", "1.2.3", "٣"] {
            assert_eq!(parse(text), Err(ParseError::NotANumber), "{text}");
        }
        assert_eq!(parse("0.33333"), Err(ParseError::TooManyDecimals));
        assert_eq!(parse("99999999999999999999"), Err(ParseError::TooLarge));
        assert_eq!(parse("9223372036854775807"), Err(ParseError::TooLarge));
    }

    proptest! {
        #[test]
        fn format_and_parse_round_trip(points: i64) {
            prop_assert_eq!(parse(&format(points)), Ok(points));
        }

        #[test]
        fn parses_arbitrary_text_consistently(text in "\\PC*") {
            if let Ok(points) = parse(&text) {
                prop_assert_eq!(parse(&format(points)), Ok(points));
            }
        }
    }
}
