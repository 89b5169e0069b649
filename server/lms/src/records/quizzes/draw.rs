//! Deterministic random numbers for drawing questions from a pool and shuffling their options.
//!
//! Every node must get the same numbers. Students must not be able to predict the numbers, even after seeing the
//! questions. A student who knew how the options were shuffled could solve an ordering question.
//!
//! The numbers come from a hash of the log index at which the attempt started, the student's id and a cluster secret.
//! The secret is needed because log indexes and ids are public.

use std::io::{BufReader, Read as _};

use crate::access::context::Context;
use crate::records::anonymous::secret_hasher;
use crate::store::prelude::*;

/// The BLAKE3 key derivation context, which separates these numbers from other uses of the cluster secret.
const PURPOSE: &str = "lectern 2026 what a quiz attempt draws";

/// A deterministic random number generator for one quiz attempt.
pub(crate) struct Draw {
    /// Buffered, because each read of the hash calculates a whole block.
    numbers: BufReader<blake3::OutputReader>,
}

impl Draw {
    /// Creates the generator for an attempt. `context` identifies the log entry that starts the attempt.
    pub(crate) fn new(
        store: &dyn Store,
        context: &Context,
        subject_id: &str,
        user_id: &UserId,
        attempt: u32,
    ) -> StoreResult<Self> {
        let mut hasher = secret_hasher(store, PURPOSE)?;
        hasher.update(&context.term.to_be_bytes());
        hasher.update(&context.index.to_be_bytes());
        hasher.update(subject_id.as_bytes());
        hasher.update(user_id.as_bytes());
        hasher.update(&attempt.to_be_bytes());
        Ok(Self { numbers: BufReader::with_capacity(1_024, hasher.finalize_xof()) })
    }

    /// Returns a random number below `bound`. `bound` must not be 0. The number is scaled down from 64 random bits,
    /// with a bias below one in 2³².
    pub(crate) fn below(&mut self, bound: usize) -> usize {
        let mut bytes = [0; 8];
        self.numbers.read_exact(&mut bytes).expect("the output of a hash has no end");
        let scaled = (u128::from(u64::from_be_bytes(bytes)) * bound as u128) >> 64;
        usize::try_from(scaled).expect("the value fits in usize")
    }

    /// Shuffles the values uniformly, using the Fisher-Yates algorithm.
    pub(crate) fn shuffle<T>(&mut self, values: &mut [T]) {
        for end in (1..values.len()).rev() {
            let other = self.below(end + 1);
            values.swap(end, other);
        }
    }

    /// Picks `count` of the values and returns them in random order. Returns all values if there are fewer than
    /// `count`.
    pub(crate) fn choose<T>(&mut self, mut values: Vec<T>, count: usize) -> Vec<T> {
        self.shuffle(&mut values);
        values.truncate(count);
        values
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use lectern_proto::internal::v1::SetReceiptKey;

    use super::*;
    use crate::store::memory::MemoryStore;
    use crate::testing::World;

    fn draw(index: u64, user_id: &str) -> Vec<u32> {
        let context = Context { index, term: 3, now_ms: 0, unconfirmed_at_ms: None };
        Draw::new(&MemoryStore::default(), &context, AssignmentId::new("quiz"), UserId::new(user_id), 1)
            .unwrap()
            .choose((1..=10).collect(), 4)
    }

    #[test]
    fn draw_depends_on_log_index_and_student() {
        assert_eq!(draw(7, "ada"), draw(7, "ada"));
        assert_ne!(draw(7, "ada"), draw(8, "ada"));
        assert_ne!(draw(7, "ada"), draw(7, "bob"));
    }

    /// Otherwise a student who knows their attempt's log index could predict the draw.
    #[test]
    fn draw_depends_on_cluster_secret() {
        let mut world = World::new();
        let mut draw_with = |salt: u8| -> Vec<u32> {
            let (key_id, public_key, salt) = ("k".into(), vec![1; 32], vec![salt; 32]);
            world.send("", SetReceiptKey { key_id, public_key, salt, ..SetReceiptKey::default() }).unwrap();
            let context = Context { index: 7, term: 3, now_ms: 0, unconfirmed_at_ms: None };
            Draw::new(&world.store, &context, AssignmentId::new("quiz"), UserId::new("ada"), 1)
                .unwrap()
                .choose((1..=20).collect(), 20)
        };
        assert_ne!(draw_with(1), draw_with(2), "the draw depends on the secret");
    }

    #[test]
    fn draw_is_stable_across_releases() {
        // An upgraded replica replays old entries. If the numbers changed, it would diverge from the other replicas.
        assert_eq!(draw(7, "ada"), DRAWN_AT_SEVEN);
    }

    #[test]
    fn draw_is_uniform_without_repeats() {
        let mut counts: BTreeMap<u32, u32> = BTreeMap::new();
        for index in 0..5_000 {
            let mut drawn = draw(index, "ada");
            for number in &drawn {
                *counts.entry(*number).or_default() += 1;
            }
            drawn.sort_unstable();
            drawn.dedup();
            assert_eq!(drawn.len(), 4);
        }
        assert!(counts.len() == 10 && counts.values().all(|count| (1_850..2_150).contains(count)), "{counts:?}");
    }

    /// The recorded result of `draw(7, "ada")`.
    const DRAWN_AT_SEVEN: [u32; 4] = [3, 2, 8, 10];
}
