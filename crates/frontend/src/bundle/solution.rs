//! Compares a bundle with the instructor's solution and starter code.
//!
//! A file that the solution leaves as it is belongs to the instructor, and replaces a student's copy. A project's files
//! that solve the task are taken out of the bundle, so that they reach no sandbox and no cache.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use lectern_base::file_kind::is_solved_folder;
use zip::ZipArchive;

use crate::bundle::archive::{Built, Edits, Listing, list_files};
use crate::bundle::contents::Contents;
use crate::bundle::project::{Project, inline_tests, names};
use crate::bundle::test_files::file_name;
use crate::session::{Error, Result};
use crate::text::languages;

/// What the solution says about a bundle's files.
#[derive(Clone, Debug, Default)]
pub(crate) struct Comparison {
    /// The files that are equal in the solution and the starter code, apart from those that are restored anyway.
    pub helpers: BTreeSet<String>,
    /// The files that the bundle loses, because they are the solution.
    pub solved: Vec<String>,
    /// The changes that take the solution out of the bundle.
    pub edits: Edits,
    /// The files that the bundle loses only because of their folder's name.
    pub left_out: Vec<String>,
    /// The restored files of which the solution has another version.
    pub changed_tests: Vec<String>,
}

/// The solution or the starter code.
struct Sample {
    files: BTreeMap<String, PathBuf>,
    /// The files at paths that the bundle lacks, by their names. They may just lack their folders.
    strays: BTreeMap<String, PathBuf>,
}

impl Sample {
    fn open(folder: &Path, given: &BTreeSet<&str>) -> Result<Self> {
        let listing = Listing::of(&[("", folder)], Built::Skip).map_err(|error| Error::io(folder, error))?;
        let files: BTreeMap<String, PathBuf> = listing.files.into_iter().collect();
        let strays = files.iter().filter(|(name, _)| !given.contains(name.as_str()));
        let strays = strays.map(|(name, path)| (file_name(name).to_owned(), path.clone())).collect();
        Ok(Self { files, strays })
    }

    /// Returns this sample's version of a file of the bundle.
    fn read(&self, name: &str) -> Result<Option<Vec<u8>>> {
        let Some(path) = self.files.get(name).or_else(|| self.strays.get(file_name(name))) else { return Ok(None) };
        fs::read(path).map(Some).map_err(|error| Error::io(path, error))
    }

    /// Returns the files that the bundle lacks, and that a person may have written to solve the task.
    fn added_files(&self, given: &BTreeSet<&str>, project: &Project) -> Result<Vec<&str>> {
        let mut added = Vec::new();
        for name in self.files.keys().map(String::as_str).filter(|name| !given.contains(name)) {
            let is_other = project.ignores(name) || names::is_documentation(name) || names::is_leftover(name);
            if !is_other && !lectern_base::file_kind::is_compiled(&self.read(name)?.unwrap_or_default()) {
                added.push(name);
            }
        }
        Ok(added)
    }
}

/// Returns true if the `text` of the file `user` reads or imports the file `added`. Writing to it doesn't count.
fn uses(user: &str, text: &str, added: &str) -> bool {
    let name = file_name(added);
    let mut before_names = text.match_indices(name).map(|(at, _)| text[..at].trim_end()).peekable();
    if before_names.peek().is_some() {
        return !before_names.any(|before| before.ends_with('>') || before.ends_with(" tee"));
    }

    // An import leaves out the extension, which both files then share.
    let mut words = text.split(|letter: char| !letter.is_alphanumeric() && !"_-".contains(letter));
    Path::new(user).extension() == Path::new(added).extension()
        && words.any(|word| word.eq_ignore_ascii_case(names::stem(added)))
}

/// How a file of the bundle relates to the samples.
struct Version {
    name: String,
    /// Whether the solution's copy is the same. `None` if the solution lacks the file.
    is_as_solution: Option<bool>,
    /// Whether the starter's copy is the same. `None` if there is no starter code, or it lacks the file.
    is_as_starter: Option<bool>,
    is_compiled: bool,
    /// True if it uses a file that only the solution has.
    uses_added: bool,
}

