//! The names of elements, and which `<` begins one: `List<String>` and `a < b` are no HTML.

use std::collections::HashMap;
use std::ops::Range;

/// Elements without an end tag.
const VOID: &[&str] =
    &["br", "hr", "img", "input", "wbr", "col", "embed", "source", "track", "area", "base", "link", "meta", "param"];
/// Elements that begin a line of their own.
const BLOCKS: &[&str] = &[
    "p",
    "div",
    "pre",
    "ul",
    "ol",
    "li",
    "dl",
    "dt",
    "dd",
    "table",
    "thead",
    "tbody",
    "tfoot",
    "tr",
    "td",
    "th",
    "caption",
    "blockquote",
    "h1",
    "h2",
    "h3",
    "h4",
    "h5",
    "h6",
    "hr",
    "center",
    "address",
    "article",
    "aside",
    "section",
    "header",
    "footer",
    "main",
    "nav",
    "figure",
    "figcaption",
    "details",
    "summary",
    "fieldset",
    "form",
];
/// All others that editors write, and those of `MathML`.
const INLINE: &[&str] = &[
    "a",
    "abbr",
    "acronym",
    "annotation",
    "annotation-xml",
    "audio",
    "b",
    "bdi",
    "bdo",
    "big",
    "body",
    "button",
    "canvas",
    "cite",
    "code",
    "colgroup",
    "data",
    "del",
    "dfn",
    "em",
    "font",
    "head",
    "html",
    "i",
    "iframe",
    "ins",
    "kbd",
    "label",
    "legend",
    "map",
    "mark",
    "math",
    "menclose",
    "mfenced",
    "mfrac",
    "mi",
    "mn",
    "mo",
    "mover",
    "mpadded",
    "mphantom",
    "mroot",
    "mrow",
    "ms",
    "mspace",
    "msqrt",
    "mstyle",
    "msub",
    "msubsup",
    "msup",
    "mtable",
    "mtd",
    "mtext",
    "mtr",
    "munder",
    "munderover",
    "noscript",
    "object",
    "option",
    "optgroup",
    "output",
    "picture",
    "progress",
    "q",
    "rp",
    "rt",
    "ruby",
    "s",
    "samp",
    "script",
    "select",
    "semantics",
    "small",
    "span",
    "strike",
    "strong",
    "style",
    "sub",
    "sup",
    "svg",
    "textarea",
    "time",
    "title",
    "tt",
    "u",
    "var",
    "video",
];
/// Elements whose end people forget, and whose tags say nothing by themselves.
const SLOPPY: &[&str] =
    &["p", "div", "span", "font", "li", "td", "th", "tr", "thead", "tbody", "tfoot", "dt", "dd", "html", "body"];
/// Attributes that need no value.
const FLAGS: &[&str] = &[
    "allowfullscreen",
    "autoplay",
    "checked",
    "controls",
    "disabled",
    "hidden",
    "loop",
    "muted",
    "noshade",
    "nowrap",
    "reversed",
    "selected",
];

/// Returns whether an element begins a line of its own.
pub(super) fn is_block(name: &str) -> bool {
    BLOCKS.contains(&name)
}

/// Returns whether an element has no end tag.
pub(super) fn is_void(name: &str) -> bool {
    VOID.contains(&name)
}

/// A tag with more attributes is read as text. The tokenizer compares each attribute with all others.
const MAX_ATTRIBUTES: usize = 100;

/// A tag as it stands in a text.
struct Found {
    name: String,
    at: usize,
    is_end: bool,
    /// It is one whatever else there is.
    is_certain: bool,
}

/// The places of every `<` that begins a tag, a comment or a declaration.
pub(super) fn tags(text: &str) -> Vec<usize> {
    // Knowing the last ends avoids a search to the end of the text for each tag or comment that is never closed.
    let text = &text[..text.rfind('>').map_or(0, |at| at + 1)];
    let comments_end = text.rfind("-->").unwrap_or(0);
    let (mut found, mut from) = (Vec::<Found>::new(), 0);
    while let Some(at) = text[from..].find('<').map(|at| at + from) {
        let is_unclosed = at >= comments_end && text[at..].starts_with("<!--");
        let tag = if is_unclosed { None } else { comment(text, at).or_else(|| tag(text, at)) };
        from = tag.as_ref().map_or(at + 1, |(_, range)| range.end);
        found.extend(tag.map(|(found, _)| found));
    }
    // An element that does not end is none: `a<b>c`.
    let mut open: HashMap<String, Vec<usize>> = HashMap::new();
    for at in 0..found.len() {
        let begun = open.entry(found[at].name.clone()).or_default();
        if !found[at].is_end {
            begun.push(at);
        } else if let Some(start) = begun.pop() {
            (found[start].is_certain, found[at].is_certain) = (true, true);
        }
    }
    found.into_iter().filter(|it| it.is_certain || SLOPPY.contains(&&*it.name)).map(|it| it.at).collect()
}

