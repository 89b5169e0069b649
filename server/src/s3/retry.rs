//! Repeats requests that fail for a transient reason.

use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use backon::{Backoff, BackoffBuilder as _, BlockingRetryable as _, ExponentialBuilder};

use crate::s3::Error;

/// How long a transfer waits for a server that has worked before.
pub const MAX_OUTAGE: Duration = Duration::from_mins(10);
/// The number of retries of every request. They take about six seconds.
const BRIEF_RETRIES: usize = 5;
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
        let result = attempt.retry(self.pauses().take(BRIEF_RETRIES)).when(Error::is_transient).call();
        self.has_worked.fetch_or(result.is_ok(), Ordering::Relaxed);
        result
    }

    /// Retries for up to [`MAX_OUTAGE`] if the server has worked before, and otherwise for a few seconds.
    pub(crate) fn patiently<T>(&self, attempt: impl Fn() -> Result<T, Error>) -> Result<T, Error> {
        let started = Instant::now();
        let mut result = self.briefly(&attempt);

        for (retry, pause) in self.pauses().enumerate().skip(BRIEF_RETRIES) {
            let Some(error) = result.as_ref().err().filter(|error| error.is_outage()) else { break };
            if !self.has_worked.load(Ordering::Relaxed) || started.elapsed() >= self.max_outage {
                self.has_worked.store(false, Ordering::Relaxed);
                break;
            }

            if retry == BRIEF_RETRIES {
                (self.on_outage)(error);
            }
            thread::sleep(pause);
            result = attempt();
        }
        result
    }

    /// Returns a random 50% to 100% of each pause, so that a recovering server's clients don't all return at once.
    fn pauses(&self) -> impl Backoff + use<> {
        // The jitter adds up to 100%, so both limits are halved.
        let pauses = ExponentialBuilder::new().with_min_delay(self.first_pause / 2).with_max_delay(MAX_PAUSE / 2);
        pauses.with_jitter().without_max_times().build()
    }
}
