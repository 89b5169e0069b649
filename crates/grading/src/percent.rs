//! Percentages, stored as integer hundredths of a percent.

use std::fmt;

use num_bigint::BigUint;

use crate::points::{self, POINT, ParseError};

/// A percentage in hundredths of a percent: 66.67 % is 6667.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Percent(pub i64);

/// 100 %, in hundredths of a percent.
const HUNDRED_PERCENT: u32 = 10_000;

impl Percent {
    /// 100 %.
    pub const FULL: Self = Self(HUNDRED_PERCENT as i64);

    /// Returns `score` as a percentage of `possible`, rounded half up. Returns `None` unless `possible` is positive.
    pub fn of(score: i64, possible: i64) -> Option<Self> {
        (possible > 0).then(|| Self(points::share(score, possible, Self::FULL.0).unwrap_or(i64::MAX)))
    }

    /// Converts `numerator / denominator` to a percentage, rounded half up. Returns `None` if the denominator is 0.
    pub(crate) fn from_fraction(numerator: &BigUint, denominator: &BigUint) -> Option<Self> {
        if *denominator == BigUint::ZERO {
            return None;
        }
        let hundredths = (numerator * HUNDRED_PERCENT * 2_u32 + denominator) / (denominator * 2_u32);
        Some(Self(i64::try_from(hundredths).unwrap_or(i64::MAX)))
    }

    /// Parses a number with at most two decimal places, such as `66.67` or `90`.
    pub fn parse(text: &str) -> Result<Self, ParseError> {
        let hundredth = POINT / 100;
        match points::parse(text)? {
            value if value % hundredth == 0 => Ok(Self(value / hundredth)),
            _ => Err(ParseError::TooManyDecimals),
        }
    }
}

impl fmt::Display for Percent {
    /// Writes two decimal places and no percent sign, e.g. `66.67`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sign = if self.0 < 0 { "-" } else { "" };
        write!(f, "{sign}{}.{:02}", self.0.unsigned_abs() / 100, self.0.unsigned_abs() % 100)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentages_round_half_up() {
        let text = |score, possible| Percent::of(score, possible).map(|percent| percent.to_string());
        assert_eq!(text(2, 3).as_deref(), Some("66.67"));
        assert_eq!(text(1, 3).as_deref(), Some("33.33"));
        assert_eq!(text(1, 20_000).as_deref(), Some("0.01"), "halves round up");
        assert_eq!(text(0, 5).as_deref(), Some("0.00"));
        assert_eq!(text(3, 2).as_deref(), Some("150.00"));
        assert_eq!(text(5, 0), None);
    }

    #[test]
    fn parses_at_most_two_decimal_places() {
        assert_eq!(Percent::parse("90"), Ok(Percent(9_000)));
        assert_eq!(Percent::parse("66.67"), Ok(Percent(6_667)));
        assert!(Percent::parse("66.667").is_err() && Percent::parse("90%").is_err());
    }
}
