//! Takes half of the machine's CPU time for a while, without any privileges.
//!
//! The scheduler shares a core between its runnable threads, so one busy loop on each core would get far less than
//! half. Instead, many loops each take a small, fixed part of a core. A loop sleeps while it is ahead, and catches up
//! when it is behind. Together they get their half unless more than `LOOPS_PER_CORE` other threads compete for a core.

use std::num::NonZero;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use rustix::time::{ClockId, clock_gettime};

use crate::{BenchResult, print_line};

/// How long the loops run.
pub const LENGTH: Duration = Duration::from_secs(20);
const LOOPS_PER_CORE: u32 = 64;
/// Each loop gets one second of CPU time in this many seconds.
const PACE: u32 = 2 * LOOPS_PER_CORE;
/// The CPU time that a loop uses at once.
const SLICE: Duration = Duration::from_millis(2);

/// Runs the loops, and returns their share of the machine's CPU time, from 0 to 1.
///
/// They run in a child process, so that their time doesn't count as the clients'.
pub fn run_in_child() -> BenchResult<f64> {
    // This path still works if a build has replaced the program's file.
    let output = Command::new("/proc/self/exe").arg("busy-loops").stderr(Stdio::inherit()).output()?;
    if !output.status.success() {
        return Err(format!("the busy loops ended with {}", output.status).into());
    }
    Ok(String::from_utf8(output.stdout)?.trim().parse::<f64>()?)
}

/// Runs the loops in this process, and prints their share.
pub fn run() -> BenchResult<()> {
    let cores = u32::try_from(std::thread::available_parallelism().map_or(1, NonZero::get))?;
    let loops = cores * LOOPS_PER_CORE;
    let began = Instant::now();

    let mut threads = Vec::new();
    for number in 0..loops {
        // The loops take turns. If all woke at once, they would stall the machine and then leave it alone.
        let offset = SLICE * PACE * number / loops;
        threads.push(std::thread::spawn(move || spin(began + offset, began + LENGTH)));
    }

    let mut used = Duration::ZERO;
    for thread in threads {
        used += thread.join().map_err(|_| "a busy loop panicked")?;
    }
    print_line(&used.div_duration_f64(began.elapsed() * cores).to_string());
    Ok(())
}

/// Uses one loop's part of a core from `start` to `end`. Returns the thread's CPU time.
fn spin(start: Instant, end: Instant) -> Duration {
    loop {
        let used = thread_cpu_time();
        let due = end.min(start + used * PACE);
        std::thread::sleep(due.saturating_duration_since(Instant::now()));
        if Instant::now() >= end {
            return used;
        }

        while thread_cpu_time() < used + SLICE {
            std::hint::spin_loop();
        }
    }
}

fn thread_cpu_time() -> Duration {
    Duration::try_from(clock_gettime(ClockId::ThreadCPUTime)).expect("CPU time is never negative")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loop_takes_no_more_than_its_part() {
        let measure = || {
            let start = Instant::now();
            spin(start, start + SLICE * PACE * 2)
        };
        let used = std::thread::spawn(measure).join().unwrap();
        assert!(used < SLICE * 20, "{used:?}");
    }
}
