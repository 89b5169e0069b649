//! Threads, announcements, email, reminders, the help queue and the tutor.

pub mod announcements;
pub mod email;
pub mod help_queue;
pub mod reminders;
pub mod threads;
pub mod tutor;
