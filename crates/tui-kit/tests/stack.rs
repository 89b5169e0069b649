//! Tests the screen stack and event handling with a small program that has a note list and a note editor.

use std::sync::Arc;
use std::time::Instant;

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use lectern_client::{Link, WatchItem};
use lectern_frontend::session::Session;
use lectern_test_kit::screens::{Harness, check_scopes, cluster_status};
use lectern_tui_kit::action::{Action, BACK, Group, LIST, OPEN, REFRESH, Scope};
use lectern_tui_kit::app::Input;
use lectern_tui_kit::demo::{DemoApp, DemoEvent};
use lectern_tui_kit::mutation::Mutation;
use lectern_tui_kit::program::{Program, Reply};
use lectern_tui_kit::remote::{Failure, Remote, RemoteState, RequestId};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm, Cx, Event, Screen, Tone, Unsaved, UserInput};
use lectern_tui_kit::widgets::Part as _;
use lectern_tui_kit::widgets::line::LineInput;
use ratatui::layout::Rect;

const DELETE: Action = Action::new("delete", &["x"], "delete", "Delete all notes.").in_bar();
const LOCKED: Action = Action::new("lock", &["L"], "lock", "Lock the notes.").in_bar();
const SAVE: Action = Action::new("save", &["ctrl-s"], "save", "Save the note.").in_bar().in_text();
const WRITE: Action = Action::new("write", &["w"], "write", "Write a letter.");
const NOTES: Group = Group { name: "notes", title: "Notes", actions: &[DELETE, LOCKED, WRITE] };
const EDITOR: Group = Group { name: "editor", title: "Editor", actions: &[SAVE] };
const LIST_SCOPE: Scope = Scope { name: "notes", title: "Notes", groups: &[&NOTES, &LIST] };
const EDITOR_SCOPE: Scope = Scope { name: "editor", title: "A note", groups: &[&EDITOR] };

#[derive(Clone, Debug)]
struct Notes;

#[derive(Debug, PartialEq)]
enum Effect {
    Load,
    Save(String),
    Delete,
}

#[derive(Clone, Debug)]
enum Message {
    Loaded(String),
    Saved,
    Sent(Result<(), Failure>),
}

impl Program for Notes {
    type Model = usize;
    type Effect = Effect;
    type Message = Message;
    type Env = Arc<Session>;
    const NAME: &'static str = "notes";
    const SCOPES: &'static [Scope] = &[LIST_SCOPE, EDITOR_SCOPE];

    async fn perform(_env: Arc<Session>, _effect: Effect, _reply: Reply<Self>) {}

    fn is_change(effect: &Effect) -> bool {
        *effect != Effect::Load
    }

    fn received(_request: RequestId, message: Message, cx: &mut Cx<'_, Self>) {
        match message {
            Message::Saved => {
                *cx.model += 1;
                cx.toast(Tone::Good, "The note is saved.");
            }
            Message::Sent(Err(failure)) => cx.toast(Tone::Bad, failure.message),
            Message::Sent(Ok(())) | Message::Loaded(_) => {}
        }
    }

    fn headline(saved: &usize) -> String {
        format!("{saved} saved")
    }
}

#[derive(Default)]
struct NoteList {
    notes: Remote<String>,
    deletion: Option<RequestId>,
}

impl Screen<Notes> for NoteList {
    fn about(&self, _saved: &usize) -> About {
        About::new(&LIST_SCOPE, "notes")
    }

    fn disabled(&self, action: &Action, _saved: &usize) -> Option<String> {
        (*action == LOCKED).then(|| "notes cannot be locked yet".into())
    }

