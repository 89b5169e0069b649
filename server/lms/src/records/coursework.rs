//! Combines a student's assignment results and their answers to questions into one mastery level.
//!
//! The results are read on demand, so a regrade or a withdrawn grade changes the level at once. Results that are hidden
//! from the student don't count, because the level would reveal them. Staff see the same level as the student.

use lectern_proto::internal::v1::{AssignmentRecord, SkillRecord};
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::checks::shown::{self, Reader};
use crate::records::checks::{check, checker, has_ended, of_attempt, total};
use crate::records::quizzes::quiz;
use crate::records::{anonymous, assignment, earn_back, grade, submission};

/// One assignment result weighs as much as this many answers to questions. A mastery level is reported once a
/// student's results and answers together have this weight, or a round of practice has ended.
const WEIGHT: i64 = 5;
/// The maximum number of assignment results that count towards mastery. The newest assignments are used.
const MAX_RESULTS: usize = 50;
/// The number of a student's latest attempts that are searched for a visible test result.
const MAX_ATTEMPTS: usize = 5;
/// A probability of 1, in millionths.
const ONE: i64 = 1_000_000;
/// A student struggles if at least `STRUGGLE_MISSES` of their latest `LATEST_RESULTS` answers were wrong. One lucky
/// guess therefore doesn't end the struggle.
const LATEST_RESULTS: usize = 4;
const STRUGGLE_MISSES: usize = 3;
/// The highest level of a student who struggles, however good their earlier results were.
const STRUGGLE_LEVEL: i64 = ONE / 3;
/// How long a struggle lowers the level. Without an end, a student who has seen every question could never recover.
const STRUGGLE_MS: i64 = 14 * 24 * 60 * 60 * 1000;

/// A student's assignment results in one course, oldest first.
#[derive(Debug, Default)]
pub(crate) struct Coursework {
    results: Vec<AssignmentResult>,
    /// Whether the student struggles with their latest questions, of whichever topics.
    struggles: bool,
    now_ms: i64,
}

#[derive(Debug)]
struct AssignmentResult {
    topics: Vec<String>,
    summary: v1::Coursework,
}

impl Coursework {
    /// Reads a student's assignment results.
    pub(crate) fn read(view: &View<'_>, course_id: &CourseId, user_id: &UserId) -> Result<Self> {
        let mut results = Vec::new();
        for assignment in assignment::published_assignments(view.store, course_id)?.into_iter().rev() {
            // Skip quizzes, whose answers are already counted. Skip anonymously graded work, whose result would
            // identify the student to the staff.
            if quiz::is_quiz(&assignment) || anonymous::is_active(&assignment) {
                continue;
            }
            let (percent, from_tests) = match graded_percent(view, &assignment, user_id)? {
                Some(percent) => (Some(percent), false),
                None => (tested_percent(view, &assignment, user_id)?, true),
            };
            let Some(percent) = percent else { continue };
            let summary = v1::Coursework { assignment_slug: assignment.slug, percent, from_tests };
            results.push(AssignmentResult { topics: assignment.settings.unwrap_or_default().topics, summary });
            if results.len() == MAX_RESULTS {
                break;
            }
        }
        results.reverse();
        let learner = view.store.get(tables::Learners, (course_id, user_id))?;
        let struggles = learner.is_some_and(|learner| is_struggle(&learner.latest_results));
        Ok(Self { results, struggles, now_ms: view.now_ms })
    }

    /// Returns the topics that have results. A topic can occur more than once.
    pub(crate) fn topics(&self) -> impl Iterator<Item = &String> {
        self.results.iter().flat_map(|result| &result.topics)
    }

    /// Returns the student's results for the assignments that cover `topic`.
    pub(crate) fn on_topic(&self, topic: &str) -> Vec<v1::Coursework> {
        let results = self.results.iter().filter(|result| result.topics.iter().any(|name| name == topic));
        results.map(|result| result.summary.clone()).collect()
    }

    /// Returns the student's mastery of `skill.topic` in millionths, or `None` if there is too little data.
    pub(crate) fn level(&self, skill: &SkillRecord) -> Option<i64> {
        let results = self.on_topic(&skill.topic);
        let estimates = std::iter::once(answers_estimate(skill)).chain(results.iter().map(estimate));
        let level = weighted_mean(estimates, if skill.has_finished_round { 1 } else { WEIGHT });
        if self.struggles_with(skill) { Some(lowered(level)) } else { level }
    }

    fn struggles_with(&self, skill: &SkillRecord) -> bool {
        let missed_last = skill.latest_results.last() == Some(&false);
        self.now_ms - skill.answered_at_ms < STRUGGLE_MS
            && (is_struggle(&skill.latest_results) || (self.struggles && missed_last))
    }

    /// Returns how much the assignment results raise or lower the student's mastery of `skill.topic`, compared with
    /// using only their answers to questions. The difference is in millionths.
    pub(crate) fn shift(&self, skill: &SkillRecord) -> i64 {
        self.level(skill).map_or(0, |level| level - answers_estimate(skill).0)
    }

