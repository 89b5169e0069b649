//! Runs the demo's launcher, which owns the nodes' processes. A real cluster has no launcher, so the monitor can't kill
//! or isolate its nodes.

use std::io;
use std::path::PathBuf;
use std::process::{Output, Stdio};

use lectern_tui_kit::remote::Failure;
use tokio::io::{AsyncBufReadExt as _, BufReader};
use tokio::process::Command;
use tokio::sync::Notify;

/// Something that the launcher can do to the demo's cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DemoCommand {
    Kill(u64),
    Isolate(u64),
    Restart(u64),
    Heal,
    Add,
}

/// The launcher of the demo in a folder.
pub struct Launcher {
    dir: PathBuf,
    stop_class: Notify,
}

impl Launcher {
    pub fn new(dir: PathBuf) -> Self {
        Self { dir, stop_class: Notify::new() }
    }

    fn command(&self, first_argument: &str) -> io::Result<Command> {
        let mut command = Command::new(std::env::current_exe()?.with_file_name("lectern-demo"));
        command.args([first_argument, "--dir"]).arg(&self.dir).env_remove("QUIET");
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        Ok(command)
    }

    /// Runs a command, and returns the launcher's report.
    pub async fn run(&self, command: DemoCommand) -> Result<String, Failure> {
        let (verb, node) = match command {
            DemoCommand::Kill(node) => ("kill", Some(node)),
            DemoCommand::Isolate(node) => ("isolate", Some(node)),
            DemoCommand::Restart(node) => ("restart", Some(node)),
            DemoCommand::Heal => ("heal", None),
            DemoCommand::Add => ("add", None),
        };
        let output = async { self.command("cluster")?.arg(verb).args(node.map(|it| it.to_string())).output().await };
        report(output.await)
    }

    /// Has the class submit until [`Self::stop_class`] or the launcher's time limit. Returns the last line of progress,
    /// which says whether anything was lost.
    pub async fn run_class(&self, progress: impl Fn(String)) -> Result<String, Failure> {
        let mut last = String::new();
        let output = async {
            let mut child = self.command("--submit")?.kill_on_drop(true).spawn()?;
            let mut lines = BufReader::new(child.stdout.take().expect("the output is piped")).lines();
            loop {
                tokio::select! {
                    () = self.stop_class.notified() => drop(child.stdin.take()),
                    line = lines.next_line() => {
                        let Some(line) = line? else { return child.wait_with_output().await };
                        last.clone_from(&line);
                        progress(line);
                    }
                }
            }
        };
        report(output.await)?;
        Ok(last)
    }

    pub fn stop_class(&self) {
        self.stop_class.notify_one();
    }
}

fn report(output: io::Result<Output>) -> Result<String, Failure> {
    let output = output.map_err(|error| Failure::local(format!("cannot run lectern-demo: {error}")))?;
    let said = String::from_utf8_lossy(&output.stderr);
    if output.status.success() {
        return Ok(said.lines().last().unwrap_or_default().to_owned());
    }
    Err(Failure::local(said.split_once("error: ").map_or("lectern-demo has stopped", |(_, why)| why.trim())))
}
