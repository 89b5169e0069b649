//! The document readers of `lectern-extract`. They form a library so that the fuzz tests can call them.
//!
//! Other programs must use `lectern_documents::extract`, which runs the readers in a child process with limits.
//!
//! Start with `parse`, which reads a PDF. `layout` turns a page's glyphs into text, `word` reads Word documents, and
//! `render` draws pages.

mod layout;
pub mod parse;
pub mod render;
pub mod word;

pub use hayro::kurbo::Rect;
pub use layout::{Glyph, Ink, Shape, ShapeKind, page_text};
