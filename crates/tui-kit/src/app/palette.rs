//! The command palette: a fuzzy search over the current screen's actions and over places to navigate to.

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use nucleo_matcher::pattern::{CaseMatching, Normalization, Pattern};
use nucleo_matcher::{Config, Matcher};
use ratatui::layout::{Position, Rect};
use ratatui::text::{Line, Span};

use super::App;
use crate::action::{Action, NAVIGATION_ACTIONS, PALETTE};
use crate::place::Place;
use crate::program::Program;
use crate::render_context::Canvas;
use crate::text;

/// The palette's width and height, if the terminal is large enough.
const SIZE: (u16, u16) = (76, 16);
/// The width of the name column.
const NAME_WIDTH: u16 = 17;

/// The palette's state: the search query and the selected item.
#[derive(Default)]
pub(super) struct Palette {
    query: String,
    selected: usize,
}

/// The action or destination behind a palette item.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Choice {
    Action(&'static Action),
    Home,
    Place(Place),
}

/// An item listed in the palette.
#[derive(Debug)]
pub(super) struct PaletteItem {
    choice: Choice,
    /// The text that the fuzzy search matches against. It starts with the item's name.
    search_text: String,
    name: String,
    /// The action's help text, or the place's title.
    description: String,
    /// The text at the right edge: the action's key, or the place's kind.
    hint: String,
    disabled: Option<String>,
}

/// The result of a key press in the palette.
pub(super) enum KeyOutcome {
    Stay,
    Close,
    Choose(Choice),
}

impl AsRef<str> for PaletteItem {
    fn as_ref(&self) -> &str {
        &self.search_text
    }
}

impl PaletteItem {
    fn from_place(place: Place) -> Self {
        let (name, description, hint) = (text::clean(&place.name), text::clean(&place.title), place.kind.to_owned());
        Self {
            search_text: format!("{name} {description}"),
            name,
            description,
            hint,
            disabled: None,
            choice: Choice::Place(place),
        }
    }

    /// Returns whether `query` is the item's full name or its last path segment, such as `hw2` for `cs101/hw2`.
    fn is_exact_match(&self, query: &str) -> bool {
        let name = self.name.to_lowercase();
        name == query || name.strip_suffix(query).is_some_and(|before| before.ends_with('/'))
    }
}

impl Palette {
    pub(super) fn key(&mut self, key: KeyEvent, chord: &str, items: &[PaletteItem]) -> KeyOutcome {
        match (key.code, chord) {
            (_, "esc" | "ctrl-c") => return KeyOutcome::Close,
            (_, "enter") => {
                let chosen = search(&self.query, items).get(self.selected).map(|item| item.choice.clone());
                return chosen.map_or(KeyOutcome::Stay, KeyOutcome::Choose);
            }
            (_, "down" | "ctrl-n" | "tab") => self.move_by(1, items),
            (_, "up" | "ctrl-p" | "shift-tab") => self.move_by(-1, items),
            (_, "ctrl-u") => self.query.clear(),
            (KeyCode::Backspace, _) | (_, "ctrl-h") => drop(self.query.pop()),
            (KeyCode::Char(letter), _) if !key.modifiers.intersects(KeyModifiers::CONTROL | KeyModifiers::ALT) => {
                self.query.push(letter);
                self.selected = 0;
            }
            _ => {}
        }
        self.selected = self.selected.min(search(&self.query, items).len().saturating_sub(1));
        KeyOutcome::Stay
    }

    pub(super) fn paste(&mut self, pasted: &str) {
        self.query.push_str(&text::clean(pasted));
        self.selected = 0;
    }

    pub(super) fn move_by(&mut self, rows: isize, items: &[PaletteItem]) {
        let last = search(&self.query, items).len().saturating_sub(1);
        self.selected = self.selected.saturating_add_signed(rows).min(last);
    }
}

/// Returns the items that match `query`, best first.
///
/// Exact name matches come first, then fuzzy matches, then items whose description contains every word of the query.
/// Disabled items come last.
fn search<'a>(query: &str, items: &'a [PaletteItem]) -> Vec<&'a PaletteItem> {
    let (case, form) = (CaseMatching::Ignore, Normalization::Smart);
    let mut matcher = Matcher::new(Config::DEFAULT);
    let by_name: Vec<&PaletteItem> =
        Pattern::parse(query, case, form).match_list(items, &mut matcher).into_iter().map(|(item, _)| item).collect();
    let query = query.trim().to_lowercase();
    let matches_description = |item: &&PaletteItem| {
        let description = item.description.to_lowercase();
        query.split_whitespace().all(|word| description.contains(word))
    };
    let by_description = items.iter().filter(|item| !by_name.iter().any(|named| named.choice == item.choice));
    let by_description: Vec<&PaletteItem> = by_description.filter(matches_description).collect();
    let mut found: Vec<&PaletteItem> = by_name.into_iter().chain(by_description).collect();
    found.sort_by_key(|item| (item.disabled.is_some(), query.is_empty() || !item.is_exact_match(&query)));
    found
}

