//! Waiting for conditions, with deadlines.

use std::fmt::Display;
use std::time::{Duration, Instant};

/// An election, a start, a catch-up, a screen: nothing that is awaited takes longer, though everything on the machine
/// takes many times as long as usual.
pub const PATIENCE: Duration = Duration::from_mins(5);
/// The shortest pause between two polls.
const MIN_PAUSE: Duration = Duration::from_millis(20);
/// The longest pause between two polls. Many polls start a program, so long waits back off to save processor time.
const MAX_PAUSE: Duration = Duration::from_millis(250);

/// Looks until `look` finds something, and returns it. Panics after `deadline`, saying what was awaited.
pub fn until<T>(what: &str, deadline: Duration, mut look: impl FnMut() -> Option<T>) -> T {
    until_told(what, deadline, || look().ok_or("it is not there"))
}

/// The same with a look that says what it found instead.
pub fn until_told<T, E: Display>(what: &str, deadline: Duration, mut look: impl FnMut() -> Result<T, E>) -> T {
    let started = Instant::now();
    loop {
        match look() {
            Ok(found) => return found,
            Err(instead) => assert!(started.elapsed() < deadline, "waited {deadline:?} in vain for {what}: {instead}"),
        }
        std::thread::sleep((started.elapsed() / 8).clamp(MIN_PAUSE, MAX_PAUSE));
    }
}
