//! Integration tests of the tutor's answers.

mod answers;
mod attacks;
mod campus;
mod common;
mod setup;
mod streams;
