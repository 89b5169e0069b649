//! Picks the question whose difficulty suits a student best.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{ItemRecord, LearnerRecord};

use crate::access::prelude::*;
use crate::records::coursework::Coursework;
use crate::records::mastery::{self, Candidate, Fixed, SelectionParams, Skill, Topic};
use crate::records::quizzes::{bank, beliefs};
use crate::requests::quizzes::practice::views;

/// The maximum number of questions to choose from.
pub(super) const MAX_OFFERS: usize = 60;

/// A question that could be asked next.
pub(super) struct Offer {
    pub(super) item: ItemRecord,
    /// When the student last saw the answer to it, or to another member of its family.
    pub(super) seen_ms: Option<i64>,
}

/// The data about a student and a topic that is needed to choose a question.
struct TopicState {
    skill: Skill,
    topic: Topic,
    answered_at_ms: Option<i64>,
    /// The adjustment to the student's level in this topic, based on their assignment results. In millionths.
    shift: i64,
}

/// Returns the question that the mastery model rates as most suitable for the caller.
pub(super) fn best_item(
    view: &View<'_>,
    course_id: &CourseId,
    coursework: &Coursework,
    mut offers: Vec<Offer>,
    after_miss: bool,
) -> StoreResult<Option<ItemRecord>> {
    let store = view.store;
    let user_id = view.actor.user_id();
    for Offer { item, .. } in &mut offers {
        item.topics = bank::mastery_topics(&item.topics);
    }

    let learner: LearnerRecord = store.get(tables::Learners, (course_id, user_id))?.unwrap_or_default();
    let learner = beliefs::learner(&learner);
    let mut topic_states: BTreeMap<String, TopicState> = BTreeMap::new();
    for topic in offers.iter().flat_map(|offer| &offer.item.topics) {
        if !topic_states.contains_key(topic) {
            let skill = store.get(tables::Skills, (course_id, user_id, topic))?;
            let topic_record = store.get(tables::Topics, (course_id, topic))?;
            let answered_at_ms = skill.as_ref().map(|skill| skill.answered_at_ms);
            let record = skill.unwrap_or_else(|| views::empty_skill(topic));
            let (skill, shift) = (beliefs::skill(&record), coursework.shift(&record));
            let topic_beliefs = beliefs::topic(&topic_record.unwrap_or_default());
            topic_states.insert(topic.clone(), TopicState { skill, topic: topic_beliefs, answered_at_ms, shift });
        }
    }
    let mut rated = Vec::new();
    for Offer { item, seen_ms } in &offers {
        let belief = store.get(tables::ItemBeliefs, &item.item_id)?;
        let states: Vec<&TopicState> = item.topics.iter().filter_map(|topic| topic_states.get(topic)).collect();
        let topics: Vec<(&Skill, &Topic)> = states.iter().map(|state| (&state.skill, &state.topic)).collect();
        // Leave out the chance of a lucky guess: only the probability that the student knows the answer matters.
        let p = mastery::predict(&learner, &topics, &beliefs::item(belief.as_ref(), item.difficulty), None);
        let shift = states.iter().map(|state| state.shift).min().unwrap_or(0);
        rated.push(Candidate {
            id: &item.item_id,
            p: Fixed::from_millionths(p.millionths() + shift),
            variance: topics.iter().map(|(skill, _)| skill.proficiency.variance).max().unwrap_or(Fixed::ZERO),
            item_seen_ms: *seen_ms,
            topic_seen_ms: states.iter().filter_map(|state| state.answered_at_ms).min(),
        });
    }
    let params = if after_miss { SelectionParams::after_miss(view.now_ms) } else { SelectionParams::new(view.now_ms) };
    let best = mastery::next_item(&params, rated).map(str::to_owned);
    Ok(offers.into_iter().map(|offer| offer.item).find(|item| Some(&item.item_id) == best.as_ref()))
}
