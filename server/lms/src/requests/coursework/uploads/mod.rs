//! Upload sessions. A client declares its files, uploads their chunks in any order, and then uses all the files in one
//! command, such as a submission.
//!
//! * A session belongs to the user who opened it. The session expires after [`limits::UPLOAD_WINDOW_MS`], but is
//!   extended while chunks keep arriving, and while the cluster can't take them.
//! * Every chunk must be uploaded in full *to this session*. Knowing a digest is not enough, so a student can't use the
//!   digest on someone else's receipt to claim that person's work. Identical chunks are stored once, but clients can't
//!   observe this. The one exception is a student's own previous attempt (`rules/reused_files/`).
//! * The declared file sizes count against the quotas as soon as the session opens (`usage/`).
//!
//! `rules/stored_files.rs` turns a complete session into files.
//!
//! Chunks travel in unary calls rather than one stream, so that an upload survives a failover. A session's time is
//! limited, because a student could otherwise declare several versions and upload the best one after the deadline.

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{CourseRecord, UploadChunkRecord, UploadPurpose, UploadRecord};
use lectern_proto::v1::{self, FileDeclaration};
use prost::bytes::Bytes;

use crate::access::prelude::*;
use crate::records::file_tree::{chaining_value, chunk_count, chunk_length};
use crate::records::{dates, file, file_names, upload};
use crate::rules::{schedule, stored_files, usage};
use crate::store::refusal::Failure;

pub(crate) struct NewSession<'a> {
    /// The course whose quota is charged.
    pub course: &'a CourseRecord,
    /// Whether the upload is course material from staff or a student's submission.
    pub purpose: UploadPurpose,
    /// The assignment's id for a submission, otherwise empty.
    pub assignment_id: &'a AssignmentId,
    /// The pledge's id for a submission, otherwise empty.
    pub pledge_id: &'a str,
    /// Whether file names may contain directories.
    pub directory: bool,
    /// The name, size and digest of each file.
    pub files: &'a [FileDeclaration],
}

/// Opens a session for the caller, after checking file names, sizes and quotas.
pub(crate) fn open_session(tx: &mut Tx<'_, '_>, params: &NewSession<'_>) -> Result<UploadRecord> {
    let session = UploadRecord {
        upload_id: tx.ids.next_id(),
        user_id: tx.actor.user()?.user_id.clone(),
        course_id: params.course.course_id.clone(),
        purpose: params.purpose.into(),
        assignment_id: params.assignment_id.into(),
        pledge_id: params.pledge_id.into(),
        stored_chunks: vec![0; params.files.len()],
        files: check_declarations(params.files, params.directory)?,
        push: None,
        created_at_ms: tx.now_ms(),
        expires_at_ms: tx.now_ms() + limits::UPLOAD_WINDOW_MS,
    };
    usage::open_session(tx, params.course, &session)?;
    let what = What::UploadId(session.upload_id.clone());
    schedule::at(tx, session.expires_at_ms, session.upload_id.as_bytes(), what);
    tx.put(tables::Uploads, &session.upload_id, &session);
    Ok(session)
}

/// Opens a session for materials and attachments. Only the course's staff can call this.
pub(crate) fn begin_upload(tx: &mut Tx<'_, '_>, request: &v1::BeginUploadRequest) -> Result<v1::BeginUploadResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let session = open_session(
        tx,
        &NewSession {
            course: &access.course,
            purpose: UploadPurpose::Course,
            assignment_id: AssignmentId::EMPTY,
            pledge_id: "",
            directory: request.directory,
            files: &request.files,
        },
    )?;
    Ok(v1::BeginUploadResponse { upload: Some(upload::to_proto(tx.store, &session)?) })
}

/// Stores chunks in one of the caller's sessions. Sending the same chunk again has no effect.
pub(crate) fn put_chunk(tx: &mut Tx<'_, '_>, request: &v1::PutChunkRequest) -> Result<v1::PutChunkResponse> {
    let mut session = own_session(tx, &request.upload_id)?;
    require_role(tx, &session)?;
    let first = v1::PackedChunk {
        file_index: request.file_index,
        chunk_index: request.chunk_index,
        data: request.data.clone(),
        digest: request.digest.clone(),
    };
    let mut has_changed = false;
    for chunk in std::iter::once(&first).chain(&request.more) {
        has_changed |= add_chunk(tx, &mut session, chunk)?;
    }
    if has_changed {
        tx.put(tables::Uploads, &session.upload_id, &session);
    }
    let file_index = request.file_index as usize;
    let missing_in_file = chunk_count(session.files[file_index].size) - session.stored_chunks[file_index];
    Ok(v1::PutChunkResponse { missing_in_file })
}

