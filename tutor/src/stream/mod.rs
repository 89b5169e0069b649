//! Parses Ollama's streaming responses, which have one JSON object per line.
//!
//! The body arrives in chunks that can end anywhere, even inside a character. Bytes are therefore buffered and decoded
//! a line at a time. A response is only complete if Ollama marks it as done. Every way that a stream can end has its
//! own [`End`] variant.

mod line;
mod reader;
#[cfg(test)]
mod tests;
mod thoughts;

pub use line::Counts;
pub use reader::{End, MAX_LINE_BYTES, Reader};
