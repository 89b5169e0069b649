//! The account screens: connecting to a cluster, signing in and activating an account from an invitation.
//!
//! A program's first screen calls [`require_sign_in`] when it opens. If no user is signed in, that function switches to
//! the account screens. If the session ends later, the sign-in screen opens on top of the existing screens and leaves
//! them intact.

mod browser;
mod fields;
mod form;
mod joining;
mod password;
mod screens;
mod tokens;
mod zone;

use std::time::Duration;

pub use joining::{InvitationPrompt, Join};
use lectern_client::{Call, ClientError, ClusterAddress, Reason, Secret};
use lectern_frontend::features::account::single_sign_on::PendingSignIn;
use lectern_frontend::features::account::{set_time_zone, single_sign_on};
use lectern_frontend::session::{Connected, Session};
use lectern_proto::v1;
pub use password::NewPassword;
pub use screens::{Activate, Connect, SignIn};
pub use tokens::Tokens;
use tokio::sync::Notify;
pub use zone::Zone;

use super::SharedScreens;
use crate::action::{Action, FORM, Group, ROWS, Scope};
use crate::program::Reply;
use crate::remote::Failure;
use crate::screen::{Cx, Tone};

/// Activate an account with a one-time code.
pub const USE_CODE: Action = Action::new(
    "use-code",
    &["ctrl-t"],
    "one-time code",
    "Create your account with the one-time code of your invitation.",
)
.in_bar()
.in_text();
/// Sign in with a browser.
pub const USE_BROWSER: Action =
    Action::new("use-browser", &["ctrl-o"], "browser", "Sign in with your institution's account, in a browser.")
        .in_bar()
        .in_text();
/// Copy the browser sign-in link.
pub const COPY_LINK: Action =
    Action::new("copy-link", &["ctrl-y"], "copy link", "Copy the link to the clipboard.").in_bar().in_text();
/// Restart the browser sign-in with a new link.
pub const START_OVER: Action =
    Action::new("start-over", &["ctrl-o"], "start over", "Get a new link, and forget this one.").in_bar().in_text();
/// Choose another cluster.
pub const OTHER_CLUSTER: Action =
    Action::new("other-cluster", &["ctrl-g"], "other server", "Type the address of another server.").in_bar().in_text();

const SIGN_IN_GROUP: Group =
    Group { name: "sign-in", title: "Signing in", actions: &[USE_CODE, USE_BROWSER, OTHER_CLUSTER] };
const BROWSER_GROUP: Group =
    Group { name: "browser", title: "Signing in with a browser", actions: &[COPY_LINK, START_OVER] };

/// The scope of the screen that asks for the cluster's address.
pub const CONNECT_SCOPE: Scope = Scope { name: "connect", title: "Connect", groups: &[&FORM] };
/// The scope of the sign-in screen.
pub const SIGN_IN_SCOPE: Scope = Scope { name: "sign-in", title: "Sign in", groups: &[&FORM, &SIGN_IN_GROUP] };
/// The scope of the browser sign-in screen.
pub const BROWSER_SCOPE: Scope =
    Scope { name: "browser", title: "Sign in with a browser", groups: &[&BROWSER_GROUP, &FORM] };
/// The scope of the screen that activates an account with a one-time code.
pub const ACTIVATE_SCOPE: Scope = Scope { name: "activate", title: "One-time code", groups: &[&FORM] };

/// The scope of the screen for changing the password.
pub const PASSWORD_SCOPE: Scope = Scope { name: "password", title: "New password", groups: &[&FORM] };
/// Open the screen for changing the password.
pub const CHANGE_PASSWORD: Action =
    Action::new("change-password", &["P"], "password", "Change your password. All other sessions are signed out.");

/// The scope of the time zone screen.
pub const ZONE_SCOPE: Scope = Scope { name: "time-zone", title: "Time zone", groups: &[&FORM] };
/// Open the time zone screen.
pub const TIME_ZONE: Action =
    Action::new("time-zone", &["Z"], "time zone", "Choose the time zone in which you see and type times.");

/// Open the list of tokens.
pub const TOKENS: Action =
    Action::new("tokens", &["T"], "tokens", "See the devices and scripts that are signed in as you, and sign one out.");
