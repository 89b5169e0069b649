//! Submits work that arrives inside its pledge. It passes the same checks as a pledge, an upload and a submission.

use lectern_proto::internal::v1::{PledgeRecord, UploadRecord};
use lectern_proto::v1;

use super::{SubmissionTarget, accept_work, check_texts, require_pledged};
use crate::access::prelude::*;
use crate::requests::coursework::uploads;
use crate::rules::new_attempt::Work;

/// Fulfils a new pledge, which is never stored, with its content.
pub(super) fn submit(
    tx: &mut Tx<'_, '_>,
    target: &SubmissionTarget,
    pledge: PledgeRecord,
    mut session: UploadRecord,
    content: &v1::PledgedContent,
) -> Result<v1::PledgeResponse> {
    check_texts(target, &content.text, &content.comment)?;
    require_pledged("text", &content.text, &pledge.text_digest)?;
    require_pledged("comment", &content.comment, &pledge.comment_digest)?;
    uploads::put_whole_files(tx, &mut session, &content.files)?;

    let fulfilled = v1::Pledge {
        pledge_id: pledge.pledge_id.clone(),
        pledged_at_ms: pledge.pledged_at_ms,
        after_lock: pledge.after_lock,
        ..v1::Pledge::default()
    };
    let work = Work {
        text: content.text.clone(),
        session: Some(session.clone()),
        directory: pledge.directory,
        comment: content.comment.clone(),
        at_ms: pledge.pledged_at_ms,
    };
    let mut submitted = accept_work(tx, target, work, Some(pledge))?;
    revert_session(tx, &session);

    // The response is stored for retries, and the client already has the texts.
    let attempt = submitted.submission.iter_mut().flat_map(|it| [&mut it.text, &mut it.comment]);
    let late_work = submitted.extension_request.iter_mut().flat_map(|it| [&mut it.text, &mut it.comment]);
    attempt.chain(late_work).for_each(String::clear);

    Ok(v1::PledgeResponse { pledge: Some(fulfilled), submitted: Some(submitted) })
}

/// Keeps the rows of a session that began and ended in this command away from the disk.
fn revert_session(tx: &mut Tx<'_, '_>, session: &UploadRecord) {
    let upload_id = session.upload_id.as_str();
    tx.store.revert(Table::Uploads, &tables::Uploads.key(upload_id));
    tx.store.revert(Table::Schedule, &tables::Schedule.key((session.expires_at_ms, upload_id.as_bytes())));

    for (file_index, file) in (0_u32..).zip(&session.files) {
        tx.store.revert(Table::UploadChunks, &tables::UploadChunks.key((upload_id, file_index, 0)));
        tx.store.revert(Table::ChunkHolds, &tables::ChunkHolds.key((&file.digest, upload_id)));
    }
}

#[cfg(test)]
mod tests;
