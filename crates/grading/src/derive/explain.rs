//! Explains how a score was calculated, as a list of steps that the client programs turn into sentences.

use lectern_proto::v1::{CountsBecause, ScoreStep, ScoreStepKind};

use super::{Outcome, Score, Selection, Source, Work};
use crate::late_rule;

/// Explains the score of `outcome`. Returns no steps if there is no score.
///
/// `frozen` is the score that the student sees instead, if any.
pub fn explain(work: &Work, outcome: &Outcome, frozen: Option<Score>) -> Vec<ScoreStep> {
    let Some(score) = frozen.or(outcome.score) else { return Vec::new() };
    let mut steps = attempts(work, outcome, &score);
    steps.push(source(work, &score));
    if work.keeps_earlier_score(score.attempt) {
        steps.extend(resubmission(work, &score, frozen.is_some()));
    } else {
        steps.extend(lateness(work, &score, score.deducted, frozen.is_some()));
    }
    if score.curved != 0 {
        let count = u32::try_from(work.curves.len()).unwrap_or(u32::MAX);
        steps.push(ScoreStep { points: score.curved, count, ..step(ScoreStepKind::Curved) });
    }
    if frozen.is_some() {
        let points = outcome.score.map_or(0, |score| score.points());
        steps.push(ScoreStep { points, count: outcome.score.is_some().into(), ..step(ScoreStepKind::Frozen) });
    }
    if work.excused {
        steps.push(step(ScoreStepKind::Excused));
    }
    steps.push(ScoreStep { points: score.points(), out_of: work.possible, ..step(ScoreStepKind::Result) });
    steps
}

fn step(kind: ScoreStepKind) -> ScoreStep {
    ScoreStep { kind: kind.into(), ..ScoreStep::default() }
}

/// Explains which attempt counts, and whether the score is for that one.
fn attempts(work: &Work, outcome: &Outcome, score: &Score) -> Vec<ScoreStep> {
    if score.attempt < outcome.counted && work.keeps_earlier_score(outcome.counted) {
        return vec![ScoreStep { count: outcome.counted, ..step(ScoreStepKind::Resubmitted) }];
    }

    let mut steps = Vec::new();
    if work.attempts.len() > 1 && !work.is_averaged() {
        let because = reason(work, outcome).into();
        steps.push(ScoreStep { count: outcome.counted, because, ..step(ScoreStepKind::Attempt) });
    }
    if score.attempt != outcome.counted && score.attempt > 0 && outcome.counted > 0 {
        steps.push(ScoreStep { count: score.attempt, ..step(ScoreStepKind::OtherAttempt) });
    }
    steps
}

fn reason(work: &Work, outcome: &Outcome) -> CountsBecause {
    let has_result = work.attempt(outcome.counted).is_some_and(|attempt| attempt.result.is_some());
    let latest = work.attempts.iter().max_by_key(|attempt| (attempt.submitted_ms, attempt.number));
    match work.selection {
        Selection::Chosen(_) => CountsBecause::Chosen,
        Selection::Best | Selection::FirstBest if has_result => CountsBecause::Kept,
        _ if latest.is_some_and(|latest| latest.number == outcome.counted) => CountsBecause::Latest,
        _ => CountsBecause::OnTime,
    }
}

fn source(work: &Work, score: &Score) -> ScoreStep {
    let kind = match score.source {
        Source::Person => ScoreStepKind::Given,
        Source::Tests => ScoreStepKind::Tests,
        Source::Quiz => ScoreStepKind::Quiz,
        Source::Submitting => ScoreStepKind::Submitted,
        Source::Missing => ScoreStepKind::Missing,
    };
    let is_mean = score.source == Source::Quiz && work.is_averaged();
    let results = work.attempts.iter().filter(|attempt| attempt.result.is_some()).count();
    let count = if is_mean { u32::try_from(results).unwrap_or(u32::MAX) } else { 0 };
    ScoreStep { points: score.entered, count, ..step(kind) }
}

/// Explains what a resubmission earns back, and the late penalty of the attempt that it improves on.
fn resubmission(work: &Work, score: &Score, is_frozen: bool) -> Vec<ScoreStep> {
    let count = work.attempt(score.attempt).map_or(0, |attempt| work.first_of(attempt).number);
    let earned = ScoreStep { count, ..step(ScoreStepKind::EarnedBack) };
    if is_frozen {
        return vec![ScoreStep { points: score.entered - score.deducted, ..earned }];
    }

    let points = work.credited(score.attempt, score.entered);
    let earned_back = work.earned_back(score.attempt, score.entered);
    let mut steps = vec![ScoreStep { points, earned_back, ..earned }];
    steps.extend(lateness(work, score, work.price(score).deducted, false));
    steps
}

/// Explains how late the work is, and why that costs the points in `penalty`.
fn lateness(work: &Work, score: &Score, penalty: i64, is_frozen: bool) -> Vec<ScoreStep> {
    let mut steps = delay(work, score);
    if penalty > 0 {
        steps.push(ScoreStep { points: penalty, ..deduction(work, score, is_frozen) });
    }
    steps
}

fn delay(work: &Work, score: &Score) -> Vec<ScoreStep> {
    let Some(attempt) = work.attempt(score.attempt) else { return Vec::new() };
    let late_ms = work.late_ms(attempt);
    if late_ms == 0 {
        return Vec::new();
    }
    let mut steps = vec![ScoreStep { late_ms, count: late_rule::days_late(late_ms), ..step(ScoreStepKind::Late) }];
    if score.waived || work.inherits_waiver(attempt) {
        steps.push(step(ScoreStepKind::Waived));
    } else if score.units > 0 && !work.excused {
        let allowance = work.rule.allowance().unwrap_or(late_rule::LATE_DAYS).into();
        steps.push(ScoreStep { count: score.units, allowance, ..step(ScoreStepKind::Spent) });
    }
    steps
}

fn deduction(work: &Work, score: &Score, is_frozen: bool) -> ScoreStep {
    let amount = step(ScoreStepKind::Deducted);
    if is_frozen || (work.prices_each_attempt(score.source) && work.attempts.len() > 1) {
        return amount;
    }
    let price = work.price(score);
    ScoreStep { count: price.intervals, late_step: price.step, limit: price.limit.into(), ..amount }
}
