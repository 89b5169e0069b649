//! Assigns students to graders. A grader's *share* is the set of students whose work they grade on an assignment.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::internal::v1::{AssignmentRecord, EnrollmentRecord};
use lectern_proto::v1::{self, EventKind};

use crate::access::prelude::*;
use crate::records::{anonymous, assigned_grader, assignment, audience};
use crate::requests::grading::graders::{notifications, progress};
use crate::rules::audit;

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
        return refuse(because::sections_tell_names(&assignment.slug));
    }
    if grader_ids.is_empty() && by_section.is_empty() && !request.anew {
        return refuse(because::no_graders());
    }

    let before = load(&*tx.store, &assignment)?;
    let mut after = before.clone();
    let mut remaining = Vec::new();
    for student in students_to_assign(&tx.view(), &access, &assignment, request, &before)? {
        let user_id = student.user_id().to_owned();
        if let Some(grader) = sections::ids(&student).find_map(|section_id| by_section.get(section_id)) {
            after.insert(user_id, grader.clone());
        } else {
            after.remove(&user_id);
            remaining.push(user_id);
        }
    }

    // In the roster's order, a grader could work out who their anonymous students are.
    if anonymous::is_active(&assignment) {
        anonymous::shuffle(&*tx.store, &assignment, &mut remaining, |user_id| user_id.as_str())?;
    }
    distribute_evenly(&mut after, remaining, &grader_ids);

    let changed = write_changes(tx, &assignment, &before, &after);
    notifications::record_shares(tx, &assignment, &before, &after)?;

    audit::Entry::new(access.course.id(), "grader.assign", &format!("{}/{}", access.course.slug, assignment.slug))
        .before(&describe_for_audit(&*tx.store, &before)?)
        .after(&describe_for_audit(&*tx.store, &after)?)
        .reason(&reason)
        .write(tx);
    tx.event(EventKind::GradingHold, assignment.course_id(), &assignment.assignment_id, Audience::Staff);

    let progress = Some(progress::compute(&tx.view(), &access, &assignment)?);
    Ok(v1::AssignGradersResponse { changed, progress })
}

/// Returns the students that the request names. If it names none, returns those without a grader, or everybody if the
/// request starts anew.
fn students_to_assign(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    request: &v1::AssignGradersRequest,
    shares: &Shares,
) -> Result<Vec<EnrollmentRecord>> {
    let mut named = BTreeSet::new();
    for name in &request.users {
        let student = anonymous::student_by_name(view, access, assignment, name)?;
        named.insert(student.user_id().to_owned());
    }

    let former = former_graders(view.store, access.course.id(), shares)?;
    let has_grader = |user_id: &UserId| shares.get(user_id).is_some_and(|grader| !former.contains(grader));

    let mut students = enrollment::of_course(view.store, access.course.id())?;
    students.retain(enrollment::is_graded_student);
    if !named.is_empty() {
        students.retain(|student| named.contains(student.user_id()));
    } else if !request.anew {
        students.retain(|student| !has_grader(student.user_id()));
    }

    let mut students = audience::only_included(view.store, assignment, students)?;
    students.truncate(MAX_ASSIGNED);
    Ok(students)
}

/// Assigns each student to the grader with the fewest students. Ties go to the grader listed first.
fn distribute_evenly(shares: &mut Shares, students: Vec<UserIdBuf>, graders: &[UserIdBuf]) {
    let load_of = |grader: &UserIdBuf| shares.values().filter(|other| *other == grader).count();
    let mut loads: Vec<usize> = graders.iter().map(load_of).collect();

    for student in students {
        let Some(least_busy) = (0..graders.len()).min_by_key(|&index| loads[index]) else { return };
        loads[least_busy] += 1;
        shares.insert(student, graders[least_busy].clone());
    }
}

/// Stores the differences between `before` and `after`. Returns the number of students whose grader changed.
fn write_changes(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, before: &Shares, after: &Shares) -> u32 {
    let mut changed = 0;
    for student in before.keys() {
        if !after.contains_key(student) {
            tx.delete(tables::GradersOf, (assignment.id(), student));
            changed += 1;
        }
    }

    for (student, grader) in after {
        if before.get(student) != Some(grader) {
            tx.put_raw(tables::GradersOf, (assignment.id(), student), grader.as_bytes().into());
            changed += 1;
        }
    }
    changed
}

/// Returns each student's grader for an assignment.
pub(crate) fn load(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<Shares> {
    let rows = store.prefix(tables::GradersOf, assignment.id(), None, Order::Ascending, limits::STUDENTS_COUNTED)?;

    let mut shares = Shares::new();
    for (key, grader) in rows {
        let (_, student) = tables::GradersOf.parts(&key);
        shares.insert(student.to_owned(), UserId::decode(&grader).to_owned());
    }
    Ok(shares)
}

/// Returns the graders in `shares` who are no longer on the course's staff. Their students count as unassigned.
pub(crate) fn former_graders(
    store: &dyn Store,
    course_id: &CourseId,
    shares: &Shares,
) -> StoreResult<BTreeSet<UserIdBuf>> {
    let graders: BTreeSet<&UserIdBuf> = shares.values().collect();

    let mut former = BTreeSet::new();
    for grader in graders {
        if !assigned_grader::is_current_staff(store, course_id, grader)? {
            former.insert(grader.clone());
        }
    }
    Ok(former)
}

/// Returns the id of the named user. Refuses if the user isn't on the course's staff.
fn resolve_grader(store: &dyn Store, access: &CourseAccess, name: &str) -> Result<UserIdBuf> {
    let user = lookup::user(store, name)?.and_then(|record| record.user).unwrap_or_default();
    if !assigned_grader::is_current_staff(store, access.course.id(), user.id())? {
        return refuse(because::not_a_grader(&name, &access.course.slug));
    }
    Ok(user.id().to_owned())
}

/// Returns the ids of the named graders in the given order, without duplicates.
fn resolve_graders(store: &dyn Store, access: &CourseAccess, names: &[String]) -> Result<Vec<UserIdBuf>> {
    let mut ids = Vec::new();
    for name in names {
        let id = resolve_grader(store, access, name)?;
        if !ids.contains(&id) {
            ids.push(id);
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
    let section_ids = enrollment::sections(store, &access.course)?;

    let mut graders = BTreeMap::new();
    for v1::SectionGrader { section, grader } in named {
        let Some(section_id) = section_ids.get(section) else {
            return refuse(because::no_section_to_grade(&access.course.slug, section));
        };
        graders.insert(section_id.clone(), resolve_grader(store, access, grader)?);
    }
    Ok(graders)
}

/// Formats each grader's student count for the audit trail, e.g. `tom 12, ines 11`.
fn describe_for_audit(store: &dyn Store, shares: &Shares) -> StoreResult<String> {
    let mut counts: BTreeMap<&UserId, usize> = BTreeMap::new();
    for grader in shares.values() {
        *counts.entry(grader).or_default() += 1;
    }

    let mut parts = Vec::new();
    for (grader, count) in counts {
        let username = lookup::person(store, grader)?.username;
        parts.push(format!("{username} {count}"));
    }
    Ok(parts.join(", "))
}

#[cfg(test)]
mod tests;
