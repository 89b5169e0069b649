//! A submitted file or text together with the graders' line comments.

use lectern_documents::extract::{CellLine, MAX_NOTEBOOK_BYTES, Notebook, is_notebook};
use lectern_proto::v1;

use crate::features::coursework::transfer;
use crate::features::grading::rubric;
use crate::session::{OptionalRead as _, Result, Session};
use crate::text;

/// The size of the largest file that is displayed. Notebooks have their own limit.
const MAX_TEXT_BYTES: u64 = 512 << 10;

/// A text and the comments on its lines.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Source {
    /// The text, which is safe to print. `None` for a file that is binary or too large.
    pub text: Option<String>,
    /// Whether the text is a rendered notebook, which has its own line numbers.
    pub is_notebook: bool,
    /// The graders' comments, sorted by line. Each is paired with its 1-based line number in `text`.
    pub comments: Vec<(usize, v1::LineComment)>,
}

impl Source {
    /// Returns the text of a submission with its comments.
    pub fn of_text(submission: &v1::Submission) -> Self {
        Self::new(Some(&submission.text), None, comments_on(submission, ""))
    }

    /// Downloads a submitted file, and attaches `comments` to the lines that they refer to.
    pub async fn fetch(file: &v1::FileRef, comments: Vec<v1::LineComment>, session: &Session) -> Result<Self> {
        if file.size > if is_notebook(&file.name) { MAX_NOTEBOOK_BYTES } else { MAX_TEXT_BYTES } {
            return Ok(Self::new(None, None, comments));
        }
        Ok(Self::decode(&file.name, &transfer::download_bytes(file, session).await?, comments))
    }

    /// Decodes a file's content, and attaches `comments` to the lines that they refer to.
    pub fn decode(name: &str, bytes: &[u8], comments: Vec<v1::LineComment>) -> Self {
        if let Some(Ok(notebook)) = is_notebook(name).then(|| Notebook::read(bytes)) {
            return Self::new(Some(notebook.text()), Some(&notebook), comments);
        }
        let is_readable = bytes.len() as u64 <= MAX_TEXT_BYTES && !bytes.starts_with(b"%PDF-");
        let decoded = is_readable.then(|| lectern_base::encoding::decode(bytes).unless_binary()).flatten();
        Self::new(decoded.as_deref(), None, comments)
    }

    fn new(content: Option<&str>, notebook: Option<&Notebook>, comments: Vec<v1::LineComment>) -> Self {
        let line_of = |&v1::LineComment { cell, line, .. }: &v1::LineComment| match notebook {
            // If a comment names no notebook cell (`cell` is 0), its line number refers to the raw JSON file.
            Some(notebook) => {
                let position = notebook.at_file_line(line).filter(|_| cell == 0);
                notebook.line_of(position.unwrap_or(CellLine { cell, line })).unwrap_or(1)
            }
            None => usize::try_from(line).unwrap_or(usize::MAX),
        };
        let mut comments: Vec<_> = comments.into_iter().map(|comment| (line_of(&comment), comment)).collect();
        comments.sort_by_key(|(line, _)| *line);
        Self { text: content.map(text::clean_body), is_notebook: notebook.is_some(), comments }
    }

    /// Returns the line that a comment is about.
    fn quote(&self, comment: &v1::LineComment) -> Option<&str> {
        let (line, _) = self.comments.iter().find(|(_, known)| known == comment)?;
        self.text.as_ref()?.lines().nth(line.checked_sub(1)?)
    }
}

/// Returns the comments on one file of a submission, or on its text if `file_id` is empty.
pub fn comments_on(submission: &v1::Submission, file_id: &str) -> Vec<v1::LineComment> {
    submission.line_comments.iter().filter(|comment| comment.file_id == file_id).cloned().collect()
}

/// Formats each of the graders' line comments below a quote of the line that it refers to. If that line can't be
/// fetched, the comment appears without a quote.
pub async fn quoted_comments(submission: &v1::Submission, session: &Session) -> Vec<String> {
    let mut sources = vec![Source::of_text(submission)];
    for file in &submission.files {
        let comments = comments_on(submission, &file.file_id);
        if !comments.is_empty() {
            sources
                .extend(Source::fetch(file, comments, session).await.or_warn("the lines that the comments are about"));
        }
    }
    let quote = |(comment, described): (&v1::LineComment, String)| match sources.iter().find_map(|it| it.quote(comment))
    {
        Some(line) => format!("\n> {line}\n{described}"),
        None => format!("\n{described}"),
    };
    submission.line_comments.iter().zip(rubric::line_comments(submission)).map(quote).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn comment(cell: u32, line: u32) -> v1::LineComment {
        v1::LineComment { cell, line, ..Default::default() }
    }

    #[test]
    fn comment_is_matched_to_its_source_line() {
        let source = Source::decode("a.py", b"a = 1\r\nb = 2\r\n", vec![comment(0, 9), comment(0, 2)]);
        assert_eq!([2, 9].map(|line| source.quote(&comment(0, line))), [Some("b = 2"), None]);
    }

    #[test]
    fn comment_is_matched_to_line_in_notebook_cell() {
        let cells = br#"{"cells": [{"cell_type": "code", "source": "x = 1\ny = 2"}]}"#;
        let source = Source::decode("walk.ipynb", cells, vec![comment(1, 2)]);
        assert!(source.quote(&comment(1, 2)).unwrap().ends_with("y = 2"));
    }

    #[test]
    fn binary_file_keeps_comments() {
        let source = Source::decode("a.out", b"\x7fELF\0", vec![comment(0, 1)]);
        assert_eq!((source.text, source.comments.len()), (None, 1));
    }
}
