//! Chooses an assignment's attachments: its starter code, and the handouts that are attached by name.
//!
//! A change replaces only what it names. A folder's solutions and hidden tests stay behind.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use lectern_base::file_kind::{Kind, Place};
use lectern_client::LocalFile;
use lectern_frontend::features::coursework::folder;
use lectern_frontend::files::scratch::Scratch;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Result, Session};
use lectern_proto::v1;

use crate::gate::{self, Destination, File, Gate, Objection, is_none};

/// The local files that become an assignment's attachments.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Attachments {
    /// The folder of starter code.
    pub starter: Option<PathBuf>,
    /// Other files and folders. A file inside one of the folders is handed out whatever it looks like.
    pub files: Vec<PathBuf>,
}

/// Finished uploads of attachments.
#[derive(Default)]
pub struct Uploaded {
    pub id: String,
    pub notes: v1::AttachmentNotes,
}

/// The new files of a change.
#[derive(Default)]
struct Chosen {
    files: Vec<LocalFile>,
    /// The names of the attached files and folders. That of a folder ends with a slash.
    handouts: Vec<String>,
    /// The paths that the instructor has named, as they are in the upload.
    named: BTreeSet<String>,
}

impl Attachments {
    /// Uploads nothing if no files were given. `current` is the assignment, unless it is new.
    pub async fn upload(
        &self,
        hw: &AssignmentRef,
        opens_at_ms: Option<i64>,
        current: Option<&v1::Assignment>,
        session: &Session,
    ) -> Result<Uploaded> {
        if *self == Self::default() {
            return Ok(Uploaded::default());
        }
        let Chosen { mut files, handouts, named } = self.choose(session)?;
        let attached = current.map_or(&[][..], |current| &current.attachments);

        let contents = File::read_all(&files)?;
        let gate = Box::pin(Gate::of_course(&hw.course, Some(&hw.assignment), &contents, session)).await?;
        let mut review =
            gate.review(&contents, Destination { assignment: Some(&hw.assignment), from_ms: opens_at_ms })?;

        // Whoever names `solutions.zip` wants what is inside, but whoever names `handout.zip` may not know of it.
        let is_known_secret = |name: &String| named.contains(name) && Kind::of_name(name, Place::Project).is_secret();
        review.accept(|it| named.contains(&it.finding.path) || is_known_secret(&it.file));
        // The instructor has been asked about this name before.
        let is_attached = |name: &String| attached.iter().any(|file| file.name == *name);
        review.accept(|it| {
            !it.is_clear_cut() && it.finding.is_by_name && it.finding.path == it.file && is_attached(&it.file)
        });

        let withheld = review.withhold(Objection::is_clear_cut);
        let pass = review
            .pass(|first| format!("Remove it. If it is harmless, add --attach {}", path_of(first, &files).display()))?;
        if !withheld.is_empty() {
            let remedy = "If one is harmless, repeat the command with --attach and its path.";
            if withheld.len() == files.len() {
                return Err(Error::local_file(format!(
                    "students must not get {}. {remedy}",
                    gate::describe(&withheld)
                )));
            }
            session.note(&format!("Withheld from students: {}. {remedy}", gate::describe(&withheld)));
        }
        let withheld_names: BTreeSet<&String> = withheld.iter().map(|it| &it.file).collect();
        files.retain(|file| !withheld_names.contains(&file.name));

        let mut notes = current.and_then(|current| current.attachment_notes.clone()).unwrap_or_default();
        let is_kept = |name: &str| self.keeps(name, &notes.handouts, &handouts);
        let mut kept: Vec<v1::FileRef> = attached.iter().filter(|file| is_kept(&file.name)).cloned().collect();
        kept.retain(|old| files.iter().all(|new| new.name != old.name));
        let earlier: Vec<v1::WithheldFile> = notes.withheld.iter().filter(|it| is_kept(&it.name)).cloned().collect();

        let scratch = Scratch::new()?;
        files.extend(gate::download(&kept, &scratch, session).await?);
        notes.withheld =
            withheld.into_iter().map(|it| v1::WithheldFile { name: it.file, reason: it.finding.reason }).collect();
        notes.withheld.extend(earlier.into_iter().filter(|old| files.iter().all(|file| file.name != old.name)));
        notes.handouts.retain(|name| !handouts.contains(name) && kept.iter().any(|file| covers(name, &file.name)));
        notes.handouts.extend(handouts);

        let id = gate::upload(&hw.course, &hw.assignment, &files, pass, session).await?;
        Ok(Uploaded { id, notes })
    }