impl<P: Program> App<P> {
    /// Returns all palette items: the screen's actions, then the places, then the navigation actions. Navigation comes
    /// last because users already know those keys.
    pub(super) fn palette_items(&self) -> Vec<PaletteItem> {
        let Some(layer) = self.layers.last() else { return Vec::new() };
        let scope = layer.screen.scope();
        let to_item = |action: &'static Action| PaletteItem {
            choice: Choice::Action(action),
            search_text: action.label.to_owned(),
            name: action.label.to_owned(),
            description: action.help.to_owned(),
            hint: self.keymap.display_key(scope, action),
            disabled: self.disabled(action),
        };
        let actions: Vec<&'static Action> = scope.actions().filter(|action| **action != PALETTE).collect();
        // Skip actions that have the same help text as another action, such as those on the digit keys. They would look
        // like duplicates.
        let is_unique = |action: &&&'static Action| actions.iter().filter(|it| it.help == action.help).count() == 1;
        let (moves, others): (Vec<_>, Vec<_>) =
            actions.iter().filter(is_unique).copied().partition(|action| NAVIGATION_ACTIONS.contains(action));
        let mut places = P::places(&self.model);
        // Several courses can have an `hw1`, so list places in the currently open course before places in other
        // courses.
        let titles: Vec<String> = self.layers.iter().map(|layer| layer.screen.title(&self.model)).collect();
        places.sort_by_key(|place| !titles.iter().any(|title| title.split('/').next() == place.name.split('/').next()));
        let home = (self.layers.len() > 1).then(|| PaletteItem {
            choice: Choice::Home,
            ..PaletteItem::from_place(Place::new("home", "The first screen", "screen"))
        });
        let places = home.into_iter().chain(places.into_iter().map(PaletteItem::from_place));
        others.into_iter().map(to_item).chain(places).chain(moves.into_iter().map(to_item)).collect()
    }

    pub(super) fn view_palette(&self, palette: &Palette, area: Rect, canvas: &mut Canvas<'_>) {
        let theme = canvas.ctx.theme;
        let window = super::frame::centred(area, SIZE.0.min(area.width), SIZE.1.min(area.height));
        canvas.clear(window);
        let inner = canvas.pane(window, "Commands and places", true);
        canvas.line(inner, Line::from(vec![Span::styled(": ", theme.key), Span::raw(palette.query.clone())]));
        let typed = u16::try_from(text::width(&palette.query)).unwrap_or(u16::MAX);
        let column = inner.x.saturating_add(2).saturating_add(typed);
        if inner.height > 0 {
            canvas.cursor = Some(Position::new(column.min(inner.right().saturating_sub(1)), inner.y));
        }
        let list = Rect { y: inner.y.saturating_add(1), height: inner.height.saturating_sub(1), ..inner };
        let items = self.palette_items();
        let found = search(&palette.query, &items);
        if found.is_empty() {
            return canvas.line(list, Line::styled("No such command or place.", theme.dim));
        }
        let first = (palette.selected + 1).saturating_sub(usize::from(list.height));
        for (row, (at, item)) in list.rows().zip(found.into_iter().enumerate().skip(first)) {
            view_item(item, at == palette.selected, row, canvas);
        }
    }
}

/// Draws one palette row: the name, the description and the right-aligned hint.
fn view_item(item: &PaletteItem, is_selected: bool, row: Rect, canvas: &mut Canvas<'_>) {
    let (theme, glyphs) = (canvas.ctx.theme, canvas.ctx.glyphs);
    let pointer = if is_selected { glyphs.pointer } else { " " };
    let name = text::pad(&item.name, NAME_WIDTH.min(row.width / 2).into(), glyphs.ellipsis);
    let description = match &item.disabled {
        None => Span::raw(item.description.clone()),
        Some(why) => Span::styled(format!("not now: {}", text::clean(why)), theme.dim),
    };
    let hint_width = u16::try_from(text::width(&item.hint)).unwrap_or(u16::MAX).min(row.width / 3);
    let left = Rect { width: row.width.saturating_sub(hint_width + 2), ..row };
    canvas.line(
        left,
        Line::from(vec![Span::raw(format!("{pointer} ")), Span::styled(name, theme.title), " ".into(), description]),
    );
    let right = Rect { x: row.right().saturating_sub(hint_width + 1), width: hint_width, ..row };
    canvas.line(right, Line::styled(item.hint.clone(), theme.key));
    if is_selected {
        canvas.style(row, theme.selected);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::action::{DOWN, OPEN, REFRESH};

    fn matching_names(query: &str) -> Vec<String> {
        let item = |action: &'static Action, disabled: Option<&str>| PaletteItem {
            choice: Choice::Action(action),
            search_text: action.label.into(),
            name: action.label.into(),
            description: action.help.into(),
            hint: String::new(),
            disabled: disabled.map(str::to_owned),
        };
        let place = |name: &str, title: &str| {
            PaletteItem::from_place(Place { name: name.into(), title: title.into(), kind: "assignment" })
        };
        let items = [
            item(&OPEN, Some("Nothing is selected.")),
            item(&REFRESH, None),
            place("cs101/hw1", "Minutes and hours"),
            place("cs101", "Introduction"),
            place("cs101/hw2", "How far is it?"),
            item(&DOWN, None),
        ];
        search(query, &items).iter().map(|item| item.name.clone()).collect()
    }

    #[test]
    fn finds_place_by_name_or_title() {
        assert_eq!(matching_names("hw2")[0], "cs101/hw2");
        assert_eq!(matching_names("cs101")[0], "cs101");
        assert_eq!(matching_names("minutes")[0], "cs101/hw1");
    }

    #[test]
    fn disabled_actions_are_listed_last() {
        assert_eq!(matching_names("").last().map(String::as_str), Some("open"));
        assert_eq!(matching_names("open").last().map(String::as_str), Some("open"));
    }

    #[test]
    fn selection_stops_at_last_item() {
        let items = ["hw1", "hw2"].map(|name| PaletteItem::from_place(Place::new(name, "Homework", "assignment")));
        let mut palette = Palette::default();
        for _ in 0..5 {
            palette.move_by(1, &items);
        }
        assert_eq!(palette.selected, 1);
    }
}
