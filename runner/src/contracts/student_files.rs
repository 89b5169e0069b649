//! Works out which files students write, and which of them a submission lacks.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use lectern_frontend::bundle::project::names;
use lectern_frontend::bundle::renamed_files;
use lectern_frontend::bundle::test_files::file_name;
use lectern_frontend::text::languages::is_code;

use super::bundle::Bundle;
use super::{Contract, project};
use crate::sandbox::safe_folder::Folder;

/// A larger file counts as changed, without being compared.
const MAX_COMPARED_BYTES: u64 = 16 << 20;
/// The number of files that a trial reports, and that a submission is searched for under other names.
const MAX_FILES: usize = 50;
/// Words in the name of a file that tests compare the work with. Students must not learn such a name.
const PRIVATE_WORDS: [&str; 8] = ["ref", "reference", "oracle", "hidden", "secret", "private", "answers", "expected"];

/// The files that students write.
#[derive(Clone, Debug, Default)]
pub struct StudentFiles {
    /// The files of the bundle that stand in if a submission lacks them.
    pub(crate) starter: BTreeSet<String>,
    /// The files that only the solution has.
    pub(crate) new: BTreeSet<String>,
    /// False without a solution. `starter` may then have helpers that nobody edits.
    pub(crate) is_exact: bool,
}

/// What a submission has of the files that students write.
#[derive(Debug, Default)]
pub(crate) struct Presence {
    /// All submitted paths.
    pub submitted: Vec<String>,
    /// True if the student wrote or changed one of the files.
    pub has_work: bool,
    /// True if one of the files was submitted, even if it is still the starter code.
    pub has_any: bool,
    /// True if the submission is a whole project whose own sources replace the starter's.
    pub replaces_starter: bool,
    /// The starter files that were tested, because the submission lacks them.
    pub stand_ins: Vec<String>,
    /// Each file without the student's work, with the submitted file that probably has it.
    pub renamed: Vec<(String, String)>,
}

impl StudentFiles {
    /// Returns the files of a bundle, which remembers them. The instructor's `solution` tells them from helpers.
    pub fn of<'a>(bundle: &'a Bundle, solution: Option<&Path>) -> &'a Self {
        bundle.student_files.get_or_init(|| Self::find(bundle, solution))
    }

    fn find(bundle: &Bundle, solution: Option<&Path>) -> Self {
        let mut files = Self { starter: unrestored(bundle), ..Self::default() };
        if let Some(project) = bundle.contract.project() {
            files.new.extend(project.solved.iter().cloned());
            files.is_exact = !bundle.plan.helpers.is_empty() || !project.solved.is_empty();
        }

        let solution = solution.and_then(|folder| Folder::open(folder).ok());
        let solved = solution.map(|solution| files.changed_by(&solution, bundle));
        // A sample that changes nothing is the starter code.
        solved.filter(|it| !it.starter.is_empty() || !it.new.is_empty()).unwrap_or_else(|| files.guessed())
    }

    /// Returns the paths that every submission should have. It is empty if that would be a guess.
    pub fn required(&self) -> Vec<String> {
        if !self.is_exact && self.starter.len() > 1 {
            return Vec::new();
        }
        self.starter.iter().chain(&self.new).take(MAX_FILES).cloned().collect()
    }

    /// Returns the starter files that the solution changes, and the files that it adds.
    fn changed_by(&self, solution: &Folder, bundle: &Bundle) -> Self {
        let paths = solution.file_paths().unwrap_or_default();
        let index = Index::of(&paths);
        let is_solved = |path: &&String| index.find(path).is_some_and(|own| is_changed(solution, own, path, bundle));

        let given: BTreeSet<&str> = bundle.files.paths().map(file_name).collect();
        let is_ignored = |path: &str| bundle.contract.project().is_some_and(|project| project.ignores(path));
        let added =
            paths.iter().filter(|path| !given.contains(file_name(path)) && is_written(path) && !is_ignored(path));

        Self {
            starter: self.starter.iter().filter(is_solved).cloned().collect(),
            new: self.new.iter().chain(added).cloned().collect(),
            is_exact: true,
        }
    }

    /// Keeps the starter files that look like a task.
    fn guessed(mut self) -> Self {
        self.starter.retain(|path| is_source(path) && !has_word(path, &PRIVATE_WORDS));

        // Alone, `solution.py` is the task. Beside other code, it may be the instructor's.
        if self.starter.len() > 1 && !self.is_exact {
            self.starter.retain(|path| !has_word(path, &["solution", "solutions"]));
        }
        self
    }

    /// Compares the submission in `folder` with these files.
    pub(crate) fn find_in(&self, folder: &Path, bundle: &Bundle) -> Presence {
        let Ok(submission) = Folder::open(folder) else { return Presence::default() };
        let submitted = submission.file_paths().unwrap_or_default();
        let replaces_starter =
            bundle.contract.project().is_some_and(|project| project::replaces_starter(&submission, bundle, project));

        let known: BTreeSet<&str> =
            bundle.files.paths().chain(self.new.iter().map(String::as_str)).map(file_name).collect();
        let strays: Vec<&str> =
            submitted.iter().map(String::as_str).filter(|it| !known.contains(file_name(it))).collect();

        let mut presence = Presence { replaces_starter, ..Presence::default() };
        let index = Index::of(&submitted);
        for (position, path) in self.starter.iter().chain(&self.new).enumerate() {
            let own = index.find(path);
            presence.has_any |= own.is_some();
            if own.is_some_and(|own| is_changed(&submission, own, path, bundle)) {
                presence.has_work = true;
                continue;
            }

            if own.is_none() && self.starter.contains(path) && !replaces_starter {
                presence.stand_ins.push(path.clone());
            }
            if position < MAX_FILES
                && let Some(stray) = renamed_files::find(path, strays.iter().copied())
            {
                presence.renamed.push((path.clone(), stray.to_owned()));
            }
        }
        Presence { submitted, ..presence }
    }
}

