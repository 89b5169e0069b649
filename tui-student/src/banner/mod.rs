//! The banner above every screen during a quiz or an exam, with the time left and the staff's corrections.
//!
//! It finds the running attempts itself, and handles the end of the time, so no other screen has to.

mod announcements;
mod follower;
pub mod screen;
