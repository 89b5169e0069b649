//! Lists cluster outages, and extends the deadlines that an outage affected.
//!
//! The cluster records the periods when it could commit nothing (`rules/outage.rs`). A deadline within such a period
//! automatically moves to the end of the period (`records/dates.rs`). An instructor can grant more time with an outage
//! extension. The extension moves the dates that fell during the outage or soon after the outage. It moves such dates
//! in assignments and in their overrides.
//!
//! The old and new value of each moved date are stored. As a result, repeating an extension changes nothing, a longer
//! extension counts from the original date, and a date that was edited in the meantime is left alone.

mod choice;
mod missed;
mod period;
pub(crate) mod touched;

use std::ops::RangeInclusive;

use lectern_proto::internal::v1::{
    AssignmentRecord, FullDisksRecord, OutageExtensionRecord, OutageRecord, OverrideRecord,
};
use lectern_proto::v1::{self, MovedDates, OutageExtension, OverriddenDate};
use prost::Message as _;

use crate::access::prelude::*;
use crate::records::assignment;
use crate::requests::coursework::assignments;
use crate::requests::deadlines::extensions;
use crate::rules::audit;
use crate::store::hex::to_hex;
use crate::store::keys::NO_ID;
use crate::store::phrases::audit_messages;
use period::Period;

/// The maximum extra time for one outage (four weeks).
const MAX_EXTRA_SECONDS: u32 = 28 * 24 * 60 * 60;
/// The maximum number of assignments and overrides that one extension may change. Applying this many changes takes well
/// under a second.
const MAX_MOVED: usize = 1_000;
/// The maximum number of overrides to scan for one extension.
const MAX_OVERRIDES: usize = 20_000;
/// The maximum number of a course's earlier moves to scan.
const MAX_HISTORY: usize = 20_000;

/// Returns the outages of the cluster or its past periods with full disks, latest first.
pub fn list_outages(view: &View<'_>, request: &v1::ListOutagesRequest) -> Result<v1::ListOutagesResponse> {
    view.actor.user()?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let (outages, next_page_token) = if request.disks_full {
        let rows = (tables::FullDisks, (), Order::Descending);
        paging::scan(view.store, rows, &page, |period: FullDisksRecord| Ok(full_disks_to_proto(&period)))?
    } else {
        let rows = (tables::Outages, (), Order::Descending);
        paging::scan(view.store, rows, &page, |outage: OutageRecord| Ok(Some(to_proto(&outage))))?
    };
    Ok(v1::ListOutagesResponse { outages, next_page_token })
}

/// Previews an outage extension: returns the dates that it would move, without changing them.
pub fn plan_outage_extension(
    view: &View<'_>,
    request: &v1::PlanOutageExtensionRequest,
) -> Result<v1::PlanOutageExtensionResponse> {
    let mut extension = request.extension.clone().unwrap_or_default();
    let access = view.course(&extension.course, Role::Instructor)?;
    if request.skip_brief && extension.ended_at_ms.is_none() {
        let reach_ms = i64::from(extension.reach_seconds) * 1000;
        extension.started_at_ms =
            choice::skip_brief(view.store, access.course.id(), extension.started_at_ms, reach_ms)?;
    }

    let plan = Plan::build(view, &access, &extension)?;
    Ok(v1::PlanOutageExtensionResponse {
        outage: Some(to_proto(&plan.period.outage)),
        digest: plan.digest(),
        missed: missed::find(view, &access, &plan.moves)?,
        moved: plan.moves.into_iter().map(|it| it.summary).collect(),
    })
}

/// Moves the dates of everyone affected by an outage. Instructors only.
pub(crate) fn extend_for_outage(
    tx: &mut Tx<'_, '_>,
    request: &v1::ExtendForOutageRequest,
) -> Result<v1::ExtendForOutageResponse> {
    let extension = request.extension.clone().unwrap_or_default();
    let access = tx.course(&extension.course, Role::Instructor)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    let plan = Plan::build(&tx.view(), &access, &extension)?;
    if !request.digest.is_empty() && request.digest != plan.digest() {
        return refuse(because::dates_changed());
    }
    let course_id = access.course.id();
    for moved in &plan.moves {
        moved.apply(tx, course_id, &reason)?;
        let key = (course_id, plan.history_key, moved.summary.assignment_id(), moved.target_id());
        tx.put(tables::OutageExtensions, key, &moved.history);
    }
    if !plan.moves.is_empty() {
        audit::Entry::new(course_id, "outage.extend", &access.course.slug)
            .before(&plan.period.audit_text())
            .after(&audit_messages::dates_moved(&plan.moves.len()))
            .reason(&reason)
            .write(tx);
    }
    Ok(v1::ExtendForOutageResponse { moved: plan.moves.into_iter().map(|it| it.summary).collect() })
}

