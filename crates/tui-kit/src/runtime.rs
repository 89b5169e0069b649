//! The event loop. It handles signals first, then terminal input, then effect results, and then draws a frame. No code
//! outside this runtime waits, reads the clock or controls the terminal.

use std::io;
use std::path::PathBuf;
use std::time::{Duration, Instant, SystemTime};

use crossterm::event::Event;
use lectern_base::platform::clock::steady;
use lectern_base::platform::desktop;
use lectern_base::platform::process::{self, Signal, Signals};
use lectern_client::Client;
use lectern_frontend::text::zone;
use tokio::sync::{mpsc, watch};

use crate::app::{App, Input};
use crate::attention::Attention;
use crate::contrast::{Rgb, TerminalColours};
use crate::demo::{DemoApp, Launcher};
use crate::editor::Editor;
use crate::program::{Feed, Incoming, KitAnswer, Program};
use crate::screen::{Issued, KitWork, Work};
use crate::tasks::Tasks;
use crate::terminal::Terminal;
use crate::terminal_input::{Received, TerminalInput};
use crate::theme::{Theme, ThemeName};

/// The minimum time between two frames.
const FRAME_INTERVAL: Duration = Duration::from_millis(16);
/// How long to wait for pending saves when a signal ends the program.
const SHUTDOWN_SAVE_TIMEOUT: Duration = Duration::from_secs(2);
/// The maximum number of queued inputs to handle before checking the keyboard again.
const MAX_BATCH: usize = 64;

/// A wall clock that reads the system time once at startup and then advances monotonically.
///
/// The system clock can jump by hours when the machine reconnects to a network. Ignoring such jumps keeps the measured
/// offset to the cluster's clock valid.
pub(crate) struct Clock {
    /// The Unix time at which the steady clock read zero.
    zero: Duration,
}

impl Clock {
    pub(crate) fn new() -> Self {
        let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
        Self { zero: now.saturating_sub(steady()) }
    }

    pub(crate) fn now_ms(&self) -> i64 {
        i64::try_from((self.zero + steady()).as_millis()).unwrap_or(i64::MAX)
    }

    pub(crate) fn instant(&self, at_ms: i64) -> tokio::time::Instant {
        let remaining_ms = u64::try_from(at_ms - self.now_ms()).unwrap_or(0);
        tokio::time::Instant::now() + Duration::from_millis(remaining_ms)
    }
}

/// The reason why the program ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExitReason {
    /// The user quit.
    Quit,
    /// The demo's visitor switched to another app.
    Switch(DemoApp),
    /// The program received this signal.
    Signal(Signal),
}

/// The resources and settings that the event loop needs.
pub struct Setup<P: Program> {
    /// The environment passed to effects.
    pub env: P::Env,
    /// The client that effects use.
    pub client: Client,
    /// The sending end of the input queue. Tasks that were started before the event loop may already hold clones of it.
    pub feed: Feed<P>,
    /// The receiving end of the input queue.
    pub incoming: mpsc::Receiver<Incoming<P>>,
    /// The directory for the external editor's temporary files.
    pub edit_dir: PathBuf,
    /// Whether to handle mouse clicks and scrolling.
    pub mouse: bool,
    /// The theme that the user chose, or `None` to pick one from the terminal's colours.
    pub theme: Option<ThemeName>,
    /// Tells the task that polls the cluster's status whether the cluster panel is open.
    pub panel_open: watch::Sender<bool>,
    /// The demo's launcher, if it started the program.
    pub launcher: Option<Launcher>,
}

/// Creates the app by calling `make_app` with the local time in Unix milliseconds, then runs the event loop until the
/// program ends.
pub async fn run<P: Program>(
    setup: Setup<P>,
    make_app: impl FnOnce(i64) -> (App<P>, Vec<Issued<P>>),
) -> io::Result<ExitReason> {
    let clock = Clock::new();
    let (app, issued) = make_app(clock.now_ms());
    let mut run = EventLoop {
        app,
        client: setup.client,
        clock,
        terminal: Terminal::enter(setup.mouse, !matches!(setup.theme, Some(ThemeName::Mono | ThemeName::Console)))?,
        attention: Attention::new(io::stdout()),
        input: Some(TerminalInput::new()),
        theme: setup.theme,
        text_colour: None,
        launcher: setup.launcher,
        feed: setup.feed.clone(),
        tasks: Tasks::new(setup.env, setup.feed, setup.edit_dir),
        incoming: setup.incoming,
        panel_open: setup.panel_open,
        dirty: true,
        last_drawn: None,
    };
    run.start_work(issued)?;
    run.run().await
}

