//! The page of one regrade request: the work beside the student's reason, with the decision below them.

use std::collections::VecDeque;

use lectern_frontend::features::grading::regrade::{scores, team};
use lectern_frontend::features::messages::threads::ThreadMessages;
use lectern_frontend::text::format::regrade_state;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, BACK, REFRESH};
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Children, Event, Screen, UserInput};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::shared::discussion::{Role, ThreadScreen};
use lectern_tui_kit::widgets::markdown;
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::text::Line;

use super::form::{decision_form, reassign_form};
use super::keys::{DENY, GRADE, GRANT, NEXT_REQUEST, OTHER_PANEL, REASSIGN, REGRADE_SCOPE, REPLY};
use super::{decided_reason, open_regrade};
use crate::app::model::AssignmentRef;
use crate::app::{Cx, Instructor, Model};
use crate::grading::marking::keys::NEXT_PART;
use crate::grading::marking::screen::{GradingScreen, WorkPane};
use crate::ui::{labels, roles};

/// The height of the decision's form.
const FORM_ROWS: u16 = 10;
/// On a narrower screen, the request is above the work.
const MIN_SIDE_BY_SIDE_WIDTH: u16 = 70;

/// Shows a regrade request with its work, and lets the user decide it.
pub struct RegradePage {
    thread: v1::Thread,
    /// The requests that the user can go on to.
    following: VecDeque<v1::Thread>,
    conversation: Live<ThreadMessages>,
    scroll: Scroll,
    work: WorkPane,
    is_work_focused: bool,
    /// The form for granting or declining. It has the keyboard while it is open, and saving it closes the page.
    decision: Children<Instructor>,
}

impl RegradePage {
    pub fn new(thread: v1::Thread, following: VecDeque<v1::Thread>) -> Self {
        Self {
            conversation: Live::new(ThreadMessages::of(&thread)),
            work: WorkPane::new(assignment_of(&thread), thread.author.clone().unwrap_or_default()),
            thread,
            following,
            scroll: Scroll::default(),
            is_work_focused: true,
            decision: Children::default(),
        }
    }

    /// Opens the form that grants or declines the request.
    pub fn decide(&mut self, grant: bool) {
        if let Some(regrade) = open_regrade(&self.thread) {
            self.decision.show(0, || Box::new(decision_form(&self.thread, regrade, grant)));
        }
    }

    /// Takes over the request's latest state, and marks its messages as read.
    fn on_loaded(&mut self, cx: &mut Cx<'_>) {
        let Some(conversation) = self.conversation.arrived() else { return };
        if conversation.thread.regrade.is_some() {
            self.thread.clone_from(&conversation.thread);
        }

        if let Some(last) = conversation.messages.iter().rfind(|message| message.unread) {
            cx.mark_seen(v1::MarkReadRequest {
                course: self.thread.course_slug.clone(),
                thread_number: self.thread.number,
                through_message: last.number,
                ..Default::default()
            });
        }
    }

    fn request_lines(&self, model: &Model, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let regrade = self.thread.regrade.clone().unwrap_or_default();
        let mut lines = Vec::new();
        for (label, value) in
            [("Disputed score", scores(&regrade)), ("About", regrade.criterion.clone()), ("Team", team(&regrade))]
        {
            if !value.is_empty() {
                lines.extend(text::wrapped(&format!("{label}: {value}"), width, ctx.theme.info));
            }
        }

        for message in self.conversation.value().into_iter().flat_map(|it| &it.messages) {
            lines.push(Line::default());
            lines.push(Line::styled(labels::name(message.author.as_ref()), ctx.theme.title));
            lines.extend(markdown::message(message.body.trim_end(), width, ctx));
        }

        lines.extend(self.work.grade_lines(model, width, ctx));
        lines
    }

    fn view_request(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let title = format!("Regrade request: {}", regrade_state(&self.thread.regrade.clone().unwrap_or_default()));
        let inner = canvas.text_pane(area, &title, self.decision.shown().is_none() && !self.is_work_focused);
        if let Some(content) = placeholders::draw_load_state(self.conversation.remote(), "the request", inner, canvas) {
            let lines = self.request_lines(model, content.width, canvas.ctx);
            self.scroll.view(lines.len(), |at| lines[at].clone(), content, canvas);
        }
    }
}

