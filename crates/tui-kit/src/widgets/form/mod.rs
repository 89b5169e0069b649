//! A form with named, validated fields. The form keeps the user's input after sending, whether or not sending succeeds.
//!
//! ```
//! use lectern_tui_kit::render_context::RenderContext;
//! use lectern_tui_kit::theme::ThemeName;
//! use lectern_tui_kit::widgets::Part as _;
//! use lectern_tui_kit::widgets::form::{Field, Form};
//!
//! let mut form = Form::new([
//!     Field::text("title", "Title").required(),
//!     Field::points("points", "Points").value("10"),
//!     Field::choice("kind", "Kind", [("text", "a text"), ("files", "files")]),
//! ]);
//! let look = RenderContext::new(ThemeName::Dark, false);
//! assert_eq!(form.check(&look).unwrap_err().field, "title");
//! form.paste("Homework 1");
//! assert!(form.check(&look).is_ok() && form.is_dirty());
//! assert_eq!((form.text("title").as_str(), form.points("points"), form.choice("kind")), ("Homework 1", Some(100_000), "text"));
//! ```
//!
//! A form opens with at most six fields, so put the user's question first. The others wait behind a More row, unless
//! they are required or set. Whatever exists already is picked with [`Field::picker`].
//!
//! To use a form in a screen:
//!
//! - Return [`Form::popup_height`] and [`Form::queries`] from the screen's methods with the same names.
//! - Make the form the screen's [`Part`]. While a text field has the focus, keys type text. While a choice or a toggle
//!   has the focus, all of the screen's actions work.
//! - On [`crate::action::SEND`], or when a key returns [`Outcome::Chosen`] (Enter in the last field), call
//!   [`Form::check`]. Then read the values by name, send them and call [`Form::set_busy`].
//! - Clear the busy state when the response arrives. If the server refuses a field, show the error with
//!   [`Form::set_error`].
//! - [`crate::action::BACK`] leaves the whole form, even from inside a field. While [`Form::is_dirty`] is true, report
//!   the input in [`crate::screen::Screen::unsaved`], so that the user is asked before it is discarded.

mod candidates;
mod completion;
mod field;
mod fold;
mod inspect;
mod linked_dates;
mod picker;
mod rules;
#[cfg(test)]
mod tests;
mod view;

use std::cell::Cell;
use std::collections::BTreeSet;
use std::panic::Location;
use std::path::PathBuf;

pub use candidates::{Candidate, Candidates, Kind};
use crossterm::event::{KeyCode, KeyEvent, MouseButton, MouseEvent, MouseEventKind};
pub use field::Field;
use field::Input;
pub(super) use field::split_paths;
pub use fold::MAX_OPEN_FIELDS;
pub use inspect::{FieldKind, FocusedField};
use ratatui::layout::Position;

use super::line::split_title;
use super::scroll::Scroll;
use super::{Outcome, Part};
use crate::action::{Action, NEXT_FIELD, PAGE_DOWN, PAGE_UP, PREVIOUS_FIELD};
use crate::operation::LiveData;
use crate::render_context::RenderContext;
use crate::shared::SharedScreens;
use crate::text;

/// A validation error that names the first invalid field. That field now has the focus and shows its error message.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the field `{field}` is invalid")]
pub struct Invalid {
    /// The name of the invalid field.
    pub field: String,
}

/// A vertical list of fields, one of which has the focus.
pub struct Form {
    fields: Vec<Field>,
    focused: usize,
    busy: bool,
    /// Whether the More row has been opened.
    is_unfolded: bool,
    origin: &'static Location<'static>,
    /// The first visible row. Set while drawing.
    first_row: Cell<usize>,
    /// Scrolls the text above the fields, if it doesn't fit.
    header_scroll: Scroll,
    /// Scrolls the hint or the error of the focused field, if it doesn't fit.
    notes_scroll: Scroll,
    /// The time at which a displayed relative date next changes. Set while drawing.
    wakes_at: Cell<Option<i64>>,
}

