//! Quizzes: questions, attempts and scores. In the code, an item is a question in the course's question bank.

pub(crate) mod attempt;
pub(crate) mod bank;
pub(crate) mod beliefs;
pub(crate) mod draw;
pub(crate) mod practice;
pub(crate) mod quiz;
pub(crate) mod regrade;
pub(crate) mod reserved_items;
pub(crate) mod results;
pub(crate) mod right_answers;
pub(crate) mod score;
pub(crate) mod time;
pub(crate) mod written;
