//! Sets and reads a quiz's questions and settings.

use std::collections::BTreeSet;

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, QuizRecord, Words};
use lectern_proto::v1::{self, EventKind, ItemPool, KeepScore, QuizEntry, QuizSettings, ResultsWhen};

use crate::access::prelude::*;
use crate::records::quizzes::quiz::{self, Pools};
use crate::records::quizzes::{attempt, bank, time};
use crate::records::{assignment, dates, extension};
use crate::requests::coursework::assignments;
use crate::requests::quizzes::content;
use crate::rules::quizzes::closing;
use crate::rules::{audit, settle, unknown_fields};
use crate::store::phrases;
use crate::store::phrases::{audit_messages, names};
use crate::store::refusal::check_revision;

/// The maximum number of questions in one attempt.
const MAX_QUESTIONS: usize = 200;
/// The longest allowed time limit (one week).
const MAX_TIME_LIMIT_SECONDS: u32 = 7 * 24 * 60 * 60;

/// Sets a quiz's questions and settings, and updates the assignment's points to the total of the questions.
pub(crate) fn set_quiz(tx: &mut Tx<'_, '_>, request: &v1::SetQuizRequest) -> Result<v1::SetQuizResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    let mut assignment = quiz::open(&*tx.store, &access, &request.assignment)?;
    let before = quiz::read(&*tx.store, &assignment)?;
    let revision = before.as_ref().map_or(0, |before| before.revision);
    check_revision(request.base_revision, revision, || Ok(because::quiz_changed(&assignment.slug, &revision)))?;
    let stored = before.as_ref().and_then(|before| before.settings.as_ref());
    let settings = unknown_fields::keep(tx, &request.settings.clone().unwrap_or_default(), stored)?;
    let settings = validate_settings(&*tx.store, &access, settings)?;
    let possible = total_points(&settings);
    validate::points(&names::points_of_all_questions(), possible)?;
    require_same_points(&*tx.store, &assignment, possible)?;
    let old = before.clone().unwrap_or_default();
    audit::Entry::new(access.course.id(), "quiz.set", &format!("{}/{}", access.course.slug, assignment.slug))
        .before(&stored.map_or_default(audit_text))
        .after(&audit_text(&settings))
        .reason(&reason)
        .write(tx);
    if old.settings.as_ref().is_some_and(|old| old.keep() != settings.keep()) {
        settle::rules_changed(tx, assignment.course_id(), vec![assignment.assignment_id.clone()], None)?;
    }
    let record = QuizRecord {
        course_id: assignment.course_id.clone(),
        assignment_id: assignment.assignment_id.clone(),
        settings: Some(settings),
        revision: revision + 1,
        regrades: old.regrades,
        asked: old.asked,
    };
    tx.put(tables::Quizzes, (record.course_id(), record.assignment_id()), &record);
    if assignment::points_possible(&assignment) != possible {
        settle::rules_changed(tx, assignment.course_id(), vec![assignment.assignment_id.clone()], None)?;
        assignment.settings.get_or_insert_default().points_possible = possible;
        assignment.revision += 1;
        tx.put(tables::Assignments, (assignment.course_id(), assignment.id()), &assignment);
    }
    // Recheck the deadlines of attempts in progress, because those students may now have more time.
    closing::reschedule(tx, &access.course, &assignment, None)?;
    let audience = if assignment::is_published(&assignment) { Audience::Course } else { Audience::Staff };
    for kind in [EventKind::Quiz, EventKind::Assignment] {
        tx.event(kind, record.course_id(), &record.assignment_id, audience.clone());
    }
    Ok(v1::SetQuizResponse { revision: record.revision, points_possible: possible })
}

