//! The system that sandboxed programs see: an image, the host's own system, or a folder chosen by an administrator.
//!
//! With the host's system, programs see `/usr`, the tools in `/opt` that `/usr/local/bin` links to, and a copy of the
//! world-readable files in `/etc`. They can't see home folders or keys, and `/var` contains only the records of
//! installed packages.

use std::collections::BTreeSet;
use std::io::{self, Write as _};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, symlink};
use std::path::{Path, PathBuf};
use std::{fmt, fs};

use lectern_frontend::session::{Error, Result};

use crate::environment::cache;
use crate::environment::image::Image;
use crate::environment::state::StateDir;
use crate::sandbox::process::UserMapping;

/// Top-level folders that are never mounted from a custom root file system. The sandbox either has its own version of
/// each folder or does without it.
const EXCLUDED_FOLDERS: [&str; 13] =
    ["autograder", "boot", "dev", "etc", "lost+found", "media", "mnt", "old_root", "proc", "root", "run", "sys", "tmp"];
/// The folders under `/var` that record the host's installed packages.
const PACKAGE_FOLDERS: [&str; 6] = ["lib/dpkg", "lib/pam", "lib/python", "lib/systemd", "lib/ucf", "cache/debconf"];
/// Folders under `/var` that packages expect to exist. They are created empty.
const EMPTY_FOLDERS: [&str; 8] =
    ["cache/apt/archives/partial", "lib/apt/lists/partial", "lib/misc", "log/apt", "mail", "opt", "spool", "tmp"];
/// The number of levels in a [`SystemFolder::skeleton`].
const SKELETON_DEPTH: usize = 2;

/// The root file system that sandboxes are based on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum System {
    /// The host's own system.
    Host,
    /// A root file system in the given folder.
    Folder(PathBuf),
    /// An OCI image.
    Image(Image),
}

/// The host folders that make up a system.
#[derive(Clone, Debug)]
pub(crate) struct SystemParts {
    /// The folder that is mounted at `/`.
    pub base: PathBuf,
    /// The top-level folders that are mounted on top of `base`.
    pub folders: Vec<SystemFolder>,
}

/// A top-level folder of the host's system, such as `/usr`. It is too large to copy.
#[derive(Clone, Debug)]
pub(crate) struct SystemFolder {
    /// The folder's name.
    pub name: PathBuf,
    /// The folder's path on the host.
    pub path: PathBuf,
    /// A copy of the folder's top levels of subfolders, without files, owned by the sandbox's root. The original
    /// folders belong to a user that the sandbox doesn't have. Overlaying this copy lets programs add files to them
    /// anyway.
    ///
    /// `None` if the folder stays read-only. That holds for tools in `/opt`, and for a folder that contains mounts, because
    /// the kernel then refuses an overlay.
    pub skeleton: Option<PathBuf>,
}

impl fmt::Display for System {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Host => f.write_str("the runner's own system"),
            Self::Folder(folder) => write!(f, "the system in {}", folder.display()),
            Self::Image(image) => write!(f, "the image {}", image.pinned),
        }
    }
}

impl System {
    /// Returns a string that changes whenever the system's packages change. Environments must then be rebuilt.
    pub fn version(&self) -> String {
        if let Self::Image(image) = self {
            return image.id.clone();
        }
        let root = self.root();
        let changed = |file: &str| fs::metadata(root.join(file)).map_or((0, 0), |file| (file.mtime(), file.len()));
        // The `layers` prefix names the layout of the cached environments.
        format!("layers {} {:?} {:?}", root.display(), changed("var/lib/dpkg/status"), changed("etc/ld.so.cache"))
    }

    /// Returns the name that refers to exactly this image on every runner. Returns `None` for other systems.
    pub fn pinned(&self) -> Option<&str> {
        if let Self::Image(image) = self { Some(&image.pinned) } else { None }
    }

    /// Returns the settings of an image that the runner ignores.
    pub fn notes(&self) -> &[String] {
        if let Self::Image(image) = self { &image.notes } else { &[] }
    }

    /// Returns the image's own `/autograder`, where images for Gradescope keep data. A symlink could lead to the host.
    pub(crate) fn autograder(&self) -> Option<PathBuf> {
        let Self::Image(image) = self else { return None };
        Some(image.root.join("autograder")).filter(|path| !path.is_symlink() && path.is_dir())
    }

    fn root(&self) -> &Path {
        match self {
            Self::Host => Path::new("/"),
            Self::Folder(folder) => folder,
            Self::Image(image) => &image.root,
        }
    }

