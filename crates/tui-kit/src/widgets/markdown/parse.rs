//! Parses Markdown into blocks of styled text. Wrapping happens later, once the width is known.

use std::ops::Range;
use std::rc::Rc;

use lectern_documents::math::Part;
use pulldown_cmark::{Alignment, BlockQuoteKind, CodeBlockKind, Event, LinkType, Options, Parser, Tag, TagEnd};
use ratatui::style::Modifier;

use super::math::{Formula, Formulas};
use super::{html, table};
use crate::code::{self, Language};
use crate::text;
use crate::widgets::reading::ink::{Run, TextStyle, Tone};

/// The maximum nesting depth of quotes and lists. Deeper levels get no extra indentation.
const MAX_DEPTH: usize = 12;
/// The maximum width of a footnote's name. The limit matters because each block of the footnote stores a copy of the
/// name.
const MAX_FOOTNOTE_WIDTH: usize = 40;
/// The indentation of a display formula, which is shown on separate lines.
const FORMULA_INDENT: &str = "    ";

/// A block-level element, such as a paragraph, a heading or a table.
#[derive(Clone, Debug, PartialEq)]
pub struct Block {
    /// The block's text, before wrapping.
    pub text: String,
    /// The styled ranges of `text`.
    pub runs: Vec<Run>,
    /// The links and pictures in `text`.
    pub links: Vec<Link>,
    /// The names that links can use for this block, as in `<a name="intro">`.
    pub anchors: Vec<String>,
    /// The enclosing quotes and lists, outermost first.
    pub containers: Vec<Container>,
    /// The kind of block.
    pub kind: Kind,
    /// Set if a blank row precedes the block. The value is the number of containers that enclose both this block and
    /// the previous one.
    pub gap: Option<usize>,
}

/// A link or a picture in a block.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    /// The byte range of the link's text, or of the picture's placeholder.
    pub range: Range<usize>,
    /// The address, as it was written.
    pub target: String,
    /// True for a picture.
    pub is_picture: bool,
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
#[derive(Clone, Debug, PartialEq)]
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
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Table {
    /// The alignment of each column.
    pub alignments: Vec<Alignment>,
    /// The cells of each row, as byte ranges in the block's text. The first row is the header.
    pub rows: Vec<Vec<Range<usize>>>,
}

/// The kind of text, which decides how line breaks and links are shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Style {
    /// A line break is a space, as in standard Markdown. A link is followed by its address.
    #[default]
    Document,
    /// A document whose links can be followed, so their addresses are hidden.
    Hypertext,
    /// A program's text keeps its line breaks and indentation, since they are deliberate.
    Generated,
}

/// Parses Markdown into blocks.
pub fn blocks(markdown: &str, style: Style) -> Vec<Block> {
    let has_huge_table = table::exceeds_limits(markdown);
    // A huge table is drawn as plain text, so keep the line breaks between its rows.
    let keeps_breaks = has_huge_table || style == Style::Generated;
    let mut options = Options::ENABLE_STRIKETHROUGH
        | Options::ENABLE_GFM
        | Options::ENABLE_TASKLISTS
        | Options::ENABLE_FOOTNOTES
        | Options::ENABLE_YAML_STYLE_METADATA_BLOCKS;
    options.set(Options::ENABLE_TABLES, !has_huge_table);
    let (markdown, formulas) = Formulas::hide(markdown, options);
    let mut builder = Builder { style, formulas: Rc::new(formulas), ..Builder::default() };
    for (event, range) in Parser::new_ext(&markdown, options).into_offset_iter() {
        match event {
            Event::SoftBreak | Event::HardBreak if keeps_breaks => builder.next_line(&markdown[range.end..]),
            Event::Start(Tag::Emphasis) | Event::End(TagEnd::Emphasis) if is_arithmetic(&markdown, &range) => {
                builder.push("*", Tone::Text);
            }
            Event::Start(Tag::Strong) | Event::End(TagEnd::Strong) if is_arithmetic(&markdown, &range) => {
                builder.push("**", Tone::Text);
            }
            event => builder.event(event),
        }
    }
    builder.close();
    builder.blocks
}

/// Returns true if the emphasis at `range` is really multiplication, because it has an operand on both sides, as in
/// `2*3*4`. The asterisks must then stay in the text.
fn is_arithmetic(markdown: &str, range: &Range<usize>) -> bool {
    markdown[..range.start].ends_with(|c: char| c.is_ascii_alphanumeric() || c == ')')
        && markdown[range.end..].starts_with(|c: char| c.is_ascii_alphanumeric() || c == '(')
}

/// Returns the syntax highlighting for `source`, which is written in `language`.
pub fn syntax_runs(language: &Language, source: &str) -> Vec<Run> {
    let (mut runs, mut start) = (Vec::new(), 0);
    for (line, tokens) in source.split('\n').zip(code::tokenize(language, source)) {
        for (range, kind) in tokens.into_iter().filter(|(range, _)| !range.is_empty()) {
            runs.push(Run { range: start + range.start..start + range.end, style: TextStyle::of(Tone::Syntax(kind)) });
        }
        start += line.len() + 1;
    }
    runs
}

