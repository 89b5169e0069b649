//! Sends small work inside its pledge, so that submitting takes one call.
//!
//! A pledge has the same idempotency key with and without its content, and the cluster answers every try as it answered
//! the first. So it is always safe to fall back on the bare pledge.

use std::time::Duration;

use bytes::Bytes;
use lectern_proto::{PLEDGED_CONTENT_BYTES, v1};
use lectern_rpc::Call as _;
use prost::Message;
use tokio::time::Instant;

use crate::attempt::RawRequest;
use crate::connection::Connection;
use crate::local::{LocalFile, read_regular};
use crate::{Client, ClientError, NewSubmission};

/// Content up to this size fits into TCP's initial window, so it hardly delays the pledge.
const LIGHT_CONTENT_BYTES: usize = 8 << 10;
/// How long larger content may delay the pledge, whose arrival sets the submission time.
const BARE_PLEDGE_AFTER: Duration = Duration::from_secs(1);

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

/// Returns true if the request is a pledge that a slow link can hold up.
pub(crate) fn is_heavy_pledge(raw: &RawRequest) -> bool {
    raw.path == v1::PledgeRequest::PATH && raw.request.len() > LIGHT_CONTENT_BYTES
}

/// Returns the bare form of an encoded pledge.
pub(crate) fn without_content(raw: &RawRequest) -> Option<RawRequest> {
    let pledge = v1::PledgeRequest::decode(raw.request.clone()).ok()?;
    let bare = v1::PledgeRequest { content: None, ..pledge };
    Some(RawRequest { request: bare.encode_to_vec().into(), key: raw.key.clone(), ..*raw })
}

/// Sends a pledge. If a slow link holds up its content, also sends the bare pledge over another connection.
pub(crate) async fn send(
    client: &Client,
    key: &str,
    request: v1::PledgeRequest,
) -> Result<v1::PledgeResponse, ClientError> {
    if request.content.as_ref().map_or(0, Message::encoded_len) <= LIGHT_CONTENT_BYTES {
        return client.call_with_key(key, request).await;
    }

    let bare = v1::PledgeRequest { content: None, ..request.clone() };
    // Only an open app's pledge leaves at once, on a connection that is known beforehand.
    let connection = if client.stays_open() { client.nodes().pick(false, &[]).connection() } else { None };
    let send_bare = async {
        content_is_stuck(connection.as_deref()).await;
        client.with_longer_timeouts()?.call_with_key(key, bare).await
    };
    tokio::select! {
        response = client.call_with_key(key, request) => response,
        Ok(response) = Box::pin(send_bare) => Ok(response),
    }
}

/// Returns after [`BARE_PLEDGE_AFTER`], unless the content has crossed `connection` by then. If only the cluster is slow, a
/// bare pledge would gain no time, and turn one call into an upload.
async fn content_is_stuck(connection: Option<&Connection>) {
    let limit = Instant::now() + BARE_PLEDGE_AFTER;
    tokio::time::sleep(BARE_PLEDGE_AFTER / 2).await;

    // A ping can't overtake the content on its connection.
    if let Some(connection) = connection
        && tokio::time::timeout_at(limit, connection.ping()).await == Ok(true)
    {
        std::future::pending::<()>().await;
    }
    tokio::time::sleep_until(limit).await;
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
