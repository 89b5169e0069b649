//! Screens that several programs use, such as sign-in, materials, threads and announcements. A program implements
//! [`SharedScreens`] to run their [operations](crate::operation), and to wrap their effects and messages in its own
//! types. The effects are the account's forms, downloads, the tutor's stream, and texts that are kept as drafts.
//!
//! If a call fails because the session has ended, the sign-in screen opens on top of the current screen. For this to
//! work in an effect, make calls with [`call`] or [`call_with_key`], and pass the model's messages to [`received`].

pub mod account;
pub mod calendar;
pub mod check;
pub mod courses;
pub mod discussion;
mod follow;
pub mod help_queue;
pub mod material;
pub mod notifications;
pub mod search;

pub use follow::ChangeWatcher;
use lectern_client::{Call, ClientError};
use lectern_frontend::session::{Change, Session};
use lectern_proto::v1;

use crate::operation::Job;
use crate::placeholders;
use crate::previews::PreviewCx;
use crate::program::{Incoming, Program, Reply};
use crate::remote::{Failure, RequestId};
use crate::screen::{Cx, Tone};
use crate::widgets::preview::Preview;

/// A program that uses the shared screens.
pub trait SharedScreens: Program {
    /// The role in which this program's users view threads and announcements.
    const ROLE: discussion::Role;
    /// Returns the session in which operations run.
    fn session(env: &Self::Env) -> &Session;
    /// Returns the id of the course with this slug, if it is known. Events name courses by id.
    fn course_id<'a>(model: &'a Self::Model, slug: &str) -> Option<&'a str>;
    /// Wraps a shared effect in the program's effect type.
    fn effect(effect: Effect) -> Self::Effect;
    /// Wraps a shared message in the program's message type.
    fn message(message: Message) -> Self::Message;
    /// Unwraps a shared message. Returns `None` if the message is specific to the program.
    fn into_shared(message: Self::Message) -> Option<Message>;
    /// Returns the sign-in state, which the account screens store in the model.
    fn account(model: &mut Self::Model) -> &mut account::State;
    /// Called after a user signs in. Should discard the previous user's data and open the program's first screen with
    /// `cx.reset`.
    fn signed_in(cx: &mut Cx<'_, Self>, user: v1::User);
    /// Called after the same user signs in again and returns to their open screens. Should resubscribe to server
    /// events.
    fn signed_in_again(cx: &mut Cx<'_, Self>);
    /// Opens the user's grade for an assignment. `course` and `assignment` are slugs.
    fn open_grade(cx: &mut Cx<'_, Self>, course: &str, assignment: &str) {
        Self::open_assignment(cx, course, assignment);
    }
    /// Opens the requests for an extension of an assignment. `course` and `assignment` are slugs.
    fn open_time_requests(cx: &mut Cx<'_, Self>, course: &str, assignment: &str) {
        Self::open_assignment(cx, course, assignment);
    }
    /// Opens the extension of a course's dates after an outage. Only instructors are notified of outages.
    fn open_outage(_cx: &mut Cx<'_, Self>, _course: &str, _outage: v1::Outage) {}
    /// Opens an assignment. `course` and `assignment` are slugs.
    fn open_assignment(cx: &mut Cx<'_, Self>, course: &str, assignment: &str);

    /// Builds the preview that every list of assignments shows.
    fn preview_assignment(_assignment: &v1::Assignment, _pane: &PreviewCx<'_, Self>) -> Option<Preview> {
        None
    }

    /// Called when an opened thread turns out to be a regrade request. A program can replace the screen with its own.
    fn regrade_opened(_cx: &mut Cx<'_, Self>, _thread: &lectern_proto::v1::Thread) {}

    /// Shows a course's syllabus.
    fn open_syllabus(cx: &mut Cx<'_, Self>, _course: &str) {
        cx.toast(Tone::Plain, "The syllabus is in the course's settings.");
    }
}

/// The effects of the shared screens.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Connecting, signing in and out.
    Account(account::Effect),
    /// Saving files.
    Material(material::Effect),
    /// Threads and announcements.
    Discussion(discussion::Effect),
}

/// The results of the shared screens' effects.
#[derive(Clone, Debug, PartialEq)]
#[allow(clippy::large_enum_variant, reason = "only a few messages exist at a time")]
pub enum Message {
    /// The result of an account effect, such as signing in.
    Account(account::Message),
    /// The result of a material effect.
    Material(material::Message),
    /// The result of a thread or announcement effect.
    Discussion(discussion::Message),
}

/// Returns true if the effect is a write, which must keep running after its screen closes.
pub fn is_change(effect: &Effect) -> bool {
    match effect {
        Effect::Account(effect) => account::is_change(effect),
        Effect::Material(material::Effect::Save { .. }) => true,
        Effect::Discussion(effect) => discussion::is_change(effect),
    }
}

/// Performs a shared effect and sends its messages to `reply`.
pub async fn perform<P: SharedScreens>(session: &Session, effect: Effect, reply: &Reply<P>) {
    match effect {
        Effect::Account(effect) => account::perform(session, effect, reply).await,
        Effect::Material(effect) => material::perform(session, effect, reply).await,
        Effect::Discussion(effect) => discussion::perform(session, effect, reply).await,
    }
}

/// Handles a message that no screen is waiting for. A failed write is reported even if the screen that sent it has
/// closed.
pub fn received<P: SharedScreens>(message: &Message, cx: &mut Cx<'_, P>) {
    match message {
        Message::Account(account::Message::SessionEnded) => account::prompt_sign_in_again(cx),
        Message::Material(material::Message::Exists(path)) => {
            cx.toast(Tone::Bad, format!("{} already exists, and was not replaced.", path.display()));
        }
        _ => {
            if let Some((summary, failure)) = failed_write(message) {
                cx.toast(Tone::Bad, format!("{summary}: {}", placeholders::failure_message(failure)));
            }
        }
    }
}

/// If `message` reports a failed write, returns a summary for the user and the error.
fn failed_write(message: &Message) -> Option<(&'static str, &Failure)> {
    Some(match message {
        Message::Discussion(discussion::Message::Changed(Err(failure))) => ("Your text was not sent", failure),
        Message::Account(account::Message::SignedIn(Err(failure))) => ("Signing in did not finish", failure),
        Message::Account(account::Message::PasswordChanged(Err(failure))) => ("Your password was not changed", failure),
        Message::Account(account::Message::TimeZoneChosen(Err(failure))) => ("Your time zone was not changed", failure),
        Message::Account(account::Message::Joined(Err(failure))) => ("You did not join the course", failure),
        Message::Account(account::Message::InvitationAnswered(Err(failure))) => {
            ("The invitation was not answered", failure)
        }
        Message::Material(material::Message::Saved(Err(failure))) => ("The file was not saved", failure),
        _ => return None,
    })
}

/// Makes an API call for an effect. If the session has ended, the user is prompted to sign in again.
pub async fn call<P: SharedScreens, Q: Call>(
    session: &Session,
    request: Q,
    reply: &Reply<P>,
) -> Result<Q::Response, Failure> {
    check_auth(session.client().call(request).await, reply).await
}

/// Like `call`, but for a write that already has an idempotency key. The key was created when the user triggered the
/// write.
pub async fn call_with_key<P: SharedScreens, Q: Call>(
    session: &Session,
    key: &str,
    request: Q,
    reply: &Reply<P>,
) -> Result<Q::Response, Failure> {
    check_auth(session.client().call_with_key(key, request).await, reply).await
}

/// Converts a client error to a `Failure`. If the session has ended, also notifies the model, which prompts the user to
/// sign in again.
pub async fn check_auth<P: SharedScreens, T>(outcome: Result<T, ClientError>, reply: &Reply<P>) -> Result<T, Failure> {
    if let Err(ClientError::NotSignedIn(_)) = outcome {
        let message = P::message(Message::Account(account::Message::SessionEnded));
        reply.feed().send(Incoming::Message { to: None, request: RequestId::default(), message }).await;
    }
    outcome.map_err(Failure::from)
}

impl<P: SharedScreens> Cx<'_, P> {
    /// Starts a shared effect whose messages go to this screen.
    pub fn request_shared(&mut self, effect: Effect) -> RequestId {
        self.request(P::effect(effect))
    }

    /// Makes a change whose failure the user needn't hear of, such as marking something as read.
    pub fn try_quietly(&mut self, change: impl Change) {
        self.start_for_model(Job::save(BestEffort(change)));
    }

    /// Starts a thread or announcement effect whose messages go to this screen.
    pub(crate) fn request_discussion(&mut self, effect: discussion::Effect) -> RequestId {
        self.request_shared(Effect::Discussion(effect))
    }
}

/// A change whose failure is ignored.
#[derive(Clone, Debug, PartialEq)]
pub struct BestEffort<C>(pub C);

impl<C: Change> Change for BestEffort<C> {
    type Output = ();

    async fn apply(self, session: &Session) -> Result<(), ClientError> {
        drop(self.0.apply(session).await);
        Ok(())
    }
}
