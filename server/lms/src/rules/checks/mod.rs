//! Checking submissions. The state itself is the queue, so that no check is lost with a runner or a node.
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
//! * A check is of one work and one version of the checker, and has one outcome. Its record says which lease brought it.
//! * Grades follow from results (`scores.rs`): they are calculated again whenever another result or attempt counts, so doing it
//!   twice changes nothing.
//! * What is about many students goes on in the schedule (`walk.rs`).

pub(crate) mod arrival;
pub(crate) mod bundle;
pub(crate) mod leases;
pub(crate) mod marks;
pub(crate) mod outcome;
pub(crate) mod place;
pub(crate) mod removal;
pub(crate) mod rerun;
pub(crate) mod scores;
pub(crate) mod totals;
pub(crate) mod walk;
