//! The questions of a file, one by one, also where people forgot the empty lines between them or put some into them.

use std::ops::Range;
use std::rc::Rc;

use super::question::places;
use super::text::plain;
use crate::Problem;
use crate::limits::{MAX_QUESTIONS, too_many_questions};

/// Lines that are looked at to see whether an answer goes on behind an empty line.
const AHEAD: usize = 100;
/// The maximum number of parts. Each question may have a category before it.
const MAX_PARTS: usize = 2 * MAX_QUESTIONS;

/// A part of a file.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Part {
    /// The path behind `$CATEGORY:`.
    Category(String),
    Block(Block),
}

/// The lines of a question, or of a text between questions.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Block {
    pub text: String,
    /// The number of each line.
    pub lines: Vec<usize>,
    /// From `// [tag:loops]`, which Moodle writes before a question.
    pub tags: Rc<Vec<String>>,
    /// Braces that are open.
    pub depth: usize,
}

impl Block {
    fn add(&mut self, line: &str, number: usize) {
        if !self.lines.is_empty() {
            self.text.push('\n');
        }
        self.text += line;
        self.lines.push(number);
        for (_, character) in plain(line) {
            match character {
                '{' => self.depth += 1,
                '}' => self.depth = self.depth.saturating_sub(1),
                _ => {}
            }
        }
    }

    /// Returns whether its title began and did not end.
    fn is_in_title(&self) -> bool {
        self.text.trim_start().strip_prefix("::").is_some_and(|rest| !rest.contains("::"))
    }

    /// The questions in it: after an answer the next one begins with the next line.
    fn cut(self, parts: &mut Vec<Part>) {
        let places = places(&self.text).unwrap_or_default();
        let line_after = |two: &[Range<usize>]| {
            let end = self.text[two[0].end..two[1].start].find('\n')?;
            Some(two[0].end + end + 1)
        };
        let ends = places.windows(2).filter_map(line_after).chain([self.text.len()]);
        let (mut start, mut line) = (0, 0);
        for end in ends.take(MAX_PARTS + 1) {
            let text = self.text[start..end].trim_end_matches('\n');
            let lines = crate::newlines(&self.text.as_bytes()[start..end]);
            if !text.trim().is_empty() {
                let lines = vec![self.lines[line]];
                parts.push(Part::Block(Self { text: text.to_owned(), lines, tags: Rc::clone(&self.tags), depth: 0 }));
            }
            (start, line) = (end, line + lines);
        }
    }
}

/// Divides a file.
pub(super) fn split(text: &str) -> Result<Vec<Part>, Problem> {
    let lines: Vec<&str> = text.lines().collect();
    let (mut parts, mut block) = (Vec::new(), Block::default());
    for (at, line) in lines.iter().enumerate() {
        if parts.len() > MAX_PARTS {
            break;
        }
        let trimmed = line.trim();
        if trimmed.is_empty() {
            if block.depth > 0 && goes_on(&lines[at + 1..]) {
                block.add("", at + 1);
            } else if !block.lines.is_empty() {
                std::mem::take(&mut block).cut(&mut parts);
            }
        } else if trimmed.starts_with("//") {
            Rc::make_mut(&mut block.tags).extend(tags(trimmed));
        } else if let Some(path) = trimmed.strip_prefix("$CATEGORY:") {
            std::mem::take(&mut block).cut(&mut parts);
            parts.push(Part::Category(path.trim().to_owned()));
        } else {
            let is_title = trimmed.strip_prefix("::").is_some_and(|rest| rest.contains("::"));
            if is_title && !block.lines.is_empty() && !block.is_in_title() {
                std::mem::take(&mut block).cut(&mut parts);
            }
            block.add(line.trim_end(), at + 1);
        }
    }
    block.cut(&mut parts);
    if parts.len() > MAX_PARTS { Err(too_many_questions()) } else { Ok(parts) }
}

/// Returns whether an answer that is open at an empty line ends before the next one begins.
fn goes_on(lines: &[&str]) -> bool {
    for line in lines.iter().take(AHEAD) {
        let line = line.trim();
        if line.starts_with("::") || line.starts_with("$CATEGORY:") {
            return false;
        }
        if let Some((_, brace)) = plain(line).find(|(_, character)| ['{', '}'].contains(character)) {
            return brace == '}';
        }
    }
    false
}

/// The tags in a comment. Brackets in them have a backslash.
fn tags(comment: &str) -> Vec<String> {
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
