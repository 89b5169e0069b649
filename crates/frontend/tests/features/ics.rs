//! Tests exported calendar files by reading them back.

use icalendar::{Calendar, CalendarComponent, Component as _};
use lectern_frontend::features::courses::ics::{calendar, is_unchanged_export};
use lectern_frontend::text;
use lectern_proto::v1::{CalendarDate, DateKind};

/// The maximum length of a line in octets, excluding the line ending.
const MAX_LINE_OCTETS: usize = 75;

/// 2026-10-01T12:00:00Z.
const NOW_MS: i64 = 1_790_856_000_000;

fn date(title: &str) -> CalendarDate {
    CalendarDate {
        kind: DateKind::Due.into(),
        at_ms: 1_790_891_999_000,
        course_slug: "cs101".into(),
        course_title: "Introduction to Programming".into(),
        time_zone: "Europe/Berlin".into(),
        assignment_id: "01K4000000000000000000001A".into(),
        assignment_slug: "hw2".into(),
        title: title.into(),
        ..CalendarDate::default()
    }
}

/// Parses a calendar with the `icalendar` crate. Returns each event's UID, sequence number, start, summary and
/// description.
fn parse_events(file: &str) -> Vec<[String; 5]> {
    let calendar: Calendar = file.parse().unwrap();
    let events = calendar.components.iter().map(|component| match component {
        CalendarComponent::Event(event) => event,
        other => panic!("no event: {other:?}"),
    });
    let unescape = |text: &str| text.replace("\\n", "\n").replace("\\,", ",").replace("\\;", ";").replace("\\\\", "\\");
    let text = |value: Option<&str>| unescape(value.unwrap_or_default());
    events
        .map(|event| {
            [
                text(event.get_uid()),
                text(event.property_value("SEQUENCE")),
                text(event.property_value("DTSTART")),
                text(event.get_summary()),
                text(event.get_description()),
            ]
        })
        .collect()
}

#[test]
fn special_characters_survive_round_trip() {
    for title in ["Sorting a list", "Lists; and \\ more, \"quoted\": ✓", &"größer ".repeat(40), "a\u{7}\u{202e}b"] {
        let file = calendar(&[date(title)], NOW_MS);
        let [uid, _, start, summary, description] = parse_events(&file).remove(0);
        assert_eq!(uid, "01K4000000000000000000001A-due@lectern");
        assert_eq!(start, "20261001T215959Z");
        assert_eq!(summary, format!("Due: {} [cs101]", text::clean(title)));
        let local = "Due 2026-10-01 23:59 CEST (Europe/Berlin)";
        assert_eq!(description, format!("cs101/hw2, Introduction to Programming\n{local}"));
    }
}

#[test]
fn lines_are_folded_and_end_in_crlf() {
    let file = calendar(&[date(&"ﬀ😀é".repeat(60))], NOW_MS);
    assert!(file.ends_with("END:VCALENDAR\r\n"));
    for line in file.split_terminator("\r\n") {
        assert!(line.len() <= MAX_LINE_OCTETS && !line.contains(['\r', '\n']), "{line:?}");
    }
}

#[test]
fn later_export_supersedes_earlier_events() {
    let moved = CalendarDate { at_ms: 1_790_891_999_000 + 3_600_000, ..date("Sorting") };
    let (before, after) =
        (parse_events(&calendar(&[date("Sorting")], NOW_MS)), parse_events(&calendar(&[moved], NOW_MS + 1_000)));
    assert_eq!(before[0][0], after[0][0], "the same event");
    let sequence = |event: &[String; 5]| event[1].parse::<u32>().unwrap();
    assert!(sequence(&after[0]) > sequence(&before[0]));
    let cancelled = calendar(&[CalendarDate { cancelled: true, ..date("Sorting") }], NOW_MS);
    assert!(cancelled.contains("STATUS:CANCELLED\r\n"));
}

#[test]
fn unknown_time_zone_falls_back_to_utc() {
    let file = calendar(&[CalendarDate { time_zone: "Nowhere/Land".into(), ..date("x") }], NOW_MS);
    assert!(parse_events(&file)[0][4].ends_with("Due 2026-10-01 21:59 UTC (UTC)"), "{file}");
}

#[test]
fn detects_edited_export() {
    let file = calendar(&[date("Sorting")], NOW_MS);
    assert!(is_unchanged_export(&file));
    assert!(!is_unchanged_export(&file.replace("Sorting", "Sorting, with Ada")));
}
