//! Integration tests of the tutor's answers.

mod answers;
mod attacks;
mod common;
mod streams;
