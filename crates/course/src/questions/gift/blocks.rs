//! Splits a GIFT file into questions. Tolerates a missing empty line between two questions, and extra empty lines
//! inside a question.

use std::ops::Range;
use std::rc::Rc;

use super::question::answer_blocks;
use super::text::unescaped_chars;
use crate::questions::Problem;
use crate::questions::limits::{MAX_QUESTIONS, too_many_questions};

/// How many lines to scan when checking whether an answer block continues past an empty line.
const LOOKAHEAD_LINES: usize = 100;
/// The maximum number of parts. Each question may have a category before it.
const MAX_PARTS: usize = 2 * MAX_QUESTIONS;

/// A top-level part of a GIFT file.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Part {
    /// The path after `$CATEGORY:`.
    Category(String),
    Block(Block),
}

/// The lines of one question, or of a text between questions.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Block {
    pub text: String,
    /// For each line of the block, its line number in the file.
    pub lines: Vec<usize>,
    /// Tags from comments such as `// [tag:loops]`, which Moodle writes before a question.
    pub tags: Rc<Vec<String>>,
    /// The number of unclosed braces.
    pub depth: usize,
}

impl Block {
    fn add(&mut self, line: &str, number: usize) {
        if !self.lines.is_empty() {
            self.text.push('\n');
        }
        self.text += line;
        self.lines.push(number);
        for (_, character) in unescaped_chars(line) {
            match character {
                '{' => self.depth += 1,
                '}' => self.depth = self.depth.saturating_sub(1),
                _ => {}
            }
        }
    }

    /// Returns true if the block has an opening `::` for its title but no closing one yet.
    fn is_in_title(&self) -> bool {
        self.text.trim_start().strip_prefix("::").is_some_and(|rest| !rest.contains("::"))
    }

    /// Splits this block into questions and appends them to `parts`. Each question ends on the line with the closing
    /// brace of its answers.
    fn split_into(self, parts: &mut Vec<Part>) {
        let ranges = answer_blocks(&self.text).unwrap_or_default();
        let line_after = |pair: &[Range<usize>]| {
            let end = self.text[pair[0].end..pair[1].start].find('\n')?;
            Some(pair[0].end + end + 1)
        };
        let ends = ranges.windows(2).filter_map(line_after).chain([self.text.len()]);
        let (mut start, mut line) = (0, 0);
        for end in ends.take(MAX_PARTS + 1) {
            let text = self.text[start..end].trim_end_matches('\n');
            let lines = crate::questions::count_newlines(&self.text.as_bytes()[start..end]);
            if !text.trim().is_empty() {
                let lines = vec![self.lines[line]];
                parts.push(Part::Block(Self { text: text.to_owned(), lines, tags: Rc::clone(&self.tags), depth: 0 }));
            }
            (start, line) = (end, line + lines);
        }
    }
}

/// Splits a file into categories and blocks.
pub(super) fn split(text: &str) -> Result<Vec<Part>, Problem> {
    let lines: Vec<&str> = text.lines().collect();
    let (mut parts, mut block) = (Vec::new(), Block::default());
    for (at, line) in lines.iter().enumerate() {
        if parts.len() > MAX_PARTS {
            break;
        }
        let trimmed = line.trim();
        if trimmed.is_empty() {
            if block.depth > 0 && answer_block_continues(&lines[at + 1..]) {
                block.add("", at + 1);
            } else if !block.lines.is_empty() {
                std::mem::take(&mut block).split_into(&mut parts);
            }
        } else if trimmed.starts_with("//") {
            Rc::make_mut(&mut block.tags).extend(parse_tags(trimmed));
        } else if let Some(path) = trimmed.strip_prefix("$CATEGORY:") {
            std::mem::take(&mut block).split_into(&mut parts);
            parts.push(Part::Category(path.trim().to_owned()));
        } else {
            let is_title = trimmed.strip_prefix("::").is_some_and(|rest| rest.contains("::"));
            if is_title && !block.lines.is_empty() && !block.is_in_title() {
                std::mem::take(&mut block).split_into(&mut parts);
            }
            block.add(line.trim_end(), at + 1);
        }
    }
    block.split_into(&mut parts);
    if parts.len() > MAX_PARTS { Err(too_many_questions()) } else { Ok(parts) }
}

/// Returns true if `lines` close the open answer block before another question or category starts.
fn answer_block_continues(lines: &[&str]) -> bool {
    for line in lines.iter().take(LOOKAHEAD_LINES) {
        let line = line.trim();
        if line.starts_with("::") || line.starts_with("$CATEGORY:") {
            return false;
        }
        if let Some((_, brace)) = unescaped_chars(line).find(|(_, character)| ['{', '}'].contains(character)) {
            return brace == '}';
        }
    }
    false
}

/// Parses the `[tag:…]` entries in a comment. Brackets inside a tag are escaped with a backslash.
fn parse_tags(comment: &str) -> Vec<String> {
    let tag = |part: &str| {
        let mut tag = String::new();
        let mut characters = part.chars();
        while let Some(character) = characters.next() {
            match character {
                ']' => return Some(tag),
                '\\' => tag.extend(characters.next()),
                _ => tag.push(character),
            }
        }
        None
    };
    comment.split("[tag:").skip(1).filter_map(tag).filter(|tag| !tag.trim().is_empty()).collect()
}
