//! Repeats requests that fail for a transient reason.

use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use crate::s3::Error;

/// How long a transfer waits for a server that has worked before.
pub const MAX_OUTAGE: Duration = Duration::from_mins(10);
/// The number of retries of every request. They take about six seconds.
const BRIEF_RETRIES: u32 = 5;
/// The pause before the first retry. It doubles with each further one, up to [`MAX_PAUSE`].
const FIRST_PAUSE: Duration = Duration::from_millis(250);
const MAX_PAUSE: Duration = Duration::from_secs(15);

/// Is told the error once an outage has outlasted the brief retries.
pub(crate) type OnOutage = Box<dyn Fn(&Error) + Send + Sync>;

/// The retries of one bucket.
pub(crate) struct Retries {
    /// False before the first success and after giving up. A wrong endpoint thus fails within seconds, and so does the
    /// cleanup after a long outage.
    has_worked: AtomicBool,
    pub(crate) first_pause: Duration,
    pub(crate) max_outage: Duration,
    pub(crate) on_outage: OnOutage,
}

impl Retries {
    pub(crate) fn new() -> Self {
        Self { has_worked: false.into(), first_pause: FIRST_PAUSE, max_outage: MAX_OUTAGE, on_outage: Box::new(|_| {}) }
    }

    /// Retries for a few seconds.
    pub(crate) fn briefly<T>(&self, attempt: impl Fn() -> Result<T, Error>) -> Result<T, Error> {
        let mut result = attempt();
        for retry in 0..BRIEF_RETRIES {
            if !result.as_ref().is_err_and(Error::is_transient) {
                break;
            }
            self.pause(retry);
            result = attempt();
        }

        self.has_worked.fetch_or(result.is_ok(), Ordering::Relaxed);
        result
    }

    /// Retries for up to [`MAX_OUTAGE`] if the server has worked before, and otherwise for a few seconds.
    pub(crate) fn patiently<T>(&self, attempt: impl Fn() -> Result<T, Error>) -> Result<T, Error> {
        let started = Instant::now();
        let mut result = self.briefly(&attempt);

        for retry in BRIEF_RETRIES.. {
            let Some(error) = result.as_ref().err().filter(|error| error.is_outage()) else { break };
            if !self.has_worked.load(Ordering::Relaxed) || started.elapsed() >= self.max_outage {
                self.has_worked.store(false, Ordering::Relaxed);
                break;
            }

            if retry == BRIEF_RETRIES {
                (self.on_outage)(error);
            }
            self.pause(retry);
            result = attempt();
        }
        result
    }

    /// Sleeps for a random 50% to 100% of the pause, so that a recovering server's clients don't all return at once.
    fn pause(&self, retry: u32) {
        let longest = self.first_pause.saturating_mul(2_u32.saturating_pow(retry)).min(MAX_PAUSE);
        let percent = 50 + u32::try_from(ulid::Ulid::generate().random() % 51).unwrap_or_default();

        thread::sleep(longest * percent / 100);
    }
}
