//! Lists a course folder's files as git sees them.
//!
//! A file counts if git tracks it or would add it. `.ignore` files override that, in both directions.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use ignore::gitignore::Gitignore;
use lectern_base::platform::fs::canonicalize;
use lectern_client::{LocalFile, Skipped, walk_directory};
use lectern_course::folder::{self, COURSE_FILE, Content};
use lectern_frontend::files::git::git;
use lectern_frontend::session::{Error, Result};

const IGNORE_FILE: &str = ".ignore";
/// In [`IGNORE_FILE`], each line of this form names a pulled file: `# course file: PATH`.
const PULLED: &str = "# course file: ";

pub struct Listing {
    pub root: PathBuf,
    /// Maps each file's name, normalized to Unicode's composed form (NFC), to its actual path on disk.
    pub files: BTreeMap<String, PathBuf>,
    /// The files on which git disagrees with the directory's own `.gitignore` files.
    pub disputed: BTreeMap<String, PathBuf>,
    /// The ignored files and directories.
    pub ignored: Vec<String>,
    pub skipped: Vec<Skipped>,
    /// The files that a pull wrote although git ignores them, and that this checkout lacks.
    pub missing: Vec<String>,
}

impl Listing {
    pub fn read(dir: &Path) -> Result<Self> {
        let walk = walk_directory(dir)?;
        let mut listing = Self {
            root: canonicalize(dir).map_err(|error| Error::io(dir, error))?,
            files: walk.files.into_iter().map(|file| (file.name, file.path)).collect(),
            disputed: BTreeMap::new(),
            ignored: walk.ignored.into_iter().map(|it| it.name).collect(),
            skipped: walk.skipped,
            missing: Vec::new(),
        };
        // If git ignores the course as a whole, it belongs to no repository.
        if git(dir, &["check-ignore", "--quiet", COURSE_FILE]).is_err() {
            listing.ask_git();
        }
        for name in read_ignore_file(dir)?.lines().filter_map(|line| line.strip_prefix(PULLED)) {
            listing.disputed.remove(name);
            match listing.file(name) {
                Some(file) => _ = listing.files.insert(file.name, file.path),
                None => listing.missing.push(name.into()),
            }
        }
        Ok(listing)
    }

    fn ask_git(&mut self) {
        let list = |options: &[&str]| {
            git(&self.root, &[&["ls-files", "-z", "--ignored", "--exclude-standard"], options].concat())
                .unwrap_or_default()
        };
        let tracked = list(&["--cached"]);
        let untracked = list(&["--others", "--directory"]);
        let untracked: BTreeSet<PathBuf> = untracked.split_terminator('\0').map(|name| self.root.join(name)).collect();
        let added = tracked.split_terminator('\0').filter_map(|name| self.file(name)).map(|it| (it.name, it.path));
        let added = added.filter(|(name, _)| !self.files.contains_key(name));
        let removed =
            self.files.clone().into_iter().filter(|(_, path)| path.ancestors().any(|it| untracked.contains(it)));
        self.disputed = added.chain(removed).filter(|(_, path)| !self.has_own_rule(path)).collect();
        for (name, path) in &self.disputed {
            if self.files.remove(name).is_some() {
                self.ignored.push(name.clone());
            } else {
                self.files.insert(name.clone(), path.clone());
            }
        }
    }

    /// Returns true if an `.ignore` file decides about the file.
    fn has_own_rule(&self, path: &Path) -> bool {
        let mut directories = path.ancestors().skip(1).take_while(|it| it.starts_with(&self.root));
        directories.any(|it| !Gitignore::new(it.join(IGNORE_FILE)).0.matched_path_or_any_parents(path, false).is_none())
    }

    /// Returns the file with this name, unless it is missing or leads out of the folder.
    fn file(&self, name: &str) -> Option<LocalFile> {
        let path = self.root.join(name);
        let is_inside = canonicalize(&path).is_ok_and(|real| real.is_file() && real.starts_with(&self.root));
        is_inside.then(|| LocalFile::named(path, name))
    }
}

fn read_ignore_file(dir: &Path) -> Result<String> {
    let path = dir.join(IGNORE_FILE);
    if path.is_file() { fs::read_to_string(&path).map_err(|error| Error::io(&path, error)) } else { Ok(String::new()) }
}

/// Records in `.ignore` which of the pulled files git ignores, so that they stay in the course. Returns their names.
pub fn keep_pulled<'a>(dir: &Path, changes: &'a folder::Files) -> Result<Vec<&'a str>> {
    let listing = Listing::read(dir)?;
    let ignored = changes.iter().filter(|(name, it)| **it != Content::Removed && !listing.files.contains_key(*name));
    let names: Vec<&str> = ignored.map(|(name, _)| name.as_str()).collect();
    let old = read_ignore_file(dir)?;
    let is_removed = |line: &str| line.strip_prefix(PULLED).and_then(|it| changes.get(it)) == Some(&Content::Removed);
    if !names.is_empty() || old.lines().any(is_removed) {
        let kept = old.lines().filter(|line| !is_removed(line)).map(str::to_owned);
        let lines: Vec<String> = kept.chain(names.iter().map(|name| format!("{PULLED}{name}"))).collect();
        let path = dir.join(IGNORE_FILE);
        fs::write(&path, lines.join("\n") + "\n").map_err(|error| Error::io(&path, error))?;
    }
    Ok(names)
}
