//! Converts the HTML in question files to Markdown. Supports paragraphs, lists, tables, code, emphasis, formulas,
//! superscripts and subscripts.
//!
//! Questions can't contain pictures. Each picture is replaced with a placeholder and reported, so that the instructor
//! can share the picture some other way. `page` converts the pages of a whole course, whose pictures are available.
//!
//! A converted question's key comes from its prompt, so a change in wording can make it a new question. That rules out
//! `htmd`, which always escapes text. It also drops lettered lists and tables without a header row.

mod math;
mod names;
pub(crate) mod page;
mod scripts;
mod table;
pub(crate) mod text;
mod tree;

use percent_encoding::percent_decode_str;

use scripts::Script;
use tree::{Element, Node};

/// The markup format of an imported text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Format {
    /// HTML, where newlines are treated as spaces.
    Html,
    /// Treated as HTML if the text has tags or character entities, and as plain text otherwise. Line breaks are
    /// preserved.
    Auto,
    /// Plain text or Markdown, which needs no conversion.
    Plain,
}

/// A picture, video or other resource that is referenced in a text but can't be imported.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Missing {
    /// The kind of resource, such as `picture`.
    pub kind: &'static str,
    /// The resource's URL or path, cleaned up for display.
    pub source: String,
}

/// Converts a text to Markdown. Appends any resources that can't be imported to `missing`.
pub(crate) fn to_markdown(text: &str, format: Format, missing: &mut Vec<Missing>) -> String {
    let is_plain = match format {
        Format::Html => false,
        Format::Auto => !text.contains(['<', '&']) || !is_html(text),
        Format::Plain => true,
    };
    if is_plain {
        return text.trim().to_owned();
    }
    let mut writer = Writer { keeps_lines: format == Format::Auto, ..Writer::default() };
    let written = writer.render(&tree::parse(&preprocess(text))).replace('\u{a0}', " ");
    if written.trim().is_empty() && format == Format::Auto && names::tag_offsets(text).len() == 1 {
        // A lone tag such as `<br>` is probably the answer to a question about HTML, so keep it as text.
        return text.trim().to_owned();
    }
    missing.append(&mut writer.missing);
    written.trim_matches(|c: char| c.is_ascii_whitespace()).to_owned()
}

/// Decodes an HTML entity name such as `rsquo`. Returns `None` if the name is unknown.
pub(crate) fn decode_entity(name: &str) -> Option<String> {
    let reference = format!("&{name};");
    match &*tree::parse(&reference) {
        // Reject partial matches. For example, `&not` is valid without a semicolon, so `&nothing;` would be decoded as
        // the entity `&not` followed by the text `hing;`.
        [Node::Text(text)] if *text != reference && !text.ends_with(';') => Some(text.clone()),
        _ => None,
    }
}

fn is_html(text: &str) -> bool {
    let mut names = text.split('&').skip(1).filter_map(|after| after.split_once(';'));
    !names::tag_offsets(text).is_empty() || names.any(|(name, _)| name.len() < 32 && decode_entity(name).is_some())
}

/// Prepares text for parsing: escapes each `<` that doesn't start a tag, and strips inline base64 image data.
fn preprocess(text: &str) -> String {
    without_base64(&escape_non_tags(text, &names::tag_offsets(text)))
}

/// Escapes each `<` whose offset is not in `tags`.
fn escape_non_tags(text: &str, tags: &[usize]) -> String {
    let (mut out, mut from) = (String::with_capacity(text.len()), 0);
    for (at, _) in text.match_indices('<').filter(|(at, _)| tags.binary_search(at).is_err()) {
        out += &text[from..at];
        out += "&lt;";
        from = at + 1;
    }
    out += &text[from..];
    out
}

