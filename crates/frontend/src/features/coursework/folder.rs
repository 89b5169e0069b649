//! Selects the files to upload from a folder, and reports the files that are left out.
//!
//! Ignore rules (such as those in `.gitignore`) can exclude files that the user needs, such as their own module in
//! `lib/` or data in `*.csv`. The rules can also fail to exclude junk, such as installed packages, caches and
//! passwords. The user is told about both cases before anything is uploaded.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::Read as _;
use std::path::{Path, PathBuf};

use clap::Args;
use lectern_base::file_kind::{Junk as Sort, is_private_key};
use lectern_client::{Ignored, LocalFile, Walk, walk_directory, walk_whole_directory};
use lectern_proto::v1;

use crate::features::coursework::assignment::accepts_file;
use crate::session::{Error, Result, Session, input, output};
use crate::text;

/// The sorts of junk that are rarely part of a student's work. A build may be.
const SUBMISSION_JUNK: [Sort; 5] = [Sort::System, Sort::Editor, Sort::Cache, Sort::Settings, Sort::Packages];
/// VS Code's settings. They are junk in a submission, but the staff may hand them out with the starter files.
const SETTINGS_DIR: &str = ".vscode";
/// A folder that contains one of these files is generated: it is a Python virtual environment or a cache directory.
const GENERATED_DIR_MARKERS: [&str; 2] = ["pyvenv.cfg", "CACHEDIR.TAG"];
/// Enough of a file to see the first line of a private key.
const KEY_HEADER_BYTES: u64 = 64;
/// The maximum number of names listed in a message. The rest are summarised as "and N more".
const MAX_LISTED_NAMES: usize = 5;

/// Options that select which files in a folder are sent.
#[derive(Args, Clone, Debug, Default)]
pub struct FolderArgs {
    /// Also send files that the folder's ignore rules exclude.
    #[arg(long)]
    pub no_ignore: bool,
    /// Leave out files that are usually not your work: `node_modules`, `.venv`, caches and editors' settings. `submit`
    /// also leaves out file types that the assignment doesn't accept.
    #[arg(long)]
    pub skip_junk: bool,
    /// The paths that the user has typed. A file with passwords is sent only if it is among them.
    #[arg(skip)]
    pub named: Vec<PathBuf>,
}

/// A file or folder that probably isn't the user's own work, such as a cache.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Junk {
    /// The path relative to the uploaded folder. A folder's path ends with `/`.
    pub name: String,
    /// The number of files in this entry.
    pub files: usize,
}

impl Junk {
    fn describe(&self) -> String {
        if self.name.ends_with('/') {
            return format!("{} ({})", self.name, text::count(self.files, "file", "files"));
        }
        self.name.clone()
    }
}

/// Returns true if a file matches a junk entry or is inside a junk folder. `junk` must be sorted by name, like the
/// result of [`find_junk`].
pub fn is_junk(junk: &[Junk], name: &str) -> bool {
    let folders = name.match_indices('/').map(|(at, _)| &name[..=at]);
    folders.chain([name]).any(|path| junk.binary_search_by(|junk| junk.name.as_str().cmp(path)).is_ok())
}

/// Returns gitignore patterns for the files that editors and other tools leave in a folder.
pub fn ignore_patterns() -> Vec<String> {
    let mut patterns = lectern_base::file_kind::ignore_patterns(&SUBMISSION_JUNK);
    patterns.push(format!("{SETTINGS_DIR}/"));
    patterns
}

/// Formats junk entries as a list, such as `node_modules/ (2 files), .DS_Store`.
pub fn describe_junk(junk: &[Junk]) -> String {
    join_names(junk.iter().map(Junk::describe))
}

/// Finds the junk among the given relative file paths. The files in a generated folder are grouped into one entry.
pub fn find_junk<'a>(names: impl Iterator<Item = &'a str> + Clone) -> Vec<Junk> {
    find_junk_in(names, |dir| dir == SETTINGS_DIR || is_generated(dir))
}

