//! Tracks the connection to the cluster and produces status messages about outages.

use lectern_client::Link;

use crate::program::Outbox;
use crate::text;

/// A reconnection message is only shown after an outage that lasted at least this long. Shorter outages end before the
/// user could notice them.
const MIN_REPORTED_OUTAGE_MS: i64 = 1_000;

/// The connection state, and the start time of the current outage, if any.
#[derive(Debug, Default)]
pub(super) struct LinkStatus {
    link: Option<Link>,
    outage_since_ms: Option<i64>,
    busy_since_ms: Option<i64>,
    /// Whether a call has given up during the current outage. Its screen must load again, however soon the outage ends.
    pub(super) has_given_up: bool,
    /// Whether a screen's call has failed for a reason that may pass, since the screens last loaded after an outage.
    pub(super) has_failed_call: bool,
}

impl LinkStatus {
    /// Records a new connection state. Returns a message for the user if a noticeable outage has just ended.
    pub(super) fn update(&mut self, link: Link, now_ms: i64) -> Option<String> {
        let mut sentence = None;
        self.has_given_up |= matches!(link, Link::Down { .. });
        self.busy_since_ms = matches!(link, Link::Busy { .. }).then(|| self.busy_since_ms.unwrap_or(now_ms));
        match &link {
            Link::Up { .. } => {
                let has_given_up = std::mem::take(&mut self.has_given_up);
                if let Some(since) = self.outage_since_ms.take()
                    && (has_given_up || now_ms - since >= MIN_REPORTED_OUTAGE_MS)
                {
                    let waited = format_duration(MIN_REPORTED_OUTAGE_MS.max(now_ms - since));
                    sentence = Some(format!("Connected again, after {waited}."));
                }
            }
            Link::Connecting | Link::Busy { .. } => {}
            Link::Retrying { .. } | Link::Down { .. } => {
                self.outage_since_ms.get_or_insert(now_ms);
            }
        }
        self.link = Some(link);
        sentence
    }

    /// Returns true if calls have been failing for long enough to be noticed.
    pub(super) fn is_in_outage(&self, now_ms: i64) -> bool {
        self.outage_since_ms.is_some_and(|since| now_ms - since >= MIN_REPORTED_OUTAGE_MS)
    }

    /// Returns the warning to show during an outage. The cause is appended only if the whole text fits into `width`
    /// columns. A student is told to submit nevertheless, or to wait if they have.
    pub(super) fn warning(&self, now_ms: i64, width: usize, outbox: Outbox) -> Option<String> {
        let waited = format_duration(now_ms - self.outage_since_ms.unwrap_or(now_ms));
        let (sentence, reason) = match self.link.as_ref()? {
            // The initial connection attempt is not an outage. Screens show their own loading messages.
            Link::Up { .. } | Link::Connecting => return None,
            Link::Busy { .. } => {
                let is_noticeable = now_ms - self.busy_since_ms? >= MIN_REPORTED_OUTAGE_MS;
                return is_noticeable
                    .then(|| "The server is busy, so screens load slowly. Submissions go first.".into());
            }
            Link::Retrying { reason, .. } | Link::Down { reason } if lectern_frontend::session::guest::is_on() => {
                (format!("Server down for {waited}. Stay connected, or unsaved work is lost."), reason)
            }
            Link::Retrying { reason, .. } if !self.is_in_outage(now_ms) => {
                ("Reconnecting. Your work is safe.".into(), reason)
            }
            Link::Retrying { reason, .. } | Link::Down { reason } if outbox == Outbox::Waiting => {
                (format!("Reconnecting for {waited}. Keep this app open: it sends your work."), reason)
            }
            Link::Retrying { reason, .. } | Link::Down { reason } if outbox == Outbox::Empty => {
                (format!("Reconnecting for {waited}. Your work is safe. Submit as usual."), reason)
            }
            Link::Retrying { reason, .. } => (format!("Reconnecting for {waited}. Your work is safe."), reason),
            Link::Down { reason } => (format!("No connection for {waited}. Trying again. Your text is kept."), reason),
        };
        let reason = text::without_os_error_codes(reason);
        let whole = format!("{sentence} ({reason})");
        Some(if text::width(&whole) <= width { whole } else { sentence })
    }

    /// Returns the time at which the warning next changes. During an outage, the warning changes every second.
    pub(super) fn wakes_at(&self, now_ms: i64) -> Option<i64> {
        let since = self.busy_since_ms.or(self.outage_since_ms)?;
        Some(now_ms + 1000 - (now_ms - since).rem_euclid(1000))
    }
}

fn format_duration(ms: i64) -> String {
    lectern_frontend::text::span(u64::try_from(ms / 1000).unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use std::time::Instant;

    use super::*;

    fn up() -> Link {
        Link::Up { node: "a".into(), leader: None }
    }

    fn retrying() -> Link {
        Link::Retrying { since: Instant::now(), reason: "no leader".into() }
    }

    #[test]
    fn busy_server_is_no_outage() {
        let mut status = LinkStatus::default();
        status.update(Link::Busy { since: Instant::now() }, 0);

        assert_eq!(status.warning(500, 80, Outbox::Absent), None);
        assert_eq!(status.wakes_at(500), Some(1_000));
        assert!(status.warning(1_000, 80, Outbox::Absent).unwrap().starts_with("The server is busy"));
        assert_eq!(status.update(up(), 9_000), None, "a reload would add to the load");
    }

    #[test]
    fn reports_outage_duration_and_reconnection() {
        let mut status = LinkStatus::default();
        assert_eq!(status.warning(0, 80, Outbox::Absent), None);
        assert_eq!(status.update(up(), 0), None);
        assert_eq!(status.update(retrying(), 1_000), None);
        assert_eq!(status.wakes_at(1_300), Some(2_000));
        assert!(status.warning(1_300, 80, Outbox::Absent).unwrap().starts_with("Reconnecting. Your"));
        assert_eq!([status.is_in_outage(1_300), status.is_in_outage(2_000)], [false, true]);
        assert!(
            status
                .warning(4_000, 80, Outbox::Absent)
                .unwrap()
                .ends_with("for 3 seconds. Your work is safe. (no leader)")
        );
        assert!(
            status.warning(4_000, 50, Outbox::Absent).unwrap().ends_with("Your work is safe."),
            "a reason that doesn't fit is omitted"
        );
        assert!(status.warning(4_000, 70, Outbox::Empty).unwrap().ends_with("Submit as usual."));
        assert!(status.warning(4_000, 70, Outbox::Waiting).unwrap().ends_with("it sends your work."));
        status.update(Link::Down { reason: "gone".into() }, 5_000);
        assert!(status.warning(6_000, 80, Outbox::Absent).unwrap().contains("for 5 seconds."));
        assert_eq!(status.update(up(), 7_500).unwrap(), "Connected again, after 6 seconds.");
        assert_eq!((status.warning(8_000, 80, Outbox::Absent), status.wakes_at(8_000)), (None, None));
    }

    #[test]
    fn brief_outage_has_no_reconnection_message() {
        let mut status = LinkStatus::default();
        status.update(up(), 0);
        status.update(retrying(), 100);
        assert_eq!(status.update(up(), 400), None);
        status.update(Link::Down { reason: "gone".into() }, 500);
        assert!(status.update(up(), 600).is_some(), "a call gave up, so its screen must load again");
    }
}