/// Returns a quiz, with the caller's own attempts.
pub fn get_quiz(view: &View<'_>, request: &v1::GetQuizRequest) -> Result<v1::GetQuizResponse> {
    let access = CourseAccess::open_own(view.store, view.actor, &request.course)?;
    let assignment = quiz::open(view.store, &access, &request.assignment)?;
    let record = quiz::read(view.store, &assignment)?.unwrap_or_default();
    let settings = record.settings.unwrap_or_default();
    let user_id = view.actor.user_id();
    let overrides = extension::in_effect(view.store, &assignment, user_id)?;
    let dates = dates::with_override(view.store, &access.course, &assignment, &overrides)?;
    let allowed_attempts = assignment.settings.as_ref().map_or(0, |settings| dates.allowed_attempts(settings));
    let barred_after = attempt::barred_after(view.store, assignment.id(), user_id)?;
    let next_attempt = if access.is_student() {
        Some(time::dates_of_new_attempt(view.store, &access.course, &assignment, user_id, view.now_ms)?)
    } else {
        None
    };

    let staff = access.is_staff();
    let quiz = v1::Quiz {
        assignment_id: assignment.assignment_id.clone(),
        course_slug: access.course.slug.clone(),
        slug: assignment.slug.clone(),
        title: assignment::title(&assignment).into(),
        revision: record.revision,
        questions: count_questions(&settings),
        points_possible: assignment::points_possible(&assignment),
        time_limit_seconds: extended_time_limit(settings.time_limit_seconds, overrides.extra_seconds),
        lock_at_ms: dates.lock_at_ms,
        allowed_attempts: barred_after.unwrap_or(allowed_attempts),
        keep: settings.keep,
        scores: settings.scores,
        answers: settings.answers,
        exam: settings.exam,
        needs_access_code: !settings.access_code.is_empty(),
        regrades: if staff { record.regrades } else { Vec::new() },
        settings: staff.then_some(settings),
        barred: barred_after.is_some(),
        next_attempt,
    };
    let attempts = if access.is_student() { attempt::own(view, &access, &assignment)? } else { Vec::new() };

    let mut response = v1::GetQuizResponse { quiz: Some(quiz), attempts, now_ms: view.now_ms, assignment: None };
    if request.with_assignment {
        let request =
            v1::GetAssignmentRequest { course: request.course.clone(), assignment: request.assignment.clone() };
        response.assignment = assignments::get_assignment(view, &request)?.assignment;
    }
    Ok(response)
}

/// Adds a student's extra time to a time limit. A limit of 0 means unlimited and stays 0.
pub(crate) fn extended_time_limit(time_limit_seconds: u32, extra_seconds: u32) -> u32 {
    if time_limit_seconds == 0 { 0 } else { time_limit_seconds.saturating_add(extra_seconds) }
}

fn count_questions(settings: &QuizSettings) -> u32 {
    settings.entries.iter().map(|entry| entry.pool.as_ref().map_or(1, |pool| pool.draw)).sum()
}

fn total_points(settings: &QuizSettings) -> i64 {
    let entry_points = |entry: &QuizEntry| entry.points * entry.pool.as_ref().map_or(1, |pool| i64::from(pool.draw));
    settings.entries.iter().map(entry_points).sum()
}

/// Validates quiz settings and returns them normalized for storage.
fn validate_settings(store: &dyn Store, access: &CourseAccess, mut settings: QuizSettings) -> Result<QuizSettings> {
    if settings.entries.is_empty() {
        return refuse(because::no_quiz_questions());
    }
    if settings.entries.len() > MAX_QUESTIONS {
        return refuse(because::too_many_questions(&MAX_QUESTIONS));
    }
    let mut singles = BTreeSet::new();
    for entry in &mut settings.entries {
        match &mut entry.pool {
            None => check_single(store, access, entry, &mut singles)?,
            Some(_) if entry.item != 0 => return refuse(because::question_or_pool()),
            Some(pool) => check_pool(pool, entry.points)?,
        }
    }
    if count_questions(&settings) as usize > MAX_QUESTIONS {
        return refuse(because::too_many_questions(&MAX_QUESTIONS));
    }
    check_draws(store, access, &settings, &singles)?;
    if settings.time_limit_seconds > MAX_TIME_LIMIT_SECONDS {
        return refuse(because::time_limit_too_long());
    }
    let enums_are_known = KeepScore::try_from(settings.keep).is_ok()
        && [settings.scores, settings.answers].into_iter().all(|when| ResultsWhen::try_from(when).is_ok());
    if !enums_are_known {
        return refuse(because::unknown_quiz_setting());
    }
    if settings.keep() == KeepScore::Unspecified {
        settings.set_keep(KeepScore::Highest);
    }
    settings.access_code = validate::optional_line("access_code", &settings.access_code)?;
    Ok(settings)
}

