//! Regrading: changes how a quiz question is scored, and rescores all submitted attempts.
//!
//! The regrade is stored with the quiz, so it also applies to attempts that end later. Attempts are rescored in
//! batches. The first batch runs immediately, and the other batches run as scheduled jobs. Each batch writes an audit
//! log entry that lists the changed scores.

mod topic;

use std::collections::BTreeSet;

use lectern_grading::points;
use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, QuizRecord, ScheduledRegrade, Words};
use lectern_proto::v1::{self, ItemKind, ItemRegrade, RegradeRule};

use crate::access::prelude::*;
use crate::records::grade;
use crate::records::quizzes::{attempt, bank, quiz, written};
use crate::requests::quizzes::content;
use crate::rules::quizzes::{attempt_record, completion};
use crate::rules::settle::{self, Cause};
use crate::rules::{audit, counts, minimum, schedule};
use crate::store::phrases;
use crate::store::phrases::{Value, audit_messages, names};

/// The maximum number of attempts to rescore in one Raft log entry.
const BATCH_SIZE: usize = 200;
/// The maximum number of changed scores listed in one audit log entry.
const MAX_AUDITED_CHANGES: usize = 200;
/// The maximum number of additional options that one regrade may accept as correct.
const MAX_ALSO_RIGHT: usize = 50;
/// The maximum number of questions that one regrade of a topic covers.
const MAX_TOPIC_QUESTIONS: usize = 1_000;

/// Changes how a question or a topic is scored, and rescores the first batch of attempts. Instructors only.
pub(crate) fn regrade_item(tx: &mut Tx<'_, '_>, request: &v1::RegradeItemRequest) -> Result<v1::RegradeItemResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let reason = validate::line("reason", &request.reason)?;
    let assignment = quiz::open(&*tx.store, &access, &request.assignment)?;
    let slug = &assignment.slug;
    let Some(mut quiz) = quiz::read(&*tx.store, &assignment)? else {
        return refuse(because::quiz_asks_nothing(&slug));
    };

    let regrade = request.regrade.clone().unwrap_or_default();
    let item = regrade.item;
    let place = format!("{}/{slug}", access.course.slug);
    let mut topic = String::new();
    let change = if request.topic.is_empty() {
        regrade_question(tx, &access.course, &mut quiz, regrade, &place)?
    } else {
        topic = content::normalize_topic(&request.topic)?;
        regrade_topic(tx, &access.course, &mut quiz, &regrade, &topic, &place)?
    };

    tx.put(tables::Quizzes, (quiz.course_id(), quiz.assignment_id()), &quiz);
    audit::Entry::new(access.course.id(), "quiz.regrade", &change.subject)
        .before(&change.before)
        .after(&change.after)
        .reason(&reason)
        .write(tx);

    let batch = ScheduledRegrade {
        course_id: quiz.course_id.clone(),
        assignment_id: quiz.assignment_id.clone(),
        after_key: Vec::new(),
        actor_user_id: tx.actor.user_id().into(),
        item,
        topic,
        lower: request.lower,
        reason,
    };
    let BatchResult { changed, more, .. } = score_batch(tx, &access.course, &assignment, &quiz, &batch)?;
    Ok(v1::RegradeItemResponse { changed, more, questions: change.topic_questions })
}

/// What a regrade has changed in a quiz, for the audit log and the response.
struct Change {
    subject: Words,
    before: Words,
    after: Words,
    /// The number of the topic's questions that were regraded, or 0 for a single question.
    topic_questions: u32,
}

/// Records the regrade of one question in `quiz`. `place` names the quiz in the audit log.
fn regrade_question(
    tx: &Tx<'_, '_>,
    course: &CourseRecord,
    quiz: &mut QuizRecord,
    regrade: ItemRegrade,
    place: &str,
) -> Result<Change> {
    let regrade = validate_regrade(tx, course, regrade)?;
    let item = regrade.item;

    let before = audit_text(&quiz::regrades_of(quiz, item));
    record_regrade(quiz, regrade);
    let after = audit_text(&quiz::regrades_of(quiz, item));
    Ok(Change { subject: audit_messages::question(&place, &item), before, after, topic_questions: 0 })
}

