//! A test harness that sends input to a program and exposes the program's effects and screen.

use std::collections::{BTreeMap, VecDeque};
use std::fmt::Write as _;

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use lectern_client::{Link, StatusSample, WatchItem};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::app::{App, Input};
use lectern_tui_kit::chord::Chord;
use lectern_tui_kit::demo::{DemoApp, DemoEvent};
use lectern_tui_kit::host::Host;
use lectern_tui_kit::keymap::Keymap;
use lectern_tui_kit::operation::{Answer, Change, Operation, Query};
use lectern_tui_kit::program::{Incoming, KitAnswer, Program};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::{Issued, KitWork, Screen, Work};
use lectern_tui_kit::theme::ThemeName;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};

use super::{FakeCall, FakeServer, Scheme, buffer_text, key_rules, picture, svg};

/// The maximum number of steps in `settle`. If a program needs more, it is assumed to loop forever and the test fails.
const MAX_SETTLE_STEPS: usize = 10_000;

/// Runs a program in a test. The test itself must complete the program's pending work and advance the clock.
pub struct Harness<P: Program> {
    app: App<P>,
    issued: VecDeque<Issued<P>>,
    /// Every operation that the program has started, oldest first.
    started: Vec<Operation<P>>,
    /// The local time in Unix milliseconds. It also serves as the cluster time, unless the program has received a
    /// different cluster time.
    pub now_ms: i64,
    /// The screen size as (columns, rows).
    pub size: (u16, u16),
}

impl<P: Program> Harness<P> {
    /// Starts a program at time `now_ms`, with an 80×24 screen, the dark theme and the UTC time zone.
    pub fn new(model: P::Model, first: impl Screen<P> + 'static, now_ms: i64) -> Self {
        Self::with_render_context(model, first, now_ms, RenderContext::new(ThemeName::Dark, false))
    }

    /// Like `new`, but with the given render context.
    pub fn with_render_context(
        model: P::Model,
        first: impl Screen<P> + 'static,
        now_ms: i64,
        ctx: RenderContext,
    ) -> Self {
        let keymap = Keymap::new(P::SCOPES, "").expect("the declared keys do not clash");
        let (app, issued) = App::new(model, first, keymap, ctx, now_ms);
        let mut harness = Self { app, issued: VecDeque::new(), started: Vec::new(), now_ms, size: (80, 24) };
        harness.queue(issued);
        harness
    }

    fn queue(&mut self, issued: Vec<Issued<P>>) {
        self.started.extend(issued.iter().filter_map(operation).cloned());
        self.issued.extend(issued);
    }

    /// Sends one input to the program, and queues the work that it issues.
    pub fn input(&mut self, input: Input<P>) {
        let issued = self.app.update(input, self.now_ms);
        let closed = self.app.take_closed();
        // Cancel the reads of closed screens, as the real runtime does.
        self.issued.retain(|work| {
            let is_read = !matches!(work.work, Work::Kit(_)) && !work.work.is_change();
            !(is_read && work.to.is_some_and(|screen| closed.contains(&screen)))
        });
        self.queue(issued);
    }

    /// Presses a space-separated sequence of keys, such as `j j enter ctrl-s`.
    pub fn keys(&mut self, keys: &str) {
        for key in keys.split_whitespace() {
            let chord: Chord = key.parse().unwrap_or_else(|why| panic!("{why}"));
            self.input(Input::Key(chord.event()));
        }
    }

    /// Types `text` one character at a time.
    pub fn type_text(&mut self, text: &str) {
        for letter in text.chars() {
            let code = if letter == '\n' { KeyCode::Enter } else { KeyCode::Char(letter) };
            self.input(Input::Key(KeyEvent::new(code, KeyModifiers::NONE)));
        }
    }

    /// Clicks the left mouse button on the given cell.
    pub fn click(&mut self, column: u16, row: u16) {
        self.press_button(MouseButton::Left, column, row);
    }

    /// Clicks the right mouse button on the given cell.
    pub fn right_click(&mut self, column: u16, row: u16) {
        self.press_button(MouseButton::Right, column, row);
    }

    fn press_button(&mut self, button: MouseButton, column: u16, row: u16) {
        let kind = MouseEventKind::Down(button);
        self.input(Input::Mouse(MouseEvent { kind, column, row, modifiers: KeyModifiers::NONE }));
    }

