//! Writes frames to the terminal. Only changed cells are written, inside a synchronised update. Nothing is written for
//! an unchanged frame.

use std::io::{self, Write};

use crossterm::clipboard::CopyToClipboard;
use crossterm::cursor::{Hide, MoveTo, Show};
use crossterm::queue;
use crossterm::terminal::{BeginSynchronizedUpdate, Clear, ClearType, EndSynchronizedUpdate};
use ratatui::backend::{Backend, CrosstermBackend};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};

/// The size limit for copying to the clipboard. Terminals drop longer escape sequences.
const MAX_CLIPBOARD_BYTES: usize = 74_000;
/// After a reload, Jupyter replays the last 1,000 pieces of output. A piece is at most a frame, or about 4 KiB of one.
/// These two limits keep a full frame among them.
const MAX_PARTIAL_FRAMES: usize = 200;
const MAX_PARTIAL_BYTES: usize = 256 << 10;

/// A writer that counts the bytes since the last full frame.
struct Counted<W> {
    writer: W,
    bytes: usize,
}

impl<W: Write> Write for Counted<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = self.writer.write(bytes)?;
        self.bytes = self.bytes.saturating_add(written);
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.writer.flush()
    }
}

/// Draws frames by comparing each one with the terminal's current contents.
pub struct Painter<W: Write> {
    output: Counted<W>,
    /// The escape sequences that precede every full frame.
    modes: String,
    /// Whether the terminal may be rebuilt from the end of the output alone.
    is_replayed: bool,
    /// The number of frames since the last full one.
    partial_frames: usize,
    shown: Buffer,
    next: Buffer,
    cursor: Option<Position>,
    /// True if the terminal's contents are unknown. The next frame must then be drawn in full.
    stale: bool,
}

impl<W: Write> Painter<W> {
    /// Creates a painter. The first frame clears the terminal.
    pub fn new(writer: W) -> Self {
        let nothing = Buffer::empty(Rect::ZERO);
        Self {
            output: Counted { writer, bytes: 0 },
            modes: String::new(),
            is_replayed: false,
            partial_frames: 0,
            shown: nothing.clone(),
            next: nothing,
            cursor: None,
            stale: true,
        }
    }

    /// Sends `modes` with every full frame. If `is_replayed` is set, also draws a full frame now and then.
    pub(crate) fn restoring(self, modes: String, is_replayed: bool) -> Self {
        Self { modes, is_replayed, ..self }
    }

    /// Makes the next frame redraw every cell.
    pub fn invalidate(&mut self) {
        self.stale = true;
    }

    /// Draws one frame of `width` × `height` cells. Returns whether anything was written.
    pub fn frame(
        &mut self,
        (width, height): (u16, u16),
        view: impl FnOnce(&mut Buffer) -> Option<Position>,
    ) -> io::Result<bool> {
        let area = Rect::new(0, 0, width, height);
        if self.stale || self.shown.area != area {
            self.stale = true;
            self.shown = Buffer::empty(area);
            self.next = Buffer::empty(area);
        } else {
            self.next.reset();
        }
        let cursor = view(&mut self.next);
        let mut changes = self.shown.diff(&self.next);
        if !self.stale && changes.is_empty() && cursor == self.cursor {
            return Ok(false);
        }

        if self.is_replayed && (self.partial_frames >= MAX_PARTIAL_FRAMES || self.output.bytes >= MAX_PARTIAL_BYTES) {
            self.stale = true;
            changes = Buffer::empty(area).diff(&self.next);
        }

        queue!(self.output, BeginSynchronizedUpdate)?;
        if self.stale {
            self.output.write_all(self.modes.as_bytes())?;
            queue!(self.output, Hide, Clear(ClearType::All))?;
        } else if self.cursor.is_some() && !changes.is_empty() && cursor.is_none() {
            queue!(self.output, Hide)?;
        }
        if !changes.is_empty() {
            CrosstermBackend::new(&mut self.output).draw(changes.into_iter())?;
        }
        match cursor {
            Some(at) => {
                queue!(self.output, MoveTo(at.x, at.y))?;
                if self.stale || self.cursor.is_none() {
                    queue!(self.output, Show)?;
                }
            }
            None if self.cursor.is_some() => queue!(self.output, Hide)?,
            None => {}
        }
        queue!(self.output, EndSynchronizedUpdate)?;
        self.output.flush()?;

        self.partial_frames += 1;
        if self.stale {
            self.partial_frames = 0;
            self.output.bytes = 0;
        }
        std::mem::swap(&mut self.shown, &mut self.next);
        self.cursor = cursor;
        self.stale = false;
        Ok(true)
    }

