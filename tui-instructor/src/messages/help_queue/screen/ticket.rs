//! One student's question, failing test and code, or the group that the user has taken.
//!
//! A group gathers around the screen, so its page shows nobody's code. The user asks for each member's.

use std::cell::RefCell;

use lectern_frontend::features::messages::help_queue::{HelpQueues, minutes_change_at};
use lectern_proto::v1;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::operation::{Live, LiveData, Ticket};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Event, Screen};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::theme::Theme;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::helping::{Desk, others_with_test, selection};
use super::page;
use super::queue::brings_result;
use crate::app::{Cx, Instructor, Model};
use crate::messages::help_queue::alerts::is_mine;
use crate::messages::help_queue::keys::{
    CANT_FIND, CHECK_OFF, GRADE_LAB, NEXT_MEMBER, REMOVE_TICKET, TAKE_GROUP, TICKET_SCOPE,
};
use crate::messages::help_queue::ticket::{Details, TicketDetails};
use crate::messages::help_queue::wording;

/// The rows of a ticket's details, and the width and theme that they were laid out for.
type Layout = ((u16, Theme), Vec<Line<'static>>);

/// Shows what the user needs to help.
pub struct TicketScreen {
    course: String,
    /// The shown ticket's number, or `None` for the group.
    number: Option<u64>,
    /// The ticket that the user points at: the shown one, or the group's first.
    ticket: Option<v1::Ticket>,
    queues: Live<HelpQueues>,
    details: Live<TicketDetails>,
    layout: RefCell<Option<Layout>>,
    sending: Ticket<()>,
    scroll: Scroll,
}

impl TicketScreen {
    pub fn of_ticket(course: &str, number: u64) -> Self {
        let mut screen = Self::of_group(course);
        screen.show(Some(number));
        screen
    }

    /// Creates the screen for all tickets that the user has taken.
    pub fn of_group(course: &str) -> Self {
        Self {
            course: course.to_owned(),
            number: None,
            ticket: None,
            queues: Live::new(HelpQueues::of(course)),
            details: Live::default(),
            layout: RefCell::default(),
            sending: Ticket::default(),
            scroll: Scroll::default(),
        }
    }

    fn show(&mut self, number: Option<u64>) {
        let query = number.map(|number| TicketDetails { course: self.course.clone(), number });
        self.number = number;
        self.details = query.map_or_default(Live::new);
        self.ticket = None;
        self.layout.take();
        self.scroll.to_start();
    }

    fn desk(&self) -> Option<Desk<'_>> {
        let found = self.queues.value()?;
        Some(Desk { course: &self.course, found, ticket: self.ticket.as_ref(), is_ticket_screen: true })
    }

    fn group(&self, model: &Model) -> Vec<&v1::Ticket> {
        self.queues.value().iter().flat_map(|found| &found.tickets).filter(|it| is_mine(it, model)).collect()
    }

    /// Finds the ticket in the queue. If it has another result or answer, reads its details again.
    fn follow_ticket(&mut self, model: &Model) {
        let is_shown = |it: &&v1::Ticket| self.number.map_or_else(|| is_mine(it, model), |number| it.number == number);
        let now = self.queues.value().and_then(|found| found.tickets.iter().find(is_shown)).cloned();

        if let (Some(before), Some(now)) = (&self.ticket, &now)
            && (before.tests, &before.answer) != (now.tests, &now.answer)
            && !now.restricted
        {
            self.details.reload();
        }
        self.ticket = now;
    }

    fn show_next_member(&mut self, model: &Model) {
        let group = self.group(model);
        let next = group.iter().position(|it| Some(it.number) == self.number).map_or(0, |at| at + 1);
        let number = group.get(next).map(|ticket| ticket.number);
        self.show(number);
        self.follow_ticket(model);
    }

    fn ticket_heading(
        &self,
        ticket: &v1::Ticket,
        model: &Model,
        width: u16,
        ctx: &RenderContext,
    ) -> Vec<Line<'static>> {
        let mut lines = match (&self.ticket, self.queues.value()) {
            (None, Some(_)) => vec![Line::styled("This student is no longer in the queue.", ctx.theme.warn)],
            _ => ctx.facts(wording::facts(ticket, ctx.now_ms).into_iter().map(Span::raw), width),
        };
        if !ticket.question.is_empty() {
            lines.extend(text::wrapped(&ticket.question, width, ctx.theme.accent));
        }
        lines.extend(self.group_advice(model, width, ctx));
        lines
    }

    fn group_advice(&self, model: &Model, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let is_allowed = self.desk().is_some_and(|desk| desk.disabled(&TAKE_GROUP, model).is_none());
        let Some(ticket) = self.ticket.as_ref().filter(|_| is_allowed) else { return Vec::new() };

        let others =
            lectern_frontend::text::count(others_with_test(ticket), "more student waits", "more students wait");
        let hint = ctx.key_hint(&format!("{others} with this failure. Press {TAKE_GROUP} to take them too."));
        text::wrapped(&hint, width, ctx.theme.info).collect()
    }

    fn view_ticket(&self, details: &Details, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let heading = self.ticket_heading(self.ticket.as_ref().unwrap_or(&details.ticket), model, area.width, ctx);

        let key = (area.width, ctx.theme);
        let mut cached = self.layout.borrow_mut();
        cached.take_if(|(known, _)| *known != key);
        let (_, body) = cached.get_or_insert_with(|| (key, page::details(details, area.width, ctx)));

        let line = |at: usize| heading.get(at).unwrap_or_else(|| &body[at - heading.len()]).clone();
        self.scroll.view(heading.len() + body.len(), line, area, canvas);
    }
}

