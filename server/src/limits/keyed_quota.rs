//! Per-account and per-address quotas, which keep one client from using all of a limited resource.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

/// A limited number of slots for each key.
#[derive(Clone)]
pub(crate) struct KeyedQuota<K> {
    held: Arc<Mutex<Held<K>>>,
    max_per_key: usize,
    max_total: usize,
    label: &'static str,
}

struct Held<K> {
    by_key: BTreeMap<K, usize>,
    total: usize,
}

/// Slots taken from a quota for one key. They are released on drop.
pub(crate) struct QuotaSlots<K: Ord> {
    held: Arc<Mutex<Held<K>>>,
    holder: K,
    slots: usize,
}

/// The quota does not have enough free slots.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum QuotaExceeded {
    #[error("{most} {what} are in progress, which is the limit; try again when one has ended")]
    PerKey { most: usize, what: &'static str },
    #[error("this node is busy; try again in a moment")]
    Total,
}

impl<K: Ord + Clone> KeyedQuota<K> {
    /// Creates a quota of `max_per_key` slots per key. `label` names the resource in error messages, for example
    /// "downloads of yours".
    pub(crate) fn new(label: &'static str, max_per_key: usize) -> Self {
        let held = Held { by_key: BTreeMap::new(), total: 0 };
        Self { held: Arc::new(Mutex::new(held)), max_per_key, max_total: usize::MAX, label }
    }

    pub(crate) fn with_total_limit(self, max_total: usize) -> Self {
        Self { max_total, ..self }
    }

    /// Takes one slot for `holder`, or fails if that would exceed a limit.
    pub(crate) fn take(&self, holder: &K) -> Result<QuotaSlots<K>, QuotaExceeded> {
        self.take_many(holder, 1)
    }

    /// Takes several slots for `holder`, or fails if that would exceed a limit.
    pub(crate) fn take_many(&self, holder: &K, slots: usize) -> Result<QuotaSlots<K>, QuotaExceeded> {
        let mut held = self.held.lock().unwrap_or_else(PoisonError::into_inner);
        let own = held.by_key.get(holder).copied().unwrap_or_default() + slots;
        if own > self.max_per_key {
            return Err(QuotaExceeded::PerKey { most: self.max_per_key, what: self.label });
        }
        if held.total + slots > self.max_total {
            return Err(QuotaExceeded::Total);
        }
        held.total += slots;
        held.by_key.insert(holder.clone(), own);
        Ok(QuotaSlots { held: Arc::clone(&self.held), holder: holder.clone(), slots })
    }
}

impl<K: Ord> QuotaSlots<K> {
    /// Takes over the slots of `other`, which must have the same holder.
    pub(crate) fn merge(&mut self, mut other: Self) {
        self.slots += std::mem::take(&mut other.slots);
    }
}

impl<K: Ord> Drop for QuotaSlots<K> {
    fn drop(&mut self) {
        let mut held = self.held.lock().unwrap_or_else(PoisonError::into_inner);
        held.total -= self.slots;
        if let Some(own) = held.by_key.get_mut(&self.holder) {
            *own -= self.slots;
            if *own == 0 {
                held.by_key.remove(&self.holder);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_key_has_its_own_limit() {
        let quota = KeyedQuota::new("tests of yours", 2);
        let held = [quota.take(&"ada").unwrap(), quota.take(&"ada").unwrap()];
        let refused = quota.take(&"ada").map(drop).unwrap_err().to_string();
        assert!(refused.starts_with("2 tests of yours are in progress"), "{refused}");
        let other = quota.take(&"bob").unwrap();
        drop(held);
        drop(quota.take_many(&"ada", 2).unwrap());
        assert!(quota.take_many(&"ada", 3).is_err());
        drop(other);
        assert!(quota.held.lock().unwrap().by_key.is_empty(), "keys with no usage are removed");
    }

    #[test]
    fn total_across_all_keys_is_limited() {
        let quota = KeyedQuota::new("tests of yours", 2).with_total_limit(3);
        let mut held = quota.take(&"ada").unwrap();
        held.merge(quota.take(&"ada").unwrap());
        let other = quota.take(&"bob").unwrap();
        assert_eq!(quota.take(&"bob").map(drop).unwrap_err(), QuotaExceeded::Total);
        drop(held);
        drop(quota.take_many(&"eve", 2).unwrap());
        drop(other);
        assert_eq!(quota.held.lock().unwrap().total, 0);
    }
}
