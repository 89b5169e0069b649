//! Quiz attempts: starting one, saving answers, submitting it, and reading attempts.
//!
//! Attempts are timed by cluster time only. An attempt ends when the student submits it, or when its time runs out. In
//! the second case, the saved answers are submitted (`closing/`), even if the client has disconnected.

use std::collections::BTreeSet;
use std::sync::Arc;

use lectern_proto::internal::v1::{AssignmentRecord, AttemptQuestionRecord, ItemRecord, QuizAttemptRecord};
use lectern_proto::v1::{self, EventKind, ItemKind, QuizAttemptState};

use crate::access::prelude::*;
use crate::records::quizzes::draw::Draw;
use crate::records::quizzes::quiz::Pools;
use crate::records::quizzes::{attempt, bank, quiz, results, time};
use crate::records::submission::resolve_user;
use crate::records::{admission, dates, late_terms, timed};
use crate::rules::quizzes::{attempt_record, closing, completion, reserve};
use crate::rules::{late_cost, starter_versions};
use crate::store::refusal::{Refusal, check_revision};

/// Starts a new attempt, or resumes the attempt in progress.
pub(crate) fn start_quiz_attempt(
    tx: &mut Tx<'_, '_>,
    request: &v1::StartQuizAttemptRequest,
) -> Result<v1::StartQuizAttemptResponse> {
    let access = tx.course(&request.course, Role::Student)?;
    let assignment = quiz::open_with_clock(&*tx.store, &access, &request.assignment)?;
    if timed::is_timed(&assignment) {
        return start_timed(tx, &access, &assignment, request);
    }

    let user_id = tx.actor.user_id().to_owned();
    let latest = attempt::latest(&*tx.store, assignment.id(), &user_id)?;
    let used = latest.as_ref().map_or(0, |latest| latest.attempt);
    if latest.as_ref().is_some_and(|latest| latest.bars_attempts) {
        return refuse(because::attempts_barred(&assignment.slug).with("used", used).with("allowed", used));
    }
    if let Some(open) = latest.filter(attempt::is_in_progress) {
        let ends_at_ms = time::ends_at(&*tx.store, &access.course, &assignment, &open)?;
        if !time::is_over(ends_at_ms, tx.now_ms()) {
            let attempt = open.attempt;
            return Ok(v1::StartQuizAttemptResponse { attempt, resumed: true, ends_at_ms, now_ms: tx.now_ms() });
        }
        completion::complete(tx, &access.course, &assignment, open, ends_at_ms)?;
    }
    let dates = dates::effective(&*tx.store, &access.course, &assignment, &user_id)?;
    require_quiz_open(&assignment, &dates, tx.now_ms())?;
    admission::require(&*tx.store, &assignment, &user_id)?;
    require_attempts_left(&assignment, &dates, used)?;
    late_terms::require_retake_paid(&*tx.store, &assignment, &user_id)?;
    late_cost::require_lateness_paid(&tx.view(), &access.course, &assignment, &user_id, tx.now_ms())?;
    let slug = &assignment.slug;
    let quiz = quiz::read_shared(&*tx.store, &assignment)?.unwrap_or_default();
    let Some(quiz_settings) = &quiz.settings else {
        return refuse(because::quiz_is_empty(&slug));
    };
    if quiz_settings.access_code != request.access_code.trim() {
        return refuse(because::wrong_access_code(&slug));
    }

    let pools = Pools::of(tx.store.reader_of(Table::Items), assignment.course_id(), &quiz_settings.entries)?;
    let draw = Draw::new(&*tx.store, &tx.context, assignment.id(), &user_id, used + 1)?;
    let questions = draw_questions(&*tx.store, &assignment, quiz_settings, &pools, draw)?;
    reserve::reserve_questions(tx, &quiz, &pools, &questions)?;
    let attempt = QuizAttemptRecord {
        course_id: assignment.course_id.clone(),
        assignment_id: assignment.assignment_id.clone(),
        attempt: used + 1,
        continuations: attempt::continuations(&*tx.store, &assignment, &user_id)?,
        state: QuizAttemptState::InProgress.into(),
        started_at_ms: tx.now_ms(),
        time_limit_seconds: quiz_settings.time_limit_seconds,
        exam: quiz_settings.exam,
        points_possible: questions.iter().map(|question| question.points).sum(),
        questions,
        user_id: user_id.into(),
        ..QuizAttemptRecord::default()
    };
    let ends_at_ms = closing::start_clock(tx, &access.course, &assignment, &attempt)?;
    Ok(v1::StartQuizAttemptResponse { attempt: attempt.attempt, resumed: false, ends_at_ms, now_ms: tx.now_ms() })
}

