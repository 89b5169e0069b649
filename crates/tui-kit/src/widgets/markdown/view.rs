//! A scrollable view of a Markdown document, with pictures, links and a table of contents at the side.

use std::cell::RefCell;
use std::cmp::Reverse;
use std::collections::{BTreeSet, HashMap};

use crossterm::event::{KeyEvent, MouseEvent, MouseEventKind};
use ratatui::layout::{Position, Rect, Size};
use ratatui::text::Line;

use super::parse::{self, Block, Kind, Style};
use super::{block_rows, typed};
use crate::action::Action;
use crate::render_context::Canvas;
use crate::text;
use crate::widgets::picture::Picture;
use crate::widgets::reading::ink::{Piece, Row, Run};
use crate::widgets::reading::{DrawnRow, MAX_TEXT_WIDTH, ReadingState, ScrollLimit, Source};
use crate::widgets::{Outcome, Part};

/// The table of contents is shown only if it leaves at least this many columns for the text.
const MIN_TEXT_WIDTH: u16 = 84;
const MIN_CONTENTS_WIDTH: u16 = 24;
const MAX_CONTENTS_WIDTH: u16 = 44;
/// The gap between the text and the table of contents, in columns.
const GUTTER: u16 = 4;

/// A link or a picture in a document.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    /// The link's visible text.
    pub text: String,
    /// The address, as it was written.
    pub target: String,
    /// True for an embedded picture, false for an ordinary link.
    pub is_picture: bool,
    /// True if the link is above the visible part of the document.
    pub is_passed: bool,
}

struct Document {
    blocks: Vec<Block>,
    /// The indexes of the blocks that are headings.
    headings: Vec<usize>,
    /// The pictures that were loaded, by address.
    pictures: HashMap<String, Picture>,
}

impl Document {
    /// Returns the loaded pictures to draw below the Markdown block at index `section`, with their sizes.
    fn pictures_of(&self, section: usize, width: usize) -> Vec<(&Picture, Size)> {
        let bounds = Size::new(u16::try_from(width).unwrap_or(u16::MAX), u16::MAX);
        let links = self.blocks[section].links.iter().filter(|link| link.is_picture);
        let pictures = links.filter_map(|link| self.pictures.get(&link.target));
        pictures.map(|picture| (picture, picture.size_within(bounds))).collect()
    }
}

impl Source for Document {
    fn section_count(&self) -> usize {
        self.blocks.len()
    }

    fn searchable(&self) -> impl Iterator<Item = usize> {
        0..self.blocks.len()
    }

    fn text(&self, section: usize) -> &str {
        &self.blocks[section].text
    }

    fn runs(&self, section: usize) -> &[Run] {
        &self.blocks[section].runs
    }

    fn rows(&self, section: usize, width: usize, plain: bool) -> Vec<Row> {
        let mut rows = block_rows(&self.blocks[section], width, plain);
        let picture_rows: usize =
            self.pictures_of(section, width).iter().map(|(_, size)| usize::from(size.height)).sum();
        rows.resize(rows.len() + picture_rows, Row::default());
        rows
    }
}

/// A scrollable, searchable Markdown document.
pub struct MarkdownView {
    document: Document,
    /// The Markdown that `document` was parsed from.
    source: Option<String>,
    pub(super) reading: ReadingState,
    style: Style,
    /// Where each entry of the table of contents was last drawn, and the index of the block that the entry links to.
    entries: RefCell<Vec<(Rect, usize)>>,
}

impl MarkdownView {
    /// Creates a view at the top of the document. The view shows each link's address after the link's text.
    pub fn new(markdown: &str) -> Self {
        let mut view = Self::with_style(Style::Document);
        view.set(markdown);
        view
    }

    /// Creates an empty view that hides the addresses of links. The screen must give the user another way to reach the
    /// links, using [`MarkdownView::links`].
    pub fn with_links() -> Self {
        Self::with_style(Style::Hypertext)
    }

    fn with_style(style: Style) -> Self {
        Self {
            document: Document { blocks: Vec::new(), headings: Vec::new(), pictures: HashMap::new() },
            source: None,
            reading: ReadingState::new(ScrollLimit::LastRow),
            style,
            entries: RefCell::default(),
        }
    }

    /// Replaces the document and scrolls to the top. Keeps the search query. If the text is the same as before, the
    /// reader keeps their place.
    pub fn set(&mut self, markdown: &str) {
        if self.source.as_deref() == Some(markdown) {
            return;
        }
        self.source = Some(markdown.to_owned());
        self.show(parse::blocks(markdown, self.style));
    }

    /// Replaces the document with pairs of a heading in Markdown and a message, which stays as it was typed.
    pub fn set_messages(&mut self, messages: &[(String, String)]) {
        let mut blocks = Vec::new();
        for (heading, message) in messages {
            for mut part in [parse::blocks(heading, self.style), typed::blocks(message)] {
                if let Some(first) = part.first_mut() {
                    first.gap = (!blocks.is_empty()).then_some(0);
                }
                blocks.append(&mut part);
            }
        }

        self.source = None;
        if blocks != self.document.blocks {
            self.show(blocks);
        }
    }

