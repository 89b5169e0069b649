//! Lists local directories for the file picker, and converts between `~` and the home directory.

use std::fs;
use std::path::{Path, PathBuf};

use crate::remote::Failure;

/// The contents of a directory.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Listing {
    /// The directory's absolute path.
    pub dir: PathBuf,
    /// The entries, sorted by name, with directories first.
    pub entries: Vec<Entry>,
}

/// A file or subdirectory in a listing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The name for display, with invalid UTF-8 replaced. Use `path` to open the entry.
    pub name: String,
    /// The entry's full path.
    pub path: PathBuf,
    /// Whether the entry is a directory or a symlink to one.
    pub is_dir: bool,
    /// The file size in bytes.
    pub size: u64,
}

/// Lists a directory, skipping entries whose metadata can't be read.
pub fn list(dir: &Path) -> Result<Listing, Failure> {
    let dir = std::path::absolute(dir).unwrap_or_else(|_| dir.to_owned());
    let to_failure = |error: std::io::Error| Failure::local(format!("{}: {error}", dir.display()));
    let mut entries = Vec::new();
    for entry in fs::read_dir(&dir).map_err(to_failure)? {
        let entry = entry.map_err(to_failure)?;
        let path = entry.path();
        let Ok(metadata) = fs::metadata(&path) else { continue };
        let name = entry.file_name().to_string_lossy().into_owned();
        entries.push(Entry { name, path, is_dir: metadata.is_dir(), size: metadata.len() });
    }
    entries.sort_by(|a, b| b.is_dir.cmp(&a.is_dir).then_with(|| a.name.cmp(&b.name)));
    Ok(Listing { dir, entries })
}

/// Expands a leading `~` to the user's home directory.
pub fn expand_tilde(path: &Path) -> PathBuf {
    let home = std::env::home_dir();
    match (path.strip_prefix("~"), home) {
        (Ok(relative), Some(home)) => home.join(relative),
        _ => path.to_owned(),
    }
}

/// Returns a path for the screen, with `~` for the home directory. Windows gets the whole path, because its file
/// dialogs don't know `~`.
pub fn display(path: &Path) -> String {
    let home = lectern_base::platform::fs::home_dir();
    match path.strip_prefix(&home) {
        Ok(relative) if cfg!(unix) && home.parent().is_some() => format!("~/{}", relative.display()),
        _ => path.display().to_string(),
    }
}

/// Returns the start that two names share.
pub(crate) fn common_prefix<'a>(a: &'a str, b: &str) -> &'a str {
    let same = a.chars().zip(b.chars()).take_while(|(a, b)| a == b).map(|(letter, _)| letter.len_utf8()).sum();
    &a[..same]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expands_tilde_to_home_directory() {
        let home = lectern_base::platform::fs::home_dir();
        assert_eq!(expand_tilde(Path::new("~/notes.md")), home.join("notes.md"));
        assert_eq!(expand_tilde(Path::new("~notes.md")), Path::new("~notes.md"));
    }

    #[test]
    #[cfg(unix)]
    fn abbreviates_only_the_home_directory() {
        let home = lectern_base::platform::fs::home_dir();
        let neighbour = format!("{}2/hw1", home.display());
        assert_eq!(display(&home.join("hw1")), if home.parent().is_some() { "~/hw1" } else { "/hw1" });
        assert_eq!(display(Path::new(&neighbour)), neighbour);
    }

    #[test]
    fn lists_directories_first_and_reports_errors() {
        let here = Path::new(env!("CARGO_MANIFEST_DIR"));
        let listing = list(here).unwrap();
        let first_file = listing.entries.iter().position(|entry| !entry.is_dir).unwrap();
        assert!(listing.entries[first_file..].iter().all(|entry| !entry.is_dir));
        assert!(listing.entries.iter().any(|entry| entry.name == "Cargo.toml" && entry.size > 0));
        assert!(list(&here.join("no such directory")).unwrap_err().message.contains("no such directory"));
    }
}