/// Records a regrade for each of a topic's questions in `quiz`.
///
/// All are recorded before any attempt is rescored. Otherwise an attempt with two of the questions could get a higher
/// score in between, and its posted grade would be frozen there.
fn regrade_topic(
    tx: &Tx<'_, '_>,
    course: &CourseRecord,
    quiz: &mut QuizRecord,
    regrade: &ItemRegrade,
    topic: &str,
    place: &str,
) -> Result<Change> {
    let rule = regrade.rule();
    if regrade.item != 0 {
        return refuse(because::question_or_topic());
    }
    if rule == RegradeRule::AlsoRight {
        return refuse(because::also_right_for_topic());
    }

    let items = topic::questions(&*tx.store, course, quiz, topic, rule)?;
    if items.len() > MAX_TOPIC_QUESTIONS {
        return refuse(because::too_many_to_regrade(&topic, &MAX_TOPIC_QUESTIONS));
    }

    for item in &items {
        let regrade = ItemRegrade { item: item.number, version: 0, ..regrade.clone() };
        record_regrade(quiz, validate_regrade(tx, course, regrade)?);
    }

    let after = match rule {
        RegradeRule::NewKey => audit_messages::latest_keys(),
        RegradeRule::None => audit_messages::regrade_undone(),
        _ => audit_text(&[regrade]),
    };
    Ok(Change {
        subject: audit_messages::topic_questions(&place, &topic, &items.len()),
        before: Words::default(),
        after,
        topic_questions: u32::try_from(items.len()).expect("the limit fits in u32"),
    })
}

/// Rescores a scheduled batch of attempts. Returns the number of attempts scanned.
pub(crate) fn run(tx: &mut Tx<'_, '_>, entry: &ScheduledRegrade) -> Result<usize> {
    let course = tx.store.get(tables::Courses, entry.course_id())?;
    let assignment = tx.store.get(tables::Assignments, (entry.course_id(), entry.assignment_id()))?;
    let (Some(course), Some(assignment)) = (course, assignment) else { return Ok(0) };
    let Some(quiz) = quiz::read(&*tx.store, &assignment)? else { return Ok(0) };
    Ok(score_batch(tx, &course, &assignment, &quiz, entry)?.scanned)
}

struct BatchResult {
    scanned: usize,
    changed: u32,
    more: bool,
}

fn score_batch(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    quiz: &QuizRecord,
    batch: &ScheduledRegrade,
) -> Result<BatchResult> {
    let after = (!batch.after_key.is_empty()).then_some(&*batch.after_key);
    let prefix = assignment.id();
    let size = tx.store.batch_size(BATCH_SIZE);
    let mut rows = tx.store.records(tables::QuizAttempts, prefix, after, Order::Ascending, size)?;
    let more = rows.len() == size;
    if more && let Some((key, last)) = rows.last() {
        // Finish the last student. A grade from half of their rescored attempts could rise, and then be frozen there.
        let prefix = (assignment.id(), last.user_id());
        let rest =
            tx.store.records(tables::QuizAttempts, prefix, Some(key), Order::Ascending, limits::QUIZ_ATTEMPTS)?;
        rows.extend(rest);
    }
    let (mut users, mut changes) = (BTreeSet::new(), Vec::new());
    for (_, before) in rows.iter().filter(|(_, attempt)| !attempt::is_in_progress(attempt)) {
        let mut attempt = before.clone();
        completion::score_attempt(&*tx.store, quiz, &mut attempt)?;
        if attempt == *before {
            continue;
        }
        attempt_record::put(tx, &attempt);
        attempt_record::notify(tx, &attempt);
        if attempt.score != before.score {
            let name = lookup::person(&*tx.store, attempt.user_id())?.username;
            let (old, new) = (points::format(before.score), points::format(attempt.score));
            changes.push(audit_messages::attempt_score(&name, &attempt.attempt, &old, &new));
            users.insert(attempt.user_id);
        } else if written::unmarked_count(&attempt) != written::unmarked_count(before) {
            users.insert(attempt.user_id);
        }
    }
    for user_id in users {
        settle::work_changed(tx, assignment, UserId::new(&user_id), Cause::of_rules(batch.lower))?;
        minimum::follow(tx, course, assignment, UserId::new(&user_id), Cause::of_rules(batch.lower))?;
        let grade = grade::grade(&*tx.store, assignment.id(), UserId::new(&user_id))?;
        if grade.is_some_and(|grade| !grade.automatic) {
            // The regrade doesn't change a manually set grade, so a grader needs to review that grade.
            counts::set_needs_grading(tx, assignment, UserId::new(&user_id), true)?;
        }
    }
    audit_score_changes(tx, course, assignment, batch, &changes)?;
    if let Some((last, _)) = rows.last().filter(|_| more) {
        let next = ScheduledRegrade { after_key: last.clone(), ..batch.clone() };
        let id = [b"regrade ", &**last].concat();
        schedule::at(tx, tx.now_ms(), &id, What::Regrade(next));
    }
    Ok(BatchResult { scanned: rows.len(), changed: u32::try_from(changes.len()).expect("BATCH fits in u32"), more })
}

