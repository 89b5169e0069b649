//! The folder in which the runner keeps environments, and gives each run a place of its own.

use std::ffi::OsStr;
use std::fs::{self, DirBuilder, File, Permissions};
use std::io::{self, Read};
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, PermissionsExt as _, lchown, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use lectern_cli::{Error, Result};
use rustix::fs::FileType;
use ulid::Ulid;

use crate::beneath::Folder;
use crate::limits::{MAX_DEPTH, MOST_FILES};
use crate::process::FIRST_USER;

/// The largest folder that is copied.
const MOST_BYTES: u64 = 2 << 30;

/// When this process first opened a folder, in Unix milliseconds.
static STARTED_MS: LazyLock<u64> = LazyLock::new(|| Ulid::generate().timestamp_ms());

/// The runner's folder.
#[derive(Clone, Debug)]
pub struct State {
    folder: PathBuf,
    /// The user who owns files in sandboxes, if it is not the one who started this program.
    owner: Option<u32>,
}

/// A folder for one run. It is deleted when the value is dropped.
#[derive(Debug)]
pub struct Scratch(PathBuf);

impl State {
    /// Opens the folder, and makes it if it is new. Deletes what runs have left behind whose program was killed.
    pub fn open(folder: &Path) -> Result<Self> {
        LazyLock::force(&STARTED_MS);
        let folder = std::path::absolute(folder).map_err(|error| Error::io(folder, error))?;
        let trouble = |error| Error::io(&folder, error);
        fs::create_dir_all(folder.join("runs")).map_err(trouble)?;
        fs::create_dir_all(folder.join("environments")).map_err(trouble)?;
        let owner = rustix::process::getuid().is_root().then_some(FIRST_USER);
        if let Some(owner) = owner {
            let is_closed = |folder: &&Path| fs::metadata(folder).is_ok_and(|found| found.mode() & 0o001 == 0);
            if let Some(closed) = folder.ancestors().skip(1).find(is_closed) {
                return Err(Error::local_file(format!(
                    "programs in a sandbox can't reach {}, because only its owner can open {}; choose another folder \
                     with --state",
                    folder.display(),
                    closed.display()
                )));
            }
            // Root and the first user of sandboxes may enter, and nobody else.
            for folder in [&folder, &folder.join("runs"), &folder.join("environments")] {
                lchown(folder, Some(owner), Some(0)).map_err(trouble)?;
                fs::set_permissions(folder, Permissions::from_mode(0o710)).map_err(trouble)?;
            }
        }
        for left in fs::read_dir(folder.join("runs")).map_err(trouble)?.flatten() {
            let name = left.file_name();
            if is_abandoned(&name.to_string_lossy()) {
                drop(Scratch(left.path()));
            }
        }
        // Release 0.2.0 cached students' work here.
        remove(&folder.join("downloads")).map_err(trouble)?;
        Ok(Self { folder, owner })
    }

    /// Returns a path in the folder.
    pub fn path(&self, name: impl AsRef<Path>) -> PathBuf {
        self.folder.join(name)
    }

    /// Makes a folder for a run.
    pub fn scratch(&self) -> Result<Scratch> {
        let scratch = Scratch(self.path("runs").join(format!("{}-{}", std::process::id(), Ulid::generate())));
        self.folder(&scratch.0)?;
        Ok(scratch)
    }

    /// Makes a folder that programs in a sandbox own.
    pub fn folder(&self, path: &Path) -> Result<()> {
        let made = DirBuilder::new().mode(0o755).recursive(true).create(path).and_then(|()| self.own(path));
        made.map_err(|error| Error::io(path, error))
    }

    /// Makes a folder for `/tmp`, in which each user of a sandbox has files.
    pub fn temporary(&self, path: &Path) -> Result<()> {
        self.folder(path)?;
        fs::set_permissions(path, Permissions::from_mode(0o1777)).map_err(|error| Error::io(path, error))
    }

    /// Writes a file that programs in a sandbox own.
    pub fn write(&self, path: &Path, content: &[u8], is_program: bool) -> Result<()> {
        self.write_from(path, content, is_program).map(drop)
    }

