//! Gets the cluster's status for the header and the dashboard.
//!
//! The header's status comes with the watch's heartbeats, which cost no call. An app only polls while the dashboard is
//! open, or while no heartbeat brings a status: during an outage, and before signing in.

use std::hash::{BuildHasher as _, RandomState};
use std::time::Duration;

use lectern_client::{Client, Link, StatusProbe, StatusSample};
use tokio::sync::watch;
use tokio::time::sleep;

use crate::program::{Feed, Incoming, Program};

/// The average time for which the header waits for a heartbeat. Half of it is still longer than their interval.
const HEADER_INTERVAL: Duration = Duration::from_secs(40);
/// How long an app that is signed in waits for its first heartbeat.
const FIRST_HEARTBEAT_WAIT: Duration = Duration::from_secs(2);
/// The average time between polls while the cluster panel is closed and nothing commits.
const OUTAGE_INTERVAL: Duration = Duration::from_secs(8);
/// The average delay before the next poll when the connection to the cluster breaks or recovers.
const LINK_CHANGE_DELAY: Duration = Duration::from_secs(2);
/// The minimum time between polls while the cluster panel is open.
const PANEL_INTERVAL: Duration = Duration::from_millis(800);
/// The average time between polls while the cluster panel is open and nothing commits.
const PANEL_OUTAGE_INTERVAL: Duration = Duration::from_millis(2_500);
/// While the panel is open, the time between polls is this multiple of the last round-trip time. Polling therefore
/// slows down when the leader is busy.
const ROUND_TRIPS_PER_PAUSE: u32 = 10;

/// Sends each status to the app, until the program ends. If no cluster is configured yet, waits until another request
/// has connected to one.
pub(crate) async fn run<P: Program>(
    client: Client,
    is_configured: bool,
    mut panel_open: watch::Receiver<bool>,
    feed: Feed<P>,
) {
    let mut link = client.link();
    let mut heartbeats = client.heartbeat_status();
    if !is_configured && link.wait_for(is_up).await.is_err() {
        return;
    }

    let mut probe = StatusProbe::new(client.clone());
    let mut pause = if client.has_token() { FIRST_HEARTBEAT_WAIT } else { Duration::ZERO };
    loop {
        let is_open = *panel_open.borrow();
        let was_down = is_down(&link.borrow());
        let has_heartbeat = tokio::select! {
            // The dashboard needs the leader's statistics, and every node's links.
            Ok(()) = heartbeats.changed(), if !is_open => true,
            () = sleep(pause) => false,
            () = link_has_changed(&mut link, was_down) => false,
            changed = panel_open.changed() => match changed {
                Ok(()) => false,
                Err(_) => return,
            },
        };

        let is_open = *panel_open.borrow_and_update();
        let heartbeat = heartbeats.borrow_and_update().clone();
        let sample = if has_heartbeat {
            heartbeat.map(|status| StatusSample { status, round_trip: None, others: None })
        } else if is_open {
            probe.survey().await.ok()
        } else {
            probe.sample().await.ok()
        };
        pause = pause_after(sample.as_ref(), is_open);
        feed.send(Incoming::Cluster(sample.map(Box::new))).await;
    }
}

/// Like [`run`], but always polls as often as an open panel needs.
pub(crate) async fn run_without_panel<P: Program>(client: Client, feed: Feed<P>) {
    let (_keep_open, panel_open) = watch::channel(true);
    run(client, true, panel_open, feed).await;
}

/// Waits until the connection has broken or recovered, and has stayed so for a moment. A single failed attempt doesn't
/// count, or all apps of a failed node would poll.
async fn link_has_changed(link: &mut watch::Receiver<Link>, was_down: bool) {
    while link.wait_for(|link| is_down(link) != was_down).await.is_ok() {
        sleep(jitter(LINK_CHANGE_DELAY)).await;
        if is_down(&link.borrow()) != was_down {
            return;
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
    let is_working = sample.is_some_and(|sample| sample.health().commits());
    let under_load = sample.and_then(|sample| sample.round_trip).unwrap_or_default() * ROUND_TRIPS_PER_PAUSE;
    match (is_open, is_working) {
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
