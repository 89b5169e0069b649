//! Calculates a student's dates for an assignment. Only this module decides whether work is late or missing.
//!
//! * Work is late if it is submitted after the due date plus the course's grace period.
//! * Work is missing if the assignment takes submissions, the grace period is over and nothing was submitted. Excused
//!   work is never missing.
//! * An extension for the student or their section (`extension.rs`) replaces the assignment's own dates.
//! * Without a closing date, the late rule can close the assignment some time after the student's due date.
//! * In a timed assignment, a student's own end is their due and closing date, without a grace period (`timed.rs`).
//! * Students aren't penalised for outages, such as a leader election. A due or closing date that falls in an outage
//!   moves to the end of the outage plus [`OUTAGE_CREDIT_MS`]. Opening dates never move.
//! * After a restore, everybody needs a new address and must sign in again. A date between the backup and an hour after
//!   the restore therefore moves to a day after the restore.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, OutageRecord};
use lectern_proto::outage::moved_deadline;
use lectern_proto::v1::{AssignmentSettings, DatesAfterOutage, OverriddenDate, OverrideSettings, SubmissionType};

use crate::records::{extension, late_rules, retention, timed};
use crate::store::decode;
use crate::store::phrases::Value;
use crate::store::prelude::*;

pub use lectern_proto::outage::OUTAGE_CREDIT_MS;

/// How many outages to check when looking for an outage that contains a given date. Only the latest outages that
/// started by that date are checked. Checking one would be enough if outages never overlapped.
const MAX_OUTAGES_CHECKED: usize = 16;
/// The maximum number of outages whose duration is added to one timed activity, such as a quiz attempt.
const MAX_OUTAGES_CREDITED: usize = 1_000;
const DAY_MS: i64 = 86_400_000;

/// The dates of one assignment for one student, in Unix milliseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct EffectiveDates {
    /// When the assignment opens. Earlier submissions are refused.
    pub unlock_at_ms: Option<i64>,
    /// The due date. Work is late once the grace period after this date is over.
    pub due_at_ms: Option<i64>,
    /// When the assignment closes. Work sent after this date becomes a late-work request.
    pub lock_at_ms: Option<i64>,
    /// The course's grace period after the due date.
    pub grace_ms: i64,
    /// The number of attempts that the student gets on top of the assignment's limit.
    pub extra_attempts: u32,
    /// Whether the student is excused from the assignment.
    pub excused: bool,
    /// Whether the course's student work has been deleted. If so, nothing counts as missing.
    pub work_is_deleted: bool,
    /// Whether the assignment is timed, and the student hasn't started it.
    pub awaits_start: bool,
}

impl EffectiveDates {
    /// Returns whether work submitted at the given time is late.
    pub fn is_late(&self, submitted_at_ms: i64) -> bool {
        self.due_at_ms.is_some_and(|due| submitted_at_ms > due.saturating_add(self.grace_ms))
    }

    /// Returns whether the work of a student who has submitted nothing counts as missing at `now_ms`.
    pub fn is_missing(&self, settings: &AssignmentSettings, now_ms: i64) -> bool {
        !(self.excused || self.work_is_deleted) && takes_submissions(settings) && self.is_late(now_ms)
    }

    /// Returns how many attempts the student may make, or 0 if there is no limit.
    pub fn allowed_attempts(&self, settings: &AssignmentSettings) -> u32 {
        match settings.allowed_attempts {
            0 => 0,
            allowed => allowed.saturating_add(self.extra_attempts),
        }
    }

    /// Returns whether the assignment has opened by `at_ms`.
    pub fn is_unlocked(&self, at_ms: i64) -> bool {
        self.unlock_at_ms.is_none_or(|unlock| unlock <= at_ms)
    }

    /// Returns whether the student may read the assignment's content at `at_ms`. Every route to the content asks here.
    pub fn shows_content(&self, at_ms: i64) -> bool {
        self.is_unlocked(at_ms) && !self.awaits_start
    }

    /// Returns whether the assignment has closed by `at_ms`.
    pub fn is_past_lock(&self, at_ms: i64) -> bool {
        self.lock_at_ms.is_some_and(|lock| at_ms > lock)
    }
}

