//! The list of the students who wait in a course's help queues.

use lectern_client::WatchItem;
use lectern_frontend::features::messages::help_queue::{
    self, HelpQueues, helper_name, minutes, minutes_change_at, wait_ms,
};
use lectern_proto::v1::{self, EventKind, TicketState};
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::operation::{LiveData, Ticket};
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Confirm, Event, Screen, Tone};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::helping::{Desk, others_with_test, selection};
use super::ticket::TicketScreen;
use crate::app::{Cx, Instructor, Job, Model};
use crate::messages::help_queue::keys::{
    CHECK_OFF, CLOSE_QUEUE, HELP_QUEUE_SCOPE, HELPING, OPEN_QUEUE, TAKE, TAKE_GROUP, TAKE_NEXT,
};
use crate::messages::help_queue::{form, wording};

/// Lists the tickets in the order of their turns.
pub struct HelpQueueScreen {
    course: String,
    rows: LiveTable<HelpQueues, v1::Ticket>,
    sending: Ticket<()>,
}

/// Returns true if `change` may bring the test result that one of these tickets waits for.
pub fn brings_result(change: &WatchItem, found: Option<&v1::GetHelpQueueResponse>) -> bool {
    let mut tickets = found.into_iter().flat_map(|found| &found.tickets);
    concerns(change, None, &[EventKind::Submission]) && tickets.any(|it| it.tests.is_some_and(|tests| tests.pending))
}

impl HelpQueueScreen {
    pub fn new(course: &str) -> Self {
        let table = Table::new(columns(), |ticket: &v1::Ticket| ticket.number.to_string(), "");
        let tickets = |found: &v1::GetHelpQueueResponse| found.tickets.clone();
        let rows = LiveTable::with_rows(HelpQueues::of(course), table, "the queue", tickets);
        Self { course: course.to_owned(), rows, sending: Ticket::default() }
    }

    fn desk(&self) -> Option<Desk<'_>> {
        let found = self.rows.value()?;
        Some(Desk { course: &self.course, found, ticket: self.rows.selected(), is_ticket_screen: false })
    }

    /// A TA can read another section's ticket only after taking it.
    fn meaning<'a>(&self, action: &'a Action) -> &'a Action {
        if *action == OPEN && self.rows.selected().is_some_and(|ticket| ticket.restricted) { &TAKE } else { action }
    }

    /// Returns an open queue, if possible that of the selected ticket.
    fn open_queue(&self) -> Option<&v1::HelpQueue> {
        let open = self.rows.value()?.queues.iter().filter(|queue| queue.open);
        open.min_by_key(|queue| self.rows.selected().is_none_or(|ticket| ticket.queue != queue.number))
    }

    /// Returns an open queue, or else a closed one that can be cleared.
    fn queue_to_close(&self) -> Option<&v1::HelpQueue> {
        let found = self.rows.value()?;
        let is_left = |ticket: &&v1::Ticket| ticket.state() != TicketState::Taken && !ticket.restricted;
        let closed = || {
            let ticket = self.rows.selected().into_iter().chain(&found.tickets).find(is_left)?;
            found.queues.iter().find(|queue| queue.number == ticket.queue)
        };
        self.open_queue().or_else(closed)
    }

    fn close(&self, cx: &mut Cx<'_>) {
        let Some(queue) = self.queue_to_close() else { return };
        let place = queue.place.clone();
        let question = if queue.open {
            Confirm {
                question: format!("Close the queue in {place}?"),
                consequence: "No more students can join. Those who are waiting keep their places.".into(),
                yes: "close".into(),
            }
        } else {
            let is_limited = self.rows.value().is_some_and(|found| found.tickets.iter().any(|it| it.restricted));
            let who = if is_limited { "everybody of your sections" } else { "everybody" };
            Confirm {
                question: format!("Remove {who} who still waits in {place}?"),
                consequence: "They are told that the queue has ended.".into(),
                yes: "remove".into(),
            }
        };

        let request =
            v1::CloseHelpQueueRequest { course: self.course.clone(), place: queue.place.clone(), clear: !queue.open };
        cx.start(Job::change(request, |done, cx| cx.toast(Tone::Good, wording::closed(&done))).confirm(question));
    }

    /// Says what to do next.
    fn advice(&self, desk: &Desk<'_>, model: &Model) -> String {
        let is_allowed = |action| desk.disabled(action, model).is_none();
        let mut sentences = Vec::new();
        match &desk.mine(model)[..] {
            [] => {}
            [only] => sentences.push(format!("You are helping {}.", wording::student(only))),
            group => sentences.push(format!("You are helping {} students.", group.len())),
        }

        if is_allowed(&CHECK_OFF) {
            sentences.push(format!("Press {OPEN} to check off their lab."));
        } else if is_allowed(&TAKE_NEXT) {
            sentences.push(format!("Press {TAKE_NEXT} for the next student."));
        } else if self.open_queue().is_some() {
            sentences.push("The bell rings when a student joins.".into());
        } else {
            sentences.push(format!("No help queue is open. Press {OPEN_QUEUE} to open one."));
        }
        if let Some(ticket) = desk.ticket.filter(|_| is_allowed(&TAKE_GROUP)) {
            sentences.push(format!("Press {TAKE_GROUP} for all {} with this failure.", others_with_test(ticket) + 1));
        }
        sentences.join(" ")
    }
}

