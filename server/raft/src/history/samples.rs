//! Digests of committed commands, which tell two histories apart that have the same terms.
//!
//! A node that was rolled back has forgotten its vote, so one term can have two leaders. Their commands differ, because
//! each carries its leader's time and a random seed. A term's *opening* is the entry after its leader's empty entry.
//! Its digest outlives compaction.

use raft::eraftpb::{Entry, EntryType};

use crate::{
    Batch, Disk, format,
    log::{Log, scan_all},
};

/// The position and digest of a committed command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sample {
    /// The entry's index.
    pub index: u64,
    /// The entry's term.
    pub term: u64,
    /// The first eight bytes of the command's BLAKE3 digest, big-endian.
    pub digest: u64,
}

/// The samples that a node shows in a handshake.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Samples {
    /// The opening of the latest term that has one.
    pub opening: Option<Sample>,
    /// The latest command.
    pub latest: Option<Sample>,
}

impl Sample {
    fn of(entry: &Entry) -> Option<Self> {
        if entry.get_entry_type() != EntryType::EntryNormal || entry.data.is_empty() {
            return None;
        }
        let digest = u64::from_be_bytes(*blake3::hash(&entry.data).as_bytes().first_chunk()?);
        Some(Self { index: entry.index, term: entry.term, digest })
    }

    /// An entry that can't be read proves nothing. The log reports the fault when it needs the entry itself.
    fn read<D: Disk>(disk: &D, index: u64) -> Option<Self> {
        let key = format::entry_key(index);
        Self::of(&format::decode_entry(&key, &disk.get(&key).ok()??).ok()?)
    }

    fn decode(value: &[u8]) -> Option<Self> {
        let [index, term, digest] = format::decode_numbers("opening", value).ok()?;
        Some(Self { index, term, digest })
    }
}

impl Samples {
    pub(crate) fn load<D: Disk>(log: &Log<D>, applied: u64) -> Self {
        let compacted = || Sample::decode(&scan_all(&log.disk, format::OPENINGS).ok()?.pop()?.1);
        Self { opening: openings(log, applied).last().or_else(compacted), latest: Sample::read(&log.disk, applied) }
    }

    /// Takes new samples from entries that were just committed.
    pub(crate) fn update<D: Disk>(&mut self, log: &Log<D>, entries: &[Entry]) {
        let Some(first) = entries.first() else { return };
        let opening = |start: u64| {
            let position = usize::try_from((start + 1).checked_sub(first.index)?).ok()?;
            Sample::of(entries.get(position)?)
        };
        self.opening = term_starts(log, first.index - 1).filter_map(opening).last().or(self.opening);
        self.latest = entries.iter().rev().find_map(Sample::of).or(self.latest);
    }

    /// Returns true if a peer's samples differ from this node's applied entries.
    pub(super) fn differ_from<D: Disk>(&self, log: &Log<D>, applied: u64) -> bool {
        let own_opening = |theirs: &Sample| {
            let compacted = || Sample::decode(&log.disk.get(&format::opening_key(theirs.term)).ok()??);
            openings(log, applied).find(|own| own.term == theirs.term).or_else(compacted)
        };
        let mut applied_here = self.opening.iter().chain(&self.latest).filter(|theirs| theirs.index <= applied);
        applied_here.any(|theirs| Sample::read(&log.disk, theirs.index).is_some_and(|own| own != *theirs))
            || self.opening.is_some_and(|theirs| own_opening(&theirs).is_some_and(|own| own != theirs))
    }
}

/// Returns the writes that keep the openings up to the applied entry `through`, before the log is cut.
pub(crate) fn keep_openings<D: Disk>(log: &Log<D>, through: u64) -> Batch {
    let mut batch = Batch::default();
    for Sample { index, term, digest } in openings(log, through) {
        batch.put(format::opening_key(term), format::encode_numbers(&[index, term, digest]));
    }
    batch
}

fn openings<D: Disk>(log: &Log<D>, through: u64) -> impl Iterator<Item = Sample> + '_ {
    let starts = term_starts(log, 0).take_while(move |start| *start < through);
    starts.filter_map(|start| Sample::read(&log.disk, start + 1))
}

/// Returns the indexes from `from` on at which terms begin. The last compacted entry can be one of them.
fn term_starts<D: Disk>(log: &Log<D>, from: u64) -> impl Iterator<Item = u64> + '_ {
    let (cut, term) = log.term_index.truncated();
    let is_start =
        cut >= from && log.disk.get(&format::term_key(term)).ok().flatten() == Some(format::encode_numbers(&[cut]));
    let later = log.term_index.term_starts().map(|(start, _)| start).filter(move |start| *start >= from);
    is_start.then_some(cut).into_iter().chain(later)
}
