//! Deterministic pseudo-random numbers. The same seed always gives the same sequence.

use std::time::Duration;

use lectern_raft::rng::Rng;

/// A seeded random number generator.
#[derive(Clone, Debug)]
pub struct Dice(Rng);

impl Dice {
    /// Creates the generator for a seed and a stream id. The fault plan and each client use separate streams.
    #[must_use]
    pub fn new(seed: u64, stream: u64) -> Self {
        Self(Rng::new(Rng::new(seed).next_u64() ^ stream))
    }

    /// Returns the next random number.
    pub fn roll(&mut self) -> u64 {
        self.0.next_u64()
    }

    /// Returns a number in `[0, limit)`, or 0 if `limit` is 0.
    pub fn below(&mut self, limit: u64) -> u64 {
        self.0.below(limit)
    }

    /// Returns a `u32` in `[0, limit)`, or 0 if `limit` is 0.
    pub fn below_u32(&mut self, limit: u32) -> u32 {
        u32::try_from(self.below(u64::from(limit))).unwrap_or(0)
    }

    /// Returns an index into a list of `len` items, or 0 if `len` is 0.
    pub fn index(&mut self, len: usize) -> usize {
        usize::try_from(self.below(len as u64)).unwrap_or(0)
    }

    /// Returns a number in `[min, max]`.
    pub fn between(&mut self, min: u64, max: u64) -> u64 {
        min + self.below(max.saturating_sub(min) + 1)
    }

    /// Returns a duration between `min` and `max` milliseconds, inclusive.
    pub fn millis(&mut self, min: u64, max: u64) -> Duration {
        Duration::from_millis(self.between(min, max))
    }

    /// Returns true with a probability of `percent` in 100.
    pub fn chance(&mut self, percent: u64) -> bool {
        self.below(100) < percent
    }

    /// Shuffles `items` in place.
    pub fn shuffle<T>(&mut self, items: &mut [T]) {
        for index in (1..items.len()).rev() {
            items.swap(index, self.index(index + 1));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seed_and_stream_determine_sequence() {
        let (mut a, mut b) = (Dice::new(7, 1), Dice::new(7, 1));
        assert!((0..100).all(|_| a.roll() == b.roll()));
        assert_ne!(Dice::new(7, 1).roll(), Dice::new(7, 2).roll());
        assert_ne!(Dice::new(7, 1).roll(), Dice::new(8, 1).roll());
    }

    #[test]
    fn shuffle_permutes_items() {
        let mut items: Vec<u32> = (0..50).collect();
        Dice::new(3, 0).shuffle(&mut items);
        assert_ne!(items, (0..50).collect::<Vec<_>>());
        items.sort_unstable();
        assert_eq!(items, (0..50).collect::<Vec<_>>());
    }
}
