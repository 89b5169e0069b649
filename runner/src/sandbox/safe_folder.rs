//! Safely reads folders that students' programs have written to. This module never follows symlinks, reads only regular
//! files, and limits how much of a file it reads.

use std::ffi::{OsStr, OsString};
use std::fs::File;
use std::io::{self, Read as _};
use std::os::fd::{AsRawFd as _, OwnedFd};
use std::os::unix::ffi::OsStrExt as _;
use std::path::Path;

use rustix::fs::{AtFlags, Dir, FileType, Mode, OFlags, ResolveFlags, fstat, openat2, readlinkat, statat};
use rustix::io::Errno;

use crate::sandbox::limits::{MAX_DEPTH, MAX_FILES};

/// An open folder. Paths looked up through this handle can't escape the folder.
#[derive(Debug)]
pub struct Folder(OwnedFd);

/// A file, folder or symlink in a folder.
#[derive(Debug)]
pub struct Entry {
    /// The file name, without the parent path.
    pub name: OsString,
    /// The file type. Symlinks are not followed and appear as [`FileType::Symlink`].
    pub kind: FileType,
    /// The disk space used, in bytes.
    pub size: u64,
    /// The Unix permission bits.
    pub mode: u32,
}

/// The disk usage of a folder.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Size {
    /// The disk space used, in bytes.
    pub bytes: u64,
    /// The number of files, folders and symlinks.
    pub files: u64,
    /// Whether folders are nested deeper than the limit, or a path is too long to open.
    pub is_too_deep: bool,
}

/// Path resolution flags: a path must stay below the folder, contain no symlinks, and stay on one file system.
const RESOLVE_FLAGS: ResolveFlags = ResolveFlags::BENEATH
    .union(ResolveFlags::NO_SYMLINKS)
    .union(ResolveFlags::NO_MAGICLINKS)
    .union(ResolveFlags::NO_XDEV);

impl Folder {
    /// Opens the folder at `path`. The path must be trusted, since symlinks in it are followed.
    pub fn open(path: &Path) -> io::Result<Self> {
        let flags = OFlags::RDONLY | OFlags::DIRECTORY | OFlags::CLOEXEC;
        Ok(Self(rustix::fs::open(path, flags, Mode::empty())?))
    }

    /// Opens a subfolder.
    pub fn open_folder(&self, name: &OsStr) -> io::Result<Self> {
        let flags = OFlags::RDONLY | OFlags::DIRECTORY | OFlags::NOFOLLOW | OFlags::CLOEXEC;
        Ok(Self(openat2(&self.0, name, flags, Mode::empty(), RESOLVE_FLAGS)?))
    }

    /// Opens a regular file below this folder.
    pub fn open_file(&self, name: impl AsRef<Path>) -> io::Result<File> {
        // `NONBLOCK` keeps the call from hanging on a named pipe that has no writer.
        let flags = OFlags::RDONLY | OFlags::NONBLOCK | OFlags::NOFOLLOW | OFlags::CLOEXEC;
        let file = openat2(&self.0, name.as_ref(), flags, Mode::empty(), RESOLVE_FLAGS)?;
        if FileType::from_raw_mode(fstat(&file)?.st_mode) != FileType::RegularFile {
            return Err(io::Error::new(io::ErrorKind::InvalidInput, "it is not a regular file"));
        }
        Ok(File::from(file))
    }

    /// Reads a regular file below this folder. Returns `None` if the file doesn't exist, and an error if it is larger
    /// than `max_bytes`.
    pub fn read(&self, name: impl AsRef<Path>, max_bytes: u64) -> io::Result<Option<Vec<u8>>> {
        let file = match self.open_file(name) {
            Ok(file) => file,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(error),
        };
        let mut bytes = Vec::new();
        file.take(max_bytes.saturating_add(1)).read_to_end(&mut bytes)?;
        if bytes.len() as u64 > max_bytes {
            return Err(io::Error::new(io::ErrorKind::FileTooLarge, format!("it is larger than {max_bytes} bytes")));
        }
        Ok(Some(bytes))
    }

    /// Lists the folder's entries, sorted by name.
    pub fn entries(&self) -> io::Result<Vec<Entry>> {
        let mut entries = Vec::new();
        for entry in Dir::read_from(&self.0)? {
            let entry = entry?;
            let name = OsStr::from_bytes(entry.file_name().to_bytes()).to_owned();
            if name == "." || name == ".." {
                continue;
            }
            let stat = match statat(&self.0, &name, AtFlags::SYMLINK_NOFOLLOW) {
                Ok(stat) => stat,
                // A running program deleted the entry after it was listed.
                Err(Errno::NOENT) => continue,
                Err(error) => return Err(error.into()),
            };
            let size = u64::try_from(stat.st_blocks).unwrap_or_default() * 512;
            entries.push(Entry { name, kind: FileType::from_raw_mode(stat.st_mode), size, mode: stat.st_mode & 0o777 });
        }
        entries.sort_by(|a, b| a.name.cmp(&b.name));
        Ok(entries)
    }

