//! A student's side of the help queue: joining, pausing and leaving.

use lectern_proto::internal::v1::{AssignmentRecord, ThreadRecord, TicketRecord};
use lectern_proto::v1::{self, AskedOf, CheckState, ThreadState, ThreadVisibility, TicketState};

use super::{answers, count, named_queue, tickets};
use crate::access::prelude::*;
use crate::records::checks::public_run;
use crate::records::help_queue::{self, Line, MAX_TICKETS, work};
use crate::records::quizzes::practice::Day;
use crate::records::quizzes::quiz;
use crate::records::{anonymous, assignment, submission, team};
use crate::requests::checks::{get_check, public_runs};
use crate::requests::messages::threads;
use crate::rules::help_queue as changes;
use crate::rules::quizzes::exams;
use crate::store::refusal::Failure;

/// With this limit, a full queue fits into one response.
const MAX_QUESTION_BYTES: usize = 2_000;

/// Tells a student what a ticket would show to the staff.
pub fn preview_ticket(view: &View<'_>, request: &v1::PreviewTicketRequest) -> Result<v1::PreviewTicketResponse> {
    let access = view.course(&request.course, Role::Student)?;
    exams::require_no_running_exam(view.store, view.actor.user_id())?;

    let assignment = named_assignment(view, &access, &request.assignment)?;
    let ticket = draft(view, &access, assignment.as_ref())?;
    let mut preview = v1::PreviewTicketResponse {
        attempt: ticket.attempt,
        failing_tests: work::failing_tests(&work::result(view.store, &ticket, view.now_ms)?.unwrap_or_default()),
        tutor_chats: count(tickets::tutor_chats(view.store, &ticket)?.len()),
        ..v1::PreviewTicketResponse::default()
    };
    for teammate in help_queue::members(&ticket).skip(1) {
        preview.teammates.push(lookup::person(view.store, teammate)?);
    }
    let Some(assignment) = assignment else {
        preview.files_refusal = because::ticket_needs_assignment().message();
        return Ok(preview);
    };

    preview.allows_check_off = assignment::allows_check_off(&assignment);
    preview.anonymous = anonymous::is_active(&assignment);
    match runs_for_files(view, &access, &assignment) {
        Ok(runs_left) => preview.runs_left = runs_left,
        Err(Failure::Refused(refusal)) => preview.files_refusal = refusal.message(),
        Err(error) => return Err(error),
    }

    let latest = v1::GetCheckRequest {
        course: request.course.clone(),
        assignment: request.assignment.clone(),
        ..v1::GetCheckRequest::default()
    };
    let seen = get_check(view, &latest)?.check.unwrap_or_default();
    let named = std::slice::from_ref(&request.test);
    preview.answers = answers::for_student(view, &access, &assignment, &seen, named)?;
    Ok(preview)
}

/// Returns how many runs the caller has left for sharing working files. Refuses if they can't share any.
fn runs_for_files(view: &View<'_>, access: &CourseAccess, assignment: &AssignmentRecord) -> Result<u32> {
    if anonymous::is_active(assignment) {
        return refuse(because::anonymous_ticket(&assignment.slug));
    }

    let runs_left = public_runs::runs_left(view, access, assignment)?;
    public_runs::require_runner(view)?;
    Ok(runs_left)
}

fn named_assignment(view: &View<'_>, access: &CourseAccess, name: &str) -> Result<Option<AssignmentRecord>> {
    if name.is_empty() { Ok(None) } else { assignment::open(view.store, access, name).map(Some) }
}

/// Starts the caller's ticket, with their team and their latest submission.
fn draft(view: &View<'_>, access: &CourseAccess, assignment: Option<&AssignmentRecord>) -> Result<TicketRecord> {
    let user_id = view.actor.user_id();
    let mut ticket =
        TicketRecord { course_id: access.course.course_id.clone(), user_id: user_id.into(), ..TicketRecord::default() };
    let Some(assignment) = assignment else { return Ok(ticket) };

    ticket.assignment_id.clone_from(&assignment.assignment_id);
    let team = team::member_ids(view.store, assignment.id(), user_id)?;
    ticket.teammate_user_ids = team.into_iter().map(String::from).filter(|id| id != user_id).collect();
    if !anonymous::is_active(assignment) && !quiz::is_quiz(assignment) {
        ticket.attempt = submission::attempts_used(view.store, assignment.id(), user_id)?;
    }
    Ok(ticket)
}

pub(crate) fn join_help_queue(
    tx: &mut Tx<'_, '_>,
    request: &v1::JoinHelpQueueRequest,
) -> Result<v1::JoinHelpQueueResponse> {
    let mut access = tx.course(&request.course, Role::Student)?;
    exams::require_no_running_exam(&*tx.store, tx.actor.user_id())?;
    validate::body("question", &request.question, MAX_QUESTION_BYTES)?;
    answers::check_test_name(&request.test)?;
    let assignment = named_assignment(&tx.view(), &access, &request.assignment)?;
    if assignment.is_none() && (request.check_off || !request.test.is_empty() || !request.run_id.is_empty()) {
        return refuse(because::ticket_needs_assignment());
    }
    if let Some(assignment) = &assignment
        && request.check_off
        && !assignment::allows_check_off(assignment)
    {
        return refuse(because::no_check_off(&assignment.slug));
    }

    let now_ms = tx.now_ms();
    let line = Line::read(&*tx.store, access.course.id())?;
    let queue = named_queue(&line, &access, &request.place, now_ms)?;
    let draft = draft(&tx.view(), &access, assignment.as_ref())?;
    require_no_place(tx, &line, &draft)?;
    if !help_queue::is_open(queue, now_ms) {
        return refuse(because::help_queue_closed(&queue.place));
    }

    access.course.last_thread_number += 1;
    let mut ticket = TicketRecord {
        number: access.course.last_thread_number,
        arrival: access.course.last_thread_number,
        thread_id: tx.ids.next_id(),
        queue: queue.number,
        seat: validate::optional_line("seat", &request.seat)?,
        check_off: request.check_off,
        test: request.test.clone(),
        // Saving the ticket looks for the result.
        tests: assignment.is_some().then(|| v1::TestSummary { pending: true, ..v1::TestSummary::default() }),
        first_visit: is_first_visit(tx, &access, &draft)?,
        joined_at_ms: now_ms,
        ..draft
    };
    if request.without_submission || !request.run_id.is_empty() {
        ticket.attempt = 0;
    }
    if let Some(assignment) = &assignment
        && !request.run_id.is_empty()
    {
        share_run(tx, assignment, &mut ticket, &request.run_id)?;
    }

    threads::start_thread(tx, &access, thread_of(&ticket, &queue.place), request.question.trim())?;
    changes::set_state(tx, &mut ticket, TicketState::Waiting);
    Ok(v1::JoinHelpQueueResponse { ticket: save_own(tx, &access, ticket)? })
}