    /// Makes the program behave as `app` does in the demo.
    pub fn start_demo(&mut self, app: DemoApp) {
        self.app.start_demo(app);
    }

    /// Delivers a report from the demo's launcher.
    pub fn demo_event(&mut self, event: DemoEvent) {
        self.input(Input::Incoming(Incoming::Demo(event)));
    }

    /// Returns true if the program has asked the demo's launcher for a failover since the last call.
    pub fn take_failover_request(&mut self) -> bool {
        self.app.take_failover_request()
    }

    /// Notifies the program that the connection state has changed.
    pub fn link(&mut self, link: Link) {
        self.input(Input::Incoming(Incoming::Link(link)));
    }

    /// Delivers the result of polling the cluster's status. `None` means that no node answered.
    pub fn cluster(&mut self, sample: Option<StatusSample>) {
        self.input(Input::Incoming(Incoming::Cluster(sample.map(Box::new))));
    }

    /// Notifies the program of a change on the server. If the program gathers changes, the screens get it without
    /// that delay.
    pub fn change(&mut self, change: WatchItem) {
        self.app.skip_gathering();
        self.input(Input::Incoming(Incoming::Changed(change)));
    }

    /// Like [`Harness::change`], for an event that has only a kind.
    pub fn event(&mut self, kind: v1::EventKind) {
        self.change(WatchItem::Event(v1::WatchEvent { kind: kind.into(), ..Default::default() }));
    }

    /// Advances the clock by `ms` milliseconds and wakes the program.
    pub fn advance_time(&mut self, ms: i64) {
        self.now_ms += ms;
        self.input(Input::Wake);
    }

    /// Returns the pending effects, oldest first.
    pub fn effects(&self) -> impl Iterator<Item = &P::Effect> {
        self.issued.iter().filter_map(|work| match &work.work {
            Work::Program(effect) => Some(effect),
            _ => None,
        })
    }

    /// Returns the pending `KitWork` (such as opening an editor), oldest first.
    pub fn kit_work(&self) -> impl Iterator<Item = &KitWork> {
        self.issued.iter().filter_map(|work| match &work.work {
            Work::Kit(work) => Some(work),
            _ => None,
        })
    }

    /// Lets `server` answer the pending operations and effects, and any that the answers start, until the program is
    /// idle.
    pub fn serve(&mut self, server: &mut impl FakeServer<P>) {
        self.serve_with(server, |_| {});
    }

    /// Like [`Harness::serve`], but `special` may answer an operation first.
    pub fn serve_with(&mut self, server: &mut impl FakeServer<P>, mut special: impl FnMut(&mut FakeCall<'_, P>)) {
        self.answer_all(|harness, issued| match &issued.work {
            Work::Operation(operation) => {
                let mut call = FakeCall { operation, answer: None, messages: Vec::new() };
                special(&mut call);
                server.operation(&mut call);
                call.answer.map(|answer| harness.finish_operation(issued, answer, call.messages))
            }
            Work::Program(effect) => server.effect(effect).map(|messages| harness.finish(issued, messages)),
            Work::Kit(_) => None,
        });
    }

    /// Like [`Harness::serve`], but only for effects. An effect stays pending if `server` returns `None`.
    pub fn settle(&mut self, mut server: impl FnMut(&P::Effect) -> Option<Vec<P::Message>>) {
        self.answer_all(|harness, issued| match &issued.work {
            Work::Program(effect) => server(effect).map(|messages| harness.finish(issued, messages)),
            _ => None,
        });
    }

    fn answer_all(&mut self, mut answer: impl FnMut(&mut Self, &Issued<P>) -> Option<()>) {
        let mut pending = VecDeque::new();
        for _ in 0..MAX_SETTLE_STEPS {
            let Some(issued) = self.issued.pop_front() else {
                self.issued = pending;
                return;
            };
            if answer(self, &issued).is_none() {
                pending.push_back(issued);
            }
        }
        panic!("the program never stops issuing work; pending: {:?}", self.issued);
    }

    /// Returns the operations that wait for an answer, oldest first.
    pub fn pending(&self) -> impl Iterator<Item = &Operation<P>> {
        self.issued.iter().filter_map(operation)
    }

    /// Returns every operation that the program has started, oldest first.
    pub fn operations(&self) -> &[Operation<P>] {
        &self.started
    }

    /// Returns every query or change of type `T` that the program has started, oldest first.
    pub fn sent<T: Clone + 'static>(&self) -> Vec<T> {
        self.started.iter().filter_map(Operation::get).cloned().collect()
    }

