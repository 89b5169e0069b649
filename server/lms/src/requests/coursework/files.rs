//! Access control for reading stored files.

use lectern_proto::internal::v1::{AssignmentRecord, FileRecord, FileUse};
use lectern_proto::{CHUNK_BYTES, PACKED_BYTES, PACKED_FILES, PUBLIC_TESTS, v1};

use crate::access::prelude::*;
use crate::records::help_queue::work;
use crate::records::{anonymous, assignment, document, file, git_history, starter};
use crate::requests::checks;
use crate::requests::course::materials;
use crate::requests::grading::feedback;
use crate::store::refusal::{Failure, Reason};

pub use crate::records::document::is_page;

/// A file as the caller downloads it.
#[derive(Clone, Debug, PartialEq)]
pub struct Download {
    /// The name, size and digest of what the caller gets.
    pub file: v1::FileRef,
    /// Where the bytes come from.
    pub content: Content,
}

/// The source of a download's bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    /// The stored chunks with these digests.
    Chunks(Vec<Vec<u8>>),
    /// [`read_redacted`], because the file is a page with comments, and the caller isn't staff.
    Redacted,
}

/// Opens a file for downloading, if [`open_file`] allows it.
pub fn open_download(view: &View<'_>, file_id: &str) -> Result<Download> {
    let stored = open_file(view, file_id)?;
    let mut redaction = None;
    if is_page(&stored) {
        let access = CourseAccess::open(view.store, view.actor, &stored.course_id)?;
        redaction = document::redaction(view.store, &access, &stored)?;
    }
    let (size, digest, content) = match redaction {
        Some((size, digest)) => (size, digest.as_bytes().to_vec(), Content::Redacted),
        None => (stored.size, stored.digest, Content::Chunks(stored.chunk_digests)),
    };
    let file = v1::FileRef { file_id: stored.file_id, name: stored.name, size, digest, executable: stored.executable };
    Ok(Download { file, content })
}

/// Returns the contents of small files. Leaves out any file that it can't return, because `Download` explains why.
pub fn read_files(view: &View<'_>, request: &v1::ReadFilesRequest) -> Result<v1::ReadFilesResponse> {
    view.actor.user()?;
    let mut files = Vec::new();
    let mut room = PACKED_BYTES;
    for file_id in request.file_ids.iter().take(PACKED_FILES) {
        let download = match open_download(view, file_id) {
            Ok(download) if download.file.size <= room.min(CHUNK_BYTES as u64) => download,
            Ok(_) | Err(Failure::Refused(_)) => continue,
            Err(error) => return Err(error),
        };
        room -= download.file.size;
        let data = match download.content {
            Content::Redacted => Some(read_redacted(view, file_id)?),
            Content::Chunks(digests) => match digests.first() {
                Some(only) => file::intact_chunk(view.store, only),
                None => Some(Vec::new()),
            },
        };
        files.extend(data.map(|data| v1::FileContent { file_id: file_id.clone(), data }));
    }
    Ok(v1::ReadFilesResponse { files })
}

/// Returns the bytes of a download whose content is [`Content::Redacted`].
pub fn read_redacted(view: &View<'_>, file_id: &str) -> Result<Vec<u8>> {
    Ok(document::redacted_content(view.store, &open_file(view, file_id)?)?)
}

