//! Moves a course's dates when its time zone changes, so that they keep their local times of day.
//!
//! All dates move within the command that updates the course. With a separate write for each date, an interruption
//! would leave only some dates moved, with no way to tell which.

use jiff::Timestamp;
use jiff::tz::TimeZone;
use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord};
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::{assignment, time_zone};
use crate::requests::course::materials;
use crate::requests::coursework::assignments;
use crate::rules::quizzes::closing;
use crate::rules::{deadline_sweep, missing, schedule};

const BATCH: usize = 100;
/// The start of the year 9999. A course folder uses this date for "never", so it must not move.
const NEVER_MS: i64 = 253_370_764_800_000;

/// Moves dates to the same local time in another time zone, and counts the dates that change.
struct Mover {
    from: TimeZone,
    to: TimeZone,
    moved: u32,
}

impl Mover {
    /// Moves dates to the same local time in the new zone. Returns true if one of them changed.
    fn apply<'a>(&mut self, dates: impl IntoIterator<Item = &'a mut Option<i64>>) -> bool {
        let before = self.moved;
        for date in dates.into_iter().flatten().filter(|date| **date < NEVER_MS) {
            if let Some(moved) = self.convert(*date).filter(|moved| *moved != *date && *moved > 0) {
                *date = moved;
                self.moved += 1;
            }
        }
        self.moved > before
    }

    /// Returns the instant with the same local time in the new zone, or `None` if the date is out of range. If the new
    /// zone skips that local time (e.g. for daylight saving), returns the time after the gap.
    fn convert(&self, ms: i64) -> Option<i64> {
        let local = Timestamp::from_millisecond(ms).ok()?.to_zoned_datetime(self.from.clone()).datetime();
        Some(self.to.to_ambiguous_zoned_datetime(local).compatible().ok()?.timestamp().as_millisecond())
    }
}

/// Moves the dates of assignments, extensions, modules and materials from `old_zone` to the course's zone. Returns the
/// number of dates that moved.
pub(crate) fn keep_times(tx: &mut Tx<'_, '_>, course: &CourseRecord, old_zone: &str) -> Result<u32> {
    let mut mover = Mover { from: time_zone::get(old_zone), to: time_zone::get(&course.time_zone), moved: 0 };
    let prefix = course.id();
    let mut after: Option<Vec<u8>> = None;
    loop {
        let batch = tx.store.records(tables::Assignments, prefix, after.as_deref(), Order::Ascending, BATCH)?;
        let Some((last, _)) = batch.last() else { break };
        after = Some(last.clone());
        for (_, assignment) in batch.into_iter().filter(|(_, assignment)| !assignment.deleted) {
            move_assignment(tx, course, &assignment, &mut mover)?;
        }
    }
    let modules = tx.store.scan(tables::Modules, prefix, limits::MODULES_PER_COURSE)?;
    for mut module in modules.into_iter().filter_map(|record| record.module) {
        if mover.apply([&mut module.release_at_ms]) {
            let request = v1::UpdateModuleRequest {
                course: course.course_id.clone(),
                module_id: module.module_id,
                release_at_ms: module.release_at_ms,
                ..Default::default()
            };
            materials::update_module(tx, &request)?;
        }
    }
    let all = tx.store.scan(tables::Materials, prefix, limits::MATERIALS_PER_COURSE)?;
    for mut material in all {
        if mover.apply([&mut material.release_at_ms]) {
            let request = v1::UpdateMaterialRequest {
                course: course.course_id.clone(),
                material: material.material_id,
                release_at_ms: material.release_at_ms,
                ..Default::default()
            };
            materials::update_material(tx, &request)?;
        }
    }
    Ok(mover.moved)
}

fn move_assignment(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    before: &AssignmentRecord,
    mover: &mut Mover,
) -> Result<()> {
    let has_moved_overrides = move_overrides(tx, before, mover)?;
    let mut settings = before.settings.clone().unwrap_or_default();
    let v1::AssignmentSettings { unlock_at_ms, due_at_ms, lock_at_ms, regrades_until_ms, .. } = &mut settings;
    if mover.apply([unlock_at_ms, due_at_ms, lock_at_ms, regrades_until_ms]) {
        let request = v1::UpdateAssignmentRequest {
            course: course.course_id.clone(),
            assignment: before.assignment_id.clone(),
            settings: Some(settings),
            revision: before.revision,
            ..Default::default()
        };
        assignments::update_assignment(tx, &request)?;
    }
    if has_moved_overrides && let Some(after) = tx.store.get(tables::Assignments, (course.id(), before.id()))? {
        deadline_sweep::sweep_assignment(tx, &after, None)?;
        closing::reschedule(tx, course, &after, None)?;
        let audience = if assignment::is_published(&after) { Audience::Course } else { Audience::Staff };
        tx.event(v1::EventKind::Assignment, course.id(), &after.assignment_id, audience);
    }
    Ok(())
}