    /// Returns true if this change leaves an attachment alone. `old` and `new` are the handouts before it and in it.
    fn keeps(&self, name: &str, old: &[String], new: &[String]) -> bool {
        if new.iter().any(|handout| covers(handout, name)) {
            return false;
        }
        if old.iter().any(|handout| covers(handout, name)) {
            return !self.files.iter().any(|path| is_none(path));
        }
        self.starter.is_none()
    }

    fn choose(&self, session: &Session) -> Result<Chosen> {
        let mut chosen = Chosen::default();
        if let Some(starter) = self.starter.as_deref().filter(|path| !is_none(path)) {
            if is_secret_folder(starter) {
                let message = format!(
                    "the name of {} suggests a solution; rename it to use it as starter code",
                    starter.display()
                );
                return Err(Error::local_file(message));
            }
            chosen.files = collect(Some(starter), &[], session)?;
        }
        let starter_count = chosen.files.len();

        let (folders, others): (Vec<&PathBuf>, Vec<&PathBuf>) =
            self.files.iter().filter(|path| !is_none(path)).partition(|path| path.is_dir());
        for path in folders {
            let files = collect(None, std::slice::from_ref(path), session)?;
            if is_secret_folder(path) {
                chosen.named.extend(files.iter().map(|file| file.name.clone()));
            }
            let tops: BTreeSet<&str> = files.iter().filter_map(|file| file.name.split_inclusive('/').next()).collect();
            chosen.handouts.extend(tops.into_iter().map(str::to_owned));
            chosen.files.extend(files);
        }

        // A path inside an archive comes after that archive.
        let (existing, inner): (Vec<&PathBuf>, Vec<&PathBuf>) = others.into_iter().partition(|path| path.exists());
        for path in existing.into_iter().chain(inner) {
            let name = if let Some(name) = name_among(path, &chosen.files) {
                name
            } else {
                let file = LocalFile::new(path)?;
                let name = file.name.clone();
                chosen.handouts.push(name.clone());
                chosen.files.push(file);
                name
            };
            chosen.named.insert(name);
        }

        // Students see the handouts in the order in which they were given.
        chosen.files[starter_count..]
            .sort_by_key(|file| self.files.iter().position(|path| file.path.starts_with(path)));
        Ok(chosen)
    }
}

fn is_secret_folder(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    Kind::of_name(&format!("{name}/x"), Place::Project).is_secret()
}

/// Returns true if an attachment is a handout, or is in that folder.
pub(super) fn covers(handout: &str, name: &str) -> bool {
    handout == name || (handout.ends_with('/') && name.starts_with(handout))
}

fn collect(starter: Option<&Path>, paths: &[PathBuf], session: &Session) -> Result<Vec<LocalFile>> {
    let (files, left_out) = folder::collect_attachments(starter, paths)?;
    for note in left_out {
        session.note(&note);
    }
    Ok(files)
}

/// Returns the name in the upload of a path that is one of the `files`, or is inside one.
fn name_among(path: &Path, files: &[LocalFile]) -> Option<String> {
    let outer = path.ancestors().find(|outer| outer.is_file())?;
    let real = outer.canonicalize().ok()?;
    let file = files.iter().find(|file| file.path.canonicalize().is_ok_and(|path| path == real))?;

    let inner = path.strip_prefix(outer).ok()?.iter().map(|part| part.to_string_lossy().into_owned());
    Some(std::iter::once(file.name.clone()).chain(inner).collect::<Vec<_>>().join("/"))
}

/// Returns the path by which the instructor can name the file of an objection.
fn path_of(objection: &Objection, files: &[LocalFile]) -> PathBuf {
    let outer = files.iter().find(|file| file.name == objection.file).map_or_default(|file| file.path.clone());
    let path = match objection.finding.path.strip_prefix(&format!("{}/", objection.file)) {
        Some(inner) => outer.join(inner),
        None => outer,
    };
    let here = std::env::current_dir().unwrap_or_default();
    path.strip_prefix(here).unwrap_or(&path).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn change_keeps_what_it_does_not_name() {
        let old = ["handout.pdf".to_owned(), "data/".to_owned()];
        let kept = |starter: Option<&str>, files: &[&str]| {
            let change =
                Attachments { starter: starter.map(Into::into), files: files.iter().map(Into::into).collect() };
            let new: Vec<String> = files.iter().map(|name| (*name).to_owned()).collect();
            ["main.py", "handout.pdf", "data/a.txt"].map(|name| change.keeps(name, &old, &new))
        };

        assert_eq!(kept(None, &["handout.pdf"]), [true, false, true]);
        assert_eq!(kept(None, &["data/"]), [true, true, false]);
        assert_eq!(kept(Some("starter"), &[]), [false, true, true]);
        assert_eq!(kept(None, &["none"]), [true, false, false]);
    }
}
