//! Creates a course's question bank and quizzes.
//!
//! Quizzes refer to questions by number, and the numbers may differ between the source and the target course. Questions
//! are therefore matched by content, and the question numbers in each quiz are updated.

use lectern_archive::{Course, Item, Quiz};
use lectern_cli::{Error, Result};
use lectern_proto::v1;

use super::super::diff;
use super::super::journal::ExistingCourse;
use super::CourseCreator;
use crate::commands::quiz as quizzes;

/// The maximum number of questions per call. This is well below the request limit.
const MAX_BATCH_ITEMS: usize = 50;
/// The maximum estimated size of the questions in one call, in bytes.
const MAX_BATCH_BYTES: usize = 1 << 20;
/// The revision of a new quiz's assignment, right after the quiz's questions and points have been set.
const REVISION_WITH_QUESTIONS: u64 = 2;

/// The number that each question has in the target course. The questions are in the same order as in the source course.
pub(super) struct ItemNumbers(Vec<u32>);

/// A question that has to be created, with its index in the source course.
struct NewItem {
    index: usize,
    content: v1::ItemContent,
    drafted: bool,
}

impl ItemNumbers {
    /// Replaces the question numbers in a quiz's settings with those of the target course.
    fn renumbered(&self, mut settings: v1::QuizSettings) -> v1::QuizSettings {
        for entry in &mut settings.entries {
            let pooled = entry.pool.iter_mut().flat_map(|pool| &mut pool.items);
            for item in pooled.chain([&mut entry.item]).filter(|item| **item > 0) {
                *item = self.0[*item as usize - 1];
            }
        }
        settings
    }
}

impl CourseCreator<'_> {
    /// Creates the missing questions in batches. Returns the numbers of all `wanted` questions.
    pub(super) async fn create_items(&self, wanted: &[Item]) -> Result<ItemNumbers> {
        let existing_indexes = diff::match_indexes(wanted, &self.existing.course.items, Item::content);
        let (mut numbers, mut new) = (vec![0; wanted.len()], Vec::new());
        for (index, (item, existing)) in wanted.iter().zip(existing_indexes).enumerate() {
            match existing {
                Some(existing) => numbers[index] = self.existing.items[existing].number,
                None => {
                    new.push(NewItem {
                        index,
                        content: item.content().map_err(Error::local_file)?,
                        drafted: item.drafted,
                    });
                }
            }
        }
        for (drafted, batch) in split_into_batches(new) {
            let (items, indexes): (Vec<_>, Vec<_>) = batch.into_iter().map(|new| (new.content, new.index)).unzip();
            let request = v1::CreateItemsRequest { course: self.course.to_string(), items, drafted };
            let first = self.session.call(request).await?.first_number;
            (first..).zip(indexes).for_each(|(number, index)| numbers[index] = number);
        }
        Ok(ItemNumbers(numbers))
    }

    /// Sets the questions of new quizzes, and publishes the quizzes that are published in the source course.
    pub(super) async fn set_up_quizzes(
        &self,
        missing: &[Quiz],
        source: &Course,
        item_numbers: &ItemNumbers,
    ) -> Result<()> {
        for quiz in missing {
            let settings = item_numbers.renumbered(quiz.settings().map_err(Error::local_file)?);
            let published = is_published(source, &quiz.assignment);
            quizzes::set_initial_questions(&self.assignment_ref(&quiz.assignment), settings, published, self.session)
                .await?;
        }
        for slug in self.quizzes_left_unpublished(source) {
            quizzes::publish(&self.assignment_ref(&slug), self.session).await?;
        }
        Ok(())
    }

    /// Returns the slugs of quizzes that an interrupted run set up but didn't publish. Skips quizzes that someone hid
    /// on purpose, which are recognized by their higher revision.
    fn quizzes_left_unpublished(&self, source: &Course) -> Vec<String> {
        if self.before != ExistingCourse::Ours {
            return Vec::new();
        }
        let has_questions = |slug: &str| self.existing.course.quizzes.iter().any(|quiz| quiz.assignment == slug);
        let is_untouched = |it: &v1::Assignment| it.revision <= REVISION_WITH_QUESTIONS && has_questions(&it.slug);
        let untouched = self.existing.assignments.iter().filter(|it| is_untouched(it)).map(|it| it.slug.clone());
        untouched.filter(|slug| is_published(source, slug) && !is_published(&self.existing.course, slug)).collect()
    }

    /// Archives questions or releases them for practice, so that each question has the same state as in the source
    /// course.
    ///
    /// This must run after the quizzes are set up, because a new quiz can't use archived questions. A quiz in the
    /// source course may contain questions that were archived after that quiz was created.
    pub(super) async fn archive_and_release_items(&self, wanted: &[Item], item_numbers: &ItemNumbers) -> Result<()> {
        for number in self.items_to_flag(wanted, item_numbers, |item| item.archived, |existing| existing.archived) {
            let request = v1::ArchiveItemRequest { course: self.course.to_string(), number, archived: true };
            self.session.call(request).await?;
        }
        let is_practised = |item: &Item| item.practice && !item.archived && !item.drafted;
        let items = self.items_to_flag(wanted, item_numbers, is_practised, |existing| existing.practice);
        if !items.is_empty() {
            let request = v1::ReleaseItemsRequest { course: self.course.to_string(), items, withdraw: false };
            self.session.call(request).await?;
        }
        Ok(())
    }

    /// Returns the numbers of the questions that still need to be flagged as archived or as released for practice. This
    /// includes questions that an interrupted run created. If this command didn't create the target course, the
    /// questions that the course already had are skipped.
    fn items_to_flag(
        &self,
        wanted: &[Item],
        item_numbers: &ItemNumbers,
        needs_flag: impl Fn(&Item) -> bool,
        has_flag: impl Fn(&v1::Item) -> bool,
    ) -> Vec<u32> {
        let should_skip = |existing: &v1::Item| self.before == ExistingCourse::Other || has_flag(existing);
        let done =
            |number: u32| self.existing.items.iter().any(|existing| existing.number == number && should_skip(existing));
        let numbers =
            wanted.iter().zip(&item_numbers.0).filter(|(item, _)| needs_flag(item)).map(|(_, number)| *number);
        numbers.filter(|number| !done(*number)).collect()
    }
}

