//! A single form field: its label, its input and its validation.

use std::cell::Cell;
use std::path::PathBuf;

use crossterm::event::{KeyCode, KeyEvent};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use lectern_frontend::text::{dates, format};
use ratatui::layout::Rect;

use super::Form;
use super::candidates::Candidates;
use super::completion::Completion;
use super::fold::Folding;
use super::linked_dates::DateLink;
use super::picker::Picker;
use crate::chord::Chord;
use crate::render_context::RenderContext;
use crate::widgets::editor::Editor;
use crate::widgets::line::LineInput;
use crate::widgets::{Outcome, Part as _};
use crate::{files, text};

/// The default minimum height of a multi-line field, in rows.
const BODY_ROWS: u16 = 4;

type Validator = Box<dyn Fn(&str) -> Result<(), String>>;
type Condition = Box<dyn Fn(&Form) -> bool>;
type Explanation = Box<dyn Fn(&Form, &RenderContext) -> Option<String>>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LineKind {
    Text,
    Secret,
    Date,
    StartDate,
    PastDate,
    Points,
    Paths,
}

/// The content of a field.
pub(super) enum Input {
    Line(LineKind, LineInput),
    Body(Box<Editor>),
    /// The options as (value, label) pairs, and the index of the selected option. It is past the end if none is.
    Choice(Vec<(String, String)>, usize),
    Toggle(bool),
    Picker(Box<Picker>),
    /// The row that stands for the folded fields.
    More,
}

/// One field of a [`super::Form`].
pub struct Field {
    pub(super) name: String,
    pub(super) label: String,
    pub(super) hint: String,
    hint_condition: Option<Condition>,
    pub(super) required: bool,
    check: Option<Validator>,
    pub(super) input: Input,
    /// The minimum height of a multi-line field.
    pub(super) rows: u16,
    /// The initial or last saved value, used to detect edits.
    pub(super) initial: String,
    /// The error shown below the field. Cleared when the field is edited.
    pub(super) error: Option<String>,
    /// The date parsed by the last validation, if this is a date field.
    pub(super) date: Option<i64>,
    /// The screen area where the input was last drawn, used to locate mouse clicks.
    pub(super) input_area: Cell<Rect>,
    /// Whether a single-line field still holds its untouched initial value, which typing replaces.
    pub(super) is_selected: bool,
    /// The date that applies until the form is saved.
    pub(super) current_date: Option<i64>,
    pub(super) link: Option<DateLink>,
    pub(super) condition: Option<Condition>,
    explanation: Option<Explanation>,
    pub(super) folding: Folding,
    pub(super) completion: Option<Completion>,
}

impl Field {
    fn new(name: impl Into<String>, label: impl Into<String>, input: Input) -> Self {
        let mut field = Self {
            name: name.into(),
            label: text::clean(&label.into()),
            hint: String::new(),
            hint_condition: None,
            required: false,
            check: None,
            input,
            rows: BODY_ROWS,
            initial: String::new(),
            error: None,
            date: None,
            input_area: Cell::new(Rect::ZERO),
            is_selected: false,
            current_date: None,
            link: None,
            condition: None,
            explanation: None,
            folding: Folding::default(),
            completion: None,
        };
        field.mark_saved();
        field.folding.usual = field.raw();
        field
    }

    pub(super) fn more() -> Self {
        Self::new("more-row", "More", Input::More)
    }

    fn line(name: impl Into<String>, label: impl Into<String>, kind: LineKind) -> Self {
        let line = if kind == LineKind::Secret { LineInput::secret() } else { LineInput::default() };
        Self::new(name, label, Input::Line(kind, line))
    }

    /// Creates a single-line text field.
    pub fn text(name: impl Into<String>, label: impl Into<String>) -> Self {
        Self::line(name, label, LineKind::Text)
    }

    /// Creates a field that picks one of `list`. The screen must list [`Form::queries`], which load it.
    pub fn picker(name: impl Into<String>, label: impl Into<String>, list: Candidates) -> Self {
        Self::new(name, label, Input::Picker(Box::new(Picker::new(list))))
    }

