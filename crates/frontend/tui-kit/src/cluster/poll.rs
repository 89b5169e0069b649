//! Polls the cluster's status for the dashboard.
//!
//! Every running program polls, so polling must be cheap. A poll is a single call on an existing connection, and polls
//! are infrequent unless the user has opened the cluster panel.
//!
//! The event stream can't carry the status, because it needs a quorum and so ends during an outage.

use std::hash::{BuildHasher as _, RandomState};
use std::time::Duration;

use lectern_client::{Client, Link, StatusProbe, StatusSample};
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use crate::program::{Feed, Incoming, Program};

/// The average time between polls while the cluster panel is closed. At this rate, 10,000 programs make 500 calls a
/// second, spread over all nodes.
const HEADER_INTERVAL: Duration = Duration::from_secs(20);
/// The average time between polls while the cluster panel is closed and there is no leader.
const OUTAGE_INTERVAL: Duration = Duration::from_secs(8);
/// The average delay before the next poll when the connection to the cluster breaks or recovers.
const LINK_CHANGE_DELAY: Duration = Duration::from_secs(2);
/// The minimum time between polls while the cluster panel is open.
const PANEL_INTERVAL: Duration = Duration::from_millis(800);
/// The average time between polls while the cluster panel is open and there is no leader. Each such poll asks all
/// nodes.
const PANEL_OUTAGE_INTERVAL: Duration = Duration::from_millis(2_500);
/// While the panel is open, the time between polls is this multiple of the last round-trip time. Polling therefore
/// slows down when the leader is busy.
const ROUND_TRIPS_PER_PAUSE: u32 = 10;

/// Polls until the program ends, and sends each result to the app. If no cluster is configured yet, waits until another
/// request has connected to one.
pub(crate) async fn run<P: Program>(
    client: Client,
    is_configured: bool,
    mut panel_open: watch::Receiver<bool>,
    feed: Feed<P>,
) {
    let mut link = client.link();
    if !is_configured && link.wait_for(is_up).await.is_err() {
        return;
    }
    let mut probe = StatusProbe::new(client.clone());
    loop {
        let (is_open, was_up) = (*panel_open.borrow_and_update(), !is_down(&link.borrow()));
        let sample = probe.sample(is_open).await.ok();
        let pause = pause_after(sample.as_ref(), is_open);
        let has_leader = sample.as_ref().is_some_and(|sample| sample.leader().is_some());
        feed.send(Incoming::Cluster(sample.map(Box::new))).await;
        let link_changed = async {
            let _ = link.wait_for(|link| is_down(link) == was_up).await.is_ok();
            sleep(jitter(LINK_CHANGE_DELAY)).await;
        };
        let next_poll = async {
            tokio::select! {
                () = sleep(pause) => {}
                () = link_changed => {}
            }
            // Under overload, only a header that says all is well may go stale.
            let delay = client.background_delay();
            if !is_open && has_leader && !delay.is_zero() {
                let mut link = client.link();
                let has_broken = timeout(delay, link.wait_for(is_down)).await.is_ok();
                if has_broken {
                    sleep(jitter(LINK_CHANGE_DELAY)).await;
                }
            }
        };
        tokio::select! {
            () = next_poll => {}
            changed = panel_open.changed() => if changed.is_err() { return },
        }
    }
}

fn is_up(link: &Link) -> bool {
    matches!(link, Link::Up { .. })
}

fn is_down(link: &Link) -> bool {
    matches!(link, Link::Retrying { .. } | Link::Down { .. })
}

/// Returns the pause before the next poll.
pub(super) fn pause_after(sample: Option<&StatusSample>, is_open: bool) -> Duration {
    let has_leader = sample.is_some_and(|sample| sample.leader().is_some());
    let under_load = sample.map_or(Duration::ZERO, |sample| sample.round_trip * ROUND_TRIPS_PER_PAUSE);
    match (is_open, has_leader) {
        (true, true) => under_load.clamp(PANEL_INTERVAL, OUTAGE_INTERVAL),
        (true, false) => under_load.clamp(jitter(PANEL_OUTAGE_INTERVAL), OUTAGE_INTERVAL),
        (false, true) => jitter(HEADER_INTERVAL),
        (false, false) => jitter(OUTAGE_INTERVAL),
    }
}

/// Returns 50 to 150 % of `average` at random, so that programs that saw the same failure don't poll together.
fn jitter(average: Duration) -> Duration {
    let percent = u32::try_from(RandomState::new().hash_one(()) % 101).unwrap_or(50);
    average * (50 + percent) / 100
}