#[derive(Default)]
#[allow(clippy::struct_excessive_bools, reason = "the flags are independent")]
struct Builder {
    style: Style,
    formulas: Rc<Formulas>,
    /// True if the last thing added was a display (not inline) formula.
    after_formula: bool,
    /// The language tag of the current code block.
    language: String,
    /// The offset where the text of an open `<sup>` or `<sub>` starts.
    script_start: Option<usize>,
    /// Anchor names that will be attached to the next block that has text.
    anchors: Vec<String>,
    /// True while inside an HTML `<a>` element whose tags aren't shown. Its link is the last entry in `links`.
    in_anchor: bool,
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
    in_comment: bool,
    cell_start: usize,
}

impl Builder {
    fn event(&mut self, event: Event<'_>) {
        match event {
            Event::Start(tag) => self.start(tag),
            Event::End(tag) => self.end(tag),
            Event::Text(content) => self.push(&content, Tone::Text),
            // Backticks stay only around leading or trailing spaces, which would otherwise be invisible.
            Event::Code(content) if content.trim() == &*content => {
                self.push(&content, Tone::Code);
            }
            Event::Code(content) | Event::InlineMath(content) | Event::DisplayMath(content) => {
                self.push(&format!("`{content}`"), Tone::Code);
            }
            Event::Html(tags) | Event::InlineHtml(tags) => self.html(&tags),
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

    fn html(&mut self, tags: &str) {
        match tags {
            "<sup>" | "<sub>" if self.script_start.is_none() => {
                self.ensure_open();
                self.script_start = Some(self.length());
                return;
            }
            "</sup>" | "</sub>" if self.script_start.is_some() => return self.end_script(tags == "</sup>"),
            "</a>" if std::mem::take(&mut self.in_anchor) => return self.end_link(),
            _ if tags.starts_with("<a ") && tags.matches('<').count() == 1 && self.links.is_empty() => {
                return self.start_anchor(tags);
            }
            _ => {}
        }
        let mut images = Vec::new();
        let content = html::to_text(tags, &mut self.in_comment, self.style != Style::Hypertext, &mut images);
        let tone = if content == tags { Tone::Dim } else { Tone::Text };
        let start = self.length();
        if start > 0 || !content.trim().is_empty() {
            self.push(&content, tone);
        }
        for address in images {
            self.add_link(start, text::clean(&address), true);
        }
    }

    /// Handles an opening `<a>` tag, which can start a link or define a named link target.
    fn start_anchor(&mut self, tag: &str) {
        let names = ["name", "id"].map(|name| html::attribute(tag, name));
        self.anchors.extend(names.into_iter().filter(|name| !name.is_empty()));
        self.ensure_open();
        self.links.push((text::clean(&html::attribute(tag, "href")), self.length()));
        self.emphasize(Modifier::UNDERLINED);
        self.in_anchor = true;
    }

    /// Converts the text since the opening `<sup>` or `<sub>` tag to superscript or subscript.
    fn end_script(&mut self, is_above: bool) {
        let Some(start) = self.script_start.take() else { return };
        // Skip the conversion if a link starts or ends in this text. Replacing the text would invalidate the link's
        // byte offsets.
        let has_link = self.open.as_ref().and_then(|block| block.links.last()).is_some_and(|it| it.range.end > start);
        let opened_inside = self.links.iter().chain(&self.images).any(|(_, at)| *at > start);
        if has_link || opened_inside {
            return;
        }
        let script = self.take_from(start);
        let (below, above) = if is_above { (String::new(), script) } else { (script, String::new()) };
        self.push(&lectern_documents::math::linear(&[Part::Scripts { below, above }]), Tone::Text);
    }

    /// Removes the text from `start` on, and returns it.
    fn take_from(&mut self, start: usize) -> String {
        let Some(block) = self.open.as_mut().filter(|block| block.text.is_char_boundary(start)) else {
            return String::new();
        };
        block.runs.truncate(block.runs.partition_point(|run| run.range.start < start));
        block.links.truncate(block.links.partition_point(|link| link.range.end <= start));
        self.script_start = self.script_start.filter(|at| *at <= start);
        block.text.split_off(start)
    }

    /// Records a link to `target` that covers the text from offset `start` to the current end.
    fn add_link(&mut self, start: usize, target: String, is_picture: bool) {
        if let Some(block) = self.open.as_mut().filter(|_| !target.is_empty() && !target.starts_with("data:")) {
            block.links.push(Link { range: start..block.text.len(), target, is_picture });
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
            Tag::CodeBlock(CodeBlockKind::Indented) | Tag::MetadataBlock(_) => self.begin(Kind::Code),
            Tag::CodeBlock(CodeBlockKind::Fenced(language)) => {
                self.begin(Kind::Code);
                self.language = language.into_string();
            }
            Tag::BlockQuote(alert) => {
                self.enter(Mark::Quote);
                if let Some(alert) = alert {
                    self.begin(Kind::Paragraph);
                    self.push(alert_title(alert), Tone::Title);
                }
            }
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
                self.begin(Kind::Table(Table { alignments, rows: Vec::new() }));
            }
            Tag::TableHead | Tag::TableRow => self.table(|table, _| table.rows.push(Vec::new())),
            Tag::TableCell => (self.cell_start, self.script_start) = (self.length(), None),
            Tag::Emphasis => self.emphasize(Modifier::ITALIC),
            Tag::Strong => self.emphasize(Modifier::BOLD),
            Tag::Strikethrough => self.emphasize(Modifier::CROSSED_OUT),
            Tag::Link { link_type, dest_url, .. } => {
                self.ensure_open();
                let scheme = if link_type == LinkType::Email { "mailto:" } else { "" };
                let target = format!("{scheme}{}", self.formulas.restore(&dest_url));
                self.links.push((text::clean(&target), self.length()));
                self.emphasize(Modifier::UNDERLINED);
            }
            Tag::Image { dest_url, .. } => {
                self.ensure_open();
                self.images.push((text::clean(&self.formulas.restore(&dest_url)), self.length()));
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
        let link_text = block.text.get(start..).unwrap_or_default();
        let omit_target = target.is_empty() || link_text == target || target.strip_prefix("mailto:") == Some(link_text);
        if !omit_target && (self.style != Style::Hypertext || link_text.is_empty()) {
            self.push(&format!(" <{target}>"), Tone::Dim);
        }
        self.add_link(start, target, false);
    }

    /// Replaces the image's alt text with a placeholder. The alt text has already been added to the block.
    fn end_image(&mut self) {
        let Some((address, start)) = self.images.pop() else { return };
        // An image nested in another image contributes only its alt text.
        if !self.images.is_empty() {
            return;
        }
        let name = self.take_from(start);
        self.push(&html::image_placeholder(&name, &address, self.style != Style::Hypertext), Tone::Dim);
        self.add_link(start, address, true);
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
        self.open = Some(Block {
            text: String::new(),
            runs: Vec::new(),
            links: Vec::new(),
            anchors: Vec::new(),
            containers,
            kind,
            gap,
        });
    }

    fn close(&mut self) {
        if std::mem::take(&mut self.in_anchor) {
            self.end_link();
        }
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
        let language = std::mem::take(&mut self.language);
        if let Some(language) = code::language_named(&language) {
            block.runs = syntax_runs(language, &block.text);
        } else if let Some(formula) =
            (language == "math").then(|| lectern_documents::math::latex_to_unicode(&block.text)).flatten()
        {
            (block.text, block.runs, block.kind) = (indented(&formula), Vec::new(), Kind::Paragraph);
        }
        for link in &mut block.links {
            link.range.end = link.range.end.min(block.text.len());
        }
        (self.after_formula, self.script_start) = (false, None);
        if block.text.is_empty() && !self.anchors.is_empty() && block.containers.is_empty() {
            return;
        }
        block.anchors = std::mem::take(&mut self.anchors);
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

    /// Adds text that may contain hidden formulas.
    fn push(&mut self, content: &str, tone: Tone) {
        self.ensure_open();
        let formulas = Rc::clone(&self.formulas);
        if tone == Tone::Code || self.open.as_ref().is_some_and(|block| block.kind == Kind::Code) {
            return self.append(&formulas.restore(content), tone);
        }
        for (mut piece, formula) in formulas.split(content) {
            if self.after_formula {
                piece = piece.trim_start();
                // Keep punctuation on the same line as the formula that it follows.
                let starts_line =
                    piece.starts_with(|c: char| !".,;".contains(c)) || (piece.is_empty() && formula.is_some());
                if starts_line {
                    self.append("\n", tone);
                    self.after_formula = false;
                }
            }
            self.append(piece, tone);
            if let Some(formula) = formula {
                self.push_formula(formula, tone);
            }
        }
    }

    fn push_formula(&mut self, formula: &Formula, tone: Tone) {
        let (text, tone) = formula.converted.as_ref().map_or((&formula.typed, Tone::Code), |text| (text, tone));
        let paragraph = self.open.as_ref().filter(|block| block.kind == Kind::Paragraph && formula.display);
        let Some(block) = paragraph else { return self.append(&text.replace('\n', " "), tone) };
        let line_break = if block.text.is_empty() || block.text.ends_with('\n') { "" } else { "\n" };
        self.append(&format!("{line_break}{}", indented(text)), tone);
        self.after_formula = true;
    }

    fn append(&mut self, content: &str, tone: Tone) {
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

fn indented(formula: &str) -> String {
    formula.lines().map(|line| format!("{FORMULA_INDENT}{}", line.trim())).collect::<Vec<_>>().join("\n")
}

fn alert_title(alert: BlockQuoteKind) -> &'static str {
    match alert {
        BlockQuoteKind::Note => "Note",
        BlockQuoteKind::Tip => "Tip",
        BlockQuoteKind::Important => "Important",
        BlockQuoteKind::Warning => "Warning",
        BlockQuoteKind::Caution => "Caution",
    }
}
