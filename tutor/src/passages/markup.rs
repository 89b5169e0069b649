//! Removes what Markdown has only for a website: front matter, tags and a site generator's directives.
//!
//! Code stays as it is. So does anything in angle brackets that is never closed, such as `List<String>` or `<name>`.

use std::collections::HashSet;

use lectern_search::{FenceTracker, LineKind, Page};

/// Raise this if the result changes, so that tutors index their Markdown again.
pub(crate) const VERSION: u8 = 1;
/// The elements that have no closing tag.
const VOID_ELEMENTS: [&str; 3] = ["br", "hr", "img"];
/// The fence around a program's output. It is longer than one that the output may contain.
const FENCE: &str = "````";

/// Returns the pages of one text without their markup.
pub(crate) fn strip(pages: &[Page]) -> Vec<Page> {
    let closed = pages.iter().flat_map(|page| page.text.split("</").skip(1)).map(element_name);
    let elements: HashSet<&str> = closed.chain(VOID_ELEMENTS).collect();

    let mut tracker = FenceTracker::default();
    let mut output_end: Option<String> = None;
    let mut stripped = Vec::new();
    for page in pages {
        let source = if stripped.is_empty() { without_front_matter(&page.text) } else { &page.text };
        let mut text = String::new();
        for line in source.split_inclusive('\n') {
            if let Some(end) = &output_end {
                let is_last = line.contains(end);
                append_output(&mut text, &without_tags(line, &elements), is_last);
                if is_last {
                    output_end = None;
                }
            } else if tracker.read(line) != LineKind::Prose || line.starts_with("    ") {
                text += line;
            } else if let Some(name) = output_element(line).filter(|name| elements.contains(name)) {
                output_end = Some(format!("</{name}"));
                text.extend([FENCE, "text\n"]);
            } else if is_directive(line.trim()) {
                text.push('\n');
            } else {
                text += &without_tags(line, &elements);
            }
        }
        stripped.push(Page { number: page.number, text });
    }
    stripped
}

/// Returns the element's name if a line only opens one whose line breaks matter, such as `<pre>` or `<sample-output>`.
fn output_element(line: &str) -> Option<&str> {
    let name = line.trim().strip_prefix('<')?.strip_suffix('>')?;
    (element_name(name) == name && (name == "pre" || name.ends_with("output"))).then_some(name)
}

/// Adds a line to a block of output, which neither starts nor ends with a blank line.
fn append_output(text: &mut String, line: &str, is_last: bool) {
    let is_first = text.strip_suffix("text\n").is_some_and(|before| before.ends_with(FENCE));
    if !(is_first && line.trim().is_empty()) {
        text.push_str(line);
    }
    if is_last {
        text.truncate(text.trim_end().len());
        text.extend(["\n", FENCE, "\n"]);
    }
}

fn without_front_matter(text: &str) -> &str {
    let mut lines = text.split_inclusive('\n');
    let first = lines.next().unwrap_or_default();
    let fence = first.trim_end();
    // A horizontal rule looks the same, but no key follows it.
    let key = lines.clone().next().and_then(|line| line.split_once([':', '=']));
    if !matches!(fence, "---" | "+++") || key.is_none_or(|(key, _)| key.trim().contains(' ')) {
        return text;
    }

    let mut end = first.len();
    for line in lines {
        end += line.len();
        if line.trim_end() == fence {
            return &text[end..];
        }
    }
    text
}

/// Recognises the lines of Pandoc's fenced divs, Liquid's tags and kramdown's attributes.
fn is_directive(line: &str) -> bool {
    line.starts_with(":::") || ((line.starts_with("{%") || line.starts_with("{:")) && line.ends_with('}'))
}

fn element_name(tag: &str) -> &str {
    tag.split(|c: char| !c.is_ascii_alphanumeric() && c != '-').next().unwrap_or_default()
}

fn without_tags(line: &str, elements: &HashSet<&str>) -> String {
    let mut text = String::new();
    let mut is_code = false;
    for (at, part) in line.split('<').enumerate() {
        let tag = part.split_once('>').and_then(|(tag, rest)| Some([replacement(tag, elements)?, rest]));
        match tag {
            _ if at == 0 => text += part,
            Some(pieces) if !is_code && !text.ends_with('\\') => text.extend(pieces),
            _ => text.extend(["<", part]),
        }
        let backtick_runs = part.split(|c| c != '`').filter(|run| !run.is_empty()).count();
        is_code ^= !backtick_runs.is_multiple_of(2);
    }
    text
}

/// Returns what stands for the text between two angle brackets, or `None` if that is no tag.
fn replacement(tag: &str, elements: &HashSet<&str>) -> Option<&'static str> {
    let inner = tag.trim_matches('/');
    let name = element_name(inner);
    let attributes = inner[name.len()..].trim_end();
    let is_element = name.starts_with(char::is_alphabetic) && (elements.contains(name) || tag.ends_with('/'));
    let is_well_formed = attributes.is_empty() || (attributes.starts_with(' ') && attributes.contains('='));

    (is_element && is_well_formed).then_some(match name {
        "sup" if !tag.starts_with('/') => "^",
        "sub" if !tag.starts_with('/') => "_",
        "br" | "li" | "td" | "th" => " ",
        _ => "",
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn stripped(text: &str) -> String {
        strip(&[Page { number: 1, text: text.into() }]).remove(0).text
    }

    #[test]
    fn removes_front_matter_and_tags() {
        let text = "---\npath: /a\n---\n<note-box name='Hi'>\n<b>Try</b> 2<sup>3</sup>.<br/>\n</note-box>\n::: tip\n";
        assert_eq!(stripped(text).trim(), "Try 2^3.");
    }

    #[test]
    fn output_keeps_its_lines() {
        assert_eq!(stripped("<sample-output>\n\n1\n2\n\n</sample-output>\nSo."), "````text\n1\n2\n````\nSo.");
    }

    #[test]
    fn keeps_what_only_looks_like_markup() {
        for text in [
            "Write `<b>` and ``</b>`` if a<b and c>d.",
            "```html\n<p>Hi</p>\n```\n\n    <p>Hi</p>",
            "A List<String> at <https://example.org/>.",
            "---\nA rule: this.\n---\n",
        ] {
            assert_eq!(stripped(text), text);
        }
    }

    proptest::proptest! {
        #[test]
        fn never_loses_plain_text(markup in "(</?b|[<>/`é= \\n]|---|a:){0,30}") {
            let text = stripped(&(markup + "\nThe end."));
            proptest::prop_assert!(text.ends_with("The end."));
        }
    }
}
