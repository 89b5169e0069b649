//! Attaches the commit id and git pack file of a `git push` to a submission. The push is refused if another submission
//! has arrived since the client read the history.
//!
//! The pack is sent as the last file of the upload, but is not one of the submitted files. Receipts and the
//! assignment's limits on files therefore ignore it.

use lectern_proto::internal::v1::{CourseRecord, GitRecord, PushRecord, UploadRecord};
use lectern_proto::v1::{FileDeclaration, GitPush};

use crate::access::prelude::*;
use crate::records::git_history;
use crate::rules::usage;

/// The file name under which every git pack is stored.
const PACK_NAME: &str = "git-history.pack";
const SHA1_DIGITS: usize = 40;
const SHA256_DIGITS: usize = 64;
/// The bytes set aside for the submission's comment. A git pack is only stored if this much remains of both the
/// student's and the course's storage quota.
const COMMENT_BYTES: u64 = 1024;

/// Attaches a git push to the upload session of a new submission, and returns the updated session.
///
/// If the git pack can't be stored (e.g. it is too large), the work is submitted without it. Saving the git history
/// must never prevent a submission.
pub(crate) fn add(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    mut session: UploadRecord,
    push: Option<&GitPush>,
) -> Result<UploadRecord> {
    let Some(push) = push else { return Ok(session) };
    let is_hex = push.commit.bytes().all(|digit| matches!(digit, b'0'..=b'9' | b'a'..=b'f'));
    if !is_hex || !matches!(push.commit.len(), SHA1_DIGITS | SHA256_DIGITS) {
        return refuse(because::bad_commit_id());
    }
    let mut git = GitRecord { commit: push.commit.clone(), master: push.master, ..GitRecord::default() };
    let mut has_pack = false;
    if let Some(pack) = &push.pack {
        if pack.digest.len() != blake3::OUT_LEN {
            return refuse(because::bad_file_digest(&PACK_NAME));
        }
        if let Some(base_file_ids) = base_packs(tx, &session, push.base_attempt)?
            && pack.size <= limits::FILE_BYTES
            && push.commit.len() == SHA1_DIGITS
            && usage::try_reserve(tx, course, session.user_id(), pack.size, COMMENT_BYTES)?
        {
            session.files.push(FileDeclaration { name: PACK_NAME.into(), executable: false, ..pack.clone() });
            session.stored_chunks.push(0);
            (git.base_file_ids, has_pack) = (base_file_ids, true);
        }
    }
    session.push = Some(PushRecord { git: Some(git), follows: push.follows.clone(), has_pack });
    require_latest(tx, Some(&session))?;
    tx.put(tables::Uploads, &session.upload_id, &session);
    Ok(session)
}

/// Returns the file ids of the git packs that hold an earlier attempt's history, so that a new pack can build on them.
/// Returns `None` if that history can't be extended, and an empty list if `attempt` is 0 (no earlier attempt).
fn base_packs(tx: &Tx<'_, '_>, session: &UploadRecord, attempt: u32) -> StoreResult<Option<Vec<String>>> {
    if attempt == 0 {
        return Ok(Some(Vec::new()));
    }
    match tx.store.get(tables::Submissions, (session.assignment_id(), session.user_id(), attempt))? {
        Some(base) if git_history::is_extendable(&*tx.store, &base, session.user_id())? => {
            Ok(base.git.as_ref().map(git_history::pack_ids))
        }
        _ => Ok(None),
    }
}

/// Refuses a push if the student or a teammate has submitted since the sender read the history.
pub(crate) fn require_latest(tx: &Tx<'_, '_>, session: Option<&UploadRecord>) -> Result<()> {
    let Some(UploadRecord { push: Some(push), assignment_id, user_id, .. }) = session else { return Ok(()) };
    let head =
        git_history::head(&*tx.store, AssignmentId::new(assignment_id), UserId::new(user_id))?.unwrap_or_default();
    if head.submission_id == push.follows { Ok(()) } else { refuse(because::push_is_behind()) }
}

/// Removes the git pack from a finished upload's `file_ids`, so that it doesn't count as a submitted file. Returns the
/// submission's git record, or `None` if the work wasn't submitted with `git push`.
pub(crate) fn take_pack(
    tx: &mut Tx<'_, '_>,
    session: Option<&UploadRecord>,
    file_ids: &mut Vec<String>,
) -> StoreResult<Option<GitRecord>> {
    let Some(push) = session.and_then(|session| session.push.as_ref()) else { return Ok(None) };
    let mut git = push.git.clone().unwrap_or_default();
    if let Some(file_id) = file_ids.pop_if(|_| push.has_pack) {
        let mut file = tx.store.get(tables::Files, &file_id)?.unwrap_or_default();
        file.git_pack = true;
        tx.put(tables::Files, &file_id, &file);
        git.pack_file_id = file_id;
    }
    Ok(Some(git))
}