/// Returns a file's record if the caller may read the file. Everyone else gets `NOT_FOUND`.
///
/// * A material's file is readable while the material is visible to the caller.
/// * Attachments and public tests are readable once the assignment has opened for the caller. A replaced
///   attachment must also be in the caller's history of the starter files.
/// * A student's work is readable by that student and by the staff who can see the student. A team's work is also
///   readable by members who joined later. Staff can't read a git pack while grading is anonymous.
/// * The files of a ticket in the help queue are readable by the staff who can open that ticket.
pub fn open_file(view: &View<'_>, file_id: &str) -> Result<FileRecord> {
    view.actor.user()?;
    let not_found = || because::no_file(&file_id);
    let file: FileRecord = view.store.get(tables::Files, file_id)?.ok_or_else(not_found)?;
    if view.actor.rights().runner {
        return if checks::is_leased_file(view, &file)? { Ok(file) } else { Err(not_found().into()) };
    }
    let open_course = match file.r#use() {
        FileUse::Material | FileUse::Attachment | FileUse::Checker | FileUse::PublicRun | FileUse::Unspecified => {
            CourseAccess::open
        }
        FileUse::Submission | FileUse::ExtensionRequest | FileUse::Feedback => CourseAccess::open_own,
    };
    let access = match open_course(view.store, view.actor, &file.course_id) {
        Ok(access) => access,
        Err(Failure::Refused(refusal)) if refusal.reason == Reason::NotFound => {
            return if is_own_work(view, &file)? { Ok(file) } else { Err(not_found().into()) };
        }
        Err(failure) => return Err(failure),
    };
    let is_work = matches!(file.r#use(), FileUse::Submission | FileUse::ExtensionRequest);
    let mut readable_as_staff = match file.r#use() {
        FileUse::Submission | FileUse::ExtensionRequest | FileUse::PublicRun => false,
        FileUse::Feedback => access.is_staff() && feedback::is_visible_to_staff(view, &access, &file)?,
        _ => access.is_staff(),
    };
    for user_id in file::owners(&file).filter(|_| is_work) {
        readable_as_staff |= access.oversees(view.store, UserId::new(user_id))?;
    }
    let readable = readable_as_staff
        || match file.r#use() {
            FileUse::Material => materials::is_visible(view, &access, &file.used_by_id)?,
            FileUse::Checker if file.name != PUBLIC_TESTS => false,
            FileUse::Attachment | FileUse::Checker => {
                let assignment: Option<AssignmentRecord> =
                    lookup::assignment(view.store, file.course_id(), &file.used_by_id)?;
                match assignment {
                    Some(assignment) if assignment::is_open_to(view, &access, &assignment)? => {
                        let user_id = view.actor.user_id();
                        match file.r#use() {
                            FileUse::Checker => !starter::is_held_from(view.store, &assignment, user_id)?,
                            _ => starter::has_file(view.store, &assignment, user_id, file_id)?,
                        }
                    }
                    _ => false,
                }
            }
            FileUse::Submission | FileUse::ExtensionRequest => {
                file::owners(&file).any(|owner| owner == view.actor.user_id())
                    || (access.is_student() && git_history::is_team_file(view.store, &file, view.actor.user_id())?)
            }
            FileUse::Feedback => feedback::is_visible_to_student(view, &access, &file)?,
            FileUse::PublicRun | FileUse::Unspecified => false,
        };
    if !readable && !is_own_feedback(view, &file)? && !work::shares_file(view, &access, &file)? {
        return Err(not_found().into());
    }
    let assignment = assignment_of_work(view.store, &file)?;
    if file.git_pack && readable_as_staff && assignment.as_ref().is_some_and(anonymous::is_active) {
        return Err(not_found().into());
    }
    if file.r#use() == FileUse::Submission {
        view.record_read(&access, AssignmentId::new(&file.used_by_id), file.owner_user_id());
    }
    match assignment {
        Some(assignment) => Ok(anonymous::file(view, &assignment, file)?),
        None => Ok(file),
    }
}

/// Returns true if the caller submitted the file or received it as feedback. The caller can export such a file even if
/// they can no longer see the course.
fn is_own_work(view: &View<'_>, file: &FileRecord) -> StoreResult<bool> {
    let course = view.store.get(tables::Courses, file.course_id())?;
    let is_submitter = matches!(file.r#use(), FileUse::Submission | FileUse::ExtensionRequest)
        && file::owners(file).any(|owner| owner == view.actor.user_id());
    Ok(course.is_some_and(|course| course.state() != lectern_proto::v1::CourseState::Deleted)
        && view.actor.delegation_allows_course(file.course_id())
        && !view.actor.is_course_hidden(file.course_id())
        && (is_submitter || is_own_feedback(view, file)?))
}

/// Returns true if the file belongs to a posted grade of the caller. `own_records` lists these files.
fn is_own_feedback(view: &View<'_>, file: &FileRecord) -> StoreResult<bool> {
    if file.r#use() != FileUse::Feedback {
        return Ok(false);
    }
    let record = view.store.get(tables::Assignments, (file.course_id(), AssignmentId::new(&file.used_by_id)))?;
    let grade = view.store.get(tables::Grades, (AssignmentId::new(&file.used_by_id), view.actor.user_id()))?;
    Ok(record.as_ref().is_some_and(assignment::is_published)
        && grade.is_some_and(|grade| grade.posted && grade.feedback_file_ids.contains(&file.file_id)))
}

/// Returns the assignment that a file belongs to, if the file is part of a submission or a late-work request. Returns
/// `None` for other files.
fn assignment_of_work(store: &dyn Store, file: &FileRecord) -> StoreResult<Option<AssignmentRecord>> {
    let assignment_id = match file.r#use() {
        FileUse::Submission => file.used_by_id.clone(),
        FileUse::ExtensionRequest => {
            let key = (file.course_id(), &*file.used_by_id);
            store.get(tables::ExtensionRequests, key)?.unwrap_or_default().assignment_id
        }
        FileUse::Material
        | FileUse::Attachment
        | FileUse::Feedback
        | FileUse::Checker
        | FileUse::PublicRun
        | FileUse::Unspecified => {
            return Ok(None);
        }
    };
    lookup::assignment(store, file.course_id(), &assignment_id)
}
