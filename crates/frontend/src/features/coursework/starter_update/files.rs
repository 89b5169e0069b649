//! Decides what happens to each file of a working folder, and does it.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use lectern_client::{Destination, NEW_VERSIONS_DIR, STARTER_FILE, make_executable, new_key};

use super::{Outcome, REMOVED_DIR, WHOLE_SET};
use crate::features::coursework::starter::{Digests, hex_digest};
use crate::features::coursework::transfer;
use crate::files::line_ends;
use crate::session::{Error, Result};
use crate::text;

/// Larger files aren't checked for converted line ends.
const MAX_TEXT_BYTES: u64 = 1 << 20;
/// Keeps the new versions out of git, and out of what released programs submit.
const IGNORE_FILE: &str = ".gitignore";

/// One of the assignment's current starter files.
pub(super) struct Starter {
    /// The `/`-separated path in the working folder.
    pub name: String,
    /// The digest in hexadecimal.
    pub digest: String,
    pub executable: bool,
    /// Where its content is, if the folder may need it.
    pub staged: PathBuf,
    /// True if every earlier version of the starter files is known to have had the same content.
    pub was_never_changed: bool,
}

/// What a working folder has at some path.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Local {
    Missing,
    /// A regular file. A text also has the digests that it would have with Unix and with Windows line ends.
    File {
        digest: String,
        converted: Vec<String>,
    },
    /// Something that an update must not touch, such as a folder or anything behind a link. It has the digest of what
    /// can be read there.
    Other {
        digest: Option<String>,
    },
}

impl Local {
    pub fn is_exactly(&self, wanted: &str) -> bool {
        matches!(self, Self::File { digest, .. } | Self::Other { digest: Some(digest) } if digest == wanted)
    }

    /// Returns true for a regular file with this content. An editor on Windows may have converted its line ends.
    fn is_copy_of(&self, wanted: &str) -> bool {
        matches!(self, Self::File { digest, converted } if digest == wanted || converted.iter().any(|it| it == wanted))
    }
}

/// A working folder, and the digests of the starter files as it last got them.
pub(super) struct Folder {
    pub path: PathBuf,
    pub recorded: Digests,
}

impl Folder {
    fn new_versions_dir(&self) -> PathBuf {
        self.path.join(NEW_VERSIONS_DIR)
    }

    /// Returns the folder for downloads. It is on the same file system, so that files can be renamed into place.
    pub fn staging_dir(&self) -> PathBuf {
        self.new_versions_dir().join(".download")
    }

    /// Creates the folders that an update needs.
    pub fn prepare(&self) -> Result<()> {
        let dir = self.new_versions_dir();
        if dir.is_symlink() || self.staging_dir().is_symlink() {
            return Err(Error::local_file(format!("{} is or has a link; remove it", dir.display())));
        }
        fs::create_dir_all(self.staging_dir()).map_err(|error| Error::io(&self.path, error))?;
        fs::write(dir.join(IGNORE_FILE), "*\n").map_err(|error| Error::io(&dir, error))
    }

    /// Removes the downloads, and the folder of new versions unless it has any.
    pub fn tidy(&self) {
        // Whatever stays behind is ignored, and the next update tries again.
        let dir = self.new_versions_dir();
        let _ = fs::remove_dir_all(self.staging_dir());
        if fs::read_dir(&dir).is_ok_and(|mut all| all.all(|it| it.is_ok_and(|it| it.file_name() == IGNORE_FILE))) {
            let _ = fs::remove_dir_all(&dir);
        }
    }

    /// Replaces `.lectern.toml` atomically.
    pub fn write_marker(&self, content: &str) -> Result<()> {
        let staged = self.staging_dir().join(STARTER_FILE);
        let path = self.path.join(STARTER_FILE);
        let written = lectern_base::atomic_file::write(&staged, content.as_bytes(), 0o666);
        written
            .and_then(|()| lectern_base::atomic_file::publish(&staged, &path))
            .map_err(|error| Error::io(&path, error))
    }

