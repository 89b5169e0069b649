//! Styled text. A `Run` styles a byte range of a text, and a `Row` lists the ranges shown on one screen row.

use std::ops::Range;

use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};

use crate::code;
use crate::render_context::RenderContext;

/// The role of a piece of text. The theme maps each role to a style.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Tone {
    /// Normal text.
    #[default]
    Text,
    /// Secondary text, such as markers, link targets and notes.
    Dim,
    /// A heading.
    Title,
    /// A top-level heading.
    Accent,
    /// Inline code.
    Code,
    /// A token in a code block.
    Syntax(code::Kind),
    /// An error message.
    Bad,
}

/// A theme-independent text style.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TextStyle {
    /// The role of the text, which selects the theme's style.
    pub tone: Tone,
    /// Extra formatting from the markup: bold, italic, strikethrough or underline.
    pub modifier: Modifier,
}

impl TextStyle {
    /// The style for secondary text.
    pub const DIM: Self = Self::of(Tone::Dim);

    /// Creates a style with the given tone and no modifiers.
    pub const fn of(tone: Tone) -> Self {
        Self { tone, modifier: Modifier::empty() }
    }

    fn resolve(self, ctx: &RenderContext) -> Style {
        let theme = &ctx.theme;
        let style = match self.tone {
            Tone::Text => theme.text,
            Tone::Dim => theme.dim,
            Tone::Title => theme.title,
            Tone::Accent => theme.accent,
            Tone::Code => theme.info,
            Tone::Syntax(kind) => kind.style(theme),
            Tone::Bad => theme.bad,
        };
        style.add_modifier(self.modifier)
    }
}

/// A styled range of a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// The byte range in the text.
    pub range: Range<usize>,
    /// The style to apply to the range.
    pub style: TextStyle,
}

/// A part of a row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Piece {
    /// A byte range of the source text.
    Text(Range<usize>),
    /// Text that isn't in the source, such as an indent, a marker or a note. Searches ignore this text.
    Decoration(String, TextStyle),
}

/// One row on the screen.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Row(pub Vec<Piece>);

impl Row {
    /// Creates a row that shows a note instead of source text.
    pub fn note(content: impl Into<String>, tone: Tone) -> Self {
        Self(vec![Piece::Decoration(content.into(), TextStyle::of(tone))])
    }

    /// Returns the offset of the first source byte in this row, or `None` if the row has no source text.
    pub fn start(&self) -> Option<usize> {
        self.text_ranges().map(|range| range.start).min()
    }

    fn text_ranges(&self) -> impl Iterator<Item = &Range<usize>> {
        self.0.iter().filter_map(|piece| match piece {
            Piece::Text(range) => Some(range),
            Piece::Decoration(..) => None,
        })
    }

    /// Renders the row as a styled line. `highlights` must be sorted, and may include matches outside this row.
    pub fn line(&self, text: &str, runs: &[Run], highlights: &[Highlight], ctx: &RenderContext) -> Line<'static> {
        let mut spans = Vec::new();
        for piece in &self.0 {
            match piece {
                Piece::Decoration(content, style) => spans.push(Span::styled(content.clone(), style.resolve(ctx))),
                Piece::Text(range) => push_spans(text, range.clone(), runs, highlights, ctx, &mut spans),
            }
        }
        Line::from(spans)
    }
}

/// Returns the index of the row that shows the byte at `offset`.
pub fn row_of(rows: &[Row], offset: usize) -> usize {
    let shows = |row: &Row| row.text_ranges().any(|range| range.contains(&offset));
    // Whitespace at a line break isn't in any row, so fall back to the preceding row.
    let before = || rows.iter().rposition(|row| row.start().is_some_and(|start| start <= offset));
    rows.iter().position(shows).or_else(before).unwrap_or(0)
}

/// A search match to highlight.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Highlight {
    /// The byte range in the section's text.
    pub range: Range<usize>,
    /// True for the currently selected match.
    pub current: bool,
}

/// Appends a range of `text` to `spans`, starting a new span wherever the style or highlight changes.
fn push_spans(
    text: &str,
    range: Range<usize>,
    runs: &[Run],
    highlights: &[Highlight],
    ctx: &RenderContext,
    spans: &mut Vec<Span<'static>>,
) {
    let mut at = range.start;
    while at < range.end {
        let run = runs.get(runs.partition_point(|run| run.range.end <= at));
        let hit = highlights.get(highlights.partition_point(|highlight| highlight.range.end <= at));
        let mut style = TextStyle::default().resolve(ctx);
        let mut end = range.end;
        if let Some(run) = run {
            if run.range.start <= at {
                style = run.style.resolve(ctx);
                end = end.min(run.range.end);
            } else {
                end = end.min(run.range.start);
            }
        }
        if let Some(hit) = hit {
            if hit.range.start <= at {
                style = style.patch(ctx.theme.search_match);
                if hit.current {
                    style = style.add_modifier(Modifier::BOLD | Modifier::UNDERLINED);
                }
                end = end.min(hit.range.end);
            } else {
                end = end.min(hit.range.start);
            }
        }
        spans.push(Span::styled(text[at..end].to_owned(), style));
        at = end;
    }
}
