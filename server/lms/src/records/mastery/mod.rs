//! Estimates a student's mastery of each topic from their answers.
//!
//! An item is a question that belongs to one or more topics. Each answer to an item is right or wrong. The probability
//! of a right answer is the logistic function of this sum:
//!
//! ```text
//! BASE + ability(student) + proficiency(student, topic) − difficulty(topic) − difficulty(item)
//!      + slope(topic) · practice                      some topics are learnt faster than others
//!      + discrimination(item) · (ability + proficiency)      some items separate the able from the others more sharply
//!      + what the latest answers say beyond all that: overall, in this topic, and whether the topic was the last one, too
//! ```
//!
//! Each unknown in the first three lines is a [`Belief`], which has a mean and a variance. An answer updates the
//! beliefs with a linearised form of Bayes' rule (an extended Kalman filter with diagonal covariance). The more
//! uncertain a belief is, the more it moves. So the estimate for a new item converges quickly if the students are well
//! known. Likewise, the estimate for a new student converges quickly if the items are well known.
//!
//! There is no training run, and the constants in `parameters.rs` are fixed. An answer costs O(number of the item's
//! topics). The state is a few integers ([`Fixed`]) per student, topic and item. The same answers in the same order
//! produce the same state on every node.
//!
//! The caller must pass only a student's unaided answers to checked items (see [`Answer`]). With fewer than
//! [`MIN_ANSWERS`] answers in a topic, there is no estimate.
//!
//! See `tutor/README.md` for the model's accuracy and how it was measured.

mod choice;
mod fixed;
mod gaussian;
mod model;
mod parameters;
mod state;
mod style;
#[cfg(test)]
mod tests;

pub use choice::{Candidate, SelectionParams, next_item};
pub use fixed::Fixed;
pub use gaussian::Belief;
pub use model::{Answer, Practised, UpdateScope, observe, predict};
pub use parameters::MIN_ANSWERS;
pub use state::{Item, Learner, Skill, Topic, mastery};
pub use style::{Style, is_beginning, is_secure, style};
