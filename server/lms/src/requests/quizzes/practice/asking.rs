//! Practice: the next question for a student, and their answer.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{AttemptQuestionRecord, ItemRecord, LearnerRecord, PracticeRecord};
use lectern_proto::v1::{self, ItemContent, ItemKind};

use crate::access::actor::{CourseAccess, Role};
use crate::access::context::Tx;
use crate::records::mastery::{self, Candidate, Choice, Fixed, Skill, Topic};
use crate::records::quizzes::draw::Draw;
use crate::records::quizzes::reserved_items::HeldBack;
use crate::records::quizzes::{attempt, bank, beliefs, results, score};
use crate::requests::quizzes::content;
use crate::requests::quizzes::practice::views;
use crate::rules::quizzes::learning::{self, First};
use crate::rules::quizzes::{exams, quiz_evidence};
use crate::store::keys::{ID_BYTES, key1, key2, key3};
use crate::store::refusal::{Result, refuse};
use crate::store::words::because;
use crate::store::{Order, Store, StoreExt, StoreResult, levels, tables};

/// Items among which the best is looked for.
const CANDIDATES: usize = 60;
/// Released items of a course are read in portions of this many.
const PORTION: usize = 100;

/// Gives the student the question that is best for them now, or the one that waits for their answer.
pub(crate) fn practise(tx: &mut Tx<'_, '_>, request: &v1::PractiseRequest) -> Result<v1::PractiseResponse> {
    let access = open(tx, &request.course)?;
    let user_id = tx.actor.user_id().to_owned();
    let topic = if request.topic.trim().is_empty() { String::new() } else { content::topic(&request.topic)? };
    quiz_evidence::catch_up(tx, &user_id)?;
    let key = key2(&access.course.course_id, &user_id);
    let before = tx.store.record(tables::Practice, &key)?;
    let held = HeldBack::read(&tx.view(), &access.course)?;
    // One that a person marks may have been released before it became such a question.
    let may_be_asked = |item: &ItemRecord| {
        item.practice && !item.archived && item.kind() != ItemKind::Essay && held.by(item).is_none()
    };
    if let Some(open) = before.as_ref().filter(|before| !before.done) {
        let item = bank::read(&*tx.store, &access.course.course_id, open.item)?;
        if item.is_some_and(|item| may_be_asked(&item) && bank::is_of(&item, &topic, 0)) {
            return Ok(v1::PractiseResponse { question: Some(shown(&*tx.store, open)?) });
        }
    }
    let number = before.map_or(0, |before| before.number) + 1;
    let mut draw = Draw::new(&*tx.store, &tx.context, &access.course.course_id, &user_id, number)?;
    let items = candidates(&*tx.store, &access.course.course_id, &mut draw, |item| {
        may_be_asked(item) && bank::is_of(item, &topic, 0)
    })?;
    let Some(item) = best(tx, &access.course.course_id, &user_id, items)? else {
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
        seen_before: quiz_evidence::seen(tx, &user_id, &item.item_id)?.is_some(),
        item_id: item.item_id,
    };
    tx.put(tables::Practice, key, &record);
    Ok(v1::PractiseResponse { question: Some(shown(&*tx.store, &record)?) })
}

/// Marks the answer to the question that waits, learns from it if it is the first one, and tells what is right.
pub(crate) fn answer_practice(
    tx: &mut Tx<'_, '_>,
    request: &v1::AnswerPracticeRequest,
) -> Result<v1::AnswerPracticeResponse> {
    let access = open(tx, &request.course)?;
    let (course_id, user_id) = (access.course.course_id.clone(), tx.actor.user_id().to_owned());
    let key = key2(&course_id, &user_id);
    let asked = tx.store.record(tables::Practice, &key)?;
    let Some(asked) = asked.filter(|asked| asked.number == request.number && !asked.done) else {
        return refuse(because::practice_not_waiting(&request.number));
    };
    let item = bank::read(&*tx.store, &course_id, asked.item)?;
    let held = HeldBack::read(&tx.view(), &access.course)?;
    if item.is_none_or(|item| item.archived || !item.practice || held.by(&item).is_some()) {
        return refuse(because::practice_withdrawn());
    }
    let content = bank::version(&*tx.store, &asked.item_id, asked.version)?;
    let answer = request.answer.clone().unwrap_or_default();
    let mut question = question(&asked);
    attempt::check_answer(content.kind(), &question, &answer)?;
    let is_answered = score::is_answered(Some(&answer));
    question.answer = Some(answer.clone());
    let typed = score::Typed { text: &answer.text, with_lookalikes: levels::has_typed_answers(&*tx.store)? };
    let mark = score::mark(&content, &score::places(&question), typed, 0, &[]);
    question.right = mark.right;
    let seen = quiz_evidence::see(tx, &user_id, &asked.item_id)?;
    let counted = is_answered && seen.is_none();
    if counted {
        learning::learn(tx, &course_id, &user_id, &[First::new(&asked.item_id, &content, mark.right)])?;
    }
    tx.put(tables::Practice, key, &PracticeRecord { done: true, ..asked });
    let topics = content.topics.iter().map(|topic| views::in_topic(&*tx.store, &course_id, &user_id, topic));
    let topics = topics.collect::<StoreResult<Vec<_>>>()?;
    Ok(v1::AnswerPracticeResponse { result: Some(results::result(&content, &question, true)), counted, topics })
}

