//! File transfers: submitting work and downloading.

use std::path::{Path, PathBuf};

use lectern_base::platform::System;
use lectern_client::{Destination, NewSubmission, Saved, SmallFiles, Stage, SubmitOutcome, submit_work};
use lectern_proto::v1;
use serde_json::{Value, json};

use crate::features::json;
use crate::files::safe_filename;
use crate::files::safe_filename::LocalNames;
use crate::session::args::{ForceArg, SaveDirArg};
use crate::session::progress::Bar;
use crate::session::{Error, Result, Session, output};
use crate::text;

/// Submits work while showing a progress bar.
pub async fn submit(submission: &NewSubmission, session: &Session) -> Result<SubmitOutcome> {
    let bar = Bar::of("Reading", session);
    let (owner, on_stage) = (session.owner(), progress_callback(&bar, session.is_json()));
    let outcome = submit_work(session.client(), session.profiles().dirs(), &owner, submission, &on_stage).await;
    bar.finish();
    outcome
}

/// Returns a callback that shows a submission's progress on `bar`.
pub fn progress_callback(bar: &Bar, as_json: bool) -> impl Fn(Stage<'_>) + Send + Sync {
    move |stage: Stage<'_>| match stage {
        Stage::Digesting { .. } => {}
        Stage::JournalFailed(problem) => output::note(&format!(
            "warning: {problem}\nYour work is submitted anyway. If this is interrupted, the next run starts again."
        )),
        Stage::Pledged(pledge) => {
            bar.set_label("Uploading");
            if pledge.after_lock && !as_json {
                output::note("It is too late to submit. Your work will be sent as a late-work request.");
            }
        }
        Stage::Uploading(progress) => bar.update(progress),
        Stage::Submitting => bar.set_label("Submitting"),
    }
}

/// A file on the server, and the local path to download it to.
#[derive(Clone, Debug)]
pub struct Download {
    /// The file on the server.
    pub file: v1::FileRef,
    /// The local destination.
    pub path: PathBuf,
}

impl Download {
    /// Plans to download each file into `dir` under its own name.
    pub fn in_dir(dir: &Path, files: &[v1::FileRef]) -> Vec<Self> {
        let mut names = LocalNames::default();
        files
            .iter()
            .map(|file| Self { path: dir.join(native_path(&names.choose(&file.name))), file: file.clone() })
            .collect()
    }

    /// Formats the outcome of the download as JSON.
    pub fn json(&self, saved: Saved) -> Value {
        json!({
            "file": json::file(&self.file), "path": self.path.display().to_string(),
            "already_there": saved == Saved::AlreadyThere,
        })
    }

    /// Formats the outcome of the download as a sentence.
    pub fn describe(&self, saved: Saved) -> String {
        let (path, size) = (self.path.display(), text::size(self.file.size));
        match saved {
            Saved::Written => format!("Saved {path} ({size})."),
            Saved::AlreadyThere => format!("{path} ({size}) is already there."),
        }
    }
}

/// Fails if any destination already holds a different file. The error ends with `advice`.
pub async fn require_no_conflict(downloads: &[Download], advice: &str) -> Result<()> {
    let mut conflicts = Vec::new();
    for Download { file, path } in downloads {
        let destination = Destination::at(path)?;
        if destination.exists() && !destination.is_identical_to(file).await? {
            conflicts.push(path.display().to_string());
        }
    }
    if conflicts.is_empty() {
        return Ok(());
    }

    let (exist, differ) = if conflicts.len() == 1 { ("exists", "is different") } else { ("exist", "are different") };
    Err(Error::local_file(format!("{} {exist} and {differ}; nothing was saved; {advice}", conflicts.join(", "))))
}

