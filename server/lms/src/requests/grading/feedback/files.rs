//! The files that graders attach to a grade, and who may read them.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{AssignmentRecord, FileRecord, FileUse, GradeRecord};
use lectern_proto::v1::{self, FileDeclaration, FileRef};

use crate::access::prelude::*;
use crate::records::section_view::SectionView;
use crate::records::{file, grade};
use crate::requests::coursework::uploads;
use crate::rules::settle::{self, Cause};
use crate::rules::stored_files;
use crate::store::StoreError;

/// Returns true if both lists have the same file names and digests, in any order.
pub(super) fn are_same(wanted: &[FileDeclaration], current: &[FileRef]) -> bool {
    let wanted: BTreeSet<(&str, &[u8])> = wanted.iter().map(|file| (&*file.name, &*file.digest)).collect();
    let current: BTreeSet<(&str, &[u8])> = current.iter().map(|file| (&*file.name, &*file.digest)).collect();
    wanted == current
}

/// Describes a file that hasn't been uploaded yet, for a preview.
pub(super) fn to_file_ref(file: &FileDeclaration) -> FileRef {
    FileRef { name: file.name.clone(), size: file.size, digest: file.digest.clone(), ..FileRef::default() }
}

/// Replaces the feedback files of a student's grade with the files from the row's upload session.
pub(super) fn replace(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    row: &v1::StudentFeedback,
) -> Result<Vec<FileRef>> {
    let Some(before) = grade::grade(tx.store, assignment.id(), user_id)? else {
        let problem = "a grade that was just set".into();
        return Err(StoreError::Damaged { table: Table::Grades, problem }.into());
    };

    let feedback_file_ids = finish_upload(tx, assignment, row)?;
    for file_id in &before.feedback_file_ids {
        stored_files::delete_file(tx, file_id)?;
    }

    let refs = file::file_refs(tx.store, &feedback_file_ids)?;
    let after = GradeRecord { feedback_file_ids, ..before.clone() };
    settle::put_grade(tx, assignment, Some(&before), &after, Cause::Details)?;
    Ok(refs)
}

/// Stores the row's uploaded files, and returns their ids. Refuses if they aren't the files that the row declares.
fn finish_upload(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, row: &v1::StudentFeedback) -> Result<Vec<String>> {
    if row.files.is_empty() {
        return Ok(Vec::new());
    }
    let session = uploads::course_session(tx, assignment.course_id(), &row.upload_id)?;

    // The `executable` flag means nothing for feedback, so a difference in it is no reason to refuse.
    let without_mode = |file: &FileDeclaration| FileDeclaration { executable: false, ..file.clone() };
    let uploaded = session.files.iter().map(without_mode);
    let declared = row.files.iter().map(without_mode);
    if uploaded.ne(declared) {
        return refuse(because::other_feedback_files());
    }

    let files = stored_files::finish_upload(tx, &session, FileUse::Feedback, &assignment.assignment_id)?;
    Ok(files.into_iter().map(|file| file.file_id).collect())
}

/// Returns true if the feedback file belongs to a student whom the calling staff member can see.
pub(crate) fn is_visible_to_staff(view: &View<'_>, access: &CourseAccess, file: &FileRecord) -> Result<bool> {
    let Some(sections) = SectionView::for_caller(view.store, access)? else { return Ok(true) };

    for user_id in sections.user_ids() {
        let grade = grade::grade(view.store, AssignmentId::new(&file.used_by_id), user_id)?;
        if grade.is_some_and(|grade| grade.feedback_file_ids.contains(&file.file_id)) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns true if the feedback file is attached to the caller's own grade, and the caller may see that grade.
pub(crate) fn is_visible_to_student(view: &View<'_>, access: &CourseAccess, file: &FileRecord) -> Result<bool> {
    let Some(assignment) = lookup::assignment(view.store, file.course_id(), &file.used_by_id)? else {
        return Ok(false);
    };

    let grade = grade::visible_grade(view, access, &assignment, view.actor.user_id())?;
    Ok(grade.is_some_and(|grade| grade.feedback_files.iter().any(|given| given.file_id == file.file_id)))
}
