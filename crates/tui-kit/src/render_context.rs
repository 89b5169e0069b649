//! Drawing support: the render context (theme, glyphs, time zone and current time) and the canvas that screens draw on.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::num::NonZeroU16;

use jiff::tz::TimeZone;
use percent_encoding::{AsciiSet, CONTROLS, utf8_percent_encode};
use ratatui::buffer::{Buffer, Cell, CellDiffOption};
use ratatui::layout::{Margin, Position, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, BorderType, Widget};

use crate::action::{Action, Scope};
use crate::graphics::Graphics;
use crate::hint::Hints;
use crate::host::Host;
use crate::keymap::Keymap;
use crate::overflow::Overflow;
use crate::text;
use crate::theme::{Theme, ThemeName};

/// The maximum length of a hyperlink's address. Terminals ignore longer links.
const MAX_ADDRESS_BYTES: usize = 2000;

/// Returns true for the address of a web page or a mailbox. Other schemes could start a program, so they are never
/// opened.
pub(crate) fn is_web_address(address: &str) -> bool {
    let has_scheme = |scheme: &&str| address.get(..scheme.len()).is_some_and(|it| it.eq_ignore_ascii_case(scheme));
    ["https://", "http://", "mailto:"].iter().any(has_scheme)
}

/// Returns true if a screen has as few rows as in an editor's terminal panel, that is, in a terminal of under 18 rows.
/// It then spends them on its content, and not on gaps, standing hints or side panels.
pub fn is_short(area: Rect) -> bool {
    area.height <= 14
}

/// The symbols used in the UI. There is a Unicode set and an ASCII set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Glyphs {
    /// Marks truncated text.
    pub ellipsis: &'static str,
    /// Marks the selected row.
    pub pointer: &'static str,
    /// Starts a list item.
    pub bullet: &'static str,
    /// Marks an unread item.
    pub unread: &'static str,
    /// Marks a success.
    pub done: &'static str,
    /// Marks unfinished work. This symbol is as wide as `done`, so the layout doesn't shift when the work finishes.
    pub pending: &'static str,
    /// Marks a failure.
    pub failed: &'static str,
    /// Separates items on one line.
    pub separator: &'static str,
    /// A filled cell of a bar. It is no full block, which would merge with the bars in the rows above and below.
    pub full: &'static str,
    /// An empty cell of a bar.
    pub empty: &'static str,
    /// The bars of a sparkline, from lowest to highest.
    pub levels: [&'static str; 8],
    /// Marks an ascending sort order.
    pub ascending: &'static str,
    /// Marks a descending sort order.
    pub descending: &'static str,
    /// Stands in for a missing value.
    pub dash: &'static str,
}

impl Glyphs {
    /// For terminals with Unicode.
    pub const UNICODE: Self = Self {
        ellipsis: "…",
        pointer: "▸",
        bullet: "•",
        unread: "●",
        done: "✓",
        pending: "…",
        failed: "✗",
        separator: "·",
        full: "■",
        empty: "□",
        levels: ["▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"],
        ascending: "▲",
        descending: "▼",
        dash: "–",
    };
    /// The symbols for `--plain` and for terminals without Unicode. A screen reader either reads these symbols sensibly
    /// or skips them.
    pub const ASCII: Self = Self {
        ellipsis: "...",
        pointer: ">",
        bullet: "-",
        unread: "*",
        done: "ok",
        pending: "..",
        failed: "x",
        separator: "-",
        full: "#",
        empty: ".",
        levels: ["_", "_", ".", ".", "-", "-", "=", "#"],
        ascending: "^",
        descending: "v",
        dash: "-",
    };
}

/// What a text is made for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// A screen, where times are short.
    Screen,
    /// Sorting a table, for which times are numbers.
    Sorting,
    /// A subcommand's output, where times are written in full.
    Printing,
}

