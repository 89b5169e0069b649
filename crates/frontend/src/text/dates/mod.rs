//! Parses dates typed by the user. The results are Unix timestamps, so other modules only deal with UTC.

mod informal;

use std::sync::{Mutex, MutexGuard, PoisonError};

use informal::Direction;
use jiff::civil::{Date, DateTime, Time};
use jiff::tz::{AmbiguousOffset, TimeZone};
use jiff::{Span, Timestamp};

/// The relative dates (such as `+3d`) that this process has parsed. Each entry holds the resulting timestamp and a hash
/// of the typed text.
///
/// The same text gives a different timestamp on a later run. To recognise a repeated command, `Session` therefore
/// compares the hash instead of the timestamp.
static RELATIVE_DATES: Mutex<Vec<(i64, blake3::Hash)>> = Mutex::new(Vec::new());

/// Locks and returns the relative dates that this process has parsed.
pub fn relative_dates() -> MutexGuard<'static, Vec<(i64, blake3::Hash)>> {
    RELATIVE_DATES.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Parses a date into Unix milliseconds. Accepts these forms:
///
/// * RFC 3339: `2026-10-01T21:59:59Z`.
/// * A local date and time: `2026-10-01 23:59` or `1 Oct 2026 23:59`. The time 23:59 means 23:59:59.
/// * A local date without a time, which means 23:59:59 on that day.
/// * A coming day, with or without a time: `tomorrow`, `fri 17:00` or `Jan 19 5pm`.
/// * `now`, or an offset from it: `+1w`, `+3d`, `+2h` or `+30m`. The result is truncated to whole seconds.
pub fn parse(text: &str, zone: &TimeZone, now_ms: i64) -> Result<i64, String> {
    parse_as(text, zone, now_ms, Direction::Future, false)
}

/// Parses a date like [`parse`], except that a date without a time means the start of that day.
pub fn parse_start(text: &str, zone: &TimeZone, now_ms: i64) -> Result<i64, String> {
    parse_as(text, zone, now_ms, Direction::Future, true)
}

/// Parses the start or the end of a past period. `fri` and `Jan 19` mean the most recent such day.
pub fn parse_past(text: &str, zone: &TimeZone, now_ms: i64, is_start: bool) -> Result<i64, String> {
    parse_as(text, zone, now_ms, Direction::Past, is_start)
}

/// Returns a timestamp's date and time in `zone`.
pub fn to_local(ms: i64, zone: &TimeZone) -> DateTime {
    zone.to_datetime(Timestamp::from_millisecond(ms).unwrap_or_default())
}

/// Moves a timestamp by `span` on the wall clock of `zone`. A week after 23:59 is 23:59, even if the clocks change.
pub fn shift(ms: i64, span: Span, zone: &TimeZone) -> Option<i64> {
    let local = to_local(ms, zone).checked_add(span).ok()?;
    Some(local.to_zoned_datetime(zone.clone()).ok()?.timestamp().as_millisecond())
}

fn parse_as(text: &str, zone: &TimeZone, now_ms: i64, direction: Direction, is_start: bool) -> Result<i64, String> {
    let examples = match direction {
        Direction::Future => "fri, Jan 19 17:00, 2026-10-01 23:59 or +3d",
        Direction::Past => "yesterday 22:00, fri or 2026-10-01 23:59",
    };
    let invalid = |why: &str| format!("`{text}` is not a date{why}; write {examples}");
    let distance = if text.eq_ignore_ascii_case("now") { Some("0m") } else { text.strip_prefix('+') };
    if let Some(distance) = distance {
        let date = (parse_relative(distance, now_ms).ok_or_else(|| invalid(""))?, blake3::hash(text.as_bytes()));
        let mut known = relative_dates();
        if !known.contains(&date) {
            known.push(date);
        }
        return Ok(date.0);
    }
    if let Ok(time) = text.parse::<Timestamp>() {
        return Ok(time.as_millisecond());
    }
    let formal =
        parse_day(text).map(|day| (day, None)).or_else(|| parse_local(text).map(|it| (it.date(), Some(it.time()))));
    let parsed = formal.or_else(|| informal::parse(text, to_local(now_ms, zone), direction));
    let (day, time) = parsed.ok_or_else(|| invalid(""))?;
    if is_start && time.is_none() {
        let first = day.to_zoned_datetime(zone.clone()).map_err(|error| invalid(&format!(" ({error})")))?;
        return Ok(first.timestamp().as_millisecond());
    }
    let local = day.to_datetime(time.unwrap_or_else(end_of_day));
    let ambiguous = zone.to_ambiguous_zoned_datetime(local);
    let name = zone.iana_name().unwrap_or("this time zone");
    match ambiguous.offset() {
        AmbiguousOffset::Unambiguous { .. } => {}
        AmbiguousOffset::Gap { .. } => {
            return Err(format!(
                "`{text}` does not exist in {name}, because the clocks go forward; write a later time"
            ));
        }
        AmbiguousOffset::Fold { before, after } => {
            let with_offset = |offset| local.strftime(&format!("%Y-%m-%dT%H:%M:%S{offset}:00")).to_string();
            return Err(format!(
                "`{text}` occurs twice in {name}; write {} for the first time, {} for the second",
                with_offset(before),
                with_offset(after)
            ));
        }
    }
    let zoned = ambiguous.unambiguous().map_err(|error| invalid(&format!(" ({error})")))?;
    Ok(zoned.timestamp().as_millisecond())
}