/// Revoke the selected token.
pub const REVOKE: Action = Action::new("revoke", &["x"], "revoke", "Revoke the selected token.").in_bar();
const TOKENS_GROUP: Group = Group { name: "tokens", title: "Tokens", actions: &[REVOKE] };
/// The scope of the token list.
pub const TOKENS_SCOPE: Scope = Scope { name: "tokens", title: "Tokens", groups: &[&TOKENS_GROUP, &ROWS] };

/// Join a course.
pub const JOIN: Action = Action::new("join", &["J"], "join a course", "Join a course with a code from its instructor.");
/// Decline the selected invitation.
pub const DECLINE: Action =
    Action::new("decline", &["x"], "decline", "Decline the selected invitation. Open it to accept it.");
/// The scope of the screen for joining a course with a code.
pub const JOIN_SCOPE: Scope = Scope { name: "join", title: "Join a course", groups: &[&FORM] };

/// The effects of the account screens.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Connect to a cluster and save its connection details.
    Connect {
        /// The address that the user typed, in the form `lectern://HOST:PORT`.
        address: String,
    },
    /// Sign in with a password.
    SignIn {
        /// The username.
        username: String,
        /// The password.
        password: Secret,
    },
    /// Start a browser sign-in and wait for it to finish.
    BeginInBrowser,
    /// Finish a browser sign-in that the user completed on another machine.
    FinishInBrowser {
        /// The sealed state of the pending sign-in, as returned by the server.
        pending: Vec<u8>,
        /// The URL that the browser was finally redirected to.
        address: Secret,
    },
    /// Activate an account from an invitation, and sign in.
    Activate {
        /// The username.
        username: String,
        /// The one-time code.
        code: Secret,
        /// The password for the new account.
        password: Secret,
    },
    /// Change the user's password.
    ChangePassword {
        /// The current password.
        old: Secret,
        /// The new password.
        new: Secret,
    },
    /// Set the account's time zone.
    ChooseTimeZone {
        /// The IANA name of the zone. An empty name clears the setting.
        zone: String,
    },
    /// Sign out, which invalidates the session's token.
    SignOut,
    /// Join a course.
    Join {
        /// The course's join code.
        code: Secret,
    },
    /// Accept or decline an invitation to a course.
    AnswerInvitation {
        /// Idempotency key.
        key: String,
        /// The course's slug.
        course: String,
        /// True to accept, false to decline.
        accept: bool,
    },
}

/// The results of the account effects.
#[derive(Clone, Debug, PartialEq)]
pub enum Message {
    /// The result of connecting to a cluster.
    Connected(Result<(), Failure>),
    /// A browser sign-in has started and is waiting for the user to open the sign-in page.
    BrowserSignInStarted(v1::BeginSingleSignOnResponse),
    /// A sign-in or activation waits for its turn. Holds the server's estimate of the wait, if it gave one.
    Queued(Option<Duration>),
    /// The result of signing in.
    SignedIn(Result<SignedIn, Failure>),
    /// A call was refused because the session has ended.
    SessionEnded,
    /// The result of changing the password.
    PasswordChanged(Result<(), Failure>),
    /// The result of setting the time zone. Holds the account's new zone.
    TimeZoneChosen(Result<String, Failure>),
    /// The result of signing out.
    SignOutFinished(Result<SignedOut, Failure>),
    /// The result of joining a course.
    Joined(Result<v1::JoinCourseResponse, Failure>),
    /// The result of accepting or declining an invitation.
    InvitationAnswered(Result<v1::EnrollmentState, Failure>),
}

/// How far signing out got.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SignedOut {
    /// The server no longer accepts the token.
    Confirmed,
    /// This computer has forgotten the token, but the server didn't answer.
    Locally,
}

/// A successful sign-in.
#[derive(Clone, Debug, PartialEq)]
pub struct SignedIn {
    /// The user who signed in.
    pub user: v1::User,
    /// The error, if the token couldn't be saved. The user must then sign in again at the next start.
    pub save_error: Option<Failure>,
}

/// The signed-in user and their cluster; part of the program's model.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct State {
    /// Whether a cluster address is known.
    pub connected: bool,
    /// Whether the client has a token to send with its calls.
    pub signed_in: bool,
    /// The username, or empty if unknown.
    pub username: String,
    /// The server's address, or empty if unknown.
    pub server: String,
    /// Whether a sign-in screen is open.
    sign_in_open: bool,
}