/// The settings and current time that determine how content is drawn.
#[derive(Clone, Debug)]
pub struct RenderContext {
    /// The colours and text styles.
    pub theme: Theme,
    /// The Unicode or ASCII symbols.
    pub glyphs: Glyphs,
    /// Whether to draw for screen readers: no borders, ASCII only and a linear layout.
    pub plain: bool,
    /// The way to show pictures.
    pub graphics: Graphics,
    /// Whether to mark web links for the terminal.
    pub hyperlinks: bool,
    /// What surrounds the app, and may take some of its keys.
    pub host: Host,
    /// The keys that sentences may name.
    pub hints: Hints,
    /// The user's time zone.
    pub zone: TimeZone,
    /// The cluster time of this frame, in Unix milliseconds. Views use this instead of reading a clock.
    pub now_ms: i64,
    /// What the text is for, which decides how times are written.
    pub purpose: Purpose,
    /// The position in text that doesn't fit, and has no keys of its own.
    pub overflow: Overflow,
}

impl RenderContext {
    /// Creates a context for `theme`, with the time set to the Unix epoch in UTC. Tests use these defaults.
    pub fn new(theme: ThemeName, plain: bool) -> Self {
        let glyphs = if plain { Glyphs::ASCII } else { Glyphs::UNICODE };
        let graphics = if plain { Graphics::Off } else { Graphics::Blocks };
        Self {
            theme: Theme::named(theme),
            glyphs,
            plain,
            graphics,
            hyperlinks: false,
            host: Host::Terminal,
            hints: Hints::default(),
            zone: TimeZone::UTC,
            now_ms: 0,
            purpose: Purpose::Screen,
            overflow: Overflow::default(),
        }
    }

    /// Fills in the keys that a message names, and leaves out the offers that aren't allowed. See [`crate::hint`].
    pub fn key_hint(&self, message: &str) -> String {
        self.hints.fill(message, self.host)
    }

    /// Formats a time in the user's zone, such as `Tue 1 Dec 23:59`. Distant dates show their year.
    pub fn time(&self, ms: i64) -> String {
        match self.purpose {
            Purpose::Screen => text::time(ms, self.now_ms, &self.zone),
            Purpose::Sorting => ms.to_string(),
            Purpose::Printing => lectern_frontend::text::time(ms),
        }
    }

    /// Formats a time followed by the name of its zone, for places where the zone could be ambiguous.
    pub fn time_and_zone(&self, ms: i64) -> String {
        format!("{} {}", self.time(ms), text::zone_name(ms, &self.zone))
    }

    /// Formats a time as `23:59:07` if it is today, otherwise as `30 Nov 23:59`.
    pub fn time_of_day(&self, ms: i64) -> String {
        let at = |ms: i64| jiff::Timestamp::from_millisecond(ms).map(|at| at.to_zoned_datetime(self.zone.clone()));
        match (at(ms), at(self.now_ms)) {
            _ if self.purpose == Purpose::Sorting => ms.to_string(),
            (Ok(time), Ok(now)) if time.date() == now.date() => time.strftime("%H:%M:%S").to_string(),
            (Ok(time), _) => time.strftime("%-d %b %H:%M").to_string(),
            (Err(_), _) => self.glyphs.dash.into(),
        }
    }

    /// Formats a time, or returns a dash for `None`.
    pub fn optional_time(&self, ms: Option<i64>) -> String {
        ms.map_or_else(|| self.glyphs.dash.to_owned(), |ms| self.time(ms))
    }

    /// Formats a time relative to now, such as `in 2 days 3 hours`.
    pub fn relative_time(&self, ms: i64) -> String {
        if self.purpose == Purpose::Sorting {
            ms.to_string()
        } else {
            lectern_frontend::text::relative_time(ms, self.now_ms)
        }
    }

    /// Returns a progress bar of `width` cells that shows `part` out of `whole`. Partial progress is never rounded to a
    /// full or an empty bar.
    pub fn meter(&self, part: i64, whole: i64, width: u8, style: Style) -> [Span<'static>; 2] {
        let cells = i64::from(width);
        let filled = match part {
            ..=0 => 0,
            _ if part >= whole => cells,
            _ => (part.saturating_mul(cells).saturating_add(whole / 2) / whole).max(1).min(cells - 1),
        };
        let repeat = |glyph: &str, count: i64| glyph.repeat(usize::try_from(count).unwrap_or(0));
        let Glyphs { full, empty, .. } = self.glyphs;
        [Span::styled(repeat(full, filled), style), Span::styled(repeat(empty, cells - filled), self.theme.dim)]
    }

