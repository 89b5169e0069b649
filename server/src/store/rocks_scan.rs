//! Range scans of a single table, using a RocksDB iterator.

use lectern_lms::{Order, Rows};
use rocksdb::{DB, DBRawIteratorWithThreadMode};

/// Reads at most `limit` rows from a bounded cursor, and strips the one-byte table prefix from each key.
pub(super) fn rows(
    mut cursor: DBRawIteratorWithThreadMode<'_, DB>,
    order: Order,
    limit: usize,
) -> Result<Rows, rocksdb::Error> {
    match order {
        Order::Ascending => cursor.seek_to_first(),
        Order::Descending => cursor.seek_to_last(),
    }
    let mut rows = Rows::new();
    while rows.len() < limit
        && let Some((key, value)) = cursor.item()
    {
        rows.push((key[1..].to_vec(), value.to_vec()));
        match order {
            _ if rows.len() == limit => {}
            Order::Ascending => cursor.next(),
            Order::Descending => cursor.prev(),
        }
    }
    cursor.status()?;
    Ok(rows)
}
