//! The file service. Uploads go through the log in chunks, and downloads are streamed from this node's state.

use lectern_lms::files::{Content, Download};
use lectern_lms::{Reason, Refusal, StoreError, Table, files, materials};
use lectern_proto::internal::v1::command::Body;
use lectern_proto::{CHUNK_BYTES, v1};
use prost::Message as _;
use tonic::{Request, Response, Status};

use super::materials::excerpt;
use crate::services::metadata::Caller;
use crate::services::stream::{self, DeferredPermit, ResponseStream};
use crate::services::{Api, errors};

/// The gRPC methods.
impl Api {
    pub(in crate::services) async fn put_chunk(
        &self,
        request: Request<v1::PutChunkRequest>,
    ) -> Result<Response<v1::PutChunkResponse>, Status> {
        check_chunk(request.get_ref())?;
        self.at_leader(request, async |caller, request| {
            let _share = self.reserve_for_write(&caller, request.encoded_len()).await?;
            let _place = self.chunks.enter().await?;
            self.propose(&caller, Body::PutChunk(request)).await
        })
        .await
    }

    pub(in crate::services) async fn read_file_pages(
        &self,
        request: Request<v1::ReadFilePagesRequest>,
    ) -> Result<Response<v1::ReadPagesResponse>, Status> {
        let caller = Caller::of(&request)?;
        let v1::ReadFilePagesRequest { file_id, first_page, page_count } = request.into_inner();
        let file = self.query(&caller, move |view| files::open_file(view, &file_id)).await?;
        let pages = self.file_pages(caller.token_id, materials::kind_of(&file.name), &file).await?;
        Ok(Response::new(excerpt(&pages, first_page, page_count)))
    }

    pub(in crate::services) async fn download(
        &self,
        request: Request<v1::DownloadRequest>,
    ) -> Result<Response<ResponseStream<v1::DownloadResponse>>, Status> {
        let caller = Caller::of(&request)?;
        let v1::DownloadRequest { file_id, offset } = request.into_inner();
        let wanted = file_id.clone();
        let asked = self
            .query(&caller, move |view| Ok((view.actor.user_id().to_string(), files::open_download(view, &wanted)?)));
        let (user_id, Download { file, content }) = asked.await?;
        // Acquire a slot in the per-account quota first, so that one account can't fill the download queue.
        let share = self.downloads_per_account.take(&user_id)?;
        let first = first_chunk(file.size, offset)?;
        let (api, turn) = (self.clone(), DeferredPermit::default());
        Ok(stream::spawn(self.stopping(), (share, turn.clone()), async move |out| {
            let mut about = Some(file);
            let nothing_yet = v1::DownloadResponse { file: about.clone(), data: Vec::new() };
            turn.wait(&api.downloads, &out, &nothing_yet).await?;
            match content {
                Content::Chunks(digests) => {
                    for digest in digests.iter().skip(first) {
                        let data = api.read_chunk_as_user(&caller.token_id, &file_id, digest).await?;
                        out.send(v1::DownloadResponse { file: about.take(), data }).await?;
                    }
                }
                Content::Redacted => {
                    let page = api.query_local(&caller.token_id, move |view| files::read_redacted(view, &file_id));
                    for data in page.await?.chunks(CHUNK_BYTES).skip(first) {
                        out.send(v1::DownloadResponse { file: about.take(), data: data.to_vec() }).await?;
                    }
                }
            }
            if about.is_some() {
                out.send(v1::DownloadResponse { file: about, data: Vec::new() }).await?;
            }
            Ok(())
        }))
    }
}

impl Api {
    /// Reads a file chunk on behalf of the token's owner. Permissions are checked for every chunk, so a download in
    /// progress ends if the user loses the required role.
    pub(in crate::services) async fn read_chunk_as_user(
        &self,
        token_id: &[u8],
        file_id: &str,
        digest: &[u8],
    ) -> Result<Vec<u8>, Status> {
        let (file_id, digest) = (file_id.to_owned(), digest.to_vec());
        self.query_local(token_id, move |view| {
            files::open_file(view, &file_id)?;
            let chunk = view
                .store
                .value(Table::Chunks, &digest)
                .map_err(|error| StoreError::Damaged { table: Table::Chunks, problem: error.to_string() })?
                .ok_or_else(|| Refusal::new(Reason::NotFound, "the file was deleted while it was being read"))?;
            verify_digest(chunk, &digest)
        })
        .await
    }
}

