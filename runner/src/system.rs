//! The root file system that sandboxed programs see. It is either the host's file system or a folder chosen by an
//! administrator, such as an Ubuntu installation created with `debootstrap`.
//!
//! With the host's system, programs see `/usr` and a copy of the world-readable files in `/etc`. They can't see home
//! folders or keys, and `/var` contains only the records of installed packages.

use std::fs;
use std::io::{self, Write as _};
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, symlink};
use std::path::{Path, PathBuf};

use lectern_cli::{Error, Result};

use crate::{StateDir, sandbox::Mount};

/// Top-level folders that are never mounted from a custom root file system. The sandbox either has its own version of
/// each folder or does without it.
const EXCLUDED_FOLDERS: [&str; 12] =
    ["autograder", "boot", "dev", "lost+found", "media", "mnt", "old_root", "proc", "root", "run", "sys", "tmp"];
/// The folders under `/var` that record the host's installed packages.
const PACKAGE_FOLDERS: [&str; 6] = ["lib/dpkg", "lib/pam", "lib/python", "lib/systemd", "lib/ucf", "cache/debconf"];
/// Folders under `/var` that packages expect to exist. They are created empty.
const EMPTY_FOLDERS: [&str; 8] =
    ["cache/apt/archives/partial", "lib/apt/lists/partial", "lib/misc", "log/apt", "mail", "opt", "spool", "tmp"];

/// The root file system that sandboxes are based on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum System {
    /// The host's own system.
    Host,
    /// A root file system in the given folder.
    Folder(PathBuf),
}

/// The top-level folders and symlinks of a system, to be mounted in a sandbox.
#[derive(Clone, Debug, Default)]
pub struct SystemParts {
    /// Each folder's path on the host and in the sandbox.
    pub folders: Vec<(PathBuf, PathBuf)>,
    /// Top-level symlinks, such as `/bin`.
    pub links: Vec<Mount>,
}

impl System {
    /// Returns a string that changes whenever the system's packages change. Environments must then be rebuilt.
    pub fn version(&self) -> String {
        let root = self.root();
        let changed = |file: &str| fs::metadata(root.join(file)).map_or((0, 0), |file| (file.mtime(), file.len()));
        format!("{} {:?} {:?}", root.display(), changed("var/lib/dpkg/status"), changed("etc/ld.so.cache"))
    }

    fn root(&self) -> &Path {
        match self {
            Self::Host => Path::new("/"),
            Self::Folder(folder) => folder,
        }
    }

    /// Lists the folders and symlinks to mount. For the host's system, this also copies `/etc` and `/var` on first use.
    pub fn parts(&self, state: &StateDir) -> Result<SystemParts> {
        let root = self.root();
        let mut parts = SystemParts::default();
        for entry in fs::read_dir(root).map_err(|error| Error::io(root, error))?.flatten() {
            let name = entry.file_name();
            let (from, at) = (entry.path(), Path::new("/").join(&name));
            let is_bin_or_lib = |name: &str| matches!(name, "bin" | "sbin") || name.starts_with("lib");
            let is_included = name.to_str().is_some_and(|name| match self {
                Self::Host => name == "usr" || is_bin_or_lib(name),
                Self::Folder(_) => !EXCLUDED_FOLDERS.contains(&name),
            });
            match entry.file_type() {
                Ok(kind) if kind.is_dir() && is_included => parts.folders.push((from, at)),
                Ok(kind) if kind.is_symlink() && is_included => {
                    let to = fs::read_link(&from).map_err(|error| Error::io(&from, error))?;
                    parts.links.push(Mount::Link { to, at });
                }
                _ => {}
            }
        }
        if !parts.folders.iter().any(|(_, at)| at == Path::new("/usr")) {
            return Err(Error::local_file(format!("{} is not the root of a system: it has no usr", root.display())));
        }
        if *self == Self::Host {
            let copies = state.path("systems").join(&blake3::hash(self.version().as_bytes()).to_hex()[..16]);
            if !copies.exists() {
                copy_host(state, &copies).map_err(|error| Error::io(&copies, error))?;
            }
            parts.folders.extend(["etc", "var"].map(|name| (copies.join(name), Path::new("/").join(name))));
        }
        parts.folders.sort();
        Ok(parts)
    }
}

/// Copies the parts of the host's `/etc` and `/var` that sandboxes may see.
fn copy_host(state: &StateDir, to: &Path) -> io::Result<()> {
    let temp_dir = to.with_extension(std::process::id().to_string());
    let (etc, var) = (temp_dir.join("etc"), temp_dir.join("var"));
    copy_readable(Path::new("/etc"), &etc)?;
    // `resolv.conf` may be a symlink to a file that isn't in the sandbox, so copy its contents instead.
    let resolv_conf = fs::read("/etc/resolv.conf").unwrap_or_default();
    let _ = fs::remove_file(etc.join("resolv.conf"));
    fs::write(etc.join("resolv.conf"), resolv_conf)?;
    // Create a shadow file without any passwords. Programs that add users need the file to exist.
    let users = fs::read_to_string("/etc/passwd")?;
    let mut passwords = fs::File::create(etc.join("shadow"))?;
    for user in users.lines().filter_map(|line| line.split(':').next()) {
        writeln!(passwords, "{user}:*:19000:0:99999:7:::")?;
    }
    for folder in PACKAGE_FOLDERS {
        let from = Path::new("/var").join(folder);
        if from.is_dir() {
            copy_readable(&from, &var.join(folder))?;
        }
    }
    for folder in EMPTY_FOLDERS {
        fs::create_dir_all(var.join(folder))?;
    }
    symlink("/run", var.join("run"))?;
    fs::set_permissions(var.join("tmp"), fs::Permissions::from_mode(0o1777))?;
    fs::rename(&temp_dir, to).or_else(|error| {
        // The rename fails if another runner has just created the same copy. Use that one.
        let exists = to.exists();
        fs::remove_dir_all(&temp_dir)?;
        if exists { Ok(()) } else { Err(error) }
    })?;
    debug_assert!(to.starts_with(state.path("systems")));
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
    fn rejects_root_without_usr() {
        let home = tempfile::Builder::new().permissions(fs::Permissions::from_mode(0o755)).tempdir().unwrap();
        let state = StateDir::open(&home.path().join("state")).unwrap();
        let error = System::Folder(home.path().into()).parts(&state).unwrap_err();
        assert!(error.to_string().contains("it has no usr"), "{error}");
    }
}
