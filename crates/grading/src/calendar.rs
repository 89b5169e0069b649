//! Measures lateness in a course's time zone.
//!
//! Days are counted from the due time: if work is due at 18:00, each day of lateness ends at 18:00 local time. When
//! daylight saving time starts or ends, such a day lasts 23 or 25 hours, but still counts as 24.

use std::collections::BTreeSet;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use jiff::{Span, Timestamp, ZonedDateTime};
use lectern_proto::v1::DaysOff;

/// A day in seconds.
pub const DAY_SECONDS: u32 = 86_400;
/// A day in milliseconds.
pub const DAY_MS: i64 = 86_400_000;

/// A course's time zone, weekend and holidays.
#[derive(Clone, Debug)]
pub struct Calendar {
    zone: TimeZone,
    /// The days of the weekend, numbered from 1 for Monday to 7 for Sunday. Never contains all seven days.
    weekend: BTreeSet<u32>,
    holidays: BTreeSet<Date>,
}

impl Default for Calendar {
    fn default() -> Self {
        Self::new(TimeZone::UTC, None)
    }
}

impl Calendar {
    /// Creates a calendar. Invalid days off are ignored.
    pub fn new(zone: TimeZone, days_off: Option<&DaysOff>) -> Self {
        let weekend = days_off.iter().flat_map(|days| &days.weekend).filter(|day| (1..=7).contains(*day));
        let mut weekend: BTreeSet<u32> = weekend.copied().collect();
        if weekend.is_empty() || weekend.len() == 7 {
            weekend = [6, 7].into();
        }
        let holidays = days_off.iter().flat_map(|days| &days.holidays).filter_map(|day| day.parse().ok()).collect();
        Self { zone, weekend, holidays }
    }

    /// Returns the time that is `seconds` after `from_ms`. Adding whole days preserves the local time of day, even
    /// across a daylight saving change.
    pub fn add(&self, from_ms: i64, seconds: u32) -> i64 {
        let rest_ms = i64::from(seconds % DAY_SECONDS) * 1000;
        self.add_days(from_ms, i64::from(seconds / DAY_SECONDS)).saturating_add(rest_ms)
    }

    /// Returns the same time of day, `days` working days after `from_ms`.
    pub fn add_working_days(&self, from_ms: i64, days: u32) -> i64 {
        let Some(from) = self.local(from_ms) else { return from_ms };
        let following = from.date().series(Span::new().days(1)).zip(0..).skip(1);
        let last = following.filter(|(date, _)| self.is_working_day(*date)).take(days as usize).last();
        self.add_days(from_ms, last.map_or(0, |(_, days)| days))
    }

    /// Returns the time from `from_ms` to `to_ms`, counting each day as 24 hours. Returns 0 if `to_ms` is earlier.
    pub fn elapsed_ms(&self, from_ms: i64, to_ms: i64) -> i64 {
        if to_ms <= from_ms {
            return 0;
        }
        let mut days = to_ms.saturating_sub(from_ms) / DAY_MS + 1;
        while days > 0 && self.add_days(from_ms, days) > to_ms {
            days -= 1;
        }
        days * DAY_MS + (to_ms - self.add_days(from_ms, days)).min(DAY_MS)
    }

    /// Returns the part of the time from `from_ms` to `to_ms` that falls on working days.
    pub fn working_ms(&self, from_ms: i64, to_ms: i64) -> i64 {
        let (Some(from), Some(to)) = (self.local(from_ms), self.local(to_ms)) else { return 0 };
        let (first, last) = (from.date(), to.date());
        if last < first {
            return 0;
        }
        let since_midnight_ms = |time: &ZonedDateTime| {
            let minutes = i64::from(time.hour()) * 60 + i64::from(time.minute());
            let ms = (minutes * 60 + i64::from(time.second())) * 1000 + i64::from(time.millisecond());
            if self.is_working_day(time.date()) { ms } else { 0 }
        };
        (self.working_days(first, last) * DAY_MS + since_midnight_ms(&to) - since_midnight_ms(&from)).max(0)
    }

