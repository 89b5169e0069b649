//! What a student can practise: the course's topics, the families of questions in each, and the student's progress.

mod day;
mod family;
mod progress;
mod topics;

pub(crate) use day::Day;
pub(crate) use family::{Family, Member};
pub(crate) use progress::{Progress, reviews_due};
pub(crate) use topics::{PracticeTopic, PracticeTopics};
