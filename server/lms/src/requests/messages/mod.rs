//! Threads, announcements and the help queue, and how users hear of what is new.

pub mod announcements;
pub(crate) mod corrections;
pub mod help_queue;
pub mod mail;
pub mod notifications;
pub mod reminders;
pub mod threads;