/// Starts the caller's clock in a timed assignment. If it is running already, no access code is needed.
fn start_timed(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    request: &v1::StartQuizAttemptRequest,
) -> Result<v1::StartQuizAttemptResponse> {
    let slug = &assignment.slug;
    if !request.timed_assignment {
        return refuse(because::timed_is_not_a_quiz(&slug));
    }

    let now_ms = tx.now_ms();
    let user_id = tx.actor.user_id().to_owned();
    let dates = dates::effective(&*tx.store, &access.course, assignment, &user_id)?;
    if let Some(clock) = timed::clock(&*tx.store, assignment, &user_id)? {
        let ends_at_ms = dates.lock_at_ms;
        if !attempt::is_in_progress(&clock) || dates.is_past_lock(now_ms) {
            let ended_ms = ends_at_ms.unwrap_or(now_ms);
            return refuse(because::timed_is_over(&slug, &dates::rfc3339(ended_ms)).with("ended_at_ms", ended_ms));
        }
        return Ok(v1::StartQuizAttemptResponse { attempt: clock.attempt, resumed: true, ends_at_ms, now_ms });
    }

    require_quiz_open(assignment, &dates, now_ms)?;
    admission::require(&*tx.store, assignment, &user_id)?;
    let settings = assignment.settings.clone().unwrap_or_default();
    if !settings.access_code.is_empty() && settings.access_code != request.access_code.trim() {
        return refuse(because::wrong_access_code(&slug));
    }

    // The whole class fetches the starter files next, and this saves a write for each student.
    starter_versions::mark_fetched(tx, assignment, &user_id)?;

    let clock = QuizAttemptRecord {
        course_id: assignment.course_id.clone(),
        assignment_id: assignment.assignment_id.clone(),
        user_id: user_id.into(),
        attempt: 1,
        state: QuizAttemptState::InProgress.into(),
        started_at_ms: now_ms,
        time_limit_seconds: settings.time_limit_seconds,
        exam: settings.exam,
        ..QuizAttemptRecord::default()
    };
    let ends_at_ms = closing::start_clock(tx, &access.course, assignment, &clock)?;
    Ok(v1::StartQuizAttemptResponse { attempt: clock.attempt, resumed: false, ends_at_ms, now_ms })
}

/// Saves the answer to one question of an attempt in progress.
pub(crate) fn save_answer(tx: &mut Tx<'_, '_>, request: &v1::SaveAnswerRequest) -> Result<v1::SaveAnswerResponse> {
    let access = tx.course(&request.course, Role::Student)?;
    let assignment = quiz::open(&*tx.store, &access, &request.assignment)?;
    let mut attempt = own_attempt(tx, &assignment, request.attempt)?;
    let ends_at_ms = time::ends_at(&*tx.store, &access.course, &assignment, &attempt)?;
    if !attempt::is_in_progress(&attempt) || time::is_over(ends_at_ms, tx.now_ms()) {
        return Err(attempt_ended_refusal(&assignment, &attempt, ends_at_ms).into());
    }
    let now_ms = tx.now_ms();
    let Some(question) = (request.number as usize).checked_sub(1).and_then(|index| attempt.questions.get_mut(index))
    else {
        return Err(because::no_question_in_attempt(&attempt.attempt, &request.number).into());
    };
    check_revision(request.base_revision, question.revision, || Ok(because::answered_elsewhere(&request.number)))?;
    let answer = request.answer.clone().unwrap_or_default();
    let kind = bank::with_version(&*tx.store, &question.item_id, question.version, v1::ItemContent::kind)?;
    attempt::check_answer(kind, question, &answer)?;
    question.answer = Some(answer);
    question.revision += 1;
    question.saved_at_ms = Some(now_ms);
    let revision = question.revision;
    attempt_record::put(tx, &attempt);
    tx.event(EventKind::Quiz, attempt.course_id(), &attempt.assignment_id, Audience::User(attempt.user_id.clone()));
    Ok(v1::SaveAnswerResponse { revision, saved_at_ms: now_ms, ends_at_ms })
}

