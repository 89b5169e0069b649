//! A question and its variants, and which of their answers count towards a student's mastery.

use lectern_proto::internal::v1::ItemRecord;

use super::Day;
use crate::records::quizzes::bank;
use crate::store::prelude::*;

/// The most answers of one family that count in a day: a miss and its variant. Further variants would be drill.
const COUNTED_PER_DAY: usize = 2;

/// An original and its released variants, as one student has met them.
pub(crate) struct Family {
    /// The original comes first.
    members: Vec<Member>,
    /// The number of members that the student has seen today.
    seen_today: usize,
}

pub(crate) struct Member {
    pub(crate) item: ItemRecord,
    /// When the student last saw the correct answer.
    pub(crate) seen_ms: Option<i64>,
    is_seen_today: bool,
}

impl Family {
    pub(crate) fn read(store: &dyn Store, user_id: &UserId, original: &ItemRecord, today: &Day) -> StoreResult<Self> {
        let variants = bank::variants(store, original)?.into_iter().filter(bank::is_released);
        let mut members = Vec::new();
        for item in std::iter::once(original.clone()).chain(variants) {
            let seen_ms = bank::last_seen_ms(store, user_id, &item.item_id)?;
            members.push(Member { item, seen_ms, is_seen_today: seen_ms >= Some(today.start_ms) });
        }

        let seen_today = members.iter().filter(|member| member.is_seen_today).count();
        Ok(Self { members, seen_today })
    }

    pub(crate) fn original(&self) -> &ItemRecord {
        &self.members[0].item
    }

    /// Returns true if the question with this number is the original or one of its variants, released or not.
    pub(crate) fn contains(&self, number: u32) -> bool {
        self.original().number == number || self.original().variants.contains(&number)
    }

    /// Returns how many more answers can count today.
    pub(crate) fn countable(&self) -> usize {
        self.members.len().min(COUNTED_PER_DAY).saturating_sub(self.seen_today)
    }

    /// Returns true if an answer to the member with this number would count now.
    pub(crate) fn counts(&self, number: u32) -> bool {
        self.countable() > 0 && self.members.iter().any(|it| it.item.number == number && !it.is_seen_today)
    }

    /// Returns when the student last saw the answer of any member.
    pub(crate) fn seen_ms(&self) -> Option<i64> {
        self.members.iter().filter_map(|member| member.seen_ms).max()
    }

    /// Returns the member whose turn it is. That is the one with the number `avoided` only if there is no other.
    pub(crate) fn next_member(&self, avoided: u32) -> &Member {
        let member = self.members.iter().min_by_key(|it| (it.item.number == avoided, it.seen_ms));
        member.expect("a family has its original")
    }
}