impl Screen<Instructor> for TicketScreen {
    fn about(&self, _model: &Model) -> About {
        let title: String = self.number.map_or_else(|| "group".into(), |number| format!("ticket {number}"));
        About::new(&TICKET_SCOPE, title)
    }

    fn selection(&self, model: &Model, _opened_for: Selection) -> Selection {
        let selection = selection(&self.course, self.ticket.as_ref(), model);
        match self.details.value() {
            Some(details) if details.can_grade => selection.with_student(details.ticket.student.as_ref()),
            Some(_) => selection,
            None => selection.with_student(None),
        }
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        if !TICKET_SCOPE.groups[..2].iter().any(|group| group.actions.contains(action)) {
            return None;
        }

        let details = self.details.value();
        let reason = match (*action, self.desk()) {
            (_, None) => "The queue is not loaded yet.",
            _ if self.sending.is_running() => "Still saving.",
            (NEXT_MEMBER, _) if self.number.is_some() && self.group(model).len() < 2 => "You have taken no group.",
            (CANT_FIND | REMOVE_TICKET | CHECK_OFF, _) if self.number.is_none() => {
                &format!("Press {NEXT_MEMBER} to choose a student.")
            }
            (CHECK_OFF, _) if details.is_some_and(|it| it.has_rubric) => {
                &format!("This lab has a rubric. Press {GRADE_LAB} to grade it.")
            }
            (GRADE_LAB, _) if self.ticket.is_none() || !details.is_some_and(|it| it.can_grade) => {
                "There is no lab here that you can grade."
            }
            (_, Some(desk)) => return desk.disabled(action, model),
        };
        Some(reason.into())
    }

    fn bar_label(&self, action: &Action) -> &'static str {
        if *action == NEXT_MEMBER && self.number.is_some() { "next in group" } else { action.label }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.queues, &mut self.details]
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Answered => {
                if self.details.arrived().is_some() {
                    self.layout.take();
                }
                self.follow_ticket(cx.model);
            }
            Event::Saved | Event::Resumed => self.queues.reload(),
            Event::Changed(change) => {
                if brings_result(change, self.queues.value()) {
                    self.queues.reload();
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        if *action == NEXT_MEMBER {
            self.show_next_member(cx.model);
            return true;
        }
        match self.desk().and_then(|desk| desk.act(action, cx)) {
            Some(sending) => self.sending = sending,
            None => return self.scroll.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.scroll)
    }

    fn wakes_at(&self, _model: &Model, now_ms: i64) -> Option<i64> {
        let ticket = self.ticket.as_ref()?;
        Some(minutes_change_at(ticket.taken_at_ms.unwrap_or(ticket.joined_at_ms), now_ms))
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        if self.number.is_some() {
            let details = self.details.value();
            let title = self.ticket.as_ref().or(details.map(|it| &it.ticket)).map(wording::student);
            let area = canvas.text_pane(area, &title.unwrap_or_default(), true);
            let Some(area) = placeholders::draw_load_state(self.details.remote(), "the ticket", area, canvas) else {
                return;
            };
            if let Some(details) = details {
                self.view_ticket(details, model, area, canvas);
            }
            return;
        }

        let area = canvas.text_pane(area, "Your group", true);
        let Some(area) = placeholders::draw_load_state(self.queues.remote(), "the group", area, canvas) else { return };
        let mut lines = self.group_advice(model, area.width, canvas.ctx);
        lines.extend(page::group(&self.group(model), area.width, canvas.ctx));
        self.scroll.view(lines.len(), |at| lines[at].clone(), area, canvas);
    }
}
