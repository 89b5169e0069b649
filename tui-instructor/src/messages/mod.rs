//! Threads, announcements, reminders and the tutor.

pub mod announcements;
pub mod reminders;
pub mod threads;
pub mod tutor;