fn check_single(
    store: &dyn Store,
    access: &CourseAccess,
    entry: &mut QuizEntry,
    singles: &mut BTreeSet<u32>,
) -> Result<()> {
    let (number, course) = (entry.item, &access.course);
    let item = bank::read(store, course.id(), number)?;
    let Some(item) = item.filter(|item| !item.archived) else {
        return refuse(because::no_question_in_use(&course.slug, &number));
    };
    if !singles.insert(number) {
        return refuse(because::question_twice(&number));
    }
    if entry.points == 0 {
        entry.points = bank::version(store, &item.item_id, item.version)?.points;
    }
    validate::points("points", entry.points)
}

fn check_pool(pool: &mut ItemPool, points: i64) -> Result<()> {
    validate::points("points", points)?;
    if points == 0 {
        return refuse(because::no_pool_points());
    }
    if pool.draw == 0 || pool.draw as usize > MAX_QUESTIONS {
        return refuse(because::bad_pool_size(&MAX_QUESTIONS));
    }
    if !pool.topic.is_empty() {
        pool.topic = content::normalize_topic(&pool.topic)?;
    }
    let distinct: BTreeSet<u32> = pool.items.iter().copied().collect();
    if distinct.len() != pool.items.len() {
        return refuse(because::pool_names_twice());
    }
    Ok(())
}

/// Checks that every pool has enough questions to draw. Pools can share questions, so the check assumes the worst case:
/// earlier pools draw as many of the shared questions as possible.
fn check_draws(
    store: &dyn Store,
    access: &CourseAccess,
    settings: &QuizSettings,
    singles: &BTreeSet<u32>,
) -> Result<()> {
    let mut earlier_pools: Vec<(BTreeSet<u32>, usize)> = Vec::new();
    let pools = Pools::of(store, access.course.id(), &settings.entries)?;
    for (entry, numbers) in settings.entries.iter().zip(&pools.0) {
        let Some(pool) = &entry.pool else { continue };
        let available: BTreeSet<u32> = numbers.iter().copied().filter(|number| !singles.contains(number)).collect();
        let taken: usize =
            earlier_pools.iter().map(|(other, draw)| other.intersection(&available).count().min(*draw)).sum();
        let (left, draw) = (available.len().saturating_sub(taken), pool.draw as usize);
        if left < draw {
            return refuse(because::pool_too_small(&draw, &left));
        }
        earlier_pools.push((available, draw));
    }
    Ok(())
}

/// Rejects a change to the quiz's total points once any attempt has started, so that all attempts are worth the same.
/// The questions themselves may still change.
fn require_same_points(store: &dyn Store, assignment: &AssignmentRecord, possible: i64) -> Result<()> {
    let old_points = assignment::points_possible(assignment);
    if old_points == possible || !attempt::has_any(store, assignment.id())? {
        return Ok(());
    }
    let (slug, old_points, new_points) = (&assignment.slug, points::format(old_points), points::format(possible));
    refuse(because::points_are_fixed(&slug, &old_points, &new_points))
}

/// Describes quiz settings for the audit log, without revealing the access code.
fn audit_text(settings: &QuizSettings) -> Words {
    let mut parts = vec![
        audit_messages::quiz_questions(&count_questions(settings)),
        audit_messages::quiz_points(&points::format(total_points(settings))),
    ];
    if settings.time_limit_seconds > 0 {
        parts.push(audit_messages::quiz_seconds(&settings.time_limit_seconds));
    }
    parts.push(audit_messages::quiz_keeps(&keep_score_text(settings.keep())));
    parts.push(audit_messages::quiz_results(
        &results_when_text(settings.scores()),
        &results_when_text(settings.answers()),
    ));
    if settings.exam {
        parts.push(audit_messages::an_exam());
    }
    if !settings.access_code.is_empty() {
        parts.push(audit_messages::with_access_code());
    }
    phrases::joined(", ", parts)
}

fn keep_score_text(keep: KeepScore) -> Words {
    match keep {
        KeepScore::Unspecified | KeepScore::Highest => names::score_highest(),
        KeepScore::Latest => names::score_latest(),
        KeepScore::Average => names::score_average(),
    }
}

fn results_when_text(when: ResultsWhen) -> Words {
    match when {
        ResultsWhen::AfterAttempt => audit_messages::after_each_attempt(),
        ResultsWhen::AfterClose => audit_messages::after_closing(),
        ResultsWhen::Unspecified | ResultsWhen::Never => audit_messages::never(),
    }
}

#[cfg(test)]
mod tests;
