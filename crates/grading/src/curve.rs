//! Grade curves, which adjust the scores of many students by a single rule.
//!
//! Scores are in ten-thousandths of a point. A scaled score is calculated as an exact fraction and then rounded half
//! up.

use lectern_proto::POINT;

use crate::points;

/// How a curve changes scores.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rule {
    /// Adds this amount, which may be negative, to every score. Scores don't go below 0.
    Add(i64),
    /// Scales all scores so that the highest equals this value.
    Highest(i64),
    /// Scales all scores so that the mean equals this value.
    Mean(i64),
    /// Raises every score below this value up to this value.
    AtLeast(i64),
}

/// A curve rule with its score cap and rounding step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Curve {
    /// How scores are changed.
    pub rule: Rule,
    /// The highest score that the curve can give, or `None` for no cap. Scores already above the cap are never raised.
    pub max_score: Option<i64>,
    /// Scaled scores are rounded to a multiple of this value, which must be at least 1.
    pub step: i64,
    /// Whether a score of 0 is neither measured nor changed.
    pub skips_zeros: bool,
}

/// The default rounding step for scaled scores: a hundredth of a point.
pub const CENT: i64 = POINT / 100;

impl Curve {
    /// Returns the curved scores in input order. Returns `None` if the rule is a scaling rule and all scores are 0.
    pub fn apply(&self, scores: &[i64]) -> Option<Vec<i64>> {
        let fixed = self.fix(scores)?;
        Some(scores.iter().map(|score| fixed.apply(*score)).collect())
    }

    /// Measures the curve on the scores of `class`. Returns `None` if it scales, and there is no score above 0.
    pub fn fix(&self, class: &[i64]) -> Option<FixedCurve> {
        let mut class = class.to_vec();
        if self.skips_zeros {
            class.retain(|score| *score != 0);
        }

        let factor = |numerator: i64, denominator: i64| {
            (denominator != 0).then_some(Effect::Factor { numerator, denominator, step: self.step })
        };
        let effect = match self.rule {
            Rule::Add(points) => Effect::Add(points),
            Rule::AtLeast(min_score) => Effect::AtLeast(min_score),
            Rule::Highest(target) => factor(target, *class.iter().max()?)?,
            Rule::Mean(target) => {
                let count = i64::try_from(class.len()).ok()?;
                let sum = class.iter().copied().try_fold(0, i64::checked_add)?;
                factor(target.checked_mul(count)?, sum)?
            }
        };

        Some(FixedCurve::new(effect, self.max_score.unwrap_or(i64::MAX), self.skips_zeros))
    }
}

/// A curve that no longer depends on the class's scores, so that it can be applied again to a corrected score.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FixedCurve {
    /// What happens to a score.
    pub effect: Effect,
    /// No score is raised above this.
    pub max_score: i64,
    /// Whether a score of 0 stays 0.
    pub skips_zeros: bool,
    /// The points that a factor's step is out of, and the points that the scores are out of now.
    pub step_scale: (i64, i64),
}

/// What a curve does to one score.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Adds this amount, which may be negative.
    Add(i64),
    /// Multiplies by a fraction.
    Factor {
        /// The fraction's numerator.
        numerator: i64,
        /// The fraction's denominator, which must be positive.
        denominator: i64,
        /// The product is rounded to a multiple of this.
        step: i64,
    },
    /// Raises a lower score to this.
    AtLeast(i64),
}

/// Returns what `curves` add to `score` when they apply in turn. It may be negative.
pub fn gain(curves: &[FixedCurve], score: i64) -> i64 {
    curves.iter().fold(score, |score, curve| curve.apply(score)) - score
}

impl FixedCurve {
    /// Returns a curve for scores that are out of the same points as its own numbers.
    pub fn new(effect: Effect, max_score: i64, skips_zeros: bool) -> Self {
        Self { effect, max_score, skips_zeros, step_scale: (1, 1) }
    }

    /// Returns the curved score.
    pub fn apply(&self, score: i64) -> i64 {
        if self.skips_zeros && score == 0 {
            return 0;
        }

        let curved = match self.effect {
            Effect::Add(points) => score.saturating_add(points).max(0),
            Effect::AtLeast(min_score) => score.max(min_score),
            Effect::Factor { numerator, denominator, step } => {
                // Round on the curve's own scale. A scaled step would be rounded itself, and change the score's share.
                let (former, possible) = self.step_scale;
                // A scaled score is rounded too, which must not turn a half into less.
                let score = score.saturating_add((former != possible && score > 0).into());
                let product = (i128::from(score) * i128::from(numerator)).saturating_mul(former.into());
                let rounded = round_to_step(product, i128::from(denominator) * i128::from(possible), step);
                points::share(rounded, former, possible).unwrap_or(rounded)
            }
        };
        curved.min(self.max_score.max(score))
    }

