//! Asks a student's next practice question and scores their answer.

use lectern_proto::internal::v1::{
    AttemptQuestionRecord, CourseRecord, ItemRecord, LearnerRecord, PracticeRecord, RoundRecord,
};
use lectern_proto::v1::{self, ItemContent, PracticeRetry};

use crate::access::prelude::*;
use crate::records::mastery::UpdateScope;
use crate::records::quizzes::draw::Draw;
use crate::records::quizzes::practice::{Day, Family, Progress};
use crate::records::quizzes::reserved_items::ReservedItems;
use crate::records::quizzes::{attempt, bank, results, score};
use crate::requests::quizzes::content;
use crate::requests::quizzes::practice::{mistakes, rounds, views};
use crate::rules::quizzes::learning::{self, CountedAnswer};
use crate::rules::quizzes::{exams, quiz_evidence};

/// What a student who asks for a question gets.
pub(super) enum Next {
    /// The question that they haven't answered yet.
    Pending,
    Question(Box<Pick>),
    Nothing,
}

/// A newly picked question.
pub(super) struct Pick {
    pub(super) item: ItemRecord,
    pub(super) round: Option<RoundRecord>,
    pub(super) retry: PracticeRetry,
}

/// Returns the student's pending practice question if it is still eligible. Otherwise picks a new one.
pub(crate) fn practise(tx: &mut Tx<'_, '_>, request: &v1::PractiseRequest) -> Result<v1::PractiseResponse> {
    let course = open_for_practice(tx, &request.course)?.course;
    let user_id = tx.actor.user_id().to_owned();
    let topic = if request.topic.trim().is_empty() { String::new() } else { content::normalize_topic(&request.topic)? };
    quiz_evidence::apply_pending_lessons(tx, &user_id)?;

    let key = (course.id(), &*user_id);
    let before: Option<PracticeRecord> = tx.store.get(tables::Practice, key)?;
    let number = before.as_ref().map_or(1, |before| before.number + 1);
    let mut draw = Draw::new(&*tx.store, &tx.context, course.id(), &user_id, number)?;
    let next = rounds::next(&tx.view(), &course, &topic, before.as_ref(), &mut draw)?;

    let before = before.unwrap_or_default();
    let Pick { item, round, retry } = match next {
        Next::Question(pick) => *pick,
        Next::Pending => return Ok(v1::PractiseResponse { question: Some(to_proto(&tx.view(), &course, &before)?) }),
        Next::Nothing if topic.is_empty() => return refuse(because::nothing_to_practise(&course.slug)),
        Next::Nothing => return refuse(because::nothing_to_practise_on(&course.slug, &topic)),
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
        item_id: item.item_id,
        missed_difficulty: before.missed_difficulty,
        round,
        retry: retry.into(),
        ..PracticeRecord::default()
    };
    tx.put(tables::Practice, key, &record);
    Ok(v1::PractiseResponse { question: Some(to_proto(&tx.view(), &course, &record)?) })
}

