//! Lets staff choose which questions are available for practice.

use lectern_proto::v1::{self, EventKind, HeldBackItem, ItemKind};

use crate::access::actor::Role;
use crate::access::context::{Audience, Tx};
use crate::records::quizzes::bank;
use crate::records::quizzes::reserved_items::ReservedItems;
use crate::requests::quizzes::bank::end_draft;
use crate::store::phrases::because;
use crate::store::prelude::*;
use crate::store::refusal::{Result, refuse};
use crate::store::{Order, StoreExt as _, levels, limits, tables};

/// Releases questions for practice, or withdraws them.
pub(crate) fn release_items(
    tx: &mut Tx<'_, '_>,
    request: &v1::ReleaseItemsRequest,
) -> Result<v1::ReleaseItemsResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    if request.items.is_empty() {
        return refuse(because::no_questions_to_release());
    }
    if request.items.len() > limits::PRACTICE_ITEMS {
        return refuse(because::too_many_to_release(&limits::PRACTICE_ITEMS));
    }
    let held = ReservedItems::read(&tx.view(), &access.course)?;
    let mut held_back = Vec::new();
    for number in &request.items {
        let mut item = bank::open(&*tx.store, &access, *number)?;
        // Approving any other draft could change a quiz, which this request must not do.
        if request.approve && !request.withdraw && item.drafted && item.pools() == v1::ItemPools::None {
            item.archived = false;
            end_draft(tx, &access.course, &mut item);
        }
        if !request.withdraw && item.archived {
            return refuse(because::question_archived(&number));
        }
        if !request.withdraw && item.kind() == ItemKind::Essay {
            return refuse(because::essay_in_practice(number));
        }
        if let Some(quiz) = held.reserved_by(&item).filter(|_| !request.withdraw) {
            held_back.push(HeldBackItem { item: *number, assignment_slug: quiz.into() });
        }
        if item.practice == request.withdraw {
            item.practice = !request.withdraw;
            let key = (item.course_id(), item.number);
            tx.put(tables::Items, key, &item);
            if request.withdraw {
                tx.delete(tables::PracticeItems, key);
            } else {
                tx.put_raw(tables::PracticeItems, key, Vec::new());
            }
            tx.event(EventKind::Quiz, item.course_id(), &item.item_id, Audience::Staff);
        }
    }
    let (course_id, limit) = (access.course.id(), limits::PRACTICE_ITEMS);
    let released = tx.store.prefix(tables::PracticeItems, course_id, None, Order::Ascending, limit + 1)?;
    if released.len() > limit {
        return refuse(because::too_much_practice(&limit));
    }

    let mut available = None;
    if tx.is_at_least(levels::V0_6) {
        let mut count = 0;
        for (key, _) in &released {
            let item = bank::read(&*tx.store, course_id, tables::PracticeItems.parts(key).1)?;
            count += u32::from(item.is_some_and(|item| held.allows_practice(&item)));
        }
        available = Some(count);
    }
    Ok(v1::ReleaseItemsResponse { released: u32::try_from(released.len()).unwrap_or(u32::MAX), held_back, available })
}
