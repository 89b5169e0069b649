//! The connect, sign-in and account activation screens.

use lectern_client::{ClusterAddress, Reason, Secret};
use ratatui::layout::Rect;

use super::browser::BrowserSignIn;
use super::form::{AccountForm, AccountFormScreen};
use super::{
    ACTIVATE_SCOPE, CONNECT_SCOPE, Effect, Message, OTHER_CLUSTER, SIGN_IN_SCOPE, SignedIn, USE_BROWSER, USE_CODE,
};
use crate::action::{Action, BACK, SEND, Scope};
use crate::remote::RequestId;
use crate::render_context::Canvas;
use crate::screen::{About, Cx, Event, Screen, Tone, UserInput};
use crate::shared::{self, SharedScreens};
use crate::widgets::line::LineInput;
use crate::widgets::{Outcome, Part};

/// Records a successful sign-in. If the same user signed in again, returns to their open screens. Otherwise opens the
/// program's first screen.
pub(super) fn on_signed_in<P: SharedScreens>(signed_in: SignedIn, is_reauth: bool, cx: &mut Cx<'_, P>) {
    let SignedIn { user, save_error } = signed_in;
    if let Some(failure) = save_error {
        cx.toast(
            Tone::Bad,
            format!("You are signed in, but must sign in again at the next start: {}", failure.sentence()),
        );
    }
    let state = P::account(cx.model);
    let same_user = state.username == user.username;
    state.signed_in = true;
    state.sign_in_open = false;
    state.username.clone_from(&user.username);
    if is_reauth && same_user {
        cx.pop();
        P::signed_in_again(cx);
    } else {
        P::signed_in(cx, user);
    }
}

const SCHEME: &str = "lectern://";

/// The screen that asks for a server's address.
pub struct Connect {
    form: AccountForm,
}

impl Default for Connect {
    fn default() -> Self {
        let mut form = AccountForm::new(vec![("Address", LineInput::new(SCHEME))]);
        form.fields.keep_prefix();
        Self { form }
    }
}

impl AccountFormScreen for Connect {
    const SCOPE: &'static Scope = &CONNECT_SCOPE;
    const TITLE: &'static str = "connect";
    const INTRO: [&'static str; 2] =
        ["Welcome to Lectern", "Type or paste your server's address, as your instructor gave it: lectern://HOST:PORT."];
    const PROGRESS_TEXT: &'static str = "Looking for the server …";

    fn form(&self) -> &AccountForm {
        &self.form
    }

    fn form_mut(&mut self) -> &mut AccountForm {
        &mut self.form
    }

    fn effect(&self) -> Effect {
        // The field is prefilled with the URL scheme, and a pasted address may repeat the scheme.
        let typed = self.form.fields.text(0).trim();
        let host_and_port = typed.rsplit_once(SCHEME).map_or(typed, |(_, host_and_port)| host_and_port);
        Effect::Connect { address: format!("{SCHEME}{host_and_port}") }
    }

    fn finish<P: SharedScreens>(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, P>) {
        let Message::Connected(connected) = message else { return };
        if self.form.sending.finish(request, connected).is_none() {
            return;
        }
        cx.toast(Tone::Good, "Connected.");
        let state = P::account(cx.model);
        state.connected = true;
        state.signed_in = false;
        let address = self.form.fields.text(0).trim().parse::<ClusterAddress>();
        state.server = address.map_or_default(|address| address.endpoint());
        let username = state.username.clone();
        cx.reset(SignIn::new(&username));
    }
}

/// Returns true if `text` looks like a one-time code, such as `7KQM-X2PA-94TV-HWNC`.
fn is_one_time_code(text: &str) -> bool {
    let is_group = |group: &str| group.len() == 4 && group.bytes().all(|byte| byte.is_ascii_alphanumeric());
    text.split('-').count() == 4 && text.split('-').all(is_group)
}

/// The sign-in screen.
pub struct SignIn {
    form: AccountForm,
    /// Whether the previous session ended and its screens are still open underneath this one.
    is_reauth: bool,
    /// The address of the server; empty if it is not known.
    server: String,
}

const USERNAME: usize = 0;
const PASSWORD: usize = 1;

impl SignIn {
    /// Creates the screen with `username` prefilled. The username may be empty.
    pub fn new(username: &str) -> Self {
        let fields = vec![("Username", LineInput::new(username)), ("Password", LineInput::secret())];
        Self { form: AccountForm::new(fields), is_reauth: false, server: String::new() }
    }

    /// Creates the screen for signing in again, to be shown on top of the open screens.
    pub(super) fn for_reauth(username: &str) -> Self {
        Self { is_reauth: true, ..Self::new(username) }
    }

    fn send<P: SharedScreens>(&mut self, cx: &mut Cx<'_, P>) {
        let username = self.form.fields.text(USERNAME).trim().to_owned();
        let password = Secret::new(self.form.fields.text(PASSWORD));
        self.form.send(Effect::SignIn { username, password }, cx);
    }