/// Compares files, whatever their line ends are.
fn is_same(one: &[u8], other: &[u8]) -> bool {
    one.iter().filter(|byte| **byte != b'\r').eq(other.iter().filter(|byte| **byte != b'\r'))
}

fn compare_files(
    zip: &Path,
    given: &BTreeSet<&str>,
    solution: &Sample,
    starter: Option<&Sample>,
    added: &[&str],
) -> Result<Vec<Version>> {
    let unreadable = |error: zip::result::ZipError| Error::io(zip, io::Error::other(error));
    let mut archive = ZipArchive::new(File::open(zip).map_err(|error| Error::io(zip, error))?).map_err(unreadable)?;

    let mut versions = Vec::new();
    for (index, name) in list_files(&mut archive).map_err(unreadable)? {
        if !given.contains(name.as_str()) {
            continue;
        }
        let entry = archive.by_index(index).map_err(unreadable)?;
        let size = entry.size();
        let mut content = Vec::new();
        entry.take(size).read_to_end(&mut content).map_err(|error| Error::io(&name, error))?;

        let is_as = |sample: &Sample| Ok::<_, Error>(sample.read(&name)?.map(|other| is_same(&content, &other)));
        let is_as_solution = is_as(solution)?;
        let is_as_starter = starter.map(is_as).transpose()?.flatten();
        let is_compiled = lectern_base::file_kind::is_compiled(&content);

        let text = lectern_base::encoding::decode(&content).text;
        let uses_added = !names::is_documentation(&name) && added.iter().any(|added| uses(&name, &text, added));
        versions.push(Version { name, is_as_solution, is_as_starter, is_compiled, uses_added });
    }
    Ok(versions)
}

/// The folders with the instructor's own work.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Folders<'a> {
    /// The path that the bundle was opened from.
    pub bundle: &'a Path,
    pub solution: &'a Path,
    pub starter: Option<&'a Path>,
}

/// Compares the bundle in `zip` with the samples. `restored` has the files that replace a student's copies in any case.
pub(crate) fn compare(
    zip: &Path,
    contents: &Contents,
    project: Option<&Project>,
    restored: &BTreeSet<&str>,
    folders: Folders,
) -> Result<Comparison> {
    let given: BTreeSet<&str> = contents.files.paths().collect();
    let solution = Sample::open(folders.solution, &given)?;
    let starter = folders.starter.map(|folder| Sample::open(folder, &given)).transpose()?;
    let mut added = project.map(|project| solution.added_files(&given, project)).transpose()?.unwrap_or_default();
    added.retain(|name| !contents.files.is_untested(name));
    let versions = compare_files(zip, &given, &solution, starter.as_ref(), &added)?;

    // A stray file must not make a solved project pass for starter code. Some tools find code that nothing names.
    let adds_work = versions.iter().any(|it| it.uses_added) || added.iter().any(|name| languages::is_code(name));

    let is_task =
        |it: &&Version| !restored.contains(&*it.name) && !it.is_compiled && !names::is_documentation(&it.name);
    let tasks = || versions.iter().filter(is_task);
    let is_starter = tasks().any(|it| it.is_as_solution == Some(false)) || adds_work;
    let has_starter = is_starter || tasks().any(|it| it.is_as_starter == Some(false));
    let nested = nested_folder(folders.bundle, folders.solution);

    let mut comparison = Comparison::default();
    for version in &versions {
        let name = &version.name;
        let is_changed = version.is_as_solution == Some(false);
        let is_beside = nested.as_ref().is_some_and(|folder| name.starts_with(folder)) || names::is_in_solutions(name);
        // In a solved project, only the starter code can show that a file isn't a part of the solution.
        let is_solved = version.is_as_solution == Some(true) && !is_starter && version.is_as_starter != Some(true);

        // Notes and caches may hold the solution too.
        let is_derived = version.is_compiled || (names::is_documentation(name) && !restored.contains(name.as_str()));

        if project.is_some() && !is_changed && (is_beside || (is_solved && is_derived)) {
            comparison.edits.insert(name.clone(), None);
        } else if restored.contains(name.as_str()) {
            if is_changed && !version.is_compiled && !names::is_lock_file(name) {
                comparison.changed_tests.push(name.clone());
            }
        } else if is_changed || names::is_documentation(name) || (project.is_none() && contents.files.is_students(name))
        {
            // Students start from this file.
        } else if is_solved && project.is_some() {
            let unsolved = starter.as_ref().map(|starter| starter.read(name)).transpose()?.flatten();
            comparison.replace_solved(name, unsolved, contents);
        } else if has_starter && !is_solved && version.is_as_starter != Some(false) && !is_beside {
            comparison.helpers.insert(name.clone());
        }
    }
    Ok(comparison)
}

