//! The access log, which records which staff member read which student's work.
//!
//! Whenever a query returns a student's work, it reports the read through `View::record_read`. Reads from new screens
//! are therefore logged automatically. The node that serves the queries buffers the reads briefly and writes them to
//! the Raft log in batches. A repeated read is logged only once a day. So queries don't wait for the Raft log, and
//! grading a hundred submissions only adds a few log entries.

use lectern_proto::internal::v1::AccessRecord;
use lectern_proto::v1::{self, NotedAccess};

use crate::access::prelude::*;
use crate::records::{account, anonymous};
use crate::store::{decode, ids};

const DAY_MS: i64 = 24 * 60 * 60 * 1000;

/// Records a batch of reads reported by a node. Repeated reads on the same day update a single record.
pub(crate) fn note_accesses(
    tx: &mut Tx<'_, '_>,
    request: &v1::NoteAccessesRequest,
) -> Result<v1::NoteAccessesResponse> {
    if request.accesses.len() > limits::NOTED_ACCESSES {
        return refuse(because::too_many_readings(&limits::NOTED_ACCESSES));
    }

    let now_ms = tx.now_ms();
    let day = now_ms - now_ms.rem_euclid(DAY_MS);
    for NotedAccess { course_id, assignment_id, student_id, reader_id } in &request.accesses {
        if [course_id, assignment_id, student_id, reader_id].into_iter().any(|id| !ids::is_id(id)) {
            return refuse(because::bad_reading());
        }

        let key = (
            CourseId::new(course_id),
            day,
            UserId::new(reader_id),
            UserId::new(student_id),
            AssignmentId::new(assignment_id),
        );
        let before = tx.store.get(tables::Accesses, key)?;
        let first_at_ms = before.map_or(now_ms, |before| before.first_at_ms);
        tx.put(tables::Accesses, key, &AccessRecord { first_at_ms, last_at_ms: now_ms });
    }

    Ok(v1::NoteAccessesResponse {})
}

/// Lists a course's access log, most recent day first. Requires an instructor.
pub fn list_accesses(view: &View<'_>, request: &v1::ListAccessesRequest) -> Result<v1::ListAccessesResponse> {
    let access = view.course(&request.course, Role::Instructor)?;

    let course_id = access.course.id();
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let wanted_student = optional_user_id(view, &request.student)?;
    let wanted_reader = optional_user_id(view, &request.reader)?;

    let pick = |key: &[u8], bytes: &[u8]| {
        let (_, _, reader_id, student_id, assignment_id) = tables::Accesses.parts(key);
        let student_matches = wanted_student.as_ref().is_none_or(|id| *id == student_id);
        let reader_matches = wanted_reader.as_ref().is_none_or(|id| *id == reader_id);
        if !student_matches || !reader_matches {
            return Ok(None);
        }

        let record: AccessRecord = decode(Table::Accesses, bytes)?;
        let assignment = lookup::assignment(view.store, course_id, assignment_id)?;
        if assignment.as_ref().is_some_and(anonymous::is_active) {
            // Skip anonymously graded assignments. Otherwise, a grader who read only one submission that day could
            // learn its author from the access log.
            return Ok(None);
        }

        Ok(Some(v1::Access {
            reader: Some(lookup::person(view.store, reader_id)?),
            student: Some(lookup::person(view.store, student_id)?),
            assignment_slug: assignment.map_or_default(|assignment| assignment.slug),
            assignment_id: assignment_id.into(),
            first_at_ms: record.first_at_ms,
            last_at_ms: record.last_at_ms,
        }))
    };

    let (accesses, next_page_token) =
        paging::collect(view.store, tables::Accesses, course_id, Order::Descending, &page, pick)?;
    Ok(v1::ListAccessesResponse { accesses, next_page_token })
}

/// Returns the id of the user that a filter names, or `None` if the filter is empty.
fn optional_user_id(view: &View<'_>, name: &str) -> Result<Option<String>> {
    if name.is_empty() {
        return Ok(None);
    }

    let user = account::existing(view.store, name)?.user.unwrap_or_default();
    Ok(Some(user.user_id))
}

#[cfg(test)]
mod tests;
