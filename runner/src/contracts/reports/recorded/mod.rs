//! Grades hand-written tests by the lines that they printed for the instructor.
//!
//! [`record`] guesses once which lines of the solution's run are tests, and the instructor sees its choice. [`read`]
//! then looks for exactly those lines in a submission's run, and gives up if it would have to guess.

mod index;
mod masks;
mod reading;
mod recording;
mod stored;
mod summaries;
#[cfg(test)]
mod tests;
mod unchecked;
mod words;

pub(crate) use masks::{has_line, last_line};
pub use reading::read;
pub use recording::{ChangedLine, Recording, Samples, record};
pub(crate) use stored::contradicts;
pub(crate) use summaries::resembles_test;
pub(crate) use unchecked::unchecked_change;
