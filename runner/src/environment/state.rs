//! The runner's state folder, which holds images, cached environments and a scratch folder for each run.

use std::fs::{self, DirBuilder, File, Permissions};
use std::io::{self, Read};
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, PermissionsExt as _, lchown, symlink};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use lectern_frontend::session::{Error, Result};
use rustix::fs::FileType;
use ulid::Ulid;

use crate::sandbox::limits::{MAX_DEPTH, MAX_FILES};
use crate::sandbox::process::UserMapping;
use crate::sandbox::safe_folder::Folder;
use crate::sandbox::user_ids;

/// The maximum size of a folder that `StateDir::copy` accepts, in bytes.
const MAX_COPY_BYTES: u64 = 2 << 30;

/// The time when this process first opened a state folder, in Unix milliseconds.
static STARTED_MS: LazyLock<u64> = LazyLock::new(|| Ulid::generate().timestamp_ms());

/// The runner's state folder. Its methods create files that the sandbox's user owns.
#[derive(Clone, Debug)]
pub struct StateDir {
    folder: PathBuf,
    /// The host user ID that owns sandbox files. `None` if the runner is not root, in which case the files belong to
    /// the runner's user.
    owner: Option<u32>,
}

/// A temporary folder for one run. It is deleted on drop.
#[derive(Debug)]
pub struct ScratchDir(PathBuf);

impl StateDir {
    /// Opens the state folder, creating it if needed. Deletes scratch folders left behind by killed runner processes.
    pub fn open(folder: &Path) -> Result<Self> {
        LazyLock::force(&STARTED_MS);
        let folder = std::path::absolute(folder).map_err(|error| Error::io(folder, error))?;
        let io_error = |error| Error::io(&folder, error);
        fs::create_dir_all(folder.join("runs")).map_err(io_error)?;
        fs::create_dir_all(folder.join("environments")).map_err(io_error)?;
        let current_owner = fs::metadata(&folder).map_err(io_error)?.uid();
        let owner = rustix::process::getuid().is_root().then(|| user_ids::base(current_owner));
        if let Some(owner) = owner {
            let is_closed = |folder: &&Path| fs::metadata(folder).is_ok_and(|metadata| metadata.mode() & 0o001 == 0);
            if let Some(closed) = folder.ancestors().skip(1).find(is_closed) {
                return Err(Error::local_file(format!(
                    "programs in a sandbox can't reach {}, because only its owner can open {}; choose another folder \
                     with --state",
                    folder.display(),
                    closed.display()
                )));
            }
            // Only root and the sandbox's user 0 may enter these folders.
            for folder in [&folder, &folder.join("runs"), &folder.join("environments")] {
                lchown(folder, Some(owner), Some(0)).map_err(io_error)?;
                fs::set_permissions(folder, Permissions::from_mode(0o710)).map_err(io_error)?;
            }
            // In an existing folder, a strict umask may have closed these to the sandbox's user.
            for folder in [folder.join("systems"), folder.join("images")].iter().filter(|it| is_closed(&it.as_path())) {
                fs::set_permissions(folder, Permissions::from_mode(0o755)).map_err(io_error)?;
            }
        }
        for entry in fs::read_dir(folder.join("runs")).map_err(io_error)?.flatten() {
            let name = entry.file_name();
            if is_abandoned(&name.to_string_lossy()) {
                drop(ScratchDir(entry.path()));
            }
        }
        // An existing folder may have a cache of students' work here.
        remove(&folder.join("downloads")).map_err(io_error)?;
        Ok(Self { folder, owner })
    }

    /// Returns the mapping of user IDs for untrusted programs.
    pub(crate) fn users(&self) -> UserMapping {
        self.owner.map_or(UserMapping::CurrentUser, UserMapping::Shifted)
    }

    /// Returns the path of `name` inside the state folder.
    pub fn path(&self, name: impl AsRef<Path>) -> PathBuf {
        self.folder.join(name)
    }

