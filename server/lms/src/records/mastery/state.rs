//! The model's state for students, topics and questions.

use super::fixed::{Fixed, sigmoid};
use super::gaussian::Belief;
use super::model::{Terms, moderated};
use super::parameters as p;

/// The model's state for a student in a course.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Learner {
    /// The student's ability across all topics.
    pub ability: Belief,
    /// A moving average of how much better the student's answers were than predicted.
    pub recent: Fixed,
    /// The number of answers observed from the student.
    pub answers: u32,
}

/// The model's state for a student in one topic.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Skill {
    /// The student's proficiency in this topic, relative to their overall ability.
    pub proficiency: Belief,
    /// A moving average of how far the student's answers in this topic exceeded the model's predictions.
    pub recent: Fixed,
    /// The number of right answers in this topic.
    pub right: u32,
    /// The number of answers observed in this topic.
    pub answers: u32,
    /// The value of [`Learner::answers`] after the student's latest answer in this topic.
    pub last_answer: u32,
}

/// The model's state for a topic in a course.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Topic {
    /// The topic's difficulty.
    pub difficulty: Belief,
    /// How much practice helps in this topic.
    pub slope: Belief,
}

/// The model's state for a question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Item {
    /// The question's difficulty, relative to its topics.
    pub difficulty: Belief,
    /// How well the question separates stronger students from weaker ones.
    pub discrimination: Belief,
    /// The number of answers observed for the question.
    pub answers: u32,
}

impl Default for Learner {
    fn default() -> Learner {
        Learner { ability: Belief::prior(p::ABILITY_VARIANCE), recent: Fixed::ZERO, answers: 0 }
    }
}

impl Default for Skill {
    fn default() -> Skill {
        let proficiency = Belief::prior(p::PROFICIENCY_VARIANCE);
        Skill { proficiency, recent: Fixed::ZERO, right: 0, answers: 0, last_answer: 0 }
    }
}

impl Default for Topic {
    fn default() -> Topic {
        Topic { difficulty: Belief::prior(p::TOPIC_VARIANCE), slope: Belief::prior(p::SLOPE_VARIANCE) }
    }
}

impl Default for Item {
    fn default() -> Item {
        Item {
            difficulty: Belief::prior(p::ITEM_VARIANCE),
            discrimination: Belief::prior(p::DISCRIMINATION_VARIANCE),
            answers: 0,
        }
    }
}

impl Item {
    /// Creates the state for a question from its author's difficulty tag, which ranges from 1 (easy) to 5 (hard). Tags
    /// outside that range are clamped. The tag influences the estimate as much as a few answers would.
    pub fn tagged(tag: u8) -> Item {
        let tag = f64::from(tag.clamp(1, 5));
        let variance = 1.0 / (1.0 / p::ITEM_VARIANCE + p::TAG_ANSWERS * p::ANSWER_INFORMATION);
        let difficulty =
            Belief { mean: Fixed::from_f64((tag - 3.0) * p::TAG_STEP), variance: Fixed::from_f64(variance) };
        Item { difficulty, ..Item::default() }
    }
}

/// Estimates a student's mastery of a topic: the probability of correctly answering a question of average difficulty.
/// Returns `None` if there are too few answers for an estimate.
pub fn mastery(learner: &Learner, skill: &Skill, topic: &Topic) -> Option<Fixed> {
    if skill.answers < p::MIN_ANSWERS {
        return None;
    }
    // Predict for an average question, which is exactly as hard as its topic.
    let item = Item { difficulty: Belief::prior(0.0), discrimination: Belief::prior(0.0), answers: 0 };
    let terms = Terms::new(learner, &[(skill, topic)], &item);
    Some(Fixed::from_f64(sigmoid(p::SHARPNESS * moderated(terms.logit, terms.variance))))
}
