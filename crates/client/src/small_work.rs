//! Sends small work inside its pledge, so that submitting takes one call.
//!
//! A pledge has the same idempotency key with and without its content, and the cluster answers every try as it answered
//! the first. So it is always safe to fall back on the bare pledge (`hedge.rs`).

use bytes::Bytes;
use lectern_proto::{PLEDGED_CONTENT_BYTES, v1};
use prost::Message as _;

use crate::NewSubmission;
use crate::local::{LocalFile, read_regular};

/// Reads the work's content. Returns `None` if it is too large, or if a file has changed since it was declared. The
/// upload reports such a file.
pub(crate) async fn read(work: &NewSubmission, declarations: &[v1::FileDeclaration]) -> Option<v1::PledgedContent> {
    if work.push.is_some() || declarations.iter().map(|file| file.size).sum::<u64>() > PLEDGED_CONTENT_BYTES as u64 {
        return None;
    }

    let sources: Vec<_> = work.files.iter().cloned().zip(declarations.iter().cloned()).collect();
    let read_all = move || sources.iter().map(|(file, declared)| read_file(file, declared)).collect::<Option<Vec<_>>>();
    let files = tokio::task::spawn_blocking(read_all).await.ok()??;

    let content = v1::PledgedContent { files, text: work.text.clone(), comment: work.comment.clone() };
    (content.encoded_len() <= PLEDGED_CONTENT_BYTES).then_some(content)
}

fn read_file(file: &LocalFile, declared: &v1::FileDeclaration) -> Option<Bytes> {
    let data = read_regular(&file.path, declared.size).ok()?;
    (blake3::hash(&data).as_bytes()[..] == declared.digest[..]).then(|| data.into())
}

/// Adds the text and the comment, which the response to a pledge leaves out.
pub(crate) fn with_texts(mut response: v1::SubmitResponse, work: &NewSubmission) -> v1::SubmitResponse {
    if let Some(submission) = &mut response.submission {
        submission.text.clone_from(&work.text);
        submission.comment.clone_from(&work.comment);
    }
    if let Some(request) = &mut response.extension_request {
        request.text.clone_from(&work.text);
        request.comment.clone_from(&work.comment);
    }
    response
}
