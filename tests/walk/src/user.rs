//! A person in front of a running app. After each input, the app runs until it is idle, and is drawn.

use std::time::Duration;

use lectern_client::Client;
use lectern_test_kit::screens::buffer_text;
use lectern_tui_kit::app::{App, Focus, Input};
use lectern_tui_kit::chord::Chord;
use lectern_tui_kit::headless::{Headless, Simulated};
use lectern_tui_kit::program::Incoming;
use lectern_tui_kit::screen::{Issued, Work};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};

use crate::machine::Machine;
use crate::server::Server;

/// The virtual time between two inputs. It outlasts the pause after which an app loads a preview.
const INPUT_PAUSE: Duration = Duration::from_millis(300);
/// An app that handles more inputs than this without a key is assumed to loop forever.
const MAX_INPUTS: usize = 5_000;

/// A signed-in user with an open app.
pub struct User<P: Simulated> {
    pub(crate) program: Headless<P>,
    pub(crate) machine: Machine,
    pub(crate) client: Client,
    pub(crate) frame: Buffer,
    pub(crate) cursor: Option<Position>,
    /// Everything that the user has done, for the report of a failure.
    pub(crate) history: Vec<String>,
    screen: String,
}

impl<P: Simulated> User<P> {
    /// Opens the app as `username`, in a terminal of 120×40.
    pub fn open(server: &Server, username: &str) -> Self {
        Self::on(Machine::new(server), username, (120, 40))
    }

    /// Like [`Self::open`], on a computer where `cs1` is linked to Moodle.
    pub fn open_with_moodle(server: &Server, username: &str) -> Self {
        let machine = Machine::new(server);
        machine.link_moodle(username);
        Self::on(machine, username, (120, 40))
    }

    pub(crate) fn on(machine: Machine, username: &str, (columns, rows): (u16, u16)) -> Self {
        let session = machine.session(username);
        let client = session.client().clone();
        let now_ms = machine.server.state().world.now_ms;
        let program = machine.block_on(async {
            let (mut program, issued) = Headless::new(client.clone(), P::initial_state(session), now_ms);
            start(&mut program, issued, &machine);
            if let Some(bug) = machine.bug {
                bug.start_tasks();
            }
            program
        });

        let frame = Buffer::empty(Rect::new(0, 0, columns, rows));
        let mut user =
            Self { program, machine, client, frame, cursor: None, history: Vec::new(), screen: String::new() };
        user.run(None, Duration::from_secs(2));
        user
    }

    /// Changes the terminal's size.
    pub fn resize(&mut self, columns: u16, rows: u16) {
        self.history.push(format!("[{columns}×{rows}]"));
        self.frame.resize(Rect::new(0, 0, columns, rows));
        self.draw();
    }

    /// Presses a sequence of keys, such as `j enter ctrl-s`.
    pub fn press(&mut self, keys: &str) {
        for key in keys.split_whitespace() {
            self.history.push(key.into());
            let bug = self.machine.bug;
            if !bug.is_some_and(|bug| bug.ignores_key(key)) {
                self.send_key(key);
            }

            let is_asking = self.app().focus() == Focus::Dialog;
            if let Some(extra) = bug.and_then(|bug| bug.extra_key(key, is_asking)) {
                self.send_key(extra);
            }
        }
    }

    fn send_key(&mut self, key: &str) {
        let chord: Chord = key.parse().expect("the key has a valid name");
        self.run(Some(Input::Key(chord.event())), INPUT_PAUSE);
    }

    /// Pastes a text.
    pub fn paste(&mut self, text: &str) {
        self.history.push(format!("{text:?}"));
        self.run(Some(Input::Paste(text.into())), INPUT_PAUSE);
    }

    /// Searches the menu, and chooses the first result.
    pub fn choose(&mut self, query: &str) {
        self.press(":");
        self.paste(query);
        self.press("enter");
    }

    /// Lets virtual time pass.
    pub fn wait(&mut self, time: Duration) {
        self.history.push(format!("[{time:?}]"));
        self.run(None, time);
    }

    /// Returns the running app.
    pub fn app(&self) -> &App<P> {
        self.program.app()
    }

    /// Returns true if the app has rung the terminal's bell since the last call.
    pub fn heard_bell(&mut self) -> bool {
        self.program.app_mut().take_terminal_request().bell
    }

    /// Returns the titles of the open menu's rows.
    pub fn menu_titles(&self) -> Vec<String> {
        self.program.menu_titles()
    }

    /// Returns the text on the screen.
    pub fn screen(&self) -> &str {
        &self.screen
    }

    /// Asserts that the screen contains `text`.
    #[track_caller]
    pub fn assert_shows(&self, text: &str) {
        assert!(self.screen.contains(text), "`{text}` is not on the screen:\n{}", self.screen);
    }

    /// Asserts that the screen doesn't contain `text`.
    #[track_caller]
    pub fn assert_hides(&self, text: &str) {
        assert!(!self.screen.contains(text), "`{text}` is on the screen:\n{}", self.screen);
    }

    fn run(&mut self, input: Option<Input<P>>, time: Duration) {
        let Self { program, machine, .. } = self;
        machine.block_on(async {
            let end = tokio::time::Instant::now() + time;
            if let Some(input) = input {
                update(program, input, machine);
            }

            for _ in 0..MAX_INPUTS {
                let Ok(input) = tokio::time::timeout_at(end, program.next_input()).await else { return };
                update(program, input, machine);
            }
            panic!("the app never becomes idle");
        });
        self.draw();
    }

    fn draw(&mut self) {
        self.frame.reset();
        self.cursor = self.program.app().view(&mut self.frame);
        if let Some(bug) = self.machine.bug {
            bug.distort(&mut self.frame);
        }
        self.screen = buffer_text(&self.frame);
    }
}

fn update<P: Simulated>(program: &mut Headless<P>, input: Input<P>, machine: &Machine) {
    if machine.bug.is_some_and(|bug| bug.drops(&input)) {
        return;
    }

    // The student app would delay a change by a time that doesn't follow from the seed.
    if matches!(input, Input::Incoming(Incoming::Changed(_))) {
        program.app_mut().skip_gathering();
    }

    let issued = program.update(input);
    start(program, issued, machine);
}

fn start<P: Simulated>(program: &mut Headless<P>, all: Vec<Issued<P>>, machine: &Machine) {
    for issued in all {
        let Issued { to, request, work: Work::Kit(work) } = issued else {
            program.start(issued);
            continue;
        };
        if let Some(answer) = machine.perform(work) {
            update(program, Input::Incoming(Incoming::Kit { to, request, answer }), machine);
        }
    }
}