    /// Makes a picker take several values, starting with `picked`. Read them with [`Form::picked`].
    #[must_use]
    pub fn several(mut self, picked: &[String]) -> Self {
        if let Input::Picker(picker) = &mut self.input {
            picker.takes_several = true;
        }
        self.value(&picked.join("\n"))
    }

    /// Lets a picker name something new. It then takes typed text literally, and only suggests its list.
    #[must_use]
    pub fn or_new(mut self) -> Self {
        if let Input::Picker(picker) = &mut self.input {
            picker.takes_new = true;
        }
        self
    }

    /// Creates a single-line field that masks its text, e.g. for a password.
    pub fn secret(name: impl Into<String>, label: impl Into<String>) -> Self {
        Self::line(name, label, LineKind::Secret)
    }

    /// Creates a date field, which accepts the same date formats as the command-line subcommands. The parsed date is
    /// shown next to the input.
    pub fn date(name: impl Into<String>, label: impl Into<String>) -> Self {
        Self::line(name, label, LineKind::Date).hint("such as fri, Jan 19 17:00 or +3d; a day means 23:59")
    }

    /// Creates a date field for a start time. A date without a time means the start of that day.
    pub fn start_date(name: impl Into<String>, label: impl Into<String>) -> Self {
        Self::line(name, label, LineKind::StartDate).hint("such as mon, Jan 19 8am or +3d; a day means 00:00")
    }

    /// Creates a field for a time that has passed. `fri` and `Jan 19` mean the most recent such day.
    pub fn past_date(name: impl Into<String>, label: impl Into<String>) -> Self {
        Self::line(name, label, LineKind::PastDate).hint("such as fri 17:00 or Jan 19; a day means 23:59")
    }

    /// Creates a field for a number of points.
    pub fn points(name: impl Into<String>, label: impl Into<String>) -> Self {
        Self::line(name, label, LineKind::Points).hint("such as 10 or 12.5")
    }

    /// Creates a field for space-separated file paths. A path that contains spaces must be quoted. Terminals add these
    /// quotes when they insert such a path.
    pub fn paths(name: impl Into<String>, label: impl Into<String>) -> Self {
        Self::line(name, label, LineKind::Paths)
    }

    /// Creates a multi-line text field.
    pub fn body(name: impl Into<String>, label: impl Into<String>) -> Self {
        Self::new(name, label, Input::Body(Box::new(Editor::new(""))))
    }

    /// Creates a choice between options, given as (value, label) pairs. The first option is selected by default.
    pub fn choice<V: Into<String>, L: Into<String>>(
        name: impl Into<String>,
        label: impl Into<String>,
        options: impl IntoIterator<Item = (V, L)>,
    ) -> Self {
        let options = options.into_iter().map(|(value, label)| (value.into(), text::clean(&label.into()))).collect();
        Self::new(name, label, Input::Choice(options, 0))
    }

    /// Creates a yes/no toggle that is off by default.
    pub fn toggle(name: impl Into<String>, label: impl Into<String>) -> Self {
        Self::new(name, label, Input::Toggle(false))
    }

    /// Sets the help text shown below the field.
    #[must_use]
    pub fn hint(mut self, hint: impl Into<String>) -> Self {
        self.hint = text::clean(&hint.into());
        self
    }

    /// Shows the hint only while `condition` holds.
    #[must_use]
    pub fn hinted_if(mut self, condition: impl Fn(&Form) -> bool + 'static) -> Self {
        self.hint_condition = Some(Box::new(condition));
        self
    }

    pub(super) fn has_hint(&self, form: &Form) -> bool {
        !self.hint.is_empty() && self.hint_condition.as_ref().is_none_or(|condition| condition(form))
    }

    /// Makes validation fail if the field is empty.
    #[must_use]
    pub fn required(mut self) -> Self {
        self.required = true;
        self
    }

    /// Starts a choice with no option selected, and makes the user select one.
    #[must_use]
    pub fn unselected(mut self) -> Self {
        if let Input::Choice(options, chosen) = &mut self.input {
            *chosen = options.len();
        }
        self.mark_saved();
        self.required().hint("choose with left and right")
    }