struct EventLoop<P: Program> {
    app: App<P>,
    client: Client,
    clock: Clock,
    terminal: Terminal,
    attention: Attention<io::Stdout>,
    /// `None` while the external editor is using the terminal.
    input: Option<TerminalInput>,
    /// The theme that the user chose, if any.
    theme: Option<ThemeName>,
    /// The terminal's default text colour, once the terminal has reported it.
    text_colour: Option<Rgb>,
    launcher: Option<Launcher>,
    feed: Feed<P>,
    tasks: Tasks<P>,
    incoming: mpsc::Receiver<Incoming<P>>,
    panel_open: watch::Sender<bool>,
    dirty: bool,
    last_drawn: Option<Instant>,
}

enum LoopEvent<P: Program> {
    Signal(Signal),
    Received(Option<io::Result<Received>>),
    Incoming(Incoming<P>),
    Done(crate::remote::RequestId),
    Frame,
    Wake,
}

impl<P: Program> EventLoop<P> {
    /// Returns why the app has ended. If the demo switches apps, leaves the dashboard's history to the next one.
    fn finish(&self) -> ExitReason {
        let Some(next_app) = self.app.next_app() else { return ExitReason::Quit };
        if let Some(launcher) = &self.launcher {
            launcher.leave_history(&self.app.hand_over_history());
        }
        ExitReason::Switch(next_app)
    }

    async fn run(&mut self) -> io::Result<ExitReason> {
        let mut signals = Signals::catch(&[Signal::Terminate, Signal::HangUp, Signal::Continue, Signal::Interrupt])?;
        loop {
            if self.app.has_ended() {
                return Ok(self.finish());
            }
            self.draw_if_due()?;
            let frame_at = self.last_drawn.map_or_else(Instant::now, |drawn| drawn + FRAME_INTERVAL);
            let wakes_at = self.app.wakes_at().map(|at| self.clock.instant(at));
            let loop_event = tokio::select! {
                biased;
                signal = signals.recv() => LoopEvent::Signal(signal),
                received = next_received(&mut self.input) => LoopEvent::Received(received),
                Some(incoming) = self.incoming.recv() => LoopEvent::Incoming(incoming),
                request = self.tasks.next_done() => LoopEvent::Done(request),
                () = tokio::time::sleep_until(frame_at.into()), if self.dirty && self.input.is_some() => LoopEvent::Frame,
                () = sleep_until(wakes_at) => LoopEvent::Wake,
            };
            if let Some(end) = self.handle(loop_event).await? {
                return Ok(end);
            }
        }
    }

    async fn handle(&mut self, loop_event: LoopEvent<P>) -> io::Result<Option<ExitReason>> {
        match loop_event {
            LoopEvent::Signal(Signal::Continue) => {
                if self.input.is_some() {
                    self.terminal.resume()?;
                    self.dirty = true;
                }
            }
            // The user meant this signal for the external editor, which also receives it. If the signal weren't
            // consumed here, it would stay pending and end this program once the editor exits.
            LoopEvent::Signal(Signal::Interrupt) if self.input.is_none() => {}
            LoopEvent::Signal(signal) => return self.shut_down(signal).await.map(Some),
            LoopEvent::Received(None | Some(Err(_))) => return self.shut_down(Signal::HangUp).await.map(Some),
            LoopEvent::Received(Some(Ok(Received::Event(event)))) => self.handle_terminal_event(event)?,
            LoopEvent::Received(Some(Ok(Received::Text(colour)))) => self.text_colour = Some(colour),
            LoopEvent::Received(Some(Ok(Received::Background(background)))) => {
                self.app.set_theme(Theme::for_background(
                    TerminalColours { background, text: self.text_colour },
                    self.theme,
                ));
                self.dirty = true;
            }
            LoopEvent::Incoming(incoming) => {
                self.handle_incoming(incoming)?;
                for _ in 1..MAX_BATCH {
                    let Ok(incoming) = self.incoming.try_recv() else { break };
                    self.handle_incoming(incoming)?;
                }
            }
            LoopEvent::Done(request) => self.step(Input::Done(request))?,
            LoopEvent::Wake => self.step(Input::Wake)?,
            LoopEvent::Frame => {}
        }
        Ok(None)
    }