    /// Converts a curve for scores out of `former` to one for scores out of `possible`.
    #[must_use]
    pub fn rescaled(self, former: i64, possible: i64) -> Self {
        let scale = |amount: i64| points::share(amount, former, possible).unwrap_or(amount);
        let effect = match self.effect {
            Effect::Add(points) => Effect::Add(scale(points.abs()) * points.signum()),
            Effect::AtLeast(min_score) => Effect::AtLeast(scale(min_score)),
            factor @ Effect::Factor { .. } => factor,
        };
        let has_ratio = former != possible && former.min(possible) > 0;
        let step_scale = if has_ratio { (former, possible) } else { (1, 1) };
        Self { effect, max_score: scale(self.max_score), step_scale, ..self }
    }
}

/// Rounds `numerator / divisor` half up to a multiple of `step`. `numerator` must not be negative, and the other
/// arguments must be positive.
fn round_to_step(numerator: i128, divisor: i128, step: i64) -> i64 {
    let step = i128::from(step.max(1));
    let unit = divisor.saturating_mul(step);
    let steps = numerator.saturating_add(unit / 2) / unit;
    i64::try_from(steps * step).unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn curve(rule: Rule) -> Curve {
        Curve { rule, max_score: None, step: CENT, skips_zeros: false }
    }

    #[test]
    fn applies_each_curve_rule() {
        let scores = [0, 4 * POINT, 8 * POINT];
        let after = |rule| curve(rule).apply(&scores).unwrap();
        assert_eq!(after(Rule::Add(POINT)), [POINT, 5 * POINT, 9 * POINT]);
        assert_eq!(after(Rule::Add(-5 * POINT)), [0, 0, 3 * POINT]);
        assert_eq!(after(Rule::AtLeast(5 * POINT)), [5 * POINT, 5 * POINT, 8 * POINT]);
        assert_eq!(after(Rule::Highest(10 * POINT)), [0, 5 * POINT, 10 * POINT]);
        assert_eq!(after(Rule::Mean(5 * POINT)), [0, 5 * POINT, 10 * POINT]);
    }

    #[test]
    fn skipped_zero_is_neither_measured_nor_changed() {
        let after = |rule| Curve { skips_zeros: true, ..curve(rule) }.apply(&[0, 4 * POINT, 8 * POINT]).unwrap();
        assert_eq!(after(Rule::Mean(9 * POINT)), [0, 6 * POINT, 12 * POINT]);
        assert_eq!(after(Rule::Add(POINT)), [0, 5 * POINT, 9 * POINT]);
    }

    #[test]
    fn cap_on_curved_scores_never_lowers_a_score() {
        let curve = Curve { max_score: Some(10 * POINT), ..curve(Rule::Add(3 * POINT)) };
        assert_eq!(curve.apply(&[6 * POINT, 9 * POINT, 12 * POINT]).unwrap(), [9 * POINT, 10 * POINT, 12 * POINT]);
    }

    #[test]
    fn cannot_scale_zero_or_empty_scores() {
        assert_eq!(curve(Rule::Highest(POINT)).apply(&[0, 0]), None);
        assert_eq!(curve(Rule::Mean(POINT)).apply(&[0]), None);
        assert_eq!(curve(Rule::Highest(POINT)).apply(&[]), None);
        assert_eq!(curve(Rule::Add(POINT)).apply(&[]), Some(vec![]));
    }

    proptest! {
        /// Compares against a brute-force search over all multiples.
        #[test]
        fn rounds_to_nearest_multiple_of_step(numerator in 0_i128..2_000, divisor in 1_i128..60, step in 1_i64..30) {
            let far = |multiple: i64| (i128::from(multiple) * divisor - numerator).abs();
            let multiples = (0..=2_000 / step + 1).map(|times| times * step);
            let nearest = multiples.min_by_key(|multiple| (far(*multiple), -multiple)).unwrap();
            prop_assert_eq!(round_to_step(numerator, divisor, step), nearest);
        }

        #[test]
        fn scaling_preserves_order_and_reaches_target(
            scores in proptest::collection::vec(0..1_000_000 * POINT, 1..50),
            target in 1..1_000_i64,
        ) {
            prop_assume!(scores.iter().any(|score| *score > 0));
            let after = curve(Rule::Highest(target * POINT)).apply(&scores).unwrap();
            prop_assert_eq!(after.iter().max(), Some(&(target * POINT)));
            for (a, b) in scores.iter().zip(&after) {
                for (c, d) in scores.iter().zip(&after) {
                    prop_assert!(a > c || b <= d);
                }
            }
        }
    }
}
