//! Saves a grade before a bulk change or a rerun of the tests, so that an undo can bring it back.

use lectern_proto::internal::v1::{AssignmentRecord, BulkGradeRecord, GradeRecord, SubmissionRecord};

use crate::access::context::Tx;
use crate::records::grade;
use crate::rules::gradebook_cells;
use crate::store::prelude::*;
use crate::store::tables::Key;
use crate::store::{StoreExt, StoreResult, tables};

/// Returns the record that saves `before`. The caller adds the revision that replaces it. Feedback is omitted, because
/// an undo keeps the current feedback.
pub(crate) fn save(tx: &Tx<'_, '_>, before: Option<&GradeRecord>) -> StoreResult<BulkGradeRecord> {
    let mut saved = BulkGradeRecord::default();
    let Some(grade) = before else { return Ok(saved) };

    saved.before = Some(GradeRecord { feedback: String::new(), ..grade.clone() });
    if let Some(attempt) = tx.store.get(tables::Submissions, attempt_key(grade))? {
        saved.late_days = attempt.late_days;
    }
    Ok(saved)
}

/// Returns true if nobody has changed the score since the change that saved it.
pub(crate) fn is_untouched(saved: &BulkGradeRecord, current: Option<&GradeRecord>) -> bool {
    let is_restored = current.is_some_and(|current| current.restored_revision == Some(saved.revision));
    is_restored || grade::is_unchanged_since(current, saved.revision)
}

/// Returns a saved grade with the current feedback and posting status, since neither was part of the change.
pub(crate) fn with_current_details(saved: GradeRecord, current: Option<&GradeRecord>) -> GradeRecord {
    let Some(current) = current else { return saved };
    GradeRecord {
        feedback: current.feedback.clone(),
        feedback_file_ids: current.feedback_file_ids.clone(),
        posted: current.posted,
        posted_at_ms: current.posted_at_ms,
        ..saved
    }
}

/// Gives a restored grade the late days that it had, if it is frozen. The rules decide those of any other grade. The
/// caller must settle the student's work afterwards.
pub(crate) fn restore_late_days(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    restored: &GradeRecord,
    late_days: u32,
) -> StoreResult<()> {
    if restored.frozen.is_none() {
        return Ok(());
    }

    let key = attempt_key(restored);
    let Some(attempt) = tx.store.get(tables::Submissions, key)? else { return Ok(()) };
    if attempt.late_days == late_days {
        return Ok(());
    }

    tx.put(tables::Submissions, key, &SubmissionRecord { late_days, ..attempt });
    gradebook_cells::change(tx, assignment, restored.user_id(), |cell| cell.late_days = cell.late_days.max(late_days))
}

fn attempt_key(grade: &GradeRecord) -> Key<'_, tables::Submissions> {
    (grade.assignment_id(), grade.user_id(), grade.attempt)
}
