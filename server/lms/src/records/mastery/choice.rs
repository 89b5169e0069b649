//! Chooses the next practice question.

use super::fixed::Fixed;

/// A question that could be asked next.
#[derive(Clone, Copy, Debug)]
pub struct Candidate<'a> {
    /// The question's id. If two candidates tie, the smaller id wins.
    pub id: &'a str,
    /// The probability that the student answers correctly, from [`super::predict`].
    pub p: Fixed,
    /// The [`super::Belief::variance`] of the student's proficiency in the question's topic.
    pub variance: Fixed,
    /// When this question was last asked.
    pub item_seen_ms: Option<i64>,
    /// When a question on the same topic was last asked.
    pub topic_seen_ms: Option<i64>,
}

/// Parameters for choosing the next question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SelectionParams {
    /// The target probability of a right answer.
    pub target: Fixed,
    /// The current time.
    pub now_ms: i64,
}

/// The default target of 75% right answers, in millionths. This is hard enough to learn from without being
/// discouraging.
const DEFAULT_TARGET: i64 = 750_000;
/// The target after a wrong answer, in millionths.
const TARGET_AFTER_MISS: i64 = 900_000;

impl SelectionParams {
    /// Creates parameters with the default target.
    pub fn new(now_ms: i64) -> SelectionParams {
        SelectionParams { target: Fixed::from_millionths(DEFAULT_TARGET), now_ms }
    }

    /// Creates parameters that prefer an easier question.
    pub fn after_miss(now_ms: i64) -> SelectionParams {
        SelectionParams { target: Fixed::from_millionths(TARGET_AFTER_MISS), now_ms }
    }
}

/// The cost added for a question that was just asked, in units of probability. The cost halves every
/// [`REPEAT_HALF_LIFE_MS`].
const REPEAT_PENALTY: f64 = 0.5;
const REPEAT_HALF_LIFE_MS: f64 = 12.0 * 3_600_000.0;
/// The cost subtracted per logit of standard deviation in the student's proficiency.
const UNCERTAINTY_BONUS: f64 = 0.1;
/// The cost subtracted for a topic that hasn't been practised for [`OVERDUE_MS`].
const OVERDUE_BONUS: f64 = 0.15;
const OVERDUE_MS: f64 = 14.0 * 24.0 * 3_600_000.0;

/// Returns the id of the best candidate, or `None` if there are no candidates.
///
/// Prefers questions that weren't asked recently and whose probability of a right answer is close to the target. A
/// topic gets a bonus if the student's proficiency in it is uncertain, or if it wasn't practised recently.
pub fn next_item<'a>(params: &SelectionParams, candidates: impl IntoIterator<Item = Candidate<'a>>) -> Option<&'a str> {
    let ranked = candidates.into_iter().map(|candidate| (cost(params, &candidate), candidate.id));
    ranked.min().map(|(_, id)| id)
}

fn cost(params: &SelectionParams, candidate: &Candidate<'_>) -> Fixed {
    let off_target = (candidate.p.to_f64() - params.target.to_f64()).abs();
    let just_seen = candidate.item_seen_ms.map_or(0.0, |at| libm::exp2(-elapsed(params, at) / REPEAT_HALF_LIFE_MS));
    let overdue = candidate.topic_seen_ms.map_or(0.0, |at| (elapsed(params, at) / OVERDUE_MS).min(1.0));
    let uncertain = libm::sqrt(candidate.variance.to_f64().max(0.0));
    Fixed::from_f64(off_target + REPEAT_PENALTY * just_seen - UNCERTAINTY_BONUS * uncertain - OVERDUE_BONUS * overdue)
}

/// Returns the milliseconds since `at`, or 0 if `at` is in the future.
fn elapsed(params: &SelectionParams, at: i64) -> f64 {
    // An `f64` holds milliseconds exactly for about 250,000 years.
    #[allow(clippy::cast_precision_loss)]
    let elapsed = params.now_ms.saturating_sub(at).max(0) as f64;
    elapsed
}