    /// Creates a scratch folder for a run.
    pub fn create_scratch(&self) -> Result<ScratchDir> {
        let scratch = ScratchDir(self.path("runs").join(format!("{}-{}", std::process::id(), Ulid::generate())));
        self.create_folder(&scratch.0)?;
        Ok(scratch)
    }

    /// Creates a folder owned by the sandbox's user, along with any missing parents.
    pub fn create_folder(&self, path: &Path) -> Result<()> {
        let result =
            DirBuilder::new().mode(0o755).recursive(true).create(path).and_then(|()| self.chown_to_sandbox_user(path));
        result.map_err(|error| Error::io(path, error))
    }

    /// Writes a file owned by the sandbox's user.
    pub fn write(&self, path: &Path, content: &[u8], is_executable: bool) -> Result<()> {
        self.write_from(path, content, is_executable).map(drop)
    }

    /// Like [`StateDir::write`], but streams the content. Returns the number of bytes written.
    pub fn write_from(&self, path: &Path, mut content: impl Read, is_program: bool) -> Result<u64> {
        let mut write = || -> io::Result<u64> {
            let written = io::copy(&mut content, &mut File::create(path)?)?;
            fs::set_permissions(path, Permissions::from_mode(if is_program { 0o755 } else { 0o644 }))?;
            self.chown_to_sandbox_user(path)?;
            Ok(written)
        };
        write().map_err(|error| Error::io(path, error))
    }

    fn chown_to_sandbox_user(&self, path: &Path) -> io::Result<()> {
        self.owner.map_or(Ok(()), |owner| lchown(path, Some(owner), Some(owner)))
    }

    /// Recursively shifts file owners into the sandbox's ID range. For example, a file that user 7 owned during setup
    /// then belongs to user 7 inside the sandbox. No program may be running in the folder.
    pub fn shift_owners(&self, path: &Path) -> io::Result<()> {
        self.give_at(path, 0)
    }

    fn give_at(&self, path: &Path, depth: usize) -> io::Result<()> {
        let Some(base_uid) = self.owner else { return Ok(()) };
        // Allow two extra levels. One is for the bundle's folder in the environment, and the other is for the files in
        // the deepest folder.
        if depth > MAX_DEPTH + 2 {
            return Err(io::Error::other(format!("it has folders over {MAX_DEPTH} levels deep")));
        }
        let metadata = fs::symlink_metadata(path)?;
        let shift = |id: u32| match id {
            0..user_ids::COUNT => Some(id + base_uid),
            _ if (base_uid..base_uid + user_ids::COUNT).contains(&id) => Some(id),
            // This ID is outside the sandbox's range and may belong to a real host user, so use the sandbox's root
            // instead.
            _ => Some(base_uid),
        };
        if metadata.is_dir() {
            for entry in fs::read_dir(path)? {
                self.give_at(&entry?.path(), depth + 1)?;
            }
        }
        lchown(path, shift(metadata.uid()), shift(metadata.gid()))
    }

    /// Copies a folder's contents, except for the paths in `exclude`. Symlinks are copied as symlinks and never
    /// followed. Existing files are only overwritten if `replace` is true.
    pub fn copy(&self, from: &Path, to: &Path, replace: bool, exclude: &[&str]) -> Result<()> {
        let io_error = |error| Error::io(from, error);
        let folder = Folder::open(from).map_err(io_error)?;
        let size = folder.size().map_err(io_error)?;
        let refuse = |why: String| Err(Error::local_file(format!("{} {why}", from.display())));
        if size.is_too_deep {
            return refuse(format!("has folders over {MAX_DEPTH} levels deep, or a path over 4 KiB"));
        } else if size.files > MAX_FILES {
            return refuse(format!("has more than {MAX_FILES} files and folders"));
        } else if size.bytes > MAX_COPY_BYTES {
            return refuse("is larger than 2 GiB".into());
        }
        let exclude: Vec<&Path> = exclude.iter().map(Path::new).collect();
        self.copy_folder(&folder, to, replace, &exclude).map_err(io_error)
    }

