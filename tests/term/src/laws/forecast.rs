//! Every outlook, what-if and late warning comes true when it is played out.

use jiff::tz::TimeZone;
use lectern_grading::{calendar::Calendar, late_quote, late_rule::Rule};
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1;

use super::moves::Total;
use super::{Check, Event, Judge};
use crate::book::{Cell, Origin};
use crate::class::{self, Name};
use crate::client;
use crate::term::{Term, response, username};

pub(super) const CHECKS: &[Check] = &[
    Check::always(3, "the outlook", outlook),
    Check::always(4, "a what-if", what_if),
    Check::effect(100, "the late warning", late_warning),
];

/// Submits the work now, and gives it a share of its points.
fn play_out(term: &Term, cells: &[Cell], percent: u32) -> Option<Term> {
    // A what-if for work that a person scored without a submission is about that score. A 0 means not done.
    let is_scored =
        |cell: Cell| term.grade(cell).is_some_and(|it| it.posted && it.score > 0 && it.origin != Origin::Missing);
    let submitted =
        cells.iter().filter(|cell| !is_scored(**cell)).try_fold(term.clone(), |term, cell| term.submitted(*cell))?;
    cells.iter().try_fold(submitted, |term, cell| {
        // A waiver is for one attempt.
        let graded = term.grade(*cell).filter(|it| it.posted && it.attempt == client::counted(&term, *cell));
        term.scored(*cell, percent, graded.is_some_and(|it| it.waived))
    })
}

/// Returns true if a true forecast would reveal an unposted score: which attempt of a quiz counts, a curve or a waiver.
fn depends_on_secret(term: &Term, cells: &[Cell], judge: &mut Judge<'_>) -> bool {
    let is_hidden = |cell: &Cell| {
        let quiz = term.quiz(cell.assignment).and_then(|it| it.settings);
        let earlier_counts = quiz.zip(term.attempts(*cell).pop()).is_some_and(|(quiz, last)| {
            last.attempt != client::counted(term, *cell) || (last.attempt > 1 && quiz.keep() == v1::KeepScore::Average)
        });
        term.grade(*cell).map_or(earlier_counts, |it| !it.posted && (earlier_counts || it.frozen || it.waived))
    };
    judge.except(
        cells.iter().any(is_hidden),
        "a forecast doesn't reveal an unposted curve or waiver, or which attempts of a hidden quiz count",
    )
}

fn letter(term: &Term, user: Name) -> Option<String> {
    Some(read!(term, user, list_my_grades {})?.total?.final_level)
}

fn outlook(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let user = event.student(judge)?;
    let explained = read!(event.after, user, explain_course_grade {})?;
    let wanted = judge.dice.pick(&[0, 50, 80, 100, 100]);
    let range = explained.outlook.iter().find(|it| it.to >= wanted)?;
    let percent = judge.dice.pick(&[range.from, range.to]);
    let open: Vec<Cell> = explained.open.iter().filter_map(|slug| client::cell(slug, user)).collect();
    (!depends_on_secret(&event.after, &open, judge)).then_some(())?;
    let mut term = play_out(&event.after, &open, percent)?;
    judge.equal("open work", (percent, &open), &range.label, &letter(&term, user)?);
    (range.label == letter(&term, user)?).then_some(())?;

    // A weighted group without published work is still to come, and the student can see its weight.
    for group in term.groups().iter().filter(|it| it.settings.as_ref().is_some_and(|it| it.weight > 0 && !it.bonus)) {
        let is_reported = explained.total.as_ref()?.empty_groups.contains(&group.settings.as_ref()?.name);
        if term.assignments(|it| it.group == group.group_id && it.published).is_empty()
            && !judge.except(is_reported, "an outlook leaves out a weighted group without published work, and says so")
        {
            let assignment = term.assignments(|it| it.group == group.group_id && it.sections.is_empty()).pop()?;
            term = term.with(client::edit(&term, assignment, false, |it| {
                it.published = true;
                it.due_at_ms = None;
            })?)?;
            term = play_out(&term, &[Cell { assignment, user }], percent)?;
            judge.equal("unpublished group", (percent, user, assignment), &range.label, &letter(&term, user)?);
        }
    }
    Some(())
}

fn what_if(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let term = &event.after;
    let user = event.student(judge)?;
    let percent: u32 = judge.dice.pick(&[40, 80, 100]);
    let mut cells = term.work_of(user);
    cells.retain(|it| judge.dice.split(it.assignment).chance(50));
    // Any share of 0 points is 0, which would say that work on paper wasn't done.
    cells.retain(|it| {
        !term.attempts(*it).is_empty() || term.grade(*it).is_none_or(|grade| grade.possible > 0 || grade.score == 0)
    });
    (!depends_on_secret(term, &cells, judge)).then_some(())?;
    let tried = |cell: &Cell| {
        let score = term.settings(cell.assignment)?.points_possible * i64::from(percent) / 100;
        Some(message!(WhatIfScore { assignment_slug: cell.assignment, score }))
    };
    let what_if: Vec<_> = cells.iter().filter_map(tried).collect();
    let projection = read!(term, user, list_my_grades { what_if })?.projection?;
    let played = play_out(term, &cells, percent)?;
    let actual = read!(played, user, list_my_grades {})?.total;
    let changes: Vec<_> = term.differences(&played).into_iter().filter(|it| it.cell.user == user).collect();
    let [promised, actual] = [projection.total, actual].map(|it| Total::of(it.as_ref()));
    judge.expect(promised == actual, "total", (promised.last, actual.last, projection.after_deductions, changes));
    Some(())
}

/// Calculates the warning as the student's program does, from the terms that the server sent.
fn late_warning(event: &Event<'_>, judge: &mut Judge<'_>) -> Option<()> {
    let cell = event.cell().filter(|_| matches!(&event.step.body, Body::Submit(it) if it.pledge_id.is_empty()))?;
    let assignment = cell.assignment;
    let seen = event.before.seen(cell)?;
    let now_ms = event.before.now_ms;
    // A resubmission gets an offer instead, which `earn_back.rs` checks.
    let terms = seen.late_terms.filter(|it| it.earn_back.is_none())?;
    let mine = seen.mine.filter(|it| !it.excused && it.lock_at_ms.is_none_or(|lock_ms| now_ms < lock_ms))?;
    let calendar = Calendar::new(TimeZone::get(&terms.time_zone).ok()?, terms.days_off.as_ref());
    let rule = Rule { settings: terms.rule?, calendar };
    let passed = mine.due_at_ms.filter(|due_ms| now_ms > due_ms + i64::from(terms.grace_seconds) * 1000);
    let late_ms = passed.map_or(0, |due_ms| rule.late_ms(due_ms, now_ms));
    let quote = late_quote::quote(&rule, &terms.payers, seen.settings?.points_possible, late_ms);
    let submission = response::<v1::SubmitResponse>(&event.answer)?.submission;
    judge.equal("refusal", cell, &quote.refused, &submission.is_none());
    let attempt = submission?.attempt;
    for (payer, share) in terms.payers.iter().zip(quote.shares) {
        let payer = Cell { assignment, user: class::student(username(payer.student.as_ref()))? };
        if client::counted(&event.after, payer) == attempt && event.after.work_of(payer.user).contains(&payer) {
            let graded = event.after.scored(payer, 100, false)?;
            let grade = graded.grade(payer)?;
            let actual = (graded.attempts(payer).pop()?.late_days, grade.entered - grade.score);
            judge.equal(
                if payer == cell { "own cost" } else { "teammate's cost" },
                payer,
                &(share.units, share.deducted),
                &actual,
            );
        }
    }
    Some(())
}
