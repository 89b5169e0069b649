//! The document readers of `lectern-extract`. They form a library so that the fuzz tests can call them.
//!
//! Other programs must use `lectern_documents::extract`, which runs the readers in a child process with limits.
//!
//! Start with `parse`, which calls the PDF parser. `accents` repairs accented letters, `layout` finds formulas and
//! pictures, `word` reads Word documents, and `render` draws pages.

mod accents;
mod displaced;
mod layout;
pub mod parse;
pub mod render;
pub mod word;

pub use hayro::vello_cpu::kurbo::Rect;
pub use layout::{Glyph, Ink, Shape, ShapeKind, page_text};
