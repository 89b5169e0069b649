//! Automatic checking of submissions. The queue is part of the replicated state, so no check is lost when a runner or a
//! node fails.
//!
//! ```text
//! new_attempt.rs ─► arrival.rs: the attempt gets its check, a new one or that of equal work
//!                       │
//!                       ▼          lease            report
//!                    waiting ─────────────► running ────────► checked ─┐
//!                       ▲                      │                       ├─► outcome.rs: tells every student who
//!                       └── lost or failed ────┴─ three times ► failed ┘   shares it, which settles their grade
//! ```
//!
//! * A check runs one version of the checker on one piece of work, and has a single outcome. Attempts with identical
//!   work share a check. The check's record names the lease that delivered the result.
//! * Grades are derived from results (`scores.rs`). They are recalculated whenever a different result or attempt
//!   counts, and recalculating is idempotent.
//! * Changes that affect many students run in batches as scheduled jobs (`walk/`).

pub(crate) mod approval;
pub(crate) mod arrival;
pub(crate) mod bundle;
pub(crate) mod leases;
pub(crate) mod marks;
pub(crate) mod outcome;
pub(crate) mod public_runs;
pub(crate) mod removal;
pub(crate) mod rerun;
mod rerun_grades;
pub(crate) mod retest;
pub(crate) mod scores;
pub(crate) mod storage;
pub(crate) mod totals;
pub(crate) mod trials;
pub(crate) mod walk;
