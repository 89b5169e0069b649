//! Extensions, which give a student or section different dates, more attempts or more time. The API calls them
//! overrides.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{AssignmentRecord, OverrideRecord};
use lectern_proto::v1::{OverriddenDate, OverrideSettings};

use crate::access::prelude::*;
use crate::records::quizzes::{attempt, quiz};
use crate::records::{absence, audience, dates, team_dates};

/// Returns the extension that applies to a student. The result combines the student's own extension, the extensions of
/// the student's sections and teammates, and the student's course-wide extra time for quizzes.
///
/// The student counts as excused if the assignment is for other sections. The student also gets one extra attempt for
/// each quiz attempt that was reopened.
pub(crate) fn in_effect(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> StoreResult<OverrideSettings> {
    let overrides = match assignment.overrides {
        0 => OverrideSettings::default(),
        _ => team_dates::most_generous(store, assignment, user_id, of_student(store, assignment, user_id)?)?,
    };
    let extra_seconds = overrides.extra_seconds.saturating_add(enrollment_extra_seconds(store, assignment, user_id)?);
    let excused = overrides.excused || audience::is_exempt(store, assignment, user_id)?;
    let extra_attempts = overrides.extra_attempts.saturating_add(attempt::continuations(store, assignment, user_id)?);
    Ok(OverrideSettings { extra_attempts, excused, extra_seconds, ..overrides })
}

/// Returns the extra seconds that a student gets in a quiz or timed assignment, based on the extra-time percentage in
/// the student's enrolment.
fn enrollment_extra_seconds(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<u32> {
    if !quiz::has_clock(assignment) {
        return Ok(0);
    }
    let enrollment = store.get(tables::Enrollments, (assignment.course_id(), user_id))?;
    let percent = enrollment.map_or(0, |enrollment| enrollment.extra_time_percent);
    if percent == 0 {
        return Ok(0);
    }
    let limit = quiz::time_limit_seconds(store, assignment)?.unwrap_or(0);
    Ok(u32::try_from((u64::from(limit) * u64::from(percent)).div_ceil(100)).unwrap_or(u32::MAX))
}

/// Returns a student's extension merged with the extensions of the student's sections. Ignores the extensions of
/// teammates.
pub(crate) fn of_student(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> StoreResult<OverrideSettings> {
    let own = read_settings(store, assignment, user_id)?;
    let (sections, section_ids) = inherited_from(store, assignment, user_id)?;
    let extra_seconds = own.extra_seconds.saturating_add(sections.extra_seconds);
    let mut settings = OverrideSettings { extra_seconds, ..merged(own, sections) };
    if (sections.due.is_some() || sections.lock.is_some())
        && let Some(record) = store.get(tables::Overrides, (assignment.id(), user_id))?
        && dates_set_at_ms(store, assignment, &section_ids)? > record.dates_moved_at_ms
    {
        // If the section got its dates afterwards, they overtake an extension that was meant to give more time.
        let latest = merge_sections([own, sections]);
        if record.due_is_later {
            settings.due = latest.due;
        }
        if record.lock_is_later {
            settings.lock = latest.lock;
        }
    }
    Ok(settings)
}

/// Returns the extension that a student inherits from their sections.
pub(crate) fn inherited(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> StoreResult<OverrideSettings> {
    Ok(inherited_from(store, assignment, user_id)?.0)
}

/// Returns the inherited extension, and the ids of the current or former sections whose dates it has.
fn inherited_from(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> StoreResult<(OverrideSettings, Vec<String>)> {
    let enrollment = store.get(tables::Enrollments, (assignment.course_id(), user_id))?;
    let Some(enrollment) = enrollment else { return Ok((OverrideSettings::default(), Vec::new())) };
    let mut current = of_sections(store, assignment, sections::ids(&enrollment))?;
    let published_at_ms = assignment.published_at_ms.unwrap_or(assignment.created_at_ms);
    let mut later_ids: Vec<String> = sections::ids(&enrollment).cloned().collect();
    for former in enrollment.former_sections.iter().rev() {
        // Dates that the staff set after the student moved always apply, even if those dates had already passed.
        let set_at_ms =
            assignment.dates_moved_at_ms.filter(|_| !former.keeps_dates).max(Some(assignment.created_at_ms));
        if set_at_ms.max(dates_set_at_ms(store, assignment, &later_ids)?) > Some(former.until_ms) {
            continue;
        }
        let theirs = of_sections(store, assignment, former.section_ids.iter())?;
        let passed_due = |it: &OverrideSettings| {
            dates::configured_due_and_lock(assignment, it).0.filter(|due| *due < former.until_ms)
        };
        let keeps_dates = match passed_due(&theirs).map(|due| due.max(published_at_ms)) {
            // The work fell due in the former section, so moving neither forgives lateness nor adds to it.
            // A student who was away then gets the new section's dates, if they can still meet them.
            Some(due) => {
                let starts_afresh = absence::was_away(&enrollment, due) && passed_due(&current).is_none();
                former.keeps_dates && due <= former.until_ms && !starts_afresh
            }
            // Moving must not make the work overdue at once.
            None => passed_due(&current).is_some(),
        };
        if keeps_dates {
            current = OverrideSettings { due: theirs.due, lock: theirs.lock, ..current };
            if former.keeps_dates {
                later_ids.clone_from(&former.section_ids);
            }
        }
    }
    Ok((current, later_ids))
}

/// Returns the last time that any of these sections got other dates.
fn dates_set_at_ms(store: &dyn Store, assignment: &AssignmentRecord, ids: &[String]) -> StoreResult<Option<i64>> {
    let mut latest = None;
    for id in ids {
        let record = store.get(tables::Overrides, (assignment.id(), id))?;
        latest = latest.max(record.and_then(|record| record.dates_moved_at_ms));
    }
    Ok(latest)
}

fn of_sections<'a>(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    ids: impl Iterator<Item = &'a String>,
) -> StoreResult<OverrideSettings> {
    Ok(merge_sections(ids.map(|id| read_settings(store, assignment, id)).collect::<StoreResult<Vec<_>>>()?))
}

/// Returns whether the due date and the closing date in `settings` are each later than the class's date. A date that
/// counted as later in `before` still does if it is unchanged, even if the class's date has moved since.
pub(crate) fn gives_more_time(
    assignment: &AssignmentRecord,
    before: Option<&OverrideRecord>,
    settings: &OverrideSettings,
) -> [bool; 2] {
    let (due, lock) = class_dates(assignment);
    let old = before.and_then(|before| before.settings).unwrap_or_default();
    let is_later = |own: Option<OverriddenDate>, class| own.is_some_and(|own| deadline_ms(own) > deadline_ms(class));

    // A date that stays the same keeps its meaning, wherever the class's date is by now.
    let same_due = before.filter(|_| old.due == settings.due);
    let same_lock = before.filter(|_| old.lock == settings.lock);
    [
        same_due.map_or_else(|| is_later(settings.due, due), |before| before.due_is_later),
        same_lock.map_or_else(|| is_later(settings.lock, lock), |before| before.lock_is_later),
    ]
}

/// Returns an extension's settings. If the extension postponed a date, but the class's date has since moved even later,
/// the class's date is used instead.
fn applied(assignment: &AssignmentRecord, record: &OverrideRecord) -> OverrideSettings {
    let (settings, (due, lock)) = (record.settings.unwrap_or_default(), class_dates(assignment));
    let later = |own: Option<OverriddenDate>, is_later: bool, class| {
        own.map(|own| if is_later && deadline_ms(class) > deadline_ms(own) { class } else { own })
    };
    OverrideSettings {
        due: later(settings.due, record.due_is_later, due),
        lock: later(settings.lock, record.lock_is_later, lock),
        ..settings
    }
}

/// Returns the class's due date and closing date.
fn class_dates(assignment: &AssignmentRecord) -> (OverriddenDate, OverriddenDate) {
    let (due, lock) = assignment.settings.as_ref().map_or((None, None), |it| (it.due_at_ms, it.lock_at_ms));
    (OverriddenDate { at_ms: due }, OverriddenDate { at_ms: lock })
}

fn deadline_ms(date: OverriddenDate) -> i64 {
    date.at_ms.unwrap_or(i64::MAX)
}

fn read_settings(store: &dyn Store, assignment: &AssignmentRecord, id: &str) -> StoreResult<OverrideSettings> {
    let record = store.get(tables::Overrides, (assignment.id(), id))?;
    Ok(record.map_or_default(|record| applied(assignment, &record)))
}

/// Returns the last time that the dates changed in a student's extension or in their sections' extensions.
pub(crate) fn moved_at_ms(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> StoreResult<Option<i64>> {
    latest_time(store, assignment, user_id, |record| record.dates_moved_at_ms)
}

/// Returns the latest `time` among the extensions of a student and their sections.
pub(crate) fn latest_time(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    time: fn(&OverrideRecord) -> Option<i64>,
) -> StoreResult<Option<i64>> {
    if assignment.overrides == 0 {
        return Ok(None);
    }
    let read = |id: &str| -> StoreResult<Option<i64>> {
        let record = store.get(tables::Overrides, (assignment.id(), id))?;
        Ok(record.as_ref().and_then(time))
    };
    let enrollment = store.get(tables::Enrollments, (assignment.course_id(), user_id))?;
    let mut latest = read(user_id)?;
    for id in enrollment.iter().flat_map(sections::ids) {
        latest = latest.max(read(id)?);
    }
    Ok(latest)
}

/// Returns all extensions of an assignment, keyed by student id or section id.
pub(crate) fn of_assignment(
    store: &dyn Store,
    assignment: &AssignmentRecord,
) -> Result<BTreeMap<String, OverrideSettings>> {
    let mut overrides = BTreeMap::new();
    if assignment.overrides > 0 {
        let (prefix, limit) = (assignment.id(), assignment.overrides as usize);
        paging::each(store, tables::Overrides, prefix, limit, |record| {
            let settings = applied(assignment, &record);
            let id = if record.user_id.is_empty() { record.section_id } else { record.user_id };
            overrides.insert(id, settings);
            Ok(())
        })?;
    }
    Ok(overrides)
}

/// Merges the extensions of a student's sections, taking the most generous value of each setting. Dates that a section
/// doesn't set are ignored.
pub(crate) fn merge_sections(sections: impl IntoIterator<Item = OverrideSettings>) -> OverrideSettings {
    let earlier = |one: Option<OverriddenDate>, other: Option<OverriddenDate>| {
        let at = |date: &OverriddenDate| date.at_ms.unwrap_or(i64::MIN);
        one.into_iter().chain(other).min_by_key(at)
    };
    let later = |one: Option<OverriddenDate>, other: Option<OverriddenDate>| {
        let at = |date: &OverriddenDate| date.at_ms.unwrap_or(i64::MAX);
        one.into_iter().chain(other).max_by_key(at)
    };
    let merge = |one: OverrideSettings, other: OverrideSettings| OverrideSettings {
        unlock: earlier(one.unlock, other.unlock),
        due: later(one.due, other.due),
        lock: later(one.lock, other.lock),
        extra_attempts: one.extra_attempts.max(other.extra_attempts),
        extra_seconds: one.extra_seconds.max(other.extra_seconds),
        admitted: one.admitted || other.admitted,
        ..one
    };
    sections.into_iter().reduce(merge).unwrap_or_default()
}

/// Merges a student's own extension with the one from their sections. The student's own dates take precedence. For
/// extra attempts and extra time, the larger value wins. A section's excuse is left to `audience/`.
pub(crate) fn merged(own: OverrideSettings, sections: OverrideSettings) -> OverrideSettings {
    OverrideSettings {
        unlock: own.unlock.or(sections.unlock),
        due: own.due.or(sections.due),
        lock: own.lock.or(sections.lock),
        extra_attempts: own.extra_attempts.max(sections.extra_attempts),
        excused: own.excused,
        admitted: own.admitted || sections.admitted,
        extra_seconds: own.extra_seconds.max(sections.extra_seconds),
    }
}
