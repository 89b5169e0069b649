//! Questions that a quiz may still ask. Students would have an advantage if they could practise these questions, or get
//! the answers from the tutor. A variant gives its original away, so a whole family is reserved with any member.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{CourseRecord, ItemRecord};
use lectern_proto::v1::ItemPool;

use crate::access::prelude::*;
use crate::records::quizzes::{attempt, bank, quiz};

/// The questions that a course's quizzes may still ask, or are asking in attempts in progress. Includes unpublished
/// quizzes.
pub(crate) struct ReservedItems {
    /// Maps a question number to the slugs of the quizzes that use it directly, oldest first.
    pub(crate) singles: BTreeMap<u32, Vec<String>>,
    pub(crate) pools: Vec<(ItemPool, String)>,
}

impl ReservedItems {
    pub(crate) fn read(view: &View<'_>, course: &CourseRecord) -> Result<Self> {
        let mut reserved = Self { singles: BTreeMap::new(), pools: Vec::new() };
        let limit = limits::ASSIGNMENTS_PER_COURSE;
        paging::each(view.store, tables::Quizzes, course.id(), limit, |quiz| {
            let assignment = lookup::assignment(view.store, quiz.course_id(), &quiz.assignment_id)?;
            let Some(assignment) = assignment else { return Ok(()) };
            if quiz::is_closed_for_all(view, course, &assignment)? {
                return Ok(());
            }
            let mut singles = quiz.asked;
            if attempt::has_no_open_attempts(view.store, assignment.id())? {
                singles.clear();
            }
            for entry in quiz.settings.unwrap_or_default().entries {
                match entry.pool {
                    Some(pool) => reserved.pools.push((pool, assignment.slug.clone())),
                    None => singles.push(entry.item),
                }
            }
            for item in singles {
                reserved.singles.entry(item).or_default().push(assignment.slug.clone());
            }
            Ok(())
        })?;
        Ok(reserved)
    }

    /// Returns true if students can practise the question now. A variant also needs its original to be released.
    pub(crate) fn allows_practice(&self, store: &dyn Store, item: &ItemRecord) -> StoreResult<bool> {
        Ok(bank::is_released(item) && self.is_open(store, item)?)
    }

    /// Returns true if the question is released and not reserved, whatever its kind.
    pub(crate) fn is_open(&self, store: &dyn Store, item: &ItemRecord) -> StoreResult<bool> {
        if !item.practice || item.archived {
            return Ok(false);
        }
        if bank::original(store, item)?.is_some_and(|original| !bank::is_released(&original)) {
            return Ok(false);
        }
        Ok(self.family_quizzes(store, item)?.is_empty())
    }

    /// Returns the slug of a quiz that may still ask a member of the question's family. Prefers the newest quiz that
    /// uses the question directly.
    pub(crate) fn reserved_by(&self, store: &dyn Store, item: &ItemRecord) -> StoreResult<Option<&str>> {
        if let Some(slug) = self.singles.get(&item.number).and_then(|quizzes| quizzes.last()) {
            return Ok(Some(slug));
        }
        Ok(self.family_quizzes(store, item)?.first().copied())
    }

    /// Returns the slugs of all quizzes that may still ask the question, its original or one of their variants.
    pub(crate) fn family_quizzes(&self, store: &dyn Store, item: &ItemRecord) -> StoreResult<Vec<&str>> {
        let original = bank::original(store, item)?;
        let original = original.as_ref().unwrap_or(item);
        let mut slugs: Vec<&str> = self.quizzes(original).collect();

        // A quiz can only ask a variant by its number, so the variants needn't be read.
        for number in &original.variants {
            slugs.extend(self.singles.get(number).into_iter().flatten().map(String::as_str));
            let pools = self.pools.iter().filter(|(pool, _)| pool.items.contains(number));
            slugs.extend(pools.map(|(_, slug)| slug.as_str()));
        }
        Ok(slugs)
    }

    /// Returns the slugs of all quizzes that may still ask this very question.
    pub(crate) fn quizzes<'a>(&'a self, item: &ItemRecord) -> impl Iterator<Item = &'a str> {
        let pooled = self.pools.iter().filter(move |(pool, _)| bank::is_in_pool(item, pool)).map(|(_, slug)| slug);
        self.singles.get(&item.number).into_iter().flatten().chain(pooled).map(String::as_str)
    }
}