/// Returns a student's dates for an assignment, taking extensions and outages into account.
pub fn effective(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> StoreResult<EffectiveDates> {
    let dates = with_override(store, course, assignment, &extension::in_effect(store, assignment, user_id)?)?;
    timed::own_dates(store, course, assignment, user_id, dates)
}

/// Returns the grace period after an assignment's due date.
pub(crate) fn grace_seconds(course: &CourseRecord, assignment: &AssignmentRecord) -> u32 {
    if timed::is_timed(assignment) { 0 } else { course.grace_seconds }
}

/// Returns an assignment's dates with the given extension applied, adjusted for outages. Pass
/// `OverrideSettings::default()` for no extension. For a timed assignment, these are the dates before a start.
pub(crate) fn with_override(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    overrides: &OverrideSettings,
) -> StoreResult<EffectiveDates> {
    let (due, lock) = configured_due_and_lock(assignment, overrides);
    let grace_ms = i64::from(grace_seconds(course, assignment)) * 1000;
    let lock = match (due, lock, overrides.lock) {
        // The late rule never closes an assignment during the grace period.
        (Some(due), None, None) => {
            late_rules::closes_at_ms(store, course, assignment, due)?.map(|lock| lock.max(due + grace_ms))
        }
        _ => lock,
    };
    let (due_at_ms, lock_at_ms) = skip_outages(store, due, lock)?;
    Ok(EffectiveDates {
        unlock_at_ms: unlock_at_ms(assignment, overrides),
        due_at_ms,
        lock_at_ms,
        grace_ms,
        extra_attempts: overrides.extra_attempts,
        excused: overrides.excused,
        work_is_deleted: retention::is_deleted(course),
        awaits_start: timed::is_timed(assignment),
    })
}

/// Moves a due and a closing date past the outages in which they fell.
fn skip_outages(store: &dyn Store, due: Option<i64>, lock: Option<i64>) -> StoreResult<(Option<i64>, Option<i64>)> {
    let due = due.map(|due| deadline_after_outages(store, due)).transpose()?;
    let lock = lock.map(|lock| deadline_after_outages(store, lock)).transpose()?;

    // An outage can move the due date past the closing date. If so, move the closing date too.
    Ok((due, lock.map(|lock| due.map_or(lock, |due| lock.max(due)))))
}

/// Returns the new values of the configured dates that outages have moved, or `None` if they moved neither.
pub(crate) fn moved_by_outages(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    overrides: &OverrideSettings,
) -> StoreResult<Option<DatesAfterOutage>> {
    let (due, lock) = configured_due_and_lock(assignment, overrides);
    let (new_due, new_lock) = skip_outages(store, due, lock)?;

    // An extension's due date may lie after the closing date that it inherits, which then follows it without an outage.
    let lock = lock.map(|lock| due.map_or(lock, |due| lock.max(due)));
    let moved = DatesAfterOutage {
        due_at_ms: new_due.filter(|new| Some(*new) != due),
        lock_at_ms: new_lock.filter(|new| Some(*new) != lock),
    };
    Ok((moved != DatesAfterOutage::default()).then_some(moved))
}

/// Returns the due and closing dates with the given extension applied, without adjusting them for outages.
pub(crate) fn configured_due_and_lock(
    assignment: &AssignmentRecord,
    overrides: &OverrideSettings,
) -> (Option<i64>, Option<i64>) {
    let own = assignment.settings.as_ref();
    let date = |overrides: Option<OverriddenDate>, own: Option<i64>| overrides.map_or(own, |overrides| overrides.at_ms);
    (date(overrides.due, own.and_then(|own| own.due_at_ms)), date(overrides.lock, own.and_then(|own| own.lock_at_ms)))
}

/// Returns when the assignment opens, with the given extension applied.
pub(crate) fn unlock_at_ms(assignment: &AssignmentRecord, overrides: &OverrideSettings) -> Option<i64> {
    let own = assignment.settings.as_ref().and_then(|settings| settings.unlock_at_ms);
    overrides.unlock.map_or(own, |overrides| overrides.at_ms)
}

/// Moves a date that falls in an outage to the end of the outage plus [`OUTAGE_CREDIT_MS`]. Repeats if the new date
/// falls in another outage. Other dates are returned unchanged.
pub fn after_outages(store: &dyn Store, date_ms: i64) -> StoreResult<i64> {
    crate::store::memo::probe(store, Table::Outages, move_past_outages, date_ms)
}

/// Like [`after_outages`], but for a date that a student must meet, which a restore moves further.
pub(crate) fn deadline_after_outages(store: &dyn Store, date_ms: i64) -> StoreResult<i64> {
    crate::store::memo::probe(store, Table::Outages, move_deadline_past_outages, date_ms)
}

/// Returns the key of the outage that started last.
///
/// A node caches this answer. It can't cache a range up to the end of an attempt, because each student has their own.
fn last_outage_key(store: &dyn Store) -> StoreResult<Option<Vec<u8>>> {
    let mut rows = store.range(Table::Outages, &[], None, Order::Descending, 1)?;
    Ok(rows.pop().map(|(key, _)| key))
}

fn move_past_outages(store: &dyn Store, date_ms: i64) -> StoreResult<i64> {
    move_date(store, date_ms, |date_ms, outage| moved_deadline(date_ms, outage.ended_at_ms, false))
}

fn move_deadline_past_outages(store: &dyn Store, date_ms: i64) -> StoreResult<i64> {
    move_date(store, date_ms, |date_ms, outage| moved_deadline(date_ms, outage.ended_at_ms, outage.restored))
}

/// Moves a date as far as `moved` says for the outages that began before it, until none moves it.
fn move_date(store: &dyn Store, mut date_ms: i64, moved: fn(i64, &OutageRecord) -> Option<i64>) -> StoreResult<i64> {
    let Some(last) = last_outage_key(store)? else { return Ok(date_ms) };
    loop {
        let until = tables::Outages.key(date_ms.saturating_add(1));
        let bound = (until <= last).then_some(&*until);
        let rows = store.range(Table::Outages, &[], bound, Order::Descending, MAX_OUTAGES_CHECKED)?;
        let mut latest = None;
        for (_, bytes) in rows {
            latest = latest.max(moved(date_ms, &decode(Table::Outages, &bytes)?));
        }
        match latest {
            Some(latest) => date_ms = latest,
            None => return Ok(date_ms),
        }
    }
}

/// Returns the first outage after each backup that the cluster was restored from. It is `None` until the restored
/// cluster has had a leader.
pub(crate) fn restores(store: &dyn Store) -> StoreResult<Vec<Option<OutageRecord>>> {
    let mut found = Vec::new();
    for cluster_id in lookup::predecessors(store)? {
        let Some(backup) = store.get(tables::Cluster, &*cluster_id)? else { continue };
        let first = store.range(Table::Outages, &tables::Outages.key(backup.now_ms), None, Order::Ascending, 1)?.pop();
        found.push(first.map(|(_, bytes)| decode(Table::Outages, &bytes)).transpose()?);
    }
    Ok(found)
}

/// Returns the end of a timed activity after adding the time lost to outages. The activity originally runs from
/// `start_ms` to `end_ms`.
pub(crate) fn extend_by_outages(store: &dyn Store, start_ms: i64, end_ms: i64) -> StoreResult<i64> {
    let from = tables::Outages.key(start_ms);
    if last_outage_key(store)?.is_none_or(|last| last < from) {
        return Ok(end_ms);
    }

    let mut current_end_ms = end_ms;
    loop {
        let until = tables::Outages.key(current_end_ms.saturating_add(1));
        let rows = store.range(Table::Outages, &from, Some(&until), Order::Ascending, MAX_OUTAGES_CREDITED)?;
        let (mut lost_ms, mut counted_until_ms) = (0, start_ms);
        for (_, bytes) in rows {
            let outage: OutageRecord = decode(Table::Outages, &bytes)?;
            lost_ms += (outage.ended_at_ms - outage.started_at_ms.max(counted_until_ms)).max(0);
            counted_until_ms = counted_until_ms.max(outage.ended_at_ms);
        }
        let new_end_ms = end_ms.saturating_add(lost_ms);
        if new_end_ms == current_end_ms {
            return Ok(current_end_ms);
        }
        // Another outage may have begun in the time that was added.
        current_end_ms = new_end_ms;
    }
}

/// Returns whether the assignment accepts submissions. Work on paper and grade-only assignments don't.
pub fn takes_submissions(settings: &AssignmentSettings) -> bool {
    settings.submission_types().any(|kind| {
        matches!(kind, SubmissionType::Text | SubmissionType::Files | SubmissionType::Directory | SubmissionType::Quiz)
    })
}

/// Refuses a time before 1970 or after the year 9999.
pub fn check_time(field: &(impl Value + ?Sized), time_ms: Option<i64>) -> Result<()> {
    match time_ms {
        Some(time) if !(0..=limits::MAX_TIME_MS).contains(&time) => refuse(because::bad_time(&field)),
        _ => Ok(()),
    }
}

/// Formats a time for the audit trail, as RFC 3339 in UTC, such as `2026-09-01T12:00:00Z`. Milliseconds are omitted if
/// they are zero.
pub fn rfc3339(time_ms: i64) -> String {
    let (year, month, day) = civil_from_days(time_ms.div_euclid(DAY_MS));
    let in_day = time_ms.rem_euclid(DAY_MS);
    let (hour, minute, second) = (in_day / 3_600_000, in_day / 60_000 % 60, in_day / 1000 % 60);
    let fraction = match in_day % 1000 {
        0 => String::new(),
        ms => format!(".{ms:03}"),
    };
    format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}{fraction}Z")
}

