//! Reads and writes questions, quizzes and rubrics in Lectern's TOML formats, and imports questions from other systems
//! (GIFT, Moodle XML and QTI 1.2). The API calls a question an *item*. The readers of XML and HTML are public, because
//! the Canvas converter uses them too.
//!
//! Start with `read_questions` for imports, and with `read_items`, `read_quiz` and `read_rubric` for TOML. The parsers
//! are pure: they turn text or bytes into values such as [`ItemContent`](lectern_proto::v1::ItemContent), or return a
//! [`Problem`] with a line number. They only check syntax. The cluster validates the content
//! (`server/lms/src/requests/quizzes/content.rs`).

mod blanks;
mod encoding;
mod gift;
mod html;
mod imported;
mod item_file;
mod keys;
mod limits;
mod moodle;
mod moodle_xml;
mod names;
mod numbers;
mod parts;
mod qti;
mod quiz_file;
mod repeats;
mod rubric_file;
mod span;
mod toml_number;
mod xml;

use std::io::{Cursor, Read, Seek, SeekFrom};

pub use html::page::{Head, Page, Resolver, escape as escape_markdown};
pub(crate) use html::percent_decode;
pub use html::text::to_text as html_to_text;
pub use imported::{Imported, Location, Note, Question};
pub use item_file::{read as read_items, write as write_items};
pub(crate) use keys::ascii_words;
pub use keys::key_from;
pub use names::{keep_name, kind_name, scoring_name, when_name};
pub use numbers::points as parse_rounded_points;
pub use qti::assessments::{Assessment, AssessmentEntry, Assessments, read as read_assessments};
pub use quiz_file::{read as read_quiz, write as write_quiz};
pub use rubric_file::{example as example_rubric, read as read_rubric, write as write_rubric};
pub use span::{format as format_span, parse as parse_span};
pub use xml::Element;

/// The placeholder for a blank in a question's text.
const BLANK: &str = "_____";
/// The maximum size of a question file, unless it is an archive.
const MAX_TEXT_BYTES: u64 = 16 * 1024 * 1024;

/// The file formats of other systems.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// GIFT, Moodle's plain text format.
    Gift,
    /// Moodle's XML format.
    MoodleXml,
    /// QTI 1.2, either as an archive or as a single XML file.
    Qti,
}

/// An error in a file, with its line number.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {message}")]
pub struct Problem {
    /// The line number, starting at 1.
    pub line: usize,
    /// Describes the error and how to fix it.
    pub message: String,
}

impl Problem {
    /// Creates a problem at the given line.
    pub fn new(line: usize, message: impl Into<String>) -> Self {
        Self { line, message: message.into() }
    }

    /// Creates a problem at the line that contains offset `byte` of `text`.
    pub(crate) fn at(text: &str, byte: usize, message: impl Into<String>) -> Self {
        let before = &text.as_bytes()[..byte.min(text.len())];
        Self::new(1 + count_newlines(before), message)
    }
}

/// Imports the questions from another system's file. If `format` is `None`, it is detected from the content.
pub fn read_questions(mut source: impl Read + Seek, format: Option<Format>) -> Result<Imported, Problem> {
    let failed = |error: std::io::Error| Problem::new(1, format!("the file can't be read: {error}"));
    let mut bytes = Vec::new();
    source.by_ref().take(4).read_to_end(&mut bytes).map_err(failed)?;
    source.seek(SeekFrom::Start(0)).map_err(failed)?;
    if bytes.starts_with(b"PK") && format != Some(Format::Gift) {
        return qti::read_archive(source).map(repeats::drop_repeats);
    }
    bytes.clear();
    source.take(MAX_TEXT_BYTES + 1).read_to_end(&mut bytes).map_err(failed)?;
    if bytes.len() as u64 > MAX_TEXT_BYTES {
        return Err(Problem::new(1, format!("the file is larger than {} MiB", MAX_TEXT_BYTES >> 20)));
    }
    let imported = match format.map_or_else(|| detect_format(&bytes), Ok)? {
        Format::Gift => gift::read(&bytes),
        Format::MoodleXml => moodle_xml::read(&bytes),
        Format::Qti => qti::read_file(&bytes),
    };
    imported.map(repeats::drop_repeats)
}

/// Imports questions like `read_questions`, but from a byte slice.
pub fn read_question_bytes(bytes: &[u8], format: Option<Format>) -> Result<Imported, Problem> {
    read_questions(Cursor::new(bytes), format)
}

/// Decodes a text file in any common encoding.
pub fn read_text(bytes: &[u8]) -> String {
    encoding::decode(bytes).text.into_owned()
}

/// Parses an untrusted XML file and returns its root element.
pub fn read_xml(bytes: &[u8]) -> Result<Element, Problem> {
    xml::parse(&encoding::decode(bytes).text)
}

/// Detects a file's format. Almost any text is valid GIFT, so GIFT is the fallback, but unsupported XML is rejected.
fn detect_format(bytes: &[u8]) -> Result<Format, Problem> {
    let text = encoding::decode(bytes).text;
    let text = text.trim_start();
    let has = |names: &[&str]| names.iter().any(|name| text.contains(name));
    let problem = |message: &str| Err(Problem::new(1, message));
    if !text.starts_with('<') {
        return if text.contains('\0') {
            problem("this is neither text nor an archive of questions")
        } else {
            Ok(Format::Gift)
        };
    }
    if has(&["<questestinterop", "<assessment ", "<objectbank "]) {
        return Ok(Format::Qti);
    }
    if has(&["<assessmentItem", "<assessmentTest", "<qti-assessment"]) {
        return problem("this is QTI 2; export the questions as QTI 1.2");
    }
    if has(&["<quiz>"]) && has(&["<question type=", "</quiz>"]) {
        return Ok(Format::MoodleXml);
    }
    if text.starts_with("<?xml") { problem("this XML contains no QTI 1.2 questions") } else { Ok(Format::Gift) }
}

pub(crate) fn count_newlines(bytes: &[u8]) -> usize {
    bytes.split(|byte| *byte == b'\n').count() - 1
}

pub(crate) fn toml_problem(text: &str, error: &toml::de::Error) -> Problem {
    let offset = error.span().map_or(0, |span| span.start);
    odd_space_in_toml(text).unwrap_or_else(|| Problem::at(text, offset, error.message().trim()))
}

/// Explains a TOML syntax error that is caused by a no-break or other unusual space, as pasted from a web page.
pub fn odd_space_in_toml(text: &str) -> Option<Problem> {
    let is_odd = |c: char| !c.is_ascii() && (c.is_whitespace() || c == '\u{200b}');
    let error_line = |text: &str| {
        let span = text.parse::<toml::Table>().err()?.span()?;
        Some(Problem::at(text, span.start, "").line)
    };

    let line = error_line(text)?;
    let (index, space) = text.lines().nth(line - 1)?.chars().enumerate().find(|(_, c)| is_odd(*c))?;
    if error_line(&text.replace(is_odd, " ")) == Some(line) {
        return None;
    }

    let name = if space == '\u{a0}' { "a no-break space" } else { "an unusual space" };
    let code = u32::from(space);
    Some(Problem::new(line, format!("column {} has {name} (U+{code:04X}); replace it with a normal space", index + 1)))
}
