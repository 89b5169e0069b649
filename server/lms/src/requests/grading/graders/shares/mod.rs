//! Assigns students to graders. A grader's *share* is the set of students whose work they grade on an assignment.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::internal::v1::{AssignmentRecord, EnrollmentRecord};
use lectern_proto::v1::{self, EventKind};

use crate::access::actor::{CourseAccess, Role};
use crate::access::context::{Audience, Tx};
use crate::access::{enrollment, sections};
use crate::records::{anonymous, assigned_grader, assignment, audience};
use crate::requests::grading::graders::{notifications, progress};
use crate::rules::audit;
use crate::store::phrases::because;
use crate::store::prelude::*;
use crate::store::refusal::{Result, refuse};
use crate::store::{Order, Store, StoreExt, StoreResult, limits, lookup, tables, validate};

/// The maximum number of students that one command assigns. In a larger course, repeat the command to assign the rest.
const MAX_ASSIGNED: usize = 20_000;

/// Maps student ids to grader ids.
pub(crate) type Shares = BTreeMap<UserIdBuf, UserIdBuf>;

/// Assigns graders to students for one assignment, either by section or by distributing the students evenly.
pub(crate) fn assign_graders(
    tx: &mut Tx<'_, '_>,
    request: &v1::AssignGradersRequest,
) -> Result<v1::AssignGradersResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let assignment = assignment::open(&*tx.store, &access, &request.assignment)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    let grader_ids = resolve_graders(&*tx.store, &access, &request.graders)?;
    let by_section = resolve_section_graders(&*tx.store, &access, &request.sections)?;
    if anonymous::is_active(&assignment) && !by_section.is_empty() {
        let slug = &assignment.slug;
        return refuse(because::sections_tell_names(&slug));
    }
    if grader_ids.is_empty() && by_section.is_empty() && !request.anew {
        return refuse(because::no_graders());
    }
    let named_students: BTreeSet<UserIdBuf> = request
        .users
        .iter()
        .map(|user| Ok(anonymous::student_by_name(&tx.view(), &access, &assignment, user)?.user_id().to_owned()))
        .collect::<Result<_>>()?;
    let before = load(&*tx.store, &assignment)?;
    let former = former_graders(&*tx.store, access.course.id(), &before)?;
    let mut after = before.clone();
    let mut to_assign: Vec<EnrollmentRecord> = enrollment::of_course(&*tx.store, access.course.id())?;
    // Students named in the request are reassigned even if they already have a grader.
    let has_grader = |user_id: &UserId| before.get(user_id).is_some_and(|grader| !former.contains(grader));
    let is_selected = |user_id: &UserId| {
        if named_students.is_empty() { request.anew || !has_grader(user_id) } else { named_students.contains(user_id) }
    };
    to_assign.retain(|enrollment| enrollment::is_graded_student(enrollment) && is_selected(enrollment.user_id()));
    let mut to_assign = audience::only_included(&*tx.store, &assignment, to_assign)?;
    to_assign.truncate(MAX_ASSIGNED);
    for enrollment in &to_assign {
        after.remove(enrollment.user_id());
    }
    let mut remaining: Vec<UserIdBuf> = Vec::new();
    for it in to_assign {
        let grader = sections::ids(&it).find_map(|id| by_section.get(id)).cloned();
        match grader {
            Some(grader) => drop(after.insert(it.user_id().to_owned(), grader)),
            None => remaining.push(it.user_id().to_owned()),
        }
    }
    if anonymous::is_active(&assignment) {
        anonymous::shuffle(&*tx.store, &assignment, &mut remaining, |user_id| user_id.as_str())?;
    }
    distribute_evenly(&mut after, remaining.into_iter(), &grader_ids);
    let changed = write_changes(tx, &assignment, &before, &after);
    notifications::record_shares(tx, &assignment, &before, &after)?;
    let entry = audit::Entry {
        course_id: access.course.id(),
        action: "grader.assign",
        subject: &format!("{}/{}", access.course.slug, assignment.slug),
        before: &describe_for_audit(&*tx.store, &before)?,
        after: &describe_for_audit(&*tx.store, &after)?,
        reason: &reason,
    };
    audit::write(tx, entry);
    tx.event(EventKind::GradingHold, assignment.course_id(), &assignment.assignment_id, Audience::Staff);
    let progress = Some(progress::compute(&tx.view(), &access, &assignment)?);
    Ok(v1::AssignGradersResponse { changed, progress })
}

