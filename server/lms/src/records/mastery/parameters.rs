//! The model's constants.
//!
//! The constants were tuned on folds 2 to 5 of the `ASSISTments` 2009 data set. Each of these folds was predicted
//! twice: once after training on the other three folds, and once without training. Fold 1 was used only for the final
//! evaluation (see `tutor/README.md`).
//!
//! The state machine uses these constants, so changing one changes the result of applying existing answers.

/// The minimum number of answers in a topic before mastery is reported.
pub const MIN_ANSWERS: u32 = 5;

/// The baseline logit of a right answer.
pub(super) const BASE: f64 = 0.468_87;
/// The prior variance of a student's ability.
pub(super) const ABILITY_VARIANCE: f64 = 0.808_53;
/// The prior variance of a student's proficiency in a topic.
pub(super) const PROFICIENCY_VARIANCE: f64 = 0.143_87;
/// The variance added to a proficiency after each answer.
pub(super) const PROFICIENCY_DRIFT: f64 = 0.004_98;
/// The prior variance of a question's difficulty within its topic.
pub(super) const ITEM_VARIANCE: f64 = 0.762_66;
/// The prior variance of a topic's difficulty.
pub(super) const TOPIC_VARIANCE: f64 = 1.109_87;
/// The prior variance of the effect of practice in a topic.
pub(super) const SLOPE_VARIANCE: f64 = 0.044_05;
/// The prior variance of a question's discrimination.
pub(super) const DISCRIMINATION_VARIANCE: f64 = 0.183_02;
/// The update rate of the moving average of a student's recent performance.
pub(super) const RECENT_RATE: f64 = 0.114_58;
/// The weight of a student's recent performance in the logit.
pub(super) const RECENT_WEIGHT: f64 = 1.459_73;
/// The update rate of the moving average of a student's recent performance in one topic.
pub(super) const TOPIC_RECENT_RATE: f64 = 0.896_86;
/// The logit's weight for a student's recent performance in one topic.
pub(super) const TOPIC_RECENT_WEIGHT: f64 = 0.240_63;
/// The effect of practice that all topics share.
pub(super) const PRACTICE_WEIGHT: f64 = 0.541_76;
/// Added to the logit if the student's previous answer was on the same topic.
pub(super) const SAME_TOPIC: f64 = 0.088_24;
/// How strongly uncertainty pulls a probability towards 50%. The theoretical value for a Gaussian is π/8. This value is
/// lower, because the model's estimates are more reliable than their variances suggest.
pub(super) const MODERATION: f64 = 0.038_86;
/// Scales the logit before a probability is reported.
pub(super) const SHARPNESS: f64 = 0.948_09;
/// The minimum slope of the logistic function in an update. This is also the minimum distance of a predicted
/// probability from 0 and from 1.
pub(super) const MIN_SLOPE: f64 = 0.01;

/// The difference in logits between adjacent levels of an author's difficulty tag.
pub(super) const TAG_STEP: f64 = 0.7;
/// An author's difficulty tag carries as much information as this many answers.
pub(super) const TAG_ANSWERS: f64 = 3.0;
/// The information that a typical answer gives about a logit: p · (1 − p).
pub(super) const ANSWER_INFORMATION: f64 = 0.2;
