//! Threads, announcements, notifications, the help queue and questions to the tutor.

pub mod help_queue;
pub mod notification;
pub mod published;
mod queries;
pub mod threads;
pub mod tutor;