fn is_generated(folder: &str) -> bool {
    SUBMISSION_JUNK.iter().any(|sort| sort.is_folder(folder))
}

fn find_junk_in<'a>(names: impl Iterator<Item = &'a str> + Clone, is_generated: fn(&str) -> bool) -> Vec<Junk> {
    let marked_dirs: BTreeSet<&str> = names
        .clone()
        .filter_map(|name| name.rsplit_once('/'))
        .filter(|(_, file)| GENERATED_DIR_MARKERS.contains(file))
        .map(|(folder, _)| folder)
        .collect();
    let mut found = BTreeMap::new();
    for name in names {
        let folders = name.match_indices('/').map(|(at, _)| &name[..at]);
        let generated_dir = folders
            .into_iter()
            .find(|folder| marked_dirs.contains(folder) || folder.rsplit('/').next().is_some_and(is_generated));
        let entry_name = generated_dir.map_or_else(|| name.to_owned(), |folder| format!("{folder}/"));
        if generated_dir.is_some() || lectern_base::file_kind::is_clutter(name) {
            *found.entry(entry_name).or_default() += 1;
        }
    }
    found.into_iter().map(|(name, files)| Junk { name, files }).collect()
}

/// Returns true for a file such as `.env`, or a private key. Nobody can take it out of a submission later.
pub fn holds_passwords(file: &LocalFile) -> bool {
    if Sort::Password.matches(&file.name) {
        return true;
    }

    // If the file can't be read, its upload reports that.
    let mut start = Vec::new();
    let read = File::open(&file.path).and_then(|opened| opened.take(KEY_HEADER_BYTES).read_to_end(&mut start));
    read.is_ok() && is_private_key(&file.name, &start)
}

/// Takes the files with passwords out of a folder's `files`, unless they are among the `named` paths. Returns their
/// names.
pub fn leave_out_passwords(files: &mut Vec<LocalFile>, named: &[PathBuf]) -> Vec<String> {
    let named: Vec<PathBuf> = named.iter().filter_map(|path| path.canonicalize().ok()).collect();
    let is_named = |file: &LocalFile| file.path.canonicalize().is_ok_and(|path| named.contains(&path));
    files.extract_if(.., |file| holds_passwords(file) && !is_named(file)).map(|file| file.name).collect()
}

/// Adds the `named` files of a directory to its listing, even if its ignore rules exclude them.
pub fn add_named(walk: &mut Walk, directory: &Path, named: &[PathBuf]) -> Result<()> {
    let real = |path: &Path| path.canonicalize().map_err(|error| Error::io(path, error));
    let root = real(directory)?;

    for path in named.iter().filter(|path| path.is_file()) {
        let path = real(path)?;
        let Ok(inside) = path.strip_prefix(&root) else { continue };
        let file = LocalFile::named(&path, &inside.to_string_lossy().replace(std::path::MAIN_SEPARATOR, "/"));
        walk.ignored.retain(|ignored| ignored.name != file.name);
        if let Err(at) = walk.files.binary_search_by(|listed| listed.name.cmp(&file.name)) {
            walk.files.insert(at, file);
        }
    }
    Ok(())
}

/// Returns the directory among `paths`, or `None` if they are all files. Other paths must be files inside it.
pub fn directory_among(paths: &[PathBuf]) -> Result<Option<&Path>> {
    let Some(directory) = paths.iter().find(|path| path.is_dir()) else { return Ok(None) };
    let root = directory.canonicalize().map_err(|error| Error::io(directory, error))?;
    let is_inside = |path: &PathBuf| path.is_file() && path.canonicalize().is_ok_and(|path| path.starts_with(&root));
    if paths.iter().all(|path| path == directory || is_inside(path)) {
        return Ok(Some(directory));
    }
    Err(Error::usage(format!("{} is a directory: name files, or one directory alone", directory.display())))
}

