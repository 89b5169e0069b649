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
//! To use a form in a screen:
//!
//! - Make the form the screen's [`Part`]. While a text field has the focus, keys type text. While a choice or a toggle
//!   has the focus, all of the screen's actions work.
//! - On [`crate::action::SEND`], or when a key returns [`Outcome::Chosen`] (Enter in the last field), call
//!   [`Form::check`]. Then read the values by name, send them and call [`Form::set_busy`].
//! - Clear the busy state when the response arrives. If the server refuses a field, show the error with
//!   [`Form::set_error`].
//! - [`crate::action::BACK`] leaves the whole form, even from inside a field. While [`Form::is_dirty`] is true, report
//!   the input in [`crate::screen::Screen::unsaved`], so that the user is asked before it is discarded.

mod field;
mod linked_dates;
#[cfg(test)]
mod tests;
mod view;

use std::cell::Cell;
use std::collections::BTreeSet;
use std::path::PathBuf;

use crossterm::event::{KeyCode, KeyEvent, MouseButton, MouseEvent, MouseEventKind};
use ratatui::layout::Position;

pub use field::Field;
use field::Input;
pub(super) use field::split_paths;

use super::editor::Editor;
use super::{Outcome, Part};
use crate::action::{Action, NEXT_FIELD, PREVIOUS_FIELD};
use crate::render_context::RenderContext;

/// A validation error that names the first invalid field. That field now has the focus and shows its error message.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the field `{field}` is invalid")]
pub struct Invalid {
    /// The name of the invalid field.
    pub field: String,
}

/// The field name of the "More settings" toggle, which shows or hides the fields below it.
const MORE: &str = "more-settings";

/// A vertical list of fields, one of which has the focus.
pub struct Form {
    fields: Vec<Field>,
    focused: usize,
    busy: bool,
    /// The first visible row. Set while drawing.
    first_row: Cell<usize>,
    /// The time at which a displayed relative date next changes. Set while drawing.
    wakes_at: Cell<Option<i64>>,
}

impl Form {
    /// Creates a form with the focus on its first field. Panics if two fields have the same name.
    pub fn new(fields: impl IntoIterator<Item = Field>) -> Self {
        let fields: Vec<Field> = fields.into_iter().collect();
        let names: BTreeSet<&str> = fields.iter().map(|field| &*field.name).collect();
        assert_eq!(names.len(), fields.len(), "duplicate field names: {names:?}");
        Self { fields, focused: 0, busy: false, first_row: Cell::new(0), wakes_at: Cell::new(None) }
    }

    /// Creates a form that shows only the fields named in `main`, in that order. A toggle below them shows the rest.
    pub fn with_more(fields: impl IntoIterator<Item = Field>, main: &[&str]) -> Self {
        let mut fields: Vec<Field> = [Field::toggle(MORE, "More settings")].into_iter().chain(fields).collect();
        fields.sort_by_key(|field| main.iter().position(|name| *name == field.name).unwrap_or(main.len()));
        Self::new(fields)
    }

    /// Creates a form that shows `main`, and a toggle that shows `more`.
    pub fn folded(main: Vec<Field>, more: Vec<Field>) -> Self {
        Self::new(main.into_iter().chain([Field::toggle(MORE, "More settings")]).chain(more))
    }

    /// Returns the fields that the "More settings" toggle isn't hiding.
    fn shown(&self) -> &[Field] {
        let is_fold = |field: &Field| field.name == MORE && matches!(field.input, Input::Toggle(false));
        self.fields.iter().position(is_fold).map_or(&self.fields[..], |at| &self.fields[..=at])
    }

    /// Returns true if the field's condition holds, or if it has none.
    fn applies(&self, field: &Field) -> bool {
        field.condition.as_ref().is_none_or(|condition| condition(self))
    }

    /// Returns the indexes of the fields that can get the focus.
    fn stops(&self) -> impl DoubleEndedIterator<Item = usize> {
        self.shown().iter().enumerate().filter(|(_, field)| self.applies(field)).map(|(at, _)| at)
    }

    fn next_stop(&self) -> Option<usize> {
        self.stops().find(|at| *at > self.focused)
    }

    fn previous_stop(&self) -> Option<usize> {
        self.stops().rfind(|at| *at < self.focused)
    }