/// Submits an attempt, or stops the clock of a timed assignment. Doing so again returns the same result.
pub(crate) fn finish_quiz_attempt(
    tx: &mut Tx<'_, '_>,
    request: &v1::FinishQuizAttemptRequest,
) -> Result<v1::FinishQuizAttemptResponse> {
    let access = tx.course(&request.course, Role::Student)?;
    let assignment = quiz::open_with_clock(&*tx.store, &access, &request.assignment)?;
    let mut attempt = own_attempt(tx, &assignment, request.attempt)?;
    if attempt::is_in_progress(&attempt) {
        let ends_at_ms = time::ends_at(&*tx.store, &access.course, &assignment, &attempt)?;
        attempt = completion::complete(tx, &access.course, &assignment, attempt, ends_at_ms)?;
    }
    let shown = results::summary(&tx.view(), &access, &assignment, &attempt)?;
    Ok(v1::FinishQuizAttemptResponse { attempt: Some(shown) })
}

/// Returns an attempt with its questions, omitting anything that the caller may not see.
pub fn get_quiz_attempt(view: &View<'_>, request: &v1::GetQuizAttemptRequest) -> Result<v1::GetQuizAttemptResponse> {
    let access = CourseAccess::open_own(view.store, view.actor, &request.course)?;
    let assignment = quiz::open(view.store, &access, &request.assignment)?;
    let user_id = resolve_user(view, &access, &request.user)?;
    let found = match request.attempt {
        0 => attempt::latest(view.store, assignment.id(), &user_id)?,
        attempt => view.store.get(tables::QuizAttempts, (assignment.id(), &user_id, attempt))?,
    };
    let Some(attempt) = found else {
        return Err(because::no_quiz_attempt(&assignment.slug).into());
    };
    let attempt = Some(results::with_questions(view, &access, &assignment, &attempt)?);
    Ok(v1::GetQuizAttemptResponse { attempt, now_ms: view.now_ms })
}

/// Lists attempts, ordered by student and without their questions. Staff get the attempts of the students they oversee,
/// and students get their own.
pub fn list_quiz_attempts(
    view: &View<'_>,
    request: &v1::ListQuizAttemptsRequest,
) -> Result<v1::ListQuizAttemptsResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let assignment = quiz::open(view.store, &access, &request.assignment)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let prefix = if access.is_staff() {
        tables::QuizAttempts.prefix(assignment.id())
    } else {
        tables::QuizAttempts.prefix((assignment.id(), view.actor.user_id()))
    };
    let rows = (Table::QuizAttempts, &*prefix, Order::Ascending);
    let (attempts, next_page_token) = paging::scan(view.store, rows, &page, |attempt: QuizAttemptRecord| {
        if access.is_staff() && !access.oversees(view.store, attempt.user_id())? {
            return Ok(None);
        }
        results::summary(view, &access, &assignment, &attempt).map(Some)
    })?;
    Ok(v1::ListQuizAttemptsResponse { attempts, next_page_token })
}

fn own_attempt(tx: &Tx<'_, '_>, assignment: &AssignmentRecord, attempt: u32) -> Result<QuizAttemptRecord> {
    let key = (assignment.id(), tx.actor.user_id(), attempt);
    tx.store
        .get(tables::QuizAttempts, key)?
        .ok_or_else(|| because::no_attempt_to_answer(&attempt, &assignment.slug).into())
}

