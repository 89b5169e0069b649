//! Creates a control group (cgroup) for each run, if systemd has delegated a cgroup to the runner (`Delegate=yes`). A
//! cgroup enforces exact memory and process limits.
//!
//! <https://systemd.io/CGROUP_DELEGATION/>

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::thread;
use std::time::{Duration, Instant};

use crate::sandbox::limits::Limits;

/// The name of the leaf cgroup that holds the runner itself. A cgroup that sets limits for its children can't contain
/// processes.
const RUNNER_LEAF: &str = "lectern-runner";
/// How long to wait for a run's processes to exit before giving up on removing its cgroup. A leftover cgroup is
/// harmless and is removed with the systemd unit.
const REMOVE_TIMEOUT: Duration = Duration::from_secs(5);

/// The cgroup of one run. Dropping it kills the run's processes and removes the cgroup.
#[derive(Debug)]
pub struct Cgroup(PathBuf);

/// Returns the cgroup delegated to the runner, if any, after preparing it to hold per-run cgroups.
///
/// Call this before spawning child processes: a cgroup that contains processes can't set limits for its children.
pub fn delegated() -> Option<PathBuf> {
    let mounts = fs::read_to_string("/proc/self/mountinfo").ok()?;
    let membership = fs::read_to_string("/proc/self/cgroup").ok()?;
    let path = membership.lines().find_map(|line| line.strip_prefix("0::"))?;
    let group = mount_point(&mounts)?.join(path.trim_start_matches('/'));
    // An earlier call may already have moved the runner into its leaf cgroup.
    let group = if group.ends_with(RUNNER_LEAF) { group.parent()?.to_owned() } else { group };
    let has_xattr = |name: &str| {
        let mut value = [0; 4];
        rustix::fs::getxattr(&group, name, &mut value).is_ok_and(|length| value[..length] == *b"1")
    };
    let is_delegated = has_xattr("user.delegate") || has_xattr("trusted.delegate");
    // `prepare` fails if the cgroup contains unrelated processes. The runner then enforces the limits by polling, as it
    // does when no cgroup is delegated.
    (is_delegated && prepare(&group).is_ok()).then_some(group)
}

/// Moves the runner into a leaf cgroup, and enables memory and process limits for the leaf's siblings.
fn prepare(group: &Path) -> io::Result<()> {
    let controllers = group.join("cgroup.subtree_control");
    if fs::read_to_string(&controllers)?.contains("memory") {
        return Ok(());
    }
    let leaf = group.join(RUNNER_LEAF);
    fs::create_dir_all(&leaf)?;
    fs::write(leaf.join("cgroup.procs"), std::process::id().to_string())?;
    fs::write(&controllers, "+memory +pids")
}

/// Finds the cgroup v2 mount point in the contents of `/proc/self/mountinfo`.
fn mount_point(mounts: &str) -> Option<PathBuf> {
    let line = mounts.lines().find(|line| line.contains(" - cgroup2 "))?;
    line.split(' ').nth(4).map(PathBuf::from)
}

impl Cgroup {
    /// Creates a cgroup with the given limits under the delegated cgroup.
    pub fn new(delegated: &Path, name: &str, limits: &Limits) -> io::Result<Self> {
        let path = delegated.join(name);
        fs::create_dir(&path)?;
        let group = Self(path);
        group.set("memory.max", limits.memory)?;
        // Ignore errors, since not every kernel has swap accounting.
        let _ = group.set("memory.swap.max", 0);
        group.set("pids.max", limits.processes)?;
        Ok(group)
    }

    fn set(&self, file: &str, value: u64) -> io::Result<()> {
        let value = if value == u64::MAX { "max".to_owned() } else { value.to_string() };
        fs::write(self.0.join(file), value)
    }

    /// Moves a process into the cgroup. Call this before the process spawns children.
    pub fn add(&self, pid: u32) -> io::Result<()> {
        fs::write(self.0.join("cgroup.procs"), pid.to_string())
    }

    /// Returns true if the kernel has killed a process at the memory limit. It picks the largest one.
    pub fn has_killed_for_memory(&self) -> bool {
        self.has_event("memory.events", "oom_kill")
    }

    /// Returns true if a process or thread couldn't start because of the limit.
    pub fn has_refused_process(&self) -> bool {
        self.has_event("pids.events", "max")
    }

    fn has_event(&self, file: &str, name: &str) -> bool {
        let text = fs::read_to_string(self.0.join(file)).unwrap_or_default();
        text.lines().filter_map(|line| line.split_once(' ')).any(|(key, count)| key == name && count != "0")
    }
}

impl Drop for Cgroup {
    fn drop(&mut self) {
        // Older kernels have no `cgroup.kill`. Ignore the error, since the caller kills the run anyway.
        let _ = fs::write(self.0.join("cgroup.kill"), "1");
        // The cgroup can't be removed until its last process has exited.
        let began = Instant::now();
        while fs::remove_dir(&self.0).is_err_and(|error| error.kind() == io::ErrorKind::ResourceBusy)
            && began.elapsed() < REMOVE_TIMEOUT
        {
            thread::sleep(Duration::from_millis(2));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_cgroup2_mount_among_v1_mounts() {
        let mounts = "31 24 0:27 / /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory\n\
                      32 24 0:28 / /sys/fs/cgroup/unified rw,nosuid shared:9 - cgroup2 cgroup2 rw\n";
        assert_eq!(mount_point(mounts), Some("/sys/fs/cgroup/unified".into()));
        assert_eq!(mount_point("1 2 3 / / rw - ext4 a b"), None);
    }

    #[test]
    fn cgroup_sets_limits_and_reports_which_was_reached() {
        let parent = tempfile::tempdir().unwrap();
        fs::write(parent.path().join("cgroup.subtree_control"), "").unwrap();
        prepare(parent.path()).unwrap();
        let group = Cgroup::new(parent.path(), "run", &Limits { memory: 5, ..Limits::default() }).unwrap();
        let read = |file: &str| fs::read_to_string(parent.path().join(file)).unwrap();
        assert_eq!((read("run/memory.max"), read("run/pids.max")), ("5".into(), "256".into()));
        assert_eq!(read("cgroup.subtree_control"), "+memory +pids");
        assert_eq!(read("lectern-runner/cgroup.procs"), std::process::id().to_string());
        assert!(!group.has_refused_process() && !group.has_killed_for_memory());
        fs::write(parent.path().join("run/pids.events"), "max 3\n").unwrap();
        assert!(group.has_refused_process());
        fs::write(parent.path().join("run/memory.events"), "oom 0\noom_kill 1\n").unwrap();
        assert!(group.has_killed_for_memory());
    }
}
