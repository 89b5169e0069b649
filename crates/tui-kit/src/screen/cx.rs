//! The context through which a screen requests effects, navigates and shows messages.

use std::path::PathBuf;

#[cfg(doc)]
use super::Event;
use super::{Screen, ScreenId};
use crate::app::Operations;
use crate::operation::Operation;
#[cfg(doc)]
use crate::program::KitAnswer;
use crate::program::Program;
use crate::remote::RequestId;
use crate::selection::Selection;

/// The tone of a toast (a short message at the bottom of the screen).
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Tone {
    /// Neutral information.
    Plain,
    /// A success.
    Good,
    /// A failure.
    Bad,
}

/// Text that has not reached the cluster yet. Each variant holds a description for the user, such as
/// `the new assignment`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unsaved {
    /// The text has not been saved or sent.
    Typed(String),
    /// The text is saved only on this machine. On quitting, the user is warned that the text has not reached the
    /// cluster.
    SavedLocally(String),
    /// The text is being sent. It is lost only if the cluster refuses it.
    InFlight(String),
    /// Nothing is lost, but the screen shows a secret that can't be shown again. Leaving asks this question.
    ShownOnce(Confirm),
}

/// A confirmation prompt for an action that can't be undone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Confirm {
    /// The question. It should name the affected item, as in `Delete the material notes.pdf?`
    pub question: String,
    /// An explanation of the action's consequences. May be empty.
    pub consequence: String,
    /// The label of the confirm button, such as `delete`.
    pub yes: String,
}

/// An open question from [`Cx::choose`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Choice {
    yes: RequestId,
    no: RequestId,
}

impl Choice {
    /// Returns the user's answer, if the `request` of an [`Event::Confirmed`] belongs to this question.
    pub fn answer(self, request: RequestId) -> Option<bool> {
        (request == self.yes || request == self.no).then_some(request == self.yes)
    }
}

/// A question that a screen has asked, and that isn't shown yet.
pub(crate) struct Prompt {
    pub(crate) screen: ScreenId,
    pub(crate) request: RequestId,
    pub(crate) question: Confirm,
    /// The id and the label of the second answer, if there is one besides cancelling.
    pub(crate) alternative: Option<(RequestId, &'static str)>,
}

/// An effect that the kit performs itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KitWork {
    /// Let the user edit text in `$VISUAL` or `$EDITOR`.
    Edit {
        /// The initial text.
        text: String,
        /// The subject of the text, such as `cs101/hw1`. Shown to the user if the temporary file is left behind.
        about: String,
        /// The extension of the temporary file, such as `md`, so that the editor can detect the language.
        extension: String,
    },
    /// Let the user edit a file in place, at a line counted from 1. The answer is [`KitAnswer::Edited`] with no text,
    /// or [`KitAnswer::Opened`] if the editor has its own window.
    EditFile(PathBuf, Option<u32>),
    /// Hand the terminal to another of Lectern's programs, given by its name and arguments. The answer is
    /// [`KitAnswer::Edited`] with no text.
    Run(&'static str, Vec<std::ffi::OsString>),
    /// List a directory.
    List(PathBuf),
    /// Open a file in the user's external viewer.
    Open(PathBuf),
    /// Copy to the clipboard.
    Copy(String),
}

/// An effect to run in the background.
#[derive(Debug)]
pub enum Work<P: Program> {
    /// An effect that the program performs.
    Program(P::Effect),
    /// A query or a change.
    Operation(Operation<P>),
    /// An effect that the kit performs.
    Kit(KitWork),
}

impl<P: Program> Work<P> {
    /// Returns true if the work goes on after its screen closes, and the program waits for it before it quits.
    pub fn is_change(&self) -> bool {
        match self {
            Self::Program(effect) => P::is_change(effect),
            Self::Operation(operation) => operation.is_change(),
            Self::Kit(_) => false,
        }
    }
}

/// A requested effect and the recipient of its results.
#[derive(Debug)]
pub struct Issued<P: Program> {
    /// The screen that receives the results, or `None` for the model.
    pub to: Option<ScreenId>,
    /// The id that the results will carry.
    pub request: RequestId,
    /// The effect to run.
    pub work: Work<P>,
}

/// A change to the screen stack, applied after the current handler returns.
pub(crate) enum Navigation<P: Program> {
    Push(Box<dyn Screen<P>>),
    Pop,
    Replace(Box<dyn Screen<P>>),
    Reset(Box<dyn Screen<P>>),
    FocusDock,
    LeaveDock,
}

/// Collects everything that handlers request through `Cx` during an update.
pub(crate) struct UpdateOutput<P: Program> {
    pub(crate) issued: Vec<Issued<P>>,
    /// Changes to the screen stack, each with the screen that requested it.
    pub(crate) moves: Vec<(Option<ScreenId>, Navigation<P>)>,
    /// Toasts to show, each with the screen that raised it.
    pub(crate) toasts: Vec<(Option<ScreenId>, Tone, String)>,
    pub(crate) confirm: Option<Prompt>,
    pub(crate) cluster_time: Option<i64>,
    pub(crate) rings_bell: bool,
    pub(crate) next_request: u64,
    pub(crate) operations: Operations<P>,
    /// What was selected before the user's latest input.
    pub(crate) selection: Selection,
}

impl<P: Program> Default for UpdateOutput<P> {
    fn default() -> Self {
        Self {
            issued: Vec::new(),
            moves: Vec::new(),
            toasts: Vec::new(),
            confirm: None,
            cluster_time: None,
            rings_bell: false,
            next_request: 1,
            operations: Operations::default(),
            selection: Selection::default(),
        }
    }
}

/// The context passed to handlers. Gives access to the model and the time, and lets handlers request effects, navigate
/// and show messages.
pub struct Cx<'a, P: Program> {
    /// The model that screens share.
    pub model: &'a mut P::Model,
    /// The cluster time, in Unix milliseconds.
    pub now_ms: i64,
    pub(crate) screen: Option<ScreenId>,
    pub(crate) out: &'a mut UpdateOutput<P>,
}

