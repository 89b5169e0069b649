//! The menu. It lists the actions of the selection and of the screen, and searches every action, place and subcommand.
//! It also asks which place an entry of the catalogue is for.

mod choose;
mod commands;
mod contents;
mod elsewhere;
mod inspect;
mod item;
mod search;
mod sections;
mod view;

use std::cell::Cell;
use std::collections::HashMap;

pub(super) use commands::ShellCommand;
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers, MouseEvent, MouseEventKind};
use item::Item;
use ratatui::layout::{Position, Rect};

use crate::action::{Action, BOTTOM, DOWN, PAGE_DOWN, PAGE_UP, TOP, UP};
use crate::place::Place;
use crate::selection::Selection;
use crate::text;
use crate::widgets::cursor::Cursor;

pub(super) struct Menu {
    mode: Mode,
    query: String,
    /// Whether the query is an untouched suggestion, which typing replaces.
    is_query_selected: bool,
    contents: Contents,
    rows: Vec<Row>,
    found: search::Found,
    cursor: Cursor,
    /// Whether the user has moved the cursor since the query last changed.
    has_moved: bool,
    /// The last argument passed to `Program::place_selected`. Prevents reporting the same selection twice.
    announced: Option<Place>,
    /// Where the menu was last drawn.
    window: Cell<Rect>,
}

/// What the user's keys do in the menu.
pub(super) enum Mode {
    /// A listed key runs its action. After a right click, the menu opens at the pointer.
    Keys(Option<Position>),
    /// Keys type a query.
    Search,
    /// Keys type the name of a place, which an entry needs.
    Ask(Question),
}

/// An entry that waits for a place.
#[derive(Clone)]
pub(super) struct Question {
    pub(super) intent: Intent,
    pub(super) kind: &'static str,
}

/// An entry that the user has chosen, with all that is known so far.
#[derive(Clone)]
pub(super) struct Intent {
    pub(super) entry: usize,
    pub(super) selection: Selection,
    /// The words that the user has typed for each kind of place. They override the selection.
    pub(super) names: Vec<(&'static str, String)>,
    /// What to tell the user once the entry has started.
    pub(super) advice: Option<String>,
}

/// Everything that the menu can list.
#[derive(Default)]
pub(super) struct Contents {
    items: Vec<Item>,
    /// What it lists while the query is empty. If there are none, it lists all items.
    sections: Vec<Section>,
    extent: Extent,
}

/// How much the menu has collected. It opens at once because it collects no more than it shows.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Extent {
    /// The screen's keys, and what can be done to the row under the cursor.
    Keys,
    /// Also what can be done to the rest of the selection.
    Selection,
    /// Also what only a search can find.
    #[default]
    Everything,
}

struct Section {
    heading: String,
    /// Indexes of `Contents::items`.
    items: Vec<usize>,
}

#[derive(Clone, Copy)]
enum Row {
    /// The heading of the section with this index.
    Heading(usize),
    /// The heading of the partial matches.
    Guesses,
    Item(usize),
}

/// The result of an input to the menu.
pub(super) enum Outcome {
    Stay,
    Close,
    /// The user chose the selected item.
    Choose,
}

impl Menu {
    pub(super) fn new(mode: Mode, contents: Contents) -> Self {
        let mut menu = Self {
            mode,
            query: String::new(),
            is_query_selected: false,
            contents,
            rows: Vec::new(),
            found: search::Found::default(),
            cursor: Cursor::default(),
            has_moved: false,
            announced: None,
            window: Cell::default(),
        };
        menu.list_rows();
        menu
    }

    pub(super) fn takes_keys(&self) -> bool {
        matches!(self.mode, Mode::Keys(_))
    }

    fn needed_extent(&self) -> Extent {
        match self.mode {
            Mode::Keys(_) => Extent::Keys,
            Mode::Search if self.query.is_empty() => Extent::Selection,
            _ => Extent::Everything,
        }
    }

