//! Picks a student's next practice question and scores their answer.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{AttemptQuestionRecord, ItemRecord, LearnerRecord, PracticeRecord};
use lectern_proto::v1::{self, ItemContent};

use crate::access::actor::{CourseAccess, Role};
use crate::access::context::Tx;
use crate::records::coursework::Coursework;
use crate::records::mastery::{self, Candidate, Fixed, SelectionParams, Skill, Topic};
use crate::records::quizzes::draw::Draw;
use crate::records::quizzes::reserved_items::ReservedItems;
use crate::records::quizzes::{attempt, bank, beliefs, results, score};
use crate::requests::quizzes::content::{self, MAX_DIFFICULTY};
use crate::requests::quizzes::practice::{mistakes, views};
use crate::rules::quizzes::learning::{self, FirstAnswer};
use crate::rules::quizzes::{exams, quiz_evidence};
use crate::store::phrases::because;
use crate::store::prelude::*;
use crate::store::refusal::{Result, refuse};
use crate::store::{Order, Store, StoreExt, StoreResult, levels, tables};

/// The maximum number of candidates to choose the next question from.
const MAX_CANDIDATES: usize = 60;
/// The number of rows to read at a time when scanning a course's released questions.
const SCAN_BATCH_SIZE: usize = 100;

/// Returns the student's pending practice question if it is still eligible. Otherwise picks the most suitable new
/// question.
pub(crate) fn practise(tx: &mut Tx<'_, '_>, request: &v1::PractiseRequest) -> Result<v1::PractiseResponse> {
    let access = open_for_practice(tx, &request.course)?;
    let user_id = tx.actor.user_id().to_owned();
    let topic = if request.topic.trim().is_empty() { String::new() } else { content::normalize_topic(&request.topic)? };
    quiz_evidence::apply_pending_lessons(tx, &user_id)?;
    let key = (access.course.id(), &*user_id);
    let before = tx.store.get(tables::Practice, key)?;
    let held = ReservedItems::read(&tx.view(), &access.course)?;
    if let Some(pending) = before.as_ref().filter(|before| !before.done) {
        let item = bank::read(&*tx.store, access.course.id(), pending.item)?;
        if item.is_some_and(|item| held.allows_practice(&item) && bank::matches_filter(&item, &topic, 0)) {
            return Ok(v1::PractiseResponse { question: Some(to_proto(&*tx.store, pending)?) });
        }
    }
    let (number, missed_difficulty) = before.map_or((1, 0), |before| (before.number + 1, before.missed_difficulty));
    let mut draw = Draw::new(&*tx.store, &tx.context, access.course.id(), &user_id, number)?;
    let mut items = Vec::new();
    // After a wrong answer, only pick a harder question if none of the same or lower difficulty is available.
    let ceilings = if missed_difficulty == 0 { u32::MAX..=u32::MAX } else { missed_difficulty..=MAX_DIFFICULTY };
    for ceiling in ceilings {
        items = candidates(&*tx.store, access.course.id(), &mut draw, |item| {
            item.difficulty <= ceiling && held.allows_practice(item) && bank::matches_filter(item, &topic, 0)
        })?;
        if !items.is_empty() {
            break;
        }
    }
    let Some(item) = best_item(tx, access.course.id(), &user_id, items, missed_difficulty > 0)? else {
        let course = &access.course.slug;
        return refuse(match &*topic {
            "" => because::nothing_to_practise(&course),
            topic => because::nothing_to_practise_on(&course, &topic),
        });
    };
    let content = bank::version(&*tx.store, &item.item_id, item.version)?;
    let mut order: Vec<u32> = (1..).take(content.options.len()).collect();
    draw.shuffle(&mut order);
    let record = PracticeRecord {
        number,
        item: item.number,
        version: item.version,
        order,
        done: false,
        seen_before: quiz_evidence::last_seen_ms(tx, &user_id, &item.item_id)?.is_some(),
        item_id: item.item_id,
        missed_difficulty,
        ..PracticeRecord::default()
    };
    tx.put(tables::Practice, key, &record);
    Ok(v1::PractiseResponse { question: Some(to_proto(&*tx.store, &record)?) })
}

