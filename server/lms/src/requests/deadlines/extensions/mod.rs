//! Overrides, which users know as extensions. An override gives one student or section different dates or more
//! attempts, or excuses them from an assignment.
//!
//! Each date is overridden separately, and a date that is not set is inherited from the assignment. A student's
//! override takes precedence over their section's override. A team member's override applies to the whole team, but
//! excusing a member excuses only that member (`records/team_dates.rs`).
//!
//! A section's excuse is applied by `records/audience/`. Being excused takes precedence over all other settings: the assignment
//! doesn't count towards the student's grade, it is not marked missing, and no submission is expected. The effective
//! dates are computed only in `dates.rs`.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{AssignmentRecord, OverrideRecord, SectionRecord, Words};
use lectern_proto::v1::{self, EventKind, OverriddenDate, OverrideSettings, PersonRef};

use crate::access::prelude::*;
use crate::records::quizzes::quiz;
use crate::records::{anonymous, assignment, attempt_lock, dates, extension};
use crate::rules::quizzes::closing;
use crate::rules::{audit, deadline_sweep, gradebook_cells, missing, schedule, settle, timed, unknown_fields};
use crate::store::phrases;
use crate::store::phrases::{Value, audit_messages, names};
use crate::store::refusal::check_revision;

/// The maximum number of attempts that an override may add.
const MAX_EXTRA_ATTEMPTS: u32 = 1_000;
/// The maximum time that an override may add to a quiz (one week).
const MAX_EXTRA_SECONDS: u32 = 7 * 24 * 60 * 60;

/// Creates, changes or removes the override of a student or section. Empty settings remove the override. Instructors
/// only.
pub(crate) fn set_override(tx: &mut Tx<'_, '_>, request: &v1::SetOverrideRequest) -> Result<v1::SetOverrideResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    save_override(tx, &access, request)
}

/// Saves an override without checking the caller's role.
pub(crate) fn save_override(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    request: &v1::SetOverrideRequest,
) -> Result<v1::SetOverrideResponse> {
    let reason = validate::optional_line("reason", &request.reason)?;
    let assignment = assignment::open(&*tx.store, access, &request.assignment)?;
    let target = Target::from_request(&*tx.store, access, request)?;
    let key = (assignment.id(), target.id());
    let before = tx.store.get(tables::Overrides, key)?;
    let revision = before.as_ref().map_or(0, |before| before.revision);
    check_revision(request.base_revision, revision, || Ok(because::extension_changed(&revision)))?;
    let stored = before.as_ref().and_then(|before| before.settings.as_ref());
    let settings = unknown_fields::keep(tx, &request.settings.unwrap_or_default(), stored)?;
    validate_settings(&assignment, &settings)?;
    write(tx, access, assignment, &target, settings, &reason)
}

/// Begins or ends the excuse of a student, who may have left the course. Keeps the rest of their override.
pub(crate) fn set_excused(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    assignment_id: &AssignmentId,
    student: PersonRef,
    excused: bool,
    reason: &str,
) -> Result<()> {
    let assignment = assignment::open(&*tx.store, access, assignment_id)?;
    let before = tx.store.get(tables::Overrides, (assignment_id, &student.user_id))?;
    let settings = OverrideSettings { excused, ..before.and_then(|it| it.settings).unwrap_or_default() };
    write(tx, access, assignment, &Target::Student(student), settings, &reason).map(drop)
}

/// Gives a student the due and closing dates of `shared`, which came from a teammate. Keeps the rest of their override.
pub(crate) fn keep_dates(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    assignment_id: &AssignmentId,
    student: PersonRef,
    shared: OverrideSettings,
) -> Result<()> {
    let assignment = assignment::open(&*tx.store, access, assignment_id)?;
    let before = tx.store.get(tables::Overrides, (assignment_id, &student.user_id))?;
    let own = before.and_then(|it| it.settings).unwrap_or_default();
    let settings = OverrideSettings { due: shared.due, lock: shared.lock, ..own };
    write(tx, access, assignment, &Target::Student(student), settings, &audit_messages::kept_from_team()).map(drop)
}

