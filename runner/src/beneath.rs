//! Reads folders in which students' programs have written. Links are never followed, nothing but regular files is read, and
//! files have a limit.

use std::ffi::{OsStr, OsString};
use std::fs::File;
use std::io::{self, Read as _};
use std::os::fd::{AsRawFd as _, OwnedFd};
use std::os::unix::ffi::OsStrExt as _;
use std::path::Path;

use rustix::fs::{AtFlags, Dir, FileType, Mode, OFlags, ResolveFlags, fstat, openat2, readlinkat, statat};
use rustix::io::Errno;

use crate::limits::{MAX_DEPTH, MOST_FILES};

/// A folder that is open.
#[derive(Debug)]
pub struct Folder(OwnedFd);

/// A thing in a folder.
#[derive(Debug)]
pub struct Entry {
    /// Its name, without a folder.
    pub name: OsString,
    /// The kind of file; a link is [`FileType::Symlink`].
    pub kind: FileType,
    /// The space that it takes on the disk.
    pub size: u64,
    /// Its permissions.
    pub mode: u32,
}

/// The space and the number of files that a folder takes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Size {
    /// Bytes on the disk.
    pub bytes: u64,
    /// Files, folders and links.
    pub files: u64,
    /// Whether folders are nested deeper than the limit, or a path is too long to open.
    pub is_too_deep: bool,
}

/// The rules for looking up names: below the folder, through no link, and on the same file system.
const BENEATH: ResolveFlags = ResolveFlags::BENEATH
    .union(ResolveFlags::NO_SYMLINKS)
    .union(ResolveFlags::NO_MAGICLINKS)
    .union(ResolveFlags::NO_XDEV);

impl Folder {
    /// Opens a folder that a person named.
    pub fn open(path: &Path) -> io::Result<Self> {
        let flags = OFlags::RDONLY | OFlags::DIRECTORY | OFlags::CLOEXEC;
        Ok(Self(rustix::fs::open(path, flags, Mode::empty())?))
    }

    /// Opens a folder in this one.
    pub fn folder(&self, name: &OsStr) -> io::Result<Self> {
        let flags = OFlags::RDONLY | OFlags::DIRECTORY | OFlags::NOFOLLOW | OFlags::CLOEXEC;
        Ok(Self(openat2(&self.0, name, flags, Mode::empty(), BENEATH)?))
    }

    /// Opens a regular file below this folder.
    pub fn file(&self, name: impl AsRef<Path>) -> io::Result<File> {
        // Opening a pipe that nobody writes to must not wait.
        let flags = OFlags::RDONLY | OFlags::NONBLOCK | OFlags::NOFOLLOW | OFlags::CLOEXEC;
        let file = openat2(&self.0, name.as_ref(), flags, Mode::empty(), BENEATH)?;
        if FileType::from_raw_mode(fstat(&file)?.st_mode) != FileType::RegularFile {
            return Err(io::Error::new(io::ErrorKind::InvalidInput, "it is not a regular file"));
        }
        Ok(File::from(file))
    }

    /// Reads a regular file below this folder, if it is there.
    pub fn read(&self, name: impl AsRef<Path>, most: u64) -> io::Result<Option<Vec<u8>>> {
        let file = match self.file(name) {
            Ok(file) => file,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(error),
        };
        let mut bytes = Vec::new();
        file.take(most.saturating_add(1)).read_to_end(&mut bytes)?;
        if bytes.len() as u64 > most {
            return Err(io::Error::new(io::ErrorKind::FileTooLarge, format!("it is larger than {most} bytes")));
        }
        Ok(Some(bytes))
    }

    /// Lists the folder, by name.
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
                // A program deleted it meanwhile.
                Err(Errno::NOENT) => continue,
                Err(error) => return Err(error.into()),
            };
            let size = u64::try_from(stat.st_blocks).unwrap_or_default() * 512;
            entries.push(Entry { name, kind: FileType::from_raw_mode(stat.st_mode), size, mode: stat.st_mode & 0o777 });
        }
        entries.sort_by(|a, b| a.name.cmp(&b.name));
        Ok(entries)
    }

    /// Reads where a link in this folder leads, without going there.
    pub fn link(&self, name: &OsStr) -> io::Result<OsString> {
        Ok(OsStr::from_bytes(readlinkat(&self.0, name, Vec::new())?.to_bytes()).to_owned())
    }

    /// Adds up the contents of the folder. Stops early if there are too many files, or if they are nested too deeply.
    pub fn size(&self) -> io::Result<Size> {
        let mut size = Size::default();
        self.add_size(Path::new("."), 0, &mut size)?;
        Ok(size)
    }

    /// Adds a subfolder to `size`. Keeps only one folder open, so that a deep tree can't use up file descriptors.
    fn add_size(&self, path: &Path, depth: usize, size: &mut Size) -> io::Result<()> {
        let entries = self.folder(path.as_os_str())?.entries()?;
        for entry in entries {
            if size.is_too_deep || size.files > MOST_FILES {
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

    /// Lets the owner list a subfolder again. Otherwise `chmod 0` would hide files from a runner that is not root.
    fn unlock(&self, path: &Path, mode: u32) -> io::Result<()> {
        let flags = OFlags::PATH | OFlags::DIRECTORY | OFlags::NOFOLLOW | OFlags::CLOEXEC;
        let folder = openat2(&self.0, path, flags, Mode::empty(), BENEATH)?;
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
    fn links_lead_nowhere_and_only_regular_files_are_read() {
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
        for (name, most) in [("sub/a", 4), ("link", 9), ("way/secret", 9), ("../out/secret", 9), ("sub", 9)] {
            assert!(folder.read(name, most).is_err(), "{name}");
        }
        assert_eq!(folder.link(OsStr::new("link")).unwrap(), "../out/secret");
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
    fn overlong_path_is_too_deep() {
        let home = tempfile::tempdir().unwrap();
        let (mut folder, name) = (Folder::open(home.path()).unwrap(), "n".repeat(255));
        for _ in 0..20 {
            rustix::fs::mkdirat(&folder.0, &name, Mode::RWXU).unwrap();
            folder = folder.folder(name.as_ref()).unwrap();
        }
        assert!(Folder::open(home.path()).unwrap().size().unwrap().is_too_deep);
    }
}
