//! The form that asks for an extension.

use jiff::Span;
use lectern_frontend::features::deadlines::{extension_request, late_rule};
use lectern_frontend::text::dates;
use lectern_grading::late_text::{parse_duration, parse_length};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, BACK, SEND, Scope};
use lectern_tui_kit::operation::Ticket;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{Cx, KitWork, Screen, Tone, Unsaved};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::{Outcome, Part};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::MORE_TIME_SCOPE;
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::Student;

/// Asks how much more time the student needs, and why.
pub struct MoreTimeScreen {
    assignment: v1::Assignment,
    form: Form,
    sending: Ticket<v1::RequestTimeResponse>,
    failure: Option<Failure>,
}

impl MoreTimeScreen {
    /// Opens the form, unless the due date has passed. If a request is pending, the form opens regardless, so that the
    /// student can withdraw the request.
    pub fn open(assignment: &v1::Assignment, cx: &mut Cx<'_, Student>) {
        let grace_ms = assignment.late_terms.as_ref().map_or(0, |terms| i64::from(terms.grace_seconds) * 1000);
        let is_overdue = assignment.mine.and_then(|mine| mine.due_at_ms).is_some_and(|due| due + grace_ms < cx.now_ms);
        if is_overdue && !is_pending(assignment) {
            cx.toast(Tone::Bad, "The due date has passed. Ask your instructor for an extension.");
        } else {
            cx.push(Self::new(assignment));
        }
    }

    pub(crate) fn new(assignment: &v1::Assignment) -> Self {
        let hint = if is_pending(assignment) { "such as 2d; 0 withdraws your request" } else { "such as 12h or 2d" };
        let due_ms = assignment.mine.and_then(|mine| mine.due_at_ms);
        let form = Form::new([
            Field::text("time", "More time").required().hint(hint).explain(move |typed, ctx| {
                let seconds = parse_length(typed).ok()?;
                let span = Span::new().days(seconds / 86_400).seconds(seconds % 86_400);
                Some(format!("until {}", ctx.time_and_zone(dates::shift(due_ms?, span, &ctx.zone)?)))
            }),
            Field::text("reason", "Reason").hint("only your instructors can read it"),
        ]);
        Self { assignment: assignment.clone(), form, sending: Ticket::default(), failure: None }
    }

    /// Returns why the student can't ask for an extension, if that is known without asking the server.
    pub fn unavailable(assignment: Option<&v1::Assignment>) -> Option<String> {
        let Some(assignment) = assignment else { return Some("The assignment is not loaded yet.".into()) };
        let rule = assignment.late_terms.as_ref().and_then(|terms| terms.rule.as_ref());
        if rule.is_none_or(|rule| rule.extensions.as_ref().is_some_and(|extensions| extensions.no_requests)) {
            return Some("You can't ask for an extension here. Ask your instructor.".into());
        }
        assignment.mine.and_then(|mine| mine.due_at_ms).is_none().then(|| "This assignment has no due date.".into())
    }

    fn header(&self, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let theme = ctx.theme;
        let due = self.assignment.mine.and_then(|mine| mine.due_at_ms).map(|due| ctx.time(due));
        let rule = self.assignment.late_terms.as_ref().and_then(|terms| terms.rule.as_ref());
        let who = match rule.and_then(late_rule::describe_extensions) {
            Some(automatic) => format!("Here, {automatic}. Your instructor decides on the others."),
            None => "Your instructor decides.".into(),
        };
        let intro = format!("It is due {}. {who}", due.unwrap_or_default());
        let mut lines: Vec<Line<'static>> = text::wrapped(&intro, width, theme.dim).collect();
        if let Some(status) = request_status(&self.assignment) {
            lines.extend(text::wrapped(&status, width, theme.info));
        }
        if let Some(failure) = self.failure.as_ref() {
            lines.extend(text::wrapped(&format!("NOT sent: {}", failure.sentence()), width, theme.bad));
        }
        lines
    }

    fn send(&mut self, cx: &mut Cx<'_, Student>) {
        let parse = if is_pending(&self.assignment) { parse_duration } else { parse_length };
        let seconds = match parse(&self.form.text("time")) {
            Ok(seconds) => seconds,
            Err(message) => {
                self.form.set_error("time", &message);
                return;
            }
        };
        let assignment_ref = AssignmentRef::new(&self.assignment.course_slug, &self.assignment.slug);
        self.failure = None;
        self.sending = cx.apply(super::request_time(assignment_ref, seconds, self.form.text("reason")));
    }
}

/// Describes the student's extension request for the assignment's header. Returns `None` if there is no request, or if
/// it was withdrawn, or granted without a message from the instructor.
pub fn request_status(assignment: &v1::Assignment) -> Option<String> {
    let request = assignment.late_terms.as_ref()?.request.as_ref()?;
    let is_news = match request.state() {
        v1::TimeRequestState::Granted => !request.answer.is_empty(),
        state => state != v1::TimeRequestState::Withdrawn,
    };
    is_news.then(|| extension_request::describe(request))
}

fn is_pending(assignment: &v1::Assignment) -> bool {
    let request = assignment.late_terms.as_ref().and_then(|terms| terms.request.as_ref());
    request.is_some_and(|request| request.state() == v1::TimeRequestState::Pending)
}

impl Screen<Student> for MoreTimeScreen {
    fn scope(&self) -> &'static Scope {
        &MORE_TIME_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "extension".into()
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        (*action == SEND && self.sending.is_running()).then(|| "Still sending.".into())
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            SEND => self.send(cx),
            BACK => return false,
            _ => return self.form.act(action),
        }
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(&self.form)
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.form)
    }

    fn on_outcome(&mut self, outcome: Outcome, cx: &mut Cx<'_, Student>) {
        if outcome == Outcome::Chosen {
            self.try_act(&SEND, cx);
        }
        if let Some(copied) = self.form.take_copied() {
            cx.kit(KitWork::Copy(copied));
        }
    }

    fn answered(&mut self, cx: &mut Cx<'_, Student>) {
        match self.sending.take() {
            Some(Ok(done)) => {
                self.form.mark_saved();
                cx.pop();
                cx.toast(Tone::Good, extension_request::describe(&done.request.unwrap_or_default()));
            }
            Some(Err(failure)) => self.failure = Some(failure),
            None => {}
        }
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        self.form.is_dirty().then(|| self.sending.unsaved("your request"))
    }

    fn popup_height(&self, width: u16, _area: Rect, ctx: &RenderContext) -> Option<u16> {
        self.form.popup_height(width, self.header(width - 2, ctx).len(), ctx)
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, &format!("Ask for an extension of {}", self.assignment.slug), true);
        self.form.view_with_header(self.header(inner.width, canvas.ctx), inner, canvas);
    }
}
