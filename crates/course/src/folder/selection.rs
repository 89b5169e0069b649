//! The `content` setting, which makes materials of a repository's files, and modules of its directories.

use std::collections::{BTreeMap, BTreeSet};

use globset::{GlobBuilder, GlobMatcher};
use lectern_base::file_kind::{Junk, Kind, Place};
use lectern_documents::markdown::{Format, is_index, is_picture};

use super::{ANNOUNCEMENTS, ASSIGNMENTS, COURSE_FILE, MATERIALS, QUESTIONS, SYLLABUS, extension, is_course_path};
use crate::check::is_safe_path;

/// The entries that leave out names with "solution", such as `SquareSolution.java`, but not the word "resolution".
const NO_SOLUTIONS: [&str; 2] = ["!solution*", "!*{[!e],[!r]e,[a-z]re}solution*"];
/// Directories that hold a site's machinery.
const TOOL_DIRECTORIES: [&str; 5] = ["renv", "site_libs", "themes", "vendor", "website"];

/// The directories of a Jekyll site that start with `_`, but are no collections of pages.
const NOT_COLLECTIONS: [&str; 8] =
    ["_build", "_data", "_drafts", "_includes", "_layouts", "_plugins", "_sass", "_site"];

/// The entries of `content`. It is empty if the folder has no such setting.
#[derive(Clone, Debug, Default)]
pub(super) struct Selection {
    included: Vec<GlobMatcher>,
    excluded: Vec<GlobMatcher>,
}

/// Sorts by the entry of `content`, and then by path, with `week2` before `week10` and a README first.
pub(super) type Rank = (usize, Vec<(bool, String)>, String);

/// Returns `a`, `a/b` and `a/b/c` for `a/b/c`.
pub(super) fn prefixes(path: &str) -> impl Iterator<Item = &str> {
    path.match_indices('/').map(|(at, _)| &path[..at]).chain([path])
}

fn is_visible(path: &str) -> bool {
    !lectern_base::file_kind::is_clutter(path) && !path.split('/').any(|name| name.starts_with('.'))
}

impl Selection {
    pub(super) fn add(&mut self, entry: &str) -> Result<(), globset::Error> {
        let is_exclusion = entry.starts_with('!');
        let pattern = entry.trim_start_matches('!').trim_end_matches('/');
        let depth = if is_exclusion && !pattern.contains('/') { "**/" } else { "" };
        let pattern = if pattern == "." { "*" } else { pattern.trim_start_matches("./").trim_start_matches('/') };
        let glob = GlobBuilder::new(&format!("{depth}{pattern}"))
            .literal_separator(true)
            .backslash_escape(true)
            .case_insensitive(is_exclusion)
            .build()?;
        if is_exclusion { &mut self.excluded } else { &mut self.included }.push(glob.compile_matcher());
        Ok(())
    }

    pub(super) fn is_empty(&self) -> bool {
        self.included.is_empty() && self.excluded.is_empty()
    }

