//! Starts and stops programs that outlive the launcher.

mod process;

use std::collections::HashSet;
use std::fs::{self, File};
use std::os::unix::process::CommandExt as _;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process, kill_process_group, setpriority_pgrp};

use crate::error::{At as _, Result, fail};
use crate::{files, wait};

/// How long a killed process can take to end, for example while it waits for a slow disk.
const KILL_TIMEOUT: Duration = Duration::from_mins(1);

/// A background program, with its `pid` and `log` files in a folder of its own.
///
/// Its command line must name `program` and a path in that folder. This tells it from another process that has since
/// got the same number.
pub struct Daemon {
    pub program: &'static str,
    pub dir: PathBuf,
}

impl Daemon {
    pub fn log(&self) -> PathBuf {
        self.dir.join("log")
    }

    pub fn is_running(&self) -> bool {
        self.pid().is_some()
    }

    fn pid(&self) -> Option<Pid> {
        let number = files::read(&self.dir.join("pid")).ok()?.parse().ok().filter(|number| *number > 1)?;
        let pid = Pid::from_raw(number)?;
        let line = process::command_line(pid);
        (line.contains(self.program) && line.contains(&format!("{}/", self.dir.display()))).then_some(pid)
    }

    /// Starts the program in a process group of its own, so that Ctrl-C and a closed terminal don't reach it.
    pub fn start(&self, command: &mut Command) -> Result {
        files::create_dir(&self.dir)?;
        let log = || File::options().create(true).append(true).open(self.log()).at(self.log());
        let mut child =
            command.process_group(0).stdin(Stdio::null()).stdout(log()?).stderr(log()?).spawn().at(self.program)?;
        files::write(&self.dir.join("pid"), &child.id().to_string())?;
        // A new process has no command line for a moment, and would look as if it had stopped.
        while process::command_line(Pid::from_child(&child)).is_empty() && matches!(child.try_wait(), Ok(None)) {
            std::thread::yield_now();
        }
        std::thread::spawn(move || child.wait());
        Ok(())
    }

    /// Lets everything else on the machine go first.
    pub fn lower_priority(&self) {
        // This fails if the priority is lower already.
        let _ = self.pid().map(|pid| setpriority_pgrp(Some(pid), 15));
    }

    /// Asks the program to stop, and kills it after `grace`. Returns once it and everything that it started have ended.
    pub fn stop(&self, grace: Duration) -> Result {
        let Some(pid) = self.pid() else { return Ok(()) };
        let mut family = HashSet::from([pid]);
        process::add_descendants(&mut family);
        // Here and below, a signal fails only if the process has just ended.
        if !grace.is_zero() {
            let _ = kill_process_group(pid, Signal::TERM).or_else(|_| kill_process(pid, Signal::TERM));
        }
        let started = Instant::now();
        while !family.is_empty() {
            if started.elapsed() > grace + KILL_TIMEOUT {
                return fail(format!("{} (process {}) survived SIGKILL", self.program, pid.as_raw_nonzero()));
            }
            if started.elapsed() >= grace {
                for member in &family {
                    let _ = kill_process(*member, Signal::KILL);
                }
            }
            std::thread::sleep(wait::POLL_INTERVAL);
            process::add_descendants(&mut family);
            family.retain(|member| process::is_alive(*member));
        }
        // A second launcher may have stopped the program at the same time.
        let _ = fs::remove_file(self.dir.join("pid"));
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stop_waits_for_children_that_ignore_sigterm() {
        let dir = tempfile::tempdir().unwrap();
        let daemon = Daemon { program: "sh", dir: dir.path().to_owned() };
        let file = dir.path().join("child");
        daemon
            .start(Command::new("sh").args(["-c", "trap '' TERM; sleep 600 & echo $! >\"$0\"; wait"]).arg(&file))
            .unwrap();
        let read_pid = || Pid::from_raw(files::read(&file).ok()?.parse().ok()?);
        let child = wait::until("the child", || Ok(read_pid())).unwrap();
        assert!(daemon.is_running() && process::is_alive(child));
        daemon.stop(Duration::from_millis(100)).unwrap();
        assert!(!daemon.is_running() && !process::is_alive(child));
    }

    #[test]
    fn ignores_pid_of_another_program() {
        let dir = tempfile::tempdir().unwrap();
        let daemon = Daemon { program: "lectern", dir: dir.path().to_owned() };
        for pid in [&std::process::id().to_string(), "-1", "0", "none"] {
            files::write(&dir.path().join("pid"), pid).unwrap();
            assert!(!daemon.is_running(), "{pid}");
        }
    }
}
