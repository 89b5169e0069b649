//! The side effects of a change, such as updating counts and gradebook rows, scoring missing work and writing audit
//! entries.

pub(crate) mod anonymity;
pub mod audit;
pub(crate) mod checks;
pub mod counts;
pub(crate) mod deadline_sweep;
pub(crate) mod deletion;
pub mod disk_purge;
pub(crate) mod feedback;
pub(crate) mod formulas;
pub(crate) mod grade_review;
pub(crate) mod gradebook_cells;
pub(crate) mod grading;
pub(crate) mod idempotency;
pub(crate) mod level9;
pub(crate) mod mail;
pub(crate) mod missing;
pub(crate) mod new_attempt;
pub(crate) mod outage;
pub(crate) mod preview;
pub(crate) mod purge;
pub(crate) mod pushes;
pub(crate) mod quizzes;
pub(crate) mod reach;
pub(crate) mod recorded_texts;
pub(crate) mod retention;
pub(crate) mod rubrics;
pub(crate) mod schedule;
pub(crate) mod settle;
pub(crate) mod starter_versions;
pub mod stored_files;
pub(crate) mod team_grades;
pub(crate) mod team_work;
pub(crate) mod unknown_fields;
pub(crate) mod usage;
pub(crate) mod what_counts;
