//! What staff see first: their courses, and the work that waits for them.

pub mod keys;
mod overview;
pub mod queries;
pub mod screen;
mod summary;
mod tasks;
#[cfg(test)]
pub mod tests;
pub mod waiting;

pub use queries::{Agenda, ChartData, Charts, Home, Me};
