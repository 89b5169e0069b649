//! Renders Markdown for the terminal, either as styled lines or as a scrollable, searchable view.
//!
//! ```
//! use lectern_tui_kit::render_context::RenderContext;
//! use lectern_tui_kit::theme::ThemeName;
//! use lectern_tui_kit::widgets::markdown::lines;
//!
//! let lines = lines("# Terms\n\n- one *leader*\n- [Raft](https://raft.github.io)", 40, &RenderContext::new(ThemeName::Dark, false));
//! let words: Vec<String> = lines.iter().map(|line| line.to_string()).collect();
//! assert_eq!(words, ["Terms", "", "• one leader", "• Raft <https://raft.github.io>"]);
//! ```
//!
//! `pulldown-cmark` parses, and the layout is our own. `tui-markdown` doesn't wrap paragraphs, and wrapping its output
//! would break indentation, tables and searches across lines.

mod html;
mod math;
mod parse;
mod question;
mod table;
mod typed;
mod view;

use parse::{Block, Kind, Mark, Style};
use pulldown_cmark::{Event, Parser};
pub use question::{Backticks, question};
use ratatui::text::Line;
pub use view::{Link, MarkdownView};

use super::reading::ink::{Piece, Row, TextStyle, Tone};
use super::reading::{MAX_TEXT_WIDTH, wrap};
use crate::render_context::{Glyphs, RenderContext};
use crate::text;

/// The indentation of code blocks. Wrapped lines show a continuation marker in this space.
const CODE_INDENT: usize = 2;

/// Renders a Markdown document as lines of at most `width` columns.
pub fn lines(markdown: &str, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    render_blocks(&parse::blocks(markdown, Style::Document), width, ctx)
}

/// Renders what a person wrote, such as a post or feedback. Pasted code stays as it was typed.
pub fn message(body: &str, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    render_blocks(&typed::blocks(body), width, ctx)
}

/// Renders Markdown that a program wrote, such as the tutor's answer. Unlike `lines`, this keeps line breaks within
/// paragraphs.
pub fn generated(markdown: &str, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    render_blocks(&parse::blocks(markdown, Style::Generated), width, ctx)
}

/// Removes the backticks around inline code, and leaves all other text as typed. This suits comments on lines of code,
/// where `*` and `_` are rarely Markdown.
pub fn without_backticks(comment: &str) -> String {
    let mut shown = String::new();
    let mut copied = 0;
    for (event, range) in Parser::new(comment).into_offset_iter() {
        if let Event::Code(code) = event
            && code.trim() == &*code
            && !comment[range.clone()].contains('\n')
        {
            shown.push_str(&comment[copied..range.start]);
            shown.push_str(&code);
            copied = range.end;
        }
    }

    shown + &comment[copied..]
}

fn render_blocks(blocks: &[Block], width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let render_block = |block: &Block| -> Vec<Line<'static>> {
        let rows = block_rows(block, width.min(MAX_TEXT_WIDTH).into(), ctx.plain);
        rows.iter().map(|row| row.line(&block.text, &block.runs, &[], ctx)).collect()
    };
    if width == 0 { Vec::new() } else { blocks.iter().flat_map(render_block).collect() }
}

fn block_rows(block: &Block, width: usize, plain: bool) -> Vec<Row> {
    let indents = Indents::new(block, width, plain);
    let text_width = width.saturating_sub(indents.width()).max(1);
    let text = &block.text;
    let wrapped = |text_width| wrap::ranges_around_code(text, &block.runs, text_width).into_iter();
    let mut rows: Vec<Row> = match &block.kind {
        Kind::Heading(level) if plain && text_width > level + 2 => {
            let mark = format!("{} ", "#".repeat(*level));
            let lines = wrapped(text_width.saturating_sub(mark.len())).enumerate();
            let prefix = |first| if first { mark.clone() } else { " ".repeat(mark.len()) };
            lines
                .map(|(at, line)| {
                    Row(vec![Piece::Decoration(prefix(at == 0), TextStyle::of(Tone::Title)), Piece::Text(line)])
                })
                .collect()
        }
        Kind::Paragraph | Kind::Heading(_) => wrapped(text_width).map(|line| Row(vec![Piece::Text(line)])).collect(),
        Kind::Code => code_rows(text, text_width, plain),
        Kind::Rule if plain => vec![Row::note("---", Tone::Dim)],
        Kind::Rule => vec![Row::note("─".repeat(text_width), Tone::Dim)],
        Kind::Table(table) => table::rows(block, table, text_width, plain),
    };
    if rows.is_empty() {
        rows.push(Row::default());
    }
    for (at, row) in rows.iter_mut().enumerate() {
        row.0.splice(0..0, indents.pieces(at == 0));
    }
    if let Some(shared) = block.gap {
        rows.insert(0, Row(indents.gap_pieces(shared)));
    }
    rows
}

fn code_rows(text: &str, width: usize, plain: bool) -> Vec<Row> {
    let indent = if width > 4 * CODE_INDENT { CODE_INDENT } else { 0 };
    let mark = if plain { "+ " } else { "↳ " };
    let row = |(line, is_continuation)| {
        let prefix = if is_continuation { text::fit(mark, indent, "") } else { " ".repeat(indent) };
        Row(vec![Piece::Decoration(prefix, TextStyle::DIM), Piece::Text(line)])
    };
    wrap::hard_wrap(text, width - indent).into_iter().map(row).collect()
}

/// The quote and list markers drawn to the left of a block.
struct Indents<'a> {
    block: &'a Block,
    /// The number of outermost containers whose markers are omitted for lack of space.
    skipped: usize,
    glyphs: Glyphs,
    plain: bool,
}

impl<'a> Indents<'a> {
    fn new(block: &'a Block, width: usize, plain: bool) -> Self {
        let glyphs = if plain { Glyphs::ASCII } else { Glyphs::UNICODE };
        let mut indents = Self { block, skipped: 0, glyphs, plain };
        while indents.width() > width / 2 {
            indents.skipped += 1;
        }
        indents
    }

    fn mark(&self, mark: &Mark) -> String {
        match mark {
            Mark::Quote if self.plain => "> ".into(),
            Mark::Quote => "│ ".into(),
            Mark::Bullet => format!("{} ", self.glyphs.bullet),
            Mark::Label(name) => format!("{name} "),
        }
    }

    fn width(&self) -> usize {
        self.block.containers.iter().skip(self.skipped).map(|container| text::width(&self.mark(&container.mark))).sum()
    }

    fn pieces(&self, first_row: bool) -> Vec<Piece> {
        let piece = |container: &parse::Container| {
            let mark = self.mark(&container.mark);
            match container.mark {
                Mark::Quote => Piece::Decoration(mark, TextStyle::DIM),
                _ if container.first && first_row => Piece::Decoration(mark, TextStyle::default()),
                _ => Piece::Decoration(" ".repeat(text::width(&mark)), TextStyle::default()),
            }
        };
        self.block.containers.iter().skip(self.skipped).map(piece).collect()
    }

    /// Returns the row that separates two blocks. The row is blank except for quote markers. `shared` is the number of
    /// containers that enclose both blocks.
    fn gap_pieces(&self, shared: usize) -> Vec<Piece> {
        let mut pieces = self.pieces(false);
        pieces.truncate(shared.saturating_sub(self.skipped));
        while matches!(pieces.last(), Some(Piece::Decoration(mark, _)) if mark.trim().is_empty()) {
            pieces.pop();
        }
        pieces
    }
}

#[cfg(test)]
mod tests;
