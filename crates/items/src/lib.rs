//! Items, quizzes and rubrics as files: Lectern's own TOML, and what other systems write.
//!
//! Pure: text or bytes in, [`ItemContent`](lectern_proto::v1::ItemContent) out, or a [`Problem`] with the line it is in. What an
//! item may hold is decided by the cluster (`server/lms/src/requests/quizzes/content.rs`); here is only how it is written.

mod blanks;
mod encoding;
mod gift;
mod html;
mod imported;
mod item_file;
mod limits;
mod moodle;
mod moodle_xml;
mod names;
mod numbers;
mod parts;
mod qti;
mod quiz_file;
mod rubric_file;
mod span;
mod xml;

use std::io::{Cursor, Read, Seek, SeekFrom};

pub use imported::{Imported, Location, Note, Question};
pub use item_file::{read as read_items, write as write_items};
pub use names::{keep_name, kind_name, scoring_name, when_name};
pub use quiz_file::{read as read_quiz, write as write_quiz};
pub use rubric_file::{example as example_rubric, read as read_rubric, write as write_rubric};
pub use span::{format as format_span, parse as parse_span};

/// The placeholder for a missing word.
const BLANK: &str = "_____";
/// A file of questions that is no archive.
const MAX_TEXT_BYTES: u64 = 16 * 1024 * 1024;

/// The file formats of other systems.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// Moodle's plain text.
    Gift,
    /// Moodle's XML.
    MoodleXml,
    /// QTI 1.2: an archive, or one XML file.
    Qti,
}

/// Why a file cannot be read.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {message}")]
pub struct Problem {
    /// Counted from 1.
    pub line: usize,
    /// The problem and the advice.
    pub message: String,
}

impl Problem {
    /// In that line.
    pub fn new(line: usize, message: impl Into<String>) -> Self {
        Self { line, message: message.into() }
    }

    /// At that byte of a text.
    pub(crate) fn at(text: &str, byte: usize, message: impl Into<String>) -> Self {
        let before = &text.as_bytes()[..byte.min(text.len())];
        Self::new(1 + newlines(before), message)
    }
}

/// The questions of another system's file. Its format is recognised by what is in it, unless it is given.
pub fn read_questions(mut source: impl Read + Seek, format: Option<Format>) -> Result<Imported, Problem> {
    let failed = |error: std::io::Error| Problem::new(1, format!("the file can't be read: {error}"));
    let mut bytes = Vec::new();
    source.by_ref().take(4).read_to_end(&mut bytes).map_err(failed)?;
    source.seek(SeekFrom::Start(0)).map_err(failed)?;
    if bytes.starts_with(b"PK") && format != Some(Format::Gift) {
        return qti::read_archive(source);
    }
    bytes.clear();
    source.take(MAX_TEXT_BYTES + 1).read_to_end(&mut bytes).map_err(failed)?;
    if bytes.len() as u64 > MAX_TEXT_BYTES {
        return Err(Problem::new(1, format!("the file is larger than {} MiB", MAX_TEXT_BYTES >> 20)));
    }
    match format.map_or_else(|| recognise(&bytes), Ok)? {
        Format::Gift => gift::read(&bytes),
        Format::MoodleXml => moodle_xml::read(&bytes),
        Format::Qti => qti::read_file(&bytes),
    }
}

/// The questions of a file in memory.
pub fn read_question_bytes(bytes: &[u8], format: Option<Format>) -> Result<Imported, Problem> {
    read_questions(Cursor::new(bytes), format)
}

/// Tells the format of a text. Other systems' XML is no GIFT, although nearly every text is.
fn recognise(bytes: &[u8]) -> Result<Format, Problem> {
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

/// Returns how many lines end in these bytes.
pub(crate) fn newlines(bytes: &[u8]) -> usize {
    bytes.split(|byte| *byte == b'\n').count() - 1
}

/// Returns what toml says, with its line.
pub(crate) fn in_toml(text: &str, error: &toml::de::Error) -> Problem {
    Problem::at(text, error.span().map_or(0, |span| span.start), error.message().trim())
}
