//! Adaptive practice, based on each student's mastery of topics. Mastery is stored in the replicated state.
//!
//! The mastery model is in `records/mastery/` and doesn't access tables. This module feeds answers to the model and
//! uses the model's estimates:
//!
//! ```text
//! quiz attempt ends ──► quiz_evidence.rs: first answers ──┬─► learning.rs: student, topics, items
//!                                                         └─► kept until its student may know the scores, then the same
//! practise ──► rounds/: which topic, which question ──► answer ──► learning.rs, and rounds/: misses and reviews
//!                  └─ reserved_items.rs: never one that a quiz may still ask, nor a variant of it
//! ```
//!
//! * In a quiz, only a student's first answer to a question counts. In practice, a question counts once a day, and its
//!   family twice (`records/quizzes/practice/family.rs`).
//! * Mastery must not reveal scores that a quiz hides. While scores are hidden, the answers don't affect mastery. They
//!   are deferred until the scores are shown.
//! * Assignments count too, but are never stored in the model (`records/coursework.rs`).
//! * After a wrong answer, the next new question is no harder, unless only harder ones can count.
//! * The work per command is bounded. A command processes one attempt or one practice question, plus a few deferred
//!   attempts (`LessonRecord`).

pub(crate) mod asking;
mod fit;
pub(crate) mod mistakes;
pub(crate) mod release;
mod rounds;
pub(crate) mod views;

#[cfg(test)]
mod tests;
