//! A material's text for search, the tutor and generated questions. All three get it from [`text`], so they agree on
//! what a material says and on which page.
//!
//! The input is what `ReadPages` returns, so the server has already checked who may read it.

use crate::extract::{is_docx, is_notebook, notebook_blocks};
use crate::markdown::without_comments;
use lectern_proto::v1::{self, MaterialKind};

/// A type of material that has text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// A PDF file.
    Pdf,
    /// A Word document.
    Word,
    /// Plain text.
    Plain,
    /// A Markdown page.
    Markdown,
    /// A Jupyter notebook.
    Notebook,
}

impl Format {
    /// Returns `None` for a material that isn't searched, such as a picture or source code.
    pub fn new(kind: MaterialKind, file_name: &str) -> Option<Self> {
        match kind {
            MaterialKind::Pdf => Some(Self::Pdf),
            MaterialKind::Text => Some(Self::Plain),
            MaterialKind::Markdown => Some(Self::Markdown),
            _ if is_docx(file_name) => Some(Self::Word),
            _ if is_notebook(file_name) => Some(Self::Notebook),
            MaterialKind::Other | MaterialKind::Unspecified => None,
        }
    }

    /// Returns the format of a listed material, if it has text.
    pub fn of(material: &v1::Material) -> Option<Self> {
        Self::new(material.kind(), material.file.as_ref().map_or("", |file| &file.name))
    }

    /// Returns true if [`text`] returns Markdown for this format.
    pub fn is_markdown(self) -> bool {
        matches!(self, Self::Markdown | Self::Notebook)
    }
}

/// Returns a material's text without its comments, given all of its pages. A notebook becomes Markdown.
///
/// The pages keep the reader's numbers. A page that has nothing left is missing.
pub fn text(format: Format, pages: Vec<v1::Page>) -> Vec<v1::Page> {
    match format {
        Format::Pdf | Format::Word | Format::Plain | Format::Markdown => pages,
        Format::Notebook => notebook_text(&pages),
    }
}

fn notebook_text(pages: &[v1::Page]) -> Vec<v1::Page> {
    let page_of_line: Vec<u32> = pages.iter().flat_map(|page| page.text.lines().map(|_| page.number)).collect();

    let mut converted: Vec<v1::Page> = Vec::new();
    for block in notebook_blocks(&join(pages)) {
        // Each cell is a document of its own, so a comment that is never closed ends with its cell.
        let markdown = without_comments(&block.markdown);
        if markdown.trim().is_empty() {
            continue;
        }

        if let Some(previous) = converted.last_mut() {
            previous.text += "\n\n";
        }
        for (offset, line) in markdown.split_inclusive('\n').enumerate() {
            let number = page_of_line.get(block.first_line + offset).or(page_of_line.last());
            append(&mut converted, number.copied().unwrap_or(1), line);
        }
    }
    converted
}

/// Adds a line to the last page, or starts the page `number` if that is a later one.
fn append(pages: &mut Vec<v1::Page>, number: u32, line: &str) {
    match pages.last_mut() {
        Some(page) if page.number >= number => page.text += line,
        _ => pages.push(new_page(number, line.into())),
    }
}

fn join(pages: &[v1::Page]) -> String {
    pages.iter().map(|page| page.text.as_str()).collect()
}

fn new_page(number: u32, text: String) -> v1::Page {
    v1::Page { number, text, scanned: false }
}

#[cfg(test)]
mod tests {
    use crate::extract::{LINES_PER_PAGE, Notebook, notebook_markdown};
    use serde_json::json;

    use super::*;

    fn pages(text: &str) -> Vec<v1::Page> {
        crate::extract::paginate_text(text).into_iter().map(|page| new_page(page.number, page.text)).collect()
    }

    /// Returns a notebook's pages as a node sends them.
    fn notebook(cells: &[(&str, &str)]) -> Vec<v1::Page> {
        let cells: Vec<_> = cells.iter().map(|(kind, source)| json!({"cell_type": kind, "source": source})).collect();
        pages(Notebook::read(json!({"cells": cells}).to_string().as_bytes()).unwrap().text())
    }

    fn page_with(pages: &[v1::Page], word: &str) -> u32 {
        pages.iter().find(|page| page.text.contains(word)).unwrap().number
    }

    #[test]
    fn only_documents_have_text() {
        let formats = ["a.IPYNB", "a.docx", "a.py", "a.png"].map(|name| Format::new(MaterialKind::Other, name));
        assert_eq!(formats, [Some(Format::Notebook), Some(Format::Word), None, None]);
    }

    #[test]
    fn notebook_loses_comments_but_not_code() {
        let sent = notebook(&[
            ("markdown", "# Tags <!-- 42 -->"),
            ("markdown", "<!--\n43"),
            ("code", "tag = '<!-- a -->'"),
            ("markdown", "Done."),
        ]);
        assert_eq!(join(&text(Format::Notebook, sent)), "# Tags \n\n```python\ntag = '<!-- a -->'\n```\n\nDone.");
    }

    #[test]
    fn notebook_keeps_the_readers_page_numbers() {
        let words: Vec<String> = (0..3 * LINES_PER_PAGE).map(|number| format!("<{number}>")).collect();
        let (prose, code) = words.split_at(100);
        let sent = notebook(&[("markdown", &prose.join("\n")), ("code", &code.join("\n"))]);

        let converted = text(Format::Notebook, sent.clone());
        assert_eq!(join(&converted), notebook_markdown(&join(&sent)));
        for word in &words {
            assert_eq!(page_with(&converted, word), page_with(&sent, word), "{word}");
        }
    }
}
