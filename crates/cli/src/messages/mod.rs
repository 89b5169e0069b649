//! Threads, announcements, notifications and questions to the tutor.

pub mod notification;
pub mod published;
pub mod threads;
pub mod tutor;
