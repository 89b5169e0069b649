//! Reads the answers that staff have attached to tests.

use lectern_proto::internal::v1::TestAnswerRecord;
use lectern_proto::v1;

use crate::store::prelude::*;

/// The maximum number of answers for one assignment.
pub(crate) const MAX_ANSWERS: usize = 100;

/// Returns an assignment's answers, by test name.
pub(crate) fn all(
    store: &dyn Store,
    course_id: &CourseId,
    assignment_id: &AssignmentId,
) -> StoreResult<Vec<TestAnswerRecord>> {
    store.scan(tables::TestAnswers, (course_id, assignment_id), MAX_ANSWERS)
}

/// Returns true if a checker version has today's test files. An older result may show a test that is now hidden.
pub(crate) fn has_current_tests(store: &dyn Store, assignment_id: &AssignmentId, version: u32) -> StoreResult<bool> {
    let checker = store.get(tables::Checkers, assignment_id)?.unwrap_or_default();
    Ok(version >= checker.files_changed_in_version)
}

pub(crate) fn to_proto(store: &dyn Store, answer: TestAnswerRecord) -> StoreResult<v1::TestAnswer> {
    Ok(v1::TestAnswer {
        author: Some(lookup::person(store, answer.author_user_id())?),
        test: answer.test,
        text: answer.text,
        written_at_ms: answer.written_at_ms,
        always_visible: answer.always_visible,
    })
}
