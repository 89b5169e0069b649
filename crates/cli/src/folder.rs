//! Folders that go to the cluster: which of their files go along, and what is said of the others.
//!
//! Ignore rules leave out what a person may need: a module of their own in `lib/`, data in `*.csv`. What they do not name
//! may be nobody's work: installed packages, caches, passwords. Both is said before anything is sent.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use clap::Args;
use lectern_client::{Ignored, LocalFile, Walk, walk_directory, walk_whole_directory};

use crate::{Error, Result, Session, input, output, packed, text};

/// Folders that programs make, whatever is in them.
const MADE: [&str; 12] = [
    "node_modules",
    ".venv",
    "__pycache__",
    ".ipynb_checkpoints",
    ".mypy_cache",
    ".pytest_cache",
    ".ruff_cache",
    ".tox",
    ".gradle",
    ".idea",
    ".vs",
    "__MACOSX",
];
/// Files by which a folder says that a program has made it: a virtual environment of Python, and any cache.
const MARKS: [&str; 2] = ["pyvenv.cfg", "CACHEDIR.TAG"];
/// Files with passwords and keys, and the endings by which an example of one is known.
const SECRETS: [&str; 5] = [".env", ".netrc", ".pypirc", "id_rsa", "id_ed25519"];
const EXAMPLES: [&str; 4] = ["example", "sample", "template", "dist"];
/// Names in one sentence; the others are counted.
const NAMED: usize = 5;

/// Which files of a folder go along.
#[derive(Args, Clone, Debug, Default)]
pub struct FolderArgs {
    /// Also send what the folder's ignore rules name.
    #[arg(long)]
    pub no_ignore: bool,
    /// Leave out files that are usually not your work: `node_modules`, `.venv`, caches, and files with passwords such
    /// as .env.
    #[arg(long)]
    pub skip_junk: bool,
}

/// Something in a folder that is hardly anybody's work.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Junk {
    /// Its path; a folder ends with `/`.
    pub name: String,
    /// The number of its files.
    pub files: usize,
    /// It may hold passwords.
    pub is_secret: bool,
}

impl Junk {
    fn words(&self) -> String {
        match (self.is_secret, self.name.ends_with('/')) {
            (true, _) => format!("{} (may hold passwords)", self.name),
            (false, true) => format!("{} ({})", self.name, text::count(self.files, "file", "files")),
            (false, false) => self.name.clone(),
        }
    }
}

/// Returns true if a file is part of some junk. `junk` must be sorted by name, as [`junk`] returns it.
pub fn is_junk(junk: &[Junk], name: &str) -> bool {
    let folders = name.match_indices('/').map(|(at, _)| &name[..=at]);
    folders.chain([name]).any(|path| junk.binary_search_by(|junk| junk.name.as_str().cmp(path)).is_ok())
}

/// Names junk in one sentence: `node_modules/ (2 files), .env (may hold passwords)`.
pub fn junk_in_words(junk: &[Junk]) -> String {
    named(junk.iter().map(Junk::words))
}

/// Returns what of these files is hardly anybody's work, by their paths in a folder.
pub fn junk<'a>(names: impl Iterator<Item = &'a str> + Clone) -> Vec<Junk> {
    let marked: BTreeSet<&str> = names
        .clone()
        .filter_map(|name| name.rsplit_once('/'))
        .filter(|(_, file)| MARKS.contains(file))
        .map(|(folder, _)| folder)
        .collect();
    let mut found = BTreeMap::new();
    for name in names {
        let folders = name.match_indices('/').map(|(at, _)| &name[..at]);
        let made = folders.into_iter().find(|folder| {
            marked.contains(folder) || folder.rsplit('/').next().is_some_and(|last| MADE.contains(&last))
        });
        let is_secret = made.is_none() && is_secret(name.rsplit('/').next().unwrap_or(name));
        let whole = made.map_or_else(|| name.to_owned(), |folder| format!("{folder}/"));
        if made.is_some() || is_secret || packed::is_of_the_system(name) {
            found.entry(whole).or_insert((0, is_secret)).0 += 1;
        }
    }
    found.into_iter().map(|(name, (files, is_secret))| Junk { name, files, is_secret }).collect()
}

fn is_secret(file: &str) -> bool {
    let is_example = || file.rsplit('.').next().is_some_and(|ending| EXAMPLES.contains(&ending));
    SECRETS.contains(&file) || (file.starts_with(".env.") && !is_example())
}

