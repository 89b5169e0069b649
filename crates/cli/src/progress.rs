//! Progress on terminals: a bar, and a line.

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};
use lectern_client::Progress;

use crate::{output, text};

/// A bar for the bytes of a transfer. It is only shown on a terminal, and not with JSON.
pub struct Bar(ProgressBar);

impl Bar {
    /// Creates a bar with a label.
    pub fn new(what: &str, as_json: bool) -> Self {
        let bar = ProgressBar::new(0);
        if as_json || !output::is_watched() {
            bar.set_draw_target(ProgressDrawTarget::hidden());
        }
        let style = "{msg:<12} {wide_bar} {bytes}/{total_bytes}  {binary_bytes_per_sec}  {eta} left";
        if let Ok(style) = ProgressStyle::with_template(style) {
            bar.set_style(style);
        }
        bar.set_message(what.to_owned());
        Self(bar)
    }

    /// Changes the label.
    pub fn say(&self, what: &str) {
        self.0.set_message(what.to_owned());
    }

    /// Shows the progress.
    pub fn update(&self, progress: Progress) {
        self.0.set_length(progress.bytes_total);
        self.0.set_position(progress.bytes_done);
    }

    /// Removes the bar.
    pub fn finish(&self) {
        self.0.finish_and_clear();
    }
}

/// A line about the work of others, such as a queue. It is only shown on a terminal, and not with JSON.
pub struct Waiting(ProgressBar);

impl Waiting {
    /// Creates a line without words.
    pub fn new(as_json: bool) -> Self {
        let line = ProgressBar::new_spinner();
        if as_json || !output::is_watched() {
            line.set_draw_target(ProgressDrawTarget::hidden());
        }
        Self(line)
    }

    /// Changes the words.
    pub fn say(&self, what: &str) {
        self.0.set_message(text::clean(what));
        self.0.tick();
    }

    /// Removes the line.
    pub fn finish(&self) {
        self.0.finish_and_clear();
    }
}
