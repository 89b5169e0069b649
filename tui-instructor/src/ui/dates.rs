//! Parses the dates that instructors type, in the course's time zone. Results are in Unix milliseconds.

use std::time::Duration;

use jiff::tz::TimeZone;
use lectern_frontend::session::{Error, Result};
use lectern_frontend::text::{self as text, dates, zone};

/// A date parser: either [`parse`] or [`parse_start`].
pub type DateParser = fn(&str, &TimeZone) -> Result<i64>;

/// Applies a date option to the `current` value. An omitted option keeps the value, and `none` clears it.
pub fn apply_option(
    option: Option<&str>,
    parser: DateParser,
    zone: &TimeZone,
    current: Option<i64>,
) -> Result<Option<i64>> {
    match option {
        None => Ok(current),
        Some("none") => Ok(None),
        Some(date) => parser(date, zone).map(Some),
    }
}

/// Parses a date, or returns a usage error. A day without a time means the end of that day.
pub fn parse(date: &str, zone: &TimeZone) -> Result<i64> {
    dates::parse(date, zone, text::now_ms()).map_err(Error::usage)
}

/// Parses a start date, or returns a usage error. A day without a time means the start of that day.
pub fn parse_start(date: &str, zone: &TimeZone) -> Result<i64> {
    dates::parse_start(date, zone, text::now_ms()).map_err(Error::usage)
}

/// Parses the start or the end of a past period in the user's time zone, or returns a usage error.
pub fn parse_past(date: &str, is_start: bool) -> Result<i64> {
    dates::parse_past(date, &zone::current(), text::now_ms(), is_start).map_err(Error::usage)
}

/// Looks up a time zone by name. An empty name gives the user's own time zone.
pub fn zone(name: &str) -> Result<TimeZone> {
    if name.is_empty() {
        return Ok(zone::current());
    }
    TimeZone::get(name).map_err(|_| Error::usage(format!("this machine does not know the time zone {name}")))
}

/// Parses a release date option for a request. `none` becomes 0, which tells the server to clear the date.
pub fn parse_release(option: Option<&str>, zone: &TimeZone) -> Result<Option<i64>> {
    match option {
        None => Ok(None),
        Some("none") => Ok(Some(0)),
        Some(date) => parse_release_date(date, zone).map(Some),
    }
}

/// Parses when a module or material is released: a date, or `never`.
pub fn parse_release_date(text: &str, zone: &TimeZone) -> Result<i64> {
    if text == "never" { Ok(lectern_proto::NEVER) } else { parse_start(text, zone) }
}

/// Converts a duration to seconds. Saturates on overflow, so that the cluster still refuses the duration as too long.
pub fn whole_seconds(time: Duration) -> u32 {
    u32::try_from(time.as_secs()).unwrap_or(u32::MAX)
}
