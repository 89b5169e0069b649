//! The ways in which the leader fails.

use std::sync::mpsc;
use std::thread::JoinHandle;
use std::time::Duration;

use clap::ValueEnum;
use rustix::process::{Pid, Signal, kill_process};

use crate::BenchResult;

/// How long a node stays frozen before it is killed.
const FREEZE_TIME: Duration = Duration::from_secs(30);

/// What happens to the leader halfway.
#[derive(Clone, Copy, Default, ValueEnum)]
pub enum Failure {
    /// Kill its process, which closes its sockets.
    #[default]
    Kill,
    /// Stop its process, like a lost machine that closes no socket, and kill it 30 seconds later.
    Freeze,
}

impl Failure {
    /// Returns the name in the JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Kill => "kill",
            Self::Freeze => "freeze",
        }
    }
}

/// A stopped process. It is killed after `FREEZE_TIME`, or when this is dropped.
pub struct Frozen {
    kill_now: mpsc::Sender<()>,
    killer: Option<JoinHandle<()>>,
}

impl Frozen {
    /// Stops a child process. Drop the result before waiting for the child, because its id may then be reused.
    pub fn freeze(process: u32) -> BenchResult<Self> {
        let pid = Pid::from_raw(i32::try_from(process)?).ok_or("the node has no process id")?;
        kill_process(pid, Signal::STOP)?;

        let (kill_now, dropped) = mpsc::channel();
        let killer = std::thread::spawn(move || {
            let _ = dropped.recv_timeout(FREEZE_TIME);
            // This only fails if the process is already gone.
            let _ = kill_process(pid, Signal::KILL);
        });
        Ok(Self { kill_now, killer: Some(killer) })
    }
}

impl Drop for Frozen {
    fn drop(&mut self) {
        let _ = self.kill_now.send(());
        if let Some(killer) = self.killer.take() {
            let _ = killer.join();
        }
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::process::ExitStatusExt as _;
    use std::process::Command;

    use super::*;

    #[test]
    fn dropping_kills_the_frozen_process() {
        let mut child = Command::new("sleep").arg("60").spawn().unwrap();
        drop(Frozen::freeze(child.id()));
        assert_eq!(child.wait().unwrap().signal(), Some(Signal::KILL.as_raw()));
    }
}
