//! Stores a course's *base*: a digest of each setting as it was when an instructor last applied the course folder.
//!
//! The server only stores these digests, and they have no effect on the course. The instructor's program calculates and
//! compares them.

use lectern_proto::internal::v1::CourseBaseRecord;
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::store::decode;

/// The maximum number of entries that one request can write or remove.
const MAX_BATCH: usize = 500;
/// The maximum number of entries in a course. This is enough for a course that reaches all of its other limits.
const MAX_ENTRIES: u32 = 50_000;
const MAX_FIELDS: usize = 100;
const MAX_NAME_BYTES: usize = 400;
const MAX_FIELD_NAME_BYTES: usize = 64;
const MAX_DIGEST_BYTES: usize = 32;

/// Writes and removes entries of a course's base (the digests of its last applied settings). Staff only.
pub(crate) fn update_course_base(
    tx: &mut Tx<'_, '_>,
    request: &v1::UpdateCourseBaseRequest,
) -> Result<v1::UpdateCourseBaseResponse> {
    let mut course = tx.course(&request.course, Role::Staff)?.course;
    if request.entries.len() + request.remove.len() > MAX_BATCH {
        return refuse(because::too_many_base_entries(&MAX_BATCH));
    }
    request.entries.iter().try_for_each(check_entry)?;
    let count_before = course.base_entries;
    for name in &request.remove {
        let key = (course.id(), &**name);
        if tx.store.contains(tables::CourseBase, key)? {
            tx.delete(tables::CourseBase, key);
            course.base_entries = course.base_entries.saturating_sub(1);
        }
    }
    for entry in &request.entries {
        let key = (course.id(), &*entry.name);
        let is_new = !tx.store.contains(tables::CourseBase, key)?;
        tx.put(tables::CourseBase, key, &CourseBaseRecord { entry: Some(entry.clone()) });
        course.base_entries += u32::from(is_new);
    }
    if course.base_entries > MAX_ENTRIES {
        return refuse(because::too_many_base_entries(&MAX_ENTRIES));
    }
    if course.base_entries != count_before {
        tx.put(tables::Courses, course.id(), &course);
    }
    Ok(v1::UpdateCourseBaseResponse {})
}

fn check_entry(entry: &v1::BaseEntry) -> Result<()> {
    validate::body("name", &entry.name, MAX_NAME_BYTES)?;
    validate::body("id", &entry.id, MAX_NAME_BYTES)?;
    let is_valid =
        |field: &v1::BaseField| field.name.len() <= MAX_FIELD_NAME_BYTES && field.digest.len() <= MAX_DIGEST_BYTES;
    if entry.name.is_empty() || entry.fields.len() > MAX_FIELDS || !entry.fields.iter().all(is_valid) {
        return refuse(because::bad_base_entry(&entry.name));
    }
    Ok(())
}

/// Lists the entries of a course's base (the digests of its last applied settings), sorted by name. Staff only.
pub fn list_course_base(view: &View<'_>, request: &v1::ListCourseBaseRequest) -> Result<v1::ListCourseBaseResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let (entries, next_page_token) =
        paging::collect(view.store, tables::CourseBase, access.course.id(), Order::Ascending, &page, |_, bytes| {
            let record: CourseBaseRecord = decode(Table::CourseBase, bytes)?;
            Ok(record.entry)
        })?;
    Ok(v1::ListCourseBaseResponse { entries, next_page_token })
}

#[cfg(test)]
mod tests {

    use super::*;
    use crate::fixture::{Class, RunResult, cs101};

    fn entry(name: &str, digest: &[u8]) -> v1::BaseEntry {
        let fields = vec![v1::BaseField { name: "title".into(), digest: digest.to_vec() }];
        v1::BaseEntry { name: name.into(), fields, ..Default::default() }
    }

    fn update(class: &mut Class, who: &str, entries: Vec<v1::BaseEntry>, remove: &[&str]) -> RunResult<()> {
        let remove = remove.iter().map(|name| (*name).to_owned()).collect();
        class.send(who, v1::UpdateCourseBaseRequest { entries, remove, ..cs101() }).map(drop)
    }

    fn list(class: &Class, who: &str) -> RunResult<Vec<v1::BaseEntry>> {
        Ok(class.ask(who, &v1::ListCourseBaseRequest { ..cs101() })?.entries)
    }

    #[test]
    fn updating_replaces_entry_with_same_name() {
        let mut class = Class::new();
        update(&mut class, "ines", vec![entry("module:a", b"1"), entry("module:b", b"2")], &[]).unwrap();
        update(&mut class, "tom", vec![entry("module:b", b"3")], &["module:a", "module:unknown"]).unwrap();
        assert_eq!(list(&class, "ines").unwrap(), [entry("module:b", b"3")]);
    }

    #[test]
    fn students_cannot_read_or_update_course_base() {
        let mut class = Class::new();
        assert_eq!(update(&mut class, "ada", vec![entry("module:a", b"1")], &[]).unwrap_err(), "WRONG_ROLE");
        assert_eq!(list(&class, "ada").unwrap_err(), "WRONG_ROLE");
    }

    #[test]
    fn invalid_or_oversized_updates_are_refused() {
        let mut class = Class::new();
        for entries in [vec![entry("", b"1")], vec![entry("module:a", &[0; 33])]] {
            assert_eq!(update(&mut class, "ines", entries, &[]).unwrap_err(), "INVALID_ARGUMENT");
        }
        let too_many = vec![entry("module:a", b"1"); MAX_BATCH + 1];
        assert_eq!(update(&mut class, "ines", too_many, &[]).unwrap_err(), "TOO_MANY");
        assert!(list(&class, "ines").unwrap().is_empty());
    }
}
