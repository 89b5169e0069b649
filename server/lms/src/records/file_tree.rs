//! Computes a file's BLAKE3 digest from its chunks, without reading the chunks again.
//!
//! BLAKE3 hashes a binary tree with 1 KiB leaves. An aligned 256 KiB chunk is a complete subtree, so its chaining value
//! can be computed when the chunk arrives. Merging these values gives the digest that `b3sum` prints.
//!
//! The number of chunks in a node's left subtree is the largest power of two below the node's total number of chunks. A
//! file with a single chunk needs no merging, since the file's digest is the hash of that chunk.

use blake3::hazmat::{ChainingValue, HasherExt, Mode, merge_subtrees_non_root, merge_subtrees_root};
use lectern_proto::CHUNK_BYTES;

/// Returns the number of chunks in a file of `size` bytes.
pub(crate) fn chunk_count(size: u64) -> u32 {
    u32::try_from(size.div_ceil(CHUNK_BYTES as u64)).unwrap_or(u32::MAX)
}

/// Returns the length of a chunk in a file of `size` bytes, or 0 if the index is past the end.
pub(crate) fn chunk_length(size: u64, chunk_index: u32) -> u64 {
    size.saturating_sub(u64::from(chunk_index) * CHUNK_BYTES as u64).min(CHUNK_BYTES as u64)
}

/// Returns the BLAKE3 chaining value of a chunk. `data` must not be empty.
pub(crate) fn chaining_value(chunk_index: u32, data: &[u8]) -> ChainingValue {
    let mut hasher = blake3::Hasher::new();
    hasher.set_input_offset(u64::from(chunk_index) * CHUNK_BYTES as u64);
    hasher.update(data);
    hasher.finalize_non_root()
}

/// Merges the chunks' chaining values, in file order, into the file's digest. Panics if there are fewer than two
/// values.
pub(crate) fn merge(values: &[ChainingValue]) -> blake3::Hash {
    assert!(values.len() >= 2, "merging needs at least two chunks");
    let (left, right) = values.split_at(left_chunks(values.len()));
    merge_subtrees_root(&subtree(left), &subtree(right), Mode::Hash)
}

fn subtree(values: &[ChainingValue]) -> ChainingValue {
    if let [value] = values {
        return *value;
    }
    let (left, right) = values.split_at(left_chunks(values.len()));
    merge_subtrees_non_root(&subtree(left), &subtree(right), Mode::Hash)
}

/// Returns the largest power of two below `count`. `count` must be at least 2.
fn left_chunks(count: usize) -> usize {
    count.next_power_of_two() / 2
}

#[cfg(test)]
mod tests {
    use super::*;

    fn digest_by_chunks(data: &[u8]) -> blake3::Hash {
        let chunks: Vec<&[u8]> = data.chunks(CHUNK_BYTES).collect();
        assert_eq!(chunks.len(), chunk_count(data.len() as u64) as usize);
        match chunks[..] {
            [] => blake3::hash(&[]),
            [only] => blake3::hash(only),
            _ => merge(&(0..).zip(&chunks).map(|(at, chunk)| chaining_value(at, chunk)).collect::<Vec<_>>()),
        }
    }

    #[test]
    fn merged_digest_matches_whole_file_hash() {
        let mut data = vec![0; 18 * CHUNK_BYTES];
        blake3::Hasher::new_derive_key("lectern test bytes").finalize_xof().fill(&mut data);
        let edges = (0..=17).flat_map(|chunks| [0, 1, 1023, 1024, 1025].map(|more| chunks * CHUNK_BYTES + more));
        let mut random = 0x9E37_79B9_7F4A_7C15_u64;
        let sizes = std::iter::repeat_with(|| {
            random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            usize::try_from(random >> 33).unwrap() % data.len()
        });
        for size in edges.chain(sizes.take(60).collect::<Vec<_>>()) {
            assert_eq!(digest_by_chunks(&data[..size]), blake3::hash(&data[..size]), "{size} bytes");
        }
    }

    #[test]
    fn last_chunk_holds_remaining_bytes() {
        let size = 2 * CHUNK_BYTES as u64 + 5;
        let lengths: Vec<u64> = (0..4).map(|index| chunk_length(size, index)).collect();
        assert_eq!(lengths, [CHUNK_BYTES as u64, CHUNK_BYTES as u64, 5, 0]);
        assert_eq!((chunk_count(0), chunk_count(1), chunk_count(size)), (0, 1, 3));
    }
}
