//! Knows where all sources of a folder keep their files, so that one assignment never hands out another's secrets.
//!
//! Paths are compared without case, because on some file systems a setting finds its directory in any case.

use std::collections::{BTreeMap, BTreeSet};

use lectern_base::file_kind::names_solution;
use lectern_documents::markdown::path_key;

use super::Declaration;
use super::roles::Role;
use crate::folder::selection::prefixes;
use crate::folder::{QUESTIONS, Source};

/// Returns true if `path` is `parent`, or is below it.
pub(in crate::folder) fn is_within(path: &str, parent: &str) -> bool {
    let parent = path_key(parent);
    prefixes(&path_key(path)).any(|prefix| prefix == parent)
}

fn is_below_any(parents: &BTreeSet<String>, path: &str) -> bool {
    !parents.is_empty() && prefixes(&path_key(path)).any(|prefix| parents.contains(prefix))
}

/// The paths that the `task.md` files of a folder name.
#[derive(Clone, Debug, Default)]
pub(in crate::folder) struct Places {
    /// The declarations, by their directory. The parts of a project can share one.
    sources: BTreeMap<String, Vec<Declaration>>,
    /// The solutions and the directories of tests.
    private: BTreeSet<String>,
    /// What `include` and `beside` name.
    shared: BTreeSet<String>,
    readmes: BTreeSet<String>,
}

impl Places {
    pub fn add(&mut self, declaration: Declaration, files: &dyn Source) {
        for path in declaration.solution.iter().map(|it| &it.path).chain(&declaration.tests) {
            self.private.insert(path_key(path));
            self.private.extend(files.real_path(path).as_deref().map(path_key));
        }
        self.shared.extend(declaration.include.iter().chain(&declaration.beside).map(|path| path_key(path)));
        self.readmes.extend(declaration.readme.as_deref().map(path_key));
        self.sources.entry(path_key(&declaration.path)).or_default().push(declaration);
    }

    pub fn is_empty(&self) -> bool {
        self.sources.is_empty()
    }

    /// Returns true if a path belongs to any assignment's source, solution, tests or task.
    pub fn contains(&self, path: &str) -> bool {
        if self.is_empty() {
            return false;
        }
        self.is_private(path)
            || self.is_readme(path)
            || is_below_any(&self.shared, path)
            || !self.owners(path).is_empty()
    }

    /// Returns true if a path is in a solution, or in a directory that `tests` names.
    pub fn is_private(&self, path: &str) -> bool {
        is_below_any(&self.private, path)
    }

    pub fn is_readme(&self, path: &str) -> bool {
        self.readmes.contains(&path_key(path))
    }

    /// Returns the declarations of the innermost source that has this path.
    pub fn owners(&self, path: &str) -> &[Declaration] {
        let key = path_key(path);
        let innermost = prefixes(&key).filter_map(|prefix| self.sources.get(prefix)).last();
        innermost.map_or(&[], Vec::as_slice)
    }

    /// Returns the role that `withhold` gives a file. If assignments share a source, each withholds it for all.
    pub fn stated_role(&self, path: &str) -> Option<Role> {
        let verdicts = self.owners(path).iter().filter_map(|owner| owner.withhold.decides(name_in(owner, path)));
        verdicts.max().map(Role::stated)
    }

    /// Returns the role that a path in a source has by `withhold` or by its name.
    pub fn role(&self, path: &str) -> Option<Role> {
        let owner = self.owners(path).first()?;
        Some(self.stated_role(path).unwrap_or_else(|| Role::of(name_in(owner, path))))
    }

    /// Returns true if students must not get the file at `path` through a link to it.
    pub fn is_secret(&self, path: &str) -> bool {
        if self.is_private(path) || path.starts_with(QUESTIONS) {
            return true;
        }
        match self.role(path) {
            Some(role) => role != Role::Starter,
            None => names_solution(path) || Role::of(path) == Role::Withheld,
        }
    }
}

/// Returns the part of `path` below the owner's directory.
fn name_in<'a>(owner: &Declaration, path: &'a str) -> &'a str {
    let depth = owner.path.split('/').count();
    path.splitn(depth + 1, '/').nth(depth).unwrap_or_default()
}
