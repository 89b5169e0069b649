//! Detects conflicts between a queued item and newer work. The newer work may come from the student's other machines or
//! from their team.

use lectern_proto::v1;
use tonic::Code;

use super::{Queued, item_id, read};
use crate::submit::NewSubmission;
use crate::{Client, ClientError, Reason};

/// Fails if the cluster has work that is newer than `item`. Sending the item would then make the older work the latest
/// attempt.
pub(crate) async fn check_no_newer_work(client: &Client, item: &Queued) -> Result<(), ClientError> {
    let attempts = match list_attempts(client, item).await {
        // Ignore permanent errors here, because submitting the item will report the same error.
        Err(error) if !error.is_transient() => return Ok(()),
        attempts => attempts?,
    };
    let same = attempts.iter().rfind(|attempt| has_same_content(attempt, item));
    let same_attempt = same.map_or(0, |same| same.attempt);
    if attempts.last().is_none_or(|latest| latest.attempt == same_attempt) {
        return Ok(());
    }
    // Read the item again, because it may have changed after the outbox was listed. The user may have requeued it, or
    // the previous item may have been sent.
    let item = read(&item.place).ok().flatten().unwrap_or_else(|| item.clone());
    // Read the local clock before the cluster's clock, so that a slow response can't make an older attempt look newer
    // than the item.
    let waited_ms = item.waited_ms();
    let newest_ms = client.call(v1::WhoAmIRequest {}).await?.now_ms - waited_ms;
    // This item was already submitted, but the response was lost. Resending uses the same idempotency keys, so it won't
    // create a second attempt.
    if item.uncertain && same.is_some_and(|same| same.submitted_at_ms <= newest_ms) {
        return Ok(());
    }
    let before = item.after_attempt.max(same_attempt);
    let is_newer = |it: &&v1::Submission| it.attempt > before && it.submitted_at_ms > newest_ms;
    let Some(newer) = attempts.iter().rfind(is_newer) else { return Ok(()) };
    let (attempt, id) = (newer.attempt, &item.id);
    let message = format!(
        "attempt {attempt} was submitted from elsewhere after you queued this, and this would replace it; \
         `outbox send {id}` submits it anyway, `outbox delete {id}` deletes it"
    );
    Err(ClientError::refused(Code::FailedPrecondition, Reason::NewerWork, message))
}

/// Returns true if an attempt has the content of `item`.
pub(super) async fn is_submitted(client: &Client, item: &Queued) -> Result<bool, ClientError> {
    match list_attempts(client, item).await {
        Err(error) if !error.is_transient() => Ok(false),
        attempts => Ok(attempts?.iter().any(|attempt| has_same_content(attempt, item))),
    }
}

async fn list_attempts(client: &Client, item: &Queued) -> Result<Vec<v1::Submission>, ClientError> {
    let (mut attempts, mut page_token) = (Vec::new(), String::new());
    loop {
        let request = v1::ListAttemptsRequest {
            course: item.course.clone(),
            assignment: item.assignment.clone(),
            page_token,
            ..v1::ListAttemptsRequest::default()
        };
        let page = client.call(request).await?;
        attempts.extend(page.attempts);
        if page.next_page_token.is_empty() {
            return Ok(attempts);
        }
        page_token = page.next_page_token;
    }
}

/// Returns true if `attempt` has the same content as `item`, wherever it was submitted from.
fn has_same_content(attempt: &v1::Submission, item: &Queued) -> bool {
    let submission = NewSubmission {
        course: item.course.clone(),
        assignment: item.assignment.clone(),
        text: attempt.text.clone(),
        comment: attempt.comment.clone(),
        files: Vec::new(),
        directory: attempt.directory,
        push: None,
    };
    let file = |file: &v1::FileRef| v1::FileDeclaration {
        name: file.name.clone(),
        size: file.size,
        digest: file.digest.clone(),
        executable: file.executable,
    };
    item_id(&item.owner, &submission, &attempt.files.iter().map(file).collect::<Vec<_>>()) == item.id
}
