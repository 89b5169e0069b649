//! Tests the `LiveTable` widget inside a screen: its requests, its output, and its handling of keys and clicks.

use std::sync::Arc;

use lectern_client::WatchItem;
use lectern_frontend::session::Session;
use lectern_proto::v1;
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::action::{Action, LIST, OPEN, Scope, TOP};
use lectern_tui_kit::app::{App, Input};
use lectern_tui_kit::chord::Chord;
use lectern_tui_kit::keymap::Keymap;
use lectern_tui_kit::operation::{LiveData, Query};
use lectern_tui_kit::program::{Program, Reply};
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Cx, Event, Screen, Tone};
use lectern_tui_kit::shared;
use lectern_tui_kit::shared::discussion::Role;
use lectern_tui_kit::shared::{SharedScreens, account};
use lectern_tui_kit::theme::ThemeName;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

const SCOPE: Scope = Scope { name: "people", title: "People", groups: &[&LIST] };

#[derive(Clone, Debug)]
struct People;

#[derive(Clone, Debug)]
struct Names;

impl Query for Names {
    type Output = Vec<Name>;
    const EVENTS: &[v1::EventKind] = &[];

    async fn run(&self, _session: &Session) -> lectern_frontend::session::Result<Vec<Name>> {
        unreachable!("the tests answer it")
    }
}

type Name = &'static str;
type Answer = Result<Vec<Name>, Failure>;

impl Program for People {
    type Model = account::State;
    type Effect = shared::Effect;
    type Message = shared::Message;
    type Env = Arc<Session>;
    const NAME: &'static str = "people";
    const SCOPES: &'static [Scope] = &[SCOPE];

    async fn perform(_env: Arc<Session>, _effect: shared::Effect, _reply: Reply<Self>) {}

    fn is_change(_effect: &shared::Effect) -> bool {
        false
    }

    fn received(_request: RequestId, _message: shared::Message, _cx: &mut Cx<'_, Self>) {}

    fn headline(_model: &account::State) -> String {
        "zoe".into()
    }
}

impl SharedScreens for People {
    const ROLE: Role = Role::Student;

    fn session(env: &Arc<Session>) -> &Session {
        env
    }

