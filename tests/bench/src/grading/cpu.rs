//! Counts the CPU time of runners, together with everything that they start.
//!
//! A process's time is added to that of the parent that waits for it. bubblewrap exits without waiting for its sandbox,
//! so this program adopts the sandboxes, and waits for them itself.

use std::{fs, io};

use rustix::process::{Pid, WaitOptions, getpid, set_child_subreaper, waitpid};

use crate::machine::{children_cpu_seconds, cpu_seconds};

/// Makes this program the parent of its orphaned descendants.
pub fn adopt_orphans() -> io::Result<()> {
    Ok(set_child_subreaper(Some(getpid()))?)
}

/// Waits for the adopted sandboxes that have ended.
pub fn reap_sandboxes() {
    for entry in fs::read_dir("/proc").into_iter().flatten().flatten() {
        let pid = entry.file_name().to_str().and_then(|name| name.parse().ok()).and_then(Pid::from_raw);
        if pid.is_some() && fs::read_to_string(entry.path().join("comm")).is_ok_and(|name| name == "bwrap\n") {
            // This fails for a sandbox with another parent.
            let _ = waitpid(pid, WaitOptions::NOHANG);
        }
    }
}

/// Returns the CPU seconds that the `runners`, their finished sandboxes and this program's finished children have used.
pub fn seconds(runners: &[u32]) -> f64 {
    reap_sandboxes();
    let of_runners: f64 = runners.iter().map(|id| cpu_seconds(*id) + children_cpu_seconds(*id)).sum();
    of_runners + children_cpu_seconds(std::process::id())
}
