//! Helpers for testing screens. A harness drives a program without a terminal, clock or network. The program's output
//! can be captured as text or SVG snapshots.

mod catalogue;
mod cluster;
mod fake_server;
mod features;
mod forms;
mod guides;
mod harness;
mod help;
mod key_rules;
mod picture;
mod previews;
mod svg;

pub use catalogue::{check_catalogue, check_menu, check_phrases, check_subcommands};
pub use cluster::cluster_status;
pub use fake_server::{FakeCall, FakeServer};
pub use features::check_features;
pub use forms::FormWalk;
pub use guides::{check_guides, check_picture};
pub use harness::{Harness, check_scopes};
pub use help::{check_help, check_released_commands, resolve};
pub use key_rules::check_released_keys;
pub use lectern_tui_kit::headless::buffer_text;
pub use picture::{draw, picture, render};
pub use svg::{DARK, LIGHT, Scheme, svg};