impl Form {
    /// Creates a form with the focus on its first field. Panics if two fields have the same name.
    #[track_caller]
    pub fn new(fields: impl IntoIterator<Item = Field>) -> Self {
        let fields: Vec<Field> = fields.into_iter().collect();
        let names: BTreeSet<&str> = fields.iter().map(|field| &*field.name).collect();
        assert_eq!(names.len(), fields.len(), "duplicate field names: {names:?}");

        let mut form = Self {
            fields,
            focused: 0,
            busy: false,
            is_unfolded: false,
            origin: Location::caller(),
            first_row: Cell::new(0),
            header_scroll: Scroll::default(),
            notes_scroll: Scroll::default(),
            wakes_at: Cell::new(None),
        };
        form.fold();
        form
    }

    /// Creates a form that opens with the fields named in `main`, in that order, and folds the rest.
    #[track_caller]
    pub fn with_more(fields: impl IntoIterator<Item = Field>, main: &[&str]) -> Self {
        let position = |field: &Field| main.iter().position(|name| *name == field.name);
        let (mut main, more): (Vec<Field>, Vec<Field>) = fields.into_iter().partition(|it| position(it).is_some());
        main.sort_by_key(position);
        Self::folded(main, more)
    }

    /// Creates a form that opens with `main`, and folds `more`.
    #[track_caller]
    pub fn folded(main: Vec<Field>, mut more: Vec<Field>) -> Self {
        for field in &mut more {
            field.folding.is_folded = true;
        }
        Self::new(main.into_iter().chain(more))
    }

    /// Returns the lists of the pickers that are not folded away. The event loop loads them.
    pub fn queries<P: SharedScreens>(&mut self) -> Vec<&mut dyn LiveData<P>> {
        let mut lists: Vec<&mut dyn LiveData<P>> = Vec::new();
        for field in self.fields.iter_mut().filter(|field| self.is_unfolded || !field.folding.is_folded) {
            if let Input::Picker(picker) = &mut field.input {
                lists.push(&mut picker.list);
            }
        }
        lists
    }

    /// Returns true if the field's condition holds, or if it has none.
    fn applies(&self, field: &Field) -> bool {
        field.condition.as_ref().is_none_or(|condition| condition(self))
    }

    /// Returns the indexes of the fields that can get the focus.
    fn stops(&self) -> impl DoubleEndedIterator<Item = usize> {
        self.fields.iter().enumerate().filter(|(_, field)| self.is_shown(field)).map(|(at, _)| at)
    }

    fn next_stop(&self) -> Option<usize> {
        self.stops().find(|at| *at > self.focused)
    }

    fn previous_stop(&self) -> Option<usize> {
        self.stops().rfind(|at| *at < self.focused)
    }

    /// Focuses a field. If the field is folded, the form unfolds.
    fn focus_at(&mut self, index: usize) {
        if index != self.focused
            && let Some(picker) = self.focused_picker()
        {
            picker.leave();
        }
        self.focused = index;
        self.notes_scroll.to_start();
        self.is_unfolded |= self.fields.get(index).is_some_and(|field| field.folding.is_folded);
    }

    fn focused_picker(&mut self) -> Option<&mut picker::Picker> {
        match &mut self.fields.get_mut(self.focused)?.input {
            Input::Picker(picker) => Some(picker),
            _ => None,
        }
    }

    fn is_more(&self, index: usize) -> bool {
        self.fields.get(index).is_some_and(|field| matches!(field.input, Input::More))
    }

    /// Returns the index of the named field. Panics if there is no such field, which is a bug in the calling screen.
    fn index(&self, name: &str) -> usize {
        let found = self.fields.iter().position(|field| field.name == name);
        found.unwrap_or_else(|| panic!("the form has no field `{name}`"))
    }

    fn field(&self, name: &str) -> &Field {
        &self.fields[self.index(name)]
    }

    fn field_mut(&mut self, name: &str) -> &mut Field {
        let index = self.index(name);
        &mut self.fields[index]
    }

    /// Returns a field's text. Single-line fields are trimmed, except for secrets.
    pub fn text(&self, name: &str) -> String {
        self.field(name).trimmed_value()
    }