    /// Returns the places that the query names for the item in this row, by kind.
    fn names_in(&self, row: usize) -> &[(&'static str, String)] {
        let Some(Row::Item(at)) = self.rows.get(row) else { return &[] };
        self.found.names.get(at).map_or(&[], Vec::as_slice)
    }

    /// Returns true if the menu lists sections rather than search results.
    fn shows_sections(&self) -> bool {
        self.query.trim().is_empty() && !self.contents.sections.is_empty()
    }

    /// Returns the listed items, from the top.
    fn listed(&self) -> impl Iterator<Item = &Item> {
        self.rows.iter().filter_map(|row| self.item_in(*row))
    }

    fn item_in(&self, row: Row) -> Option<&Item> {
        if let Row::Item(at) = row { self.contents.items.get(at) } else { None }
    }

    fn selected(&self) -> Option<&Item> {
        self.item_in(*self.rows.get(self.cursor.selected())?)
    }

    fn list_rows(&mut self) {
        self.rows.clear();
        self.found = search::Found::default();
        if self.shows_sections() {
            for (at, section) in self.contents.sections.iter().enumerate() {
                self.rows.push(Row::Heading(at));
                self.rows.extend(section.items.iter().copied().map(Row::Item));
            }
        } else if self.contents.extent == Extent::Everything {
            self.found = search::search(&self.query, &self.contents.items);
            self.rows.extend(self.found.matches.iter().copied().map(Row::Item));
            self.rows.extend(self.found.guesses.first().map(|_| Row::Guesses));
            self.rows.extend(self.found.guesses.iter().copied().map(Row::Item));
        }

        self.cursor.select(0, self.rows.len());
        self.leave_heading(1);
    }

    /// Moves the cursor off a heading, in the direction of `step` if it can.
    fn leave_heading(&mut self, step: isize) {
        if self.selected().is_none() {
            let step = if self.cursor.selected() == 0 { 1 } else { step };
            self.cursor.move_by(step, self.rows.len());
        }
    }

    /// Moves the cursor. Returns false if `action` is no movement.
    fn move_cursor(&mut self, action: &Action) -> bool {
        let before = self.cursor.selected();
        if !self.cursor.act(action, self.rows.len()) {
            return false;
        }

        self.has_moved = true;
        self.leave_heading(if self.cursor.selected() < before { -1 } else { 1 });
        true
    }

    fn edit_query(&mut self, edit: impl FnOnce(&mut String)) {
        if self.takes_keys() {
            self.mode = Mode::Search;
        }
        edit(&mut self.query);
        self.is_query_selected = false;
        self.has_moved = false;
        self.list_rows();
    }

    /// Fills in a query, as a form does its default: Enter accepts it, and typing replaces it.
    fn suggest(&mut self, query: &str) {
        self.paste(query);
        self.is_query_selected = true;
    }

    fn type_text(&mut self, typed: &str) {
        if self.is_query_selected {
            self.query.clear();
        }
        self.edit_query(|query| query.push_str(typed));
    }

    /// Replaces the contents. If the user has moved the cursor, it stays on its item.
    fn set_contents(&mut self, mut contents: Contents) {
        let identity = |item: &Item| (item.title.clone(), item.detail.clone(), item.kind.clone());
        let selected = self.selected().filter(|_| self.has_moved).map(identity);

        // New data changes the places, so the jobs' words needn't be analysed again.
        let mut known: HashMap<_, _> = self.contents.items.drain(..).map(|item| (item.folded, item.wording)).collect();
        for item in &mut contents.items {
            item.wording = known.remove(&item.folded).unwrap_or_default();
        }
        self.contents = contents;
        self.list_rows();

        let is_selected = |row: &Row| selected.is_some() && self.item_in(*row).map(identity) == selected;
        if let Some(row) = self.rows.iter().position(is_selected) {
            self.cursor.select(row, self.rows.len());
        }
    }

    /// Handles a key that runs no action.
    fn key(&mut self, key: KeyEvent, chord: &str) -> Outcome {
        let takes_keys = self.takes_keys();
        match (key.code, chord) {
            (_, "esc" | "ctrl-c") => return Outcome::Close,
            (_, "enter") if self.selected().is_some() => return Outcome::Choose,
            (_, "down" | "ctrl-n" | "tab") => _ = self.move_cursor(&DOWN),
            (_, "up" | "ctrl-p" | "shift-tab") => _ = self.move_cursor(&UP),
            (_, "pagedown") => _ = self.move_cursor(&PAGE_DOWN),
            (_, "pageup") => _ = self.move_cursor(&PAGE_UP),
            (_, "home") => _ = self.move_cursor(&TOP),
            (_, "end") => _ = self.move_cursor(&BOTTOM),
            (_, "right") => self.is_query_selected = false,
            (_, "j") if takes_keys => _ = self.move_cursor(&DOWN),
            (_, "k") if takes_keys => _ = self.move_cursor(&UP),
            (_, ":" | "/") if takes_keys => self.edit_query(String::clear),
            (_, "ctrl-u") => self.edit_query(String::clear),
            (_, "ctrl-w") => {
                self.edit_query(|query| query.truncate(query.trim_end().rfind(' ').map_or(0, |at| at + 1)));
            }
            (KeyCode::Backspace, _) | (_, "ctrl-h") => self.edit_query(|query| _ = query.pop()),
            (KeyCode::Char(letter), _) if !key.modifiers.intersects(KeyModifiers::CONTROL | KeyModifiers::ALT) => {
                self.type_text(letter.encode_utf8(&mut [0; 4]));
            }
            _ => {}
        }
        Outcome::Stay
    }

    pub(super) fn paste(&mut self, pasted: &str) {
        self.type_text(&text::clean(pasted));
    }

    /// A click on a row chooses it, and a click beside the menu closes it.
    fn mouse(&mut self, event: MouseEvent) -> Outcome {
        let is_click = matches!(event.kind, MouseEventKind::Down(_));
        if is_click && !self.window.get().contains(Position::new(event.column, event.row)) {
            return Outcome::Close;
        }

        if !self.cursor.mouse(event, self.rows.len()).was_used() {
            return Outcome::Stay;
        }
        let is_chosen = is_click && self.selected().is_some();
        self.has_moved = true;
        self.leave_heading(1);
        if is_chosen { Outcome::Choose } else { Outcome::Stay }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn contents(titles: &[&str]) -> Contents {
        let items = titles.iter().map(|title| Item::place(&Place::new(*title, *title, "page"))).collect();
        Contents { items, ..Contents::default() }
    }

    fn selected(menu: &Menu) -> &str {
        &menu.selected().unwrap().title
    }

    #[test]
    fn selected_item_stays_selected_when_items_are_added() {
        let mut menu = Menu::new(Mode::Search, contents(&["b", "c"]));
        menu.move_cursor(&DOWN);
        menu.set_contents(contents(&["a", "b", "c"]));
        assert_eq!(selected(&menu), "c");
    }

    #[test]
    fn typing_replaces_a_suggested_query() {
        for (keys, expected) in [("h w 2", "hw2"), ("down x", "x"), ("backspace 2", "hw2"), ("right 0", "hw10")] {
            let mut menu = Menu::new(Mode::Search, contents(&["hw1", "hw2", "hw10"]));
            menu.suggest("hw1");
            for key in keys.split(' ') {
                menu.key(key.parse::<crate::chord::Chord>().unwrap().event(), key);
            }
            assert_eq!(menu.query, expected, "{keys}");
        }
    }

    #[test]
    fn cursor_skips_headings() {
        let sections = [0, 1].map(|at| Section { heading: String::new(), items: vec![at] }).into();
        let mut menu = Menu::new(Mode::Keys(None), Contents { sections, ..contents(&["a", "b"]) });
        assert_eq!(selected(&menu), "a");

        for (action, expected) in [(DOWN, "b"), (DOWN, "b"), (UP, "a"), (UP, "a"), (BOTTOM, "b"), (TOP, "a")] {
            menu.move_cursor(&action);
            assert_eq!(selected(&menu), expected);
        }
    }
}
