//! Automatic tests: their results, and running the public ones.

pub mod check;
pub mod public_tests;
pub mod remote_tests;
pub mod runner;
pub mod visibility;
