//! The `Screen` trait, and the `Cx` context through which screens request effects, navigate and show messages.

use std::path::PathBuf;

use crossterm::event::{KeyEvent, MouseEvent};
use lectern_client::WatchItem;
use ratatui::layout::Rect;
use ratatui::text::Line;

use crate::action::{Action, OPEN, Scope};
use crate::app::Operations;
use crate::catalogue;
use crate::operation::{LiveData, Operation};
use crate::program::{KitAnswer, Program};
use crate::remote::RequestId;
use crate::render_context::{Canvas, RenderContext};
use crate::selection::Selection;
use crate::subject::Subject;
use crate::widgets::{Outcome, Part};

/// Identifies an open screen. A reopened screen gets a new id, so it never receives responses meant for its earlier
/// instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ScreenId(pub u64);

/// A screen on the navigation stack. Its mutating methods are called one at a time and never block.
///
/// Most screens have one focused widget, which they return from [`Screen::part`] and [`Screen::part_mut`]. Keys, pastes
/// and mouse events go to that widget, and the outcome is passed to [`Screen::on_outcome`].
pub trait Screen<P: Program> {
    /// Returns the scope, which lists the actions available on this screen.
    fn scope(&self) -> &'static Scope;

    /// Returns the screen's name for the title line, such as `hw1`.
    fn title(&self, model: &P::Model) -> String;

    /// Returns what the screen is about. If it returns `None`, the subject of the screen below it applies.
    fn subject(&self) -> Option<Subject> {
        None
    }

    /// Returns what the cursor points at. `opened_for` is what was selected when the screen opened.
    fn selection(&self, _model: &P::Model, opened_for: Selection) -> Selection {
        self.subject().map_or(opened_for, |it| Selection::of_course(&it.course).with_assignment(&it.assignment))
    }

    /// Tells the docked screen what is beside it. Called after every input while the dock is shown.
    fn set_beside(&mut self, _subject: Option<Subject>, _cx: &mut Cx<'_, P>) {}

    /// Tells the banner which screen is on top. Called after every input.
    fn set_above(&mut self, _top: &'static Scope, _cx: &mut Cx<'_, P>) {}

    /// Returns the lines that the banner draws at the top of `area`.
    fn banner_lines(&self, _model: &P::Model, _area: Rect, _ctx: &RenderContext) -> Vec<Line<'static>> {
        Vec::new()
    }

    /// Returns a message explaining why `action` is unavailable right now, or `None` if it is available.
    fn disabled(&self, _action: &Action, _model: &P::Model) -> Option<String> {
        None
    }

