//! The screen with a course's help queues and the student's position. The model has its data.

use lectern_frontend::features::messages::help_queue::{self, minutes, minutes_change_at, wait_ms};
use lectern_proto::v1::{self, SharedWork, TicketState};
use lectern_tui_kit::action::{Action, REFRESH};
use lectern_tui_kit::operation::{Job, Ticket};
use lectern_tui_kit::remote::Remote;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Confirm, Cx, Event, Screen, Tone};
use lectern_tui_kit::subject::Subject;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::form::TicketForm;
use super::keys::{EDIT_SEAT, JOIN_QUEUE, LEAVE_QUEUE, PAUSE, QUEUE_SCOPE, RESUME};
use super::{Topic, set_state, wording};
use crate::app::model::Model;
use crate::app::program::Student;

/// Opens the form for joining if the student can join, and otherwise the queue.
pub fn open(topic: Topic, cx: &mut Cx<'_, Student>) {
    if cx.model.is_staff_in(&topic.course) {
        let reason = cx.model.no_help_queue(&topic.course).unwrap_or_default();
        cx.toast(Tone::Bad, reason);
    } else if cx.model.ticket(&topic.course).is_none() && cx.model.open_queues(&topic.course).next().is_some() {
        let form = TicketForm::joining(topic, true, cx.model);
        cx.push(form);
    } else {
        cx.push(QueueScreen::new(topic));
    }
}

/// Shows the student's position, and what they have shared.
pub struct QueueScreen {
    /// What the student would join with.
    topic: Topic,
    sending: Ticket<()>,
    scroll: Scroll,
}

impl QueueScreen {
    pub fn new(topic: Topic) -> Self {
        Self { topic, sending: Ticket::default(), scroll: Scroll::default() }
    }