fn parse_relative(text: &str, now_ms: i64) -> Option<i64> {
    let unit = text.chars().last()?;
    let number: i64 = text.strip_suffix(unit).filter(|digits| !digits.starts_with('-'))?.parse().ok()?;
    let span = match unit {
        'w' => Span::new().try_hours(number.checked_mul(7 * 24)?).ok()?,
        'd' => Span::new().try_hours(number.checked_mul(24)?).ok()?,
        'h' => Span::new().try_hours(number).ok()?,
        'm' => Span::new().try_minutes(number).ok()?,
        _ => return None,
    };
    let then = Timestamp::from_millisecond(now_ms).ok()?.checked_add(span).ok()?;
    // Truncate to whole seconds, like a typed date.
    then.as_second().checked_mul(1_000)
}

/// Parses a date without a time, in ISO format (`2026-10-01`) or the programs' display format (`1 Oct 2026`).
fn parse_day(text: &str) -> Option<Date> {
    ["%Y-%m-%d", "%d %b %Y"].into_iter().find_map(|form| Date::strptime(form, text).ok())
}

fn parse_local(text: &str) -> Option<DateTime> {
    let parse_with = |time: &str| {
        let date_formats = ["%Y-%m-%d ", "%Y-%m-%dT", "%d %b %Y "];
        date_formats.into_iter().find_map(|day| DateTime::strptime(format!("{day}{time}"), text).ok())
    };
    if let Some(time) = parse_with("%H:%M:%S") {
        return Some(time);
    }
    let time = parse_with("%H:%M")?;
    let last_minute = time.hour() == 23 && time.minute() == 59;
    Some(if last_minute { time.date().to_datetime(end_of_day()) } else { time })
}

fn end_of_day() -> Time {
    Time::constant(23, 59, 59, 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn berlin(text: &str) -> Result<String, String> {
        let zone = TimeZone::get("Europe/Berlin").expect("a known zone");
        parse(text, &zone, 0).map(crate::text::format::rfc3339)
    }

    #[test]
    fn last_minute_of_day_is_parsed_as_end_of_day() {
        assert_eq!(berlin("2026-10-01 23:59").unwrap(), "2026-10-01T21:59:59Z");
        assert_eq!(berlin("2026-10-01").unwrap(), "2026-10-01T21:59:59Z");
        assert_eq!(berlin("2026-10-01 12:00").unwrap(), "2026-10-01T10:00:00Z");
    }

    #[test]
    fn parses_display_format() {
        assert_eq!(berlin("1 Oct 2026 12:00"), berlin("2026-10-01 12:00"));
        assert_eq!(berlin("01 oct 2026"), berlin("2026-10-01"));
    }

    #[test]
    fn applies_daylight_saving_time() {
        assert_eq!(berlin("2026-12-01 12:00").unwrap(), "2026-12-01T11:00:00Z");
        assert_eq!(berlin("2026-07-01 12:00").unwrap(), "2026-07-01T10:00:00Z");
    }

    #[test]
    fn rejects_skipped_and_ambiguous_times() {
        assert!(berlin("2027-03-28 02:30").unwrap_err().contains("does not exist in Europe/Berlin"));
        let twice = berlin("2026-10-25 02:30").unwrap_err();
        let (first, second) = ("2026-10-25T02:30:00+02:00", "2026-10-25T02:30:00+01:00");
        assert!(twice.contains(first) && twice.contains(second), "{twice}");
        assert_eq!(berlin(first).unwrap(), "2026-10-25T00:30:00Z");
        assert_eq!(berlin(second).unwrap(), "2026-10-25T01:30:00Z");
    }

    #[test]
    fn start_date_defaults_to_start_of_day() {
        let begins = |text: &str, zone: &str| {
            parse_start(text, &TimeZone::get(zone).expect("a known zone"), 0).map(crate::text::format::rfc3339)
        };
        assert_eq!(begins("2026-10-01", "Europe/Berlin").unwrap(), "2026-09-30T22:00:00Z");
        assert_eq!(begins("1 Oct 2026", "Europe/Berlin"), begins("2026-10-01", "Europe/Berlin"));
        assert_eq!(begins("2026-10-01 08:00", "Europe/Berlin").unwrap(), "2026-10-01T06:00:00Z");
        assert_eq!(begins("now", "Europe/Berlin").unwrap(), "1970-01-01T00:00:00Z");
        assert_eq!(begins("+1h", "Europe/Berlin").unwrap(), "1970-01-01T01:00:00Z");
        assert_eq!(begins("2026-09-06", "America/Santiago").unwrap(), "2026-09-06T04:00:00Z", "a day without midnight");
        assert_eq!(begins("tomorrow", "Europe/Berlin").unwrap(), "1970-01-01T23:00:00Z");
        assert!(begins("soon", "Europe/Berlin").unwrap_err().contains("`soon` is not a date"));
    }

    #[test]
    fn shift_keeps_time_of_day() {
        let zone = TimeZone::get("Europe/Berlin").unwrap();
        let at = |text| parse(text, &zone, 0).unwrap();
        assert_eq!(shift(at("2026-10-23"), Span::new().days(7), &zone), Some(at("2026-10-30")));
    }

    #[test]
    fn parses_offsets_from_now() {
        assert_eq!(berlin("+3d").unwrap(), "1970-01-04T00:00:00Z");
        assert_eq!(berlin("+90m").unwrap(), "1970-01-01T01:30:00Z");
        assert_eq!(parse("+1h", &TimeZone::UTC, 45_677), Ok(3_645_000));
        for wrong in ["+", "+3", "+xd", "+-3d", "soon", "2026-13-01", ""] {
            assert!(berlin(wrong).is_err(), "{wrong}");
        }
    }
}
