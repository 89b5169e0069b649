//! Runs a program without a terminal, with its real screens and effects. Benchmarks run a whole class this way, and
//! the simulator one user.

use std::path::PathBuf;
use std::pin::Pin;
use std::time::Duration;

use lectern_client::Client;
use lectern_frontend::session::Session;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::Instant;

use crate::app::{App, Input};
use crate::cluster;
use crate::keymap::Keymap;
use crate::launch::{InitialState, follow_link};
use crate::program::{Feed, Incoming, Program};
use crate::render_context::RenderContext;
use crate::runtime::sleep_until;
use crate::screen::{Issued, Screen};
use crate::tasks::Tasks;
use crate::theme::ThemeName;

/// A program that the simulator can run.
pub trait Simulated: Program {
    /// Returns what the full-screen interface starts with.
    fn initial_state(session: Session) -> InitialState<Self, impl Screen<Self> + 'static>;

    /// Runs the subcommand that [`Program::command_line`] has parsed.
    fn run_subcommand(arguments: &clap::ArgMatches, session: Session) -> RunningSubcommand<'_>;
}

/// The result of [`Simulated::run_subcommand`].
pub type RunningSubcommand<'a> = Pin<Box<dyn Future<Output = lectern_frontend::session::Result<()>> + 'a>>;

/// Follows tokio's clock, which the simulator pauses.
struct Clock {
    start: Instant,
    start_ms: i64,
}

impl Clock {
    fn now_ms(&self) -> i64 {
        self.start_ms + i64::try_from(self.start.elapsed().as_millis()).unwrap_or(0)
    }

    fn instant(&self, at_ms: i64) -> Instant {
        self.start + Duration::from_millis(u64::try_from(at_ms - self.start_ms).unwrap_or(0))
    }
}

/// A running program whose event loop is driven by the caller. Dropping it stops all its tasks.
pub struct Headless<P: Program> {
    app: App<P>,
    client: Client,
    clock: Clock,
    tasks: Tasks<P>,
    incoming: mpsc::Receiver<Incoming<P>>,
    _background: JoinSet<()>,
    /// The status is polled for as long as this exists.
    _panel_open: watch::Sender<bool>,
}

impl<P: Program> Headless<P> {
    /// Opens the program at the Unix time `now_ms`. Pass the returned work to [`Headless::start`]. Must be called within
    /// a Tokio `LocalSet`.
    pub fn new<S: Screen<P> + 'static>(
        client: Client,
        initial: InitialState<P, S>,
        now_ms: i64,
    ) -> (Self, Vec<Issued<P>>) {
        let (feed, incoming) = Feed::new();
        let (panel_open, is_panel_open) = watch::channel(false);
        let mut background = JoinSet::new();
        background.spawn(cluster::poll::run(client.clone(), true, is_panel_open, feed.clone()));
        background.spawn(follow_link(client.clone(), feed.clone()));
        let clock = Clock { start: Instant::now(), start_ms: now_ms };
        let keymap = Keymap::new(P::SCOPES, "").expect("the declared keys do not clash");
        let ctx = RenderContext::new(ThemeName::Mono, false);
        let (app, issued) = App::new(initial.model, initial.first, keymap, ctx, clock.now_ms());
        let tasks = Tasks::new(initial.env, feed, PathBuf::new());
        (Self { app, client, clock, tasks, incoming, _background: background, _panel_open: panel_open }, issued)
    }

    /// Waits for the next input that doesn't come from the user. Nothing is lost if the future is dropped.
    pub async fn next_input(&mut self) -> Input<P> {
        let wakes_at = self.app.wakes_at().map(|at| self.clock.instant(at));
        tokio::select! {
            biased;
            Some(incoming) = self.incoming.recv() => Input::Incoming(incoming),
            request = self.tasks.next_done() => Input::Done(request),
            () = sleep_until(wakes_at) => Input::Wake,
        }
    }

    /// Handles an input. Pass the returned work to [`Headless::start`].
    pub fn update(&mut self, input: Input<P>) -> Vec<Issued<P>> {
        if input.is_from_user() {
            self.client.forget_reads();
        }

        let issued = self.app.update(input, self.clock.now_ms());
        self.tasks.cancel(self.app.take_closed());
        issued
    }

    /// Starts work in the background.
    pub fn start(&mut self, issued: Issued<P>) {
        self.tasks.start(issued);
    }

    /// Returns the running app.
    pub fn app(&self) -> &App<P> {
        &self.app
    }

    /// Returns the running app, to inspect it. Inputs go through [`Headless::update`].
    pub fn app_mut(&mut self) -> &mut App<P> {
        &mut self.app
    }

    /// Returns the titles of all items that the open menu lists, from the top.
    pub fn menu_titles(&self) -> Vec<String> {
        self.app.menu_titles()
    }

    /// Returns the program's model.
    pub fn model(&self) -> &P::Model {
        self.app.model()
    }

    /// Returns what a terminal of 80×24 would show.
    pub fn screen(&self) -> String {
        let mut buffer = Buffer::empty(Rect::new(0, 0, 80, 24));
        self.app.view(&mut buffer);
        buffer_text(&buffer)
    }
}

/// Returns the buffer's text, without trailing spaces on each row.
pub fn buffer_text(buf: &Buffer) -> String {
    let rows = buf.content.chunks(usize::from(buf.area.width).max(1)).map(|row| {
        let mut line = String::new();
        let mut column = 0;
        while column < row.len() {
            let symbol = row[column].symbol();
            line.push_str(symbol);
            column += if symbol.len() == 1 { 1 } else { unicode_width::UnicodeWidthStr::width(symbol).max(1) };
        }
        line.trim_end().to_owned()
    });
    rows.collect::<Vec<_>>().join("\n")
}
