//! Reads a course's help queues and their tickets.
//!
//! A ticket is in `LiveTickets` until it ends, and then in `EndedTickets`. So the cost of reading the line doesn't grow
//! during the term.

pub(crate) mod answers;
pub(crate) mod work;

use std::collections::BTreeMap;
use std::sync::Arc;

use lectern_proto::internal::v1::{HelpQueueRecord, TicketRecord, TicketStatus};
use lectern_proto::v1::{self, TicketState};
use prost::Message as _;

use crate::store::memo::{self, Memo};
use crate::store::prelude::*;

pub(crate) const HOUR_MS: i64 = 60 * 60 * 1000;
/// How long tickets outlast the closing of their queue.
pub(crate) const LINGER_MS: i64 = 2 * HOUR_MS;
/// How long a change can be undone. An ended ticket keeps its working files for as long.
pub(crate) const UNDO_MS: i64 = HOUR_MS;
/// The maximum number of current queues. They are always among this many of a course's newest queues.
pub(crate) const MAX_QUEUES: usize = 50;
/// The maximum number of live tickets in a course.
pub(crate) const MAX_TICKETS: usize = 500;
/// How far back [`ended_recently`] looks. This covers a queue that is open for a whole day.
const RECENT_MS: i64 = 27 * HOUR_MS;
const MAX_RECENT: usize = 5_000;

/// A course's newest queues, and everybody in them.
#[derive(Default)]
pub(crate) struct Line {
    /// Oldest first.
    pub(crate) queues: Vec<HelpQueueRecord>,
    /// Taken tickets first, then in the order of their turns.
    pub(crate) tickets: Vec<TicketRecord>,
    /// The position of each waiting or paused ticket in its queue, by number.
    pub(crate) positions: BTreeMap<u64, u32>,
}

impl Memo for Line {
    fn bytes(&self) -> usize {
        let queues = self.queues.iter().map(|queue| size_of_val(queue) + queue.encoded_len());
        let tickets = self.tickets.iter().map(|ticket| size_of_val(ticket) + ticket.encoded_len());
        queues.chain(tickets).sum()
    }
}

impl Line {
    pub(crate) fn read(store: &dyn Store, course_id: &CourseId) -> StoreResult<Self> {
        let newest = store.records(tables::HelpQueues, course_id, None, Order::Descending, MAX_QUEUES)?;
        if newest.is_empty() {
            return Ok(Self::default());
        }

        let mut tickets = store.scan(tables::LiveTickets, course_id, usize::MAX)?;
        tickets.sort_by_key(|it| (state(it) != TicketState::Taken, !it.first_visit, it.arrival));

        let mut waiting = BTreeMap::<u64, u32>::new();
        let mut positions = BTreeMap::new();
        for ticket in tickets.iter().filter(|ticket| state(ticket) != TicketState::Taken) {
            let ahead = waiting.entry(ticket.queue).or_default();
            positions.insert(ticket.number, *ahead + 1);
            *ahead += u32::from(state(ticket) == TicketState::Waiting);
        }

        let queues = newest.into_iter().rev().map(|(_, queue)| queue).collect();
        Ok(Self { queues, tickets, positions })
    }

    /// Reads the line once for all students on this node.
    pub(crate) fn shared(store: &dyn Store, course_id: &CourseId) -> Result<Arc<Self>> {
        memo::remember(store, course_id.as_bytes(), |_| true, |store| Ok(Self::read(store, course_id)?))
    }

    /// Reads the line with each ticket's latest result.
    pub(crate) fn with_results(store: &dyn Store, course_id: &CourseId, now_ms: i64) -> StoreResult<Self> {
        let mut line = Self::read(store, course_id)?;
        for ticket in &mut line.tickets {
            work::refresh(store, ticket, now_ms)?;
        }
        Ok(line)
    }

    /// Returns the ticket of a student or their team.
    pub(crate) fn ticket_of(&self, user_id: &UserId) -> Option<&TicketRecord> {
        self.tickets.iter().find(|ticket| is_member(ticket, user_id))
    }

    /// Returns the queues that are open or still have tickets.
    pub(crate) fn shown_queues(&self, now_ms: i64) -> Vec<&HelpQueueRecord> {
        let has_tickets = |queue: &HelpQueueRecord| self.tickets.iter().any(|ticket| ticket.queue == queue.number);
        self.queues.iter().filter(|queue| is_open(queue, now_ms) || has_tickets(queue)).collect()
    }

