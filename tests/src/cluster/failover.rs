//! Helpers to kill the leader in the middle of an operation, and to restart it afterwards.

use std::thread;
use std::time::Instant;

use super::{Cluster, TIMEOUT};

impl Cluster {
    /// Limits uploads to 8 MiB/s, so that a test has time to interrupt one. Call this before the nodes start.
    #[must_use]
    pub fn with_slow_uploads(self) -> Self {
        self.with_config("[limits]\nupload_mib_per_second = 8\n")
    }

    /// Kills the leader and waits for the next one. Returns the killed node's number.
    pub fn fail_over(&mut self) -> u32 {
        let killed = self.kill_leader();
        self.await_leader();
        killed
    }

    /// Runs `action`, then kills the leader with SIGKILL as soon as `is_under_way` returns true. Returns the action's
    /// result and the killed node's number.
    ///
    /// On a busy machine, the operation may finish before `is_under_way` is first called. `is_under_way` must return
    /// true in that case too.
    pub fn kill_leader_during<T>(
        &mut self,
        action: impl FnOnce() -> T,
        mut is_under_way: impl FnMut(&mut T) -> bool,
    ) -> (T, u32) {
        let leader = self.await_leader();
        let (started, mut operation) = (Instant::now(), action());
        // Poll without sleeping, because the operation may finish very quickly.
        while !is_under_way(&mut operation) {
            assert!(started.elapsed() < TIMEOUT, "the operation did not start within {TIMEOUT:?}");
            thread::yield_now();
        }
        self.kill(leader);
        (operation, leader)
    }

    /// Restarts a killed node and waits until it has caught up. Returns the node's endpoint, so that the test can check
    /// that the node received the changes it missed.
    pub fn restart_and_catch_up(&mut self, node: u32) -> String {
        self.start_node(node);
        self.await_caught_up();
        self.assert_none_stopped();
        self.endpoint(node)
    }
}
