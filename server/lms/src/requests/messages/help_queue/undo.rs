//! Undoes a staff member's last change of tickets, without giving any student a second place.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{TicketChange, TicketRecord};
use lectern_proto::v1::{self, TicketState};

use super::tickets;
use crate::access::prelude::*;
use crate::records::help_queue::{self, Line, MAX_TICKETS, UNDO_MS};
use crate::rules::help_queue as changes;

pub(crate) fn undo_ticket_change(
    tx: &mut Tx<'_, '_>,
    request: &v1::UndoTicketChangeRequest,
) -> Result<v1::UndoTicketChangeResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let line = Line::read(&*tx.store, access.course.id())?;
    let ended = last_visits(help_queue::ended_recently(&*tx.store, access.course.id(), tx.now_ms())?);

    let mut candidates: Vec<&TicketRecord> = line.tickets.iter().chain(&ended).collect();
    candidates.retain(|ticket| can_undo(tx, &line, ticket));
    let Some(index) = candidates.iter().filter_map(|ticket| last_index(ticket)).max() else {
        return refuse(because::no_ticket_change());
    };

    let mut restored = Vec::new();
    let mut merged = Vec::new();
    for mut ticket in candidates.into_iter().filter(|ticket| last_index(ticket) == Some(index)).cloned() {
        let before = ticket.changes.pop().unwrap_or_default().before;
        let successors = successors(&line, &ticket);
        if successors.is_empty() {
            restored.push(TicketRecord { status: before, ..ticket });
            continue;
        }

        for mut successor in successors {
            successor.arrival = ticket.arrival;
            successor.joined_at_ms = ticket.joined_at_ms;
            successor.first_visit = ticket.first_visit;
            if help_queue::state(&successor) != TicketState::Taken
                && before.as_ref().is_some_and(|status| status.state() == TicketState::Taken)
            {
                successor.status.clone_from(&before);
            }
            restored.push(successor);
        }
        changes::set_state(tx, &mut ticket, TicketState::Removed);
        merged.push(TicketRecord { merged: true, ..ticket });
    }

    changes::save(tx, &mut merged)?;
    changes::save(tx, &mut restored)?;
    if Line::read(&*tx.store, access.course.id())?.tickets.len() > MAX_TICKETS {
        return refuse(because::help_queue_full(&MAX_TICKETS));
    }
    Ok(v1::UndoTicketChangeResponse { tickets: tickets::saved(tx, &access, &restored)? })
}

/// Drops each ended ticket whose student has come and gone again since. `ended` has the newest first.
fn last_visits(mut ended: Vec<TicketRecord>) -> Vec<TicketRecord> {
    let mut newest = BTreeMap::<UserIdBuf, u64>::new();
    for ticket in &ended {
        for member in help_queue::members(ticket) {
            newest.entry(member.to_owned()).or_insert(ticket.number);
        }
    }

    ended.retain(|ticket| help_queue::members(ticket).all(|member| newest.get(member) == Some(&ticket.number)));
    ended
}

fn can_undo(tx: &Tx<'_, '_>, line: &Line, ticket: &TicketRecord) -> bool {
    let is_own = |change: &TicketChange| change.staff_user_id == tx.actor.user_id();
    let is_recent = ticket.changes.last().is_some_and(|change| is_own(change) && change.at_ms > tx.now_ms() - UNDO_MS);
    is_recent && line.queues.iter().any(|it| it.number == ticket.queue && help_queue::is_current(it, tx.now_ms()))
}

fn last_index(ticket: &TicketRecord) -> Option<u64> {
    ticket.changes.last().map(|change| change.index)
}

/// Returns the tickets with which a ticket's students have joined again.
fn successors(line: &Line, ticket: &TicketRecord) -> Vec<TicketRecord> {
    let shares_student = |other: &TicketRecord| help_queue::members(ticket).any(|it| help_queue::is_member(other, it));
    line.tickets.iter().filter(|other| other.number != ticket.number && shares_student(other)).cloned().collect()
}
