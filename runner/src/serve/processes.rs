//! Records each runner process in a marker file. After a restart, the new process tells the cluster which earlier
//! processes have exited. Otherwise the checks leased to those processes would be stuck for minutes, until the leases
//! expire.

use std::path::{Path, PathBuf};
use std::{fs, process};

use lectern_base::platform::clock::boot_id;
use lectern_client::{new_key, private_file};
use lectern_frontend::session::Result;

/// Identifies this runner process, and earlier ones that the cluster may believe are still running.
#[derive(Debug)]
pub struct Processes {
    /// The random name that identifies this process to the cluster.
    pub own_name: String,
    /// The marker file and name of each process that has exited.
    ended: Vec<(PathBuf, String)>,
}

impl Processes {
    /// Scans `folder` for the markers of exited processes, and adds a marker for this process.
    pub fn open(folder: &Path) -> Result<Self> {
        private_file::make_directory(folder)?;
        let own_pid = process::id().to_string();
        let parse_exited = |file: fs::DirEntry| {
            let name = file.file_name();
            let (pid, name) = name.to_str()?.split_once('-')?;
            // A marker with our own PID is stale: in a container, the runner gets the same PID on every start.
            let has_ended =
                pid == own_pid || !Path::new("/proc").join(pid).exists() || is_from_earlier_boot(&file.path());
            has_ended.then(|| (file.path(), name.to_owned()))
        };
        let ended = fs::read_dir(folder).into_iter().flatten().flatten().filter_map(parse_exited).collect();
        let own_name = new_key();
        private_file::replace(&folder.join(format!("{own_pid}-{own_name}")), boot_id().unwrap_or_default())?;
        Ok(Self { own_name, ended })
    }

    /// Returns the names of the processes that have exited.
    pub fn ended(&self) -> Vec<String> {
        self.ended.iter().map(|(_, name)| name.clone()).collect()
    }

    /// Deletes the markers of exited processes. Call this after reporting them to the cluster.
    pub fn forget_ended(&mut self) {
        for (marker, _) in self.ended.drain(..) {
            // Ignore errors. A leftover marker is reported again after a restart, which is harmless.
            let _ = fs::remove_file(marker);
        }
    }
}

/// After a reboot, another process may have the marker's PID. An empty marker names no boot.
fn is_from_earlier_boot(marker: &Path) -> bool {
    let marked_boot = fs::read_to_string(marker).unwrap_or_default();
    !marked_boot.is_empty() && boot_id().is_some_and(|boot| boot != marked_boot)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_exited_processes_until_forgotten() {
        let folder = tempfile::tempdir().unwrap();
        for marker in ["999999999-killed", "1-running"] {
            fs::write(folder.path().join(marker), "").unwrap();
        }
        let mut first = Processes::open(folder.path()).unwrap();
        assert_eq!(first.ended(), ["killed"]);
        first.forget_ended();
        assert_eq!(Processes::open(folder.path()).unwrap().ended(), [first.own_name]);
    }

    #[test]
    fn reboot_ends_a_process_whose_pid_is_taken_again() {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("1-before"), "an earlier boot").unwrap();
        fs::write(folder.path().join("1-since"), boot_id().unwrap()).unwrap();
        assert_eq!(Processes::open(folder.path()).unwrap().ended(), ["before"]);
    }
}
