//! Listing, reading and comparing students' submissions.

pub mod args;
pub mod command;
pub mod diff;
pub mod for_student;
pub mod form;