    fn copy_folder(&self, from: &Folder, to: &Path, replace: bool, exclude: &[&Path]) -> io::Result<()> {
        for entry in from.entries()? {
            if exclude.contains(&Path::new(&entry.name)) {
                continue;
            }
            let target = to.join(&entry.name);
            let existing = fs::symlink_metadata(&target).ok();
            let is_merged = entry.kind == FileType::Directory && existing.as_ref().is_some_and(fs::Metadata::is_dir);
            if existing.is_some() && !is_merged {
                if !replace {
                    continue;
                }
                remove(&target)?;
            }
            if entry.kind == FileType::Directory {
                fs::create_dir_all(&target)?;
                self.chown_to_sandbox_user(&target)?;
                let nested_exclude: Vec<&Path> =
                    exclude.iter().filter_map(|path| path.strip_prefix(&entry.name).ok()).collect();
                self.copy_folder(&from.open_folder(&entry.name)?, &target, replace, &nested_exclude)?;
                continue;
            }
            match entry.kind {
                FileType::RegularFile => {
                    io::copy(&mut from.open_file(&entry.name)?, &mut File::create_new(&target)?)?;
                    fs::set_permissions(&target, Permissions::from_mode(entry.mode | 0o444))?;
                }
                FileType::Symlink => symlink(from.read_link(&entry.name)?, &target)?,
                // Skip pipes, sockets and devices, which don't belong in a submission or bundle.
                _ => continue,
            }
            self.chown_to_sandbox_user(&target)?;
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

/// Deletes a file, symlink or folder, if it exists. No program may be running in the folder.
pub fn remove(path: &Path) -> io::Result<()> {
    match fs::symlink_metadata(path) {
        Ok(metadata) if metadata.is_dir() => fs::remove_dir_all(path),
        Ok(_) => fs::remove_file(path),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(error) => Err(error),
    }
}

impl ScratchDir {
    /// Takes over a folder, which is deleted on drop.
    pub(crate) fn adopt(path: PathBuf) -> Self {
        Self(path)
    }

    /// Returns the scratch folder's path.
    pub fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for ScratchDir {
    fn drop(&mut self) {
        // Use `chmod` and `rm`, which handle any nesting depth and don't follow symlinks. Anything that can't be
        // deleted stays until the runner's next start.
        let run_quietly = |program: &str, arguments: &[&str]| {
            let _ = Command::new(program).args(arguments).arg(&self.0).stderr(std::process::Stdio::null()).status();
        };
        if !rustix::process::getuid().is_root() {
            run_quietly("chmod", &["-R", "u+rwX", "--"]);
        }
        run_quietly("rm", &["-rf", "--"]);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn copy_keeps_symlinks_and_overwrites_only_if_asked() {
        let home = tempfile::Builder::new().permissions(Permissions::from_mode(0o755)).tempdir().unwrap();
        let state = StateDir::open(&home.path().join("state")).unwrap();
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
    fn restart_deletes_leftover_work() {
        let home = tempfile::Builder::new().permissions(Permissions::from_mode(0o755)).tempdir().unwrap();
        let same_process_id = home.path().join(format!("runs/{}-{}", std::process::id(), Ulid::nil()));
        let old_cache = home.path().join("downloads");
        fs::create_dir_all(&same_process_id).unwrap();
        fs::create_dir_all(&old_cache).unwrap();
        let running = StateDir::open(home.path()).unwrap().create_scratch().unwrap();
        StateDir::open(home.path()).unwrap();
        assert!(running.path().exists() && !same_process_id.exists() && !old_cache.exists());
    }

    #[test]
    fn removes_stale_and_dropped_scratch_folders() {
        let home = tempfile::Builder::new().permissions(Permissions::from_mode(0o755)).tempdir().unwrap();
        let state = StateDir::open(home.path()).unwrap();
        let leftover = home.path().join("runs/999999999-killed");
        fs::create_dir_all(leftover.join("d/".repeat(300))).unwrap();
        let scratch = StateDir::open(home.path()).unwrap().create_scratch().unwrap();
        assert!(!leftover.exists() && scratch.path().exists());
        drop(scratch);
        assert_eq!(fs::read_dir(state.path("runs")).unwrap().count(), 0);
    }
}
