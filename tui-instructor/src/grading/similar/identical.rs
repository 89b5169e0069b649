//! Finds identical files by their stored digests. This also catches programs that are too short for JPlag.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::v1;

use super::layout::ComparedSubmission;
use crate::grading::handouts::is_from_tool;

/// A file of at most this size is empty, or holds only a line break.
const BLANK_BYTES: u64 = 2;

/// A file that several submissions have, byte for byte.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct IdenticalFile {
    /// Its names in the submissions.
    pub names: BTreeSet<String>,
    /// Its size in bytes.
    pub size: u64,
    /// The submissions that have it.
    pub authors: Vec<ComparedSubmission>,
}

impl IdenticalFile {
    pub fn name_list(&self) -> String {
        self.names.iter().map(String::as_str).collect::<Vec<_>>().join(", ")
    }

    pub fn author_list(&self) -> String {
        self.authors.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
    }
}

/// Returns the identical files and text answers. The rarest come first, because a file that half of the class has is
/// usually the obvious answer.
pub fn find(submissions: &[(ComparedSubmission, v1::Submission)]) -> Vec<IdenticalFile> {
    let mut by_digest: BTreeMap<&[u8], IdenticalFile> = BTreeMap::new();
    for (author, work) in submissions {
        let files = work.files.iter().map(|file| (file.name.as_str(), file.size, file.digest.as_slice()));
        let answer = ("(text)", work.text.len() as u64, work.text_digest.as_slice());
        for (name, size, digest) in files.chain([answer]) {
            if size <= BLANK_BYTES || digest.is_empty() || is_from_tool(name) {
                continue;
            }

            let file = by_digest.entry(digest).or_default();
            file.size = size;
            file.names.insert(name.into());
            if file.authors.last() != Some(author) {
                file.authors.push(author.clone());
            }
        }
    }

    let mut files: Vec<IdenticalFile> = by_digest.into_values().collect();
    files.retain(|file| file.authors.len() > 1 && file.authors.iter().any(|it| it.earlier.is_none()));
    files.sort_by_key(|file| (file.authors.len(), Reverse(file.size)));
    files
}

#[cfg(test)]
mod tests {
    use super::*;

    fn work(author: &str, files: &[(&str, &str)]) -> (ComparedSubmission, v1::Submission) {
        let file = |&(name, content): &(&str, &str)| v1::FileRef {
            name: name.into(),
            size: content.len() as u64,
            digest: blake3::hash(content.as_bytes()).as_bytes().to_vec(),
            ..Default::default()
        };
        (
            ComparedSubmission::parse(author),
            v1::Submission { files: files.iter().map(file).collect(), ..Default::default() },
        )
    }

    #[test]
    fn finds_renamed_copies_and_ignores_boilerplate() {
        let submissions = [
            work("ada", &[("a.py", "copied"), ("__init__.py", ""), (".gitignore", "*.pyc")]),
            work("bob", &[("b.py", "copied"), ("__init__.py", ""), (".gitignore", "*.pyc")]),
            work("cyd", &[("a.py", "mine"), ("backup.py", "mine")]),
            work("old_hw/dan", &[("a.py", "last year")]),
            work("old_hw/eve", &[("a.py", "last year")]),
        ];
        let found: Vec<_> = find(&submissions).iter().map(|it| [it.name_list(), it.author_list()]).collect();
        assert_eq!(found, [["a.py, b.py", "ada, bob"]]);
    }
}
