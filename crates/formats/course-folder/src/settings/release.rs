//! The releases that added settings. An older server would silently ignore such a setting, so clients check first.

use lectern_proto::Release;

use super::Settings;

/// The first release of a setting of the message `T`.
pub(super) struct Since<T> {
    pub release: Release,
    pub is_used: fn(&T) -> bool,
}

/// A feature in use, and the release that it needs. Requirements are ordered by release.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Requirement {
    /// The first release that has the feature.
    pub release: Release,
    /// The feature's name in a message.
    pub feature: String,
}

impl Requirement {
    /// Creates the requirement of a feature that is not a declared setting.
    pub fn new(release: Release, feature: &str) -> Self {
        Self { release, feature: feature.into() }
    }

    /// Returns the requirement of the newest setting in use, or `None` if every server will do.
    pub fn of<T: Settings>(settings: &T) -> Option<Self> {
        let mut newest = None;
        for setting in T::ALL {
            if let Some(since) = &setting.since
                && (since.is_used)(settings)
            {
                let feature = format!("the setting `{}`", setting.name);
                newest = newest.max(Some(Self { release: since.release, feature }));
            }
        }
        newest
    }
}
