//! The input for people, sections, groups, team sets and assignments. Typing filters a list, and the arrows pick from it.
//!
//! Typed text is resolved whenever the value is read, so typing ahead of a slow list loses nothing. Text that matches
//! nothing is left to the server, because the list may be out of date or may not show everybody.

use std::cell::Cell;

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use super::candidates::{Candidate, Candidates, Kind};
use crate::chord::Chord;
use crate::operation::Live;
use crate::render_context::{Canvas, RenderContext};
use crate::text;
use crate::widgets::line::LineInput;
use crate::widgets::undo::UNDO_KEY;
use crate::widgets::{Outcome, Part as _};

/// The full height of the list, in rows.
const LIST_ROWS: usize = 5;
/// An error lists at most this many candidates.
const MAX_NAMED: usize = 3;
/// The columns that stay free for typing, after what is already picked.
const TYPING_WIDTH: usize = 16;

#[derive(Default)]
pub(super) struct Picker {
    pub(super) list: Live<Candidates>,
    pub(super) takes_several: bool,
    /// Whether typed text may name something new, so that it is never completed.
    pub(super) takes_new: bool,
    picked: Vec<String>,
    /// The values that each of the latest deleting keys removed, for undoing them.
    removed: Vec<Vec<String>>,
    typed: LineInput,
    /// Whether one of the matches was ticked. The typed text then names nothing itself.
    only_filters: bool,
    /// The position among the matches that the user has moved to.
    highlight: Option<usize>,
    /// The first visible match. Set while drawing.
    first_row: Cell<usize>,
    /// The height of the list. Set while drawing.
    rows: Cell<usize>,
}

impl Picker {
    pub(super) fn new(list: Candidates) -> Self {
        Self { list: Live::new(list), rows: Cell::new(LIST_ROWS), ..Self::default() }
    }

    fn all(&self) -> &[Candidate] {
        self.list.value().map_or(&[], Vec::as_slice)
    }

    fn typed(&self) -> &str {
        self.typed.text().trim()
    }

    /// Returns the candidates that `typed` can mean. The one with exactly this name comes first.
    fn matching(&self, typed: &str) -> Vec<&Candidate> {
        let folded = text::folded(typed);
        let mut found: Vec<&Candidate> = self.all().iter().filter(|it| it.matches(&folded)).collect();
        found.sort_by_key(|it| !it.name.eq_ignore_ascii_case(typed));
        found
    }

    /// Returns the name that `typed` means, or the candidates if it could mean several.
    ///
    /// The list may leave people out, so the start of a username is never completed. Neither is a part of a longer text,
    /// because the user doesn't see which candidate it would become.
    fn resolve(&self, typed: &str) -> Result<String, Vec<&Candidate>> {
        let mut found = self.matching(typed);
        let exact = found.iter().find(|it| it.name == typed);
        if let Some(named) = exact.or_else(|| found.first().filter(|it| it.name.eq_ignore_ascii_case(typed))) {
            return Ok(named.name.clone());
        }

        let is_whole_text = typed == self.typed();
        found.retain(|it| if is_whole_text { it.title_matches(typed) } else { it.has_title(typed) });
        if self.takes_new || found.is_empty() {
            return Ok(typed.to_owned());
        }

        let titled: Vec<&Candidate> = found.iter().copied().filter(|it| it.has_title(typed)).collect();
        match (&found[..], &titled[..]) {
            ([only], _) | (_, [only]) => Ok(only.name.clone()),
            _ => Err(found),
        }
    }

    /// Splits the typed text into the things that it names, as in `ada, ben` or `ada ben`.
    fn typed_parts(&self) -> Vec<&str> {
        let typed = self.typed();
        if typed.is_empty() || self.only_filters {
            return Vec::new();
        }
        if !self.takes_several || !self.matching(typed).is_empty() {
            return vec![typed];
        }

        let names_have_spaces = self.list.query().is_some_and(|list| list.kind == Kind::Sections);
        let mut parts = Vec::new();
        for part in typed.split([',', ';']).map(str::trim).filter(|part| !part.is_empty()) {
            if names_have_spaces || !self.matching(part).is_empty() {
                parts.push(part);
            } else {
                parts.extend(part.split_whitespace());
            }
        }
        parts
    }

    fn highlighted(&self) -> Option<&Candidate> {
        let at = self.highlight?;
        self.matching(self.typed()).get(at).copied()
    }

    /// Returns what is picked, including what the typed text or the highlight stands for.
    pub(super) fn values(&self) -> Vec<String> {
        let pending = match self.highlighted() {
            Some(candidate) if !self.takes_several => return vec![candidate.name.clone()],
            Some(candidate) if !self.typed().is_empty() && !self.only_filters => vec![candidate.name.clone()],
            _ => self.typed_parts().into_iter().map(|it| self.resolve(it).unwrap_or_else(|_| it.to_owned())).collect(),
        };

        let mut values = self.picked.clone();
        for name in pending {
            if !values.iter().any(|value| *value == name || self.find(value).is_some_and(|it| it.name == name)) {
                values.push(name);
            }
        }
        values
    }

