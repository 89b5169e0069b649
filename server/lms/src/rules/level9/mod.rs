//! Calculates grades as releases 0.1 and 0.2 did, for clusters below feature level 10 and for replaying their logs.
//!
//! This code must keep writing exactly the same bytes: nodes hash every write, so old and new nodes would otherwise
//! diverge. It can be deleted once `levels::FLOOR` reaches 10.

pub(crate) mod deadline_sweep;
pub(crate) mod grading;
pub(crate) mod lateness_recalc;
pub(crate) mod missing;
pub(crate) mod quiz_grade;
pub(crate) mod what_counts;
