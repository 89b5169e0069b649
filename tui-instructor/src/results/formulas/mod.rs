//! Calculated columns, results and prerequisites.

pub mod admissions;
pub mod args;
pub mod command;
pub mod course_grade;
pub mod keys;
pub mod screen;
