//! Seeded bugs, which show that the walk notices each broken promise.
//!
//! They sit between the real app and its user or server, so the product contains none of them.

use clap::ValueEnum;
use lectern_tui_kit::app::Input;
use lectern_tui_kit::program::{Incoming, Program};
use ratatui::buffer::Buffer;
use ratatui::style::Style;

/// A mistake that an app could make.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Bug {
    /// The app takes a teaching assistant for an instructor.
    IgnoresRole,
    /// A sentence spells out a key that only some screens have.
    SpellsOutKey,
    /// Cut text has no marker.
    HidesMarkers,
    /// Nothing scrolls.
    NeverScrolls,
    /// The panes lose the rows in the middle of the screen.
    SqueezesPanes,
    /// The titles leave no room for the cluster's status.
    HidesStatus,
    /// Esc discards typed text without asking.
    NeverAsks,
    /// A text field can't undo.
    ForgetsUndo,
    /// Esc goes back two screens.
    GoesBackTwice,
    /// A screen misses the answer that it waits for.
    DropsAnswers,
    /// A background task panics.
    Panics,
}

impl Bug {
    /// Returns part of the report on the promise that the bug breaks. It may break others along the way.
    pub(crate) fn symptom(self) -> &'static str {
        match self {
            Self::IgnoresRole => "the app offered what the server refuses",
            Self::SpellsOutKey => "a sentence names the key `a`",
            Self::HidesMarkers => "is cut without a marker",
            Self::NeverScrolls => "no key reaches the end",
            Self::SqueezesPanes => "rows at 80×24, and needs",
            Self::HidesStatus => "has lost the cluster's status",
            Self::NeverAsks => "`esc` destroyed the typed word",
            Self::ForgetsUndo => "destroyed the typed word",
            Self::GoesBackTwice => "Esc doesn't return",
            Self::DropsAnswers => "the screen still waits",
            Self::Panics => "a seeded bug",
        }
    }

    pub(crate) fn ignores_key(self, key: &str) -> bool {
        match self {
            Self::NeverScrolls => ["shift-down", "pagedown", "down", "end"].contains(&key),
            Self::ForgetsUndo => ["alt-r", "alt-u", "f2"].contains(&key),
            _ => false,
        }
    }

    /// Returns a key that the app acts on after `key`, although the user never pressed it.
    pub(crate) fn extra_key(self, key: &str, is_asking: bool) -> Option<&'static str> {
        match (self, key) {
            (Self::NeverAsks, "esc") if is_asking => Some("y"),
            (Self::GoesBackTwice, "esc") if !is_asking => Some("esc"),
            _ => None,
        }
    }

    /// Returns true if `input` never reaches its screen.
    pub(crate) fn drops<P: Program>(self, input: &Input<P>) -> bool {
        self == Self::DropsAnswers && matches!(input, Input::Incoming(Incoming::Answer(..)))
    }

    /// Starts the app's faulty background work.
    pub(crate) fn start_tasks(self) {
        if self == Self::Panics {
            tokio::spawn(async { panic!("a seeded bug") });
        }
    }

    /// Changes what the app has drawn.
    pub(crate) fn distort(self, frame: &mut Buffer) {
        match self {
            Self::SpellsOutKey => frame.set_string(0, frame.area.bottom() - 2, "Press a to add one.", Style::new()),
            Self::SqueezesPanes if frame.area.height == 24 => {
                let row = |y: u16| frame.index_of(0, y);
                let (first, lost) = (row(10), row(8));
                frame.content[first..].rotate_left(lost);
            }
            Self::HidesStatus => frame.set_string(40, 0, " ".repeat(40), Style::new()),
            Self::HidesMarkers => {
                for cell in frame.content.iter_mut().filter(|cell| matches!(cell.symbol(), "▼" | "…")) {
                    cell.set_symbol(" ");
                }
            }
            _ => {}
        }
    }
}
