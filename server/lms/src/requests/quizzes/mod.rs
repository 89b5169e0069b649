//! Quizzes: the question bank, quiz settings, attempts and scoring. In the code, a question in the bank is called an
//! item.
//!
//! A quiz is an assignment with submission type `quiz` (docs/decisions/0020). The assignment holds the title, dates,
//! overrides, allowed attempts, group and posting policy. The questions are stored in a separate record. A finished
//! attempt becomes an ordinary submission, and its score becomes the grade. So the gradebook, the late and missing
//! policies, receipts and the audit log need no special handling for quizzes.
//!
//! ```text
//! begin ──► draw (records/quizzes/draw.rs): items, versions, order of options are written into the attempt
//!   │
//!   ├─ save, save, save: each answer with a revision of its own (attempts.rs)
//!   │
//!   └─► handed in, or time over (rules/quizzes/closing.rs) ──► completion::complete: marked, handed in, graded
//!                                                        ▲
//!                         regrade.rs scores again what was handed in
//! ```
//!
//! * An attempt's questions are determined by the log entry that starts the attempt. Later edits to the questions don't
//!   affect the attempt.
//! * Attempts are timed by cluster time. A client disconnect, a node failure or an election doesn't change the saved
//!   attempt.
//! * Correct answers are exposed only by `records/quizzes/results/` and by the staff-only question bank requests.
//! * Scores are exact. Points are in ten-thousandths and numeric answers are decimals
//!   (`crates/grading/src/decimal.rs`), so no floating point is used.

pub(crate) mod attempts;
pub(crate) mod bank;
pub(crate) mod content;
#[cfg(test)]
pub(crate) mod fixture;
pub(crate) mod practice;
pub mod proctoring;
pub(crate) mod regrade;
pub(crate) mod settings;
pub(crate) mod statistics;
#[cfg(test)]
mod tests;

pub(crate) use attempts::{finish_quiz_attempt, save_answer, start_quiz_attempt};
pub use attempts::{get_quiz_attempt, list_quiz_attempts};
pub(crate) use bank::{archive_item, create_items, update_item};
pub use bank::{check_items, get_item, list_items};
pub(crate) use practice::asking::{answer_practice, practise, set_explanation_style};
pub(crate) use practice::release::release_items;
pub use practice::views::{get_topic_map, list_mastery};
pub(crate) use regrade::regrade_item;
pub use settings::get_quiz;
pub(crate) use settings::set_quiz;
pub use statistics::get_item_statistics;
