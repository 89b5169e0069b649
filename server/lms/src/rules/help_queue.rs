//! Stores help queues and tickets, and tells those whom a change concerns.
//!
//! ```text
//! paused ◄──► waiting ◄──► taken ──► done
//!    └───────────┴──► left or removed
//! ```
//!
//! A ticket's change reaches its students, the staff, and the students whose position moves. The rest of the course
//! hears only that a queue has opened or closed.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{
    AssignmentRecord, CheckRecord, HelpQueueRecord, ScheduledHelp, TicketChange, TicketRecord, TicketStatus,
};
use lectern_proto::v1::{CheckReport, EventKind, TestVisibility, TicketState};

use crate::access::prelude::*;
use crate::records::help_queue::{self, LINGER_MS, Line, answers, work};
use crate::rules::checks::public_runs;
use crate::rules::schedule;

/// How many of a ticket's changes can be undone.
const MAX_CHANGES: usize = 5;

/// Stores a queue whose closing time is new, and tells the course.
pub(crate) fn save_queue(tx: &mut Tx<'_, '_>, queue: &HelpQueueRecord) {
    tx.put(tables::HelpQueues, (queue.course_id(), queue.number), queue);
    announce(tx, queue);
}

/// Makes the course's home screens reload, and schedules the queue's next step.
fn announce(tx: &mut Tx<'_, '_>, queue: &HelpQueueRecord) {
    tx.event(EventKind::HelpQueue, queue.course_id(), "", Audience::Staff);
    tx.event(EventKind::Course, queue.course_id(), &queue.course_id, Audience::Course);

    let delay_ms = if help_queue::is_open(queue, tx.now_ms()) { 0 } else { LINGER_MS };
    let id = format!("help {} {}", queue.course_id, queue.number);
    let job = ScheduledHelp { course_id: queue.course_id.clone(), number: queue.number };
    schedule::at(tx, queue.closes_at_ms + delay_ms, id.as_bytes(), What::HelpQueue(job));
}

/// A scheduled job that announces a queue's closing, and later ends its remaining tickets. Returns the amount of work
/// done.
pub(crate) fn run(tx: &mut Tx<'_, '_>, time_ms: i64, job: &ScheduledHelp) -> StoreResult<usize> {
    let Some(queue) = tx.store.get(tables::HelpQueues, (job.course_id(), job.number))? else { return Ok(0) };
    if time_ms == queue.closes_at_ms {
        announce(tx, &queue);
    }
    if help_queue::is_current(&queue, tx.now_ms()) {
        return Ok(0);
    }

    let mut left_over = tx.store.scan(tables::LiveTickets, job.course_id(), usize::MAX)?;
    left_over.retain(|ticket| ticket.queue == queue.number);
    for ticket in &mut left_over {
        let is_taken = help_queue::state(ticket) == TicketState::Taken;
        set_state(tx, ticket, if is_taken { TicketState::Done } else { TicketState::Removed });
    }
    save(tx, &mut left_over)?;
    Ok(left_over.len())
}

/// Changes a ticket's state for good: no earlier change of it can be undone afterwards.
pub(crate) fn set_state(tx: &Tx<'_, '_>, ticket: &mut TicketRecord, state: TicketState) {
    ticket.status = Some(next_status(tx, ticket, state));
    ticket.changes.clear();
}

/// Changes a ticket's state so that the calling staff member can undo it.
pub(crate) fn set_state_as_staff(tx: &Tx<'_, '_>, ticket: &mut TicketRecord, state: TicketState) {
    let status = TicketStatus { not_found: state == TicketState::Paused, ..next_status(tx, ticket, state) };
    let change = TicketChange {
        staff_user_id: tx.actor.user_id().into(),
        index: tx.context.index,
        at_ms: tx.now_ms(),
        before: ticket.status.replace(status),
    };
    if ticket.changes.len() == MAX_CHANGES {
        ticket.changes.remove(0);
    }
    ticket.changes.push(change);
}

fn next_status(tx: &Tx<'_, '_>, ticket: &TicketRecord, state: TicketState) -> TicketStatus {
    let mut status = TicketStatus::default();
    if matches!(state, TicketState::Taken | TicketState::Done) {
        status = ticket.status.clone().filter(|it| it.state() == TicketState::Taken).unwrap_or_else(|| TicketStatus {
            helper_user_id: tx.actor.user_id().into(),
            taken_at_ms: Some(tx.now_ms()),
            ..TicketStatus::default()
        });
    }

    status.set_state(state);
    status.ended_at_ms = (!help_queue::is_live(state)).then_some(tx.now_ms());
    status
}

