//! Lets staff choose which questions are available for practice.

use lectern_proto::internal::v1::{CourseRecord, ItemRecord};
use lectern_proto::v1::{self, EventKind, HeldBackItem, ItemKind};

use crate::access::prelude::*;
use crate::records::quizzes::bank;
use crate::records::quizzes::reserved_items::ReservedItems;
use crate::requests::quizzes::bank::end_draft;

/// Releases questions for practice, or withdraws them. An original takes its variants along.
pub(crate) fn release_items(
    tx: &mut Tx<'_, '_>,
    request: &v1::ReleaseItemsRequest,
) -> Result<v1::ReleaseItemsResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    if request.items.is_empty() {
        return refuse(because::no_questions_to_release());
    }
    if request.items.len() > limits::ITEMS_PER_COURSE {
        return refuse(because::too_many_to_release(&limits::ITEMS_PER_COURSE));
    }
    let held = ReservedItems::read(&tx.view(), &access.course)?;
    let mut held_back = Vec::new();
    for number in &request.items {
        let mut item = bank::open(&*tx.store, &access, *number)?;
        approve_if_asked(tx, &access.course, request, &mut item);
        if !request.withdraw && item.archived {
            return refuse(because::question_archived(&number));
        }
        if !request.withdraw && item.kind() == ItemKind::Essay {
            return refuse(because::essay_in_practice(number));
        }
        if !request.withdraw
            && let Some(quiz) = held.reserved_by(&*tx.store, &item)?
        {
            held_back.push(HeldBackItem { item: *number, assignment_slug: quiz.into() });
        }
        set_released(tx, &mut item, !request.withdraw);

        for mut variant in bank::variants(&*tx.store, &item)? {
            approve_if_asked(tx, &access.course, request, &mut variant);
            if request.withdraw || !variant.archived {
                set_released(tx, &mut variant, !request.withdraw);
            }
        }
    }

    let (course_id, limit) = (access.course.id(), limits::PRACTICE_ITEMS);
    let released = tx.store.prefix(tables::PracticeItems, course_id, None, Order::Ascending, limit + 1)?;
    if released.len() > limit {
        return refuse(because::too_much_practice(&limit));
    }

    let mut available = 0;
    for (key, _) in &released {
        if let Some(item) = bank::read(&*tx.store, course_id, tables::PracticeItems.parts(key).1)? {
            available += u32::from(held.allows_practice(&*tx.store, &item)?);
        }
    }

    let released = u32::try_from(released.len()).unwrap_or(u32::MAX);
    Ok(v1::ReleaseItemsResponse { released, held_back, available: Some(available) })
}

/// Approves a practice draft if the request says so. Approving any other draft could change a quiz.
fn approve_if_asked(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    request: &v1::ReleaseItemsRequest,
    item: &mut ItemRecord,
) {
    if request.approve && !request.withdraw && item.drafted && item.pools() == v1::ItemPools::None {
        item.archived = false;
        end_draft(tx, course, item);
    }
}

/// Stores the question if this changes whether it is released.
fn set_released(tx: &mut Tx<'_, '_>, item: &mut ItemRecord, is_released: bool) {
    if item.practice == is_released {
        return;
    }
    item.practice = is_released;
    let key = (item.course_id(), item.number);
    tx.put(tables::Items, key, &*item);
    tx.event(EventKind::Quiz, item.course_id(), &item.item_id, Audience::Staff);

    // Practice finds a variant through its original.
    if item.variant_of != 0 {
        return;
    }
    if is_released {
        tx.put_raw(tables::PracticeItems, key, Vec::new());
    } else {
        tx.delete(tables::PracticeItems, key);
    }
}
