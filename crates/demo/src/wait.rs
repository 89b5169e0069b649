//! Waits for conditions and calls, and notices Ctrl-C meanwhile.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, LazyLock};
use std::time::{Duration, Instant};

use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};
use tokio::runtime::Runtime;

use crate::error::{Error, Result, fail};

/// Long enough for a very busy machine.
const TIMEOUT: Duration = Duration::from_mins(5);
pub const POLL_INTERVAL: Duration = Duration::from_millis(50);

static INTERRUPTED: LazyLock<Arc<AtomicBool>> = LazyLock::new(Arc::default);
pub static RUNTIME: LazyLock<Runtime> = LazyLock::new(|| Runtime::new().expect("the system can start threads"));

/// Turns signals into [`Error::Interrupted`] from the next wait, so that the caller can undo what it has broken.
pub fn catch_interrupts() {
    for signal in [SIGINT, SIGTERM, SIGHUP] {
        signal_hook::flag::register(signal, Arc::clone(&INTERRUPTED)).expect("these signals can be caught");
    }
}

/// Fails if a signal was caught.
pub fn check_interrupt() -> Result {
    if INTERRUPTED.load(Ordering::Relaxed) { Err(Error::Interrupted) } else { Ok(()) }
}

/// Calls `check` until it returns a value. Returns `None` after `timeout`.
pub fn within<T>(timeout: Duration, mut check: impl FnMut() -> Result<Option<T>>) -> Result<Option<T>> {
    let started = Instant::now();
    loop {
        check_interrupt()?;
        let found = check()?;
        if found.is_some() || started.elapsed() >= timeout {
            return Ok(found);
        }
        std::thread::sleep(POLL_INTERVAL);
    }
}

/// Calls `check` until it returns a value. `what` completes the error "gave up waiting for …".
pub fn until<T>(what: &str, check: impl FnMut() -> Result<Option<T>>) -> Result<T> {
    within(TIMEOUT, check)?.map_or_else(|| fail(format!("gave up waiting for {what}")), Ok)
}

/// Lets time pass.
pub fn pause(duration: Duration) -> Result {
    within(duration, || Ok(None::<()>)).map(drop)
}

/// Runs a call to its end.
pub fn block_on<T>(call: impl Future<Output = T>) -> T {
    RUNTIME.block_on(call)
}