    /// Returns a field's date as parsed by the last call to [`Self::check`], or `None` if the field was empty. Relative
    /// dates such as `+3d` are measured from the time of that call.
    pub fn date(&self, name: &str) -> Option<i64> {
        self.field(name).date
    }

    /// Returns the date that a field holds now, or `None` if it is empty or invalid.
    pub fn typed_date(&self, name: &str, ctx: &RenderContext) -> Option<i64> {
        self.field(name).parsed_date(ctx)
    }

    /// Returns a field's points, or `None` if the field is empty or invalid.
    pub fn points(&self, name: &str) -> Option<i64> {
        self.field(name).parsed_points()
    }

    /// Returns the value of the selected option. Panics if the field is not a choice.
    pub fn choice(&self, name: &str) -> &str {
        match &self.field(name).input {
            Input::Choice(options, chosen) => options.get(*chosen).map_or("", |(value, _)| value),
            _ => panic!("the field `{name}` is not a choice field"),
        }
    }

    /// Returns the usernames or short names in a picker.
    pub fn picked(&self, name: &str) -> Vec<String> {
        self.text(name).lines().map(str::to_owned).collect()
    }

    /// Returns true if the field is a picker.
    pub fn is_picker(&self, name: &str) -> bool {
        matches!(self.field(name).input, Input::Picker(_))
    }

    /// Returns whether a toggle is on.
    pub fn toggle(&self, name: &str) -> bool {
        matches!(self.field(name).input, Input::Toggle(true))
    }

    /// Returns the paths typed into a field, with `~` expanded.
    pub fn paths(&self, name: &str) -> Vec<PathBuf> {
        self.field(name).parsed_paths()
    }

    /// Sets a field's value: text, an option's value, or `true` or `false` for a toggle. A choice field ignores unknown
    /// values.
    pub fn set(&mut self, name: &str, value: &str) {
        self.field_mut(name).set(value);
        self.reveal_edits();
    }

    /// Unfolds the form if a folded field has been changed.
    fn reveal_edits(&mut self) {
        self.is_unfolded |= self.fields.iter().any(|field| field.folding.is_folded && field.is_dirty());
    }

    /// Returns the name of the focused field, or an empty string if the form has no fields.
    pub fn focused(&self) -> &str {
        self.fields.get(self.focused).map_or("", |field| &field.name)
    }

    /// Moves the focus to the named field.
    pub fn focus(&mut self, name: &str) {
        self.focus_at(self.index(name));
    }

    /// Returns true if any field has changed since the form was created or [`Self::mark_saved`] was last called.
    pub fn is_dirty(&self) -> bool {
        self.fields.iter().any(Field::is_dirty)
    }

    /// Returns true if the named field differs from its initial or last saved value.
    pub fn is_edited(&self, name: &str) -> bool {
        self.field(name).is_dirty()
    }

    /// Marks the current values as saved, and clears the busy state.
    pub fn mark_saved(&mut self) {
        self.busy = false;
        self.fields.iter_mut().for_each(Field::mark_saved);
    }

    /// Copies the user's unsaved edits from `old`, an earlier version of this form. Fields that the user didn't edit
    /// keep the values that they have in this form.
    ///
    /// Returns the labels of the fields that both the user and someone else have changed.
    pub fn merge_edits(&mut self, old: &Self) -> Vec<String> {
        let mut conflicts = Vec::new();
        for edited in old.fields.iter().filter(|field| field.is_dirty() && field.leader().is_none()) {
            // The new form may have different fields.
            if let Some(field) = self.fields.iter_mut().find(|field| field.name == edited.name)
                && field.merge_edit(edited)
            {
                conflicts.push(field.label.clone());
            }
        }
        self.is_unfolded = old.is_unfolded;
        self.reveal_edits();

        let focused = self.fields.iter().position(|field| field.name == old.focused());
        self.focus_at(focused.filter(|at| !self.is_more(*at)).unwrap_or(0));
        conflicts
    }

