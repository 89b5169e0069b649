//! Course sections, and access control for teaching assistants (TAs) who are limited to some sections.
//!
//! A limited TA can only see and grade the students in the TA's own sections. This applies to lists, counts,
//! statistics, files, private threads and events, and to both commands and queries. The TA can see no more about other
//! students than their classmates can. Staff are visible to everyone. Visibility follows the current enrolments, so a
//! student's work moves to the new section when the student does.
//!
//! Sections are managed in `requests/people/sections/`. Every read checks [`CourseAccess::sees`] or
//! [`CourseAccess::oversees`]. Course-wide totals are recalculated for limited TAs (see `SectionView`).

use lectern_proto::internal::v1::{CourseRecord, EnrollmentRecord, SectionRecord};
use lectern_proto::v1::{EnrollmentType, SectionLimit};

use crate::access::enrollment;
use crate::access::prelude::*;

impl CourseAccess {
    /// Returns true if the caller is a TA who can only see the students in certain sections.
    pub fn is_limited(&self) -> bool {
        !self.admin && self.enrollment.as_ref().is_some_and(is_limited)
    }

    /// Returns true if the caller's section limit, if any, allows them to see this course member.
    pub fn sees(&self, member: &EnrollmentRecord) -> bool {
        !self.is_limited() || self.enrollment.as_ref().is_some_and(|enrollment| limit_includes(enrollment, member))
    }

    /// Returns true if the caller's section limit, if any, allows them to see this user. A limited TA can't see users
    /// who were never enrolled in the course.
    pub fn sees_user(&self, store: &dyn Store, user_id: &UserId) -> StoreResult<bool> {
        match &self.enrollment {
            Some(enrollment) if self.is_limited() => sees(store, enrollment, user_id),
            _ => Ok(true),
        }
    }

    /// Returns true if the caller is staff and can see this user. Such staff may read anything that is private between
    /// the student and the staff.
    pub fn oversees(&self, store: &dyn Store, user_id: &UserId) -> StoreResult<bool> {
        Ok(self.is_staff() && self.sees_user(store, user_id)?)
    }
}

pub(crate) fn is_limited(enrollment: &EnrollmentRecord) -> bool {
    enrollment.r#type() == EnrollmentType::Ta && !enrollment.only_section_ids.is_empty()
}

pub(crate) fn limit_includes(limited: &EnrollmentRecord, member: &EnrollmentRecord) -> bool {
    member.r#type() != EnrollmentType::Student || ids(member).any(|id| limited.only_section_ids.contains(id))
}

/// Returns the ids of the member's sections. The first is the one in the API's `section` field.
pub(crate) fn ids(member: &EnrollmentRecord) -> impl Iterator<Item = &String> {
    [&member.section_id].into_iter().chain(&member.more_section_ids)
}

/// Returns the ids of a member's additional sections. Omits `first_id`, which is about to become the member's first
/// section.
pub(crate) fn others(member: &EnrollmentRecord, first_id: &str) -> Vec<String> {
    member.more_section_ids.iter().filter(|id| *id != first_id).cloned().collect()
}

/// Returns true if the enrolment's section limit, if any, allows its holder to see the given user.
pub(crate) fn sees(store: &dyn Store, enrollment: &EnrollmentRecord, user_id: &UserId) -> StoreResult<bool> {
    if !is_limited(enrollment) {
        return Ok(true);
    }
    let member = enrollment::find(store, enrollment.course_id(), user_id)?;
    Ok(member.is_some_and(|member| limit_includes(enrollment, &member)))
}

/// Resolves the section names in `limit` to sorted, unique ids. Refuses if a section is unknown, or if the limit is for
/// someone who isn't a TA.
pub(crate) fn resolve_limit(
    store: &dyn Store,
    course: &CourseRecord,
    role: EnrollmentType,
    limit: Option<&SectionLimit>,
) -> Result<Vec<String>> {
    let names = limit.map_or(&[][..], |limit| &limit.sections);
    if names.is_empty() {
        return Ok(Vec::new());
    }
    if role != EnrollmentType::Ta {
        return refuse(because::only_assistants_are_limited());
    }
    let sections = enrollment::sections(store, course)?;
    let mut ids = Vec::with_capacity(names.len());
    for name in names {
        let Some(id) = sections.get(name.trim()) else {
            let known: Vec<&str> = sections.keys().map(String::as_str).collect();
            return Err(because::no_section_among(&name, &course.slug, &known.join(", ")).into());
        };
        ids.push(id.clone());
    }
    ids.sort();
    ids.dedup();
    Ok(ids)
}

/// Resolves section names, SIS ids or ids to sorted, unique ids. Refuses if a section is unknown.
pub(crate) fn resolve(store: &dyn Store, course: &CourseRecord, names: &[String]) -> Result<Vec<String>> {
    if names.is_empty() {
        return Ok(Vec::new());
    }
    let sections = all(store, course.id())?;
    let mut ids = Vec::with_capacity(names.len());
    for name in names.iter().map(|name| name.trim()) {
        let by_id = |it: &&SectionRecord| !name.is_empty() && (it.section_id == name || it.sis_section_id == name);
        let Some(section) = sections.iter().find(|it| it.name == name).or_else(|| sections.iter().find(by_id)) else {
            let known: Vec<&str> = sections.iter().map(|it| it.name.as_str()).collect();
            return refuse(because::no_section_among(&name, &course.slug, &known.join(", ")));
        };
        ids.push(section.section_id.clone());
    }
    ids.sort();
    ids.dedup();
    Ok(ids)
}

/// Resolves one section's name to its id. Returns `None` if the name is empty.
pub(crate) fn resolve_optional(store: &dyn Store, course: &CourseRecord, name: &str) -> Result<Option<String>> {
    if name.is_empty() { Ok(None) } else { Ok(resolve(store, course, &[name.to_owned()])?.pop()) }
}

/// Returns true if the member is in the section.
pub(crate) fn contains(member: &EnrollmentRecord, section_id: &str) -> bool {
    ids(member).any(|id| id == section_id)
}

/// Returns the names of these sections, sorted.
pub(crate) fn names<'a>(
    store: &dyn Store,
    course_id: &CourseId,
    ids: impl IntoIterator<Item = &'a String>,
) -> StoreResult<Vec<String>> {
    let mut names = ids.into_iter().map(|id| name(store, course_id, id)).collect::<StoreResult<Vec<_>>>()?;
    names.sort();
    Ok(names)
}

/// Returns a section's name, or an empty string if the section doesn't exist.
pub(crate) fn name(store: &dyn Store, course_id: &CourseId, section_id: &str) -> StoreResult<String> {
    let section = store.get(tables::Sections, (course_id, section_id))?;
    Ok(section.unwrap_or_default().name)
}

/// Returns the names of the member's sections other than the first.
pub(crate) fn additional_names(store: &dyn Store, enrollment: &EnrollmentRecord) -> StoreResult<Vec<String>> {
    enrollment.more_section_ids.iter().map(|id| name(store, enrollment.course_id(), id)).collect()
}

/// Returns the names of the sections that a TA is limited to.
pub(crate) fn limit_names(store: &dyn Store, enrollment: &EnrollmentRecord) -> StoreResult<Vec<String>> {
    enrollment.only_section_ids.iter().map(|id| name(store, enrollment.course_id(), id)).collect()
}

pub(crate) fn all(store: &dyn Store, course_id: &CourseId) -> StoreResult<Vec<SectionRecord>> {
    let max_sections = limits::SECTIONS_PER_COURSE;
    store.scan(tables::Sections, course_id, max_sections)
}

#[cfg(test)]
mod tests;