    /// Joins short items with the separator glyph, starting a new line whenever the next item would exceed `width`.
    ///
    /// ```
    /// use lectern_tui_kit::render_context::RenderContext;
    /// use lectern_tui_kit::theme::ThemeName;
    ///
    /// let look = RenderContext::new(ThemeName::Mono, false);
    /// let words = |room| look.facts(["10 points", "due now"], room).iter().map(ToString::to_string).collect::<Vec<_>>();
    /// assert_eq!(words(19), ["10 points · due now"]);
    /// assert_eq!(words(18), ["10 points", "due now"]);
    /// ```
    pub fn facts<F: Into<Line<'static>>>(&self, facts: impl IntoIterator<Item = F>, width: u16) -> Vec<Line<'static>> {
        let separator = Span::styled(format!(" {} ", self.glyphs.separator), self.theme.dim);
        let mut lines: Vec<Line<'static>> = Vec::new();
        for fact in facts {
            let fact: Line<'static> = fact.into();
            match lines.last_mut() {
                Some(line) if line.width() + separator.width() + fact.width() <= width.into() => {
                    let style = fact.style;
                    line.spans.push(separator.clone());
                    line.spans.extend(fact.spans.into_iter().map(|it| Span::styled(it.content, style.patch(it.style))));
                }
                _ => lines.push(fact),
            }
        }
        lines
    }
}

/// The drawing target for one frame: a cell buffer and the cursor position.
pub struct Canvas<'a> {
    /// The buffer to draw into.
    pub buf: &'a mut Buffer,
    /// The theme, glyphs and time to draw with.
    pub ctx: &'a RenderContext,
    /// The position of the terminal's cursor. `None` hides the cursor.
    pub cursor: Option<Position>,
    /// Whether the screen being drawn has the keyboard. If not, none of its panes is highlighted.
    pub(crate) has_focus: bool,
    /// Whether the screen being drawn has a preview. If not, its table shows what it cut from the selected row.
    pub has_preview: bool,
    /// Whether a table with the focus was drawn whose rows can be sorted. The key bar only offers sorting then.
    pub can_sort: bool,
    /// The user's key bindings. `None` stands for the default keys.
    pub(crate) keymap: Option<&'a Keymap>,
    /// The key that scrolls a preview. It is empty while the user types.
    pub(crate) read_on_key: String,
}

impl<'a> Canvas<'a> {
    /// Creates a canvas that draws into `buf`, with the cursor hidden.
    pub fn new(buf: &'a mut Buffer, ctx: &'a RenderContext) -> Self {
        Self {
            buf,
            ctx,
            cursor: None,
            has_focus: true,
            has_preview: false,
            can_sort: false,
            keymap: None,
            read_on_key: String::new(),
        }
    }

    /// Returns the key that triggers an action while the user is typing, or an empty string if none does.
    pub fn key_in_text(&self, scope: &Scope, action: &Action) -> String {
        match self.keymap {
            Some(keymap) => keymap.display_key_in_text(scope, action),
            None => action.keys.first().copied().unwrap_or_default().to_owned(),
        }
    }

    /// Draws a widget, clamped to the frame.
    pub fn draw(&mut self, widget: impl Widget, area: Rect) {
        let area = area.intersection(self.buf.area);
        if !area.is_empty() {
            widget.render(area, self.buf);
        }
    }

