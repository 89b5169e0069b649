//! Finds the files outside a project's directory that its tests need.

use std::collections::BTreeSet;

use lectern_base::file_kind::names_solution;
use lectern_frontend::bundle::project::names::is_build_file;

use super::projects::{Tree, is_among, name_of, parent_of};
use crate::courses::folder::sources::hidden_tests::is_test_code;

/// The extensions of a language, and the files that a repository often has once for all its projects in that language.
const SHARED_MANIFESTS: [(&str, &str); 2] = [
    ("go", "go.mod go.sum"),
    ("js mjs ts jsx tsx", "package.json package-lock.json babel.config.js .babelrc jest.config.js tsconfig.json"),
];

/// Returns the manifests that a project without its own gets from a directory above it.
pub fn manifests<'a>(tree: &Tree<'a>, source: &str) -> Vec<&'a str> {
    let has_language = |extensions: &str| {
        tree.files_below(source).filter_map(|path| path.rsplit_once('.')).any(|(_, end)| is_among(end, extensions))
    };
    let Some((_, names)) = SHARED_MANIFESTS.iter().find(|(extensions, _)| has_language(extensions)) else {
        return Vec::new();
    };

    let mut directory = source;
    while !directory.is_empty() && !tree.has_manifest(source) {
        directory = parent_of(directory);
        let found: Vec<&str> = tree.files_in(directory).filter(|path| is_among(name_of(path), names)).collect();
        if !found.is_empty() {
            return found;
        }
    }
    Vec::new()
}

/// Returns the files and directories that the tests and build files at the top of a source reach through `../`. Those of
/// the `projects` are left out, because they may not be published yet.
pub fn neighbours(tree: &Tree, source: &str, projects: &[&str], read: &dyn Fn(&str) -> String) -> BTreeSet<String> {
    let is_within = |path: &str, parent: &str| format!("{path}/").starts_with(&format!("{parent}/"));
    let is_shared = |path: &String| {
        let exists = tree.files_in(parent_of(path)).chain(tree.directories_in(parent_of(path))).any(|it| it == path);
        let is_of_project = projects.iter().any(|project| is_within(path, project) || is_within(project, path));
        exists && !is_of_project && !names_solution(path)
    };

    let mut found = BTreeSet::new();
    for file in tree.files_in(source).filter(|path| is_test_code(name_of(path)) || is_build_file(path)) {
        let text = read(file);
        let words = text.split(|letter: char| !letter.is_alphanumeric() && !"_-./".contains(letter));
        found.extend(words.filter_map(|word| resolve(source, word)).filter(is_shared));
    }
    found
}

/// Returns the path that `word` names from `directory`, if it starts with `../` and stays in the repository.
fn resolve(mut directory: &str, word: &str) -> Option<String> {
    let mut rest = word.starts_with("../").then_some(word.trim_end_matches('/'))?;
    while let Some(after) = rest.strip_prefix("../") {
        if directory.is_empty() {
            return None;
        }
        directory = parent_of(directory);
        rest = after;
    }
    Some(if directory.is_empty() { rest.into() } else { format!("{directory}/{rest}") })
}
