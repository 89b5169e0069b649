//! The content of another system's file: the questions that can be used, and notes on the others.

use std::collections::HashSet;
use std::fmt;

use lectern_proto::v1::ItemContent;

use crate::html::Missing;

/// The questions of a file.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Imported {
    /// In the order of the file.
    pub questions: Vec<Question>,
    /// Notes on questions that were left out or changed, in the order of the file.
    pub notes: Vec<Note>,
}

impl Imported {
    /// Returns how many questions were left out.
    pub fn left_out(&self) -> usize {
        self.notes.iter().map(|note| note.left_out).sum()
    }
}

/// A question that can be taken.
#[derive(Clone, Debug, PartialEq)]
pub struct Question {
    /// The question.
    pub content: ItemContent,
    /// Its beginning in the file.
    pub place: Location,
}

/// A place in a file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Location {
    /// The file within an archive; empty otherwise.
    pub file: String,
    /// Counted from 1.
    pub line: usize,
}

impl Location {
    /// A line of a file that is no archive.
    pub fn line(line: usize) -> Self {
        Self { file: String::new(), line }
    }
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.file.is_empty() {
            write!(f, "{}, ", self.file)?;
        }
        write!(f, "line {}", self.line)
    }
}

/// A remark on a question, or on several.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// The position.
    pub place: Location,
    /// The problem and the advice.
    pub message: String,
    /// The number of questions left out for it; 0 if all are used.
    pub left_out: usize,
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.place, self.message)
    }
}

/// Shortens a text to quote it in a note: its first words, in one line.
pub(crate) fn quote(text: &str) -> String {
    shortened(text, 60)
}

/// The same for a text that people have to read.
pub(crate) fn quote_long(text: &str) -> String {
    shortened(text, 600)
}

fn shortened(text: &str, most: usize) -> String {
    let spaced = text.split_whitespace().flat_map(|word| std::iter::once(' ').chain(word.chars()));
    let words: String = spaced.skip(1).take(most + 1).collect();
    match words.char_indices().nth(most) {
        Some((end, _)) => format!("“{}…”", words[..end].trim_end()),
        None => format!("“{words}”"),
    }
}

/// A text that the questions after it are about.
#[derive(Clone, Debug)]
pub(crate) struct Passage {
    text: String,
    place: Location,
    /// The questions that include it, and those that have no room for it.
    with: usize,
    without: usize,
}

impl Passage {
    /// The largest prompt, in bytes.
    const ROOM: usize = 16 * 1024;

    pub(crate) fn new(text: String, place: Location) -> Self {
        Self { text, place, with: 0, without: 0 }
    }

    /// Students read a question by itself, so the text goes along with each.
    pub(crate) fn put_before(&mut self, item: &mut ItemContent) {
        if self.text.is_empty() {
            return;
        }
        if self.text.len() + item.prompt.len() + 2 > Self::ROOM {
            self.without += 1;
            return;
        }
        self.with += 1;
        item.prompt = format!("{}\n\n{}", self.text, item.prompt);
    }

    /// Returns what became of it.
    pub(crate) fn end(self) -> Option<Note> {
        let quoted = quote(&self.text);
        let (message, left_out) = match (self.with, self.without) {
            _ if self.text.is_empty() => return None,
            (0, 0) => (format!("the text {quoted} was left out: no question follows it"), 1),
            (_, 1..) => (
                format!("the text {quoted} is too long to be copied into the questions after it; add it as a material"),
                0,
            ),
            (1, 0) => (format!("the text {quoted} was copied into the question after it"), 0),
            (with, 0) => (
                format!(
                    "the text {quoted} was copied into each of the {with} questions after it; remove it where it is \
                     not needed"
                ),
                0,
            ),
        };
        Some(Note { place: self.place, message, left_out })
    }
}

/// Returns what to say of pictures and files that do not come along. `find` gives their names in the archive.
pub(crate) fn of_missing(missing: &[Missing], find: impl Fn(&str) -> Option<String>) -> Vec<String> {
    let (mut remarks, mut seen) = (Vec::new(), HashSet::new());
    for Missing { kind, source } in missing {
        let remark = match (&**source, find(source)) {
            ("", _) => format!("a {kind} inside the question was not imported; add it as a material"),
            (source, _) if source.contains("//") => {
                format!("the {kind} {source} was not copied: students get its address")
            }
            (_, Some(path)) => format!("the {kind} {path} was not imported; add it as a material"),
            (source, None) => {
                format!("the {kind} {source} was not imported, because it is not in this file; add it as a material")
            }
        };
        if seen.insert(remark.clone()) {
            remarks.push(remark);
        }
    }
    remarks
}