/// Stores changed tickets of one course, with their latest results.
pub(crate) fn save(tx: &mut Tx<'_, '_>, tickets: &mut [TicketRecord]) -> StoreResult<()> {
    let Some(first) = tickets.first() else { return Ok(()) };
    let course_id = first.course_id().to_owned();
    let first_id = first.number.to_string();
    let before = Line::read(&*tx.store, &course_id)?.positions;

    for ticket in &mut *tickets {
        work::refresh(&*tx.store, ticket, tx.now_ms())?;
        put(tx, ticket);
        tell_students(tx, EventKind::HelpQueue, ticket);
    }
    tx.event(EventKind::HelpQueue, &course_id, &first_id, Audience::Staff);

    let told: BTreeSet<u64> = tickets.iter().map(|ticket| ticket.number).collect();
    let after = Line::read(&*tx.store, &course_id)?;
    for ticket in after.tickets.iter().filter(|ticket| !told.contains(&ticket.number)) {
        if before.get(&ticket.number) != after.positions.get(&ticket.number) {
            tell_students(tx, EventKind::HelpPosition, ticket);
        }
    }
    Ok(())
}

fn put(tx: &mut Tx<'_, '_>, ticket: &TicketRecord) {
    let key = (ticket.course_id(), ticket.number);
    if help_queue::is_live(help_queue::state(ticket)) {
        tx.delete(tables::EndedTickets, key);
        tx.put(tables::LiveTickets, key, ticket);
    } else {
        tx.delete(tables::LiveTickets, key);
        tx.put(tables::EndedTickets, key, ticket);
    }
}

pub(crate) fn tell_students(tx: &mut Tx<'_, '_>, kind: EventKind, ticket: &TicketRecord) {
    let id = ticket.number.to_string();
    for member in help_queue::members(ticket) {
        tx.event(kind, ticket.course_id(), &id, Audience::User(member.into()));
    }
}

/// Copies the result of a ticket's working files into the ticket.
pub(crate) fn note_result(tx: &mut Tx<'_, '_>, course_id: &CourseId, number: u64) -> StoreResult<()> {
    let mut ticket = help_queue::find(&*tx.store, course_id, number)?;
    save(tx, ticket.as_mut_slice())
}

/// Deletes a ticket with its working files. If `user_id` is set and somebody else joined, only takes that person off
/// the ticket's team.
pub(crate) fn delete(tx: &mut Tx<'_, '_>, course_id: &CourseId, number: u64, user_id: &UserId) -> StoreResult<()> {
    let Some(mut ticket) = help_queue::find(&*tx.store, course_id, number)? else { return Ok(()) };
    if user_id.is_empty() || ticket.user_id == user_id {
        public_runs::delete_shared(tx, &ticket.run_id)?;
        tx.delete(tables::LiveTickets, (course_id, number));
        tx.delete(tables::EndedTickets, (course_id, number));
    } else if help_queue::is_member(&ticket, user_id) {
        ticket.teammate_user_ids.retain(|id| id != user_id);
        put(tx, &ticket);
    }
    Ok(())
}

/// Treats the tests of all answers as hidden. The server can't read new test files, so it must wait for a result.
pub(crate) fn hide_answers(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord) -> StoreResult<()> {
    for mut answer in answers::all(&*tx.store, assignment.course_id(), assignment.id())? {
        answer.always_visible = false;
        tx.put(tables::TestAnswers, (assignment.course_id(), assignment.id(), answer.test.as_str()), &answer);
    }
    Ok(())
}

/// Copies the visibility of a new result's tests to their answers.
pub(crate) fn update_answers(tx: &mut Tx<'_, '_>, check: &CheckRecord, report: &CheckReport) -> StoreResult<()> {
    let all = answers::all(&*tx.store, check.course_id(), check.assignment_id())?;
    if all.is_empty() || !answers::has_current_tests(&*tx.store, check.assignment_id(), check.version)? {
        return Ok(());
    }

    for mut answer in all {
        let Some(test) = report.tests.iter().find(|test| test.name == answer.test) else { continue };
        let always_visible = test.visibility() == TestVisibility::Visible;
        if answer.always_visible != always_visible {
            answer.always_visible = always_visible;
            tx.put(tables::TestAnswers, (check.course_id(), check.assignment_id(), answer.test.as_str()), &answer);
        }
    }
    Ok(())
}
