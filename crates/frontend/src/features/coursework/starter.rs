//! Working folders for assignments. Each folder has a `.lectern.toml` file that names the folder's assignment.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use lectern_client::{LocalFile, STARTER_FILE, Saved, walk_directory};
use lectern_proto::v1::{self, SubmissionType};
use serde::{Deserialize, Serialize};

use crate::features::coursework::assignment::{accepts, accepts_file};
use crate::features::coursework::folder::FolderArgs;
use crate::features::coursework::transfer::Download;
use crate::features::coursework::{folder, offline, transfer};
use crate::files::zip_file;
use crate::files::zip_file::Unpacked;
use crate::session::args::{AssignmentRef, ForceArg};
use crate::session::{Error, Result, Session, output};
use crate::text;
use crate::text::languages;

/// The contents of `.lectern.toml`: everything needed to prepare a submission while the cluster is unreachable.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct StarterFile {
    assignment: String,
    /// True if the work consists of individual files, unless the student has added or changed a file in a subfolder.
    #[serde(default)]
    files_alone: bool,
    /// Names of files that are never submitted, because they are not the student's work. An attachment or an ignore
    /// file (such as `.gitignore`) is listed here if the assignment does not accept its file type.
    #[serde(default)]
    not_taken: Vec<String>,
    /// Digests of some of the files that came with the assignment, keyed by name. Covers archives, and files in
    /// subfolders. The digests are used to leave unchanged files out of a submission.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    given: Digests,
}

/// Begins the line of `.lectern.toml` that has the digests of all starter files, as JSON. It is a comment, because
/// released programs refuse unknown fields.
const DIGESTS_COMMENT: &str = "# starter digests: ";

/// Hexadecimal digests by file name.
pub(super) type Digests = BTreeMap<String, String>;

/// A working folder created by `start`.
pub struct WorkFolder {
    /// The assignment that the folder belongs to.
    pub assignment: AssignmentRef,
    folder: PathBuf,
    starter: StarterFile,
}

/// The files that `begin` put into a working folder.
pub struct StarterDownloads {
    /// The assignment's attachments and their local paths.
    pub downloads: Vec<Download>,
    /// The outcome of each download, in the same order.
    pub saved: Vec<Saved>,
    /// The files extracted from attached archives.
    pub unpacked: Vec<Unpacked>,
}

impl StarterDownloads {
    /// Returns the `/`-separated paths of the executable files. Windows has no executable bit, so this can't be read
    /// from the saved files.
    pub fn executables(&self) -> Vec<String> {
        let attached = self.downloads.iter().filter(|download| download.file.executable);
        let unpacked = self.unpacked.iter().filter(|file| file.executable && !file.kept_existing);
        let attached = attached.map(|download| transfer::local_name_with_slashes(&download.file.name));
        attached.chain(unpacked.map(|file| file.name.clone())).collect()
    }
}

/// Creates a working folder and downloads the assignment's attachments into it. Attachments that are archives are
/// unpacked. Generated git commits hold the result, so it must never change. For a folder that may hold work, see
/// [`starter_update`](super::starter_update).
pub async fn begin(
    folder: &Path,
    assignment: &AssignmentRef,
    details: &v1::Assignment,
    force: ForceArg,
    session: &Session,
) -> Result<StarterDownloads> {
    write_starter_file(folder, assignment, details, &[])?;
    let downloads = Download::in_dir(folder, &details.attachments);
    let saved = transfer::save_all(&downloads, force, session).await?;
    let mut unpacked = Vec::new();
    // An archive inside a subfolder is treated as data and stays packed.
    for archive in downloads.iter().filter(|file| zip_file::is_zip(&file.file.name) && !file.file.name.contains('/')) {
        match zip_file::unpack(&archive.path, folder, force.force) {
            Ok(files) => unpacked.extend(files),
            Err(error) => output::note(&format!("{error}; unpack it yourself")),
        }
    }
    write_starter_file(folder, assignment, details, &unpacked)?;
    Ok(StarterDownloads { downloads, saved, unpacked })
}

/// Tells the server that the user is about to download the starter files in `history`, unless it knows that already.
/// The server then keeps them in the user's history after they are replaced.
pub async fn mark_fetched(assignment: &AssignmentRef, history: &v1::GetHistoryResponse, session: &Session) {
    if history.needs_fetch_mark {
        let AssignmentRef { course, assignment } = assignment.clone();
        // The download must work even if the server takes no writes. The next fetch tries again.
        let _ = session.call(v1::MarkStarterFetchedRequest { course, assignment }).await;
    }
}

