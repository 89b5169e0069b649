//! Checks of unfinished quiz attempts, and of several regrades of one question. Each belongs to one of the laws.

use lectern_grading::contract;
use lectern_lms::Table;
use lectern_proto::internal::v1::{QuizAttemptRecord, command::Body};
use lectern_proto::v1::{self, CourseState, RegradeRule};

use super::{Check, Event, Judge, Law};
use crate::book::Cell;
use crate::class::{DAY_MS, INSTRUCTOR, Name, STUDENTS};
use crate::term::Term;

const QUIZ: Name = "quiz";

pub(super) const CHECKS: &[(Law, Check)] = &[
    (Law::EqualRoutes, Check::effect(100, "finishing a quiz, or letting it end", left_open)),
    (Law::Forecast, Check::effect(100, "completing the course changes no grade unannounced", completing)),
    (Law::EqualRoutes, Check::effect(100, "a new key before or after another regrade", new_key)),
    (Law::Repetition, Check::effect(100, "taking back a regrade keeps the new key", taken_back)),
    (Law::Bounds, Check::effect(100, "a blank answer to a rewritten question earns nothing", rewritten)),
];

fn attempts(term: &Term, user: Name) -> Vec<QuizAttemptRecord> {
    term.records_of(Table::QuizAttempts, Cell { assignment: QUIZ, user })
}

/// Returns the score of every attempt. Unlike a grade, it is never frozen or typed over.
fn scores(term: &Term) -> Vec<i64> {
    STUDENTS.into_iter().flat_map(|user| attempts(term, user)).map(|it| it.score).collect()
}

fn regraded(term: &Term, regrade: &v1::ItemRegrade) -> Option<Term> {
    term.with(command!(RegradeItem { assignment: QUIZ, regrade: regrade.clone(), reason: "unclear" }))
}

fn left_open(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let cell = event.cell().filter(|_| matches!(event.step.body, Body::SaveAnswer(_)))?;
    let Cell { assignment, user } = cell;
    let is_untimed = attempts(&event.after, user).pop()?.time_limit_seconds == 0;
    (is_untimed || judge.dice.chance(20)).then_some(())?;
    let finished = event.after.after(user, command!(FinishQuizAttempt { assignment }))?.later(30 * DAY_MS);
    let ended = event.after.later(30 * DAY_MS);
    if ended.attempts(cell).len() != finished.attempts(cell).len() {
        let closes_at_ms = event.after.seen(cell)?.mine?.lock_at_ms;
        let stays_open = is_untimed && closes_at_ms.is_none_or(|at_ms| at_ms >= ended.now_ms);
        if judge.except(stays_open, "an attempt without a time limit goes on until the quiz closes") {
            return None;
        }
    }

    judge.about(cell, [&finished, &ended]);
    let [finished, ended] = [finished, ended].map(|term| term.grade(cell).map(|it| it.score));
    judge.equal("score", cell, &finished, &ended);
    Some(())
}

/// The registrar's file is exported before the course is completed, so completing must change no finished grade.
fn completing(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let complete = command!(UpdateCourse { state: CourseState::Completed as i32 });
    let term = match event.step.body {
        Body::UpdateCourse(_) => event.before.clone(),
        Body::SaveAnswer(_) if judge.dice.chance(20) => event.after.later(30 * DAY_MS),
        _ => return None,
    };
    let completed = term.with(complete)?.later(1);
    let exported = read!(term.later(1), INSTRUCTOR, get_gradebook { with_unfinished: true })?;
    let stored = completed.gradebook();

    let final_grade = |row: &v1::GradebookRow| row.total.as_ref().and_then(contract::final_percent);
    let rows = exported.rows.iter().zip(&stored.rows);
    let changed = rows.filter(|(before, after)| final_grade(before) != final_grade(after));
    let unannounced = changed.map(|(before, _)| before).find(|before| before.unfinished.is_empty());
    judge.expect(unannounced.is_none(), "score", unannounced.map(|row| &row.student));
    Some(())
}

/// Returns the step's regrade, if it applies a corrected key.
fn key_of<'a>(event: &Event<'a>) -> Option<&'a v1::ItemRegrade> {
    let Body::RegradeItem(request) = &event.step.body else { return None };
    request.regrade.as_ref().filter(|it| it.rule() == RegradeRule::NewKey)
}

fn new_key(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let key = key_of(event)?;
    let item = key.item;
    let whole = [RegradeRule::FullPoints, RegradeRule::Drop].map(|rule| message!(ItemRegrade { item, rule }));
    let accepted =
        [1_u32, 2].map(|option| message!(ItemRegrade { item, rule: RegradeRule::AlsoRight, options: [option] }));
    for other in whole.iter().chain(&accepted) {
        let key_first = regraded(&event.after, other)?;
        let key_last = regraded(&regraded(&event.before, other)?, key)?;
        judge.equal(other.rule().as_str_name(), item, &scores(&key_first), &scores(&key_last));
    }
    Some(())
}

fn taken_back(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let item = key_of(event)?.item;
    let regrades = event.after.quiz(QUIZ)?.regrades;
    regrades.iter().all(|it| it.item != item || it.rule() == RegradeRule::NewKey).then_some(())?;
    let free = regraded(&event.after, &message!(ItemRegrade { item, rule: RegradeRule::FullPoints }))?;
    let back = regraded(&free, &message!(ItemRegrade { item, rule: RegradeRule::None }))?;
    judge.equal("scores", item, &scores(&event.after), &scores(&back));
    Some(())
}

/// Everybody gets full points for a question, it is rewritten, and a student then takes the quiz.
fn rewritten(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let Body::UpdateItem(request) = &event.step.body else { return None };
    let item = request.number;
    let free = regraded(&event.before, &message!(ItemRegrade { item, rule: RegradeRule::FullPoints }))?;
    let term = free.after_step(event.step)?;
    let version = |term: &Term| Some(read!(term, INSTRUCTOR, get_item { number: item })?.item?.version);
    (version(&term) > version(&free)).then_some(())?;
    let user = judge.dice.name(term.students().into_iter().filter(|user| attempts(&term, user).is_empty()))?;
    let blank = term.submitted(Cell { assignment: QUIZ, user })?;
    let question = attempts(&blank, user).pop()?.questions.into_iter().find(|it| it.item == item)?;
    judge.equal("score", (item, user), &question.score, &0);
    Some(())
}