/// Collects the files to submit from `paths`, which must be a list of files or a single directory. The returned flag is
/// true if `paths` was a directory.
pub fn collect(paths: &[PathBuf], args: &FolderArgs, session: &Session) -> Result<(Vec<LocalFile>, bool)> {
    if let Some(directory) = directory_among(paths)? {
        let args = FolderArgs { named: paths.to_vec(), ..args.clone() };
        return Ok((collect_directory(directory, &[], &args, session)?, true));
    }
    let files: Result<Vec<LocalFile>> = paths.iter().map(LocalFile::new).collect();
    Ok((files?, false))
}

/// Collects the files to submit from a directory, except those named in `unwanted`. Prints the names of the files that
/// are left out, and asks the user whether to skip junk.
pub fn collect_directory(
    directory: &Path,
    unwanted: &[String],
    args: &FolderArgs,
    session: &Session,
) -> Result<Vec<LocalFile>> {
    let mut walk = if args.no_ignore { walk_whole_directory(directory)? } else { walk_directory(directory)? };
    add_named(&mut walk, directory, &args.named)?;
    let Walk { mut files, skipped, ignored } = walk;
    for left_out in skipped {
        output::note(&format!("left out: {} ({})", left_out.path.display(), left_out.reason));
    }
    if !ignored.is_empty() {
        let names = join_names(ignored.iter().map(Ignored::to_string));
        output::note(&format!("left out by .gitignore: {names}. To send that, too, add --no-ignore."));
    }
    files.retain(|file| {
        let is_wanted = !unwanted.contains(&file.name);
        if !is_wanted {
            output::note(&format!("left out: {} (the assignment doesn't accept this file type)", file.path.display()));
        }
        is_wanted
    });
    let junk = find_junk(files.iter().map(|file| &*file.name));
    if !junk.is_empty() && should_skip_junk(&junk, args, session)? {
        files.retain(|file| !is_junk(&junk, &file.name));
    }
    for name in leave_out_passwords(&mut files, &args.named) {
        let path = directory.join(&name);
        output::note(&format!(
            "left out: {name} (may hold passwords). To send it, end the command with: {} {}",
            directory.display(),
            path.display()
        ));
    }
    if files.is_empty() {
        return Err(Error::local_file(format!("{} contains no files to submit", directory.display())));
    }
    Ok(files)
}

/// Decides whether to skip junk. Skips it if `--skip-junk` is set, and otherwise asks the user. If the run isn't
/// interactive and the flag isn't set, includes the junk and prints a note that lists it.
fn should_skip_junk(junk: &[Junk], args: &FolderArgs, session: &Session) -> Result<bool> {
    let names = describe_junk(junk);
    if args.skip_junk {
        output::note(&format!("left out: {names}"));
        return Ok(true);
    }
    if input::is_interactive(session) {
        return input::confirm_default_yes(
            &format!("These files are usually not part of your work: {names}."),
            "Leave them out?",
        );
    }
    output::note(&format!("sent with your work: {names}. To leave that out, add --skip-junk."));
    Ok(false)
}

/// Leaves out a folder's files whose type the assignment doesn't accept, with `--skip-junk` or if the user agrees.
/// If no file would be left, it keeps them all, so that the server explains the refusal.
pub fn leave_out_unaccepted(
    files: &mut Vec<LocalFile>,
    settings: &v1::AssignmentSettings,
    args: &FolderArgs,
    may_prompt: bool,
) -> Result<()> {
    let (accepted, others): (Vec<_>, Vec<_>) =
        files.iter().cloned().partition(|file| accepts_file(&file.name, settings));
    if accepted.is_empty() || others.is_empty() {
        return Ok(());
    }

    let names = join_names(others.into_iter().map(|file| file.name));
    let rule = format!("accepts only {} files", settings.allowed_extensions.join(", "));
    let question = format!("The assignment {rule}, not {names}.");
    if args.skip_junk || (may_prompt && input::confirm_default_yes(&question, "Leave that out?")?) {
        output::note(&format!("left out: {names} (the assignment {rule})"));
        *files = accepted;
    }
    Ok(())
}

