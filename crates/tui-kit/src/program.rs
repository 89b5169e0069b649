//! The `Program` trait that each full-screen program implements, and the queue that carries results from background
//! tasks to the event loop.

use std::any::Any;
use std::fmt::Debug;
use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use lectern_client::{Dirs, Link, Progress, StatusSample, WatchItem};
use lectern_frontend::session::{Observer, Session};
use lectern_proto::v1;
use tokio::sync::mpsc;

use crate::action::{Action, Scope};
use crate::catalogue::{Entry, Restriction};
use crate::demo::DemoEvent;
use crate::files::Listing;
use crate::hint::DistantKey;
use crate::operation::Answer;
use crate::place::Place;
use crate::remote::{Failure, RequestId};
use crate::screen::{Cx, Screen, ScreenId, Unsaved};
use crate::signpost::{RelatedCommand, Signpost};

/// The work that a program keeps until the server is back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outbox {
    /// The program's users submit no work.
    Absent,
    /// Nothing waits, and new work would be queued.
    Empty,
    /// The user has submitted work that the server doesn't have yet.
    Waiting,
}

/// A full-screen terminal program. Defines the program's shared state and how its effects are performed.
pub trait Program: Clone + Debug + Sized + 'static {
    /// The state that all screens share, such as the signed-in user and cached data.
    type Model: 'static;
    /// Background work that is more than an [operation](crate::operation): a stream, a timer, or a step of a state
    /// machine that guards unsent work. Tests can inspect an effect without performing it.
    type Effect: Debug + Send + 'static;
    /// The result of an effect.
    type Message: Clone + Debug + Send + 'static;
    /// The resources that effects need, such as a client and directories.
    type Env: Clone + Send + Sync + 'static;

    /// The program's name on the command line.
    const NAME: &'static str;
    /// The scopes of all the program's screens. Their key bindings are validated at startup.
    const SCOPES: &'static [Scope];
    /// Everything that can be done from any screen, in parts.
    const CATALOGUE: &'static [&'static [Entry<Self>]] = &[];
    /// The actions that only some roles may use, apart from those that run an entry.
    const RESTRICTIONS: &'static [Restriction<Self>] = &[];
    /// The keys that sentences name although they work only on another screen, or after another step.
    const DISTANT_KEYS: &'static [DistantKey] = &[];
    /// The jobs that are done on a screen's own rows.
    const SIGNPOSTS: &'static [Signpost] = &[];
    /// The subcommands, or groups of them, whose jobs the app can't do. Each has phrases that find it in the menu.
    const SHELL_ONLY: &'static [(&'static str, &'static str)] = &[];
    /// Other programs' commands that the menu names.
    const RELATED_COMMANDS: &'static [RelatedCommand] = &[];
    /// Whether this crate should report connection problems and the cluster's health. Set it to false in a program
    /// that already shows the status of every node.
    const REPORTS_CONNECTION: bool = true;
    /// Whether course-wide changes are gathered for a few seconds. Set it in a program that a whole class has open.
    const GATHERS_CHANGES: bool = false;
    /// The actions that are disabled for guests (users connected over ssh), each with the reason to show.
    const DISABLED_FOR_GUESTS: &'static [(Action, &'static str)] = &[];
    /// The home screen's actions that the demo suggests, each with a few words that say why.
    const DEMO_TIPS: &'static [(Action, &'static str)] = &[];
    /// The screens that are always open.
    const BANNERS: &'static [Banner<Self>] = &[];

    /// Says whether submitted work waits in the program. The advice during an outage depends on it.
    fn outbox(_model: &Self::Model) -> Outbox {
        Outbox::Absent
    }

    /// Returns the screen that can be docked beside any other, if one is available now.
    fn dock(_model: &Self::Model) -> Option<Dockable<Self>> {
        None
    }

    /// Returns a title for the terminal's window, while the user may be waiting for something in another window.
    fn window_title(_model: &Self::Model) -> Option<String> {
        None
    }

    /// Performs an effect in its own task. An effect that only reads is cancelled when the screen that requested it
    /// closes.
    fn perform(env: Self::Env, effect: Self::Effect, reply: Reply<Self>) -> impl Future<Output = ()> + Send + 'static;

    /// Returns true if the effect is a write. A write keeps running after its screen closes, and the program waits for
    /// the write to finish before quitting.
    fn is_change(effect: &Self::Effect) -> bool;

    /// Returns true if the effect must begin before the queries that are issued after it. It runs on the screens' thread.
    fn keeps_order(_effect: &Self::Effect) -> bool {
        false
    }

    /// Handles a message that no screen is waiting for. Either the effect was started for the model, or the screen that
    /// requested it has closed.
    fn received(request: RequestId, message: Self::Message, cx: &mut Cx<'_, Self>);

    /// Returns any unsaved text held by the model. Called before the program quits.
    fn unsaved(_model: &Self::Model) -> Option<Unsaved> {
        None
    }

    /// Returns true if `text` is saved on this machine as a draft. If so, a leftover editor file that contains the same
    /// text can be deleted.
    fn has_saved_draft(_dirs: &Dirs, _text: &str) -> bool {
        false
    }

    /// Called when something changes on the server, before the screens are notified.
    fn changed(_change: &WatchItem, _cx: &mut Cx<'_, Self>) {}

    /// Returns the places that the user can jump to by name, based on the data in the model.
    fn places(_model: &Self::Model) -> Vec<Place> {
        Vec::new()
    }

    /// Returns false while the menu must offer nothing beyond the current screen.
    fn is_signed_in(_model: &Self::Model) -> bool {
        true
    }

    /// Returns the program's argument parser, whose subcommands the menu names.
    fn command_line() -> Option<clap::Command> {
        None
    }

    /// Called when the menu opens. The program can start loading more places into the model with [`Cx::run`].
    fn menu_opened(_cx: &mut Cx<'_, Self>) {}

    /// Called when the menu selects a place. The program can start loading its preview into the model.
    fn place_selected(_place: &Place, _cx: &mut Cx<'_, Self>) {}

    /// Returns the Markdown that the menu shows for the selected place.
    fn preview(_model: &Self::Model, _place: &Place) -> Option<String> {
        None
    }

    /// Opens a place returned by `places`, as one screen over the current one.
    fn visit(_place: &Place, _cx: &mut Cx<'_, Self>) {}

    /// Returns the text that identifies the current user and context in the title line, such as `ada`.
    fn headline(model: &Self::Model) -> String;

    /// Returns news that stands in front of the headline, and stays when there is no room for that.
    fn notices(_model: &Self::Model) -> String {
        String::new()
    }
}

/// A screen that can be docked beside any other.
#[derive(Debug)]
pub struct Dockable<P: Program> {
    /// The screen's scope.
    pub scope: &'static Scope,
    /// The action of that scope which moves the focus into and out of the dock. Its keys work on every screen that has
    /// no other use for them.
    pub toggle: &'static Action,
    /// Creates the screen, when it is first shown.
    pub create: fn() -> Box<dyn Screen<P>>,
}

/// A screen that is always open, and draws in the upper half of its area, above all others. It gets every change
/// and wake-up, and starts afresh after [`Cx::reset`].
#[derive(Debug)]
pub struct Banner<P: Program> {
    /// The banner's action, which its scope must bind. Its keys work on every screen that has no other use for them.
    pub action: Option<&'static Action>,
    /// Creates the screen.
    pub create: fn() -> Box<dyn Screen<P>>,
}

/// Returns true if `change` is an event in the course `course_id` and the event's kind is in `kinds`. Any course
/// matches if `course_id` is `None` or the event has no course.
pub fn concerns(change: &WatchItem, course_id: Option<&str>, kinds: &[v1::EventKind]) -> bool {
    match change {
        // Events were missed, so anything may have changed.
        WatchItem::Resync { .. } => true,
        WatchItem::Event(event) => {
            kinds.contains(&event.kind())
                && course_id.is_none_or(|course| event.course_id.is_empty() || course == event.course_id)
        }
    }
}

/// An input that a background task sends to the event loop. The queue is bounded, so senders wait when it is full.
#[derive(Debug)]
pub enum Incoming<P: Program> {
    /// A message sent by one of the program's effects.
    Message {
        /// The screen that requested the effect, or `None` for the model.
        to: Option<ScreenId>,
        /// The request that this message answers.
        request: RequestId,
        /// The message.
        message: P::Message,
    },
    /// The result of an operation.
    Answer(RequestId, Answer),
    /// The progress of an operation's transfer.
    Progress(RequestId, Progress),
    /// The result of one of the kit's own effects.
    Kit {
        /// The screen that requested the effect.
        to: Option<ScreenId>,
        /// The request that this result answers.
        request: RequestId,
        /// The result.
        answer: KitAnswer,
    },
    /// Something changed on the server.
    Changed(WatchItem),
    /// The state of the connection changed.
    Link(Link),
    /// The cluster's status has arrived. `None` means that no node answered.
    Cluster(Option<Box<StatusSample>>),
    /// The demo's launcher has something to report.
    Demo(DemoEvent),
}

/// The results of the kit's own effects.
#[derive(Clone, Debug, PartialEq)]
pub enum KitAnswer {
    /// The text that the user saved in their external editor.
    Edited(Result<String, Failure>),
    /// A signal is ending the program while the external editor is open. Holds the text saved so far, which may be
    /// incomplete.
    Interrupted(String),
    /// The contents of a directory.
    Listed(Result<Listing, Failure>),
    /// The result of opening a file in an external viewer.
    Opened(Result<(), Failure>),
}

/// A handle through which an effect sends messages to the screen or model that requested it.
#[derive(Clone, Debug)]
pub struct Reply<P: Program> {
    to: Option<ScreenId>,
    request: RequestId,
    feed: Feed<P>,
    /// Set to true when the screen that requested the write is closed.
    screen_closed: Arc<AtomicBool>,
}

/// The delay before retrying a write that failed with a transient error.
pub const RETRY_DELAY: Duration = Duration::from_secs(1);

impl<P: Program> Reply<P> {
    /// Creates a handle that answers `request`. Messages go to the screen `to`, or to the model if `to` is `None`.
    pub fn new(to: Option<ScreenId>, request: RequestId, feed: Feed<P>) -> Self {
        Self { to, request, feed, screen_closed: Arc::default() }
    }

    /// Returns the handle of the operation that runs in `session`, or `None` if a subcommand runs it.
    pub fn of(session: &Session) -> Option<&Self> {
        let observer: &dyn Any = &**session.screen()?;
        observer.downcast_ref()
    }

    /// Attaches the flag that is set when the requesting screen closes.
    pub(crate) fn with_closed_flag(self, screen_closed: Arc<AtomicBool>) -> Self {
        Self { screen_closed, ..self }
    }

    /// Runs a write. If the requesting screen has closed, the user can't resend the write. This method then retries
    /// after each transient failure, until the cluster accepts or refuses the write.
    pub async fn retry_if_closed<T, A>(&self, mut attempt: impl FnMut() -> A) -> Result<T, Failure>
    where
        A: Future<Output = Result<T, Failure>>,
    {
        loop {
            match attempt().await {
                Err(failure) if failure.transient && self.screen_closed.load(Ordering::Relaxed) => {
                    tokio::time::sleep(RETRY_DELAY).await;
                }
                result => return result,
            }
        }
    }

    /// Returns soon after the screen that requested a write has closed.
    pub(crate) async fn until_screen_closed(&self) {
        while !self.screen_closed.load(Ordering::Relaxed) {
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
    }

    /// Sends a message; an effect may send several.
    pub async fn send(&self, message: P::Message) {
        self.feed.send(Incoming::Message { to: self.to, request: self.request, message }).await;
    }

    /// Sends a message, or drops it if the queue is full. Use this when a later message makes this one obsolete, as
    /// with progress updates.
    pub fn send_lossy(&self, message: P::Message) {
        self.feed.try_send(Incoming::Message { to: self.to, request: self.request, message });
    }

    /// Returns the feed. Use it to send inputs other than this request's response, such as server events and connection
    /// changes.
    pub fn feed(&self) -> &Feed<P> {
        &self.feed
    }
}

impl<P: Program> Observer for Reply<P> {
    fn progress(&self, progress: Progress) {
        self.feed.try_send(Incoming::Progress(self.request, progress));
    }
}

/// The sending end of the queue from background tasks to the event loop.
#[derive(Clone, Debug)]
pub struct Feed<P: Program> {
    sender: mpsc::Sender<Incoming<P>>,
}

/// The capacity of the queue. Senders wait when it is full.
const QUEUE_CAPACITY: usize = 256;

impl<P: Program> Feed<P> {
    /// Creates a feed and its receiver.
    pub fn new() -> (Self, mpsc::Receiver<Incoming<P>>) {
        let (sender, receiver) = mpsc::channel(QUEUE_CAPACITY);
        (Self { sender }, receiver)
    }

    /// Sends an input to the event loop, waiting if the queue is full. Does nothing if the program has ended.
    pub async fn send(&self, incoming: Incoming<P>) {
        // Sending only fails if the program has ended.
        let _ = self.sender.send(incoming).await;
    }

    /// Sends an input to the event loop, or drops it if the queue is full.
    pub fn try_send(&self, incoming: Incoming<P>) {
        let _ = self.sender.try_send(incoming);
    }
}
