//! Finds a document's title.

use pulldown_cmark::{Event, Tag, TagEnd};

use crate::{Format, markdown_cells, without_comments};

/// Returns the first heading of a page or notebook, as plain text on one line.
pub fn title(text: &str, format: Format) -> Option<String> {
    match format {
        Format::Page | Format::Literate => heading(text.trim_start_matches('\u{feff}')),
        Format::Notebook => markdown_cells(text).iter().find_map(|cell| heading(cell)),
        Format::Html => None,
    }
}

fn heading(markdown: &str) -> Option<String> {
    let markdown = without_comments(markdown);
    let mut title = String::new();
    let mut in_picture = false;
    for event in crate::parser(&markdown).skip_while(|event| !matches!(event, Event::Start(Tag::Heading { .. }))) {
        match event {
            Event::Start(Tag::Image { .. }) => in_picture = true,
            Event::End(TagEnd::Image) => in_picture = false,
            Event::Text(text) | Event::Code(text) if !in_picture => title.push_str(&text),
            Event::SoftBreak => title.push(' '),
            Event::End(TagEnd::Heading(_)) => break,
            _ => {}
        }
    }
    Some(title.split_whitespace().collect::<Vec<_>>().join(" ")).filter(|title| !title.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn title_skips_navigation_comments_and_badges() {
        let page = "[Back](a.md)\r\n<!--\n# 42\n-->\n```\n# code\n```\n## The `for` loop ![build](b.svg)\r\n# Next";
        assert_eq!(title(page, Format::Page).as_deref(), Some("The for loop"));
        assert_eq!(title("No heading.", Format::Page), None);
    }
}
