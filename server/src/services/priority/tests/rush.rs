//! Open apps with the real client offer half as much again as two nodes can serve, and the leader is killed.
//!
//! The seed decides who calls what and when. The client's own jitter stays random.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use lectern_client::{Client, ClientError, ClientOptions, EventStream, Link, v1};
use lectern_raft::rng::Rng;
use tokio::sync::Mutex;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use super::model::{ADDRESSES, Cluster, Mistake, WORK};

const APPS: usize = 600;
/// Half of the calls are reads, which two nodes share. So a call costs each three quarters of `WORK`.
const RUSH_SPACING: Duration = WORK.checked_div(2).unwrap();
const CALM_SPACING: Duration = WORK.saturating_mul(2);
const BEFORE_FAILURE: Duration = Duration::from_secs(5);
const AFTER_FAILURE: Duration = Duration::from_secs(10);
const RECOVERY_TIME: Duration = Duration::from_secs(10);
const MAX_RECEIPT_WAIT: Duration = Duration::from_secs(3);
const MAX_CALM_WAIT: Duration = Duration::from_millis(500);

/// A promise of `docs/decisions/0140-overload.md` that a rush has broken.
#[derive(Debug, PartialEq, Eq)]
enum Violation {
    ErrorsShown,
    SlowReceipts,
    ReceiptsAfterScreens,
    NeedlessConnections,
    BarePledges,
    OverloadOutlastsRush,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Action {
    Screen,
    Autosave,
    Submission,
}

struct App {
    client: Client,
    connections: Arc<AtomicU32>,
    /// Held during each kind of [`Action`]. A real app doesn't reload or save again while it waits for that.
    in_progress: [Arc<Mutex<()>>; 3],
    _events: Option<EventStream>,
}

impl App {
    async fn open(cluster: &Arc<Cluster>, stays_open: bool) -> Self {
        let connections = Arc::default();
        let options = ClientOptions { channel: Some(cluster.channels(&connections)), ..ClientOptions::new(ADDRESSES) };
        let client = Client::connect(options).unwrap();
        let events = stays_open.then(|| client.watch_and_spread());
        client.call(v1::GetHomeRequest {}).await.unwrap();
        Self { client, connections, in_progress: Default::default(), _events: events }
    }

    /// Returns how many connections the app may have opened once it has survived the first node.
    fn connection_limit(&self) -> u32 {
        let is_on_first_node = matches!(&*self.client.link().borrow(), Link::Up { node, .. } if node == ADDRESSES[0]);
        self.connections.load(Ordering::Relaxed) + u32::from(is_on_first_node)
    }
}

async fn act(client: &Client, action: Action) -> Result<(), ClientError> {
    match action {
        Action::Screen => client.call(v1::GetHomeRequest {}).await.map(drop),
        Action::Autosave => client.call(v1::SaveDraftRequest::default()).await.map(drop),
        Action::Submission => {
            let content = Some(v1::PledgedContent { files: vec![vec![0; 20 << 10].into()], ..Default::default() });
            client.call(v1::PledgeRequest { content, ..Default::default() }).await.map(drop)
        }
    }
}

/// How an action has ended.
struct Wait {
    action: Action,
    took: Duration,
    has_failed: bool,
}

/// Starts an action after each `spacing`, for `length`.
async fn offer(apps: &[App], rng: &mut Rng, spacing: Duration, length: Duration, waits: &mut JoinSet<Wait>) {
    let end = Instant::now() + length;
    while Instant::now() < end {
        let app = rng.pick(apps).unwrap();
        let action = match rng.below(10) {
            0..5 => Action::Screen,
            5..9 => Action::Autosave,
            _ => Action::Submission,
        };

        if let Ok(in_progress) = Arc::clone(&app.in_progress[action as usize]).try_lock_owned() {
            let client = app.client.clone();
            waits.spawn(async move {
                let began = Instant::now();
                let has_failed = act(&client, action).await.is_err();
                drop(in_progress);
                Wait { action, took: began.elapsed(), has_failed }
            });
        }
        sleep(spacing).await;
    }
}

fn p99<'a>(waits: impl Iterator<Item = &'a Wait>) -> Duration {
    let mut times: Vec<_> = waits.map(|wait| wait.took).collect();
    times.sort_unstable();
    times[times.len() * 99 / 100]
}