    /// Like [`State::write`], but streams the content. Returns the number of bytes written.
    pub fn write_from(&self, path: &Path, mut content: impl Read, is_program: bool) -> Result<u64> {
        let mut write = || -> io::Result<u64> {
            let written = io::copy(&mut content, &mut File::create(path)?)?;
            fs::set_permissions(path, Permissions::from_mode(if is_program { 0o755 } else { 0o644 }))?;
            self.own(path)?;
            Ok(written)
        };
        write().map_err(|error| Error::io(path, error))
    }

    fn own(&self, path: &Path) -> io::Result<()> {
        self.owner.map_or(Ok(()), |owner| lchown(path, Some(owner), Some(owner)))
    }

    /// Gives a folder with everything in it to the users of sandboxes: what user 7 of a setup owned belongs to user 7 again.
    /// Nothing may run in it.
    pub fn give(&self, path: &Path) -> io::Result<()> {
        self.give_at(path, 0)
    }

    fn give_at(&self, path: &Path, depth: usize) -> io::Result<()> {
        let Some(first) = self.owner else { return Ok(()) };
        // The environment has the bundle one level down, and its files one level below their folders.
        if depth > MAX_DEPTH + 2 {
            return Err(io::Error::other(format!("it has folders over {MAX_DEPTH} levels deep")));
        }
        let found = fs::symlink_metadata(path)?;
        let moved = |id: u32| Some(if id < first { id + first } else { id });
        if found.is_dir() {
            for entry in fs::read_dir(path)? {
                self.give_at(&entry?.path(), depth + 1)?;
            }
        }
        lchown(path, moved(found.uid()), moved(found.gid()))
    }

    /// Copies the content of a folder, but for the paths in `without`. Links are copied as links, and never followed. Existing
    /// files are replaced if `replace` says so.
    pub fn copy(&self, from: &Path, to: &Path, replace: bool, without: &[&str]) -> Result<()> {
        let trouble = |error| Error::io(from, error);
        let folder = Folder::open(from).map_err(trouble)?;
        let size = folder.size().map_err(trouble)?;
        let refuse = |why: String| Err(Error::local_file(format!("{} {why}", from.display())));
        if size.is_too_deep {
            return refuse(format!("has folders over {MAX_DEPTH} levels deep, or a path over 4 KiB"));
        } else if size.files > MOST_FILES {
            return refuse(format!("has more than {MOST_FILES} files and folders"));
        } else if size.bytes > MOST_BYTES {
            return refuse("is larger than 2 GiB".into());
        }
        let without: Vec<&Path> = without.iter().map(Path::new).collect();
        self.copy_folder(&folder, to, replace, &without).map_err(trouble)
    }

    fn copy_folder(&self, from: &Folder, to: &Path, replace: bool, without: &[&Path]) -> io::Result<()> {
        for entry in from.entries()? {
            if without.contains(&Path::new(&entry.name)) {
                continue;
            }
            let target = to.join(&entry.name);
            let there = fs::symlink_metadata(&target).ok();
            let is_merged = entry.kind == FileType::Directory && there.as_ref().is_some_and(fs::Metadata::is_dir);
            if there.is_some() && !is_merged {
                if !replace {
                    continue;
                }
                remove(&target)?;
            }
            if entry.kind == FileType::Directory {
                fs::create_dir_all(&target)?;
                self.own(&target)?;
                let below: Vec<&Path> = without.iter().filter_map(|path| path.strip_prefix(&entry.name).ok()).collect();
                self.copy_folder(&from.folder(&entry.name)?, &target, replace, &below)?;
                continue;
            }
            match entry.kind {
                FileType::RegularFile => {
                    io::copy(&mut from.file(&entry.name)?, &mut File::create_new(&target)?)?;
                    fs::set_permissions(&target, Permissions::from_mode(entry.mode | 0o444))?;
                }
                FileType::Symlink => symlink(from.link(&entry.name)?, &target)?,
                // Pipes, sockets and devices are no part of anybody's work.
                _ => continue,
            }
            self.own(&target)?;
        }
        Ok(())
    }
}

