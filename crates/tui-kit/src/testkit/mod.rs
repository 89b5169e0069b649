//! Helpers for testing screens: a harness that drives a program without a terminal, clock or network, and text and SVG
//! snapshots of its output.

mod guides;
mod harness;
mod picture;
mod svg;

pub use guides::{check_guides, check_picture};
pub use harness::{Harness, check_scopes};
pub use picture::{buffer_text, draw, picture, render};
pub use svg::{DARK, LIGHT, Scheme, svg};
