//! Seeded randomness. The generator is `SplitMix64`, written out so that no library update changes what a seed means.

/// A source of random choices.
#[derive(Clone)]
pub(crate) struct Dice(pub u64);

impl Dice {
    pub fn roll(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }

    pub fn below(&mut self, end: u32) -> u32 {
        u32::try_from(self.roll() % u64::from(end)).expect("the remainder is below a u32")
    }

    pub fn chance(&mut self, percent: u32) -> bool {
        self.below(100) < percent
    }

    pub fn pick<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.below(u32::MAX) as usize % items.len()].clone()
    }

    pub fn any<T: Clone>(&mut self, items: &[T]) -> Option<T> {
        (!items.is_empty()).then(|| self.pick(items))
    }

    /// Picks a name by rendezvous hashing, so that the choice survives when shrinking removes other names.
    pub fn name(&mut self, names: impl IntoIterator<Item = &'static str>) -> Option<&'static str> {
        let salt = Self(self.roll());
        names.into_iter().min_by_key(|name| salt.split(name).roll())
    }

    /// Returns independent dice for a purpose.
    pub fn split(&self, purpose: &str) -> Self {
        Self(purpose.bytes().fold(self.0, |state, byte| Self(state ^ u64::from(byte)).roll()))
    }
}
