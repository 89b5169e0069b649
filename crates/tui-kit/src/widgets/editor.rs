//! A multi-line text editor, used for answers, feedback and announcements.
//!
//! The key bindings come from `ratatui-textarea`. The arrow keys and `ctrl-left` move the cursor, and holding Shift
//! selects text. `ctrl-c` copies, `ctrl-x` cuts and `ctrl-y` pastes the cut text. `ctrl-u` deletes to the start of the
//! line. Undo and redo are actions (see [`crate::action::EDITING`]). Esc returns [`Outcome::Left`] for the screen
//! to handle.
//!
//! ```
//! use lectern_tui_kit::chord::Chord;
//! use lectern_tui_kit::widgets::{Outcome, Part, editor::Editor};
//!
//! let mut editor = Editor::new("first\n");
//! let before = editor.revision();
//! assert_eq!(editor.key("x".parse::<Chord>().unwrap().event()), Outcome::Changed);
//! assert_eq!(editor.text(), "first\nx");
//! assert!(editor.revision() > before);
//! ```

use std::cell::{Cell, RefCell};

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use ratatui::layout::{Position, Rect};
use ratatui::style::{Modifier, Style};
use ratatui::text::Line;
use tui_textarea::{CursorMove, TextArea, WrapMode};

use super::undo::{REDO_KEY, UNDO_KEY};
use super::{Outcome, Part};
use crate::action::{Action, REDO, UNDO};
use crate::render_context::Canvas;
use crate::text;

/// The maximum number of edits that can be undone.
const UNDO_STEPS: usize = 1_000;
/// The number of rows to scroll per step of the mouse wheel.
const WHEEL_ROWS: i16 = 3;

/// An editable text with a cursor. Long lines are wrapped for display only.
///
/// Drawing only processes the visible rows. However, each key press makes the text area wrap the whole text again,
/// which takes about 2 ms for 100 KB.
pub struct Editor {
    /// In a `RefCell` so that `view` can adjust the scroll position.
    area: RefCell<TextArea<'static>>,
    /// The text as it was before [`Editor::replace`], kept so that the replacement can be undone.
    replaced: Option<TextArea<'static>>,
    placeholder: String,
    read_only: bool,
    max_bytes: Option<usize>,
    revision: u64,
    copied: Option<String>,
    /// Why the last input was refused. Cleared when the text changes.
    refused: Option<String>,
    /// The area that `view` last drew into.
    drawn: Cell<Rect>,
}

impl Default for Editor {
    fn default() -> Self {
        Self::new("")
    }
}

impl std::fmt::Debug for Editor {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Editor")
            .field("lines", &self.area.borrow().lines().len())
            .field("revision", &self.revision)
            .finish_non_exhaustive()
    }
}

impl Editor {
    /// Creates an editor containing `text`, with the cursor at the end.
    pub fn new(text: &str) -> Self {
        Self {
            area: RefCell::new(new_text_area(text)),
            replaced: None,
            placeholder: String::new(),
            read_only: false,
            max_bytes: None,
            revision: 0,
            copied: None,
            refused: None,
            drawn: Cell::new(Rect::ZERO),
        }
    }

    /// Creates an editor for reading and copying `text`, with the cursor at the start.
    pub fn read_only(text: &str) -> Self {
        let mut editor = Self { read_only: true, ..Self::new(text) };
        editor.area.get_mut().move_cursor(CursorMove::Jump(0, 0));
        editor
    }

    /// Sets the placeholder, which is shown dimmed while the editor is empty.
    #[must_use]
    pub fn placeholder(mut self, hint: impl Into<String>) -> Self {
        self.placeholder = hint.into();
        self
    }

    /// Sets the maximum length of the text, in bytes.
    ///
    /// The user can type past the limit and shorten the text later. While the text is too long, the editor shows a
    /// notice and [`Self::excess`] returns the number of extra bytes. A paste is refused if the resulting text would
    /// exceed twice the limit.
    #[must_use]
    pub fn max_bytes(mut self, bytes: usize) -> Self {
        self.max_bytes = Some(bytes);
        self
    }

