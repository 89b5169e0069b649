//! A process group that can't outlive the runner, even if the runner is killed.
//!
//! bubblewrap's `--die-with-parent` only works once a sandbox has started. If the runner dies earlier, the sandbox
//! starts anyway, or half of it waits for ever for the other half.

use std::io;
use std::os::unix::process::CommandExt as _;
use std::process::{Child, Command, Stdio};

/// Waits for the end of its input, which comes when the runner closes the pipe or dies, and kills its own group.
const GUARD_SCRIPT: &str = "read -r _; kill -s KILL 0";

/// A new process group. Its processes are killed on drop, or when this process ends.
pub(crate) struct ProcessGroup {
    /// The group's leader.
    guard: Child,
}

impl ProcessGroup {
    pub(crate) fn new() -> io::Result<Self> {
        let mut command = Command::new("/bin/sh");
        command.args(["-c", GUARD_SCRIPT]).current_dir("/").process_group(0);
        command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());

        Ok(Self { guard: command.spawn()? })
    }

    /// Makes `command` start in this group.
    pub(crate) fn include(&self, command: &mut Command) {
        command.process_group(self.guard.id().cast_signed());
    }
}

impl Drop for ProcessGroup {
    fn drop(&mut self) {
        // `wait` closes the guard's input first.
        let _killed = self.guard.wait();
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::process::ExitStatusExt as _;

    use super::*;

    #[test]
    fn closing_the_pipe_kills_the_group() {
        let mut group = ProcessGroup::new().unwrap();
        let mut command = Command::new("sleep");
        group.include(command.arg("60"));
        let mut child = command.spawn().unwrap();

        // The kernel does the same when the runner dies.
        drop(group.guard.stdin.take());

        assert_eq!(child.wait().unwrap().signal(), Some(9));
    }
}