/// Refuses if the student or a teammate is in a queue already, or if the queues are full.
fn require_no_place(tx: &Tx<'_, '_>, line: &Line, ticket: &TicketRecord) -> Result<()> {
    if line.ticket_of(ticket.user_id()).is_some() {
        return refuse(because::already_in_help_queue());
    }
    if let Some(teammate) = help_queue::members(ticket).find(|member| line.ticket_of(member).is_some()) {
        return refuse(because::teammate_in_help_queue(&lookup::person(&*tx.store, teammate)?.username));
    }
    if line.tickets.len() >= MAX_TICKETS {
        return refuse(because::help_queue_full(&MAX_TICKETS));
    }
    Ok(())
}

/// Returns true if none of the ticket's students has been helped today.
fn is_first_visit(tx: &Tx<'_, '_>, access: &CourseAccess, ticket: &TicketRecord) -> Result<bool> {
    let today_ms = Day::at(tx.now_ms(), &access.course.time_zone).start_ms;
    let mut helped = help_queue::ended_recently(&*tx.store, access.course.id(), tx.now_ms())?;
    helped.retain(|it| help_queue::state(it) == TicketState::Done && help_queue::ended_at_ms(it) >= Some(today_ms));

    Ok(!help_queue::members(ticket).any(|member| helped.iter().any(|visit| help_queue::is_member(visit, member))))
}

/// Attaches an uploaded run of the public tests to a new ticket, and queues the run.
fn share_run(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, ticket: &mut TicketRecord, id: &str) -> Result<()> {
    if anonymous::is_active(assignment) {
        return refuse(because::anonymous_ticket(&assignment.slug));
    }

    let run = public_run::find(&*tx.store, id)?.filter(|run| {
        let is_own = run.user_id == ticket.user_id && run.assignment_id == ticket.assignment_id;
        is_own && run.state() == CheckState::Unspecified
    });
    let Some(mut run) = run else { return refuse(because::no_public_run()) };
    run.ticket = ticket.number;
    ticket.run_id.clone_from(&run.run_id);
    public_runs::finish_upload(tx, run)
}

/// Returns a ticket's thread. It stays resolved, so that no release counts it as unanswered.
fn thread_of(ticket: &TicketRecord, place: &str) -> ThreadRecord {
    ThreadRecord {
        thread_id: ticket.thread_id.clone(),
        course_id: ticket.course_id.clone(),
        number: ticket.number,
        assignment_id: ticket.assignment_id.clone(),
        title: format!("Help queue: {place}"),
        visibility: ThreadVisibility::Private.into(),
        state: ThreadState::Resolved.into(),
        author_user_id: ticket.user_id.clone(),
        created_at_ms: ticket.joined_at_ms,
        asked_of: AskedOf::Instructor.into(),
        is_ticket: true,
        ..ThreadRecord::default()
    }
}

pub(crate) fn update_ticket(
    tx: &mut Tx<'_, '_>,
    request: &v1::UpdateTicketRequest,
) -> Result<v1::UpdateTicketResponse> {
    let access = tx.course(&request.course, Role::Student)?;
    exams::require_no_running_exam(&*tx.store, tx.actor.user_id())?;
    let line = Line::read(&*tx.store, access.course.id())?;
    let Some(mut ticket) = line.ticket_of(tx.actor.user_id()).cloned() else {
        return refuse(because::not_in_help_queue(&access.course.slug));
    };

    if let Some(seat) = &request.seat {
        ticket.seat = validate::optional_line("seat", seat)?;
    }
    let is_taken = help_queue::state(&ticket) == TicketState::Taken;
    match request.state() {
        TicketState::Unspecified => {}
        // Leaving during one's turn must not keep the priority of a first visit.
        TicketState::Left if is_taken => changes::set_state(tx, &mut ticket, TicketState::Done),
        TicketState::Waiting | TicketState::Paused if is_taken => return refuse(because::your_turn_has_come()),
        TicketState::Waiting | TicketState::Paused | TicketState::Left => {
            changes::set_state(tx, &mut ticket, request.state());
        }
        TicketState::Taken | TicketState::Done | TicketState::Removed => return refuse(because::bad_ticket_state()),
    }
    Ok(v1::UpdateTicketResponse { ticket: save_own(tx, &access, ticket)? })
}

fn save_own(tx: &mut Tx<'_, '_>, access: &CourseAccess, ticket: TicketRecord) -> Result<Option<v1::Ticket>> {
    let mut changed = [ticket];
    changes::save(tx, &mut changed)?;
    Ok(tickets::saved(tx, access, &changed)?.pop())
}