    fn handle_terminal_event(&mut self, handle_terminal_event: Event) -> io::Result<()> {
        match handle_terminal_event {
            Event::Key(key) => self.step(Input::Key(key)),
            // Terminals send pasted line breaks as carriage returns, like the Enter key.
            Event::Paste(text) => self.step(Input::Paste(text.replace("\r\n", "\n").replace('\r', "\n"))),
            Event::Mouse(event) => self.step(Input::Mouse(event)),
            Event::Resize(..) => {
                self.dirty = true;
                Ok(())
            }
            Event::FocusGained | Event::FocusLost => Ok(()),
        }
    }

    fn handle_incoming(&mut self, incoming: Incoming<P>) -> io::Result<()> {
        if matches!(incoming, Incoming::Kit { answer: KitAnswer::Edited(_), .. }) {
            self.terminal.resume()?;
            self.input = Some(TerminalInput::new());
        }
        self.step(Input::Incoming(incoming))
    }

    fn step(&mut self, input: Input<P>) -> io::Result<()> {
        if input.is_from_user() {
            self.client.forget_reads();
        }

        let issued = self.app.update(input, self.clock.now_ms());
        self.dirty = true;
        self.start_work(issued)?;
        self.tasks.cancel(self.app.take_closed());
        if self.app.take_failover_request()
            && let Some(launcher) = self.launcher.clone()
        {
            tokio::spawn(launcher.fail_over(self.feed.clone()));
        }
        let is_open = self.app.is_panel_open();
        self.panel_open.send_if_modified(|was_open| std::mem::replace(was_open, is_open) != is_open);
        let terminal_request = self.app.take_terminal_request();
        if terminal_request.redraw {
            self.terminal.painter.invalidate();
        }
        self.attention.set_title(P::window_title(self.app.model()))?;
        if terminal_request.bell {
            self.attention.ring()?;
        }
        if terminal_request.suspend { self.suspend() } else { Ok(()) }
    }

    fn start_work(&mut self, issued: Vec<Issued<P>>) -> io::Result<()> {
        for work in issued {
            match &work.work {
                Work::Kit(KitWork::Copy(text)) => {
                    if !desktop::copy(text) && !self.terminal.painter.copy(text)? {
                        self.app.update(Input::NotCopied, self.clock.now_ms());
                    }
                }
                Work::Kit(kit_work) if needs_terminal(kit_work) => {
                    self.input = None;
                    self.terminal.release()?;
                }
                _ => {}
            }
            self.tasks.start(work);
        }
        Ok(())
    }

    /// Suspends the program. Returns when the shell resumes the job.
    fn suspend(&mut self) -> io::Result<()> {
        self.terminal.release()?;
        self.attention.set_title(None)?;
        process::suspend()?;
        self.attention.set_title(P::window_title(self.app.model()))?;
        self.terminal.resume()?;
        self.dirty = true;
        Ok(())
    }

    fn draw_if_due(&mut self) -> io::Result<()> {
        let due = self.last_drawn.is_none_or(|drawn| drawn.elapsed() >= FRAME_INTERVAL);
        if !self.dirty || !due || self.input.is_none() {
            return Ok(());
        }
        let size = self.terminal.size()?;
        self.app.set_zone(zone::current());
        let app = &self.app;
        if self.terminal.painter.frame(size, |buf| app.view(buf))? {
            self.last_drawn = Some(Instant::now());
        }
        self.dirty = false;
        Ok(())
    }

    /// Shuts down after a signal. Saves typed text first, waiting up to `SHUTDOWN_SAVE_TIMEOUT`.
    async fn shut_down(&mut self, signal: Signal) -> io::Result<ExitReason> {
        // If the external editor is open, we must also wait for the text that it saved.
        let editing = self.input.is_none();
        let saving = save_all(&mut self.app, &mut self.tasks, &mut self.incoming, &self.clock, editing);
        // Abandon any saves that don't finish in time.
        let _ = tokio::time::timeout(SHUTDOWN_SAVE_TIMEOUT, saving).await;
        Ok(ExitReason::Signal(signal))
    }
}

/// Returns true if the work hands the terminal to another program, until [`KitAnswer::Edited`] arrives.
fn needs_terminal(work: &KitWork) -> bool {
    match work {
        KitWork::Edit { .. } | KitWork::Run(..) => true,
        KitWork::EditFile(..) => !Editor::current().has_window(),
        KitWork::List(_) | KitWork::Open(_) | KitWork::Copy(_) => false,
    }
}