    fn set_state(&self, state: TicketState) -> Job<Student> {
        let course = self.topic.course.clone();
        Job::change(set_state(&course, state), move |_, cx: &mut Cx<'_, Student>| cx.model.help_queues.reload(&course))
    }

    fn lines(&self, found: &v1::GetHelpQueueResponse, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let theme = ctx.theme;
        let is_open = found.queues.iter().any(|queue| queue.open);
        let mut paragraphs = Vec::new();
        if let Some(ticket) = found.tickets.first() {
            let (advice, style) = match ticket.state() {
                TicketState::Taken => (String::new(), theme.good),
                TicketState::Paused => (
                    ctx.key_hint(&format!("Press {RESUME} when you are ready, or {EDIT_SEAT} if you have moved.")),
                    theme.warn,
                ),
                _ => ("The bell rings when it's your turn. Leave the app open, on any screen.".into(), theme.accent),
            };
            paragraphs.push((wording::standing(ticket), theme.title.patch(style)));
            paragraphs.push((advice, theme.text));
        } else {
            paragraphs.extend(found.ended.iter().map(|ticket| (wording::standing(ticket), theme.title)));
            let next = match (is_open, &found.ended) {
                (true, Some(_)) => ctx.key_hint(&format!("If you need more help, press {JOIN_QUEUE} to join again.")),
                (true, None) => ctx.key_hint(&format!("Press {JOIN_QUEUE} to join.")),
                (false, _) => wording::no_queue(&self.topic.course, found),
            };
            paragraphs.push((next, theme.text));
        }
        paragraphs.retain(|(paragraph, _)| !paragraph.is_empty());

        let mut lines: Vec<_> = paragraphs.iter().flat_map(|(it, style)| text::wrapped(it, width, *style)).collect();
        lines.push(Line::default());
        for queue in &found.queues {
            lines.extend(text::wrapped(&help_queue::describe(queue, ctx.now_ms), width, theme.dim));
        }
        if let Some(ticket) = found.tickets.first() {
            lines.push(Line::default());
            lines.extend(ticket_lines(ticket, width, ctx));
        }
        lines
    }
}

fn ticket_lines(ticket: &v1::Ticket, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let shared = match ticket.shared() {
        SharedWork::Unspecified => "no code",
        SharedWork::Submission => "your submission",
        SharedWork::WorkingFiles => "your working files",
    };
    let purpose = if ticket.check_off { ", check-off" } else { "" };
    let facts = [
        ("Answer from the staff", ticket.answer.clone(), ctx.theme.info),
        ("Waited", minutes(wait_ms(ticket, ctx.now_ms)), ctx.theme.text),
        ("Seat", ticket.seat.clone(), ctx.theme.text),
        ("About", format!("{}{purpose}", ticket.assignment_slug), ctx.theme.text),
        ("Failing test", ticket.test.clone(), ctx.theme.text),
        ("Shared", shared.to_owned(), ctx.theme.text),
        ("Question", ticket.question.clone(), ctx.theme.text),
    ];

    let given = facts.into_iter().filter(|(_, value, _)| !value.is_empty());
    given.flat_map(|(label, value, style)| text::wrapped(&format!("{label}: {value}"), width, style)).collect()
}

impl Screen<Student> for QueueScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&QUEUE_SCOPE, "help queue")
    }

    fn subject(&self) -> Option<Subject> {
        Some(Subject { assignment: self.topic.assignment.clone(), ..Subject::course(&self.topic.course) })
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        let course = &self.topic.course;
        let reason = match (*action, model.ticket(course).map(v1::Ticket::state)) {
            (JOIN_QUEUE, Some(_)) => "You are already in the queue.",
            (JOIN_QUEUE, None) if model.open_queues(course).next().is_none() => "No help queue is open.",
            (PAUSE | RESUME | EDIT_SEAT | LEAVE_QUEUE, None) => "You are not in the queue.",
            (PAUSE | RESUME | LEAVE_QUEUE, _) if self.sending.is_running() => "Still sending.",
            (PAUSE, Some(TicketState::Paused)) => "You are already paused.",
            (PAUSE, Some(TicketState::Taken)) => "It's your turn now.",
            (RESUME, Some(TicketState::Waiting | TicketState::Taken)) => "You are not paused.",
            _ => return None,
        };
        Some(reason.into())
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
        if let Event::Opened = event {
            cx.model.help_queues.reload(&self.topic.course);
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            JOIN_QUEUE => {
                let form = TicketForm::joining(self.topic.clone(), false, cx.model);
                cx.push(form);
            }
            EDIT_SEAT => {
                let seat = cx.model.ticket(&self.topic.course).map_or_default(|it| it.seat.clone());
                cx.push(TicketForm::moving(&self.topic.course, &seat));
            }
            PAUSE => self.sending = cx.start(self.set_state(TicketState::Paused)),
            RESUME => self.sending = cx.start(self.set_state(TicketState::Waiting)),
            LEAVE_QUEUE => {
                let question = Confirm {
                    question: "Leave the queue?".into(),
                    consequence: "You lose your place.".into(),
                    yes: "leave".into(),
                };
                self.sending = cx.start(self.set_state(TicketState::Left).confirm(question));
            }
            REFRESH => self.on(Event::Opened, cx),
            _ => return self.scroll.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.scroll)
    }

    fn wakes_at(&self, model: &Model, now_ms: i64) -> Option<i64> {
        let found = model.help_queues.of(&self.topic.course)?;
        let starts = found.queues.iter().filter_map(|queue| queue.waiting_since_ms);
        starts.chain(found.tickets.iter().map(|it| it.joined_at_ms)).map(|at| minutes_change_at(at, now_ms)).min()
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let area = canvas.text_pane(area, &format!("Help queue of {}", self.topic.course), true);
        let loading = Remote::default();
        let remote = model.help_queues.remote(&self.topic.course).unwrap_or(&loading);
        let Some(area) = placeholders::draw_load_state(remote, "the queue", area, canvas) else { return };
        let Some(found) = remote.value() else { return };

        let lines = self.lines(found, area.width, canvas.ctx);
        self.scroll.view(lines.len(), |at| lines[at].clone(), area, canvas);
    }
}
