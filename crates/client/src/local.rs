//! Prepares local files for upload: lists them, normalises their names and computes their digests.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::fmt;
use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use ignore::WalkBuilder;
use lectern_base::platform::fs::{canonicalize, change_mode, is_executable};
use lectern_proto::v1::FileDeclaration;
use lectern_proto::{MAX_FILE_BYTES, MAX_FILES, MAX_UPLOAD_BYTES};
use tokio::sync::mpsc::Sender;
use tonic::Code;
use unicode_normalization::UnicodeNormalization as _;

use crate::{ClientError, Reason};

const READ_BUFFER_BYTES: usize = 256 * 1024;
/// The number of progress updates that may wait. Later ones are dropped, so only a few are stale.
const PROGRESS_CAPACITY: usize = 16;

/// The file that marks a directory as belonging to an assignment. It is never submitted.
pub const STARTER_FILE: &str = ".lectern.toml";
/// The folder beside [`STARTER_FILE`] that holds the new versions of starter files which the student has edited.
pub const NEW_VERSIONS_DIR: &str = ".lectern-new";

/// The approximate limit on how many files are counted in an ignored directory.
const MAX_COUNTED_FILES: u64 = 100_000;

/// The error message for pipes, devices and directories.
const NOT_REGULAR: &str = "it is not a regular file";

/// A local file and the name to upload it under.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LocalFile {
    /// The file's path on this machine.
    pub path: PathBuf,
    /// The name in the cluster: a file name, or a `/`-separated relative path if the file is part of a directory.
    pub name: String,
}

impl LocalFile {
    /// Creates an entry that is uploaded under the file's own name. Rejects directories, pipes and devices.
    pub fn new(path: impl Into<PathBuf>) -> Result<Self, ClientError> {
        let path = path.into();
        let name = path.file_name().and_then(|name| name.to_str()).map(to_nfc);
        let name = name.ok_or_else(|| not_utf8(&path))?;
        // Ignore metadata errors here. Reading the file will report them later.
        if path.metadata().is_ok_and(|metadata| !metadata.is_file()) {
            return Err(ClientError::io(path, io::Error::new(io::ErrorKind::InvalidInput, NOT_REGULAR)));
        }
        Ok(Self { path, name })
    }

    /// Creates an entry that is uploaded as `name`, a relative path, regardless of the file's local name.
    pub fn named(path: impl Into<PathBuf>, name: &str) -> Self {
        Self { path: path.into(), name: to_nfc(name) }
    }
}

/// A directory entry that can't be submitted, such as a broken link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Skipped {
    /// The entry's path on this machine.
    pub path: PathBuf,
    /// A human-readable explanation of why the entry was skipped.
    pub reason: String,
}

/// A file or subdirectory that is excluded by ignore rules.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ignored {
    /// The path relative to the listed directory. A subdirectory's path ends with `/`.
    pub name: String,
    /// The number of files in the subdirectory, or 1 for a file.
    pub files: u64,
}

impl fmt::Display for Ignored {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.files {
            _ if !self.name.ends_with('/') => out.write_str(&self.name),
            1 => write!(out, "{} (1 file)", self.name),
            files => write!(out, "{} ({files} files)", self.name),
        }
    }
}

/// The result of listing a directory recursively.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Walk {
    /// The files to submit, sorted by name.
    pub files: Vec<LocalFile>,
    /// The entries that can't be submitted. `.git` is left out silently and isn't listed here.
    pub skipped: Vec<Skipped>,
    /// The entries excluded by ignore rules, sorted by name.
    pub ignored: Vec<Ignored>,
}

/// Lists a directory's files recursively, sorted by name. Leaves out `.git`, Lectern's own files and anything matched by
/// the directory's `.gitignore` and `.ignore` files.
///
/// Ignore rules from outside the directory don't apply, so that the list is the same on every machine. Symlinks to
/// files inside the directory count as files. Other symlinks are reported as skipped.
pub fn walk_directory(root: &Path) -> Result<Walk, ClientError> {
    walk(root, true)
}