    fn course_id<'a>(_model: &'a account::State, _slug: &str) -> Option<&'a str> {
        None
    }

    fn effect(effect: shared::Effect) -> shared::Effect {
        effect
    }

    fn message(message: shared::Message) -> shared::Message {
        message
    }

    fn into_shared(message: shared::Message) -> Option<shared::Message> {
        Some(message)
    }

    fn account(model: &mut account::State) -> &mut account::State {
        model
    }

    fn signed_in(_cx: &mut Cx<'_, Self>, _user: v1::User) {}

    fn signed_in_again(_cx: &mut Cx<'_, Self>) {}

    fn open_assignment(_cx: &mut Cx<'_, Self>, _course: &str, _assignment: &str) {}
}

/// A test screen that lists names. `g` replaces its query. Opening a name shows a toast, but `bob` can't be opened.
struct Roster {
    list: LiveTable<Names, Name>,
}

impl Default for Roster {
    fn default() -> Self {
        let columns = vec![Column::new("name", Width::Fill(1), |name: &Name, _| Line::raw(*name))];
        let table = Table::new(columns, |name: &Name| (*name).to_owned(), "Nobody is here yet.");
        Self { list: LiveTable::new(Names, table, "the people") }
    }
}

impl Roster {
    fn filtered(keep: fn(&Name) -> bool) -> Self {
        let mut roster = Self::default();
        roster.list.keep_only(keep, "Nobody is here yet.");
        roster
    }
}

impl Screen<People> for Roster {
    fn about(&self, _model: &account::State) -> About {
        About::new(&SCOPE, "people")
    }

    fn disabled(&self, action: &Action, _model: &account::State) -> Option<String> {
        (*action == OPEN && self.list.selected() == Some(&"bob")).then(|| "Bob is asleep.".into())
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<People>> {
        vec![&mut self.list]
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, People>) -> bool {
        match *action {
            OPEN => {
                if let Some(name) = self.list.selected() {
                    cx.toast(Tone::Good, format!("This is {name}."));
                }
            }
            TOP => self.list.live().set(Names),
            _ => return self.list.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.list)
    }

    fn on(&mut self, event: Event<'_, People>, cx: &mut Cx<'_, People>) {
        if let Event::Answered = event
            && let Some(names) = self.list.live().arrived()
        {
            cx.toast(Tone::Plain, format!("{} came.", names.len()));
        }
    }

    fn view(&self, _model: &account::State, area: Rect, canvas: &mut Canvas<'_>) {
        self.list.view(area, canvas);
    }
}

fn harness(roster: Roster) -> Harness<People> {
    Harness::new(account::State::signed_in("zoe"), roster, 1_000_000)
}

/// Returns a harness whose list has already loaded `names`.
fn loaded_harness(roster: Roster, names: &[Name]) -> Harness<People> {
    let mut people = harness(roster);
    answer(&mut people, Ok(names.to_vec()));
    people
}

/// Responds to the oldest pending request.
fn answer(people: &mut Harness<People>, answer: Answer) {
    people.answer_query::<Names>(answer);
}

/// Returns the index of the first screen row that contains `text`.
fn row_of(people: &Harness<People>, text: &str) -> u16 {
    let screen = people.screen();
    let row = screen.lines().position(|line| line.contains(text)).expect("the text is on screen");
    u16::try_from(row).expect("the row fits in u16")
}

#[test]
fn reloads_once_if_data_changes_while_loading() {
    let mut people = harness(Roster::default());
    people.assert_shows("Loading the people");
    for index in 1..=50 {
        people.change(WatchItem::Resync { index });
    }
    assert_eq!(people.pending().count(), 1);
    answer(&mut people, Ok(vec!["ada"]));
    people.assert_shows("ada");
    assert_eq!(people.pending().count(), 1, "a possibly stale response triggers a reload");
    answer(&mut people, Ok(vec!["ada", "cleo"]));
    people.assert_shows("cleo");
    assert_eq!(people.pending().count(), 0, "nothing changed since");
}

#[test]
fn ignores_answer_to_replaced_query() {
    let mut people = harness(Roster::default());
    people.keys("g");
    answer(&mut people, Ok(vec!["ada", "bob", "cleo"]));
    people.assert_hides("cleo");
    answer(&mut people, Ok(vec!["ada"]));
    people.assert_shows("1 came.");
}

#[test]
fn old_rows_are_kept_when_reload_fails() {
    let mut people = loaded_harness(Roster::default(), &["ada"]);
    people.advance_time(10_000);
    people.keys("ctrl-r");
    answer(&mut people, Err(Failure::local("no leader")));
    people.assert_shows("ada");
    people.assert_shows("This may be out of date: no leader");
    people.assert_hides("came.");
}

#[test]
fn row_filter_is_applied_after_reload() {
    let mut people = loaded_harness(Roster::filtered(|name| name.len() == 3), &["ada", "cleo"]);
    people.assert_hides("cleo");
    people.keys("ctrl-r");
    answer(&mut people, Ok(vec!["bob", "dora"]));
    people.assert_shows("bob");
    people.assert_hides("dora");
    people.assert_shows("2 came.");
}

#[test]
fn shows_cached_rows_and_still_reloads() {
    let mut roster = Roster::default();
    roster.list.set_cached(None);
    assert_eq!(roster.list.value(), None);
    roster.list.set_cached(Some(vec!["ada"]));
    let people = harness(roster);
    people.assert_shows("ada");
    assert_eq!(people.pending().count(), 1);
}

#[test]
fn active_filter_receives_keys_and_pastes() {
    let mut people = loaded_harness(Roster::default(), &["ada", "cleo"]);
    people.keys("/ q");
    people.assert_shows("No matches.");
    people.keys("backspace");
    people.input(lectern_tui_kit::app::Input::Paste("cle".into()));
    people.assert_shows("1 of 2");
    people.keys("enter enter");
    people.assert_shows("This is cleo.");
}

#[test]
fn first_click_selects_row_and_second_opens_it() {
    let mut people = loaded_harness(Roster::default(), &["ada", "cleo"]);
    people.advance_time(10_000);
    let row = row_of(&people, "cleo");
    people.click(3, row);
    people.assert_hides("This is");
    people.click(3, row);
    people.assert_shows("This is cleo.");
}

#[test]
fn clicking_disabled_row_shows_reason() {
    let mut people = loaded_harness(Roster::default(), &["bob"]);
    people.click(3, row_of(&people, "bob"));
    people.assert_hides("This is bob.");
    people.assert_shows("Bob is asleep.");
}

#[test]
fn sentence_names_the_key_from_the_users_file() {
    let keymap = Keymap::new(People::SCOPES, "[global]\nquit = ['Z']").unwrap();
    let ctx = RenderContext::new(ThemeName::Mono, false);
    let (mut app, _) = App::<People>::new(account::State::default(), Roster::default(), keymap, ctx, 0);

    app.update(Input::Key("esc".parse::<Chord>().unwrap().event()), 0);
    assert_eq!(app.toast(), Some((Tone::Plain, "Press Z to quit.")));
}
