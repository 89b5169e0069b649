//! Grades hand-written tests by the lines that they printed for the instructor.
//!
//! [`record`] guesses once which lines of the solution's run are tests, and the instructor sees its choice. [`read`]
//! then looks for exactly those lines in a submission's run, and gives up if it would have to guess.

mod evidence;
mod index;
mod masks;
mod reading;
mod recording;
mod summaries;
#[cfg(test)]
mod tests;
mod unchecked;
mod words;

pub(crate) use evidence::{Contradiction, contradiction};
pub(crate) use masks::{has_line, last_line};
pub(crate) use reading::explanations;
pub use reading::read;
pub use recording::{ChangedLine, Recording, Samples, record};
pub(crate) use summaries::{names_failed_test, resembles_test};
pub(crate) use unchecked::unchecked_change;