/// Like `walk_directory`, but doesn't apply ignore rules.
pub fn walk_whole_directory(root: &Path) -> Result<Walk, ClientError> {
    walk(root, false)
}

fn walk(root: &Path, use_ignore_rules: bool) -> Result<Walk, ClientError> {
    let real_root = canonicalize(root).map_err(|error| ClientError::io(root, error))?;
    if !real_root.is_dir() {
        return Err(ClientError::local_file(format!("{} is not a directory", root.display())));
    }
    let mut walk = Walk::default();
    let entries = WalkBuilder::new(&real_root)
        .hidden(false)
        .parents(false)
        .git_global(false)
        .git_exclude(false)
        .require_git(false)
        .git_ignore(use_ignore_rules)
        .ignore(use_ignore_rules)
        .follow_links(false)
        .sort_by_file_name(Ord::cmp)
        .filter_entry(|entry| !is_always_excluded(entry.file_name()))
        .build();
    let (mut folders, mut seen) = (Vec::new(), BTreeSet::new());
    for entry in entries {
        let entry = entry.map_err(|error| ClientError::io(root, io::Error::other(error)))?;
        add_entry(&real_root, entry.path(), entry.path_is_symlink(), &mut walk)?;
        if entry.file_type().is_some_and(|kind| kind.is_dir()) {
            folders.push(entry.path().to_owned());
        }
        seen.insert(entry.into_path());
    }
    for folder in &folders {
        for entry in fs::read_dir(folder).map_err(|error| ClientError::io(folder, error))? {
            let path = entry.map_err(|error| ClientError::io(folder, error))?.path();
            if !seen.contains(&path) && !path.file_name().is_some_and(is_always_excluded) {
                walk.ignored.extend(describe_ignored(&real_root, &path));
            }
        }
    }
    walk.files.sort_by(|a, b| a.name.cmp(&b.name));
    walk.ignored.sort_by(|a, b| a.name.cmp(&b.name));
    Ok(walk)
}

/// Returns true for `.git` and Lectern's own files, which aren't part of the student's work.
fn is_always_excluded(name: &OsStr) -> bool {
    name == ".git" || name == STARTER_FILE || name == NEW_VERSIONS_DIR
}

/// Describes an ignored path, counting its files if it is a directory. Returns `None` for a directory with no files.
fn describe_ignored(root: &Path, path: &Path) -> Option<Ignored> {
    let name = path.strip_prefix(root).unwrap_or(path).to_string_lossy().replace(std::path::MAIN_SEPARATOR, "/");
    // A symlink counts as one file, even if it points to a directory.
    if !path.symlink_metadata().ok()?.is_dir() {
        return Some(Ignored { name, files: 1 });
    }
    let (mut files, mut folders) = (0, vec![path.to_owned()]);
    while let Some(folder) = folders.pop()
        && files < MAX_COUNTED_FILES
    {
        for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
            match entry.file_type() {
                Ok(kind) if kind.is_dir() => folders.push(entry.path()),
                _ => files += 1,
            }
        }
    }
    (files > 0).then(|| Ignored { name: name + "/", files })
}

fn add_entry(root: &Path, path: &Path, is_link: bool, walk: &mut Walk) -> Result<(), ClientError> {
    let skip = |reason: &str| Skipped { path: path.into(), reason: reason.into() };
    let real = match canonicalize(path) {
        Ok(real) => real,
        Err(_) if is_link => {
            walk.skipped.push(skip("a broken link"));
            return Ok(());
        }
        Err(error) => return Err(ClientError::io(path, error)),
    };
    if is_link && !real.starts_with(root) {
        walk.skipped.push(skip("a link to a place outside the directory"));
    } else if real.is_dir() {
        if is_link {
            walk.skipped.push(skip("a link to a directory"));
        }
    } else if real.is_file() {
        walk.files.push(LocalFile { path: path.into(), name: relative_name(root, path)? });
    } else {
        walk.skipped.push(skip("not a file"));
    }
    Ok(())
}

