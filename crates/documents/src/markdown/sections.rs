//! Splits a page at its headings, and separates its prose from its code.

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd};

/// A heading and what follows it, up to the next heading.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Section {
    /// The heading without markup. It is empty for the text before the first heading.
    pub heading: String,
    /// The byte at which the section starts.
    pub offset: usize,
    /// The prose and the code, without markup, HTML or front matter.
    pub text: String,
    /// The number of words outside code blocks and links.
    pub prose_words: usize,
    /// The code blocks.
    pub code: Vec<CodeBlock>,
}

/// A fenced or indented block of code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CodeBlock {
    /// What follows the opening fence, such as `python`.
    pub info: String,
    /// The code.
    pub text: String,
}

/// Returns the sections of a Markdown text that aren't empty.
pub fn sections(markdown: &str) -> Vec<Section> {
    let options = Options::ENABLE_FOOTNOTES | Options::ENABLE_YAML_STYLE_METADATA_BLOCKS;
    let mut sections = Vec::new();
    let mut section = Section::default();
    let mut is_link = false;

    let mut events = Parser::new_ext(markdown, options).into_offset_iter();
    while let Some((event, range)) = events.next() {
        let rest = events.by_ref().map(|(event, _)| event);
        match event {
            Event::Start(Tag::Heading { level, .. }) => {
                sections.push(section);
                let heading = text_until(TagEnd::Heading(level), rest);
                section = Section { heading, offset: range.start, ..Section::default() };
            }
            Event::Start(Tag::MetadataBlock(kind)) => drop(text_until(TagEnd::MetadataBlock(kind), rest)),
            Event::Start(Tag::CodeBlock(kind)) => {
                let info = if let CodeBlockKind::Fenced(info) = kind { info.to_string() } else { String::new() };
                let text = text_until(TagEnd::CodeBlock, rest);
                section.text.push_str(&text);
                section.code.push(CodeBlock { info, text });
            }
            Event::Start(Tag::Link { .. }) => is_link = true,
            Event::End(TagEnd::Link) => is_link = false,
            Event::Text(text) | Event::Code(text) => {
                if !is_link {
                    section.prose_words += text.split_whitespace().count();
                }
                section.text.push_str(&text);
            }
            Event::SoftBreak => section.text.push(' '),
            Event::HardBreak | Event::End(TagEnd::Paragraph | TagEnd::Item) => section.text.push('\n'),
            _ => {}
        }
    }

    sections.push(section);
    sections.retain(|section| !section.text.trim().is_empty());
    sections
}

fn text_until<'a>(end: TagEnd, events: impl Iterator<Item = Event<'a>>) -> String {
    let mut all = String::new();
    for event in events.take_while(|event| *event != Event::End(end)) {
        if let Event::Text(text) | Event::Code(text) = event {
            all.push_str(&text);
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn separates_headings_prose_and_code() {
        let found = sections(
            "---\na: b\n---\n# The `for` loop\nIt [repeats](x).\n\n```py\n# no heading\n```\n<!-- hidden -->\n## End",
        );
        let [section] = &found[..] else { panic!("{found:?}") };
        assert_eq!((&*section.heading, section.offset), ("The for loop", 13));
        assert_eq!(section.text, "It repeats.\n# no heading\n");
        assert_eq!(section.code, [CodeBlock { info: "py".into(), text: "# no heading\n".into() }]);
    }
}