/// Stores files of at most one chunk each in a new session, which the same command must finish.
pub(crate) fn put_whole_files(tx: &mut Tx<'_, '_>, session: &mut UploadRecord, files: &[Bytes]) -> Result<()> {
    for (file_index, data) in (0_u32..).zip(files) {
        let Some(declaration) = session.files.get(file_index as usize) else {
            return refuse(because::no_file_in_upload(&(file_index as usize)));
        };
        // An empty file has no chunk.
        if data.is_empty() {
            continue;
        }

        let digest = declaration.digest.clone();
        let chunk = v1::PackedChunk { file_index, chunk_index: 0, data: data.clone(), digest };
        check_chunk(declaration, &chunk, false)?;
        store_chunk(tx, session, &chunk);
        session.stored_chunks[file_index as usize] += 1;
    }
    Ok(())
}

/// Returns false if the session already has the chunk.
fn add_chunk(tx: &mut Tx<'_, '_>, session: &mut UploadRecord, chunk: &v1::PackedChunk) -> Result<bool> {
    let file_index = chunk.file_index as usize;
    let Some(declaration) = session.files.get(file_index) else {
        return refuse(because::no_file_in_upload(&file_index));
    };
    check_chunk(declaration, chunk, tx.chunk_is_checked)?;
    match tx.store.get(tables::UploadChunks, (&session.upload_id, chunk.file_index, chunk.chunk_index))? {
        Some(stored) if stored.digest == chunk.digest => {
            if stored.reused {
                // The client sends a reused chunk if a node has found its copy damaged.
                tx.put_raw(tables::Chunks, &stored.digest, chunk.data.to_vec());
            }
            Ok(false)
        }
        Some(_) => refuse(because::chunk_changed(&chunk.chunk_index, &declaration.name)),
        None => {
            session.stored_chunks[file_index] += 1;
            extend_session(tx, session)?;
            store_chunk(tx, session, chunk);
            Ok(true)
        }
    }
}

/// Returns one of the caller's sessions, with the chunks that are still missing. These include reused chunks whose copy
/// on this node is damaged, so that new work never depends on such a copy.
pub fn get_upload(view: &View<'_>, request: &v1::GetUploadRequest) -> Result<v1::GetUploadResponse> {
    let session = find_own(view.store, view.actor.user()?.id(), &request.upload_id)?;
    let mut upload = upload::to_proto(view.store, &session)?;
    for (key, chunk) in upload::chunks(view.store, &session)? {
        if chunk.reused
            && file::intact_chunk(view.store, &chunk.digest).is_none()
            && let ([file_index, chunk_index], []) = key[session.upload_id.len()..].as_chunks::<4>()
        {
            upload.files[u32::from_be_bytes(*file_index) as usize].missing.push(u32::from_be_bytes(*chunk_index));
        }
    }
    Ok(v1::GetUploadResponse { upload: Some(upload) })
}

/// Returns one of the caller's sessions. Refuses if it has expired.
pub(crate) fn own_session(tx: &Tx<'_, '_>, upload_id: &str) -> Result<UploadRecord> {
    let session = find_own(&*tx.store, tx.actor.user()?.id(), upload_id)?;
    if upload::expiry_ms(&*tx.store, session.expires_at_ms, tx.now_ms())? < tx.now_ms() {
        return refuse(because::upload_expired());
    }
    Ok(session)
}

/// Returns one of the caller's sessions. Refuses unless the session was opened for this course's materials or
/// attachments.
pub(crate) fn course_session(tx: &Tx<'_, '_>, course_id: &CourseId, upload_id: &str) -> Result<UploadRecord> {
    let session = own_session(tx, upload_id)?;
    if session.purpose() == UploadPurpose::Course && session.course_id == course_id {
        return Ok(session);
    }
    Err(not_found(upload_id))
}

/// Discards a session and releases its chunks. Returns the number of chunks.
pub(crate) fn drop_session(tx: &mut Tx<'_, '_>, session: &UploadRecord) -> StoreResult<usize> {
    let chunks = upload::chunks(tx.store, session)?;
    for (key, chunk) in &chunks {
        stored_files::drop_hold(tx, &chunk.digest, &session.upload_id)?;
        tx.delete_row(tables::UploadChunks, key.clone());
    }
    tx.delete(tables::Uploads, &session.upload_id);
    usage::close_session(tx, session, false)?;
    Ok(chunks.len())
}

fn find_own(store: &dyn Store, user_id: &UserId, upload_id: &str) -> Result<UploadRecord> {
    let session = store.get(tables::Uploads, upload_id)?;
    session.filter(|session| session.user_id == user_id).ok_or_else(|| not_found(upload_id))
}

fn not_found(upload_id: &str) -> Failure {
    because::no_upload(&upload_id).into()
}

