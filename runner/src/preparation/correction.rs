//! Puts an instructor's corrected tests into an environment that was built for the approved tests. This needs no
//! network access, and so no new approval.
//!
//! Replacing a file is only safe if `setup.sh` didn't use it, since the script may have copied, compiled or linked the
//! old version. So the runner watches the files with inotify while the script runs. A file counts as used unless
//! inotify shows that it was untouched. Added and deleted files also count as used, because the script may have listed
//! their folder.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io;
use std::mem::MaybeUninit;
use std::os::fd::OwnedFd;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use lectern_frontend::bundle::VISIBILITY_FILE;
use lectern_frontend::bundle::project::Project;
use lectern_frontend::bundle::weights::POINTS_FILE;
use lectern_frontend::session::{Error, Result};
use rustix::fs::inotify::{self, CreateFlags, ReadFlags, WatchFlags};
use rustix::io::Errno;

use crate::contracts::Contract;
use crate::contracts::bundle::Bundle;
use crate::environment::layers::Environment;
use crate::environment::runner::Runner;
use crate::environment::state::remove;
use crate::outcome::hints::HINTS_FILE;

/// The name of a file in the environment's folder. It lists the bundle files that `setup.sh` didn't use.
const UNUSED_FILE: &str = "unused.json";

/// The result of reusing an approved environment for corrected tests.
#[derive(Debug)]
pub enum Correction {
    /// The environment with the corrected tests.
    Ready(Box<Environment>),
    /// This file has changed, and `setup.sh` may have used it. The script must run again, which needs a new approval.
    NeedsApproval(PathBuf),
}

/// Finds the files of a bundle that `setup.sh` doesn't open, change, move or hard-link.
pub(super) struct UseWatch {
    inotify: Option<OwnedFd>,
    /// The path and inode of each watched file, by its watch descriptor. Paths are relative to `/autograder`.
    files: BTreeMap<i32, (PathBuf, u64)>,
}

impl UseWatch {
    /// Watches the environment's copy of the bundle.
    pub(super) fn start(environment: &Environment, bundle: &Bundle) -> Result<Self> {
        let inotify = inotify::init(CreateFlags::CLOEXEC | CreateFlags::NONBLOCK).ok();
        let watch = |name: PathBuf| {
            let path = environment.autograder.join(&name);
            let inode = inode(&path)?;
            let flags = WatchFlags::ALL_EVENTS | WatchFlags::ONESHOT;
            Some((inotify::add_watch(inotify.as_ref()?, &path, flags).ok()?, (name, inode)))
        };
        let names = digests(bundle.folder())?.into_keys().map(|name| Path::new("source").join(name));
        let files = names.chain([PathBuf::from("run_autograder")]).filter_map(watch).collect();
        Ok(Self { inotify, files })
    }

    /// Stores the paths of the files that are still in place and unused.
    pub(super) fn save(mut self, environment: &Environment) -> Result<()> {
        // Treat all files as used if inotify lost events or doesn't work on this file system. `setup.sh` is always
        // opened, so if it looks unused, inotify isn't working.
        if !self.remove_used() || self.files.values().any(|(name, _)| name == Path::new("source/setup.sh")) {
            self.files.clear();
        }
        self.files.retain(|_, (name, before)| inode(&environment.autograder.join(name)) == Some(*before));
        let unused: Vec<&str> = self.files.values().filter_map(|(name, _)| name.to_str()).collect();
        let path = environment.folder.join(UNUSED_FILE);
        fs::write(&path, serde_json::json!(unused).to_string()).map_err(|error| Error::io(&path, error))
    }

    /// Removes from `self.files` each file that inotify reported an event for. Returns false if events were lost.
    fn remove_used(&mut self) -> bool {
        let Some(inotify) = &self.inotify else { return false };
        let mut buffer = [MaybeUninit::uninit(); 4_096];
        let mut events = inotify::Reader::new(inotify, &mut buffer);
        loop {
            match events.next() {
                Ok(event) if event.events().contains(ReadFlags::QUEUE_OVERFLOW) => return false,
                Ok(event) => drop(self.files.remove(&event.wd())),
                Err(error) => return error == Errno::AGAIN,
            }
        }
    }
}

/// Returns the inode number of a regular file.
fn inode(path: &Path) -> Option<u64> {
    fs::symlink_metadata(path).ok().filter(fs::Metadata::is_file).map(|file| file.ino())
}