    /// Sets whether the text can only be read and copied.
    pub fn set_read_only(&mut self, read_only: bool) {
        self.read_only = read_only;
    }

    /// Returns the current text.
    pub fn text(&self) -> String {
        self.area.borrow().lines().join("\n")
    }

    /// Returns true if the editor contains no text.
    pub fn is_empty(&self) -> bool {
        self.area.borrow().is_empty()
    }

    /// Returns the length of the text in bytes.
    pub fn len(&self) -> usize {
        let area = self.area.borrow();
        let lines = area.lines();
        lines.iter().map(String::len).sum::<usize>() + lines.len() - 1
    }

    /// Replaces the text, for example with a loaded draft, and clears the undo history.
    pub fn set_text(&mut self, text: &str) {
        self.area = RefCell::new(new_text_area(text));
        self.replaced = None;
        self.changed();
    }

    /// Replaces the text as an edit that can be undone. Used for text from the user's external editor.
    pub fn replace(&mut self, text: &str) {
        // Swap the whole text area. The text area's selections and cursor jumps use 16-bit positions, so "select all
        // and overwrite" would miss the end of a long text.
        self.replaced = Some(std::mem::replace(self.area.get_mut(), new_text_area(text)));
        self.changed();
    }

    /// Returns a counter that increases with every edit. If the counter is unchanged, so is the text.
    pub fn revision(&self) -> u64 {
        self.revision
    }

    fn changed(&mut self) {
        self.revision += 1;
        self.refused = None;
    }

    /// Returns the text that was copied or cut since the last call. Pass this text to [`crate::screen::KitWork::Copy`].
    pub fn take_copied(&mut self) -> Option<String> {
        self.copied.take()
    }

    /// Returns how many bytes the text is over the limit, or `None` if it fits.
    pub fn excess(&self) -> Option<usize> {
        self.len().checked_sub(self.max_bytes?).filter(|bytes| *bytes > 0)
    }

    /// Returns a warning if a paste was refused or the text is too long. `view` shows the warning in the last row.
    pub fn notice(&self) -> Option<String> {
        self.refused.clone().or_else(|| self.too_long())
    }

    /// Returns an error message if the text is too long to send.
    pub fn too_long(&self) -> Option<String> {
        let (excess, limit) = (self.excess()?, self.max_bytes?);
        Some(format!("Too long by {}; {} can be sent.", format_size(excess), format_size(limit)))
    }

    /// Returns the cursor, selection, scroll position and other state that can change without an edit to the text.
    fn view_state(&self) -> impl PartialEq + use<> {
        let area = self.area.borrow();
        (area.cursor(), area.selection_range(), area.scroll_offset(), self.refused.is_some())
    }

    /// Pastes on a new line below the text.
    pub(crate) fn paste_below(&mut self, pasted: &str) {
        let area = self.area.get_mut();
        area.cancel_selection();
        area.move_cursor(CursorMove::Bottom);
        area.move_cursor(CursorMove::End);

        let line_break = if area.cursor().1 == 0 { "" } else { "\n" };
        self.paste(&format!("{line_break}{pasted}"));
    }

    /// Returns a `CursorMove` that jumps to the text position under the mouse pointer.
    fn jump_to_pointer(&self, event: MouseEvent) -> CursorMove {
        let (drawn, area) = (self.drawn.get(), self.area.borrow());
        let row = usize::from(area.scroll_offset().0) + usize::from(event.row - drawn.y);
        let at = area.screen_to_data(row, usize::from(event.column - drawn.x));
        let to_u16 = |number| u16::try_from(number).unwrap_or(u16::MAX);
        CursorMove::Jump(to_u16(at.0), to_u16(at.1))
    }

