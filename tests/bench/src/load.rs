//! A closed-loop load generator: each client sends its next call once the previous one has completed.

use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};
use std::time::{Duration, Instant};

use tokio::task::JoinSet;

use crate::BenchResult;
use crate::caller::{Caller, Workload};
use crate::machine;
use crate::stats::Stats;

/// A call that takes longer than this counts as having an unknown outcome.
const TIMEOUT: Duration = Duration::from_secs(10);
/// The time before measuring starts, for opening connections and warming caches.
const WARM_UP: Duration = Duration::from_millis(700);
/// The phases of a load test, shared with the clients through an atomic.
const WARMING: u8 = 0;
const MEASURING: u8 = 1;
const FINISHED: u8 = 2;
/// The delay after a failed call, so that clients don't flood a node that rejects calls immediately.
const FAILURE_BACKOFF: Duration = Duration::from_millis(5);

/// Runs the workload on all `callers` until the `meanwhile` future completes. Returns the statistics and the future's
/// output.
///
/// `label` is a key prefix that must be unique to this run. `pace` is the minimum interval between a client's calls.
/// `nodes` holds the ids of the processes whose CPU time is measured.
pub async fn run<T>(
    callers: Vec<Caller>,
    workload: Workload,
    (label, pace): (&str, Duration),
    nodes: &[u32],
    meanwhile: impl Future<Output = T>,
) -> BenchResult<(Stats, T)> {
    let phase = Arc::new(AtomicU8::new(WARMING));
    let mut clients = JoinSet::new();
    for (number, caller) in callers.into_iter().enumerate() {
        clients.spawn(client(caller, workload, format!("{label}-{number}"), pace, phase.clone()));
    }
    tokio::time::sleep(WARM_UP).await;
    phase.store(MEASURING, Ordering::Relaxed);
    let (began, cpu_before) = (Instant::now(), cpu(nodes));
    let result = meanwhile.await;
    phase.store(FINISHED, Ordering::Relaxed);
    let (time, cpu_after) = (began.elapsed(), cpu(nodes));
    let mut stats = Stats::default();
    while let Some(client_stats) = clients.join_next().await {
        stats.merge(&client_stats?);
    }
    let spent: Vec<f64> = cpu_after.iter().zip(&cpu_before).map(|(after, before)| after - before).collect();
    stats.add_time(time, &spent);
    Ok((stats, result))
}

fn cpu(nodes: &[u32]) -> Vec<f64> {
    nodes.iter().map(|process| machine::cpu_seconds(*process)).collect()
}

/// Runs one client. Successful calls are counted only during the measuring phase. Failures are counted in every phase.
async fn client(mut caller: Caller, workload: Workload, label: String, pace: Duration, phase: Arc<AtomicU8>) -> Stats {
    let mut stats = Stats::default();
    let mut round = 0_u64;
    while phase.load(Ordering::Relaxed) != FINISHED {
        let began = Instant::now();
        let answer = caller.call(workload, &format!("{label}-{round}"), TIMEOUT).await;
        round += 1;
        match answer {
            Ok(()) if phase.load(Ordering::Relaxed) == MEASURING => stats.record_latency(began.elapsed()),
            Ok(()) => {}
            Err(failure) => {
                stats.record_failure(failure);
                tokio::time::sleep(FAILURE_BACKOFF).await;
            }
        }
        if !pace.is_zero() {
            tokio::time::sleep_until((began + pace).into()).await;
        }
    }
    stats
}
