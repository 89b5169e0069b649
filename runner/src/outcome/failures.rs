//! Recognises the failures that mean that a runner lacks something.

/// The prefix of the failure message for a missing program.
pub(crate) const MISSING: &str = "The runner has no";
/// The prefix of the failure message for a failed download.
pub(crate) const DOWNLOAD_FAILED: &str = "A download failed";

/// Returns true if a checker failed because of a missing tool or a failed download.
pub(crate) fn is_missing_something(reason: &str) -> bool {
    reason.starts_with(MISSING) || reason.starts_with(DOWNLOAD_FAILED)
}