    /// Copies text to the user's clipboard through the terminal. Returns false if the text is too long.
    pub fn copy(&mut self, text: &str) -> io::Result<bool> {
        if text.len() > MAX_CLIPBOARD_BYTES {
            return Ok(false);
        }
        queue!(self.output, CopyToClipboard::to_clipboard_from(text))?;
        self.output.flush()?;
        Ok(true)
    }
}

#[cfg(test)]
mod tests {
    use ratatui::style::Style;

    use super::*;

    fn take_output(painter: &mut Painter<Vec<u8>>) -> String {
        String::from_utf8(std::mem::take(&mut painter.output.writer)).unwrap()
    }

    fn draw(painter: &mut Painter<Vec<u8>>, text: &str, cursor: Option<Position>) -> bool {
        painter
            .frame((20, 2), |buf| {
                buf.set_string(0, 0, text, Style::default());
                cursor
            })
            .unwrap()
    }

    #[test]
    fn nothing_is_written_for_an_unchanged_frame() {
        let mut painter = Painter::new(Vec::<u8>::new());
        assert!(draw(&mut painter, "hello", None));
        assert!(take_output(&mut painter).contains("hello"));
        assert!(!draw(&mut painter, "hello", None));
        assert_eq!(take_output(&mut painter), "");
    }

    #[test]
    fn only_changed_cells_are_written() {
        let mut painter = Painter::new(Vec::<u8>::new());
        draw(&mut painter, "hello", Some(Position::new(5, 0)));
        take_output(&mut painter);
        assert!(draw(&mut painter, "hello!", Some(Position::new(6, 0))));
        let bytes = take_output(&mut painter);
        assert!(bytes.contains('!') && !bytes.contains("hello") && bytes.len() < 80, "{bytes:?}");
    }

    #[test]
    fn cursor_is_updated_even_when_cells_are_unchanged() {
        let mut painter = Painter::new(Vec::<u8>::new());
        draw(&mut painter, "hello", Some(Position::new(5, 0)));
        take_output(&mut painter);
        assert!(draw(&mut painter, "hello", Some(Position::new(4, 0))));
        assert!(take_output(&mut painter).contains("\u{1b}[1;5H"));
        assert!(draw(&mut painter, "hello", None));
        assert!(take_output(&mut painter).contains("\u{1b}[?25l"));
    }

    #[test]
    fn redraws_fully_after_invalidate_or_resize() {
        let mut painter = Painter::new(Vec::<u8>::new());
        draw(&mut painter, "hello", None);
        take_output(&mut painter);
        painter.invalidate();
        assert!(draw(&mut painter, "hello", None));
        assert!(take_output(&mut painter).contains("hello"));
        painter
            .frame((30, 3), |buf| {
                buf.set_string(0, 0, "hello", Style::default());
                None
            })
            .unwrap();
        assert!(take_output(&mut painter).contains("hello"));
    }

    #[test]
    fn replayed_output_repeats_modes_and_whole_screen() {
        for (is_replayed, expected) in [(false, 1), (true, 6)] {
            let mut painter = Painter::new(Vec::<u8>::new()).restoring("modes".into(), is_replayed);
            for number in 0..1_100 {
                let text = format!("hello {number}");
                assert!(draw(&mut painter, &text, None));
                assert!(!draw(&mut painter, &text, None), "an idle app writes nothing");
            }

            let output = take_output(&mut painter);
            assert_eq!([output.matches("modes").count(), output.matches("hello").count()], [expected; 2]);
        }
    }
}
