//! HTML of question files as Markdown: paragraphs, lists, tables, code, emphasis, formulas, super- and subscripts.
//!
//! Questions hold no pictures. Each has a mark in the text, and is named so that it can be given to students in another way.

mod math;
mod names;
mod scripts;
mod table;
mod tree;

use percent_encoding::percent_decode_str;

use scripts::Script;
use tree::{Element, Node};

/// The format of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Format {
    /// HTML, in which the end of a line is a space.
    Html,
    /// HTML if it has any tags or named characters, with the lines that it has in the file.
    Loose,
    /// The text.
    Plain,
}

/// Something that a text shows and that does not come along.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Missing {
    /// Such as `picture`.
    pub kind: &'static str,
    /// Its address or path as the file has it, readable.
    pub source: String,
}

/// The Markdown of a text. What is missing in it goes to `missing`.
pub(crate) fn to_markdown(text: &str, format: Format, missing: &mut Vec<Missing>) -> String {
    let is_plain = match format {
        Format::Html => false,
        Format::Loose => !text.contains(['<', '&']) || !is_html(text),
        Format::Plain => true,
    };
    if is_plain {
        return text.trim().to_owned();
    }
    let mut writer = Writer { keeps_lines: format == Format::Loose, missing: Vec::new() };
    let written = writer.flow(&tree::parse(&escaped(text))).replace('\u{a0}', " ");
    if written.trim().is_empty() && format == Format::Loose && names::tags(text).len() == 1 {
        // `<br>` alone is the answer to a question about HTML.
        return text.trim().to_owned();
    }
    missing.append(&mut writer.missing);
    written.trim_matches(|c: char| c.is_ascii_whitespace()).to_owned()
}

/// The character of a name such as `rsquo`; none if HTML has no such name.
pub(crate) fn named_character(name: &str) -> Option<String> {
    let reference = format!("&{name};");
    match &*tree::parse(&reference) {
        // `&nothing;` begins with `&not`, which needs no semicolon.
        [Node::Text(text)] if *text != reference && !text.ends_with(';') => Some(text.clone()),
        _ => None,
    }
}

fn is_html(text: &str) -> bool {
    let mut names = text.split('&').skip(1).filter_map(|after| after.split_once(';'));
    !names::tags(text).is_empty() || names.any(|(name, _)| name.len() < 32 && named_character(name).is_some())
}

/// The text with `&lt;` for each `<` that begins no tag, and without the bytes of pictures that are written into it.
fn escaped(text: &str) -> String {
    let (mut out, mut from) = (String::with_capacity(text.len()), 0);
    let tags = names::tags(text);
    for (at, _) in text.match_indices('<').filter(|(at, _)| tags.binary_search(at).is_err()) {
        out += &text[from..at];
        out += "&lt;";
        from = at + 1;
    }
    out += &text[from..];
    without_base64(&out)
}

/// Removes the data of pictures that are embedded in a text.
pub(crate) fn without_base64(text: &str) -> String {
    let mut pieces = text.split(";base64,");
    let first = pieces.next().unwrap_or_default();
    let is_data = |c: char| c.is_ascii_alphanumeric() || "+/=%\n ".contains(c);
    std::iter::once(first).chain(pieces.map(|piece| piece.trim_start_matches(is_data))).collect()
}

struct Writer {
    keeps_lines: bool,
    missing: Vec<Missing>,
}

/// Lines that belong together.
struct Block {
    text: String,
    is_list: bool,
}

impl Writer {
    fn flow(&mut self, nodes: &[Node]) -> String {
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
        for node in nodes {
            match node {
                Node::Element(element) if element.is_block => {
                    push(&tidied(&std::mem::take(&mut line)), false);
                    push(&self.block(element), matches!(&*element.name, "ul" | "ol"));
                }
                node => self.inline(node, &mut line),
            }
        }
        push(&tidied(&line), false);
        blocks
    }

