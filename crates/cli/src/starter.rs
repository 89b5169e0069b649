//! A folder to work in that knows which assignment it is for: `.lectern.toml`.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use lectern_client::{LocalFile, STARTER_FILE, Saved};
use lectern_proto::v1::{self, SubmissionType};
use serde::{Deserialize, Serialize};

use crate::args::{AssignmentRef, ForceArg};
use crate::assignment::{accepts, is_taken};
use crate::folder::{self, FolderArgs};
use crate::packed::{self, Unpacked};
use crate::transfer::{self, Wanted};
use crate::{Error, Result, Session, output, text};

/// The data of the folder with which it can be submitted without asking the cluster, which may be away.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Starter {
    assignment: String,
    /// The assignment takes files, and no directory.
    #[serde(default)]
    files_alone: bool,
    /// Files of the folder that the assignment does not take, and that are nobody's work: those it gives, and rules.
    #[serde(default)]
    not_taken: Vec<String>,
    /// Digests of the archives that the assignment gives, and of its files in folders. Unchanged they are nobody's work.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    given: BTreeMap<String, String>,
}

/// A folder that `start` made.
pub struct Started {
    /// Its assignment.
    pub assignment: AssignmentRef,
    folder: PathBuf,
    starter: Starter,
}

/// The files that a folder had when work began in it.
pub struct Begun {
    /// The files that the assignment gives, and their places.
    pub wanted: Vec<Wanted>,
    /// The outcome for each.
    pub saved: Vec<Saved>,
    /// The files of its archives.
    pub unpacked: Vec<Unpacked>,
}

/// Makes a folder to work in, with what the assignment gives. Archives are unpacked there.
pub async fn begin(
    folder: &Path,
    assignment: &AssignmentRef,
    found: &v1::Assignment,
    force: ForceArg,
    session: &Session,
) -> Result<Begun> {
    mark(folder, assignment, found, &[])?;
    let wanted = Wanted::below(folder, &found.attachments);
    let saved = transfer::save_all(&wanted, force, session).await?;
    let mut unpacked = Vec::new();
    // One in a folder is data.
    for archive in wanted.iter().filter(|file| packed::is_one(&file.file.name) && !file.file.name.contains('/')) {
        match packed::unpack(&archive.path, folder, force.force) {
            Ok(files) => unpacked.extend(files),
            Err(error) => output::note(&format!("{error}; unpack it yourself")),
        }
    }
    mark(folder, assignment, found, &unpacked)?;
    Ok(Begun { wanted, saved, unpacked })
}

/// Writes down in a folder which assignment it is for, and what was `unpacked` there. A folder that is for another
/// assignment already is refused.
fn mark(folder: &Path, assignment: &AssignmentRef, found: &v1::Assignment, unpacked: &[Unpacked]) -> Result<()> {
    fs::create_dir_all(folder).map_err(|error| Error::io(folder, error))?;
    let path = folder.join(STARTER_FILE);
    match fs::read_to_string(&path) {
        Ok(text) if read(&path, &text)?.0 != *assignment => {
            return Err(Error::local_file(format!(
                "{} is for another assignment; name another folder",
                folder.display()
            )));
        }
        Ok(_) => {}
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => {}
        Err(error) => return Err(Error::io(path, error)),
    }
    let text = toml::to_string(&Starter::of(assignment, found, unpacked))
        .map_err(|error| Error::local_file(error.to_string()))?;
    fs::write(&path, text).map_err(|error| Error::io(&path, error))
}

/// The nearest folder at or above this one that knows its assignment.
pub fn find(from: &Path) -> Result<Option<Started>> {
    for folder in from.ancestors() {
        let path = folder.join(STARTER_FILE);
        match fs::read_to_string(&path) {
            Ok(text) => {
                let (assignment, starter) = read(&path, &text)?;
                return Ok(Some(Started { assignment, folder: folder.to_owned(), starter }));
            }
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {}
            Err(error) => return Err(Error::io(path, error)),
        }
    }
    Ok(None)
}

fn read(path: &Path, text: &str) -> Result<(AssignmentRef, Starter)> {
    let problem = |error: String| Error::local_file(format!("{}: {error}", path.display()));
    let starter: Starter = toml::from_str(text).map_err(|error| problem(error.message().to_owned()))?;
    let assignment = starter.assignment.parse::<AssignmentRef>().map_err(problem)?;
    Ok((assignment, starter))
}

impl Starter {
    fn of(assignment: &AssignmentRef, found: &v1::Assignment, unpacked: &[Unpacked]) -> Self {
        let settings = found.settings.clone().unwrap_or_default();
        let attached = found.attachments.iter().map(|file| {
            let name = transfer::local_name(&file.name).to_string_lossy().into_owned();
            (name, text::hex(&file.digest))
        });
        let unpacked = unpacked.iter().map(|file| (file.name.clone(), text::hex(file.digest)));
        let is_noted = |(name, _): &(String, String)| name.contains('/') || packed::is_one(name);
        let given = found.attachments.iter().map(|file| file.name.clone());
        let nobodys = given.chain([".gitignore", ".ignore"].map(str::to_owned));
        Self {
            assignment: assignment.to_string(),
            files_alone: !accepts(&settings, &[SubmissionType::Directory]),
            not_taken: nobodys.filter(|name| !is_taken(name, &settings)).collect(),
            given: attached.chain(unpacked).filter(is_noted).collect(),
        }
    }
}