    /// Sets a custom validator, whose error is shown below the field. The validator isn't called for an empty field.
    #[must_use]
    pub fn check(mut self, check: impl Fn(&str) -> Result<(), String> + 'static) -> Self {
        self.check = Some(Box::new(check));
        self
    }

    /// Sets the initial value: text, an option's value, or `true` or `false` for a toggle.
    #[must_use]
    pub fn value(mut self, value: &str) -> Self {
        self.set(value);
        self.mark_saved();
        self.is_selected = !value.is_empty();
        self
    }

    /// Sets the initial value of a date field, in Unix milliseconds.
    #[must_use]
    pub fn date_value(self, ms: Option<i64>, zone: &TimeZone) -> Self {
        let typed = ms.map_or_default(|ms| format_date_input(ms, zone));
        self.value(&typed).current_date(ms)
    }

    /// Sets the date that applies now. If the user types another, the form shows both.
    #[must_use]
    pub fn current_date(mut self, ms: Option<i64>) -> Self {
        self.current_date = ms;
        self
    }

    /// Shows the field only while `condition` holds. A hidden field keeps its text, and is not validated.
    #[must_use]
    pub fn shown_if(mut self, condition: impl Fn(&Form) -> bool + 'static) -> Self {
        self.condition = Some(Box::new(condition));
        self
    }

    /// Sets a function that says what the typed value will do. Its text replaces the hint.
    #[must_use]
    pub fn explain(self, explanation: impl Fn(&str, &RenderContext) -> Option<String> + 'static) -> Self {
        let name = self.name.clone();
        self.explain_with(move |form, ctx| explanation(&form.text(&name), ctx))
    }

    /// Like [`Self::explain`], for an effect that also depends on other fields.
    #[must_use]
    pub fn explain_with(mut self, explanation: impl Fn(&Form, &RenderContext) -> Option<String> + 'static) -> Self {
        self.explanation = Some(Box::new(explanation));
        self
    }

    /// Says what saving the typed value will change.
    pub(super) fn effect(&self, form: &Form, ctx: &RenderContext) -> Option<String> {
        if let Some(explanation) = &self.explanation {
            return explanation(form, ctx);
        }
        let before = self.current_date?;
        let after = self.parsed_date(ctx).filter(|after| *after != before)?;
        let direction = if after < before { "EARLIER" } else { "later" };
        Some(format!("{} {direction} than {}", text::span(after.abs_diff(before) / 1_000), ctx.time(before)))
    }

    /// Sets the minimum height of a multi-line field.
    #[must_use]
    pub fn rows(mut self, rows: u16) -> Self {
        self.rows = rows.max(1);
        self
    }

    /// Limits the text length of a multi-line field. See [`Editor::max_bytes`].
    #[must_use]
    pub fn max_bytes(mut self, bytes: usize) -> Self {
        if let Input::Body(editor) = self.input {
            self.input = Input::Body(Box::new(editor.max_bytes(bytes)));
        }
        self
    }

    /// Replaces the value and clears the error.
    pub(super) fn set(&mut self, value: &str) {
        self.is_selected = false;
        match &mut self.input {
            Input::Line(_, line) => line.set(value),
            Input::Body(editor) => editor.set_text(value),
            Input::Choice(options, chosen) => {
                *chosen = options.iter().position(|(option, _)| option == value).unwrap_or(*chosen);
            }
            Input::Toggle(on) => *on = value == "true",
            Input::Picker(picker) => picker.set(value.lines().map(str::to_owned).collect()),
            Input::More => {}
        }
        self.error = None;
    }

    /// Returns the untrimmed value, in the format that [`Self::value`] accepts.
    pub(super) fn raw(&self) -> String {
        match &self.input {
            Input::Line(_, line) => line.text().to_owned(),
            Input::Body(editor) => editor.text(),
            Input::Choice(options, chosen) => options.get(*chosen).map_or_default(|(value, _)| value.clone()),
            Input::Toggle(on) => on.to_string(),
            Input::Picker(picker) => picker.values().join("\n"),
            Input::More => String::new(),
        }
    }

