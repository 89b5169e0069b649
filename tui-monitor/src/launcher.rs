//! Has the demo's launcher break and repair its cluster. A real cluster has no launcher, so the monitor can't kill or
//! isolate its nodes.

use lectern_tui_kit::demo::Launcher;
use lectern_tui_kit::remote::Failure;
use tokio::sync::{Mutex, Notify};

/// Returns true if the demo or its shell started this program. Only the former gives it a launcher.
pub fn is_demo() -> bool {
    Launcher::find().is_some() || std::env::var_os("LECTERN_DEMO_SHELL").is_some_and(|value| !value.is_empty())
}

/// Something that the launcher can do to the demo's cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DemoCommand {
    Kill(u64),
    Isolate(u64),
    Restart(u64),
    Heal,
    Add,
}

/// The demo's nodes and its class.
pub struct DemoCluster {
    launcher: Launcher,
    stop_class: Notify,
    /// Keeps killing, isolating and healing in the order of their keys.
    faults: Mutex<()>,
    /// Makes a new node wait until the previous one has joined.
    joining: Mutex<()>,
}

impl DemoCluster {
    pub fn new(launcher: Launcher) -> Self {
        Self { launcher, stop_class: Notify::new(), faults: Mutex::new(()), joining: Mutex::new(()) }
    }

    /// Runs a command, and returns the launcher's report.
    pub async fn run(&self, command: DemoCommand) -> Result<String, Failure> {
        let (verb, node, _turn) = match command {
            DemoCommand::Kill(node) => ("kill", Some(node), Some(self.faults.lock().await)),
            DemoCommand::Restart(node) => {
                // A dying node still holds its files, so wait for the kill. Don't keep the turn, because a restart
                // waits for a quorum, which may need the next key.
                drop(self.faults.lock().await);
                ("restart", Some(node), None)
            }
            DemoCommand::Isolate(node) => ("isolate", Some(node), Some(self.faults.lock().await)),
            DemoCommand::Heal => ("heal", None, Some(self.faults.lock().await)),
            DemoCommand::Add => ("add", None, Some(self.joining.lock().await)),
        };

        let node = node.map(|number| number.to_string());
        let mut arguments = vec!["cluster", verb];
        arguments.extend(node.as_deref());
        self.launcher.run(&arguments).await
    }

    /// Has the class submit until [`Self::stop_class`] or the launcher's time limit. Returns the last line of progress,
    /// which says whether anything was lost.
    pub async fn run_class(&self, progress: impl Fn(String)) -> Result<String, Failure> {
        self.launcher.follow("--submit", &self.stop_class, progress).await
    }

    pub fn stop_class(&self) {
        self.stop_class.notify_one();
    }
}
