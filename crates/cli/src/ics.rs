//! Dates as an iCalendar file (RFC 5545), which calendar programs read.
//!
//! * Times are in UTC, so that no reader needs to know a time zone. The description has the course's own time.
//! * A date has the same `UID` in each export, and a higher `SEQUENCE`. So a later import replaces its events and
//!   removes cancelled ones.
//! * There is no `METHOD`: an opened file needs none, and a published calendar would need an organizer in each event.
//! * Lines end in CRLF and are folded at 75 octets, never within a character.

use jiff::Timestamp;
use jiff::tz::TimeZone;
use lectern_proto::v1::{CalendarDate, DateKind};

use crate::text;

/// The product that the files name. A file that names it may be replaced by a newer one.
pub const PRODUCT: &str = "PRODID:-//Lectern//Calendar//EN";
/// The longest line in octets, without its end.
const LINE_OCTETS: usize = 75;
/// 2020-01-01T00:00:00Z in Unix seconds. `SEQUENCE` counts from there, and fits into 31 bits until 2088.
const SEQUENCE_BEGINS: i64 = 1_577_836_800;

/// Writes a calendar with these dates, as of `now_ms`.
pub fn calendar(dates: &[CalendarDate], now_ms: i64) -> String {
    let mut file = File::default();
    file.raw("BEGIN:VCALENDAR");
    file.raw("VERSION:2.0");
    file.raw(PRODUCT);
    file.raw("CALSCALE:GREGORIAN");
    for date in dates {
        event(&mut file, date, now_ms);
    }
    file.raw("END:VCALENDAR");
    file.0
}

fn event(file: &mut File, date: &CalendarDate, now_ms: i64) {
    let (kind, word) = match date.kind() {
        DateKind::Opens => ("opens", "Opens"),
        DateKind::Closes => ("closes", "Closes"),
        DateKind::Due | DateKind::Unspecified => ("due", "Due"),
    };
    let sequence = (now_ms / 1000 - SEQUENCE_BEGINS).max(0);
    file.raw("BEGIN:VEVENT");
    file.raw(&format!("UID:{}-{kind}@lectern", date.assignment_id));
    file.raw(&format!("DTSTAMP:{}", utc(now_ms)));
    file.raw(&format!("SEQUENCE:{sequence}"));
    file.raw(&format!("DTSTART:{}", utc(date.at_ms)));
    file.text("SUMMARY", &format!("{word}: {} [{}]", date.title, date.course_slug));
    file.text("DESCRIPTION", &description(date, word));
    file.text("CATEGORIES", &date.course_slug);
    file.raw(if date.cancelled { "STATUS:CANCELLED" } else { "STATUS:CONFIRMED" });
    // A date keeps nobody busy.
    file.raw("TRANSP:TRANSPARENT");
    file.raw("END:VEVENT");
}

/// Writes `cs101/hw2, Introduction to Programming`, and below it `Due 2026-10-01 23:59 CEST (Europe/Berlin)`.
fn description(date: &CalendarDate, word: &str) -> String {
    let zone = TimeZone::get(&date.time_zone).unwrap_or(TimeZone::UTC);
    let name = zone.iana_name().unwrap_or("UTC").to_owned();
    let local = text::in_zone(date.at_ms, "%Y-%m-%d %H:%M %Z", zone);
    format!("{}/{}, {}\n{word} {local} ({name})", date.course_slug, date.assignment_slug, date.course_title)
}

/// Writes a time such as `20261001T215959Z`.
fn utc(ms: i64) -> String {
    let time = Timestamp::from_millisecond(ms).unwrap_or_default();
    time.strftime("%Y%m%dT%H%M%SZ").to_string()
}

/// The lines of a file.
#[derive(Default)]
struct File(String);

impl File {
    /// Adds a property whose value is free text.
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
            if octets + c.len_utf8() > LINE_OCTETS {
                self.0.push_str("\r\n ");
                octets = 1;
            }
            self.0.push(c);
            octets += c.len_utf8();
        }
        self.0.push_str("\r\n");
    }
}
