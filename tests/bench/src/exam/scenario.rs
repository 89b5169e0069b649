//! What happens when. All times count from the signal to start.

use std::time::Duration;

use clap::{Args, ValueEnum};

use super::paper::QUESTIONS;
use crate::deadline::failure::Failure;
use crate::history::Term;

/// The time within which everybody starts.
const START_WINDOW: Duration = Duration::from_secs(5);
const ANSWER_INTERVAL: Duration = Duration::from_secs(10);
/// The time within which the apps of a rush sign in.
const RUSH_WINDOW: Duration = Duration::from_secs(10);
/// Students begin to submit within this time. With `ADDED_TIME` after it, that is the last 30 seconds.
const SUBMIT_WINDOW: Duration = Duration::from_secs(25);
/// What the proctor adds. Nobody plans to work in it, so the last answers have this long to arrive.
pub const ADDED_TIME: Duration = Duration::from_secs(5);

/// The kind of exam.
#[derive(Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub enum Mode {
    /// Answer 40 questions, one every ten seconds.
    #[default]
    Quiz,
    /// Download starter files, and submit them in the last 30 seconds.
    Programming,
}

impl Mode {
    pub fn name(self) -> &'static str {
        match self {
            Self::Quiz => "quiz",
            Self::Programming => "programming",
        }
    }
}

/// What the hall does.
#[derive(Args, Clone, Copy, Default)]
pub struct Scenario {
    /// The kind of exam.
    #[arg(long, value_enum, default_value = "quiz")]
    pub mode: Mode,
    /// How many students sit the exam, up to 3,000.
    #[arg(long, value_name = "N", default_value_t = 2_000, value_parser = clap::value_parser!(u32).range(2..=3_000))]
    pub students: u32,
    /// The time over which they sign in.
    #[arg(long, value_name = "S", default_value_t = 120, value_parser = clap::value_parser!(u32).range(..=600))]
    pub sign_in_seconds: u32,
    /// The time limit, from 20 to 400 seconds. Answers keep their rate, so a shorter quiz leaves questions unanswered.
    #[arg(long, value_name = "S", default_value_t = 400, value_parser = clap::value_parser!(u32).range(20..=400))]
    pub seconds: u32,
    /// Early in the exam, let this many other students sign in within ten seconds, from the same address.
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = clap::value_parser!(u32).range(..=3_000))]
    pub rush: u32,
    /// What happens to the leader, late in the exam.
    #[arg(long, value_name = "HOW", value_enum, default_value = "kill")]
    pub failure: Failure,
    /// Play in the first week of the term instead of the twelfth. That is much quicker to prepare.
    #[arg(long)]
    pub first_week: bool,
}

impl Scenario {
    /// Returns the number of student apps. Those of the rush have the highest numbers.
    pub fn apps(self) -> u32 {
        self.students + self.rush
    }

    pub fn term(self) -> Term {
        if self.first_week { Term::FIRST_WEEK } else { Term::WEEK_12 }
    }

    pub fn time_limit(self) -> Duration {
        Duration::from_secs(self.seconds.into())
    }

    /// Returns when a student signs in, counted from the first one.
    pub fn arrival(self, student: u32) -> Duration {
        Duration::from_secs(self.sign_in_seconds.into()) * student / self.students
    }

    pub fn start(self, student: u32) -> Duration {
        START_WINDOW * student / self.students
    }

    pub fn rush_arrival(self, app: u32) -> Duration {
        START_WINDOW + self.time_limit() / 20 + RUSH_WINDOW * (app - self.students) / self.rush
    }

    /// Returns when a student answers. The class's answers are spread evenly.
    pub fn answers(self, student: u32) -> impl Iterator<Item = Duration> {
        let first = ANSWER_INTERVAL * student / self.students;
        let end = self.start(student) + self.time_limit();
        (0..QUESTIONS).map(move |number| first + ANSWER_INTERVAL * number).take_while(move |time| *time < end)
    }

    pub fn submission(self, student: u32) -> Duration {
        self.time_limit().saturating_sub(self.submit_window() * (self.students - student) / self.students)
    }

    pub fn correction(self) -> Duration {
        self.time_limit() * 2 / 5
    }

    pub fn time_added(self) -> Duration {
        self.time_limit() / 2
    }

    /// Returns when the leader fails. In a programming exam, half of the class have submitted by then.
    pub fn leader_fails(self) -> Duration {
        match self.mode {
            Mode::Quiz => self.time_limit() * 3 / 4,
            Mode::Programming => self.submission(self.students / 2),
        }
    }

    fn submit_window(self) -> Duration {
        SUBMIT_WINDOW.min(self.time_limit() / 2)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whole_exam_has_all_answers_and_late_submissions() {
        let scenario = Scenario { students: 2_000, seconds: 400, ..Scenario::default() };
        for student in 0..scenario.students {
            assert_eq!(scenario.answers(student).count(), 40);

            let end = scenario.start(student) + scenario.time_limit() + ADDED_TIME;
            let left = end.saturating_sub(scenario.submission(student));
            assert!((ADDED_TIME..=Duration::from_secs(30)).contains(&left), "{student}: {left:?}");
        }
    }
}
