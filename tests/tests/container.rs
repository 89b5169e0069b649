//! Runs the commands of `compose.yaml` as processes, with folders as their volumes.

use std::fs::{self, File};
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::{Command, Stdio};

use lectern_tests::RunResult;
use lectern_tests::cluster::free_net;
use lectern_tests::program::{ChildGuard, bin_dir};
use lectern_tests::wait::{self, TIMEOUT};

const SHARED_VOLUMES: [&str; 3] = ["tokens", "backups", "passphrase"];

struct Compose {
    /// Comes first, so that the processes are killed before their volumes are deleted.
    running: Vec<ChildGuard>,
    folder: tempfile::TempDir,
    net: String,
}

impl Compose {
    fn command(&self, node: u16, args: &[&str]) -> Command {
        let volumes = self.folder.path().join(node.to_string());
        if !volumes.exists() {
            fs::create_dir_all(volumes.join("data")).unwrap();
            for name in SHARED_VOLUMES {
                fs::create_dir_all(self.folder.path().join(name)).unwrap();
                symlink(self.folder.path().join(name), volumes.join(name)).unwrap();
            }
        }
        let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../data/ops/container/lectern-container");
        let mut command = Command::new(script);
        command.args(args).env_clear().stdin(Stdio::null());
        command.env("PATH", format!("{}:/usr/bin:/bin", bin_dir().display())).env("HOME", &volumes);
        command.env("LECTERN_VOLUMES", &volumes).env("LECTERN_HOST", self.name(node));
        command.env("LECTERN_LISTEN_ON", self.name(node));
        command
    }

    fn name(&self, node: u16) -> String {
        format!("{}.{node}", self.net)
    }

    fn run(&self, node: u16, args: &[&str]) -> RunResult {
        RunResult::of(&mut self.command(node, args))
    }

    fn start(&mut self, node: u16, role: &str) {
        let log = File::create(self.folder.path().join(format!("{node}.log"))).unwrap();
        let mut command = self.command(node, &[role, &self.name(node), &(27_600 + 10 * node).to_string()]);
        self.running.push(ChildGuard::spawn(command.stdout(log.try_clone().unwrap()).stderr(log)));
    }

    fn log(&self, node: u16) -> String {
        fs::read_to_string(self.folder.path().join(format!("{node}.log"))).unwrap()
    }

    fn await_health(&self, node: u16) {
        wait::until_ok("a healthy node", TIMEOUT, || match self.run(node, &["has-leader"]).code {
            0 => Ok(()),
            _ => Err(self.log(node)),
        });
    }
}

#[test]
#[ignore = "long drill"]
fn entry_point_founds_joins_backs_up_and_restores() {
    let (net, _claim) = free_net();
    let mut compose = Compose { folder: tempfile::tempdir().unwrap(), net, running: Vec::new() };
    compose.start(1, "first-node");
    compose.start(2, "node");
    compose.await_health(1);
    compose.run(1, &["invite-once", &compose.name(2)]).ok();
    compose.await_health(2);
    assert_ne!(compose.run(1, &["has-backup"]).code, 0);
    compose.run(1, &["back-up"]).ok();
    compose.run(1, &["has-backup"]).ok();

    // An empty volume must not create a second cluster.
    compose.running.clear();
    fs::remove_dir_all(compose.folder.path().join("1")).unwrap();
    compose.start(1, "first-node");
    wait::until_true("the node to wait", || compose.log(1).contains("has no data"));
    compose.running.clear();
    compose.run(1, &["restore"]).ok();
    compose.start(1, "first-node");
    compose.await_health(1);
}
