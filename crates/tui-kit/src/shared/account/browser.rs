//! The screen shown while the user signs in with their institution's account in a browser.

use lectern_client::Secret;
use lectern_proto::v1;
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::form::{AccountForm, below};
use super::screens::on_signed_in;
use super::{BROWSER_SCOPE, COPY_LINK, Effect, Message, START_OVER};
use crate::action::{Action, BACK, SEND};
use crate::remote::RequestId;
use crate::render_context::Canvas;
use crate::screen::{About, Cx, Event, KitWork, Screen, Tone, UserInput};
use crate::shared::{self, SharedScreens};
use crate::widgets::line::LineInput;
use crate::widgets::{Outcome, Part};
use crate::{placeholders, text};

/// The browser sign-in screen.
pub struct BrowserSignIn {
    /// The form for pasting the URL that the browser was redirected to.
    form: AccountForm,
    /// Whether the user is signing in again after a session ended. That session's screens are still open below this
    /// one.
    is_reauth: bool,
    /// The request that starts the sign-in and waits for it to finish.
    sign_in_request: RequestId,
    started: Option<v1::BeginSingleSignOnResponse>,
    /// The error message, if the sign-in failed.
    error: Option<String>,
}

impl BrowserSignIn {
    pub(super) fn new(is_reauth: bool) -> Self {
        let form = AccountForm::new(vec![("Address", LineInput::default())]);
        Self { form, is_reauth, sign_in_request: RequestId::default(), started: None, error: None }
    }

    /// Returns the pending sign-in if it can be finished by pasting a URL.
    fn sign_in_awaiting_url(&self) -> Option<&v1::BeginSingleSignOnResponse> {
        self.started.as_ref().filter(|started| started.user_code.is_empty())
    }

    fn on_message<P: SharedScreens>(&mut self, request: RequestId, message: P::Message, cx: &mut Cx<'_, P>) {
        let Some(shared::Message::Account(message)) = P::into_shared(message) else { return };
        match message {
            Message::BrowserSignInStarted(started) => self.started = Some(started),
            Message::SignedIn(Ok(signed_in)) => on_signed_in(signed_in, self.is_reauth, cx),
            Message::SignedIn(Err(failure)) if request == self.sign_in_request => {
                (self.started, self.error) = (None, Some(placeholders::failure_message(&failure)));
            }
            Message::SignedIn(failed) => {
                self.form.sending.finish(request, failed);
                self.form.fields.clear(0);
            }
            _ => {}
        }
    }
}

impl<P: SharedScreens> Screen<P> for BrowserSignIn {
    fn about(&self, _model: &P::Model) -> About {
        About::new(&BROWSER_SCOPE, "browser")
    }

    fn disabled(&self, action: &Action, _model: &P::Model) -> Option<String> {
        match *action {
            COPY_LINK if self.started.is_none() => Some("There is no link to copy.".into()),
            SEND if self.sign_in_awaiting_url().is_none() => Some("There is nothing to send.".into()),
            _ => self.form.disabled(action),
        }
    }

    fn on(&mut self, event: Event<'_, P>, cx: &mut Cx<'_, P>) {
        match event {
            Event::Opened => self.sign_in_request = cx.request_shared(shared::Effect::Account(Effect::BeginInBrowser)),
            Event::Received(request, message) => self.on_message(request, message, cx),
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, P>) -> bool {
        match (*action, &self.started) {
            (START_OVER, _) => cx.replace(Self::new(self.is_reauth)),
            (COPY_LINK, Some(started)) => {
                cx.kit(KitWork::Copy(started.url.clone()));
                cx.toast(Tone::Good, "Link copied.");
            }
            (SEND, Some(started)) => {
                let address = Secret::new(self.form.fields.text(0));
                self.form.send(Effect::FinishInBrowser { pending: started.pending.clone(), address }, cx);
            }
            // There is only one field, so Esc can close the screen directly.
            _ => return false,
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        self.sign_in_awaiting_url().is_some().then_some(&mut self.form.fields as &mut dyn Part)
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, P>) {
        if input.give_to(Screen::<P>::part(self)) == Outcome::Chosen {
            cx.try_act(self, &SEND);
        }
    }

    fn view(&self, _model: &P::Model, area: Rect, canvas: &mut Canvas<'_>) {
        let theme = canvas.ctx.theme;
        let ctx = canvas.ctx;
        let wrap = |message: &str, style| text::wrapped(&ctx.key_hint(message), area.width, style);
        let Some(started) = &self.started else {
            let lines: Vec<_> = match &self.error {
                Some(error) => wrap(&format!("{} {error}", canvas.ctx.glyphs.failed), theme.bad)
                    .chain(wrap(&format!("Press {START_OVER} to start over, or {BACK} to use a password."), theme.dim))
                    .collect(),
                None => wrap("Asking your institution …", theme.info).collect(),
            };
            return canvas.lines(area, [Line::default()].into_iter().chain(lines));
        };
        let mut lines: Vec<Line<'_>> = vec![Line::default()];
        lines.extend(wrap(&format!("Sign in at {}", started.provider_name), theme.title));
        let has_code = !started.user_code.is_empty();
        let open = if has_code { "Open" } else { "If no browser opens, open" };
        lines.extend(wrap(&format!("{open} this page on any device. Press {COPY_LINK} to copy the link."), theme.dim));
        // Draw the link at full width and without a border, so that the user can select it.
        lines.push(Line::default());
        let link: Vec<char> = text::clean(&started.url).chars().collect();
        lines.extend(link.chunks(area.width.max(1).into()).map(|row| Line::styled(String::from_iter(row), theme.info)));
        lines.push(Line::default());
        if has_code {
            lines.extend(wrap(&format!("Type this code there: {}", started.user_code), theme.title));
            lines.extend(wrap("Waiting for you to confirm it …", theme.dim));
            return canvas.lines(area, lines);
        }
        lines.extend(wrap("On another device the last page won't load. Paste its address here.", theme.dim));
        let used = u16::try_from(lines.len()).unwrap_or(u16::MAX);
        canvas.lines(area, lines);
        self.form.view_fields("Signing in …", below(area, used), canvas);
    }
}
