//! File helpers that never lose data. A file is either newly created, or replaced atomically after its old version is
//! backed up in `old/`.

use std::fs;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};

use lectern_base::atomic_file::Replacement;
use lectern_base::platform;

use crate::certs::CertsError;

/// The file mode for private keys: accessible only to the owner.
pub(crate) const SECRET: u32 = 0o600;
/// The file mode for certificates: readable by everyone.
pub(crate) const PUBLIC: u32 = 0o644;

/// Creates a directory that only the owner can access, unless it already exists.
pub(crate) fn create_private_dir(dir: &Path) -> Result<(), CertsError> {
    platform::fs::create_private_dir(dir).map_err(|source| file_error(dir, source))
}

pub(crate) fn read(path: &Path) -> Result<String, CertsError> {
    fs::read_to_string(path).map_err(|source| file_error(path, source))
}

/// Returns the `.pem` files in a directory, sorted by name.
pub(crate) fn certificates(dir: &Path) -> Result<Vec<PathBuf>, CertsError> {
    let entries = fs::read_dir(dir)
        .and_then(Iterator::collect::<io::Result<Vec<_>>>)
        .map_err(|source| file_error(dir, source))?;
    let mut paths: Vec<PathBuf> = entries.iter().map(fs::DirEntry::path).collect();
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "pem"));
    paths.sort();
    Ok(paths)
}

/// Creates all of the given files, or none of them. Fails if any already exists.
pub(crate) fn create(files: &[(PathBuf, String, u32)]) -> Result<(), CertsError> {
    if let Some((path, ..)) = files.iter().find(|(path, ..)| path.exists()) {
        return Err(CertsError::Exists { path: path.clone() });
    }
    for (written, (path, text, mode)) in files.iter().enumerate() {
        if let Err(source) = write_new(path, text, *mode) {
            for (path, ..) in &files[..written] {
                // Ignore cleanup errors, and report the original error.
                let _ = fs::remove_file(path);
            }
            return Err(file_error(path, source));
        }
    }
    Ok(())
}

/// Atomically replaces a file, keeping the previous version in `old/`.
pub(crate) fn replace(path: &Path, text: &str, mode: u32) -> Result<(), CertsError> {
    let replacement = Replacement::new(path, text.as_bytes(), mode).map_err(|source| file_error(path, source))?;
    if path.exists() {
        back_up(path)?;
    }
    replacement.commit().map_err(|source| file_error(path, source))
}

/// Hard-links a file into `old/` before it is replaced.
fn back_up(path: &Path) -> Result<(), CertsError> {
    let old = path.parent().unwrap_or(Path::new(".")).join("old");
    create_private_dir(&old)?;
    let mut at_ms = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis();
    loop {
        let backup = old.join(format!("{at_ms}-{}", path.file_name().unwrap_or_default().display()));
        match fs::hard_link(path, &backup) {
            // The file was already backed up in this millisecond. Pick another name to keep both versions.
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => at_ms += 1,
            linked => return linked.map_err(|source| file_error(&backup, source)),
        }
    }
}

fn write_new(path: &Path, text: &str, mode: u32) -> io::Result<()> {
    let mut file = platform::fs::options_with_mode(mode).write(true).create_new(true).open(path)?;
    file.write_all(text.as_bytes())?;
    file.sync_all()
}

fn file_error(path: &Path, source: io::Error) -> CertsError {
    CertsError::File { path: path.to_owned(), source }
}
