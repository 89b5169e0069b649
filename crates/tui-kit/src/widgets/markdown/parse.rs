//! Parses Markdown into blocks of styled text. Wrapping happens later, once the width is known.

use std::ops::Range;

use pulldown_cmark::{Alignment, CodeBlockKind, Event, Options, Parser, Tag, TagEnd};
use ratatui::style::Modifier;

use super::{html, table};
use crate::text;
use crate::widgets::reading::ink::{Run, TextStyle, Tone};

/// The maximum nesting depth of quotes and lists. Deeper levels get no extra indentation.
const MAX_DEPTH: usize = 12;
/// The maximum width of a footnote's name. The limit matters because each block of the footnote stores a copy of the
/// name.
const MAX_FOOTNOTE_WIDTH: usize = 40;

/// A block-level element, such as a paragraph, a heading or a table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Block {
    /// The block's text, before wrapping.
    pub text: String,
    /// The styled ranges of `text`.
    pub runs: Vec<Run>,
    /// The enclosing quotes and lists, outermost first.
    pub containers: Vec<Container>,
    /// The kind of block.
    pub kind: Kind,
    /// Set if a blank row precedes the block. The value is the number of containers that enclose both this block and
    /// the previous one.
    pub gap: Option<usize>,
}

/// A quote, list item or footnote that contains blocks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Container {
    id: usize,
    /// The marker drawn to the left of the block.
    pub mark: Mark,
    /// True for the container's first block, which shows the list marker. Later blocks are only indented.
    pub first: bool,
}

/// The marker that a container draws to the left of its blocks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Mark {
    /// A quote bar, drawn on every row.
    Quote,
    /// The bullet of an unordered list item.
    Bullet,
    /// The label of a numbered list item or a footnote.
    Label(String),
}

/// The kind of a block.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Ordinary word-wrapped text.
    Paragraph,
    /// A heading, with its level.
    Heading(usize),
    /// A code block, which keeps its line breaks and spaces.
    Code,
    /// A horizontal rule.
    Rule,
    /// A table. Its cells are byte ranges in the block's text.
    Table(Table),
}

/// The structure of a Markdown table.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Table {
    /// The alignment of each column.
    pub alignments: Vec<Align>,
    /// The cells of each row, as byte ranges in the block's text. The first row is the header.
    pub rows: Vec<Vec<Range<usize>>>,
}

/// The alignment of a column.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Align {
    /// Left-aligned.
    #[default]
    Left,
    /// Centered.
    Center,
    /// Right-aligned.
    Right,
}

/// How to treat a line break within a paragraph.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Breaks {
    /// Turns the break into a space, as in standard Markdown. Used for documents, which are usually hard-wrapped.
    Spaces,
    /// Keeps the line break and the next line's indentation. Used for messages, where line breaks are deliberate and
    /// may be part of pasted code.
    Lines,
}

/// Parses Markdown into blocks.
pub fn blocks(markdown: &str, breaks: Breaks) -> Vec<Block> {
    let has_huge_table = table::exceeds_limits(markdown);
    // A huge table is drawn as plain text, so keep the line breaks between its rows.
    let breaks = if has_huge_table { Breaks::Lines } else { breaks };
    let mut options = Options::ENABLE_STRIKETHROUGH
        | Options::ENABLE_TASKLISTS
        | Options::ENABLE_FOOTNOTES
        | Options::ENABLE_YAML_STYLE_METADATA_BLOCKS;
    options.set(Options::ENABLE_TABLES, !has_huge_table);
    let mut builder = Builder::default();
    for (event, range) in Parser::new_ext(markdown, options).into_offset_iter() {
        match event {
            Event::SoftBreak | Event::HardBreak if breaks == Breaks::Lines => builder.next_line(&markdown[range.end..]),
            event => builder.event(event),
        }
    }
    builder.close();
    builder.blocks
}

#[derive(Default)]
struct Builder {
    blocks: Vec<Block>,
    open: Option<Block>,
    /// The quotes and list items that enclose the next block.
    containers: Vec<Container>,
    next_id: usize,
    /// The next item number of each open list, or `None` for an unordered list.
    lists: Vec<Option<u64>>,
    /// True if the next item is the first item of a top-level list.
    list_begins: bool,
    /// The style of each open emphasis, combined with the styles of any enclosing emphasis.
    emphasis: Vec<Modifier>,
    /// The open links, each with its URL and the offset where its text starts.
    links: Vec<(String, usize)>,
    /// The open images, each with its URL and the offset where its alt text starts.
    images: Vec<(String, usize)>,
    /// True while inside an HTML comment.
    in_comment: bool,
    cell_start: usize,
}

