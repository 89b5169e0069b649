//! Predicts answers and updates the model from them.

use super::fixed::{Fixed, sigmoid};
use super::gaussian::Evidence;
use super::parameters as p;
use super::state::{Item, Learner, Skill, Topic};

/// A student's unaided answer to a graded or checked question.
///
/// Don't use this for repeats on the same day, answers after the tutor's explanation, self-assessments or a language model's
/// opinion.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Answer {
    /// Whether the answer was right.
    pub right: bool,
    /// The number of options to choose from, or `None` if guessing is impossible.
    pub options: Option<u32>,
}

/// The state to update for one of the answered question's topics.
#[derive(Debug)]
pub struct Practised<'a> {
    /// The student's skill in the topic.
    pub skill: &'a mut Skill,
    /// The topic's course-wide state.
    pub topic: &'a mut Topic,
}

/// Selects which parts of the model an answer updates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UpdateScope {
    /// Updates the beliefs about the student, the topics and the question.
    All,
    /// Updates only the beliefs about the student.
    StudentOnly,
}

/// The logit of a right answer, with the intermediate values needed to update the model.
pub(super) struct Terms {
    /// The log-odds of a right answer.
    pub logit: f64,
    /// The variance of the logit.
    pub variance: f64,
    /// The weight of each of the question's topics.
    share: f64,
    /// The student's ability plus their weighted proficiency in the topics.
    competence: f64,
}

impl Terms {
    pub fn new(learner: &Learner, topics: &[(&Skill, &Topic)], item: &Item) -> Terms {
        let share = share(topics.len());
        let mut competence = learner.ability.mean.to_f64();
        let mut variance = learner.ability.variance.to_f64() + item.difficulty.variance.to_f64();
        let mut logit = p::BASE - item.difficulty.mean.to_f64() + p::RECENT_WEIGHT * learner.recent.to_f64();
        for (skill, topic) in topics {
            let practice = practice(skill);
            competence += share * skill.proficiency.mean.to_f64();
            logit += share * (topic.slope.mean.to_f64() * practice - topic.difficulty.mean.to_f64());
            logit += share * (p::TOPIC_RECENT_WEIGHT * skill.recent.to_f64() + p::PRACTICE_WEIGHT * (practice + 1.0));
            let slope_variance = practice * practice * topic.slope.variance.to_f64();
            let topic_variance =
                skill.proficiency.variance.to_f64() + topic.difficulty.variance.to_f64() + slope_variance;
            variance += share * share * topic_variance;
        }
        if topics.iter().any(|(skill, _)| skill.answers > 0 && skill.last_answer == learner.answers) {
            logit += p::SAME_TOPIC;
        }
        logit += competence * (1.0 + item.discrimination.mean.to_f64());
        variance += competence * competence * item.discrimination.variance.to_f64();
        Terms { logit, variance, share, competence }
    }
}

/// Returns the weight of each topic for a question with the given number of topics.
fn share(topics: usize) -> f64 {
    // A question has only a few topics, so the cast is exact.
    #[allow(clippy::cast_precision_loss)]
    let topics = topics.max(1) as f64;
    1.0 / topics
}

/// Returns the amount of practice, which starts at −1 and grows logarithmically with the number of right answers.
fn practice(skill: &Skill) -> f64 {
    libm::log(1.0 + f64::from(skill.right)) - 1.0
}

/// Shrinks a logit towards zero according to its variance. This approximates averaging the logistic function over the
/// logit's distribution.
pub(super) fn moderated(logit: f64, variance: f64) -> f64 {
    logit / libm::sqrt(1.0 + p::MODERATION * variance)
}

/// Raises `p` by the chance of guessing the right option. Returns the new probability and its derivative with respect
/// to `p`.
fn with_guessing(p: f64, options: Option<u32>) -> (f64, f64) {
    let guess = options.map_or(0.0, |options| 1.0 / f64::from(options.max(1)));
    (guess + (1.0 - guess) * p, 1.0 - guess)
}

/// Returns the probability that the student answers the question correctly.
pub fn predict(learner: &Learner, topics: &[(&Skill, &Topic)], item: &Item, options: Option<u32>) -> Fixed {
    let terms = Terms::new(learner, topics, item);
    let p = sigmoid(p::SHARPNESS * moderated(terms.logit, terms.variance));
    Fixed::from_f64(with_guessing(p, options).0)
}

/// Updates the model from one answer.
pub fn observe(
    learner: &mut Learner,
    topics: &mut [Practised<'_>],
    item: &mut Item,
    answer: Answer,
    scope: UpdateScope,
) {
    let known: Vec<(&Skill, &Topic)> = topics.iter().map(|t| (&*t.skill, &*t.topic)).collect();
    let Terms { logit, variance, share, competence } = Terms::new(learner, &known, item);
    let plain = sigmoid(moderated(logit, variance));
    let (expected, lift) = with_guessing(plain, answer.options);
    // With only one option, `lift` is 0 and the answer carries no information.
    let gradient = lift * (plain * (1.0 - plain)).max(p::MIN_SLOPE);
    let evidence = Evidence::new(answer.right, expected.clamp(p::MIN_SLOPE, 1.0 - p::MIN_SLOPE), gradient, variance);
    let error = lift * (f64::from(u8::from(answer.right)) - expected);

    learner.ability.learn(1.0, &evidence);
    learner.recent = moving_average(learner.recent, error, p::RECENT_RATE);
    learner.answers = learner.answers.saturating_add(1);
    for Practised { skill, topic } in topics {
        if scope == UpdateScope::All {
            topic.slope.learn(share * practice(skill), &evidence);
            topic.difficulty.learn(-share, &evidence);
        }
        skill.proficiency.learn(share, &evidence);
        skill.proficiency.drift(p::PROFICIENCY_DRIFT);
        skill.recent = moving_average(skill.recent, error, p::TOPIC_RECENT_RATE);
        skill.right = skill.right.saturating_add(u32::from(answer.right));
        skill.answers = skill.answers.saturating_add(1);
        skill.last_answer = learner.answers;
    }
    if scope == UpdateScope::All {
        item.difficulty.learn(-1.0, &evidence);
        item.discrimination.learn(competence, &evidence);
        item.answers = item.answers.saturating_add(1);
    }
}

/// Updates an exponential moving average with a new value.
fn moving_average(mean: Fixed, value: f64, rate: f64) -> Fixed {
    let mean = mean.to_f64();
    Fixed::from_f64(mean + rate * (value - mean))
}
