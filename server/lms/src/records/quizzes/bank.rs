//! A course's question bank, and the versions of its questions.

use std::sync::Arc;

use lectern_grading::quiz::may_draw;
use lectern_proto::internal::v1::{ItemRecord, ItemVersionRecord};
use lectern_proto::v1::{ItemContent, ItemKind, ItemPool};

use crate::access::prelude::*;

/// Returns whether a question has the given topic and difficulty. An empty topic or a difficulty of 0 matches any
/// question.
pub(crate) fn matches_filter(item: &ItemRecord, topic: &str, difficulty: u32) -> bool {
    (topic.is_empty() || item.topics.iter().any(|it| it == topic)) && (difficulty == 0 || difficulty == item.difficulty)
}

/// Returns true if a question passes all of a pool's filters, even if it is archived.
pub(crate) fn is_in_pool(item: &ItemRecord, pool: &ItemPool) -> bool {
    may_draw(pool, item.pools())
        && matches_filter(item, &pool.topic, pool.difficulty)
        && (pool.items.is_empty() || pool.items.contains(&item.number))
}

/// Returns the topics of a question that count for mastery. An import gives both `loops` and `python/loops`. They are one
/// subject, so an answer isn't shared between them.
pub(crate) fn mastery_topics(topics: &[String]) -> Vec<String> {
    let mut counted = topics.to_vec();
    counted.retain(|topic| !topics.iter().any(|name| topic.ends_with(&format!("/{name}"))));
    counted
}

/// Returns the question with the given number in the course's question bank.
pub(crate) fn read(store: &dyn Store, course_id: &CourseId, number: u32) -> StoreResult<Option<ItemRecord>> {
    store.get(tables::Items, (course_id, number))
}

/// Returns all of a course's questions, ordered by number.
pub(crate) fn all(store: &dyn Store, course_id: &CourseId) -> StoreResult<Vec<ItemRecord>> {
    store.scan(tables::Items, course_id, limits::ITEMS_PER_COURSE)
}

/// Returns the original of a variant, or `None` if the question isn't a variant.
pub(crate) fn original(store: &dyn Store, item: &ItemRecord) -> StoreResult<Option<ItemRecord>> {
    if item.variant_of == 0 {
        return Ok(None);
    }
    read(store, item.course_id(), item.variant_of)
}

/// Returns the variants of a question, including archived ones.
pub(crate) fn variants(store: &dyn Store, original: &ItemRecord) -> StoreResult<Vec<ItemRecord>> {
    let mut variants = Vec::new();
    for number in &original.variants {
        variants.extend(read(store, original.course_id(), *number)?);
    }
    Ok(variants)
}

/// Returns true if the staff offer the question for practice. An essay can't be released, but a released question can
/// be changed into one.
pub(crate) fn is_released(item: &ItemRecord) -> bool {
    item.practice && !item.archived && item.kind() != ItemKind::Essay
}

/// Returns when the student last answered the question or was shown its correct answer.
pub(crate) fn last_seen_ms(store: &dyn Store, user_id: &UserId, item_id: &str) -> StoreResult<Option<i64>> {
    let at = store.get_raw(tables::ItemsSeen, (user_id, item_id))?;
    Ok(at.and_then(|bytes| bytes.try_into().ok()).map(i64::from_be_bytes))
}

pub(crate) fn version(store: &dyn Store, item_id: &str, version: u32) -> StoreResult<ItemContent> {
    let record = store.get(tables::ItemVersions, (item_id, version))?;
    Ok(record.and_then(|record| record.content).unwrap_or_default())
}

/// Like [`version`], but lends the content to `read`. A node decodes it only once for a whole exam hall.
pub(crate) fn with_version<T>(
    store: &dyn Store,
    item_id: &str,
    version: u32,
    read: impl FnOnce(&ItemContent) -> T,
) -> StoreResult<T> {
    let record: Option<Arc<ItemVersionRecord>> = store.get_shared(tables::ItemVersions, (item_id, version))?;
    Ok(match record.as_ref().and_then(|record| record.content.as_ref()) {
        Some(content) => read(content),
        None => read(&ItemContent::default()),
    })
}

pub(crate) fn open(store: &dyn Store, access: &CourseAccess, number: u32) -> Result<ItemRecord> {
    read(store, access.course.id(), number)?.ok_or_else(|| {
        let course = &access.course.slug;
        because::no_question(&course, &number).into()
    })
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::ItemPools;

    use super::*;

    #[test]
    fn generated_questions_join_pools_only_on_request() {
        let by_topic = ItemPool { topic: "loops".into(), ..ItemPool::default() };
        let by_number = ItemPool { items: vec![1], ..by_topic.clone() };
        let membership = |pools: ItemPools| {
            let item =
                ItemRecord { number: 1, topics: vec!["loops".into()], pools: pools.into(), ..ItemRecord::default() };
            [&by_topic, &ItemPool::default(), &by_number].map(|pool| is_in_pool(&item, pool))
        };

        assert_eq!(membership(ItemPools::Unspecified), [true, true, true]);
        assert_eq!(membership(ItemPools::WithoutTopic), [false, true, true]);
        assert_eq!(membership(ItemPools::None), [false, false, true]);
    }
}
