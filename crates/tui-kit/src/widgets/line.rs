//! A single-line text input for filters, searches, names, paths and passwords.
//!
//! ```
//! use lectern_tui_kit::chord::Chord;
//! use lectern_tui_kit::widgets::{Outcome, Part as _, line::LineInput};
//!
//! let mut line = LineInput::new("ada");
//! assert_eq!(line.key("x".parse::<Chord>().unwrap().event()), Outcome::Changed);
//! assert_eq!(line.text(), "adax");
//! assert_eq!(line.key("enter".parse::<Chord>().unwrap().event()), Outcome::Chosen);
//! ```

use std::ops::Range;

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use ratatui::layout::{Position, Rect};
use ratatui::text::{Line, Span};
use unicode_segmentation::UnicodeSegmentation;

use super::undo::{History, REDO_KEY, UNDO_KEY};
use super::{Outcome, Part};
use crate::action::Action;
use crate::render_context::Canvas;
use crate::text;

/// An editable line of text with a cursor.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LineInput {
    text: String,
    /// The cursor's byte offset in `text`. Always on a character boundary.
    cursor: usize,
    masked: bool,
    /// The text and the cursor around each edit.
    history: History<(String, usize)>,
}

impl LineInput {
    /// Creates an input containing `text`, with the cursor at the end.
    pub fn new(text: &str) -> Self {
        let text = text::clean(text);
        Self { cursor: text.len(), text, ..Self::default() }
    }

    /// Creates an empty input that masks its text, e.g. for a password.
    pub fn secret() -> Self {
        Self { masked: true, ..Self::default() }
    }

    /// Returns the current text.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Replaces the text, moves the cursor to the end, and clears the undo history.
    pub fn set(&mut self, text: &str) {
        *self = Self { masked: self.masked, ..Self::new(text) };
    }

    /// Replaces the text as an edit that can be undone.
    pub fn replace(&mut self, text: &str) {
        self.edit(0..self.text.len(), &text::clean(text));
    }

    /// Replaces `range` with `text`, and moves the cursor behind it.
    fn edit(&mut self, range: Range<usize>, text: &str) {
        if self.text[range.clone()] != *text {
            self.history.record((self.text.clone(), self.cursor));
        }
        self.cursor = range.start + text.len();
        self.text.replace_range(range, text);
    }

    fn insert(&mut self, text: &str) {
        self.edit(self.cursor..self.cursor, text);
    }

    fn delete_to(&mut self, other_end: usize) {
        self.edit(self.cursor.min(other_end)..self.cursor.max(other_end), "");
    }

    fn prev_boundary(&self) -> usize {
        self.text[..self.cursor].grapheme_indices(true).next_back().map_or(0, |(at, _)| at)
    }

    fn next_boundary(&self) -> usize {
        self.text[self.cursor..].graphemes(true).next().map_or(self.cursor, |grapheme| self.cursor + grapheme.len())
    }

    fn word_start(&self) -> usize {
        let words = self.text[..self.cursor].split_word_bound_indices();
        words.rev().find(|(_, word)| !word.trim().is_empty()).map_or(0, |(at, _)| at)
    }

    fn word_end(&self) -> usize {
        let mut words = self.text[self.cursor..].split_word_bound_indices();
        let word = words.find(|(_, word)| !word.trim().is_empty());
        word.map_or(self.text.len(), |(at, word)| self.cursor + at + word.len())
    }

    /// Draws `label` and then the text, scrolled to keep the cursor visible. If `focused`, also places the terminal's
    /// cursor.
    pub fn view(&self, label: &str, area: Rect, canvas: &mut Canvas<'_>, focused: bool) {
        let area = area.intersection(canvas.buf.area);
        if area.is_empty() {
            return;
        }
        let theme = canvas.ctx.theme;
        let label_width = text::width(label);
        let text_width = usize::from(area.width).saturating_sub(label_width + 1);
        let display = |part: &str| {
            if self.masked { "*".repeat(part.graphemes(true).count()) } else { part.to_owned() }
        };
        let (before, after) = (display(&self.text[..self.cursor]), display(&self.text[self.cursor..]));
        let before = tail(&before, text_width);
        let column = label_width + text::width(before);
        canvas.line(
            area,
            Line::from(vec![Span::styled(label.to_owned(), theme.key), Span::raw(before.to_owned()), Span::raw(after)]),
        );
        if focused {
            let column = u16::try_from(column).unwrap_or(u16::MAX).min(area.width - 1);
            canvas.cursor = Some(Position::new(area.x + column, area.y));
        }
    }
}

impl Part for LineInput {
    fn act(&mut self, _action: &Action) -> bool {
        false
    }

    fn text_focus(&self) -> bool {
        true
    }