    fn find(&self, value: &str) -> Option<&Candidate> {
        self.all().iter().find(|it| it.is(value))
    }

    pub(super) fn set(&mut self, values: Vec<String>) {
        self.picked = values;
        self.removed.clear();
        self.typed.set("");
        self.only_filters = false;
        self.highlight = None;
    }

    /// Asks which one is meant, if the typed text could mean several.
    pub(super) fn ambiguity(&self) -> Option<String> {
        if self.highlight.is_some() {
            return None;
        }
        let several = self.typed_parts().into_iter().find_map(|part| self.resolve(part).err())?;
        let named: Vec<String> = several.iter().take(MAX_NAMED).map(|it| it.label()).collect();
        Some(format!("Which one? {}{}", named.join(", "), if several.len() > MAX_NAMED { " and others" } else { "" }))
    }

    /// Keeps what the highlight stands for, when the focus moves on.
    pub(super) fn leave(&mut self) {
        if self.highlight.is_some() || self.only_filters {
            self.set(self.values());
        }
    }

    /// Picks the match at `at`. If several can be picked, this also unpicks it.
    fn pick(&mut self, at: usize) {
        let Some(candidate) = self.matching(self.typed()).get(at).copied().cloned() else { return };
        if !self.takes_several {
            return self.set(vec![candidate.name]);
        }

        self.removed.clear();
        match self.picked.iter().position(|value| candidate.is(value)) {
            Some(picked) => drop(self.picked.remove(picked)),
            None => self.picked.push(candidate.name),
        }

        // A filter with a single match has nothing more to offer.
        if self.typed().is_empty() || self.matching(self.typed()).len() > 1 {
            self.highlight = Some(at);
            self.only_filters = true;
        } else {
            self.set(self.picked.clone());
        }
    }

    /// Picks the match in a visible row of the list. Returns false if the list has no such row.
    pub(super) fn click(&mut self, row: usize) -> bool {
        let at = self.first_row.get() + row;
        let is_row = row < self.rows.get() && at < self.matching(self.typed()).len();
        if is_row {
            self.pick(at);
        }
        is_row
    }

    /// Moves the highlight. Past either end of the list, the key is left to the form, which moves the focus.
    pub(super) fn move_highlight(&mut self, is_down: bool) -> Outcome {
        let count = self.matching(self.typed()).len();
        let before = self.highlight;
        self.highlight = match before {
            _ if is_down => Some(before.map_or(0, |at| at + 1)).filter(|at| *at < count),
            Some(at) => at.checked_sub(1),
            None => None,
        };
        if self.highlight.is_some() || (before.is_some() && !is_down) { Outcome::Changed } else { Outcome::Ignored }
    }

    /// Picks the next or the previous candidate, as in a choice field. Nothing is picked between the last and the first.
    fn step(&mut self, is_forward: bool) {
        let all = self.all();
        let stops = all.len() + 1;
        let current = self.picked.first().and_then(|value| all.iter().position(|it| it.is(value)));
        let next = (current.unwrap_or(all.len()) + if is_forward { 1 } else { all.len() }) % stops;
        self.set(all.get(next).map(|it| it.name.clone()).into_iter().collect());
    }

    /// Removes the picked values from index `first` on.
    fn remove_from(&mut self, first: usize) {
        if first < self.picked.len() {
            self.removed.push(self.picked.split_off(first));
        }
        self.highlight = None;
    }

    fn enter(&mut self) -> Outcome {
        if let Some(at) = self.highlight {
            self.pick(at);
        } else if self.ambiguity().is_some() {
            return self.move_highlight(true);
        } else if self.takes_several && !self.typed().is_empty() {
            self.set(self.values());
        } else {
            return Outcome::Chosen;
        }
        Outcome::Changed
    }

    pub(super) fn key(&mut self, key: KeyEvent) -> Outcome {
        let is_blank = self.typed.text().is_empty();
        let can_step = is_blank && !self.takes_several && !self.all().is_empty();
        match (key.code, self.highlight) {
            (KeyCode::Enter, _) => return self.enter(),
            // On the way to the next field, the arrow must not replace what is picked.
            (KeyCode::Down, None) if can_step && !self.picked.is_empty() => return Outcome::Ignored,
            (KeyCode::Down | KeyCode::Up, _) => return self.move_highlight(key.code == KeyCode::Down),
            (KeyCode::Char(' '), Some(at)) => self.pick(at),
            (KeyCode::Char(' '), None) if is_blank && self.takes_several => return self.move_highlight(true),
            (KeyCode::Right | KeyCode::Char(' '), _) if can_step => self.step(true),
            (KeyCode::Left, _) if can_step => self.step(false),
            (KeyCode::Backspace | KeyCode::Delete, _) if is_blank => {
                self.remove_from(self.picked.len().saturating_sub(1));
            }
            (KeyCode::Char('u'), _) if is_blank && key.modifiers == KeyModifiers::CONTROL => self.remove_from(0),
            (UNDO_KEY, _) if !self.removed.is_empty() => self.picked.extend(self.removed.pop().unwrap_or_default()),
            (KeyCode::Char(',' | ';'), _) if self.takes_several && self.ambiguity().is_none() => {
                self.set(self.values());
            }
            _ => {
                if Chord::of(&key).is_character() {
                    self.start_typing();
                }
                let outcome = self.typed.key(key);
                if outcome == Outcome::Changed {
                    self.highlight = None;
                }
                return outcome;
            }
        }
        Outcome::Changed
    }

