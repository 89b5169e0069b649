//! Updates the mastery model from the answers that count.
//!
//! The student's records and the topics' records are read once, updated in memory and written once.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{LearnerRecord, SkillRecord, TopicRecord};
use lectern_proto::v1::{ItemContent, ItemKind};

use crate::access::prelude::*;
use crate::records::coursework::push_result;
use crate::records::mastery::{self, Answer, Fixed, Learner, Practised, Style, UpdateScope};
use crate::records::quizzes::{bank, beliefs};

/// An answer that counts towards a student's mastery.
pub(crate) struct CountedAnswer {
    pub item_id: String,
    pub topics: Vec<String>,
    /// The difficulty that the question's author assigned.
    pub difficulty: u32,
    /// The number of options to choose from, or `None` if the answer can't be guessed.
    pub options: Option<u32>,
    pub right: bool,
    /// An answer to a question that the student has seen says nothing about how hard that question is.
    pub scope: UpdateScope,
}

impl CountedAnswer {
    /// Describes a student's first answer to a question.
    pub(crate) fn new(item_id: &str, content: &ItemContent, right: bool) -> Self {
        let options = u32::try_from(content.options.len()).ok();
        Self {
            item_id: item_id.into(),
            topics: content.topics.clone(),
            difficulty: content.difficulty,
            options: options.filter(|_| content.kind() == ItemKind::Choice),
            right,
            scope: UpdateScope::All,
        }
    }
}

/// A student's skill in a topic, together with the course-wide record of that topic.
struct TopicState {
    skill: SkillRecord,
    topic: TopicRecord,
}

/// Updates the mastery model with one student's answers in a course, in the given order.
pub(crate) fn learn(
    tx: &mut Tx<'_, '_>,
    course_id: &CourseId,
    user_id: &UserId,
    answers: &[CountedAnswer],
) -> StoreResult<()> {
    if answers.is_empty() {
        return Ok(());
    }
    let learner_key = (course_id, user_id);
    let mut stored: LearnerRecord = tx.store.get(tables::Learners, learner_key)?.unwrap_or_default();
    let mut learner = beliefs::learner(&stored);
    let mut topic_states: BTreeMap<String, TopicState> = BTreeMap::new();
    for answer in answers {
        let topics = bank::mastery_topics(&answer.topics);
        let answer = &CountedAnswer { item_id: answer.item_id.clone(), topics, ..*answer };

        for topic in &answer.topics {
            if !topic_states.contains_key(topic) {
                topic_states.insert(topic.clone(), read_topic_state(&*tx.store, course_id, user_id, topic)?);
            }
        }
        push_result(&mut stored.latest_results, answer.right);
        for state in topic_states.values_mut().filter(|state| answer.topics.contains(&state.skill.topic)) {
            push_result(&mut state.skill.latest_results, answer.right);
        }
        let item_key = &*answer.item_id;
        let belief = tx.store.get(tables::ItemBeliefs, item_key)?;
        let mut item = beliefs::item(belief.as_ref(), answer.difficulty);
        observe(&mut learner, &mut topic_states, &mut item, answer, tx.now_ms());
        tx.put(tables::ItemBeliefs, item_key, &beliefs::item_to_record(&item));
    }
    beliefs::update_learner_record(&learner, &mut stored);
    tx.put(tables::Learners, learner_key, &stored);
    for (name, state) in topic_states {
        tx.put(tables::Skills, (course_id, user_id, &name), &state.skill);
        tx.put(tables::Topics, (course_id, &name), &state.topic);
    }
    Ok(())
}

fn read_topic_state(store: &dyn Store, course_id: &CourseId, user_id: &UserId, topic: &str) -> StoreResult<TopicState> {
    let skill = store.get(tables::Skills, (course_id, user_id, topic))?;
    let course_topic = store.get(tables::Topics, (course_id, topic))?;
    Ok(TopicState {
        skill: skill.unwrap_or_else(|| SkillRecord { topic: topic.into(), ..SkillRecord::default() }),
        topic: course_topic.unwrap_or_else(|| TopicRecord { topic: topic.into(), ..TopicRecord::default() }),
    })
}

fn observe(
    learner: &mut Learner,
    topic_states: &mut BTreeMap<String, TopicState>,
    item: &mut mastery::Item,
    answer: &CountedAnswer,
    now_ms: i64,
) {
    let states = answer.topics.iter().filter_map(|name| topic_states.get(name));
    let mut estimates: Vec<_> = states.map(|it| (beliefs::skill(&it.skill), beliefs::topic(&it.topic))).collect();
    let mut practised: Vec<Practised<'_>> =
        estimates.iter_mut().map(|(skill, topic)| Practised { skill, topic }).collect();
    let observed = Answer { right: answer.right, options: answer.options };
    mastery::observe(learner, &mut practised, item, observed, answer.scope);
    for (name, (skill, topic)) in answer.topics.iter().zip(&estimates) {
        let Some(state) = topic_states.get_mut(name) else { continue };
        beliefs::update_skill_record(skill, &mut state.skill);
        beliefs::update_topic_record(topic, &mut state.topic);
        state.skill.answered_at_ms = now_ms;
        state.topic.answers = state.topic.answers.saturating_add(1);
        state.topic.right = state.topic.right.saturating_add(u32::from(answer.right));
        let new_mastery = mastery::mastery(learner, skill, topic).map(Fixed::millionths);
        adjust_topic_stats(&mut state.topic, state.skill.mastery, -1);
        adjust_topic_stats(&mut state.topic, new_mastery, 1);
        state.skill.mastery = new_mastery;
    }
}

/// Adds a student with the given mastery to the topic's statistics, or removes them if `delta` is -1.
pub(crate) fn adjust_topic_stats(topic: &mut TopicRecord, mastery: Option<i64>, delta: i32) {
    let Some(mastery) = mastery else { return };
    topic.students = topic.students.saturating_add_signed(delta);
    topic.mastery_sum += i64::from(delta) * mastery;
    match mastery::style(Some(mastery)) {
        Style::WorkedExample => topic.struggling = topic.struggling.saturating_add_signed(delta),
        Style::Questions => topic.secure = topic.secure.saturating_add_signed(delta),
        Style::Hints => {}
    }
}

/// Converts a mastery from millionths to a whole percentage.
pub(crate) fn percent(millionths: i64) -> u32 {
    u32::try_from(Fixed::from_millionths(millionths).percent()).unwrap_or(0)
}
