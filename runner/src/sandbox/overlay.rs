//! Mounts a sandbox's overlays before bubblewrap starts, because bubblewrap can only do that itself from version 0.11.
//!
//! The mounts are made in the run's own user and mount namespaces. The host never sees them, and they end with the run.
//! See <https://docs.kernel.org/filesystems/overlayfs.html>.

use std::fmt::Write as _;
use std::fs::{self, DirBuilder};
use std::io;
use std::os::unix::fs::{DirBuilderExt as _, fchown, symlink};
use std::path::{Path, PathBuf};

use rustix::fs::{AtFlags, FileType, Mode, OFlags, fchmod, mkdirat, openat, statat, unlinkat};
use ulid::Ulid;

use crate::sandbox::process::UserMapping;
use crate::sandbox::{Mount, Sandbox};

/// The overlay file systems for one sandboxed program, ready to be mounted.
#[derive(Debug)]
pub struct Overlays {
    /// The folder in which `script` must run.
    pub folder: PathBuf,
    /// The shell commands that mount the overlays.
    pub script: String,
    /// The sandbox, with a bind mount in place of each overlay.
    pub sandbox: Sandbox,
}

impl Overlays {
    /// Creates the folders that the sandbox's mounts need.
    pub fn prepare(sandbox: &Sandbox, scratch: &Path, users: UserMapping) -> io::Result<Self> {
        create_mount_points(sandbox, users)?;
        let name = format!("mounts-{}", Ulid::generate());
        let folder = scratch.join(&name);
        create_folders(scratch, Path::new(&name), users)?;
        // Not every path is valid in mount options, so refer to each folder through a symlink whose name is a number.
        let mut count = 0;
        let mut link = |path: &Path| {
            count += 1;
            symlink(path, folder.join(count.to_string())).map(|()| count.to_string())
        };
        let (mut script, mut sandbox) = (String::new(), sandbox.clone());
        for (index, mount) in sandbox.mounts.iter_mut().enumerate() {
            let Mount::Overlay { lower, upper, work, at } = mount.clone() else { continue };
            let lower = lower.iter().rev().map(|path| link(path)).collect::<io::Result<Vec<_>>>()?;
            let mut options = format!("userxattr,index=off,lowerdir={}", lower.join(":"));

            // Mount with `volatile`, or unmounting would wait until the host's whole disk is synced. A volatile mount's
            // work folder can't be reused, so create a new one.
            let work = work.join(format!("{name}-{index}"));
            DirBuilder::new().mode(0o755).recursive(true).create(&work)?;
            users.give_to_root(&work)?;
            let _ = write!(options, ",upperdir={},workdir={},volatile", link(&upper)?, link(&work)?);

            let from = folder.join(format!("merged{index}"));
            fs::create_dir(&from)?;
            let _ = writeln!(script, "mount --no-mtab -t overlay -o {options} overlay merged{index}");
            *mount = Mount::Writable { from, at };
        }
        Ok(Self { folder, script, sandbox })
    }
}

/// Creates each mount point that lies in a writable folder.
///
/// An image or an earlier program may have put a symlink in a mount point's path. If creating the mount point were left
/// to bubblewrap, old versions would follow that symlink and create folders on the host.
fn create_mount_points(sandbox: &Sandbox, users: UserMapping) -> io::Result<()> {
    let mut writable: Vec<(&Path, &Path)> = Vec::new();
    for mount in &sandbox.mounts {
        let (at, is_file) = match mount {
            Mount::ReadOnly { from, at } | Mount::Writable { from, at } => (at, !from.is_dir()),
            Mount::Overlay { at, .. } => (at, false),
        };
        let parent = writable.iter().rev().find_map(|(top, parent)| Some((top, at.strip_prefix(parent).ok()?)));
        // Skip mount points under `/run`, which is a new, empty tmpfs in each sandbox.
        if let Some((top, path)) = parent.filter(|_| !at.starts_with("/run")) {
            create_folders(top, if is_file { path.parent().unwrap_or(path) } else { path }, users)?;
        }
        if let Mount::Writable { from: top, .. } | Mount::Overlay { upper: top, .. } = mount {
            writable.push((top.as_path(), at.as_path()));
            if at == Path::new("/") {
                for name in ["proc", "dev", "run"] {
                    create_folders(top, Path::new(name), users)?;
                }
            }
        }
    }
    Ok(())
}

/// Creates `top/path` like `mkdir -p`, but never follows symlinks. A file or symlink that is in the way is replaced.
/// New folders belong to the sandbox's root user.
pub fn create_folders(top: &Path, path: &Path, users: UserMapping) -> io::Result<()> {
    let flags = OFlags::RDONLY | OFlags::DIRECTORY | OFlags::NOFOLLOW | OFlags::CLOEXEC;
    let mode = Mode::from_raw_mode(0o755);
    let mut parent = rustix::fs::open(top, flags, Mode::empty())?;
    for name in path {
        let kind = statat(&parent, name, AtFlags::SYMLINK_NOFOLLOW).ok().map(|it| FileType::from_raw_mode(it.st_mode));
        let is_new = kind != Some(FileType::Directory);
        if is_new {
            if kind.is_some() {
                unlinkat(&parent, name, AtFlags::empty())?;
            }
            mkdirat(&parent, name, mode)?;
        }
        parent = openat(&parent, name, flags, Mode::empty())?;
        if is_new {
            fchmod(&parent, mode)?;
            fchown(&parent, users.root_on_host(), users.root_on_host())?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn symlink_above_mount_point_is_replaced() {
        let home = tempfile::tempdir().unwrap();
        let [upper, work, outside] = ["upper", "work", "outside"].map(|name| home.path().join(name));
        fs::create_dir(&upper).unwrap();
        fs::create_dir(&outside).unwrap();
        symlink(&outside, upper.join("home")).unwrap();
        let mounts = vec![
            Mount::Overlay { lower: vec!["/a,b".into()], upper: upper.clone(), work, at: "/".into() },
            Mount::Writable { from: outside.clone(), at: "/home/runner/work".into() },
        ];
        let sandbox = Sandbox { mounts, ..Sandbox::default() };
        let overlays = Overlays::prepare(&sandbox, home.path(), UserMapping::CurrentUser).unwrap();
        assert!(upper.join("home/runner/work").is_dir() && !outside.join("runner").exists());
        assert!(overlays.script.contains("lowerdir=1,upperdir=2,workdir=3"), "{}", overlays.script);
    }
}
