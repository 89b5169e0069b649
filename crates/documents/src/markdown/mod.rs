//! Finds the comments and pictures in a course's texts, so that the server can keep them from students. Also
//! resolves links, so that the server, the reader and `course check` agree on where one leads.

mod comments;
mod fences;
mod paths;
mod pictures;
mod sections;
mod title;

use pulldown_cmark::{Options, Parser};

pub use comments::without_comments;
pub use fences::{code_in_blocks, split_at_fence};
pub use paths::{MaterialIndex, is_index, linked_path, local_path, path_key};
pub use pictures::{Pictures, html_addresses, is_picture, markdown_cells, picture_key};
pub use sections::{CodeBlock, Section, sections};
pub use title::{opening_headings, title};

/// The size of the largest file that is searched for comments and pictures. Lectern's reader shows no larger text.
pub const MAX_DOCUMENT_BYTES: u64 = 8 << 20;

/// A type of file that can have comments and pictures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Format {
    /// A Markdown page.
    Page,
    /// R Markdown or Quarto, which students edit and run.
    Literate,
    /// A Jupyter notebook.
    Notebook,
    /// A web page.
    Html,
}

impl Format {
    /// Returns the format that a file's name indicates.
    pub fn of(file_name: &str) -> Option<Self> {
        match &*extension(file_name) {
            "md" | "markdown" => Some(Self::Page),
            "rmd" | "qmd" => Some(Self::Literate),
            "ipynb" => Some(Self::Notebook),
            "html" | "htm" => Some(Self::Html),
            _ => None,
        }
    }
}

fn extension(file_name: &str) -> String {
    file_name.rsplit_once('.').map_or_default(|(_, extension)| extension.to_ascii_lowercase())
}

fn parser(markdown: &str) -> Parser<'_> {
    // Without footnotes, their indented paragraphs would count as code.
    Parser::new_ext(markdown, Options::ENABLE_FOOTNOTES)
}
