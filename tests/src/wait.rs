//! Polls for conditions, with a timeout.

use std::fmt::Display;
use std::time::{Duration, Instant};

/// The standard timeout for anything a test waits for, such as an election, a startup or some text on a screen. It is
/// long enough for a heavily loaded machine.
pub const TIMEOUT: Duration = Duration::from_mins(5);
const MIN_PAUSE: Duration = Duration::from_millis(20);
/// The longest pause between two polls. The pause grows during a long wait. This saves processor time, because many
/// polls start a program.
const MAX_PAUSE: Duration = Duration::from_millis(250);

/// Calls `check` until it returns a value. Panics after `timeout`, with `description` in the message.
pub fn until<T>(description: &str, timeout: Duration, mut check: impl FnMut() -> Option<T>) -> T {
    until_ok(description, timeout, || check().ok_or("it is not there"))
}

/// Calls `check` until it returns true. Panics after [`TIMEOUT`], with `description` in the message.
pub fn until_true(description: &str, mut check: impl FnMut() -> bool) {
    until(description, TIMEOUT, || check().then_some(()));
}

/// Calls `check` until it returns `Ok`. Panics after `timeout`, with `description` and the last error in the message.
pub fn until_ok<T, E: Display>(description: &str, timeout: Duration, mut check: impl FnMut() -> Result<T, E>) -> T {
    let started = Instant::now();
    loop {
        match check() {
            Ok(found) => return found,
            Err(error) => {
                assert!(started.elapsed() < timeout, "timed out after {timeout:?} waiting for {description}: {error}");
            }
        }
        std::thread::sleep((started.elapsed() / 8).clamp(MIN_PAUSE, MAX_PAUSE));
    }
}
