//! Defines the order in which a snapshot sends the state's rows, and the checksum of those rows.

use lectern_proto::internal::v1::{SnapshotHave, SnapshotTable};

use super::state_db::{CHUNK_INDEX, META, TABLES};

/// The tables that are sent row by row, in order.
pub(super) const ROW_TABLES: [SnapshotTable; 3] =
    [SnapshotTable::Meta, SnapshotTable::ChunkIndex, SnapshotTable::Tables];

/// A row's position in a snapshot: its table and key.
pub type RowPosition = (SnapshotTable, Vec<u8>);

/// Returns the position of the last row that the receiver has, or `None` if it has no rows yet.
pub fn resume_position(have: &SnapshotHave) -> Option<RowPosition> {
    (have.table() != SnapshotTable::Unspecified).then(|| (have.table(), have.key.clone()))
}

pub(super) fn column_of(table: SnapshotTable) -> &'static str {
    match table {
        SnapshotTable::ChunkIndex => CHUNK_INDEX,
        SnapshotTable::Tables => TABLES,
        SnapshotTable::Meta | SnapshotTable::Unspecified => META,
    }
}

/// The row count, total size and digest of a snapshot's rows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RowsSummary {
    /// The number of rows.
    pub rows: u64,
    /// The total size of the keys and values.
    pub bytes: u64,
    /// The BLAKE3 hash of each row's table, key and value, in order.
    pub digest: [u8; 32],
}

#[derive(Default)]
pub(super) struct RowsHasher {
    rows: u64,
    bytes: u64,
    hasher: blake3::Hasher,
}

impl RowsHasher {
    pub(super) fn add(&mut self, table: SnapshotTable, key: &[u8], value: &[u8]) {
        self.rows += 1;
        self.bytes += (key.len() + value.len()) as u64;
        // Hash the lengths first, so that different lists of rows never give the hasher the same bytes.
        self.hasher.update(&[table as u8]);
        self.hasher.update(&(key.len() as u64).to_be_bytes()).update(&(value.len() as u64).to_be_bytes());
        self.hasher.update(key).update(value);
    }

    pub(super) fn finish(self) -> RowsSummary {
        RowsSummary { rows: self.rows, bytes: self.bytes, digest: *self.hasher.finalize().as_bytes() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn digest(rows: &[(SnapshotTable, &str, &str)]) -> [u8; 32] {
        let mut hasher = RowsHasher::default();
        for (table, key, value) in rows {
            hasher.add(*table, key.as_bytes(), value.as_bytes());
        }
        hasher.finish().digest
    }

    #[test]
    fn digest_depends_on_table_and_row_boundaries() {
        let (meta, tables) = (SnapshotTable::Meta, SnapshotTable::Tables);
        let lists: [&[(SnapshotTable, &str, &str)]; 5] = [
            &[(meta, "ab", "c")],
            &[(meta, "a", "bc")],
            &[(tables, "ab", "c")],
            &[(meta, "ab", ""), (meta, "c", "")],
            &[(meta, "ab", "c"), (meta, "", "")],
        ];
        for (index, list) in lists.iter().enumerate() {
            for other in &lists[..index] {
                assert_ne!(digest(list), digest(other), "{list:?} and {other:?}");
            }
        }
    }
}
