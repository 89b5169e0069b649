//! How scores add up to course grades.

pub mod failing;
pub mod final_grades;
pub mod formulas;
pub mod gradebook;
pub mod groups;
pub mod policy;
