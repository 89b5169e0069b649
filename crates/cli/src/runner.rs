//! `lectern-runner` on this machine, for commands that run tests without the cluster.

use std::io::ErrorKind;
use std::path::PathBuf;
use std::process::Command;

use lectern_proto::v1;

use crate::{Error, Result};

const PROGRAM: &str = "lectern-runner";

/// Makes the command for a subcommand of the runner, with the limits of a checker.
pub fn command(subcommand: &str, limits: Option<v1::CheckLimits>) -> Command {
    let beside = std::env::current_exe().ok().map(|own| own.with_file_name(PROGRAM)).filter(|path| path.is_file());
    let mut command = Command::new(beside.unwrap_or_else(|| PathBuf::from(PROGRAM)));
    command.arg(subcommand).args(options(limits.unwrap_or_default()));
    command
}

/// Runs the command to its end. Returns whether it succeeded; if not, it has said why.
pub async fn succeeds(command: Command) -> Result<bool> {
    match tokio::process::Command::from(command).status().await {
        Ok(status) => Ok(status.success()),
        Err(error) if error.kind() == ErrorKind::NotFound => Err(Error::local_file(format!(
            "{PROGRAM} runs the tests, and it is not installed. Install the package {PROGRAM}, which needs Linux"
        ))),
        Err(error) => Err(Error::io(PROGRAM, error)),
    }
}

/// Writes the limits that are set as options.
fn options(limits: v1::CheckLimits) -> Vec<String> {
    let option = |name: &str, value: u32, unit: &str| (value > 0).then(|| format!("--{name}={value}{unit}"));
    let all = [
        option("cpu", limits.cpu_seconds, "s"),
        option("wall", limits.wall_seconds, "s"),
        option("memory", limits.memory_mib, ""),
        option("processes", limits.processes, ""),
    ];
    all.into_iter().flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_limits_that_are_set_are_passed_on() {
        let limits = v1::CheckLimits { cpu_seconds: 5, memory_mib: 64, ..Default::default() };
        assert_eq!(options(limits), ["--cpu=5s", "--memory=64"]);
    }

    #[tokio::test]
    async fn a_missing_runner_is_named() {
        let error = succeeds(Command::new("/nowhere/lectern-runner")).await.unwrap_err();
        assert!(error.to_string().contains("not installed"), "{error}");
    }
}
