//! Runs the programs of a whole class on a few threads.

use std::num::NonZero;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use tokio::sync::watch;
use tokio::task::LocalSet;

use super::record::SharedRecord;
use super::student::{Plan, Setting, play};
use crate::BenchResult;

const LAG_PROBE_INTERVAL: Duration = Duration::from_millis(20);

/// A class whose programs are open. Dropping it closes them.
pub struct Crowd {
    stop: watch::Sender<bool>,
    threads: Vec<JoinHandle<()>>,
}

impl Crowd {
    /// Opens the programs one after the other, in the background.
    pub fn open(plans: &[Plan], setting: &Setting) -> BenchResult<Self> {
        let mut crowd = Self { stop: watch::Sender::new(false), threads: Vec::new() };
        let threads = std::thread::available_parallelism().map_or(1, NonZero::get);
        let began = Instant::now();
        for first in 0..threads {
            let plans: Vec<Plan> = plans.iter().skip(first).step_by(threads).cloned().collect();
            let (setting, mut stop) = (setting.clone(), crowd.stop.subscribe());
            // Screens can't move between threads, so each thread has a runtime of its own.
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
            crowd.threads.push(std::thread::spawn(move || {
                let students = LocalSet::new();
                // The connections' tasks wait in the runtime's queue, which is much longer than that of the screens.
                runtime.spawn(measure_lag(setting.record.clone()));
                for plan in plans {
                    let setting = setting.clone();
                    students.spawn_local(async move {
                        tokio::time::sleep_until((began + setting.arrival_interval * plan.number).into()).await;
                        play(plan, setting).await;
                    });
                }
                let _ = students.block_on(&runtime, stop.changed());
            }));
        }
        Ok(crowd)
    }
}

async fn measure_lag(record: SharedRecord) {
    loop {
        let due = Instant::now() + LAG_PROBE_INTERVAL;
        tokio::time::sleep_until(due.into()).await;

        let mut record = record.lock();
        record.slowest.lag = record.slowest.lag.max(due.elapsed());
    }
}

impl Drop for Crowd {
    fn drop(&mut self) {
        self.stop.send_replace(true);
        for thread in self.threads.drain(..) {
            // A panic has printed its message, and its students count as unfinished.
            let _ = thread.join();
        }
    }
}