    /// Returns the label of `action` in the key bar, which may depend on the screen's state.
    fn bar_label(&self, action: &Action) -> &'static str {
        action.label
    }

    /// Returns the data that the screen shows. The event loop loads it, and keeps it up to date.
    fn queries(&mut self) -> Vec<&mut dyn LiveData<P>> {
        Vec::new()
    }

    /// Called when one of the screen's queries or tickets has got its result.
    fn answered(&mut self, _cx: &mut Cx<'_, P>) {}

    /// Called when a change that this screen started has been made.
    fn saved(&mut self) {}

    /// Called when the screen is pushed onto the stack.
    fn opened(&mut self, _cx: &mut Cx<'_, P>) {}

    /// Called when the screen above this one closes.
    fn resumed(&mut self, _cx: &mut Cx<'_, P>) {}

    /// Performs an action from the screen's scope. Returns false if the screen didn't handle the action. Its entry in
    /// the [catalogue](crate::catalogue) or the framework's default behaviour then applies.
    fn act(&mut self, action: &Action, cx: &mut Cx<'_, P>) -> bool;

    /// Returns the focused widget, which receives keys, pastes and mouse events.
    fn part(&self) -> Option<&dyn Part> {
        None
    }

    /// Returns the focused widget mutably.
    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        None
    }

    /// Handles the outcome of an input to the focused widget. By default, choosing a row triggers the `OPEN` action.
    fn on_outcome(&mut self, outcome: Outcome, cx: &mut Cx<'_, P>) {
        if outcome == Outcome::Chosen {
            self.try_act(&OPEN, cx);
        }
    }

    /// Performs an action as if its key was pressed. If the action is disabled, shows the reason instead.
    fn try_act(&mut self, action: &Action, cx: &mut Cx<'_, P>) {
        let selection = self.selection(cx.model, cx.out.selection.clone());
        let by_role = catalogue::forbidden::<P>(self.scope(), action, &selection, cx.model);
        match by_role.or_else(|| self.disabled(action, cx.model)) {
            Some(reason) => cx.toast(Tone::Bad, reason),
            None => drop(self.act(action, cx)),
        }
    }

    /// Returns true if the user is typing text. Keys are then treated as text, except for actions marked `in_text`.
    fn text_focus(&self) -> bool {
        self.part().is_some_and(Part::text_focus)
    }

    /// Handles a key that didn't trigger an action.
    fn key(&mut self, key: KeyEvent, cx: &mut Cx<'_, P>) {
        if let Some(part) = self.part_mut() {
            let outcome = part.key(key);
            self.on_outcome(outcome, cx);
        }
    }

    /// Handles pasted text. A paste never triggers actions.
    fn paste(&mut self, text: &str, cx: &mut Cx<'_, P>) {
        if let Some(part) = self.part_mut() {
            part.paste(text);
            self.on_outcome(Outcome::Changed, cx);
        }
    }

    /// Handles a mouse click or scroll. The event's position is in screen coordinates.
    fn mouse(&mut self, event: MouseEvent, cx: &mut Cx<'_, P>) {
        if let Some(part) = self.part_mut() {
            let outcome = part.mouse(event);
            self.on_outcome(outcome, cx);
        }
    }

    /// Handles a message from an effect that this screen requested.
    fn received(&mut self, _request: RequestId, _message: P::Message, _cx: &mut Cx<'_, P>) {}

    /// Handles the result of work that this screen requested with `Cx::kit`.
    fn on_kit_answer(&mut self, _request: RequestId, _answer: KitAnswer, _cx: &mut Cx<'_, P>) {}

    /// Called after the model handles a message that no screen was waiting for. The screen should pick up any new data
    /// from the model.
    fn model_changed(&mut self, _cx: &mut Cx<'_, P>) {}

    /// Called when the user accepts a prompt from [`Cx::confirm`].
    fn confirmed(&mut self, _request: RequestId, _cx: &mut Cx<'_, P>) {}

    /// Called when something changes on the server. Its [queries](Screen::queries) are reloaded without this.
    fn changed(&mut self, _change: &WatchItem, _cx: &mut Cx<'_, P>) {}

    /// Returns true if the screen must get `change` even while it is hidden, because the screens above it use its data.
    fn needs_while_hidden(&self, _change: &WatchItem, _model: &P::Model) -> bool {
        false
    }

    /// Returns true if the screen edits work that two open copies would overwrite. Opening it again, with the same title
    /// and selection, then returns to the first copy.
    fn is_exclusive(&self) -> bool {
        false
    }

    /// Returns true for a program's first screen. It shows the product's name, and the key that quits.
    fn is_home(&self) -> bool {
        false
    }

    /// Returns false if the demo shouldn't suggest one of [`Program::DEMO_TIPS`] now, although its key works.
    fn suggests(&self, _tip: &Action) -> bool {
        true
    }

    /// Called when the program is about to quit, possibly immediately. The screen should save any typed text.
    fn on_quit(&mut self, _cx: &mut Cx<'_, P>) {}

    /// Called when a signal ends the program. The user had no chance to confirm, so the screen should also save text
    /// that `on_quit` would discard.
    fn on_terminate(&mut self, cx: &mut Cx<'_, P>) {
        self.on_quit(cx);
    }

    /// Called just before the screen closes. The screen won't receive any more responses. If some work still needs a
    /// response, the screen should hand that work over to the model.
    fn closing(&mut self, _cx: &mut Cx<'_, P>) {}

    /// Returns the text that would be lost if the screen closed now, if any.
    fn unsaved(&self, _model: &P::Model) -> Option<Unsaved> {
        None
    }

    /// Returns the cluster time of the screen's next redraw, such as the next tick of a countdown.
    fn wakes_at(&self, _model: &P::Model, _now_ms: i64) -> Option<i64> {
        None
    }

    /// Called on the top screen and the banner after a timed wake-up. `view` can't start requests, so a screen can use this to load
    /// data that it found missing while drawing.
    fn woke(&mut self, _cx: &mut Cx<'_, P>) {}

    /// Returns the rows that the screen needs as a popup of this width, including its border. A screen that returns
    /// `None`, or that doesn't fit into `area`, fills `area`.
    fn popup_height(&self, _width: u16, _area: Rect, _ctx: &RenderContext) -> Option<u16> {
        None
    }

    /// Draws the screen. Must not read a clock or do I/O.
    fn view(&self, model: &P::Model, area: Rect, canvas: &mut Canvas<'_>);
}

impl<P: Program> dyn Screen<P> + '_ {
    /// Passes a change on the server to the screen and its queries. A screen with tabs calls this for each of them.
    pub fn notify(&mut self, change: &WatchItem, cx: &mut Cx<'_, P>) {
        for query in self.queries() {
            if query.is_concerned(change, cx.model) {
                query.expire();
            }
        }
        self.changed(change, cx);
    }

    /// Takes the answers of the screen's queries, and starts those that are out of date. Returns true if it took one.
    pub(crate) fn poll(&mut self, cx: &mut Cx<'_, P>) -> bool {
        self.queries().into_iter().fold(false, |is_answered, query| query.poll(cx) | is_answered)
    }
}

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
    /// Returns the user's answer, if [`Screen::confirmed`] was called with `request` for this question.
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
    Quit,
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

    /// Starts one of the kit's own effects. The result goes to [`Screen::on_kit_answer`].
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

    /// Quits the program once pending saves have finished.
    pub fn quit(&mut self) {
        self.navigate(Navigation::Quit);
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

    /// Asks the user to confirm an action that can't be undone. If they accept, [`Screen::confirmed`] is called.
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

    /// Asks a question with two answers, of which the second is labelled `no`. Either one calls [`Screen::confirmed`],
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