fn write(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    mut assignment: AssignmentRecord,
    target: &Target,
    settings: OverrideSettings,
    reason: &dyn Value,
) -> Result<v1::SetOverrideResponse> {
    let before = tx.store.get(tables::Overrides, (assignment.id(), target.id()))?;
    let is_removal = settings == OverrideSettings::default();
    let dates_of = |it: &OverrideSettings| [it.unlock, it.due, it.lock];
    let old = before.as_ref().and_then(|before| before.settings).unwrap_or_default();
    let dates_changed = dates_of(&old) != dates_of(&settings);
    let extends =
        attempt_lock::override_extends(&*tx.store, &assignment, target.user_id(), old, settings, tx.now_ms())?;
    let [mut due_is_later, lock_is_later] = extension::gives_more_time(&assignment, before.as_ref(), &settings);
    // A due date gives no more time to a student whose section has none.
    let inherited_due = extension::inherited(&*tx.store, &assignment, target.user_id())?.due;
    due_is_later &= inherited_due.is_none_or(|due| due.at_ms.is_some()) || settings.due == inherited_due;

    let record = OverrideRecord {
        due_is_later,
        lock_is_later,
        course_id: assignment.course_id.clone(),
        assignment_id: assignment.assignment_id.clone(),
        user_id: target.user_id().into(),
        section_id: target.section_id().into(),
        settings: Some(settings),
        revision: before.as_ref().map_or(assignment.ended_override_revision, |before| before.revision) + 1,
        dates_moved_at_ms: match &before {
            _ if dates_changed => Some(tx.now_ms()),
            Some(before) => before.dates_moved_at_ms,
            None => None,
        },
        extended_at_ms: if extends { Some(tx.now_ms()) } else { before.as_ref().and_then(|it| it.extended_at_ms) },
    };
    match (before.is_some(), is_removal) {
        (false, true) => return refuse(because::no_override_to_end(&target.name())),
        (true, true) => assignment.overrides = assignment.overrides.saturating_sub(1),
        (false, false) => assignment.overrides += 1,
        (true, false) => {}
    }
    let key = (record.assignment_id(), target.id());
    if is_removal {
        tx.delete(tables::Overrides, key);
        assignment.ended_override_revision = assignment.ended_override_revision.max(record.revision);
    } else {
        tx.put(tables::Overrides, key, &record);
        schedule::release(tx, overridden_at_ms(settings.unlock.as_ref()), record.course_id(), &record.assignment_id);
    }
    let own_due = assignment.settings.as_ref().and_then(|own| own.due_at_ms);
    missing::schedule_sweep(tx, &assignment, overridden_at_ms(settings.due.as_ref()).or(own_due))?;
    if let Target::Student(student) = target {
        gradebook_cells::change(tx, &assignment, student.user_id(), |cell| cell.excused = settings.excused)?;
    } else {
        assignment.excused_section_ids.retain(|id| id != target.id());
        assignment.excused_section_ids.extend(settings.excused.then(|| target.id().to_owned()));
    }
    tx.put(tables::Assignments, (assignment.course_id(), assignment.id()), &assignment);
    deadline_sweep::sweep_assignment(tx, &assignment, target.students().as_ref())?;
    settle::refunds_changed(tx, &assignment, target.students().as_ref())?;
    closing::reschedule(tx, &access.course, &assignment, None)?;
    let subject = format!("{}/{} {}", access.course.slug, assignment.slug, target.name());
    audit::Entry::new(access.course.id(), "override.set", &subject)
        .before(&audit_text(old))
        .after(&audit_text(settings))
        .reason(reason)
        .write(tx);
    let audience = match target {
        // Don't notify students about unpublished assignments.
        _ if !assignment::is_published(&assignment) => Audience::Staff,
        Target::Student(student) => Audience::UserAndStaff(student.user_id.clone()),
        Target::Section(_) => Audience::Course,
    };
    for kind in [EventKind::Assignment, EventKind::Grading] {
        tx.event(kind, record.course_id(), &record.assignment_id, audience.clone());
    }
    Ok(v1::SetOverrideResponse { r#override: Some(to_proto(&*tx.store, &assignment, record)?) })
}

/// Returns an assignment's overrides. Staff only.
pub fn list_overrides(view: &View<'_>, request: &v1::ListOverridesRequest) -> Result<v1::ListOverridesResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let assignment = assignment::open(view.store, &access, &request.assignment)?;
    if anonymous::is_active(&assignment) {
        // Overrides could identify students during anonymous grading. For example, a submission that arrived a day
        // after the others would belong to the student who has an extra day.
        access.require_instructor()?;
    }
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let rows = (tables::Overrides, assignment.id(), Order::Ascending);
    let (overrides, next_page_token) = paging::scan(view.store, rows, &page, |record: OverrideRecord| {
        let is_visible = record.user_id.is_empty() || access.sees_user(view.store, record.user_id())?;
        Ok(is_visible.then(|| to_proto(view.store, &assignment, record)).transpose()?)
    })?;
    Ok(v1::ListOverridesResponse { overrides, next_page_token })
}

/// The student or section that an override applies to.
pub(crate) enum Target {
    Student(PersonRef),
    Section(SectionRecord),
}

impl Target {
    pub(crate) fn from_request(
        store: &dyn Store,
        access: &CourseAccess,
        request: &v1::SetOverrideRequest,
    ) -> Result<Self> {
        match (&*request.user, &*request.section) {
            ("", "") => refuse(because::extension_for_nobody()),
            (user, "") => Ok(Self::Student(enrollment::require_student(store, access, user)?)),
            ("", name) => Self::section(store, access, name),
            _ => refuse(because::extension_for_both()),
        }
    }

    fn section(store: &dyn Store, access: &CourseAccess, name: &str) -> Result<Self> {
        let found = sections::all(store, access.course.id())?.into_iter().find(|section| {
            [&section.name, &section.section_id, &section.sis_section_id].into_iter().any(|it| it == name)
        });
        found.map(Self::Section).ok_or_else(|| because::no_section_in_roster(&name, &access.course.slug).into())
    }

    pub(crate) fn id(&self) -> &str {
        match self {
            Self::Student(student) => &student.user_id,
            Self::Section(section) => &section.section_id,
        }
    }

    fn user_id(&self) -> &UserId {
        if let Self::Student(student) = self { student.user_id() } else { UserId::EMPTY }
    }

    /// Returns the id of the affected student. Returns `None` for a section's override, which may affect any student.
    fn students(&self) -> Option<BTreeSet<UserIdBuf>> {
        match self {
            Self::Student(student) => Some(BTreeSet::from([student.user_id().to_owned()])),
            Self::Section(_) => None,
        }
    }

    fn section_id(&self) -> &str {
        if let Self::Section(section) = self { &section.section_id } else { "" }
    }

    fn name(&self) -> &str {
        match self {
            Self::Student(student) => &student.username,
            Self::Section(section) => &section.name,
        }
    }
}

fn validate_settings(assignment: &AssignmentRecord, settings: &OverrideSettings) -> Result<()> {
    let own = assignment.settings.clone().unwrap_or_default();
    if settings.extra_attempts > MAX_EXTRA_ATTEMPTS {
        return refuse(because::too_many_extra_attempts(&MAX_EXTRA_ATTEMPTS));
    }
    if settings.extra_seconds > MAX_EXTRA_SECONDS {
        return refuse(because::too_much_quiz_time());
    }
    if settings.extra_seconds > 0 && !quiz::has_clock(assignment) {
        return refuse(because::extra_time_is_for_quizzes());
    }
    if lectern_grading::timed::is_timed(&own) {
        timed::require_fitting_extension(settings)?;
    }
    let named_dates = [
        (names::unlock_date(), settings.unlock, own.unlock_at_ms),
        (names::due_date(), settings.due, own.due_at_ms),
        (names::lock_date(), settings.lock, own.lock_at_ms),
    ];
    for (name, changed, _) in &named_dates {
        dates::check_time(name, changed.and_then(|changed| changed.at_ms))?;
    }
    let effective = named_dates.map(|(name, changed, own)| (name, changed.map_or(own, |changed| changed.at_ms)));
    let set: Vec<(Words, i64)> = effective.into_iter().filter_map(|(name, date)| Some((name, date?))).collect();
    for [(earlier, first), (later, second)] in set.array_windows() {
        if first > second {
            return refuse(because::extended_dates_out_of_order(&earlier, &later));
        }
    }
    Ok(())
}

fn overridden_at_ms(changed: Option<&OverriddenDate>) -> Option<i64> {
    changed.and_then(|changed| changed.at_ms)
}

/// Describes an override for the audit log, e.g. `due 2026-09-08T21:59:59Z, 1 more attempt`, or `none` if there is no
/// override.
fn audit_text(settings: OverrideSettings) -> Words {
    let date = |changed: OverriddenDate| {
        changed.at_ms.map_or_else(audit_messages::no_extended_date, |date| dates::rfc3339(date).to_words())
    };
    let mut parts: Vec<Words> = Vec::new();
    parts.extend(settings.unlock.map(|changed| audit_messages::opens(&date(changed))));
    parts.extend(settings.due.map(|changed| audit_messages::due(&date(changed))));
    parts.extend(settings.lock.map(|changed| audit_messages::closes(&date(changed))));
    if settings.extra_attempts > 0 {
        parts.push(audit_messages::more_attempts(&settings.extra_attempts));
    }
    if settings.extra_seconds > 0 {
        parts.push(audit_messages::more_seconds(&settings.extra_seconds));
    }
    if settings.excused {
        parts.push(audit_messages::excused());
    }
    if settings.admitted {
        parts.push(audit_messages::admitted());
    }
    if parts.is_empty() { audit_messages::no_extension() } else { phrases::joined(", ", parts) }
}

fn to_proto(store: &dyn Store, assignment: &AssignmentRecord, record: OverrideRecord) -> StoreResult<v1::Override> {
    let student = lookup::optional_person(store, record.user_id())?;
    let section = match &*record.section_id {
        "" => None,
        section_id => store.get(tables::Sections, (record.course_id(), section_id))?,
    };
    Ok(v1::Override {
        assignment_id: record.assignment_id.clone(),
        assignment_slug: assignment.slug.clone(),
        student,
        section: section.unwrap_or_default().name,
        time_limit_seconds: time_limit_seconds(store, assignment, record.user_id())?,
        gives_more_time: record.due_is_later,
        settings: record.settings,
        revision: record.revision,
    })
}

/// Returns a student's quiz time limit, including all extra time. Returns 0 if `user_id` is empty or there is no limit.
fn time_limit_seconds(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<u32> {
    if user_id.is_empty() || !quiz::has_clock(assignment) {
        return Ok(0);
    }
    let limit = quiz::time_limit_seconds(store, assignment)?.unwrap_or(0);
    let extra_seconds = extension::in_effect(store, assignment, user_id)?.extra_seconds;
    Ok(if limit == 0 { 0 } else { limit.saturating_add(extra_seconds) })
}

#[cfg(test)]
mod tests;
