//! What a preview is built with: its size, its data, and text that is laid out only as far as it fits.

use std::rc::Rc;

use ratatui::text::{Line, Span};

use super::cache::Previews;
use crate::operation::Query;
use crate::render_context::RenderContext;
use crate::shared::SharedScreens;
use crate::widgets::markdown;
use crate::{placeholders, text};

/// The minimum width for showing two parts of a preview side by side.
const MIN_COLUMNS_WIDTH: u16 = 70;
/// The maximum width of the right part.
const MAX_ASIDE_WIDTH: u16 = 44;
const COLUMN_GAP: u16 = 3;
/// The bytes of source that are read for each cell. It allows for markup, and for characters of several bytes.
const BYTES_PER_CELL: usize = 4;
/// The lines of source that are read for each row. Markdown joins short lines, and drops blank ones.
const LINES_PER_ROW: usize = 4;

/// The context in which a preview is built.
pub struct PreviewCx<'a, P: SharedScreens> {
    /// The model that screens share.
    pub model: &'a P::Model,
    /// The theme, glyphs and time to draw with.
    pub ctx: &'a RenderContext,
    /// The width of the text.
    pub width: u16,
    /// The number of lines that are shown.
    pub height: u16,
    pub(super) previews: &'a Previews<P>,
}

impl<P: SharedScreens> PreviewCx<'_, P> {
    /// Returns the answer to `query`, or else the lines to show in its place. The query runs once the cursor rests.
    /// A preview may load one query.
    pub fn load<Q: Query + PartialEq>(&self, query: Q) -> Result<Rc<Q::Output>, Vec<Line<'static>>> {
        match self.previews.get(query, self.ctx.now_ms) {
            Some(Ok(output)) => Ok(output),
            Some(Err(failure)) => Err(self.note(&format!("No preview: {}", placeholders::failure_message(&failure)))),
            None => Err(self.note(&format!("Loading {}", self.ctx.glyphs.ellipsis))),
        }
    }

    /// Returns the start of `source`, which is at least as much as fills the preview.
    pub fn excerpt<'s>(&self, source: &'s str) -> &'s str {
        let rows = self.ctx.overflow.lines_needed(self.height);
        let start = &source[..source.floor_char_boundary(rows * usize::from(self.width) * BYTES_PER_CELL)];
        start.match_indices('\n').nth(rows * LINES_PER_ROW).map_or(start, |(end, _)| &start[..end])
    }

    /// Renders the start of a Markdown document.
    pub fn markdown(&self, source: &str) -> Vec<Line<'static>> {
        markdown::lines(self.excerpt(source), self.width, self.ctx)
    }

    /// Renders the start of a user's message.
    pub fn message(&self, source: &str) -> Vec<Line<'static>> {
        markdown::message(self.excerpt(source).trim_end(), self.width, self.ctx)
    }

    /// Renders the start of a plain text.
    pub fn text(&self, source: &str) -> Vec<Line<'static>> {
        text::wrapped(self.excerpt(source), self.width, self.ctx.theme.text).collect()
    }

    /// Renders a remark, such as why there is nothing to show.
    pub fn note(&self, remark: &str) -> Vec<Line<'static>> {
        text::wrapped(&self.ctx.key_hint(remark), self.width, self.ctx.theme.dim).collect()
    }

    /// Renders values with their labels in front, and leaves out the empty ones.
    pub fn fields<'f>(&self, fields: impl IntoIterator<Item = (&'f str, String)>) -> Vec<Line<'static>> {
        let fields: Vec<_> = fields.into_iter().filter(|(_, value)| !value.is_empty()).collect();
        let indent = fields.iter().map(|(label, _)| text::width(label) + 2).max().unwrap_or(0);
        let width = usize::from(self.width).saturating_sub(indent).max(1);

        let mut lines = Vec::new();
        for (mut label, value) in fields {
            for row in text::wrap(self.excerpt(&value), width) {
                let label = text::pad(std::mem::take(&mut label), indent, "");
                lines.push(Line::from(vec![Span::styled(label, self.ctx.theme.dim), Span::raw(row)]));
            }
        }
        lines
    }

    /// Renders `head` above `body`, with `aside` to the right of both. In a narrow preview, `aside` goes between them.
    pub fn with_aside(
        &self,
        head: impl FnOnce(&PreviewCx<'_, P>) -> Vec<Line<'static>>,
        body: impl FnOnce(&PreviewCx<'_, P>) -> Vec<Line<'static>>,
        aside: impl FnOnce(&PreviewCx<'_, P>) -> Vec<Line<'static>>,
    ) -> Vec<Line<'static>> {
        if self.width < MIN_COLUMNS_WIDTH {
            let short = PreviewCx { height: self.height / 4, ..*self };
            return self.paragraphs([head(self), aside(&short), body(self)]);
        }

        let right = PreviewCx { width: (self.width / 3).min(MAX_ASIDE_WIDTH), ..*self };
        let left = PreviewCx { width: self.width - right.width - COLUMN_GAP, ..*self };
        let mut lines = self.paragraphs([head(&left), body(&left)]);
        let aside = aside(&right);
        lines.resize(lines.len().max(aside.len()), Line::default());

        for (line, extra) in lines.iter_mut().zip(aside) {
            let start = text::fit_line(std::mem::take(line), left.width.into(), self.ctx.glyphs.ellipsis);
            let gap = Span::raw(" ".repeat(usize::from(left.width + COLUMN_GAP).saturating_sub(start.width())));
            *line = styled_spans(start).chain([gap]).chain(styled_spans(extra)).collect();
        }
        lines
    }

    /// Joins groups of lines, with a blank line between them unless the preview is short.
    pub fn paragraphs(&self, groups: impl IntoIterator<Item = Vec<Line<'static>>>) -> Vec<Line<'static>> {
        let mut lines = Vec::new();
        for group in groups.into_iter().filter(|group| !group.is_empty()) {
            if !lines.is_empty() && self.height > 6 {
                lines.push(Line::default());
            }
            lines.extend(group);
        }
        lines
    }
}

/// Returns a line's spans, each with the line's style.
fn styled_spans(line: Line<'static>) -> impl Iterator<Item = Span<'static>> {
    let style = line.style;
    line.spans.into_iter().map(move |span| Span::styled(span.content, style.patch(span.style)))
}
