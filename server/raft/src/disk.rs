//! The interface to durable storage, implemented by RocksDB in the server and by a simulated disk in the simulator.

use std::fmt;

/// A list of operations that a [`Disk`] applies atomically and in order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Batch {
    /// The operations, in the order they are applied.
    pub ops: Vec<Op>,
}

/// One operation of a [`Batch`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Op {
    /// Sets a key.
    Put(Vec<u8>, Vec<u8>),
    /// Deletes every key in `[from, to)`.
    DeleteRange(Vec<u8>, Vec<u8>),
}

impl Batch {
    /// Sets `key` to `value`.
    pub fn put(&mut self, key: impl Into<Vec<u8>>, value: impl Into<Vec<u8>>) {
        self.ops.push(Op::Put(key.into(), value.into()));
    }

    /// Deletes every key in `[from, to)`.
    pub fn delete_range(&mut self, from: impl Into<Vec<u8>>, to: impl Into<Vec<u8>>) {
        self.ops.push(Op::DeleteRange(from.into(), to.into()));
    }

    /// Appends another batch's operations.
    pub fn append(&mut self, mut other: Batch) {
        self.ops.append(&mut other.ops);
    }

    /// Returns the total size of the keys and values.
    #[must_use]
    pub fn bytes(&self) -> usize {
        let bytes = |op: &Op| match op {
            Op::Put(key, value) => key.len() + value.len(),
            Op::DeleteRange(from, to) => from.len() + to.len(),
        };
        self.ops.iter().map(bytes).sum()
    }
}

/// A storage failure, with the underlying error message. After a failed write or sync the disk's contents can't be
/// trusted, so the process stops (trap 7 in `tests/README.md`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DiskError(pub String);

impl fmt::Display for DiskError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the log's disk failed: {}", self.0)
    }
}

impl std::error::Error for DiskError {}

/// A key and its value.
pub type Record = (Vec<u8>, Vec<u8>);

/// An ordered key-value store with atomic batches. `write` may return before the batch is durable. `sync` returns once
/// all earlier writes are durable.
pub trait Disk {
    /// Returns the value of `key`, if it exists.
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, DiskError>;

    /// Returns the records in `[from, to)` in key order, stopping once the values exceed `max_bytes`. Returns at least
    /// one record unless the range is empty.
    fn scan(&self, from: &[u8], to: &[u8], max_bytes: u64) -> Result<Vec<Record>, DiskError>;

    /// Applies a batch atomically.
    fn write(&self, batch: &Batch) -> Result<(), DiskError>;

    /// Makes everything written so far durable.
    fn sync(&self) -> Result<(), DiskError>;
}

impl<D: Disk> Disk for &D {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, DiskError> {
        (**self).get(key)
    }

    fn scan(&self, from: &[u8], to: &[u8], max_bytes: u64) -> Result<Vec<Record>, DiskError> {
        (**self).scan(from, to, max_bytes)
    }

    fn write(&self, batch: &Batch) -> Result<(), DiskError> {
        (**self).write(batch)
    }

    fn sync(&self) -> Result<(), DiskError> {
        (**self).sync()
    }
}