impl Builder {
    fn event(&mut self, event: Event<'_>) {
        match event {
            Event::Start(tag) => self.start(tag),
            Event::End(tag) => self.end(tag),
            Event::Text(content) => self.push(&content, Tone::Text),
            Event::Code(content) | Event::InlineMath(content) | Event::DisplayMath(content) => {
                self.push(&format!("`{content}`"), Tone::Code);
            }
            Event::Html(tags) | Event::InlineHtml(tags) => {
                let content = html::to_text(&tags, &mut self.in_comment);
                let tone = if *content == *tags { Tone::Dim } else { Tone::Text };
                let is_inline = self.length() > 0;
                if is_inline || !content.trim().is_empty() {
                    self.push(&content, tone);
                }
            }
            Event::FootnoteReference(name) => self.push(&format!("[{name}]"), Tone::Dim),
            Event::SoftBreak => self.push(" ", Tone::Text),
            Event::HardBreak => self.push("\n", Tone::Text),
            Event::Rule => {
                self.begin(Kind::Rule);
                self.close();
            }
            Event::TaskListMarker(done) => self.push(if done { "[x] " } else { "[ ] " }, Tone::Text),
        }
    }

    /// Adds a line break, followed by the indentation of `line` (the text after the break). Inside lists and quotes,
    /// the indentation is Markdown syntax and is dropped.
    fn next_line(&mut self, line: &str) {
        let indentation = line.len() - line.trim_start_matches([' ', '\t']).len();
        let indent = if self.containers.is_empty() { &line[..indentation] } else { "" };
        self.push(&format!("\n{indent}"), Tone::Text);
    }

    fn start(&mut self, tag: Tag<'_>) {
        match tag {
            Tag::Paragraph | Tag::HtmlBlock => self.begin(Kind::Paragraph),
            Tag::Heading { level, .. } => self.begin(Kind::Heading(level as usize)),
            Tag::CodeBlock(CodeBlockKind::Indented | CodeBlockKind::Fenced(_)) | Tag::MetadataBlock(_) => {
                self.begin(Kind::Code);
            }
            Tag::BlockQuote(_) => self.enter(Mark::Quote),
            Tag::FootnoteDefinition(name) => {
                self.enter(Mark::Label(format!("[{}]", text::fit(&text::clean(&name), MAX_FOOTNOTE_WIDTH, "..."))));
            }
            Tag::List(number) => {
                self.close();
                self.list_begins = self.lists.is_empty();
                self.lists.push(number);
            }
            Tag::Item => {
                let mark = match self.lists.last_mut() {
                    Some(Some(number)) => {
                        let mark = Mark::Label(format!("{number}."));
                        *number = number.saturating_add(1);
                        mark
                    }
                    _ => Mark::Bullet,
                };
                self.enter(mark);
            }
            Tag::Table(alignments) => {
                let alignments = alignments.into_iter().map(to_align).collect();
                self.begin(Kind::Table(Table { alignments, rows: Vec::new() }));
            }
            Tag::TableHead | Tag::TableRow => self.table(|table, _| table.rows.push(Vec::new())),
            Tag::TableCell => self.cell_start = self.length(),
            Tag::Emphasis => self.emphasize(Modifier::ITALIC),
            Tag::Strong => self.emphasize(Modifier::BOLD),
            Tag::Strikethrough => self.emphasize(Modifier::CROSSED_OUT),
            Tag::Link { dest_url, .. } => {
                self.ensure_open();
                self.links.push((text::clean(&dest_url), self.length()));
                self.emphasize(Modifier::UNDERLINED);
            }
            Tag::Image { dest_url, .. } => {
                self.ensure_open();
                self.images.push((text::clean(&dest_url), self.length()));
            }
            Tag::DefinitionList
            | Tag::DefinitionListTitle
            | Tag::DefinitionListDefinition
            | Tag::Superscript
            | Tag::Subscript => {}
        }
    }

    fn end(&mut self, tag: TagEnd) {
        match tag {
            TagEnd::Item => {
                // An empty item still needs a block to show its marker.
                if self.containers.last().is_some_and(|container| container.first) {
                    self.ensure_open();
                }
                self.leave();
            }
            TagEnd::BlockQuote(_) | TagEnd::FootnoteDefinition => self.leave(),
            TagEnd::List(_) => {
                self.close();
                self.lists.pop();
            }
            TagEnd::TableCell => {
                let start = self.cell_start;
                self.table(|table, end| {
                    if let Some(row) = table.rows.last_mut() {
                        row.push(start..end);
                    }
                });
                // End each cell with a newline, so that a search does not join the text of adjacent cells.
                self.push("\n", Tone::Text);
            }
            TagEnd::Emphasis | TagEnd::Strong | TagEnd::Strikethrough => drop(self.emphasis.pop()),
            TagEnd::Link => self.end_link(),
            TagEnd::Image => self.end_image(),
            TagEnd::HtmlBlock if self.length() == 0 && self.containers.is_empty() => self.open = None,
            TagEnd::Paragraph
            | TagEnd::HtmlBlock
            | TagEnd::Heading(_)
            | TagEnd::CodeBlock
            | TagEnd::MetadataBlock(_)
            | TagEnd::Table => self.close(),
            TagEnd::TableHead
            | TagEnd::TableRow
            | TagEnd::DefinitionList
            | TagEnd::DefinitionListTitle
            | TagEnd::DefinitionListDefinition
            | TagEnd::Superscript
            | TagEnd::Subscript => {}
        }
    }

