//! Integration tests that run several nodes in one process.

mod cluster;
mod guessing;
mod identity;
mod loopback;
mod members;
mod migrations;
mod overload;
mod single_node;

use std::time::{Duration, Instant};

const TIMEOUT: Duration = Duration::from_mins(5);

fn eventually<T>(description: &str, mut check: impl FnMut() -> Option<T>) -> T {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        if let Some(found) = check() {
            return found;
        }
        assert!(Instant::now() < deadline, "timed out waiting for {description} after {TIMEOUT:?}");
        std::thread::park_timeout(Duration::from_millis(20));
    }
}
