//! The consequences of a change: counts, the gradebook's rows, missing work, the audit log.

pub(crate) mod anonymity;
pub mod audit;
pub(crate) mod checks;
pub mod counts;
pub(crate) mod deadline_sweep;
pub(crate) mod deletion;
pub(crate) mod gradebook_cells;
pub(crate) mod grading;
pub(crate) mod idempotency;
pub(crate) mod lateness_recalc;
pub(crate) mod mail;
pub(crate) mod missing;
pub(crate) mod new_attempt;
pub(crate) mod outage;
pub(crate) mod preview;
pub(crate) mod purge;
pub(crate) mod quizzes;
pub(crate) mod recorded_texts;
pub(crate) mod retention;
pub(crate) mod rubrics;
pub(crate) mod schedule;
pub mod stored_files;
pub(crate) mod team_work;
pub(crate) mod unknown_fields;
pub(crate) mod usage;
pub(crate) mod what_counts;
