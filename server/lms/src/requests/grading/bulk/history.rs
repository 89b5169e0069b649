//! The history of a course's bulk grade changes.

use lectern_proto::internal::v1::BulkChangeRecord;
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::store::phrases;

/// Lists a course's recent bulk changes, newest first. Requires staff.
pub fn list_grade_changes(
    view: &View<'_>,
    request: &v1::ListGradeChangesRequest,
) -> Result<v1::ListGradeChangesResponse> {
    let access = view.course(&request.course, Role::Staff)?;

    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let rows = (tables::BulkChanges, access.course.id(), Order::Descending);
    let (changes, next_page_token) = paging::scan(view.store, rows, &page, |record: BulkChangeRecord| {
        // Other people's changes cover other sections too.
        if access.is_limited() && record.actor_user_id != view.actor.user_id() {
            return Ok(None);
        }

        Ok(Some(v1::PastGradeChange {
            actor: Some(lookup::person(view.store, record.actor_user_id())?),
            change_id: record.change_id,
            at_ms: record.at_ms,
            what: phrases::render_stored(record.what, record.what_words.as_ref()),
            grades: record.grades,
            undone_at_ms: record.undone_at_ms,
        }))
    })?;
    Ok(v1::ListGradeChangesResponse { changes, next_page_token })
}