impl Screen<Instructor> for HelpQueueScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&HELP_QUEUE_SCOPE, format!("{}/help queue", self.course))
    }

    fn selection(&self, model: &Model, _opened_for: Selection) -> Selection {
        selection(&self.course, self.rows.selected(), model)
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        let action = self.meaning(action);
        let is_shared = *action == TAKE || HELPING.actions.contains(action);
        let reason = match (*action, self.desk()) {
            (OPEN, _) if self.rows.selected().is_none() => "No student is selected.",
            (CLOSE_QUEUE, _) if self.queue_to_close().is_none() => "No help queue is open.",
            _ if !is_shared => return None,
            _ if self.sending.is_running() => "Still saving.",
            (_, Some(desk)) => return desk.disabled(action, model),
            (_, None) => "The queue is not loaded yet.",
        };
        Some(reason.into())
    }

    fn bar_label(&self, action: &Action) -> &'static str {
        match *self.meaning(action) {
            TAKE => TAKE.label,
            OPEN => "look",
            CLOSE_QUEUE if self.open_queue().is_none() => "clear",
            OPEN_QUEUE if self.open_queue().is_some() => "extend",
            _ => action.label,
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.rows]
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Answered => {
                if let Some(found) = self.rows.live().arrived() {
                    cx.set_cluster_time(found.now_ms);
                }
            }
            Event::Saved | Event::Resumed => self.rows.live().reload(),
            Event::Changed(change) => {
                if brings_result(change, self.rows.value()) {
                    self.rows.live().reload();
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        let action = self.meaning(action);
        match (*action, self.rows.selected()) {
            (OPEN, Some(ticket)) => cx.push(TicketScreen::of_ticket(&self.course, ticket.number)),
            (OPEN_QUEUE, _) => {
                let any = || self.rows.value()?.queues.first();
                let place = self.open_queue().or_else(any).map_or("", |queue| &queue.place);
                cx.push(form::open(&self.course, place, cx.now_ms));
            }
            (CLOSE_QUEUE, _) => self.close(cx),
            _ => match self.desk().and_then(|desk| desk.act(action, cx)) {
                Some(sending) => self.sending = sending,
                None => return self.rows.act(action),
            },
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.rows)
    }

    fn wakes_at(&self, _model: &Model, now_ms: i64) -> Option<i64> {
        // The other waits may lag by up to a minute.
        let longest_since_ms = self.rows.table().rows().iter().map(|ticket| ticket.joined_at_ms).min()?;
        Some(minutes_change_at(longest_since_ms, now_ms))
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let area = canvas.pane(area, &format!("Help queue of {}", self.course), true);
        let Some(desk) = self.desk() else { return self.rows.view(area, canvas) };

        let queues = desk.found.queues.iter().map(|queue| help_queue::describe(queue, ctx.now_ms));
        let mut lines: Vec<_> = queues.flat_map(|queue| text::wrapped(&queue, area.width, ctx.theme.title)).collect();
        lines.extend(text::wrapped(&ctx.key_hint(&self.advice(&desk, model)), area.width, ctx.theme.info));

        let below = canvas.header(area, lines);
        self.rows.view(below, canvas);
    }
}

fn columns() -> Vec<Column<v1::Ticket>> {
    type Row = v1::Ticket;
    let turn = |ticket: &Row, ctx: &RenderContext| match ticket.state() {
        TicketState::Taken => Line::styled(wording::state(ticket), ctx.theme.good),
        TicketState::Paused => Line::styled(wording::state(ticket), ctx.theme.warn),
        _ => Line::raw(wording::state(ticket)),
    };
    let helper = |ticket: &Row| (ticket.state() == TicketState::Taken).then(|| helper_name(ticket));
    vec![
        Column::new("turn", Width::Fixed(9), turn),
        Column::new("student", Width::Fill(1), |ticket: &Row, _| Line::raw(wording::student(ticket))).min_width(16),
        Column::new("queue", Width::Fixed(10), |ticket: &Row, _| Line::raw(ticket.place.clone()))
            .shown_if(|rows| rows.iter().any(|ticket| ticket.queue != rows[0].queue))
            .drop_order(1),
        Column::new("seat", Width::Fixed(8), |ticket: &Row, _| Line::raw(ticket.seat.clone())),
        Column::new("about", Width::Fill(2), |ticket: &Row, _| Line::raw(wording::about(ticket))).min_width(22),
        Column::new("waited", Width::Fixed(10), |ticket: &Row, ctx| Line::raw(minutes(wait_ms(ticket, ctx.now_ms))))
            .right()
            .drop_order(2),
        Column::new("visit", Width::Fixed(5), |it: &Row, _| Line::raw(if it.first_visit { "first" } else { "again" }))
            .shown_if(|rows| rows.iter().any(|ticket| !ticket.first_visit))
            .drop_order(4),
        Column::new("helper", Width::Fixed(14), move |ticket: &Row, _| Line::raw(helper(ticket).unwrap_or_default()))
            .shown_if(|rows| rows.iter().any(|ticket| ticket.state() == TicketState::Taken))
            .drop_order(3),
    ]
}
