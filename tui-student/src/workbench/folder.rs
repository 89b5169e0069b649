//! Watches an assignment's working folder, and finds the files to submit from it.
//!
//! The folder is polled, because file notifications miss changes on NFS and on WSL's Windows drives.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime};

use lectern_client::{LocalFile, declare, walk_directory};
use lectern_frontend::features::coursework::{folder, starter};
use lectern_frontend::session::{Error, Result};
use lectern_proto::v1;

use crate::app::model::AssignmentRef;
use crate::ui::in_background;

/// The minimum delay between two scans of an unchanged folder.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// The delay between scans is at least the last scan's duration times this factor. This limits the CPU time spent on a
/// large folder.
const POLL_BACKOFF: u32 = 20;
/// A change is reported only once the folder has stayed the same for this long, because editors save a file in several
/// steps.
const SETTLE_TIME: Duration = Duration::from_millis(50);

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WorkFile {
    /// The path inside the folder.
    pub name: String,
    pub size: u64,
    /// When the file was last saved.
    pub modified: SystemTime,
}

/// What to submit from a working folder.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FolderWork {
    /// The folder itself, or its separate files.
    pub paths: Vec<PathBuf>,
    /// The names of the junk and the ignored files that `paths` doesn't cover.
    pub left_out: Vec<String>,
}

/// Waits until the folder's files differ from `known`, then returns them. Doesn't wait if `known` is `None`.
pub async fn watch(path: &Path, known: Option<Vec<WorkFile>>) -> Result<Vec<WorkFile>> {
    let mut last = known.clone();
    loop {
        let (began, path) = (Instant::now(), path.to_owned());
        let files = in_background(move || list(&path)).await?;
        let is_unchanged = known.as_ref() == Some(&files);
        if known.is_none() || (!is_unchanged && last.as_ref() == Some(&files)) {
            return Ok(files);
        }
        let pause = if is_unchanged { POLL_INTERVAL.max(began.elapsed() * POLL_BACKOFF) } else { SETTLE_TIME };
        last = Some(files);
        tokio::time::sleep(pause).await;
    }
}

/// Lists the student's files, sorted by name. Skips generated junk files and editors' temporary files.
fn list(path: &Path) -> Result<Vec<WorkFile>> {
    let found = walk_directory(path)?.files;
    let junk = folder::find_junk(found.iter().map(|file| &*file.name));
    let own = found.iter().filter(|file| !folder::is_junk(&junk, &file.name));
    let stat = |file: &LocalFile| {
        let metadata = std::fs::metadata(&file.path).ok()?;
        Some(WorkFile { name: file.name.clone(), size: metadata.len(), modified: metadata.modified().ok()? })
    };
    let mut files: Vec<WorkFile> = own.filter_map(stat).collect();
    files.sort_by(|a, b| a.name.cmp(&b.name));
    Ok(files)
}

/// Returns the files that would be submitted from a working folder, and whether they would be submitted as one
/// directory rather than as separate files.
pub async fn work_files(path: &Path, assignment_ref: &AssignmentRef) -> Result<(Vec<LocalFile>, bool)> {
    let (path, assignment_ref) = (path.to_owned(), assignment_ref.clone());
    in_background(move || {
        let gone = || Error::local_file(format!("{} is no longer the folder for {assignment_ref}", path.display()));
        let (files, is_directory) = starter::at(&path, &assignment_ref)?.ok_or_else(gone)?.work_files()?;
        if files.is_empty() {
            return Err(Error::local_file(format!("{} has no files yet", path.display())));
        }
        Ok((files, is_directory))
    })
    .await
}

/// Returns the paths to submit for a working folder.
pub async fn paths_to_submit(path: PathBuf, assignment_ref: &AssignmentRef) -> Result<FolderWork> {
    let (files, is_directory) = work_files(&path, assignment_ref).await?;
    if is_directory {
        return Ok(FolderWork { paths: vec![path], left_out: Vec::new() });
    }

    let paths = files.into_iter().map(|file| file.path).collect();
    let left_out = in_background(move || left_out_names(&path)).await?;
    Ok(FolderWork { paths, left_out })
}

/// Names what a folder holds beside the work. Ignored and skipped files come first, because they may be work after all.
fn left_out_names(path: &Path) -> Result<Vec<String>> {
    let walk = walk_directory(path)?;
    let mut names: Vec<String> = walk.ignored.iter().map(ToString::to_string).collect();
    for skipped in &walk.skipped {
        names.push(skipped.path.strip_prefix(path).unwrap_or(&skipped.path).display().to_string());
    }

    let junk = folder::find_junk(walk.files.iter().map(|file| &*file.name));
    names.extend(junk.into_iter().map(|junk| junk.name));
    Ok(names)
}

/// Returns the names and digests of the files that would be submitted from a working folder.
pub async fn digests(path: &Path, assignment_ref: &AssignmentRef) -> Result<Vec<v1::FileDeclaration>> {
    let (files, _) = work_files(path, assignment_ref).await?;
    declare(&files, &|_| {}).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn separate_files_come_with_the_names_of_the_rest() {
        let dir = tempfile::tempdir().unwrap();
        let write = |name: &str, text: &str| std::fs::write(dir.path().join(name), text).unwrap();
        std::fs::create_dir(dir.path().join(".vscode")).unwrap();
        write(".lectern.toml", "assignment = 'cs101/hw2'\nfiles_alone = true\nnot_taken = ['.gitignore']");
        write(".gitignore", "data.txt");
        for name in ["main.py", "data.txt", ".vscode/settings.json"] {
            write(name, "1");
        }

        let work = paths_to_submit(dir.path().to_owned(), &AssignmentRef::new("cs101", "hw2")).await.unwrap();
        assert_eq!(work.paths, [dir.path().join("main.py")]);
        assert_eq!(work.left_out, ["data.txt", ".vscode/"]);
    }

    #[tokio::test]
    async fn folder_watcher_ignores_temporary_editor_files() {
        let dir = tempfile::tempdir().unwrap();
        let write = |name: &str, text: &str| std::fs::write(dir.path().join(name), text).unwrap();
        write("main.py", "1");
        let before = watch(dir.path(), None).await.unwrap();
        write(".main.py.swp", "typing");
        write("main.py~", "1");
        assert_eq!(list(dir.path()).unwrap(), before);
        write("main.py", "1 + 1");
        let after = watch(dir.path(), Some(before)).await.unwrap();
        assert_eq!(after.iter().map(|file| (&*file.name, file.size)).collect::<Vec<_>>(), [("main.py", 5)]);
    }
}
