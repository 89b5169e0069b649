//! The date format of the full-screen apps, such as `Tue 1 Dec 23:59`.
//!
//! Subcommands print ISO dates instead. Many sentences appear in both, so the choice is global to the process, like the
//! [time zone](crate::text::zone).

use std::sync::atomic::{AtomicBool, Ordering};

use jiff::tz::TimeZone;

use crate::text::in_zone;

const HALF_YEAR_MS: u64 = 183 * 86_400_000;

static ENABLED: AtomicBool = AtomicBool::new(false);

/// Makes [`time`](crate::text::time) use this format from now on.
pub fn enable() {
    ENABLED.store(true, Ordering::Relaxed);
}

pub(crate) fn is_enabled() -> bool {
    ENABLED.load(Ordering::Relaxed)
}

/// Formats a Unix time in milliseconds, such as `Tue 1 Dec 23:59`.
///
/// The year replaces the weekday if the date is in another year and over six months away. So a term that spans New Year
/// has one format.
pub fn format(ms: i64, now_ms: i64, zone: &TimeZone) -> String {
    let year = |ms| in_zone(ms, "%Y", zone.clone());
    let is_near = ms.abs_diff(now_ms) <= HALF_YEAR_MS || year(ms) == year(now_ms);
    in_zone(ms, if is_near { "%a %-d %b %H:%M" } else { "%-d %b %Y %H:%M" }, zone.clone())
}

/// Formats a time followed by its zone, such as `Tue 1 Dec 23:59 CET`.
pub fn with_zone(ms: i64, now_ms: i64, zone: &TimeZone) -> String {
    format!("{} {}", format(ms, now_ms, zone), in_zone(ms, "%Z", zone.clone()))
}
