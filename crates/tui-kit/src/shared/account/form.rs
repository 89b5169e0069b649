//! The form that the account screens share, and a trait for screens that consist only of that form.

use std::time::Duration;

use ratatui::layout::Rect;
use ratatui::text::Line;

use super::fields::Fields;
use super::{Effect, Message};
use crate::action::{Action, SEND, Scope};
use crate::mutation::Mutation;
use crate::remote::RequestId;
use crate::render_context::{Canvas, RenderContext};
use crate::screen::{About, Cx, Event, Screen, UserInput};
use crate::shared::{self, SharedScreens};
use crate::widgets::line::LineInput;
use crate::widgets::{Outcome, Part};
use crate::{placeholders, text};

/// The maximum width of the form in columns, to keep its text readable.
const MAX_WIDTH: u16 = 64;
const QUEUE_ADVICE: &str = "Many people are signing in. Keep this screen open.";

/// A form's fields and the state of the request that sends them.
pub(super) struct AccountForm {
    pub(super) fields: Fields,
    pub(super) sending: Mutation<()>,
    /// Replaces the progress text once the request has had to wait for its turn.
    queue_notice: Option<String>,
}

impl AccountForm {
    pub(super) fn new(fields: Vec<(&'static str, LineInput)>) -> Self {
        Self { fields: Fields::new(fields), sending: Mutation::default(), queue_notice: None }
    }

    /// Returns a reason to disable `SEND` while a request is in flight. Empty fields don't disable `SEND`.
    pub(super) fn disabled_while_sending(&self, action: &Action) -> Option<String> {
        (*action == SEND && self.sending.is_under_way()).then(|| "Still sending.".into())
    }

    /// Returns a reason to disable `SEND` if a request is in flight or a field is empty.
    pub(super) fn disabled(&self, action: &Action) -> Option<String> {
        let missing = self.fields.first_empty_label().filter(|_| *action == SEND);
        self.disabled_while_sending(action).or_else(|| missing.map(|label| format!("Fill in: {label}.")))
    }

    /// Like `disabled`, but also requires the two password fields to match.
    pub(super) fn disabled_unless_same(&self, action: &Action, (new, repeated): (usize, usize)) -> Option<String> {
        let differs = self.fields.text(new) != self.fields.text(repeated);
        self.disabled(action)
            .or_else(|| (*action == SEND && differs).then(|| "The passwords don't match. Repeat the password.".into()))
    }

    pub(super) fn send<P: SharedScreens>(&mut self, effect: Effect, cx: &mut Cx<'_, P>) {
        let request = cx.request_shared(shared::Effect::Account(effect));
        self.sending.start(request);
        self.queue_notice = None;
    }

    /// Records that `request` waits in the server's queue.
    pub(super) fn queued(&mut self, request: RequestId, estimate: Option<Duration>) {
        if !self.sending.awaits(request) {
            return;
        }

        // A new estimate arrives every ten seconds.
        let seconds = estimate.map(|wait| (wait.as_secs() / 10 + 1).saturating_mul(10));
        let wait = seconds.map_or_default(|seconds| format!(" (about {})", text::span(seconds)));
        self.queue_notice = Some(format!("Waiting for your turn{wait} …"));
    }

    /// Draws the introduction, the fields and the request's status. The first item of `intro` is the title.
    pub(super) fn view(&self, intro: &[&str], progress_text: &str, area: Rect, canvas: &mut Canvas<'_>) {
        let width = MAX_WIDTH.min(area.width.saturating_sub(2));
        let left = if area.width > MAX_WIDTH + 8 { (area.width - MAX_WIDTH) / 2 } else { 1 };
        let top = if area.height > 14 { area.height / 5 } else { 0 };
        let area = Rect { x: area.x + left, y: area.y + top, width, height: area.height.saturating_sub(top) };
        let theme = canvas.ctx.theme;
        let status_rows = self.status_lines(progress_text, width, canvas.ctx).len();
        let intro_rows = usize::from(area.height.saturating_sub(self.fields.height() + 2)).saturating_sub(status_rows);

        let mut lines: Vec<Line<'_>> = Vec::new();
        for (at, sentence) in intro.iter().enumerate() {
            let style = if at == 0 { theme.title } else { theme.dim };
            let before = lines.len();
            lines.extend(text::wrapped(&canvas.ctx.key_hint(sentence), width, style));

            // On a small screen, the hints make room for the status.
            if at > 0 && status_rows > 0 && lines.len() > intro_rows {
                lines.truncate(before);
                break;
            }
        }
        let used = u16::try_from(lines.len()).unwrap_or(u16::MAX).saturating_add(1);
        canvas.lines(area, lines);
        self.view_fields(progress_text, below(area, used), canvas);
    }

    /// Draws the fields, followed by the progress text or the last error.
    pub(super) fn view_fields(&self, progress_text: &str, area: Rect, canvas: &mut Canvas<'_>) {
        self.fields.view(area, canvas);
        let status = self.status_lines(progress_text, area.width, canvas.ctx);
        canvas.lines(below(area, self.fields.height() + 1), status);
    }

    fn status_lines(&self, progress_text: &str, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        if self.sending.is_under_way() {
            let Some(notice) = &self.queue_notice else {
                return vec![Line::styled(progress_text.to_owned(), ctx.theme.info)];
            };
            let advice = text::wrapped(QUEUE_ADVICE, width, ctx.theme.dim);
            return text::wrapped(notice, width, ctx.theme.info).chain(advice).collect();
        }
        let Some(failure) = self.sending.failure() else { return Vec::new() };
        let message = format!("{} {}", ctx.glyphs.failed, placeholders::failure_message(failure));
        text::wrapped(&message, width, ctx.theme.bad).collect()
    }
}

/// Returns the part of `area` below its first `rows` rows.
pub(super) fn below(area: Rect, rows: u16) -> Rect {
    Rect { y: area.y.saturating_add(rows), height: area.height.saturating_sub(rows), ..area }
}

/// A screen that consists of one `AccountForm`. Implementors supply the effect to send and handle its result.
pub(super) trait AccountFormScreen {
    /// The actions available on the screen.
    const SCOPE: &'static Scope;
    /// The screen's name in the title line.
    const TITLE: &'static str;
    /// The heading and the explanation shown above the fields.
    const INTRO: [&'static str; 2];
    /// The text shown while the request is in flight.
    const PROGRESS_TEXT: &'static str;
    /// Whether the form opens over another screen, instead of being a step of signing in.
    const IS_POPUP: bool = false;

    fn form(&self) -> &AccountForm;

    fn form_mut(&mut self) -> &mut AccountForm;

    /// Returns the reason why `action` is unavailable right now, if any.
    fn disabled_reason(&self, action: &Action) -> Option<String> {
        self.form().disabled(action)
    }

    /// Builds the effect that sends the form.
    fn effect(&self) -> Effect;

    /// Handles an account message, which may be the response to this form.
    fn finish<P: SharedScreens>(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, P>);
}

impl<P: SharedScreens, S: AccountFormScreen> Screen<P> for S {
    fn about(&self, _model: &P::Model) -> About {
        About::new(S::SCOPE, S::TITLE)
    }

