//! Lists, creates and deletes a course's sections. Enrolling a person in a section that doesn't exist also creates the
//! section (see `enrollments::find_or_create_section`).

use std::collections::BTreeMap;

use lectern_proto::internal::v1::SectionRecord;
use lectern_proto::v1::{self, EnrollmentState, EventKind};

use crate::access::prelude::*;
use crate::records::audience;
use crate::requests::people::enrollments;
use crate::rules::audit;
use crate::store::refusal::Refusal;

/// Lists a course's sections: the default section first, then the others by name. A TA who is limited to some sections
/// gets only those.
pub fn list_sections(view: &View<'_>, request: &v1::ListSectionsRequest) -> Result<v1::ListSectionsResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let mut students: BTreeMap<String, u32> = BTreeMap::new();
    paging::each(view.store, tables::Enrollments, access.course.id(), usize::MAX, |member| {
        if enrollment::is_current_student(&member) {
            for id in sections::ids(&member) {
                *students.entry(id.clone()).or_default() += 1;
            }
        }
        Ok(())
    })?;
    let limits = access.enrollment.as_ref().filter(|_| access.is_limited()).map(|it| &it.only_section_ids);
    let mut sections = Vec::new();
    for section in sections::all(view.store, access.course.id())? {
        if limits.is_none_or(|only| only.contains(&section.section_id)) {
            let count = students.get(&section.section_id).copied().unwrap_or(0);
            sections.push(to_proto(&access, section, count));
        }
    }
    sections.sort_by(|a, b| (!a.usual, &a.name).cmp(&(!b.usual, &b.name)));
    Ok(v1::ListSectionsResponse { sections })
}

/// Creates an empty section. For instructors only.
pub(crate) fn create_section(
    tx: &mut Tx<'_, '_>,
    request: &v1::CreateSectionRequest,
) -> Result<v1::CreateSectionResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let name = validate::line("name", &request.name)?;
    if enrollment::sections(&*tx.store, &access.course)?.contains_key(&name) {
        return refuse(because::section_exists(&access.course.slug, &name));
    }
    let section_id = enrollments::find_or_create_section(tx, &access.course, &name)?;
    let created = tx.store.get(tables::Sections, (access.course.id(), &section_id))?;
    audit_and_notify(tx, &access, "section.create", "", &name);
    Ok(v1::CreateSectionResponse { section: Some(to_proto(&access, created.unwrap_or_default(), 0)) })
}

/// Deletes a section that has no members and isn't otherwise in use. For instructors only.
pub(crate) fn delete_section(
    tx: &mut Tx<'_, '_>,
    request: &v1::DeleteSectionRequest,
) -> Result<v1::DeleteSectionResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let ids_by_name = enrollment::sections(&*tx.store, &access.course)?;
    let id = ids_by_name.get(&request.section).unwrap_or(&request.section);
    let found = tx.store.get(tables::Sections, (access.course.id(), id))?;
    let Some(section) = found else {
        return Err(because::no_section(&request.section, &access.course.slug).into());
    };
    if let Some(refusal) = deletion_blocker(&*tx.store, &access, &section)? {
        return refuse(refusal);
    }
    tx.delete(tables::Sections, (section.course_id(), &section.section_id));
    audit_and_notify(tx, &access, "section.delete", &section.name, "");
    Ok(v1::DeleteSectionResponse {})
}

/// Returns a refusal if the section can't be deleted: it is the default section, or a person, join code, extension,
/// assignment or announcement uses it.
fn deletion_blocker(store: &dyn Store, access: &CourseAccess, section: &SectionRecord) -> Result<Option<Refusal>> {
    let name = &section.name;
    let (course_id, id) = (section.course_id(), &section.section_id);
    if *id == access.course.default_section_id {
        return Ok(Some(because::section_is_default(&name)));
    }
    let people = enrollment::of_course(store, course_id)?;
    let enrolled = people.iter().filter(|it| it.state() != EnrollmentState::Deleted);
    let member_count =
        enrolled.filter(|it| sections::ids(it).any(|own| own == id) || it.only_section_ids.contains(id)).count();
    if member_count > 0 {
        return Ok(Some(because::section_has_members(&name, &member_count)));
    }
    let mut refusal = None;
    paging::each(store, tables::JoinCodes, course_id, usize::MAX, |code| {
        if code.section_id == *id && code.revoked_at_ms.is_none() {
            refusal = Some(because::section_has_join_code(&name, &code.number));
        }
        Ok(())
    })?;
    paging::each(store, tables::Assignments, course_id, usize::MAX, |it| {
        if !it.deleted && store.contains(tables::Overrides, (it.id(), id))? {
            refusal = Some(because::section_has_dates(&name, &it.slug));
        }
        if !it.deleted && audience::section_ids(&it).contains(id) {
            refusal = Some(because::section_has_assignment(&name, &it.slug));
        }
        Ok(())
    })?;
    paging::each(store, tables::Announcements, course_id, usize::MAX, |it| {
        if it.section_ids.contains(id) {
            refusal = Some(because::section_has_announcement(&name, &it.title));
        }
        Ok(())
    })?;
    Ok(refusal)
}

fn audit_and_notify(tx: &mut Tx<'_, '_>, access: &CourseAccess, action: &str, before: &str, after: &str) {
    let course_id = access.course.id();
    let subject = &access.course.slug;
    audit::Entry::new(course_id, action, subject).before(&before).after(&after).write(tx);
    tx.event(EventKind::Course, course_id, course_id, Audience::Staff);
}

fn to_proto(access: &CourseAccess, section: SectionRecord, students: u32) -> v1::Section {
    v1::Section {
        usual: section.section_id == access.course.default_section_id,
        section_id: section.section_id,
        name: section.name,
        sis_section_id: section.sis_section_id,
        students,
    }
}

#[cfg(test)]
mod tests;
