//! Progress indicators for the terminal: a transfer bar and a spinner.

use std::sync::Arc;

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};
use lectern_client::Progress;

use crate::session::{Observer, Session, output};
use crate::text;

/// A progress bar for a file transfer. It is hidden if standard error isn't a terminal or the output is JSON.
pub struct Bar {
    bar: ProgressBar,
    screen: Option<Arc<dyn Observer>>,
}

impl Bar {
    /// Creates a bar with a label.
    pub fn new(label: &str, as_json: bool) -> Self {
        let bar = ProgressBar::new(0);
        if as_json || !output::stderr_is_terminal() {
            bar.set_draw_target(ProgressDrawTarget::hidden());
        }
        let style = "{msg:<12} {wide_bar} {bytes}/{total_bytes}  {binary_bytes_per_sec}  {eta} left";
        if let Ok(style) = ProgressStyle::with_template(style) {
            bar.set_style(style);
        }
        bar.set_message(label.to_owned());
        Self { bar, screen: None }
    }

    /// Creates a bar for a subcommand. If a screen started the operation, that screen gets the progress instead.
    pub fn of(label: &str, session: &Session) -> Self {
        let screen = session.screen().cloned();
        let is_hidden = session.is_json() || screen.is_some();
        Self { screen, ..Self::new(label, is_hidden) }
    }

    /// Changes the label.
    pub fn set_label(&self, label: &str) {
        self.bar.set_message(label.to_owned());
    }

    /// Updates the transferred and total byte counts.
    pub fn update(&self, progress: Progress) {
        if let Some(screen) = &self.screen {
            screen.progress(progress);
        }
        self.bar.set_length(progress.bytes_total);
        self.bar.set_position(progress.bytes_done);
    }

    /// Removes the bar.
    pub fn finish(&self) {
        self.bar.finish_and_clear();
    }
}

/// A spinner with a message, shown while waiting for the server, for example in a queue. The spinner is hidden if
/// standard error isn't a terminal or the output is JSON.
pub struct Spinner(ProgressBar);

impl Spinner {
    /// Creates a spinner with no message.
    pub fn new(as_json: bool) -> Self {
        let line = ProgressBar::new_spinner();
        if as_json || !output::stderr_is_terminal() {
            line.set_draw_target(ProgressDrawTarget::hidden());
        }
        Self(line)
    }

    /// Replaces the message and advances the spinner.
    pub fn set_message(&self, message: &str) {
        self.0.set_message(text::clean(message));
        self.0.tick();
    }

    /// Removes the spinner from the terminal.
    pub fn finish(&self) {
        self.0.finish_and_clear();
    }
}
