//! Calculates grades as releases 0.1 and 0.2 did, for clusters below feature level 10 and for replaying their logs.
//!
//! The hash chain covers every write, so this code must not change. It can be deleted once `levels::FLOOR` reaches 10.

pub(crate) mod deadline_sweep;
pub(crate) mod grading;
pub(crate) mod lateness_recalc;
pub(crate) mod missing;
pub(crate) mod quiz_grade;
pub(crate) mod what_counts;
