//! Fixed-point numbers, stored as whole millionths so that no record holds a floating-point number.
//!
//! Intermediate calculations use `f64`, but still give the same result on every node. IEEE 754 defines addition,
//! multiplication, division and square roots exactly. Logarithms and exponentials come from `libm`, which uses the same
//! code on all platforms.

/// A number in millionths.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Fixed(i64);

const ONE: f64 = 1_000_000.0;
/// The largest magnitude of any sensible difficulty, ability or variance. Larger values are clamped.
const MAX_MAGNITUDE: f64 = 1_000.0;

impl Fixed {
    /// Zero.
    pub const ZERO: Fixed = Fixed(0);

    /// Creates a number from its stored form.
    pub fn from_millionths(millionths: i64) -> Fixed {
        Fixed(millionths)
    }

    /// Returns the stored form of the number.
    pub fn millionths(self) -> i64 {
        self.0
    }

    /// Rounds to the nearest millionth, with halves away from zero. Clamps to `MAX_MAGNITUDE`, and converts NaN to
    /// zero.
    pub(crate) fn from_f64(value: f64) -> Fixed {
        if value.is_nan() {
            return Fixed::ZERO;
        }
        // The value is clamped first, so the cast is exact.
        #[allow(clippy::cast_possible_truncation)]
        Fixed(libm::round(value.clamp(-MAX_MAGNITUDE, MAX_MAGNITUDE) * ONE) as i64)
    }

    /// Converts to `f64` for intermediate calculations.
    pub(crate) fn to_f64(self) -> f64 {
        // Only an out-of-range stored value could lose precision, and it is clamped below.
        #[allow(clippy::cast_precision_loss)]
        let value = self.0 as f64 / ONE;
        value.clamp(-MAX_MAGNITUDE, MAX_MAGNITUDE)
    }

    /// Returns a probability as a whole percentage for display, rounding halves up.
    pub fn percent(self) -> i64 {
        self.0.saturating_add(5_000).div_euclid(10_000)
    }
}

/// The logistic function.
pub(crate) fn sigmoid(x: f64) -> f64 {
    1.0 / (1.0 + libm::exp(-x))
}
