//! Builds a bundle's environment: the base system plus anything that `setup.sh` installed. An environment is built once
//! and cached by digest. Test runs never modify it.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use lectern_cli::{Error, Result};

use crate::process::{Program, UserMapping, shell};
use crate::sandbox::{Mount, Sandbox};
use crate::system::SystemParts;
use crate::tools::Verified;
use crate::{Bundle, Limits, Machine, StateDir, System, truncate_middle};

/// Network-related environment variables that the runner passes on to `setup.sh`.
const NETWORK_VARIABLES: [&str; 8] = [
    "http_proxy",
    "https_proxy",
    "no_proxy",
    "HTTP_PROXY",
    "HTTPS_PROXY",
    "NO_PROXY",
    "PIP_INDEX_URL",
    "SSL_CERT_FILE",
];
/// The `PATH` inside the sandbox.
pub const PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/run/lectern";
/// Updates the apt package lists, then runs `setup.sh`. The update matches other autograders, whose images already have
/// updated lists when the script runs.
const SETUP_COMMAND: &str =
    "if command -v apt-get >/dev/null; then apt-get -q update; fi; exec bash /autograder/source/setup.sh";

/// A built environment, ready to run tests in.
#[derive(Clone, Debug)]
pub struct Environment {
    folder: PathBuf,
    parts: SystemParts,
    has_layers: bool,
    /// Records what has been verified to work in this environment.
    pub(crate) verified: Arc<Verified>,
}

impl Environment {
    /// Returns the folder for a bundle's environment. The folder may not exist yet.
    pub(crate) fn path(bundle: &Bundle, state: &StateDir, system: &System) -> PathBuf {
        let key = format!("{} {}", bundle.digest, system.version());
        state.path("environments").join(&blake3::hash(key.as_bytes()).to_hex()[..32])
    }

    /// Opens the environment, building it on first use. Building runs `setup.sh`, so the caller must get a person's
    /// approval first.
    pub(crate) fn open(bundle: &Bundle, state: &StateDir, system: &System, machine: &Machine) -> Result<Self> {
        let folder = Self::path(bundle, state, system);
        let environment =
            Self { parts: system.parts(state)?, has_layers: bundle.setup.is_some(), folder, verified: Arc::default() };
        if environment.folder.exists() {
            return Ok(environment);
        }
        let scratch = state.create_scratch()?;
        let staged = Self { folder: scratch.path().join("environment"), ..environment.clone() };
        staged.build(bundle, state, machine, scratch.path())?;
        let io_error = |error| Error::io(&environment.folder, error);
        for part in ["autograder", "home"] {
            state.shift_owners(&staged.folder.join(part)).map_err(io_error)?;
        }
        // The rename fails if another runner has just built the same environment. In that case, use the existing one.
        fs::rename(&staged.folder, &environment.folder)
            .or_else(|error| if environment.folder.exists() { Ok(()) } else { Err(error) })
            .map_err(io_error)?;
        Ok(environment)
    }

    fn build(&self, bundle: &Bundle, state: &StateDir, machine: &Machine, scratch: &Path) -> Result<()> {
        let (autograder, home, temporary) = (self.autograder(), self.home(), scratch.join("tmp"));
        let source = autograder.join("source");
        for folder in [&self.folder, &autograder, &source, &autograder.join("submission"), &home] {
            state.create_folder(folder)?;
        }
        state.create_tmp_folder(&temporary)?;
        state.copy(bundle.folder(), &source, true, &[])?;
        bundle.contract.install(&autograder, state)?;
        if bundle.setup.is_none() {
            return Ok(());
        }
        let mut mounts = self.parts.links.clone();
        for (lower, at) in &self.parts.folders {
            let (upper, work) = (self.layer(at), self.layer(at).with_extension("work"));
            for folder in [&upper, &work] {
                fs::create_dir_all(folder).map_err(|error| Error::io(folder, error))?;
            }
            mounts.push(Mount::Overlay { lower: vec![lower.clone()], upper: Some((upper, work)), at: at.clone() });
        }
        for (from, at) in [(autograder, "/autograder"), (home, "/root"), (temporary, "/tmp")] {
            mounts.push(Mount::Writable { from, at: at.into() });
        }
        let mut sandbox = Sandbox { mounts, variables: variables(), directory: "/autograder".into(), network: true };
        sandbox.variables.extend([
            ("DEBIAN_FRONTEND".into(), "noninteractive".into()),
            ("PIP_BREAK_SYSTEM_PACKAGES".into(), "1".into()),
        ]);
        sandbox
            .variables
            .extend(NETWORK_VARIABLES.iter().filter_map(|name| Some(((*name).to_owned(), std::env::var_os(name)?))));
        let is_root = rustix::process::getuid().is_root();
        if is_root {
            // `setup.sh` runs with the host's user IDs, because packages depend on the owners of system files. The
            // script's folders must therefore belong to root.
            for folder in [self.autograder(), self.home(), scratch.join("tmp")] {
                chown_to_root(&folder).map_err(|error| Error::io(&folder, error))?;
            }
        }
        let ended = Program {
            sandbox: &sandbox,
            command: shell(SETUP_COMMAND),
            input: Vec::new(),
            merge_stderr: true,
            users: if is_root { UserMapping::Identity } else { UserMapping::CurrentUser },
            limits: &Limits::for_setup(),
            scratch_dir: scratch,
        }
        .run(machine.bubblewrap())?;
        let output = truncate_middle(ended.output.text().trim(), 4_000);
        if let Some(reached) = ended.limit_reached {
            return Err(Error::local_file(format!("setup.sh did not end. {reached}\n{output}")));
        }
        if ended.code != 0 {
            let hint = if is_root { "" } else { "\nOnly root can install system packages" };
            return Err(Error::local_file(format!("setup.sh failed with exit code {}:\n{output}{hint}", ended.code)));
        }
        Ok(())
    }

    fn layer(&self, at: &Path) -> PathBuf {
        self.folder.join("layers").join(at.file_name().unwrap_or_default())
    }

    /// Returns the folder that is mounted at `/autograder` during a run.
    pub(crate) fn autograder(&self) -> PathBuf {
        self.folder.join("autograder")
    }

    /// Returns the folder that is mounted at `/root` during a run.
    pub(crate) fn home(&self) -> PathBuf {
        self.folder.join("home")
    }

    /// Returns read-only mounts of the base system, overlaid with the files that `setup.sh` installed.
    pub(crate) fn mounts(&self) -> Vec<Mount> {
        let layers = self.parts.folders.iter().map(|(lower, at)| {
            let installed = self.has_layers.then(|| self.layer(at));
            Mount::Overlay {
                lower: std::iter::once(lower.clone()).chain(installed).collect(),
                upper: None,
                at: at.clone(),
            }
        });
        self.parts.links.iter().cloned().chain(layers).collect()
    }
}

/// Returns the environment variables that every sandboxed program gets.
pub fn variables() -> Vec<(String, std::ffi::OsString)> {
    [("PATH", PATH), ("HOME", "/root"), ("USER", "root"), ("LANG", "C.UTF-8"), ("TERM", "dumb")]
        .map(|(name, value)| (name.to_owned(), value.into()))
        .into()
}

fn chown_to_root(path: &Path) -> std::io::Result<()> {
    if fs::symlink_metadata(path)?.is_dir() {
        for entry in fs::read_dir(path)? {
            chown_to_root(&entry?.path())?;
        }
    }
    std::os::unix::fs::lchown(path, Some(0), Some(0))
}