    /// Counts the working days from `first` up to, but not including, `end`.
    fn working_days(&self, first: Date, end: Date) -> i64 {
        let days = usize::try_from(end.duration_since(first).as_hours() / 24).unwrap_or(0);
        let rest = first.series(Span::new().days(1)).take(days % 7).filter(|date| !self.is_weekend(*date)).count();
        let holidays = self.holidays.range(first..end).filter(|date| !self.is_weekend(**date)).count();
        i64::try_from(days / 7 * (7 - self.weekend.len()) + rest - holidays).unwrap_or(0)
    }

    fn is_weekend(&self, date: Date) -> bool {
        self.weekend.contains(&date.weekday().to_monday_one_offset().unsigned_abs().into())
    }

    fn is_working_day(&self, date: Date) -> bool {
        !self.is_weekend(date) && !self.holidays.contains(&date)
    }

    fn add_days(&self, from_ms: i64, days: i64) -> i64 {
        let moved = || self.local(from_ms)?.checked_add(Span::new().try_days(days).ok()?).ok();
        // Date arithmetic fails beyond the year 9999. Fall back to 24-hour days there.
        moved().map_or(from_ms.saturating_add(days.saturating_mul(DAY_MS)), |time| time.timestamp().as_millisecond())
    }

    fn local(&self, time_ms: i64) -> Option<ZonedDateTime> {
        Some(Timestamp::from_millisecond(time_ms).ok()?.to_zoned_datetime(self.zone.clone()))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::late::HOUR_MS;

    fn berlin(days_off: Option<&DaysOff>) -> Calendar {
        Calendar::new(TimeZone::posix("CET-1CEST,M3.5.0,M10.5.0/3").unwrap(), days_off)
    }

    fn at(time: &str) -> i64 {
        time.parse::<Timestamp>().unwrap().as_millisecond()
    }

    #[test]
    fn late_day_ends_at_due_time_across_dst() {
        let calendar = berlin(None);
        for (due, next_day) in [
            ("2026-06-10T18:00+02", "2026-06-11T18:00+02"),
            ("2026-03-28T18:00+01", "2026-03-29T18:00+02"),
            ("2026-10-24T18:00+02", "2026-10-25T18:00+01"),
        ] {
            assert_eq!(calendar.add(at(due), DAY_SECONDS), at(next_day));
            assert_eq!(calendar.elapsed_ms(at(due), at(next_day)), DAY_MS);
            assert_eq!(calendar.elapsed_ms(at(due), at(next_day) + 1), DAY_MS + 1);
        }
    }

    #[test]
    fn working_time_excludes_weekends_and_holidays() {
        let thursday = at("2026-04-02T16:00+02");
        let tuesday = at("2026-04-07T17:00+02");
        assert_eq!(berlin(None).working_ms(thursday, tuesday), 73 * HOUR_MS);
        assert_eq!(berlin(None).working_ms(thursday, at("2026-04-05T12:00+02")), 32 * HOUR_MS);
        let holidays = ["2026-04-03", "2026-04-05", "2026-04-06"].map(String::from).into();
        let easter = berlin(Some(&DaysOff { holidays, weekend: vec![] }));
        assert_eq!(easter.working_ms(thursday, tuesday), 25 * HOUR_MS);
        assert_eq!(easter.add_working_days(thursday, 1), tuesday - HOUR_MS);
        assert_eq!(easter.add_working_days(thursday, 0), thursday);
        let friday_off = berlin(Some(&DaysOff { holidays: vec![], weekend: vec![5, 6] }));
        assert_eq!(friday_off.add_working_days(thursday, 1), at("2026-04-05T16:00+02"));
    }

    proptest! {
        #[test]
        fn lateness_never_decreases_over_time(due in 0..400 * DAY_MS, late in 0..40 * DAY_MS, more in 0..2 * HOUR_MS) {
            let (calendar, due) = (berlin(None), at("2026-01-01T00:00Z") + due);
            prop_assert!(calendar.elapsed_ms(due, due + late) <= calendar.elapsed_ms(due, due + late + more));
            prop_assert!(calendar.working_ms(due, due + late) <= calendar.working_ms(due, due + late + more));
        }
    }
}