impl Runner {
    /// Returns a version of `environment` in which the files of `corrected` replace those of `approved`. The
    /// environment must have been prepared for `approved`.
    pub fn correct(&self, environment: &Environment, approved: &Bundle, corrected: &Bundle) -> Result<Correction> {
        let (old, new) = (digests(approved.folder())?, digests(corrected.folder())?);
        let changed: BTreeSet<&PathBuf> =
            old.keys().chain(new.keys()).filter(|name| old.get(*name) != new.get(*name)).collect();
        let unused = fs::read(environment.folder.join(UNUSED_FILE)).unwrap_or_default();
        let unused: BTreeSet<PathBuf> = serde_json::from_slice(&unused).unwrap_or_default();
        let is_replaceable = |name: &Path| {
            // `run_autograder` is in both `/autograder/source` and `/autograder`. Both copies must be unused.
            let is_copy_unused = name != Path::new("run_autograder") || unused.contains(name);
            new.contains_key(name) && unused.contains(&Path::new("source").join(name)) && is_copy_unused
        };
        let has_setup = approved.setup.is_some() || corrected.setup.is_some();
        let is_used = |name: &Path| {
            let is_read_by_runner = [HINTS_FILE, POINTS_FILE, VISIBILITY_FILE].iter().any(|own| name == Path::new(own));
            let is_library = corrected.contract == Contract::Junit && name.extension().is_some_and(|it| it == "jar");
            let is_fetched = |project: &Project| project.downloads && project.is_manifest(&name.to_string_lossy());
            let is_manifest = corrected.contract.project().is_some_and(is_fetched);
            is_library || is_manifest || (has_setup && !is_read_by_runner && !is_replaceable(name))
        };
        if let Some(name) = changed.iter().find(|name| is_used(name)) {
            return Ok(Correction::NeedsApproval((*name).clone()));
        }

        let cached = crate::environment::cache::path(&environment.folder, &corrected.digest);
        let autograder = cached.join("autograder");
        if !crate::environment::cache::is_usable(self.state(), &cached) {
            let (state, scratch) = (self.state(), self.state().create_scratch()?);
            let staged_cache = scratch.path().join("correction");
            state.create_folder(&staged_cache)?;
            let staged = staged_cache.join("autograder");
            let copied = std::process::Command::new("cp").arg("-a").arg(&environment.autograder).arg(&staged).status();
            if !copied.is_ok_and(|status| status.success()) {
                return Err(Error::local_file(format!("{} can't be copied", environment.autograder.display())));
            }
            // Replace the changed files. This happens outside the sandbox, so never follow a symlink that `setup.sh`
            // may have created.
            for name in &changed {
                let target = staged.join("source").join(name);
                if target.ancestors().skip(1).take_while(|folder| *folder != staged).any(Path::is_symlink) {
                    return Ok(Correction::NeedsApproval((*name).clone()));
                }
                let is_program = |path: &Path| fs::symlink_metadata(path).is_ok_and(|file| file.mode() & 0o100 != 0);
                let (from, was_program) = (corrected.folder().join(name), is_program(&target));
                remove(&target).map_err(|error| Error::io(&target, error))?;
                if new.contains_key(*name) && !from.is_symlink() {
                    state.create_folder(target.parent().unwrap_or(&staged))?;
                    let content = File::open(&from).map_err(|error| Error::io(&from, error))?;
                    state.write_from(&target, content, was_program || is_program(&from))?;
                }
            }
            if changed.iter().any(|name| name.as_os_str() == "run_autograder") {
                remove(&staged.join("run_autograder")).map_err(|error| Error::io(&staged, error))?;
                corrected.contract.install(&staged, state)?;
            }
            crate::environment::cache::publish(state, &staged_cache, &cached)?;
        }
        Ok(Correction::Ready(Box::new(Environment { autograder, verified: Arc::default(), ..environment.clone() })))
    }
}

/// Returns the digest of each file and symlink in a bundle, keyed by relative path.
fn digests(bundle: &Path) -> Result<BTreeMap<PathBuf, blake3::Hash>> {
    let walk = || -> io::Result<_> {
        let (mut found, mut pending) = (BTreeMap::new(), vec![PathBuf::new()]);
        while let Some(folder) = pending.pop() {
            for entry in fs::read_dir(bundle.join(&folder))? {
                let entry = entry?;
                let (name, kind) = (folder.join(entry.file_name()), entry.file_type()?);
                if kind.is_dir() {
                    pending.push(name);
                } else if kind.is_symlink() {
                    found.insert(name, blake3::hash(fs::read_link(entry.path())?.as_os_str().as_encoded_bytes()));
                } else {
                    found.insert(name, blake3::Hasher::new().update_reader(File::open(entry.path())?)?.finalize());
                }
            }
        }
        Ok(found)
    };
    walk().map_err(|error| Error::io(bundle, error))
}
