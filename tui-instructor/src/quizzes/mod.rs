//! Quizzes, their questions and practice.

pub mod bank;
pub mod mastery;
pub mod proctoring;
pub mod quiz;