    /// Sets whether the form is being sent. A busy form shows "Sending", but keeps its text and still accepts keys.
    pub fn set_busy(&mut self, busy: bool) {
        self.busy = busy;
    }

    /// Returns true while the form is being sent. Screens can use this to avoid sending twice.
    pub fn is_busy(&self) -> bool {
        self.busy
    }

    /// Validates all fields and focuses the first invalid one. Each invalid field shows its error below its input.
    ///
    /// Dates are parsed with the time zone and current time of `ctx`.
    pub fn check(&mut self, ctx: &RenderContext) -> Result<(), Invalid> {
        self.move_linked_dates(ctx);
        let invalid: Vec<usize> = (0..self.fields.len())
            .filter(|at| self.applies(&self.fields[*at]) && !self.fields[*at].validate(ctx))
            .collect();
        let Some(first) = invalid.first() else { return Ok(()) };
        self.is_unfolded |= invalid.iter().any(|at| self.fields[*at].folding.is_folded);
        self.focus_at(*first);
        Err(Invalid { field: self.fields[*first].name.clone() })
    }

    /// Shows a server error below the named field, and focuses that field. Also clears the busy state.
    ///
    /// Returns false if there is no such field. The screen must then show the error elsewhere.
    pub fn set_error(&mut self, name: &str, message: &str) -> bool {
        self.busy = false;
        let Some(at) = self.fields.iter().position(|field| field.name == name) else { return false };
        self.fields[at].error = Some(text::clean(&text::without_os_error_codes(message)));
        self.focus_at(at);
        true
    }

    /// Takes the text that the user copied in the focused multi-line field. Pass this text to
    /// [`crate::screen::KitWork::Copy`].
    pub fn take_copied(&mut self) -> Option<String> {
        match &mut self.fields.get_mut(self.focused)?.input {
            Input::Body(editor) => editor.take_copied(),
            _ => None,
        }
    }

    /// Returns the cluster time at which a displayed relative date, such as "in 30 min", needs to be redrawn.
    pub fn wakes_at(&self) -> Option<i64> {
        self.wakes_at.get()
    }

    fn move_to(&mut self, stop: Option<usize>) -> Outcome {
        let Some(stop) = stop else { return Outcome::Ignored };
        self.focus_at(stop);
        Outcome::Changed
    }

    /// Completes a path, or moves to the next field. Past the last open one, that unfolds the rest.
    fn tab(&mut self) {
        if self.fields.get_mut(self.focused).is_some_and(Field::complete_on_tab) {
            return;
        }

        match self.next_stop() {
            stop if self.is_more(stop.unwrap_or(self.focused)) => self.unfold(),
            stop => self.focus_at(stop.unwrap_or(0)),
        }
    }

    /// Lets the page keys scroll the header and the focused field's notes. Other keys return to the first note.
    fn scroll_texts(&mut self, key: KeyEvent) {
        let action = match key.code {
            KeyCode::PageDown => PAGE_DOWN,
            KeyCode::PageUp => PAGE_UP,
            _ => return self.notes_scroll.to_start(),
        };
        self.header_scroll.act(&action);
        self.notes_scroll.act(&action);
    }

    /// Passes a click or the wheel to the list of the focused picker. Returns `None` if the event is not for it.
    fn mouse_in_list(&mut self, event: MouseEvent) -> Option<Outcome> {
        let input = self.fields.get(self.focused)?.input_area.get();
        let row = event.row.checked_sub(input.y + 1).filter(|_| (input.x..input.right()).contains(&event.column))?;
        let picker = self.focused_picker()?;
        let outcome = match event.kind {
            MouseEventKind::Down(MouseButton::Left) if picker.click(row.into()) => Outcome::Changed,
            MouseEventKind::ScrollDown => picker.move_highlight(true),
            MouseEventKind::ScrollUp => picker.move_highlight(false),
            _ => Outcome::Ignored,
        };
        if outcome == Outcome::Ignored {
            return None;
        }

        self.fields[self.focused].error = None;
        Some(outcome)
    }
}

