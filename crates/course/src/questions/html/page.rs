//! Converts whole HTML pages to Markdown. Unlike the conversion of quiz questions, this keeps headings, links and
//! pictures, and escapes Markdown's special characters in the text.

use std::collections::BTreeSet;

use super::tree::{self, Element, Node};
use super::{Writer, escape_non_tags, formula, names, tidy_whitespace, without_base64};

/// Maps a URL in the HTML to the URL to use in the Markdown. Returns `None` if the target no longer exists.
pub type Resolver<'a> = dyn FnMut(&str) -> Option<String> + 'a;

/// The delimiters of LaTeX formulas in Canvas pages, as (opening, closing, Markdown equivalent).
const FORMULAS: [(&str, &str, &str); 3] = [("\\(", "\\)", "$"), ("\\[", "\\]", "$$"), ("$$", "$$", "$$")];

/// A page that was converted to Markdown.
#[derive(Debug)]
pub struct Page {
    /// The page's body.
    pub markdown: String,
    /// The kinds of content that were dropped because Markdown can't represent them, such as `script`.
    pub dropped: BTreeSet<&'static str>,
}

/// The `head` of an HTML page.
#[derive(Debug, Default)]
pub struct Head {
    /// The page's title.
    pub title: String,
    meta: Vec<(String, String)>,
}

impl Head {
    /// Reads the title and the `meta` elements of a page.
    pub fn read(html: &str) -> Self {
        let mut head = Self::default();
        head.collect(&parse(html.split("<body").next().unwrap_or_default()));
        head
    }

    /// Returns the content of the `meta` element with this name, or an empty string.
    pub fn meta(&self, name: &str) -> &str {
        self.meta.iter().find(|(key, _)| key == name).map_or("", |(_, content)| content)
    }

    fn collect(&mut self, nodes: &[Node]) {
        for node in nodes {
            let Node::Element(element) = node else { continue };
            match (&*element.name, element.children.first()) {
                ("title", Some(Node::Text(title))) if self.title.is_empty() => title.trim().clone_into(&mut self.title),
                ("meta", _) => self.meta.push((element.attribute("name").into(), element.attribute("content").into())),
                _ => self.collect(&element.children),
            }
        }
    }
}

impl Page {
    /// Converts a page or a fragment. `resolve` is called for every link, picture and embedded page.
    pub fn convert(html: &str, resolve: &mut Resolver<'_>) -> Self {
        let mut writer = Writer { is_page: true, resolve: Some(resolve), ..Writer::default() };
        let markdown = writer.render(&parse(html));
        Self { markdown, dropped: writer.missing.iter().map(|missing| missing.kind).collect() }
    }
}

/// Converts a quiz question's HTML to Markdown, keeping its links and pictures. `resolve` rewrites their URLs.
pub(crate) fn question_with_links(html: &str, resolve: &mut Resolver<'_>) -> String {
    let mut writer = Writer { resolve: Some(resolve), ..Writer::default() };
    writer.render(&tree::parse(&super::preprocess(html))).replace('\u{a0}', " ").trim().to_owned()
}

fn parse(html: &str) -> Vec<Node> {
    tree::parse(&without_base64(&escape_non_tags(html, &names::page_tag_offsets(html))))
}

/// Escapes the characters that Markdown would interpret. Formulas become `$…$` or `$$…$$`.
pub fn escape(text: &str) -> String {
    let (mut out, mut rest) = (String::with_capacity(text.len()), text);
    // Remember which delimiters are never closed. Searching for their end again would take quadratic time.
    let mut is_unclosed = [false; FORMULAS.len()];
    while let Some(c) = rest.chars().next() {
        let kind = FORMULAS.iter().position(|(open, ..)| rest.starts_with(open)).filter(|kind| !is_unclosed[*kind]);
        if let Some(kind) = kind {
            let (open, close, mark) = FORMULAS[kind];
            if let Some((latex, after)) = rest[open.len()..].split_once(close) {
                out.extend([mark, latex.trim(), mark]);
                rest = after;
                continue;
            }
            is_unclosed[kind] = true;
        }
        rest = &rest[c.len_utf8()..];
        let is_special = match c {
            '\\' | '*' | '`' | '[' | ']' | '$' | '~' => true,
            '_' => !(out.ends_with(char::is_alphanumeric) && rest.starts_with(char::is_alphanumeric)),
            '<' => !rest.starts_with([' ', '=']),
            '&' => rest.bytes().take(32).find(|byte| !byte.is_ascii_alphanumeric() && *byte != b'#') == Some(b';'),
            _ => false,
        };
        if is_special {
            out.push('\\');
        }
        out.push(c);
    }
    out
}