    fn show(&mut self, blocks: Vec<Block>) {
        self.document.headings = (0..blocks.len()).filter(|at| matches!(blocks[*at].kind, Kind::Heading(_))).collect();
        self.document.blocks = blocks;
        self.entries.borrow_mut().clear();
        self.reading.restart(&self.document);
    }

    /// Returns true if the document has no content.
    pub fn is_empty(&self) -> bool {
        self.document.blocks.is_empty()
    }

    /// Returns how many rows the document takes at `width`, or `limit` if it takes more.
    pub fn height(&self, width: u16, limit: u16, plain: bool) -> u16 {
        let rows = (0..self.document.blocks.len()).flat_map(|at| self.document.rows(at, width.into(), plain));
        u16::try_from(rows.take(limit.into()).count()).unwrap_or(limit)
    }

    /// Returns true if the document has a link or a picture.
    pub fn has_links(&self) -> bool {
        self.document.blocks.iter().any(|block| !block.links.is_empty())
    }

    /// Returns the links and pictures of the document, in order.
    pub fn links(&self) -> Vec<Link> {
        let top = self.reading.top_section(&self.document);
        let mut links = Vec::new();
        for (at, block) in self.document.blocks.iter().enumerate() {
            links.extend(block.links.iter().map(|link| Link {
                text: block.text.get(link.range.clone()).unwrap_or_default().replace('\n', " "),
                target: link.target.clone(),
                is_picture: link.is_picture,
                is_passed: at < top,
            }));
        }
        links
    }

    /// Shows `picture` below every picture placeholder whose address is `target`.
    pub fn set_picture(&mut self, target: String, picture: Picture) {
        self.document.pictures.insert(target, picture);
        self.reading.invalidate_layout();
    }

    /// Returns true if the document has a heading.
    pub fn has_headings(&self) -> bool {
        !self.document.headings.is_empty()
    }

    /// Scrolls to the next heading, or to the previous one.
    pub fn go_to_heading(&mut self, next: bool) {
        let top = self.reading.top_section(&self.document);
        let mut headings = self.document.headings.iter();
        let found = if next { headings.find(|at| **at > top) } else { headings.rfind(|at| **at < top) };
        if let Some(section) = found {
            self.reading.go_to(*section);
        }
    }

    /// Scrolls to the heading or anchor named `anchor`, which is the part of a link after `#`. Returns false if there
    /// is none.
    pub fn go_to_anchor(&mut self, anchor: &str) -> bool {
        // Compare only letters and digits. Sites treat spaces and punctuation differently when they turn a heading into
        // an anchor.
        let letters = |text: &str| text.to_lowercase().chars().filter(|c| c.is_alphanumeric()).collect::<String>();
        let wanted = letters(anchor);
        let blocks = &self.document.blocks;
        let named = blocks.iter().position(|block| block.anchors.iter().any(|name| name == anchor));
        let found =
            named.or_else(|| self.document.headings.iter().copied().find(|at| letters(&blocks[*at].text) == wanted));
        if let Some(section) = found {
            self.reading.go_to(section);
        }
        found.is_some()
    }

    /// Scrolls to the block that an excerpt of the source overlaps most. Only pairs of consecutive words are compared,
    /// because the excerpt still has its markup.
    pub fn go_to_excerpt(&mut self, excerpt: &str) {
        let wanted = word_pairs(excerpt);
        if wanted.is_empty() {
            return;
        }

        let overlaps = self.document.blocks.iter().map(|block| word_pairs(&block.text).intersection(&wanted).count());
        let best = overlaps.enumerate().min_by_key(|(_, overlap)| Reverse(*overlap));
        if let Some((section, 1..)) = best {
            self.reading.go_to(section);
        }
    }

    /// Draws the visible part of the document, and the search bar during a search.
    pub fn view(&self, area: Rect, canvas: &mut Canvas<'_>, focused: bool) {
        let spare = area.width.saturating_sub(MIN_TEXT_WIDTH + GUTTER);
        let has_contents = spare >= MIN_CONTENTS_WIDTH && self.document.headings.len() > 2 && !canvas.ctx.plain;
        let text_width =
            if has_contents { (area.width - GUTTER - MIN_CONTENTS_WIDTH).min(MAX_TEXT_WIDTH) } else { MAX_TEXT_WIDTH };
        let drawn = self.reading.view_within(&self.document, area, text_width, canvas, focused, "");
        for rows in drawn.chunk_by(|one, other| one.section == other.section) {
            self.view_pictures(rows, canvas);
            for row in rows {
                self.mark_links(row, canvas);
            }
        }
        self.entries.borrow_mut().clear();
        if let Some(first) = drawn.first().filter(|_| has_contents) {
            let x = area.x + text_width + GUTTER;
            let width = (area.right() - x).min(MAX_CONTENTS_WIDTH);
            let height = area.height.saturating_sub(u16::from(self.reading.has_search_bar())).max(1);
            self.view_contents(Rect { x, width, height, ..area }, first.section, canvas);
        }
    }

