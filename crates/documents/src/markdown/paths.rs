//! Resolves links between materials.
//!
//! A material's path is the name of its file, such as `week1/notes.md`. The course folder's `materials/` is no part of
//! it. A file that was uploaded alone has no directory, so a link finds it by its name.

use std::collections::BTreeMap;

use percent_encoding::percent_decode_str;
use unicode_normalization::UnicodeNormalization as _;

/// What a link can leave out of a page's path, as on GitHub and in generated sites.
const ENDINGS: [&str; 6] = [".md", ".ipynb", ".qmd", ".rmd", "/readme.md", "/index.md"];

/// Returns a path in the form for comparing.
pub fn path_key(path: &str) -> String {
    path.replace('\\', "/").to_lowercase().nfc().collect()
}

/// Returns the decoded path of a link's address, or `None` if it leads to the web or stays on its page.
pub fn local_path(address: &str) -> Option<String> {
    let path = percent_decode_str(address.split(['#', '?']).next()?).decode_utf8_lossy();
    (!path.is_empty() && !path.contains(':') && !path.starts_with("//")).then(|| path.into_owned())
}

/// Returns the [`path_key`] of the material that `link` names, seen from the material at `page`. For other texts, such
/// as tasks, `page` is empty.
pub fn linked_path(page: &str, link: &str) -> String {
    let link = link.replace('\\', "/");
    let mut names: Vec<&str> = if link.starts_with('/') { Vec::new() } else { page.split('/').collect() };
    names.pop();
    for name in link.split('/') {
        match name {
            "" | "." => {}
            ".." => _ = names.pop(),
            _ => names.push(name),
        }
    }
    let path = path_key(&names.join("/"));
    path.strip_prefix("materials/").unwrap_or(&path).to_owned()
}

/// Returns true for a file that stands for its directory, such as `README.md`.
pub fn is_index(path: &str) -> bool {
    matches!(&*stem(file_name(path)).to_lowercase(), "index" | "readme")
}

fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

fn stem(name: &str) -> &str {
    name.rsplit_once('.').map_or(name, |(stem, _)| stem)
}

/// Finds the material that a link leads to.
#[derive(Default)]
pub struct MaterialIndex {
    by_path: BTreeMap<String, usize>,
    /// Only the materials without a directory.
    by_slug: BTreeMap<String, usize>,
}

impl MaterialIndex {
    /// Indexes materials, each given as its slug and path.
    pub fn new<'a>(materials: impl Iterator<Item = (&'a str, &'a str)>) -> Self {
        let mut index = Self::default();
        for (position, (slug, path)) in materials.enumerate() {
            index.by_path.entry(linked_path("", path)).or_insert(position);
            if !path.contains('/') {
                index.by_slug.insert(slug.into(), position);
            }
        }
        index
    }

    /// Returns the position of the material that `link` leads to. The arguments are those of [`linked_path`].
    pub fn find(&self, page: &str, link: &str) -> Option<usize> {
        let path = linked_path(page, link);
        let is_from_top = !page.contains('/') || link.starts_with('/');
        self.at(&path).or_else(|| self.by_name(&path)).or_else(|| is_from_top.then(|| self.only_below(&path))?)
    }

    fn at(&self, path: &str) -> Option<usize> {
        let bare = path.strip_suffix(".html").unwrap_or(path);
        let with_ending = |ending: &&str| self.by_path.get(format!("{bare}{ending}").trim_start_matches('/'));
        self.by_path.get(path).or_else(|| ENDINGS.iter().find_map(with_ending)).copied()
    }

    /// Looks among the materials without a directory. A namesake in another directory is a different file.
    fn by_name(&self, path: &str) -> Option<usize> {
        let name = file_name(path);
        let directory = path.rsplit('/').nth(1).filter(|_| is_index(name));
        let of_directory = directory.and_then(|directory| self.by_slug.get(directory));
        if directory.is_some() && self.by_path.keys().any(|path| path.contains('/') && is_index(path)) {
            return of_directory.copied();
        }
        of_directory.or_else(|| self.by_path.get(name)).or_else(|| self.by_slug.get(stem(name))).copied()
    }

    /// Returns the only material whose path ends with `tail`. A text without a path can name a file in that way.
    fn only_below(&self, tail: &str) -> Option<usize> {
        let tail = format!("/{tail}");
        let mut found = self.by_path.iter().filter(|(path, _)| path.ends_with(&tail));
        found.next().filter(|_| found.next().is_none()).map(|(_, position)| *position)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_resolve_from_their_page() {
        let paths = ["README.md", "a/notes.md", "b/Notes.md", "b/README.md", "a/quiz.pdf", "logo.png"];
        let index = MaterialIndex::new(paths.iter().map(|path| ("slug", *path)));
        for (page, link, expected) in [
            ("b/README.md", "./notes.md", Some("b/Notes.md")),
            ("a/notes.md", "../b/Notes.html", Some("b/Notes.md")),
            ("a/notes.md", "/b/", Some("b/README.md")),
            ("a/notes.md", "..", Some("README.md")),
            ("a/notes.md", "img/logo.png", Some("logo.png")),
            ("", "../../materials/b/Notes.md", Some("b/Notes.md")),
            ("", "quiz.pdf", Some("a/quiz.pdf")),
            ("", "notes.md", None),
            ("b/Notes.md", "quiz.pdf", None),
            ("README.md", "hidden/README.md", None),
        ] {
            assert_eq!(index.find(page, link).map(|at| paths[at]), expected, "{link} in {page}");
        }
    }
}