    /// Focuses a field. If the field is hidden, turns on "More settings" to reveal it.
    fn focus_at(&mut self, index: usize) {
        self.focused = index;
        if index > 0 && index >= self.shown().len() {
            self.set(MORE, "true");
        }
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

    /// Returns whether a toggle is on.
    pub fn toggle(&self, name: &str) -> bool {
        matches!(self.field(name).input, Input::Toggle(true))
    }

    /// Returns the paths typed into a field, with `~` expanded.
    pub fn paths(&self, name: &str) -> Vec<PathBuf> {
        self.field(name).parsed_paths()
    }

    /// Returns the editor of a multi-line field. Panics for any other kind of field.
    pub fn editor_mut(&mut self, name: &str) -> &mut Editor {
        match &mut self.field_mut(name).input {
            Input::Body(editor) => editor,
            _ => panic!("the field `{name}` has no editor"),
        }
    }

    /// Sets a field's value: text, an option's value, or `true` or `false` for a toggle. A choice field ignores unknown
    /// values.
    pub fn set(&mut self, name: &str, value: &str) {
        self.field_mut(name).set(value);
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
        self.fields.iter().any(|field| field.is_dirty() && field.name != MORE)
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
        self.focus_at(self.fields.iter().position(|field| field.name == old.focused()).unwrap_or(0));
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
        self.focus_at(*first);
        Err(Invalid { field: self.fields[*first].name.clone() })
    }

    /// Shows a server error below the named field, and focuses that field. Also clears the busy state.
    ///
    /// Returns false if there is no such field. The screen must then show the error elsewhere.
    pub fn set_error(&mut self, name: &str, message: &str) -> bool {
        self.busy = false;
        let Some(at) = self.fields.iter().position(|field| field.name == name) else { return false };
        self.fields[at].error = Some(crate::text::clean(message));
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
        self.focused = stop;
        Outcome::Changed
    }
}

impl Part for Form {
    /// Handles an action of the `FORM` group. The screen must handle [`crate::action::SEND`] itself.
    fn act(&mut self, action: &Action) -> bool {
        match *action {
            NEXT_FIELD => self.focused = self.next_stop().unwrap_or(0),
            PREVIOUS_FIELD => self.focused = self.previous_stop().or_else(|| self.stops().next_back()).unwrap_or(0),
            _ => match self.fields.get_mut(self.focused).map(|field| &mut field.input) {
                Some(Input::Body(editor)) => return editor.act(action),
                _ => return false,
            },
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
        let Some(field) = self.fields.get_mut(self.focused) else { return Outcome::Ignored };
        match (field.key(key), key.code) {
            (Outcome::Chosen, _) if field.name == MORE && matches!(field.input, Input::Toggle(false)) => field.step(1),
            (Outcome::Chosen, _) if self.next_stop().is_some() => self.move_to(self.next_stop()),
            (Outcome::Ignored, KeyCode::Down) if key.modifiers.is_empty() => self.move_to(self.next_stop()),
            (Outcome::Ignored, KeyCode::Up) if key.modifiers.is_empty() => self.move_to(self.previous_stop()),
            (outcome, _) => outcome,
        }
    }

    /// Pastes into the focused field.
    fn paste(&mut self, pasted: &str) {
        if let Some(field) = self.fields.get_mut(self.focused) {
            field.paste(pasted);
        }
    }

    /// A click focuses a field and selects the clicked option. If the pointer is over a multi-line field, the wheel
    /// scrolls that field. Elsewhere, the wheel moves the focus.
    fn mouse(&mut self, event: MouseEvent) -> Outcome {
        let at = Position::new(event.column, event.row);
        let hovered = self.fields.iter().position(|field| field.input_area.get().contains(at));
        let editor_outcome = hovered.and_then(|index| match &mut self.fields[index].input {
            Input::Body(editor) => Some(editor.mouse(event)),
            _ => None,
        });
        match event.kind {
            MouseEventKind::Down(MouseButton::Left) => {
                let Some(index) = hovered else { return Outcome::Ignored };
                self.focused = index;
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
                    Input::Line(..) | Input::Body(_) => {}
                }
                Outcome::Changed
            }
            MouseEventKind::ScrollDown if editor_outcome.is_none() => self.move_to(self.next_stop()),
            MouseEventKind::ScrollUp if editor_outcome.is_none() => self.move_to(self.previous_stop()),
            _ => editor_outcome.unwrap_or(Outcome::Ignored),
        }
    }
}
