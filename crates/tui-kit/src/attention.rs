//! Gets the attention of a user who is looking at another window, with the terminal's bell and the window's title.
//!
//! The sequences are those of xterm's "Control Sequences": OSC 2 sets the title, and XTWINOPS 22 and 23 save and
//! restore it.

use std::io::{self, Write};

use crate::text;

const BELL: &str = "\x07";
const SAVE_TITLE: &str = "\x1b[22;2t";
/// Empties the title first, because some terminals can't restore one.
const RESTORE_TITLE: &str = "\x1b]2;\x1b\\\x1b[23;2t";
const MAX_TITLE_COLUMNS: usize = 100;

/// A terminal's bell and title. Dropping it restores the title.
pub struct Attention<W: Write> {
    terminal: W,
    title: Option<String>,
}

impl<W: Write> Attention<W> {
    /// Creates it for a terminal, and writes nothing yet.
    pub fn new(terminal: W) -> Self {
        Self { terminal, title: None }
    }

    /// Rings the bell.
    pub fn ring(&mut self) -> io::Result<()> {
        self.write(BELL)
    }

    /// Shows a title, or with `None` the terminal's own. A title can hold anybody's text.
    pub fn set_title(&mut self, title: Option<String>) -> io::Result<()> {
        if title == self.title {
            return Ok(());
        }

        let save = if self.title.is_none() { SAVE_TITLE } else { "" };
        let sequence = match &title {
            Some(title) => format!("{save}\x1b]2;{}\x1b\\", text::fit(&text::clean(title), MAX_TITLE_COLUMNS, "...")),
            None => RESTORE_TITLE.to_owned(),
        };
        self.title = title;
        self.write(&sequence)
    }

    /// Keeps the current title after the program has ended.
    pub fn leave_title(mut self) {
        self.title = None;
    }

    /// Writes a sequence in one piece, because an editor may be using the terminal too.
    fn write(&mut self, sequence: &str) -> io::Result<()> {
        self.terminal.write_all(sequence.as_bytes())?;
        self.terminal.flush()
    }
}

impl<W: Write> Drop for Attention<W> {
    fn drop(&mut self) {
        // A terminal that is gone needs no title.
        let _ = self.set_title(None);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn written(titles: &[&str]) -> String {
        let mut bytes = Vec::new();
        let mut attention = Attention::new(&mut bytes);
        for title in titles {
            attention.set_title(Some((*title).into())).unwrap();
        }
        drop(attention);
        String::from_utf8(bytes).unwrap()
    }

    #[test]
    fn title_is_saved_once_and_restored() {
        assert_eq!(written(&[]), "");
        assert_eq!(written(&["a", "a", "b"]), format!("{SAVE_TITLE}\x1b]2;a\x1b\\\x1b]2;b\x1b\\{RESTORE_TITLE}"));
    }

    #[test]
    fn name_cannot_end_the_title() {
        let expected = format!("{SAVE_TITLE}\x1b]2;Tom\\[2J\x1b\\{RESTORE_TITLE}");
        assert_eq!(written(&["Tom\x07\x1b\\\u{9c}\n\x1b[2J"]), expected);
    }
}
