//! Finds HTML comments in Markdown.
//!
//! A comment runs from a `<!--` outside code to the next `-->`. That is more than `CommonMark` hides, which ends a
//! comment with its paragraph or list item, but it is what the author meant to hide.

use std::borrow::Cow;
use std::ops::Range;

use pulldown_cmark::{Event, Tag};

const OPEN: &str = "<!--";
const CLOSE: &str = "-->";
/// A backtick or fence inside a comment can make later comments look like code, so the text is parsed again after each
/// removal. This limit keeps the time linear.
const MAX_PASSES: usize = 8;

/// Returns Markdown without its HTML comments. Comments in code stay, because readers see them.
pub fn without_comments(markdown: &str) -> Cow<'_, str> {
    split(markdown).0
}

/// Returns the text without its comments, and the content of each comment.
pub(crate) fn split(markdown: &str) -> (Cow<'_, str>, Vec<String>) {
    let mut text = Cow::Borrowed(markdown);
    let mut comments = Vec::new();
    for _ in 0..MAX_PASSES {
        let ranges = find(&text);
        if ranges.is_empty() {
            break;
        }
        let mut kept = String::with_capacity(text.len());
        let mut end = 0;
        for range in ranges {
            kept.push_str(&text[end..range.start]);
            comments.push(text[range.start + OPEN.len()..range.end].to_owned());
            end = range.end;
        }
        kept.push_str(&text[end..]);
        text = Cow::Owned(kept);
    }
    (text, comments)
}

fn find(text: &str) -> Vec<Range<usize>> {
    if !text.contains(OPEN) {
        return Vec::new();
    }
    let mut code = Vec::new();
    let mut html = Vec::new();
    for (event, range) in crate::markdown::parser(text).into_offset_iter() {
        match event {
            Event::Code(_) | Event::Start(Tag::CodeBlock(_)) => code.push(range),
            Event::Start(Tag::HtmlBlock) => html.push(range),
            _ => {}
        }
    }
    let closings: Vec<usize> = text.match_indices(CLOSE).map(|(at, _)| at).collect();
    let mut found: Vec<Range<usize>> = Vec::new();
    for (start, _) in text.match_indices(OPEN) {
        let is_html = covers(&html, start);
        let is_escaped = !is_html && text[..start].bytes().rev().take_while(|byte| *byte == b'\\').count() % 2 == 1;
        if is_escaped || covers(&code, start) || covers(&found, start) {
            continue;
        }
        match closings.get(closings.partition_point(|at| *at < start)) {
            Some(at) => found.push(start..at + CLOSE.len()),
            // Readers hide everything after a comment that begins a block and is never closed.
            None if is_html => found.push(start..text.len()),
            None => {}
        }
    }
    found
}

/// Returns true if one of the sorted, disjoint `ranges` contains `at`.
fn covers(ranges: &[Range<usize>], at: usize) -> bool {
    ranges.get(ranges.partition_point(|range| range.end <= at)).is_some_and(|range| range.contains(&at))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn removes_comments() {
        for (text, kept) in [
            ("a <!-- 42 --> b", "a  b"),
            ("a\r\n\r\n<!--\r\n42\r\n\r\n```\r\n43\r\n```\r\n-->\r\nb", "a\r\n\r\n\r\nb"),
            ("Why? <!-- 42\n\n43 --> b", "Why?  b"),
            ("1. a\n\n    <!--\n42\n-->\n2. b", "1. a\n\n    \n2. b"),
            ("> <!-- 42\n> 43 -->\n> b", "> \n> b"),
            ("| a <!-- 4|2 --> |\n|---|", "| a  |\n|---|"),
            ("<div>\n    <!-- 42 -->\n</div>", "<div>\n    \n</div>"),
            ("a <!--\n```\n42\n```-->\n\n<!-- 43 -->b", "a \n\nb"),
            ("a\n\n<!-- 42\n\n43", "a\n\n"),
            ("a<!-->b<!--- é --->c", "abc"),
        ] {
            assert_eq!(without_comments(text), kept, "{text:?}");
        }
    }

    #[test]
    fn keeps_what_readers_see() {
        for text in ["`<!-- a -->`", "```html\n<!-- a -->\n```", "    <!-- a -->", r"\<!-- a -->", "Type <!-- first."] {
            assert_eq!(without_comments(text), text);
        }
    }
}