    fn on(&mut self, event: Event<'_, Notes>, cx: &mut Cx<'_, Notes>) {
        match event {
            Event::Opened | Event::Changed(_) => {
                self.notes.start(cx.request(Effect::Load));
            }
            Event::Received(request, message) => {
                if let Message::Loaded(notes) = message {
                    self.notes.finish(request, Ok(notes));
                }
            }
            Event::Confirmed(request) => {
                assert_eq!(self.deletion, Some(request));
                cx.run(Effect::Delete);
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Notes>) -> bool {
        match *action {
            OPEN => cx.push(NoteEditor::default()),
            WRITE => cx.push(LetterScreen::default()),
            DELETE => {
                let question =
                    Confirm { question: "Delete all notes?".into(), consequence: String::new(), yes: "delete".into() };
                self.deletion = Some(cx.confirm(question));
            }
            _ => return false,
        }
        true
    }

    fn view(&self, _saved: &usize, area: Rect, canvas: &mut Canvas<'_>) {
        match self.notes.state() {
            RemoteState::Ready { value, .. } => canvas.line(area, value.clone()),
            _ => canvas.line(area, "loading"),
        }
    }
}

#[derive(Default)]
struct NoteEditor {
    text: LineInput,
    unfocused: bool,
}

impl Screen<Notes> for NoteEditor {
    fn about(&self, _saved: &usize) -> About {
        About::new(&EDITOR_SCOPE, "note")
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Notes>) -> bool {
        match *action {
            SAVE => drop(cx.run(Effect::Save(self.text.text().to_owned()))),
            BACK if !self.unfocused => self.unfocused = true,
            _ => return false,
        }
        true
    }

    fn text_focus(&mut self) -> bool {
        !self.unfocused
    }

    fn input(&mut self, input: UserInput<'_>, _cx: &mut Cx<'_, Notes>) {
        match input {
            UserInput::Key(key) => {
                self.text.key(key);
            }
            UserInput::Paste(text) => {
                self.text.paste(text);
            }
            UserInput::Mouse(_) => {}
        }
    }

    fn unsaved(&self, _saved: &usize) -> Option<Unsaved> {
        (!self.text.text().is_empty()).then(|| Unsaved::Typed("this note".into()))
    }

    fn view(&self, _saved: &usize, area: Rect, canvas: &mut Canvas<'_>) {
        self.text.view("> ", area, canvas, !self.unfocused);
    }
}

/// A test screen that sends a text and closes once sending succeeds.
#[derive(Default)]
struct LetterScreen {
    sending: Mutation<()>,
    confirmation: Option<RequestId>,
}

impl LetterScreen {
    fn on_message(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Notes>) {
        match message {
            Message::Sent(result) => {
                if self.sending.finish(request, result).is_some() {
                    cx.pop();
                }
            }
            Message::Loaded(question) => {
                let question = Confirm { question, consequence: String::new(), yes: "yes".into() };
                self.confirmation = Some(cx.confirm(question));
            }
            Message::Saved => {}
        }
    }
}

impl Screen<Notes> for LetterScreen {
    fn about(&self, _saved: &usize) -> About {
        About::new(&EDITOR_SCOPE, "letter")
    }

    fn on(&mut self, event: Event<'_, Notes>, cx: &mut Cx<'_, Notes>) {
        match event {
            Event::Received(request, message) => self.on_message(request, message, cx),
            Event::Confirmed(request) => {
                assert_eq!(self.confirmation, Some(request));
                cx.run(Effect::Delete);
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Notes>) -> bool {
        if *action == SAVE {
            let request = cx.request(Effect::Save("Dear Ada".into()));
            self.sending.start(request);
        } else if *action == REFRESH {
            cx.push(NoteEditor::default());
        }
        *action == SAVE
    }

    fn unsaved(&self, _saved: &usize) -> Option<Unsaved> {
        Some(self.sending.unsaved("this letter"))
    }

    fn view(&self, _saved: &usize, area: Rect, canvas: &mut Canvas<'_>) {
        canvas.line(area, "Dear Ada");
    }
}

fn harness() -> Harness<Notes> {
    Harness::new(0, NoteList::default(), 1_000_000)
}

#[test]
fn action_scopes_are_valid() {
    check_scopes(Notes::SCOPES);
}

#[test]
fn stale_response_is_ignored() {
    let mut app = harness();
    let first = app.expect(|effect| *effect == Effect::Load);
    app.change(WatchItem::Resync { index: 1 });
    app.reply(|effect| *effect == Effect::Load, Message::Loaded("new".into()));
    app.finish(&first, vec![Message::Loaded("old".into())]);
    app.assert_shows("new");
}

#[test]
fn typed_or_pasted_text_does_not_trigger_actions() {
    let mut app = harness();
    app.keys("enter");
    app.type_text("quit?");
    app.input(Input::Paste("x:q\n".into()));
    app.assert_shows("> quit?x:q");
    app.assert_shows("notes / note");
    app.keys("ctrl-s");
    assert!(app.effects().any(|effect| *effect == Effect::Save("quit?x:q".into())));
}

#[test]
fn ctrl_c_quits_while_typing() {
    let mut app = harness();
    app.keys("enter x ctrl-c");
    app.assert_shows("Discard this note?");
    app.keys("y");
    assert!(app.app().has_ended());
}

/// The dialog defaults to the safe answer, so Enter keeps the text.
#[test]
fn discarding_unsaved_text_needs_confirmation() {
    let mut app = harness();
    app.keys("enter x esc esc");
    app.assert_shows("Discard this note?");
    app.keys("enter");
    app.assert_shows("> x");
    app.keys("esc y");
    app.assert_hides("> x");
    assert!(!app.app().has_ended());
}

#[test]
fn unbound_alt_key_is_esc_and_the_key() {
    let mut app = harness();
    app.keys("enter esc alt-w");
    app.assert_shows("notes / letter");
}

#[test]
fn unbound_alt_key_answers_no_dialog() {
    let mut app = harness();
    app.keys("enter x esc alt-y alt-y");
    app.assert_shows("Discard this note?");
}

#[test]
fn quit_waits_for_pending_writes() {
    let mut app = harness();
    app.keys("x y q");
    app.assert_shows("Quitting once 1 change");
    assert!(!app.app().has_ended());
    let deletion = app.expect(|effect| *effect == Effect::Delete);
    app.finish(&deletion, vec![]);
    assert!(app.app().has_ended());
}

fn finish_send(app: &mut Harness<Notes>, result: Result<(), Failure>) {
    app.reply(|effect| matches!(effect, Effect::Save(_)), Message::Sent(result));
}

#[test]
fn asks_before_discarding_text_if_send_fails_while_quitting() {
    let mut app = harness();
    app.keys("w ctrl-s q");
    app.assert_shows("Quitting once 1 change");
    finish_send(&mut app, Err(Failure::local("no")));
    assert!(!app.app().has_ended());
    app.assert_shows("Discard this letter?");
    app.keys("n");
    app.assert_shows("Dear Ada");
    app.keys("q y");
    assert!(app.app().has_ended());
}

#[test]
fn asks_before_leaving_a_screen_that_is_sending() {
    let mut app = harness();
    app.keys("w ctrl-s esc");
    app.assert_shows("Leave this letter while it is being sent?");
    app.keys("y");
    app.assert_hides("Dear Ada");
}

#[test]
fn top_screen_stays_open_when_screen_below_closes() {
    let mut app = harness();
    app.keys("w ctrl-s f5");
    app.assert_shows("letter / note");
    finish_send(&mut app, Ok(()));
    app.assert_shows("notes / note");
    app.keys("esc esc");
    app.assert_hides("Dear Ada");
}

#[test]
fn title_line_shows_cluster_health() {
    let mut app = harness();
    app.cluster(Some(cluster_status(3, 1, &[])));
    app.assert_shows("0 saved  ●●● 3 servers up · C dashboard");
    app.cluster(Some(cluster_status(3, 1, &[2])));
    app.assert_shows("●○● 2 of 3 servers · C");
    app.cluster(None);
    app.assert_shows("○○○ offline · C");
}

#[test]
fn cluster_status_outlasts_the_headline() {
    let mut app = harness();
    app.cluster(Some(cluster_status(5, 1, &[2])));
    app.keys("w");
    app.size = (40, 12);
    app.assert_shows("notes / letter");
    app.assert_shows("●○●●● 4 of 5 servers");
    app.assert_hides("0 saved");
}

#[test]
fn cluster_panel_stays_docked_across_screens() {
    let mut app = harness();
    app.cluster(Some(cluster_status(3, 1, &[])));
    app.keys("C w");
    app.assert_shows("Dear Ada");
    app.assert_shows("All 3 servers are up.");
    app.keys("C");
    app.assert_hides("All 3 servers are up.");
}

#[test]
fn typing_does_not_trigger_cluster_shortcut() {
    let mut app = harness();
    app.cluster(Some(cluster_status(3, 1, &[])));
    app.keys("enter C");
    app.assert_shows("> C");
    assert!(!app.app().is_panel_open());
    app.click(79, 0);
    app.keys("C");
    app.assert_shows("> CC");
    assert!(app.app().is_panel_open());
}

#[test]
fn demo_keys_need_the_demo() {
    let mut app = harness();
    app.keys("K > < ?");

    app.assert_hides("the leader");
    assert!(!app.take_failover_request() && !app.app().has_ended());
}

#[test]
fn demo_runs_one_failover_at_a_time() {
    let mut app = harness();
    app.start_demo(DemoApp::Student);
    app.keys("K");
    assert!(app.take_failover_request() && app.app().is_panel_open());

    app.demo_event(DemoEvent::FailoverProgress("Killed server 1.".into()));
    app.keys("K");
    app.assert_shows("Killed server 1.");
    assert!(!app.take_failover_request());

    app.demo_event(DemoEvent::FailoverEnded(Ok("0 lost".into())));
    app.advance_time(60_000);
    app.assert_shows("0 lost");
    app.keys("down");
    app.assert_shows("K kill the leader");
}

#[test]
fn demo_switches_apps_only_after_the_failover() {
    for (changes_mind, next_app) in [(false, Some(DemoApp::Instructor)), (true, None)] {
        let mut app = harness();
        app.start_demo(DemoApp::Student);
        app.keys("K");
        assert!(app.take_failover_request());

        app.keys(">");
        app.assert_shows("Switching when the failover has finished.");
        assert_eq!(app.app().next_app(), None);

        if changes_mind {
            app.keys("C");
        }
        app.demo_event(DemoEvent::FailoverEnded(Ok("0 lost".into())));
        assert_eq!(app.app().next_app(), next_app);
    }
}

#[test]
fn demo_keys_are_text_while_typing() {
    let mut app = harness();
    app.start_demo(DemoApp::Student);
    app.keys("enter K > <");

    app.assert_shows("> K><");
    assert!(!app.take_failover_request());
}

#[test]
fn demo_switches_to_the_monitor_once_it_is_built() {
    let mut app = harness();
    app.start_demo(DemoApp::Instructor);
    app.keys(">");
    app.assert_shows("still being built");

    app.demo_event(DemoEvent::MonitorBuilt);
    app.keys(">");
    assert!(app.app().has_ended());
    assert_eq!(app.app().next_app(), Some(DemoApp::Monitor));
}

#[test]
fn dialog_is_hidden_until_its_screen_is_on_top() {
    let mut app = harness();
    app.keys("w ctrl-s f5");
    app.reply(|effect| matches!(effect, Effect::Save(_)), Message::Loaded("Overwrite it?".into()));
    app.assert_hides("Overwrite it?");
    app.keys("y backspace esc esc");
    app.assert_shows("Overwrite it?");
    app.keys("y");
    assert!(app.effects().any(|effect| *effect == Effect::Delete));
}

#[test]
fn mouse_movement_is_ignored() {
    use crossterm::event::{MouseButton, MouseEvent, MouseEventKind};
    let mut app = harness();
    let before = app.picture();
    for kind in [MouseEventKind::Moved, MouseEventKind::Up(MouseButton::Left), MouseEventKind::Drag(MouseButton::Left)]
    {
        let bar = app.size.1 - 1;
        app.input(Input::Mouse(MouseEvent { kind, column: 1, row: bar, modifiers: KeyModifiers::NONE }));
    }
    assert_eq!(app.picture(), before);
}

#[test]
fn response_to_write_is_handled_after_screen_closes() {
    let mut app = harness();
    app.keys("enter x ctrl-s esc esc y");
    app.reply(|effect| matches!(effect, Effect::Save(_)), Message::Saved);
    app.assert_shows("The note is saved.");
    app.assert_shows("1 saved");
    app.advance_time(5_000);
    app.assert_hides("The note is saved.");
}

#[test]
fn error_toast_stays_while_user_is_idle() {
    let mut app = harness();
    app.keys("w ctrl-s esc y");
    finish_send(&mut app, Err(Failure::local("The letter came back.")));
    app.advance_time(600_000);
    app.assert_shows("The letter came back.");
    app.keys("j");
    app.assert_shows("The letter came back.");
    app.advance_time(10_000);
    app.assert_hides("The letter came back.");
}

#[test]
fn disabled_action_leaves_the_key_bar_and_explains_itself() {
    let mut app = harness();
    app.assert_hides("lock");
    app.keys("L");
    app.assert_shows("notes cannot be locked yet");
    app.advance_time(20_000);
    app.assert_hides("notes cannot be locked yet");
    app.size = (80, 50);
    app.keys("?");
    app.assert_shows("L  Lock the notes");
    app.keys(":");
    app.type_text("lock");
    app.assert_shows("unavailable");
    app.assert_shows("notes cannot be locked yet");
}

#[test]
fn narrow_key_bar_still_shows_back_and_help() {
    let mut app = harness();
    app.size = (58, 12);
    app.assert_shows("x delete  enter open  esc back  ? help  : find");
    app.size = (42, 12);
    app.assert_shows("enter open  esc back  ? help");
}

#[test]
fn palette_finds_action_by_partial_name() {
    let mut app = harness();
    app.keys(":");
    app.type_text("dele");
    app.keys("enter");
    app.assert_shows("Delete all notes?");
}

#[test]
fn bar_actions_are_clickable() {
    let mut app = harness();
    app.assert_shows("x delete");
    app.click(1, 23);
    app.assert_shows("Delete all notes?");
}

#[test]
fn shows_reconnecting_message_until_connected() {
    let mut app = harness();
    app.link(Link::Up { node: "a".into(), leader: None });
    app.link(Link::Retrying { since: Instant::now(), reason: "no leader".into() });
    assert_eq!(app.app().wakes_at(), Some(app.now_ms + 1_000));
    app.advance_time(3_000);
    app.assert_shows("Reconnecting for 3 seconds.");
    app.link(Link::Up { node: "a".into(), leader: None });
    app.assert_shows("Connected again, after 3 seconds.");
    app.assert_hides("Reconnecting");
}

#[test]
fn warns_if_terminal_is_too_small() {
    let mut app = harness();
    app.size = (39, 12);
    app.assert_shows("too small");
    app.size = (40, 10);
    app.assert_hides("too small");
}

/// Also checks that a termination signal doesn't start a save when there is nothing to save.
#[test]
fn esc_does_not_close_root_screen() {
    let mut app = harness();
    app.keys("esc");
    app.assert_shows("Press q to quit");
    app.input(Input::Terminating);
    assert!(!app.app().is_saving());
}

proptest::proptest! {
    #![proptest_config(proptest::prelude::ProptestConfig::with_cases(64))]
    #[test]
    fn random_keys_never_panic(
        steps in proptest::collection::vec((0_usize..20, 0_u16..300, 0_u16..100), 0..60),
    ) {
        let keys = ["enter", "esc", "x", "y", "q", ":", "?", "j", "d", "ctrl-s", "ctrl-c", "tab", "C", "ctrl-r", "up", "L", "ctrl-l", "backspace", "/", "n"];
        let mut app = harness();
        for (key, width, height) in steps {
            app.size = (width, height);
            app.keys(keys[key]);
            app.input(Input::Key(KeyEvent::new(KeyCode::Null, KeyModifiers::NONE)));
            app.settle(|effect| match effect {
                Effect::Load => Some(vec![Message::Loaded("notes".into())]),
                Effect::Save(_) => None,
                Effect::Delete => Some(vec![]),
            });
            app.screen();
        }
    }
}
