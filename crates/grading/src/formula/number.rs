//! Exact fractions of limited size.

use std::cmp::Ordering;

use num_bigint::BigInt;
use num_rational::{BigRational, Ratio};
use num_traits::{ToPrimitive as _, Zero as _};

use crate::course::Share;
use crate::points::{self, POINT};

/// The largest denominator of a course total. A total with a larger one is rounded to this denominator, so that
/// formulas can use the total without overflowing. This only happens with about ten or more groups whose points
/// possible have no common factor.
const MAX_TOTAL_DENOMINATOR: i128 = 10_i128.pow(24);

/// A fraction of two 128-bit integers, with a positive denominator.
///
/// Reducing a fraction costs far more than adding it, so fractions are only reduced when they would overflow.
/// Operations return `None` if even the reduced result doesn't fit.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Number {
    numerator: i128,
    denominator: i128,
}

impl Number {
    pub const ZERO: Self = Self::integer(0);
    pub const ONE: Self = Self::integer(1);
    pub const HUNDRED: Self = Self::integer(100);

    pub const fn integer(value: i128) -> Self {
        Self { numerator: value, denominator: 1 }
    }

    /// Creates a fraction. Returns `None` unless the denominator is positive.
    pub fn fraction(numerator: i128, denominator: i128) -> Option<Self> {
        (denominator > 0).then_some(Self { numerator, denominator })
    }

    pub fn from_bool(value: bool) -> Self {
        Self::integer(value.into())
    }

    /// Creates a number from a score, which is given in ten-thousandths of a point.
    pub fn from_points(points: i64) -> Self {
        Self { numerator: points.into(), denominator: POINT.into() }
    }

    /// Creates the number `hundredths / 100`.
    pub fn from_hundredths(hundredths: i64) -> Self {
        Self { numerator: hundredths.into(), denominator: 100 }
    }

    /// Converts a fraction of the points possible to a percentage. Returns `None` if the denominator is 0, which means
    /// that no work counts towards the grade.
    pub fn from_share(share: &Share) -> Option<Self> {
        if share.denominator.is_zero() {
            return None;
        }
        let (numerator, denominator) = (&share.numerator * 100_u32, &share.denominator);
        if let (Some(numerator), Some(denominator @ ..=MAX_TOTAL_DENOMINATOR)) =
            (numerator.to_i128(), denominator.to_i128())
        {
            return Self::fraction(numerator, denominator);
        }
        let exact = BigRational::new(numerator.into(), denominator.clone().into());
        let limit = BigInt::from(MAX_TOTAL_DENOMINATOR);
        if *exact.denom() <= limit {
            return Self::from_big(&exact);
        }
        Self::from_big(&BigRational::new((exact * &limit).round().to_integer(), limit))
    }

    /// Parses digits with an optional decimal point.
    pub fn parse(text: &str) -> Option<Self> {
        let (whole, decimals) = text.split_once('.').unwrap_or((text, ""));
        let denominator = 10_i128.checked_pow(u32::try_from(decimals.len()).ok()?)?;
        Self::fraction(format!("{whole}{decimals}").parse().ok()?, denominator)
    }

    fn from_big(value: &BigRational) -> Option<Self> {
        Self::fraction(value.numer().to_i128()?, value.denom().to_i128()?)
    }

    fn to_big(self) -> BigRational {
        BigRational::new(self.numerator.into(), self.denominator.into())
    }

    pub fn is_zero(self) -> bool {
        self.numerator == 0
    }

    pub fn negated(self) -> Option<Self> {
        Some(Self { numerator: self.numerator.checked_neg()?, ..self })
    }

    pub fn plus(self, other: Self) -> Option<Self> {
        let unreduced = || {
            if self.denominator == other.denominator {
                return Some(Self { numerator: self.numerator.checked_add(other.numerator)?, ..self });
            }
            let (left, right) = self.cross_products(other)?;
            Self::fraction(left.checked_add(right)?, self.denominator.checked_mul(other.denominator)?)
        };
        unreduced().or_else(|| Self::from_big(&(self.to_big() + other.to_big())))
    }

    pub fn times(self, other: Self) -> Option<Self> {
        let unreduced = || {
            let numerator = self.numerator.checked_mul(other.numerator)?;
            Self::fraction(numerator, self.denominator.checked_mul(other.denominator)?)
        };
        unreduced().or_else(|| Self::from_big(&(self.to_big() * other.to_big())))
    }

    /// Divides by `other`. Returns `None` on overflow, or if `other` is 0.
    pub fn divided_by(self, other: Self) -> Option<Self> {
        self.times(Self::fraction(other.denominator * other.numerator.signum(), other.numerator.checked_abs()?)?)
    }

    /// Rounds down to an integer.
    pub fn floor(self) -> i128 {
        self.numerator.div_euclid(self.denominator)
    }

    /// Rounds up to an integer.
    pub fn ceil(self) -> i128 {
        self.floor() + i128::from(self.numerator.rem_euclid(self.denominator) > 0)
    }

    /// Rounds to the nearest integer. Halves round up.
    pub fn round(self) -> i128 {
        let remainder = self.numerator.rem_euclid(self.denominator);
        self.floor() + i128::from(remainder >= self.denominator - remainder)
    }

    /// Converts to fixed point: returns the number times `scale`, rounded to an integer.
    pub fn to_fixed(self, scale: i64) -> Option<i64> {
        i64::try_from(self.times(Self::integer(scale.into()))?.round()).ok()
    }

    /// Formats the number with at most four decimals.
    pub fn format(self) -> String {
        self.to_fixed(POINT).map_or_else(|| self.round().to_string(), points::format)
    }

    fn cross_products(self, other: Self) -> Option<(i128, i128)> {
        Some((self.numerator.checked_mul(other.denominator)?, other.numerator.checked_mul(self.denominator)?))
    }
}

impl Ord for Number {
    fn cmp(&self, other: &Self) -> Ordering {
        let ratio = |number: &Self| Ratio::new_raw(number.numerator, number.denominator);
        self.cross_products(*other).map_or_else(|| ratio(self).cmp(&ratio(other)), |(left, right)| left.cmp(&right))
    }
}

impl PartialOrd for Number {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Number {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for Number {}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// Generates fractions of all sizes, to test both the 128-bit arithmetic and its fallback on overflow.
    fn any_number() -> impl Strategy<Value = Number> {
        (any::<i128>(), 1..=i128::MAX, 0_u32..127, 0_u32..127).prop_map(|(numerator, denominator, left, right)| {
            Number { numerator: numerator >> left, denominator: (denominator >> right).max(1) }
        })
    }

    proptest! {
        #[test]
        fn arithmetic_matches_arbitrary_precision_fractions(a in any_number(), b in any_number()) {
            let (big_a, big_b) = (a.to_big(), b.to_big());
            prop_assert_eq!(a.cmp(&b), big_a.cmp(&big_b));
            prop_assert_eq!(a.plus(b), Number::from_big(&(&big_a + &big_b)));
            prop_assert_eq!(a.times(b), Number::from_big(&(&big_a * &big_b)));
            if !b.is_zero() {
                prop_assert_eq!(a.divided_by(b), Number::from_big(&(&big_a / &big_b)));
            }
            prop_assert_eq!(BigInt::from(a.ceil()), big_a.ceil().to_integer());
            let half = BigRational::new(1.into(), 2.into());
            prop_assert_eq!(BigInt::from(a.round()), (big_a + half).floor().to_integer());
        }
    }
}