    /// Returns the last query or change of type `T` that the program has started.
    #[track_caller]
    pub fn last<T: Clone + 'static>(&self) -> T {
        self.sent().pop().unwrap_or_else(|| panic!("no {} among {:?}", std::any::type_name::<T>(), self.started))
    }

    /// Answers the oldest pending query of type `Q`.
    #[track_caller]
    pub fn answer_query<Q: Query>(&mut self, result: Result<Q::Output, Failure>) {
        self.answer::<Q>(result.map(|output| Box::new(output) as _));
    }

    /// Answers the oldest pending change of type `C`.
    #[track_caller]
    pub fn answer_change<C: Change>(&mut self, result: Result<C::Output, Failure>) {
        self.answer::<C>(result.map(|output| Box::new(output) as _));
    }

    #[track_caller]
    fn answer<T: 'static>(&mut self, answer: Answer) {
        let at = self.issued.iter().position(|issued| operation(issued).and_then(Operation::get::<T>).is_some());
        let issued = at.and_then(|at| self.issued.remove(at));
        let issued = issued.unwrap_or_else(|| panic!("no {} among {:?}", std::any::type_name::<T>(), self.issued));
        self.finish_operation(&issued, answer, Vec::new());
    }

    fn finish_operation(&mut self, issued: &Issued<P>, answer: Answer, messages: Vec<P::Message>) {
        self.input(Input::Incoming(Incoming::Answer(issued.request, answer)));
        self.finish(issued, messages);
    }

    /// Removes and returns the oldest effect that matches `wanted`. Answer it later with [`Harness::finish`].
    pub fn take(&mut self, wanted: impl Fn(&P::Effect) -> bool) -> Option<Issued<P>> {
        let at = self.issued.iter().position(|work| matches!(&work.work, Work::Program(effect) if wanted(effect)))?;
        self.issued.remove(at)
    }

    /// Like [`Harness::take`], but the effect must be pending.
    #[track_caller]
    pub fn expect(&mut self, wanted: impl Fn(&P::Effect) -> bool) -> Issued<P> {
        let Some(issued) = self.take(wanted) else { panic!("no such effect among {:?}", self.issued) };
        issued
    }

    /// Answers the oldest effect that matches `wanted`, which must be pending.
    #[track_caller]
    pub fn reply(&mut self, wanted: impl Fn(&P::Effect) -> bool, message: P::Message) {
        let issued = self.expect(wanted);
        self.finish(&issued, vec![message]);
    }

    /// Removes and returns the oldest pending `KitWork`.
    pub fn take_kit(&mut self) -> Option<Issued<P>> {
        let at = self.issued.iter().position(|work| matches!(work.work, Work::Kit(_)))?;
        self.issued.remove(at)
    }

    /// Delivers an effect's messages to the program, then marks the effect as done.
    pub fn finish(&mut self, issued: &Issued<P>, messages: Vec<P::Message>) {
        for message in messages {
            self.input(Input::Incoming(Incoming::Message { to: issued.to, request: issued.request, message }));
        }
        self.input(Input::Done(issued.request));
    }

    /// Delivers the result of a `KitWork` to the program, then marks the work as done.
    pub fn finish_kit(&mut self, issued: &Issued<P>, answer: KitAnswer) {
        self.input(Input::Incoming(Incoming::Kit { to: issued.to, request: issued.request, answer }));
        self.input(Input::Done(issued.request));
    }

    /// Returns the form of the top screen, if it has one.
    pub fn form(&mut self) -> Option<&mut lectern_tui_kit::widgets::form::Form> {
        self.app.top_part()?.as_form()
    }

    /// Returns the app under test.
    pub fn app(&self) -> &App<P> {
        &self.app
    }

    /// Returns the titles of all items that the open menu lists, from the top.
    pub fn menu_titles(&self) -> Vec<String> {
        self.app.menu_titles()
    }

    fn draw(&self) -> (Buffer, Option<Position>) {
        let mut buf = Buffer::empty(Rect::new(0, 0, self.size.0, self.size.1));
        let cursor = self.app.view(&mut buf);

        let has_placeholder = buf.content.iter().any(|cell| lectern_tui_kit::hint::has_placeholder(cell.symbol()));
        assert!(!has_placeholder, "a view didn't call `key_hint`:\n{}", buffer_text(&buf));
        (buf, cursor)
    }

    /// Returns the text on the screen, without styles.
    pub fn screen(&self) -> String {
        buffer_text(&self.draw().0)
    }

    /// Returns a snapshot of the screen: its text, its styles and the cursor position.
    pub fn picture(&self) -> String {
        let (buf, cursor) = self.draw();
        let mut text = picture::picture(&buf);
        if let Some(at) = cursor {
            let _ = writeln!(text, "cursor {},{}", at.x, at.y);
        }
        text
    }

    /// Draws the screen in three sizes, and returns each size as `80x24` with its picture. The largest is left out if it
    /// only has more room around the same words, apart from the key bar.
    pub fn pictures(&mut self) -> Vec<(String, String)> {
        let mut pictures = Vec::new();
        let mut previous_words = Vec::new();
        for size in [(80, 24), (120, 40), (40, 12)] {
            self.size = size;
            let screen = self.screen();
            let above_keys = screen.trim_end().rsplit_once('\n').map_or("", |(above, _)| above);
            let words = above_keys.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
            let words: Vec<String> = words.map(str::to_owned).collect();

            if size != (120, 40) || words != previous_words {
                pictures.push((format!("{}x{}", size.0, size.1), self.picture()));
            }
            previous_words = words;
        }
        pictures
    }

    /// Returns an SVG screenshot for the guides.
    pub fn svg(&self, scheme: &Scheme) -> String {
        let (buf, cursor) = self.draw();
        svg(&buf, cursor, scheme)
    }

    /// Asserts that the screen contains `text`. Prints the screen on failure.
    #[track_caller]
    pub fn assert_shows(&self, text: &str) {
        let screen = self.screen();
        assert!(screen.contains(text), "`{text}` is not on the screen:\n{screen}");
    }

    /// Asserts that the screen doesn't contain `text`. Prints the screen on failure.
    #[track_caller]
    pub fn assert_hides(&self, text: &str) {
        let screen = self.screen();
        assert!(!screen.contains(text), "`{text}` is on the screen:\n{screen}");
    }
}

