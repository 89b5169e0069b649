//! Saves a student from uploading files that their previous attempt already has.
//!
//! Only files that the student owns are reused, alone or with a team. A skipped upload therefore never reveals what
//! somebody else has submitted.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{UploadChunkRecord, UploadRecord};

use crate::access::prelude::*;
use crate::records::{file, submission};

/// Adds the chunks of unchanged files to a submission's new session, and returns the updated session.
pub(crate) fn add_to(tx: &mut Tx<'_, '_>, mut session: UploadRecord) -> StoreResult<UploadRecord> {
    let Some(previous) = submission::latest(&*tx.store, session.assignment_id(), session.user_id())? else {
        return Ok(session);
    };
    let mut owned = BTreeMap::new();
    for file_id in &previous.file_ids {
        if let Some(stored) = tx.store.get(tables::Files, file_id)?
            && file::owners(&stored).any(|owner| *owner == session.user_id)
        {
            owned.insert((stored.digest, stored.size), stored.chunk_digests);
        }
    }
    let mut reused_bytes = 0;
    for (file_index, declaration) in (0_u32..).zip(&session.files) {
        let Some(digests) = owned.get(&(declaration.digest.clone(), declaration.size)) else { continue };
        if reused_bytes + declaration.size > limits::REUSED_BYTES {
            continue;
        }
        reused_bytes += declaration.size;
        for (chunk_index, digest) in (0_u32..).zip(digests) {
            let chunk = UploadChunkRecord { digest: digest.clone(), chaining_value: Vec::new(), reused: true };
            tx.put(tables::UploadChunks, (&session.upload_id, file_index, chunk_index), &chunk);
            tx.put_raw(tables::ChunkHolds, (digest, &session.upload_id), Vec::new());
            session.stored_chunks[file_index as usize] += 1;
        }
    }
    if reused_bytes > 0 {
        tx.put(tables::Uploads, &session.upload_id, &session);
    }
    Ok(session)
}

#[cfg(test)]
mod tests;
