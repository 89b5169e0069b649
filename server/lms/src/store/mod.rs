//! The `Store` trait, which holds the state as ordered key/value tables. Also provides typed access to the records in
//! those tables.

pub mod accessors;
pub(crate) mod consent;
pub(crate) mod hex;
pub mod ids;
pub mod keys;
pub mod limits;
pub mod lookup;
pub mod memo;
pub mod memory;
pub(crate) mod overlay;
pub(crate) mod paging;
pub mod phrases;
pub(crate) mod refusal;
pub mod shapes;
pub mod tables;
#[cfg(test)]
pub(crate) mod test_probe;
mod typed_ids;
pub mod validate;

/// The typed ids, and the traits that read them from records. Inside this crate, it also has what nearly every module
/// needs to read tables and pages, to validate input and to refuse.
pub mod prelude {
    pub use super::accessors::*;
    pub(crate) use super::paging::{self, PageRequest};
    pub(crate) use super::phrases::because;
    pub(crate) use super::refusal::{Result, refuse};
    pub(crate) use super::tables::{self, Table};
    pub use super::typed_ids::{AssignmentId, AssignmentIdBuf, CourseId, CourseIdBuf, UserId, UserIdBuf};
    pub(crate) use super::{Order, Store, StoreExt, StoreResult, limits, lookup, validate};
}

use std::any::Any;
use std::sync::Arc;

use prost::Message;

use crate::store::keys::Parts as _;
use crate::store::tables::{Holds, Keyed, Prefix, Table};

/// The format byte that precedes every stored record.
pub const RECORD_FORMAT: u8 = 1;

/// The store can't be read, or contains data that this version doesn't understand.
///
/// Unlike a refusal, this error is fatal: the node stops.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StoreError {
    /// A disk operation failed.
    #[error("the state's disk failed: {0}")]
    Disk(String),
    /// A record has a format that this version doesn't know.
    #[error(
        "table {table:?} holds a record of format {format}, newer than this program understands; run the newer lectern-server"
    )]
    UnknownFormat {
        /// The table that contains the record.
        table: Table,
        /// The record's format byte.
        format: u8,
    },
    /// A value cannot be decoded.
    #[error(
        "table {table:?} holds a damaged record: {problem}; if other nodes are left, remove this one from the cluster and let it join \
         again under a new number; if it is the only one, keep its data directory and restore a backup"
    )]
    Damaged {
        /// The table that contains the record.
        table: Table,
        /// The decoder's error.
        problem: String,
    },
}

/// The result of a store operation, which can fail but never returns a refusal.
pub type StoreResult<T> = Result<T, StoreError>;

/// The direction of a range read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    /// Smallest key first.
    Ascending,
    /// Largest key first.
    Descending,
}

/// The key/value pairs returned by a range read.
pub type Rows = Vec<(Vec<u8>, Vec<u8>)>;

/// A decoded record that several readers may hold at once.
pub type SharedRecord = Arc<dyn Any + Send + Sync>;

/// Decodes a stored value of a table as that table's type of record.
pub type DecodeShared = fn(Table, &[u8]) -> StoreResult<SharedRecord>;

/// Read access to ordered key/value tables.
///
/// Implemented by RocksDB snapshots, by the overlay of a running command, and by an in-memory map for tests.
pub trait Store {
    /// Returns the value of `key`.
    fn value(&self, table: Table, key: &[u8]) -> StoreResult<Option<Vec<u8>>>;

    /// Calls `visit` with the value of `key`, if it exists. Implementations can override this to avoid copying the
    /// value.
    fn visit_value(&self, table: Table, key: &[u8], visit: &mut dyn FnMut(&[u8])) -> StoreResult<()> {
        if let Some(value) = self.value(table, key)? {
            visit(&value);
        }
        Ok(())
    }

    /// Returns the record at `key`. Implementations can override this to remember what `decode` returned.
    fn shared_record(&self, table: Table, key: &[u8], decode: DecodeShared) -> StoreResult<Option<SharedRecord>> {
        let mut record = None;
        self.visit_value(table, key, &mut |bytes| record = Some(decode(table, bytes)))?;
        record.transpose()
    }

    /// Returns whether `key` exists. Implementations can override this to answer without the value.
    fn has_key(&self, table: Table, key: &[u8]) -> StoreResult<bool> {
        let mut found = false;
        self.visit_value(table, key, &mut |_| found = true)?;
        Ok(found)
    }

    /// Returns up to `limit` rows with `from <= key < to`, in `order`. If `to` is `None`, there is no upper bound.
    fn range(&self, table: Table, from: &[u8], to: Option<&[u8]>, order: Order, limit: usize) -> StoreResult<Rows>;

    /// Returns the format of the state, or 0 if the cluster hasn't been founded.
    fn feature_level(&self) -> StoreResult<u32> {
        lookup::feature_level(self)
    }

    /// Returns the node's remembered results, and a log index up to which this store includes all changes.
    fn memos(&self) -> Option<(&memo::Memos, u64)> {
        None
    }

    /// Returns this store if it notes its reads for a remembered result.
    fn tracker(&self) -> Option<&memo::Tracker<'_>> {
        None
    }

    /// Returns how many rows one batch of a grading job handles. All nodes must use `usual`. Only the term simulator
    /// returns less, so that its six students need several batches.
    fn batch_size(&self, usual: usize) -> usize {
        usual
    }
}

