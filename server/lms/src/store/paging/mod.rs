//! Paginates table scans, skipping rows that the caller may not see.

use prost::Message;

use crate::store::hex::{self, to_hex};
use crate::store::phrases::because;
use crate::store::refusal::{Result, refuse};
use crate::store::tables::{Holds, Keyed, Prefix, Table};
use crate::store::{Order, Store, StoreExt, StoreResult, decode};

/// The maximum number of rows scanned for one page. At this limit, a short page is returned with a token to continue.
const MAX_SCANNED_ROWS: usize = 5_000;
/// A page ends once it reaches this many bytes, so that pages with long texts still fit into one response.
pub(crate) const PAGE_BYTES: usize = 1024 * 1024;
/// The number of rows read at a time. It is small because some records contain long texts.
const BATCH: usize = 50;

/// Returns one page of the records under `prefix`, and the token for the next page. The token is empty at the end.
///
/// `filter_map` converts each record into a list item, or returns `None` to skip it.
pub(crate) fn scan<M: Message + Default, K: Holds<M>, T: Message>(
    store: &dyn Store,
    (table, prefix, order): (K, impl Prefix<K>, Order),
    page: &PageRequest,
    mut filter_map: impl FnMut(M) -> Result<Option<T>>,
) -> Result<(Vec<T>, String)> {
    collect(store, table, prefix, order, page, |_, value| filter_map(decode(table.into(), value)?))
}

/// Like [`scan`], but passes the raw key and value to `filter_map`. Used for tables without records, such as indexes.
pub(crate) fn collect<K: Keyed, T: Message>(
    store: &dyn Store,
    table: K,
    prefix: impl Prefix<K>,
    order: Order,
    page: &PageRequest,
    mut filter_map: impl FnMut(&[u8], &[u8]) -> Result<Option<T>>,
) -> Result<(Vec<T>, String)> {
    let table: Table = table.into();
    let prefix = &*prefix.into_bytes();
    let mut after = page.after.clone();
    if after.as_ref().is_some_and(|key| !key.starts_with(prefix)) {
        return refuse(because::page_of_another_list());
    }
    let (mut items, mut bytes) = (Vec::new(), 0);
    for _ in 0..MAX_SCANNED_ROWS / BATCH {
        let rows = store.prefix(table, prefix, after.as_deref(), order, BATCH)?;
        let last_batch = rows.len() < BATCH;
        for (key, value) in rows {
            if items.len() >= page.rows || bytes >= PAGE_BYTES {
                return Ok((items, next_token(after.as_deref())));
            }
            if let Some(item) = filter_map(&key, &value)? {
                bytes += item.encoded_len();
                items.push(item);
            }
            after = Some(key);
        }
        if last_batch {
            return Ok((items, String::new()));
        }
    }
    Ok((items, next_token(after.as_deref())))
}

fn next_token(last_key: Option<&[u8]>) -> String {
    last_key.map_or_default(to_hex)
}

/// Calls `visit` for up to `limit` records under `prefix`, in ascending key order. Reads in small batches.
pub(crate) fn each<M: Message + Default, K: Holds<M>>(
    store: &dyn Store,
    table: K,
    prefix: impl Prefix<K>,
    limit: usize,
    mut visit: impl FnMut(M) -> Result<()>,
) -> Result<()> {
    let mut after: Option<Vec<u8>> = None;
    let table: Table = table.into();
    let prefix = &*prefix.into_bytes();
    let mut remaining = limit;
    while remaining > 0 {
        let batch_size = remaining.min(BATCH);
        let rows = store.prefix(table, prefix, after.as_deref(), Order::Ascending, batch_size)?;
        let last_batch = rows.len() < batch_size;
        remaining -= rows.len();
        for (key, bytes) in rows {
            visit(decode(table, &bytes)?)?;
            after = Some(key);
        }
        if last_batch {
            break;
        }
    }
    Ok(())
}

/// Calls `visit` for up to `limit` records under `prefix`, in descending key order, until it returns false.
pub(crate) fn each_newest<M: Message + Default, K: Holds<M>>(
    store: &dyn Store,
    table: K,
    prefix: impl Prefix<K>,
    limit: usize,
    mut visit: impl FnMut(M) -> bool,
) -> StoreResult<()> {
    let table: Table = table.into();
    let prefix = &*prefix.into_bytes();
    let mut after: Option<Vec<u8>> = None;
    for _ in 0..limit.div_ceil(BATCH) {
        let rows = store.prefix(table, prefix, after.as_deref(), Order::Descending, BATCH)?;
        let is_last_batch = rows.len() < BATCH;
        for (key, bytes) in rows {
            if !visit(decode(table, &bytes)?) {
                return Ok(());
            }
            after = Some(key);
        }
        if is_last_batch {
            break;
        }
    }
    Ok(())
}

/// The position and size of a requested page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PageRequest {
    /// The page starts after this key, or at the beginning if `None`.
    pub after: Option<Vec<u8>>,
    /// The maximum number of rows to return.
    pub rows: usize,
}

impl PageRequest {
    /// Parses the paging fields of a list request. A page token is the previous page's last key, in hex.
    pub fn new(page_size: u32, page_token: &str) -> Result<Self> {
        let rows = match page_size as usize {
            0 => crate::store::limits::PAGE_ROWS,
            size => size.min(crate::store::limits::MAX_PAGE_ROWS),
        };
        let after = match page_token {
            "" => None,
            token => Some(hex::from_hex(token).ok_or_else(because::bad_page_token)?),
        };
        Ok(Self { after, rows })
    }

    /// Returns the token for the next page, or an empty string if this page has fewer rows than requested.
    pub fn next_token(&self, row_count: usize, last_key: Option<&[u8]>) -> String {
        match last_key {
            Some(key) if row_count >= self.rows => hex::to_hex(key),
            _ => String::new(),
        }
    }
}

#[cfg(test)]
mod tests;
