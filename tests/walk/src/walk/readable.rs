//! Everything can be read: text that is cut has a marker, and some key reaches its end.
//!
//! The check reads only the drawn cells. It finds the class's long texts by their tags, and anything else by its marker.

use lectern_tui_kit::action::{BOTTOM, OPEN, PANELS};
use lectern_tui_kit::app::Focus;
use lectern_tui_kit::headless::Simulated;

use super::{Checked, Violation, Walk};
use crate::long_text::LongText;

const MAX_PRESSES: usize = 200;
/// Reading changes the selection, so the user sometimes acts first.
const READING_PERCENT: u32 = 50;

/// Something that goes on below its last row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Cut {
    Text(LongText),
    /// A pane with a scroll marker in this column and row.
    Pane(u16, u16),
}

impl<P: Simulated> Walk<'_, P> {
    pub(super) fn check_readable(&mut self) -> Checked {
        // A toast covers the last rows for a few seconds.
        if self.is_covered() || self.user.app().toast().is_some() {
            return Ok(());
        }

        let shown = self.focused_text();
        let mut cuts = Vec::new();
        for (text, paragraphs) in LongText::cut_on(&shown) {
            if !is_marked(text, &shown) {
                return Err(Violation(format!("the text that ends with {} is cut without a marker", text.last_word())));
            }
            // A list shows the start of each row's text. The selected row shows more, if anything does.
            if paragraphs.iter().any(|number| *number > 1) {
                cuts.push(Cut::Text(text));
            }
        }
        cuts.extend(self.cut_panes());

        // Beside a form is a preview of its fields, or the screen that Esc returns to.
        if self.has_form() {
            return Ok(());
        }

        let scope = self.scope().name;
        let Some(cut) = cuts.into_iter().find(|cut| !self.read.contains(&(scope, *cut))) else { return Ok(()) };
        if !self.chance(READING_PERCENT) {
            return Ok(());
        }

        self.read.insert((scope, cut));
        self.typed = None;
        let screen = self.user.screen().to_owned();
        if self.reach_end(cut)? {
            return Ok(());
        }
        Err(Violation(format!("no key reaches the end of {cut:?} on the screen `{scope}`:\n{screen}")))
    }

    /// Returns the text of the focused screen, without what is behind a popup or beside the chat.
    pub(super) fn focused_text(&self) -> String {
        let area = self.user.app().focused_area();
        if area.width == self.user.frame.area.width {
            let rows = self.user.screen().split_inclusive('\n');
            return rows.skip(area.y.into()).take(area.height.into()).collect();
        }

        let mut text = String::new();
        for row in area.rows() {
            text.extend(row.positions().map(|at| self.user.frame[at].symbol()));
            text.push('\n');
        }
        text
    }

    fn cut_panes(&self) -> Vec<Cut> {
        if !self.user.screen().contains('▼') {
            return Vec::new();
        }

        let area = self.user.app().focused_area();
        let symbol = |x: u16, y: u16| self.user.frame.cell((x, y)).map_or("", |cell| cell.symbol());
        // A sorted column has the same sign, but not at the edge of a pane.
        let is_edge = |x: u16, y: u16| x + 1 == area.right() || matches!(symbol(x, y + 1), "│" | "┃" | "╯" | "┛");
        let markers = area.positions().filter(|at| symbol(at.x, at.y) == "▼" && is_edge(at.x, at.y));
        markers.map(|at| Cut::Pane(at.x, at.y)).collect()
    }

    fn reach_end(&mut self, cut: Cut) -> Checked<bool> {
        if self.focus() == Focus::Screen && self.repeat_until_end("shift-down", cut) {
            return Ok(true);
        }
        // A preview may show only the start of what Enter opens.
        let is_list = self.offer(&OPEN).is_some() && self.offer(&PANELS[0]).is_none();
        if matches!(cut, Cut::Text(_)) && is_list {
            self.press("enter")?;
        }

        // Tab goes to the next panel, and Esc leaves a field or a mode.
        let screen = self.screen_id();
        for key in ["tab", "tab", "tab", "esc", "esc", "tab", "tab"] {
            if self.screen_id() != screen {
                break;
            }
            if self.scroll_to_end(cut) {
                return self.look().map(|()| true);
            }

            let is_typing = self.focus() == Focus::Text;
            self.press(if is_typing { "esc" } else { key })?;
            // The other keys would select another row, and so replace the preview that was behind the prompt.
            if is_typing && self.screen_id() == screen && self.repeat_until_end("shift-down", cut) {
                return self.look().map(|()| true);
            }
        }
        Ok(false)
    }

    fn scroll_to_end(&mut self, cut: Cut) -> bool {
        let can_jump = matches!(cut, Cut::Pane(..)) && self.offer(&BOTTOM).is_some();
        let mut keys = can_jump.then_some("end").into_iter().chain(["pagedown", "down", "shift-down"]);
        keys.any(|key| self.repeat_until_end(key, cut))
    }

    /// Presses `key` for as long as it has an effect. Returns true once the end is shown.
    fn repeat_until_end(&mut self, key: &str, cut: Cut) -> bool {
        for _ in 0..MAX_PRESSES {
            if self.shows_end(cut) {
                return true;
            }

            let before = (self.user.frame.clone(), self.user.cursor);
            self.user.press(key);
            if self.user.frame == before.0 && self.user.cursor == before.1 {
                break;
            }
        }
        false
    }

    fn shows_end(&self, cut: Cut) -> bool {
        match cut {
            Cut::Text(text) => self.user.screen().contains(&text.last_word()),
            Cut::Pane(x, y) => self.user.frame[(x, y)].symbol() != "▼",
        }
    }
}

/// Returns true if a marker is on the text's last visible row, or just below it.
fn is_marked(text: LongText, screen: &str) -> bool {
    let rows: Vec<&str> = screen.lines().collect();
    let last = rows.iter().rposition(|row| LongText::cut_on(row).contains_key(&text)).unwrap_or(0);
    rows[last..].iter().take(4).any(|row| row.contains(['▼', '…']))
}
