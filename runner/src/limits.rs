//! Limits of a run, and the words for reaching them.

use std::fmt;
use std::time::Duration;

/// The limits of a run. All but the size of a file are for all of its processes together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Time on processors.
    pub cpu: Duration,
    /// Time on the clock.
    pub wall: Duration,
    /// Memory, in bytes.
    pub memory: u64,
    /// Processes and threads.
    pub processes: u64,
    /// The largest file, in bytes.
    pub file: u64,
    /// All files that the run writes, in bytes.
    pub disk: u64,
}

/// The longest run on the clock.
pub const LONGEST: Duration = Duration::from_mins(10);
/// The files that a run may write.
pub const MOST_FILES: u64 = 100_000;
/// The maximum nesting of folders. The cluster's limit on names keeps submissions below 200 levels.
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
    /// Returns the limits of a `setup.sh`, which a person approved.
    pub fn of_setup() -> Self {
        let most = u64::MAX;
        let wall = Duration::from_hours(1);
        Self { cpu: Duration::MAX, wall, memory: most, processes: most, file: most, disk: most }
    }
}

/// A limit that a run has reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reached {
    /// Time on processors.
    Cpu(Duration),
    /// Time on the clock.
    Wall(Duration),
    /// Memory.
    Memory,
    /// Processes.
    Processes,
    /// The size of a file, of all files, or their number.
    Files,
    /// The nesting of folders, or the length of a path.
    Depth,
}

impl Reached {
    /// Finds the limit that made a program fail, in its own words: the kernel refuses memory, processes and files, and tells
    /// nobody else.
    pub fn from_output(output: &str) -> Option<Self> {
        const MEMORY: [&str; 4] = ["MemoryError", "OutOfMemoryError", "std::bad_alloc", "Cannot allocate memory"];
        const PROCESSES: [&str; 4] = [
            "Resource temporarily unavailable",
            "Cannot fork",
            "can't start new thread",
            "unable to create native thread",
        ];
        const FILES: [&str; 3] = ["File too large", "File size limit exceeded", "No space left on device"];
        let has = |words: &[&str]| words.iter().any(|word| output.contains(word));
        // Java says OutOfMemoryError for threads, too.
        [(&PROCESSES[..], Self::Processes), (&MEMORY, Self::Memory), (&FILES, Self::Files)]
            .into_iter()
            .find_map(|(words, reached)| has(words).then_some(reached))
    }

    /// Returns the name for scripts.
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

impl fmt::Display for Reached {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Cpu(limit) => write!(f, "Stopped after {} s of processor time.", limit.as_secs_f64()),
            Self::Wall(limit) => write!(f, "Stopped after {} s.", limit.as_secs_f64()),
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
    fn refused_resources_are_found_in_what_programs_say() {
        let of = Reached::from_output;
        assert_eq!(of("sh: 1: Cannot fork: Resource temporarily unavailable"), Some(Reached::Processes));
        assert_eq!(of("java.lang.OutOfMemoryError: unable to create native thread"), Some(Reached::Processes));
        assert_eq!(of("Traceback …\nMemoryError"), Some(Reached::Memory));
        assert_eq!(of("AssertionError: 1 != 2"), None);
    }
}
