//! Finds the directories of a repository that are students' projects, by their names and their files.

use std::collections::{BTreeMap, BTreeSet};

use lectern_base::file_kind::{is_clutter, is_leftover, names_solution};
use lectern_frontend::bundle::project::names::is_build_file;
use lectern_frontend::text::languages;

use super::STARTERS;
use crate::courses::folder::sources::hidden_tests::is_test_code;

/// The words in the name of an assignment. With an `s`, they name a directory of assignments.
const ASSIGNMENT_WORDS: &str =
    "assignment assign assn asgn exercise homework hw lab practical problem proj project pset task";
/// These letters name an assignment only before a number, as in `p1`.
const ABBREVIATIONS: &str = "a ex hw mp p pa ps";
/// The words in the names of directories for teaching and for tools. They may have tests, but nobody submits them.
const OTHER_WORDS: &str = "announcement demo discussion doc exam example lec lecture note question recitation review \
                           script slide tester theme tool vendor website";
/// The directories inside one project.
const PARTS: &str = "app bin include lib spec src test tests";
const MANIFESTS: [&str; 6] = ["Cargo.toml", "go.mod", "package.json", "Package.swift", "build.zig", "run_autograder"];
/// The names of a project's task, in lower case and in their order of precedence.
const TASKS: &str = "readme.md readme.markdown readme readme.txt readme.rst readme.adoc instructions.md assignment.md \
                     handout.md spec.md index.md";

pub fn name_of(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

pub fn parent_of(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(parent, _)| parent)
}

/// Returns true if a word is in a list that spaces separate.
pub fn is_among(word: &str, list: &str) -> bool {
    list.split(' ').any(|entry| entry.eq_ignore_ascii_case(word))
}

fn words(directory: &str) -> impl Iterator<Item = &str> {
    name_of(directory).split(|letter: char| !letter.is_alphabetic()).filter(|word| !word.is_empty())
}

fn is_named_as_assignment(directory: &str) -> bool {
    let name = name_of(directory);
    let is_abbreviated =
        name.split_once(|it: char| it.is_ascii_digit()).is_some_and(|it| is_among(it.0, ABBREVIATIONS));
    // In `datalab`, the word ends the name.
    is_abbreviated || words(directory).any(|word| is_among(word, ASSIGNMENT_WORDS) || word.ends_with("lab"))
}

fn is_collection(directory: &str) -> bool {
    words(directory).filter_map(|word| word.strip_suffix(['s', 'S'])).any(|word| is_among(word, ASSIGNMENT_WORDS))
}

fn is_for_teaching(directory: &str) -> bool {
    words(directory).any(|word| is_among(word.strip_suffix('s').unwrap_or(word), OTHER_WORDS))
}

/// The files of a repository, by directory.
pub struct Tree<'a> {
    paths: BTreeSet<&'a str>,
    files: BTreeMap<&'a str, Vec<&'a str>>,
    subdirectories: BTreeMap<&'a str, BTreeSet<&'a str>>,
}

impl<'a> Tree<'a> {
    pub fn new(paths: &'a [String]) -> Self {
        let paths: BTreeSet<&str> = paths.iter().map(String::as_str).filter(|path| !is_clutter(path)).collect();
        let mut tree = Self { paths: paths.clone(), files: BTreeMap::new(), subdirectories: BTreeMap::new() };

        for path in paths {
            let mut directory = parent_of(path);
            tree.files.entry(directory).or_default().push(path);
            while !directory.is_empty()
                && tree.subdirectories.entry(parent_of(directory)).or_default().insert(directory)
            {
                directory = parent_of(directory);
            }
        }
        tree
    }

    pub fn files_in(&self, directory: &str) -> impl Iterator<Item = &'a str> {
        self.files.get(directory).into_iter().flatten().copied()
    }

    pub fn directories_in(&self, directory: &str) -> impl Iterator<Item = &'a str> {
        self.subdirectories.get(directory).into_iter().flatten().copied()
    }

    pub fn files_below(&self, directory: &str) -> std::vec::IntoIter<&'a str> {
        let prefix = format!("{directory}/");
        let below =
            self.paths.range::<str, _>((std::ops::Bound::Included(prefix.as_str()), std::ops::Bound::Unbounded));
        below.copied().take_while(|path| path.starts_with(&prefix)).collect::<Vec<_>>().into_iter()
    }

    /// Returns the first subdirectory that has one of these names.
    pub fn subdirectory(&self, directory: &str, names: &[&str]) -> Option<&'a str> {
        names.iter().find_map(|name| self.directories_in(directory).find(|it| name_of(it).eq_ignore_ascii_case(name)))
    }

    /// Returns the document with a directory's task. It may be named after the directory, and be beside it.
    pub fn task_document(&self, directory: &str) -> Option<&'a str> {
        let own_name = format!("{}.md", name_of(directory));
        let named = |place: &str, name: &str| self.files_in(place).find(|it| name_of(it).eq_ignore_ascii_case(name));

        let inside = TASKS.split(' ').chain([own_name.as_str()]).find_map(|name| named(directory, name));
        inside.or_else(|| named(parent_of(directory), &own_name))
    }

    pub fn has_manifest(&self, directory: &str) -> bool {
        self.files_in(directory).map(name_of).any(|name| MANIFESTS.contains(&name) || is_build_file(name))
    }

    /// Returns the projects' directories, in the order of their paths.
    pub fn projects(&self) -> Vec<&'a str> {
        self.directories_in("").flat_map(|directory| self.projects_at(directory)).collect()
    }

    fn projects_at(&self, directory: &'a str) -> Vec<&'a str> {
        let name = name_of(directory);
        let is_named = is_named_as_assignment(directory);
        let is_listed = is_collection(parent_of(directory));
        let is_skipped = name.starts_with('.') || is_among(name, PARTS) || is_leftover(&format!("{name}/x"));
        let is_lesson = is_for_teaching(directory) && !is_named && !is_listed;
        if is_skipped || is_lesson || names_solution(&format!("{name}/x")) {
            return Vec::new();
        }

        let inner: Vec<&str> = self.directories_in(directory).flat_map(|it| self.projects_at(it)).collect();
        let has_task = self.task_document(directory).is_some();
        let has_starter = self.subdirectory(directory, &STARTERS).is_some();
        let is_numbered = name.contains(|it: char| it.is_ascii_digit());

        // One assignment can have several parts, but `lab/` or `week1/` only groups those inside.
        let is_built_as_one = self.has_manifest(directory) && (is_named || inner.len() < 2);
        let is_whole = has_starter || is_built_as_one || (is_named && is_numbered && has_task);
        let is_group = is_collection(directory) || (!is_whole && (inner.len() > 1 || !has_task));
        if is_group && !inner.is_empty() {
            return inner;
        }

        let has_code = self.files_below(directory).any(languages::is_code);
        let has_tests = self.files_below(directory).any(|path| is_test_code(&path[directory.len()..]));
        let is_in_collection = directory.match_indices('/').any(|(end, _)| is_collection(&directory[..end]));
        let is_project = if is_named || is_listed {
            has_task || has_code
        } else {
            (has_task && (has_tests || has_starter)) || (is_in_collection && self.has_manifest(directory))
        };
        if is_project && !is_collection(directory) { vec![directory] } else { inner }
    }
}