    pub(super) fn paste(&mut self, pasted: &str) {
        self.start_typing();
        self.typed.paste(&pasted.lines().collect::<Vec<_>>().join(", "));
    }

    fn start_typing(&mut self) {
        // Typing after a tick starts the next name.
        if std::mem::take(&mut self.only_filters) && self.highlight.is_some() {
            self.typed.replace("");
        }

        self.removed.clear();
        self.highlight = None;
        if !self.takes_several {
            self.picked.clear();
        }
    }

    /// Lists values in at most `width` columns, or counts them if that is too narrow.
    fn summary(&self, values: &[String], width: usize) -> String {
        let list = |label: fn(&Candidate) -> String| {
            let labels = values.iter().map(|value| self.find(value).map_or_else(|| text::clean(value), label));
            labels.collect::<Vec<_>>().join(", ")
        };
        let lists = [list(Candidate::label), list(|it| text::clean(&it.name))];
        let fitting = lists.into_iter().find(|list| text::width(list) <= width || values.len() == 1);
        fitting.unwrap_or_else(|| format!("{} picked", values.len()))
    }

    /// Draws the row with the value and the typed text.
    pub(super) fn view(&self, area: Rect, canvas: &mut Canvas<'_>, focused: bool) {
        let (ctx, width) = (canvas.ctx, usize::from(area.width));
        if !focused {
            canvas.line(area, Line::raw(self.summary(&self.values(), width)));
        } else if self.takes_several && !self.picked.is_empty() {
            let picked = self.summary(&self.picked, width.saturating_sub(TYPING_WIDTH));
            self.typed.view(&format!("{picked}, "), area, canvas, true);
        } else {
            self.typed.view("", area, canvas, true);
            if self.typed.text().is_empty() {
                canvas.line(area, Line::from(Span::styled(self.summary(&self.values(), width), ctx.theme.selected)));
            }
        }
    }

    /// Returns the rows of the list, or a line that says why there are none.
    pub(super) fn list_lines(&self, width: u16, max_rows: usize, ctx: &RenderContext) -> Vec<Line<'static>> {
        let found = self.matching(self.typed());
        if found.is_empty() {
            return self.empty_note(ctx).iter().flat_map(|note| text::wrapped(note, width, ctx.theme.dim)).collect();
        }

        let rows = max_rows.clamp(1, LIST_ROWS);
        self.rows.set(rows);

        let at = self.highlight.unwrap_or(0);
        let first = self.first_row.get().clamp((at + 1).saturating_sub(rows), at);
        self.first_row.set(first);

        let values = self.values();
        let row = |(index, candidate): (usize, &&Candidate)| {
            let mark = match (self.takes_several, values.iter().any(|value| candidate.is(value))) {
                (true, true) => "[x]",
                (true, false) => "[ ]",
                (false, true) if ctx.plain => "(*)",
                (false, true) => "(•)",
                (false, false) => "( )",
            };
            let is_highlighted = self.highlight == Some(index);
            let pointer = if is_highlighted { ctx.glyphs.pointer } else { " " };
            let style = if is_highlighted { ctx.theme.selected } else { Style::new() };
            Line::from(Span::styled(format!("{pointer} {mark} {}", candidate.label()), style))
        };
        let mut lines: Vec<Line<'static>> = found.iter().enumerate().skip(first).take(rows).map(row).collect();

        let keys = match (self.takes_several, self.picked.is_empty()) {
            (true, _) => "down and space tick",
            (false, true) => "down picks",
            (false, false) => "left and right pick",
        };
        let count = if found.len() > rows { format!("{} in all; ", found.len()) } else { String::new() };
        lines.push(Line::styled(format!("  {count}typing filters, {keys}"), ctx.theme.dim));
        lines
    }

    fn empty_note(&self, ctx: &RenderContext) -> Option<String> {
        if let Some(failure) = self.list.remote().failure() {
            Some(text::clean(&format!("No list, but you can type the name. {}", failure.sentence())))
        } else if self.list.value().is_none() {
            Some(format!("Loading{}", ctx.glyphs.ellipsis))
        } else if self.takes_new {
            None
        } else if self.typed().is_empty() {
            Some("There is nothing to pick yet.".into())
        } else {
            let unknown = self.values().into_iter().find(|value| self.find(value).is_none())?;
            Some(text::clean(&format!("\"{unknown}\" is not in the list, so it is used as typed.")))
        }
    }
}