/// Converts days since 1970-01-01 to a year, month and day.
///
/// The calculation starts each year in March, so that each block of five months has 153 days. A 400-year era has
/// 146,097 days.
fn civil_from_days(days: i64) -> (i64, i64, i64) {
    let shifted = days + 719_468;
    let (era, day_of_era) = (shifted.div_euclid(146_097), shifted.rem_euclid(146_097));
    let year_of_era = (day_of_era - day_of_era / 1_460 + day_of_era / 36_524 - day_of_era / 146_096) / 365;
    let day_of_year = day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
    let march_month = (5 * day_of_year + 2) / 153;
    let day = day_of_year - (153 * march_month + 2) / 5 + 1;
    let month = if march_month < 10 { march_month + 3 } else { march_month - 9 };
    (year_of_era + era * 400 + i64::from(month <= 2), month, day)
}

/// Adds calendar months to a time, in UTC. If the day doesn't exist in the resulting month, uses the last day of that
/// month.
pub(crate) fn months_after(time_ms: i64, months: u32) -> i64 {
    let (year, month, day) = civil_from_days(time_ms.div_euclid(DAY_MS));
    let month = year * 12 + month - 1 + i64::from(months);
    let first = first_day(month);
    let day = day.min(first_day(month + 1) - first);
    (first + day - 1) * DAY_MS + time_ms.rem_euclid(DAY_MS)
}

