//! The leak check, which decides whether a sentence reveals an answer. Each sentence is checked before the student sees
//! it.
//!
//! The tutor can't read answer keys. Instead, the cluster gives it a [`Fingerprint`](lectern_proto::fingerprint::Fingerprint)
//! for each question. A fingerprint can test whether a sentence matches a correct answer without revealing that answer.
//!
//! Mentioning a number isn't always a leak: the tutor may repeat a number from the question, calculate with it, or ask
//! about it. A guarded number is always allowed as an operand in a calculation that is still to be done. In other
//! positions, these rules apply:
//!
//! - A number that already appeared in the conversation leaks if it is stated as a result ("which is …", "= …", "should
//!   be …") outside a question.
//! - A new number leaks anywhere outside a question. Inside a question, it leaks only if it is stated as a result.
//!
//! A negated question ("wouldn't that be …?") is rhetorical, and is treated as a statement.
//!
//! A correct answer that is a word or a phrase leaks if it is stated as the answer. Merely mentioning it is allowed,
//! because a multiple-choice question has already listed all options. However, if the answer has several words and
//! hasn't appeared in the conversation, it leaks in any statement.
//!
//! For a program, the solution is code, so only new code is withheld. In an answer about anything else, code is
//! withheld if it resembles the solution of an open task ([`OpenTasks`]).
//!
//! For other work without an answer key, the guard infers the expected answer from the questions in the conversation, and applies
//! the same rules ([`Guard::with_question`]).

mod answer;
mod arithmetic;
mod code;
mod guard;
mod open_tasks;
#[cfg(test)]
mod tests;

pub use answer::Subject;
pub use code::is_about_programs;
pub use guard::{Guard, Verdict};
pub use open_tasks::OpenTasks;