/// Returns true if the process that created the run folder `PID-ULID` has ended.
fn is_abandoned(name: &str) -> bool {
    let Some((process, id)) = name.split_once('-') else { return true };
    // In a container, a restarted runner has the same process id again.
    let is_from_earlier = || Ulid::from_string(id).is_ok_and(|id| id.timestamp_ms() < *STARTED_MS);
    !Path::new("/proc").join(process).exists() || (process == std::process::id().to_string() && is_from_earlier())
}

/// Deletes a file, a link or a folder, if it is there. Nothing may run in the folder.
pub fn remove(path: &Path) -> io::Result<()> {
    match fs::symlink_metadata(path) {
        Ok(found) if found.is_dir() => fs::remove_dir_all(path),
        Ok(_) => fs::remove_file(path),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(error) => Err(error),
    }
}

impl Scratch {
    /// Returns the folder.
    pub fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        // Both programs go through towers of folders of any height, and follow no links. What cannot be deleted stays until
        // the next start.
        let quietly = |program: &str, arguments: &[&OsStr]| {
            let _ = Command::new(program).args(arguments).arg(&self.0).stderr(std::process::Stdio::null()).status();
        };
        if !rustix::process::getuid().is_root() {
            quietly("chmod", &[OsStr::from_bytes(b"-R"), OsStr::new("u+rwX"), OsStr::new("--")]);
        }
        quietly("rm", &[OsStr::new("-rf"), OsStr::new("--")]);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn copies_keep_links_as_links_and_replace_only_when_told() {
        let home = tempfile::Builder::new().permissions(Permissions::from_mode(0o755)).tempdir().unwrap();
        let state = State::open(&home.path().join("state")).unwrap();
        let (from, to) = (home.path().join("from"), home.path().join("to"));
        fs::create_dir_all(from.join("sub")).unwrap();
        fs::create_dir(&to).unwrap();
        fs::write(from.join("sub/a"), "new").unwrap();
        fs::write(from.join("sub/tests"), "secret").unwrap();
        symlink("/etc/passwd", from.join("link")).unwrap();
        state.copy(&from, &to, true, &["sub/tests"]).unwrap();
        assert!(!to.join("sub/tests").exists());
        assert_eq!(fs::read_link(to.join("link")).unwrap(), Path::new("/etc/passwd"));
        fs::write(from.join("sub/a"), "newer").unwrap();
        state.copy(&from, &to, false, &[]).unwrap();
        assert_eq!(fs::read_to_string(to.join("sub/a")).unwrap(), "new");
        state.copy(&from, &to, true, &[]).unwrap();
        assert_eq!(fs::read_to_string(to.join("sub/a")).unwrap(), "newer");
    }

    #[test]
    fn restart_deletes_left_work() {
        let home = tempfile::Builder::new().permissions(Permissions::from_mode(0o755)).tempdir().unwrap();
        let same_process_id = home.path().join(format!("runs/{}-{}", std::process::id(), Ulid::nil()));
        let old_cache = home.path().join("downloads");
        fs::create_dir_all(&same_process_id).unwrap();
        fs::create_dir_all(&old_cache).unwrap();
        let running = State::open(home.path()).unwrap().scratch().unwrap();
        State::open(home.path()).unwrap();
        assert!(running.path().exists() && !same_process_id.exists() && !old_cache.exists());
    }

    #[test]
    fn a_run_leaves_nothing_behind() {
        let home = tempfile::Builder::new().permissions(Permissions::from_mode(0o755)).tempdir().unwrap();
        let state = State::open(home.path()).unwrap();
        let left = home.path().join("runs/999999999-killed");
        fs::create_dir_all(left.join("d/".repeat(300))).unwrap();
        let scratch = State::open(home.path()).unwrap().scratch().unwrap();
        assert!(!left.exists() && scratch.path().exists());
        drop(scratch);
        assert_eq!(fs::read_dir(state.path("runs")).unwrap().count(), 0);
    }
}
