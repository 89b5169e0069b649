//! Prints a notice when a command has been retrying its calls to the server for a while.

use std::time::Duration;

use lectern_client::{Client, Link};

use crate::session::output;
use crate::text;

/// How long calls may fail before the user is told. A leader election takes at most this long.
const NOTICE_DELAY: Duration = Duration::from_secs(3);

/// Prints a single notice once calls have been failing for `NOTICE_DELAY`.
pub(crate) async fn notify_when_stalled(client: Client) {
    until_stalled(&client).await;
    let timeout = text::span(client.options().call_deadline.as_secs());
    let is_busy = matches!(*client.link().borrow(), Link::Busy { .. });
    let state = if is_busy { "The server is busy" } else { "No response yet" };
    output::note(&format!("{state}. Still trying for up to {timeout} (--timeout changes that)."));
}

/// Waits until calls have been failing for longer than a leader election takes.
pub async fn until_stalled(client: &Client) {
    let mut link = client.link();
    loop {
        let remaining = time_until_notice(&link.borrow_and_update());
        match remaining {
            Some(remaining) if remaining.is_zero() => break,
            // Check again when the connection state changes or the delay runs out.
            Some(remaining) => drop(tokio::time::timeout(remaining, link.changed()).await),
            None => drop(link.changed().await),
        }
    }
}

/// Returns the time left until the notice is due, or `None` if calls are not failing.
fn time_until_notice(link: &Link) -> Option<Duration> {
    match link {
        Link::Retrying { since, .. } | Link::Busy { since } => Some(NOTICE_DELAY.saturating_sub(since.elapsed())),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use std::time::Instant;

    use super::*;

    #[test]
    fn notice_is_due_after_delay() {
        let since =
            |seconds| Instant::now().checked_sub(Duration::from_secs(seconds)).expect("uptime exceeds the offset");
        let left = |seconds| time_until_notice(&Link::Retrying { since: since(seconds), reason: "no leader".into() });
        assert!(left(0).is_some_and(|left| !left.is_zero()));
        assert_eq!(left(4), Some(Duration::ZERO));
        assert_eq!(time_until_notice(&Link::Connecting), None);
    }
}
