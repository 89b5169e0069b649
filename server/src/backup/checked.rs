//! Remembers which backup was verified last, so that a scheduled verification can skip the files that it has read.
//!
//! The note is in the node's data directory. Without it, a verification reads everything.

use std::fs;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::{Interval, notes};

const NOTE_PREFIX: &str = "backup-verified-";
/// A complete verification is due this fraction of its interval early, because a timer fires a little early or late.
const SLACK_DIVISOR: i64 = 200;

/// The last successful verification of a repository's newest backup.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Checked {
    /// All files of this backup were read back, at `complete_at_ms` or later.
    pub(super) backup: String,
    /// When the last complete verification began.
    pub(super) complete_at_ms: i64,
}

impl Checked {
    /// Returns the note about the repository with this tag, unless a complete verification is due.
    pub(super) fn recent(data_dir: &Path, repository: &str, interval: Interval, now_ms: i64) -> Option<Self> {
        let note = fs::read(data_dir.join(format!("{NOTE_PREFIX}{repository}"))).ok()?;
        let checked: Self = serde_json::from_slice(&note).ok()?;

        let due_after_ms = interval.as_millis() - interval.as_millis() / SLACK_DIVISOR;
        (0..due_after_ms).contains(&now_ms.saturating_sub(checked.complete_at_ms)).then_some(checked)
    }

    /// Ignores errors, whose only cost is that the next verification reads more.
    pub(super) fn save(&self, data_dir: &Path, repository: &str) {
        if let Ok(text) = serde_json::to_string(self) {
            let _ignored = notes::write(data_dir, &format!("{NOTE_PREFIX}{repository}"), &text);
        }
    }

    /// Makes the next verification a complete one.
    pub(super) fn forget(data_dir: &Path, repository: &str) {
        let _missing = fs::remove_file(data_dir.join(format!("{NOTE_PREFIX}{repository}")));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn complete_verification_is_due_on_the_seventh_night() {
        const MINUTE_MS: i64 = 60_000;
        const DAY_MS: i64 = 24 * 60 * MINUTE_MS;
        let dir = tempfile::tempdir().unwrap();
        Checked { backup: "B".into(), complete_at_ms: 0 }.save(dir.path(), "bucket");
        let is_due = |tag, now_ms| Checked::recent(dir.path(), tag, "7d".parse().unwrap(), now_ms).is_none();

        assert!(!is_due("bucket", 6 * DAY_MS + 10 * MINUTE_MS));
        assert!(is_due("bucket", 7 * DAY_MS - 10 * MINUTE_MS));
        assert!(is_due("bucket", -1), "the clock was set back");
        assert!(is_due("other", 0));
    }
}
