//! Tracks which students have opened a material, and when each first opened it.

use lectern_proto::v1::{self, EventKind};

use crate::access::prelude::*;
use crate::records::former_students::is_former;
use crate::requests::course::materials::{open, open_released};
use crate::store::keys::time_value;

/// Records the first time that a student opens a material. Does nothing if the caller is not a student.
pub(crate) fn mark_opened(tx: &mut Tx<'_, '_>, request: &v1::MarkOpenedRequest) -> Result<v1::MarkOpenedResponse> {
    let access = CourseAccess::open(tx.store, &tx.actor, &request.course)?;
    let mut material = open_released(&tx.view(), &access, &request.material)?;
    let user_id = tx.actor.user_id().to_owned();
    let key = (access.course.id(), &*material.material_id, &*user_id);
    if access.is_student() && !tx.store.contains(tables::MaterialsOpened, key)? {
        let now_ms = tx.now_ms();
        tx.put_raw(tables::MaterialsOpened, key, time_value(now_ms));
        material.opened_count += 1;
        tx.put(tables::Materials, (material.course_id(), &material.material_id), &material);
        tx.event(
            EventKind::Material,
            material.course_id(),
            &material.material_id,
            Audience::UserAndStaff(user_id.into()),
        );
    }
    Ok(v1::MarkOpenedResponse {})
}

/// Returns the students who have opened a material, sorted by user id. Only staff can list them, and only students
/// visible to the caller are included.
pub fn list_openings(view: &View<'_>, request: &v1::ListOpeningsRequest) -> Result<v1::ListOpeningsResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let material = open(view, &access, &request.material)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let prefix = (material.course_id(), &*material.material_id);
    let pick = |key: &[u8], opened_at: &[u8]| {
        let (.., user_id) = tables::MaterialsOpened.parts(key);
        if !access.sees_user(view.store, user_id)? || is_former(view.store, material.course_id(), user_id)? {
            return Ok(None);
        }
        let opened_at = opened_at.try_into().map_or(0, u64::from_be_bytes);
        Ok(Some(v1::Opening {
            student: Some(lookup::person(view.store, user_id)?),
            opened_at_ms: i64::try_from(opened_at).unwrap_or(i64::MAX),
        }))
    };
    let (openings, next_page_token) =
        paging::collect(view.store, tables::MaterialsOpened, prefix, Order::Ascending, &page, pick)?;
    Ok(v1::ListOpeningsResponse { openings, next_page_token })
}
