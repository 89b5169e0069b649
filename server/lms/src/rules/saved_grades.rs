//! Saves a grade before a bulk change or a rerun of the tests, so that an undo can bring it back.

use lectern_proto::internal::v1::{BulkGradeRecord, GradeRecord};

use crate::records::grade;

/// Returns the record that saves `before`. The caller adds the revision that replaces it. Feedback is omitted, because
/// an undo keeps the current feedback.
pub(crate) fn save(before: Option<&GradeRecord>) -> BulkGradeRecord {
    let before = before.map(|grade| GradeRecord { feedback: String::new(), ..grade.clone() });
    BulkGradeRecord { before, ..BulkGradeRecord::default() }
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
