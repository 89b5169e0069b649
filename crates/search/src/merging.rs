//! The policy for merging index segments.

use tantivy::index::{SegmentId, SegmentMeta};
use tantivy::indexer::{LogMergePolicy, MergeCandidate, MergePolicy};

/// A segment is rewritten when its fraction of deleted passages exceeds `1 / REWRITE_DELETED_ONE_IN`. Rewriting removes
/// deleted text from the disk.
const REWRITE_DELETED_ONE_IN: u32 = 5;

/// Merges segments of similar size. A segment with many deleted passages is rewritten alone, without merging.
///
/// If such a segment were merged with all other segments of its size, one reply in a discussion thread could cause
/// thousands of passages to be rewritten.
#[derive(Debug, Default)]
pub(crate) struct SegmentMergePolicy(LogMergePolicy);

impl MergePolicy for SegmentMergePolicy {
    fn compute_merge_candidates(&self, segments: &[SegmentMeta]) -> Vec<MergeCandidate> {
        let mut candidates = self.0.compute_merge_candidates(segments);
        let has_many_deletes = |segment: &&SegmentMeta| {
            segment.num_deleted_docs().saturating_mul(REWRITE_DELETED_ONE_IN) > segment.max_doc()
        };
        let is_merged = |id: &SegmentId| candidates.iter().any(|candidate| candidate.0.contains(id));
        let to_rewrite: Vec<SegmentId> =
            segments.iter().filter(has_many_deletes).map(SegmentMeta::id).filter(|id| !is_merged(id)).collect();
        candidates.extend(to_rewrite.into_iter().map(|id| MergeCandidate(vec![id])));
        candidates
    }
}
