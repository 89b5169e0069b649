//! Undoes the line ends that git adds to a checkout.
//!
//! Git for Windows checks out text with CRLF, and commits it with LF. Tests run on Linux, where an expected output with
//! CRLF fails correct work, so Lectern uploads such files as git would commit them.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use crate::files::git::git;

/// Returns the files below `dir` that have CRLF on disk and LF in git. Each path begins with `dir`.
pub fn converted_files(dir: &Path) -> BTreeSet<PathBuf> {
    let mut files = BTreeSet::new();
    let Ok(entries) = git(dir, &["ls-files", "--eol", "-z", "--cached", "--others", "--exclude-standard"]) else {
        return files;
    };
    let autocrlf = git(dir, &["config", "core.autocrlf"]).unwrap_or_default().to_lowercase();
    let autocrlf = matches!(autocrlf.trim(), "true" | "yes" | "on" | "1" | "input");
    for (info, name) in entries.split('\0').filter_map(|entry| entry.split_once('\t')) {
        let path = dir.join(name);
        if is_converted(info, autocrlf) {
            files.insert(path);
        } else if path != dir && !path.is_symlink() && path.join(".git").exists() {
            // A submodule has its own index and settings.
            files.extend(converted_files(&path));
        }
    }
    files
}

/// Interprets a line of `git ls-files --eol`, such as `i/lf w/crlf attr/text=auto`.
fn is_converted(info: &str, autocrlf: bool) -> bool {
    let has = |wanted: &str| info.split_whitespace().any(|word| word == wanted);
    // With `eol=crlf`, the author asked for CRLF on every system.
    if has("eol=crlf") || has("i/crlf") || has("i/mixed") {
        return false;
    }
    let converts_on_commit = info.contains("attr/text") || (autocrlf && !has("attr/-text"));
    // The settings can have changed since the checkout, as when a clone from Windows is read under WSL.
    (has("i/lf") && has("w/crlf")) || (converts_on_commit && (has("w/crlf") || has("w/mixed")))
}

/// Replaces each CRLF with LF.
pub fn to_lf(bytes: &[u8]) -> Vec<u8> {
    (0..bytes.len()).filter(|&at| !bytes[at..].starts_with(b"\r\n")).map(|at| bytes[at]).collect()
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn finds_only_files_that_git_converts() {
        let top = tempfile::tempdir().unwrap();
        let dir = top.path().join("course");
        fs::create_dir(&dir).unwrap();
        git(top.path(), &["init"]).unwrap();
        fs::write(top.path().join(".gitattributes"), "*.bat eol=crlf\n*.raw -text\n").unwrap();
        for (name, content) in [("é.txt", "a\n"), ("dos.txt", "a\r\n"), ("run.bat", "a\n"), ("binary", "\0\r\n")] {
            fs::write(dir.join(name), content).unwrap();
            git(&dir, &["-c", "core.autocrlf=false", "add", name]).unwrap();
            fs::remove_file(dir.join(name)).unwrap();
        }
        git(&dir, &["config", "core.autocrlf", "true"]).unwrap();
        git(&dir, &["checkout", "."]).unwrap();
        for name in ["new.txt", "new.raw"] {
            fs::write(dir.join(name), "a\r\n").unwrap();
        }
        assert_eq!(converted_files(&dir), [dir.join("new.txt"), dir.join("é.txt")].into());
        git(&dir, &["config", "core.autocrlf", "false"]).unwrap();
        assert_eq!(converted_files(&dir), [dir.join("é.txt")].into());
    }

    #[test]
    fn keeps_lone_carriage_returns() {
        assert_eq!(to_lf(b"a\r\nb\rc\n\r"), b"a\nb\rc\n\r");
    }
}
