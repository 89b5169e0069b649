//! Who is in a course.

pub mod join_codes;
pub mod roster;
pub mod sections;
pub mod student;
pub mod teams;
