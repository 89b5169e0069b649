//! The state of a running program: its model and its stack of screens, updated one input at a time.
//!
//! This module doesn't read the clock, access the terminal or spawn tasks. The runtime (or a test) passes inputs to the
//! app and performs the work that the app returns.

mod banner;
mod changes;
mod confirm;
mod demo;
mod dock;
mod errand;
mod frame;
mod hints;
mod input;
mod inspect;
mod leave;
mod link;
mod menu;
mod operations;
mod option_key;
mod overlay;
mod popup;
mod quick_escape;
mod stack;

use std::collections::{BTreeSet, VecDeque};

use changes::{Backlog, Gathering};
use confirm::ConfirmDialog;
use crossterm::event::{KeyEvent, KeyEventKind, MouseEvent, MouseEventKind};
use dock::DockState;
use errand::Errand;
pub use inspect::{Focus, Offer};
use jiff::tz::TimeZone;
use lectern_client::{Link, WatchItem};
use link::LinkStatus;
use menu::ShellCommand;
pub(crate) use operations::Operations;
use overlay::Overlay;
use ratatui::layout::Rect;

use crate::action::{Action, REFRESH, Scope};
use crate::cluster::history::History;
use crate::keymap::Keymap;
use crate::program::{Incoming, Program};
use crate::remote::RequestId;
use crate::render_context::RenderContext;
use crate::screen::{About, Cx, Event, Issued, Navigation, Screen, ScreenId, Tone, UpdateOutput};
use crate::selection::Selection;
use crate::theme::Theme;
use crate::widgets::Part;

/// How long a toast (a message at the bottom of the screen) is shown, in milliseconds. Errors are shown longer.
const TOAST_MS: i64 = 4_000;
const ERROR_TOAST_MS: i64 = 9_000;

/// The minimum delay before a timer wake-up, in milliseconds.
const MIN_WAKE_DELAY_MS: i64 = 100;

/// An event for the app to handle.
#[derive(Debug)]
pub enum Input<P: Program> {
    /// A key event from the terminal.
    Key(KeyEvent),
    /// Pasted text.
    Paste(String),
    /// A mouse event, such as a click or a scroll.
    Mouse(MouseEvent),
    /// An effect's result, a change on the server, or a new connection state.
    Incoming(Incoming<P>),
    /// The effect with this request id has finished and sent all its messages.
    Done(RequestId),
    /// The time returned by [`App::wakes_at`] has been reached.
    Wake,
    /// A signal is terminating the program, so screens must save typed text immediately.
    Terminating,
    /// A text was too long to copy to the clipboard through the terminal.
    NotCopied,
}

impl<P: Program> Input<P> {
    /// Returns true for a key or the mouse. What the user asks for is always read from the server.
    pub(crate) fn is_from_user(&self) -> bool {
        matches!(self, Self::Key(_) | Self::Paste(_) | Self::Mouse(_))
    }
}

/// Terminal operations that the app asks the runtime to perform.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TerminalRequest {
    /// Repaint every cell.
    pub redraw: bool,
    /// Suspend the program and return to the shell.
    pub suspend: bool,
    /// Ring the bell.
    pub bell: bool,
}

struct Layer<P: Program> {
    id: ScreenId,
    screen: Box<dyn Screen<P>>,
    /// The changes on the server since the screen was hidden.
    missed: Backlog,
    /// What was selected when the screen opened.
    opened_for: Selection,
    /// Whether keys are text. Only a mutable screen can tell, so this is noted after each call.
    is_typing: bool,
}

impl<P: Program> Layer<P> {
    fn new(id: ScreenId, screen: Box<dyn Screen<P>>) -> Self {
        Self { id, screen, missed: Backlog::default(), opened_for: Selection::default(), is_typing: false }
    }