    /// Draws one line of text at the top of `area`, truncating it with an ellipsis if it is too wide. Nothing in it can
    /// control the terminal. In plain mode, typographic characters are replaced with ASCII.
    pub fn line<'t>(&mut self, area: Rect, line: impl Into<Line<'t>>) {
        let area = area.intersection(self.buf.area);
        if area.is_empty() {
            return;
        }
        let line = text::clean_line(line.into());
        let line = if self.ctx.plain { text::with_ascii_symbols(line) } else { line };
        let line = text::fit_line(line, area.width.into(), self.ctx.glyphs.ellipsis);
        self.buf.set_line(area.x, area.y, &line, area.width);
    }

    /// Draws header lines above a list or form, using at most half of `area`. Returns the remaining area below them.
    pub fn header<'t>(&mut self, area: Rect, lines: impl IntoIterator<Item = Line<'t>>) -> Rect {
        let lines: Vec<Line<'t>> = lines.into_iter().collect();
        let rows = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(area.height / 2);

        self.lines(Rect { height: rows, ..area }, lines);
        let used = rows + u16::from(rows > 0 && area.height > 12);
        Rect { y: area.y + used, height: area.height.saturating_sub(used), ..area }
    }

    /// Turns the text that was drawn in `area` into a link that the terminal can open (OSC 8). Does nothing unless
    /// `address` is on the web.
    pub fn hyperlink(&mut self, area: Rect, address: &str) {
        const ESCAPED: &AsciiSet = &CONTROLS.add(b' ');
        if !self.ctx.hyperlinks || !is_web_address(address) || address.len() > MAX_ADDRESS_BYTES {
            return;
        }
        // Wrap every cell in the complete link sequence, since a cell may be redrawn on its own. A shared id tells the
        // terminal that the cells form one link.
        let mut hasher = DefaultHasher::new();
        address.hash(&mut hasher);
        let start = format!("\x1b]8;id={:x};{}\x1b\\", hasher.finish(), utf8_percent_encode(address, ESCAPED));
        for at in area.intersection(self.buf.area).positions() {
            let cell = &mut self.buf[at];
            let width = u16::try_from(text::width(cell.symbol())).ok().and_then(NonZeroU16::new);
            if let Some(width) = width.filter(|_| cell.diff_option == CellDiffOption::None) {
                let symbol = format!("{start}{}\x1b]8;;\x1b\\", cell.symbol());
                cell.set_symbol(&symbol).set_diff_option(CellDiffOption::ForcedWidth(width));
            }
        }
    }

    /// Styles a whole area.
    pub fn style(&mut self, area: Rect, style: Style) {
        self.buf.set_style(area.intersection(self.buf.area), style);
    }

    /// Draws arrows on the border to the right of `area` if there is more content above or below. Without a border,
    /// they go into the last column of the nearest row that has room.
    pub fn scroll_markers(&mut self, area: Rect, above: bool, below: bool) {
        let glyphs = self.ctx.glyphs;
        if above && let Some(at) = area.rows().find_map(|row| self.marker_position(row)) {
            self.buf[at].set_symbol(glyphs.ascending);
        }
        if below && let Some(at) = area.rows().rev().find_map(|row| self.marker_position(row)) {
            self.buf[at].set_symbol(glyphs.descending);
        }
    }

    /// Returns the cell at the end of `row` in which a scroll marker hides no text.
    fn marker_position(&self, row: Rect) -> Option<Position> {
        let symbol = |x: u16| self.buf.cell((x, row.y)).map_or("", Cell::symbol);
        let is_border = |x: u16| matches!(symbol(x), "│" | "┃" | "▲" | "▼");
        let is_free = |x: u16| matches!(symbol(x), " " | "─" | "▲" | "▼");

        let x = match row.right() {
            x if is_border(x) => x,
            x if is_free(x) && is_border(x + 1) => x + 1,
            x if row.width >= 2 && is_free(x - 1) && is_free(x - 2) => x - 1,
            _ => return None,
        };
        Some(Position::new(x, row.y))
    }

    /// Draws `label` at the right end of the border below `area`, if there is a border.
    pub fn border_note(&mut self, area: Rect, label: &str) {
        let width = u16::try_from(text::width(label) + 2).unwrap_or(0);
        let row = Rect { x: area.right().saturating_sub(width + 1), y: area.bottom(), width, height: 1 };
        let is_border = |at: Position| self.buf.cell(at).is_some_and(|cell| matches!(cell.symbol(), "─" | "━"));
        if width < area.width && row.positions().all(is_border) {
            self.line(row, format!(" {label} "));
        }
    }

    /// Clears an area, so that an overlay can be drawn there.
    pub fn clear(&mut self, area: Rect) {
        self.draw(ratatui::widgets::Clear, area);

        // A wide character just left of the area would cover its first column.
        let Some(x) = area.x.checked_sub(1).filter(|_| !area.is_empty()) else { return };
        for y in area.top()..area.bottom() {
            if let Some(cell) = self.buf.cell_mut(Position::new(x, y)).filter(|cell| is_wide(cell)) {
                cell.set_symbol(" ").set_diff_option(CellDiffOption::None);
            }
        }
    }

    /// Draws a pane whose title starts with the key that focuses it. See [`crate::action::PANELS`].
    pub fn numbered_pane(&mut self, area: Rect, number: usize, title: &str, focused: bool) -> Rect {
        let inner = self.pane(area, &format!("{number} {title}"), focused);
        let inset = if inner.x > area.x { 2 } else { 0 };
        let digit = Rect { x: area.x.saturating_add(inset), width: 1, height: 1, ..area };
        self.style(digit.intersection(area), self.ctx.theme.key);
        inner
    }

    /// Draws a pane for running text, and returns the [`padded`] area inside.
    pub fn text_pane(&mut self, area: Rect, title: &str, focused: bool) -> Rect {
        padded(area, self.pane(area, title, focused))
    }

    /// Draws a pane's border and title, and returns the inner area. In plain mode or a small area, there is no border
    /// and the title takes the first row.
    pub fn pane(&mut self, area: Rect, title: &str, focused: bool) -> Rect {
        let theme = self.ctx.theme;
        if self.ctx.plain || area.height < 4 || area.width < 12 {
            if title.is_empty() {
                return area;
            }
            self.line(area, Line::styled(title.to_owned(), theme.title));
            return Rect { y: area.y.saturating_add(1), height: area.height.saturating_sub(1), ..area };
        }
        let (border, border_type) = if focused && self.has_focus {
            (theme.focus, BorderType::Thick)
        } else {
            (theme.border, BorderType::Rounded)
        };
        let mut block = Block::bordered().border_type(border_type).border_style(border);
        if !title.is_empty() {
            let title_width = usize::from(area.width).saturating_sub(4);
            block = block.title(Line::styled(
                format!(
                    " {} ",
                    text::fit(&text::clean(title), title_width.saturating_sub(2), self.ctx.glyphs.ellipsis)
                ),
                theme.title,
            ));
        }
        let inner = block.inner(area);
        self.draw(block, area);
        inner
    }
}

