//! Builds the environment (the file system) that a test bundle runs in. Each runner builds it once, and test runs never
//! modify it.
//!
//! An environment is a base system with up to two layers. The first has everything that `setup.sh` wrote, and the
//! system packages that the tests install. The second has the package managers' caches ([`caches`]), or a
//! project's [`dependencies`]. Building either
//! layer uses the network, so it needs a person's approval. Corrected tests can reuse both ([`correction`]).
//!
//! Start reading at `Environment::open`.

mod base_system;
mod caches;
mod correction;
mod dependencies;
pub(crate) mod requirements;

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use lectern_frontend::session::{Error, Result};

use crate::contracts::bundle::{Bundle, folder_digest};
use crate::contracts::{Contract, junit};
use crate::environment::cache;
use crate::environment::layers::{Environment, LAYERS};
use crate::environment::network::hide_passwords;
use crate::environment::root::{Layer, Root};
use crate::environment::runner::Runner;
use crate::environment::state::StateDir;
use crate::environment::system::System;
use crate::sandbox::Mount;
use crate::sandbox::capture::truncate_middle;
use crate::sandbox::limits::Limits;
use crate::sandbox::process::{UserMapping, shell};
pub use correction::Correction;

/// A script that updates apt's package lists, runs the setup script `$0`, and installs the packages given as arguments.
/// The update is for setup scripts written for other autograders, whose images include those lists. A package that
/// fails to install is ignored here, and is reported as a failed download when the tests ask for it.
///
/// Also creates `/gradescope`, because setup scripts that restrict permissions expect that folder.
///
/// The setup script starts in `/autograder`, but some expect to start in `/`. So what it creates gets a link there.
const SETUP_COMMAND: &str = r#"if command -v apt-get >/dev/null; then apt-get -q update; fi
mkdir -p /gradescope 2>/dev/null
bash "$0" || exit
for path in /autograder/*; do
    name=${path##*/}
    case $name in source | submission | results | run_autograder) continue ;; esac
    [ -e "/$name" ] || ln -s "$path" "/$name" 2>/dev/null
done
for package; do dpkg -s "$package" >/dev/null 2>&1 || apt-get -qy install "$package"; done
exit 0"#;

impl Runner {
    /// Returns the `setup.sh` that [`Runner::environment`] would run, or `None` if no setup is needed. The script has
    /// network access, so a person must approve it first.
    pub fn pending_setup<'b>(&self, bundle: &'b Bundle, system: &System) -> Option<&'b str> {
        let is_built = cache::is_usable(self.state(), &Environment::path(self.state(), &bundle.digest, system));
        bundle.setup.as_deref().filter(|_| !is_built)
    }

    /// Opens a bundle's environment, running `setup.sh` on first use. Unlike `prepare`, this doesn't cache the packages
    /// that the tests download.
    pub fn environment(&self, bundle: &Bundle, system: &System) -> Result<Environment> {
        Environment::open(self, bundle, system, None)
    }

    /// Returns true if [`Runner::prepare`] would need no network.
    pub fn is_prepared(&self, bundle: &Bundle, system: &System, samples: &[PathBuf]) -> Result<bool> {
        Ok(cache::is_usable(self.state(), &Environment::path(self.state(), &key(bundle, Some(samples))?, system)))
    }

    /// Opens a bundle's environment, including a cache of the packages that the tests download. On first use, this runs
    /// `setup.sh`, and then runs the tests on each folder in `samples` to fill the cache. Both have network access, so
    /// never pass a student's work as a sample.
    pub fn prepare(&self, bundle: &Bundle, system: &System, samples: &[PathBuf]) -> Result<Environment> {
        Environment::open(self, bundle, system, Some(samples))
    }
}

/// Returns an environment's cache key: the bundle's digest, plus the samples' digests if the tests download packages.
fn key(bundle: &Bundle, samples: Option<&[PathBuf]>) -> Result<String> {
    let Some(samples) = samples.filter(|_| !bundle.downloads().is_empty()) else { return Ok(bundle.digest.clone()) };
    if bundle.contract == Contract::Junit {
        return junit::libraries::cache_key(bundle);
    }
    if bundle.contract.project().is_some_and(|project| project.downloads) {
        return Ok(format!("{} prepared", bundle.digest));
    }

    let digests: Vec<String> = samples.iter().map(|folder| folder_digest(folder)).collect::<Result<_>>()?;
    Ok(format!("{} prepared {}", bundle.digest, digests.join(" ")))
}

impl Environment {
    fn path(state: &StateDir, key: &str, system: &System) -> PathBuf {
        cache::path(&state.path("environments"), &format!("{key} {}", system.version()))
    }

    fn at(folder: PathBuf, system: &System) -> Self {
        Self { autograder: folder.join("autograder"), folder, system: system.clone(), verified: Arc::default() }
    }