impl<P: Program> Cx<'_, P> {
    fn issue(&mut self, to: Option<ScreenId>, work: Work<P>) -> RequestId {
        let request = RequestId(self.out.next_request);
        self.out.next_request += 1;
        self.out.issued.push(Issued { to, request, work });
        request
    }

    /// Returns a context whose requests belong to no screen.
    pub(crate) fn for_model(&mut self) -> Cx<'_, P> {
        Cx { model: self.model, now_ms: self.now_ms, screen: None, out: self.out }
    }

    fn navigate(&mut self, step: Navigation<P>) {
        self.out.moves.push((self.screen, step));
    }

    /// Starts an effect whose messages go to this screen.
    pub fn request(&mut self, effect: P::Effect) -> RequestId {
        self.issue(self.screen, Work::Program(effect))
    }

    /// Starts an effect whose messages go to the model.
    pub fn run(&mut self, effect: P::Effect) -> RequestId {
        self.issue(None, Work::Program(effect))
    }

    /// Starts one of the kit's own effects. The result comes as [`Event::Kit`].
    pub fn kit(&mut self, work: KitWork) -> RequestId {
        self.issue(self.screen, Work::Kit(work))
    }

    /// Opens a screen directly above the current screen. Any screens that already cover the current screen stay on top.
    pub fn push(&mut self, screen: impl Screen<P> + 'static) {
        self.navigate(Navigation::Push(Box::new(screen)));
    }

    /// Closes this screen, even if it is no longer on top of the stack.
    pub fn pop(&mut self) {
        self.navigate(Navigation::Pop);
    }

    /// Opens a screen in place of this one.
    pub fn replace(&mut self, screen: impl Screen<P> + 'static) {
        self.navigate(Navigation::Replace(Box::new(screen)));
    }

    /// Closes all screens and opens `screen`.
    pub fn reset(&mut self, screen: impl Screen<P> + 'static) {
        self.navigate(Navigation::Reset(Box::new(screen)));
    }

    /// Shows the program's docked screen, and gives it the keyboard.
    pub fn focus_dock(&mut self) {
        self.navigate(Navigation::FocusDock);
    }

    /// Moves the keyboard from the docked screen to the top screen.
    pub fn leave_dock(&mut self) {
        self.navigate(Navigation::LeaveDock);
    }

    /// Shows a message at the bottom of the screen for a few seconds. An error from a background task stays visible
    /// until the user is active again.
    pub fn toast(&mut self, tone: Tone, message: impl Into<String>) {
        self.out.toasts.push((self.screen, tone, message.into()));
    }

    /// Rings the terminal's bell, also while the user's editor is open.
    pub fn ring_bell(&mut self) {
        self.out.rings_bell = true;
    }

    /// Asks the user to confirm an action that can't be undone. If they accept, the screen gets [`Event::Confirmed`].
    ///
    /// The prompt doesn't appear until this screen is on top, so that a key meant for another screen can't answer the
    /// prompt.
    pub fn confirm(&mut self, question: Confirm) -> RequestId {
        let request = RequestId(self.out.next_request);
        self.out.next_request += 1;
        if let Some(screen) = self.screen {
            self.out.confirm = Some(Prompt { screen, request, question, alternative: None });
        }
        request
    }

    /// Asks a question with two answers, of which the second is labelled `no`. Either one sends [`Event::Confirmed`],
    /// and Esc cancels.
    ///
    /// Neither answer is selected at first, so that an Enter that was meant for the screen decides nothing.
    pub fn choose(&mut self, question: Confirm, no: &'static str) -> Choice {
        let choice = Choice { yes: self.confirm(question), no: RequestId(self.out.next_request) };
        self.out.next_request += 1;

        if let Some(prompt) = self.out.confirm.as_mut().filter(|prompt| prompt.request == choice.yes) {
            prompt.alternative = Some((choice.no, no));
        }
        choice
    }

    /// Sets the cluster time from a timestamp that the server reported.
    pub fn set_cluster_time(&mut self, now_ms: i64) {
        self.out.cluster_time = Some(now_ms);
    }
}