    fn block(&mut self, element: &Element) -> String {
        match &*element.name {
            "pre" => fenced(&self.verbatim(&element.children)),
            "ul" | "ol" => self.list(element),
            "table" => self.table(element),
            "blockquote" => {
                let quoted = self.flow(&element.children);
                quoted.split('\n').map(|line| format!("> {line}").trim_end().to_owned()).collect::<Vec<_>>().join("\n")
            }
            "hr" => "---".into(),
            "h1" | "h2" | "h3" | "h4" | "h5" | "h6" => {
                let heading = self.flow(&element.children);
                if heading.contains(['*', '\n']) { heading } else { wrapped("**", &heading) }
            }
            _ => self.flow(&element.children),
        }
    }

    fn list(&mut self, list: &Element) -> String {
        let first: u32 = list.attribute("start").parse().unwrap_or(1);
        let mut items = Vec::new();
        for (item, at) in list.elements().zip(0..) {
            let number = first.saturating_add(at);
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
            let mark = if list.name == "ul" { "- ".into() } else { numbered(list.attribute("type"), number) };
            items.push(mark.clone() + &text.replace('\n', &format!("\n{}", " ".repeat(mark.len()))));
        }
        items.join("\n")
    }

    fn inline(&mut self, node: &Node, line: &mut String) {
        let element = match node {
            Node::Text(text) => return self.text(text, line),
            Node::Element(element) => element,
        };
        match &*element.name {
            "br" => {
                line.truncate(line.trim_end_matches(' ').len());
                line.push('\n');
            }
            "script" | "style" | "title" | "head" => {}
            "code" | "tt" | "kbd" | "samp" => *line += &code(&self.verbatim(&element.children)),
            "img" => self.image(element, line),
            "math" => *line += &math::to_text(element),
            "sup" => scripts::push(line, Script::Super, &self.words(element)),
            "sub" => scripts::push(line, Script::Sub, &self.words(element)),
            "q" => line.extend(["“", &*self.words(element), "”"]),
            "a" => self.link(element, line),
            "video" | "audio" | "iframe" | "object" | "embed" => self.medium(element, line),
            "input" if matches!(element.attribute("type"), "" | "text" | "number") => *line += crate::BLANK,
            _ => {
                let words = self.words(element);
                let words = if line.ends_with(char::is_whitespace) { words.trim_start_matches(' ') } else { &words };
                *line += &emphasis(element).iter().fold(words.to_owned(), |words, mark| wrapped(mark, &words));
            }
        }
    }

    /// Returns what stands in an element, in one line unless there are breaks.
    fn words(&mut self, element: &Element) -> String {
        let mut words = String::new();
        for child in &element.children {
            self.inline(child, &mut words);
        }
        words
    }

    fn text(&self, text: &str, line: &mut String) {
        let is_space = |c: char| c.is_ascii_whitespace();
        let space = |line: &mut String| {
            if !line.ends_with(is_space) {
                line.push(' ');
            }
        };
        if self.keeps_lines {
            // Lines end beside tags only in the file.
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
        *line += &text.split_ascii_whitespace().collect::<Vec<_>>().join(" ");
        if text.ends_with(is_space) {
            space(line);
        }
    }

    /// The characters of code, with the lines that it has.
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
        self.show("picture", image.attribute("src"), image.attribute("alt"), line);
    }

    fn medium(&mut self, element: &Element, line: &mut String) {
        let kind = match &*element.name {
            "video" => "video",
            "audio" => "recording",
            _ => "page",
        };
        let own = ["src", "data"].map(|name| element.attribute(name)).into_iter().find(|source| !source.is_empty());
        let inner = element.elements().map(|source| source.attribute("src")).find(|source| !source.is_empty());
        self.show(kind, own.or(inner).unwrap_or_default(), element.attribute("title"), line);
    }

    /// Puts a mark where something is shown: a link if it is on the web.
    fn show(&mut self, kind: &'static str, source: &str, title: &str, line: &mut String) {
        let path = readable(source);
        let name = path.rsplit('/').next().unwrap_or_default();
        let words = [title.trim(), name].into_iter().find(|words| !words.is_empty());
        let mark = words.map_or_else(|| format!("[{kind}]"), |words| format!("[{kind}: {words}]"));
        *line += &mark;
        if is_on_the_web(source) {
            line.extend(["(", &*source.trim().replace(' ', "%20"), ")"]);
        }
        self.missing.push(Missing { kind, source: path });
    }

