//! Picks the next question below [`levels::PRACTICE_ROUNDS`](crate::store::levels::PRACTICE_ROUNDS): the best fit among
//! all topics. Released logs replay through this, so its results must not change.

use lectern_proto::internal::v1::{CourseRecord, ItemRecord, PracticeRecord};
use lectern_proto::v1::PracticeRetry;

use super::fit::{self, MAX_OFFERS, Offer};
use crate::access::context::View;
use crate::records::coursework::Coursework;
use crate::records::quizzes::bank;
use crate::records::quizzes::draw::Draw;
use crate::records::quizzes::reserved_items::ReservedItems;
use crate::requests::quizzes::content::MAX_DIFFICULTY;
use crate::requests::quizzes::practice::asking::{Next, Pick};
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::{StoreExt, limits, tables};

/// Returns what comes after `before` on `topic`, which is empty for any topic.
pub(super) fn next(
    view: &View<'_>,
    course: &CourseRecord,
    topic: &str,
    before: Option<&PracticeRecord>,
    draw: &mut Draw,
) -> Result<Next> {
    let reserved = ReservedItems::read(view, course)?;
    if let Some(pending) = before.filter(|before| !before.done)
        && let Some(item) = bank::read(view.store, course.id(), pending.item)?
        && reserved.allows_practice(view.store, &item)?
        && bank::matches_filter(&item, topic, 0)
    {
        return Ok(Next::Pending);
    }

    // After a wrong answer, only pick a harder question if none of the same or lower difficulty is available.
    let missed_difficulty = before.map_or(0, |before| before.missed_difficulty);
    let ceilings = if missed_difficulty == 0 { u32::MAX..=u32::MAX } else { missed_difficulty..=MAX_DIFFICULTY };
    let mut offers = Vec::new();
    for ceiling in ceilings {
        offers = find_offers(view, course, &reserved, draw, |item| {
            item.difficulty <= ceiling && bank::matches_filter(item, topic, 0)
        })?;
        if !offers.is_empty() {
            break;
        }
    }

    let coursework = Coursework::read(view, course.id(), view.actor.user_id())?;
    let item = fit::best_item(view, course.id(), &coursework, offers, missed_difficulty > 0)?;
    Ok(item.map_or(Next::Nothing, |item| {
        Next::Question(Box::new(Pick { item, round: None, retry: PracticeRetry::Unspecified }))
    }))
}

/// Returns up to `MAX_OFFERS` questions that can be practised and match `is_wanted`. The scan starts at a random
/// position, so that a large question bank doesn't always yield the same ones.
fn find_offers(
    view: &View<'_>,
    course: &CourseRecord,
    reserved: &ReservedItems,
    draw: &mut Draw,
    is_wanted: impl Fn(&ItemRecord) -> bool,
) -> Result<Vec<Offer>> {
    let mut keys = view.store.keys(tables::PracticeItems, course.id(), limits::PRACTICE_ITEMS)?;
    if keys.is_empty() {
        return Ok(Vec::new());
    }
    let first = draw.below(keys.len());
    keys.rotate_left(first);

    let mut offers = Vec::new();
    for key in keys {
        let Some(item) = bank::read(view.store, course.id(), tables::PracticeItems.parts(&key).1)? else { continue };
        if is_wanted(&item) && reserved.allows_practice(view.store, &item)? {
            let seen_ms = bank::last_seen_ms(view.store, view.actor.user_id(), &item.item_id)?;
            offers.push(Offer { item, seen_ms });
        }
        if offers.len() == MAX_OFFERS {
            break;
        }
    }
    Ok(offers)
}