    /// Lets `call` change the screen.
    fn update<T>(
        &mut self,
        model: &mut P::Model,
        now_ms: i64,
        out: &mut UpdateOutput<P>,
        call: impl FnOnce(&mut dyn Screen<P>, &mut Cx<'_, P>) -> T,
    ) -> T {
        let mut cx = Cx { model, now_ms, screen: Some(self.id), out };
        let result = call(&mut *self.screen, &mut cx);
        self.screen.open_child(&mut cx);
        self.is_typing = self.screen.is_typing();
        result
    }

    fn about(&self, model: &P::Model) -> About {
        self.screen.about(model)
    }

    fn selection(&self, model: &P::Model) -> Selection {
        self.screen.selection(model, self.opened_for.clone())
    }
}

struct Toast {
    tone: Tone,
    /// The message as it was raised, with placeholders for keys.
    template: String,
    message: String,
    /// The time at which the toast expires. For a background error, this is `None` until the user's next input starts
    /// the timer.
    until_ms: Option<i64>,
    /// The screen that raised the toast, or `None` if it concerns the whole program.
    source: Option<ScreenId>,
    /// Whether the toast is a reaction to user input. The next input dismisses such a toast.
    dismiss_on_input: bool,
}

/// The clickable area of an action in the key bar or the title line.
type ClickTarget = (Rect, &'static Action);

/// The state of a running program: its model, screen stack, overlay and toast.
pub struct App<P: Program> {
    model: P::Model,
    layers: Vec<Layer<P>>,
    /// One for each of [`Program::BANNERS`].
    banners: Vec<Layer<P>>,
    dock: Option<Layer<P>>,
    dock_state: DockState,
    /// Where the dock was last drawn.
    dock_area: std::cell::Cell<Rect>,
    /// Where the top screen was last drawn.
    top_area: std::cell::Cell<Rect>,
    overlay: Option<Overlay>,
    /// Confirmation dialogs that are queued until their screen is on top.
    questions: VecDeque<(ScreenId, ConfirmDialog)>,
    toast: Option<Toast>,
    /// The characters that have already caused a hint about the Option key.
    hinted_characters: BTreeSet<char>,
    errand: Errand,
    /// The subcommands that the menu names, once it has been opened.
    commands: std::cell::OnceCell<Vec<ShellCommand>>,
    /// Whether the input being handled came from the user (a key, a paste or the mouse).
    is_user_input: bool,
    link: LinkStatus,
    gathering: Gathering,
    cluster: History,
    is_panel_open: bool,
    demo: Option<demo::Demo>,
    keymap: Keymap,
    ctx: RenderContext,
    out: UpdateOutput<P>,
    next_screen: u64,
    /// The write requests in flight. Quitting waits for them.
    pending_writes: BTreeSet<RequestId>,
    closed: Vec<ScreenId>,
    /// Cluster time minus local time.
    offset_ms: i64,
    local_ms: i64,
    terminal_request: TerminalRequest,
    ended: bool,
    click_targets: std::cell::RefCell<Vec<ClickTarget>>,
    /// Where the breadcrumbs were last drawn, each with the depth of its screen.
    breadcrumbs: std::cell::RefCell<Vec<(Rect, usize)>>,
}

impl<P: Program> App<P> {
    /// Creates an app that shows the screen `first`. Also returns the work that the screen requested on opening.
    pub fn new(
        model: P::Model,
        first: impl Screen<P> + 'static,
        keymap: Keymap,
        ctx: RenderContext,
        local_ms: i64,
    ) -> (Self, Vec<Issued<P>>) {
        let mut app = Self {
            model,
            layers: Vec::new(),
            banners: Vec::new(),
            dock: None,
            dock_state: DockState::Hidden,
            dock_area: std::cell::Cell::default(),
            top_area: std::cell::Cell::default(),
            overlay: None,
            questions: VecDeque::new(),
            toast: None,
            hinted_characters: BTreeSet::new(),
            errand: Errand::default(),
            commands: std::cell::OnceCell::new(),
            is_user_input: false,
            link: LinkStatus::default(),
            gathering: Gathering::default(),
            cluster: History::default(),
            is_panel_open: false,
            demo: None,
            keymap,
            ctx,
            out: UpdateOutput::default(),
            next_screen: 1,
            pending_writes: BTreeSet::new(),
            closed: Vec::new(),
            offset_ms: 0,
            local_ms,
            terminal_request: TerminalRequest::default(),
            ended: false,
            click_targets: std::cell::RefCell::default(),
            breadcrumbs: std::cell::RefCell::default(),
        };
        app.out.moves.push((None, Navigation::Push(Box::new(first))));
        let issued = app.process_output();
        app.fill_toast();
        (app, issued)
    }

    /// Returns the model that all screens share.
    pub fn model(&self) -> &P::Model {
        &self.model
    }

    /// Returns whether the program should exit now.
    pub fn has_ended(&self) -> bool {
        self.ended
    }

    /// Returns whether any writes to the cluster or the disk are still in flight.
    pub fn is_saving(&self) -> bool {
        !self.pending_writes.is_empty()
    }

    /// Returns whether the cluster panel is shown.
    pub fn is_panel_open(&self) -> bool {
        self.is_panel_open || self.demo_shows_panel()
    }

    fn toggle_panel(&mut self) {
        self.is_panel_open = !self.is_panel_open();
        if let Some(demo) = &mut self.demo {
            demo.offers_panel = false;
        }
    }

    /// Returns whether the cluster's status has been polled yet.
    pub fn has_cluster_health(&self) -> bool {
        self.cluster.health.is_some()
    }

    /// Sets the time zone in which times are displayed.
    pub fn set_zone(&mut self, zone: TimeZone) {
        self.ctx.zone = zone;
    }

    /// Sets the theme for subsequent frames.
    pub fn set_theme(&mut self, theme: Theme) {
        self.ctx.theme = theme;
    }

    /// Returns and clears the pending terminal request.
    pub fn take_terminal_request(&mut self) -> TerminalRequest {
        std::mem::take(&mut self.terminal_request)
    }

    /// Returns the screens that have been closed since the last call, so that their pending read requests can be
    /// cancelled.
    pub fn take_closed(&mut self) -> Vec<ScreenId> {
        std::mem::take(&mut self.closed)
    }

    /// Handles one input and returns the work for the runtime to perform. `local_ms` is the local time in Unix
    /// milliseconds.
    pub fn update(&mut self, input: Input<P>, local_ms: i64) -> Vec<Issued<P>> {
        self.local_ms = local_ms;
        let old_top = self.top();
        self.is_user_input = matches!(input, Input::Key(_) | Input::Paste(_) | Input::Mouse(_));
        if self.is_user_input {
            self.out.selection = self.selection();
        }
        if self.is_user_input
            && let Some(toast) = &mut self.toast
        {
            toast.until_ms.get_or_insert(local_ms + ERROR_TOAST_MS);
        }
        let is_expired = |toast: &mut Toast| {
            toast.until_ms.is_some_and(|until| until <= local_ms) || (toast.dismiss_on_input && self.is_user_input)
        };
        self.toast.take_if(is_expired);
        let previous_toast = self.toast.take();
        let brings_data = matches!(input, Input::Incoming(Incoming::Message { .. } | Incoming::Answer(..)));
        match input {
            Input::Key(key) if key.kind == KeyEventKind::Release => {}
            Input::Key(key) => self.terminal_key(key),
            // Most terminals paste a line break as a carriage return.
            Input::Paste(text) => self.paste(&text.replace("\r\n", "\n").replace('\r', "\n")),
            Input::Mouse(event) if is_click_or_wheel(event.kind) => self.mouse(event),
            Input::Incoming(incoming) => self.incoming(incoming),
            Input::Done(request) => _ = self.pending_writes.remove(&request),
            // Ignore pointer movement and button releases.
            Input::Mouse(_) => {}
            Input::Wake => {
                self.each_banner(|screen, cx| screen.send(Event::Woke, cx));
                self.with_top(|screen, cx| screen.send(Event::Woke, cx));
            }
            Input::Terminating => self.each_screen(|screen, cx| {
                screen.send(Event::Terminating, cx);
                screen.send(Event::Quit, cx);
            }),
            Input::NotCopied => {
                self.show_toast(Tone::Bad, "Too long for the terminal's clipboard. Nothing was copied.".into());
            }
        }
        self.prepare_path_completion();
        if self.is_user_input {
            self.ctx.overflow.end_input();
        }
        self.sync_menu(brings_data);
        let issued = self.process_output();
        // Drop a screen's toast when a different screen is now on top. Otherwise the toast would seem to come from the
        // new screen.
        let new_top = self.top();
        let is_still_relevant = |toast: &Toast| toast.source.is_none() || toast.source == new_top || new_top == old_top;
        self.toast = self.toast.take().or(previous_toast.filter(is_still_relevant));
        self.fill_toast();
        issued
    }

    fn prepare_path_completion(&mut self) {
        self.with_top(|screen, cx| {
            if let Some(form) = screen.focused_part().and_then(Part::as_form) {
                form.request_listing(|work| cx.kit(work));
            }
        });
    }

    fn top(&self) -> Option<ScreenId> {
        self.layers.last().map(|layer| layer.id)
    }

    /// Returns the local time at which the display next changes without any input, such as when a toast expires.
    pub fn wakes_at(&self) -> Option<i64> {
        let toast = self.toast.as_ref().and_then(|toast| toast.until_ms);
        let link = self.link.wakes_at(self.local_ms);
        let shown = self.layers.last().into_iter().chain(&self.banners);
        let screen = shown.filter_map(|layer| layer.screen.wakes_at(&self.model, self.now_ms())).min();
        let soonest =
            [toast, link, self.gathering.due_ms, screen.map(|at| at - self.offset_ms)].into_iter().flatten().min()?;
        // Enforce a minimum delay. Otherwise, a screen that returns a time in the past would cause a busy loop.
        Some(soonest.max(self.local_ms + MIN_WAKE_DELAY_MS))
    }

    fn now_ms(&self) -> i64 {
        self.local_ms + self.offset_ms
    }

    /// Returns the scope of the screen that has the keyboard.
    pub fn scope(&self) -> Option<&'static Scope> {
        self.focused().map(|layer| layer.about(&self.model).scope)
    }

    fn with_top<T>(&mut self, call: impl FnOnce(&mut dyn Screen<P>, &mut Cx<'_, P>) -> T) -> Option<T> {
        let now_ms = self.now_ms();
        let Self { layers, model, out, .. } = self;
        Some(layers.last_mut()?.update(model, now_ms, out, call))
    }

    fn with_screen(&mut self, id: ScreenId, call: impl FnOnce(&mut dyn Screen<P>, &mut Cx<'_, P>)) {
        let now_ms = self.now_ms();
        let Self { layers, dock, banners, model, out, .. } = self;
        if let Some(layer) = layers.iter_mut().chain(dock).chain(banners).find(|layer| layer.id == id) {
            layer.update(model, now_ms, out, call);
        }
    }

    fn each_screen(&mut self, mut call: impl FnMut(&mut dyn Screen<P>, &mut Cx<'_, P>)) {
        let now_ms = self.now_ms();
        let Self { layers, dock, banners, model, out, .. } = self;
        for layer in layers.iter_mut().chain(dock).chain(banners) {
            layer.update(model, now_ms, out, &mut call);
        }
    }

    fn with_model(&mut self, call: impl FnOnce(&mut Cx<'_, P>)) {
        let now_ms = self.now_ms();
        let mut cx = Cx { model: &mut self.model, now_ms, screen: None, out: &mut self.out };
        call(&mut cx);
    }

    fn text_focus(&self) -> bool {
        self.focused().is_some_and(|layer| layer.is_typing)
    }

    fn show_toast(&mut self, tone: Tone, message: String) {
        self.show_toast_from(self.top(), tone, message);
    }

    pub(crate) fn show_toast_from(&mut self, source: Option<ScreenId>, tone: Tone, message: String) {
        let duration_ms = if tone == Tone::Bad { ERROR_TOAST_MS } else { TOAST_MS };
        let dismiss_on_input = self.is_user_input && tone != Tone::Good;
        let until_ms = (self.is_user_input || tone != Tone::Bad).then_some(self.local_ms + duration_ms);
        self.toast = Some(Toast { tone, template: message.clone(), message, until_ms, source, dismiss_on_input });
    }

    fn incoming(&mut self, incoming: Incoming<P>) {
        match incoming {
            Incoming::Message { to: Some(id), request, message } if self.is_open(id) => {
                self.with_screen(id, |screen, cx| screen.send(Event::Received(request, message), cx));
            }
            Incoming::Message { request, message, .. } => {
                self.with_model(|cx| P::received(request, message, cx));
                self.each_screen(|screen, cx| screen.send(Event::ModelChanged, cx));
            }
            Incoming::Answer(request, answer) => self.operation_answered(request, answer),
            Incoming::Progress(request, progress) => self.operation_progressed(request, progress),
            Incoming::Kit { to: Some(id), request, answer } => {
                self.with_screen(id, |screen, cx| {
                    if let Some(form) = screen.focused_part().and_then(Part::as_form) {
                        form.receive_listing(request, &answer);
                    }
                    screen.send(Event::Kit(request, answer), cx);
                });
            }
            Incoming::Kit { to: None, .. } => {}
            Incoming::Changed(change) => self.server_changed(change),
            Incoming::Demo(event) => self.demo_event(event),
            Incoming::Link(link) => self.link_changed(link),
            Incoming::Cluster(sample) => self.cluster.record(sample.as_deref(), self.local_ms),
        }
    }

    fn link_changed(&mut self, link: Link) {
        let has_given_up = self.link.has_given_up;
        if let Some(message) = self.link.update(link, self.local_ms) {
            self.show_toast_from(None, Tone::Good, message);
            let resync = WatchItem::Resync { index: 0 };
            let has_failed_call = std::mem::take(&mut self.link.has_failed_call);
            if P::GATHERS_CHANGES && !has_given_up {
                // The outage ends for a whole class at once, and reloads could cause the next one. The watch catches up
                // by itself, so only a failed call needs a reload, after a random delay.
                if has_failed_call {
                    self.server_changed(resync);
                }
                return;
            }

            // Reads that failed during the outage are not retried, and the server sends no event for them.
            self.with_model(|cx| P::changed(&resync, cx));
            self.tell_screens(&resync);
            self.with_top(|screen, cx| screen.perform(&REFRESH, cx));
        }
    }

    fn is_open(&self, id: ScreenId) -> bool {
        self.layers.iter().chain(&self.dock).chain(&self.banners).any(|layer| layer.id == id)
    }

    /// Applies the navigation, toasts and confirmations that screens have queued. Returns the work that the screens
    /// requested.
    fn process_output(&mut self) -> Vec<Issued<P>> {
        self.apply_moves();
        self.deliver_deferred();
        self.apply_moves();
        self.sync_dock();
        self.sync_banners();
        self.poll_queries();
        while !self.out.moves.is_empty() {
            self.apply_moves();
            self.sync_banners();
            self.poll_queries();
        }
        self.terminal_request.bell |= std::mem::take(&mut self.out.rings_bell);
        if let Some(at) = self.out.cluster_time.take() {
            self.offset_ms = at - self.local_ms;
        }
        for (source, tone, message) in std::mem::take(&mut self.out.toasts) {
            self.show_toast_from(source, tone, message);
        }
        if let Some(prompt) = self.out.confirm.take() {
            self.questions.push_back((prompt.screen, ConfirmDialog::of_prompt(prompt)));
        }
        self.show_next_confirmation();
        let issued = std::mem::take(&mut self.out.issued);
        self.pending_writes.extend(issued.iter().filter(|it| it.work.is_change()).map(|it| it.request));
        if let Some(Overlay::Quitting { discard_unsaved }) = self.overlay
            && self.pending_writes.is_empty()
        {
            self.complete_quit(discard_unsaved);
        }
        issued
    }
}

/// Returns true for the mouse events that the app handles: clicking, dragging and scrolling.
fn is_click_or_wheel(kind: MouseEventKind) -> bool {
    use MouseEventKind::{Down, Drag, ScrollDown, ScrollUp};
    matches!(kind, Down(_) | Drag(_) | ScrollDown | ScrollUp)
}