    /// Opens the environment, building it on first use. If `samples` is given, the build also caches the packages that
    /// the tests download.
    fn open(runner: &Runner, bundle: &Bundle, system: &System, samples: Option<&[PathBuf]>) -> Result<Self> {
        let state = runner.state();
        let environment = Self::at(Self::path(state, &key(bundle, samples)?, system), system);
        if cache::is_usable(state, &environment.folder) {
            return Ok(environment);
        }
        let samples = samples.filter(|_| !bundle.downloads().is_empty());
        let scratch = state.create_scratch()?;
        let staged = Self::at(scratch.path().join("environment"), system);
        let source = staged.autograder.join("source");
        for folder in [&staged.folder, &staged.autograder, &source, &staged.autograder.join("submission")] {
            state.create_folder(folder)?;
        }
        if system.autograder().is_some() {
            // A sample submission or result in the image must not show through.
            for folder in ["submission", "results"].map(|name| staged.autograder.join(name)) {
                state.create_folder(&folder)?;
                let hidden =
                    rustix::fs::setxattr(&folder, "user.overlay.opaque", b"y", rustix::fs::XattrFlags::empty());
                hidden.map_err(|error| Error::io(&folder, error.into()))?;
            }
        }
        state.copy(bundle.folder(), &source, true, &[])?;
        bundle.contract.install(&staged.autograder, state)?;
        let packages: Vec<&String> = bundle.needs.system_packages.iter().filter(|_| samples.is_some()).collect();
        if bundle.setup.is_some() || !packages.is_empty() {
            staged.run_setup(runner, bundle, &packages, scratch.path())?;
        }
        state.shift_owners(&staged.autograder).map_err(|error| Error::io(&staged.autograder, error))?;
        match (bundle.contract.project(), samples) {
            (Some(project), Some(_)) if project.downloads => dependencies::prepare(runner, bundle, project, &staged)?,
            (Some(project), None) if bundle.downloads().is_empty() => {
                dependencies::prepare(runner, bundle, project, &staged)?;
            }
            (_, Some(samples)) => caches::fill(runner, bundle, &staged, samples)?,
            (_, None) => {}
        }
        cache::publish(state, &staged.folder, &environment.folder)?;
        Ok(environment)
    }

    fn run_setup(&self, runner: &Runner, bundle: &Bundle, packages: &[&String], scratch: &Path) -> Result<()> {
        let root = Root::for_setup(runner.state(), &self.system, Layer::new(self.folder.join(LAYERS[0])))?;
        let mut sandbox = root.online_sandbox("/autograder")?;
        if root.users() == UserMapping::Identity {
            chown_to_root(&self.autograder).map_err(|error| Error::io(&self.autograder, error))?;
        }
        let upper = self.autograder.clone();
        let at = "/autograder".into();
        sandbox.mounts.push(match self.system.autograder() {
            Some(lower) => Mount::Overlay { lower: vec![lower], upper, work: scratch.join("work"), at },
            None => Mount::Writable { from: upper, at },
        });
        let mut command = shell(SETUP_COMMAND);
        command.push(if bundle.setup.is_some() { "/autograder/source/setup.sh" } else { "/dev/null" }.into());
        command.extend(packages.iter().map(|package| package.as_str().into()));
        let watch = correction::UseWatch::start(self, bundle)?;
        let ended = root.program(&sandbox, command, &Limits::for_setup(), scratch).run(runner.machine.bubblewrap())?;
        let output = truncate_middle(hide_passwords(&ended.output.text()).trim(), 4_000);
        if let Some(reached) = ended.limit_reached {
            return Err(Error::autograder(format!("setup.sh did not end. {reached}\n{output}")));
        }
        if ended.code != 0 {
            let can_install = rustix::process::getuid().is_root() || matches!(self.system, System::Image(_));
            let hint = if output.contains("Could not open requirements file") {
                "\nsetup.sh starts in /autograder. To use a file of the tests, first `cd /autograder/source`"
            } else if !can_install {
                "\nOnly root can install system packages without an image"
            } else if output.contains("Unable to locate package") || output.contains("has no installation candidate") {
                "\nThis system lacks the package. Install another version, or name an --image that has it"
            } else {
                ""
            };
            return Err(Error::autograder(format!("setup.sh failed with exit code {}:\n{output}{hint}", ended.code)));
        }
        watch.save(self)?;
        root.keep()
    }
}

fn chown_to_root(path: &Path) -> std::io::Result<()> {
    if fs::symlink_metadata(path)?.is_dir() {
        for entry in fs::read_dir(path)? {
            chown_to_root(&entry?.path())?;
        }
    }
    std::os::unix::fs::lchown(path, Some(0), Some(0))
}
