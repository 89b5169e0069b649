//! Tests installing Lectern with `setup` and `join`. Each machine is simulated by a folder (`--root`) and a loopback
//! address.

use std::collections::BTreeMap;
use std::fs;
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use lectern_client::{Client, ClientOptions};
use lectern_tests::cluster::free_net;
use lectern_tests::program::{ChildGuard, bin};
use lectern_tests::wait::{self, TIMEOUT};
use lectern_tests::{Person, RunResult};
use serde_json::Value;

/// The exit code of `setup` or `join` when a test interrupts it with `LECTERN_FAULT_SETUP_AFTER`.
const INTERRUPTED: i32 = 137;

/// The simulated machines of one Lectern installation, numbered from 1.
struct Site {
    /// Comes first, so that the processes are killed before their folders are deleted.
    running: BTreeMap<u8, ChildGuard>,
    folder: tempfile::TempDir,
    net: String,
    _claim: TcpListener,
}

impl Site {
    fn new() -> Self {
        let (net, claim) = free_net();
        Self { folder: tempfile::tempdir().unwrap(), net, _claim: claim, running: BTreeMap::new() }
    }

    /// Sets up and starts a one-node cluster on machine 1. Returns the site and the JSON output of `setup`.
    fn with_cluster() -> (Self, Value) {
        let mut site = Self::new();
        let result = site.run(&site.setup(1)).json();
        site.start_node(1);
        (site, result)
    }

    fn host(&self, machine: u8) -> String {
        format!("{}.{machine}", self.net)
    }

    fn path(&self, machine: u8, path: &str) -> PathBuf {
        self.folder.path().join(machine.to_string()).join(path)
    }

    fn read(&self, machine: u8, path: &str) -> String {
        fs::read_to_string(self.path(machine, path)).unwrap()
    }

    fn command(&self, line: &str) -> Command {
        let (program, args) = line.split_once(' ').unwrap();
        let mut command = Command::new(bin(program));
        command.args(args.split(' ')).env_clear().env("HOME", self.folder.path());
        command.current_dir(self.folder.path()).stdin(Stdio::null());
        command
    }

    fn run(&self, line: &str) -> RunResult {
        RunResult::new(line.into(), self.command(line).output().unwrap())
    }

    /// Runs the command `line` once for each setup step named in `steps`, and interrupts each run after its step.
    /// Returns the combined standard output.
    fn interrupt(&self, line: &str, steps: &str) -> String {
        let mut printed = String::new();
        for step in steps.split_whitespace() {
            let output = self.command(line).env("LECTERN_FAULT_SETUP_AFTER", step).output().unwrap();
            let result = RunResult::new(line.into(), output);
            assert_eq!(result.code, INTERRUPTED, "{step}: {result:?}");
            printed += &result.stdout;
        }
        printed
    }

    fn node_options(&self, machine: u8) -> String {
        format!("--host {0} --listen {0} --root {machine} --trust-clock --json", self.host(machine))
    }

    fn setup(&self, machine: u8) -> String {
        format!("lectern-server setup {}", self.node_options(machine))
    }

    fn join(&self, machine: u8, token: &str) -> String {
        format!("lectern-server join {token} {}", self.node_options(machine))
    }

    /// Runs `lectern-monitor` on a machine that hosts a node.
    fn monitor(&self, machine: u8, args: &str) -> RunResult {
        self.run(&format!("lectern-monitor --node-dir {machine}/var/lib/lectern --json {args}"))
    }

    /// Asks the node on machine `from` for a token that lets `machine` join. `kind` is `node`, `runner` or `tutor`.
    fn add(&self, from: u8, kind: &str, machine: u8) -> String {
        wait::until_ok("a token", TIMEOUT, || {
            let result = self.monitor(from, &format!("add {kind} {}", self.host(machine)));
            if result.code == 0 { Ok(result.json()["token"].as_str().unwrap().to_owned()) } else { Err(result.stderr) }
        })
    }

