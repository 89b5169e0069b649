//! Checks: an assignment's checker, the work of runners, results, and reruns.
//!
//! Their consequences are in `rules/checks/`, and the order of the queue is in `records/checks/queue.rs`.

pub(crate) mod report;
pub(crate) mod reruns;
pub(crate) mod results;
pub(crate) mod runners;
pub(crate) mod settings;

pub use report::shorten;
pub(crate) use reruns::rerun_checks;
pub use results::{get_check, list_checks};
pub use runners::{is_there_work, no_work};
pub(crate) use runners::{lease_checks, leased_file, report_check, require_part};
pub use settings::get_checker;
pub(crate) use settings::set_checker;

#[cfg(test)]
pub(crate) mod fixture;
#[cfg(test)]
mod privacy_tests;
#[cfg(test)]
mod public_tests;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod total_tests;
#[cfg(test)]
mod turns_tests;
