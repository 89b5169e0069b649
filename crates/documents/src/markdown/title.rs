//! Finds a document's title.

use pulldown_cmark::{Event, Tag, TagEnd};

use crate::markdown::{Format, markdown_cells, without_comments};

/// Returns the first heading of a page or notebook, as plain text on one line.
pub fn title(text: &str, format: Format) -> Option<String> {
    opening_headings(text, format).into_iter().next()
}

/// Returns the first heading of a page or notebook, and the headings that follow it without any text between.
pub fn opening_headings(text: &str, format: Format) -> Vec<String> {
    match format {
        Format::Page | Format::Literate => headings(text),
        Format::Notebook => {
            let cells = markdown_cells(text);
            let Some(first) = cells.iter().position(|cell| !headings(cell).is_empty()) else { return Vec::new() };
            headings(&cells[first..cells.len().min(first + 2)].join("\n\n"))
        }
        Format::Html => Vec::new(),
    }
}

fn headings(markdown: &str) -> Vec<String> {
    let markdown = without_comments(markdown);
    let mut headings = Vec::new();
    let mut open: Option<String> = None;
    let mut in_picture = false;
    for event in
        crate::markdown::parser(&markdown).skip_while(|event| !matches!(event, Event::Start(Tag::Heading { .. })))
    {
        match (event, &mut open) {
            (Event::Start(Tag::Heading { .. }), _) => open = Some(String::new()),
            (_, None) => break,
            (Event::Start(Tag::Image { .. }), _) => in_picture = true,
            (Event::End(TagEnd::Image), _) => in_picture = false,
            (Event::Text(text) | Event::Code(text), Some(heading)) if !in_picture => heading.push_str(&text),
            (Event::SoftBreak, Some(heading)) => heading.push(' '),
            (Event::End(TagEnd::Heading(_)), _) => headings.extend(open.take()),
            _ => {}
        }
    }
    headings.iter().map(|heading| on_one_line(heading)).filter(|heading| !heading.is_empty()).collect()
}

/// Joins a heading's words. Leaves out the emoji codes at its ends, such as `:books:`, which only GitHub draws.
fn on_one_line(heading: &str) -> String {
    let words: Vec<&str> = heading.split_whitespace().collect();
    let first = words.iter().position(|word| !is_emoji_code(word)).unwrap_or(0);
    let end = words.iter().rposition(|word| !is_emoji_code(word)).map_or(words.len(), |last| last + 1);
    words[first..end].join(" ")
}

fn is_emoji_code(word: &str) -> bool {
    let name = word.strip_prefix(':').and_then(|rest| rest.strip_suffix(':')).unwrap_or_default();
    name.starts_with(|c: char| c.is_ascii_lowercase())
        && name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || "_-:".contains(c))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn title_has_no_emoji_codes() {
        let page = "# :books: Slices like a[1:n:2] :white_check_mark:";
        assert_eq!(title(page, Format::Page).as_deref(), Some("Slices like a[1:n:2]"));
    }

    #[test]
    fn title_skips_navigation_comments_and_badges() {
        let page = "[Back](a.md)\r\n<!--\n# 42\n-->\n```\n# code\n```\n## The `for` loop ![build](b.svg)\r\n# Next";
        assert_eq!(title(page, Format::Page).as_deref(), Some("The for loop"));
        assert_eq!(title("No heading.", Format::Page), None);
    }
}
