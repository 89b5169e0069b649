//! Lays out a message as its author typed it.
//!
//! People paste code without a fence, and Markdown would turn `__init__` into `init`. So markup only adds styles here.
//! The exceptions are backticks around code, and formulas that stand apart from the words around them.

use std::ops::Range;

use pulldown_cmark::{Event, Parser, Tag, TagEnd};
use ratatui::style::Modifier;

use super::parse::{Block, Kind, syntax_runs};
use super::question::next_block;
use crate::widgets::reading::ink::{Run, TextStyle, Tone};
use crate::{code, text};

/// A range of a typed line, and what is shown for it.
struct Markup {
    range: Range<usize>,
    shown: String,
    style: TextStyle,
}

/// Splits a message into fenced code and the text around it.
pub fn blocks(message: &str) -> Vec<Block> {
    let message = text::clean_body(message).replace('\t', "    ");
    let lines: Vec<&str> = message.trim_end().trim_start_matches('\n').lines().collect();

    let mut blocks = Vec::new();
    let mut rest = lines.as_slice();
    while let Some(fenced) = next_block(rest) {
        blocks.extend(text_block(&rest[..fenced.start]));

        let source = rest[fenced.start + 1..fenced.end - 1].join("\n");
        let language = code::language_named(rest[fenced.start].trim_start_matches([' ', '`']));
        let runs = language.map_or_default(|language| syntax_runs(language, &source));
        blocks.push(block(Kind::Code, source, runs));
        rest = &rest[fenced.end..];
    }
    blocks.extend(text_block(rest));
    blocks
}

fn block(kind: Kind, text: String, runs: Vec<Run>) -> Block {
    Block { text, runs, links: Vec::new(), anchors: Vec::new(), containers: Vec::new(), kind, gap: None }
}

fn text_block(lines: &[&str]) -> Option<Block> {
    let mut text = String::new();
    let mut runs = Vec::new();
    for line in lines {
        let mut copied = 0;
        for Markup { range, shown, style } in markup(line) {
            // Markup inside other markup is ignored.
            let Some(before) = line.get(copied..range.start) else { continue };
            text.push_str(before);
            runs.push(Run { range: text.len()..text.len() + shown.len(), style });
            text.push_str(&shown);
            copied = range.end;
        }
        text.push_str(&line[copied..]);
        text.push('\n');
    }

    text.pop()?;
    Some(block(Kind::Paragraph, text, runs))
}

/// Returns the heading, inline code, bold text and formulas of a line, in order.
fn markup(line: &str) -> Vec<Markup> {
    // A single `#` is more often a comment.
    if line.starts_with("## ") || line.starts_with("### ") {
        return vec![Markup { range: 0..line.len(), shown: line.to_owned(), style: TextStyle::of(Tone::Title) }];
    }
    if !line.contains(['`', '*', '$']) || looks_like_code(line) {
        return Vec::new();
    }

    let mut found = Vec::new();
    let mut code_ranges = Vec::new();
    let mut is_bold = false;
    for (event, range) in Parser::new(line).into_offset_iter() {
        let typed = &line[range.clone()];
        match event {
            Event::Code(code) => {
                // Without the backticks, leading and trailing spaces would be invisible.
                let shown = if code.trim() == &*code { code.into_string() } else { typed.to_owned() };
                code_ranges.push(range.clone());
                found.push(Markup { range, shown, style: TextStyle::of(Tone::Code) });
            }
            Event::Start(Tag::Strong) => is_bold = typed.starts_with('*') && stands_apart(line, &range),
            Event::End(TagEnd::Strong) => is_bold = false,
            Event::Text(_) if is_bold => {
                let style = TextStyle { tone: Tone::Text, modifier: Modifier::BOLD };
                found.push(Markup { range, shown: typed.to_owned(), style });
            }
            _ => {}
        }
    }

    for formula in lectern_documents::math::find(line, &code_ranges) {
        if line[formula.range.clone()].starts_with('$')
            && stands_apart(line, &formula.range)
            && let Some(shown) = lectern_documents::math::latex_to_unicode(&line[formula.body])
        {
            found.push(Markup { range: formula.range, shown, style: TextStyle::default() });
        }
    }

    found.sort_by_key(|markup| markup.range.start);
    found
}

/// Returns true if the line's backticks and dollar signs are probably syntax, as in JavaScript or a shell script.
fn looks_like_code(line: &str) -> bool {
    let is_assignment = line.split_once('`').is_some_and(|(before, _)| before.trim_end().ends_with('='));
    is_assignment || line.starts_with("  ") || line.ends_with([';', '{']) || line.contains("${")
}

/// Returns true if `range` is set off like a word in a sentence.
fn stands_apart(line: &str, range: &Range<usize>) -> bool {
    let before = line[..range.start].chars().next_back();
    let after = line[range.end..].chars().next();
    before.is_none_or(|it| " (".contains(it)) && after.is_none_or(|it| " ).,:;?!".contains(it))
}

#[cfg(test)]
mod tests {
    use crate::testkit::render;
    use crate::widgets::markdown::{MarkdownView, message};
    use crate::widgets::testing::{dark, mono};

    fn shown(typed: &str) -> String {
        let lines = message(typed, 80, &dark());
        lines.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")
    }

    #[test]
    fn pasted_code_stays_as_typed() {
        for typed in [
            "class Cart:\n    def __init__(self):\n\n\n        self.path = \"C:\\\\new\"\n\n# the end",
            "rules[i](cart) &amp; f(*args, **kwargs)",
            "#include <stdio.h>\n<b>x</b> <!-- y -->",
            ">>> a\n---\n- b\n+ c\n1. d\n1. e",
            "log(`Hi ${name}`)\nnow=`date`\necho $a$b \\(x\\)",
        ] {
            assert_eq!(shown(typed), typed);
        }
    }

    #[test]
    fn marked_code_and_formulas_are_rendered() {
        assert_eq!(shown("Is `f` **in** $n^2$?\n```c\nf();\n```\nThanks"), "Is f **in** n²?\n  f();\nThanks");
    }

    #[test]
    fn feedback_stays_as_typed_below_its_heading() {
        let mut view = MarkdownView::new("");
        view.set_messages(&[("**Style**".into(), "def __init__():\n  pass".into())]);

        let screen = render(40, 6, &mono(), |area, canvas| view.view(area, canvas, true));
        assert!(screen.starts_with("Style\n\ndef __init__():\n  pass\n"), "{screen}");
    }

    proptest::proptest! {
        #[test]
        fn only_backticks_are_removed(typed in r"[a漢*_#>`&;<!()\[\]\\ -]{0,40}") {
            let visible = |text: &str| text.replace(['`', ' '], "");
            proptest::prop_assert_eq!(visible(&shown(&typed)), visible(&typed));
        }
    }
}