/// Removes the base64 data of embedded pictures from a text.
pub(crate) fn without_base64(text: &str) -> String {
    let mut pieces = text.split(";base64,");
    let first = pieces.next().unwrap_or_default();
    let is_data = |c: char| c.is_ascii_alphanumeric() || "+/=%\n ".contains(c);
    std::iter::once(first).chain(pieces.map(|piece| piece.trim_start_matches(is_data))).collect()
}

#[derive(Default)]
struct Writer<'a, 'r> {
    keeps_lines: bool,
    is_page: bool,
    /// Rewrites the addresses of links and pictures. `None` if links and pictures aren't kept.
    resolve: Option<&'a mut page::Resolver<'r>>,
    missing: Vec<Missing>,
}

/// A rendered Markdown block, such as a paragraph or a list.
struct Block {
    text: String,
    is_list: bool,
}

impl Writer<'_, '_> {
    fn render(&mut self, nodes: &[Node]) -> String {
        let blocks = self.blocks(nodes);
        blocks.into_iter().map(|block| block.text).collect::<Vec<_>>().join("\n\n")
    }

    fn blocks(&mut self, nodes: &[Node]) -> Vec<Block> {
        let (mut blocks, mut line) = (Vec::new(), String::new());
        let mut push = |text: &str, is_list| {
            if !text.trim().is_empty() {
                blocks.push(Block { text: text.to_owned(), is_list });
            }
        };
        let is_page = self.is_page;
        let paragraph = if is_page { page::paragraph } else { tidy_whitespace };
        // Render a link or a frame as one inline element, even if it contains blocks.
        let stays_inline = |element: &Element| {
            matches!(&*element.name, "a" | "iframe" | "video" | "audio" | "object" | "svg" | "head")
                || page::is_invisible(element)
        };
        for (at, node) in nodes.iter().enumerate() {
            scripts::separate(&mut line, nodes, at);
            match node {
                Node::Element(element) if element.is_block && !(is_page && stays_inline(element)) => {
                    push(&paragraph(&std::mem::take(&mut line)), false);
                    push(&self.block(element), matches!(&*element.name, "ul" | "ol"));
                }
                node => self.inline(node, &mut line),
            }
        }
        push(&paragraph(&line), false);
        blocks
    }

    fn block(&mut self, element: &Element) -> String {
        match &*element.name {
            "pre" => fenced(&self.verbatim(&element.children).replace('\u{a0}', " ")),
            "ul" | "ol" => self.list(element),
            "table" => self.table(element),
            "blockquote" => {
                let quoted = self.render(&element.children);
                quoted.split('\n').map(|line| format!("> {line}").trim_end().to_owned()).collect::<Vec<_>>().join("\n")
            }
            "hr" => "---".into(),
            name @ ("h1" | "h2" | "h3" | "h4" | "h5" | "h6") if self.is_page => {
                let heading = page::single_line(&self.inline_content(element));
                let marks = "#".repeat(name[1..].parse().unwrap_or(1));
                if heading.is_empty() { heading } else { format!("{marks} {heading}") }
            }
            "h1" | "h2" | "h3" | "h4" | "h5" | "h6" => {
                let heading = self.render(&element.children);
                if heading.contains(['*', '\n']) { heading } else { wrap_in("**", &heading) }
            }
            _ => self.render(&element.children),
        }
    }

    fn list(&mut self, list: &Element) -> String {
        let first: u32 = list.attribute("start").parse().unwrap_or(1);
        // Markdown has no lists with letters.
        let kind = if self.is_page { "" } else { list.attribute("type") };
        let (mut items, mut number, mut indent) = (Vec::new(), first, String::new());
        for item in list.elements() {
            if self.is_page && matches!(&*item.name, "ul" | "ol") {
                // HTML editors often put a nested list after its `<li>` instead of inside it. Indent the list anyway.
                items.push(format!("{indent}{}", self.list(item).replace('\n', &format!("\n{indent}"))));
                continue;
            }
            let mut text = String::new();
            for block in self.blocks(&item.children) {
                let gap = if text.is_empty() {
                    ""
                } else if block.is_list {
                    "\n"
                } else {
                    "\n\n"
                };
                text = text + gap + &block.text;
            }
            let mark = if list.name == "ul" { "- ".into() } else { ordered_list_marker(kind, number) };
            (number, indent) = (number.saturating_add(1), " ".repeat(mark.len()));
            items.push(mark + &text.replace('\n', &format!("\n{indent}")));
        }
        items.join("\n")
    }

