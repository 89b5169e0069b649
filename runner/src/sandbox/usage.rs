//! Measures the combined resource usage of a process and its descendants, using `/proc`.

use std::collections::{HashMap, HashSet};
use std::fs;
use std::os::unix::fs::DirEntryExt as _;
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
    /// True if a thread runs, or waits for a core or the disk.
    pub is_active: bool,
    /// The PIDs of all processes in the tree.
    pids: Vec<u32>,
}

/// The relevant fields of `/proc/PID/stat`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Stat {
    parent: u32,
    ticks: u32,
    threads: u32,
    /// The state of the main thread. See [`Usage::is_active`].
    is_active: bool,
    /// When the process started, in ticks since the machine did.
    started: u64,
}

/// A folder in `/proc`. Its inode tells a process from an earlier one with the same PID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Entry {
    id: u32,
    inode: u64,
}

/// Lists the processes or threads in a folder of `/proc`.
fn list(folder: &str) -> Vec<Entry> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries.filter_map(|it| Some(Entry { id: it.file_name().to_str()?.parse().ok()?, inode: it.ino() })).collect()
}

/// Returns `None` if the process or thread has exited.
fn read_stat(folder: &str, id: u32) -> Option<Stat> {
    parse(&fs::read_to_string(format!("{folder}/{id}/stat")).ok()?)
}

fn has_active_thread(process: u32) -> bool {
    let folder = format!("/proc/{process}/task");
    list(&folder).iter().filter_map(|thread| read_stat(&folder, thread.id)).any(|stat| stat.is_active)
}

/// Returns the PIDs of a process's direct children.
pub fn children(parent: u32) -> Vec<u32> {
    let ids = list("/proc").into_iter().map(|entry| entry.id);
    ids.filter(|id| read_stat("/proc", *id).is_some_and(|stat| stat.parent == parent)).collect()
}

/// A process and its descendants, which are measured many times a second.
#[derive(Debug)]
pub struct ProcessTree {
    root: u32,
    started: u64,
    /// The processes that started before the root. They can't descend from it, so they are read only once.
    older: HashSet<Entry>,
}

impl ProcessTree {
    /// Refers to the process `root` and its descendants.
    pub fn new(root: u32) -> Self {
        Self { root, started: read_stat("/proc", root).unwrap_or_default().started, older: HashSet::new() }
    }

    /// Measures the processes that exist now.
    pub fn measure(&mut self) -> Usage {
        let mut candidates = HashMap::new();
        for entry in list("/proc") {
            if self.older.contains(&entry) {
                continue;
            }
            let Some(stat) = read_stat("/proc", entry.id) else { continue };
            if stat.started < self.started {
                self.older.insert(entry);
            } else {
                candidates.insert(entry.id, stat);
            }
        }
        Usage::in_tree(self.root, &candidates)
    }
}

impl Usage {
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
            usage.is_active = usage.is_active || stat.is_active || (stat.threads > 1 && has_active_thread(id));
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
    let is_active = matches!(*fields.first()?, "R" | "D");
    let started = fields.get(19)?.parse().ok()?;
    Some(Stat { parent: number(1)?, ticks, threads: number(17)?, is_active, started })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_stat_with_parenthesis_in_name() {
        let line = "7 (a) S 1 2) R 3 7 7 0 -1 4194560 9 9 0 0 10 20 30 40 20 0 5 0 100 9 9";
        assert_eq!(parse(line), Some(Stat { parent: 3, ticks: 100, threads: 5, is_active: true, started: 100 }));
    }

    #[test]
    fn sums_only_the_process_tree() {
        let stat = |parent, ticks| Stat { parent, ticks, threads: 1, ..Stat::default() };
        let all = [(2, stat(1, 1)), (3, stat(2, 10)), (4, stat(3, 100)), (5, stat(1, 1000))].into();
        let usage = Usage::in_tree(2, &all);
        assert_eq!((usage.cpu, usage.processes), (TICK * 111, 3));
    }

    #[test]
    fn finds_child_that_starts_later() {
        let mut tree = ProcessTree::new(std::process::id());
        tree.measure();

        let mut child = std::process::Command::new("true").spawn().unwrap();
        let usage = tree.measure();
        child.wait().unwrap();
        assert!(usage.pids.contains(&child.id()));
    }

    #[test]
    fn measures_current_process() {
        let usage = ProcessTree::new(std::process::id()).measure();
        assert!(usage.is_active, "this thread runs, although the main thread waits");
        assert!(usage.over_memory_limit(1).contains(&std::process::id()), "{usage:?}");
        assert!(usage.processes > 0 && usage.over_memory_limit(1 << 50).is_empty(), "{usage:?}");
    }
}