    fn start(&mut self, machine: u8, line: &str) {
        let child = ChildGuard::spawn(self.command(line).stdout(Stdio::null()).stderr(Stdio::null()));
        self.running.insert(machine, child);
    }

    fn start_node(&mut self, machine: u8) {
        self.start(machine, &format!("lectern-server run --config {machine}/etc/lectern/server.toml"));
        self.monitor(machine, "status --wait-leader 5m").ok();
    }

    fn kill(&mut self, machine: u8) {
        self.running.remove(&machine);
    }

    /// Runs `lectern-monitor doctor` until its first finding for `check` has the severity `level`, such as `warning`.
    /// Returns the finding's message.
    fn await_finding(&self, check: &str, level: &str) -> String {
        wait::until_ok("a finding", TIMEOUT, || {
            let result = self.monitor(1, "doctor");
            let report: Value = serde_json::from_str(&result.stdout).map_err(|_| result.stderr.clone())?;
            assert_eq!(result.code, i32::from(report["problems"] != 0), "{result:?}");
            let finding = report["findings"].as_array().unwrap().iter().find(|it| it["check"] == check).unwrap();
            if finding["level"] == level { Ok(finding["message"].to_string()) } else { Err(finding.to_string()) }
        })
    }

    /// Runs `whoami` with the access token in `token_file`. Returns its output, or `None` if the cluster refuses the
    /// token.
    fn whoami(&self, cluster: &Value, token_file: &str) -> Option<String> {
        let address = cluster["address"].as_str().unwrap();
        let result = self.run(&format!("lectern-student --endpoint {address} --token-file {token_file} whoami --json"));
        (result.code == 0).then_some(result.stdout)
    }
}

#[track_caller]
fn assert_refused(result: &RunResult, message: &str) {
    assert!(result.code != 0 && result.stderr.contains(message), "{result:?}");
}

#[test]
#[ignore = "slow"]
fn interrupted_setup_can_be_resumed() {
    let mut site = Site::new();
    let setup = site.setup(1);
    assert!(site.run(&format!("{setup} --dry-run")).ok().stderr.contains("etc/lectern/server.toml"));
    assert!(!site.path(1, "").exists());

    let steps = "folders admin-code genesis.json log ca.key ca.pem node.key node.pem monitor.key monitor.pem nodes \
                 server.toml backup-passphrase repository backup.env printed";
    let printed: Value = serde_json::from_str(&site.interrupt(&setup, steps)).unwrap();
    let cluster = site.run(&setup).json();
    assert_eq!(cluster, printed);
    for secret in ["var/lib/lectern/tls/ca.key", "var/lib/lectern/tls/node.key", "etc/lectern/backup-passphrase"] {
        assert_eq!(fs::metadata(site.path(1, secret)).unwrap().permissions().mode() & 0o077, 0, "{secret}");
    }

    // Running `setup` again once the node is up makes the first backup. It doesn't show the administrator's one-time
    // code a second time.
    site.start_node(1);
    site.await_finding("backups", "problem");
    site.interrupt(&setup, "backup");
    let again = site.run(&setup).json();
    assert!(again["admin_code"].is_null() && again["address"] == cluster["address"], "{again}");
    assert!(site.await_finding("backups", "warning").contains("same disk"));

    let admin = Person::new("lectern-instructor", &site.path(9, ""), cluster["address"].as_str().unwrap());
    let input = format!("{}\ncorrect horse battery\n", cluster["admin_code"].as_str().unwrap());
    admin.run_with_input(&["activate", "admin", "--code-stdin", "--password-stdin"], &input).ok();
}