    fn inline(&mut self, node: &Node, line: &mut String) {
        let element = match node {
            Node::Text(text) => return self.text(text, line),
            Node::Element(element) => element,
        };
        if self.is_page && self.page_element(element, line) {
            return;
        }
        match &*element.name {
            "br" => {
                line.truncate(line.trim_end_matches(' ').len());
                line.push('\n');
            }
            "script" | "style" | "title" | "head" => {}
            "code" | "tt" | "kbd" | "samp" => *line += &code(&self.verbatim(&element.children)),
            "img" => self.image(element, line),
            "math" => *line += &math::to_text(element),
            "sup" => scripts::push(line, Script::Super, &self.inline_content(element)),
            "sub" => scripts::push(line, Script::Sub, &self.inline_content(element)),
            "q" => line.extend(["“", &*self.inline_content(element), "”"]),
            "a" if self.resolve.is_some() => self.resolved_link(element, line),
            "a" => self.link(element, line),
            "video" | "audio" | "iframe" | "object" | "embed" => self.embedded_media(element, line),
            "input" if matches!(element.attribute("type"), "" | "text" | "number") => *line += crate::questions::BLANK,
            _ => {
                let content = self.inline_content(element);
                let content =
                    if line.ends_with(char::is_whitespace) { content.trim_start_matches(' ') } else { &content };
                // Drop underlining in pages. Markdown doesn't support it, and the substitute `_` would be shown
                // literally inside a word.
                let marks = emphasis(element).into_iter().filter(|mark| !(self.is_page && *mark == "_"));
                let marked = marks.fold(content.to_owned(), |content, mark| wrap_in(mark, &content));
                if self.is_page {
                    page::append(line, &marked);
                    line.extend(element.is_block.then_some(' '));
                } else {
                    *line += &marked;
                }
            }
        }
    }

    /// Renders an element's children as inline text. The result is a single line unless it has explicit line breaks.
    fn inline_content(&mut self, element: &Element) -> String {
        let mut content = String::new();
        for (at, child) in element.children.iter().enumerate() {
            scripts::separate(&mut content, &element.children, at);
            self.inline(child, &mut content);
        }
        content
    }

    fn text(&self, text: &str, line: &mut String) {
        let is_space = |c: char| c.is_ascii_whitespace();
        let space = |line: &mut String| {
            if !line.ends_with(is_space) {
                line.push(' ');
            }
        };
        if self.keeps_lines {
            // Newlines next to tags are only there to format the HTML source, so treat them as spaces.
            let inner = text.trim_matches('\n');
            if text.starts_with('\n') {
                space(line);
            }
            *line += inner;
            if text.ends_with('\n') && !inner.is_empty() {
                space(line);
            }
            return;
        }
        if text.starts_with(is_space) {
            space(line);
        }
        let words = text.split_ascii_whitespace().collect::<Vec<_>>().join(" ");
        if self.is_page {
            page::append(line, &page::escape(&words));
        } else {
            *line += &words;
        }
        if text.ends_with(is_space) {
            space(line);
        }
    }

    /// Returns the text inside a code element, preserving whitespace and line breaks.
    fn verbatim(&mut self, nodes: &[Node]) -> String {
        let mut out = String::new();
        for node in nodes {
            match node {
                Node::Text(text) => out += text,
                Node::Element(element) if element.name == "br" => out.push('\n'),
                Node::Element(element) if element.name == "img" => self.image(element, &mut out),
                Node::Element(element) => {
                    if element.is_block && !out.is_empty() && !out.ends_with('\n') {
                        out.push('\n');
                    }
                    out += &self.verbatim(&element.children);
                }
            }
        }
        out
    }