    fn link(&mut self, anchor: &Element, line: &mut String) {
        let (target, words) = (anchor.attribute("href").trim(), self.words(anchor));
        if target.is_empty() || target.starts_with('#') || words.trim().is_empty() {
            *line += &words;
        } else if !is_on_the_web(target) && !target.starts_with("mailto:") {
            *line += &words;
            self.missing.push(Missing { kind: "file", source: readable(target) });
        } else if words.trim() == target || target.strip_prefix("mailto:") == Some(words.trim()) {
            *line += &words;
        } else {
            line.extend(["[", words.trim(), "](", &*target.replace(' ', "%20"), ")"]);
        }
    }
}

/// The marks of an element's emphasis, innermost first. Editors write some of it as a style.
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

/// A text between two marks. Spaces at its ends stay outside, and each line has marks of its own.
fn wrapped(mark: &str, text: &str) -> String {
    let one = |line: &str| {
        let words = line.trim();
        if words.is_empty() {
            return line.to_owned();
        }
        let start = line.len() - line.trim_start().len();
        format!("{}{mark}{words}{mark}{}", &line[..start], &line[start + words.len()..])
    };
    text.split('\n').map(one).collect::<Vec<_>>().join("\n")
}

fn code(text: &str) -> String {
    let text = text.replace('\u{a0}', " ");
    if text.trim().is_empty() {
        return text;
    }
    match (text.trim().contains('\n'), text.contains('`')) {
        (true, _) => format!("\n{}\n", fenced(&text)),
        (false, true) => format!("`` {} ``", text.trim()),
        (false, false) => wrapped("`", &text),
    }
}

/// A block of code; nothing without code.
fn fenced(text: &str) -> String {
    let code = text.strip_prefix('\n').unwrap_or(text).trim_end();
    let longest_run = code.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest_run.max(2) + 1);
    if code.is_empty() { String::new() } else { format!("{fence}\n{code}\n{fence}") }
}

/// The mark of an item in a list that is numbered in digits or letters.
fn numbered(kind: &str, number: u32) -> String {
    const ROMAN: [&str; 10] = ["i", "ii", "iii", "iv", "v", "vi", "vii", "viii", "ix", "x"];
    let place = number.checked_sub(1).map_or(usize::MAX, |place| place as usize);
    let letter = ('a'..='z').nth(place).map(String::from);
    let name = match kind {
        "a" => letter,
        "A" => letter.map(|letter| letter.to_uppercase()),
        "i" => ROMAN.get(place).map(|name| (*name).to_owned()),
        "I" => ROMAN.get(place).map(|name| name.to_uppercase()),
        _ => None,
    };
    format!("{}. ", name.unwrap_or_else(|| number.to_string()))
}

/// The formula that an image stands for. Canvas names it in an attribute, in the description or in the address.
fn formula(image: &Element) -> Option<String> {
    let content = image.attribute("data-equation-content");
    if !content.is_empty() {
        return Some(content.to_owned());
    }
    let (_, address) = image.attribute("src").split_once("equation_images/")?;
    let described = image.attribute("alt").strip_prefix("LaTeX: ").map(str::to_owned);
    let address = address.split('?').next().unwrap_or_default();
    // It is encoded twice.
    Some(described.unwrap_or_else(|| decoded(&decoded(address))))
}

fn decoded(text: &str) -> String {
    percent_decode_str(text).decode_utf8_lossy().into_owned()
}

fn is_on_the_web(address: &str) -> bool {
    let address = address.trim_start().to_ascii_lowercase();
    ["http://", "https://", "//"].iter().any(|start| address.starts_with(start))
}

/// An address without what only its system understands: `$IMS-CC-FILEBASE$/a%20b.png?canvas_download=1` is `a b.png`.
fn readable(address: &str) -> String {
    let address = address.trim();
    if address.starts_with("data:") {
        return String::new();
    }
    if is_on_the_web(address) {
        return address.to_owned();
    }
    let path = decoded(address.split(['?', '#']).next().unwrap_or_default());
    let is_base = |part: &&str| part.starts_with('$') && part.ends_with('$') || part.starts_with("@@") || *part == "..";
    path.split('/').filter(|part| !part.is_empty() && !is_base(part)).collect::<Vec<_>>().join("/")
}

/// Without spaces at the ends of lines, and with one empty line at most.
fn tidied(text: &str) -> String {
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
