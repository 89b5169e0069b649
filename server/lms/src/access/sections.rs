//! Sections of a course, and teaching assistants who are limited to some of them.
//!
//! A limited assistant sees and grades only the students of their sections: in lists, counts, statistics, files,
//! private threads and events, and in apply as well as in reads. Of everything else they see what a student of the
//! course sees. Staff are not students, and everyone sees them. Visibility follows the current enrolments: a student
//! who moves to another section takes their work along.
//!
//! `requests/sections.rs` knows the sections. Every read asks [`CourseAccess::sees`] or [`CourseAccess::oversees`].
//! Totals over everyone are calculated again for limited assistants (`Seen`).

use lectern_proto::internal::v1::{CourseRecord, EnrollmentRecord, SectionRecord};
use lectern_proto::v1::{EnrollmentType, SectionLimit};

use crate::access::actor::CourseAccess;
use crate::access::enrollment;
use crate::store::keys::{key1, key2};
use crate::store::refusal::{Result, refuse};
use crate::store::words::because;
use crate::store::{Order, Store, StoreExt, StoreResult, limits, tables};

impl CourseAccess {
    /// Returns whether the caller is a Ta who sees the students of some sections only.
    pub fn is_limited(&self) -> bool {
        !self.admin && self.enrollment.as_ref().is_some_and(is_limited)
    }

    /// Returns whether the caller's limit, if they have one, leaves them this member of the course.
    pub fn sees(&self, member: &EnrollmentRecord) -> bool {
        !self.is_limited() || self.enrollment.as_ref().is_some_and(|enrollment| takes_in(enrollment, member))
    }

    /// Returns the same by user id. A limited assistant does not see people who never belonged to the course.
    pub fn sees_user(&self, store: &dyn Store, user_id: &str) -> StoreResult<bool> {
        match &self.enrollment {
            Some(enrollment) if self.is_limited() => sees(store, enrollment, user_id),
            _ => Ok(true),
        }
    }

    /// Returns whether the caller is staff who see that person: what is between a student and the staff is theirs, too.
    pub fn oversees(&self, store: &dyn Store, user_id: &str) -> StoreResult<bool> {
        Ok(self.is_staff() && self.sees_user(store, user_id)?)
    }
}

pub(crate) fn is_limited(enrollment: &EnrollmentRecord) -> bool {
    enrollment.r#type() == EnrollmentType::Ta && !enrollment.only_section_ids.is_empty()
}

pub(crate) fn takes_in(limited: &EnrollmentRecord, member: &EnrollmentRecord) -> bool {
    member.r#type() != EnrollmentType::Student || ids(member).any(|id| limited.only_section_ids.contains(id))
}

/// Returns the sections that somebody is in, the one that old programs show first.
pub(crate) fn ids(member: &EnrollmentRecord) -> impl Iterator<Item = &String> {
    [&member.section_id].into_iter().chain(&member.more_section_ids)
}

/// Returns a member's further sections, without the one that becomes their first.
pub(crate) fn others(member: &EnrollmentRecord, first_id: &str) -> Vec<String> {
    member.more_section_ids.iter().filter(|id| *id != first_id).cloned().collect()
}

/// Returns whether the person with this enrolment sees that person in the course.
pub(crate) fn sees(store: &dyn Store, enrollment: &EnrollmentRecord, user_id: &str) -> StoreResult<bool> {
    if !is_limited(enrollment) {
        return Ok(true);
    }
    let member = enrollment::find(store, &enrollment.course_id, user_id)?;
    Ok(member.is_some_and(|member| takes_in(enrollment, &member)))
}

/// Returns the ids of the sections that somebody of this role is to be limited to.
pub(crate) fn limit(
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

/// Returns the name of a section; empty when there is none.
pub(crate) fn name(store: &dyn Store, course_id: &str, section_id: &str) -> StoreResult<String> {
    let section = store.record(tables::Sections, &key2(course_id, section_id))?;
    Ok(section.unwrap_or_default().name)
}

/// Returns the names of the sections that somebody is in beside the first.
pub(crate) fn more_names(store: &dyn Store, enrollment: &EnrollmentRecord) -> StoreResult<Vec<String>> {
    enrollment.more_section_ids.iter().map(|id| name(store, &enrollment.course_id, id)).collect()
}

/// Returns the names of the sections that somebody is limited to.
pub(crate) fn limit_names(store: &dyn Store, enrollment: &EnrollmentRecord) -> StoreResult<Vec<String>> {
    enrollment.only_section_ids.iter().map(|id| name(store, &enrollment.course_id, id)).collect()
}

/// Returns every section of a course.
pub(crate) fn all(store: &dyn Store, course_id: &str) -> StoreResult<Vec<SectionRecord>> {
    let most = limits::SECTIONS_PER_COURSE;
    let rows = store.records(tables::Sections, &key1(course_id), None, Order::Ascending, most)?;
    Ok(rows.into_iter().map(|(_, section)| section).collect())
}

#[cfg(test)]
#[path = "sections_tests.rs"]
mod tests;