/// Saves all typed text, including the external editor's text if `editing` is true. Returns when nothing is left to
/// save.
async fn save_all<P: Program>(
    app: &mut App<P>,
    tasks: &mut Tasks<P>,
    incoming: &mut mpsc::Receiver<Incoming<P>>,
    clock: &Clock,
    mut editing: bool,
) {
    let mut input = Input::Terminating;
    loop {
        // An update can issue more effects, such as a save that was waiting for an earlier save to finish.
        for work in app.update(input, clock.now_ms()) {
            tasks.start(work);
        }
        if !editing && !app.is_saving() {
            return;
        }
        input = tokio::select! {
            // Handle a save's response before that save's `Done` input, because the response may start the next save.
            biased;
            Some(next) = incoming.recv() => {
                editing &= !matches!(next, Incoming::Kit { answer: KitAnswer::Interrupted(_), .. });
                Input::Incoming(next)
            }
            request = tasks.next_done() => Input::Done(request),
        };
    }
}

async fn next_received(input: &mut Option<TerminalInput>) -> Option<io::Result<Received>> {
    match input {
        Some(input) => input.next().await,
        None => std::future::pending().await,
    }
}

pub(crate) async fn sleep_until(at: Option<tokio::time::Instant>) {
    match at {
        Some(at) => tokio::time::sleep_until(at).await,
        None => std::future::pending().await,
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::sync::atomic::{AtomicU32, Ordering};

    use ratatui::layout::Rect;

    use super::*;
    use crate::action::Scope;
    use crate::keymap::Keymap;
    use crate::program::Reply;
    use crate::remote::RequestId;
    use crate::render_context::{Canvas, RenderContext};
    use crate::screen::{About, Cx, Event, Screen};
    use crate::theme::ThemeName;

    #[test]
    fn clock_follows_steady_time() {
        let clock = Clock { zero: Duration::from_hours(1) };
        let (before, now_ms, after) = (steady(), clock.now_ms(), steady());
        let ms = |steady: Duration| i64::try_from((clock.zero + steady).as_millis()).unwrap();
        assert!((ms(before)..=ms(after)).contains(&now_ms));
    }

    const SCOPE: Scope = Scope { name: "letters", title: "Letters", groups: &[] };

    /// A test program that counts how many typed letters have been saved.
    #[derive(Clone, Debug)]
    struct Typist;

    impl Program for Typist {
        type Model = u32;
        type Effect = u32;
        type Message = u32;
        type Env = Arc<AtomicU32>;
        const NAME: &'static str = "typist";
        const SCOPES: &'static [Scope] = &[SCOPE];

        async fn perform(saved: Arc<AtomicU32>, letter: u32, reply: Reply<Self>) {
            saved.fetch_add(1, Ordering::Relaxed);
            reply.send(letter).await;
        }

        fn is_change(_letter: &u32) -> bool {
            true
        }

        fn received(_request: RequestId, _letter: u32, _cx: &mut Cx<'_, Self>) {}

        fn headline(_model: &u32) -> String {
            String::new()
        }
    }

    /// A screen that counts its unsaved letters and saves them one at a time.
    struct Letters(u32);

    impl Letters {
        fn save(&mut self, cx: &mut Cx<'_, Typist>) {
            if let Some(remaining) = self.0.checked_sub(1) {
                self.0 = remaining;
                cx.request(remaining);
            }
        }
    }

    impl Screen<Typist> for Letters {
        fn about(&self, _model: &u32) -> About {
            About::new(&SCOPE, String::new())
        }

        fn on(&mut self, event: Event<'_, Typist>, cx: &mut Cx<'_, Typist>) {
            if let Event::Received(..) | Event::Quit = event {
                self.save(cx);
            }
        }

        fn view(&self, _model: &u32, _area: Rect, _canvas: &mut Canvas<'_>) {}
    }

    #[tokio::test]
    async fn queued_saves_are_finished_at_shutdown() {
        let saved = Arc::new(AtomicU32::new(0));
        let (feed, mut incoming) = Feed::<Typist>::new();
        let mut tasks = Tasks::new(Arc::clone(&saved), feed, PathBuf::new());
        let keymap = Keymap::new(Typist::SCOPES, "").unwrap();
        let ctx = RenderContext::new(ThemeName::Mono, false);
        let (mut app, _) = App::<Typist>::new(0, Letters(64), keymap, ctx, 0);
        save_all(&mut app, &mut tasks, &mut incoming, &Clock::new(), false).await;
        assert_eq!(saved.load(Ordering::Relaxed), 64);
    }
}
