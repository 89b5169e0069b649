//! Isolates a run in its own network, mount and PID namespaces. They disappear with the run, however it exits.

use std::process::{Command, Stdio};

/// A script that tries every privileged operation that a run needs. It runs in throwaway namespaces.
const PROBE: &str = "command -v nsenter >/dev/null || { echo 'nsenter is missing' >&2; exit 1; }
mount -t tmpfs none /run
sysctl -qw net.ipv4.conf.all.route_localnet=1
ip netns add probe
ip link add here type veth peer name there netns probe
ip link add hub type bridge";

/// Returns the `unshare` command line that creates the namespaces. If the current user isn't root, the command also
/// creates a user namespace in which that user is root, provided that the system allows it.
pub fn unshare() -> Vec<&'static str> {
    let mut command = vec!["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];
    if !rustix::process::geteuid().is_root() {
        command.extend(["--user", "--map-root-user"]);
    }
    command
}

/// Checks that network namespaces can be created on this machine. Returns the reason if they can't.
pub fn probe() -> Result<(), String> {
    let command = unshare();
    let output = Command::new(command[0]).args(&command[1..]).args(["sh", "-euc", PROBE]).stdin(Stdio::null()).output();
    let output = output.map_err(|error| format!("unshare cannot be run: {error}"))?;
    if output.status.success() {
        return Ok(());
    }
    let stderr = String::from_utf8_lossy(&output.stderr);
    Err(stderr.lines().find(|line| !line.trim().is_empty()).unwrap_or("unshare failed and said nothing").to_owned())
}