impl State {
    /// Creates the state from the session's identity and token.
    pub fn from_session(session: &Session) -> Self {
        let identity = session.identity();
        Self {
            connected: !identity.endpoints.is_empty(),
            signed_in: session.client().has_token(),
            username: identity.username.clone().unwrap_or_default(),
            server: session.client().addresses().into_iter().next().unwrap_or_default(),
            sign_in_open: false,
        }
    }

    /// Creates the state of a signed-in user, for tests.
    pub fn signed_in(username: &str) -> Self {
        Self { connected: true, signed_in: true, username: username.into(), ..Self::default() }
    }

    /// Creates the state of a client that is connected but not signed in. `username` is the previous user, or empty if
    /// there was none.
    pub fn signed_out(username: &str) -> Self {
        Self { signed_in: false, ..Self::signed_in(username) }
    }
}

/// If no user is signed in, replaces all screens with the connect or sign-in screen and returns true.
pub fn require_sign_in<P: SharedScreens>(cx: &mut Cx<'_, P>) -> bool {
    let state = P::account(cx.model);
    let (connected, username) = (state.connected, state.username.clone());
    if state.signed_in {
        return false;
    }
    if connected {
        cx.reset(SignIn::new(&username));
    } else {
        cx.reset(Connect::default());
    }
    true
}

/// Opens the sign-in screen on top of the current screens after the token has stopped working.
pub(crate) fn prompt_sign_in_again<P: SharedScreens>(cx: &mut Cx<'_, P>) {
    let state = P::account(cx.model);
    if state.sign_in_open {
        return;
    }
    let username = state.username.clone();
    state.sign_in_open = true;
    cx.push(SignIn::for_reauth(&username));
}

/// Returns true if the effect is a write, which must keep running after its screen closes.
pub fn is_change(effect: &Effect) -> bool {
    match effect {
        Effect::Connect { .. } | Effect::SignIn { .. } | Effect::BeginInBrowser | Effect::FinishInBrowser { .. } => {
            false
        }
        Effect::Activate { .. }
        | Effect::ChangePassword { .. }
        | Effect::ChooseTimeZone { .. }
        | Effect::SignOut
        | Effect::Join { .. }
        | Effect::AnswerInvitation { .. } => true,
    }
}

/// Performs an account effect and sends the result to `reply`.
pub async fn perform<P: SharedScreens>(session: &Session, effect: Effect, reply: &Reply<P>) {
    let message = match effect {
        Effect::Connect { address } => Message::Connected(connect(session, &address).await.map_err(Failure::from)),
        Effect::SignIn { username, password } => {
            let device_label = session.device_label();
            let request = v1::SignInRequest { username, password: password.expose().into(), device_label };
            let answer = sign_in(session, request, reply).await.map_err(unknown_as_unreachable);
            Message::SignedIn(complete_sign_in(session, answer).await)
        }
        Effect::BeginInBrowser => {
            Message::SignedIn(complete_sign_in(session, sign_in_with_browser(session, reply).await).await)
        }
        Effect::FinishInBrowser { pending, address } => {
            let answer = single_sign_on::finish(session, &pending, address.expose(), &session.device_label()).await;
            Message::SignedIn(complete_sign_in(session, answer.map_err(unknown_as_unreachable)).await)
        }
        Effect::Activate { username, code, password } => {
            let request = v1::ActivateRequest {
                username,
                code: code.expose().into(),
                new_password: password.expose().into(),
                device_label: session.device_label(),
            };
            Message::SignedIn(complete_sign_in(session, sign_in(session, request, reply).await).await)
        }
        Effect::ChangePassword { old, new } => {
            let (old_password, new_password) = (old.expose().into(), new.expose().into());
            let answer = super::call(session, v1::ChangePasswordRequest { old_password, new_password }, reply).await;
            Message::PasswordChanged(answer.map(|_| ()))
        }
        Effect::ChooseTimeZone { zone } => {
            let chosen = super::check_auth(set_time_zone(&zone, session).await, reply).await;
            Message::TimeZoneChosen(chosen.map(|user| user.time_zone))
        }
        Effect::SignOut => Message::SignOutFinished(sign_out(session).await.map_err(Failure::from)),
        Effect::Join { code } => {
            let request = v1::JoinCourseRequest { code: code.expose().into() };
            Message::Joined(super::call(session, request, reply).await)
        }
        Effect::AnswerInvitation { key, course, accept } => {
            let request = v1::AnswerInvitationRequest { course, accept };
            let answered = super::call_with_key(session, &key, request, reply).await;
            Message::InvitationAnswered(answered.map(|answer| answer.state()))
        }
    };
    reply.send(P::message(super::Message::Account(message))).await;
}

