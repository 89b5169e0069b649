//! Exact numbers that are too large or too small for a [`Decimal`], such as `1.6e-19`.
//!
//! With floating point, an answer at the edge of the tolerance would depend on binary rounding. A library won't do
//! either, because every release must parse exactly the same texts.

use std::cmp::Reverse;
use std::fmt;

use crate::decimal::{Decimal, strip_thousands_separators};

/// The maximum number of significant digits.
const MAX_DIGITS: usize = 30;
/// The largest absolute exponent, with one digit before the point.
const MAX_EXPONENT: u32 = 400;

/// The number `mantissa` × 10^`exponent`. The mantissa has no trailing zeros.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Scientific {
    mantissa: i128,
    exponent: i32,
}

/// Returns a question's value or tolerance as it is stored, or `None` if it is no number.
pub fn normalize(text: &str) -> Option<String> {
    Decimal::parse(text).map(|it| it.to_string()).or_else(|| Scientific::parse(text).map(|it| it.to_string()))
}

/// Returns true if a typed answer is at most `tolerance` away from `value`. The tolerance may be empty.
///
/// The answer may have several readings: `1,000` can mean one or a thousand. If the value and the tolerance have at
/// most twelve decimals, the answer is rounded to twelve.
pub fn is_right(typed: &str, value: &str, tolerance: &str) -> bool {
    let tolerance = if tolerance.is_empty() { "0" } else { tolerance };
    if let Some((value, tolerance)) = Decimal::parse(value).zip(Decimal::parse(tolerance)) {
        return Decimal::interpretations(typed).any(|number| number.is_within(value, tolerance));
    }
    let Some((value, tolerance)) = Scientific::parse(value).zip(Scientific::parse(tolerance)) else { return false };
    let grouped = strip_thousands_separators(typed).and_then(|text| Scientific::parse(&text));
    Scientific::parse(typed).into_iter().chain(grouped).any(|number| {
        !has_negative_sum([tolerance, value, number.negated()])
            && !has_negative_sum([tolerance, number, value.negated()])
    })
}

/// Adds from the highest exponent down. A sum that saturates outweighs the remaining terms, so its sign is exact.
fn has_negative_sum(mut terms: [Scientific; 3]) -> bool {
    terms.sort_by_key(|term| Reverse(term.exponent));
    let mut exponent = terms[0].exponent;
    let mut sum = 0_i128;
    for term in terms {
        let scale = 10_i128.saturating_pow(exponent.abs_diff(term.exponent));
        sum = sum.saturating_mul(scale).saturating_add(term.mantissa);
        exponent = term.exponent;
    }
    sum < 0
}

impl Scientific {
    /// Parses the notations that [`Decimal::parse`] accepts.
    pub fn parse(text: &str) -> Option<Self> {
        let text = text.trim().replace('\u{2212}', "-").replace(',', ".");
        let (number, exponent) = text.split_once(['e', 'E']).unwrap_or((&text, "0"));
        let exponent = i32::from(exponent.parse::<i16>().ok()?);
        let unsigned = number.strip_prefix(['-', '+']).unwrap_or(number);
        let (whole, fraction) = unsigned.split_once('.').unwrap_or((unsigned, ""));
        let digits = [whole, fraction].concat();
        let significant = digits.trim_matches('0');
        if digits.is_empty() || significant.len() > MAX_DIGITS || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
            return None;
        }
        if significant.is_empty() {
            return Some(Self::default());
        }
        let length = |text: &str| i16::try_from(text.len()).ok().map(i32::from);
        let exponent = exponent + length(whole)? - length(digits.trim_end_matches('0'))?;
        let parsed = Self { mantissa: significant.parse().ok()?, exponent };
        let parsed = if number.starts_with('-') { parsed.negated() } else { parsed };
        (parsed.magnitude().unsigned_abs() <= MAX_EXPONENT).then_some(parsed)
    }

    /// Returns the exponent of the first digit, such as -19 for `1.6e-19`.
    pub fn magnitude(self) -> i32 {
        self.exponent.saturating_add_unsigned(self.mantissa.unsigned_abs().checked_ilog10().unwrap_or(0))
    }

    /// Returns the midpoint of two numbers and its distance from them, or `None` if these have too many digits.
    pub fn midpoint(self, other: Self) -> Option<(Self, Self)> {
        let exponent = [self, other].iter().filter(|it| it.mantissa != 0).map(|it| it.exponent).min().unwrap_or(0);
        let scaled = |it: Self| it.mantissa.checked_mul(10_i128.saturating_pow(it.exponent.abs_diff(exponent)));
        let half = |sum: i128| Self::parse(&format!("{}e{}", sum.checked_mul(5)?, exponent - 1));
        let (one, other) = scaled(self).zip(scaled(other))?;
        half(one.checked_add(other)?).zip(half(one.checked_sub(other)?.checked_abs()?))
    }

    fn negated(self) -> Self {
        Self { mantissa: -self.mantissa, ..self }
    }
}

impl fmt::Display for Scientific {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let digits = self.mantissa.unsigned_abs().to_string();
        let (first, rest) = digits.split_at(1);
        let sign = if self.mantissa < 0 { "-" } else { "" };
        let point = if rest.is_empty() { "" } else { "." };
        match self.magnitude() {
            0 => write!(f, "{sign}{first}{point}{rest}"),
            exponent => write!(f, "{sign}{first}{point}{rest}e{exponent}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    #[test]
    fn physical_constants_are_compared_exactly() {
        for (typed, value, tolerance, expected) in [
            ("16E-20", "1.6e-19", "", true),
            ("0", "1.6e-19", "", false),
            ("1,61e-19", "1.6e-19", "1e-21", true),
            ("1.6100001e-19", "1.6e-19", "1e-21", false),
            ("1989000000000000000000000000000", "1.989e30", "", true),
            ("-1e-300", "1e300", "1e300", false),
            ("1e-300", "1e300", "1e300", true),
            ("0.30000000000000004", "0.3", "", true),
        ] {
            assert_eq!(is_right(typed, value, tolerance), expected, "{typed} for {value}");
        }
        assert_eq!(["66.740e-12", "6.02e3"].map(|text| normalize(text).unwrap()), ["6.674e-11", "6020"]);
        assert!(["", "e5", "1e", "--1", "1e401", "1.2.3"].iter().all(|text| normalize(text).is_none()));
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn scaling_keeps_the_verdict(typed in -200..200_i32, value in -200..200_i32, within in 1..200_i32, power in -300..300) {
            let [a, b, c] = [typed, value, within].map(|number| format!("{number}e{}", power - 20));
            prop_assume!(!(-20..=30).contains(&(power - 20)));
            prop_assert_eq!(is_right(&a, &b, &c), (typed - value).abs() <= within);
        }

        #[test]
        fn display_and_parse_round_trip(text in "[-+ü]?[0-9]{0,20}[.,]?[0-9]{0,20}(e-?[0-9]{0,6})?") {
            if let Some(number) = Scientific::parse(&text) {
                prop_assert_eq!(Scientific::parse(&number.to_string()), Some(number));
            }
        }
    }
}
