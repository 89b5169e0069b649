//! Arranges materials for a list: each document has a row, and a repository's other files are folded by directory.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::v1;

use super::material::path_of;
use crate::text;

const DOCUMENTS: [&str; 17] = [
    "adoc", "doc", "docx", "epub", "html", "ipynb", "markdown", "md", "odp", "odt", "pdf", "ppt", "pptx", "qmd", "rmd",
    "rst", "tex",
];

/// A row in a list of materials.
#[derive(Clone, Debug, PartialEq)]
pub enum Entry {
    /// A document, or a file with nothing to be folded with.
    Single(v1::Material),
    /// Several files of one module.
    Directory {
        /// The directory, with a slash at its end.
        path: String,
        /// At least two files.
        files: Vec<v1::Material>,
    },
    /// A file of the unfolded directory above it, and its path within that directory.
    Unfolded(v1::Material, String),
}

impl Entry {
    /// Returns the row's material, unless the row is a directory.
    pub fn material(&self) -> Option<&v1::Material> {
        match self {
            Self::Single(material) | Self::Unfolded(material, _) => Some(material),
            Self::Directory { .. } => None,
        }
    }

    /// Returns all materials that the row stands for.
    pub fn files(&self) -> &[v1::Material] {
        match self {
            Self::Single(material) | Self::Unfolded(material, _) => std::slice::from_ref(material),
            Self::Directory { files, .. } => files,
        }
    }

    /// Returns the id of the row's module, which is empty for none.
    pub fn module_id(&self) -> &str {
        self.files().first().map_or("", |it| &it.module_id)
    }

    /// Returns a text that no other row of the course has.
    pub fn key(&self) -> String {
        match self {
            Self::Single(material) | Self::Unfolded(material, _) => material.slug.clone(),
            Self::Directory { path, .. } => format!("{}/{path}", self.module_id()),
        }
    }

    /// Returns the row's title, such as `lab1/tests/ (15 files)`.
    pub fn title(&self) -> String {
        match self {
            Self::Single(material) => material.title.clone(),
            Self::Directory { path, files } => format!("{path} ({})", text::count(files.len(), "file", "files")),
            Self::Unfolded(_, name) => format!("  {name}"),
        }
    }

    /// Returns the size of the row's files in bytes.
    pub fn size(&self) -> u64 {
        self.files().iter().filter_map(|it| it.file.as_ref()).map(|file| file.size).sum()
    }
}

/// The directories that the user has unfolded.
#[derive(Clone, Debug, Default)]
pub struct Folds(BTreeSet<String>);

impl Folds {
    /// Unfolds a directory, or folds it again.
    pub fn toggle(&mut self, directory: &Entry) {
        if !self.0.remove(&directory.key()) {
            self.0.insert(directory.key());
        }
    }

    /// Returns the rows for materials that are sorted by module. A module's directories follow its documents.
    pub fn entries(&self, materials: &[&v1::Material]) -> Vec<Entry> {
        materials.chunk_by(|a, b| a.module_id == b.module_id).flat_map(|module| self.of_module(module)).collect()
    }

    fn of_module(&self, materials: &[&v1::Material]) -> Vec<Entry> {
        let documents = materials.iter().map(|it| path_of(it)).filter(|path| is_document(path));
        let with_documents: BTreeSet<&str> = documents.flat_map(directories).collect();
        let mut groups: BTreeMap<&str, Vec<v1::Material>> = BTreeMap::new();
        for &material in materials {
            if let Some(path) = fold_of(path_of(material), &with_documents) {
                groups.entry(path).or_default().push(material.clone());
            }
        }

        let mut entries = Vec::new();
        let mut folded: Vec<Entry> = Vec::new();
        for &material in materials {
            match fold_of(path_of(material), &with_documents).map(|path| (path, &groups[path])) {
                Some((path, files)) if files.len() > 1 => {
                    if files[0].slug == material.slug {
                        folded.extend(self.of_directory(path, files));
                    }
                }
                _ => entries.push(Entry::Single(material.clone())),
            }
        }
        entries.extend(folded);
        entries
    }

    fn of_directory(&self, path: &str, files: &[v1::Material]) -> Vec<Entry> {
        let mut entries = vec![Entry::Directory { path: path.into(), files: files.to_vec() }];
        if self.0.contains(&entries[0].key()) {
            entries.extend(files.iter().map(|it| Entry::Unfolded(it.clone(), path_of(it)[path.len()..].into())));
        }
        entries
    }
}

fn is_document(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path).to_lowercase();
    name.starts_with("readme") || name.rsplit_once('.').is_some_and(|(_, extension)| DOCUMENTS.contains(&extension))
}

/// Returns `a/` and `a/b/` for `a/b/c`.
fn directories(path: &str) -> impl Iterator<Item = &str> {
    path.match_indices('/').map(|(at, _)| &path[..=at])
}

/// Returns the directory that a file is folded into: the outermost one without documents, or else its own.
fn fold_of<'a>(path: &'a str, with_documents: &BTreeSet<&str>) -> Option<&'a str> {
    if is_document(path) {
        return None;
    }
    directories(path).find(|it| !with_documents.contains(*it)).or_else(|| directories(path).last())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_are_folded_below_the_documents() {
        let paths =
            ["a.py", "b.py", "lab/a.c", "lab/b.c", "lab/notes.md", "lab/src/x/A.java", "lab/src/y/B.java", "w/1.in"];
        let materials = paths.map(|path| v1::Material {
            slug: path.into(),
            title: path.into(),
            file: Some(v1::FileRef { name: path.into(), ..Default::default() }),
            ..Default::default()
        });
        let titles = |entries: &[Entry]| entries.iter().map(Entry::title).collect::<Vec<_>>();

        let mut folds = Folds::default();
        let entries = folds.entries(&materials.each_ref());
        assert_eq!(
            titles(&entries),
            ["a.py", "b.py", "lab/notes.md", "w/1.in", "lab/ (2 files)", "lab/src/ (2 files)"]
        );

        folds.toggle(&entries[5]);
        assert_eq!(titles(&folds.entries(&materials.each_ref())[6..]), ["  x/A.java", "  y/B.java"]);
    }
}
