//! Per-question statistics for a quiz. Staff only.
//!
//! Only each student's first attempt counts, because students already know the questions in later attempts.
//!
//! A question's discrimination is the point-biserial correlation between two values: x is 1 for a correct answer and 0
//! for a wrong one, and y is the percentage scored on the attempt's *other* questions. The question's own score is
//! excluded from y, because that score would correlate with itself.
//!
//! ```text
//! r = (n·Σxy − Σx·Σy) / √((n·Σx² − (Σx)²)·(n·Σy² − (Σy)²))
//! ```
//!
//! The calculation uses integers: y is in hundredths of a percent, the square root is rounded down, and r is in
//! ten-thousandths.

mod draws;

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{AttemptQuestionRecord, QuizAttemptRecord};
use lectern_proto::v1;

use self::draws::Draws;
use crate::access::prelude::*;
use crate::records::assignment;
use crate::records::former_students::is_former;
use crate::records::quizzes::{attempt, bank, quiz, score, written};

/// The fixed-point value of 1: a perfect correlation, or a score of 100%.
const ONE: i128 = 10_000;

/// Returns the answer counts and discrimination of each question in a quiz, and of each random draw.
pub fn get_item_statistics(
    view: &View<'_>,
    request: &v1::GetItemStatisticsRequest,
) -> Result<v1::GetItemStatisticsResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let assignment = quiz::open(view.store, &access, &request.assignment)?;
    let mut tallies: BTreeMap<(u32, u32), Tally> = BTreeMap::new();
    let mut draws = Draws::read(view.store, &assignment)?;
    let (mut count, mut sum): (u32, i64) = (0, 0);
    let mut ungraded_attempts = 0;
    paging::each(view.store, tables::QuizAttempts, assignment.id(), limits::STUDENTS_COUNTED, |attempt| {
        let is_counted =
            attempt.attempt == attempt.continuations + 1 && !attempt.reopened && !attempt::is_in_progress(&attempt);
        if is_counted
            && access.sees_user(view.store, attempt.user_id())?
            && !is_former(view.store, assignment.course_id(), attempt.user_id())?
        {
            if written::unmarked_count(&attempt) == 0 {
                (count, sum) = (count + 1, sum + attempt.score);
            } else {
                ungraded_attempts += 1;
            }
            for question in &attempt.questions {
                tallies.entry((question.item, question.version)).or_default().record(&attempt, question);
            }
            draws.record(&attempt);
        }
        Ok(())
    })?;
    let items = tallies.into_iter().map(|((item, version), tally)| {
        let content = bank::version(view.store, &tally.item_id, version)?;
        let mut chosen = tally.chosen.clone();
        chosen.resize(content.options.len(), 0);
        Ok(v1::ItemStatistics {
            item,
            version,
            chosen,
            options: content.options.into_iter().map(|option| option.text).collect(),
            prompt: content.prompt,
            ..tally.totals()
        })
    });
    Ok(v1::GetItemStatisticsResponse {
        attempts: count + ungraded_attempts,
        waits_for_marking: ungraded_attempts,
        mean: if count == 0 { 0 } else { score::round_half_up(1, sum, i64::from(count)) },
        points_possible: assignment::points_possible(&assignment),
        items: items.collect::<Result<_>>()?,
        draws: draws.into_statistics(),
    })
}

/// The counts for one version of a question, or for a draw.
#[derive(Default)]
struct Tally {
    item_id: String,
    asked: u32,
    answered: u32,
    right: u32,
    ungraded: u32,
    chosen: Vec<u32>,
    sums: CorrelationSums,
}

impl Tally {
    fn record(&mut self, attempt: &QuizAttemptRecord, question: &AttemptQuestionRecord) {
        self.item_id.clone_from(&question.item_id);
        self.asked += 1;
        self.answered += u32::from(score::is_answered(question.answer.as_ref()));
        self.right += u32::from(question.right);
        self.ungraded += u32::from(question.waits);
        for position in score::chosen_positions(question) {
            let index = position as usize - 1;
            if self.chosen.len() <= index {
                self.chosen.resize(index + 1, 0);
            }
            self.chosen[index] += 1;
        }
        let is_counted = |other: &&AttemptQuestionRecord| other.item != question.item && !other.dropped && !other.waits;
        let others = || attempt.questions.iter().filter(is_counted);
        let possible: i64 = others().map(|other| other.points).sum();
        if possible > 0 && !question.waits {
            let score: i64 = others().map(|other| other.score).sum();
            self.sums.add(question.right, i128::from(score) * ONE / i128::from(possible));
        }
    }

    fn totals(&self) -> v1::ItemStatistics {
        v1::ItemStatistics {
            asked: self.asked,
            answered: self.answered,
            right: self.right,
            discrimination: self.sums.correlation(),
            waits_for_marking: self.ungraded,
            ..v1::ItemStatistics::default()
        }
    }
}

/// Running sums for the correlation between a correct answer (x = 1 or 0) and the score on the other questions (y).
#[derive(Default)]
struct CorrelationSums {
    pub(crate) n: i128,
    pub(crate) x: i128,
    pub(crate) y: i128,
    pub(crate) xy: i128,
    pub(crate) yy: i128,
}

impl CorrelationSums {
    pub(crate) fn add(&mut self, right: bool, y: i128) {
        let x = i128::from(right);
        self.n += 1;
        self.x += x;
        self.y += y;
        self.xy += x * y;
        self.yy += y * y;
    }

    /// Returns the correlation in ten-thousandths, or `None` if x or y is constant.
    pub(crate) fn correlation(&self) -> Option<i64> {
        // x is 0 or 1, so Σx² is Σx.
        let (variance_x, variance_y) = (self.n * self.x - self.x * self.x, self.n * self.yy - self.y * self.y);
        let root = (variance_x * variance_y).isqrt();
        if root == 0 {
            return None;
        }
        let covariance = self.n * self.xy - self.x * self.y;
        i64::try_from((covariance * ONE / root).clamp(-ONE, ONE)).ok()
    }
}

#[cfg(test)]
mod tests;