impl Part for Form {
    fn as_form(&mut self) -> Option<&mut Form> {
        Some(self)
    }

    /// Handles an action of the `FORM` group. The screen must handle [`crate::action::SEND`] itself.
    fn act(&mut self, action: &Action) -> bool {
        match *action {
            NEXT_FIELD => self.tab(),
            PREVIOUS_FIELD => {
                let stop = self.previous_stop().or_else(|| self.stops().rfind(|at| !self.is_more(*at)));
                self.focus_at(stop.unwrap_or(0));
            }
            _ => return false,
        }
        true
    }

    /// Returns true if the focused field accepts typed text.
    fn text_focus(&self) -> bool {
        self.fields.get(self.focused).is_some_and(Field::is_text)
    }

    /// Handles a key. Enter moves to the next field, or returns [`Outcome::Chosen`] in the last one. In a multi-line
    /// field, Enter inserts a newline. Esc returns [`Outcome::Left`].
    fn key(&mut self, key: KeyEvent) -> Outcome {
        self.scroll_texts(key);
        if self.is_more(self.focused) && matches!(key.code, KeyCode::Enter | KeyCode::Right | KeyCode::Char(' ')) {
            self.unfold();
            return Outcome::Changed;
        }

        let Some(field) = self.fields.get_mut(self.focused) else { return Outcome::Ignored };
        match (field.key(key), key.code) {
            (Outcome::Chosen, _) if self.next_stop().is_some() => self.move_to(self.next_stop()),
            (Outcome::Ignored, KeyCode::Down) if key.modifiers.is_empty() => self.move_to(self.next_stop()),
            (Outcome::Ignored, KeyCode::Up) if key.modifiers.is_empty() => self.move_to(self.previous_stop()),
            (outcome, _) => outcome,
        }
    }

    /// Pastes into the focused field. A title takes the first line, and leaves the rest to the next multi-line field.
    fn paste(&mut self, pasted: &str) {
        let body = self.stops().find(|at| *at > self.focused && matches!(self.fields[*at].input, Input::Body(_)));
        if self.focused() == "title"
            && let Some((title, rest)) = split_title(pasted)
            && let Some(body) = body
            && let Input::Body(editor) = &mut self.fields[body].input
        {
            editor.paste_below(rest);
            self.fields[body].error = None;
            self.fields[self.focused].paste(title);
            self.focus_at(body);
        } else if let Some(field) = self.fields.get_mut(self.focused) {
            field.paste(pasted);
        }
    }

    /// A click focuses a field and selects the clicked option. If the pointer is over a multi-line field, the wheel
    /// scrolls that field. Elsewhere, the wheel moves the focus.
    fn mouse(&mut self, event: MouseEvent) -> Outcome {
        if let Some(outcome) = self.mouse_in_list(event) {
            return outcome;
        }

        let at = Position::new(event.column, event.row);
        let hovered = self.fields.iter().position(|field| field.input_area.get().contains(at));
        let editor_outcome = hovered.and_then(|index| match &mut self.fields[index].input {
            Input::Body(editor) => Some(editor.mouse(event)),
            _ => None,
        });
        match event.kind {
            MouseEventKind::Down(MouseButton::Left) => {
                let Some(index) = hovered else { return Outcome::Ignored };
                self.focus_at(index);
                let field = &mut self.fields[index];
                match &field.input {
                    Input::Choice(options, chosen) => {
                        if let Some(option) =
                            view::clicked_option(options, *chosen, field.input_area.get(), event.column)
                        {
                            field.choose(option);
                        }
                    }
                    Input::Toggle(_) => drop(field.step(1)),
                    Input::More => self.unfold(),
                    Input::Line(..) | Input::Body(_) | Input::Picker(_) => {}
                }
                Outcome::Changed
            }
            MouseEventKind::ScrollDown if editor_outcome.is_none() => self.move_to(self.next_stop()),
            MouseEventKind::ScrollUp if editor_outcome.is_none() => self.move_to(self.previous_stop()),
            _ => editor_outcome.unwrap_or(Outcome::Ignored),
        }
    }
}
