//! Writes files into a folder on disk.

use std::path::Path;
use std::{fs, io};

use lectern_atomic_file::Replacement;

use super::{COURSE_FILE, Content, Files};
use crate::kinds::StoredFile;
use crate::{Problem, Result};

/// Writes and removes files in `dir`, which is created if needed. `content` returns the bytes of a stored file.
pub fn save(dir: &Path, files: &Files, mut content: impl FnMut(&StoredFile) -> io::Result<Vec<u8>>) -> Result<()> {
    // Removals come first, because a file can replace a directory. A new folder is complete once it has a course file.
    let mut ordered: Vec<(&String, &Content)> = files.iter().collect();
    ordered.sort_by_key(|&(path, new)| (*new != Content::Removed, path.as_str() == COURSE_FILE));
    for (name, new) in ordered {
        let path = dir.join(name);
        let result = match new {
            Content::Removed => remove(dir, &path),
            Content::Text(text) => replace(&path, text.as_bytes(), false),
            Content::Stored { prefix, file } => content(file)
                .and_then(|bytes| replace(&path, &[prefix.as_bytes(), bytes.as_slice()].concat(), file.executable)),
        };
        result.map_err(|error| Problem::new(path.display().to_string(), error.to_string()))?;
    }
    Ok(())
}

fn replace(path: &Path, bytes: &[u8], executable: bool) -> io::Result<()> {
    if let Some(directory) = path.parent() {
        fs::create_dir_all(directory)?;
    }
    Replacement::new(path, bytes, if executable { 0o777 } else { 0o666 })?.commit()
}

/// Removes a file, and the directories below `dir` that become empty.
fn remove(dir: &Path, path: &Path) -> io::Result<()> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
        _ => {}
    }
    for directory in path.ancestors().skip(1).take_while(|directory| *directory != dir) {
        if fs::remove_dir(directory).is_err() {
            break;
        }
    }
    Ok(())
}
