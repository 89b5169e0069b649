//! Finds a project's solution: in a directory inside it, in one with a matching name elsewhere, or in single files.

use std::collections::{BTreeMap, BTreeSet};

use lectern_base::file_kind::{bare_name, names_solution};
use lectern_frontend::text::languages;

use super::projects::{Tree, name_of, parent_of};
use super::{Repository, quoted};
use crate::courses::folder::sources::hidden_tests::is_test_code;

const SEPARATORS: [char; 4] = ['_', '-', '.', ' '];

/// The value of `solution`.
#[derive(Debug, PartialEq)]
pub enum Solution {
    Directory(String),
    /// The path of each solved file, by the name that students give it.
    Files(BTreeMap<String, String>),
}

impl Solution {
    pub fn paths(&self) -> Vec<&String> {
        match self {
            Self::Directory(path) => vec![path],
            Self::Files(files) => files.values().collect(),
        }
    }

    pub(super) fn to_toml(&self) -> String {
        match self {
            Self::Directory(path) => quoted(path),
            Self::Files(files) => {
                let pairs: Vec<_> =
                    files.iter().map(|(name, path)| format!("{} = {}", quoted(name), quoted(path))).collect();
                format!("{{ {} }}", pairs.join(", "))
            }
        }
    }
}

/// The directories that have code, and whose paths suggest a solution.
pub struct Candidates<'a> {
    /// Those inside a project, by the project's directory.
    inside: BTreeMap<&'a str, BTreeSet<&'a str>>,
    /// The others, by their [`bare_name`].
    elsewhere: BTreeMap<String, BTreeSet<&'a str>>,
}

impl<'a> Candidates<'a> {
    pub fn new(repository: &Repository<'a>, projects: &[&str]) -> Self {
        let projects: BTreeSet<&str> = projects.iter().copied().collect();
        let mut candidates = Self { inside: BTreeMap::new(), elsewhere: BTreeMap::new() };

        for path in repository.paths.iter().chain(repository.ignored_solutions).filter(|it| languages::is_code(it)) {
            let directories: Vec<&str> = path.match_indices('/').map(|(end, _)| &path[..end]).collect();
            let project = directories.iter().find(|directory| projects.contains(*directory));
            let mut solved = directories.iter().filter(|directory| names_solution(&format!("{directory}/x")));

            if let Some(project) = project {
                candidates.inside.entry(project).or_default().extend(solved.next());
            } else {
                for directory in solved {
                    candidates.elsewhere.entry(bare_name(name_of(directory))).or_default().insert(directory);
                }
            }
        }
        candidates
    }

    /// Returns the solution of the project in `directory`, unless there is none or it is ambiguous.
    pub fn find(
        &self,
        tree: &Tree,
        directory: &str,
        source: &str,
        readme: &str,
        read: &dyn Fn(&str) -> String,
    ) -> Option<Solution> {
        let mut inside = self.inside.get(directory).into_iter().flatten().copied();
        let found =
            inside.find(|path| [directory, source].contains(&parent_of(path))).or_else(|| self.namesake(directory));
        found.map(|path| Solution::Directory(path.into())).or_else(|| solved_files(tree, source, readme, read))
    }

    /// Returns the directory of the same name whose path has most in common with the project's.
    fn namesake(&self, directory: &str) -> Option<&'a str> {
        let own: BTreeSet<String> = directory.split('/').map(bare_name).collect();
        let likeness = |path: &str| path.split('/').filter(|name| own.contains(&bare_name(name))).count();

        let namesakes = self.elsewhere.get(&bare_name(name_of(directory)))?;
        let best = namesakes.iter().map(|path| likeness(path)).max()?;
        only(namesakes.iter().copied().filter(|path| likeness(path) == best))
    }
}

fn only<T>(mut items: impl Iterator<Item = T>) -> Option<T> {
    items.next().filter(|_| items.next().is_none())
}

/// Pairs files such as `list_sol.py` and `solution.py` with those that students write.
fn solved_files(tree: &Tree, source: &str, readme: &str, read: &dyn Fn(&str) -> String) -> Option<Solution> {
    let code = tree.files_below(source).filter(|path| languages::is_code(path)).map(|path| &path[source.len() + 1..]);
    let (solved, others): (Vec<&str>, Vec<&str>) = code.partition(|name| names_solution(name));
    let tests: Vec<String> =
        others.iter().filter(|name| is_test_code(name)).map(|name| read(&format!("{source}/{name}"))).collect();

    let mut files = BTreeMap::new();
    for name in solved {
        let is_stub =
            |other: &&str| parent_of(other) == parent_of(name) && bare_name(name_of(other)) == bare_name(name_of(name));
        // A test that also imports another program may only compare that one with the solution.
        let is_tested = |test: &String| imports(test, name) && !others.iter().any(|other| imports(test, other));
        let stub = others.iter().copied().find(is_stub);
        let stub = stub.or_else(|| tests.iter().any(is_tested).then_some(name)).map(str::to_owned);
        if let Some(stub) = stub.or_else(|| file_to_write(name, source, &others, readme)) {
            files.entry(stub).or_insert_with(|| format!("{source}/{name}"));
        }
    }
    (!files.is_empty()).then_some(Solution::Files(files))
}

/// Returns true if Python code imports the file `name`.
fn imports(code: &str, name: &str) -> bool {
    let Some(module) = name_of(name).strip_suffix(".py") else { return false };
    let is_import = |line: &&str| line.starts_with("import ") || line.starts_with("from ");
    let mut lines = code.lines().map(str::trim_start).filter(is_import);
    lines.any(|line| line.split(" import ").next().unwrap_or(line).split([' ', ',', '.']).any(|word| word == module))
}

/// Returns the students' name for a file such as `solution1.py`: the project's name if the README mentions such a file,
/// or else that of the only program.
fn file_to_write(solved: &str, source: &str, others: &[&str], readme: &str) -> Option<String> {
    let extension = solved.rsplit_once('.').filter(|_| solved.to_lowercase().starts_with("sol"))?.1;
    let is_program = |name: &str| name.rsplit_once('.').is_some_and(|it| it.1 == extension) && !is_test_code(name);

    let project = name_of(source).trim_start_matches(|it: char| it.is_ascii_digit() || SEPARATORS.contains(&it));
    let words = readme.split(|letter: char| !letter.is_alphanumeric() && !"_-.".contains(letter));
    let mentioned: BTreeSet<&str> = words.filter(|word| is_program(word) && !names_solution(word)).collect();
    let is_project_name =
        |name: &&str| name.rsplit_once('.').is_some_and(|it| !it.0.is_empty() && project.contains(it.0));

    let named = only(mentioned.iter().copied().filter(is_project_name));
    let name = named.or_else(|| only(others.iter().copied().filter(|name| is_program(name))));
    name.or_else(|| only(mentioned.iter().copied())).map(str::to_owned)
}
