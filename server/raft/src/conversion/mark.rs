//! Marks, which tell converted states apart, and the log entries that choose among them.

use raft::eraftpb::Entry;

use crate::format;

/// A settlement's data. No release can read it as a command, so one that predates settlements stops at that entry.
const SETTLEMENT_DATA: &[u8] = b"\0settled";

/// Identifies a conversion. Two states with the same mark are equal once they have applied the same entries.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Mark {
    /// The data format. See [`crate::Config::format`].
    pub format: u64,
    /// The term of the leader that converted the state, or 0 if the cluster was founded in this format.
    pub term: u64,
    /// The last entry that an earlier format had applied to the state.
    pub index: u64,
}

impl Mark {
    /// Returns the mark of a cluster that was founded or restored in `format`.
    #[must_use]
    pub const fn founding(format: u64) -> Self {
        Self { format, term: 0, index: 0 }
    }

    /// Returns the context and the data of the entry that settles on this mark.
    pub(super) fn settlement(self) -> (Vec<u8>, Vec<u8>) {
        (format::encode_numbers(&[self.format, self.term, self.index]), SETTLEMENT_DATA.to_vec())
    }

    /// Returns the mark that `entry` settles on, or `None` if it is no settlement.
    #[must_use]
    pub fn settled_by(entry: &Entry) -> Option<Self> {
        if entry.context.is_empty() {
            return None;
        }
        let [format, term, index] = format::decode_numbers("settlement", &entry.context).ok()?;
        Some(Self { format, term, index })
    }
}

/// Where a state comes from. The driver stores it with the applied index, and it is part of every snapshot.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Origin {
    /// The conversion that made the state.
    pub mark: Mark,
    /// True from the conversion until the state applies [`crate::CommittedKind::Settled`]. The commands in between were
    /// logged in an earlier format.
    pub is_tentative: bool,
}

impl Origin {
    /// Returns the origin of a state that was founded or restored in `format`.
    #[must_use]
    pub const fn founding(format: u64) -> Self {
        Self { mark: Mark::founding(format), is_tentative: false }
    }

    /// Serializes the origin, to be stored alongside `applied`.
    #[must_use]
    pub fn encode(self) -> Vec<u8> {
        let Mark { format, term, index } = self.mark;
        format::encode_numbers(&[format, term, index, self.is_tentative.into()])
    }

    /// Reads what [`Origin::encode`] wrote. Returns `None` if it is damaged.
    #[must_use]
    pub fn decode(value: &[u8]) -> Option<Self> {
        let [format, term, index, is_tentative] = format::decode_numbers("origin", value).ok()?;
        Some(Self { mark: Mark { format, term, index }, is_tentative: is_tentative != 0 })
    }
}

/// The settlements in a log, with their indexes, in order.
#[derive(Debug, Default)]
pub(crate) struct Settlements(Vec<(u64, Mark)>);

impl Settlements {
    /// Records an appended entry, if it is a settlement.
    pub(crate) fn note(&mut self, entry: &Entry) {
        self.0.extend(Mark::settled_by(entry).map(|mark| (entry.index, mark)));
    }

    /// Forgets the settlements from `index` on.
    pub(crate) fn truncate_from(&mut self, index: u64) {
        self.0.retain(|(at, _)| *at < index);
    }

    /// Returns the last settlement of a format. There is more than one only after a recovery.
    pub(crate) fn last(&self, format: u64) -> Option<(u64, Mark)> {
        self.0.iter().rfind(|(_, mark)| mark.format == format).copied()
    }
}