    fn disabled(&self, action: &Action, _model: &P::Model) -> Option<String> {
        self.disabled_reason(action)
    }

    fn on(&mut self, event: Event<'_, P>, cx: &mut Cx<'_, P>) {
        if let Event::Received(request, message) = event {
            match P::into_shared(message) {
                Some(shared::Message::Account(Message::Queued(estimate))) => self.form_mut().queued(request, estimate),
                Some(shared::Message::Account(message)) => self.finish(request, message, cx),
                _ => {}
            }
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, P>) -> bool {
        if *action == SEND {
            let effect = self.effect();
            self.form_mut().send(effect, cx);
            return true;
        }
        self.form_mut().fields.act(action)
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.form_mut().fields)
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, P>) {
        if input.give_to(Some(&mut self.form_mut().fields)) == Outcome::Chosen {
            cx.try_act(self, &SEND);
        }
    }

    fn height(&self, _model: &P::Model, width: u16, _area: Rect, ctx: &RenderContext) -> Option<u16> {
        let status = self.form().status_lines(S::PROGRESS_TEXT, width - 2, ctx).len().max(1);
        let text_rows = u16::try_from(explanation::<S>(width - 2, ctx).len() + status).ok()?;
        // The border takes two rows, and there is a blank row above and below the fields.
        S::IS_POPUP.then(|| text_rows + self.form().fields.height() + 4)
    }

    fn view(&self, _model: &P::Model, area: Rect, canvas: &mut Canvas<'_>) {
        if !S::IS_POPUP {
            return self.form().view(&S::INTRO, S::PROGRESS_TEXT, area, canvas);
        }

        let inner = canvas.pane(area, S::INTRO[0], true);
        let lines = explanation::<S>(inner.width, canvas.ctx);
        let used = u16::try_from(lines.len() + 1).unwrap_or(u16::MAX);
        canvas.lines(inner, lines);
        self.form().view_fields(S::PROGRESS_TEXT, below(inner, used), canvas);
    }
}

fn explanation<S: AccountFormScreen>(width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    text::wrapped(&ctx.key_hint(S::INTRO[1]), width, ctx.theme.dim).collect()
}