/// A comment, or what editors of Microsoft leave: `<!--[if gte mso 9]>`, `<![endif]-->`, `<?xml:namespace …/>`.
fn comment(text: &str, at: usize) -> Option<(Found, Range<usize>)> {
    let rest = &text[at..];
    let end = if rest.starts_with("<!--") {
        rest.find("-->")? + 3
    } else if ["<![", "<!DOCTYPE", "<!doctype", "<?xml"].iter().any(|start| rest.starts_with(start)) {
        rest.find('>')? + 1
    } else {
        return None;
    };
    Some((Found { name: String::new(), at, is_end: false, is_certain: true }, at..at + end))
}

fn tag(text: &str, at: usize) -> Option<(Found, Range<usize>)> {
    let rest = &text[at + 1..];
    let (is_end, rest) = rest.strip_prefix('/').map_or((false, rest), |rest| (true, rest));
    let length = rest.find(|c: char| !(c.is_ascii_alphanumeric() || "-:".contains(c))).unwrap_or(rest.len());
    let name = rest[..length].to_ascii_lowercase();
    // `<o:p>` is of Microsoft's editors.
    let is_known = is_void(&name) || is_block(&name) || INLINE.contains(&&*name) || name.contains(':');
    let (after, is_closed) = attributes(&rest[length..])?;
    let is_certain = is_void(&name) || is_closed || name.contains(':');
    let end = text.len() - after.len();
    is_known.then_some((Found { name, at, is_end, is_certain }, at..end))
}

/// Returns what comes after the attributes of a tag, and whether it ends with `/>`; none if these are no attributes.
fn attributes(mut rest: &str) -> Option<(&str, bool)> {
    for _ in 0..=MAX_ATTRIBUTES {
        let trimmed = rest.trim_start();
        if let Some(after) = trimmed.strip_prefix("/>") {
            return Some((after, true));
        }
        if let Some(after) = trimmed.strip_prefix('>') {
            return Some((after, false));
        }
        // Between a name and an attribute is a space; between two attributes it is sometimes forgotten.
        let length = trimmed.find(|c: char| c.is_whitespace() || "=<>/\"'".contains(c))?;
        if length == 0 {
            return None;
        }
        let (name, after) = trimmed.split_at(length);
        let Some(value) = after.trim_start().strip_prefix('=') else {
            if !FLAGS.contains(&&*name.to_ascii_lowercase()) {
                return None;
            }
            rest = after;
            continue;
        };
        let value = value.trim_start();
        rest = match value.chars().next().filter(|quote| ['"', '\''].contains(quote)) {
            Some(quote) => &value[1 + value[1..].find(quote)? + 1..],
            None => &value[value.find(|c: char| c.is_whitespace() || "<>".contains(c))?..],
        };
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tag_is_told_from_a_comparison_and_from_a_type() {
        for (text, expected) in [
            ("<p>one</p>", &[0, 6][..]),
            ("a<b and c>d", &[]),
            ("0<i<n", &[]),
            ("a < b", &[]),
            ("List<String> and #include <stdio.h>", &[]),
            ("a<b>c", &[]),
            ("a<b>c</b>", &[1, 5]),
            ("<IMG src=x.png alt='a > b'>?", &[0]),
            ("<br/>", &[0]),
            ("</div>", &[0]),
            ("<video controls src=\"a\"></video>", &[0, 24]),
            ("<!--[if gte mso 9]><xml>a</xml><![endif]-->b<o:p></o:p>", &[0, 44, 49]),
            ("<", &[]),
            ("<a href=", &[]),
        ] {
            assert_eq!(tags(text), expected, "{text}");
        }
    }
}