    /// Returns the current queue at a place.
    pub(crate) fn queue_at(&self, place: &str, now_ms: i64) -> Option<&HelpQueueRecord> {
        let place = place.to_lowercase();
        self.queues.iter().find(|queue| is_current(queue, now_ms) && queue.place.to_lowercase() == place)
    }

    /// Returns the queue that a request means. `place` may be empty if that leaves no doubt.
    pub(crate) fn choose_queue(&self, course: &str, place: &str, now_ms: i64) -> Result<&HelpQueueRecord> {
        if let Some(queue) = self.queue_at(place, now_ms) {
            return Ok(queue);
        }

        let shown = self.shown_queues(now_ms);
        let open: Vec<_> = shown.iter().copied().filter(|queue| is_open(queue, now_ms)).collect();
        let places = shown.iter().map(|queue| queue.place.as_str()).collect::<Vec<_>>().join(", ");
        match (shown.as_slice(), open.as_slice()) {
            ([], _) => refuse(because::no_help_queue(&course)),
            _ if !place.is_empty() => refuse(because::no_help_queue_at(&place, &places)),
            ([only], _) | (_, [only]) => Ok(*only),
            _ => refuse(because::which_help_queue(&places)),
        }
    }

    pub(crate) fn queue_to_proto(&self, queue: &HelpQueueRecord, now_ms: i64) -> v1::HelpQueue {
        let waiting = || self.tickets.iter().filter(|it| it.queue == queue.number && state(it) == TicketState::Waiting);
        v1::HelpQueue {
            number: queue.number,
            place: queue.place.clone(),
            opened_at_ms: queue.opened_at_ms,
            closes_at_ms: queue.closes_at_ms,
            open: is_open(queue, now_ms),
            waiting: u32::try_from(waiting().count()).unwrap_or(u32::MAX),
            waiting_since_ms: waiting().map(|ticket| ticket.joined_at_ms).min(),
        }
    }
}

/// Returns true if students can join.
pub(crate) fn is_open(queue: &HelpQueueRecord, now_ms: i64) -> bool {
    now_ms < queue.closes_at_ms
}

/// Returns true if the queue can still hold tickets.
pub(crate) fn is_current(queue: &HelpQueueRecord, now_ms: i64) -> bool {
    now_ms < queue.closes_at_ms + LINGER_MS
}

pub(crate) fn state(ticket: &TicketRecord) -> TicketState {
    ticket.status.as_ref().map_or(TicketState::Unspecified, TicketStatus::state)
}

pub(crate) fn is_live(state: TicketState) -> bool {
    matches!(state, TicketState::Waiting | TicketState::Paused | TicketState::Taken)
}

pub(crate) fn ended_at_ms(ticket: &TicketRecord) -> Option<i64> {
    ticket.status.as_ref()?.ended_at_ms
}

/// Returns the student who joined, and then their teammates.
pub(crate) fn members(ticket: &TicketRecord) -> impl Iterator<Item = &UserId> {
    std::iter::once(&ticket.user_id).chain(&ticket.teammate_user_ids).map(|id| UserId::new(id))
}

pub(crate) fn is_member(ticket: &TicketRecord, user_id: &UserId) -> bool {
    members(ticket).any(|member| member == user_id)
}

/// Returns true if this staff member is helping the ticket's student now.
pub(crate) fn is_taken_by(ticket: &TicketRecord, user_id: &UserId) -> bool {
    ticket.status.as_ref().is_some_and(|it| it.state() == TicketState::Taken && it.helper_user_id == user_id)
}

pub(crate) fn find(store: &dyn Store, course_id: &CourseId, number: u64) -> StoreResult<Option<TicketRecord>> {
    match store.get(tables::LiveTickets, (course_id, number))? {
        Some(ticket) => Ok(Some(ticket)),
        None => store.get(tables::EndedTickets, (course_id, number)),
    }
}

/// Returns the ended tickets of roughly the past day, newest first.
pub(crate) fn ended_recently(store: &dyn Store, course_id: &CourseId, now_ms: i64) -> StoreResult<Vec<TicketRecord>> {
    let mut tickets = Vec::new();
    paging::each_newest(store, tables::EndedTickets, course_id, MAX_RECENT, |ticket: TicketRecord| {
        // A ticket that took over an earlier one's place also has its time.
        let is_recent = ticket.joined_at_ms >= now_ms - RECENT_MS || ticket.arrival != ticket.number;
        if is_recent {
            tickets.push(ticket);
        }
        is_recent
    })?;
    Ok(tickets)
}
