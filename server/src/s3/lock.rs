//! Shared and exclusive locks on a prefix.
//!
//! A process writes an object to `locks/`, then lists that folder, and backs off if it sees a conflicting lock. Of two
//! rivals, at least one sees the other. This needs no conditional writes, which not every server supports.
//!
//! A lock is a lease, which its holder renews. Its age is judged by the server's clock alone.
//!
//! An outage can outlast the lease. The holder then takes a second lock, and continues unless a rival took over. A
//! rival deletes the expired lock first. If its key may not delete, it leaves its own lock behind instead.

use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::{self, JoinHandle};
use std::time::{Duration, SystemTime};
use std::{fs, process};

use jiff::SignedDuration;
use rustix::io::Errno;
use rustix::process::{Pid, test_kill_process};

use crate::s3::http::Upload;
use crate::s3::{Bucket, Error, Object};

const RENEW_INTERVAL: Duration = Duration::from_secs(20);
/// How long after a renewal the holder may start a request. The rest of the lease lets that request end.
const USABLE_FOR: Duration = Duration::from_mins(2);
/// How long after a renewal others respect a lock.
const LEASE: SignedDuration = SignedDuration::from_mins(5);

/// Whether a lock tolerates others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LockMode {
    /// Other shared locks are allowed.
    Shared,
    /// No other lock is allowed.
    Exclusive,
}

/// A lock, which is released on drop.
pub struct Lock {
    lease: Arc<Lease>,
    /// Dropping the sender ends the thread.
    renewer: Option<(mpsc::Sender<()>, JoinHandle<()>)>,
}

pub(crate) struct Lease {
    bucket: Arc<Bucket>,
    mode: LockMode,
    /// `locks/MACHINE-PROCESS-RANDOM`, the start of all keys of this lock.
    stem: String,
    /// Locked during renewals, so that only one thread renews.
    state: Mutex<State>,
}

struct State {
    /// The number of times that the lock was taken again after an outage.
    generation: u32,
    /// By the system's clock, because the monotonic one stands still while the machine is suspended.
    renewed_at: SystemTime,
    /// True once somebody else may have held the lock.
    is_lost: bool,
}

impl Lock {
    /// The start of the keys of all locks.
    pub const PREFIX: &str = "locks/";

    /// Takes a lock, or fails with [`Error::Locked`]. Deletes the locks of dead processes.
    pub fn acquire(bucket: &Arc<Bucket>, mode: LockMode) -> Result<Self, Error> {
        let machine = machine_id().unwrap_or_else(|| "unknown".into());
        let stem = format!("{}{machine}-{}-{}", Self::PREFIX, process::id(), ulid::Ulid::generate());
        let state = Mutex::new(State { generation: 0, renewed_at: SystemTime::now(), is_lost: false });
        let lease = Arc::new(Lease { bucket: Arc::clone(bucket), mode, stem, state });

        bucket.retries.briefly(|| lease.write(0))?;
        let mut lock = Self { lease: Arc::clone(&lease), renewer: None };
        bucket.retries.patiently(|| lease.require_no_rival(&bucket.list_once(Self::PREFIX)?, 0))?;
        if mode == LockMode::Exclusive {
            bucket.guard_changes(Arc::downgrade(&lease));
        }

        let (stop, stopped) = mpsc::channel();
        let renewer = thread::Builder::new().name("s3-lock".into()).spawn(move || {
            while stopped.recv_timeout(RENEW_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                // `check` reports it if renewals keep failing.
                let _ignored = lease.renew();
            }
        })?;
        lock.renewer = Some((stop, renewer));
        Ok(lock)
    }

    /// Fails if somebody else may have held the lock in the meantime.
    pub fn check(&self) -> Result<(), Error> {
        self.lease.bucket.retries.patiently(|| self.lease.confirm())
    }

    /// Pretends that no renewal has succeeded for longer than the lease.
    #[cfg(test)]
    pub(crate) fn expire(&self) {
        self.lease.state().renewed_at = SystemTime::UNIX_EPOCH;
    }
}

impl Drop for Lock {
    fn drop(&mut self) {
        if let Some((stop, renewer)) = self.renewer.take() {
            drop(stop);
            let _ended = renewer.join();
        }

        let bucket = &self.lease.bucket;
        let key = self.lease.key(self.lease.state().generation);
        let _expires_otherwise = bucket.retries.briefly(|| bucket.delete_once(&key));
    }
}

impl State {
    fn is_fresh(&self) -> bool {
        self.renewed_at.elapsed().unwrap_or_else(|set_back| set_back.duration()) < USABLE_FOR
    }
}

impl Lease {
    /// Succeeds if the holder may start a request now. Takes the lock again if its lease may have expired.
    pub(crate) fn confirm(&self) -> Result<(), Error> {
        let mut state = self.state();
        if state.is_fresh() { Ok(()) } else { self.take_again(&mut state) }
    }

