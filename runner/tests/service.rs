//! Tests the runner as operators start it: with a strict umask, and under a service manager.

use std::fs;
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt as _;
use std::os::unix::net::UnixDatagram;
use std::process::{Command, Stdio};
use std::time::Duration;

use crate::common::Fixture;

const RUNNER: &str = env!("CARGO_BIN_EXE_lectern-runner");

#[test]
#[ignore = "needs bubblewrap"]
fn sandbox_works_with_strict_umask() {
    let home = Fixture::new();
    let mut check = Command::new("sh");
    check.args(["-c", r#"umask 077; exec "$0" --state "$1" check"#, RUNNER]).arg(home.path("new/state"));

    let output = check.output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stdout));
}

/// Otherwise the machine's boot waits for the cluster.
#[test]
#[ignore = "needs bubblewrap"]
fn is_ready_while_the_cluster_is_silent() {
    let home = Fixture::new();
    let silent_node = TcpListener::bind("127.0.0.1:0").unwrap();
    let config = format!("nodes = [\"{}\"]\ntoken_file = \"token\"\n", silent_node.local_addr().unwrap());
    fs::write(home.path("runner.toml"), config).unwrap();
    fs::write(home.path("token"), "token\n").unwrap();
    fs::set_permissions(home.path("token"), fs::Permissions::from_mode(0o600)).unwrap();

    let socket = UnixDatagram::bind(home.path("notify")).unwrap();
    socket.set_read_timeout(Some(Duration::from_mins(1))).unwrap();
    let mut serve = Command::new(RUNNER);
    serve.args(["--state", "state", "serve", "--config", "runner.toml"]).current_dir(home.path("."));
    let mut runner = serve.env("NOTIFY_SOCKET", home.path("notify")).stdin(Stdio::null()).spawn().unwrap();

    let mut message = [0; 256];
    let received = socket.recv(&mut message);
    runner.kill().unwrap();
    runner.wait().unwrap();
    assert!(message[..received.unwrap()].starts_with(b"READY=1"));
}
