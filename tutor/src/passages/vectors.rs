//! Caches passage embeddings on disk, with a folder per course and a file per passage.
//!
//! Each file's name is a digest computed from both the model and the passage's text, so a file can never be stale. A
//! corrupt file is treated as missing.

use std::collections::HashSet;
use std::path::{Path, PathBuf};
use std::{fs, io};

use lectern_search::Passage;

use crate::model::embedding::Vector;

/// The cache version. It must change whenever the file format changes, and whenever passages are split or prepared for
/// the model in a new way.
const VERSION: &str = "1";

/// The cached embeddings for one course and one model.
#[derive(Clone, Debug)]
pub(super) struct VectorCache {
    folder: PathBuf,
    model: String,
}

impl VectorCache {
    /// Returns the course's cache under `root`. `model` is the digest of the embedding model.
    pub fn new(root: &Path, course: &str, model: &str) -> VectorCache {
        VectorCache { folder: root.join(blake3::hash(course.as_bytes()).to_hex().as_str()), model: model.into() }
    }

    /// Reads a passage's vectors, one for each piece of the passage. Returns `None` if the file is missing or corrupt.
    pub fn read(&self, passage: &Passage) -> Option<Vec<Vector>> {
        let bytes = fs::read(self.path(passage)).ok()?;
        let (digest, rest) = bytes.split_first_chunk::<32>()?;
        let (length, parts) = rest.split_first_chunk::<4>().filter(|_| blake3::hash(rest) == *digest)?;
        let length = usize::try_from(u32::from_le_bytes(*length)).ok().filter(|length| *length > 0)?;
        let parts: Vec<f32> = parts.as_chunks::<4>().0.iter().map(|part| f32::from_le_bytes(*part)).collect();
        Some(parts.chunks(length).map(<[f32]>::to_vec).collect())
    }

    /// Writes a passage's vectors. The file holds a checksum, the vector length and then the vectors.
    pub fn write(&self, passage: &Passage, vectors: &[Vector]) -> io::Result<()> {
        let length = u32::try_from(vectors.first().map_or(0, Vec::len)).map_err(io::Error::other)?;
        let parts = vectors.iter().flatten().flat_map(|part| part.to_le_bytes());
        let rest: Vec<u8> = length.to_le_bytes().into_iter().chain(parts).collect();
        fs::write(self.path(passage), [blake3::hash(&rest).as_bytes().as_slice(), &rest].concat())
    }

    /// Deletes all cached files except those that hold the current model's embeddings of `passages`. Returns the
    /// passages that still need embeddings.
    pub fn keep_only(&self, mut passages: Vec<Passage>) -> io::Result<Vec<Passage>> {
        fs::create_dir_all(&self.folder)?;
        let wanted: HashSet<PathBuf> = passages.iter().map(|passage| self.path(passage)).collect();
        for file in fs::read_dir(&self.folder)? {
            let path = file?.path();
            if !wanted.contains(&path) {
                fs::remove_file(path)?;
            }
        }
        passages.retain(|passage| self.read(passage).is_none());
        Ok(passages)
    }

    fn path(&self, passage: &Passage) -> PathBuf {
        let name = format!("{VERSION} {} {} {}", self.model, passage.hash, passage.title);
        self.folder.join(blake3::hash(name.as_bytes()).to_hex().as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture::passage;

    #[test]
    fn ignores_stale_and_corrupt_vectors() {
        let root = tempfile::tempdir().expect("a folder");
        let [kept, gone] = ["a", "b"].map(|hash| Passage { hash: hash.into(), ..passage(1, "A loop.") });
        let vectors = VectorCache::new(root.path(), "cs101", "one");
        let pieces = vec![vec![0.6, 0.8], vec![1.0, 0.0]];
        for passage in vectors.keep_only(vec![kept.clone(), gone.clone()]).expect("a folder") {
            vectors.write(&passage, &pieces).expect("writable");
        }
        assert_eq!(vectors.read(&gone), Some(pieces));
        assert_eq!(VectorCache::new(root.path(), "cs101", "other").read(&kept), None);
        assert!(vectors.keep_only(vec![kept.clone()]).expect("a folder").is_empty());
        assert_eq!(vectors.read(&gone), None);
        let bytes = fs::read(vectors.path(&kept)).expect("the vector file is readable");
        fs::write(vectors.path(&kept), &bytes[..bytes.len() - 8]).expect("writable");
        assert_eq!(vectors.keep_only(vec![kept.clone()]).expect("a folder"), [kept]);
    }
}