    /// Looks at a `/`-separated path in the folder.
    pub fn local(&self, name: &str) -> Local {
        let path = self.path.join(name);
        let other = || Local::Other { digest: path.is_file().then(|| hex_digest(&path)).flatten() };

        let mut parents = name.match_indices('/').map(|(at, _)| self.path.join(&name[..at]));
        if parents.any(|parent| parent.symlink_metadata().is_ok_and(|it| !it.is_dir())) {
            return other();
        }
        match path.symlink_metadata() {
            Err(error) if error.kind() == ErrorKind::NotFound => Local::Missing,
            Ok(metadata) if metadata.is_file() => read_file(&path, metadata.len()).unwrap_or_else(other),
            _ => other(),
        }
    }

    /// Returns the edited files whose new versions the student hasn't deleted yet.
    pub fn unmerged(&self) -> BTreeMap<String, Outcome> {
        let names = self.recorded_files().map(|(name, _)| name).filter(|name| self.has_new_version(name));
        names.map(|name| (name.clone(), Outcome::Kept)).collect()
    }

    fn has_new_version(&self, name: &str) -> bool {
        self.path.join(new_version_name(name)).is_file()
    }

    /// Returns the recorded names and digests. Anybody can edit `.lectern.toml`, so unsafe names are left out.
    fn recorded_files(&self) -> impl Iterator<Item = (&String, &String)> {
        self.recorded.iter().filter(|(name, _)| *name != WHOLE_SET && transfer::local_name_with_slashes(name) == **name)
    }

    /// Handles the recorded files that aren't among `starters`. Call it before [`Self::apply`], because a renamed file
    /// may need the place of an old one.
    ///
    /// The staff may have dropped a file by mistake. So an untouched one leaves only if `tidies` is set, and isn't deleted.
    pub fn withdraw(&self, starters: &[Starter], tidies: bool) -> Result<BTreeMap<String, Outcome>> {
        let current: BTreeSet<&String> = starters.iter().map(|given| &given.name).collect();
        let mut outcomes = BTreeMap::new();
        for (name, digest) in self.recorded_files().filter(|(name, _)| !current.contains(name)) {
            self.remove_copy(&new_version_name(name), digest)?;

            let local = self.local(name);
            if tidies && local.is_copy_of(digest) {
                self.move_to_removed(name, digest)?;
                outcomes.insert(name.clone(), Outcome::Removed);
            } else if local != Local::Missing {
                outcomes.insert(name.clone(), Outcome::Withdrawn);
            }
        }
        Ok(outcomes)
    }

    fn move_to_removed(&self, name: &str, digest: &str) -> Result<()> {
        let mut target = format!("{NEW_VERSIONS_DIR}/{REMOVED_DIR}/{name}");
        self.remove_copy(&target, digest)?;
        if self.local(&target) != Local::Missing {
            target = format!("{NEW_VERSIONS_DIR}/{REMOVED_DIR}-{}/{name}", new_key());
        }

        let (from, to) = (self.path.join(name), self.path.join(target));
        let moved = fs::create_dir_all(to.parent().unwrap_or(&self.path)).and_then(|()| fs::rename(&from, &to));
        moved.map_err(|error| Error::io(&from, error))?;
        self.remove_empty_parents(name);
        Ok(())
    }

    /// Brings `starters` into the folder. With `restores`, deleted files come back.
    pub fn apply(&self, starters: &[Starter], restores: bool) -> Result<BTreeMap<String, Outcome>> {
        let mut outcomes = BTreeMap::new();
        for given in starters {
            if let Some(outcome) = self.apply_one(given, restores, &mut outcomes)? {
                outcomes.insert(given.name.clone(), outcome);
            }
        }
        Ok(outcomes)
    }