/// The date changes that one outage extension makes.
struct Plan {
    period: Period,
    /// See [`Period::history_key`].
    history_key: i64,
    moves: Vec<DateChange>,
}

/// A change to the dates of an assignment or of one of its overrides.
struct DateChange {
    summary: MovedDates,
    /// The override to change, or `None` to change the assignment's own dates.
    override_record: Option<OverrideRecord>,
    assignment: AssignmentRecord,
    /// The original and new dates, stored in case another extension is granted for the same outage.
    history: OutageExtensionRecord,
}

/// A due date and a closing (lock) date.
#[derive(Clone, Copy)]
struct Dates {
    due: Option<i64>,
    lock: Option<i64>,
}

impl Dates {
    fn of_assignment(assignment: &AssignmentRecord) -> Self {
        let settings = assignment.settings.as_ref();
        Self {
            due: settings.and_then(|settings| settings.due_at_ms),
            lock: settings.and_then(|settings| settings.lock_at_ms),
        }
    }
}

/// Selects the dates that an extension affects, and says how far they move.
struct Window {
    period: Period,
    /// The range of affected dates, in Unix milliseconds.
    affected_range: RangeInclusive<i64>,
    extra_ms: i64,
}

impl Plan {
    fn build(view: &View<'_>, access: &CourseAccess, extension: &OutageExtension) -> Result<Self> {
        let store = view.store;
        if extension.extra_seconds == 0 || extension.extra_seconds > MAX_EXTRA_SECONDS {
            return refuse(because::bad_outage_time());
        }
        let period = Period::of(view, extension)?;
        let outage = period.outage;
        let window = Window {
            period,
            affected_range: outage.started_at_ms
                ..=outage.ended_at_ms.saturating_add(i64::from(extension.reach_seconds) * 1000),
            extra_ms: i64::from(extension.extra_seconds) * 1000,
        };
        let history_key = period.history_key(store, access.course.id())?;
        let mut plan = Self { period, history_key, moves: Vec::new() };
        let mut override_budget = MAX_OVERRIDES;
        paging::each(store, tables::Assignments, access.course.id(), assignment::MAX_ASSIGNMENTS, |it| {
            if it.deleted {
                return Ok(());
            }
            plan.add_assignment(store, &window, &it)?;
            if it.overrides == 0 || override_budget == 0 {
                return Ok(());
            }
            override_budget = override_budget.saturating_sub(it.overrides as usize);
            plan.add_overrides(store, &window, &it)
        })?;
        if override_budget == 0 || plan.moves.len() > MAX_MOVED {
            return refuse(because::too_many_dates_to_move(&MAX_MOVED));
        }
        Ok(plan)
    }

    fn add_assignment(&mut self, store: &dyn Store, window: &Window, assignment: &AssignmentRecord) -> Result<()> {
        let own = Dates::of_assignment(assignment);
        let history = self.load_history(store, assignment, NO_ID)?;
        if let Some((history, summary)) = window.move_dates(store, history, own, own, false)? {
            self.moves.push(DateChange {
                summary: with_assignment(summary, assignment),
                override_record: None,
                assignment: assignment.clone(),
                history,
            });
        }
        Ok(())
    }

