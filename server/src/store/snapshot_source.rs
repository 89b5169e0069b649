//! Reads rows and chunks from a checkpoint, to send them to a peer as a snapshot.
//!
//! All reads go through RocksDB with checksum verification, so corrupt data is never sent.

use std::path::Path;

use lectern_proto::internal::v1::SnapshotTable;

use super::snapshot_rows::{ROW_TABLES, RowPosition, RowsHasher, RowsSummary, column_of};
use super::state_db::{bulk_read, indexed_length};
use super::{Caches, StateDb, StoreProblem};

/// A read-only checkpoint that is being sent as a snapshot.
pub struct SnapshotSource {
    state: StateDb,
}

/// Key/value pairs from one table.
pub type Rows = Vec<(Vec<u8>, Vec<u8>)>;

impl SnapshotSource {
    /// Opens the checkpoint at `path`.
    pub fn open(path: &Path, caches: &Caches) -> Result<Self, StoreProblem> {
        Ok(Self { state: StateDb::open_read_only(path, caches)? })
    }

    /// Returns a summary of all rows, and the total size of all chunks. Reports the number of bytes read to `on_read`.
    pub fn summarize(&self, mut on_read: impl FnMut(usize)) -> Result<(RowsSummary, u64), StoreProblem> {
        let (mut rows, mut chunk_bytes) = (RowsHasher::default(), 0);
        for table in ROW_TABLES {
            self.for_each_row(table, &[], |key, value| {
                rows.add(table, key, value);
                if table == SnapshotTable::ChunkIndex {
                    chunk_bytes += indexed_length(value).unwrap_or_default();
                }
                on_read(key.len() + value.len());
                true
            })?;
        }
        Ok((rows.finish(), chunk_bytes))
    }

    /// Returns about `max_bytes` of rows from a single table, starting after `after`, or at the first row if `after` is
    /// `None`. Returns `None` if there are no more rows.
    pub fn rows_after(
        &self,
        after: Option<&RowPosition>,
        max_bytes: usize,
    ) -> Result<Option<(SnapshotTable, Rows)>, StoreProblem> {
        let start = after.map_or(0, |(table, _)| ROW_TABLES.iter().position(|known| known == table).unwrap_or(0));
        for table in &ROW_TABLES[start..] {
            let last = after.filter(|(after_table, _)| after_table == table).map(|(_, key)| key.as_slice());
            // Appending a zero byte gives the smallest key after `last`.
            let from = last.map_or_default(|key| [key, &[0]].concat());
            let (mut rows, mut bytes) = (Vec::new(), 0);
            self.for_each_row(*table, &from, |key, value| {
                rows.push((key.to_vec(), value.to_vec()));
                bytes += key.len() + value.len();
                bytes < max_bytes
            })?;
            if !rows.is_empty() {
                return Ok(Some((*table, rows)));
            }
        }
        Ok(None)
    }

    /// Reads the chunk with the given digest, if it exists.
    pub fn chunk(&self, digest: &[u8]) -> Result<Option<Vec<u8>>, StoreProblem> {
        self.state.read_chunk(digest)
    }

    fn for_each_row(
        &self,
        table: SnapshotTable,
        from: &[u8],
        mut visit: impl FnMut(&[u8], &[u8]) -> bool,
    ) -> Result<(), StoreProblem> {
        let column = self.state.column(column_of(table));
        let mut cursor = self.state.db.raw_iterator_cf_opt(column, bulk_read());
        cursor.seek(from);
        while let Some((key, value)) = cursor.item() {
            if !visit(key, value) {
                break;
            }
            cursor.next();
        }
        cursor.status().map_err(self.state.wrap_error("cannot read the checkpoint"))
    }
}
