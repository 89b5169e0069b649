//! Gaussian estimates of unknown values, and how an answer updates them.

use super::fixed::Fixed;

/// An estimate of an unknown value, as a mean and a variance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Belief {
    /// The estimate, in logits.
    pub mean: Fixed,
    /// The uncertainty of the estimate, in squared logits.
    pub variance: Fixed,
}

impl Belief {
    /// Returns the initial belief before any answers, with mean zero and the given variance.
    pub(crate) fn prior(variance: f64) -> Belief {
        Belief { mean: Fixed::ZERO, variance: Fixed::from_f64(variance) }
    }

    /// Updates the belief from one answer. `weight` is the coefficient that the estimated value has in the logit.
    pub(crate) fn learn(&mut self, weight: f64, evidence: &Evidence) {
        let variance = self.variance.to_f64();
        let share = weight * variance;
        let learnt = variance - share * share * evidence.information;
        self.mean = Fixed::from_f64(self.mean.to_f64() + share * evidence.surprise);
        // Rounding must not make the variance negative.
        self.variance = Fixed::from_f64(learnt.max(0.0));
    }

    /// Increases the variance, because the true value may change over time.
    pub(crate) fn drift(&mut self, variance: f64) {
        self.variance = Fixed::from_f64(self.variance.to_f64() + variance);
    }
}

/// The information that one answer gives about the logit. It is used to update each belief that contributed to the
/// logit.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Evidence {
    /// How far the mean moves for a belief with variance 1 and weight 1.
    pub surprise: f64,
    /// A belief's variance shrinks by this factor times `(weight * variance)²`.
    pub information: f64,
}

impl Evidence {
    /// Calculates the evidence from one answer.
    ///
    /// `p` is the predicted probability of a right answer, `slope` is the derivative of `p` with respect to the logit,
    /// and `variance` is the logit's variance.
    pub(crate) fn new(right: bool, p: f64, slope: f64, variance: f64) -> Evidence {
        let error = f64::from(u8::from(right)) - p;
        let spread = p * (1.0 - p) + slope * slope * variance;
        Evidence { surprise: slope * error / spread, information: slope * slope / spread }
    }
}