    fn add_overrides(&mut self, store: &dyn Store, window: &Window, assignment: &AssignmentRecord) -> Result<()> {
        // If an override doesn't set a date, the override inherits the assignment's date. If the plan moves the
        // assignment's date, use the new value.
        let moved = self.moves.last().filter(|last| last.summary.assignment_id == assignment.assignment_id);
        let moved = moved.map_or_default(|moved| moved.summary.clone());
        let own = Dates::of_assignment(assignment);
        let own = Dates { due: moved.new_due_at_ms.or(own.due), lock: moved.new_lock_at_ms.or(own.lock) };
        let (prefix, override_count) = (assignment.id(), assignment.overrides as usize);
        paging::each(store, tables::Overrides, prefix, override_count, |it| {
            let settings = it.settings.unwrap_or_default();
            if settings.excused || !is_still_applicable(store, &it)? {
                return Ok(());
            }
            let history = self.load_history(store, assignment, target_id(&it))?;
            let date = |date: Option<OverriddenDate>| date.and_then(|date| date.at_ms);
            let dates = Dates { due: date(settings.due), lock: date(settings.lock) };
            let in_effect = Dates {
                due: settings.due.map_or(own.due, |due| due.at_ms),
                lock: settings.lock.map_or(own.lock, |lock| lock.at_ms),
            };
            let inherited_due_moves = settings.due.is_none() && moved.new_due_at_ms.is_some();
            if let Some((history, summary)) =
                window.move_dates(store, history, dates, in_effect, inherited_due_moves)?
            {
                let summary = with_target(store, with_assignment(summary, assignment), &it)?;
                self.moves.push(DateChange {
                    summary,
                    override_record: Some(it),
                    assignment: assignment.clone(),
                    history,
                });
            }
            Ok(())
        })
    }

    fn load_history(
        &self,
        store: &dyn Store,
        assignment: &AssignmentRecord,
        target_id: &str,
    ) -> StoreResult<OutageExtensionRecord> {
        let key = (assignment.course_id(), self.history_key, assignment.id(), target_id);
        Ok(store.get(tables::OutageExtensions, key)?.unwrap_or_default())
    }

    /// Returns a hash of all planned changes, used to detect that the plan changed after the preview.
    fn digest(&self) -> String {
        let mut hasher = blake3::Hasher::new();
        for moved in &self.moves {
            hasher.update(&moved.summary.encode_length_delimited_to_vec());
        }
        to_hex(&hasher.finalize().as_bytes()[..16])
    }
}

impl Window {
    /// Computes the new values of the `own` dates, and the history record to store. Returns `None` if neither date
    /// moves.
    ///
    /// `in_effect` holds the `own` dates, with each unset date filled in from the assignment. `inherited_due_moves` is
    /// true if the due date is inherited from the assignment, and this extension moves that due date.
    fn move_dates(
        &self,
        store: &dyn Store,
        before: OutageExtensionRecord,
        own: Dates,
        in_effect: Dates,
        inherited_due_moves: bool,
    ) -> StoreResult<Option<(OutageExtensionRecord, MovedDates)>> {
        let due = self.move_date(store, own.due, before.due_from_ms, before.due_to_ms)?;
        let mut lock = self.move_date(store, own.lock, before.lock_from_ms, before.lock_to_ms)?;
        let (final_due, final_lock) = (due.or(in_effect.due), lock.or(in_effect.lock));
        // If the due date moves past the closing date, move the closing date to the new due date.
        if (due.is_some() || inherited_due_moves) && final_lock.is_some() && final_lock < final_due {
            lock = final_due;
        }
        if due.is_none() && lock.is_none() {
            return Ok(None);
        }
        let mut history = before;
        if self.period.is_stated {
            history.stated_period = Some(self.period.outage);
        }
        if due.is_some() {
            (history.due_from_ms, history.due_to_ms) =
                (original_date(own.due, before.due_from_ms, before.due_to_ms), due);
        }
        if lock.is_some() {
            (history.lock_from_ms, history.lock_to_ms) =
                (original_date(own.lock, before.lock_from_ms, before.lock_to_ms), lock);
        }
        let summary = MovedDates {
            due_at_ms: own.due.filter(|_| due.is_some()),
            new_due_at_ms: due,
            lock_at_ms: own.lock.filter(|_| lock.is_some()),
            new_lock_at_ms: lock,
            ..MovedDates::default()
        };
        Ok(Some((history, summary)))
    }

    /// Returns the new value of a date, or `None` if it doesn't move. If an earlier extension for the same outage moved
    /// the date, `from` is the date before that move and `to` is the date after it.
    fn move_date(
        &self,
        store: &dyn Store,
        date_ms: Option<i64>,
        from: Option<i64>,
        to: Option<i64>,
    ) -> StoreResult<Option<i64>> {
        let (Some(current), Some(origin)) = (date_ms, original_date(date_ms, from, to)) else { return Ok(None) };
        let changed_since = to.is_some_and(|to| to != current);
        if changed_since || !self.affected_range.contains(&origin) {
            return Ok(None);
        }
        let extended = self.period.effective_date(store, origin)?.saturating_add(self.extra_ms);
        Ok(Some(extended).filter(|extended| *extended > current))
    }
}