/// Saves the folder's path, so that [`locate`] finds it from anywhere.
pub(super) async fn remember_folder(folder: &Path, assignment: &AssignmentRef, session: &Session) {
    let path = lectern_base::platform::fs::canonicalize(folder).ok();
    if let Some(path) = path.and_then(|path| path.into_os_string().into_string().ok()) {
        offline::save(session, &format!("folder {assignment}"), path.into_bytes()).await;
    }
}

/// Writes `.lectern.toml`, recording the folder's assignment and the `unpacked` files. Fails if the folder already
/// belongs to another assignment.
fn write_starter_file(
    folder: &Path,
    assignment: &AssignmentRef,
    details: &v1::Assignment,
    unpacked: &[Unpacked],
) -> Result<()> {
    fs::create_dir_all(folder).map_err(|error| Error::io(folder, error))?;
    recorded_digests(folder, assignment)?;

    let path = folder.join(STARTER_FILE);
    let text = StarterFile::new(assignment, details, unpacked).to_toml()?;
    fs::write(&path, text).map_err(|error| Error::io(&path, error))
}

/// Returns the digests in a folder's `.lectern.toml`, or `None` if it has no such file. Fails if the folder belongs to
/// another assignment.
pub(super) fn recorded_digests(folder: &Path, assignment: &AssignmentRef) -> Result<Option<Digests>> {
    let path = folder.join(STARTER_FILE);
    let text = match fs::read_to_string(&path) {
        Ok(text) => text,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(Error::io(path, error)),
    };

    let (owner, starter) = parse_starter_file(&path, &text)?;
    if owner != *assignment {
        return Err(Error::local_file(format!("{} is for another assignment; name another folder", folder.display())));
    }
    let digests = text.lines().find_map(|line| serde_json::from_str(line.strip_prefix(DIGESTS_COMMENT)?).ok());
    Ok(Some(digests.unwrap_or(starter.given)))
}

/// Returns the text of a `.lectern.toml` that records `digests`.
pub(super) fn marker_text(
    assignment: &AssignmentRef,
    details: &v1::Assignment,
    unpacked: &[Unpacked],
    digests: &Digests,
) -> Result<String> {
    let fields = StarterFile::new(assignment, details, unpacked).to_toml()?;
    let digests = serde_json::to_string(digests).map_err(|error| Error::internal(error.to_string()))?;

    // JSON allows this one control character, but a TOML comment doesn't.
    let digests = digests.replace('\x7f', "\\u007f");
    Ok(format!("{fields}\n{DIGESTS_COMMENT}{digests}\n"))
}

/// Finds the nearest working folder, searching `from` and then its ancestors.
pub fn find(from: &Path) -> Result<Option<WorkFolder>> {
    for folder in from.ancestors() {
        let path = folder.join(STARTER_FILE);
        match fs::read_to_string(&path) {
            Ok(text) => {
                let (assignment, starter) = parse_starter_file(&path, &text)?;
                return Ok(Some(WorkFolder { assignment, folder: folder.to_owned(), starter }));
            }
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {}
            Err(error) => return Err(Error::io(path, error)),
        }
    }
    Ok(None)
}

/// Returns the working folder at exactly `path`, if there is one and it belongs to `assignment`.
pub fn at(path: &Path, assignment: &AssignmentRef) -> Result<Option<WorkFolder>> {
    let found = if path.join(STARTER_FILE).is_file() { find(path)? } else { None };
    Ok(found.filter(|found| found.assignment == *assignment))
}

/// Looks for an assignment's working folder. Tries the current directory and its ancestors, then a subfolder named
/// after the assignment, then the path where the folder was last created or updated.
pub async fn locate(assignment: &AssignmentRef, session: &Session) -> Option<PathBuf> {
    locate_all(assignment, session).await.into_iter().next()
}

