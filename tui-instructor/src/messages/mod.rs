//! Threads and announcements.

pub mod announcements;
pub mod threads;
