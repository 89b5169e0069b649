//! A day of practice.

use jiff::civil::Date;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan as _};

use crate::records::time_zone;

/// A day starts at this hour in the course's time zone, as in Anki, so that an evening's sitting is one day.
const FIRST_HOUR: i8 = 4;

/// The day that contains a certain time.
pub(crate) struct Day {
    date: Date,
    zone: TimeZone,
    pub(crate) start_ms: i64,
}

impl Day {
    pub(crate) fn at(now_ms: i64, zone_name: &str) -> Self {
        let zone = time_zone::get(zone_name);
        let now = zone.to_datetime(Timestamp::from_millisecond(now_ms).unwrap_or_default());
        let date = if now.hour() < FIRST_HOUR { now.date().saturating_sub(1.day()) } else { now.date() };
        Self { date, start_ms: start_ms(date, &zone), zone }
    }

    /// Returns the start of the day that comes `days` later.
    pub(crate) fn later_ms(&self, days: i16) -> i64 {
        start_ms(self.date.saturating_add(days.days()), &self.zone)
    }
}

fn start_ms(date: Date, zone: &TimeZone) -> i64 {
    zone.to_timestamp(date.at(FIRST_HOUR, 0, 0, 0)).map_or(i64::MAX, Timestamp::as_millisecond)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ms(time: &str) -> i64 {
        time.parse::<Timestamp>().unwrap().as_millisecond()
    }

    #[test]
    fn day_lasts_past_midnight_and_follows_the_clock_change() {
        let day = Day::at(ms("2026-10-24T01:30+02:00"), "Europe/Berlin");

        assert_eq!(day.start_ms, ms("2026-10-23T04:00+02:00"));
        assert_eq!(day.later_ms(2), ms("2026-10-25T04:00+01:00"));
    }
}
