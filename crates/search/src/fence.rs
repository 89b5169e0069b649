//! Tracks fenced code blocks in Markdown. See <https://spec.commonmark.org/0.31.2/#fenced-code-blocks>.

/// Follows a text line by line, and knows whether it is inside a fenced code block.
#[derive(Clone, Copy, Debug, Default)]
pub struct FenceTracker {
    /// The character and the length of the open block's fence.
    open: Option<(char, usize)>,
}

/// A line's place relative to the code blocks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineKind {
    /// Outside any block.
    Prose,
    /// The fence that opens a block.
    Opening,
    /// Inside a block.
    Code,
    /// The fence that closes a block.
    Closing,
}

impl FenceTracker {
    /// Reads the next line.
    pub fn read(&mut self, line: &str) -> LineKind {
        let line = line.trim();
        let sign = if line.starts_with('~') { '~' } else { '`' };
        let info = line.trim_start_matches(sign);
        let length = line.len() - info.len();

        match self.open {
            Some((open_sign, open_length)) if sign == open_sign && length >= open_length && info.is_empty() => {
                self.open = None;
                LineKind::Closing
            }
            Some(_) => LineKind::Code,
            // In plain text, a longer row of tildes underlines a heading.
            None if (length == 3 || (length > 3 && sign == '`')) && !info.contains('`') => {
                self.open = Some((sign, length));
                LineKind::Opening
            }
            None => LineKind::Prose,
        }
    }

    /// Returns the fence that would close the open block, if there is one.
    pub fn closing(self) -> Option<String> {
        self.open.map(|(sign, length)| sign.to_string().repeat(length))
    }
}

#[cfg(test)]
mod tests {
    use super::LineKind::{Closing, Code, Opening, Prose};
    use super::*;

    #[test]
    fn only_a_matching_fence_closes_a_block() {
        let mut tracker = FenceTracker::default();
        let lines = ["```a``` b", "````md", "```", "~~~~", "````", "~~~~~~", "~~~ r", "~~~"];
        let kinds = lines.map(|line| tracker.read(line));
        assert_eq!(kinds, [Prose, Opening, Code, Code, Closing, Prose, Opening, Closing]);
    }
}
