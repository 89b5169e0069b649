//! Resource limits for a run, and the messages shown when a limit is reached.

use std::fmt;
use std::time::Duration;

/// Resource limits for a run. All except `file` apply to the run's processes combined.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// CPU time.
    pub cpu: Duration,
    /// Wall-clock time.
    pub wall: Duration,
    /// Memory, in bytes.
    pub memory: u64,
    /// The number of processes and threads.
    pub processes: u64,
    /// The size of any single file, in bytes.
    pub file: u64,
    /// The total size of the files that the run writes, in bytes.
    pub disk: u64,
}

/// The maximum wall-clock time of a check.
pub const MAX_WALL_TIME: Duration = Duration::from_mins(40);
/// The maximum number of files that a run may write.
pub const MAX_FILES: u64 = 100_000;
/// The maximum depth of nested folders. Submissions have fewer than 200 levels, because of the cluster's limits on file
/// names.
pub const MAX_DEPTH: usize = 256;

impl Default for Limits {
    fn default() -> Self {
        Self {
            cpu: Duration::from_mins(1),
            wall: Duration::from_mins(3),
            memory: 1 << 30,
            processes: 256,
            file: 256 << 20,
            disk: 1 << 30,
        }
    }
}

impl Limits {
    /// Returns the limits for a command whose bundle sets a timeout. The timeout replaces the default CPU and
    /// wall-clock limits. A time limit that was changed from its default still applies.
    #[must_use]
    pub(crate) fn with_timeout(self, timeout: Duration) -> Self {
        let default = Self::default();
        let wall = timeout.min(if self.wall == default.wall { MAX_WALL_TIME } else { self.wall });
        Self { wall, cpu: if self.cpu == default.cpu { Duration::MAX } else { self.cpu }, ..self }
    }

    /// Returns the limits for an approved `setup.sh`. Wall-clock time is limited to one hour, and all other resources
    /// are unlimited.
    pub fn for_setup() -> Self {
        let unlimited = u64::MAX;
        let wall = Duration::from_hours(1);
        Self { cpu: Duration::MAX, wall, memory: unlimited, processes: unlimited, file: unlimited, disk: unlimited }
    }
}

/// A limit that a run has reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LimitReached {
    /// The CPU time limit.
    Cpu(Duration),
    /// The wall-clock time limit.
    Wall(Duration),
    /// The memory limit.
    Memory,
    /// The limit on processes and threads.
    Processes,
    /// The limit on file size, total disk usage or number of files.
    Files,
    /// The limit on folder depth or path length.
    Depth,
}

impl LimitReached {
    /// Uses a program's error messages to detect which limit made the program fail. When the kernel denies memory,
    /// processes or disk space, only the program itself sees the error.
    pub fn from_output(output: &str) -> Option<Self> {
        const MEMORY: [&str; 4] = ["MemoryError", "OutOfMemoryError", "std::bad_alloc", "Cannot allocate memory"];
        const PROCESSES: [&str; 4] = [
            "Resource temporarily unavailable",
            "Cannot fork",
            "can't start new thread",
            "unable to create native thread",
        ];
        const FILES: [&str; 3] = ["File too large", "File size limit exceeded", "No space left on device"];
        let has = |patterns: &[&str]| patterns.iter().any(|pattern| output.contains(pattern));
        // Check the process limit first, since Java also throws `OutOfMemoryError` when it can't create a thread.
        [(&PROCESSES[..], Self::Processes), (&MEMORY, Self::Memory), (&FILES, Self::Files)]
            .into_iter()
            .find_map(|(patterns, reached)| has(patterns).then_some(reached))
    }

    /// Returns the limit's name in JSON output.
    pub fn name(self) -> &'static str {
        match self {
            Self::Cpu(_) => "cpu",
            Self::Wall(_) => "wall",
            Self::Memory => "memory",
            Self::Processes => "processes",
            Self::Files | Self::Depth => "files",
        }
    }
}

impl fmt::Display for LimitReached {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // A limit can be the time that was left of a longer one, so round it.
        let seconds = |limit: &Duration| (limit.as_secs_f64() * 100.0).round() / 100.0;
        match self {
            Self::Cpu(limit) => write!(f, "Stopped after {} s of processor time.", seconds(limit)),
            Self::Wall(limit) => write!(f, "Stopped after {} s.", seconds(limit)),
            Self::Memory => f.write_str("Stopped because it needed too much memory."),
            Self::Processes => f.write_str("Stopped because it started too many processes."),
            Self::Files => f.write_str("Stopped because it wrote too much to files."),
            Self::Depth => {
                write!(f, "Stopped because it created folders over {MAX_DEPTH} levels deep, or a path over 4 KiB.")
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_limit_is_rounded_in_message() {
        assert_eq!(LimitReached::Wall(Duration::from_nanos(5_999_999_649)).to_string(), "Stopped after 6 s.");
    }

    #[test]
    fn timeout_replaces_only_default_limits() {
        let (timeout, short) = (Duration::from_mins(20), Duration::from_secs(5));
        assert_eq!(Limits::default().with_timeout(timeout).wall, timeout);
        let chosen = Limits { cpu: short, wall: short, ..Limits::default() };
        assert_eq!(chosen.with_timeout(timeout), chosen);
    }

    #[test]
    fn detects_limit_from_error_messages() {
        let detect = LimitReached::from_output;
        assert_eq!(detect("sh: 1: Cannot fork: Resource temporarily unavailable"), Some(LimitReached::Processes));
        assert_eq!(detect("java.lang.OutOfMemoryError: unable to create native thread"), Some(LimitReached::Processes));
        assert_eq!(detect("Traceback …\nMemoryError"), Some(LimitReached::Memory));
        assert_eq!(detect("AssertionError: 1 != 2"), None);
    }
}
