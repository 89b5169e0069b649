//! Runs the programs of a whole class on a few threads.

use std::num::NonZero;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use tokio::sync::watch;
use tokio::task::LocalSet;

use crate::BenchResult;

const LAG_PROBE_INTERVAL: Duration = Duration::from_millis(20);

/// A class whose programs are open. Dropping it closes them.
pub struct Crowd {
    stop: watch::Sender<bool>,
    threads: Vec<JoinHandle<()>>,
}

impl Crowd {
    /// Runs `run_app` for each plan, in the background. `on_lag` regularly learns how late a timer fired on these threads.
    pub fn open<Plan, Playing>(
        plans: &[Plan],
        run_app: &(impl Fn(Plan) -> Playing + Clone + Send + 'static),
        on_lag: &(impl Fn(Duration) + Clone + Send + 'static),
    ) -> BenchResult<Self>
    where
        Plan: Clone + Send + 'static,
        Playing: Future<Output = ()> + 'static,
    {
        let mut crowd = Self { stop: watch::Sender::new(false), threads: Vec::new() };
        let threads = std::thread::available_parallelism().map_or(1, NonZero::get);
        for first in 0..threads {
            let plans: Vec<Plan> = plans.iter().skip(first).step_by(threads).cloned().collect();
            let run_app = run_app.clone();
            let on_lag = on_lag.clone();
            let mut stop = crowd.stop.subscribe();

            // Screens can't move between threads, so each thread has a runtime of its own.
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
            crowd.threads.push(std::thread::spawn(move || {
                let students = LocalSet::new();
                // The connections' tasks wait in the runtime's queue, which is much longer than that of the screens.
                runtime.spawn(measure_lag(on_lag));
                for plan in plans {
                    students.spawn_local(run_app(plan));
                }
                let _ = students.block_on(&runtime, stop.changed());
            }));
        }
        Ok(crowd)
    }
}

async fn measure_lag(on_lag: impl Fn(Duration)) {
    loop {
        let due = Instant::now() + LAG_PROBE_INTERVAL;
        tokio::time::sleep_until(due.into()).await;
        on_lag(due.elapsed());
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