async fn connect(session: &Session, address: &str) -> Result<(), ClientError> {
    let address: ClusterAddress = address.trim().parse()?;
    let Connected { endpoints, trust, .. } = session.connect(&address).await?;
    session.client().redirect(&endpoints, trust)?;
    Ok(())
}

/// Sends a sign-in or an activation, and tells the screen while it waits for its turn.
async fn sign_in<P: SharedScreens>(
    session: &Session,
    request: impl Call<Response = v1::SignInResponse>,
    reply: &Reply<P>,
) -> Result<v1::SignInResponse, ClientError> {
    let queued = Notify::new();
    let on_wait = |estimate| {
        queued.notify_one();
        reply.send_lossy(P::message(super::Message::Account(Message::Queued(estimate))));
    };

    // A write outlives its screen. But when its turn comes, the app may have another user or another server.
    let abandoned = async {
        queued.notified().await;
        reply.until_screen_closed().await;
    };
    tokio::select! {
        answer = session.client().sign_in(request, on_wait) => answer,
        () = abandoned => Err(ClientError::interrupted("you left the queue; enter the same code and password again")),
    }
}

/// Starts a browser sign-in, shows the sign-in page and waits for the result. If this machine has no browser, requests
/// a short code from the server, because a code is easier to type on another device than a link is.
async fn sign_in_with_browser<P: SharedScreens>(
    session: &Session,
    reply: &Reply<P>,
) -> Result<v1::SignInResponse, ClientError> {
    let waiting = PendingSignIn::begin(session, single_sign_on::browser_command().is_none())
        .await
        .map_err(unknown_as_unreachable)?;
    single_sign_on::open_in_browser(&waiting.begin_response.url);
    reply
        .send(P::message(super::Message::Account(Message::BrowserSignInStarted(waiting.begin_response.clone()))))
        .await;
    waiting.wait(session, &session.device_label()).await.map_err(unknown_as_unreachable)
}

/// Converts a sign-in's "outcome unknown" error into a "server unreachable" error. The outcome doesn't matter to the
/// user, who can simply sign in again.
fn unknown_as_unreachable(error: ClientError) -> ClientError {
    match error {
        ClientError::OutcomeUnknown { message, .. } => ClientError::unavailable(Reason::Unreachable, message),
        other => other,
    }
}

async fn complete_sign_in(
    session: &Session,
    answer: Result<v1::SignInResponse, ClientError>,
) -> Result<SignedIn, Failure> {
    let response = answer.map_err(|error| Failure::from(&error))?;
    session.client().set_token(Some(Secret::new(response.token.clone())));
    let save_error = session.save_sign_in(&response).await.err().map(Failure::from);
    Ok(SignedIn { user: response.user.unwrap_or_default(), save_error })
}

async fn sign_out(session: &Session) -> Result<SignedOut, ClientError> {
    let signed_out = match session.call(v1::SignOutRequest {}).await {
        // If the cluster no longer knows the token, the user is already signed out.
        Ok(_) | Err(ClientError::NotSignedIn(_)) => SignedOut::Confirmed,
        // The next user of a shared computer must not get this account, even during an outage.
        Err(error) if error.is_transient() => SignedOut::Locally,
        Err(error) => return Err(error),
    };

    session.client().set_token(None);
    if !session.identity().token_is_explicit {
        session.profiles().forget_token(&session.identity().profile)?;
    }
    Ok(signed_out)
}

/// Returns to the sign-in screen. Call this after [`Message::SignOutFinished`].
pub fn finish_sign_out<P: SharedScreens>(signed_out: SignedOut, cx: &mut Cx<'_, P>) {
    let state = P::account(cx.model);
    state.signed_in = false;
    let username = state.username.clone();
    cx.reset(SignIn::new(&username));

    match signed_out {
        SignedOut::Confirmed => cx.toast(Tone::Good, "Signed out."),
        SignedOut::Locally => cx.toast(Tone::Bad, "Signed out on this computer, but the server didn't confirm it."),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lost_sign_in_response_is_reported_as_unreachable_server() {
        let lost = ClientError::outcome_unknown(None, "no answer in time");
        assert_eq!(unknown_as_unreachable(lost).to_string(), "cannot reach the server: no answer in time");
    }
}
