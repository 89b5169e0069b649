//! Measures the combined resource usage of a process and its descendants, using `/proc`.

use std::collections::{HashMap, HashSet};
use std::fs;
use std::time::Duration;

/// The unit of CPU time in `/proc`, a hundredth of a second.
const TICK: Duration = Duration::from_millis(10);

/// The combined resource usage of a process tree.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Usage {
    /// CPU time, including the time of child processes that have exited.
    pub cpu: Duration,
    /// The number of processes and threads.
    pub processes: u64,
    /// The PIDs of all processes in the tree.
    pids: Vec<u32>,
}

/// The relevant fields of `/proc/PID/stat`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Stat {
    parent: u32,
    ticks: u32,
    threads: u32,
}

/// Reads the stats of all processes, keyed by PID.
fn read_all_stats() -> HashMap<u32, Stat> {
    let numbers = fs::read_dir("/proc").into_iter().flatten().flatten();
    let ids = numbers.filter_map(|entry| entry.file_name().to_str()?.parse::<u32>().ok());
    // Skip processes that exit during the scan.
    ids.filter_map(|id| Some((id, parse(&fs::read_to_string(format!("/proc/{id}/stat")).ok()?)?))).collect()
}

/// Returns the PIDs of a process's direct children.
pub fn children(parent: u32) -> Vec<u32> {
    read_all_stats().into_iter().filter_map(|(id, stat)| (stat.parent == parent).then_some(id)).collect()
}

impl Usage {
    /// Measures a process and its descendants.
    pub fn measure(root: u32) -> Self {
        Self::in_tree(root, &read_all_stats())
    }

    fn in_tree(root: u32, all: &HashMap<u32, Stat>) -> Self {
        let mut children: HashMap<u32, Vec<u32>> = HashMap::new();
        for (id, stat) in all {
            children.entry(stat.parent).or_default().push(*id);
        }
        let (mut usage, mut next, mut seen) = (Self::default(), vec![root], HashSet::new());
        while let Some(id) = next.pop() {
            let Some(stat) = all.get(&id).filter(|_| seen.insert(id)) else { continue };
            usage.cpu += TICK * stat.ticks;
            usage.processes += u64::from(stat.threads);
            usage.pids.push(id);
            next.extend(children.get(&id).into_iter().flatten());
        }
        usage
    }

    /// Returns the largest processes, as many as must end for the rest to fit into `limit` bytes of memory.
    pub fn over_memory_limit(&self, limit: u64) -> Vec<u32> {
        // Check the resident set size (RSS) first because it is cheap to read. The proportional set size (PSS) is
        // slower to read but exact, since it counts shared memory only once.
        if self.memory("status", &["RssAnon:", "RssShmem:"]).iter().map(|(bytes, _)| bytes).sum::<u64>() <= limit {
            return Vec::new();
        }
        let mut sizes = self.memory("smaps_rollup", &["Pss_Anon:", "Pss_Shmem:"]);
        sizes.sort_unstable();
        let mut total = 0;
        let is_over = |(bytes, id): (u64, u32)| {
            total += bytes;
            (total > limit).then_some(id)
        };
        sizes.into_iter().filter_map(is_over).collect()
    }

    /// Returns the bytes and the PID of each process.
    fn memory(&self, file: &str, fields: &[&str]) -> Vec<(u64, u32)> {
        let kib = |id: &u32| {
            let text = fs::read_to_string(format!("/proc/{id}/{file}")).unwrap_or_default();
            let values = text.lines().filter_map(|line| fields.iter().find_map(|field| line.strip_prefix(field)));
            values.filter_map(|value| value.trim().trim_end_matches(" kB").parse::<u64>().ok()).sum::<u64>()
        };
        self.pids.iter().map(|id| (kib(id).saturating_mul(1024), *id)).collect()
    }
}

/// Parses `/proc/PID/stat`. The program name, in parentheses, may contain any character, so parsing starts after the
/// last `)`.
fn parse(line: &str) -> Option<Stat> {
    let fields: Vec<&str> = line.rsplit_once(')')?.1.split_whitespace().collect();
    let number = |at: usize| fields.get(at)?.parse::<u32>().ok();
    // Sum the user and kernel CPU time. Include the time of child processes that this process has waited for.
    let ticks = (11..=14).map(number).sum::<Option<u32>>()?;
    Some(Stat { parent: number(1)?, ticks, threads: number(17)? })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_stat_with_parenthesis_in_name() {
        let line = "7 (a) S 1 2) R 3 7 7 0 -1 4194560 9 9 0 0 10 20 30 40 20 0 5 0 100 9 9";
        assert_eq!(parse(line), Some(Stat { parent: 3, ticks: 100, threads: 5 }));
    }

    #[test]
    fn sums_only_the_process_tree() {
        let stat = |parent, ticks| Stat { parent, ticks, threads: 1 };
        let all = [(2, stat(1, 1)), (3, stat(2, 10)), (4, stat(3, 100)), (5, stat(1, 1000))].into();
        let usage = Usage::in_tree(2, &all);
        assert_eq!((usage.cpu, usage.processes), (TICK * 111, 3));
    }

    #[test]
    fn measures_current_process() {
        let usage = Usage::measure(std::process::id());
        assert!(usage.over_memory_limit(1).contains(&std::process::id()), "{usage:?}");
        assert!(usage.processes > 0 && usage.over_memory_limit(1 << 50).is_empty(), "{usage:?}");
    }
}