/// Returns the value that a date had before any extension for this outage.
fn original_date(date_ms: Option<i64>, from: Option<i64>, to: Option<i64>) -> Option<i64> {
    if to.is_some() && to == date_ms { from } else { date_ms }
}

impl DateChange {
    fn target_id(&self) -> &str {
        self.override_record.as_ref().map_or(NO_ID, target_id)
    }

    /// Updates the assignment or override through the normal request handlers, so that the change gets the same
    /// validation, audit entries and events as an instructor's edit.
    fn apply(&self, tx: &mut Tx<'_, '_>, course_id: &CourseId, reason: &str) -> Result<()> {
        let (course, assignment) = (course_id.to_owned(), self.summary.assignment_id.clone());
        let reason = reason.to_owned();
        let Some(it) = &self.override_record else {
            let mut settings = self.assignment.settings.clone().unwrap_or_default();
            settings.due_at_ms = self.summary.new_due_at_ms.or(settings.due_at_ms);
            settings.lock_at_ms = self.summary.new_lock_at_ms.or(settings.lock_at_ms);
            let request = v1::UpdateAssignmentRequest {
                course: course.into(),
                assignment,
                settings: Some(settings),
                reason,
                revision: self.assignment.revision,
                ..v1::UpdateAssignmentRequest::default()
            };
            return assignments::update_assignment(tx, &request).map(|_| ());
        };
        let mut settings = it.settings.unwrap_or_default();
        let date = |new: Option<i64>, old| new.map(|at_ms| OverriddenDate { at_ms: Some(at_ms) }).or(old);
        settings.due = date(self.summary.new_due_at_ms, settings.due);
        settings.lock = date(self.summary.new_lock_at_ms, settings.lock);
        let request = v1::SetOverrideRequest {
            course: course.into(),
            assignment,
            user: it.user_id.clone(),
            section: it.section_id.clone(),
            settings: Some(settings),
            base_revision: it.revision,
            reason,
            lower: false,
        };
        extensions::set_override(tx, &request).map(|_| ())
    }
}

/// Returns the id of the student or section that an override is for.
fn target_id(it: &OverrideRecord) -> &str {
    if it.user_id.is_empty() { &it.section_id } else { &it.user_id }
}

/// Returns true if the override is for a section, or for a student who is still graded in the course.
fn is_still_applicable(store: &dyn Store, it: &OverrideRecord) -> StoreResult<bool> {
    if it.user_id.is_empty() {
        return Ok(true);
    }
    let enrollment = store.get(tables::Enrollments, (it.course_id(), it.user_id()))?;
    Ok(enrollment.as_ref().is_some_and(enrollment::is_graded_student))
}

fn with_assignment(summary: MovedDates, assignment: &AssignmentRecord) -> MovedDates {
    MovedDates {
        assignment_id: assignment.assignment_id.clone(),
        assignment_slug: assignment.slug.clone(),
        title: assignment::title(assignment).into(),
        ..summary
    }
}

/// Adds the override's student or section to the summary.
fn with_target(store: &dyn Store, summary: MovedDates, it: &OverrideRecord) -> StoreResult<MovedDates> {
    if !it.user_id.is_empty() {
        return Ok(MovedDates { student: Some(lookup::person(store, it.user_id())?), ..summary });
    }
    let section = store.get(tables::Sections, (it.course_id(), &it.section_id))?;
    Ok(MovedDates { section: section.unwrap_or_default().name, ..summary })
}

/// Returns the last few outages, newest first.
pub fn latest(store: &dyn Store) -> StoreResult<Vec<OutageRecord>> {
    const COUNT: usize = 4;
    let rows = store.records(tables::Outages, (), None, Order::Descending, COUNT)?;
    Ok(rows.into_iter().map(|(_, outage)| outage).collect())
}

fn to_proto(outage: &OutageRecord) -> v1::Outage {
    v1::Outage {
        started_at_ms: outage.started_at_ms,
        ended_at_ms: outage.ended_at_ms,
        disks_full: false,
        restored: outage.restored,
    }
}

/// Returns `None` while the disks are still full.
fn full_disks_to_proto(period: &FullDisksRecord) -> Option<v1::Outage> {
    Some(v1::Outage {
        started_at_ms: period.started_at_ms,
        ended_at_ms: period.ended_at_ms?,
        disks_full: true,
        restored: false,
    })
}

#[cfg(test)]
mod tests;