fn assignment_of(thread: &v1::Thread) -> AssignmentRef {
    AssignmentRef::new(&thread.course_slug, &thread.assignment_slug)
}

/// Opens the work that a request is about on the grading screen.
pub fn open_grading(thread: &v1::Thread, cx: &mut Cx<'_>) {
    let possible = thread.regrade.as_ref().map_or(0, |regrade| regrade.points_possible);
    let students = thread.author.iter().cloned().collect();
    cx.push(GradingScreen::new(assignment_of(thread), possible, students, 0));
}

impl Screen<Instructor> for RegradePage {
    fn about(&self, model: &Model) -> About {
        let scope = self.decision.scope(model).unwrap_or(&REGRADE_SCOPE);
        About::new(scope, format!("request {}", self.thread.number))
    }

    fn selection(&self, _model: &Model, _opened_for: Selection) -> Selection {
        let assignment = Selection::of_course(&self.thread.course_slug).with_assignment(&self.thread.assignment_slug);
        assignment.with_student(self.thread.author.as_ref())
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        match *action {
            GRANT | DENY | REASSIGN => decided_reason(&self.thread).or_else(|| roles::regraders(&self.thread, model)),
            NEXT_REQUEST if self.following.is_empty() => Some("No more pending requests.".into()),
            NEXT_PART => self.work.next_file_disabled_reason(model),
            _ => None,
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.conversation]
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Opened => {
                self.work.load(cx);
            }
            Event::Resumed => self.conversation.reload(),
            Event::Answered => self.on_loaded(cx),
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        if self.decision.shown().is_some() {
            let closes_form = *action == BACK && self.unsaved(cx.model).is_none();
            if closes_form {
                self.decision = Children::default();
            }
            return closes_form;
        }

        match *action {
            GRANT | DENY => self.decide(*action == GRANT),
            REPLY => cx.push(ThreadScreen::new(self.thread.clone(), Role::Staff).replying()),
            REASSIGN => cx.push(reassign_form(&self.thread)),
            GRADE => open_grading(&self.thread, cx),
            NEXT_REQUEST => {
                if let Some(next) = self.following.pop_front() {
                    cx.replace(Self::new(next, std::mem::take(&mut self.following)));
                }
            }
            NEXT_PART => self.work.next_file(cx.model),
            OTHER_PANEL => self.is_work_focused = !self.is_work_focused,
            REFRESH => self.work.load(cx),
            _ if self.is_work_focused => return self.work.scroll(action, cx.model),
            _ => return self.scroll.act(action),
        }
        true
    }

    fn children(&self) -> Option<&Children<Instructor>> {
        Some(&self.decision)
    }

    fn children_mut(&mut self) -> Option<&mut Children<Instructor>> {
        Some(&mut self.decision)
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_>) {
        match input {
            _ if self.decision.shown().is_some() => cx.pass_input(self, input),
            UserInput::Mouse(event) if self.is_work_focused => self.work.mouse(event),
            _ => _ = input.give_to(Some(&mut self.scroll)),
        }
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let form_rows = if self.decision.shown().is_some() { FORM_ROWS } else { 0 };
        let [above, below] = Layout::vertical([Constraint::Fill(1), Constraint::Length(form_rows)]).areas(area);
        let [work, request] = if area.width >= MIN_SIDE_BY_SIDE_WIDTH && !canvas.ctx.plain {
            Layout::horizontal([Constraint::Fill(3), Constraint::Fill(2)]).areas(above)
        } else {
            let [request, work] = Layout::vertical([Constraint::Fill(1); 2]).areas(above);
            [work, request]
        };

        let title = format!("{}: {}", self.thread.assignment_slug, labels::name(self.thread.author.as_ref()));
        let inner = canvas.pane(work, &title, self.decision.shown().is_none() && self.is_work_focused);
        self.work.view(model, inner, canvas);
        self.view_request(model, request, canvas);
        if let Some(form) = self.decision.shown() {
            form.view(model, below, canvas);
        }
    }
}
