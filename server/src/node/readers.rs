//! The thread pool that runs read queries.
//!
//! The pool is small and fixed, because a query takes about ten microseconds and waking a thread takes longer. Queries
//! arrive in groups, once their read index is known. One thread is woken per group. If queries remain, each woken
//! thread wakes one more. On a busy machine, the first thread often finishes the group before the second has woken.
//! Threads don't spin before sleeping, since that would take CPU time from other work.
//!
//! Urgent queries have their own queue. The two queues take turns, so a receipt never waits behind a class's reloads.

use std::collections::VecDeque;
use std::io;
use std::num::NonZero;
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};

type Job = Box<dyn FnOnce() + Send>;

/// The minimum pool size. The pool has more threads than cores, because queries sometimes block on disk.
const MIN_THREADS: usize = 4;
const MAX_THREADS: usize = 32;

tokio::task_local! {
    static IS_URGENT: bool;
}

/// Sets whether the queries that `call` makes are urgent.
pub(crate) fn with_urgency<F: Future>(is_urgent: bool, call: F) -> impl Future<Output = F::Output> {
    IS_URGENT.scope(is_urgent, call)
}

/// Returns true within an urgent call.
pub(super) fn is_urgent() -> bool {
    IS_URGENT.try_with(|is_urgent| *is_urgent).unwrap_or(false)
}

/// A thread pool for queries. When it is dropped, the threads finish the queued jobs and exit.
pub(crate) struct Readers(Arc<Queue>);

#[derive(Default)]
struct Queue {
    state: Mutex<QueueState>,
    wake: Condvar,
}

#[derive(Default)]
struct QueueState {
    jobs: VecDeque<Job>,
    urgent_jobs: VecDeque<Job>,
    is_urgent_turn: bool,
    asleep: usize,
    /// True while a sleeping thread is being woken.
    waking: bool,
    shutting_down: bool,
}

impl QueueState {
    fn pop(&mut self) -> Option<Job> {
        self.is_urgent_turn = !self.is_urgent_turn;
        if self.is_urgent_turn {
            self.urgent_jobs.pop_front().or_else(|| self.jobs.pop_front())
        } else {
            self.jobs.pop_front().or_else(|| self.urgent_jobs.pop_front())
        }
    }
}

impl Readers {
    pub(crate) fn start() -> io::Result<Self> {
        let readers = Self(Arc::default());
        let cores = std::thread::available_parallelism().map_or(1, NonZero::get);
        for _ in 0..(2 * cores).clamp(MIN_THREADS, MAX_THREADS) {
            let queue = Arc::clone(&readers.0);
            let work = move || std::iter::from_fn(|| queue.next()).for_each(|job| job());
            std::thread::Builder::new().name("read".into()).spawn(work)?;
        }
        Ok(readers)
    }

    /// Queues `job`. The queue is unbounded, so callers must limit how many jobs they submit.
    pub(crate) fn run(&self, is_urgent: bool, job: impl FnOnce() + Send + 'static) {
        let mut state = self.0.lock();
        let queue = if is_urgent { &mut state.urgent_jobs } else { &mut state.jobs };
        queue.push_back(Box::new(job));
        self.0.wake_one(state);
    }
}

impl Drop for Readers {
    fn drop(&mut self) {
        self.0.lock().shutting_down = true;
        self.0.wake.notify_all();
    }
}

impl Queue {
    /// Blocks until a job is available. Returns `None` once the pool is shutting down and the queue is empty.
    fn next(&self) -> Option<Job> {
        let mut state = self.lock();
        loop {
            if let Some(job) = state.pop() {
                self.wake_one(state);
                return Some(job);
            }
            if state.shutting_down {
                return None;
            }
            state.asleep += 1;
            state = self.wake.wait(state).unwrap_or_else(PoisonError::into_inner);
            state.asleep -= 1;
            state.waking = false;
        }
    }

    /// Wakes one thread if jobs are queued and no thread is already being woken.
    fn wake_one(&self, mut state: MutexGuard<'_, QueueState>) {
        let has_jobs = !state.jobs.is_empty() || !state.urgent_jobs.is_empty();
        if has_jobs && state.asleep > 0 && !state.waking {
            state.waking = true;
            drop(state);
            self.wake.notify_one();
        }
    }

    fn lock(&self) -> MutexGuard<'_, QueueState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::sync::mpsc::channel;
    use std::time::Duration;

    use super::*;

    #[test]
    fn urgent_jobs_overtake_without_starving_others() {
        let readers = Readers(Arc::default());
        let (done, order) = channel();
        for name in "abcdXY".chars() {
            let done = done.clone();
            readers.run(name.is_uppercase(), move || done.send(name).unwrap());
        }

        std::iter::from_fn(|| readers.0.lock().pop()).for_each(|job| job());

        assert_eq!(order.try_iter().collect::<String>(), "XaYbcd");
    }

    #[test]
    fn slow_job_does_not_block_others() {
        let readers = Readers::start().unwrap();
        let (go, wait) = channel::<()>();
        let (done, results) = channel();
        let first = done.clone();
        readers.run(false, move || {
            wait.recv().unwrap();
            first.send(0).unwrap();
        });
        for number in 1..=100 {
            let done = done.clone();
            readers.run(number > 50, move || done.send(number).unwrap());
        }
        let deadline = Duration::from_mins(1);
        let finished: BTreeSet<u32> = (0..100).map(|_| results.recv_timeout(deadline).unwrap()).collect();
        assert_eq!(finished, (1..=100).collect());
        go.send(()).unwrap();
        assert_eq!(results.recv_timeout(deadline), Ok(0));
    }
}
