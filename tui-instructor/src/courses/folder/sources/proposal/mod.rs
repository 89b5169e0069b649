//! Proposes a `task.md` for each directory of a repository that looks like an assignment.

mod command;
mod projects;
mod shared;
mod solutions;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use command::Layout;
pub use command::Tests;
use lectern_course::slugify;
use projects::{Tree, name_of, parent_of};
use serde_json::json;
pub use solutions::Solution;

const ASSIGNMENTS: &str = "assignments";
/// The names of a project's subdirectory with the starter code.
const STARTERS: [&str; 9] =
    ["starter", "starter-code", "starter_code", "skeleton", "handout", "template", "stencil", "student", "start"];
/// The names of a subdirectory with tests, beside one with starter code.
const TESTS: [&str; 5] = ["autograder", "grader", "grading", "tests", "test"];

/// An assignment that `course init` has found.
#[derive(Debug, PartialEq)]
pub struct Proposal {
    /// The path of the new `task.md`.
    pub task: String,
    pub key: String,
    /// The project's directory, which is the source or has it inside.
    pub directory: String,
    pub source: String,
    readme: Option<String>,
    include: Vec<String>,
    beside: Vec<String>,
    tests_directory: Option<String>,
    pub solution: Option<Solution>,
    pub tests: Tests,
}

/// A repository's files.
pub struct Repository<'a> {
    /// The paths of the files that git tracks or would add.
    pub paths: &'a [String],
    /// The paths of ignored files whose names suggest solutions.
    pub ignored_solutions: &'a [String],
    /// Returns a file's text, or nothing if it is large or can't be read.
    pub read: &'a dyn Fn(&str) -> String,
}

/// Proposes assignments. It skips the projects with a file that `is_used` by an assignment, and avoids `taken_keys`.
pub fn propose(repository: &Repository, is_used: impl Fn(&str) -> bool, taken_keys: BTreeSet<String>) -> Vec<Proposal> {
    let tree = Tree::new(repository.paths);
    let projects = tree.projects();
    let candidates = solutions::Candidates::new(repository, &projects);
    let mut directories = projects.clone();
    directories.retain(|directory| !tree.files_below(directory).any(&is_used));

    let keys = choose_keys(&directories, &tree, taken_keys);
    let mut proposals = Vec::new();
    for (directory, key) in directories.into_iter().zip(keys) {
        let starter = tree.subdirectory(directory, &STARTERS).filter(|_| !tree.has_manifest(directory));
        let source = starter.unwrap_or(directory);
        let tests_directory = starter.and_then(|_| tree.subdirectory(directory, &TESTS));
        let readme = tree.task_document(directory).or_else(|| tree.task_document(source));
        let include = shared::manifests(&tree, source);
        let beside = shared::neighbours(&tree, source, &projects, repository.read);
        let layout = Layout { source, include: &include, tests: tests_directory, is_nested: !beside.is_empty() };
        let place = if parent_of(directory) == ASSIGNMENTS { name_of(directory) } else { &key };

        proposals.push(Proposal {
            task: format!("{ASSIGNMENTS}/{place}/task.md"),
            directory: directory.into(),
            source: source.into(),
            readme: readme.filter(|path| *path != format!("{source}/README.md")).map(str::to_owned),
            tests_directory: tests_directory.map(str::to_owned),
            solution: candidates.find(
                &tree,
                directory,
                source,
                &(repository.read)(readme.unwrap_or_default()),
                repository.read,
            ),
            tests: command::find(&tree, layout, repository.read),
            beside: beside.into_iter().collect(),
            include: include.into_iter().map(str::to_owned).collect(),
            key,
        });
    }
    proposals
}

/// Names each project after its directory. Namesakes also get the directory above.
fn choose_keys(directories: &[&str], tree: &Tree, mut taken: BTreeSet<String>) -> Vec<String> {
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for directory in directories {
        *counts.entry(slugify(name_of(directory))).or_default() += 1;
    }

    let mut keys = Vec::new();
    for directory in directories {
        let short = slugify(name_of(directory));
        let long = slugify(&format!("{} {short}", name_of(parent_of(directory))));
        let is_at_home = parent_of(directory) == ASSIGNMENTS;
        let first = if counts[&short] == 1 || is_at_home { short } else { long.clone() };

        let is_free = |key: &String| {
            let is_occupied = !is_at_home && tree.files_below(&format!("{ASSIGNMENTS}/{key}")).next().is_some();
            !key.is_empty() && !taken.contains(key) && !is_occupied
        };
        let numbered = (1..).map(|number| format!("assignment-{number}"));
        let key = [first, long].into_iter().chain(numbered).find(is_free).unwrap_or_default();
        taken.insert(key.clone());
        keys.push(key);
    }
    keys
}

impl Proposal {
    /// Returns the files and directories that must not become materials.
    pub fn paths(&self) -> impl Iterator<Item = &String> {
        let solution = self.solution.iter().flat_map(Solution::paths);
        std::iter::once(&self.directory).chain(&self.readme).chain(solution)
    }

    /// Returns the text of the `task.md`. `example_date` shows how to write a due date.
    pub fn to_text(&self, example_date: &str) -> String {
        let is_key_implied = slugify(name_of(parent_of(&self.task))) == self.key;
        let run = if let Tests::Command(run) = &self.tests { Some(run) } else { None };
        let settings = [
            ("key", (!is_key_implied).then(|| quoted(&self.key))),
            ("source", Some(quoted(&self.source))),
            ("readme", self.readme.as_deref().map(quoted)),
            ("include", list(&self.include)),
            ("beside", list(&self.beside)),
            ("tests", self.tests_directory.as_deref().map(quoted)),
            ("solution", self.solution.as_ref().map(Solution::to_toml)),
            ("run", run.map(|run| quoted(run))),
            ("checker", (self.tests == Tests::None).then(|| "false # No tests were found.".into())),
        ];

        let mut text = String::from("+++\n");
        for (name, value) in settings {
            if let Some(value) = value {
                let _ = writeln!(text, "{name} = {value}");
            }
        }
        format!("{text}points = 100\n# due = {example_date}\npublished = false # Delete this line to publish.\n+++\n")
    }
}

/// A JSON string is also a TOML string.
fn quoted(text: &str) -> String {
    json!(text).to_string()
}

/// Returns a TOML list, unless it would be empty.
fn list(texts: &[String]) -> Option<String> {
    let entries: Vec<String> = texts.iter().map(|text| quoted(text)).collect();
    (!entries.is_empty()).then(|| format!("[{}]", entries.join(", ")))
}