    /// Draws the rows around the cursor. If `focused` is set, also positions the terminal's cursor.
    pub fn view(&self, area: Rect, canvas: &mut Canvas<'_>, focused: bool) {
        let area = area.intersection(canvas.buf.area);
        let area = self.view_notice(area, canvas);
        self.drawn.set(area);
        if area.is_empty() {
            return;
        }
        // Reserve the last column for the cursor at the end of a full row.
        let text_rect = Rect { width: area.width.saturating_sub(1).max(1), ..area };
        self.view_text(text_rect, canvas);
        self.view_markers(area, canvas);
        if self.is_empty() {
            let dim = canvas.ctx.theme.dim;
            // Use italics, so that the placeholder isn't mistaken for typed text.
            canvas.lines(
                text_rect,
                text::wrapped(&self.placeholder, text_rect.width, dim.add_modifier(Modifier::ITALIC)),
            );
        }
        if focused {
            let text_area = self.area.borrow();
            let at = text_area.screen_cursor();
            let row = at.row.saturating_sub(text_area.scroll_offset().0.into());
            canvas.cursor = Some(Position::new(
                u16::try_from(at.col).unwrap_or(u16::MAX).min(area.width - 1) + area.x,
                u16::try_from(row).unwrap_or(u16::MAX).min(area.height - 1) + area.y,
            ));
        }
    }

    /// Marks text that is scrolled out of view.
    fn view_markers(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let text_area = self.area.borrow();
        let top = usize::from(text_area.scroll_offset().0);
        let below = top + usize::from(area.height);

        // A row beyond the text is taken as its last row.
        let goes_on = text_area.screen_to_data(below, 0) != text_area.screen_to_data(below - 1, 0);
        canvas.scroll_markers(area, top > 0, goes_on);
    }

    /// Draws the text. If earlier rows are scrolled out of view while there is empty space below the text, scrolls up
    /// to fill that space.
    ///
    /// The text area only scrolls to follow the cursor, so such space appears when the screen grows or the text
    /// shrinks.
    fn view_text(&self, text_rect: Rect, canvas: &mut Canvas<'_>) {
        let mut area = self.area.borrow_mut();
        canvas.draw(&*area, text_rect);
        let top = usize::from(area.scroll_offset().0);
        let cursor = area.cursor();
        let (Ok(row), Ok(column)) = (u16::try_from(cursor.0), u16::try_from(cursor.1)) else { return };
        if top == 0 {
            return;
        }
        area.move_cursor(CursorMove::Bottom);
        area.move_cursor(CursorMove::End);
        let rows = area.screen_cursor().row + 1;
        let empty = (top + usize::from(text_rect.height)).saturating_sub(rows).min(top);
        if let Ok(up) = i16::try_from(empty) {
            area.scroll((-up, 0));
        }
        area.move_cursor(CursorMove::Jump(row, column));
        if empty > 0 {
            canvas.clear(text_rect);
            canvas.draw(&*area, text_rect);
        }
    }

    /// Draws the notice, if any, in the last row and returns the remaining area. Skips the notice if `area` has only
    /// one row.
    fn view_notice(&self, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
        let Some(notice) = self.notice().filter(|_| area.height > 1) else { return area };
        let warn = canvas.ctx.theme.warn;
        canvas.line(Rect { y: area.bottom() - 1, height: 1, ..area }, Line::styled(notice, warn));
        Rect { height: area.height - 1, ..area }
    }
}

impl Part for Editor {
    /// Handles the undo and redo actions. Returns false for any other action.
    fn act(&mut self, action: &Action) -> bool {
        let area = self.area.get_mut();
        let changed = match *action {
            UNDO if self.read_only => false,
            UNDO => {
                area.undo()
                    || self.replaced.take().is_some_and(|before| {
                        *area = before;
                        true
                    })
            }
            REDO => !self.read_only && area.redo(),
            _ => return false,
        };
        if changed {
            self.changed();
        }
        true
    }