    /// Returns what happened to the file. What happened to other files goes into `others`.
    fn apply_one(
        &self,
        given: &Starter,
        restores: bool,
        others: &mut BTreeMap<String, Outcome>,
    ) -> Result<Option<Outcome>> {
        let recorded = self.recorded.get(&given.name);
        let is_changed = recorded != Some(&given.digest);
        let is_news = is_changed && (recorded.is_some() || !given.was_never_changed);
        let local = self.local(&given.name);
        let is_untouched = recorded.is_some_and(|digest| local.is_copy_of(digest));
        let is_staged = given.staged.is_file();

        let outcome = if local == Local::Missing {
            if !is_staged || !(is_news || restores) {
                return Ok(None);
            }
            self.place(given, &given.name, false)?;
            Some(Outcome::Added)
        } else if is_changed && is_untouched && is_staged && !local.is_exactly(&given.digest) {
            self.place(given, &given.name, true)?;
            Some(Outcome::Updated)
        } else if local.is_exactly(&given.digest) || local.is_copy_of(&given.digest) {
            if given.executable && local.is_copy_of(&given.digest) {
                make_executable(&self.path.join(&given.name))?;
            }
            None
        } else {
            if is_news && is_staged {
                others.extend(self.save_new_version(given)?.map(|aside| (aside, Outcome::SetAside)));
            }
            return Ok(self.has_new_version(&given.name).then_some(Outcome::Kept));
        };

        // The folder has the current version, so there is nothing left to compare.
        for digest in recorded.into_iter().chain([&given.digest]) {
            self.remove_copy(&new_version_name(&given.name), digest)?;
        }
        Ok(outcome)
    }

    /// Returns the new name of an earlier new version, if the student had edited that.
    fn save_new_version(&self, given: &Starter) -> Result<Option<String>> {
        let name = new_version_name(&given.name);
        for digest in self.recorded.get(&given.name).into_iter().chain([&given.digest]) {
            self.remove_copy(&name, digest)?;
        }

        let path = self.path.join(&name);
        let aside = path.symlink_metadata().is_ok().then(|| format!("{name}.yours-{}", new_key()));
        if let Some(aside) = &aside {
            fs::rename(&path, self.path.join(aside)).map_err(|error| Error::io(&path, error))?;
        }
        self.place(given, &name, false)?;
        Ok(aside)
    }

    fn place(&self, given: &Starter, name: &str, replace: bool) -> Result<()> {
        let path = self.path.join(name);
        if let Some(parent) = path.parent() {
            fs::create_dir_all(parent).map_err(|error| Error::io(parent, error))?;
        }
        Destination::at(&path)?.persist(&given.staged, replace)
    }

    /// Removes a file if it has this digest.
    fn remove_copy(&self, name: &str, digest: &str) -> Result<()> {
        if self.local(name).is_copy_of(digest) {
            let path = self.path.join(name);
            fs::remove_file(&path).map_err(|error| Error::io(&path, error))?;
            self.remove_empty_parents(name);
        }
        Ok(())
    }

    fn remove_empty_parents(&self, name: &str) {
        for (at, _) in name.rmatch_indices('/') {
            // This fails unless the folder is empty.
            let _ = fs::remove_dir(self.path.join(&name[..at]));
        }
    }
}

/// Returns the path of a starter file's new version in the working folder.
fn new_version_name(name: &str) -> String {
    let suffix = if name == IGNORE_FILE { ".new" } else { "" };
    format!("{NEW_VERSIONS_DIR}/{name}{suffix}")
}

fn read_file(path: &Path, size: u64) -> Option<Local> {
    if size > MAX_TEXT_BYTES {
        return Some(Local::File { digest: hex_digest(path)?, converted: Vec::new() });
    }
    let bytes = fs::read(path).ok()?;
    let digest_of = |bytes: &[u8]| text::hex(blake3::hash(bytes).as_bytes());

    let mut converted = Vec::new();
    if !bytes.contains(&0) {
        let unix = line_ends::to_lf(&bytes);
        let windows = unix.split(|byte| *byte == b'\n').collect::<Vec<_>>().join(&b"\r\n"[..]);
        converted = vec![digest_of(&unix), digest_of(&windows)];
    }
    Some(Local::File { digest: digest_of(&bytes), converted })
}
