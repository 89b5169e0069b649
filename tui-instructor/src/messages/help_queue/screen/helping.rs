//! Taking students and finishing with them, from the list and from a ticket.

use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1::{self, TicketAction, TicketState};
use lectern_tui_kit::action::Action;
use lectern_tui_kit::operation::Ticket;
use lectern_tui_kit::screen::{Confirm, Tone};
use lectern_tui_kit::selection::Selection;

use super::ticket::TicketScreen;
use crate::app::{Cx, Job, Model};
use crate::messages::help_queue::alerts::is_mine;
use crate::messages::help_queue::keys::{
    ANSWER, CANT_FIND, CHECK_OFF, FINISH, PUT_BACK, REMOVE_TICKET, TAKE, TAKE_GROUP, TAKE_NEXT, UNDO_CHANGE,
};
use crate::messages::help_queue::{CheckOff, form, handle, wording};

/// What a screen shows of the queues.
pub struct Desk<'a> {
    pub course: &'a str,
    pub found: &'a v1::GetHelpQueueResponse,
    /// The selected or shown ticket.
    pub ticket: Option<&'a v1::Ticket>,
    /// Whether the screen is a ticket's. It then makes way for the next ticket, or for the list.
    pub is_ticket_screen: bool,
}

/// Returns the number of other students who wait with this ticket's failing test.
pub fn others_with_test(ticket: &v1::Ticket) -> u32 {
    ticket.same_test.saturating_sub(u32::from(ticket.state() == TicketState::Waiting))
}

/// Selects a ticket's assignment and student. A student whom a TA has taken may be outside that TA's sections.
pub fn selection(course: &str, ticket: Option<&v1::Ticket>, model: &Model) -> Selection {
    let Some(ticket) = ticket else { return Selection::of_course(course) };
    let is_limited = model.home_course(course).is_some_and(|it| it.limited);
    let student = ticket.student.as_ref().filter(|_| !is_limited || !is_mine(ticket, model));
    Selection::of_course(course).with_assignment(&ticket.assignment_slug).with_student(student)
}

