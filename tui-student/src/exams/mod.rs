//! Timed assignments, such as programming exams. The assignment screen and the workbench embed these parts.

pub mod clock;
pub mod command;
pub mod keys;
pub mod start;
#[cfg(test)]
mod tests;