    fn image(&mut self, image: &Element, line: &mut String) {
        if let Some(formula) = formula(image) {
            line.extend(["$", &*formula, "$"]);
            return;
        }
        self.write_placeholder("picture", image.attribute("src"), image.attribute("alt"), line);
    }

    fn embedded_media(&mut self, element: &Element, line: &mut String) {
        let kind = match &*element.name {
            "video" => "video",
            "audio" => "recording",
            _ => "page",
        };
        let own = ["src", "data"].map(|name| element.attribute(name)).into_iter().find(|source| !source.is_empty());
        let inner = element.elements().map(|source| source.attribute("src")).find(|source| !source.is_empty());
        self.write_placeholder(kind, own.or(inner).unwrap_or_default(), element.attribute("title"), line);
    }

    /// Writes a placeholder for a picture or other media, and records it as missing. Web resources become links.
    fn write_placeholder(&mut self, kind: &'static str, source: &str, title: &str, line: &mut String) {
        if self.resolve.is_some() {
            return self.resolved_media(kind, source, title, line);
        }
        let path = display_path(source);
        let name = path.rsplit('/').next().unwrap_or_default();
        let label = [title.trim(), name].into_iter().find(|label| !label.is_empty());
        let placeholder = label.map_or_else(|| format!("[{kind}]"), |label| format!("[{kind}: {label}]"));
        *line += &placeholder;
        if is_web_url(source) {
            line.extend(["(", &*source.trim().replace(' ', "%20"), ")"]);
        }
        self.missing.push(Missing { kind, source: path });
    }

    fn link(&mut self, anchor: &Element, line: &mut String) {
        let (target, label) = (anchor.attribute("href").trim(), self.inline_content(anchor));
        if target.is_empty() || target.starts_with('#') || label.trim().is_empty() {
            *line += &label;
        } else if !is_web_url(target) && !target.starts_with("mailto:") {
            *line += &label;
            self.missing.push(Missing { kind: "file", source: display_path(target) });
        } else if label.trim() == target || target.strip_prefix("mailto:") == Some(label.trim()) {
            *line += &label;
        } else {
            line.extend(["[", label.trim(), "](", &*target.replace(' ', "%20"), ")"]);
        }
    }
}

/// Returns the Markdown emphasis markers for an element, innermost first. Also checks the `style` attribute, because
/// some editors use styles instead of tags.
fn emphasis(element: &Element) -> Vec<&'static str> {
    let style: String = element.attribute("style").to_lowercase().split_whitespace().collect();
    let has = |names: &[&str], styles: &[&str]| {
        names.contains(&&*element.name) || styles.iter().any(|wanted| style.contains(wanted))
    };
    let marks = [
        ("~~", has(&["del", "s", "strike"], &["line-through"])),
        ("_", has(&["u", "ins"], &["text-decoration:underline", "text-decoration-line:underline"])),
        ("*", has(&["em", "i", "cite", "dfn", "var"], &["font-style:italic"])),
        ("**", has(&["strong", "b", "mark"], &["font-weight:bold", "font-weight:700"])),
    ];
    marks.into_iter().filter_map(|(mark, is_there)| is_there.then_some(mark)).collect()
}

/// Wraps each line of `text` in `mark`, leaving leading and trailing whitespace outside.
fn wrap_in(mark: &str, text: &str) -> String {
    let wrap_line = |line: &str| {
        let trimmed = line.trim();
        if trimmed.is_empty() {
            return line.to_owned();
        }
        let start = line.len() - line.trim_start().len();
        format!("{}{mark}{trimmed}{mark}{}", &line[..start], &line[start + trimmed.len()..])
    };
    text.split('\n').map(wrap_line).collect::<Vec<_>>().join("\n")
}

