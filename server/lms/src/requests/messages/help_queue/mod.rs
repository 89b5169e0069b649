//! The help queue for office hours. `docs/reference/help-queue.md` has its rules.
//!
//! A ticket is a private thread with a place in a queue. The thread holds the question and any replies, and deleting it
//! deletes the ticket. Students join in `joining.rs`, and staff serve them in `serving.rs`.

pub(crate) mod answers;
mod joining;
mod serving;
mod statistics;
mod tickets;
mod undo;

use lectern_proto::internal::v1::{HelpQueueRecord, TicketRecord};
use lectern_proto::v1::{self, TicketState};

use self::tickets::Presenter;
use crate::access::prelude::*;
use crate::records::help_queue::{self, HOUR_MS, Line, MAX_QUEUES, UNDO_MS, work};
use crate::rules::help_queue as changes;
use crate::rules::quizzes::exams;

pub use answers::list_test_answers;
pub(crate) use answers::set_test_answer;
pub use joining::preview_ticket;
pub(crate) use joining::{join_help_queue, update_ticket};
pub(crate) use serving::{handle_tickets, take_tickets};
pub use statistics::get_help_statistics;
pub use tickets::get_ticket;
pub(crate) use undo::undo_ticket_change;

/// How many hours ahead a queue's closing time may be.
const MAX_OPEN_HOURS: i64 = 24;

pub(crate) fn open_help_queue(
    tx: &mut Tx<'_, '_>,
    request: &v1::OpenHelpQueueRequest,
) -> Result<v1::OpenHelpQueueResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let place = validate::line("place", &request.place)?;
    let now_ms = tx.now_ms();
    if request.closes_at_ms <= now_ms || request.closes_at_ms > now_ms + MAX_OPEN_HOURS * HOUR_MS {
        return refuse(because::bad_help_queue_closing(&MAX_OPEN_HOURS));
    }

    let line = Line::read(&*tx.store, access.course.id())?;
    let mut queue = match line.queue_at(&place, now_ms) {
        Some(queue) => queue.clone(),
        None if line.queues.len() == MAX_QUEUES && help_queue::is_current(&line.queues[0], now_ms) => {
            return refuse(because::too_many_help_queues(&MAX_QUEUES));
        }
        None => HelpQueueRecord {
            course_id: access.course.course_id.clone(),
            number: line.queues.last().map_or(1, |last| last.number + 1),
            place,
            opened_at_ms: now_ms,
            closes_at_ms: 0,
        },
    };

    queue.closes_at_ms = request.closes_at_ms;
    changes::save_queue(tx, &queue);
    Ok(v1::OpenHelpQueueResponse { queue: Some(line.queue_to_proto(&queue, now_ms)) })
}

pub(crate) fn close_help_queue(
    tx: &mut Tx<'_, '_>,
    request: &v1::CloseHelpQueueRequest,
) -> Result<v1::CloseHelpQueueResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let now_ms = tx.now_ms();
    let line = Line::read(&*tx.store, access.course.id())?;
    let mut queue = named_queue(&line, &access, &request.place, now_ms)?.clone();
    if help_queue::is_open(&queue, now_ms) {
        queue.closes_at_ms = now_ms;
        changes::save_queue(tx, &queue);
    }

    let mut removed = Vec::new();
    for mut ticket in line.tickets {
        let is_in_line = ticket.queue == queue.number && help_queue::state(&ticket) != TicketState::Taken;
        if request.clear && is_in_line && work::is_open_to_staff(&tx.view(), &access, &ticket)? {
            changes::set_state_as_staff(tx, &mut ticket, TicketState::Removed);
            removed.push(ticket);
        }
    }
    changes::save(tx, &mut removed)?;

    Ok(v1::CloseHelpQueueResponse {
        queue: Some(Line::read(&*tx.store, access.course.id())?.queue_to_proto(&queue, now_ms)),
        removed: count(removed.len()),
    })
}

/// Returns a course's queues, with the tickets that the caller may see.
pub fn get_help_queue(view: &View<'_>, request: &v1::GetHelpQueueRequest) -> Result<v1::GetHelpQueueResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let mut response = v1::GetHelpQueueResponse { now_ms: view.now_ms, ..v1::GetHelpQueueResponse::default() };
    if access.is_staff() {
        let line = Line::with_results(view.store, access.course.id(), view.now_ms)?;
        response.queues = shown_queues(&line, view.now_ms);
        response.tickets = Presenter::new(view, &access, &line).tickets(&line.tickets)?;
        return Ok(response);
    }

    if let Some(exam) = exams::running(view.store, view.actor.user_id())?.first() {
        response.running_exam = exam.name();
        return Ok(response);
    }

    let line = Line::shared(view.store, access.course.id())?;
    response.queues = shown_queues(&line, view.now_ms);
    response.tickets.extend(own_ticket(view, &access, &line, line.ticket_of(view.actor.user_id()))?);
    if response.tickets.is_empty() {
        let recent = help_queue::ended_recently(view.store, access.course.id(), view.now_ms)?;
        let last = recent.iter().find(|ticket| help_queue::is_member(ticket, view.actor.user_id()));
        let just_ended = last.filter(|ticket| help_queue::ended_at_ms(ticket) > Some(view.now_ms - UNDO_MS));
        response.ended = own_ticket(view, &access, &line, just_ended)?;
    }
    Ok(response)
}

/// Adds the course's queues and the caller's ticket to the home screen.
pub(crate) fn add_help_to_home(view: &View<'_>, access: &CourseAccess, course: &mut v1::HomeCourse) -> Result<()> {
    let user_id = view.actor.user_id();
    let line = Line::shared(view.store, access.course.id())?;
    let queues = shown_queues(&line, view.now_ms);
    if queues.is_empty() || access.require_open().is_err() {
        return Ok(());
    }
    if !access.is_staff() && !exams::running(view.store, user_id)?.is_empty() {
        return Ok(());
    }

    course.help_queues = queues;
    course.ticket = own_ticket(view, access, &line, line.ticket_of(user_id))?;
    Ok(())
}

fn own_ticket(
    view: &View<'_>,
    access: &CourseAccess,
    line: &Line,
    ticket: Option<&TicketRecord>,
) -> Result<Option<v1::Ticket>> {
    let Some(mut ticket) = ticket.cloned() else { return Ok(None) };
    work::refresh(view.store, &mut ticket, view.now_ms)?;
    Ok(Some(Presenter::new(view, access, line).ticket(&ticket)?))
}

fn shown_queues(line: &Line, now_ms: i64) -> Vec<v1::HelpQueue> {
    line.shown_queues(now_ms).into_iter().map(|queue| line.queue_to_proto(queue, now_ms)).collect()
}

fn named_queue<'a>(line: &'a Line, access: &CourseAccess, place: &str, now_ms: i64) -> Result<&'a HelpQueueRecord> {
    line.choose_queue(&access.course.slug, &validate::optional_line("place", place)?, now_ms)
}

fn count(length: usize) -> u32 {
    u32::try_from(length).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests;