/// Scores the answer to the pending practice question and returns the correct answer. Updates the student's mastery if
/// this is their first answer to the question.
pub(crate) fn answer_practice(
    tx: &mut Tx<'_, '_>,
    request: &v1::AnswerPracticeRequest,
) -> Result<v1::AnswerPracticeResponse> {
    let access = open_for_practice(tx, &request.course)?;
    let (course_id, user_id) = (access.course.id().to_owned(), tx.actor.user_id().to_owned());
    let key = (&*course_id, &*user_id);
    let asked = tx.store.get(tables::Practice, key)?;
    let Some(asked) = asked.filter(|asked| asked.number == request.number && !asked.done) else {
        return refuse(because::practice_not_waiting(&request.number));
    };
    let item = bank::read(&*tx.store, &course_id, asked.item)?;
    let held = ReservedItems::read(&tx.view(), &access.course)?;
    if item.is_none_or(|item| item.archived || !item.practice || held.reserved_by(&item).is_some()) {
        return refuse(because::practice_withdrawn());
    }
    let content = bank::version(&*tx.store, &asked.item_id, asked.version)?;
    let answer = request.answer.clone().unwrap_or_default();
    let mut question = to_attempt_question(&asked);
    attempt::check_answer(content.kind(), &question, &answer)?;
    let is_answered = score::is_answered(Some(&answer));
    question.answer = Some(answer.clone());
    let typed = score::TypedAnswer { text: &answer.text, with_lookalikes: tx.is_at_least(levels::TYPED_ANSWERS) };
    let mark = score::mark(&content, &score::chosen_positions(&question), typed, 0, &[]);
    question.right = mark.right;
    let seen = quiz_evidence::mark_seen(tx, &user_id, &asked.item_id)?;
    let counted = is_answered && seen.is_none();
    if counted {
        learning::learn(tx, &course_id, &user_id, &[FirstAnswer::new(&asked.item_id, &content, mark.right)])?;
    }
    if is_answered {
        mistakes::record(tx, &course_id, &asked, &content, &question)?;
    }
    let missed_difficulty = if !mark.right && tx.is_at_least(levels::ADAPTIVE_TUTOR) { content.difficulty } else { 0 };
    tx.put(tables::Practice, key, &PracticeRecord { done: true, missed_difficulty, ..asked });
    let topics = bank::mastery_topics(&*tx.store, &content.topics)?;
    let topics = views::topic_mastery(&tx.view(), &course_id, &user_id, &topics)?;
    let result = Some(results::result(&content, &question, true));
    Ok(v1::AnswerPracticeResponse { result, counted, topics, ..Default::default() })
}

/// Saves the style that the student wants for the tutor's answers.
pub(crate) fn set_explanation_style(
    tx: &mut Tx<'_, '_>,
    request: &v1::SetExplanationStyleRequest,
) -> Result<v1::SetExplanationStyleResponse> {
    let access = tx.course(&request.course, Role::Student)?;
    let user_id = tx.actor.user_id().to_owned();
    let key = (access.course.id(), &*user_id);
    let mut learner: LearnerRecord = tx.store.get(tables::Learners, key)?.unwrap_or_default();
    learner.set_chosen_style(request.style());
    tx.put(tables::Learners, key, &learner);
    Ok(v1::SetExplanationStyleResponse { style: learner.chosen_style })
}

fn open_for_practice(tx: &Tx<'_, '_>, course: &str) -> Result<CourseAccess> {
    let access = tx.course(course, Role::Student)?;
    exams::require_no_running_exam(&*tx.store, tx.actor.user_id())?;
    Ok(access)
}

/// Returns up to `MAX_CANDIDATES` released questions that match `is_eligible`. The scan starts at a random position, so
/// that a large question bank doesn't always yield the same candidates.
fn candidates(
    store: &dyn Store,
    course_id: &CourseId,
    draw: &mut Draw,
    is_eligible: impl Fn(&ItemRecord) -> bool,
) -> StoreResult<Vec<ItemRecord>> {
    let mut numbers = Vec::new();
    let mut after: Option<Vec<u8>> = None;
    loop {
        let rows =
            store.prefix(tables::PracticeItems, course_id, after.as_deref(), Order::Ascending, SCAN_BATCH_SIZE)?;
        numbers.extend(rows.iter().map(|(key, _)| tables::PracticeItems.parts(key).1));
        match rows.last() {
            Some((last, _)) if rows.len() == SCAN_BATCH_SIZE => after = Some(last.clone()),
            _ => break,
        }
    }
    if numbers.is_empty() {
        return Ok(Vec::new());
    }
    let first = draw.below(numbers.len());
    numbers.rotate_left(first);
    let mut items = Vec::new();
    for number in numbers {
        items.extend(bank::read(store, course_id, number)?.filter(&is_eligible));
        if items.len() == MAX_CANDIDATES {
            break;
        }
    }
    Ok(items)
}