/// Returns the chunk if it matches its digest. This detects disk corruption.
pub(in crate::services) fn verify_digest(chunk: Vec<u8>, digest: &[u8]) -> lectern_lms::Result<Vec<u8>> {
    if blake3::hash(&chunk).as_bytes() == digest {
        return Ok(chunk);
    }
    Err(StoreError::Damaged { table: Table::Chunks, problem: "a chunk does not match its digest".into() }.into())
}

/// Returns the index of the chunk that starts at `offset`. The offset must be a chunk boundary or the end of the file.
fn first_chunk(size: u64, offset: u64) -> Result<usize, Status> {
    let refused = |message: &str| Err(errors::refused(Reason::InvalidArgument, message));
    if offset > size {
        return refused("offset is after the end of the file");
    }
    match usize::try_from(offset.div_ceil(CHUNK_BYTES as u64)) {
        Ok(chunk) if offset == size || offset.is_multiple_of(CHUNK_BYTES as u64) => Ok(chunk),
        _ => refused("offset must be a multiple of 262144"),
    }
}

/// Checks an uploaded chunk's size and digest, so that a damaged chunk never enters the log.
fn check_chunk(request: &v1::PutChunkRequest) -> Result<(), Status> {
    if request.more.len() >= lectern_lms::limits::FILES_PER_UPLOAD {
        return Err(errors::refused(Reason::InvalidArgument, "a call has more chunks than an upload has files"));
    }
    let more = request.more.iter().map(|chunk| (&chunk.data, &chunk.digest));
    let mut bytes = 0;
    for (data, digest) in std::iter::once((&request.data, &request.digest)).chain(more) {
        bytes += data.len();
        if data.is_empty() || bytes > CHUNK_BYTES {
            return Err(errors::refused(
                Reason::InvalidArgument,
                "a chunk has 1 to 262144 bytes, and so has a whole call",
            ));
        }
        if blake3::hash(data).as_bytes() != digest.as_slice() {
            return Err(errors::refused(Reason::DigestMismatch, "a chunk arrived damaged; send it again"));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    const CHUNK: u64 = CHUNK_BYTES as u64;

    #[test]
    fn download_offset_must_be_chunk_boundary() {
        let size = 2 * CHUNK + 5;
        for (offset, chunk) in [(0, 0), (CHUNK, 1), (2 * CHUNK, 2), (2 * CHUNK + 5, 3)] {
            assert_eq!(first_chunk(size, offset).unwrap(), chunk);
        }
        for offset in [1, CHUNK + 1, 2 * CHUNK + 6, 3 * CHUNK, u64::MAX] {
            assert!(first_chunk(size, offset).is_err(), "{offset}");
        }
        assert_eq!(first_chunk(0, 0).unwrap(), 0);
    }

    #[test]
    fn rejects_chunk_with_bad_digest_or_size() {
        let data = vec![7; 100];
        let digest = blake3::hash(&data).as_bytes().to_vec();
        let good = v1::PutChunkRequest { data: data.into(), digest, ..v1::PutChunkRequest::default() };
        assert!(check_chunk(&good).is_ok());
        assert!(check_chunk(&v1::PutChunkRequest { digest: vec![0; 32], ..good.clone() }).is_err());
        let more = vec![v1::PackedChunk { data: good.data.slice(..1), ..v1::PackedChunk::default() }];
        assert!(check_chunk(&v1::PutChunkRequest { more, ..good.clone() }).is_err());
        assert!(check_chunk(&v1::PutChunkRequest { data: vec![].into(), ..good.clone() }).is_err());
        assert!(check_chunk(&v1::PutChunkRequest { data: vec![0; CHUNK_BYTES + 1].into(), ..good }).is_err());
    }

    #[test]
    fn detects_corrupt_stored_chunk() {
        assert!(verify_digest(vec![1], blake3::hash(&[1]).as_bytes()).is_ok());
        assert!(verify_digest(vec![2], blake3::hash(&[1]).as_bytes()).is_err());
    }
}
