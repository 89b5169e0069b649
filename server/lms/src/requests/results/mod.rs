//! How scores add up to course grades, and the gradebook that shows both.

pub mod course_grade;
pub mod final_grades;
pub mod gradebook;
pub mod grading_policy;
pub mod groups;
pub mod registrar;
pub mod statistics;