fn relative_name(root: &Path, path: &Path) -> Result<String, ClientError> {
    let relative = path.strip_prefix(root).unwrap_or(path);
    let parts: Option<Vec<_>> = relative.components().map(|part| part.as_os_str().to_str()).collect();
    parts.map(|parts| to_nfc(&parts.join("/"))).ok_or_else(|| not_utf8(path))
}

/// Normalises a name to Unicode NFC, the form in which the cluster compares names. This is needed because macOS writes
/// `ü` as two code points.
fn to_nfc(name: &str) -> String {
    name.nfc().collect()
}

fn not_utf8(path: &Path) -> ClientError {
    ClientError::local_file(format!("{}: its name is not UTF-8; rename it", path.display()))
}

/// Opens a file, failing unless it is a regular file. Reading a pipe could block forever, and a device may never end.
pub fn open_regular(path: &Path) -> io::Result<File> {
    let refused = || io::Error::new(io::ErrorKind::InvalidInput, NOT_REGULAR);
    if !fs::metadata(path)?.is_file() {
        return Err(refused());
    }
    let file = File::open(path)?;
    // Check again, in case the path was replaced since the first check.
    if file.metadata()?.is_file() { Ok(file) } else { Err(refused()) }
}

/// Reads a whole regular file. Fails if it is larger than `limit` bytes.
pub fn read_regular(path: &Path, limit: u64) -> Result<Vec<u8>, ClientError> {
    let file = open_regular(path).map_err(|error| ClientError::io(path, error))?;
    read_at_most(file, path, limit)
}

/// Reads `reader` to the end. Fails if it has more than `limit` bytes. `path` is only used in error messages.
pub fn read_at_most(reader: impl io::Read, path: &Path, limit: u64) -> Result<Vec<u8>, ClientError> {
    let mut bytes = Vec::new();
    reader.take(limit.saturating_add(1)).read_to_end(&mut bytes).map_err(|error| ClientError::io(path, error))?;
    if bytes.len() as u64 > limit { Err(too_large(path, limit)) } else { Ok(bytes) }
}

fn too_large(path: &Path, limit: u64) -> ClientError {
    ClientError::local_file(format!("{} is larger than {} MiB, the limit for one file", path.display(), limit >> 20))
}

/// Rejects files that exceed the upload limits, without reading them. The errors are the same as the server's.
fn check_limits(files: &[LocalFile]) -> Result<(), ClientError> {
    if files.len() > MAX_FILES {
        let count = files.len();
        let message =
            format!("{count} files are too many for one upload; send at most {MAX_FILES}, or pack some together");
        return Err(ClientError::refused(Code::ResourceExhausted, Reason::TooMany, message));
    }
    let mut total = 0;
    for file in files {
        // If the file's size is unavailable, the error is reported later, when the file is read.
        let size = file.path.metadata().map_or(0, |metadata| metadata.len());
        if size > MAX_FILE_BYTES {
            return Err(too_large(&file.path, MAX_FILE_BYTES));
        }
        total += size;
    }
    if total <= MAX_UPLOAD_BYTES {
        return Ok(());
    }
    Err(ClientError::Refused {
        code: Code::FailedPrecondition,
        reason: Reason::TooLarge.as_str().into(),
        message: format!("the files have {total} bytes together; at most {MAX_UPLOAD_BYTES} are allowed"),
        metadata: BTreeMap::from([
            ("limit".into(), MAX_UPLOAD_BYTES.to_string()),
            ("actual".into(), total.to_string()),
        ]),
        rows: Vec::new(),
    })
}

/// Returns the name, size, digest and mode of each file. Calls `progress` with the total number of bytes read so far.
pub async fn declare(
    files: &[LocalFile],
    progress: &(dyn Fn(u64) + Send + Sync),
) -> Result<Vec<FileDeclaration>, ClientError> {
    check_limits(files)?;
    let Some(first) = files.first() else { return Ok(Vec::new()) };

    // One task reads all files. Changing threads for each would delay the pledge on a busy machine.
    let (sender, mut updates) = tokio::sync::mpsc::channel(PROGRESS_CAPACITY);
    let owned = files.to_vec();
    let task = tokio::task::spawn_blocking(move || declare_blocking(owned, &sender));
    while let Some(read) = updates.recv().await {
        progress(read);
    }
    task.await.unwrap_or_else(|error| Err(ClientError::io(&first.path, io::Error::other(error))))
}

