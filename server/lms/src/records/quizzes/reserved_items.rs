//! Questions that a quiz may still ask. Students would have an advantage if they could practise these questions, or get
//! the answers from the tutor.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{CourseRecord, ItemRecord};
use lectern_proto::v1::{ItemKind, ItemPool};

use crate::access::context::View;
use crate::records::quizzes::{attempt, bank, quiz};
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::{limits, lookup, paging, tables};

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

    /// Returns true if students can practise the question now. An essay can't be released, but a released question can
    /// be changed into one.
    pub(crate) fn allows_practice(&self, item: &ItemRecord) -> bool {
        item.practice && !item.archived && item.kind() != ItemKind::Essay && self.reserved_by(item).is_none()
    }

    /// Returns the slug of a quiz that may still ask the question. Prefers the newest quiz that uses the question
    /// directly. If there is none, returns a quiz that has the question in a pool.
    pub(crate) fn reserved_by(&self, item: &ItemRecord) -> Option<&str> {
        let direct = self.singles.get(&item.number).and_then(|quizzes| quizzes.last());
        direct.map(String::as_str).or_else(|| self.quizzes(item).next())
    }

    /// Returns the slugs of all quizzes that may still ask the question.
    pub(crate) fn quizzes<'a>(&'a self, item: &ItemRecord) -> impl Iterator<Item = &'a str> {
        let pooled = self.pools.iter().filter(move |(pool, _)| bank::is_in_pool(item, pool)).map(|(_, slug)| slug);
        self.singles.get(&item.number).into_iter().flatten().chain(pooled).map(String::as_str)
    }
}