#[test]
#[ignore = "slow"]
fn setup_refuses_to_overwrite_existing_installation() {
    let (mut site, _) = Site::with_cluster();
    assert_refused(&site.run("lectern-server setup --host other.example.org --root 1"), "differs from --host");
    assert_refused(&site.run(&site.setup(1).replace("--root 1", "--root 2")), "cannot listen");

    // If the CA is missing, `setup` must refuse to create a new one, because that would lock everybody out.
    site.kill(1);
    fs::remove_dir_all(site.path(1, "var/lib/lectern/tls")).unwrap();
    assert_refused(&site.run(&site.setup(1)), "but not the cluster's CA");

    let by_hand = include_str!("../../data/ops/examples/server.toml");
    fs::write(site.path(1, "etc/lectern/server.toml"), by_hand).unwrap();
    assert_refused(&site.run(&site.setup(1)), "was not written by this command");
    assert_eq!(site.read(1, "etc/lectern/server.toml"), by_hand);
}

#[test]
#[ignore = "slow"]
fn setup_creates_no_cluster_after_a_lost_disk() {
    let (mut site, old) = Site::with_cluster();
    let setup = site.setup(1);
    site.run(&setup).ok();
    site.kill(1);
    fs::remove_dir_all(site.path(1, "var/lib/lectern")).unwrap();
    assert_refused(&site.run(&setup), "holds a cluster's backups");
    assert_refused(&site.run(&format!("{setup} --backup-to elsewhere")), "is left from a node");
    assert_ne!(site.run(&format!("{setup} --new-cluster")).json()["cluster_id"], old["cluster_id"]);
}

#[test]
#[ignore = "slow"]
fn renamed_node_gets_a_new_certificate() {
    let (mut site, _) = Site::with_cluster();
    site.kill(1);
    let path = "etc/lectern/server.toml";
    let config = site.read(1, path).replace(&site.host(1), &site.host(2));
    fs::write(site.path(1, path), config).unwrap();
    site.run(&site.setup(2).replace("--root 2", "--root 1")).ok();
    let chain = lectern_tls::read_certificates(&site.path(1, "var/lib/lectern/tls/node.pem")).unwrap();
    assert_eq!([1, 2].map(|machine| lectern_tls::lacks_host(&chain[0], &site.host(machine))), [true, false]);
}

#[test]
#[ignore = "slow"]
fn setup_accepts_node_restored_from_backup() {
    let (mut site, old) = Site::with_cluster();
    site.run(&site.setup(1)).ok();
    site.kill(1);
    let passphrase = "1/etc/lectern/backup-passphrase";
    site.run(&format!(
        "lectern-server restore --from 1/var/backups/lectern --passphrase-file {passphrase} --data 2/var/lib/lectern \
         --member 1={0}:7601,{0}:7600",
        site.host(2)
    ))
    .ok();
    let new = site.run(&site.setup(2)).json();
    assert!(new["cluster_id"] != old["cluster_id"] && new["admin_code"].is_null(), "{new}");
    site.start_node(2);
    site.run(&site.join(3, &site.add(2, "node", 3))).ok();
}

#[test]
#[ignore = "slow"]
fn interrupted_node_join_can_be_resumed() {
    let (mut site, _) = Site::with_cluster();
    let token = site.add(1, "node", 2);
    let join = site.join(2, &token);
    site.interrupt(&join, "folders incarnation admitted ca.key");
    assert_refused(&site.run(&site.setup(2)), "has begun to join");
    site.interrupt(&join, "ca.pem joined.json log node.key node.pem monitor.key monitor.pem nodes server.toml");
    assert_eq!(site.run(&join).json()["node"], 2);
    assert_ne!(site.read(2, "var/lib/lectern/tls/node.key"), site.read(1, "var/lib/lectern/tls/node.key"));
    site.start_node(2);
    assert_eq!(site.run(&join).json()["node"], 2);
    assert_refused(&site.run(&site.join(3, &token)), "used up");
}

