//! Reads and edits stored records without knowing all their fields.

use prost::Message;
use prost::encoding::{DecodeContext, decode_key, skip_field};

use crate::store::overlay::Overlay;
use crate::store::tables::Table;
use crate::store::{Order, RECORD_FORMAT, Store, StoreError, StoreExt, StoreResult, decode, encode};

/// The number of rows that are in memory at once during a scan.
const BATCH: usize = 256;

/// Calls `visit` with the key and record of each row under `prefix`. `visit` may change the store. With `()`
/// as the record, only the keys are passed.
pub(super) fn each<M: Message + Default>(
    store: &mut Overlay<'_>,
    table: Table,
    prefix: &[u8],
    mut visit: impl FnMut(&mut Overlay<'_>, &[u8], M) -> StoreResult<()>,
) -> StoreResult<()> {
    let mut after: Option<Vec<u8>> = None;
    loop {
        let mut rows = store.prefix(table, prefix, after.as_deref(), Order::Ascending, BATCH)?;
        for (key, value) in &rows {
            visit(store, key, decode(table, value)?)?;
        }
        if rows.len() < BATCH {
            return Ok(());
        }
        after = rows.pop().map(|(key, _)| key);
    }
}

pub(super) fn clear(store: &mut Overlay<'_>, table: Table) -> StoreResult<()> {
    for key in store.keys(table, (), usize::MAX)? {
        store.delete(table, key);
    }
    Ok(())
}

/// Lets `change` edit the fields of a record that `M` declares. All other fields keep their bytes. A missing
/// record counts as empty. Nothing is written unless a field changes.
///
/// A field is replaced as a whole. So `M` must declare a nested message completely, or as `bytes`.
pub(super) fn update<M: Message + Default>(
    store: &mut Overlay<'_>,
    table: Table,
    key: &[u8],
    change: impl FnOnce(&mut M),
) -> StoreResult<()> {
    let stored = store.value(table, key)?.unwrap_or_else(|| vec![RECORD_FORMAT]);
    let body = stored.get(1..).unwrap_or_default();
    let edited = edit(table, body, |record: &mut M| {
        change(record);
        Ok(())
    })?;

    if edited != body {
        store.put(table, key.to_vec(), [&[RECORD_FORMAT], &*edited].concat());
    }
    Ok(())
}

/// Does to an encoded message what [`update`] does to a row. Use it for a message that is nested in a row of `table`.
pub(super) fn edit<M: Message + Default>(
    table: Table,
    message: &[u8],
    change: impl FnOnce(&mut M) -> StoreResult<()>,
) -> StoreResult<Vec<u8>> {
    let mut record: M = decode(table, &[&[RECORD_FORMAT], message].concat())?;
    let before = record.encode_to_vec();
    change(&mut record)?;
    let after = record.encode_to_vec();
    if after == before {
        return Ok(message.to_vec());
    }

    let new_fields = split(table, &after)?;
    let old_fields = split(table, &before)?;
    let mut fields = split(table, message)?;
    fields.retain(|field| old_fields.iter().chain(&new_fields).all(|own| own.number != field.number));
    fields.extend(new_fields);
    fields.sort_by_key(|field| field.number);
    Ok(fields.iter().flat_map(|field| field.bytes).copied().collect())
}

/// One field of an encoded message.
struct Field<'a> {
    number: u32,
    /// The field's key and value.
    bytes: &'a [u8],
}

/// Splits an encoded message into its fields. `table` is only used in errors.
fn split(table: Table, mut message: &[u8]) -> StoreResult<Vec<Field<'_>>> {
    let damaged = |problem: prost::DecodeError| StoreError::Damaged { table, problem: problem.to_string() };
    let mut fields = Vec::new();
    while !message.is_empty() {
        let start = message;
        let (number, wire_type) = decode_key(&mut message).map_err(damaged)?;
        skip_field(wire_type, number, &mut message, DecodeContext::default()).map_err(damaged)?;
        fields.push(Field { number, bytes: &start[..start.len() - message.len()] });
    }
    Ok(fields)
}

/// Adds a background job to the schedule. `job` is the migration's copy of `ScheduleRecord`.
pub(super) fn schedule(store: &mut Overlay<'_>, subject: &[u8], job: &impl Message) {
    let no_due_time = 0_u64.to_be_bytes();
    store.put(Table::Schedule, [&no_due_time, subject].concat(), encode(job));
}