/// Assigns each student to the grader with the fewest students. Ties go to the grader listed first.
fn distribute_evenly(shares: &mut Shares, students: impl Iterator<Item = UserIdBuf>, graders: &[UserIdBuf]) {
    let count = |grader: &UserIdBuf| shares.values().filter(|other| *other == grader).count();
    let mut loads: Vec<(usize, &UserIdBuf)> = graders.iter().map(|grader| (count(grader), grader)).collect();
    for student in students {
        if let Some((load, grader)) = loads.iter_mut().min_by_key(|(load, _)| *load) {
            *load += 1;
            shares.insert(student, grader.clone());
        }
    }
}

/// Stores the differences between `before` and `after`. Returns the number of students whose grader changed.
fn write_changes(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, before: &Shares, after: &Shares) -> u32 {
    let mut changed = 0;
    for student in before.keys().filter(|student| !after.contains_key(*student)) {
        tx.delete(tables::GradersOf, (assignment.id(), student));
        changed += 1;
    }
    for (student, grader) in after.iter().filter(|(student, grader)| before.get(*student) != Some(grader)) {
        tx.put_raw(tables::GradersOf, (assignment.id(), student), grader.as_bytes().into());
        changed += 1;
    }
    changed
}

/// Returns each student's grader for an assignment.
pub(crate) fn load(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<Shares> {
    let rows = store.prefix(tables::GradersOf, assignment.id(), None, Order::Ascending, limits::STUDENTS_COUNTED)?;
    let student = |key: &[u8]| tables::GradersOf.parts(key).1.to_owned();
    Ok(rows.into_iter().map(|(key, grader)| (student(&key), UserId::decode(&grader).to_owned())).collect())
}

/// Returns the graders in `shares` who are no longer on the course's staff. Their students count as unassigned.
pub(crate) fn former_graders(
    store: &dyn Store,
    course_id: &CourseId,
    shares: &Shares,
) -> StoreResult<BTreeSet<UserIdBuf>> {
    let mut former = BTreeSet::new();
    for grader in shares.values().collect::<BTreeSet<_>>() {
        if !assigned_grader::is_current_staff(store, course_id, grader)? {
            former.insert(grader.clone());
        }
    }
    Ok(former)
}

fn resolve_graders(store: &dyn Store, access: &CourseAccess, names: &[String]) -> Result<Vec<UserIdBuf>> {
    let mut ids: Vec<UserIdBuf> = Vec::new();
    for name in names {
        let user = lookup::user(store, name)?.and_then(|record| record.user).unwrap_or_default();
        if !assigned_grader::is_current_staff(store, access.course.id(), user.id())? {
            return refuse(because::not_a_grader(&name, &access.course.slug));
        }
        if !ids.iter().any(|id| id == user.id()) {
            ids.push(user.id().to_owned());
        }
    }
    Ok(ids)
}

/// Resolves the section and grader names in a request. Returns a map from section id to grader id.
fn resolve_section_graders(
    store: &dyn Store,
    access: &CourseAccess,
    named: &[v1::SectionGrader],
) -> Result<BTreeMap<String, UserIdBuf>> {
    let known = enrollment::sections(store, &access.course)?;
    let mut graders = BTreeMap::new();
    for it in named {
        let Some(section_id) = known.get(&it.section) else {
            return refuse(because::no_section_to_grade(&access.course.slug, &it.section));
        };
        let grader = resolve_graders(store, access, std::slice::from_ref(&it.grader))?.remove(0);
        graders.insert(section_id.clone(), grader);
    }
    Ok(graders)
}

/// Formats each grader's student count for the audit trail, e.g. `tom 12, ines 11`.
fn describe_for_audit(store: &dyn Store, shares: &Shares) -> StoreResult<String> {
    let mut counts: BTreeMap<&UserId, usize> = BTreeMap::new();
    for grader in shares.values() {
        *counts.entry(grader).or_default() += 1;
    }
    let parts = counts.into_iter().map(|(id, count)| Ok(format!("{} {count}", lookup::person(store, id)?.username)));
    Ok(parts.collect::<StoreResult<Vec<_>>>()?.join(", "))
}

#[cfg(test)]
mod tests;