fn operation<P: Program>(issued: &Issued<P>) -> Option<&Operation<P>> {
    if let Work::Operation(operation) = &issued.work { Some(operation) } else { None }
}

/// Asserts that no two actions of a screen share a name or a key, that each action's help ends with a full stop, and
/// that add, edit, delete, search and back have their usual keys.
#[track_caller]
pub fn check_scopes(scopes: &'static [Scope]) {
    for host in Host::ALL {
        check_keys_arrive(scopes, host);
    }
    let violations: Vec<_> = scopes.iter().flat_map(key_rules::violations).collect();
    assert!(violations.is_empty(), "{}", violations.join("\n"));
    for scope in scopes {
        let mut names = BTreeMap::new();
        for group in scope.all_groups() {
            for action in group.actions {
                let before = names.insert(action.name, group.name);
                assert!(before.is_none(), "{}: `{}` is in {before:?} and {}", scope.name, action.name, group.name);
                assert!(action.help.ends_with('.'), "{}.{}: help must end with a full stop", group.name, action.name);
                assert!(works_without_alt(action), "{}.{}: it needs a key without Alt", group.name, action.name);
            }
        }
    }
}

/// Asserts that the key that each action shows reaches the app, also while the user types.
#[track_caller]
fn check_keys_arrive(scopes: &'static [Scope], host: Host) {
    let mut keymap = Keymap::new(scopes, "").unwrap_or_else(|error| panic!("{error}"));
    keymap.avoid_keys_of(host);

    for scope in scopes {
        for action in scope.all_groups().flat_map(|group| group.actions) {
            for key in [keymap.display_key(scope, action), keymap.display_key_in_text(scope, action)] {
                assert!(!host.takes(&key), "{}: `{}` shows {key}, which {host:?} takes", scope.name, action.name);
            }
        }
    }
}

/// Returns true if the action doesn't depend on the Alt key, which types characters on a Mac. If the action is
/// available in text fields, its alternative key must not be one that edits text.
fn works_without_alt(action: &Action) -> bool {
    let has_alt = |key: &str| key.contains("alt-");
    let is_typed = |key: &str| action.in_text && key.parse::<Chord>().is_ok_and(Chord::edits_text);
    !action.keys.iter().any(|key| has_alt(key)) || action.keys.iter().any(|key| !has_alt(key) && !is_typed(key))
}