/// Checks that the caller still has the course role that the session requires.
fn require_role(tx: &Tx<'_, '_>, session: &UploadRecord) -> Result<()> {
    let access = CourseAccess::open(&*tx.store, &tx.actor, &session.course_id)?;
    access.require_open()?;
    match session.purpose() {
        UploadPurpose::Submission => access.require_student(),
        UploadPurpose::PublicRun => Ok(()),
        UploadPurpose::Course | UploadPurpose::Unspecified => access.require_staff(),
    }
}

fn check_declarations(files: &[FileDeclaration], directory: bool) -> Result<Vec<FileDeclaration>> {
    if files.is_empty() {
        return refuse(because::no_files());
    }
    if files.len() > limits::FILES_PER_UPLOAD {
        return refuse(because::too_many_files(&files.len(), &limits::FILES_PER_UPLOAD));
    }
    let names = file_names::check(files.iter().map(|file| &*file.name), directory)?;
    for file in files {
        if file.digest.len() != blake3::OUT_LEN {
            return refuse(because::bad_file_digest(&file.name));
        }
        if file.size > limits::FILE_BYTES {
            return Err(too_large(&file.name, file.size, limits::FILE_BYTES));
        }
    }
    let total: u64 = files.iter().map(|file| file.size).sum();
    if total > limits::UPLOAD_BYTES {
        let limit = limits::UPLOAD_BYTES;
        return Err(because::upload_too_large(&total, &limit).with("limit", limit).with("actual", total).into());
    }
    let checked = names.into_iter().zip(files);
    let declare = |(name, file): (String, &FileDeclaration)| FileDeclaration { name, ..file.clone() };
    Ok(checked.map(declare).collect())
}

/// Builds the refusal for a file that exceeds the size limit.
pub(crate) fn too_large(name: &str, size: u64, limit: u64) -> Failure {
    because::file_is_too_large(&name, &size, &limit).with("name", name).with("limit", limit).with("actual", size).into()
}

fn check_chunk(declaration: &FileDeclaration, request: &v1::PackedChunk, digest_verified: bool) -> Result<()> {
    let (name, index) = (&declaration.name, request.chunk_index);
    if index >= chunk_count(declaration.size) {
        return refuse(because::no_chunk(&name, &index));
    }
    let length = chunk_length(declaration.size, index);
    if request.data.len() as u64 != length {
        return refuse(because::bad_chunk_length(&index, &name, &request.data.len(), &length));
    }
    if !digest_verified && blake3::hash(&request.data).as_bytes()[..] != request.digest[..] {
        return refuse(because::chunk_digest(&index, &name));
    }
    Ok(())
}

/// Extends a session and its pledge when a chunk arrives in the second half of the upload window. Extending on every
/// chunk would rewrite the pledge each time.
///
/// A session's total lifetime is limited. The limit is one upload window, plus the time needed to send all the files
/// over the slowest supported connection.
fn extend_session(tx: &mut Tx<'_, '_>, session: &mut UploadRecord) -> StoreResult<()> {
    let now_ms = tx.now_ms();
    if session.expires_at_ms - now_ms > limits::UPLOAD_WINDOW_MS / 2 {
        return Ok(());
    }
    let transfer_ms = i64::try_from(usage::declared_bytes(session) / limits::MIN_UPLOAD_BYTES_PER_MS).unwrap_or(0);
    let longest_ms = session.created_at_ms + limits::UPLOAD_WINDOW_MS + transfer_ms;
    let last_ms = dates::extend_by_outages(tx.store, session.created_at_ms, longest_ms)?;
    let until_ms = last_ms.min(now_ms + limits::UPLOAD_WINDOW_MS);
    if until_ms <= dates::after_outages(tx.store, session.expires_at_ms)? {
        return Ok(());
    }
    session.expires_at_ms = until_ms;
    let key = (session.assignment_id(), session.user_id(), &*session.pledge_id);
    if let Some(mut pledge) = tx.store.get(tables::Pledges, key)? {
        pledge.expires_at_ms = until_ms;
        tx.put(tables::Pledges, key, &pledge);
    }
    Ok(())
}

fn store_chunk(tx: &mut Tx<'_, '_>, session: &UploadRecord, request: &v1::PackedChunk) {
    let chunk = UploadChunkRecord {
        digest: request.digest.clone(),
        chaining_value: chaining_value(request.chunk_index, &request.data).to_vec(),
        reused: false,
    };
    tx.put(tables::UploadChunks, (&session.upload_id, request.file_index, request.chunk_index), &chunk);
    tx.put_raw(tables::ChunkHolds, (&chunk.digest, &session.upload_id), Vec::new());
    // The stored copy may be damaged, and new work must not depend on it.
    tx.put_raw(tables::Chunks, &chunk.digest, request.data.to_vec());
}

#[cfg(test)]
mod tests;