fn attempt_ended_refusal(
    assignment: &AssignmentRecord,
    attempt: &QuizAttemptRecord,
    ends_at_ms: Option<i64>,
) -> Refusal {
    let (slug, number) = (&assignment.slug, attempt.attempt);
    let ended = attempt.completed_at_ms.or(ends_at_ms).unwrap_or(attempt.started_at_ms);
    let at = dates::rfc3339(ended);
    let timed_out = attempt::is_in_progress(attempt) || attempt.timed_out;
    let make_refusal = if timed_out { because::attempt_timed_out } else { because::attempt_submitted };
    make_refusal(&number, &slug, &at).with("ended_at_ms", ended)
}

fn require_quiz_open(assignment: &AssignmentRecord, dates: &dates::EffectiveDates, now_ms: i64) -> Result<()> {
    let slug = &assignment.slug;
    if !dates.is_unlocked(now_ms) {
        let unlock = dates.unlock_at_ms.unwrap_or_default();
        return Err(because::quiz_not_open(&slug, &dates::rfc3339(unlock)).with("unlock_at_ms", unlock).into());
    }
    if dates.is_past_lock(now_ms) {
        let lock = dates.lock_at_ms.unwrap_or_default();
        return Err(because::quiz_closed(&slug, &dates::rfc3339(lock)).with("lock_at_ms", lock).into());
    }
    Ok(())
}

fn require_attempts_left(assignment: &AssignmentRecord, dates: &dates::EffectiveDates, used: u32) -> Result<()> {
    if used as usize >= limits::QUIZ_ATTEMPTS {
        return refuse(because::too_many_quiz_attempts(&assignment.slug, &used));
    }
    let allowed = dates.allowed_attempts(&assignment.settings.clone().unwrap_or_default());
    if allowed == 0 || used < allowed {
        return Ok(());
    }
    let refusal = because::no_attempts_left(&used, &allowed, &assignment.slug);
    Err(refusal.with("used", used).with("allowed", allowed).into())
}

/// Selects the questions for a new attempt, and shuffles questions and options if required.
fn draw_questions(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    quiz_settings: &v1::QuizSettings,
    pools: &Pools,
    mut draw: Draw,
) -> Result<Vec<AttemptQuestionRecord>> {
    let mut asked: BTreeSet<u32> = quiz_settings.entries.iter().map(|entry| entry.item).collect();
    let mut questions = Vec::new();
    for (entry, in_pool) in quiz_settings.entries.iter().zip(&pools.0) {
        let mut numbers = vec![entry.item];
        if let Some(pool) = &entry.pool {
            let unasked = in_pool.iter().copied().filter(|number| !asked.contains(number)).collect();
            numbers = draw.choose(unasked, pool.draw as usize);
            if numbers.len() < pool.draw as usize {
                return refuse(because::cannot_draw_questions(&assignment.slug));
            }
        }

        for number in numbers {
            let item: Option<Arc<ItemRecord>> = store.get_shared(tables::Items, (assignment.course_id(), number))?;
            let Some(item) = item else { continue };
            asked.insert(number);

            let outline = |it: &v1::ItemContent| (it.kind(), it.options.len(), it.topics.clone());
            let (kind, options, topics) = bank::with_version(store, &item.item_id, item.version, outline)?;
            let mut order: Vec<u32> = (1..).take(options).collect();
            if quiz_settings.shuffle_options || kind == ItemKind::Ordering {
                draw.shuffle(&mut order);
            }
            questions.push(AttemptQuestionRecord {
                item_id: item.item_id.clone(),
                item: number,
                version: item.version,
                topics,
                points: entry.points,
                order,
                ..AttemptQuestionRecord::default()
            });
        }
    }
    if quiz_settings.shuffle_questions {
        draw.shuffle(&mut questions);
    }
    Ok(questions)
}

#[cfg(test)]
mod tests;
