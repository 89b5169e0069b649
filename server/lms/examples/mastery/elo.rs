//! The baseline that the mastery model is compared with. It averages two Elo models: the first rates students and
//! questions, and the second also rates topics.

use std::collections::HashMap;
use std::hash::Hash;

use lectern_lms::mastery::UpdateScope;

use crate::{Event, Model};

/// An Elo rating, and the number of answers it is based on.
#[derive(Clone, Copy, Default)]
struct Rating {
    value: f64,
    answers: f64,
}

impl Rating {
    /// Adjusts the rating by the prediction error. The learning rate starts at `initial_rate` and decays with each
    /// answer.
    fn learn(&mut self, error: f64, initial_rate: f64, decay: f64) {
        self.value += initial_rate / (1.0 + decay * self.answers) * error;
        self.answers += 1.0;
    }
}

/// The ratings of both Elo models. `student` and `item` belong to the first model, and the other fields to the second.
/// If a question has several topics, the second model averages their ratings.
#[derive(Default)]
pub struct Blend {
    student: HashMap<usize, Rating>,
    item: HashMap<usize, Rating>,
    ability: HashMap<usize, Rating>,
    proficiency: HashMap<(usize, usize), Rating>,
    ease: HashMap<usize, Rating>,
    topic_ease: HashMap<usize, Rating>,
}

fn rating<K: Eq + Hash>(ratings: &HashMap<K, Rating>, key: &K) -> f64 {
    ratings.get(key).copied().unwrap_or_default().value
}

fn probability(logit: f64) -> f64 {
    1.0 / (1.0 + (-logit).exp())
}

impl Model for Blend {
    fn step(&mut self, event: &Event, learns: UpdateScope) -> f64 {
        let Event { student, item, topics, right, .. } = event;
        let topic_ratings =
            topics.iter().map(|topic| rating(&self.proficiency, &(*student, *topic)) + rating(&self.topic_ease, topic));
        #[allow(clippy::cast_precision_loss)]
        let topic_mean = topic_ratings.sum::<f64>() / topics.len() as f64;
        let first_logit = rating(&self.student, student) + rating(&self.item, item);
        let second_logit = rating(&self.ability, student) + rating(&self.ease, item) + topic_mean;
        let right = f64::from(u8::from(*right));
        let (first_error, second_error) = (right - probability(first_logit), right - probability(second_logit));

        self.student.entry(*student).or_default().learn(first_error, 1.0, 0.05);
        self.ability.entry(*student).or_default().learn(second_error, 0.5, 0.1);
        for topic in topics {
            let proficiency = self.proficiency.entry((*student, *topic)).or_default();
            // Cap the count, so that the learning rate never drops below a tenth of its initial value.
            proficiency.answers = proficiency.answers.min(90.0);
            proficiency.learn(second_error, if right > 0.5 { 0.7 } else { 0.35 }, 0.1);
        }
        if matches!(learns, UpdateScope::All) {
            self.item.entry(*item).or_default().learn(first_error, 1.0, 0.05);
            self.ease.entry(*item).or_default().learn(second_error, 0.8, 0.05);
            for topic in topics {
                self.topic_ease.entry(*topic).or_default().learn(second_error, 0.4, 0.02);
            }
        }
        probability(f64::midpoint(first_logit, second_logit))
    }
}