/// Downloads and verifies files. If any destination already holds a different file and `force` isn't set, nothing is
/// saved.
pub async fn save_all(downloads: &[Download], force: ForceArg, session: &Session) -> Result<Vec<Saved>> {
    let destinations = downloads.iter().map(|download| Destination::at(&download.path)).collect::<Result<Vec<_>>>()?;
    if !force.force {
        require_no_conflict(downloads, "--force replaces them").await?;
    }

    let bar = Bar::of("Saving", session);
    let mut saved = Vec::new();
    let mut small_files = SmallFiles::new(session.client(), downloads.iter().map(|download| &download.file));
    for (Download { file, path }, destination) in downloads.iter().zip(&destinations) {
        if let Some(folder) = path.parent() {
            std::fs::create_dir_all(folder).map_err(|error| Error::io(folder, error))?;
        }
        let progress = |progress| bar.update(progress);
        saved.push(if destination.is_identical_to(file).await? {
            Saved::AlreadyThere
        } else if let Some(content) = small_files.get(file).await {
            destination.write(&content, force.force)?;
            Saved::Written
        } else {
            lectern_client::save(session.client(), file, destination, force.force, &progress).await?
        });
        if file.executable {
            lectern_client::make_executable(path)?;
        }
    }
    bar.finish();
    Ok(saved)
}

/// Downloads files into a folder under their own names, and prints the result.
pub async fn save_files(files: &[v1::FileRef], into: &SaveDirArg, session: &Session) -> Result<()> {
    let downloads = Download::in_dir(&into.dir, files);
    let saved = save_all(&downloads, into.force, session).await?;
    let value = json!({
        "files": downloads.iter().zip(&saved).map(|(download, saved)| {
            let mut value = json::file(&download.file);
            value["path"] = download.path.display().to_string().into();
            value["already_there"] = (*saved == Saved::AlreadyThere).into();
            value
        }).collect::<Vec<_>>(),
    });
    session.show(value, || {
        let lines: Vec<String> =
            downloads.iter().zip(&saved).map(|(download, saved)| download.describe(*saved)).collect();
        if lines.is_empty() { "No files to save.".into() } else { lines.join("\n") }
    })
}

/// Downloads a file and writes its bytes to standard output.
pub async fn print_file(file: &v1::FileRef, session: &Session) -> Result<()> {
    output::bytes(&download_bytes(file, session).await?);
    Ok(())
}

/// Downloads a whole file, verifies its digest, and returns its bytes.
pub async fn download_bytes(file: &v1::FileRef, session: &Session) -> Result<Vec<u8>> {
    let path = std::env::temp_dir().join(format!("lectern-{}", lectern_client::new_key()));
    let fetched = async {
        lectern_client::save(session.client(), file, &Destination::at(&path)?, false, &|_| {}).await?;
        std::fs::read(&path).map_err(|error| Error::io(&path, error))
    };
    let fetched = fetched.await;
    // The file may not exist after an error.
    let _ = std::fs::remove_file(&path);
    fetched
}

/// Checks that a command's output can be written to `path`. An existing file is accepted only if `force` is set.
/// Returns `None` if the output goes to standard output.
///
/// Call this before producing the output, so that a bad path is found before any work is done.
pub fn output_destination(path: Option<&Path>, force: ForceArg) -> Result<Option<Destination>> {
    let Some(path) = path.filter(|path| *path != Path::new("-")) else { return Ok(None) };
    let destination = Destination::at(path)?;
    if destination.exists() && !force.force {
        return Err(Error::local_file(format!("{} exists; --force replaces it", path.display())));
    }
    Ok(Some(destination))
}

/// Converts a file name from the server into a safe relative path. Saving to that path cannot write outside the target
/// folder, or turn the folder into a git repository.
pub fn local_name(name: &str) -> PathBuf {
    native_path(&local_name_with_slashes(name))
}

/// Like [`local_name`], but separates folders with `/` on every system.
pub fn local_name_with_slashes(name: &str) -> String {
    safe_filename::local_path(System::CURRENT, name)
}

/// Converts a safe, `/`-separated path to a path with this system's separator.
fn native_path(path: &str) -> PathBuf {
    path.split('/').collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn local_name_cannot_escape_folder() {
        for (name, path) in [
            ("a.txt", "a.txt"),
            ("src/a.rs", "src/a.rs"),
            ("../../etc/passwd", "etc/passwd"),
            ("/etc/passwd", "etc/passwd"),
            ("..", "file"),
            ("", "file"),
        ] {
            assert_eq!(local_name(name), PathBuf::from(path), "{name}");
        }
    }

    #[test]
    fn local_name_cannot_create_git_repository() {
        for name in [".git/config", "src/.git", "HEAD"] {
            let saved = local_name(name);
            assert!(!saved.iter().any(|part| part == ".git" || part == "HEAD"), "{}", saved.display());
        }
    }
}