    /// Returns true if keys are treated as text, which is the case unless the editor is read-only.
    fn text_focus(&self) -> bool {
        !self.read_only
    }

    /// Handles a key. Esc returns [`Outcome::Left`] and changes nothing.
    fn key(&mut self, key: KeyEvent) -> Outcome {
        let key = normalize_key(key);
        if key.code == KeyCode::Esc {
            return Outcome::Left;
        }
        if matches!(key.code, UNDO_KEY | REDO_KEY) {
            let before = self.revision;
            self.act(if key.code == UNDO_KEY { &UNDO } else { &REDO });
            return if self.revision == before { Outcome::Ignored } else { Outcome::Changed };
        }

        let is_unsafe_char =
            matches!(key.code, KeyCode::Char(letter) if text::clean_body(letter.encode_utf8(&mut [0; 4])).is_empty());
        if is_unsafe_char || (self.read_only && !is_read_only_key(&key)) {
            return Outcome::Ignored;
        }
        let before = self.view_state();
        let selected = self.area.borrow().selection_range().is_some_and(|(start, end)| start != end);
        let modified = match (key.code, key.modifiers) {
            // Delete to the start of the line, as the other input fields do. By default, the text area treats ctrl-u as
            // undo.
            (KeyCode::Char('u'), KeyModifiers::CONTROL) => self.area.get_mut().delete_line_by_head(),
            _ => self.area.get_mut().input(key),
        };
        if selected && is_copy_or_cut(&key) {
            self.copied = Some(self.area.get_mut().yank_text());
        }
        if modified {
            self.changed();
        }
        if modified || self.view_state() != before { Outcome::Changed } else { Outcome::Ignored }
    }

    /// Inserts pasted text, with control characters removed.
    fn paste(&mut self, pasted: &str) {
        if self.read_only {
            return;
        }
        let pasted = text::clean_body(&pasted.replace("\r\n", "\n").replace('\r', "\n"));
        if let Some(limit) = self.max_bytes
            && self.len() + pasted.len() > limit.saturating_mul(2)
        {
            let (pasted, limit) = (format_size(pasted.len()), format_size(limit));
            self.refused = Some(format!("A paste of {pasted} is too long. The limit is {limit}."));
            return;
        }
        if self.area.get_mut().insert_str(pasted) {
            self.changed();
        }
    }

    /// Handles a mouse event: a click moves the cursor, dragging selects, and the wheel scrolls.
    fn mouse(&mut self, event: MouseEvent) -> Outcome {
        let drawn = self.drawn.get();
        if !drawn.contains(Position::new(event.column, event.row)) {
            return Outcome::Ignored;
        }
        let before = self.view_state();
        let to_pointer = self.jump_to_pointer(event);
        let area = self.area.get_mut();
        match event.kind {
            MouseEventKind::ScrollDown => area.scroll((WHEEL_ROWS, 0)),
            MouseEventKind::ScrollUp => area.scroll((-WHEEL_ROWS, 0)),
            MouseEventKind::Down(MouseButton::Left) => {
                area.cancel_selection();
                area.move_cursor(to_pointer);
            }
            MouseEventKind::Drag(MouseButton::Left) => {
                if !area.is_selecting() {
                    area.start_selection();
                }
                area.move_cursor(to_pointer);
            }
            _ => return Outcome::Ignored,
        }
        if self.view_state() == before { Outcome::Ignored } else { Outcome::Changed }
    }
}

fn new_text_area(text: &str) -> TextArea<'static> {
    let mut area = TextArea::new(text::clean_body(text).split('\n').map(str::to_owned).collect());
    area.set_max_histories(UNDO_STEPS);
    area.set_wrap_mode(WrapMode::WordOrGlyph);
    // Use the terminal's own cursor. Moving it takes fewer bytes of output than drawing a custom cursor would.
    area.set_cursor_style(Style::new());
    area.set_cursor_line_style(Style::new());
    area.set_selection_style(Style::new().add_modifier(Modifier::REVERSED));
    area.move_cursor(CursorMove::Bottom);
    area.move_cursor(CursorMove::End);
    area
}