/// Keeps running text one column away from a pane's border, if it has one. Tables, forms and code have their own gutters.
pub fn padded(pane: Rect, inner: Rect) -> Rect {
    inner.inner(Margin::new(inner.x - pane.x, 0))
}

/// Returns true if the cell's character also covers the next cell.
fn is_wide(cell: &Cell) -> bool {
    match cell.diff_option {
        CellDiffOption::ForcedWidth(width) => width.get() > 1,
        _ => text::width(cell.symbol()) > 1,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn drawn_text_cannot_control_the_terminal() {
        let hostile = "a\u{1b}\u{202e}\u{e0041}\u{fe0f}b";
        let (buffer, _) = crate::testkit::draw(20, 6, &RenderContext::new(ThemeName::Mono, false), |area, canvas| {
            let inner = canvas.pane(area, hostile, true);
            let wrapped = text::wrapped(hostile, inner.width, Style::new());
            canvas.lines(inner, wrapped.chain([Line::raw(hostile)]));
        });

        assert_eq!(crate::testkit::buffer_text(&buffer).matches("ab").count(), 3);
    }
    use crate::testkit::render;

    #[test]
    fn wide_character_does_not_cover_a_dialogs_border() {
        let ctx = RenderContext::new(ThemeName::Mono, false);
        let screen = render(20, 4, &ctx, |area, canvas| {
            canvas.lines(area, vec![Line::raw("漢字漢字"); 4]);
            let dialog = Rect { x: 3, width: 14, ..area };
            canvas.clear(dialog);
            canvas.pane(dialog, "", false);
        });
        assert!(screen.starts_with("漢 ╭"), "{screen}");
    }
}
