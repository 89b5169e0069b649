//! Tells the student about their turn, whichever screen is open.

use lectern_proto::v1::{self, TicketState};
use lectern_tui_kit::action::Scope;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::{Cx, Tone};
use lectern_tui_kit::shared::help_queue::{FollowsQueues, QueueStates};
use lectern_tui_kit::text;
use ratatui::text::Line;

use super::keys::QUEUE_SCOPE;
use super::wording;
use crate::app::model::Model;
use crate::app::program::Student;
use crate::ui::keys::HELP_QUEUE;

/// Returns the student's ticket with its course. Of several, returns the one that is nearest to its turn.
pub fn ticket(model: &Model) -> Option<(&str, &v1::Ticket)> {
    let tickets = model.help_queues.all().filter_map(|(course, _)| Some((course, model.ticket(course)?)));
    tickets.min_by_key(|(_, ticket)| (ticket.state() != TicketState::Taken, !ticket.not_found, ticket.position))
}

/// Returns the notice for the title line.
pub fn notice(model: &Model) -> String {
    ticket(model).map_or_default(|(_, ticket)| format!("{}  ", wording::short_standing(ticket)))
}

/// Returns the title of the terminal's window, while the student is in a queue.
pub fn window_title(model: &Model) -> Option<String> {
    ticket(model).map(|(_, ticket)| wording::window_title(ticket))
}

/// Returns the home screen's line about the student's ticket, or else about the open queues. A turn has the banner.
pub fn home_line(model: &Model) -> Option<String> {
    if let Some((_, ticket)) = ticket(model) {
        return (!needs_banner(ticket))
            .then(|| format!("{} Press {HELP_QUEUE} for the help queue.", wording::standing(ticket)));
    }

    let mut courses = model.current_courses().filter(|it| !model.is_staff_in(it));
    let (course, queue) = courses.find_map(|it| Some((it, model.open_queues(it).next()?)))?;
    let until = lectern_frontend::features::messages::help_queue::closing_time(queue);
    let place = text::fit(&text::clean(&queue.place), 24, "...");
    Some(format!("Office hours for {course} in {place} until {until}. Press {HELP_QUEUE} to join."))
}

fn needs_banner(ticket: &v1::Ticket) -> bool {
    ticket.state() == TicketState::Taken || ticket.not_found
}

impl FollowsQueues for Student {
    fn queues(model: &mut Model) -> &mut QueueStates {
        &mut model.help_queues
    }

    fn home(model: &Model) -> Option<&v1::GetHomeResponse> {
        model.home.as_ref()
    }

    fn takes_part(course: &v1::HomeCourse) -> bool {
        course.ticket.is_some()
    }

    fn queues_changed(
        course: &str,
        before: Option<&v1::GetHelpQueueResponse>,
        now: &v1::GetHelpQueueResponse,
        cx: &mut Cx<'_, Self>,
    ) {
        if cx.model.is_staff_in(course) {
            return;
        }

        let ended = before.and_then(|it| it.ended.as_ref());
        let before = before.and_then(|it| it.tickets.first());
        let Some(ticket) = now.tickets.first().or(now.ended.as_ref()) else { return };
        if wording::rings(before, ticket) {
            cx.ring_bell();
        }
        if before.is_some() && now.tickets.is_empty() {
            let tone = if ticket.state() == TicketState::Removed { Tone::Bad } else { Tone::Plain };
            cx.toast(tone, wording::standing(ticket));
        } else if !now.tickets.is_empty() && ended.is_some_and(|it| it.number == ticket.number) {
            cx.toast(Tone::Plain, "The staff have restored your place in the queue.");
        }
    }

    fn queue_banner(model: &Model, top: &Scope, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let Some((_, ticket)) = ticket(model) else { return Vec::new() };
        if !needs_banner(ticket) || top.name == QUEUE_SCOPE.name {
            return Vec::new();
        }

        let offer = ctx.key_hint(&format!(" Press {HELP_QUEUE}."));
        let (advice, style) = match (ticket.not_found, offer.is_empty()) {
            (false, _) => ("", ctx.theme.good),
            (true, false) => (offer.as_str(), ctx.theme.warn),
            (true, true) => (" Resume from the home screen.", ctx.theme.warn),
        };
        text::wrapped(&format!("{}{advice}", wording::standing(ticket)), width, ctx.theme.title.patch(style)).collect()
    }
}
