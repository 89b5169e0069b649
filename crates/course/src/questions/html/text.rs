//! Converts HTML to plain text, for places that don't render Markdown.

use super::names::is_block;
use super::tree::{self, Node};

/// Converts an HTML fragment to plain text, with each block element on its own line. If `keeps_lines` is true, line
/// breaks and spaces in the HTML source are preserved.
pub fn to_text(html: &str, keeps_lines: bool) -> String {
    let mut text = String::new();
    write(&tree::parse(&super::preprocess(html)), keeps_lines, &mut text);
    text.replace('\u{a0}', " ").trim_end().to_owned()
}

fn write(nodes: &[Node], keeps_lines: bool, text: &mut String) {
    for node in nodes {
        let element = match node {
            Node::Text(words) if keeps_lines => {
                text.push_str(words);
                continue;
            }
            Node::Text(words) => {
                for letter in words.chars() {
                    if !letter.is_ascii_whitespace() {
                        text.push(letter);
                    } else if !text.is_empty() && !text.ends_with([' ', '\n']) {
                        text.push(' ');
                    }
                }
                continue;
            }
            Node::Element(element) => element,
        };
        let name = element.name.as_str();
        let has_own_line = !matches!(name, "td" | "th") && is_block(name);
        if has_own_line {
            end_line(text);
        }
        match name {
            "script" | "style" => continue,
            "br" => text.push('\n'),
            "li" => text.push_str("- "),
            "img" => text.push_str("[picture]"),
            _ => {}
        }
        write(&element.children, keeps_lines || name == "pre", text);
        match name {
            "td" | "th" => text.push_str("  "),
            "a" if element.attribute("href").starts_with("http") && !text.ends_with(element.attribute("href")) => {
                text.extend([" (", element.attribute("href"), ")"]);
            }
            _ if has_own_line => end_line(text),
            _ => {}
        }
    }
}

fn end_line(text: &mut String) {
    text.truncate(text.trim_end_matches(' ').len());
    if !text.is_empty() && !text.ends_with('\n') {
        text.push('\n');
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn html_becomes_plain_text_with_line_breaks() {
        let html = "<p>Expected <b>2.5</b>\n &amp; got 2</p><ul><li>a</li></ul><pre> x\n y</pre>";
        assert_eq!(to_text(html, false), "Expected 2.5 & got 2\n- a\n x\n y");
        assert_eq!(to_text("use <b>vector<int></b>\n  here", true), "use vector<int>\n  here");
    }
}
