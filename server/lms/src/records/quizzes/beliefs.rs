//! Converts between the mastery model's types and their stored records.

use lectern_proto::internal::{
    v1 as internal,
    v1::{ItemBeliefRecord, LearnerRecord, SkillRecord, TopicRecord},
};

use crate::records::mastery::{Belief, Fixed, Item, Learner, Skill, Topic};

fn belief(stored: Option<&internal::Belief>, prior: Belief) -> Belief {
    stored.map_or(prior, |stored| Belief {
        mean: Fixed::from_millionths(stored.mean),
        variance: Fixed::from_millionths(stored.variance),
    })
}

#[allow(clippy::unnecessary_wraps)] // The records' fields are optional.
fn belief_to_record(belief: Belief) -> Option<internal::Belief> {
    Some(internal::Belief { mean: belief.mean.millionths(), variance: belief.variance.millionths() })
}

/// Converts a record to a `Learner`. A missing ability defaults to the prior.
pub(crate) fn learner(stored: &LearnerRecord) -> Learner {
    Learner {
        ability: belief(stored.ability.as_ref(), Learner::default().ability),
        recent: Fixed::from_millionths(stored.recent),
        answers: stored.answers,
    }
}

/// Copies a learner into its record, leaving the record's other fields unchanged.
pub(crate) fn update_learner_record(learner: &Learner, record: &mut LearnerRecord) {
    record.ability = belief_to_record(learner.ability);
    (record.recent, record.answers) = (learner.recent.millionths(), learner.answers);
}

/// Converts a record to a `Skill`. A missing proficiency defaults to the prior.
pub(crate) fn skill(stored: &SkillRecord) -> Skill {
    Skill {
        proficiency: belief(stored.proficiency.as_ref(), Skill::default().proficiency),
        recent: Fixed::from_millionths(stored.recent),
        right: stored.right,
        answers: stored.answers,
        last_answer: stored.last_answer,
    }
}

/// Copies a skill into its record, leaving the record's other fields unchanged.
pub(crate) fn update_skill_record(skill: &Skill, record: &mut SkillRecord) {
    record.proficiency = belief_to_record(skill.proficiency);
    record.recent = skill.recent.millionths();
    (record.right, record.answers, record.last_answer) = (skill.right, skill.answers, skill.last_answer);
}

/// Converts a record to a `Topic`. Missing beliefs default to their priors.
pub(crate) fn topic(stored: &TopicRecord) -> Topic {
    let prior = Topic::default();
    Topic {
        difficulty: belief(stored.difficulty.as_ref(), prior.difficulty),
        slope: belief(stored.slope.as_ref(), prior.slope),
    }
}

/// Copies a topic's beliefs into its record, leaving the record's other fields unchanged.
pub(crate) fn update_topic_record(topic: &Topic, record: &mut TopicRecord) {
    (record.difficulty, record.slope) = (belief_to_record(topic.difficulty), belief_to_record(topic.slope));
}

/// Converts a record to an `Item`. A question that nobody has answered has no record, so its `Item` is built from the
/// author's difficulty tag.
pub(crate) fn item(stored: Option<&ItemBeliefRecord>, difficulty: u32) -> Item {
    let prior = Item::tagged(u8::try_from(difficulty).unwrap_or(u8::MAX));
    let Some(stored) = stored else { return prior };
    Item {
        difficulty: belief(stored.difficulty.as_ref(), prior.difficulty),
        discrimination: belief(stored.discrimination.as_ref(), prior.discrimination),
        answers: stored.answers,
    }
}

pub(crate) fn item_to_record(item: &Item) -> ItemBeliefRecord {
    ItemBeliefRecord {
        difficulty: belief_to_record(item.difficulty),
        discrimination: belief_to_record(item.discrimination),
        answers: item.answers,
    }
}
