//! Quizzes and practice questions.

pub mod practice;
pub mod quiz;
pub mod quiz_json;
pub mod rounds;
