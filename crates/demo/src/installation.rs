//! Finds the programs and the default folders, in a checkout or in an installation.

use std::env;
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use etcetera::BaseStrategy as _;

use crate::error::{At as _, Result, fail};

/// Settings that the user may have exported for another cluster.
pub const FOREIGN_VARIABLES: [&str; 8] = [
    "LECTERN_CA",
    "LECTERN_CERT",
    "LECTERN_ENDPOINTS",
    "LECTERN_KEY",
    "LECTERN_OPERATOR",
    "LECTERN_OPERATOR_KEY",
    "LECTERN_PROFILE",
    "LECTERN_TOKEN",
];

/// Where the launcher runs from.
#[derive(Clone)]
pub struct Installation {
    /// The folder of the programs.
    pub bin: PathBuf,
    /// The checkout whose script started the launcher.
    pub checkout: Option<PathBuf>,
}

impl Installation {
    pub fn find() -> Result<Self> {
        let mut bin = env::current_exe().and_then(|path| path.canonicalize()).at("lectern-demo")?;
        bin.pop();
        Ok(Self { bin, checkout: env::var_os("LECTERN_DEMO_CHECKOUT").filter(|it| !it.is_empty()).map(PathBuf::from) })
    }

    /// Returns the folder that holds the default folders of the demo and the cluster.
    pub fn run_dir(&self) -> PathBuf {
        if let Some(checkout) = &self.checkout {
            return checkout.join("data/run");
        }
        let state = etcetera::base_strategy::Xdg::new().ok().and_then(|dirs| dirs.state_dir());
        state.unwrap_or_default().join("lectern")
    }

    /// Returns how the user starts `tool`, which is `demo` or `cluster`.
    pub fn name_of(&self, tool: &str) -> String {
        match (&self.checkout, tool) {
            (Some(_), _) => format!("scripts/{tool}"),
            (None, "demo") => "lectern-demo".into(),
            (None, _) => format!("lectern-demo {tool}"),
        }
    }

    /// Returns the command line that runs `tool` with `arguments` on the folder `dir`.
    pub fn hint(&self, tool: &str, arguments: &str, dir: &Path) -> String {
        let line = format!("{} {arguments}", self.name_of(tool)).trim_end().to_owned();
        if dir == self.run_dir().join(tool) {
            return line;
        }
        format!("{line} --dir {}", shell_words::quote(&dir.to_string_lossy()))
    }

    /// Returns the path of a program, or says how to get it.
    pub fn path(&self, program: &str) -> Result<PathBuf> {
        let path = self.bin.join(program);
        if path.is_file() {
            return Ok(path);
        }
        let remedy = if self.checkout.is_some() { "run `cargo build`" } else { "install it beside lectern-demo" };
        fail(format!("{program} is missing from {}; {remedy}", self.bin.display()))
    }

    /// Returns a command for one of Lectern's programs.
    pub fn command(&self, program: &str) -> Result<Command> {
        let mut command = Command::new(self.path(program)?);
        for variable in FOREIGN_VARIABLES {
            command.env_remove(variable);
        }
        Ok(command)
    }

    /// `cargo run` builds only the launcher. In that case, replaces this process with the script of `tool`, which
    /// builds the other programs and starts the launcher again.
    pub fn build_if_run_by_cargo(&self, tool: &str, arguments: &[std::ffi::OsString]) -> Result {
        let is_cargo_run = env::var_os("CARGO_PKG_NAME").is_some_and(|name| name == env!("CARGO_PKG_NAME"));
        let Some(package) = env::var_os("CARGO_MANIFEST_DIR").filter(|_| is_cargo_run) else { return Ok(()) };
        let script = Path::new(&package).join("../../scripts").join(tool);
        let mut command = Command::new(&script);
        // Some build scripts watch these variables, so cargo would build their dependents again.
        for (name, _) in env::vars_os() {
            if ["CARGO_PKG_", "CARGO_MANIFEST_", "OUT_DIR"].iter().any(|it| name.to_string_lossy().starts_with(it)) {
                command.env_remove(name);
            }
        }
        // Cargo has passed on the script's last choice of RocksDB, which the script would take for the user's own.
        if env::var_os("LECTERN_ROCKSDB_FILE").is_some() {
            command.env_remove("LECTERN_ROCKSDB_FILE").env_remove("ROCKSDB_LIB_DIR");
        }
        command.envs(self.bin.parent().map(|target| ("CARGO_TARGET_DIR", target)));
        command.envs(self.bin.file_name().filter(|name| *name != "debug").map(|profile| ("BUILD_PROFILE", profile)));
        Err(command.args(arguments).exec()).at(script)
    }
}