/// Moves the dates of an assignment's extensions. Returns true if any moved.
///
/// This doesn't use `set_override`, which would refuse the extension of a student who has left the course.
fn move_overrides(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, mover: &mut Mover) -> Result<bool> {
    let (mut after, mut has_moved): (Option<Vec<u8>>, bool) = (None, false);
    loop {
        let batch = tx.store.records(tables::Overrides, assignment.id(), after.as_deref(), Order::Ascending, BATCH)?;
        let Some((last, _)) = batch.last() else { return Ok(has_moved) };
        after = Some(last.clone());
        for (key, mut record) in batch {
            let mut settings = record.settings.unwrap_or_default();
            let dates = [&mut settings.unlock, &mut settings.due, &mut settings.lock];
            if !mover.apply(dates.into_iter().flatten().map(|date| &mut date.at_ms)) {
                continue;
            }
            has_moved = true;
            record.settings = Some(settings);
            record.revision += 1;
            record.dates_moved_at_ms = Some(tx.now_ms());
            tx.put(tables::Overrides, tables::Overrides.parts(&key), &record);
            schedule::release(
                tx,
                settings.unlock.and_then(|date| date.at_ms),
                record.course_id(),
                &record.assignment_id,
            );
            missing::schedule_sweep(tx, assignment, settings.due.and_then(|date| date.at_ms))?;
        }
    }
}

#[cfg(test)]
mod tests {
    use prost_reflect::{DescriptorPool, DynamicMessage, Value};

    use super::*;
    use crate::fixture::{Class, HOUR_MS, cs101};

    /// 19 January and 19 July 2031, at 23:59:59 UTC.
    const WINTER_MS: i64 = 1_926_633_599_000;
    const SUMMER_MS: i64 = 1_942_271_999_000;

    fn change_zone(class: &mut Class, zone: &str, keep_times: bool) -> u32 {
        let request = v1::UpdateCourseRequest { time_zone: Some(zone.to_owned()), keep_times, ..cs101() };
        class.send("ines", request).unwrap().moved_dates
    }

    fn class() -> Class {
        let mut class = Class::new();
        change_zone(&mut class, "UTC", false);
        class.assignment("hw1", 10, |settings| settings.due_at_ms = Some(WINTER_MS));
        class.extend("hw1", "ada", SUMMER_MS);
        let module = v1::CreateModuleRequest { name: "A".into(), release_at_ms: Some(WINTER_MS), ..cs101() };
        class.send("ines", module).unwrap();
        class
    }

    /// Returns the due date, the extension's due date and the module's release date.
    fn dates(class: &Class) -> [Option<i64>; 3] {
        let hw1 = class.assignment_record("hw1");
        let extension = class.world.records(tables::Overrides).remove(0);
        let module = class.world.records(tables::Modules).remove(0);
        let extended = extension.settings.unwrap().due.unwrap().at_ms;
        [hw1.settings.unwrap().due_at_ms, extended, module.module.unwrap().release_at_ms]
    }

    #[test]
    fn zone_change_can_keep_local_times_of_day() {
        let mut class = class();
        assert_eq!(change_zone(&mut class, "America/Los_Angeles", true), 3);
        let moved = [WINTER_MS + 8 * HOUR_MS, SUMMER_MS + 7 * HOUR_MS, WINTER_MS + 8 * HOUR_MS].map(Some);
        assert_eq!(dates(&class), moved);
        // Repeating the command moves nothing.
        assert_eq!(change_zone(&mut class, "America/Los_Angeles", true), 0);
        assert_eq!(dates(&class), moved);
    }

    #[test]
    fn zone_change_moves_no_dates_by_default() {
        let mut class = class();
        assert_eq!(change_zone(&mut class, "America/Los_Angeles", false), 0);
        assert_eq!(dates(&class), [WINTER_MS, SUMMER_MS, WINTER_MS].map(Some));
    }

    /// The dates come from the contract, so a new one can't be forgotten.
    #[test]
    fn moves_every_date_of_an_assignment() {
        let pool = DescriptorPool::decode(lectern_proto::DESCRIPTORS).unwrap();
        let descriptor = pool.get_message_by_name("lectern.v1.AssignmentSettings").unwrap();
        let with_all_dates = |settings: &v1::AssignmentSettings, ms: i64| -> v1::AssignmentSettings {
            let mut message = DynamicMessage::new(descriptor.clone());
            message.transcode_from(settings).unwrap();
            for field in descriptor.fields().filter(|field| field.name().ends_with("_ms")) {
                message.set_field(&field, Value::I64(ms + i64::from(field.number()) * 1000));
            }
            message.transcode_to().unwrap()
        };
        let mut class = Class::new();
        class.assignment("hw1", 10, |settings| *settings = with_all_dates(settings, WINTER_MS));

        change_zone(&mut class, "Europe/Berlin", true);

        let moved = class.assignment_record("hw1").settings.unwrap();
        assert_eq!(moved, with_all_dates(&moved, WINTER_MS - HOUR_MS));
    }
}
