//! Stored files and their owners.

use lectern_proto::internal::v1::FileRecord;
use lectern_proto::v1;

use crate::store::{Store, StoreExt, StoreResult, tables};

/// Returns the user ids of the file's submitter and their team members.
pub(crate) fn owners(file: &FileRecord) -> impl Iterator<Item = &String> {
    std::iter::once(&file.owner_user_id).chain(&file.shared_with_user_ids)
}

/// Returns the API reference to a file. If the file no longer exists, only the id is set.
pub fn file_ref(store: &dyn Store, file_id: &str) -> StoreResult<v1::FileRef> {
    let file: FileRecord = store.get(tables::Files, file_id)?.unwrap_or_default();
    Ok(v1::FileRef {
        file_id: file_id.into(),
        name: file.name,
        size: file.size,
        digest: file.digest,
        executable: file.executable,
    })
}

/// Returns the API references to the given files, in the same order.
pub fn file_refs(store: &dyn Store, file_ids: &[String]) -> StoreResult<Vec<v1::FileRef>> {
    file_ids.iter().map(|id| file_ref(store, id)).collect()
}

/// Returns a chunk, unless this node's copy is unreadable or damaged. Nodes can differ in this, so commands must not
/// call it.
pub(crate) fn intact_chunk(store: &dyn Store, digest: &[u8]) -> Option<Vec<u8>> {
    store.get_raw(tables::Chunks, digest).ok().flatten().filter(|chunk| blake3::hash(chunk).as_bytes() == digest)
}
