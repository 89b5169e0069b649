//! File transfers: submitting, uploading for a course, and saving.

use std::path::{Component, Path, PathBuf};

use lectern_client::{Destination, HandIn, HandedIn, LocalFile, Saved, Stage, declare, hand_in, upload_declared};
use lectern_proto::v1;
use serde_json::{Value, json};

use crate::args::{ForceArg, IntoArg};
use crate::progress::Bar;
use crate::{Error, Result, Session, json, output, safe_filename, text};

/// Submits work, and shows the progress.
pub async fn submit(what: &HandIn, session: &Session) -> Result<HandedIn> {
    let bar = Bar::new("Reading", session.is_json());
    let (owner, on_stage) = (session.owner(), shown_on(&bar, session.is_json()));
    let handed_in = hand_in(session.client(), session.profiles().dirs(), &owner, what, &on_stage).await;
    bar.finish();
    handed_in
}

/// Shows the progress of a submission on `bar`.
pub fn shown_on(bar: &Bar, as_json: bool) -> impl Fn(Stage<'_>) + Send + Sync {
    move |stage: Stage<'_>| match stage {
        Stage::Digesting { .. } => {}
        Stage::Unkept(problem) => output::note(&format!(
            "warning: {problem}\nYour work is submitted anyway. If this is interrupted, the next run starts again."
        )),
        Stage::Pledged(pledge) => {
            bar.say("Uploading");
            if pledge.after_lock && !as_json {
                output::note("This assignment is closed. Your work will be sent as a late-work request.");
            }
        }
        Stage::Uploading(progress) => bar.update(progress),
        Stage::Submitting => bar.say("Submitting"),
    }
}

/// Uploads files for a course, such as a material or attachments. Returns the id of the upload.
pub async fn upload(course: &str, paths: &[PathBuf], session: &Session) -> Result<String> {
    let files: Result<Vec<LocalFile>> = paths.iter().map(LocalFile::new).collect();
    upload_named(course, &files?, session).await
}

/// Uploads files that have other names in the cluster.
pub async fn upload_named(course: &str, files: &[LocalFile], session: &Session) -> Result<String> {
    session.require_token()?;
    let declarations = declare(files, &|_| {}).await?;
    let bar = Bar::new("Uploading", session.is_json());
    let progress = |progress| bar.update(progress);
    let uploaded = upload_declared(session.client(), course, files, declarations.clone(), &progress).await;
    bar.finish();
    let id = uploaded?;
    session.note_upload(&id, &declarations);
    Ok(id)
}

/// A stored file, and the place to save it.
#[derive(Clone, Debug)]
pub struct Wanted {
    /// The file.
    pub file: v1::FileRef,
    /// The path to save it to.
    pub path: PathBuf,
}

impl Wanted {
    /// Places files in a folder under their own names.
    pub fn below(dir: &Path, files: &[v1::FileRef]) -> Vec<Self> {
        files.iter().map(|file| Self { path: dir.join(local_name(&file.name)), file: file.clone() }).collect()
    }

    /// Writes the result for scripts.
    pub fn json(&self, saved: Saved) -> Value {
        json!({
            "file": json::file(&self.file), "path": self.path.display().to_string(),
            "already_there": saved == Saved::AlreadyThere,
        })
    }

    /// Describes the result for people.
    pub fn words(&self, saved: Saved) -> String {
        let (path, size) = (self.path.display(), text::size(self.file.size));
        match saved {
            Saved::Written => format!("Saved {path} ({size})."),
            Saved::AlreadyThere => format!("{path} ({size}) is already there."),
        }
    }
}

/// Saves files and verifies them. If a different file exists, nothing is saved, unless `force` replaces it.
pub async fn save_all(wanted: &[Wanted], force: ForceArg, session: &Session) -> Result<Vec<Saved>> {
    let mut places = Vec::new();
    let mut in_the_way = Vec::new();
    for Wanted { file, path } in wanted {
        let place = Destination::at(path)?;
        if !force.force && place.exists() && !place.holds(file).await? {
            in_the_way.push(path.display().to_string());
        }
        places.push(place);
    }
    if !in_the_way.is_empty() {
        let (exist, differ) =
            if in_the_way.len() == 1 { ("exists", "is different") } else { ("exist", "are different") };
        return Err(Error::local_file(format!(
            "{} {exist} and {differ}; nothing was saved; --force replaces them",
            in_the_way.join(", ")
        )));
    }
    let bar = Bar::new("Saving", session.is_json());
    let mut saved = Vec::new();
    for (Wanted { file, path }, place) in wanted.iter().zip(&places) {
        if let Some(folder) = path.parent() {
            std::fs::create_dir_all(folder).map_err(|error| Error::io(folder, error))?;
        }
        let progress = |progress| bar.update(progress);
        saved.push(lectern_client::save(session.client(), file, place, force.force, &progress).await?);
    }
    bar.finish();
    Ok(saved)
}

/// Saves files in a folder under their own names, and prints the result.
pub async fn save_files(files: &[v1::FileRef], into: &IntoArg, session: &Session) -> Result<()> {
    let wanted = Wanted::below(&into.dir, files);
    let saved = save_all(&wanted, into.force, session).await?;
    let value = json!({
        "files": wanted.iter().zip(&saved).map(|(wanted, saved)| {
            let mut value = json::file(&wanted.file);
            value["path"] = wanted.path.display().to_string().into();
            value["already_there"] = (*saved == Saved::AlreadyThere).into();
            value
        }).collect::<Vec<_>>(),
    });
    session.show(value, || {
        let lines: Vec<String> = wanted.iter().zip(&saved).map(|(wanted, saved)| wanted.words(*saved)).collect();
        if lines.is_empty() { "No files to save.".into() } else { lines.join("\n") }
    })
}

/// Prints a file's bytes on standard output.
pub async fn print_file(file: &v1::FileRef, session: &Session) -> Result<()> {
    output::bytes(&bytes_of(file, session).await?);
    Ok(())
}

/// A file's bytes, once they are all there and are what the digest says.
pub async fn bytes_of(file: &v1::FileRef, session: &Session) -> Result<Vec<u8>> {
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

/// Examines the place for a command's output: a new file, or an existing one with `force`; `None` means standard
/// output. This comes before the work, so that no work is wasted.
pub fn output_place(path: Option<&Path>, force: ForceArg) -> Result<Option<Destination>> {
    match path {
        None => Ok(None),
        Some(path) if path == Path::new("-") => Ok(None),
        Some(path) => {
            let place = Destination::at(path)?;
            if place.exists() && !force.force {
                return Err(Error::local_file(format!("{} exists; --force replaces it", path.display())));
            }
            Ok(Some(place))
        }
    }
}

/// Turns a stored name into a path inside a folder. It cannot leave the folder or make a repository there.
pub fn local_name(name: &str) -> PathBuf {
    let clean = text::clean(name);
    let parts = Path::new(&clean).components().filter(|part| matches!(part, Component::Normal(_)));
    let parts = parts.map(|part| part.as_os_str().to_string_lossy());
    let inside: PathBuf =
        parts.map(|part| safe_filename::no_repository(&part).unwrap_or_else(|| part.into())).collect();
    if inside.as_os_str().is_empty() { PathBuf::from("file") } else { inside }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_stored_name_leaves_the_folder_it_is_saved_in() {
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
    fn nobodys_work_makes_a_repository_of_the_folder_it_is_saved_in() {
        for name in [".git/config", "src/.git", "HEAD"] {
            let saved = local_name(name);
            assert!(!saved.iter().any(|part| part == ".git" || part == "HEAD"), "{}", saved.display());
        }
    }
}
