//! The time between scheduled backups.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use jiff::{Span, SpanRelativeTo};

const MINUTE: i64 = 60;
const HOUR: i64 = 60 * MINUTE;
const DAY: i64 = 24 * HOUR;

/// A positive duration, such as `15m` or `6h`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Interval {
    seconds: i64,
}

#[derive(Debug, thiserror::Error)]
#[error("write a duration such as 15m, 6h or 1d")]
pub(crate) struct InvalidInterval;

impl Interval {
    pub(super) fn as_millis(self) -> i64 {
        self.seconds * 1_000
    }

    pub(super) fn as_duration(self) -> Duration {
        Duration::from_secs(self.seconds.unsigned_abs())
    }

    /// Returns the value of a timer's `OnCalendar`, as in `systemd.time(7)`. Returns `None` unless the interval is whole
    /// minutes that divide an hour, or whole hours that divide a day.
    pub(crate) fn calendar(self) -> Option<String> {
        match self.seconds {
            DAY => Some("*-*-* 03:17".into()),
            seconds if seconds % HOUR == 0 && DAY % seconds == 0 => Some(format!("*-*-* 00/{}:17", seconds / HOUR)),
            seconds if seconds % MINUTE == 0 && HOUR % seconds == 0 => Some(format!("*-*-* *:00/{}", seconds / MINUTE)),
            _ => None,
        }
    }
}

impl FromStr for Interval {
    type Err = InvalidInterval;

    fn from_str(text: &str) -> Result<Self, InvalidInterval> {
        let span: Span = text.parse().map_err(|_| InvalidInterval)?;
        let seconds = span.to_duration(SpanRelativeTo::days_are_24_hours()).map_err(|_| InvalidInterval)?.as_secs();

        if seconds > 0 { Ok(Self { seconds }) } else { Err(InvalidInterval) }
    }
}

impl fmt::Display for Interval {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.seconds {
            seconds if seconds % HOUR == 0 => write!(f, "{}h", seconds / HOUR),
            seconds if seconds % MINUTE == 0 => write!(f, "{}m", seconds / MINUTE),
            seconds => write!(f, "{seconds}s"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_even_intervals_have_a_calendar() {
        let calendar = |text: &str| text.parse::<Interval>().ok()?.calendar();

        assert_eq!(calendar("15m").unwrap(), "*-*-* *:00/15");
        assert_eq!(calendar("60m").unwrap(), "*-*-* 00/1:17");
        assert_eq!(calendar("1d").unwrap(), "*-*-* 03:17");
        for text in ["7m", "90m", "5h", "2d", "30s", "0h", "-1h", "1", "often"] {
            assert_eq!(calendar(text), None, "{text}");
        }
    }
}