/// Declares files until `progress` is closed, which means that nobody waits for them any more.
fn declare_blocking(files: Vec<LocalFile>, progress: &Sender<u64>) -> Result<Vec<FileDeclaration>, ClientError> {
    let mut declarations = Vec::with_capacity(files.len());
    let mut buffer = vec![0; READ_BUFFER_BYTES];
    let mut read_before = 0;
    for file in files.into_iter().take_while(|_| !progress.is_closed()) {
        // Each update holds the total so far, so it's fine to drop one if the channel is full.
        let report = |read| {
            let _ = progress.try_send(read_before + read);
        };
        let (size, digest) = digest_blocking(&file.path, &mut buffer, &report)?;
        read_before += size;

        let executable = is_executable(&file.path);
        declarations.push(FileDeclaration { name: file.name, size, digest: digest.to_vec(), executable });
    }
    Ok(declarations)
}

/// Lets everyone who can read a file execute it. Does nothing on a file system that has no permissions.
pub fn make_executable(path: &Path) -> Result<(), ClientError> {
    match change_mode(path, |mode| mode | ((mode & 0o444) >> 2)) {
        Err(error) if !matches!(error.kind(), io::ErrorKind::PermissionDenied | io::ErrorKind::Unsupported) => {
            Err(ClientError::io(path, error))
        }
        _ => Ok(()),
    }
}

/// Returns a file's BLAKE3 digest. The file is read on a blocking thread.
pub(crate) async fn digest_file(path: &Path) -> Result<[u8; 32], ClientError> {
    let owned = path.to_owned();
    let task = tokio::task::spawn_blocking(move || digest_blocking(&owned, &mut vec![0; READ_BUFFER_BYTES], &|_| {}));
    let (_, digest) = task.await.map_err(|error| ClientError::io(path, io::Error::other(error)))??;
    Ok(digest)
}