impl Desk<'_> {
    /// Returns the tickets that the user has taken.
    pub fn mine(&self, model: &Model) -> Vec<&v1::Ticket> {
        self.found.tickets.iter().filter(|ticket| is_mine(ticket, model)).collect()
    }

    /// Returns the queue to take the next student from: that of the ticket, unless nobody waits there.
    fn next_queue(&self) -> Option<&v1::HelpQueue> {
        let busy = self.found.queues.iter().filter(|queue| queue.waiting > 0);
        busy.min_by_key(|queue| self.ticket.is_none_or(|ticket| ticket.queue != queue.number))
    }

    pub fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        let reason = match (*action, self.ticket) {
            (TAKE_NEXT, _) if self.next_queue().is_none() => wording::NOBODY_WAITS,
            (FINISH | PUT_BACK, _) if self.mine(model).is_empty() => "You have taken nobody.",
            (TAKE | TAKE_GROUP | CANT_FIND | REMOVE_TICKET | ANSWER | CHECK_OFF, None) => "No student is selected.",
            (TAKE, Some(ticket)) if is_mine(ticket, model) => "You have taken this student.",
            (TAKE | TAKE_GROUP | CANT_FIND | CHECK_OFF, Some(ticket))
                if ticket.state() == TicketState::Taken && !is_mine(ticket, model) =>
            {
                "Somebody else is helping this student."
            }
            (TAKE_GROUP, Some(ticket)) if others_with_test(ticket) == 0 => "Nobody else waits with this failing test.",
            (CANT_FIND | CHECK_OFF, Some(ticket)) if !is_mine(ticket, model) => "Take this student first.",
            (CHECK_OFF, Some(ticket)) if !ticket.check_off => "This student didn't ask for a check-off.",
            (REMOVE_TICKET, Some(ticket)) if ticket.restricted => "This student is in another section.",
            (ANSWER, Some(ticket)) if ticket.test.is_empty() => "This ticket names no failing test.",
            _ => return None,
        };
        Some(reason.into())
    }

    /// Starts one of the shared actions. Returns `None` for any other.
    pub fn act(&self, action: &Action, cx: &mut Cx<'_>) -> Option<Ticket<()>> {
        let job = match (*action, self.ticket) {
            (TAKE_NEXT, _) => {
                let place = self.next_queue()?.place.clone();
                self.take(v1::TakeTicketsRequest { place, finish_current: true, ..Default::default() })
            }
            (TAKE | TAKE_GROUP, Some(ticket)) => self.take(v1::TakeTicketsRequest {
                number: ticket.number,
                same_test: *action == TAKE_GROUP,
                // Those who join a group later must not push out its earlier members.
                finish_current: !is_mine(ticket, cx.model),
                ..Default::default()
            }),
            (FINISH, _) => self.handle(TicketAction::Finish, Vec::new(), cx.model),
            (PUT_BACK, _) => self.handle(TicketAction::PutBack, Vec::new(), cx.model),
            (CANT_FIND, Some(ticket)) => self.handle(TicketAction::CantFind, vec![ticket.number], cx.model),
            (REMOVE_TICKET, Some(ticket)) => self.handle(TicketAction::Remove, vec![ticket.number], cx.model),
            (CHECK_OFF, Some(ticket)) => self.check_off(ticket),
            (UNDO_CHANGE, _) => {
                let request = v1::UndoTicketChangeRequest { course: self.course.to_owned() };
                self.leaving(Job::change(request, |undone, cx| cx.toast(Tone::Good, wording::undone(&undone.tickets))))
            }
            (ANSWER, Some(ticket)) => {
                let hw = AssignmentRef::new(self.course, &ticket.assignment_slug);
                cx.push(form::answer(hw, &ticket.test, &ticket.answer));
                return Some(Ticket::default());
            }
            _ => return None,
        };

        let job = match self.skipped_check_off(action, cx.model) {
            Some(question) => job.confirm(question),
            None => job,
        };
        Some(cx.start(job))
    }

    /// Returns the question to ask if taking other students would end a check-off, which then gives no points.
    fn skipped_check_off(&self, action: &Action, model: &Model) -> Option<Confirm> {
        let moves_on = match (*action, self.ticket) {
            (TAKE_NEXT, _) => true,
            (TAKE | TAKE_GROUP, Some(ticket)) => !is_mine(ticket, model),
            _ => false,
        };
        if !moves_on {
            return None;
        }

        let ticket = self.mine(model).into_iter().find(|ticket| ticket.check_off)?;
        Some(Confirm {
            question: format!("Finish with {} without a check-off?", wording::student(ticket)),
            consequence: format!(
                "This gives no points for {}. A grade that you entered stays.",
                ticket.assignment_slug
            ),
            yes: "finish".into(),
        })
    }

    fn leaving(&self, job: Job) -> Job {
        if self.is_ticket_screen { job.closing() } else { job }
    }

    fn take(&self, request: v1::TakeTicketsRequest) -> Job {
        let course = self.course.to_owned();
        let is_ticket_screen = self.is_ticket_screen;
        Job::change(v1::TakeTicketsRequest { course: course.clone(), ..request }, move |taken, cx| {
            cx.toast(Tone::Good, wording::taken(&taken.tickets));
            let screen = match &taken.tickets[..] {
                [] => None,
                [only] => Some(TicketScreen::of_ticket(&course, only.number)),
                _ => Some(TicketScreen::of_group(&course)),
            };
            match (screen, is_ticket_screen) {
                (Some(screen), true) => cx.replace(screen),
                (Some(screen), false) => cx.push(screen),
                (None, true) => cx.pop(),
                (None, false) => {}
            }
        })
    }

    fn handle(&self, action: TicketAction, numbers: Vec<u64>, model: &Model) -> Job {
        let keeps_group = !numbers.is_empty() && self.mine(model).iter().any(|it| !numbers.contains(&it.number));
        let job = Job::change(handle(self.course, action, numbers), move |done, cx| {
            cx.toast(Tone::Good, format!("{} Press {UNDO_CHANGE} to undo.", wording::handled(action, &done.tickets)));
        });
        if keeps_group { job } else { self.leaving(job) }
    }

    fn check_off(&self, ticket: &v1::Ticket) -> Job {
        let whom = if ticket.teammates.is_empty() { "They get" } else { "They and their team get" };
        let question = Confirm {
            question: format!("Check off {} for {}?", ticket.assignment_slug, wording::student(ticket)),
            consequence: format!("{whom} all its points, and the ticket is finished."),
            yes: "check off".into(),
        };
        let change = CheckOff { course: self.course.to_owned(), ticket: ticket.clone() };
        let done = format!("Checked off {} for {}.", ticket.assignment_slug, wording::student(ticket));
        self.leaving(Job::save(change).confirm(question).saying(done))
    }
}