/// Returns the first day of a month, in days since 1970-01-01. `month` counts from January of the year 0.
fn first_day(month: i64) -> i64 {
    // As in `civil_from_days`, years begin in March.
    let (year, march_month) = ((month - 2).div_euclid(12), (month - 2).rem_euclid(12));
    let leap_days = year.div_euclid(4) - year.div_euclid(100) + year.div_euclid(400);
    365 * year + leap_days + (153 * march_month + 2) / 5 - 719_468
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::encode;
    use crate::store::memory::MemoryStore;
    use crate::store::overlay::Change;

    fn outage(store: &mut MemoryStore, started_at_ms: i64, ended_at_ms: i64) {
        let record = OutageRecord { started_at_ms, ended_at_ms, restored: false };
        let (table, key) = (Table::Outages, tables::Outages.key(started_at_ms));
        store.commit(vec![Change { table, key, value: Some(encode(&record)) }]);
    }

    #[test]
    fn date_in_an_outage_is_moved_past_the_outage() {
        let mut store = MemoryStore::default();
        outage(&mut store, 1_000, 5_000);
        for (date, effective) in [(999, 999), (1_000, 65_000), (5_000, 65_000), (5_001, 5_001)] {
            assert_eq!(after_outages(&store, date).unwrap(), effective, "{date}");
        }
    }

    #[test]
    fn date_is_moved_past_overlapping_outages() {
        let mut store = MemoryStore::default();
        outage(&mut store, 1_000, 5_000);
        outage(&mut store, 4_000, 70_000);
        assert_eq!(after_outages(&store, 2_000).unwrap(), 130_000);
    }

    /// An outage that begins during the added time extends the activity again.
    #[test]
    fn outages_extend_timed_activity() {
        let mut store = MemoryStore::default();
        outage(&mut store, 1_000, 5_000);
        outage(&mut store, 4_000, 6_000);
        outage(&mut store, 12_000, 13_000);
        outage(&mut store, 90_000, 91_000);
        for (start, end, expected) in [(0, 500, 500), (500, 8_000, 14_000), (500, 6_000, 11_000), (7_000, 5_000, 5_000)]
        {
            assert_eq!(extend_by_outages(&store, start, end).unwrap(), expected, "{start} {end}");
        }
    }

    #[test]
    fn closing_date_follows_moved_due_date() {
        let mut store = MemoryStore::default();
        outage(&mut store, 1_000, 5_000);
        let settings =
            AssignmentSettings { due_at_ms: Some(4_000), lock_at_ms: Some(6_000), ..AssignmentSettings::default() };
        let assignment = AssignmentRecord { settings: Some(settings), ..AssignmentRecord::default() };
        let dates = effective(&store, &CourseRecord::default(), &assignment, UserId::EMPTY).unwrap();
        assert_eq!((dates.due_at_ms, dates.lock_at_ms), (Some(65_000), Some(65_000)));
    }

    #[test]
    fn work_is_late_only_after_grace_period() {
        let dates = EffectiveDates { due_at_ms: Some(10_000), grace_ms: 1_000, ..EffectiveDates::default() };
        assert!(!dates.is_late(11_000));
        assert!(dates.is_late(11_001));
        assert!(!EffectiveDates::default().is_late(i64::MAX));
    }

    #[test]
    fn paper_work_is_never_missing() {
        let dates = EffectiveDates { due_at_ms: Some(0), ..EffectiveDates::default() };
        let settings = |kind: SubmissionType| AssignmentSettings {
            submission_types: vec![kind.into()],
            ..AssignmentSettings::default()
        };
        assert!(dates.is_missing(&settings(SubmissionType::Text), 1));
        assert!(!dates.is_missing(&settings(SubmissionType::OnPaper), 1));
    }

    #[test]
    fn formats_times_as_rfc_3339() {
        for (ms, text) in [
            (0, "1970-01-01T00:00:00Z"),
            (-1, "1969-12-31T23:59:59.999Z"),
            (951_782_400_000, "2000-02-29T00:00:00Z"),
            (1_788_264_000_000, "2026-09-01T12:00:00Z"),
            (limits::MAX_TIME_MS, "9999-12-31T23:59:59.999Z"),
        ] {
            assert_eq!(rfc3339(ms), text);
        }
    }

    #[test]
    fn adding_months_clamps_to_month_end() {
        let at = |day: &str, months| {
            let time =
                (0..40_000).map(|day| day * DAY_MS + 5_000).find(|time| rfc3339(*time).starts_with(day)).unwrap();
            rfc3339(months_after(time, months))
        };
        assert_eq!(at("2027-01-31", 1), "2027-02-28T00:00:05Z");
        assert_eq!(at("2027-08-31", 18), "2029-02-28T00:00:05Z");
        assert_eq!(at("2023-11-30", 3), "2024-02-29T00:00:05Z");
        assert_eq!(at("2026-12-24", 12), "2027-12-24T00:00:05Z");
        assert_eq!(at("2026-12-24", 0), "2026-12-24T00:00:05Z");
    }
}