/// Returns every working folder that [`locate`] would try, and then the clone that git used last.
pub async fn locate_all(assignment: &AssignmentRef, session: &Session) -> Vec<PathBuf> {
    let Ok(here) = std::env::current_dir() else { return Vec::new() };
    let mut candidates: Vec<PathBuf> = here.ancestors().map(Path::to_owned).collect();
    candidates.push(here.join(transfer::local_name(&assignment.assignment)));
    for kind in ["folder", "clone"] {
        let saved = offline::read(session, &format!("{kind} {assignment}")).await;
        candidates.extend(saved.and_then(|path| String::from_utf8(path).ok()).map(PathBuf::from));
    }

    candidates.retain(|path| matches!(at(path, assignment), Ok(Some(_))));
    candidates
}

/// Saves the absolute path of a git clone, so that [`locate_all`] finds it from anywhere.
pub async fn remember_clone(path: &Path, assignment: &AssignmentRef, session: &Session) {
    if let Some(path) = path.to_str() {
        offline::save(session, &format!("clone {assignment}"), path.as_bytes().to_vec()).await;
    }
}

fn parse_starter_file(path: &Path, text: &str) -> Result<(AssignmentRef, StarterFile)> {
    let to_error = |error: String| Error::local_file(format!("{}: {error}", path.display()));
    let starter: StarterFile = toml::from_str(text).map_err(|error| to_error(error.message().to_owned()))?;
    let assignment = starter.assignment.parse::<AssignmentRef>().map_err(to_error)?;
    Ok((assignment, starter))
}

impl StarterFile {
    fn new(assignment: &AssignmentRef, details: &v1::Assignment, unpacked: &[Unpacked]) -> Self {
        let settings = details.settings.clone().unwrap_or_default();
        let attached = details.attachments.iter().map(|file| {
            let name = transfer::local_name_with_slashes(&file.name);
            (name, text::hex(&file.digest))
        });
        let digests = unpacked.iter().map(|file| (file.name.clone(), text::hex(file.digest)));
        let needs_digest = |(name, _): &(String, String)| name.contains('/') || zip_file::is_zip(name);
        let given = details.attachments.iter().map(|file| file.name.clone());
        let non_work_files = given.chain([".gitignore", ".ignore"].map(str::to_owned));
        Self {
            assignment: assignment.to_string(),
            files_alone: !accepts(&settings, &[SubmissionType::Directory]) && !is_project(details, unpacked),
            not_taken: non_work_files.filter(|name| !accepts_file(name, &settings)).collect(),
            given: attached.chain(digests).filter(needs_digest).collect(),
        }
    }

    fn to_toml(&self) -> Result<String> {
        toml::to_string(self).map_err(|error| Error::internal(error.to_string()))
    }
}

/// Returns true if the starter files have code in subfolders, and the server accepts them all. The work wouldn't run
/// without that code, even if the student hasn't changed it.
fn is_project(details: &v1::Assignment, unpacked: &[Unpacked]) -> bool {
    let is_nested_code =
        |name: &String| name.contains('/') && languages::of(name).is_some_and(|it| it.kind != languages::Kind::Data);
    let mut names = details.attachments.iter().map(|file| &file.name).chain(unpacked.iter().map(|file| &file.name));

    let Some(settings) = &details.settings else { return false };
    let fits = |file: &v1::FileRef| settings.max_file_bytes == 0 || file.size <= settings.max_file_bytes;
    details.takes_folders
        && names.any(is_nested_code)
        && details.attachments.iter().all(fits)
        && unpacked.iter().all(|file| accepts_file(&file.name, settings))
}

impl WorkFolder {
    /// Takes the assignment's current state into account. A clone's `.lectern.toml` is part of a commit, so it can't
    /// follow later changes.
    pub fn refresh(&mut self, details: &v1::Assignment) {
        self.starter.files_alone &= !is_project(details, &[]);
    }

    /// Returns true for an editor's temporary file, and for a starter file that is never submitted.
    pub fn leaves_out(&self, file: &LocalFile) -> bool {
        self.starter.not_taken.contains(&file.name)
            || lectern_base::file_kind::Junk::Editor.matches(&file.name)
            || self.starter.should_omit(file, true)
    }

    /// Like [`WorkFolder::files_to_submit`], but always leaves out junk, and never asks. The list may be empty.
    pub fn work_files(&self) -> Result<(Vec<LocalFile>, bool)> {
        let mut files = walk_directory(&self.folder)?.files;
        let junk = folder::find_junk(files.iter().map(|file| &*file.name));
        files.retain(|file| !self.starter.not_taken.contains(&file.name) && !folder::is_junk(&junk, &file.name));
        folder::leave_out_passwords(&mut files, &[]);
        Ok(self.starter.without_starter_files(files))
    }