    /// Returns the first entry that matches the file or a directory above it, and what it matches.
    fn entry<'a>(&self, path: &'a str) -> Option<(usize, &'a str)> {
        // Lectern's own directories hold answers, so a wildcard doesn't open them.
        let own = [ASSIGNMENTS, QUESTIONS, ANNOUNCEMENTS].into_iter().find(|it| path.starts_with(it));
        let own = own.unwrap_or_default().trim_end_matches('/');
        let mut entries = self.included.iter().enumerate().filter(|(_, it)| it.glob().glob().starts_with(own));
        entries.find_map(|(index, glob)| Some((index, prefixes(path).find(|prefix| glob.is_match(prefix))?)))
    }

    /// Returns true if the file is a material without being listed in a `[[material]]` table.
    pub(super) fn has(&self, path: &str) -> bool {
        let is_own =
            path == COURSE_FILE || path == SYLLABUS || (path.starts_with(QUESTIONS) && extension(path) == "toml");
        // `test new` may have written its expected outputs into a directory with notes.
        let is_selected = self.entry(path).is_some() && super::file_name(path) != "autograding.json";
        (path.starts_with(MATERIALS) || is_selected)
            && !is_own
            && is_visible(path)
            && !self.excluded.iter().any(|glob| prefixes(path).any(|prefix| glob.is_match(prefix)))
    }

    /// Returns true if an entry is exactly this path.
    pub(super) fn names(&self, path: &str) -> bool {
        self.included.iter().any(|glob| glob.glob().glob() == path)
    }

    /// Returns true if an entry leaves out exactly this path.
    pub(super) fn excludes(&self, path: &str) -> bool {
        self.excluded.iter().any(|glob| glob.glob().glob() == globset::escape(path))
    }

    /// Returns the directory that is the file's module.
    pub(super) fn module<'a>(&self, path: &'a str) -> Option<&'a str> {
        self.entry(path).map(|(_, matched)| matched).filter(|matched| *matched != path && *matched != "materials")
    }

    pub(super) fn rank(&self, path: &str) -> Rank {
        let mut names: Vec<_> = path.split('/').map(|name| (!is_index(name), padded(name))).collect();
        // A document that is named after its directory is the main one there, so it comes before its examples.
        let is_main = path.rsplit('/').nth(1).is_some_and(|it| it.eq_ignore_ascii_case(super::stem(path)));
        if let Some((_, name)) = names.last_mut().filter(|_| is_main && is_document(path)) {
            name.insert(0, '\0');
        }
        (self.entry(path).map_or(usize::MAX, |(index, _)| index), names, path.into())
    }

    /// Returns the entries that match nothing.
    pub(super) fn unused<'a>(&'a self, paths: &'a BTreeSet<String>) -> impl Iterator<Item = &'a str> {
        let is_used = |glob: &GlobMatcher| paths.iter().flat_map(|path| prefixes(path)).any(|it| glob.is_match(it));
        self.included.iter().filter(move |glob| !is_used(glob)).map(|glob| glob.glob().glob())
    }
}

/// Pads each number in a name with zeros, so that numbers sort by value.
fn padded(name: &str) -> String {
    let characters: Vec<char> = name.to_lowercase().chars().collect();
    let runs = characters.chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit()).map(String::from_iter);
    runs.map(|run| if run.starts_with(|c: char| c.is_ascii_digit()) { format!("{run:0>12}") } else { run }).collect()
}

/// A first `content` setting for a repository.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Suggestion {
    /// The entries of the setting.
    pub content: Vec<String>,
    /// The files and directories that were left out because their names suggest answers.
    pub private: BTreeSet<String>,
    /// The other top-level files and directories that were left out.
    pub left_out: BTreeSet<String>,
}

fn is_document(path: &str) -> bool {
    Format::of(path).is_some_and(|format| format != Format::Html)
        || matches!(&*extension(path), "pdf" | "docx" | "pptx" | "rst")
}

/// Returns true for the name of one chapter, such as `week1`. A year, as in `2025-spring`, names a whole term.
fn is_numbered(name: &str) -> bool {
    let numbers: Vec<&str> = name.split(|c: char| !c.is_ascii_digit()).filter(|it| !it.is_empty()).collect();
    match numbers[..] {
        [] => false,
        [only] => !only.parse().is_ok_and(|year: u32| (1990..2100).contains(&year)),
        _ => true,
    }
}

/// Returns the file or the directory above it whose name suggests solutions or an exam.
fn private_prefix(path: &str) -> Option<&str> {
    let is_secret = |path: &str| Kind::of_name(path, Place::Materials).is_secret();
    if !is_secret(path) {
        return None;
    }
    prefixes(path).find(|prefix| *prefix == path || is_secret(&format!("{prefix}/x")))
}