    /// Returns the value. Single-line fields are trimmed, except for secrets.
    pub(super) fn trimmed_value(&self) -> String {
        match &self.input {
            Input::Line(kind, line) if *kind != LineKind::Secret => line.text().trim().to_owned(),
            _ => self.raw(),
        }
    }

    pub(super) fn mark_saved(&mut self) {
        self.initial = self.raw();
    }

    /// Copies the user's edit from `old`, an earlier version of this field.
    ///
    /// Returns true on a conflict, which means that the edit would replace a value that someone else has changed. A
    /// changed hint also counts as a conflict, because the hint may describe the value. On a conflict, a single-line
    /// field shows the other person's value in its error message.
    pub(super) fn merge_edit(&mut self, old: &Self) -> bool {
        self.set(&old.raw());
        let is_changed_by_others = self.is_dirty() && self.initial != old.initial;
        if is_changed_by_others && matches!(self.input, Input::Line(..)) {
            self.error = Some(format!("Someone changed it to \"{}\".", self.initial));
        }
        is_changed_by_others || (self.is_dirty() && self.hint != old.hint)
    }

    pub(super) fn is_dirty(&self) -> bool {
        self.raw() != self.initial
    }

    pub(super) fn is_text(&self) -> bool {
        matches!(self.input, Input::Line(..) | Input::Body(_) | Input::Picker(_))
    }

    /// Handles a key. Enter returns [`Outcome::Chosen`], except in a multi-line field.
    pub(super) fn key(&mut self, key: KeyEvent) -> Outcome {
        match &mut self.input {
            Input::Line(_, line) => {
                let before = line.text().to_owned();
                if self.is_selected && Chord::of(&key).is_character() {
                    line.replace("");
                }
                let outcome = line.key(key);
                self.is_selected &= outcome != Outcome::Changed;
                if line.text() != before {
                    self.error = None;
                }
                outcome
            }
            Input::Body(editor) => {
                let before = editor.revision();
                let outcome = editor.key(key);
                if editor.revision() != before {
                    self.error = None;
                }
                outcome
            }
            Input::Picker(picker) => {
                let outcome = picker.key(key);
                if outcome == Outcome::Changed {
                    self.error = None;
                }
                outcome
            }
            _ => match key.code {
                KeyCode::Enter => Outcome::Chosen,
                KeyCode::Esc => Outcome::Left,
                KeyCode::Left => self.step(-1),
                KeyCode::Right | KeyCode::Char(' ') => self.step(1),
                _ => Outcome::Ignored,
            },
        }
    }

    /// In a choice field, selects the next or previous option, wrapping around at the ends. In a toggle field, flips
    /// the value.
    pub(super) fn step(&mut self, step: isize) -> Outcome {
        match &mut self.input {
            Input::Choice(options, chosen) if !options.is_empty() => {
                let count = options.len();
                *chosen = chosen.checked_add_signed(step).map_or(count - 1, |at| if at < count { at } else { 0 });
            }
            Input::Toggle(on) => *on = !*on,
            _ => return Outcome::Ignored,
        }
        self.error = None;
        Outcome::Changed
    }

    pub(super) fn choose(&mut self, option: usize) {
        if let Input::Choice(_, chosen) = &mut self.input {
            *chosen = option;
            self.error = None;
        }
    }

    pub(super) fn paste(&mut self, pasted: &str) {
        if let Input::Line(_, line) = &mut self.input
            && std::mem::take(&mut self.is_selected)
        {
            line.replace("");
        }
        match &mut self.input {
            Input::Line(_, line) => line.paste(pasted),
            Input::Body(editor) => editor.paste(pasted),
            Input::Picker(picker) => picker.paste(pasted),
            Input::Choice(..) | Input::Toggle(_) | Input::More => return,
        }
        self.error = None;
    }

    /// Parses text as this field's kind of date. Returns `None` if this is not a date field.
    fn parse_date(&self, typed: &str, ctx: &RenderContext) -> Option<Result<i64, String>> {
        let Input::Line(kind, _) = &self.input else { return None };
        match kind {
            LineKind::Date => Some(dates::parse(typed, &ctx.zone, ctx.now_ms)),
            LineKind::StartDate => Some(dates::parse_start(typed, &ctx.zone, ctx.now_ms)),
            LineKind::PastDate => Some(dates::parse_past(typed, &ctx.zone, ctx.now_ms, false)),
            _ => None,
        }
    }

