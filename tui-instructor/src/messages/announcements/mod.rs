//! Announcements to a course.

pub mod args;
pub mod command;