async fn play(seed: u64, mistake: Option<Mistake>) -> Vec<Violation> {
    let cluster = Cluster::start(mistake);
    let mut apps = Vec::new();
    for _ in 0..APPS {
        apps.push(App::open(&cluster, mistake != Some(Mistake::SlowCallsAreRepeated)).await);
    }
    let connection_limits: Vec<_> = apps.iter().map(App::connection_limit).collect();

    let mut rng = Rng::new(seed);
    let [mut rush, mut recovery, mut calm] = std::array::from_fn(|_| JoinSet::new());
    offer(&apps, &mut rng, RUSH_SPACING, BEFORE_FAILURE, &mut rush).await;
    tokio::join!(cluster.kill_leader(), offer(&apps, &mut rng, RUSH_SPACING, AFTER_FAILURE, &mut rush));
    offer(&apps, &mut rng, CALM_SPACING, RECOVERY_TIME, &mut recovery).await;
    offer(&apps, &mut rng, CALM_SPACING, RECOVERY_TIME / 2, &mut calm).await;
    let (rush, recovery, calm) = tokio::join!(rush.join_all(), recovery.join_all(), calm.join_all());

    let receipts = p99(rush.iter().filter(|wait| wait.action == Action::Submission));
    let screens = p99(rush.iter().filter(|wait| wait.action == Action::Screen));
    let afterwards = p99(calm.iter());
    let errors = rush.iter().chain(&recovery).chain(&calm).filter(|wait| wait.has_failed).count();
    let exceeds_limit = |(app, limit): &(&App, u32)| app.connections.load(Ordering::Relaxed) > *limit;
    let restless_apps = apps.iter().zip(connection_limits).filter(exceeds_limit).count();
    let bare_pledges = cluster.bare_pledges.load(Ordering::Relaxed);
    let unknown_outcomes = cluster.unknown_outcomes.load(Ordering::Relaxed) as usize;
    eprintln!(
        "seed {seed}, {mistake:?}: p99 of receipts {receipts:?}, of screens {screens:?}, afterwards {afterwards:?}; \
         {errors} errors, {unknown_outcomes} unknown outcomes, {restless_apps} restless apps, {bare_pledges} bare pledges"
    );

    let checks = [
        (Violation::ErrorsShown, errors > 0),
        (Violation::SlowReceipts, receipts > MAX_RECEIPT_WAIT),
        (Violation::ReceiptsAfterScreens, receipts > screens),
        (Violation::NeedlessConnections, restless_apps > unknown_outcomes),
        (Violation::BarePledges, bare_pledges > 0),
        (Violation::OverloadOutlastsRush, afterwards > MAX_CALM_WAIT),
    ];
    checks.into_iter().filter_map(|(violation, has_happened)| has_happened.then_some(violation)).collect()
}

#[tokio::test(start_paused = true)]
#[ignore = "slow"]
async fn rush_ends_in_waits() {
    assert_eq!(play(1, None).await, []);
}

#[tokio::test(start_paused = true)]
#[ignore = "slow"]
async fn rush_catches_seeded_bugs() {
    for (mistake, expected) in [
        (Mistake::NothingIsShed, Violation::SlowReceipts),
        (Mistake::SlowSubmissionsAreCopied, Violation::NeedlessConnections),
        (Mistake::SlowCallsAreRepeated, Violation::OverloadOutlastsRush),
    ] {
        let violations = play(1, Some(mistake)).await;
        assert!(violations.contains(&expected), "{mistake:?}: {violations:?}");
    }
}
