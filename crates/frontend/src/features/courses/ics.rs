//! Exports assignment dates as an iCalendar file (RFC 5545) for calendar apps.
//!
//! * Times are in UTC, so calendar apps need no time zone data. Each event's description gives the course's local time.
//! * An event keeps its `UID` across exports, while its `SEQUENCE` increases. Importing a newer file therefore updates
//!   existing events and removes cancelled ones.
//! * The file has no `METHOD` property. Importing works without it, and `METHOD:PUBLISH` would require an organizer in
//!   each event.

use icalendar::{Calendar, Component as _, Event};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use lectern_proto::v1::{CalendarDate, DateKind};

use crate::text;

/// The start of the line that holds a digest of the rest of the file.
const DIGEST: &str = "X-LECTERN-DIGEST:";
/// Identifies Lectern's calendar files.
const PRODUCT: &str = "-//Lectern//Calendar//EN";
/// 2020-01-01T00:00:00Z in Unix seconds. `SEQUENCE` counts seconds since this time, so that its value fits in 31 bits
/// until 2088.
const SEQUENCE_EPOCH: i64 = 1_577_836_800;

/// Returns an iCalendar file with one event for each date. `now_ms` is the time of the export.
pub fn calendar(dates: &[CalendarDate], now_ms: i64) -> String {
    let mut calendar = Calendar::empty();
    for property in [("VERSION", "2.0"), ("PRODID", PRODUCT), ("CALSCALE", "GREGORIAN")] {
        calendar.append_property(property);
    }
    calendar.extend(dates.iter().map(|date| event(date, now_ms)));

    let file = calendar.to_string();
    let last_header = "CALSCALE:GREGORIAN\r\n";
    file.replacen(last_header, &format!("{last_header}{}", digest_line(&file)), 1)
}

fn digest_line(rest: &str) -> String {
    format!("{DIGEST}{}\r\n", &blake3::hash(rest.as_bytes()).to_hex().as_str()[..32])
}

/// Returns true if `file` is an export that nobody has changed. Exports of release 0.2 have no digest, and count as
/// unchanged.
pub fn is_unchanged_export(file: &str) -> bool {
    match file.split_inclusive('\n').find(|line| line.starts_with(DIGEST)) {
        Some(line) => line == digest_line(&file.replacen(line, "", 1)),
        None => file.lines().any(|line| line.strip_prefix("PRODID:") == Some(PRODUCT)),
    }
}

fn event(date: &CalendarDate, now_ms: i64) -> Event {
    let (kind, label) = match date.kind() {
        DateKind::Opens => ("opens", "Opens"),
        DateKind::Closes => ("closes", "Closes"),
        DateKind::Due | DateKind::Unspecified => ("due", "Due"),
    };
    let sequence = (now_ms / 1000 - SEQUENCE_EPOCH).max(0);
    Event::new()
        .uid(&format!("{}-{kind}@lectern", date.assignment_id))
        .add_property("DTSTAMP", utc(now_ms))
        .add_property("SEQUENCE", sequence.to_string())
        .add_property("DTSTART", utc(date.at_ms))
        .summary(&text::clean_body(&format!("{label}: {} [{}]", date.title, date.course_slug)))
        .description(&text::clean_body(&description(date, label)))
        .add_property("CATEGORIES", &date.course_slug)
        // The library sorts other properties by name, which would put the status before the summary.
        .add_multi_property("STATUS", if date.cancelled { "CANCELLED" } else { "CONFIRMED" })
        // A deadline shouldn't mark the user as busy.
        .add_property("TRANSP", "TRANSPARENT")
        .done()
}

/// Formats an event's description as two lines, such as `cs101/hw2, Introduction to Programming` and
/// `Due 2026-10-01 23:59 CEST (Europe/Berlin)`.
fn description(date: &CalendarDate, label: &str) -> String {
    let zone = TimeZone::get(&date.time_zone).unwrap_or(TimeZone::UTC);
    let name = zone.iana_name().unwrap_or("UTC").to_owned();
    let local = text::in_zone(date.at_ms, "%Y-%m-%d %H:%M %Z", zone);
    format!("{}/{}, {}\n{label} {local} ({name})", date.course_slug, date.assignment_slug, date.course_title)
}

/// Formats Unix milliseconds as an iCalendar UTC time, such as `20261001T215959Z`.
fn utc(ms: i64) -> String {
    let time = Timestamp::from_millisecond(ms).unwrap_or_default();
    time.strftime("%Y%m%dT%H%M%SZ").to_string()
}
