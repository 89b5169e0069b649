//! Parses a model's streaming response: Ollama's lines of JSON, or the events of an OpenAI-compatible server.
//!
//! The body arrives in chunks that can end anywhere, even inside a character. Bytes are therefore buffered and decoded
//! a line at a time. A response is only complete if the server marks it as done. Every way that a stream can end has its
//! own [`End`] variant.

mod event;
mod line;
mod reader;
#[cfg(test)]
mod tests;
mod thoughts;

pub use line::Counts;
pub(crate) use line::error_message;
pub use reader::{End, MAX_LINE_BYTES, Reader};