/// Maps `ctrl-j` to Enter. Terminals send `ctrl-j` for Ctrl-Enter, and without this mapping the text area would delete
/// part of the line.
fn normalize_key(key: KeyEvent) -> KeyEvent {
    match key.code {
        KeyCode::Char('j') if key.modifiers == KeyModifiers::CONTROL => KeyCode::Enter.into(),
        _ => key,
    }
}

fn is_copy_or_cut(key: &KeyEvent) -> bool {
    key.modifiers.contains(KeyModifiers::CONTROL) && matches!(key.code, KeyCode::Char('c' | 'x'))
}

/// Returns true if the key only navigates or copies, and can't change the text.
fn is_read_only_key(key: &KeyEvent) -> bool {
    match key.code {
        KeyCode::Left
        | KeyCode::Right
        | KeyCode::Up
        | KeyCode::Down
        | KeyCode::Home
        | KeyCode::End
        | KeyCode::PageUp
        | KeyCode::PageDown => true,
        KeyCode::Char(letter) if key.modifiers.contains(KeyModifiers::CONTROL) => "npfbaecv".contains(letter),
        KeyCode::Char(letter) if key.modifiers.contains(KeyModifiers::ALT) => "fbnpv<>[]".contains(letter),
        _ => false,
    }
}

fn format_size(count: usize) -> String {
    text::size(u64::try_from(count).unwrap_or(u64::MAX))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::render_context::RenderContext;
    use crate::testkit::render;
    use crate::theme::ThemeName;
    use crate::widgets::testing::{dark, mouse, press};

    fn render_editor(editor: &Editor, width: u16, height: u16) -> String {
        render(width, height, &dark(), |area, canvas| editor.view(area, canvas, true))
    }

    #[test]
    fn revision_increases_only_when_text_is_changed() {
        let mut editor = Editor::new("one");
        assert_eq!((press(&mut editor, "left"), editor.revision()), (Outcome::Changed, 0));
        assert_eq!((press(&mut editor, "f5"), editor.revision()), (Outcome::Ignored, 0));
        press(&mut editor, "x enter y");
        assert_eq!((editor.text().as_str(), editor.revision()), ("onx\nye", 3));
        for _ in 0..3 {
            editor.act(&UNDO);
        }
        assert_eq!((editor.text().as_str(), editor.revision()), ("one", 6));
        editor.act(&REDO);
        assert_eq!((editor.text().as_str(), editor.revision()), ("onxe", 7));
        assert_eq!((press(&mut editor, "esc"), editor.revision()), (Outcome::Left, 7));
    }

    #[test]
    fn paste_keeps_newlines_and_strips_control_characters() {
        let mut editor = Editor::new("");
        editor.paste("a\u{1b}[2Jb\r\nc\rd\u{200b}\n");
        assert_eq!(editor.text(), "a[2Jb\nc\nd\n");
        assert_eq!(editor.len(), editor.text().len());
    }

    #[test]
    fn copied_text_is_returned_once() {
        let mut editor = Editor::new("one two");
        assert_eq!((press(&mut editor, "ctrl-c"), editor.take_copied()), (Outcome::Ignored, None));
        press(&mut editor, "shift-left shift-left ctrl-c");
        assert_eq!((editor.take_copied().as_deref(), editor.take_copied()), (Some("wo"), None));
        assert_eq!(editor.text(), "one two");
        press(&mut editor, "shift-home ctrl-x");
        assert_eq!(editor.take_copied().as_deref(), Some("one t"));
        assert_eq!(editor.text(), "wo");
    }

    #[test]
    fn overlong_text_is_kept_with_warning() {
        let mut editor = Editor::new("").max_bytes(4);
        editor.paste("abcd");
        assert_eq!(editor.notice(), None);
        press(&mut editor, "e");
        assert_eq!((editor.text().as_str(), editor.excess()), ("abcde", Some(1)));
        assert!(render_editor(&editor, 40, 3).contains("Too long by 1 B; 4 B can be sent."));
        editor.paste("fghi");
        assert_eq!(editor.text(), "abcde");
        assert!(editor.notice().unwrap().contains("is too long"));
        press(&mut editor, "backspace");
        assert_eq!((editor.text().as_str(), editor.notice()), ("abcd", None));
    }

    #[test]
    fn read_only_editor_ignores_edits() {
        let mut editor = Editor::read_only("one");
        editor.paste("x");
        for key in
            ["x", "enter", "tab", "backspace", "delete", "ctrl-k", "ctrl-j", "ctrl-w", "ctrl-x", "ctrl-y", "alt-d"]
        {
            assert_eq!(press(&mut editor, key), Outcome::Ignored, "{key}");
        }
        assert_eq!(press(&mut editor, "end"), Outcome::Changed);
        assert_eq!((editor.text().as_str(), editor.revision()), ("one", 0));
        assert!(!editor.text_focus());
    }

    #[test]
    fn replace_can_be_undone_but_set_text_cannot() {
        let mut editor = Editor::new("one");
        editor.replace("two\nlines");
        assert_eq!(editor.text(), "two\nlines");
        editor.act(&UNDO);
        assert_eq!(editor.text(), "one");
        editor.set_text("three");
        editor.act(&UNDO);
        assert_eq!(editor.text(), "three");
    }

    #[test]
    fn wraps_long_lines_with_cursor_at_end() {
        let picture = render_editor(&Editor::new("one two three"), 9, 3);
        assert_eq!(picture, "one two\nthree\n---\ncursor 5,1\n");
        let full = render_editor(&Editor::new("abcdefgh"), 9, 3);
        assert!(full.contains("cursor 8,0"), "{full}");
        let hint = render_editor(&Editor::new("").placeholder("Write here."), 20, 2);
        assert_eq!(hint, "Write here.\n---\n0: 0..11 italic\ncursor 0,0\n");
    }

    #[test]
    fn handles_click_drag_and_wheel() {
        let lines: Vec<String> = (0..50).map(|line| format!("line {line}")).collect();
        let mut editor = Editor::new(&lines.join("\n"));
        assert!(render_editor(&editor, 20, 5).starts_with("line 45"));
        assert_eq!(editor.mouse(mouse(MouseEventKind::ScrollUp, 1, 1)), Outcome::Changed);
        assert!(render_editor(&editor, 20, 5).starts_with("line 42"));
        editor.mouse(mouse(MouseEventKind::Down(MouseButton::Left), 0, 1));
        editor.mouse(mouse(MouseEventKind::Drag(MouseButton::Left), 4, 1));
        assert!(render_editor(&editor, 20, 5).contains("1: 0..4 reversed"));
        press(&mut editor, "x");
        assert!(editor.text().contains("line 42\nx 43\nline 44"));
        assert_eq!(editor.mouse(mouse(MouseEventKind::Down(MouseButton::Left), 0, 9)), Outcome::Ignored);
    }

    #[test]
    fn scrolls_up_to_fill_empty_rows() {
        let mut editor = Editor::new("1\n2\n3\n4\n5\n6");
        press(&mut editor, "shift-up");
        let picture = render_editor(&editor, 9, 2);
        assert!(picture.starts_with("4       ▲\n5       ▼") || picture.starts_with("5       ▲\n6\n"), "{picture}");
        let picture = render_editor(&editor, 9, 4);
        assert!(picture.starts_with("3       ▲\n4\n5\n6\n---\n") && picture.ends_with("cursor 1,2\n"), "{picture}");
        assert_eq!((press(&mut editor, "ctrl-c"), editor.take_copied().as_deref()), (Outcome::Changed, Some("\n6")));
        press(&mut editor, "down backspace backspace");
        let picture = render_editor(&editor, 9, 4);
        assert!(picture.starts_with("2       ▲\n3\n4\n5\n---"), "{picture}");
    }

    #[test]
    fn only_one_cell_is_redrawn_when_a_character_is_appended() {
        let mut editor = Editor::new("one\ntwo");
        let frame = |editor: &Editor| {
            let mut buf = ratatui::buffer::Buffer::empty(Rect::new(0, 0, 80, 24));
            editor.view(buf.area, &mut Canvas::new(&mut buf, &dark()), true);
            buf
        };
        let before = frame(&editor);
        press(&mut editor, "x");
        assert_eq!(before.diff(&frame(&editor)).len(), 1);
    }

    /// These texts are too long for the text area's 16-bit positions.
    #[test]
    fn replaces_and_restores_very_long_text() {
        let long = "z".repeat(70_000);
        let many = "line\n".repeat(70_000);
        for before in [long.as_str(), many.as_str()] {
            let mut editor = Editor::new(before);
            editor.replace("mine");
            assert_eq!(editor.text(), "mine");
            press(&mut editor, "!");
            assert!(editor.act(&UNDO));
            assert_eq!(editor.text(), "mine");
            assert!(editor.act(&UNDO));
            assert!(editor.text() == before, "undo restores the previous text");
        }
    }

    #[test]
    fn ctrl_u_deletes_to_line_start() {
        let mut editor = Editor::new("first\nsecond");
        press(&mut editor, "ctrl-u");
        assert_eq!(editor.text(), "first\n");
        editor.act(&UNDO);
        assert_eq!(editor.text(), "first\nsecond");
        editor.act(&REDO);
        assert_eq!(editor.text(), "first\n");
    }

    #[test]
    fn editor_matches_snapshots() {
        let text = "# Safety\n\nA log that is replicated by a majority survives any minority, and what a reader may see meanwhile \
                    is what a majority has seen.\n\n- 漢字 take two columns\n\ttabs take four";
        let mut editor = Editor::new(text).max_bytes(100);
        press(&mut editor, "up up home shift-up shift-up");
        insta::assert_snapshot!("editor_80x24", render_editor(&editor, 80, 24));
        insta::assert_snapshot!("editor_40x12", render_editor(&editor, 40, 12));
        let ctx = RenderContext::new(ThemeName::Mono, true);
        let plain = render(40, 12, &ctx, |area, canvas| editor.view(area, canvas, true));
        insta::assert_snapshot!("editor_40x12_plain", plain);
    }

    proptest::proptest! {
        #[test]
        fn random_keys_and_sizes_never_panic(
            text in "[a-c漢\u{301}\t \n]{0,80}",
            steps in proptest::collection::vec((0_usize..24, 0_u16..60, 0_u16..20), 0..40),
        ) {
            let names = [
                "a", "enter", "backspace", "delete", "left", "right", "up", "down", "pageup", "pagedown", "home", "end",
                "shift-left", "shift-down", "ctrl-x", "ctrl-y", "ctrl-u", "ctrl-r", "ctrl-k", "ctrl-w", "tab", "alt-d",
            ];
            let mut editor = Editor::new(&text).max_bytes(60).placeholder("Write here.");
            for (step, width, height) in steps {
                match names.get(step) {
                    Some(key) => drop(press(&mut editor, key)),
                    None if step % 2 == 0 => editor.paste("two\nlines"),
                    None => {
                        for kind in [MouseEventKind::Down(MouseButton::Left), MouseEventKind::ScrollDown, MouseEventKind::ScrollUp] {
                            editor.mouse(mouse(kind, width / 2, height / 2));
                        }
                    }
                }
                render_editor(&editor, width, height);
                proptest::prop_assert_eq!(editor.len(), editor.text().len());
            }
        }
    }
}
