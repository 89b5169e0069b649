//! Settings for automatic membership changes.

/// Automatic changes never reduce the number of voters below this.
pub const MIN_VOTERS: usize = 3;

/// Size limits and timeouts for automatic membership changes. All times are in milliseconds.
#[derive(Clone, Debug, PartialEq, Eq, serde::Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// The number of voters that the cluster grows to. Must be odd.
    pub target_voters: usize,
    /// The maximum number of voters and learners combined. The leader has to replicate the whole log to each of them.
    pub max_members: usize,
    /// How long a leader must be in continuous contact with a majority before it changes the membership.
    pub settle_ms: u64,
    /// The threshold for a node's health. A node is silent if it hasn't responded for this long. A node is lagging if
    /// it lacks an entry that was committed this long ago. A node that is neither silent nor lagging is healthy.
    pub lag_ms: u64,
    /// How long a learner must be healthy before it counts as a spare, i.e. is ready to become a voter.
    pub ready_ms: u64,
    /// How long a node must be silent before it is shown as degraded.
    pub degraded_ms: u64,
    /// How long a voter must be silent before a spare replaces it.
    pub replace_ms: u64,
    /// How long a learner must be silent before it is removed. Drained learners are exempt.
    pub forget_ms: u64,
    /// How long to wait before retrying a failed membership change or leadership transfer.
    pub retry_ms: u64,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            target_voters: 5,
            max_members: 9,
            settle_ms: 10_000,
            lag_ms: 1_000,
            ready_ms: 10_000,
            degraded_ms: 30_000,
            replace_ms: 5 * 60_000,
            forget_ms: 24 * 3_600_000,
            retry_ms: 5_000,
        }
    }
}

impl Settings {
    /// Returns an error message if the settings are invalid.
    #[must_use]
    pub fn validation_error(&self) -> Option<String> {
        if self.target_voters.is_multiple_of(2) {
            return Some(format!(
                "membership.target_voters is {}: an even number of voters survives no more losses than the odd one below it",
                self.target_voters
            ));
        }
        if self.max_members < self.target_voters {
            return Some(format!(
                "membership.max_members is {}, fewer than the {} voters the cluster grows to",
                self.max_members, self.target_voters
            ));
        }
        let times = [
            ("lag_ms", self.lag_ms),
            ("degraded_ms", self.degraded_ms),
            ("replace_ms", self.replace_ms),
            ("forget_ms", self.forget_ms),
        ];
        let unordered = times.windows(2).find(|pair| pair[0].1 > pair[1].1);
        unordered.map(|pair| format!("membership.{} is longer than membership.{}", pair[0].0, pair[1].0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_setting_is_named_in_error() {
        let problem = |settings: Settings| settings.validation_error().unwrap_or_default();
        assert_eq!(problem(Settings::default()), "");
        assert!(problem(Settings { target_voters: 4, ..Settings::default() }).contains("target_voters is 4"));
        assert!(problem(Settings { target_voters: 0, ..Settings::default() }).contains("target_voters is 0"));
        assert!(problem(Settings { max_members: 4, ..Settings::default() }).contains("fewer than the 5 voters"));
        assert!(problem(Settings { replace_ms: 1, ..Settings::default() }).contains("degraded_ms is longer"));
    }
}