#[test]
#[ignore = "slow"]
fn losing_first_machine_cuts_off_nobody() {
    let (mut site, first) = Site::with_cluster();
    for machine in [2, 3] {
        site.run(&site.join(machine, &site.add(1, "node", machine))).ok();
        site.start_node(machine);
    }
    for node in [2, 3] {
        site.monitor(1, &format!("members await {node} --as voter")).ok();
    }
    let address = site.monitor(1, "address").json()["address"].as_str().unwrap().to_owned();
    // A tutor or a runner that joined when there was only one node.
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let members = site.path(8, "members");
    let start_worker = || {
        let _context = runtime.enter();
        let client = Client::connect(ClientOptions::new([first["address"].as_str().unwrap()])).unwrap();
        client.remember_members(members.clone());
        client
    };
    start_worker();
    wait::until_true("the members to be saved", || members.exists());
    site.kill(1);
    fs::remove_dir_all(site.path(1, "")).unwrap();
    let worker = start_worker();
    wait::until_ok("the worker to find a node", TIMEOUT, || runtime.block_on(worker.status()));
    site.run(&format!("lectern-student connect {address} --timeout 5m")).ok();
    assert_eq!(site.run(&site.join(4, &site.add(2, "node", 4))).json()["node"], 4);
    site.start_node(4);
    site.monitor(4, "members await 4").ok();
}

#[test]
#[ignore = "slow"]
fn joining_with_invalid_token_is_refused() {
    let (site, _) = Site::with_cluster();
    let token = site.add(1, "node", 2);
    let (secret, contacts) = token.split_once('@').unwrap();
    let other_ca = format!("{}{}@{contacts}", &secret[..secret.len() - 64], "ab".repeat(32));
    assert_refused(&site.run(&site.join(2, &other_ca)), "certificate is not accepted");
    assert_refused(&site.run(&site.join(2, &token[..100])), "not a join token");
    assert_refused(&site.run(&format!("lectern-runner join {token} --root 2")), "is for a node");
    assert_refused(&site.run(&site.join(2, &site.add(1, "runner", 2))), "is for a runner");

    let expired = site.monitor(1, &format!("add node {} --expires 1ms", site.host(2))).json();
    assert_refused(&site.run(&site.join(2, expired["token"].as_str().unwrap())), "has expired");
    assert!(!site.path(2, "var/lib/lectern/tls").exists() && !site.path(2, "etc/lectern/server.toml").exists());
    site.run(&site.join(2, &token)).ok();
}

#[test]
#[ignore = "slow"]
fn interrupted_tutor_join_can_be_resumed() {
    let (mut site, _) = Site::with_cluster();
    let (token, host) = (site.add(1, "tutor", 2), site.host(2));
    let join = format!("lectern-tutor join {token} --listen {host} --root 2");
    site.interrupt(&join, "folders join-seed tutor.key admitted ca.pem tutor.pem tutor.toml token");
    site.run(&join).ok();
    assert_refused(&site.run(&format!("lectern-tutor join {token} --root 3")), "used up");
    assert!(site.await_finding("tutors", "problem").contains("is not running"));

    let path = "etc/lectern-tutor/tutor.toml";
    let config = site.read(2, path).replace("[ollama]", &format!("[ollama]\nurl = 'http://{host}:11434'"));
    fs::write(site.path(2, path), config).unwrap();
    site.start(2, &format!("lectern-tutor run --config 2/{path}"));
    site.await_finding("tutors", "ok");
    site.kill(2);
    assert!(site.await_finding("tutors", "problem").contains("can't be reached"));
}

#[test]
#[ignore = "slow"]
fn interrupted_runner_join_can_be_resumed() {
    let (site, cluster) = Site::with_cluster();
    let join = |machine: u8, token: &str| format!("lectern-runner join {token} --root {machine}");
    let token = site.add(1, "runner", 2);
    site.interrupt(&join(2, &token), "folders join-seed admitted runner.toml token");
    site.run(&join(2, &token)).ok();
    let whoami = |machine: u8| site.whoami(&cluster, &format!("{machine}/etc/lectern-runner/token"));
    assert!(whoami(2).unwrap().contains(&format!("runner-{}", site.host(2))));
    assert_refused(&site.run(&join(3, &token)), "used up");

    // A machine that joins under the same host name replaces the earlier one.
    site.run(&join(3, &site.add(1, "runner", 2))).ok();
    assert!(whoami(2).is_none() && whoami(3).is_some());
}
