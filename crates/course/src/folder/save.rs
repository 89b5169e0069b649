//! Writes files into a folder on disk.

use std::collections::BTreeMap;
use std::path::Path;
use std::{fs, io};

use lectern_base::atomic_file::Replacement;
use lectern_base::platform::{System, names};

use super::{COURSE_FILE, Content, Files};
use crate::kinds::StoredFile;
use crate::{Problem, Result};

/// Writes and removes files in `dir`, which is created if needed. `content` returns the bytes of a stored file.
pub fn save(dir: &Path, files: &Files, mut content: impl FnMut(&StoredFile) -> io::Result<Vec<u8>>) -> Result<()> {
    check_names(System::CURRENT, files)?;
    // Remove files first, because a new file may need the path of an old directory. Write the course file last, so that
    // a partly written new folder doesn't look complete.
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

/// Fails if `system` can't store a file under its name. The file can't get another name, because applying the folder
/// would then rename it in the course.
fn check_names(system: System, files: &Files) -> Result<()> {
    let mut seen = BTreeMap::new();
    for (path, _) in files.iter().filter(|(_, content)| **content != Content::Removed) {
        let is_git = |name: &str| names::is_alias_of_dot_folder(name, "git").then_some("git reserves the name");
        if let Some(reason) = path.split('/').find_map(|name| names::problem(system, name).or_else(|| is_git(name))) {
            return Err(Problem::new(path.as_str(), format!("{reason}; rename it in the course")));
        }
        if let Some(other) = seen.insert(names::comparison_key(system, path), path) {
            return Err(collision(path, other));
        }
    }
    for path in seen.values() {
        for folder in path.match_indices('/').map(|(at, _)| &path[..at]) {
            if let Some(file) = seen.get(&names::comparison_key(system, folder)) {
                return Err(collision(file, folder));
            }
        }
    }
    Ok(())
}

fn collision(path: &str, other: &str) -> Problem {
    Problem::new(path, format!("this system can't tell it from {other}; rename one of them in the course"))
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_names_invalid_on_the_os_are_refused() {
        let accepted = |paths: &[&str]| {
            let files: Files = paths.iter().map(|path| ((*path).to_owned(), Content::Text(String::new()))).collect();
            System::ALL.map(|system| check_names(system, &files).is_ok())
        };
        assert_eq!(accepted(&["a/b.md", "a/c.md"]), [true; 3]);
        assert_eq!(accepted(&["a/c:outside.txt"]), [true, true, false]);
        assert_eq!(accepted(&["assignments/aux/task.md"]), [true, true, false]);
        assert_eq!(accepted(&["tests/Run.sh", "tests/run.sh"]), [true, false, false]);
        assert_eq!(accepted(&["tests/Docs", "tests/docs/x"]), [true, false, false]);
        assert_eq!(accepted(&[".git./config"]), [false; 3]);
    }
}