    /// Lists the relative paths of all regular files below this folder.
    pub fn file_paths(&self) -> io::Result<Vec<String>> {
        let mut paths = Vec::new();
        for entry in self.entries()? {
            let name = entry.name.to_string_lossy();
            if entry.kind == FileType::Directory {
                let inside = self.open_folder(&entry.name)?.file_paths()?;
                paths.extend(inside.iter().map(|path| format!("{name}/{path}")));
            } else if entry.kind == FileType::RegularFile {
                paths.push(name.into_owned());
            }
        }
        Ok(paths)
    }

    /// Returns the target of a symlink in this folder, without following the link.
    pub fn read_link(&self, name: &OsStr) -> io::Result<OsString> {
        Ok(OsStr::from_bytes(readlinkat(&self.0, name, Vec::new())?.to_bytes()).to_owned())
    }

    /// Measures the folder's disk usage. Stops early if there are too many files, or if they are nested too deeply.
    pub fn size(&self) -> io::Result<Size> {
        let mut size = Size::default();
        self.add_size(Path::new("."), 0, &mut size)?;
        Ok(size)
    }

    /// Adds a subfolder to `size`. Keeps only one folder open, so that a deep tree can't use up file descriptors.
    fn add_size(&self, path: &Path, depth: usize, size: &mut Size) -> io::Result<()> {
        let entries = self.open_folder(path.as_os_str())?.entries()?;
        for entry in entries {
            if size.is_too_deep || size.files > MAX_FILES {
                break;
            }
            size.bytes = size.bytes.saturating_add(entry.size);
            size.files += 1;
            if entry.kind != FileType::Directory {
                continue;
            }
            if depth == MAX_DEPTH {
                size.is_too_deep = true;
                break;
            }
            let path = path.join(&entry.name);
            let mut added = self.add_size(&path, depth + 1, size);
            if added.as_ref().is_err_and(|error| error.kind() == io::ErrorKind::PermissionDenied) {
                added = self.unlock(&path, entry.mode).and_then(|()| self.add_size(&path, depth + 1, size));
            }
            // Other errors mean that a running program has deleted or replaced the folder.
            size.is_too_deep |= added.is_err_and(|error| Errno::from_io_error(&error) == Some(Errno::NAMETOOLONG));
        }
        Ok(())
    }

    /// Restores the owner's permission to list a subfolder. Otherwise `chmod 0` would hide files from a runner that is
    /// not root.
    fn unlock(&self, path: &Path, mode: u32) -> io::Result<()> {
        let flags = OFlags::PATH | OFlags::DIRECTORY | OFlags::NOFOLLOW | OFlags::CLOEXEC;
        let folder = openat2(&self.0, path, flags, Mode::empty(), RESOLVE_FLAGS)?;
        let opened = format!("/proc/self/fd/{}", folder.as_raw_fd());
        Ok(rustix::fs::chmod(opened, Mode::from_raw_mode(mode | 0o500))?)
    }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::os::unix::fs::symlink;

    use super::*;

    #[test]
    fn reads_only_regular_files_and_rejects_symlinks() {
        let home = tempfile::tempdir().unwrap();
        let (inside, outside) = (home.path().join("in"), home.path().join("out"));
        fs::create_dir_all(inside.join("sub")).unwrap();
        fs::create_dir(&outside).unwrap();
        fs::write(outside.join("secret"), "secret").unwrap();
        fs::write(inside.join("sub/a"), "12345").unwrap();
        symlink("../out/secret", inside.join("link")).unwrap();
        symlink("../out", inside.join("way")).unwrap();
        let folder = Folder::open(&inside).unwrap();
        assert_eq!(folder.read("sub/a", 5).unwrap().unwrap(), b"12345");
        assert!(folder.read("none", 5).unwrap().is_none());
        for (name, max_bytes) in [("sub/a", 4), ("link", 9), ("way/secret", 9), ("../out/secret", 9), ("sub", 9)] {
            assert!(folder.read(name, max_bytes).is_err(), "{name}");
        }
        assert_eq!(folder.read_link(OsStr::new("link")).unwrap(), "../out/secret");
        assert_eq!(folder.size().unwrap().files, 4);
    }

    #[test]
    fn size_stops_at_max_depth() {
        let home = tempfile::tempdir().unwrap();
        let size = || Folder::open(home.path()).unwrap().size().unwrap();
        fs::create_dir_all(home.path().join("d/".repeat(MAX_DEPTH))).unwrap();
        assert_eq!((size().files, size().is_too_deep), (MAX_DEPTH as u64, false));
        fs::create_dir_all(home.path().join("d/".repeat(MAX_DEPTH + 50))).unwrap();
        assert_eq!((size().files, size().is_too_deep), (MAX_DEPTH as u64 + 1, true));
    }

    #[test]
    fn overlong_path_is_reported_as_too_deep() {
        let home = tempfile::tempdir().unwrap();
        let (mut folder, name) = (Folder::open(home.path()).unwrap(), "n".repeat(255));
        for _ in 0..20 {
            rustix::fs::mkdirat(&folder.0, &name, Mode::RWXU).unwrap();
            folder = folder.open_folder(name.as_ref()).unwrap();
        }
        assert!(Folder::open(home.path()).unwrap().size().unwrap().is_too_deep);
    }
}