/// Typed reads and prefix scans, available on every [`Store`].
pub trait StoreExt: Store {
    /// Returns the decoded record at `key`.
    fn get<M: Message + Default, T: Holds<M>>(&self, table: T, key: T::Key<'_>) -> StoreResult<Option<M>> {
        let table: Table = table.into();
        let mut record = None;
        self.visit_value(table, &key.into_buffer(), &mut |bytes| record = Some(decode(table, bytes)))?;
        record.transpose()
    }

    /// Like [`StoreExt::get`], but a node decodes the record only once for all its readers. Use this for records that
    /// most requests read and few change.
    fn get_shared<M, T>(&self, table: T, key: T::Key<'_>) -> StoreResult<Option<Arc<M>>>
    where
        M: Message + Default + 'static,
        T: Holds<M>,
    {
        let record = self.shared_record(table.into(), &key.into_buffer(), decode_shared::<M>)?;
        Ok(record.map(|record| record.downcast().expect("a table holds one type of record")))
    }

    /// Returns the undecoded value at `key`. Used for indexes and file chunks.
    fn get_raw<T: Keyed>(&self, table: T, key: T::Key<'_>) -> StoreResult<Option<Vec<u8>>> {
        self.value(table.into(), &key.into_buffer())
    }

    /// Returns whether `key` exists.
    fn contains<T: Keyed>(&self, table: T, key: T::Key<'_>) -> StoreResult<bool> {
        self.has_key(table.into(), &key.into_buffer())
    }

    /// Returns whether any key starts with `prefix`.
    fn contains_prefix<T: Keyed>(&self, table: T, prefix: impl Prefix<T>) -> StoreResult<bool> {
        Ok(!self.prefix(table, prefix, None, Order::Ascending, 1)?.is_empty())
    }

    /// Returns the first `limit` records under `prefix`, in ascending key order.
    fn scan<M: Message + Default, T: Holds<M>>(
        &self,
        table: T,
        prefix: impl Prefix<T>,
        limit: usize,
    ) -> StoreResult<Vec<M>> {
        let rows = self.prefix(table, prefix, None, Order::Ascending, limit)?;
        rows.into_iter().map(|(_, bytes)| decode(table.into(), &bytes)).collect()
    }

    /// Returns the first `limit` keys under `prefix`, in ascending order.
    fn keys<T: Keyed>(&self, table: T, prefix: impl Prefix<T>, limit: usize) -> StoreResult<Vec<Vec<u8>>> {
        Ok(self.prefix(table, prefix, None, Order::Ascending, limit)?.into_iter().map(|(key, _)| key).collect())
    }

    /// Returns up to `limit` rows whose keys start with `prefix`, in `order`, resuming after the key `after` if given.
    ///
    /// `after` may come from a page token, so it can be arbitrary bytes. Rows outside `prefix` are never read.
    fn prefix<T: Keyed>(
        &self,
        table: T,
        prefix: impl Prefix<T>,
        after: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> StoreResult<Rows> {
        let table: Table = table.into();
        let prefix = &*prefix.into_bytes();
        let end = prefix_end(prefix);
        match (after, order) {
            (None, _) => self.range(table, prefix, end.as_deref(), order, limit),
            (Some(after), Order::Ascending) => {
                let mut from = after.to_vec();
                from.push(0);
                self.range(table, prefix.max(&from), end.as_deref(), order, limit)
            }
            (Some(after), Order::Descending) => {
                let to = end.as_deref().map_or(after, |end| end.min(after));
                self.range(table, prefix, Some(to), order, limit)
            }
        }
    }

    /// Returns the decoded records under `prefix`, with their keys.
    fn records<M: Message + Default, T: Holds<M>>(
        &self,
        table: T,
        prefix: impl Prefix<T>,
        after: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> StoreResult<Vec<(Vec<u8>, M)>> {
        self.prefix(table, prefix, after, order, limit)?
            .into_iter()
            .map(|(key, bytes)| Ok((key, decode(table.into(), &bytes)?)))
            .collect()
    }
}

impl<S: Store + ?Sized> StoreExt for S {}

/// Returns the smallest key greater than all keys that start with `prefix`, or `None` if no such key exists.
pub fn prefix_end(prefix: &[u8]) -> Option<Vec<u8>> {
    let last = prefix.iter().rposition(|byte| *byte != u8::MAX)?;
    let mut end = prefix[..=last].to_vec();
    end[last] += 1;
    Some(end)
}

/// Encodes a record for storage: the format byte, followed by the Protobuf message.
pub fn encode<M: Message>(record: &M) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(1 + record.encoded_len());
    bytes.push(RECORD_FORMAT);
    // `Message::encode` would calculate the length a second time.
    record.encode_raw(&mut bytes);
    bytes
}

/// Strips the format byte from a stored record. Returns `None` if the format is unknown.
pub fn record_body(bytes: &[u8]) -> Option<&[u8]> {
    bytes.split_first().filter(|(format, _)| **format == RECORD_FORMAT).map(|(_, body)| body)
}

/// Decodes a stored record. `table` is only used in errors.
pub fn decode<M: Message + Default>(table: Table, bytes: &[u8]) -> StoreResult<M> {
    match bytes.split_first() {
        Some((&RECORD_FORMAT, body)) => {
            M::decode(body).map_err(|problem| StoreError::Damaged { table, problem: problem.to_string() })
        }
        Some((&format, _)) => Err(StoreError::UnknownFormat { table, format }),
        None => Err(StoreError::Damaged { table, problem: "the value is empty".into() }),
    }
}

fn decode_shared<M: Message + Default + 'static>(table: Table, bytes: &[u8]) -> StoreResult<SharedRecord> {
    Ok(Arc::new(decode::<M>(table, bytes)?))
}
