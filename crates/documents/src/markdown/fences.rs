//! Finds the fenced code blocks of a Markdown text.

use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag};

/// Splits a text before its first fenced code block, whether that starts with backticks or tildes.
pub fn split_at_fence(text: &str) -> Option<(&str, &str)> {
    let mut events = Parser::new(text).into_offset_iter();
    let (_, block) =
        events.find(|(event, _)| matches!(event, Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(_)))))?;
    Some(text.split_at(block.start))
}

/// Returns the code in a text's code blocks, without their fences.
pub fn code_in_blocks(text: &str) -> String {
    let mut code = String::new();
    let mut is_inside = false;
    for event in Parser::new(text) {
        match event {
            Event::Text(line) if is_inside => code += &line,
            other => is_inside = matches!(other, Event::Start(Tag::CodeBlock(_))),
        }
    }
    code
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_kinds_of_fence_are_found() {
        for fence in ["```", "~~~"] {
            let block = format!("{fence}sh\necho `date`\n{fence}\nWhy?");
            let text = format!("Run `this`:\n\n{block}");

            assert_eq!(split_at_fence(&text), Some(("Run `this`:\n\n", &*block)));
            assert_eq!(code_in_blocks(&text), "echo `date`\n");
        }
    }
}