/// The files a person named: several files, or one directory. Whether it is one.
pub fn collect(paths: &[PathBuf], args: &FolderArgs, session: &Session) -> Result<(Vec<LocalFile>, bool)> {
    if let [path] = paths
        && path.is_dir()
    {
        return Ok((files_of(path, &[], args, session)?, true));
    }
    if let Some(directory) = paths.iter().find(|path| path.is_dir()) {
        return Err(Error::usage(format!(
            "{} is a directory: name files, or one directory alone",
            directory.display()
        )));
    }
    let files: Result<Vec<LocalFile>> = paths.iter().map(LocalFile::new).collect();
    Ok((files?, false))
}

/// The files of a directory that is submitted, but those whose names are `unwanted`. Says what is left out, and asks a
/// person what to do with junk.
pub fn files_of(directory: &Path, unwanted: &[String], args: &FolderArgs, session: &Session) -> Result<Vec<LocalFile>> {
    let Walk { mut files, skipped, ignored } =
        if args.no_ignore { walk_whole_directory(directory)? } else { walk_directory(directory)? };
    for left_out in skipped {
        output::note(&format!("left out: {} ({})", left_out.path.display(), left_out.reason));
    }
    if !ignored.is_empty() {
        let names = named(ignored.iter().map(Ignored::to_string));
        output::note(&format!("left out by .gitignore: {names}. To send that, too, add --no-ignore."));
    }
    files.retain(|file| {
        let is_wanted = !unwanted.contains(&file.name);
        if !is_wanted {
            output::note(&format!("left out: {} (the assignment takes no such files)", file.path.display()));
        }
        is_wanted
    });
    let junk = junk(files.iter().map(|file| &*file.name));
    if !junk.is_empty() && leaves_out(&junk, args, session)? {
        files.retain(|file| !is_junk(&junk, &file.name));
    }
    if files.is_empty() {
        return Err(Error::local_file(format!("{} contains no files to submit", directory.display())));
    }
    Ok(files)
}

/// Returns whether junk is left out: as the options say, or the person. Where nobody can be asked it goes along, and is
/// named.
fn leaves_out(junk: &[Junk], args: &FolderArgs, session: &Session) -> Result<bool> {
    let names = junk_in_words(junk);
    if args.skip_junk {
        output::note(&format!("left out: {names}"));
        return Ok(true);
    }
    if input::has_person(session) {
        return input::agree(&format!("This is usually no part of the work: {names}."), "Leave it out?");
    }
    output::note(&format!("sent with your work: {names}. To leave that out, add --skip-junk."));
    Ok(false)
}

/// Such as `a, b and 3 more`.
fn named(names: impl ExactSizeIterator<Item = String>) -> String {
    let more = names.len().saturating_sub(NAMED);
    let shown = names.take(NAMED).collect::<Vec<_>>().join(", ");
    if more == 0 { shown } else { format!("{shown} and {more} more") }
}

/// Which folder has most of the files, and how to leave it out: said where there are too many of them.
pub fn heaviest(files: &[LocalFile]) -> Option<String> {
    let (folder, count) = fullest(files.iter().map(|file| &*file.name))?;
    let all = files.len();
    Some(format!(
        "{count} of the {all} files are in {folder}/. To leave it out: echo '{folder}/' >> .gitignore in your folder."
    ))
}

/// Returns the folder with most of these files, and their number.
pub fn fullest<'a>(names: impl Iterator<Item = &'a str>) -> Option<(&'a str, usize)> {
    let mut folders: BTreeMap<&str, usize> = BTreeMap::new();
    for (folder, _) in names.filter_map(|name| name.split_once('/')) {
        *folders.entry(folder).or_default() += 1;
    }
    folders.into_iter().max_by_key(|(_, count)| *count)
}