/// Returns the bundle's files that a submitted copy replaces. A script places the files itself.
fn unrestored(bundle: &Bundle) -> BTreeSet<String> {
    let restored = match &bundle.contract {
        Contract::Gradescope | Contract::Autolab(_) => return BTreeSet::new(),
        Contract::Classroom(tests) => bundle.files.replacing(tests.layout()),
        Contract::Pytest | Contract::Junit | Contract::C | Contract::Project(_) => bundle.restored_files(),
    };

    let paths = bundle.files.paths().filter(|path| restored.binary_search(path).is_err());
    paths.filter(|path| is_written(path) && !names::is_in_solutions(path)).map(str::to_owned).collect()
}

/// Finds a file among paths, even in another folder.
struct Index<'a> {
    paths: BTreeSet<&'a str>,
    by_name: BTreeMap<&'a str, &'a str>,
}

impl<'a> Index<'a> {
    fn of(paths: &'a [String]) -> Self {
        let paths: BTreeSet<&str> = paths.iter().map(String::as_str).collect();
        Self { by_name: paths.iter().map(|path| (file_name(path), *path)).collect(), paths }
    }

    fn find(&self, path: &str) -> Option<&'a str> {
        self.paths.get(path).or_else(|| self.by_name.get(file_name(path))).copied()
    }
}

/// Returns true unless the file `own` is the bundle's file `given`, whatever their line ends are.
fn is_changed(folder: &Folder, own: &str, given: &str, bundle: &Bundle) -> bool {
    let read = |folder: &Folder, path: &str| {
        let mut bytes = folder.read(path, MAX_COMPARED_BYTES).ok()??;
        bytes.retain(|byte| *byte != b'\r');
        Some(bytes)
    };

    let original = Folder::open(bundle.folder()).ok().and_then(|starter| read(&starter, given));
    original.is_none() || original != read(folder, own)
}

/// Returns false for notes, and for what tools leave behind.
fn is_written(path: &str) -> bool {
    let is_generated = |part: &str| part.starts_with('.') || names::is_built_folder(part);
    !names::is_documentation(path) && !names::is_leftover(path) && !path.split('/').any(is_generated)
}

fn is_source(path: &str) -> bool {
    is_code(path) || matches!(path.rsplit_once('.'), Some((_, "ipynb")))
}

fn has_word(path: &str, words: &[&str]) -> bool {
    path.to_lowercase().split(|letter: char| !letter.is_alphabetic()).any(|word| words.contains(&word))
}
