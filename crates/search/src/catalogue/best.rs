//! A tantivy collector that keeps the best passages, with a limit per item. Without that limit, a book with many
//! matching pages would crowd out all other results.

use std::collections::HashMap;

use tantivy::collector::{Collector, SegmentCollector};
use tantivy::columnar::Column;
use tantivy::{DocAddress, DocId, Score, SegmentOrdinal, SegmentReader};

use super::schema::ITEM_HASH_FIELD;

/// The maximum number of passages that a search returns.
const MAX_PASSAGES: usize = 1_000;
/// The maximum number of passages returned for a single item.
const MAX_PER_ITEM: usize = 10;

pub(super) struct Scored {
    pub score: Score,
    pub address: DocAddress,
    item_hash: u64,
}

/// Collects the highest-scoring passages, best first.
pub(super) struct BestCollector;

pub(super) struct BestSegmentCollector {
    segment: SegmentOrdinal,
    item_hashes: Column<u64>,
    found: Vec<Scored>,
}

impl Collector for BestCollector {
    type Fruit = Vec<Scored>;
    type Child = BestSegmentCollector;

    fn for_segment(&self, segment: SegmentOrdinal, reader: &SegmentReader) -> tantivy::Result<BestSegmentCollector> {
        Ok(BestSegmentCollector { segment, item_hashes: reader.fast_fields().u64(ITEM_HASH_FIELD)?, found: Vec::new() })
    }

    fn requires_scoring(&self) -> bool {
        true
    }

    fn merge_fruits(&self, per_segment: Vec<Vec<Scored>>) -> tantivy::Result<Vec<Scored>> {
        let mut all: Vec<Scored> = per_segment.into_iter().flatten().collect();
        keep_best(&mut all);
        Ok(all)
    }
}

impl SegmentCollector for BestSegmentCollector {
    type Fruit = Vec<Scored>;

    fn collect(&mut self, document: DocId, score: Score) {
        let item_hash = self.item_hashes.first(document).unwrap_or_default();
        self.found.push(Scored { score, address: DocAddress::new(self.segment, document), item_hash });
        // Prune as we go, so that memory use is bounded no matter how many passages match.
        if self.found.len() == 2 * MAX_PASSAGES {
            keep_best(&mut self.found);
        }
    }

    fn harvest(mut self) -> Vec<Scored> {
        keep_best(&mut self.found);
        self.found
    }
}

fn keep_best(found: &mut Vec<Scored>) {
    found.sort_unstable_by(|a, b| b.score.total_cmp(&a.score).then(a.address.cmp(&b.address)));
    let mut per_item: HashMap<u64, usize> = HashMap::new();
    found.retain(|passage| {
        let count = per_item.entry(passage.item_hash).or_default();
        *count += 1;
        *count <= MAX_PER_ITEM
    });
    found.truncate(MAX_PASSAGES);
}