/// Joins names with commas, shortening a long list: `a, b and 3 more`.
pub fn join_names(names: impl ExactSizeIterator<Item = String>) -> String {
    let more = names.len().saturating_sub(MAX_LISTED_NAMES);
    let shown = names.take(MAX_LISTED_NAMES).collect::<Vec<_>>().join(", ");
    if more == 0 { shown } else { format!("{shown} and {more} more") }
}

/// Returns a hint that names the subfolder with the most files and explains how to exclude that subfolder. The hint is
/// shown when a submission has too many files.
pub fn largest_folder_hint(files: &[LocalFile]) -> Option<String> {
    let (folder, count) = largest_folder(files.iter().map(|file| &*file.name))?;
    let total = files.len();
    Some(format!(
        "{count} of the {total} files are in {folder}/. To leave it out: echo '{folder}/' >> .gitignore in your folder."
    ))
}

/// Returns the top-level folder that contains the most files in `names`, and the number of files in that folder.
pub fn largest_folder<'a>(names: impl Iterator<Item = &'a str>) -> Option<(&'a str, usize)> {
    let mut folders: BTreeMap<&str, usize> = BTreeMap::new();
    for (folder, _) in names.filter_map(|name| name.split_once('/')) {
        *folders.entry(folder).or_default() += 1;
    }
    folders.into_iter().max_by_key(|(_, count)| *count)
}