fn open(tx: &Tx<'_, '_>, course: &str) -> Result<CourseAccess> {
    let access = tx.course(course, Role::Student)?;
    exams::require_none(&*tx.store, tx.actor.user_id())?;
    Ok(access)
}

/// Released items that fit, from a place on that is drawn: where there are many, it is not always the same ones.
fn candidates(
    store: &dyn Store,
    course_id: &str,
    draw: &mut Draw,
    fits: impl Fn(&ItemRecord) -> bool,
) -> StoreResult<Vec<ItemRecord>> {
    let mut numbers = Vec::new();
    let mut after: Option<Vec<u8>> = None;
    loop {
        let rows =
            store.prefix(tables::PracticeItems, &key1(course_id), after.as_deref(), Order::Ascending, PORTION)?;
        numbers.extend(rows.iter().filter_map(|(key, _)| Some(u32::from_be_bytes(key[ID_BYTES..].try_into().ok()?))));
        match rows.last() {
            Some((last, _)) if rows.len() == PORTION => after = Some(last.clone()),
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
        items.extend(bank::read(store, course_id, number)?.filter(&fits));
        if items.len() == CANDIDATES {
            break;
        }
    }
    Ok(items)
}

/// A student in a topic, as the choice needs it.
struct Known {
    skill: Skill,
    topic: Topic,
    answered_at_ms: Option<i64>,
}

/// Returns the item that is best for a student now.
fn best(tx: &Tx<'_, '_>, course_id: &str, user_id: &str, items: Vec<ItemRecord>) -> StoreResult<Option<ItemRecord>> {
    let learner: LearnerRecord = tx.store.record(tables::Learners, &key2(course_id, user_id))?.unwrap_or_default();
    let learner = beliefs::learner(&learner);
    let mut known: BTreeMap<String, Known> = BTreeMap::new();
    for topic in items.iter().flat_map(|item| &item.topics) {
        if !known.contains_key(topic) {
            let skill = tx.store.record(tables::Skills, &key3(course_id, user_id, topic))?;
            let of_course = tx.store.record(tables::Topics, &key2(course_id, topic))?;
            let answered_at_ms = skill.as_ref().map(|skill| skill.answered_at_ms);
            let skill = beliefs::skill(&skill.unwrap_or_default());
            let place = Known { skill, topic: beliefs::topic(&of_course.unwrap_or_default()), answered_at_ms };
            known.insert(topic.clone(), place);
        }
    }
    let mut rated = Vec::new();
    for item in &items {
        let belief = tx.store.record(tables::ItemBeliefs, &key1(&item.item_id))?;
        let places: Vec<&Known> = item.topics.iter().filter_map(|topic| known.get(topic)).collect();
        let topics: Vec<(&Skill, &Topic)> = places.iter().map(|place| (&place.skill, &place.topic)).collect();
        rated.push(Candidate {
            id: &item.item_id,
            // Guessing teaches nothing: what counts is whether they know it.
            p: mastery::predict(&learner, &topics, &beliefs::item(belief.as_ref(), item.difficulty), None),
            variance: topics.iter().map(|(skill, _)| skill.proficiency.variance).max().unwrap_or(Fixed::ZERO),
            item_seen_ms: quiz_evidence::seen(tx, user_id, &item.item_id)?,
            topic_seen_ms: places.iter().filter_map(|place| place.answered_at_ms).min(),
        });
    }
    let best = mastery::next_item(&Choice::usual(tx.now_ms()), rated).map(str::to_owned);
    Ok(items.into_iter().find(|item| Some(&item.item_id) == best.as_ref()))
}

fn question(asked: &PracticeRecord) -> AttemptQuestionRecord {
    AttemptQuestionRecord { order: asked.order.clone(), ..AttemptQuestionRecord::default() }
}

/// Returns the question as its student sees it: nothing of what is right.
fn shown(store: &dyn Store, asked: &PracticeRecord) -> StoreResult<v1::PracticeQuestion> {
    let ItemContent { kind, prompt, options, topics, .. } = bank::version(store, &asked.item_id, asked.version)?;
    let option = |place: &u32| options.get((*place as usize).checked_sub(1)?).map(|option| option.text.clone());
    Ok(v1::PracticeQuestion {
        number: asked.number,
        question: Some(v1::Question {
            number: 1,
            kind,
            prompt,
            options: asked.order.iter().filter_map(option).collect(),
            ..v1::Question::default()
        }),
        topics,
        seen_before: asked.seen_before,
    })
}