    /// Lists the folders to mount. Unless the system is an image, this makes a copy of its small parts on first use.
    pub(crate) fn parts(&self, state: &StateDir, users: UserMapping) -> Result<SystemParts> {
        let root = self.root();
        if let Self::Image(_) = self {
            return Ok(SystemParts { base: root.into(), folders: Vec::new() });
        }
        let copy = cache::path(&state.path("systems"), &format!("{} {users:?}", self.version()));
        let mounts = fs::read_to_string("/proc/self/mountinfo").unwrap_or_default();
        let mounts: Vec<&Path> = mounts.lines().filter_map(|line| line.split(' ').nth(4)).map(Path::new).collect();
        let absolute = fs::canonicalize(root).map_err(|error| Error::io(root, error))?;
        let (mut folders, mut links) = (Vec::new(), Vec::new());
        for entry in fs::read_dir(&absolute).map_err(|error| Error::io(root, error))?.flatten() {
            let (name, path) = (PathBuf::from(entry.file_name()), entry.path());
            let is_included = name.to_str().is_some_and(|name| {
                if absolute == Path::new("/") {
                    matches!(name, "usr" | "bin" | "sbin") || name.starts_with("lib")
                } else {
                    !EXCLUDED_FOLDERS.contains(&name)
                }
            });
            if is_included && path.is_symlink() {
                links.push(name);
            } else if is_included && path.is_dir() {
                let has_mounts = mounts.iter().any(|mount| mount.starts_with(&path) && *mount != path);
                let skeleton = (!has_mounts).then(|| copy.join("skeletons").join(&name));
                folders.push(SystemFolder { name, path, skeleton });
            }
        }
        if !folders.iter().any(|folder| folder.name == Path::new("usr")) {
            return Err(Error::local_file(format!("{} is not the root of a system: it has no usr", root.display())));
        }
        if !cache::is_usable(state, &copy) {
            let scratch = state.create_scratch()?;
            let staged = scratch.path().join("system");
            let create = || {
                copy_small_parts(&absolute, &staged.join("root"), &links)?;
                for folder in &folders {
                    copy_skeleton(&folder.path, &staged.join("skeletons").join(&folder.name), SKELETON_DEPTH)?;
                }
                if matches!(users, UserMapping::Shifted(_)) {
                    state.shift_owners(&staged)?;
                }
                fs::create_dir_all(state.path("systems"))
            };
            create().map_err(|error| Error::io(&copy, error))?;
            cache::publish(state, &staged, &copy)?;
        }

        if absolute == Path::new("/") {
            let read_only = |name: PathBuf| SystemFolder { path: absolute.join(&name), name, skeleton: None };
            folders.extend(linked_tools(&absolute).into_iter().map(read_only));
        }
        Ok(SystemParts { base: copy.join("root"), folders })
    }
}

/// Returns the folders, such as `opt/gcc`, that hold programs linked from `/usr/local/bin`. Without them, those links would
/// break, and so would the scripts beside them. The rest of `/opt` may hold anything, and stays hidden.
fn linked_tools(root: &Path) -> BTreeSet<PathBuf> {
    let mut tools = BTreeSet::new();
    for entry in fs::read_dir(root.join("usr/local/bin")).into_iter().flatten().flatten() {
        let Ok(program) = fs::canonicalize(entry.path()) else { continue };
        let Ok(within_opt) = program.strip_prefix(root.join("opt")) else { continue };
        let Some(name) = within_opt.iter().next() else { continue };

        // Lectern's own folder may also hold its data and keys.
        if !name.to_string_lossy().starts_with("lectern") {
            tools.insert(Path::new("opt").join(name));
        }
    }
    tools
}

/// Copies the top-level symlinks of a system, and the parts of its `/etc` and `/var` that sandboxes may see.
fn copy_small_parts(root: &Path, to: &Path, links: &[PathBuf]) -> io::Result<()> {
    let (etc, var) = (to.join("etc"), to.join("var"));
    copy_readable(&root.join("etc"), &etc)?;
    // Create a shadow file without any passwords. Programs that add users need the file to exist.
    let users = fs::read_to_string(root.join("etc/passwd"))?;
    crate::environment::state::remove(&etc.join("shadow"))?;
    let mut passwords = fs::File::create(etc.join("shadow"))?;
    for user in users.lines().filter_map(|line| line.split(':').next()) {
        writeln!(passwords, "{user}:*:19000:0:99999:7:::")?;
    }
    for folder in PACKAGE_FOLDERS {
        let from = root.join("var").join(folder);
        if from.is_dir() {
            copy_readable(&from, &var.join(folder))?;
        }
    }
    for folder in EMPTY_FOLDERS {
        fs::create_dir_all(var.join(folder))?;
    }
    symlink("/run", var.join("run"))?;
    fs::set_permissions(var.join("tmp"), fs::Permissions::from_mode(0o1777))?;
    for folder in ["home", "mnt", "opt", "srv"] {
        fs::create_dir(to.join(folder))?;
    }
    for name in links {
        crate::environment::state::remove(&to.join(name))?;
        symlink(fs::read_link(root.join(name))?, to.join(name))?;
    }
    Ok(())
}

