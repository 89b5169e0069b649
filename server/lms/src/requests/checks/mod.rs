//! Requests for automatic checks: configuring an assignment's checker, leasing checks to runners, reading results and
//! rerunning checks.
//!
//! The effects of these requests are implemented in `rules/checks/`, and the queue order in `records/checks/queue.rs`.

pub(crate) mod approvals;
pub(crate) mod public_runs;
pub(crate) mod report;
pub(crate) mod reruns;
pub(crate) mod results;
pub(crate) mod runners;
pub(crate) mod settings;
pub(crate) mod summary;

pub use crate::records::checks::queue::status as queue_status;
pub use approvals::list_approvals;
pub(crate) use approvals::trust_checkers;
pub use public_runs::get_public_run;
pub(crate) use public_runs::{begin_public_run, delete_public_run, queue_public_run};
pub use report::shorten;
pub(crate) use reruns::{rerun_checks, retest_attempt};
pub use results::{get_check, list_checks};
pub(crate) use runners::{is_leased_file, lease_checks, report_check, restrict_runner};
pub use runners::{lease_needs_write, no_work};
pub use settings::get_checker;
pub(crate) use settings::set_checker;

#[cfg(test)]
pub(crate) mod fixture;
#[cfg(test)]
mod tests;
