//! Test helpers that upload files and submit work the way a client does.

use crate::fixture::{Class, RunResult, cs101, on};
use crate::store::prelude::*;
use crate::store::tables::Table;
use crate::store::{StoreExt, tables};
use lectern_proto::CHUNK_BYTES;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{Advance, CourseRecord};
use lectern_proto::v1::{self, FileDeclaration};

/// Returns `length` pseudorandom bytes, determined by `seed`.
pub(crate) fn bytes(seed: u8, length: usize) -> Vec<u8> {
    let mut data = vec![0; length];
    blake3::Hasher::new().update(&[seed]).finalize_xof().fill(&mut data);
    data
}

/// Builds the declaration (name, size and digest) that a client sends for a file.
pub(crate) fn declare(name: &str, data: &[u8]) -> FileDeclaration {
    let digest = blake3::hash(data).as_bytes().to_vec();
    FileDeclaration { name: name.into(), size: data.len() as u64, digest, executable: false }
}

/// Builds the request that uploads one chunk of a file.
pub(crate) fn chunk(upload_id: &str, file_index: u32, chunk_index: u32, data: &[u8]) -> v1::PutChunkRequest {
    let data = data.chunks(CHUNK_BYTES).nth(chunk_index as usize).unwrap_or_default().to_vec();
    let digest = blake3::hash(&data).as_bytes().to_vec();
    v1::PutChunkRequest {
        upload_id: upload_id.into(),
        file_index,
        chunk_index,
        data: data.into(),
        digest,
        more: Vec::new(),
    }
}

impl Class {
    pub(crate) fn begin_upload(&mut self, who: &str, files: &[(&str, &[u8])]) -> RunResult<v1::Upload> {
        let files = files.iter().map(|(name, data)| declare(name, data)).collect();
        Ok(self.send(who, v1::BeginUploadRequest { files, ..cs101() })?.upload.unwrap())
    }

    /// Uploads files whose names may be paths, and returns the upload id.
    pub(crate) fn upload_directory(&mut self, who: &str, files: &[(&str, &[u8])]) -> String {
        let declared = files.iter().map(|(name, data)| declare(name, data)).collect();
        let request = v1::BeginUploadRequest { files: declared, directory: true, ..cs101() };
        let upload = self.send(who, request).unwrap().upload.unwrap();
        self.send_chunks(who, &upload, files);
        upload.upload_id
    }

    pub(crate) fn put_chunk(&mut self, who: &str, request: v1::PutChunkRequest) -> RunResult<u32> {
        Ok(self.send(who, request)?.missing_in_file)
    }

    /// Uploads every chunk of every file.
    pub(crate) fn send_chunks(&mut self, who: &str, upload: &v1::Upload, files: &[(&str, &[u8])]) {
        for (file_index, (_, data)) in (0..).zip(files) {
            for chunk_index in 0..crate::records::file_tree::chunk_count(data.len() as u64) {
                self.put_chunk(who, chunk(&upload.upload_id, file_index, chunk_index, data)).unwrap();
            }
        }
    }

    /// Uploads files as a staff member and returns the upload id.
    pub(crate) fn upload(&mut self, who: &str, files: &[(&str, &[u8])]) -> String {
        let upload = self.begin_upload(who, files).unwrap();
        self.send_chunks(who, &upload, files);
        upload.upload_id
    }

    pub(crate) fn pledge(&mut self, who: &str, assignment: &str, files: &[(&str, &[u8])]) -> RunResult<v1::Pledge> {
        let files = files.iter().map(|(name, data)| declare(name, data)).collect();
        self.pledge_declared(who, assignment, files)
    }

    pub(crate) fn pledge_declared(
        &mut self,
        who: &str,
        assignment: &str,
        files: Vec<FileDeclaration>,
    ) -> RunResult<v1::Pledge> {
        Ok(self.send(who, v1::PledgeRequest { files, ..on(assignment) })?.pledge.unwrap())
    }

    /// Pledges and uploads a file without submitting it. Returns the pledge id.
    pub(crate) fn pledge_and_send(&mut self, who: &str, assignment: &str) -> String {
        let files: &[(&str, &[u8])] = &[("a", b"bytes")];
        let pledge = self.pledge(who, assignment, files).unwrap();
        self.send_chunks(who, pledge.upload.as_ref().unwrap(), files);
        pledge.pledge_id
    }

    /// Submits text, or the pledged files if `pledge_id` is not empty.
    pub(crate) fn submit(
        &mut self,
        who: &str,
        assignment: &str,
        text: &str,
        pledge_id: &str,
    ) -> RunResult<v1::SubmitResponse> {
        self.world.run(who, submit_body(assignment, text, pledge_id))
    }

    /// Pledges, uploads and submits files.
    pub(crate) fn submit_files(
        &mut self,
        who: &str,
        assignment: &str,
        files: &[(&str, &[u8])],
    ) -> RunResult<v1::SubmitResponse> {
        let pledge = self.pledge(who, assignment, files)?;
        self.send_chunks(who, pledge.upload.as_ref().unwrap(), files);
        self.submit(who, assignment, "", &pledge.pledge_id)
    }

    /// Advances the clock and runs jobs until no more are due.
    pub(crate) fn advance(&mut self, milliseconds: i64) {
        self.world.now_ms += milliseconds;
        loop {
            self.send("", Advance::default()).unwrap();
            let next = crate::jobs::next_due(&self.world.store).unwrap();
            if next.is_none_or(|due| due > self.world.now_ms) {
                break;
            }
        }
    }

    /// Simulates a new leader taking over after the cluster had no leader for `milliseconds`.
    pub(crate) fn end_outage(&mut self, milliseconds: i64) {
        let leaderless_since_ms = Some(self.world.now_ms - milliseconds);
        self.send("", Advance { leaderless_since_ms, disks_full: None }).unwrap();
    }

    /// Simulates the leader's report that the disks have filled up, or have space again.
    pub(crate) fn set_disks_full(&mut self, is_full: bool) {
        self.send("", Advance { disks_full: Some(is_full), ..Advance::default() }).unwrap();
    }

    pub(crate) fn change_course(&mut self, change: impl FnOnce(&mut CourseRecord)) {
        let key = CourseId::new(&self.course_id);
        let mut course: CourseRecord = self.world.store.get(tables::Courses, key).unwrap().unwrap();
        change(&mut course);
        self.put(Table::Courses, tables::Courses.key(key), &course);
    }
}

pub(crate) fn submit_body(assignment: &str, text: &str, pledge_id: &str) -> Body {
    Body::Submit(v1::SubmitRequest { text: text.into(), pledge_id: pledge_id.into(), ..on(assignment) })
}