/// Files and folders that are handed out, a folder with its own name; and what is said of what is left out. That is also
/// junk, which is for nobody.
///
/// The files of the `starter` folder go to the top, without the folder's name.
pub fn handed_out(starter: Option<&Path>, paths: &[PathBuf]) -> Result<(Vec<LocalFile>, Vec<String>)> {
    if let Some(starter) = starter.filter(|starter| !starter.is_dir()) {
        return Err(Error::local_file(format!("{} is not a folder", starter.display())));
    }
    let (mut files, mut told) = (Vec::new(), Vec::new());
    let attached = paths.iter().map(|path| (path.as_path(), true));
    for (path, keeps_name) in starter.map(|starter| (starter, false)).into_iter().chain(attached) {
        if !path.is_dir() {
            files.push(LocalFile::new(path)?);
            continue;
        }
        let real = path.canonicalize().map_err(|error| Error::io(path, error))?;
        // `.` is what is in it.
        let name = path
            .file_name()
            .and(real.file_name())
            .filter(|_| keeps_name)
            .map(|name| format!("{}/", name.to_string_lossy()));
        let walk = walk_directory(path)?;
        let junk = junk(walk.files.iter().map(|file| &*file.name));
        let skipped = walk.skipped.iter().map(|skipped| format!("{}: {}", skipped.path.display(), skipped.reason));
        let left_out = skipped.chain(walk.ignored.iter().map(Ignored::to_string)).chain(junk.iter().map(Junk::words));
        let left_out: Vec<String> = left_out.collect();
        if !left_out.is_empty() {
            told.push(format!("left out of {}: {}", path.display(), named(left_out.into_iter())));
        }
        let own = walk.files.into_iter().filter(|file| !is_junk(&junk, &file.name));
        let before = files.len();
        files.extend(own.map(|file| LocalFile { name: name.clone().unwrap_or_default() + &file.name, ..file }));
        if files.len() == before {
            return Err(Error::local_file(format!("{} contains no files to attach", path.display())));
        }
    }
    Ok((files, told))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use proptest::prelude::*;

    use super::*;

    fn words(names: &[&str]) -> Vec<String> {
        junk(names.iter().copied()).iter().map(Junk::words).collect()
    }

    #[test]
    fn what_programs_made_and_what_is_secret_is_known_and_the_rest_is_work() {
        let found = words(&[
            "web/node_modules/a/index.js",
            "web/node_modules/b.js",
            "env/pyvenv.cfg",
            "env/lib/site.py",
            "target/CACHEDIR.TAG",
            "target/release/a",
            ".env",
            "api/.env.local",
            ".env.example",
            ".DS_Store",
            "src/main.rs",
            "lib/areas.py",
            "target.txt",
        ]);
        let expected = [
            ".DS_Store",
            ".env (may hold passwords)",
            "api/.env.local (may hold passwords)",
            "env/ (2 files)",
            "target/ (2 files)",
            "web/node_modules/ (2 files)",
        ];
        assert_eq!(found, expected);
    }

    #[test]
    fn folders_are_handed_out_with_their_names_and_without_junk() {
        let root = tempfile::tempdir().unwrap();
        for name in ["walk.py", "short/steps.txt", "long/steps.txt", "long/__pycache__/x.pyc"] {
            let path = root.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, name).unwrap();
        }
        let names = |paths: &[&str]| -> Vec<String> {
            let paths: Vec<PathBuf> = paths.iter().map(|path| root.path().join(path)).collect();
            handed_out(None, &paths).unwrap().0.into_iter().map(|file| file.name).collect()
        };
        assert_eq!(names(&["walk.py", "short", "long/"]), ["walk.py", "short/steps.txt", "long/steps.txt"]);
        fs::create_dir(root.path().join("empty")).unwrap();
        assert!(handed_out(None, &[root.path().join("empty")]).unwrap_err().to_string().contains("no files to attach"));
    }

    #[test]
    fn starter_files_go_to_the_top() {
        let root = tempfile::tempdir().unwrap();
        let path = |name: &str| root.path().join(name);
        for name in ["starter/main.py", "starter/lib/a.py", "data/a.txt"] {
            fs::create_dir_all(path(name).parent().unwrap()).unwrap();
            fs::write(path(name), name).unwrap();
        }
        let (files, _) = handed_out(Some(&path("starter/")), &[path("data")]).unwrap();
        assert_eq!(files.iter().map(|file| &*file.name).collect::<Vec<_>>(), ["lib/a.py", "main.py", "data/a.txt"]);
        assert!(handed_out(Some(&path("data/a.txt")), &[]).unwrap_err().to_string().contains("is not a folder"));
    }

    #[test]
    fn the_folder_with_most_files_is_named() {
        let file = |name: &str| LocalFile { path: name.into(), name: name.into() };
        let files = [file("data/1"), file("data/2/3"), file("src/a"), file("b")];
        assert!(heaviest(&files).unwrap().starts_with("2 of the 4 files are in data/."));
        assert_eq!(heaviest(&files[3..]), None);
    }

    proptest! {
        #[test]
        fn each_file_is_in_one_piece_of_junk_at_most(names in prop::collection::btree_set("(a|node_modules|.env|pyvenv.cfg)(/(b|.venv|.env)){0,3}", 0..12)) {
            let found = junk(names.iter().map(|name| &**name));
            for name in &names {
                prop_assert!(found.iter().filter(|junk| is_junk(std::slice::from_ref(*junk), name)).count() <= 1, "{name}: {found:?}");
            }
            let in_them = names.iter().filter(|name| is_junk(&found, name)).count();
            prop_assert_eq!(found.iter().map(|junk| junk.files).sum::<usize>(), in_them);
        }
    }
}
