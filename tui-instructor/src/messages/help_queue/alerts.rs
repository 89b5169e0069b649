//! Tells the staff that somebody has joined an idle queue, whichever screen is open.

use lectern_frontend::features::messages::help_queue::waiting;
use lectern_proto::v1::{self, EnrollmentType, TicketState};
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::shared::help_queue::{FollowsQueues, QueueStates};

use crate::app::{Cx, Instructor, Model};

/// Returns true if the user has taken this ticket.
pub fn is_mine(ticket: &v1::Ticket, model: &Model) -> bool {
    let username = model.me.as_ref().map_or(&model.account.username, |me| &me.username);
    ticket.state() == TicketState::Taken && ticket.helper.as_ref().is_some_and(|helper| helper.username == *username)
}

/// Returns the title of the terminal's window, while students are waiting.
pub fn window_title(model: &Model) -> Option<String> {
    let count: u32 = model.help_queues.all().map(|(_, found)| waiting(&found.queues)).sum();
    (count > 0).then(|| format!("{count} waiting - Lectern"))
}

impl FollowsQueues for Instructor {
    fn queues(model: &mut Model) -> &mut QueueStates {
        &mut model.help_queues
    }

    fn home(model: &Model) -> Option<&v1::GetHomeResponse> {
        model.cache.home.as_ref()
    }

    fn takes_part(course: &v1::HomeCourse) -> bool {
        !course.help_queues.is_empty() && course.my_type != EnrollmentType::Student as u32
    }

    fn queues_changed(
        course: &str,
        before: Option<&v1::GetHelpQueueResponse>,
        now: &v1::GetHelpQueueResponse,
        cx: &mut Cx<'_>,
    ) {
        // Somebody who is with a student must not be interrupted, and knows whom they have put back.
        let Some(before) = before.filter(|it| !it.tickets.iter().any(|ticket| is_mine(ticket, cx.model))) else {
            return;
        };

        let was_idle =
            |queue: &v1::HelpQueue| !before.queues.iter().any(|it| it.number == queue.number && it.waiting > 0);
        if let Some(queue) = now.queues.iter().find(|queue| queue.waiting > 0 && was_idle(queue)) {
            cx.ring_bell();
            cx.toast(Tone::Plain, format!("A student of {course} is waiting in {}.", queue.place));
        }
    }
}