/// Collects files and folders to attach to an assignment. Returns the files, along with messages about anything that
/// was left out.
///
/// A file inside a folder keeps the folder's name as a path prefix. Junk inside a folder is always left out.
///
/// Files in the `starter` folder get no prefix: they are attached at the top level.
pub fn collect_attachments(starter: Option<&Path>, paths: &[PathBuf]) -> Result<(Vec<LocalFile>, Vec<String>)> {
    if let Some(starter) = starter.filter(|starter| !starter.is_dir()) {
        return Err(Error::local_file(format!("{} is not a folder", starter.display())));
    }
    let (mut files, mut messages) = (Vec::new(), Vec::new());
    let attached = paths.iter().map(|path| (path.as_path(), true));
    for (path, keeps_name) in starter.map(|starter| (starter, false)).into_iter().chain(attached) {
        if !path.is_dir() {
            files.push(LocalFile::new(path)?);
            continue;
        }
        let canonical = path.canonicalize().map_err(|error| Error::io(path, error))?;
        // For `.`, attach the folder's contents without a prefix.
        let name = path
            .file_name()
            .and(canonical.file_name())
            .filter(|_| keeps_name)
            .map(|name| format!("{}/", name.to_string_lossy()));
        let walk = walk_directory(path)?;
        let junk = find_junk_in(walk.files.iter().map(|file| &*file.name), is_generated);
        let skipped = walk.skipped.iter().map(|skipped| format!("{}: {}", skipped.path.display(), skipped.reason));
        let left_out =
            skipped.chain(walk.ignored.iter().map(Ignored::to_string)).chain(junk.iter().map(Junk::describe));
        let left_out: Vec<String> = left_out.collect();
        if !left_out.is_empty() {
            messages.push(format!("left out of {}: {}", path.display(), join_names(left_out.into_iter())));
        }
        let own = walk.files.into_iter().filter(|file| !is_junk(&junk, &file.name));
        let before = files.len();
        files.extend(own.map(|file| LocalFile { name: name.clone().unwrap_or_default() + &file.name, ..file }));
        if files.len() == before {
            return Err(Error::local_file(format!("{} contains no files to attach", path.display())));
        }
    }
    Ok((files, messages))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use proptest::prelude::*;

    use super::*;

    fn folder_with(names: &[&str]) -> tempfile::TempDir {
        let root = tempfile::tempdir().unwrap();
        for name in names {
            let path = root.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, name).unwrap();
        }
        root
    }

    fn junk_labels(names: &[&str]) -> Vec<String> {
        find_junk(names.iter().copied()).iter().map(Junk::describe).collect()
    }

    #[test]
    fn detects_generated_files() {
        let found = junk_labels(&[
            "web/node_modules/a/index.js",
            "web/node_modules/b.js",
            "env/pyvenv.cfg",
            "env/lib/site.py",
            "target/CACHEDIR.TAG",
            "target/release/a",
            ".DS_Store",
            "src/main.rs",
            "lib/areas.py",
            "target.txt",
        ]);
        let expected = [".DS_Store", "env/ (2 files)", "target/ (2 files)", "web/node_modules/ (2 files)"];
        assert_eq!(found, expected);
    }

    #[test]
    fn passwords_are_sent_only_by_name() {
        let root = tempfile::tempdir().unwrap();
        let key = "-----BEGIN PRIVATE KEY-----\n";
        for (name, text) in [(".env", ""), (".env.local", ""), (".env.example", ""), ("a.pem", key), ("b.pem", "")] {
            fs::write(root.path().join(name), text).unwrap();
        }
        let named = [root.path().to_owned(), root.path().join("./.env.local")];
        let mut files = walk_directory(directory_among(&named).unwrap().unwrap()).unwrap().files;

        assert_eq!(leave_out_passwords(&mut files, &named), [".env", "a.pem"]);
        assert_eq!(files.len(), 3);
    }

    #[test]
    fn attachments_keep_folder_name_and_skip_junk() {
        let root = folder_with(&["walk.py", "short/steps.txt", "long/steps.txt", "long/__pycache__/x.pyc"]);
        let path = |name: &str| root.path().join(name);
        let (files, _) = collect_attachments(None, &["walk.py", "short", "long/"].map(path)).unwrap();
        let names: Vec<&str> = files.iter().map(|file| &*file.name).collect();
        assert_eq!(names, ["walk.py", "short/steps.txt", "long/steps.txt"]);

        fs::create_dir(path("empty")).unwrap();
        let error = collect_attachments(None, &[path("empty")]).unwrap_err();
        assert!(error.to_string().contains("no files to attach"));
    }

    #[test]
    fn starter_files_are_attached_at_top_level() {
        let root = folder_with(&["starter/.vscode/launch.json", "starter/main.py", "starter/lib/a.py", "data/a.txt"]);
        let path = |name: &str| root.path().join(name);
        let (files, _) = collect_attachments(Some(&path("starter/")), &[path("data")]).unwrap();
        let names: Vec<&str> = files.iter().map(|file| &*file.name).collect();
        assert_eq!(names, [".vscode/launch.json", "lib/a.py", "main.py", "data/a.txt"]);

        let error = collect_attachments(Some(&path("data/a.txt")), &[]).unwrap_err();
        assert!(error.to_string().contains("is not a folder"));
    }

    #[test]
    fn hint_mentions_folder_with_most_files() {
        let file = |name: &str| LocalFile { path: name.into(), name: name.into() };
        let files = [file("data/1"), file("data/2/3"), file("src/a"), file("b")];
        assert!(largest_folder_hint(&files).unwrap().starts_with("2 of the 4 files are in data/."));
        assert_eq!(largest_folder_hint(&files[3..]), None);
    }

    proptest! {
        #[test]
        fn junk_entries_never_overlap(names in prop::collection::btree_set("(a|node_modules|a~|pyvenv.cfg)(/(b|.venv|a~)){0,3}", 0..12)) {
            let found = find_junk(names.iter().map(|name| &**name));
            for name in &names {
                prop_assert!(found.iter().filter(|junk| is_junk(std::slice::from_ref(*junk), name)).count() <= 1, "{name}: {found:?}");
            }
            let in_them = names.iter().filter(|name| is_junk(&found, name)).count();
            prop_assert_eq!(found.iter().map(|junk| junk.files).sum::<usize>(), in_them);
        }
    }
}
