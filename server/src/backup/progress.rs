//! Shows the progress of a backup on a terminal. Without a terminal, only messages are printed.

use std::io::{self, Read, Write};

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};

/// A progress bar on standard error.
pub(super) struct Progress(ProgressBar);

impl Progress {
    /// Creates a progress bar for a total of `bytes` bytes.
    pub(super) fn new(label: &'static str, bytes: u64) -> Self {
        let style = ProgressStyle::with_template("{msg} {bytes} of {total_bytes} ({bytes_per_sec}, {eta} left)")
            .expect("the progress template is valid");
        let bar = ProgressBar::with_draw_target(Some(bytes), ProgressDrawTarget::stderr());
        Self(bar.with_style(style).with_message(label))
    }

    /// Prints a message on standard error, even if the bar is hidden.
    pub(super) fn print_line(&self, text: &str) {
        let _ignored = self.0.suspend(|| writeln!(io::stderr(), "{text}"));
    }

    /// Advances the bar for bytes that don't need to be copied.
    pub(super) fn skip(&self, bytes: u64) {
        self.0.inc(bytes);
    }

    pub(super) fn wrap_reader<R: Read>(&self, from: R) -> impl Read {
        self.0.wrap_read(from)
    }

    pub(super) fn wrap_writer<W: Write>(&self, inner: W) -> impl Write {
        self.0.wrap_write(inner)
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        self.0.finish_and_clear();
    }
}