fn code(text: &str) -> String {
    let text = text.replace('\u{a0}', " ");
    if text.trim().is_empty() {
        return text;
    }
    match (text.trim().contains('\n'), text.contains('`')) {
        (true, _) => format!("\n{}\n", fenced(&text)),
        (false, true) => format!("`` {} ``", text.trim()),
        (false, false) => wrap_in("`", &text),
    }
}

/// Formats text as a fenced code block. Returns an empty string if the text is blank.
fn fenced(text: &str) -> String {
    let code = text.strip_prefix('\n').unwrap_or(text).trim_end();
    let longest_run = code.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest_run.max(2) + 1);
    if code.is_empty() { String::new() } else { format!("{fence}\n{code}\n{fence}") }
}

/// Returns the marker for an item in an ordered list. `kind` is the list's `type` attribute, which selects digits,
/// letters or Roman numerals.
fn ordered_list_marker(kind: &str, number: u32) -> String {
    const ROMAN: [&str; 10] = ["i", "ii", "iii", "iv", "v", "vi", "vii", "viii", "ix", "x"];
    let index = number.checked_sub(1).map_or(usize::MAX, |index| index as usize);
    let letter = ('a'..='z').nth(index).map(String::from);
    let name = match kind {
        "a" => letter,
        "A" => letter.map(|letter| letter.to_uppercase()),
        "i" => ROMAN.get(index).map(|name| (*name).to_owned()),
        "I" => ROMAN.get(index).map(|name| name.to_uppercase()),
        _ => None,
    };
    format!("{}. ", name.unwrap_or_else(|| number.to_string()))
}

/// Returns the LaTeX source of an equation image. Canvas stores it in a data attribute, the alt text or the URL.
fn formula(image: &Element) -> Option<String> {
    let content = image.attribute("data-equation-content");
    if !content.is_empty() {
        return Some(content.to_owned());
    }
    let (_, address) = image.attribute("src").split_once("equation_images/")?;
    let described = image.attribute("alt").strip_prefix("LaTeX: ").map(str::to_owned);
    let address = address.split('?').next().unwrap_or_default();
    // The formula in the URL is percent-encoded twice.
    Some(described.unwrap_or_else(|| percent_decode(&percent_decode(address))))
}

pub(crate) fn percent_decode(text: &str) -> String {
    percent_decode_str(text).decode_utf8_lossy().into_owned()
}

fn is_web_url(address: &str) -> bool {
    let address = address.trim_start().to_ascii_lowercase();
    ["http://", "https://", "//"].iter().any(|start| address.starts_with(start))
}

/// Strips the exporting system's prefixes and parameters from a path. For example,
/// `$IMS-CC-FILEBASE$/a%20b.png?canvas_download=1` becomes `a b.png`.
fn display_path(address: &str) -> String {
    let address = address.trim();
    if address.starts_with("data:") {
        return String::new();
    }
    if is_web_url(address) {
        return address.to_owned();
    }
    let path = percent_decode(address.split(['?', '#']).next().unwrap_or_default());
    let is_base = |part: &&str| part.starts_with('$') && part.ends_with('$') || part.starts_with("@@") || *part == "..";
    path.split('/').filter(|part| !part.is_empty() && !is_base(part)).collect::<Vec<_>>().join("/")
}

/// Trims trailing whitespace from each line and collapses consecutive empty lines.
fn tidy_whitespace(text: &str) -> String {
    let mut lines: Vec<&str> = Vec::new();
    for line in text.trim_matches(|c: char| c.is_ascii_whitespace()).lines() {
        let line = line.trim_end();
        if !line.is_empty() || lines.last().is_some_and(|last| !last.is_empty()) {
            lines.push(line);
        }
    }
    lines.join("\n")
}

#[cfg(test)]
mod tests;
