//! The supervisor, which executes the chaos run in a child process. The child gets its own namespaces if the system
//! allows them.
//!
//! The child stops when its standard input closes, so it shuts down cleanly even if the supervisor is interrupted or
//! killed. The supervisor kills any processes that the child leaves behind.

use std::env;
use std::process::{ExitCode, Stdio};
use std::time::Duration;

use rustix::process::{Pid, Signal, kill_process_group};
use tokio::process::{Child, Command};
use tokio::signal::unix::{SignalKind, signal};

use crate::chaos::isolation;
use crate::chaos::options::Options;

/// The environment variable that marks a process as the child. Its value is `namespaces` or `plain`.
pub const CHILD_MODE_ENV: &str = "LECTERN_CHAOS_INSIDE";
/// How long an interrupted run may take to shut down before it is killed.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(20);
/// The exit code that shells use for a program ended by SIGINT.
const INTERRUPTED: u8 = 130;

/// Runs the child process to completion and returns its exit code.
#[tokio::main(flavor = "current_thread")]
pub async fn supervise(options: &Options, seed: u64) -> ExitCode {
    match run_child(options, seed).await {
        Ok(code) => ExitCode::from(code),
        Err(error) => {
            eprintln!("error: the run could not be started: {error}");
            ExitCode::from(2)
        }
    }
}

async fn run_child(options: &Options, seed: u64) -> std::io::Result<u8> {
    let mut interrupts = [SignalKind::interrupt(), SignalKind::terminate(), SignalKind::hangup()]
        .into_iter()
        .map(signal)
        .collect::<std::io::Result<Vec<_>>>()?;
    let mut child = command(options, seed)?.spawn()?;
    let child_stdin = child.stdin.take();
    let group = child.id().and_then(|id| i32::try_from(id).ok()).and_then(Pid::from_raw);
    let [interrupt, terminate, hangup] = &mut interrupts[..] else {
        unreachable!("three signal handlers were registered")
    };
    let status = tokio::select! {
        status = child.wait() => Some(status?),
        _ = interrupt.recv() => None,
        _ = terminate.recv() => None,
        _ = hangup.recv() => None,
    };
    let code = if let Some(status) = status {
        status.code().and_then(|code| u8::try_from(code).ok()).unwrap_or(2)
    } else {
        eprintln!("interrupted: ending the run");
        drop(child_stdin);
        wait_or_kill(&mut child).await;
        INTERRUPTED
    };
    if let Some(group) = group {
        // The process group is empty unless the child died before it could stop its own children.
        let _ = kill_process_group(group, Signal::KILL);
    }
    Ok(code)
}

async fn wait_or_kill(child: &mut Child) {
    if tokio::time::timeout(SHUTDOWN_TIMEOUT, child.wait()).await.is_err() {
        eprintln!("the run did not end in {SHUTDOWN_TIMEOUT:?} and is killed");
        // The child may have exited in the meantime.
        let _ = child.kill().await;
    }
}

fn command(options: &Options, seed: u64) -> std::io::Result<Command> {
    let current_exe = env::current_exe()?;
    let namespace_support = if options.no_namespaces { Err("told to do without".into()) } else { isolation::probe() };
    let (mut command, mode) = match namespace_support {
        Ok(()) => {
            let unshare_args = isolation::unshare();
            let mut command = Command::new(unshare_args[0]);
            // Process 1 of the namespace inherits an orphan from every sandbox. Make it a shell, which reaps them.
            // Otherwise a long run would use up the machine's process ids. `exit` keeps the shell from calling exec.
            command.args(&unshare_args[1..]).args(["sh", "-c", r#""$@"; exit"#, "sh"]).arg(current_exe);
            (command, "namespaces")
        }
        Err(why) => {
            eprintln!("note: no network namespaces ({why}): partitions through proxies, no packet loss, no full disk");
            (Command::new(current_exe), "plain")
        }
    };
    if options.seed.is_none() {
        command.args(["--seed", &seed.to_string()]);
    }
    command.args(env::args_os().skip(1)).env(CHILD_MODE_ENV, mode).stdin(Stdio::piped()).process_group(0);
    Ok(command)
}
