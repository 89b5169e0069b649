//! Creates files from finished uploads. Also shares and deletes files.
//!
//! A file belongs to an owner, such as a submission. The file has the same readers as its owner, and is deleted with
//! the owner.
//!
//! A file is a list of chunk digests ([`FileRecord`]), and has a hold on each of its chunks ([`Table::ChunkHolds`]). A
//! scheduled job deletes chunks that have no holds left.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{FileRecord, FileUse, UploadChunkRecord, UploadRecord};
use lectern_proto::v1::FileDeclaration;

use crate::access::prelude::*;
use crate::records::file_tree::{chunk_count, merge};
use crate::records::upload;
use crate::rules::{schedule, usage};
use crate::store::StoreError;

/// Ends an upload session and turns it into stored files that belong to `used_by_id`.
///
/// Refuses if a chunk is missing or a file doesn't match its declared digest.
pub(crate) fn finish_upload(
    tx: &mut Tx<'_, '_>,
    session: &UploadRecord,
    file_use: FileUse,
    used_by_id: &str,
) -> Result<Vec<FileRecord>> {
    let chunks = upload::chunks(&*tx.store, session)?;
    let expected: usize = session.files.iter().map(|file| chunk_count(file.size) as usize).sum();
    if chunks.len() < expected {
        let missing = expected - chunks.len();
        return Err(because::chunks_missing(&missing, &expected)
            .with("missing", missing)
            .with("chunks", expected)
            .into());
    }
    let mut rest = &chunks[..];
    let mut finished = Vec::with_capacity(session.files.len());
    for declaration in &session.files {
        let (file_chunks, others) = rest.split_at(chunk_count(declaration.size) as usize);
        rest = others;
        check_digest(declaration, file_chunks)?;
        let file = FileRecord {
            file_id: tx.ids.next_id(),
            name: declaration.name.clone(),
            size: declaration.size,
            digest: declaration.digest.clone(),
            executable: declaration.executable,
            chunk_digests: file_chunks.iter().map(|(_, chunk)| chunk.digest.clone()).collect(),
            course_id: session.course_id.clone(),
            owner_user_id: session.user_id.clone(),
            r#use: file_use.into(),
            used_by_id: used_by_id.into(),
            ..FileRecord::default()
        };
        for digest in &file.chunk_digests {
            tx.put_raw(tables::ChunkHolds, (digest, &file.file_id), Vec::new());
        }
        tx.put(tables::Files, &file.file_id, &file);
        finished.push(file);
    }
    for (key, chunk) in &chunks {
        tx.delete(tables::ChunkHolds, (&chunk.digest, &session.upload_id));
        tx.delete_row(tables::UploadChunks, key.clone());
    }
    tx.delete(tables::Uploads, &session.upload_id);
    usage::close_session(tx, session, true)?;
    Ok(finished)
}

/// Makes a student the owner of a file that the staff uploaded. The file then counts towards the student's usage.
pub(crate) fn give_to_student(tx: &mut Tx<'_, '_>, file: FileRecord, user_id: &UserId) -> StoreResult<()> {
    let file = FileRecord { owner_user_id: user_id.into(), ..file };
    tx.put(tables::Files, &file.file_id, &file);
    usage::add_owned_file(tx, &file)
}

/// Lets all team members read the files that one member submitted.
pub(crate) fn share(tx: &mut Tx<'_, '_>, file_ids: &[String], members: &BTreeSet<UserIdBuf>) -> StoreResult<()> {
    for id in file_ids {
        if let Some(mut file) = tx.store.get(tables::Files, id)? {
            let others = members.iter().filter(|member| **member != file.owner_user_id);
            file.shared_with_user_ids = others.map(UserIdBuf::to_string).collect();
            tx.put(tables::Files, id, &file);
        }
    }
    Ok(())
}

/// Deletes a file and returns its number of chunks. Chunks without other holds are deleted later.
pub(crate) fn delete_file(tx: &mut Tx<'_, '_>, file_id: &str) -> StoreResult<usize> {
    let Some(file) = tx.store.get(tables::Files, file_id)? else {
        return Ok(0);
    };
    for digest in &file.chunk_digests {
        drop_hold(tx, digest, file_id)?;
    }
    tx.delete(tables::Files, file_id);
    usage::delete_file(tx, &file)?;
    Ok(file.chunk_digests.len())
}

/// Gives the files a new owner, for example when a late-work request becomes a submission.
pub(crate) fn reassign(
    tx: &mut Tx<'_, '_>,
    file_ids: &[String],
    file_use: FileUse,
    used_by_id: &str,
) -> StoreResult<()> {
    for id in file_ids {
        if let Some(mut file) = tx.store.get(tables::Files, id)? {
            file.set_use(file_use);
            file.used_by_id = used_by_id.into();
            tx.put(tables::Files, id, &file);
        }
    }
    Ok(())
}

/// Releases a file's or upload's hold on a chunk. If that was the last hold, schedules the chunk for deletion.
pub(crate) fn drop_hold(tx: &mut Tx<'_, '_>, digest: &[u8], holder_id: &str) -> StoreResult<()> {
    tx.delete(tables::ChunkHolds, (digest, holder_id));
    if !is_held(&*tx.store, digest)? {
        schedule::at(tx, schedule::LOW_PRIORITY, digest, What::ChunkDigest(digest.into()));
    }
    Ok(())
}

/// Deletes a chunk, unless it has gained a new hold since its deletion was scheduled.
pub(crate) fn collect_chunk(tx: &mut Tx<'_, '_>, digest: &[u8]) -> StoreResult<()> {
    if !is_held(&*tx.store, digest)? {
        tx.delete(tables::Chunks, digest);
    }
    Ok(())
}

fn is_held(store: &dyn Store, digest: &[u8]) -> StoreResult<bool> {
    store.contains_prefix(tables::ChunkHolds, digest)
}

fn check_digest(declaration: &FileDeclaration, chunks: &[(Vec<u8>, UploadChunkRecord)]) -> Result<()> {
    let digest = match chunks {
        [] => blake3::hash(&[]).as_bytes().to_vec(),
        // The whole file was reused, because it has the declared digest.
        [(_, first), ..] if first.reused => return Ok(()),
        [(_, only)] => only.digest.clone(),
        _ => {
            let values = chunks.iter().map(|(_, chunk)| <[u8; 32]>::try_from(&*chunk.chaining_value));
            let values: Result<Vec<_>, _> = values.collect();
            let values = values.map_err(|problem| StoreError::Damaged {
                table: Table::UploadChunks,
                problem: format!("a chaining value: {problem}"),
            })?;
            merge(&values).as_bytes().to_vec()
        }
    };
    if digest == declaration.digest {
        return Ok(());
    }
    refuse(because::file_digest(&declaration.name))
}
