//! Shows tickets to their students and to the staff.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{ThreadRecord, TicketRecord};
use lectern_proto::v1::{self, AskedOf, SharedWork, TicketState};

use super::answers;
use crate::access::prelude::*;
use crate::records::help_queue::{self, Line, work};
use crate::records::{assignment, file, team};
use crate::rules::quizzes::exams;

/// The maximum number of chats with the tutor that a ticket points to.
const MAX_CHATS: usize = 5;
/// How many of a course's newest threads are searched for those chats.
const MAX_SEARCHED: usize = 2_000;

/// The queue, the assignment and the test that make a group of tickets.
pub(super) type Failure<'a> = (u64, &'a str, &'a str);

pub(super) fn failure(ticket: &TicketRecord) -> Option<Failure<'_>> {
    (!ticket.test.is_empty()).then_some((ticket.queue, ticket.assignment_id.as_str(), ticket.test.as_str()))
}

/// Turns tickets into what one caller may see of them. The tickets must be refreshed, and a student's must be their own.
pub(super) struct Presenter<'a> {
    view: View<'a>,
    access: &'a CourseAccess,
    line: &'a Line,
    /// The number of waiting tickets with each failure. Empty for students.
    groups: BTreeMap<Failure<'a>, u32>,
}

impl<'a> Presenter<'a> {
    pub(super) fn new(view: &View<'a>, access: &'a CourseAccess, line: &'a Line) -> Self {
        let mut groups = BTreeMap::new();
        if access.is_staff() {
            let waiting = line.tickets.iter().filter(|ticket| help_queue::state(ticket) == TicketState::Waiting);
            for group in waiting.filter_map(failure) {
                *groups.entry(group).or_default() += 1;
            }
        }
        Self { view: *view, access, line, groups }
    }

    pub(super) fn tickets(&self, tickets: &[TicketRecord]) -> Result<Vec<v1::Ticket>> {
        tickets.iter().map(|ticket| self.ticket(ticket)).collect()
    }

    pub(super) fn ticket(&self, ticket: &TicketRecord) -> Result<v1::Ticket> {
        let status = ticket.status.clone().unwrap_or_default();
        let queue = self.line.queues.iter().find(|queue| queue.number == ticket.queue);
        let mut shown = v1::Ticket {
            number: ticket.number,
            queue: ticket.queue,
            place: queue.map_or_default(|queue| queue.place.clone()),
            state: status.state,
            position: self.line.positions.get(&ticket.number).copied().unwrap_or_default(),
            joined_at_ms: ticket.joined_at_ms,
            first_visit: ticket.first_visit,
            helper: lookup::optional_person(self.view.store, UserId::new(&status.helper_user_id))?,
            taken_at_ms: status.taken_at_ms,
            not_found: status.not_found,
            restricted: self.access.is_staff() && !work::is_open_to_staff(&self.view, self.access, ticket)?,
            ..v1::Ticket::default()
        };
        if !shown.restricted {
            self.add_student(ticket, &mut shown)?;
            self.add_work(ticket, &mut shown)?;
        }
        Ok(shown)
    }

    fn add_student(&self, ticket: &TicketRecord, shown: &mut v1::Ticket) -> StoreResult<()> {
        let store = self.view.store;
        shown.student = Some(lookup::person(store, ticket.user_id())?);
        for teammate in help_queue::members(ticket).skip(1) {
            shown.teammates.push(lookup::person(store, teammate)?);
        }

        shown.seat.clone_from(&ticket.seat);
        shown.question = store.get(tables::ThreadMessages, (&ticket.thread_id, 1))?.unwrap_or_default().body;
        Ok(())
    }

