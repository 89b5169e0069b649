//! The staff's side of the help queue: taking tickets, and ending them.
//!
//! Apply chooses the next ticket, so two staff members who ask at once get different students.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::TicketRecord;
use lectern_proto::v1::{self, EnrollmentState, TicketAction, TicketState};

use super::tickets::{self, failure};
use super::{count, named_queue};
use crate::access::prelude::*;
use crate::records::help_queue::{self, Line, work};
use crate::rules::help_queue as changes;
use crate::rules::quizzes::exams;

/// The tickets that one command takes, and those that it changes on the way.
#[derive(Default)]
struct Turn {
    taken: Vec<TicketRecord>,
    others: Vec<TicketRecord>,
}

impl Turn {
    /// Takes a ticket and returns true. If its student can't come, sets the ticket aside instead.
    fn take(&mut self, tx: &Tx<'_, '_>, ticket: &TicketRecord) -> Result<bool> {
        let mut ticket = ticket.clone();
        if let Some(state) = state_of_absent(tx, &ticket)? {
            changes::set_state(tx, &mut ticket, state);
            self.others.push(ticket);
            return Ok(false);
        }

        if !help_queue::is_taken_by(&ticket, tx.actor.user_id()) {
            changes::set_state_as_staff(tx, &mut ticket, TicketState::Taken);
        }
        self.taken.push(ticket);
        Ok(true)
    }

    fn numbers(&self) -> BTreeSet<u64> {
        self.taken.iter().chain(&self.others).map(|ticket| ticket.number).collect()
    }
}

/// Returns the state for a ticket whose student has left the course or started an exam.
fn state_of_absent(tx: &Tx<'_, '_>, ticket: &TicketRecord) -> Result<Option<TicketState>> {
    let member = enrollment::find(&*tx.store, ticket.course_id(), ticket.user_id())?;
    if !member.is_some_and(|it| it.state() == EnrollmentState::Active && enrollment::is_current_student(&it)) {
        return Ok(Some(TicketState::Removed));
    }

    let is_in_exam = !exams::running(&*tx.store, ticket.user_id())?.is_empty();
    Ok(is_in_exam.then_some(TicketState::Paused))
}

pub(crate) fn take_tickets(tx: &mut Tx<'_, '_>, request: &v1::TakeTicketsRequest) -> Result<v1::TakeTicketsResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let line = Line::with_results(&*tx.store, access.course.id(), tx.now_ms())?;
    let waiting = || line.tickets.iter().filter(|ticket| help_queue::state(ticket) == TicketState::Waiting);

    let mut turn = Turn::default();
    if request.number == 0 {
        let queue = named_queue(&line, &access, &request.place, tx.now_ms())?;
        for ticket in waiting().filter(|ticket| ticket.queue == queue.number) {
            if turn.take(tx, ticket)? {
                break;
            }
        }
    } else if !turn.take(tx, free_ticket(tx, &access, &line, request.number)?)? {
        return refuse(because::student_cannot_come(&request.number));
    }

    let first = turn.taken.first().cloned().unwrap_or_default();
    if request.same_test && !first.test.is_empty() {
        let seen = turn.numbers();
        for ticket in waiting().filter(|it| failure(it) == failure(&first) && !seen.contains(&it.number)) {
            turn.take(tx, ticket)?;
        }
    }

    let mut finished = if request.finish_current { taken_by_caller(tx, &line) } else { Vec::new() };
    let seen = turn.numbers();
    finished.retain(|ticket| !seen.contains(&ticket.number));
    for ticket in &mut finished {
        changes::set_state_as_staff(tx, ticket, TicketState::Done);
    }

    let taken_count = turn.taken.len();
    let finished_count = count(finished.len());
    let mut changed = [turn.taken, turn.others, finished].concat();
    changes::save(tx, &mut changed)?;
    let tickets = tickets::saved(tx, &access, &changed[..taken_count])?;
    Ok(v1::TakeTicketsResponse { tickets, finished: finished_count })
}

fn taken_by_caller(tx: &Tx<'_, '_>, line: &Line) -> Vec<TicketRecord> {
    line.tickets.iter().filter(|ticket| help_queue::is_taken_by(ticket, tx.actor.user_id())).cloned().collect()
}

fn live_ticket<'a>(access: &CourseAccess, line: &'a Line, number: u64) -> Result<&'a TicketRecord> {
    let found = line.tickets.iter().find(|ticket| ticket.number == number);
    found.ok_or_else(|| because::ticket_not_in_queue(&access.course.slug, &number).into())
}

/// Returns a ticket that nobody else has taken.
fn free_ticket<'a>(tx: &Tx<'_, '_>, access: &CourseAccess, line: &'a Line, number: u64) -> Result<&'a TicketRecord> {
    let ticket = live_ticket(access, line, number)?;
    if let Some(status) = &ticket.status
        && status.state() == TicketState::Taken
        && status.helper_user_id != tx.actor.user_id()
    {
        let helper = lookup::person(&*tx.store, UserId::new(&status.helper_user_id))?;
        return refuse(because::ticket_is_taken(&number, &helper.username));
    }
    Ok(ticket)
}

pub(crate) fn handle_tickets(
    tx: &mut Tx<'_, '_>,
    request: &v1::HandleTicketsRequest,
) -> Result<v1::HandleTicketsResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let state = match request.action() {
        TicketAction::Finish => TicketState::Done,
        TicketAction::CantFind => TicketState::Paused,
        TicketAction::PutBack => TicketState::Waiting,
        TicketAction::Remove => TicketState::Removed,
        TicketAction::Unspecified => return refuse(because::no_ticket_action()),
    };

    let line = Line::read(&*tx.store, access.course.id())?;
    let mut changed = if request.numbers.is_empty() { taken_by_caller(tx, &line) } else { Vec::new() };
    for number in request.numbers.iter().copied().collect::<BTreeSet<_>>() {
        let ticket = live_ticket(&access, &line, number)?;
        if !work::is_open_to_staff(&tx.view(), &access, ticket)? {
            return refuse(because::ticket_of_other_section(&number));
        }
        changed.push(ticket.clone());
    }
    if changed.is_empty() {
        return refuse(because::no_ticket_taken());
    }

    for ticket in &mut changed {
        changes::set_state_as_staff(tx, ticket, state);
    }
    changes::save(tx, &mut changed)?;
    Ok(v1::HandleTicketsResponse { tickets: tickets::saved(tx, &access, &changed)? })
}
