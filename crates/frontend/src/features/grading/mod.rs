//! Scores, rubrics, regrade requests and course grades.

pub mod course_grade;
pub mod explanation;
pub mod regrade;
pub mod rubric;
pub mod score_parts;
pub mod what_if;
