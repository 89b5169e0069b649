//! Exact decimal numbers for numeric questions, so that floating-point error never decides whether an answer is
//! correct.

/// The number of decimal places stored.
const PLACES: u32 = 12;
/// The fixed-point representation of 1.
const ONE: i128 = 10_i128.pow(PLACES);
/// The maximum number of digits, before and after the decimal point combined. No real answer needs more.
const MAX_DIGITS: usize = 30;
/// The largest absolute exponent accepted in scientific notation, such as `6.02e23`.
const MAX_EXPONENT: u32 = 40;
/// The characters accepted as thousands separators.
const THOUSANDS_SEPARATORS: [char; 8] = [',', '.', '\'', '’', ' ', '\u{a0}', '\u{2009}', '\u{202f}'];

/// A fixed-point decimal number, stored in units of 10⁻¹².
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Decimal(i128);

impl Decimal {
    /// Parses a number such as `12`, `-0.5`, `.5`, `3,14`, `+7` or `6.02e23`, ignoring surrounding whitespace. Returns
    /// `None` if the text is invalid, out of range or has more than twelve decimal places.
    pub fn parse(text: &str) -> Option<Self> {
        Self::parse_with_rounding(text, false)
    }

    /// Parses a number. If `round` is set, excess decimal places are rounded instead of rejected.
    fn parse_with_rounding(text: &str, round: bool) -> Option<Self> {
        let text = text.trim().replace('\u{2212}', "-").replace(',', ".");
        let (number, exponent) = match text.split_once(['e', 'E']) {
            Some((number, exponent)) => (number, exponent.parse::<i32>().ok()?),
            None => (&*text, 0),
        };
        let (negative, digits) = match number.strip_prefix('-') {
            Some(rest) => (true, rest),
            None => (false, number.strip_prefix('+').unwrap_or(number)),
        };
        let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
        let all_digits: String = [whole, fraction].concat();
        if all_digits.is_empty()
            || all_digits.len() > MAX_DIGITS
            || !all_digits.bytes().all(|byte| byte.is_ascii_digit())
        {
            return None;
        }
        if exponent.unsigned_abs() > MAX_EXPONENT {
            return None;
        }
        let value: i128 = all_digits.parse().ok()?;
        // The result is `all_digits` × 10^power, in units of 10⁻¹².
        let power = i32::try_from(PLACES).ok()? + exponent - i32::try_from(fraction.len()).ok()?;
        let scale = 10_i128.checked_pow(power.unsigned_abs())?;
        let steps = if power >= 0 {
            value.checked_mul(scale)?
        } else if round || value % scale == 0 {
            (value + scale / 2) / scale
        } else {
            return None;
        };
        Some(Self(if negative { -steps } else { steps }))
    }

    /// Returns every number that the text could mean. For example, `1,000` is 1000 or 1, depending on the locale.
    /// Excess decimal places are rounded, since calculators produce values like `3.141592653589793`.
    pub fn interpretations(text: &str) -> impl Iterator<Item = Self> {
        Self::parse_with_rounding(text, true)
            .into_iter()
            .chain(strip_thousands_separators(text).and_then(|text| Self::parse_with_rounding(&text, true)))
    }

    /// Returns whether the number is at most `tolerance` away from `value`.
    pub fn is_within(self, value: Self, tolerance: Self) -> bool {
        self.0.checked_sub(value.0).is_some_and(|distance| distance.unsigned_abs() <= tolerance.0.unsigned_abs())
    }

    /// Returns the midpoint of a range, and the distance from the midpoint to either end. Returns `None` if the
    /// midpoint needs more than twelve decimal places, or if `low` exceeds `high`.
    pub fn midpoint(low: Self, high: Self) -> Option<(Self, Self)> {
        let (sum, width) = (low.0.checked_add(high.0)?, high.0.checked_sub(low.0)?);
        (sum % 2 == 0 && width >= 0).then_some((Self(sum / 2), Self(width / 2)))
    }
}