impl Started {
    /// Its files, and whether they are handed in as a directory.
    pub fn work(&self, args: &FolderArgs, session: &Session) -> Result<(Vec<LocalFile>, bool)> {
        let files = folder::files_of(&self.folder, &self.starter.not_taken, args, session)?;
        let files = self.starter.own(&self.assignment, files)?;
        if files.is_empty() {
            return Err(Error::local_file(format!("{} contains no work of yours yet", self.folder.display())));
        }
        Ok((files, !self.starter.files_alone))
    }
}

/// Returns which of the files of a repository are handed in, and whether they are as a directory.
pub fn own_work(
    assignment: &AssignmentRef,
    found: &v1::Assignment,
    mut files: Vec<LocalFile>,
) -> Result<(Vec<LocalFile>, bool)> {
    let starter = Starter::of(assignment, found, &[]);
    files.retain(|file| file.name != STARTER_FILE && !starter.not_taken.contains(&file.name));
    Ok((starter.own(assignment, files)?, !starter.files_alone))
}

impl Starter {
    /// Leaves out what the assignment gives, and says so. Folders are refused where the assignment takes none.
    fn own(&self, assignment: &AssignmentRef, mut files: Vec<LocalFile>) -> Result<Vec<LocalFile>> {
        files.retain(|file| {
            let is_nobodys = self.is_nobodys(file);
            if is_nobodys {
                output::note(&format!(
                    "left out: {} (it came with the assignment, and you did not change it)",
                    file.name
                ));
            }
            !is_nobodys
        });
        if let Some(deep) = files.iter().find(|file| self.files_alone && file.name.contains('/')) {
            return Err(Error::local_file(format!(
                "{} is in a folder, but {assignment} accepts files only; name the files, as in `submit {assignment} FILE`",
                deep.name
            )));
        }
        Ok(files)
    }

    /// Returns whether a file is as the assignment gave it, and need not go back: an archive, or a file in a folder
    /// where the assignment takes none.
    fn is_nobodys(&self, file: &LocalFile) -> bool {
        let Self { files_alone, given, .. } = self;
        let goes_back = packed::is_one(&file.name) || (*files_alone && file.name.contains('/'));
        // Unreadable files are reported when it is submitted.
        let digest = || {
            let mut hasher = blake3::Hasher::new();
            hasher.update_reader(fs::File::open(&file.path).ok()?).ok()?;
            Some(text::hex(hasher.finalize().as_bytes()))
        };
        goes_back && given.get(&file.name).is_some_and(|given| digest().as_ref() == Some(given))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_knows_how_its_assignment_takes_it() {
        let starter = |kind: SubmissionType, extensions: &[&str]| {
            let settings = v1::AssignmentSettings {
                submission_types: vec![kind.into()],
                allowed_extensions: extensions.iter().map(|&extension| extension.to_owned()).collect(),
                ..Default::default()
            };
            let attachments =
                ["sheet.pdf", "template.py"].map(|name| v1::FileRef { name: name.into(), ..Default::default() });
            let found =
                v1::Assignment { settings: Some(settings), attachments: attachments.into(), ..Default::default() };
            let starter = Starter::of(&"cs101/hw1".parse().unwrap(), &found, &[]);
            (starter.files_alone, starter.not_taken)
        };
        assert_eq!(starter(SubmissionType::Directory, &[]), (false, vec![]));
        let not_taken = ["sheet.pdf", ".gitignore", ".ignore"].map(str::to_owned).to_vec();
        assert_eq!(starter(SubmissionType::Files, &["py"]), (true, not_taken));
    }

    #[test]
    fn an_archive_that_is_given_does_not_go_back_until_it_is_changed() {
        let dir = tempfile::tempdir().unwrap();
        let file = |name: &str, text: &str| {
            let path = dir.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(&path, text).unwrap();
            LocalFile { path, name: name.into() }
        };
        let given = |name: &str, text: &str| v1::FileRef {
            name: name.into(),
            digest: blake3::hash(text.as_bytes()).as_bytes().to_vec(),
            ..Default::default()
        };
        let started = |kind: SubmissionType| {
            let settings = v1::AssignmentSettings { submission_types: vec![kind.into()], ..Default::default() };
            let attachments = vec![given("data.zip", "zip"), given("data/a.txt", "a"), given("main.py", "m")];
            let found = v1::Assignment { settings: Some(settings), attachments, ..Default::default() };
            let unpacked = Unpacked { name: "more/b.txt".into(), digest: *blake3::hash(b"b").as_bytes(), kept: false };
            mark(dir.path(), &"cs101/hw1".parse().unwrap(), &found, &[unpacked]).unwrap();
            find(dir.path()).unwrap().unwrap()
        };
        let directory = started(SubmissionType::Directory);
        assert!(directory.starter.is_nobodys(&file("data.zip", "zip")));
        assert!(!directory.starter.is_nobodys(&file("data.zip", "mine")));
        assert!(!directory.starter.is_nobodys(&file("data/a.txt", "a")), "what was handed in is to run");
        let files = started(SubmissionType::Files);
        assert!(
            files.starter.is_nobodys(&file("data/a.txt", "a")) && files.starter.is_nobodys(&file("more/b.txt", "b"))
        );
        assert!(
            !files.starter.is_nobodys(&file("data/a.txt", "changed"))
                && !files.starter.is_nobodys(&file("main.py", "m"))
        );
    }
}
