//! The environment of a bundle: a system, and what `setup.sh` installed on top of it. It is made once, kept by digest, and
//! never changed by a run.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use lectern_cli::{Error, Result};

use crate::process::{Program, Users, shell};
use crate::sandbox::{Mount, Sandbox};
use crate::system::Parts;
use crate::tools::Verified;
use crate::{Bundle, Limits, Machine, State, System, shortened};

/// Variables of this program that `setup.sh` gets: how to reach the network.
const NETWORK: [&str; 8] = [
    "http_proxy",
    "https_proxy",
    "no_proxy",
    "HTTP_PROXY",
    "HTTPS_PROXY",
    "NO_PROXY",
    "PIP_INDEX_URL",
    "SSL_CERT_FILE",
];
/// The folders that are searched for programs.
pub const PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/run/lectern";
/// Lists the packages, which images of other systems have done before they run `setup.sh`.
const SETUP: &str =
    "if command -v apt-get >/dev/null; then apt-get -q update; fi; exec bash /autograder/source/setup.sh";

/// An environment that is ready.
#[derive(Clone, Debug)]
pub struct Environment {
    folder: PathBuf,
    parts: Parts,
    has_layers: bool,
    /// What is known to work in it.
    pub(crate) verified: Arc<Verified>,
}

impl Environment {
    /// Returns the folder of a bundle's environment, whether it is there or not.
    pub(crate) fn path(bundle: &Bundle, state: &State, system: &System) -> PathBuf {
        let key = format!("{} {}", bundle.digest, system.version());
        state.path("environments").join(&blake3::hash(key.as_bytes()).to_hex()[..32])
    }

    /// Opens the environment, and makes it if it is new. That runs `setup.sh`, which a person must have approved.
    pub(crate) fn open(bundle: &Bundle, state: &State, system: &System, machine: &Machine) -> Result<Self> {
        let folder = Self::path(bundle, state, system);
        let environment =
            Self { parts: system.parts(state)?, has_layers: bundle.setup.is_some(), folder, verified: Arc::default() };
        if environment.folder.exists() {
            return Ok(environment);
        }
        let scratch = state.scratch()?;
        let made = Self { folder: scratch.path().join("environment"), ..environment.clone() };
        made.make(bundle, state, machine, scratch.path())?;
        let trouble = |error| Error::io(&environment.folder, error);
        for part in ["autograder", "home"] {
            state.give(&made.folder.join(part)).map_err(trouble)?;
        }
        // Another runner may have been faster, with the same result.
        fs::rename(&made.folder, &environment.folder)
            .or_else(|error| if environment.folder.exists() { Ok(()) } else { Err(error) })
            .map_err(trouble)?;
        Ok(environment)
    }

    fn make(&self, bundle: &Bundle, state: &State, machine: &Machine, scratch: &Path) -> Result<()> {
        let (autograder, home, temporary) = (self.autograder(), self.home(), scratch.join("tmp"));
        let source = autograder.join("source");
        for folder in [&self.folder, &autograder, &source, &autograder.join("submission"), &home] {
            state.folder(folder)?;
        }
        state.temporary(&temporary)?;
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
            mounts.push(Mount::Layers { lower: vec![lower.clone()], upper: Some((upper, work)), at: at.clone() });
        }
        for (from, at) in [(autograder, "/autograder"), (home, "/root"), (temporary, "/tmp")] {
            mounts.push(Mount::Writable { from, at: at.into() });
        }
        let mut sandbox = Sandbox { mounts, variables: variables(), directory: "/autograder".into(), network: true };
        sandbox.variables.extend([
            ("DEBIAN_FRONTEND".into(), "noninteractive".into()),
            ("PIP_BREAK_SYSTEM_PACKAGES".into(), "1".into()),
        ]);
        sandbox.variables.extend(NETWORK.iter().filter_map(|name| Some(((*name).to_owned(), std::env::var_os(name)?))));
        let is_root = rustix::process::getuid().is_root();
        if is_root {
            // Files of the machine keep their owners, which packages depend on.
            for folder in [self.autograder(), self.home(), scratch.join("tmp")] {
                own_by_root(&folder).map_err(|error| Error::io(&folder, error))?;
            }
        }
        let ended = Program {
            sandbox: &sandbox,
            command: shell(SETUP),
            input: Vec::new(),
            is_merged: true,
            users: if is_root { Users::Same } else { Users::Own },
            limits: &Limits::of_setup(),
            written: scratch,
        }
        .run(machine.bubblewrap())?;
        let said = shortened(ended.output.text().trim(), 4_000);
        if let Some(reached) = ended.reached {
            return Err(Error::local_file(format!("setup.sh did not end. {reached}\n{said}")));
        }
        if ended.code != 0 {
            let hint = if is_root { "" } else { "\nOnly root can install system packages" };
            return Err(Error::local_file(format!("setup.sh failed with exit code {}:\n{said}{hint}", ended.code)));
        }
        Ok(())
    }

    fn layer(&self, at: &Path) -> PathBuf {
        self.folder.join("layers").join(at.file_name().unwrap_or_default())
    }

    /// Returns the folder that is `/autograder` in a run.
    pub(crate) fn autograder(&self) -> PathBuf {
        self.folder.join("autograder")
    }

    /// Returns the folder that is `/root` in a run.
    pub(crate) fn home(&self) -> PathBuf {
        self.folder.join("home")
    }

    /// Returns the system with what was installed, which nothing can change.
    pub(crate) fn mounts(&self) -> Vec<Mount> {
        let layers = self.parts.folders.iter().map(|(lower, at)| {
            let installed = self.has_layers.then(|| self.layer(at));
            Mount::Layers {
                lower: std::iter::once(lower.clone()).chain(installed).collect(),
                upper: None,
                at: at.clone(),
            }
        });
        self.parts.links.iter().cloned().chain(layers).collect()
    }
}

/// Returns the environment variables of every program in a sandbox.
pub fn variables() -> Vec<(String, std::ffi::OsString)> {
    [("PATH", PATH), ("HOME", "/root"), ("USER", "root"), ("LANG", "C.UTF-8"), ("TERM", "dumb")]
        .map(|(name, value)| (name.to_owned(), value.into()))
        .into()
}

fn own_by_root(path: &Path) -> std::io::Result<()> {
    if fs::symlink_metadata(path)?.is_dir() {
        for entry in fs::read_dir(path)? {
            own_by_root(&entry?.path())?;
        }
    }
    std::os::unix::fs::lchown(path, Some(0), Some(0))
}