/// Scores the answer to the pending practice question and returns the correct answer. Updates the student's mastery if
/// the answer counts.
pub(crate) fn answer_practice(
    tx: &mut Tx<'_, '_>,
    request: &v1::AnswerPracticeRequest,
) -> Result<v1::AnswerPracticeResponse> {
    let course = open_for_practice(tx, &request.course)?.course;
    let user_id = tx.actor.user_id().to_owned();
    let key = (course.id(), &*user_id);
    let asked: Option<PracticeRecord> = tx.store.get(tables::Practice, key)?;
    let Some(mut asked) = asked.filter(|asked| asked.number == request.number && !asked.done) else {
        return refuse(because::practice_not_waiting(&request.number));
    };
    let Some(item) = bank::read(&*tx.store, course.id(), asked.item)? else {
        return refuse(because::practice_withdrawn());
    };
    let reserved = ReservedItems::read(&tx.view(), &course)?;
    if !reserved.is_open(&*tx.store, &item)? {
        return refuse(because::practice_withdrawn());
    }

    let family = read_family(&tx.view(), &course, item)?;
    let content = asked_content(&*tx.store, &asked, &family)?;
    let question = mark(&asked, &content, request.answer.clone().unwrap_or_default())?;
    let is_answered = score::is_answered(question.answer.as_ref());

    let is_first = quiz_evidence::mark_seen(tx, &user_id, &asked.item_id)?.is_none();
    let counted = is_answered && family.counts(asked.item);
    if counted {
        let scope = if is_first { UpdateScope::All } else { UpdateScope::StudentOnly };
        let answer = CountedAnswer { scope, ..CountedAnswer::new(&asked.item_id, &content, question.right) };
        learning::learn(tx, course.id(), &user_id, &[answer])?;
    }
    if is_answered {
        mistakes::record(tx, &family, &asked, &content, &question)?;
    }

    rounds::record_answer(tx, &course, &family, &mut asked, question.right)?;
    asked.done = true;
    asked.missed_difficulty = if question.right { 0 } else { content.difficulty };
    tx.put(tables::Practice, key, &asked);

    let view = tx.view();
    let progress = Progress::read(&view, &course, &user_id)?;
    let topics = bank::mastery_topics(&content.topics);
    let mut response = v1::AnswerPracticeResponse {
        result: Some(results::result(&content, &question, true)),
        counted,
        topics: topics.iter().map(|topic| views::topic_mastery(&progress, topic)).collect::<StoreResult<_>>()?,
        ..Default::default()
    };
    if let Some(round) = &asked.round {
        response.round = Some(Box::new(rounds::to_proto(&progress, round)?));
        response.summary = rounds::summary(&view, &course, &reserved, &progress, round)?.map(Box::new);
    }
    Ok(response)
}

/// Validates and scores an answer.
fn mark(asked: &PracticeRecord, content: &ItemContent, answer: v1::Answer) -> Result<AttemptQuestionRecord> {
    let mut question = AttemptQuestionRecord { order: asked.order.clone(), ..AttemptQuestionRecord::default() };
    attempt::check_answer(content.kind(), &question, &answer)?;

    let text = answer.text.clone();
    question.answer = Some(answer);
    question.right = score::mark(content, &score::chosen_positions(&question), &text, 0, &[]).right;
    Ok(question)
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

fn read_family(view: &View<'_>, course: &CourseRecord, item: ItemRecord) -> StoreResult<Family> {
    let original = bank::original(view.store, &item)?.unwrap_or(item);
    Family::read(view.store, view.actor.user_id(), &original, &Day::at(view.now_ms, &course.time_zone))
}

/// Returns the version of the question that was asked. A variant gets its original's topics.
fn asked_content(store: &dyn Store, asked: &PracticeRecord, family: &Family) -> StoreResult<ItemContent> {
    let mut content = bank::version(store, &asked.item_id, asked.version)?;
    if content.variant_of != 0 {
        content.topics.clone_from(&family.original().topics);
    }
    Ok(content)
}

/// Returns the question as shown to the student, without the correct answer.
fn to_proto(view: &View<'_>, course: &CourseRecord, asked: &PracticeRecord) -> Result<v1::PracticeQuestion> {
    let store = view.store;
    let family = read_family(view, course, bank::read(store, course.id(), asked.item)?.unwrap_or_default())?;
    let ItemContent { kind, prompt, options, topics, difficulty, case_sensitive, .. } =
        asked_content(store, asked, &family)?;
    let round = match &asked.round {
        Some(round) => Some(Box::new(rounds::to_proto(&Progress::read(view, course, view.actor.user_id())?, round)?)),
        None => None,
    };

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
        topics: bank::mastery_topics(&topics),
        seen_before: !family.counts(asked.item),
        difficulty,
        no_harder: (1..=asked.missed_difficulty).contains(&difficulty),
        round,
        retry: asked.retry,
    })
}