impl Comparison {
    /// Replaces a solved file with its `unsolved` version, or leaves it out. The tests in it stay.
    fn replace_solved(&mut self, name: &str, unsolved: Option<Vec<u8>>, contents: &Contents) {
        let content = match contents.with_inline_tests.get(name).filter(|code| inline_tests::has_tests(code)) {
            Some(code) => {
                Some(inline_tests::restore(&String::from_utf8_lossy(&unsolved.unwrap_or_default()), code).into())
            }
            None => unsolved,
        };
        if content.is_none() {
            self.solved.push(name.to_owned());
        }
        self.edits.insert(name.to_owned(), content);
    }
}

/// Returns the edits that take the folders of solutions out of a project, if no solution shows that students write them.
pub(crate) fn without_solutions(contents: &Contents) -> Edits {
    let paths = contents.files.paths().filter(|path| names::is_in_solutions(path) && !contents.files.is_students(path));
    paths.map(|path| (path.to_owned(), None)).collect()
}

/// Returns the edits that take the folders of solutions out of unit tests, where students' code could import them.
/// They stay if another file refers to them, because tests may compare with a solution.
pub(crate) fn unused_solutions(zip: &Path, contents: &Contents) -> Result<Edits> {
    let edits = without_solutions(contents);
    let folders: BTreeSet<&str> =
        edits.keys().flat_map(|path| path.split('/')).filter(|it| is_solved_folder(it)).collect();
    if folders.is_empty() {
        return Ok(edits);
    }

    let unreadable = |error: zip::result::ZipError| Error::io(zip, io::Error::other(error));
    let mut archive = ZipArchive::new(File::open(zip).map_err(|error| Error::io(zip, error))?).map_err(unreadable)?;
    for (index, name) in list_files(&mut archive).map_err(unreadable)? {
        if edits.contains_key(&name) || names::is_documentation(&name) {
            continue;
        }
        let entry = archive.by_index(index).map_err(unreadable)?;
        let text = io::read_to_string(entry.take(crate::bundle::MAX_LIST_BYTES)).unwrap_or_default();
        if folders.iter().any(|folder| refers_to(&text, folder)) {
            return Ok(Edits::new());
        }
    }
    Ok(edits)
}

/// Returns true if code names a folder in a path, a string or an import, and not only in a sentence.
fn refers_to(code: &str, folder: &str) -> bool {
    code.match_indices(folder).any(|(at, _)| {
        let after = &code[at + folder.len()..];
        let is_member = after.strip_prefix('.').is_some_and(|rest| rest.starts_with(char::is_alphabetic));
        let is_command = ["import ", "from ", "cd ", "-C "].iter().any(|word| code[..at].ends_with(word));
        is_member || is_command || after.starts_with(['/', '"', '\''])
    })
}

/// Returns the path of `inner` in the folder `outer`, with a slash at its end.
fn nested_folder(outer: &Path, inner: &Path) -> Option<String> {
    let inner = fs::canonicalize(inner).ok()?;
    let inside = inner.strip_prefix(fs::canonicalize(outer).ok()?).ok()?;
    let parts: Vec<_> = inside.iter().map(|part| part.to_string_lossy()).collect();
    (!parts.is_empty()).then(|| format!("{}/", parts.join("/")))
}
