//! Threads, announcements, messages to students, reminders, the help queue and the tutor.

pub mod announcements;
pub mod help_queue;
pub mod reminders;
pub mod threads;
pub mod to_students;
pub mod tutor;
