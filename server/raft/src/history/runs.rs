//! A node's record of its own starts, with which it notices that its disk was rolled back.
//!
//! Each start begins a *run*, and stores how long the log was. A peer remembers that "run 7 had applied entry 900".
//! If run 8 began with a shorter log, entries were lost. This stays true however much the log grows afterwards.

use crate::{Batch, Disk, OpenError, format, log::read_numbers};

/// One start of a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Run {
    /// Counts the starts from 1. An older copy of the disk counts some numbers again.
    pub number: u64,
    /// A random number, which tells runs with the same number apart.
    pub id: u64,
}

/// A node's report of its progress, as a peer remembers it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sighting {
    /// The incarnation that reported. The report says nothing about other incarnations.
    pub incarnation: String,
    /// The run that reported.
    pub run: Run,
    /// The last entry that the run had applied.
    pub applied: u64,
}

/// Durably records a start of the node. Call this before [`crate::Replica::open`], with a random `id`.
pub fn begin_run<D: Disk>(disk: &D, id: u64) -> Result<(), OpenError> {
    let number = current(disk)?.number + 1;
    let [last] = read_numbers(disk, format::LAST, "last")?;
    let mut batch = Batch::default();
    batch.put(format::RUN, format::encode_numbers(&[number, id]));
    batch.put(format::run_key(number), format::encode_numbers(&[id, last]));
    disk.write(&batch)?;
    Ok(disk.sync()?)
}

/// Returns the latest run, or run 0 if none is recorded.
pub(super) fn current<D: Disk>(disk: &D) -> Result<Run, OpenError> {
    let Some(value) = disk.get(format::RUN)? else { return Ok(Run::default()) };
    let [number, id] = format::decode_numbers("run", &value)?;
    Ok(Run { number, id })
}

/// Returns where the log ended at the first start after the run `seen`, which must not be the `current` run.
pub(super) fn log_end_after<D: Disk>(disk: &D, seen: Run, current: Run) -> Result<u64, OpenError> {
    let read = |number| read_numbers::<D, 2>(disk, &format::run_key(number), "run");
    let [id, last] = read(seen.number.min(current.number))?;
    if id == seen.id && seen.number < current.number {
        return Ok(read(seen.number + 1)?[1]);
    }
    // This disk was copied before `seen` began, so another run has taken its place.
    Ok(last)
}

impl Sighting {
    pub(super) fn encode(&self) -> Vec<u8> {
        let mut writer = format::Writer::default();
        writer.bytes(self.incarnation.as_bytes());
        writer.number(self.run.number);
        writer.number(self.run.id);
        writer.number(self.applied);
        writer.value()
    }

    pub(super) fn decode(value: &[u8]) -> Result<Self, OpenError> {
        let mut fields = format::Fields::new("sighting", value)?;
        let incarnation = fields.text()?;
        let run = Run { number: fields.number()?, id: fields.number()? };
        let applied = fields.number()?;
        fields.end()?;
        Ok(Self { incarnation, run, applied })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::SimDisk;

    #[test]
    fn finds_the_start_after_a_run() {
        let disk = SimDisk::new();
        for (id, last) in [(11, 1), (12, 40), (13, 900)] {
            let mut batch = Batch::default();
            batch.put(format::LAST, format::encode_numbers(&[last]));
            disk.write(&batch).unwrap();
            begin_run(&disk, id).unwrap();
        }
        let after = |number, id| log_end_after(&disk, Run { number, id }, current(&disk).unwrap()).unwrap();
        assert_eq!([after(1, 11), after(2, 12)], [40, 900]);
        assert_eq!([after(2, 77), after(5, 77)], [40, 900], "runs that this disk has not seen");
    }
}