fn is_published(course: &Course, assignment: &str) -> bool {
    course.assignments.iter().any(|it| it.slug == assignment && it.published)
}

/// Splits questions into batches that each fit into one call. Drafts are never mixed with other questions. The flag
/// returned with each batch is true if the batch holds drafts.
fn split_into_batches(new: Vec<NewItem>) -> Vec<(bool, Vec<NewItem>)> {
    let (mut batches, mut bytes): (Vec<(bool, Vec<NewItem>)>, usize) = (Vec::new(), 0);
    for item in new {
        let size = estimated_size(&item.content);
        match batches.last_mut() {
            Some((drafted, batch))
                if *drafted == item.drafted && batch.len() < MAX_BATCH_ITEMS && bytes + size <= MAX_BATCH_BYTES =>
            {
                bytes += size;
                batch.push(item);
            }
            _ => {
                bytes = size;
                batches.push((item.drafted, vec![item]));
            }
        }
    }
    batches
}

/// Estimates a question's size in a request, in bytes.
fn estimated_size(item: &v1::ItemContent) -> usize {
    let options = item.options.iter().map(|option| option.text.len() + option.feedback.len() + 8);
    item.prompt.len() + item.feedback.len() + options.sum::<usize>() + 64
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn renumbers_quiz_questions() {
        let item_numbers = ItemNumbers(vec![7, 3, 9]);
        let pool = v1::ItemPool { items: vec![1, 3], ..v1::ItemPool::default() };
        let entries = vec![
            v1::QuizEntry { item: 2, ..v1::QuizEntry::default() },
            v1::QuizEntry { pool: Some(pool), ..v1::QuizEntry::default() },
        ];
        let settings = item_numbers.renumbered(v1::QuizSettings { entries, ..v1::QuizSettings::default() });
        let pooled = settings.entries[1].pool.as_ref().map(|pool| pool.items.clone());
        assert_eq!((settings.entries[0].item, settings.entries[1].item, pooled), (3, 0, Some(vec![7, 9])));
    }

    #[test]
    fn drafts_are_batched_separately_and_batches_stay_within_limits() {
        let new = |index, drafted, bytes| NewItem {
            index,
            content: v1::ItemContent { prompt: "x".repeat(bytes), ..v1::ItemContent::default() },
            drafted,
        };
        let mut all =
            vec![new(0, false, 1), new(1, true, 1), new(2, false, MAX_BATCH_BYTES), new(3, false, MAX_BATCH_BYTES)];
        all.extend((4..=4 + MAX_BATCH_ITEMS).map(|index| new(index, false, 1)));
        let batches: Vec<(bool, usize)> =
            split_into_batches(all).into_iter().map(|(drafted, batch)| (drafted, batch.len())).collect();
        assert_eq!(batches, [(false, 1), (true, 1), (false, 1), (false, 1), (false, MAX_BATCH_ITEMS), (false, 1)]);
    }
}
