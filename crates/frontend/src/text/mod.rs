//! Helpers for human-readable output: cleaning and wrapping text, and formatting times, sizes and counts.

mod clean;
pub mod dates;
pub mod format;
pub mod languages;
pub mod screen_time;
pub mod table;
pub mod zone;

use jiff::Timestamp;
use jiff::tz::TimeZone;
pub use lectern_client::now_ms;
use lectern_proto::POINT;
use textwrap::{Options, WordSplitter};

pub use crate::text::clean::{clean, clean_body, is_unsafe};
pub use crate::text::format::{hex, points};
pub use crate::text::table::table;

/// Wraps text at spaces to fit `max_width`. With `None`, returns the text unchanged.
pub fn wrapped(text: &str, max_width: Option<usize>) -> String {
    let Some(max_width) = max_width else { return text.to_owned() };
    let options = Options::new(max_width).break_words(false).word_splitter(WordSplitter::NoHyphenation);
    let lines: Vec<_> =
        text.split('\n').flat_map(|line| textwrap::wrap(line.trim_start_matches(' '), &options)).collect();
    lines.join("\n")
}

/// Formats a time in the user's time zone: `2026-10-01 23:59 CEST`. Full-screen apps get their
/// [own format](screen_time).
pub fn time(ms: i64) -> String {
    if screen_time::is_enabled() {
        return screen_time::with_zone(ms, now_ms(), &zone::current());
    }
    in_zone(ms, "%Y-%m-%d %H:%M %Z", zone::current())
}

/// Formats the time of day, with seconds: `23:59:41`.
pub fn time_of_day(ms: i64) -> String {
    in_zone(ms, "%H:%M:%S", zone::current())
}

/// Formats a time in the user's time zone, with seconds: `2026-10-01 23:59:41 CEST`.
pub fn time_to_the_second(ms: i64) -> String {
    in_zone(ms, "%Y-%m-%d %H:%M:%S %Z", zone::current())
}

/// Formats a time in a zone. `format` is as for `strftime`.
pub fn in_zone(ms: i64, format: &str, zone: TimeZone) -> String {
    match Timestamp::from_millisecond(ms) {
        Ok(time) => time.to_zoned_datetime(zone).strftime(format).to_string(),
        Err(_) => "–".into(),
    }
}

/// Formats a time, or returns a dash for `None`.
pub fn optional_time(ms: Option<i64>) -> String {
    ms.map_or_else(|| "–".into(), time)
}

/// Formats a time relative to `now_ms`: `in 2 days 3 hours`, `5 minutes ago`.
pub fn relative_time(ms: i64, now_ms: i64) -> String {
    let seconds = ms.abs_diff(now_ms) / 1000;
    let duration = span(seconds);
    match (seconds, ms >= now_ms) {
        (0..30, _) => "now".into(),
        (_, true) => format!("in {duration}"),
        (_, false) => format!("{duration} ago"),
    }
}

/// Formats a duration using at most its two largest units: `2 days 3 hours`.
pub fn span(seconds: u64) -> String {
    let units = [("day", 86_400), ("hour", 3_600), ("minute", 60), ("second", 1)];
    let mut remaining = seconds;
    let mut parts = Vec::new();
    for (unit, length) in units {
        let count = remaining / length;
        remaining %= length;
        if count > 0 {
            parts.push(self::count(count, unit, &format!("{unit}s")));
        } else if !parts.is_empty() {
            break;
        }
        if parts.len() == 2 {
            break;
        }
    }
    if parts.is_empty() { "0 seconds".into() } else { parts.join(" ") }
}

/// Formats a size in bytes: `20.0 MiB`.
pub fn size(bytes: u64) -> String {
    for (name, unit) in [("TiB", 1_u64 << 40), ("GiB", 1 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10)] {
        if bytes >= unit {
            return format!("{}.{} {name}", bytes / unit, bytes % unit * 10 / unit);
        }
    }
    format!("{bytes} B")
}

/// Formats a count with the singular or plural noun: `1 reply`, `2 replies`.
pub fn count(number: impl TryInto<u64>, one: &str, many: &str) -> String {
    match number.try_into().unwrap_or(u64::MAX) {
        1 => format!("1 {one}"),
        number => format!("{number} {many}"),
    }
}

/// Formats a score with its unit: `1 point`, `2.5 points`.
pub fn with_points(value: i64) -> String {
    format!("{} {}", points(value), if value == POINT { "point" } else { "points" })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unit_is_singular_only_for_one_point() {
        assert_eq!(
            [0, POINT / 2, POINT, 2 * POINT].map(with_points),
            ["0 points", "0.5 points", "1 point", "2 points"]
        );
    }

    #[test]
    fn clean_removes_control_and_bidi_characters() {
        assert_eq!(clean("a\u{1b}[2Jb\u{202e}c\u{fe0f}\n"), "a[2Jbc");
        assert_eq!(clean_body("a\n\tb\r\u{7}"), "a\n\tb");
    }

    #[test]
    fn wraps_only_at_spaces() {
        let question = "Drain node 2?\nNode 2 gives its vote away.";
        assert_eq!(wrapped(question, Some(15)), "Drain node 2?\nNode 2 gives\nits vote away.");
        assert_eq!(wrapped(question, Some(3)), "Drain\nnode\n2?\nNode\n2\ngives\nits\nvote\naway.");
        assert_eq!(wrapped(question, None), question);
        assert_eq!(wrapped("a late-work request", Some(8)), "a\nlate-work\nrequest");
    }

    #[test]
    fn durations_use_at_most_two_units() {
        assert_eq!(span(2 * 86_400 + 3 * 3_600 + 59), "2 days 3 hours");
        assert_eq!(span(61), "1 minute 1 second");
        assert_eq!(span(86_400), "1 day");
        assert_eq!(span(0), "0 seconds");
        assert_eq!(relative_time(1_000_000, 0), "in 16 minutes 40 seconds");
        assert_eq!(relative_time(0, 3_600_000), "1 hour ago");
    }

    #[test]
    fn abbreviation_of_zone_depends_on_daylight_saving() {
        let berlin = || TimeZone::get("Europe/Berlin").unwrap();
        assert_eq!(in_zone(1_790_891_999_000, "%Y-%m-%d %H:%M %Z", berlin()), "2026-10-01 23:59 CEST");
        assert_eq!(in_zone(1_796_079_599_000, "%Y-%m-%d %H:%M:%S %Z", berlin()), "2026-11-30 23:59:59 CET");
        assert!(time(0).matches(' ').count() == 2 && time_to_the_second(0).contains(":00 "), "{}", time(0));
    }

    #[test]
    fn sizes_are_in_powers_of_1024() {
        assert_eq!(size(1023), "1023 B");
        assert_eq!(size(1536), "1.5 KiB");
        assert_eq!(size(20 << 20), "20.0 MiB");
    }

    #[test]
    fn count_is_followed_by_singular_or_plural_noun() {
        assert_eq!(count(1_u32, "unread message", "unread messages"), "1 unread message");
        assert_eq!(count(0_usize, "reply", "replies"), "0 replies");
    }
}