    fn add_work(&self, ticket: &TicketRecord, shown: &mut v1::Ticket) -> Result<()> {
        let store = self.view.store;
        if ticket.assignment_id.is_empty() {
            return Ok(());
        }
        let Some(assignment) = assignment::find_visible(store, self.access, &ticket.assignment_id)? else {
            return Ok(());
        };

        shown.check_off = ticket.check_off && assignment::allows_check_off(&assignment);
        shown.assignment_slug = assignment.slug;
        shown.tests = ticket.tests;
        if !ticket.run_id.is_empty() {
            shown.set_shared(SharedWork::WorkingFiles);
        } else if ticket.attempt > 0 {
            shown.set_shared(SharedWork::Submission);
        }

        let Some(group) = failure(ticket) else { return Ok(()) };
        shown.test.clone_from(&ticket.test);
        shown.same_test = self.groups.get(&group).copied().unwrap_or_default();
        let answer = store.get(tables::TestAnswers, (ticket.course_id(), ticket.assignment_id(), &ticket.test))?;
        // A student can type any test's name.
        shown.answer = answer.filter(|it| it.always_visible || self.access.is_staff()).unwrap_or_default().text;
        Ok(())
    }
}

/// Reads the line for a [`Presenter`]. Only the staff need the other tickets' results, to count groups.
fn line_for(view: &View<'_>, access: &CourseAccess) -> StoreResult<Line> {
    if access.is_staff() {
        Line::with_results(view.store, access.course.id(), view.now_ms)
    } else {
        Line::read(view.store, access.course.id())
    }
}

/// Returns the tickets that a command has just saved, for its response.
pub(super) fn saved(tx: &Tx<'_, '_>, access: &CourseAccess, tickets: &[TicketRecord]) -> Result<Vec<v1::Ticket>> {
    let line = line_for(&tx.view(), access)?;
    Presenter::new(&tx.view(), access, &line).tickets(tickets)
}

/// Returns a ticket with its code and its result.
pub fn get_ticket(view: &View<'_>, request: &v1::GetTicketRequest) -> Result<v1::GetTicketResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    if !access.is_staff() {
        exams::require_no_running_exam(view.store, view.actor.user_id())?;
    }

    let found = help_queue::find(view.store, access.course.id(), request.number)?;
    let mut ticket = match found {
        Some(it) if it.user_id == view.actor.user_id() || work::is_open_to_staff(view, &access, &it)? => it,
        _ => return refuse(because::no_ticket(&access.course.slug, &request.number)),
    };
    work::refresh(view.store, &mut ticket, view.now_ms)?;

    let line = line_for(view, &access)?;
    let mut response = v1::GetTicketResponse {
        ticket: Some(Presenter::new(view, &access, &line).ticket(&ticket)?),
        files: file::file_refs(view.store, &work::file_ids(view.store, &ticket)?)?,
        attempt: ticket.attempt,
        check: work::result(view.store, &ticket, view.now_ms)?,
        ..v1::GetTicketResponse::default()
    };
    if let Some(submission) = work::submission(view.store, &ticket)? {
        response.text = team::with_text(view.store, submission)?.text;
    }
    if let Some(report) = response.check.as_mut().and_then(|check| check.report.as_mut()) {
        answers::add_to_report(view, ticket.course_id(), ticket.assignment_id(), report, false)?;
    }
    if ticket.attempt > 0 || !ticket.run_id.is_empty() {
        view.record_read(&access, ticket.assignment_id(), ticket.user_id());
    }
    if access.sees_user(view.store, ticket.user_id())? {
        response.tutor_chats = tutor_chats(view.store, &ticket)?;
    }
    Ok(response)
}

/// Returns the numbers of the student's latest chats with the tutor about the ticket's assignment or none.
pub(super) fn tutor_chats(store: &dyn Store, ticket: &TicketRecord) -> StoreResult<Vec<u64>> {
    let mut numbers = Vec::new();
    paging::each_newest(store, tables::Threads, ticket.course_id(), MAX_SEARCHED, |thread: ThreadRecord| {
        let is_own_chat = thread.asked_of() == AskedOf::Tutor && thread.author_user_id == ticket.user_id;
        if is_own_chat && (thread.assignment_id.is_empty() || thread.assignment_id == ticket.assignment_id) {
            numbers.push(thread.number);
        }
        numbers.len() < MAX_CHATS
    })?;
    Ok(numbers)
}
