//! Decides that a question is answered without the model, because the student would wait too long for it.

use std::fmt;
use std::time::Duration;

use lectern_frontend::features::messages::tutor::describe_wait;

use super::question::Shared;
use crate::model::queue::Ticket;
use crate::rules::context::QuestionContext;

/// Why the model isn't asked. `Display` writes the note for the student.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Busy {
    Full,
    /// The question would wait this long for its turn.
    For(Duration),
}

/// A place in the model's queue, or the reason that a question has none.
pub(super) type Place = Result<Ticket, Busy>;

/// Gives up a place that is too far back. A student who asks for more on an answer has chosen to wait.
pub(super) fn unless_far_back(shared: &Shared, asked: &QuestionContext, place: Place) -> Place {
    let ticket = place?;
    let wait = shared.tutor.wait_for_turn(&ticket);
    if wait.as_secs() > shared.config.limits.wait_seconds && !asked.wants_more() {
        return Err(Busy::For(wait));
    }
    Ok(ticket)
}

impl fmt::Display for Busy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Busy::Full => f.write_str("The language model's queue is full. For its answer, say \"explain\" later."),
            Busy::For(wait) => {
                let wait = describe_wait(wait.as_secs());
                write!(f, "The language model is busy for {wait}. To wait for its answer, say \"explain\".")
            }
        }
    }
}
