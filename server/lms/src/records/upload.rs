//! Upload sessions.

use lectern_proto::internal::v1::{UploadChunkRecord, UploadRecord};
use lectern_proto::v1;

use crate::records::{dates, file_tree, full_disks};
use crate::store::{Order, Store, StoreExt, StoreResult, limits, tables};

/// The maximum number of recent periods with full disks that can keep a session open.
const MAX_PERIODS: usize = 100;

/// Returns when a session or its pledge expires, as far as is known at `now_ms`.
///
/// Neither expires while no chunk can arrive. After full disks, the sender gets a whole upload window again.
pub(crate) fn expiry_ms(store: &dyn Store, expires_at_ms: i64, now_ms: i64) -> StoreResult<i64> {
    let mut expiry_ms = dates::after_outages(store, expires_at_ms)?;
    if expiry_ms >= now_ms {
        return Ok(expiry_ms);
    }

    for period in full_disks::latest(store, MAX_PERIODS)?.into_iter().rev() {
        let window_end_ms = period.ended_at_ms.unwrap_or(now_ms) + limits::UPLOAD_WINDOW_MS;
        if (period.started_at_ms..window_end_ms).contains(&expiry_ms) {
            expiry_ms = dates::after_outages(store, window_end_ms)?;
        }
    }
    Ok(expiry_ms)
}

/// Returns the chunks stored for an upload session, ordered by file and chunk index.
pub(crate) fn chunks(store: &dyn Store, session: &UploadRecord) -> StoreResult<Vec<(Vec<u8>, UploadChunkRecord)>> {
    let count: usize = session.stored_chunks.iter().map(|count| *count as usize).sum();
    store.records(tables::UploadChunks, &*session.upload_id, None, Order::Ascending, count)
}

/// Converts an upload session to its API message, listing each file's missing chunks.
pub(crate) fn to_proto(store: &dyn Store, session: &UploadRecord) -> StoreResult<v1::Upload> {
    let mut files: Vec<v1::UploadFile> = session
        .files
        .iter()
        .map(|declaration| {
            let chunk_count = file_tree::chunk_count(declaration.size);
            v1::UploadFile { declaration: Some(declaration.clone()), chunk_count, missing: (0..chunk_count).collect() }
        })
        .collect();
    for (file, (index, stored)) in files.iter_mut().zip((0_u32..).zip(&session.stored_chunks)) {
        let prefix = (&*session.upload_id, index);
        let rows = store.prefix(tables::UploadChunks, prefix, None, Order::Ascending, *stored as usize)?;
        // The keys are sorted by chunk index, so one pass removes all stored chunks from the list.
        let mut present = rows.iter().map(|(key, _)| tables::UploadChunks.parts(key).2).peekable();
        file.missing.retain(|chunk| present.next_if_eq(chunk).is_none());
    }
    Ok(v1::Upload {
        upload_id: session.upload_id.clone(),
        expires_at_ms: session.expires_at_ms,
        files,
        accepts_more: true,
    })
}