    /// Returns the student's mastery across all topics in millionths, or `None` if there is too little data.
    pub(crate) fn overall_level<'a>(&self, skills: impl Iterator<Item = &'a SkillRecord>) -> Option<i64> {
        let mut struggles = false;
        let skills = skills.inspect(|skill| struggles |= self.struggles && self.struggles_with(skill));
        let results = self.results.iter().map(|result| estimate(&result.summary));
        let level = weighted_mean(skills.map(answers_estimate).chain(results), WEIGHT);
        if struggles { Some(lowered(level)) } else { level }
    }
}

/// Appends an answer's result, and forgets results that no longer matter.
pub(crate) fn push_result(latest: &mut Vec<bool>, right: bool) {
    latest.push(right);
    latest.drain(..latest.len().saturating_sub(LATEST_RESULTS));
}

fn is_struggle(latest: &[bool]) -> bool {
    latest.iter().filter(|right| !**right).count() >= STRUGGLE_MISSES
}

fn lowered(level: Option<i64>) -> i64 {
    level.unwrap_or(ONE).min(STRUGGLE_LEVEL)
}

/// Estimates mastery from a student's answers to questions, and returns `(estimate, weight)`. Until the mastery model
/// has enough answers, uses Laplace's rule of succession: `(right + 1) / (answers + 2)`.
fn answers_estimate(skill: &SkillRecord) -> (i64, i64) {
    let answers = i64::from(skill.answers);
    (skill.mastery.unwrap_or_else(|| (i64::from(skill.right) + 1) * ONE / (answers + 2)), answers)
}

/// Estimates mastery from one assignment result, and returns `(estimate, weight)`. Treats the result as `WEIGHT`
/// answers, and applies Laplace's rule of succession.
fn estimate(result: &v1::Coursework) -> (i64, i64) {
    ((WEIGHT * i64::from(result.percent) * ONE / 100 + ONE) / (WEIGHT + 2), WEIGHT)
}

fn weighted_mean(estimates: impl Iterator<Item = (i64, i64)>, min_weight: i64) -> Option<i64> {
    let (sum, weights) = estimates.fold((0, 0), |(sum, weights), (p, weight)| (sum + p * weight, weights + weight));
    (weights >= min_weight).then(|| sum / weights)
}

/// Returns the posted grade as a percentage, before any late deduction. Returns `None` for grades that say nothing
/// about the work's quality: automatic scores for missing work, and points given just for submitting.
fn graded_percent(view: &View<'_>, assignment: &AssignmentRecord, user_id: &UserId) -> Result<Option<u32>> {
    if assignment.settings.as_ref().is_some_and(|settings| settings.points_for_submitting) {
        return Ok(None);
    }
    let grade = grade::grade(view.store, assignment.id(), user_id)?;
    let Some(grade) = grade.filter(|grade| grade.posted && !grade.automatic) else { return Ok(None) };
    let graded = percent(grade.entered_score, assignment::points_possible(assignment));

    // A worse resubmission doesn't lower the grade, so it doesn't lower the level either.
    let resubmission = earn_back::resubmission(view.store, assignment.id(), user_id, grade.attempt)?;
    let resubmission = resubmission.filter(|_| !grade.waived_by_final);
    let earlier = resubmission.and_then(|it| percent(it.first_score.max(it.best_score), it.out_of));
    Ok(graded.max(earlier))
}

/// Returns the percentage that the student scored on the always-visible tests. Uses the latest attempt whose test
/// result the student can see.
fn tested_percent(view: &View<'_>, assignment: &AssignmentRecord, user_id: &UserId) -> Result<Option<u32>> {
    let Some(record) = checker::of(view.store, assignment)?.filter(|record| !record.stopped) else { return Ok(None) };
    let per_day = checker::settings(&checker::newest(view.store, &record)?).results_per_day;
    let assignment_id = assignment.id();
    for attempt in (1..=submission::attempts_used(view.store, assignment_id, user_id)?).rev().take(MAX_ATTEMPTS) {
        let Some(row) = of_attempt(view.store, assignment_id, user_id, attempt)? else { continue };
        let Some(check) = check(view.store, &row.check_id)?.filter(has_ended) else { continue };
        if per_day > 0
            && shown::visible_at_ms(view.store, (assignment_id, user_id), attempt, per_day)?
                .is_some_and(|at_ms| at_ms > view.now_ms)
        {
            continue;
        }
        let report = view.store.get(tables::CheckReports, &check.check_id)?;
        let Some(mut report) = report.and_then(|report| report.report) else { continue };
        Reader { is_grader: false, is_closed: false, is_graded: false }.redact(&mut report, total::of_check(&check));
        return Ok(percent(report.score, report.max_score));
    }
    Ok(None)
}

/// Returns a score as a percentage from 0 to 100, or `None` if no points are possible.
fn percent(score: i64, possible: i64) -> Option<u32> {
    let percent = score.saturating_mul(100).checked_div(possible)?;
    u32::try_from(percent.clamp(0, 100)).ok()
}