    fn on_message<P: SharedScreens>(&mut self, request: RequestId, message: P::Message, cx: &mut Cx<'_, P>) {
        let answer = match P::into_shared(message) {
            Some(shared::Message::Account(Message::SignedIn(answer))) => answer,
            Some(shared::Message::Account(Message::Queued(estimate))) => return self.form.queued(request, estimate),
            _ => return,
        };

        let bad_credentials = answer.as_ref().is_err_and(|failure| failure.has_reason(Reason::BadCredentials));
        match self.form.sending.finish(request, answer) {
            Some(signed_in) => on_signed_in(signed_in, self.is_reauth, cx),
            None if bad_credentials => {
                if is_one_time_code(self.form.fields.text(PASSWORD).trim()) {
                    cx.toast(
                        Tone::Bad,
                        format!("That is a one-time code. Press {USE_CODE} to choose your own password."),
                    );
                }
                self.form.fields.clear(PASSWORD);
            }
            None => {}
        }
    }
}

impl<P: SharedScreens> Screen<P> for SignIn {
    fn about(&self, _model: &P::Model) -> About {
        About::new(&SIGN_IN_SCOPE, "sign in")
    }

    fn disabled(&self, action: &Action, _model: &P::Model) -> Option<String> {
        if *action == OTHER_CLUSTER && self.is_reauth {
            return Some("Go back and sign out first. The open screens belong to this server.".into());
        }
        self.form.disabled(action)
    }

    fn on(&mut self, event: Event<'_, P>, cx: &mut Cx<'_, P>) {
        match event {
            Event::Opened => {
                let state = P::account(cx.model);
                state.sign_in_open = true;
                self.server.clone_from(&state.server);
            }
            Event::Resumed => {
                // Close this screen if the user has just used another screen to sign in with a code or a browser.
                if self.is_reauth && P::account(cx.model).signed_in {
                    cx.pop();
                }
            }
            Event::Received(request, message) => self.on_message(request, message, cx),
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, P>) -> bool {
        match *action {
            SEND => self.send(cx),
            USE_CODE => cx.push(Activate::new(self.form.fields.text(USERNAME), self.is_reauth)),
            USE_BROWSER => cx.push(BrowserSignIn::new(self.is_reauth)),
            OTHER_CLUSTER => cx.push(Connect::default()),
            BACK if !self.form.fields.text_focus() => {
                // If the user dismisses the prompt, the next refused call opens it again.
                P::account(cx.model).sign_in_open = !self.is_reauth;
                return false;
            }
            _ => return self.form.fields.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.form.fields)
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, P>) {
        if input.give_to(Some(&mut self.form.fields)) == Outcome::Chosen {
            cx.try_act(self, &SEND);
        }
    }

    fn view(&self, _model: &P::Model, area: Rect, canvas: &mut Canvas<'_>) {
        let (title, hint) = if self.is_reauth {
            ("Sign in again", "Your session has ended. Your text is kept, and you continue where you were.".to_owned())
        } else {
            ("Sign in", format!("New here? Your invitation has a one-time code: press {USE_CODE}."))
        };
        let to = if self.server.is_empty() { String::new() } else { format!(" to {}", self.server) };
        self.form.view(
            &[
                &*format!("{title}{to}"),
                &hint,
                &format!("If your institution signs you in with a browser, press {USE_BROWSER}."),
            ],
            "Signing in …",
            area,
            canvas,
        );
    }
}

/// The screen that activates an account with an invitation's one-time code.
pub struct Activate {
    form: AccountForm,
    is_reauth: bool,
}

const CODE: usize = 1;
const NEW: usize = 2;
const REPEATED: usize = 3;

impl Activate {
    fn new(username: &str, is_reauth: bool) -> Self {
        let fields = vec![
            ("Username", LineInput::new(username)),
            ("One-time code", LineInput::default()),
            ("New password", LineInput::secret()),
            ("Repeat password", LineInput::secret()),
        ];
        Self { form: AccountForm::new(fields), is_reauth }
    }
}

impl AccountFormScreen for Activate {
    const SCOPE: &'static Scope = &ACTIVATE_SCOPE;
    const TITLE: &'static str = "one-time code";
    const INTRO: [&'static str; 2] =
        ["Create your account", "The code works once. Choose a password of ten characters or more."];
    const PROGRESS_TEXT: &'static str = "Creating your account …";

    fn form(&self) -> &AccountForm {
        &self.form
    }

    fn form_mut(&mut self) -> &mut AccountForm {
        &mut self.form
    }

    fn disabled_reason(&self, action: &Action) -> Option<String> {
        self.form.disabled_unless_same(action, (NEW, REPEATED))
    }

    fn effect(&self) -> Effect {
        let fields = &self.form.fields;
        Effect::Activate {
            username: fields.text(USERNAME).trim().to_owned(),
            code: Secret::new(fields.text(CODE).trim()),
            password: Secret::new(fields.text(NEW)),
        }
    }

    fn finish<P: SharedScreens>(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, P>) {
        let Message::SignedIn(answer) = message else { return };
        let Some(signed_in) = self.form.sending.finish(request, answer) else { return };
        on_signed_in(signed_in, self.is_reauth, cx);
    }
}