/// Returns a file's size and digest.
fn digest_blocking(path: &Path, buffer: &mut [u8], progress: &dyn Fn(u64)) -> Result<(u64, [u8; 32]), ClientError> {
    let io_error = |error| ClientError::io(path, error);
    let mut file = open_regular(path).map_err(io_error)?;
    let mut hasher = blake3::Hasher::new();
    let mut size = 0;
    // The file may be too large, or grow while it is read.
    while size <= MAX_FILE_BYTES {
        let read = file.read(buffer).map_err(io_error)?;
        if read == 0 {
            return Ok((size, *hasher.finalize().as_bytes()));
        }
        hasher.update(&buffer[..read]);
        size += read as u64;
        progress(size);
    }
    Err(too_large(path, MAX_FILE_BYTES))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(root: &Path, name: &str, text: &str) {
        let path = root.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    #[test]
    fn only_ignore_rules_inside_directory_are_applied() {
        let dir = tempfile::tempdir().unwrap();
        let root = dir.path().join("hw3");
        write(dir.path(), ".gitignore", "*\n");
        write(&root, ".gitignore", "target/\n*.log\n");
        write(&root, ".git/config", "x");
        write(&root, STARTER_FILE, "x");
        write(&root, "b/two.txt", "2");
        write(&root, "b/noise.log", "x");
        write(&root, "a.txt", "1");
        write(&root, ".hidden", "h");
        write(&root, "target/out", "x");
        let walk = walk_directory(&root).unwrap();
        let names: Vec<_> = walk.files.iter().map(|file| file.name.as_str()).collect();
        assert_eq!(names, [".gitignore", ".hidden", "a.txt", "b/two.txt"]);
        assert!(walk.skipped.is_empty());
        let ignored: Vec<_> = walk.ignored.iter().map(ToString::to_string).collect();
        assert_eq!(ignored, ["b/noise.log", "target/ (1 file)"], "each is named once, and .git is not");
        let whole = walk_whole_directory(&root).unwrap();
        let names: Vec<_> = whole.files.iter().map(|file| file.name.as_str()).collect();
        assert_eq!(names, [".gitignore", ".hidden", "a.txt", "b/noise.log", "b/two.txt", "target/out"]);
        assert!(whole.ignored.is_empty());
    }

    /// macOS writes file names in decomposed form, but the cluster stores them composed.
    #[test]
    fn file_names_are_normalised_to_nfc() {
        let dir = tempfile::tempdir().unwrap();
        write(dir.path(), "u\u{308}ben/lo\u{308}sung.pdf", "1");
        let alone = LocalFile::new(dir.path().join("u\u{308}ben/lo\u{308}sung.pdf")).unwrap();
        let walk = walk_directory(dir.path()).unwrap();
        assert_eq!((&*alone.name, &*walk.files[0].name), ("l\u{f6}sung.pdf", "\u{fc}ben/l\u{f6}sung.pdf"));
    }

    #[cfg(unix)]
    #[test]
    fn unsafe_symlinks_are_skipped_and_reported() {
        use std::os::unix::fs::symlink;
        let dir = tempfile::tempdir().unwrap();
        let root = dir.path().join("hw3");
        write(dir.path(), "secret", "s");
        write(&root, "a.txt", "1");
        symlink(dir.path().join("secret"), root.join("out")).unwrap();
        symlink("a.txt", root.join("same")).unwrap();
        symlink("gone", root.join("nowhere")).unwrap();
        symlink(".", root.join("loop")).unwrap();
        let walk = walk_directory(&root).unwrap();
        let names: Vec<_> = walk.files.iter().map(|file| file.name.as_str()).collect();
        assert_eq!(names, ["a.txt", "same"]);
        let skipped: Vec<_> = walk.skipped.iter().map(|skipped| skipped.path.file_name().unwrap()).collect();
        assert_eq!(skipped, ["loop", "nowhere", "out"]);
    }

    #[cfg(unix)]
    #[tokio::test]
    async fn rejects_special_and_oversized_files() {
        for endless in ["/dev/zero", "/dev/fd", "/"] {
            assert!(open_regular(Path::new(endless)).is_err(), "{endless}");
            assert!(LocalFile::new(endless).is_err(), "{endless}");
        }
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("sparse");
        File::create(&path).unwrap().set_len(MAX_FILE_BYTES + 1).unwrap();
        let error = declare(&[LocalFile::new(&path).unwrap()], &|_| {}).await.unwrap_err();
        assert!(error.exit_code() == 1 && error.to_string().contains("100 MiB"), "{error}");
        fs::write(&path, "12345").unwrap();
        assert_eq!(read_regular(&path, 5).unwrap(), b"12345");
        assert_eq!(read_regular(&path, 4).unwrap_err().exit_code(), 1);
    }

    #[tokio::test]
    async fn declaration_has_size_and_blake3_digest() {
        let dir = tempfile::tempdir().unwrap();
        let bytes: Vec<u8> = (0..700_000u32).map(|n| n.to_le_bytes()[1]).collect();
        fs::write(dir.path().join("f"), &bytes).unwrap();
        let files = [LocalFile::new(dir.path().join("f")).unwrap()];
        let declared = declare(&files, &|_| {}).await.unwrap();
        assert_eq!(declared[0].size, 700_000);
        assert_eq!(declared[0].digest, blake3::hash(&bytes).as_bytes());
        let missing = declare(&[LocalFile::new(dir.path().join("none")).unwrap()], &|_| {}).await;
        assert_eq!(missing.unwrap_err().reason(), "LOCAL_FILE");
    }

    #[tokio::test]
    async fn limits_are_checked_before_reading() {
        let dir = tempfile::tempdir().unwrap();
        let file = LocalFile::named(dir.path().join("large"), "large");
        File::create(&file.path).unwrap().set_len(MAX_FILE_BYTES).unwrap();
        for (count, reason) in [(11, Reason::TooLarge), (MAX_FILES + 1, Reason::TooMany)] {
            let error = declare(&vec![file.clone(); count], &|_| panic!("a file was read")).await.unwrap_err();
            assert!(error.is_refused_for(reason), "{error}");
        }
    }
}
