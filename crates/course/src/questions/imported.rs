//! The result of importing a question file from another system: the usable questions, and notes about any problems.

use std::collections::HashSet;
use std::fmt;

use lectern_proto::v1::ItemContent;

use crate::questions::html::Missing;

/// The result of importing a question file.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Imported {
    /// The imported questions, in file order.
    pub questions: Vec<Question>,
    /// Notes about questions that were skipped or changed.
    pub notes: Vec<Note>,
}

impl Imported {
    /// Returns the number of questions that were skipped.
    pub fn left_out(&self) -> usize {
        self.notes.iter().map(|note| note.left_out).sum()
    }
}

/// A successfully imported question.
#[derive(Clone, Debug, PartialEq)]
pub struct Question {
    /// The question, converted to Lectern's format.
    pub content: ItemContent,
    /// The position in the source file where the question starts.
    pub location: Location,
}

/// A position in an imported file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Location {
    /// The file's path inside the archive, or empty if the source is not an archive.
    pub file: String,
    /// The line number, starting at 1.
    pub line: usize,
}

impl Location {
    /// Creates a location in a standalone file (one that is not inside an archive).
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

/// A message for the instructor about one or more questions that were skipped or changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// The position in the source file that the note refers to.
    pub location: Location,
    /// Describes the problem and how to fix it.
    pub message: String,
    /// The number of questions skipped because of this problem. 0 if the note is only a warning.
    pub left_out: usize,
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.location, self.message)
    }
}

/// Quotes a text for use in a note, on one line and truncated to 60 characters.
pub(crate) fn quote(text: &str) -> String {
    quote_truncated(text, 60)
}

/// Like `quote`, but keeps up to 600 characters. Use it when the instructor needs to read the text itself.
pub(crate) fn quote_long(text: &str) -> String {
    quote_truncated(text, 600)
}

fn quote_truncated(text: &str, max_chars: usize) -> String {
    let spaced = text.split_whitespace().flat_map(|word| std::iter::once(' ').chain(word.chars()));
    let words: String = spaced.skip(1).take(max_chars + 1).collect();
    match words.char_indices().nth(max_chars) {
        Some((end, _)) => format!("“{}…”", words[..end].trim_end()),
        None => format!("“{words}”"),
    }
}

/// A reading passage that provides context for the questions that follow it.
#[derive(Clone, Debug)]
pub(crate) struct Passage {
    text: String,
    location: Location,
    /// The number of questions that received a copy of the passage. `too_long` counts the questions that had no room
    /// for a copy.
    copied: usize,
    too_long: usize,
}

impl Passage {
    const MAX_PROMPT_BYTES: usize = 16 * 1024;

    pub(crate) fn new(text: String, location: Location) -> Self {
        Self { text, location, copied: 0, too_long: 0 }
    }

    /// Prepends the passage to a question's prompt, if the passage fits. Students see one question at a time, so each
    /// question needs its own copy.
    pub(crate) fn prepend_to(&mut self, item: &mut ItemContent) {
        if self.text.is_empty() {
            return;
        }
        if self.text.len() + item.prompt.len() + 2 > Self::MAX_PROMPT_BYTES {
            self.too_long += 1;
            return;
        }
        self.copied += 1;
        item.prompt = format!("{}\n\n{}", self.text, item.prompt);
    }

    /// Returns a note that says whether the passage was copied into questions, or `None` if the passage is empty.
    pub(crate) fn into_note(self) -> Option<Note> {
        let quoted = quote(&self.text);
        let (message, left_out) = match (self.copied, self.too_long) {
            _ if self.text.is_empty() => return None,
            (0, 0) => (format!("the text {quoted} was left out: no question follows it"), 1),
            (_, 1..) => (
                format!("the text {quoted} is too long to be copied into the questions after it; add it as a material"),
                0,
            ),
            (1, 0) => (format!("the text {quoted} was copied into the question after it"), 0),
            (copied, 0) => (
                format!(
                    "the text {quoted} was copied into each of the {copied} questions after it; remove it where it is \
                     not needed"
                ),
                0,
            ),
        };
        Some(Note { location: self.location, message, left_out })
    }
}

/// Returns a remark for each picture or file that wasn't imported. `find` looks up a file's path in the archive.
pub(crate) fn missing_file_remarks(missing: &[Missing], find: impl Fn(&str) -> Option<String>) -> Vec<String> {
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