fn audit_score_changes(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    batch: &ScheduledRegrade,
    changes: &[Words],
) -> Result<()> {
    if changes.is_empty() {
        return Ok(());
    }
    let who = lookup::person(&*tx.store, batch.actor_user_id())?.username;
    let reason = if batch.topic.is_empty() {
        audit_messages::question_regraded(&who, &batch.item, &batch.reason)
    } else {
        audit_messages::topic_regraded(&who, &batch.topic, &batch.reason)
    };
    let listed = &changes[..changes.len().min(MAX_AUDITED_CHANGES)];
    audit::Entry::new(course.id(), "quiz.scores", &format!("{}/{}", course.slug, assignment.slug))
        .before(&audit_messages::attempts_rescored(&changes.len()))
        .after(&phrases::joined("; ", listed.to_vec()))
        .reason(&reason)
        .write(tx);
    Ok(())
}

fn validate_regrade(tx: &Tx<'_, '_>, course: &CourseRecord, regrade: ItemRegrade) -> Result<ItemRegrade> {
    let Some(item) = bank::read(&*tx.store, course.id(), regrade.item)? else {
        return Err(because::no_question_to_regrade(&course.slug, &regrade.item).into());
    };
    let rule = regrade.rule();
    let version = if regrade.version > 0 { regrade.version } else { item.version };
    let has_no_answers = regrade.options.is_empty() && regrade.text.is_empty();
    if rule == RegradeRule::NewKey && has_no_answers {
        if !(2..=item.version).contains(&version) {
            return refuse(because::no_new_key(&regrade.item));
        }
        return Ok(ItemRegrade { version, ..regrade });
    }
    if rule != RegradeRule::AlsoRight {
        return match rule {
            RegradeRule::Unspecified => refuse(because::no_regrade_rule()),
            _ if has_no_answers => Ok(ItemRegrade { version: item.version, ..regrade }),
            _ => refuse(because::answers_without_also_right()),
        };
    }
    let content = bank::version(&*tx.store, &item.item_id, version)?;
    let options_exist =
        regrade.options.iter().all(|position| (1..=content.options.len()).contains(&(*position as usize)));
    let text = validate::optional_line(&names::the_answer(), &regrade.text)?;
    let typed = matches!(content.kind(), ItemKind::Numeric | ItemKind::ShortText);
    let refusal = match content.kind() {
        ItemKind::Ordering => because::one_right_order(),
        ItemKind::Essay => because::essay_regrade(),
        _ if typed && text.is_empty() => because::no_text_also_right(),
        ItemKind::Numeric if lectern_grading::scientific::normalize(&text).is_none() => because::number_also_right(),
        _ if typed && !regrade.options.is_empty() => because::regraded_answer_is_typed(),
        _ if !typed && (regrade.options.is_empty() || !options_exist) => because::no_option_also_right(),
        _ if !typed && !text.is_empty() => because::regraded_answer_is_chosen(),
        _ if regrade.options.len() > MAX_ALSO_RIGHT => because::too_many_also_right(),
        _ => return Ok(ItemRegrade { text, version: if typed { 0 } else { version }, ..regrade }),
    };
    refuse(refusal)
}

/// Adds a regrade to the quiz. A question has a key and a rule, and a regrade replaces one of them. Accepted answers add
/// up. `None` takes back the rule, or the key if there is no rule.
fn record_regrade(quiz: &mut QuizRecord, regrade: ItemRegrade) {
    let is_key = |it: &ItemRegrade| it.rule() == RegradeRule::NewKey;
    let has_rule = quiz.regrades.iter().any(|it| it.item == regrade.item && !is_key(it));
    let stays = |old: &ItemRegrade| match regrade.rule() {
        RegradeRule::AlsoRight => is_key(old) || old.rule() == RegradeRule::AlsoRight,
        RegradeRule::NewKey => !is_key(old),
        RegradeRule::None => is_key(old) && has_rule,
        _ => is_key(old),
    };
    quiz.regrades.retain(|it| it.item != regrade.item || stays(it));
    if regrade.rule() != RegradeRule::None && !quiz.regrades.contains(&regrade) {
        quiz.regrades.push(regrade);
    }
}

/// Describes a question's regrades for the audit log.
fn audit_text(regrades: &[&ItemRegrade]) -> Words {
    let describe = |it: &&ItemRegrade| match it.rule() {
        RegradeRule::AlsoRight if it.text.is_empty() => {
            let options = it.options.iter().map(Value::to_words).reduce(|first, last| names::and(&first, &last));
            audit_messages::option_also_right(&options.unwrap_or_default())
        }
        RegradeRule::AlsoRight => audit_messages::text_also_right(&it.text),
        RegradeRule::FullPoints => audit_messages::everyone_gets_all_points(),
        RegradeRule::NewKey => audit_messages::key_of_version(&it.version),
        RegradeRule::Drop => audit_messages::counts_nowhere(),
        RegradeRule::None | RegradeRule::Unspecified => Words::default(),
    };
    if regrades.is_empty() {
        audit_messages::as_the_question_says()
    } else {
        phrases::joined(", ", regrades.iter().map(describe).collect())
    }
}

#[cfg(test)]
mod tests;
