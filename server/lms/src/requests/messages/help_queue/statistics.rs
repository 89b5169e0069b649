//! Summarises past office hours: how many came, how long they waited, and for which tests.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::internal::v1::{HelpQueueRecord, TicketRecord};
use lectern_proto::v1::{self, TicketState};

use super::count;
use crate::access::prelude::*;
use crate::records::help_queue::{self, HOUR_MS, Line, work};

const MAX_COUNTED: usize = 20_000;
const MAX_LISTED_QUEUES: usize = 200;
const MAX_LISTED_TESTS: usize = 100;

/// Summarises the tickets of the students whom the caller can see.
pub fn get_help_statistics(
    view: &View<'_>,
    request: &v1::GetHelpStatisticsRequest,
) -> Result<v1::GetHelpStatisticsResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let course_id = access.course.id();

    let since_ms = if request.days == 0 { 0 } else { view.now_ms - i64::from(request.days) * 24 * HOUR_MS };
    let mut queues = Vec::new();
    paging::each_newest(view.store, tables::HelpQueues, course_id, MAX_COUNTED, |queue: HelpQueueRecord| {
        let is_covered = queue.opened_at_ms >= since_ms;
        if is_covered {
            queues.push(queue);
        }
        is_covered
    })?;

    let line = Line::read(view.store, course_id)?;
    let first_queue = queues.last().map_or(u64::MAX, |oldest| oldest.number);
    let tickets = counted_tickets(view, &access, &line, first_queue)?;

    let mut by_queue = BTreeMap::<u64, Vec<&TicketRecord>>::new();
    for ticket in &tickets {
        by_queue.entry(ticket.queue).or_default().push(ticket);
    }
    let queue_counts = |queue: &HelpQueueRecord| v1::QueueCounts {
        queue: Some(line.queue_to_proto(queue, view.now_ms)),
        counts: Some(counts(by_queue.get(&queue.number).into_iter().flatten().copied())),
    };
    Ok(v1::GetHelpStatisticsResponse {
        total: Some(counts(tickets.iter())),
        queues: queues.iter().take(MAX_LISTED_QUEUES).map(queue_counts).collect(),
        tests: by_test(view, course_id, &tickets)?,
    })
}

/// Returns the tickets that the caller can see in the queues from number `first_queue` on.
fn counted_tickets(view: &View<'_>, access: &CourseAccess, line: &Line, first_queue: u64) -> Result<Vec<TicketRecord>> {
    let mut all = line.tickets.clone();
    paging::each_newest(view.store, tables::EndedTickets, access.course.id(), MAX_COUNTED, |ticket: TicketRecord| {
        all.push(ticket);
        true
    })?;

    let mut counted = Vec::new();
    for mut ticket in all {
        if ticket.queue >= first_queue && !ticket.merged && access.sees_user(view.store, ticket.user_id())? {
            work::refresh(view.store, &mut ticket, view.now_ms)?;
            counted.push(ticket);
        }
    }
    Ok(counted)
}

fn by_test(view: &View<'_>, course_id: &CourseId, tickets: &[TicketRecord]) -> Result<Vec<v1::TestCounts>> {
    let mut groups = BTreeMap::<(&AssignmentId, &str), Vec<&TicketRecord>>::new();
    for ticket in tickets.iter().filter(|ticket| !ticket.test.is_empty()) {
        groups.entry((ticket.assignment_id(), ticket.test.as_str())).or_default().push(ticket);
    }
    let mut groups: Vec<_> = groups.into_iter().collect();
    groups.sort_by_key(|(_, group)| Reverse(group.len()));

    let mut tests = Vec::new();
    for ((assignment_id, test), group) in groups.into_iter().take(MAX_LISTED_TESTS) {
        tests.push(v1::TestCounts {
            assignment_slug: lookup::assignment(view.store, course_id, assignment_id)?.unwrap_or_default().slug,
            test: test.into(),
            counts: Some(counts(group.into_iter())),
            answered: view.store.contains(tables::TestAnswers, (course_id, assignment_id, test))?,
        });
    }
    Ok(tests)
}

fn counts<'a>(tickets: impl Iterator<Item = &'a TicketRecord>) -> v1::HelpCounts {
    let mut counts = v1::HelpCounts::default();
    let mut students = BTreeSet::new();
    let mut waits_ms = Vec::new();
    for ticket in tickets {
        counts.tickets += 1;
        counts.unserved += u32::from(matches!(help_queue::state(ticket), TicketState::Left | TicketState::Removed));
        students.extend(help_queue::members(ticket));
        if let Some(taken_at_ms) = ticket.status.as_ref().and_then(|status| status.taken_at_ms) {
            waits_ms.push((taken_at_ms - ticket.joined_at_ms).max(0));
        }
    }

    counts.students = count(students.len());
    counts.helped = count(waits_ms.len());
    waits_ms.sort_unstable();
    if let Some(last) = waits_ms.len().checked_sub(1) {
        counts.median_wait_ms = Some(i64::midpoint(waits_ms[last / 2], waits_ms[waits_ms.len() / 2]));
        counts.longest_wait_ms = Some(waits_ms[last]);
    }
    counts
}
