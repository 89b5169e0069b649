//! Takes the roster from a Moodle course, and sends it the posted grades.
//!
//! All of this runs on the instructor's computer, and the server knows nothing of it. Each run compares both sides
//! anew, so an interrupted one is resumed by running it again. Only the [`link`] is kept between runs, and a column's
//! cells while its maximum changes.

pub mod args;
pub mod command;
mod form;
mod grades;
pub mod keys;
mod link;
mod matching;
mod roster;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_client::Reason;
use lectern_frontend::session::Error;

/// A note names at most this many people.
const MAX_NAMES: usize = 20;

/// Converts a failure to use Moodle. It is never transient, because that would blame Lectern's own server.
#[expect(clippy::needless_pass_by_value, reason = "`map_err` passes the error by value")]
fn failed(error: lectern_frontend::lti::Error) -> Error {
    let is_unreachable = matches!(
        error,
        lectern_frontend::lti::Error::Unreachable { .. } | lectern_frontend::lti::Error::NoReply { .. }
    );
    let reason = if is_unreachable { Reason::MoodleUnreachable } else { Reason::MoodleRefused };
    Error::rejected(reason, lectern_frontend::text::clean(&error.to_string()))
}

/// Joins names, and only counts the last ones if there are many.
fn list_names(names: &[&str]) -> String {
    match names.split_at_checked(MAX_NAMES) {
        Some((shown, others)) if !others.is_empty() => format!("{} and {} more", shown.join(", "), others.len()),
        _ => names.join(", "),
    }
}
