//! The server's releases and their feature levels.

use std::fmt;

/// A release of the server. An older server silently ignores a newer release's fields, so clients check first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Release {
    /// Version 0.2.
    V0_2,
    /// Version 0.3.
    V0_3,
    /// Version 0.4.
    V0_4,
    /// Version 0.5.
    V0_5,
    /// Version 0.6.
    V0_6,
    /// Version 0.7.
    V0_7,
    /// Version 0.8.
    V0_8,
}

impl Release {
    /// Returns the feature level that a cluster reaches once all nodes run this release.
    pub const fn feature_level(self) -> u32 {
        match self {
            Self::V0_2 => 9,
            Self::V0_3 => 10,
            Self::V0_4 => 11,
            Self::V0_5 => 12,
            Self::V0_6 => 13,
            Self::V0_7 => 14,
            Self::V0_8 => 15,
        }
    }
}

impl fmt::Display for Release {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::V0_2 => "0.2",
            Self::V0_3 => "0.3",
            Self::V0_4 => "0.4",
            Self::V0_5 => "0.5",
            Self::V0_6 => "0.6",
            Self::V0_7 => "0.7",
            Self::V0_8 => "0.8",
        })
    }
}
