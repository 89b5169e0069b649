//! Scrolls text that has no keys of its own, such as a preview or a note in a short terminal.
//!
//! [`Canvas::lines`] marks whatever doesn't fit, and two global keys page through it. No screen has to ask for this. Any
//! other input returns the text to its start. The border counts the pages, because two pages of a text can look the same.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use ratatui::layout::Rect;
use ratatui::text::Line;

use crate::action::{Action, READ_ON};
use crate::render_context::{Canvas, RenderContext};

/// More blank lines than this count as the end of a text.
const MAX_GAP: usize = 3;

/// How far the user has paged through the text that doesn't fit.
#[derive(Clone, Debug, Default)]
pub struct Overflow {
    pages: usize,
    is_paging: bool,
    /// Whether the last frame cut any text at the bottom. All copies of a render context share it.
    has_more: Arc<AtomicBool>,
}

/// The part of a text that is shown.
struct Page<'t> {
    lines: Vec<Line<'t>>,
    /// The page's number, from 1.
    number: usize,
    is_cut_below: bool,
}

impl Overflow {
    /// Returns how many lines a pane of this height needs. A long text has to be laid out only this far.
    pub fn lines_needed(&self, height: u16) -> usize {
        self.offset(height) + usize::from(height) + MAX_GAP
    }

    fn offset(&self, height: u16) -> usize {
        self.pages * lines_per_page(height)
    }

    fn page<'t>(&self, lines: impl IntoIterator<Item = Line<'t>>, height: u16) -> Page<'t> {
        let rows = usize::from(height);
        let mut lines: Vec<Line<'t>> = lines.into_iter().take(self.lines_needed(height)).collect();
        while lines.len() > rows && lines.last().is_some_and(is_blank) {
            lines.pop();
        }

        let hidden = lines.len().saturating_sub(rows);
        let first = self.offset(height).min(hidden);
        lines.drain(..first);
        lines.truncate(rows);

        self.has_more.fetch_or(first < hidden, Ordering::Relaxed);
        Page { lines, number: first.div_ceil(lines_per_page(height)) + 1, is_cut_below: first < hidden }
    }

    pub(crate) fn start_frame(&self) {
        self.has_more.store(false, Ordering::Relaxed);
    }

    /// Performs `READ_ON` or `READ_BACK`.
    pub(crate) fn act(&mut self, action: &Action) {
        self.is_paging = true;
        if *action == READ_ON {
            self.pages += usize::from(self.has_more.load(Ordering::Relaxed));
        } else {
            self.pages = self.pages.saturating_sub(1);
        }
    }

    /// Returns to the start, unless the user's input has turned a page.
    pub(crate) fn end_input(&mut self) {
        if !std::mem::take(&mut self.is_paging) {
            self.pages = 0;
        }
    }
}

impl Canvas<'_> {
    /// Draws one line in each row of `area`. If there are more, marks that, and lets [`READ_ON`] scroll to them.
    pub fn lines<'t>(&mut self, area: Rect, lines: impl IntoIterator<Item = Line<'t>>) {
        let number = self.page_of_lines(area, lines);
        if number > 1 {
            self.border_note(area, &format!("page {number}"));
        }
    }

    /// Draws the current page of `lines` with its markers, and returns its number.
    pub(crate) fn page_of_lines<'t>(&mut self, area: Rect, lines: impl IntoIterator<Item = Line<'t>>) -> usize {
        if area.is_empty() {
            return 1;
        }

        let page = self.ctx.overflow.page(lines, area.height);
        for (row, line) in area.rows().zip(page.lines) {
            self.line(row, line);
        }
        self.scroll_markers(area, page.number > 1, page.is_cut_below);
        page.number
    }
}

/// Limits a paragraph that is drawn among other lines.
pub trait AtMost<'t>: IntoIterator<Item = Line<'t>> + Sized {
    /// Returns at most `rows` lines. If there are more, the last ends in an ellipsis, and [`READ_ON`] scrolls to them.
    fn at_most(self, rows: usize, ctx: &RenderContext) -> std::vec::IntoIter<Line<'t>> {
        let mut page = ctx.overflow.page(self, u16::try_from(rows).unwrap_or(u16::MAX));
        if page.is_cut_below
            && let Some(last) = page.lines.last_mut()
        {
            last.push_span(format!(" {}", ctx.glyphs.ellipsis));
        }
        page.lines.into_iter()
    }
}

impl<'t, I: IntoIterator<Item = Line<'t>>> AtMost<'t> for I {}

/// A page repeats the last line of the one before it.
fn lines_per_page(height: u16) -> usize {
    usize::from(height.saturating_sub(1).max(1))
}

fn is_blank(line: &Line<'_>) -> bool {
    line.spans.iter().all(|span| span.content.trim().is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testkit::render;
    use crate::widgets::preview::Preview;
    use crate::widgets::testing::dark;

    #[test]
    fn equal_pages_show_their_numbers() {
        let mut ctx = dark();
        let lines = vec![Line::raw("same"); 9];
        for expected in ["", "page 2", "page 3", "page 4", "page 4"] {
            ctx.overflow.start_frame();
            let in_pane = render(30, 5, &ctx, |area, canvas| {
                let inner = canvas.pane(area, "", false);
                canvas.lines(inner, lines.clone());
            });
            let in_preview = render(30, 5, &ctx, |area, canvas| {
                Preview { title: String::new(), lines: lines.clone() }.view(area, canvas);
            });

            for shown in [in_pane, in_preview] {
                assert!(shown.contains(expected) && shown.contains("page") != expected.is_empty(), "{shown}");
            }
            ctx.overflow.act(&READ_ON);
        }
    }

    #[test]
    fn marker_avoids_a_full_row() {
        let shown = render(6, 2, &dark(), |area, canvas| canvas.lines(area, ["ab", "abcdef", "end"].map(Line::raw)));

        assert!(shown.starts_with("ab   ▼\nabcdef"), "{shown}");
    }
}