/// Appends inline Markdown to a line. If the line ends with emphasis, adjusts the closing `*` markers so that Markdown
/// still recognises them.
pub(super) fn append(line: &mut String, text: &str) {
    let before = line.trim_end_matches('*');
    let stars = line.len() - before.len();
    let last = before.chars().next_back().filter(|last| (1..=3).contains(&stars) && *last != '\\');
    let length = before.len();
    match last {
        // `**a****b**` becomes `**ab**`.
        Some(_) if text.len() - text.trim_start_matches('*').len() == stars => {
            line.truncate(length);
            *line += &text[stars..];
        }
        // `**Note:**text` becomes `**Note**:text`.
        Some(last @ (':' | '.' | ',' | '?' | '!')) if text.starts_with(char::is_alphanumeric) => {
            line.remove(length - 1);
            line.push(last);
            *line += text;
        }
        _ => *line += text,
    }
}

/// Finishes a paragraph of a page. Line breaks become hard breaks, and indentation is kept as no-break spaces.
pub(super) fn paragraph(text: &str) -> String {
    let text = tidy_whitespace(text);
    if text.contains("\n```") || text.starts_with("```") {
        return text;
    }
    let line = |line: &str| {
        let content = line.trim_start();
        let indent = line[..line.len() - content.len()].chars().count();
        let is_rule = content.starts_with(['-', '=']) && content.chars().all(|c| matches!(c, '-' | '='));
        let backslash = if content.starts_with(['#', '>']) || is_rule { "\\" } else { "" };
        let indent = if indent > 1 { "\u{a0}".repeat(indent) } else { String::new() };
        format!("{indent}{backslash}{}", content.replace('\u{a0}', " "))
    };
    let parts = text.split("\n\n").map(|part| part.lines().map(line).collect::<Vec<_>>().join("  \n"));
    parts.collect::<Vec<_>>().join("\n\n")
}

/// Returns true if a browser doesn't show the element.
pub(super) fn is_invisible(element: &Element) -> bool {
    let style: String = element.attribute("style").to_lowercase().split_whitespace().collect();
    style.contains("display:none") || element.has_attribute("hidden") || is_for_screen_readers(element)
}

/// Returns true for the hints that Canvas adds for screen readers, such as "Links to an external site".
fn is_for_screen_readers(element: &Element) -> bool {
    element.attribute("class").split(' ').any(|class| class == "screenreader-only")
}

pub(super) fn single_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

impl Writer<'_, '_> {
    fn address(&mut self, address: &str) -> Option<String> {
        let resolved = self.resolve.as_mut()?(address.trim())?;
        let encodings = [(" ", "%20"), ("(", "%28"), (")", "%29"), ("<", "%3C"), (">", "%3E"), ("|", "%7C")];
        let resolved = resolved.replace(|c: char| c.is_control(), "");
        Some(encodings.iter().fold(resolved, |address, (from, to)| address.replace(from, to)))
    }

    pub(super) fn resolved_link(&mut self, anchor: &Element, line: &mut String) {
        let (target, content) = (anchor.attribute("href").trim(), self.inline_content(anchor));
        let label = single_line(&content);
        let is_link = !(target.is_empty() || target.starts_with('#') || label.is_empty());
        let Some(address) = is_link.then(|| self.address(target)).flatten() else {
            *line += &content;
            return;
        };
        if content.starts_with(char::is_whitespace) && !line.ends_with(char::is_whitespace) {
            line.push(' ');
        }
        if address.contains("://") && label.replace('\\', "") == address {
            line.extend(["<", &*address, ">"]);
        } else {
            if line.ends_with('!') {
                // Escape the `!`, since Markdown reads `![…](…)` as a picture.
                line.insert(line.len() - 1, '\\');
            }
            line.extend(["[", &*label, "](", &*address, ")"]);
        }
        if content.ends_with(char::is_whitespace) {
            line.push(if content.ends_with('\n') { '\n' } else { ' ' });
        }
    }