/// Copies the world-readable folders in `from`, down to `depth` levels, without their files.
fn copy_skeleton(from: &Path, to: &Path, depth: usize) -> io::Result<()> {
    fs::create_dir_all(to)?;
    if depth == 0 {
        return Ok(());
    }
    for entry in fs::read_dir(from).into_iter().flatten().flatten() {
        if !entry.file_type()?.is_dir() {
            continue;
        }
        let (mode, target) = (entry.metadata()?.mode(), to.join(entry.file_name()));
        if mode & 0o005 == 0o005 {
            // Go deeper in `/usr/local/lib`, where pip and npm install packages.
            let depth = if entry.path().ends_with("local/lib") { SKELETON_DEPTH } else { depth - 1 };
            copy_skeleton(&entry.path(), &target, depth)?;
            fs::set_permissions(&target, fs::Permissions::from_mode(mode | 0o700))?;
        }
    }
    Ok(())
}

/// Recursively copies world-readable files and folders, except for folders named `lectern`.
fn copy_readable(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let (metadata, target) = (entry.metadata()?, to.join(entry.file_name()));
        if metadata.is_symlink() {
            symlink(fs::read_link(entry.path())?, target)?;
        } else if metadata.is_dir() && metadata.mode() & 0o005 == 0o005 && entry.file_name() != "lectern" {
            copy_readable(&entry.path(), &target)?;
        } else if metadata.is_file() && metadata.mode() & 0o004 != 0 {
            fs::copy(entry.path(), target)?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn copies_only_world_readable_files() {
        let home = tempfile::tempdir().unwrap();
        let (from, to) = (home.path().join("etc"), home.path().join("copy"));
        for (folder, file, mode) in [("ssl", "cert", 0o644), ("ssl", "key", 0o600), ("lectern", "server.toml", 0o644)] {
            fs::create_dir_all(from.join(folder)).unwrap();
            fs::write(from.join(folder).join(file), "x").unwrap();
            fs::set_permissions(from.join(folder).join(file), fs::Permissions::from_mode(mode)).unwrap();
        }
        fs::create_dir(from.join("private")).unwrap();
        fs::set_permissions(from.join("private"), fs::Permissions::from_mode(0o700)).unwrap();
        copy_readable(&from, &to).unwrap();
        assert!(to.join("ssl/cert").exists());
        assert!(!to.join("ssl/key").exists() && !to.join("lectern").exists() && !to.join("private").exists());
    }

    #[test]
    fn sees_only_linked_tools_in_opt() {
        let home = tempfile::tempdir().unwrap();
        let root = home.path().canonicalize().unwrap();
        fs::create_dir_all(root.join("usr/local/bin")).unwrap();
        for folder in ["opt/gcc/bin", "opt/lectern/bin", "opt/solutions", "home/ada"] {
            fs::create_dir_all(root.join(folder)).unwrap();
            fs::write(root.join(folder).join("program"), "").unwrap();
        }

        let links = [("gcc", "opt/gcc/bin"), ("own", "opt/lectern/bin"), ("adas", "home/ada"), ("broken", "opt/gone")];
        for (name, folder) in links {
            symlink(root.join(folder).join("program"), root.join("usr/local/bin").join(name)).unwrap();
        }
        assert_eq!(linked_tools(&root), [PathBuf::from("opt/gcc")].into());
    }

    #[test]
    fn rejects_root_without_usr() {
        let home = tempfile::Builder::new().permissions(fs::Permissions::from_mode(0o755)).tempdir().unwrap();
        let state = StateDir::open(&home.path().join("state")).unwrap();
        let error = System::Folder(home.path().into()).parts(&state, UserMapping::CurrentUser).unwrap_err();
        assert!(error.to_string().contains("it has no usr"), "{error}");
    }
}
