//! The threads that compute argon2 hashes.
//!
//! Mapping and zeroing 19 MiB is a fifth of a hash's cost, so each thread reuses its memory. Threads start on demand and
//! end when they have no work, so an idle node has neither threads nor memory for hashing.

use std::collections::VecDeque;
use std::io;
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use argon2::{Argon2, Block, Params};
use tokio::sync::oneshot;

/// How long a thread waits for another job.
const IDLE_TIME: Duration = Duration::from_secs(1);
/// The assumed time of a hash, until some have been measured.
const FIRST_ESTIMATE: Duration = Duration::from_millis(100);
/// The moving average covers about this many hashes.
const AVERAGED_HASHES: u32 = 16;
/// With this many waiting jobs, hashing gives way to the node's other work.
const RUSH_JOBS: usize = 8;
/// The C library keeps freed allocations of up to 32 MiB, and returns larger ones. The unused part takes no memory.
const RESERVED_BLOCKS: usize = (33 << 20) / Block::SIZE;

/// What to hash.
pub(super) struct Input {
    pub(super) argon2: Argon2<'static>,
    pub(super) password: String,
    pub(super) salt: Vec<u8>,
}

#[derive(Debug, thiserror::Error)]
pub(super) enum HashError {
    #[error("argon2 failed: {0}")]
    Argon2(argon2::Error),
    #[error("a hashing thread cannot start: {0}")]
    Spawn(io::Error),
    #[error("a hashing thread has stopped")]
    Stopped,
}

struct Job {
    input: Input,
    reply: oneshot::Sender<argon2::Result<Vec<u8>>>,
}

/// Computes hashes in the order of their arrival. Callers limit how many of them wait.
pub(super) struct HashPool {
    max_threads: u32,
    state: Mutex<State>,
    job_added: Condvar,
}

#[derive(Default)]
struct State {
    jobs: VecDeque<Job>,
    threads: u32,
    idle_threads: usize,
    /// The moving average of a hash's duration, including the time that its thread waited for a core.
    hash_time: Duration,
}

impl HashPool {
    pub(super) fn new(max_threads: u32) -> Arc<Self> {
        let state = Mutex::new(State { hash_time: FIRST_ESTIMATE, ..State::default() });
        Arc::new(Self { max_threads, state, job_added: Condvar::new() })
    }

    /// Returns the time between two results while all threads work.
    pub(super) fn pace(&self) -> Duration {
        self.state().hash_time / self.max_threads
    }

    /// Returns the raw hash. If the caller stops waiting before its job begins, the job is skipped.
    pub(super) async fn hash(self: &Arc<Self>, input: Input) -> Result<Vec<u8>, HashError> {
        let (reply, result) = oneshot::channel();
        self.add(Job { input, reply }).map_err(HashError::Spawn)?;
        result.await.map_err(|_| HashError::Stopped)?.map_err(HashError::Argon2)
    }

    fn add(self: &Arc<Self>, job: Job) -> io::Result<()> {
        let mut state = self.state();
        state.jobs.retain(|job| !job.reply.is_closed());

        if state.jobs.len() >= state.idle_threads && state.threads < self.max_threads {
            let pool = Arc::clone(self);
            std::thread::Builder::new().name("argon2".into()).spawn(move || pool.work())?;
            state.threads += 1;
        }

        state.jobs.push_back(job);
        self.job_added.notify_one();
        Ok(())
    }

    fn work(&self) {
        let mut memory = Vec::new();
        let mut gives_way = false;
        while let Some(job) = self.next_job() {
            if job.reply.is_closed() {
                continue;
            }

            let began = Instant::now();
            let result = compute(&job.input, &mut memory);

            let mut state = self.state();
            state.hash_time = (state.hash_time * (AVERAGED_HASHES - 1) + began.elapsed()) / AVERAGED_HASHES;
            let is_rush = state.jobs.len() >= RUSH_JOBS;
            drop(state);

            if is_rush && !gives_way {
                lower_thread_priority();
                gives_way = true;
            }
            let _ = job.reply.send(result);
        }
    }

    /// Waits for a job. After `None`, the thread is no longer counted and must end.
    fn next_job(&self) -> Option<Job> {
        let mut state = self.state();
        state.idle_threads += 1;
        let waited = self.job_added.wait_timeout_while(state, IDLE_TIME, |state| state.jobs.is_empty());
        let (mut state, _) = waited.unwrap_or_else(PoisonError::into_inner);
        state.idle_threads -= 1;

        let job = state.jobs.pop_front();
        if job.is_none() {
            state.threads -= 1;
        }
        job
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Computes one hash. `memory` may hold anything, because argon2 writes each block before it reads it.
fn compute(input: &Input, memory: &mut Vec<Block>) -> argon2::Result<Vec<u8>> {
    let params = input.argon2.params();
    let blocks = params.block_count();
    if memory.len() < blocks {
        memory.clear();
        memory.try_reserve_exact(blocks.max(RESERVED_BLOCKS)).map_err(|_| argon2::Error::OutOfMemory)?;
        memory.resize(blocks, Block::new());
    }

    let mut output = vec![0; params.output_len().unwrap_or(Params::DEFAULT_OUTPUT_LEN)];
    input.argon2.hash_password_into_with_memory(input.password.as_bytes(), &input.salt, &mut output, memory)?;
    Ok(output)
}

/// Gives this thread a third of another thread's share of a busy core, for the rest of its life.
fn lower_thread_priority() {
    // On other systems, the priority belongs to the whole process.
    if cfg!(target_os = "linux") {
        // If a sandbox forbids this, hashing keeps its full share.
        let _ = rustix::process::nice(5);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn input(password: &str, memory_kib: u32) -> Input {
        let argon2 = Params::new(memory_kib, 2, 1, None).unwrap().into();
        Input { argon2, password: password.into(), salt: b"some salt".to_vec() }
    }

    #[test]
    fn used_memory_gives_same_hash_as_fresh_memory() {
        let mut memory = Vec::new();
        for input in [input("one", 64), input("two", 64), input("larger", 256), input("smaller", 32)] {
            let mut expected = [0; 32];
            input.argon2.hash_password_into(input.password.as_bytes(), &input.salt, &mut expected).unwrap();
            assert_eq!(compute(&input, &mut memory).unwrap(), expected);
        }
    }

    #[tokio::test]
    async fn idle_threads_end_and_start_again() {
        let pool = HashPool::new(1);
        let (first, second) = tokio::join!(pool.hash(input("one", 64)), pool.hash(input("two", 64)));
        assert!(pool.state().threads <= 1);

        // A thread holds a reference until it has freed its memory.
        let deadline = Instant::now() + Duration::from_mins(1);
        while Arc::strong_count(&pool) > 1 {
            assert!(Instant::now() < deadline, "an idle thread keeps its memory");
            tokio::time::sleep(Duration::from_millis(20)).await;
        }

        let again = pool.hash(input("one", 64)).await.unwrap();
        assert_eq!(again, first.unwrap());
        assert_ne!(again, second.unwrap());
    }
}