    fn emphasize(&mut self, modifier: Modifier) {
        let outer = self.emphasis.last().copied().unwrap_or_default();
        self.emphasis.push(outer | modifier);
    }

    fn end_link(&mut self) {
        self.emphasis.pop();
        let (Some((target, start)), Some(block)) = (self.links.pop(), &self.open) else {
            return;
        };
        let link_text = &block.text[start..];
        let omit_target = target.is_empty() || link_text == target || target.strip_prefix("mailto:") == Some(link_text);
        if !omit_target {
            self.push(&format!(" <{target}>"), Tone::Dim);
        }
    }

    /// Replaces the image's alt text with a placeholder. The alt text has already been added to the block.
    fn end_image(&mut self) {
        let (Some((address, start)), Some(block)) = (self.images.pop(), &mut self.open) else {
            return;
        };
        // An image nested in another image contributes only its alt text.
        if !self.images.is_empty() {
            return;
        }
        let name = block.text.split_off(start);
        block.runs.truncate(block.runs.partition_point(|run| run.range.start < start));
        self.push(&html::image_placeholder(&name, &address), Tone::Dim);
    }

    fn enter(&mut self, mark: Mark) {
        self.close();
        self.next_id += 1;
        self.containers.push(Container { id: self.next_id, mark, first: true });
    }

    fn leave(&mut self) {
        self.close();
        self.containers.pop();
    }

    /// Opens a block if none is open. This is needed because the parser emits no paragraph tag for the items of a tight
    /// list.
    fn ensure_open(&mut self) {
        if self.open.is_none() {
            let begins = std::mem::take(&mut self.list_begins);
            self.open_block(Kind::Paragraph, begins);
        }
    }

    fn begin(&mut self, kind: Kind) {
        self.close();
        self.list_begins = false;
        self.open_block(kind, true);
    }

    fn open_block(&mut self, kind: Kind, with_gap: bool) {
        let containers: Vec<Container> = self.containers.iter().take(MAX_DEPTH).cloned().collect();
        for lead in self.containers.iter_mut().rev().take_while(|lead| lead.first) {
            lead.first = false;
        }
        let before = self.blocks.last().filter(|_| with_gap);
        let gap =
            before.map(|before| containers.iter().zip(&before.containers).take_while(|(a, b)| a.id == b.id).count());
        self.open = Some(Block { text: String::new(), runs: Vec::new(), containers, kind, gap });
    }

    fn close(&mut self) {
        let Some(mut block) = self.open.take() else {
            return;
        };
        if !matches!(block.kind, Kind::Table(_)) {
            block.text.truncate(block.text.trim_end_matches(['\n', ' ']).len());
        }
        block.runs.retain(|run| run.range.start < block.text.len());
        if let Some(run) = block.runs.last_mut() {
            run.range.end = run.range.end.min(block.text.len());
        }
        self.blocks.push(block);
    }

    fn length(&self) -> usize {
        self.open.as_ref().map_or(0, |block| block.text.len())
    }

    fn table(&mut self, change: impl FnOnce(&mut Table, usize)) {
        if let Some(Block { text, kind: Kind::Table(table), .. }) = &mut self.open {
            change(table, text.len());
        }
    }

    fn push(&mut self, content: &str, tone: Tone) {
        self.ensure_open();
        let Some(block) = &mut self.open else {
            return;
        };
        let start = block.text.len();
        block.text.push_str(&text::clean_body(content).replace('\t', "    "));
        let tone = match (tone, &block.kind) {
            (Tone::Text, Kind::Heading(1)) => Tone::Accent,
            (Tone::Text, Kind::Heading(_)) => Tone::Title,
            // The first row is the table's header.
            (Tone::Text, Kind::Table(table)) if table.rows.len() == 1 => Tone::Title,
            (tone, _) => tone,
        };
        let modifier = self.emphasis.last().copied().unwrap_or_default();
        let (style, range) = (TextStyle { tone, modifier }, start..block.text.len());
        if style != TextStyle::default() && !range.is_empty() {
            block.runs.push(Run { range, style });
        }
    }
}

fn to_align(alignment: Alignment) -> Align {
    match alignment {
        Alignment::None | Alignment::Left => Align::Left,
        Alignment::Center => Align::Center,
        Alignment::Right => Align::Right,
    }
}
