//! Exports assignment dates as an iCalendar file (RFC 5545) for calendar apps.
//!
//! * Times are in UTC, so calendar apps need no time zone data. Each event's description gives the course's local time.
//! * An event keeps its `UID` across exports, while its `SEQUENCE` increases. Importing a newer file therefore updates
//!   existing events and removes cancelled ones.
//! * The file has no `METHOD` property. Importing works without it, and `METHOD:PUBLISH` would require an organizer in
//!   each event.
//! * Lines end in CRLF and are folded at 75 octets, never within a character.

use crate::text;
use jiff::Timestamp;
use jiff::tz::TimeZone;
use lectern_proto::v1::{CalendarDate, DateKind};

/// The start of the line that holds a digest of the rest of the file.
const DIGEST: &str = "X-LECTERN-DIGEST:";
/// The line that identifies Lectern's calendar files.
const PRODUCT: &str = "PRODID:-//Lectern//Calendar//EN";
/// The maximum line length in octets, excluding the CRLF.
const MAX_LINE_OCTETS: usize = 75;
/// 2020-01-01T00:00:00Z in Unix seconds. `SEQUENCE` counts seconds since this time, so that its value fits in 31 bits
/// until 2088.
const SEQUENCE_EPOCH: i64 = 1_577_836_800;

/// Returns an iCalendar file with one event for each date. `now_ms` is the time of the export.
pub fn calendar(dates: &[CalendarDate], now_ms: i64) -> String {
    let mut file = IcsWriter::default();
    file.raw("BEGIN:VCALENDAR");
    file.raw("VERSION:2.0");
    file.raw(PRODUCT);
    file.raw("CALSCALE:GREGORIAN");
    let header_len = file.0.len();
    for date in dates {
        write_event(&mut file, date, now_ms);
    }
    file.raw("END:VCALENDAR");
    let digest = digest_line(&file.0);
    file.0.insert_str(header_len, &digest);
    file.0
}

fn digest_line(rest: &str) -> String {
    format!("{DIGEST}{}\r\n", &blake3::hash(rest.as_bytes()).to_hex().as_str()[..32])
}

/// Returns true if `file` is an export that nobody has changed. Exports of release 0.2 have no digest, and count as
/// unchanged.
pub fn is_unchanged_export(file: &str) -> bool {
    match file.split_inclusive('\n').find(|line| line.starts_with(DIGEST)) {
        Some(line) => line == digest_line(&file.replacen(line, "", 1)),
        None => file.lines().any(|line| line == PRODUCT),
    }
}

fn write_event(file: &mut IcsWriter, date: &CalendarDate, now_ms: i64) {
    let (kind, label) = match date.kind() {
        DateKind::Opens => ("opens", "Opens"),
        DateKind::Closes => ("closes", "Closes"),
        DateKind::Due | DateKind::Unspecified => ("due", "Due"),
    };
    let sequence = (now_ms / 1000 - SEQUENCE_EPOCH).max(0);
    file.raw("BEGIN:VEVENT");
    file.raw(&format!("UID:{}-{kind}@lectern", date.assignment_id));
    file.raw(&format!("DTSTAMP:{}", utc(now_ms)));
    file.raw(&format!("SEQUENCE:{sequence}"));
    file.raw(&format!("DTSTART:{}", utc(date.at_ms)));
    file.text("SUMMARY", &format!("{label}: {} [{}]", date.title, date.course_slug));
    file.text("DESCRIPTION", &description(date, label));
    file.text("CATEGORIES", &date.course_slug);
    file.raw(if date.cancelled { "STATUS:CANCELLED" } else { "STATUS:CONFIRMED" });
    // A deadline shouldn't mark the user as busy.
    file.raw("TRANSP:TRANSPARENT");
    file.raw("END:VEVENT");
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

/// Builds the text of an iCalendar file line by line.
#[derive(Default)]
struct IcsWriter(String);

impl IcsWriter {
    /// Adds a free-text property, escaping special characters in its value.
    fn text(&mut self, name: &str, value: &str) {
        let mut line = format!("{name}:");
        for c in text::clean_body(value).chars() {
            match c {
                '\n' => line.push_str("\\n"),
                '\\' | ';' | ',' => line.extend(['\\', c]),
                c => line.push(c),
            }
        }
        self.raw(&line);
    }

    /// Adds a line, and folds it if it is too long.
    fn raw(&mut self, line: &str) {
        let mut octets = 0;
        for c in line.chars() {
            if octets + c.len_utf8() > MAX_LINE_OCTETS {
                self.0.push_str("\r\n ");
                octets = 1;
            }
            self.0.push(c);
            octets += c.len_utf8();
        }
        self.0.push_str("\r\n");
    }
}