    /// Returns the files to submit, and whether to submit them as a directory.
    pub fn files_to_submit(&self, args: &FolderArgs, session: &Session) -> Result<(Vec<LocalFile>, bool)> {
        let files = folder::collect_directory(&self.folder, &self.starter.not_taken, args, session)?;
        let (files, is_directory) = self.starter.without_starter_files(files);
        if files.is_empty() {
            return Err(Error::local_file(format!("{} contains no work of yours yet", self.folder.display())));
        }
        Ok((files, is_directory))
    }
}

/// Selects which of a repository's files to submit. Also returns whether to submit them as a directory.
///
/// `earlier` has the name and hexadecimal digest of each earlier starter file. A repository may still contain those.
pub fn select_files_to_submit(
    assignment: &AssignmentRef,
    details: &v1::Assignment,
    earlier: &[(String, String)],
    mut files: Vec<LocalFile>,
) -> (Vec<LocalFile>, bool) {
    let mut starter = StarterFile::new(assignment, details, &[]);
    for file in files.iter().filter(|file| earlier.iter().any(|(name, _)| *name == file.name)) {
        let Some(digest) = hex_digest(&file.path) else { continue };
        let given = (file.name.clone(), digest);
        if earlier.contains(&given) {
            starter.given.insert(given.0, given.1);
        }
    }
    files.retain(|file| file.name != STARTER_FILE && !starter.not_taken.contains(&file.name));
    starter.without_starter_files(files)
}

impl StarterFile {
    /// Removes the starter files that need not be submitted, printing a note for each. Also returns whether the rest is
    /// a directory.
    fn without_starter_files(&self, mut files: Vec<LocalFile>) -> (Vec<LocalFile>, bool) {
        let is_nested_work = |file: &LocalFile| file.name.contains('/') && !self.should_omit(file, false);
        let is_directory = !self.files_alone || files.iter().any(is_nested_work);

        files.retain(|file| {
            let should_omit = self.should_omit(file, is_directory);
            if should_omit {
                output::note(&format!(
                    "left out: {} (it came with the assignment, and you did not change it)",
                    file.name
                ));
            }
            !should_omit
        });
        (files, is_directory)
    }

    /// Returns true if the file came with the assignment, is unchanged, and need not be submitted. Archives can always
    /// be omitted. Files in subfolders can be omitted only if the submission is not a directory.
    fn should_omit(&self, file: &LocalFile, is_directory: bool) -> bool {
        let is_omittable = zip_file::is_zip(&file.name) || (!is_directory && file.name.contains('/'));
        // An unreadable file has no digest, so it stays in the submission. The read error is reported when the file is
        // submitted.
        is_omittable && self.given.get(&file.name).is_some_and(|given| hex_digest(&file.path).as_ref() == Some(given))
    }
}

