//! Converts questions, quizzes and attempts to the JSON that `--json` prints.

use lectern_course::questions::{keep_name, kind_name, when_name};
use lectern_proto::v1;
use serde_json::{Value, json};

use crate::features::json::{enum_name, person, score, time};
use crate::text::format::{points, rfc3339};

/// Converts a question from the question bank to JSON.
pub fn item(item: &v1::Item) -> Value {
    let mut value = json!({
        "number": item.number, "id": item.item_id, "version": item.version, "archived": item.archived,
        "practice": item.practice, "drafted": item.drafted,
        "created_at": rfc3339(item.created_at_ms), "changed_at": rfc3339(item.changed_at_ms),
    });
    value["content"] = content(&item.content.clone().unwrap_or_default());
    value
}

/// Converts a question's content, including its right answers, to JSON.
pub fn content(content: &v1::ItemContent) -> Value {
    let options = content.options.iter().map(|option| {
        let weight = (option.weight != 0).then(|| points(option.weight));
        json!({"text": option.text, "right": option.right, "feedback": option.feedback, "weight": weight})
    });
    let numbers = content.numbers.iter().map(|number| json!({"value": number.value, "tolerance": number.tolerance}));
    let pools = match content.pools() {
        v1::ItemPools::Unspecified => "all",
        v1::ItemPools::WithoutTopic => "without_topic",
        v1::ItemPools::None => "none",
    };
    let source =
        content.source.as_ref().map(|it| json!({"material": it.material, "page": it.page, "section": it.section}));
    json!({
        "kind": kind_name(content.kind()), "prompt": content.prompt, "options": options.collect::<Value>(),
        "numbers": numbers.collect::<Value>(), "accepted": content.accepted, "topics": content.topics,
        "difficulty": content.difficulty, "points": points(content.points), "feedback": content.feedback,
        "partial_credit": content.partial_credit, "right_feedback": content.right_feedback,
        "wrong_feedback": content.wrong_feedback, "wildcards": content.wildcards,
        "case_sensitive": content.case_sensitive, "ignore_spaces": content.ignore_spaces, "pools": pools,
        "source": source, "variant_of": (content.variant_of > 0).then_some(content.variant_of),
    })
}

/// Converts a quiz, with its settings and regrades, to JSON.
pub fn quiz(quiz: &v1::Quiz) -> Value {
    json!({
        "assignment_id": quiz.assignment_id, "course": quiz.course_slug, "slug": quiz.slug, "title": quiz.title,
        "revision": quiz.revision, "questions": quiz.questions, "points_possible": points(quiz.points_possible),
        "time_limit_seconds": (quiz.time_limit_seconds > 0).then_some(quiz.time_limit_seconds),
        "lock_at": time(quiz.lock_at_ms), "allowed_attempts": quiz.allowed_attempts, "barred": quiz.barred,
        "keep": keep_name(quiz.keep()), "scores": when_name(quiz.scores()), "answers": when_name(quiz.answers()),
        "exam": quiz.exam, "needs_access_code": quiz.needs_access_code,
        "settings": quiz.settings.as_ref().map(settings),
        "regrades": quiz.regrades.iter().map(regrade).collect::<Value>(),
    })
}

fn pool(pool: &v1::ItemPool) -> Value {
    json!({
        "draw": pool.draw, "topic": pool.topic, "difficulty": (pool.difficulty > 0).then_some(pool.difficulty),
        "items": pool.items,
    })
}

fn settings(settings: &v1::QuizSettings) -> Value {
    let entries = settings.entries.iter().map(|entry| {
        json!({
            "item": (entry.item > 0).then_some(entry.item), "points": points(entry.points),
            "pool": entry.pool.as_ref().map(pool),
        })
    });
    json!({
        "entries": entries.collect::<Value>(), "shuffle_questions": settings.shuffle_questions,
        "shuffle_options": settings.shuffle_options, "access_code": settings.access_code,
    })
}

fn regrade(regrade: &v1::ItemRegrade) -> Value {
    json!({
        "item": regrade.item, "rule": enum_name(regrade.rule().as_str_name(), "REGRADE_RULE"), "options": regrade.options,
        "text": regrade.text, "version": (regrade.version > 0).then_some(regrade.version),
    })
}

/// Converts a quiz attempt to JSON, including any questions that were fetched with it.
pub fn attempt(attempt: &v1::QuizAttempt) -> Value {
    json!({
        "course": attempt.course_slug, "assignment": attempt.assignment_slug, "student": person(attempt.student.as_ref()),
        "attempt": attempt.attempt, "state": enum_name(attempt.state().as_str_name(), "QUIZ_ATTEMPT_STATE"),
        "started_at": rfc3339(attempt.started_at_ms), "ends_at": time(attempt.ends_at_ms),
        "completed_at": time(attempt.completed_at_ms), "timed_out": attempt.timed_out, "score": score(attempt.score),
        "points_possible": points(attempt.points_possible), "questions_total": attempt.questions_total,
        "questions_answered": attempt.questions_answered, "exam": attempt.exam,
        "waits_for_marking": attempt.waits_for_marking, "reopened": attempt.reopened,
        "questions": attempt.questions.iter().map(question).collect::<Value>(),
    })
}

/// Converts a question of an attempt, with its answer and result.
pub fn question(question: &v1::Question) -> Value {
    json!({
        "number": question.number, "kind": kind_name(question.kind()), "prompt": question.prompt,
        "options": question.options, "points": points(question.points), "revision": question.revision,
        "saved_at": time(question.saved_at_ms), "item": (question.item > 0).then_some(question.item),
        "answer": question.answer.as_ref().map(|answer| json!({"chosen": answer.chosen, "text": answer.text})),
        "result": question.result.as_ref().map(result), "case_sensitive": question.case_sensitive,
    })
}

/// Converts the graded result of one answer to JSON.
pub fn result(result: &v1::QuestionResult) -> Value {
    json!({
        "score": points(result.score), "right": result.right, "dropped": result.dropped,
        "right_options": result.right_options, "right_texts": result.right_texts, "feedback": result.feedback,
        "waits": result.waits, "comment": result.comment,
    })
}

/// Converts a question's statistics to JSON. The discrimination index is a decimal string, or `null` if the students'
/// results don't vary.
pub fn statistics(item: &v1::ItemStatistics) -> Value {
    json!({
        "item": item.item, "version": item.version, "prompt": item.prompt, "asked": item.asked,
        "answered": item.answered, "right": item.right, "discrimination": score(item.discrimination),
        "chosen": item.chosen, "options": item.options, "waits_for_marking": item.waits_for_marking,
    })
}

/// Converts the totals of a random draw to JSON.
pub fn draw_statistics(draw: &v1::DrawStatistics) -> Value {
    let totals = draw.totals.clone().unwrap_or_default();
    json!({
        "entry": draw.entry, "pool": draw.pool.as_ref().map(pool), "asked": totals.asked, "answered": totals.answered,
        "right": totals.right, "discrimination": score(totals.discrimination),
        "waits_for_marking": totals.waits_for_marking,
    })
}