    /// Returns the input as a date, if it is a valid one.
    pub(super) fn parsed_date(&self, ctx: &RenderContext) -> Option<i64> {
        self.parse_date(&self.trimmed_value(), ctx)?.ok()
    }

    /// Returns the input as points, if it is a valid number.
    pub(super) fn parsed_points(&self) -> Option<i64> {
        format::parse_points(&self.trimmed_value()).ok()
    }

    /// Validates the input, and stores the parsed date and any error. Returns true if the input is valid.
    pub(super) fn validate(&mut self, ctx: &RenderContext) -> bool {
        self.date = self.parsed_date(ctx);
        self.error = self.refusal(&self.trimmed_value(), ctx);
        self.error.is_none()
    }

    /// Says why the field doesn't take `typed`, if it doesn't.
    pub(super) fn refusal(&self, typed: &str, ctx: &RenderContext) -> Option<String> {
        if typed.trim().is_empty() {
            return self.required.then(|| "This is required.".to_owned());
        }
        let error = match &self.input {
            Input::Line(LineKind::Date | LineKind::StartDate | LineKind::PastDate, _) => {
                self.parse_date(typed, ctx).and_then(Result::err)
            }
            Input::Line(LineKind::Points, _) => format::parse_points(typed).err(),
            Input::Body(editor) => editor.too_long(),
            Input::Picker(picker) => picker.ambiguity(),
            _ => None,
        };
        error.or_else(|| self.check.as_ref().and_then(|check| check(typed).err())).map(|message| text::clean(&message))
    }

    pub(super) fn parsed_paths(&self) -> Vec<PathBuf> {
        split_paths(&self.trimmed_value()).iter().map(|path| files::expand_tilde(path)).collect()
    }
}

/// Formats a timestamp for a date field, using the shortest format that parses back to the same timestamp.
pub(super) fn format_date_input(ms: i64, zone: &TimeZone) -> String {
    let Ok(time) = Timestamp::from_millisecond(ms) else { return String::new() };
    let local = time.to_zoned_datetime(zone.clone());
    ["%Y-%m-%d %H:%M", "%Y-%m-%d %H:%M:%S"]
        .map(|pattern| local.strftime(pattern).to_string())
        .into_iter()
        .find(|typed| dates::parse(typed, zone, ms) == Ok(ms))
        .unwrap_or_else(|| format::rfc3339(ms))
}

/// Splits a line into paths like a shell does. Spaces that are quoted or escaped with a backslash stay in the path.
pub(in crate::widgets) fn split_paths(line: &str) -> Vec<PathBuf> {
    lectern_base::platform::shell::split(lectern_base::platform::System::CURRENT, line)
        .into_iter()
        .map(PathBuf::from)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn splits_paths_like_a_shell() {
        let read = |line| split_paths(line).iter().map(|path| path.display().to_string()).collect::<Vec<_>>();
        assert_eq!(
            read(r#"a.pdf  'my notes.md' "it's.txt" b\ c.txt"#),
            ["a.pdf", "my notes.md", "it's.txt", "b c.txt"]
        );
        assert_eq!(read("  ''  "), [""; 0]);
        assert_eq!(read("'open"), ["open"]);
    }

    #[test]
    fn formatted_date_round_trips() {
        let zone = TimeZone::get("Europe/Berlin").unwrap();
        for (ms, typed) in [
            (1_790_891_999_000, "2026-10-01 23:59"),
            (1_790_892_000_000, "2026-10-02 00:00"),
            (1_790_892_001_000, "2026-10-02 00:00:01"),
            (1_790_892_001_002, "2026-10-01T22:00:01.002Z"),
        ] {
            assert_eq!(format_date_input(ms, &zone), typed);
            assert_eq!(dates::parse(typed, &zone, 0), Ok(ms));
        }
    }
}