    /// Handles a key. Enter returns [`Outcome::Chosen`] and Esc returns [`Outcome::Left`].
    fn key(&mut self, key: KeyEvent) -> Outcome {
        let control = key.modifiers.contains(KeyModifiers::CONTROL);
        let alt = key.modifiers.contains(KeyModifiers::ALT);
        match key.code {
            KeyCode::Enter => return Outcome::Chosen,
            KeyCode::Esc => return Outcome::Left,
            KeyCode::Char('a') if control => self.cursor = 0,
            KeyCode::Char('e') if control => self.cursor = self.text.len(),
            KeyCode::Char('u') if control => self.delete_to(0),
            KeyCode::Char('k') if control => self.delete_to(self.text.len()),
            KeyCode::Char('w') if control => self.delete_to(self.word_start()),
            // Some terminals send Ctrl-H for Backspace.
            KeyCode::Char('h') if control => self.delete_to(self.prev_boundary()),
            KeyCode::Char(ch) if !control && !alt && !ch.is_control() => {
                self.insert(&text::clean(ch.encode_utf8(&mut [0; 4])));
            }
            KeyCode::Left if control || alt => self.cursor = self.word_start(),
            KeyCode::Right if control || alt => self.cursor = self.word_end(),
            KeyCode::Left => self.cursor = self.prev_boundary(),
            KeyCode::Right => self.cursor = self.next_boundary(),
            KeyCode::Home => self.cursor = 0,
            KeyCode::End => self.cursor = self.text.len(),
            KeyCode::Backspace if control || alt => self.delete_to(self.word_start()),
            KeyCode::Backspace => self.delete_to(self.prev_boundary()),
            KeyCode::Delete => self.delete_to(self.next_boundary()),
            UNDO_KEY | REDO_KEY => {
                let current = (self.text.clone(), self.cursor);
                let state = if key.code == UNDO_KEY { self.history.undo(current) } else { self.history.redo(current) };
                let Some(state) = state else { return Outcome::Ignored };
                (self.text, self.cursor) = state;
            }
            _ => return Outcome::Ignored,
        }
        Outcome::Changed
    }

    /// Inserts the pasted text. Several lines are joined with spaces.
    fn paste(&mut self, pasted: &str) {
        let lines: Vec<&str> = pasted.lines().filter(|line| !line.is_empty()).collect();
        self.insert(&text::clean(&lines.join(" ").replace('\t', " ")));
    }
}

/// Splits text that was pasted into a title into its first line and the rest. Returns `None` for a single line.
pub(crate) fn split_title(pasted: &str) -> Option<(&str, &str)> {
    let (title, rest) = pasted.trim().split_once('\n')?;
    Some((title, rest.trim_start_matches('\n')))
}

/// Returns the longest suffix of `text` that fits in `width` columns.
fn tail(text: &str, width: usize) -> &str {
    let mut used = 0;
    for (at, grapheme) in text.grapheme_indices(true).rev() {
        used += text::width(grapheme);
        if used > width {
            return &text[at + grapheme.len()..];
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::widgets::testing::{dark, press};

    #[test]
    fn editing_works_on_graphemes_and_words() {
        let mut line = LineInput::new("one e\u{301}two");
        press(&mut line, "left left left backspace");
        assert_eq!(line.text(), "one two");
        press(&mut line, "ctrl-w x");
        assert_eq!(line.text(), "xtwo");
        press(&mut line, "home delete end ctrl-u");
        assert_eq!(line.text(), "");
    }

    #[test]
    fn ctrl_h_acts_as_backspace() {
        let mut line = LineInput::new("sesame");
        press(&mut line, "ctrl-h");
        assert_eq!(line.text(), "sesam");
    }

    #[test]
    fn paste_joins_lines_and_strips_control_characters() {
        let mut line = LineInput::default();
        line.paste("q\u{1b}[2J\nsecond line");
        assert_eq!(line.text(), "q[2J second line");
    }

    #[test]
    fn secret_input_is_masked() {
        let mut line = LineInput::secret();
        line.paste("pass");
        let shown = crate::testkit::render(20, 1, &dark(), |area, canvas| line.view("key ", area, canvas, true));
        assert!(shown.starts_with("key ****") && shown.contains("cursor 8,0"), "{shown}");
    }

    proptest::proptest! {
        #[test]
        fn random_keys_never_panic(
            letters in "\\PC{0,20}",
            keys in proptest::collection::vec(0_usize..12, 0..30),
            width in 0_u16..20,
        ) {
            let names = ["left", "right", "home", "end", "backspace", "delete", "ctrl-w", "ctrl-left", "ctrl-right", "a", "ctrl-k", "ctrl-u"];
            let mut line = LineInput::new(&letters);
            for key in keys {
                press(&mut line, names[key]);
                crate::testkit::render(width, 1, &dark(), |area, canvas| line.view("> ", area, canvas, true));
            }
        }
    }
}