/// Removes the thousands separators from a number such as `1,234.5`, `1.234,5` or `1 234`. Returns `None` if the number
/// has no thousands separators. A lone `.` is always treated as the decimal point.
pub(crate) fn strip_thousands_separators(text: &str) -> Option<String> {
    let text = text.trim();
    let (sign, digits) = text.split_at(text.len() - text.trim_start_matches(['+', '-', '\u{2212}']).len());
    let separator = digits.chars().find(|c| THOUSANDS_SEPARATORS.contains(c))?;
    let end = digits.find(|c: char| !c.is_ascii_digit() && c != separator).unwrap_or(digits.len());
    let (whole, rest) = digits.split_at(end);
    let (first, others) = whole.split_once(separator)?;
    let is_decimal = separator == '.' && !others.contains('.') && !rest.starts_with(',');
    let first_group_valid = (1..=3).contains(&first.len()) && !first.starts_with('0');
    let other_groups_valid = others.split(separator).all(|group| group.len() == 3);
    (first_group_valid && other_groups_valid && !is_decimal)
        .then(|| format!("{sign}{}{rest}", whole.replace(separator, "")))
}

impl std::fmt::Display for Decimal {
    /// Writes the shortest text that [`Decimal::parse`] parses back to the same number.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (sign, steps) = (if self.0 < 0 { "-" } else { "" }, self.0.unsigned_abs());
        let (whole, fraction) = (steps / ONE.unsigned_abs(), steps % ONE.unsigned_abs());
        if fraction == 0 {
            return write!(f, "{sign}{whole}");
        }
        let fraction = format!("{fraction:0>width$}", width = PLACES as usize);
        write!(f, "{sign}{whole}.{}", fraction.trim_end_matches('0'))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn read(text: &str) -> Option<String> {
        Decimal::parse(text).map(|number| number.to_string())
    }

    #[test]
    fn parses_common_number_formats() {
        for (text, number) in [
            (" 12 ", "12"),
            ("-0.50", "-0.5"),
            (".5", "0.5"),
            ("5.", "5"),
            ("3,14", "3.14"),
            ("+7", "7"),
            ("6.02e3", "6020"),
            ("25e-1", "2.5"),
            ("\u{2212}1", "-1"),
        ] {
            assert_eq!(read(text).as_deref(), Some(number), "{text}");
        }
    }

    #[test]
    fn rejects_invalid_or_inexact_numbers() {
        for text in
            ["", ".", "-", "1.2.3", "1e", "e5", "seven", "1 2", "0.0000000000001", "1e99", "--1", "1e-2147483648"]
        {
            assert_eq!(read(text), None, "{text}");
        }
    }

    #[test]
    fn handles_thousands_separators_and_ambiguous_commas() {
        let parsed = |text: &str| Decimal::interpretations(text).map(|number| number.to_string()).collect::<Vec<_>>();
        assert_eq!(parsed("1,000"), ["1", "1000"]);
        assert_eq!(parsed("-12,500"), ["-12.5", "-12500"]);
        for text in
            ["1234567.5", "1,234,567.5", "1.234.567,5", "1 234 567,5", "1'234'567.5", "1\u{202f}234\u{202f}567.5"]
        {
            assert_eq!(parsed(text), ["1234567.5"], "{text}");
        }
        for (text, number) in [("1.000", "1"), ("0,125", "0.125"), ("3,14", "3.14"), ("12,3456", "12.3456")] {
            assert_eq!(parsed(text), [number], "{text}");
        }
        for text in ["", "1 2", "1,00,000", "1,000,", "1,000 000", "one, two"] {
            assert_eq!(parsed(text), [""; 0], "{text}");
        }
    }

    #[test]
    fn rounds_excess_decimal_places() {
        for (text, number) in [
            ("0.30000000000000004", "0.3"),
            ("-3,141592653589793", "-3.14159265359"),
            ("1.2246467991473532e-16", "0"),
            ("1,234.5678901234567", "1234.567890123457"),
        ] {
            let parsed: Vec<String> = Decimal::interpretations(text).map(|number| number.to_string()).collect();
            assert_eq!(parsed, [number], "{text}");
        }
    }

    #[test]
    fn tolerance_is_inclusive() {
        let number = |text: &str| Decimal::parse(text).unwrap();
        let (value, tolerance) = (number("0.3"), number("0.1"));
        assert!(number("0.4").is_within(value, tolerance), "0.1 + 0.3 is 0.4 here");
        assert!(!number("0.400000000001").is_within(value, tolerance));
    }

    proptest! {
        #[test]
        fn display_and_parse_round_trip(steps in -10_i128.pow(25)..10_i128.pow(25)) {
            let number = Decimal(steps);
            prop_assert_eq!(Decimal::parse(&number.to_string()), Some(number));
        }

        #[test]
        fn parsing_never_panics(text in "(\\PC|[0-9,. '+-]){0,20}") {
            let _ = Decimal::interpretations(&text).count();
        }
    }
}
