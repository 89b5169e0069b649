//! Lists the HTML element names, and distinguishes real tags from text such as `List<String>` or `a < b`.

use std::collections::HashMap;
use std::ops::Range;

/// Elements without an end tag.
const VOID: &[&str] =
    &["br", "hr", "img", "input", "wbr", "col", "embed", "source", "track", "area", "base", "link", "meta", "param"];
/// Block elements, which start on a new line.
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
/// All other elements that editors produce, including `MathML` elements.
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
/// Structural elements that authors often leave unclosed. Their tags count as HTML even when unmatched.
const OFTEN_UNCLOSED: &[&str] =
    &["p", "div", "span", "font", "li", "td", "th", "tr", "thead", "tbody", "tfoot", "dt", "dd", "html", "body"];
/// Boolean attributes, which need no value.
const BOOLEAN_ATTRIBUTES: &[&str] = &[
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

/// Returns true if the element starts on a new line.
pub(super) fn is_block(name: &str) -> bool {
    BLOCKS.contains(&name)
}

/// Returns whether an element has no end tag.
pub(super) fn is_void(name: &str) -> bool {
    VOID.contains(&name)
}

/// The maximum number of attributes in a tag. A tag with more attributes is treated as text. Tokenising it would be
/// slow, because the tokeniser compares each attribute with all the others.
const MAX_ATTRIBUTES: usize = 100;

/// A piece of text that looks like a tag.
struct TagCandidate {
    name: String,
    at: usize,
    is_end: bool,
    /// Whether the candidate is definitely markup, such as a void element or a tag with a matching start or end tag.
    is_certain: bool,
}

/// Returns the byte offset of every `<` that starts a tag, comment or declaration.
pub(super) fn tag_offsets(text: &str) -> Vec<usize> {
    find_tags(text, false)
}

/// Like `tag_offsets`, for text that is known to be HTML. Unknown and unmatched tags count too.
pub(super) fn page_tag_offsets(text: &str) -> Vec<usize> {
    find_tags(text, true)
}

fn find_tags(text: &str, is_page: bool) -> Vec<usize> {
    // Find the last `>` and the last `-->` first. Otherwise, every unclosed tag or comment would cause a search to the
    // end of the text.
    let text = &text[..text.rfind('>').map_or(0, |at| at + 1)];
    let comments_end = text.rfind("-->").unwrap_or(0);
    let (mut found, mut from) = (Vec::<TagCandidate>::new(), 0);
    while let Some(at) = text[from..].find('<').map(|at| at + from) {
        let is_unclosed = at >= comments_end && text[at..].starts_with("<!--");
        let tag = if is_unclosed { None } else { parse_comment(text, at).or_else(|| parse_tag(text, at, is_page)) };
        from = tag.as_ref().map_or(at + 1, |(_, range)| range.end);
        found.extend(tag.map(|(found, _)| found));
    }
    // Match start tags with end tags. An unmatched tag, as in `a<b>c`, is probably just text.
    let mut open: HashMap<String, Vec<usize>> = HashMap::new();
    for at in 0..found.len() {
        let open_tags = open.entry(found[at].name.clone()).or_default();
        if !found[at].is_end {
            open_tags.push(at);
        } else if let Some(start) = open_tags.pop() {
            (found[start].is_certain, found[at].is_certain) = (true, true);
        }
    }
    found.into_iter().filter(|it| it.is_certain || OFTEN_UNCLOSED.contains(&&*it.name)).map(|it| it.at).collect()
}

/// Parses a comment or declaration at offset `at`. Also accepts the markup that Microsoft's editors insert, such as
/// `<!--[if gte mso 9]>`, `<![endif]-->` and `<?xml:namespace …/>`.
fn parse_comment(text: &str, at: usize) -> Option<(TagCandidate, Range<usize>)> {
    let rest = &text[at..];
    let end = if rest.starts_with("<!--") {
        rest.find("-->")? + 3
    } else if ["<![", "<!DOCTYPE", "<!doctype", "<?xml"].iter().any(|start| rest.starts_with(start)) {
        rest.find('>')? + 1
    } else {
        return None;
    };
    Some((TagCandidate { name: String::new(), at, is_end: false, is_certain: true }, at..at + end))
}

fn parse_tag(text: &str, at: usize, is_page: bool) -> Option<(TagCandidate, Range<usize>)> {
    let rest = &text[at + 1..];
    let (is_end, rest) = rest.strip_prefix('/').map_or((false, rest), |rest| (true, rest));
    let length = rest.find(|c: char| !(c.is_ascii_alphanumeric() || "-:".contains(c))).unwrap_or(rest.len());
    let name = rest[..length].to_ascii_lowercase();
    // Accept namespaced tags such as `<o:p>`, which Microsoft's editors produce.
    let is_known = is_void(&name) || is_block(&name) || INLINE.contains(&&*name) || name.contains(':');
    let is_known = is_known || (is_page && name.starts_with(|c: char| c.is_ascii_alphabetic()));
    let (after, is_closed) = skip_attributes(&rest[length..], is_page)?;
    let is_certain = is_page || is_void(&name) || is_closed || name.contains(':');
    let end = text.len() - after.len();
    is_known.then_some((TagCandidate { name, at, is_end, is_certain }, at..end))
}

/// Skips a tag's attributes. Returns the text after the tag and whether the tag ends with `/>`, or `None` if the
/// attributes are malformed.
fn skip_attributes(mut rest: &str, is_page: bool) -> Option<(&str, bool)> {
    for _ in 0..=MAX_ATTRIBUTES {
        let trimmed = rest.trim_start();
        if let Some(after) = trimmed.strip_prefix("/>") {
            return Some((after, true));
        }
        if let Some(after) = trimmed.strip_prefix('>') {
            return Some((after, false));
        }
        // Don't require a space here, since authors sometimes omit it between attributes.
        let length = trimmed.find(|c: char| c.is_whitespace() || "=<>/\"'".contains(c))?;
        if length == 0 {
            return None;
        }
        let (name, after) = trimmed.split_at(length);
        let Some(value) = after.trim_start().strip_prefix('=') else {
            if !is_page && !BOOLEAN_ATTRIBUTES.contains(&&*name.to_ascii_lowercase()) {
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
    fn distinguishes_tags_from_comparisons_and_generics() {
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
            assert_eq!(tag_offsets(text), expected, "{text}");
        }
    }
}