    /// Draws the pictures of a block. `drawn` are the visible rows of that block.
    fn view_pictures(&self, drawn: &[DrawnRow], canvas: &mut Canvas<'_>) {
        let (Some(first), Some(last)) = (drawn.first(), drawn.last()) else { return };
        let mut end = first.rows.len();
        for (picture, size) in self.document.pictures_of(first.section, first.area.width.into()).into_iter().rev() {
            let start = end.saturating_sub(size.height.into());
            if let Some(top) = drawn.iter().find(|row| (start..end).contains(&row.index)) {
                let skipped = u16::try_from(top.index - start).unwrap_or(u16::MAX);
                picture.view(size, skipped, top.area.union(last.area), canvas);
            }
            end = start;
        }
    }

    /// Turns the web links in a row into links that the terminal can open.
    fn mark_links(&self, drawn: &DrawnRow, canvas: &mut Canvas<'_>) {
        let block = &self.document.blocks[drawn.section];
        let Some(row) = drawn.rows.get(drawn.index).filter(|_| !block.links.is_empty()) else { return };
        let columns = |text: &str| u16::try_from(text::width(text)).unwrap_or(u16::MAX);
        let mut x = drawn.area.x;
        for piece in &row.0 {
            let range = match piece {
                Piece::Text(range) => range,
                Piece::Decoration(content, _) => {
                    x = x.saturating_add(columns(content));
                    continue;
                }
            };
            for link in block.links.iter().filter(|link| link.range.start < range.end && range.start < link.range.end) {
                let (start, end) = (link.range.start.max(range.start), link.range.end.min(range.end));
                let (Some(before), Some(words)) = (block.text.get(range.start..start), block.text.get(start..end))
                else {
                    continue;
                };
                let cells = Rect { x: x.saturating_add(columns(before)), width: columns(words), ..drawn.area };
                canvas.hyperlink(cells.intersection(drawn.area), &link.target);
            }
            x = x.saturating_add(columns(&block.text[range.clone()]));
        }
    }

    /// Draws the table of contents. Highlights the heading of the section that contains the block at index `top`.
    fn view_contents(&self, area: Rect, top: usize, canvas: &mut Canvas<'_>) {
        let (theme, headings) = (canvas.ctx.theme, &self.document.headings);
        let level = |at: usize| if let Kind::Heading(level) = self.document.blocks[at].kind { level } else { 1 };
        let top_level = headings.iter().map(|at| level(*at)).min().unwrap_or(1);
        let current = headings.partition_point(|at| *at <= top).saturating_sub(1);
        let height = usize::from(area.height.saturating_sub(1));
        let first = current.saturating_sub(height / 2).min(headings.len().saturating_sub(height));
        canvas.line(area, Line::styled("Contents", theme.title));
        for (row, (index, at)) in area.rows().skip(1).zip(headings.iter().enumerate().skip(first)) {
            let indent = "  ".repeat((level(*at) - top_level).min(3));
            let title = self.document.blocks[*at].text.replace('\n', " ");
            let (bar, style) =
                if index == current { (canvas.ctx.glyphs.bullet, theme.accent) } else { (" ", theme.dim) };
            canvas.line(row, Line::styled(format!("{bar} {indent}{title}"), style));
            self.entries.borrow_mut().push((row, *at));
        }
    }
}

impl Part for MarkdownView {
    /// Handles a scrolling or search action (the `READER` group). Esc ends a search.
    fn act(&mut self, action: &Action) -> bool {
        self.reading.act(action, &self.document)
    }

    /// Returns true while the user is typing a search query.
    fn text_focus(&self) -> bool {
        self.reading.text_focus()
    }

    /// Edits the search query. Enter confirms the query and returns the focus to the document.
    fn key(&mut self, key: KeyEvent) -> Outcome {
        self.reading.key(key, &self.document)
    }

    /// Pastes into the search query.
    fn paste(&mut self, pasted: &str) {
        self.reading.paste(pasted, &self.document);
    }

    /// Handles the mouse. The wheel scrolls, and a click in the table of contents jumps to that heading.
    fn mouse(&mut self, event: MouseEvent) -> Outcome {
        let at = Position::new(event.column, event.row);
        let clicked = self.entries.borrow().iter().find(|(row, _)| row.contains(at)).map(|(_, section)| *section);
        match (event.kind, clicked) {
            (MouseEventKind::Down(_), Some(section)) => {
                self.reading.go_to(section);
                Outcome::Changed
            }
            _ => self.reading.mouse(event, &self.document),
        }
    }
}

fn word_pairs(text: &str) -> BTreeSet<(&str, &str)> {
    let words = text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
    words.clone().zip(words.skip(1)).collect()
}
