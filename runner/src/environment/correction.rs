//! Updates an approved environment with corrected tests, without network access.
//!
//! This is only valid if `setup.sh` didn't read the changed files, since it may have copied or compiled the old
//! versions. Access times show which files the script read. If the file system doesn't record access times, all files
//! count as read.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, FileTimes};
use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::SystemTime;

use lectern_cli::{Error, Result};

use super::Environment;
use crate::state::remove;
use crate::{Bundle, Runner};

/// The file in an environment that lists the bundle's files that `setup.sh` didn't read.
const UNREAD_FILE: &str = "unread.json";

/// The result of reusing an approved environment for corrected tests.
#[derive(Debug)]
pub enum Correction {
    /// The environment with the corrected tests.
    Ready(Box<Environment>),
    /// The preparation depends on this changed file, so it must run again.
    NeedsApproval(PathBuf),
}

/// Finds the files of a bundle that `setup.sh` doesn't read.
pub(super) struct ReadWatch(Vec<PathBuf>);

impl ReadWatch {
    /// Resets the access times of the environment's copy of the bundle.
    pub(super) fn start(environment: &Environment, bundle: &Bundle) -> Result<Self> {
        let source = environment.autograder.join("source");
        let names: Vec<PathBuf> = digests(bundle.folder())?.into_keys().collect();
        let never = FileTimes::new().set_accessed(SystemTime::UNIX_EPOCH);
        for path in names.iter().map(|name| source.join(name)).filter(|path| !path.is_symlink()) {
            File::open(&path).and_then(|file| file.set_times(never)).map_err(|error| Error::io(&path, error))?;
        }
        Ok(Self(names))
    }

    /// Stores the names of the files that are still in place and unread.
    pub(super) fn save(self, environment: &Environment) -> Result<()> {
        let source = environment.autograder.join("source");
        let is_unread = |name: &Path| fs::symlink_metadata(source.join(name)).is_ok_and(|file| file.atime() == 0);
        let has_access_times = !is_unread(Path::new("setup.sh"));
        let unread: Vec<&str> =
            self.0.iter().filter(|name| has_access_times && is_unread(name)).filter_map(|name| name.to_str()).collect();
        let path = environment.folder.join(UNREAD_FILE);
        fs::write(&path, serde_json::json!(unread).to_string()).map_err(|error| Error::io(&path, error))
    }
}

impl Runner {
    /// Returns a version of `environment` in which the files of `corrected` replace those of `approved`. The
    /// environment must have been prepared for `approved`.
    pub fn correct(&self, environment: &Environment, approved: &Bundle, corrected: &Bundle) -> Result<Correction> {
        let (old, new) = (digests(approved.folder())?, digests(corrected.folder())?);
        let changed: BTreeSet<&PathBuf> =
            old.keys().chain(new.keys()).filter(|name| old.get(*name) != new.get(*name)).collect();
        let unread = fs::read(environment.folder.join(UNREAD_FILE)).unwrap_or_default();
        let unread: BTreeSet<PathBuf> = serde_json::from_slice(&unread).unwrap_or_default();
        let was_read = |name: &Path| approved.setup.is_some() && old.contains_key(name) && !unread.contains(name);
        // If `setup.sh` read a file, it may have used a pattern such as `*.c`. That pattern would also match a new file
        // with the same folder and extension.
        let is_beside_read = |name: &Path| {
            let is_sibling =
                |other: &&PathBuf| other.parent() == name.parent() && other.extension() == name.extension();
            !old.contains_key(name) && old.keys().filter(is_sibling).any(|other| was_read(other))
        };
        // A script that read a whole folder would also read a new subfolder, or a new kind of file.
        let is_in_read_folder = |name: &Path| {
            let folder = name.ancestors().find(|folder| old.keys().any(|other| other.starts_with(folder)));
            folder.is_some_and(|it| old.keys().filter(|other| other.starts_with(it)).all(|other| was_read(other)))
        };
        let is_used = |name: &Path| {
            name == Path::new("setup.sh") || was_read(name) || is_beside_read(name) || is_in_read_folder(name)
        };
        if let Some(name) = changed.iter().find(|name| is_used(name)) {
            return Ok(Correction::NeedsApproval((*name).clone()));
        }

        let autograder = environment.folder.join(format!("autograder-{}", &corrected.digest[..16]));
        if !autograder.exists() {
            let (state, scratch) = (self.state(), self.state().create_scratch()?);
            let staged = scratch.path().join("autograder");
            let copied = std::process::Command::new("cp").arg("-a").arg(&environment.autograder).arg(&staged).status();
            if !copied.is_ok_and(|status| status.success()) {
                return Err(Error::local_file(format!("{} can't be copied", environment.autograder.display())));
            }
            // `setup.sh` may have left links here, and they must not be followed on the host.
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
            super::publish(&staged, &autograder)?;
        }
        Ok(Correction::Ready(Box::new(Environment { autograder, verified: Arc::default(), ..environment.clone() })))
    }
}

/// Returns the digest of each file and link in a bundle, by its relative path.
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