/// Returns a file's digest in hexadecimal, or `None` if the file can't be read.
pub(super) fn hex_digest(path: &Path) -> Option<String> {
    let mut hasher = blake3::Hasher::new();
    hasher.update_reader(fs::File::open(path).ok()?).ok()?;
    Some(text::hex(hasher.finalize().as_bytes()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hw1() -> AssignmentRef {
        AssignmentRef::new("cs101", "hw1")
    }

    fn given(name: &str, text: &str) -> v1::FileRef {
        let digest = blake3::hash(text.as_bytes()).as_bytes().to_vec();
        v1::FileRef { name: name.into(), digest, ..Default::default() }
    }

    fn assignment_with(kind: SubmissionType, attachments: &[v1::FileRef]) -> v1::Assignment {
        let settings = v1::AssignmentSettings { submission_types: vec![kind.into()], ..Default::default() };
        v1::Assignment { settings: Some(settings), attachments: attachments.to_vec(), ..Default::default() }
    }

    fn local_file(dir: &Path, name: &str, text: &str) -> LocalFile {
        let path = dir.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(&path, text).unwrap();
        LocalFile { path, name: name.into() }
    }

    #[test]
    fn starter_file_reflects_submission_settings() {
        let starter = |kind: SubmissionType, extensions: &[&str]| {
            let mut details = assignment_with(kind, &[given("sheet.pdf", ""), given("template.py", "")]);
            details.settings.as_mut().unwrap().allowed_extensions = extensions.iter().map(|&it| it.into()).collect();
            let starter = StarterFile::new(&hw1(), &details, &[]);
            (starter.files_alone, starter.not_taken)
        };
        assert_eq!(starter(SubmissionType::Directory, &[]), (false, vec![]));
        let not_taken = ["sheet.pdf", ".gitignore", ".ignore"].map(str::to_owned).to_vec();
        assert_eq!(starter(SubmissionType::Files, &["py"]), (true, not_taken));
    }

    /// Released programs refuse a `.lectern.toml` with any other field.
    #[test]
    fn digests_need_no_new_field() {
        let digests: Digests = ["/", "main.py", "odd\n\x7f.py"].map(|name| (name.to_owned(), "00".to_owned())).into();
        let text = marker_text(&hw1(), &v1::Assignment::default(), &[], &digests).unwrap();

        let table: toml::Table = toml::from_str(&text).unwrap();
        let mut fields: Vec<&String> = table.keys().collect();
        fields.sort();
        assert_eq!(fields, ["assignment", "files_alone", "not_taken"]);

        let dir = tempfile::tempdir().unwrap();
        fs::write(dir.path().join(STARTER_FILE), text.replace('\n', "\r\n")).unwrap();
        assert_eq!(recorded_digests(dir.path(), &hw1()).unwrap(), Some(digests));
    }

    /// If the staff correct a starter file, a student who still has the old version must be able to push.
    #[test]
    fn omits_earlier_starter_files() {
        let dir = tempfile::tempdir().unwrap();
        let details = assignment_with(SubmissionType::Files, &[]);
        let select = |content: &[u8]| {
            let earlier = [("data/a.txt".to_owned(), text::hex(blake3::hash(content).as_bytes()))];
            let files = vec![local_file(dir.path(), "data/a.txt", "old")];
            select_files_to_submit(&hw1(), &details, &earlier, files)
        };
        assert!(select(b"old").0.is_empty());
        assert!(select(b"other").1);
    }

    #[test]
    fn starter_code_is_submitted_with_its_folders() {
        let dir = tempfile::tempdir().unwrap();
        let select = |names: [&str; 3], changed: &str, takes_folders: bool| {
            let files = names.map(|name| local_file(dir.path(), name, if name == changed { "mine" } else { "given" }));
            let attachments = names.map(|name| given(name, "given"));
            let details = v1::Assignment { takes_folders, ..assignment_with(SubmissionType::Files, &attachments) };

            let (files, is_directory) = select_files_to_submit(&hw1(), &details, &[], files.into());
            (files.len(), is_directory)
        };

        let code = ["main.py", "lib/a.py", "lib/b.py"];
        assert_eq!(select(code, "main.py", true), (3, true));
        assert_eq!(select(code, "main.py", false), (1, false), "the assignment takes no folders");

        let data = ["main.py", "data/a.csv", "data/b.csv"];
        assert_eq!(select(data, "main.py", true), (1, false));
        assert_eq!(select(data, "data/a.csv", true), (3, true));
    }

    #[test]
    fn omits_provided_files_unless_changed() {
        let dir = tempfile::tempdir().unwrap();
        let file = |name: &str, text: &str| local_file(dir.path(), name, text);
        let started = |kind: SubmissionType| {
            let attachments = [given("data.zip", "zip"), given("data/a.txt", "a"), given("main.py", "m")];
            let details = assignment_with(kind, &attachments);
            let unpacked = Unpacked {
                name: "more/b.txt".into(),
                digest: *blake3::hash(b"b").as_bytes(),
                kept_existing: false,
                executable: false,
            };
            write_starter_file(dir.path(), &hw1(), &details, &[unpacked]).unwrap();
            find(dir.path()).unwrap().unwrap().starter
        };

        let directory = started(SubmissionType::Directory);
        assert!(directory.should_omit(&file("data.zip", "zip"), true));
        assert!(!directory.should_omit(&file("data.zip", "mine"), true));
        assert!(!directory.should_omit(&file("data/a.txt", "a"), true), "the submission needs unpacked files to run");

        let files = started(SubmissionType::Files);
        assert!(files.should_omit(&file("data/a.txt", "a"), false));
        assert!(files.should_omit(&file("more/b.txt", "b"), false));
        assert!(!files.should_omit(&file("data/a.txt", "changed"), false));
        assert!(!files.should_omit(&file("main.py", "m"), false));
    }
}