/// Chooses the directories that hold documents or pictures, and the documents at the top.
pub fn suggest(paths: &[String]) -> Suggestion {
    let mut suggestion = Suggestion::default();
    let mut by_top: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for path in paths.iter().filter(|path| is_visible(path) && is_safe_path(path) && *path != SYLLABUS) {
        match private_prefix(path) {
            Some(private) => _ = suggestion.private.insert(private.into()),
            None => by_top.entry(prefixes(path).next().unwrap_or(path)).or_default().push(path),
        }
    }
    let mut tops: Vec<_> = by_top.into_iter().collect();
    tops.sort_by_cached_key(|(top, files)| (files != &[*top], !is_index(top), padded(top)));
    let is_jekyll = paths.iter().any(|path| path == "_config.yml");
    for (top, files) in tops {
        let may_be_collection = is_jekyll && !NOT_COLLECTIONS.contains(&top);
        let is_tool = (top.starts_with('_') && !may_be_collection)
            || TOOL_DIRECTORIES.contains(&top)
            || Junk::Packages.is_folder(top);
        let is_own = is_course_path(files[0]) && top != "materials";
        let documents: Vec<&str> = files.iter().copied().filter(|path| is_document(path)).collect();
        let nested: Vec<&str> = documents.iter().filter_map(|it| prefixes(it).nth(1).filter(|dir| dir != it)).collect();
        let has_chapters = nested.iter().collect::<BTreeSet<_>>().len() > 1 && nested.len() * 2 > documents.len();
        let entry = if is_tool || is_own || (documents.is_empty() && !files.iter().any(|path| is_picture(path))) {
            suggestion.left_out.insert(top.into());
            continue;
        } else if files == [top] {
            format!("*.{}", top.rsplit('.').next().unwrap_or(top))
        } else if top == "materials" || (has_chapters && !is_numbered(top)) {
            format!("{}/*", globset::escape(top))
        } else {
            globset::escape(top)
        };
        if !suggestion.content.contains(&entry) {
            suggestion.content.push(entry);
        }
    }
    let mut selection = Selection::default();
    suggestion.content.retain(|entry| selection.add(entry).is_ok());
    suggestion.left_out.retain(|path| !selection.has(path));
    if !suggestion.content.is_empty() {
        suggestion.content.extend(exclusions(selection, &suggestion.private));
    }
    suggestion
}

/// Chooses like [`suggest`], but leaves out the files and directories that are `taken` by assignments.
pub fn suggest_without(paths: &[String], taken: &BTreeSet<String>) -> Suggestion {
    let owner = |path: &str| prefixes(path).find_map(|prefix| taken.get(prefix));
    let free: Vec<String> = paths.iter().filter(|path| owner(path).is_none()).cloned().collect();
    let mut suggestion = suggest(&free);

    let mut selection = Selection::default();
    suggestion.content.retain(|entry| selection.add(entry).is_ok());
    suggestion.content.extend(entries_without(&selection, paths, taken));
    suggestion
}

/// Returns the entries that leave out those `taken` files and directories of which `selection` has any of the `paths`.
pub(super) fn entries_without(selection: &Selection, paths: &[String], taken: &BTreeSet<String>) -> Vec<String> {
    let owner = |path: &str| prefixes(path).find_map(|prefix| taken.get(prefix));
    let selected: BTreeSet<&String> = paths.iter().filter(|it| selection.has(it)).filter_map(|it| owner(it)).collect();
    selected.into_iter().map(|path| format!("!/{}", globset::escape(path))).collect()
}

/// Returns the entries that leave out the `private` paths, and the solutions that later weeks will add.
fn exclusions(mut selection: Selection, private: &BTreeSet<String>) -> Vec<String> {
    let mut entries = Vec::from(NO_SOLUTIONS.map(String::from));
    entries.retain(|entry| selection.add(entry).is_ok());

    for path in private {
        let entry = format!("!{}", with_any_numbers(super::file_name(path)));
        if selection.has(path) && selection.add(&entry).is_ok() {
            entries.push(entry);
        }
    }
    entries
}

/// Returns a pattern for a name and the others of its series, such as `exam[0-9]*.pdf` for `exam1.pdf`.
fn with_any_numbers(name: &str) -> String {
    let characters: Vec<char> = name.chars().collect();
    let runs = characters.chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit());
    runs.map(|run| if run[0].is_ascii_digit() { "[0-9]*".into() } else { globset::escape(&String::from_iter(run)) })
        .collect()
}
