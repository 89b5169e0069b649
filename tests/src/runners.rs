//! Sets up a runner account and starts real `lectern-runner` processes for a test class.

use std::fs::{File, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use tempfile::TempDir;

use crate::program::{ChildGuard, bin};
use crate::{Class, RunResult};

/// The account and config file that a test's runners share.
pub struct Runners {
    /// The directory for the runners' config and state. It is world-readable because sandboxed programs run as other
    /// users.
    dir: TempDir,
}

/// A runner process, killed on drop.
pub struct Runner(ChildGuard);

impl Runners {
    /// Creates the `runner` account and signs it in with `lectern-runner connect`.
    pub fn connect(class: &Class) -> Self {
        let dir = tempfile::Builder::new().permissions(Permissions::from_mode(0o755)).tempdir().expect("a folder");
        let runners = Self { dir };
        class.admin.run(&["account", "create", "runner", "--name", "Runner", "--runner"]).ok();
        let code = class.file("runner-code", class.admin.issue_code("runner"));
        let mut connect = Command::new(bin("lectern-runner"));
        connect
            .args(["connect", &class.cluster.endpoint(1), "runner", "--config"])
            .arg(runners.path("config/runner.toml"));
        connect.stdin(File::open(code).expect("the code file exists"));
        RunResult::of(&mut connect).ok();
        runners
    }

    /// Returns a path that programs in a sandbox can reach.
    pub fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    /// Starts a runner that checks one submission at a time. Runners with the same name share a state directory.
    pub fn start(&self, class: &Class, name: &str) -> Runner {
        self.start_program(&bin("lectern-runner"), class, name)
    }

    /// Starts `program` as a runner, for example that of an older release.
    pub fn start_program(&self, program: &Path, class: &Class, name: &str) -> Runner {
        let log = File::create(class.cluster.path(&format!("{name}.log"))).expect("writable");
        let mut command = Command::new(program);
        command.arg("--state").arg(self.path(name)).args(["serve", "--jobs", "1", "--config"]);
        command.arg(self.path("config/runner.toml")).stdin(Stdio::null()).stderr(log);
        Runner(ChildGuard::spawn(&mut command))
    }
}

impl Runner {
    /// Returns the process's id.
    pub fn pid(&self) -> u32 {
        self.0.0.id()
    }

    /// Sends SIGTERM and asserts that the runner exits successfully.
    pub fn terminate(mut self) {
        self.0.send_sigterm();
        self.0.assert_success();
    }
}
