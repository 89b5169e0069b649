//! Measures the longest pause in acknowledged writes when the leader is stopped or killed.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use tokio::runtime::Runtime;
use tokio::task::JoinSet;

use crate::BenchResult;
use crate::caller::{Caller, Workload};
use crate::stats::CallFailure;
use crate::system::{NODES, StopSignal, System};

/// The number of writers. Each has its own connection to every node.
const WRITERS: usize = 8;
/// After this timeout, a write is retried on the next node. The timeout is short so that waiting clients don't inflate
/// the measured pause.
const ATTEMPT_TIMEOUT: Duration = Duration::from_millis(250);
const FAILURE_BACKOFF: Duration = Duration::from_millis(5);
/// How long the writers run before the leader is stopped.
const TIME_BEFORE_STOP: Duration = Duration::from_secs(1);
/// The minimum time that the writers keep running after the leader is stopped.
const MIN_TIME_AFTER_STOP: Duration = Duration::from_secs(3);
/// Writes count as resumed if the latest acknowledgement is more recent than this.
const RESUMED_WINDOW: Duration = Duration::from_millis(200);
const TIMEOUT: Duration = Duration::from_secs(30);

/// The measurements from one leader failover.
pub struct Pause {
    /// The longest time without an acknowledged write.
    pub longest: Duration,
    /// The number of attempts with an unknown outcome. Each such write was retried until it was acknowledged.
    pub unknown: u64,
    /// The number of attempts that returned an error. Each such write was retried until it was acknowledged.
    pub errors: u64,
}

#[derive(Default)]
struct Observations {
    acknowledged: Vec<Instant>,
    unknown: u64,
    errors: u64,
    stop: bool,
}

/// Stops the leader while clients are writing, and measures the pause in acknowledged writes. Restarts the stopped node
/// afterwards.
pub fn measure_failover(
    system: &mut dyn System,
    runtime: &Runtime,
    how: StopSignal,
    label: &str,
) -> BenchResult<Pause> {
    let observations = Arc::new(Mutex::new(Observations::default()));
    let mut writers = JoinSet::new();
    for number in 0..WRITERS {
        let callers = (1..=NODES).map(|node| system.connect(runtime, node, number)).collect::<BenchResult<Vec<_>>>()?;
        writers.spawn_on(write(callers, format!("{label}-{number}"), number, observations.clone()), runtime.handle());
    }
    std::thread::sleep(TIME_BEFORE_STOP);
    let leader = system.leader(runtime)?;
    let ended = Instant::now();
    system.stop_node(leader, how)?;
    let resumed = await_writes(&observations, ended);
    observations.lock().unwrap_or_else(PoisonError::into_inner).stop = true;
    runtime.block_on(writers.join_all());
    system.restore(runtime)?;
    if !resumed {
        return Err(format!("{}: writes did not go on within {} s", system.name(), TIMEOUT.as_secs()).into());
    }
    let observations = observations.lock().unwrap_or_else(PoisonError::into_inner);
    // Ignore early gaps, from when the clients were still connecting.
    let longest = longest_gap(&observations.acknowledged, ended.checked_sub(TIME_BEFORE_STOP / 2).unwrap_or(ended));
    Ok(Pause { longest, unknown: observations.unknown, errors: observations.errors })
}

/// Waits for writes to resume after the leader was stopped at `ended`. Returns false on timeout.
fn await_writes(observations: &Mutex<Observations>, ended: Instant) -> bool {
    while ended.elapsed() < TIMEOUT {
        std::thread::sleep(ATTEMPT_TIMEOUT / 10);
        let last = observations.lock().unwrap_or_else(PoisonError::into_inner).acknowledged.last().copied();
        if ended.elapsed() >= MIN_TIME_AFTER_STOP
            && last.is_some_and(|last| last > ended && last.elapsed() < RESUMED_WINDOW)
        {
            return true;
        }
    }
    false
}

/// Writes sequentially until told to stop. A failed write is retried on the next node until it is acknowledged.
async fn write(mut callers: Vec<Caller>, label: String, number: usize, observations: Arc<Mutex<Observations>>) {
    let mut turn = number;
    let mut round = 0_u64;
    loop {
        let at = turn % callers.len();
        let answer = callers[at].call(Workload::Write, &format!("{label}-{round}"), ATTEMPT_TIMEOUT).await;
        {
            let mut observations = observations.lock().unwrap_or_else(PoisonError::into_inner);
            match &answer {
                Ok(()) => observations.acknowledged.push(Instant::now()),
                Err(CallFailure::Unknown(_)) => observations.unknown += 1,
                Err(CallFailure::Error(_)) => observations.errors += 1,
            }
            if observations.stop {
                return;
            }
        }
        if answer.is_ok() {
            round += 1;
        } else {
            turn += 1;
            tokio::time::sleep(FAILURE_BACKOFF).await;
        }
    }
}

/// Returns the longest time after `from` without one of the sorted `moments`. The wait for the first one counts too.
pub fn longest_gap(moments: &[Instant], from: Instant) -> Duration {
    let after: Vec<_> = [&from].into_iter().chain(moments.iter().filter(|moment| **moment >= from)).collect();
    after.windows(2).map(|two| two[1].duration_since(*two[0])).max().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_longest_gap_between_acknowledgements() {
        let from = Instant::now();
        let at = |ms: &u64| from + Duration::from_millis(*ms);
        let moments: Vec<_> = [0, 10, 25, 900, 910].iter().map(at).collect();
        assert_eq!(longest_gap(&moments, from), Duration::from_millis(875));
        assert_eq!(longest_gap(&moments, at(&26)), Duration::from_millis(874), "a pause may begin at the kill");
        assert_eq!(longest_gap(&moments, at(&899)), Duration::from_millis(10));
        assert_eq!(longest_gap(&moments[..1], from), Duration::ZERO);
    }
}
