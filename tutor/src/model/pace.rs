//! Estimates how long a student has to wait for the model, from how long its recent answers took.

use std::time::Duration;

/// The time assumed for an answer until one is measured. Even so, a whole class can't be served at once.
const ASSUMED_ANSWER: Duration = Duration::from_secs(10);
/// The weight of the latest answer in the moving averages.
const LEARNING_RATE: f64 = 0.3;

/// How long an answer takes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Deserialize, serde::Serialize)]
pub struct Timing {
    /// The time until the first word.
    pub first_word: Duration,
    /// The time until the last word.
    pub total: Duration,
}

/// The moving averages of a model's timings.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Pace(Option<Timing>);

impl Pace {
    pub const INSTANT: Pace = Pace(Some(Timing { first_word: Duration::ZERO, total: Duration::ZERO }));

    /// Starts from what `setup` measured, unless there already is a measurement.
    pub fn start_from(&mut self, timing: Option<Timing>) {
        self.0 = self.0.or(timing);
    }

    pub fn record(&mut self, latest: Timing) {
        let mean = self.0.unwrap_or(latest);
        let mix = |mean: Duration, latest: Duration| mean.mul_f64(1.0 - LEARNING_RATE) + latest.mul_f64(LEARNING_RATE);
        self.0 =
            Some(Timing { first_word: mix(mean.first_word, latest.first_word), total: mix(mean.total, latest.total) });
    }

    /// Returns the wait for a turn behind this many rounds of answers.
    pub fn until_turn(&self, rounds: usize) -> Duration {
        self.0.map_or(ASSUMED_ANSWER, |it| it.total).saturating_mul(u32::try_from(rounds).unwrap_or(u32::MAX))
    }

    /// Returns the wait for the first word, behind this many rounds of answers.
    pub fn until_first_word(&self, rounds: usize) -> Duration {
        self.until_turn(rounds).saturating_add(self.0.unwrap_or_default().first_word)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn follows_recent_answers() {
        let timing =
            |first, total| Timing { first_word: Duration::from_secs(first), total: Duration::from_secs(total) };
        let mut pace = Pace::default();
        pace.start_from(Some(timing(40, 100)));
        assert_eq!(pace.until_first_word(2).as_secs(), 240);

        for _ in 0..20 {
            pace.record(timing(1, 3));
            pace.start_from(Some(timing(40, 100)));
        }
        assert_eq!(pace.until_first_word(2).as_secs(), 7);
    }
}
