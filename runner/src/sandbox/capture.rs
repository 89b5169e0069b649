//! Captures program output up to a size limit. If the output is longer, its start and end are kept, with a note saying
//! how much was cut.

use std::collections::VecDeque;
use std::io::{self, Read};

/// The maximum output kept for one run, in bytes.
pub const MAX_RUN_OUTPUT: usize = 1 << 20;

/// A program's output, with the middle cut out if it was too long.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Captured {
    head: Vec<u8>,
    tail: VecDeque<u8>,
    total: u64,
}

impl Captured {
    /// Reads until EOF, keeping at most [`MAX_RUN_OUTPUT`] bytes.
    pub fn read(mut reader: impl Read) -> io::Result<Self> {
        let (mut captured, mut chunk) = (Self::default(), vec![0; 64 << 10]);
        loop {
            match reader.read(&mut chunk) {
                Ok(0) => return Ok(captured),
                Ok(read) => captured.add(&chunk[..read]),
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Err(error),
            }
        }
    }

    fn add(&mut self, chunk: &[u8]) {
        const HALF: usize = MAX_RUN_OUTPUT / 2;
        self.total += chunk.len() as u64;
        let (first, rest) = chunk.split_at(chunk.len().min(HALF - self.head.len()));
        self.head.extend(first);
        self.tail.extend(rest);
        self.tail.drain(..self.tail.len().saturating_sub(HALF));
    }

    /// Returns the number of bytes that were cut.
    pub fn bytes_cut(&self) -> u64 {
        self.total - (self.head.len() + self.tail.len()) as u64
    }

    /// Returns the output as text, with a note where bytes were cut.
    pub fn text(&self) -> String {
        let tail: Vec<u8> = self.tail.iter().copied().collect();
        match self.bytes_cut() {
            0 => String::from_utf8_lossy(&[&self.head[..], &tail].concat()).into_owned(),
            cut => join_with_cut_note(&String::from_utf8_lossy(&self.head), cut, &String::from_utf8_lossy(&tail)),
        }
    }
}

/// If `text` is longer than `max_bytes`, replaces its middle with a note saying how much was cut. The note doesn't
/// count towards the limit.
pub fn truncate_middle(text: &str, max_bytes: usize) -> String {
    if text.len() <= max_bytes {
        return text.to_owned();
    }
    let head = &text[..text.floor_char_boundary(max_bytes / 2)];
    let tail = &text[text.ceil_char_boundary(text.len() - max_bytes / 2)..];
    join_with_cut_note(head, (text.len() - head.len() - tail.len()) as u64, tail)
}

fn join_with_cut_note(head: &str, cut: u64, tail: &str) -> String {
    format!("{head}\n[{cut} bytes of output were cut here]\n{tail}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_output_keeps_start_and_end() {
        let mut bytes = vec![b'a'; 5 << 20];
        bytes.extend(b"the end");
        let captured = Captured::read(&bytes[..]).unwrap();
        assert_eq!(captured.bytes_cut(), (4 << 20) + 7);
        let text = captured.text();
        assert!(text.starts_with("aaa") && text.ends_with("the end") && text.len() < MAX_RUN_OUTPUT + 100);
        assert!(text.contains("[4194311 bytes of output were cut here]"));
        assert_eq!(Captured::read(&b"short"[..]).unwrap().text(), "short");
    }

    #[test]
    fn truncation_respects_char_boundaries() {
        let text = "ä".repeat(50);
        assert_eq!(truncate_middle(&text, 100), text);
        assert_eq!(truncate_middle(&text, 7), "ä\n[96 bytes of output were cut here]\nä");
    }
}