    fn renew(&self) -> Result<(), Error> {
        let mut state = self.state();
        if !state.is_fresh() {
            return self.take_again(&mut state);
        }

        let started = SystemTime::now();
        let written = self.write(state.generation);
        // If the machine was suspended meanwhile, this may have put back a lock that a rival had deleted.
        state.is_lost = started.elapsed().is_ok_and(|elapsed| elapsed > USABLE_FOR);
        if written.is_ok() && !state.is_lost {
            state.renewed_at = started;
        }
        written
    }

    /// Uses a new key, because the old object is the only proof that nobody has taken over.
    fn take_again(&self, state: &mut State) -> Result<(), Error> {
        if state.is_lost {
            return Err(Error::LockExpired);
        }
        let started = SystemTime::now();
        let old_key = self.key(state.generation);
        let generation = state.generation + 1;

        self.write(generation)?;
        let locks = self.bucket.list_once(Lock::PREFIX)?;
        let is_ours = !self.was_taken_over(&locks, &old_key)
            && match self.require_no_rival(&locks, generation) {
                Err(Error::Locked) => false,
                result => result.map(|()| true)?,
            };
        if !is_ours {
            state.is_lost = true;
            let _expires_otherwise = self.bucket.delete_once(&self.key(generation));
            return Err(Error::LockExpired);
        }

        state.generation = generation;
        state.renewed_at = started;
        let _expires_otherwise = self.bucket.delete_once(&old_key);
        if state.is_fresh() { Ok(()) } else { Err(Error::LockExpired) }
    }

    /// Returns true if a rival has held a conflicting lock since the one at `old_key` expired.
    fn was_taken_over(&self, locks: &[Object], old_key: &str) -> bool {
        let Some(old) = locks.iter().find(|lock| lock.key == old_key) else { return true };
        // A rival that may not delete can't remove anything that the holder of a shared lock relies on.
        if self.mode == LockMode::Shared {
            return false;
        }

        let came_after_expiry = |other: &Object| {
            other.modified.zip(old.modified).is_some_and(|(written, renewed)| written.duration_since(renewed) > LEASE)
        };
        self.other_locks(locks).any(came_after_expiry)
    }

    fn other_locks<'a>(&self, objects: &'a [Object]) -> impl Iterator<Item = &'a Object> {
        let is_lock = |key: &str| key.ends_with("-shared") || key.ends_with("-exclusive");
        objects.iter().filter(move |object| is_lock(&object.key) && !object.key.starts_with(&self.stem))
    }

    fn write(&self, generation: u32) -> Result<(), Error> {
        self.bucket.put_once(&self.key(generation), &Upload::new(format!("{}\n", jiff::Timestamp::now()).into_bytes()))
    }

    fn require_no_rival(&self, locks: &[Object], generation: u32) -> Result<(), Error> {
        let own_key = self.key(generation);
        let now = locks.iter().find(|lock| lock.key == own_key).and_then(|own| own.modified);
        let now = now.ok_or_else(|| Error::Listing("it lacks an object that was just written".into()))?;

        // Delete the oldest first, because a later lock may be the only sign that an earlier one was taken over.
        let mut others: Vec<_> = self.other_locks(locks).collect();
        others.sort_by_key(|other| other.modified);

        for other in others {
            let is_shared = other.key.ends_with("-shared");
            let has_expired = other.modified.is_some_and(|modified| now.duration_since(modified) > LEASE);
            if has_expired || local_holder(&other.key).is_some_and(|pid| test_kill_process(pid) == Err(Errno::SRCH)) {
                match self.bucket.delete_once(&other.key) {
                    // A key that may not delete can't remove anything that the lock's holder relies on.
                    Err(Error::Refused { status: 403, .. }) => {}
                    result => result?,
                }
            } else if self.mode == LockMode::Exclusive || !is_shared {
                return Err(Error::Locked);
            }
        }
        Ok(())
    }

    fn key(&self, generation: u32) -> String {
        let suffix = if self.mode == LockMode::Shared { "shared" } else { "exclusive" };
        format!("{}.{generation}-{suffix}", self.stem)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Returns the process that took a lock, if it did so on this machine.
fn local_holder(key: &str) -> Option<Pid> {
    let mut parts = key.strip_prefix(Lock::PREFIX)?.split('-');
    if parts.next()? != machine_id()? {
        return None;
    }
    Pid::from_raw(parts.next()?.parse().ok()?)
}

/// Identifies the processes that can see each other's ids: those of one boot and one PID namespace.
pub(crate) fn machine_id() -> Option<String> {
    let boot = fs::read_to_string("/proc/sys/kernel/random/boot_id").ok()?;
    let namespace = fs::read_link("/proc/self/ns/pid").ok()?;

    Some(blake3::hash(format!("{boot}{}", namespace.display()).as_bytes()).to_hex()[..16].to_owned())
}