/// The data about a student and a topic that is needed to choose a question.
struct TopicState {
    skill: Skill,
    topic: Topic,
    answered_at_ms: Option<i64>,
    /// The adjustment to the student's level in this topic, based on their assignment results. In millionths.
    shift: i64,
}

/// Returns the question that the mastery model rates as most suitable for the student.
fn best_item(
    tx: &Tx<'_, '_>,
    course_id: &CourseId,
    user_id: &UserId,
    mut items: Vec<ItemRecord>,
    after_miss: bool,
) -> Result<Option<ItemRecord>> {
    for item in &mut items {
        item.topics = bank::mastery_topics(&*tx.store, &item.topics)?;
    }

    let coursework = Coursework::read(&tx.view(), course_id, user_id)?;
    let learner: LearnerRecord = tx.store.get(tables::Learners, (course_id, user_id))?.unwrap_or_default();
    let learner = beliefs::learner(&learner);
    let mut topic_states: BTreeMap<String, TopicState> = BTreeMap::new();
    for topic in items.iter().flat_map(|item| &item.topics) {
        if !topic_states.contains_key(topic) {
            let skill = tx.store.get(tables::Skills, (course_id, user_id, topic))?;
            let topic_record = tx.store.get(tables::Topics, (course_id, topic))?;
            let answered_at_ms = skill.as_ref().map(|skill| skill.answered_at_ms);
            let record = skill.unwrap_or_else(|| views::empty_skill(topic));
            let (skill, shift) = (beliefs::skill(&record), coursework.shift(&record));
            let topic_beliefs = beliefs::topic(&topic_record.unwrap_or_default());
            topic_states.insert(topic.clone(), TopicState { skill, topic: topic_beliefs, answered_at_ms, shift });
        }
    }
    let mut rated = Vec::new();
    for item in &items {
        let belief = tx.store.get(tables::ItemBeliefs, &item.item_id)?;
        let states: Vec<&TopicState> = item.topics.iter().filter_map(|topic| topic_states.get(topic)).collect();
        let topics: Vec<(&Skill, &Topic)> = states.iter().map(|state| (&state.skill, &state.topic)).collect();
        // Leave out the chance of a lucky guess: only the probability that the student knows the answer matters.
        let p = mastery::predict(&learner, &topics, &beliefs::item(belief.as_ref(), item.difficulty), None);
        let shift = states.iter().map(|state| state.shift).min().unwrap_or(0);
        rated.push(Candidate {
            id: &item.item_id,
            p: Fixed::from_millionths(p.millionths() + shift),
            variance: topics.iter().map(|(skill, _)| skill.proficiency.variance).max().unwrap_or(Fixed::ZERO),
            item_seen_ms: quiz_evidence::last_seen_ms(tx, user_id, &item.item_id)?,
            topic_seen_ms: states.iter().filter_map(|state| state.answered_at_ms).min(),
        });
    }
    let params = if after_miss { SelectionParams::after_miss(tx.now_ms()) } else { SelectionParams::new(tx.now_ms()) };
    let best = mastery::next_item(&params, rated).map(str::to_owned);
    Ok(items.into_iter().find(|item| Some(&item.item_id) == best.as_ref()))
}

fn to_attempt_question(asked: &PracticeRecord) -> AttemptQuestionRecord {
    AttemptQuestionRecord { order: asked.order.clone(), ..AttemptQuestionRecord::default() }
}

/// Returns the question as shown to the student, without the correct answer.
fn to_proto(store: &dyn Store, asked: &PracticeRecord) -> StoreResult<v1::PracticeQuestion> {
    let ItemContent { kind, prompt, options, topics, difficulty, case_sensitive, .. } =
        bank::version(store, &asked.item_id, asked.version)?;
    let option = |position: &u32| options.get((*position as usize).checked_sub(1)?).map(|option| option.text.clone());
    Ok(v1::PracticeQuestion {
        number: asked.number,
        question: Some(v1::Question {
            number: 1,
            kind,
            prompt,
            options: asked.order.iter().filter_map(option).collect(),
            case_sensitive,
            ..v1::Question::default()
        }),
        topics: bank::mastery_topics(store, &topics)?,
        seen_before: asked.seen_before,
        difficulty: if store.is_at_least(levels::ADAPTIVE_TUTOR)? { difficulty } else { 0 },
        no_harder: (1..=asked.missed_difficulty).contains(&difficulty),
        ..v1::PracticeQuestion::default()
    })
}
