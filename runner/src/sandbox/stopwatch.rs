//! Measures a run against its time limits, and tells a program that hangs from one that a busy machine has slowed down.
//!
//! A program that hangs either sleeps, or gets the CPU time that it asks for. A *starved* program is ready to run for
//! much longer than it runs.

use std::time::Duration;

use crate::sandbox::limits::{LimitReached, Limits};

/// A run is starved if it loses one part in this many of its time.
const STARVED_DIVISOR: u32 = 4;

/// The state of a run at one moment. Times count from its start.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Sample {
    pub wall: Duration,
    pub cpu: Duration,
    /// True if a thread runs, or waits for a core or the disk.
    pub is_active: bool,
    /// The part of its work that the program has reached. Each part gets the time limits anew.
    pub part: usize,
}

/// The time that the current part of a run has used.
#[derive(Debug, Default)]
pub(crate) struct Stopwatch {
    start: Sample,
    latest: Sample,
    active: Duration,
}

impl Stopwatch {
    pub(crate) fn record(&mut self, sample: Sample) {
        if sample.part > self.start.part {
            self.start = sample;
            self.active = Duration::ZERO;
        } else if sample.is_active {
            self.active += sample.wall.saturating_sub(self.latest.wall);
        }
        self.latest = sample;
    }

    /// Returns the time limit that the current part has reached, if any.
    pub(crate) fn limit_reached(&self, limits: &Limits) -> Option<LimitReached> {
        if self.cpu() >= limits.cpu {
            return Some(LimitReached::Cpu(limits.cpu));
        }
        (self.wall() >= limits.wall).then_some(LimitReached::Wall(limits.wall))
    }

    /// Returns true if the current part has waited long for the machine. Threads that only wait for each other's cores
    /// don't count, because the program uses CPU time meanwhile.
    pub(crate) fn is_starved(&self) -> bool {
        self.active.saturating_sub(self.cpu()) > self.wall() / STARVED_DIVISOR
    }

    fn wall(&self) -> Duration {
        self.latest.wall.saturating_sub(self.start.wall)
    }

    fn cpu(&self) -> Duration {
        self.latest.cpu.saturating_sub(self.start.cpu)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    /// Times a run of ten seconds, which gets `percent` of a core at first, and then sleeps.
    fn is_starved(active_seconds: u32, percent: u32) -> bool {
        let mut stopwatch = Stopwatch::default();
        for second in 1..=10_u32 {
            let cpu = SECOND * second.min(active_seconds) * percent / 100;
            stopwatch.record(Sample { wall: SECOND * second, cpu, is_active: second <= active_seconds, part: 0 });
        }
        stopwatch.is_starved()
    }

    #[test]
    fn hanging_is_not_starving() {
        assert!(!is_starved(0, 0), "a deadlock");
        assert!(!is_starved(2, 10), "a deadlock after a slow start");
        assert!(!is_starved(10, 90), "an endless loop");
        assert!(!is_starved(10, 400), "an endless loop in many threads");
        assert!(is_starved(10, 50), "half a core");
    }

    #[test]
    fn only_a_later_part_gets_new_limits() {
        let limits = Limits { cpu: SECOND * 5, wall: SECOND * 10, ..Limits::default() };
        let mut stopwatch = Stopwatch::default();
        let mut reached = |wall: u32, cpu: u32, part| {
            stopwatch.record(Sample { wall: SECOND * wall, cpu: SECOND * cpu, is_active: true, part });
            stopwatch.limit_reached(&limits)
        };

        assert_eq!(reached(9, 4, 1), None);
        assert_eq!(reached(18, 8, 0), None);
        assert_eq!(reached(19, 8, 1), Some(LimitReached::Wall(limits.wall)));
        assert_eq!(reached(19, 9, 1), Some(LimitReached::Cpu(limits.cpu)));
    }
}
