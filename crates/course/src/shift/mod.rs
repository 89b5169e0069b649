//! Shifts a course's dates by whole days, preserving the local time. An assignment due at 23:59:59 stays due at
//! 23:59:59 across a daylight saving change. If the clocks skip that local time on the new day, the time moves forward
//! past the skipped period.

use jiff::civil::Date;
use jiff::tz::TimeZone;
use jiff::{Span, Timestamp};

use crate::course::Course;
use crate::{NEVER, Problem, Result};

/// A shift of dates by a number of days in a time zone.
#[derive(Clone, Debug)]
pub struct Shift {
    /// The number of days to add. Negative values move dates earlier.
    pub days: i64,
    /// The course's time zone.
    pub zone: TimeZone,
}

/// Returns the day of the course's earliest date, or `None` if it has no dates.
pub fn first_date(course: &Course, zone: &TimeZone) -> Option<Date> {
    let first = dates_mut(&mut course.clone()).map(|date| *date).min()?;
    Some(Timestamp::from_millisecond(first).ok()?.to_zoned_datetime(zone.clone()).date())
}

impl Shift {
    /// Returns the shift that moves the day `from` to the day `to`.
    pub fn between(from: Date, to: Date, zone: TimeZone) -> Self {
        let days = (to - from).get_days();
        Self { days: days.into(), zone }
    }

    /// Shifts a timestamp, given in Unix milliseconds.
    pub fn date(&self, ms: i64) -> Result<i64> {
        let out_of_range = |_| Problem::new("a date", format!("{} days later is out of range", self.days));
        let time = Timestamp::from_millisecond(ms).map_err(out_of_range)?.to_zoned_datetime(self.zone.clone());
        let span = Span::new().try_days(self.days).map_err(out_of_range)?;
        let moved = time.datetime().checked_add(span).map_err(out_of_range)?;
        let moved = self.zone.to_ambiguous_zoned_datetime(moved).compatible().map_err(out_of_range)?;
        Ok(moved.timestamp().as_millisecond())
    }

    /// Shifts all scheduled dates of a course.
    pub fn course(&self, course: &mut Course) -> Result<()> {
        for date in dates_mut(course) {
            *date = self.date(*date)?;
        }
        Ok(())
    }
}

/// Returns each scheduled date in a course. Announcements' posting times aren't among them.
fn dates_mut(course: &mut Course) -> impl Iterator<Item = &mut i64> {
    let modules = course.modules.iter_mut().map(|module| &mut module.release_at);
    let materials = course.materials.iter_mut().map(|material| &mut material.release_at);
    let assignments = course
        .assignments
        .iter_mut()
        .flat_map(|it| [&mut it.unlock_at, &mut it.due_at, &mut it.lock_at, &mut it.regrades_until]);
    let moved = course.overrides.iter_mut().flat_map(|it| [&mut it.unlock, &mut it.due, &mut it.lock]);
    let moved = moved.flatten().map(|moved| &mut moved.at);
    modules.chain(materials).chain(assignments).chain(moved).flatten().filter(|date| **date != NEVER)
}

#[cfg(test)]
mod tests;