    /// Writes a picture, or a link to a video or an embedded page. Writes a placeholder if the target is gone.
    pub(super) fn resolved_media(&mut self, kind: &str, source: &str, title: &str, line: &mut String) {
        let title = escape(&single_line(title));
        let label = if title.is_empty() { kind.to_owned() } else { format!("{kind}: {title}") };
        match self.address(source) {
            Some(address) if kind == "picture" => line.extend(["![", &*title, "](", &*address, ")"]),
            Some(address) => line.extend(["[", &*label, "](", &*address, ")"]),
            None => line.extend(["\\[", &*label, "\\]"]),
        }
    }

    /// Handles the elements that are converted differently in a page than in a quiz question, such as scripts and
    /// hidden text. Returns false for all other elements.
    pub(super) fn page_element(&mut self, element: &Element, line: &mut String) -> bool {
        let kind = match &*element.name {
            _ if is_for_screen_readers(element) => return true,
            _ if is_invisible(element) => "hidden passage",
            "img" => {
                let Some(latex) = formula(element) else { return false };
                line.extend(["$", &*single_line(&latex), "$"]);
                return true;
            }
            "script" => "script",
            "svg" | "canvas" => "drawing",
            "input" | "select" | "textarea" => "form",
            _ => return false,
        };
        self.missing.push(super::Missing { kind, source: String::new() });
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn convert(html: &str) -> Page {
        Page::convert(html, &mut |address: &str| (address != "gone").then(|| address.replace("old", "new")))
    }

    #[test]
    fn html_blocks_and_emphasis_become_markdown() {
        for (html, markdown) in [
            ("<h2>One <b>two</b></h2><p>a<br>b</p>", "## One **two**\n\na  \nb"),
            ("<ol type='a'><li>x</li><ul><li>y</li></ul></ol>", "1. x\n   - y"),
            ("<p><b>a</b><b>b</b> <b>Note:</b>c</p>", "**ab** **Note**:c"),
            ("<p># one<br>&nbsp; &nbsp; two</p>", "\\# one  \n\u{a0}\u{a0}\u{a0}\u{a0}two"),
            ("<pre>a_b *&nbsp;c</pre>", "```\na_b * c\n```"),
            ("<my-box data-open><p>x</p></my-box>", "x"),
            ("<p hidden>answer</p><p>y</p>", "y"),
            ("<div style='display: none'><p>answer</p></div><p>y</p>", "y"),
        ] {
            assert_eq!(convert(html).markdown, markdown, "{html}");
        }
    }

    #[test]
    fn link_and_picture_urls_are_rewritten() {
        for (html, markdown) in [
            ("<a href='old (1).md'>See </a>it", "[See](new%20%281%29.md) it"),
            ("<a href='gone'>See</a> <img src='gone' alt='A'>", "See \\[picture: A\\]"),
            ("<a href='old'><div><img src='old.png' alt='A'></div></a>", "[![A](new.png)](new)"),
            ("<a href='https://a.example/_x'>https://a.example/_x</a>", "<https://a.example/_x>"),
            ("<iframe title='T' src='https://a.example'><p>No</p></iframe>", "[page: T](https://a.example)"),
        ] {
            assert_eq!(convert(html).markdown, markdown, "{html}");
        }
    }

    #[test]
    fn escapes_text_but_not_formulas() {
        assert_eq!(escape("2*3 costs $5 in <b> a_b _c &lt;"), r"2\*3 costs \$5 in \<b> a_b \_c \&lt;");
        assert_eq!(escape(r"\( a_1*b \) and $$x_$$ \("), r"$a_1*b$ and $$x_$$ \\(");
    }

    #[test]
    fn pipe_in_table_formula_becomes_latex_vert() {
        let page = convert(r"<table><tr><td>\(P(A|B)\)</td><td>a|b</td></tr></table>");
        assert!(page.markdown.starts_with(r"| $P(A\vert{}B)$ | a\|b |"), "{}", page.markdown);
    }

    #[test]
    fn scripts_and_drawings_are_reported_as_dropped() {
        let page = convert("<p>a<script>1 < 2</script><svg><path d='M0'/><text>b</text></svg></p>");
        assert_eq!((&*page.markdown, Vec::from_iter(page.dropped)), ("a", vec!["drawing", "script"]));
    }

    #[test]
    fn reads_title_and_meta_elements() {
        let head = Head::read("<html><head><title>A &amp; B</title><meta name='state' content='x'/></head><body>");
        assert_eq!((&*head.title, head.meta("state"), head.meta("other")), ("A & B", "x", ""));
    }
}
