//! Samples the machine and the class once a second, from the first arrival to the end.

use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::record::{SharedRecord, Slowest};
use super::waits::Summary;
use crate::machine;
use crate::report::rounded;

const SECOND: Duration = Duration::from_secs(1);
/// Screens have recovered once none is slow for this many seconds. That time includes a post to the whole class.
const CALM_SECONDS: usize = 10;

/// What happened within one second.
#[derive(Default)]
pub struct Second {
    /// The time since the first arrival.
    at: Duration,
    opened: u32,
    node_cores: Vec<f64>,
    client_cores: f64,
    /// Counts the whole machine.
    pub new_connections: u64,
    pub slowest: Slowest,
    is_after_start: bool,
    is_squeezed: bool,
    is_after_failure: bool,
}

/// Takes the samples on a thread of its own.
pub struct Sampler {
    stop: mpsc::Sender<()>,
    thread: JoinHandle<Vec<Second>>,
}

struct Counters {
    at: Instant,
    node_seconds: Vec<f64>,
    client_seconds: f64,
    connections: u64,
}

impl Counters {
    fn read(nodes: &[u32]) -> Self {
        Self {
            at: Instant::now(),
            node_seconds: nodes.iter().copied().map(machine::cpu_seconds).collect(),
            client_seconds: machine::cpu_seconds(std::process::id()),
            connections: machine::opened_connections(),
        }
    }
}

impl Sampler {
    /// Starts sampling. `nodes` are process ids.
    pub fn start(nodes: Vec<u32>, record: SharedRecord) -> Self {
        let (stop, stopped) = mpsc::channel();
        Self { stop, thread: std::thread::spawn(move || sample(&nodes, &record, &stopped)) }
    }

    pub fn finish(self) -> Vec<Second> {
        drop(self.stop);
        self.thread.join().expect("sampling doesn't panic")
    }
}

fn sample(nodes: &[u32], record: &SharedRecord, stopped: &mpsc::Receiver<()>) -> Vec<Second> {
    let mut before = Counters::read(nodes);
    let began = before.at;
    let mut seconds = Vec::new();

    while stopped.recv_timeout(SECOND) == Err(RecvTimeoutError::Timeout) {
        let after = Counters::read(nodes);
        let elapsed = (after.at - before.at).as_secs_f64();
        // The counter of a killed node reads as zero.
        let cores = |now: f64, then: f64| (now - then).max(0.0) / elapsed;

        let mut record = record.lock();
        seconds.push(Second {
            at: after.at - began,
            opened: record.opened,
            node_cores: after
                .node_seconds
                .iter()
                .zip(&before.node_seconds)
                .map(|(now, then)| cores(*now, *then))
                .collect(),
            client_cores: cores(after.client_seconds, before.client_seconds),
            new_connections: after.connections.saturating_sub(before.connections),
            slowest: std::mem::take(&mut record.slowest),
            is_after_start: record.has_started,
            is_squeezed: record.is_squeezed,
            is_after_failure: record.failed_at.is_some(),
        });
        before = after;
    }
    seconds
}

/// Returns how long it took until all students had their first screen.
pub fn opening_time(timeline: &[Second], students: u32) -> Option<Duration> {
    timeline.iter().find(|second| second.opened == students).map(|second| second.at)
}

/// Returns the time from the last student's first screen until all screens took under a second again.
pub fn recovery_time(timeline: &[Second], students: u32) -> Option<Duration> {
    let opened_at = opening_time(timeline, students)?;
    let is_calm = |seconds: &&[Second]| seconds.iter().all(|it| it.at >= opened_at && it.slowest.screen < SECOND);
    Some(timeline.windows(CALM_SECONDS).find(is_calm)?[0].at.saturating_sub(opened_at))
}

/// Summarises the clients' longest lag of each second, from the start of the measurement.
pub fn client_lag(timeline: &[Second]) -> Summary {
    Summary::of(timeline.iter().filter(|second| second.is_after_start).map(|second| second.slowest.lag))
}

impl Second {
    pub fn to_json(&self) -> Value {
        let ms = |time: Duration| rounded(time.as_secs_f64() * 1_000.0);
        json!({
            "second": self.at.as_secs(), "opened": self.opened, "after_kill": self.is_after_failure,
            "node_cores": self.node_cores.iter().copied().map(rounded).collect::<Vec<_>>(),
            "client_cores": rounded(self.client_cores), "new_connections": self.new_connections,
            "client_lag_ms": ms(self.slowest.lag), "slowest_screen_ms": ms(self.slowest.screen),
            "slowest_receipt_ms": ms(self.slowest.receipt), "after_start": self.is_after_start,
            "squeezed": self.is_squeezed,
        })
    }

    fn note(&self) -> &'static str {
        if self.is_after_failure {
            "  after the failure"
        } else if self.is_squeezed {
            "  squeezed"
        } else {
            ""
        }
    }

    fn line(&self) -> String {
        let nodes: Vec<_> = self.node_cores.iter().map(|cores| format!("{cores:.2}")).collect();
        format!(
            "{:>6} {:>5} {:>15} {:>13.2} {:>12} {:>7} {:>10} {:>11}{}",
            self.at.as_secs(),
            self.opened,
            nodes.join(" "),
            self.client_cores,
            self.new_connections,
            self.slowest.lag.as_millis(),
            self.slowest.screen.as_millis(),
            self.slowest.receipt.as_millis(),
            self.note()
        )
    }
}

/// Formats a line for each second. Times are the longest that ended in that second.
pub fn table(timeline: &[Second]) -> String {
    let header = "second  open      node cores  client cores  connections  lag ms  screen ms  receipt ms".to_owned();
    [header].into_iter().chain(timeline.iter().map(Second::line)).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lag_excludes_the_arrivals() {
        let second = |lag, is_after_start| Second {
            slowest: Slowest { lag, ..Slowest::default() },
            is_after_start,
            ..Second::default()
        };
        assert_eq!(client_lag(&[second(SECOND * 9, false), second(SECOND, true)]).slowest, Some(SECOND));
    }

    #[test]
    fn short_lull_is_no_recovery() {
        let second = |number: u32| {
            let screen = if [3, 9].contains(&number) { SECOND } else { Duration::ZERO };
            let slowest = Slowest { screen, ..Slowest::default() };
            Second { at: SECOND * number, opened: number.min(3), slowest, ..Second::default() }
        };
        let timeline: Vec<_> = (0..20).map(second).collect();

        assert_eq!(recovery_time(&timeline, 3), Some(SECOND * 7));
        assert_eq!(recovery_time(&timeline[..19], 3), None);
        assert_eq!(recovery_time(&timeline, 4), None);
    }
}
