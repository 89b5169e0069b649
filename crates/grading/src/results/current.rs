//! Calculates the current grade of a `score` formula that needs ungraded work, from the parts that have scores.
//!
//! In `0.4 * hw + 0.3 * mid + 0.3 * final`, 90 in `hw` and 60 in `mid` earn 54 of the 70 that those two can give. The
//! current grade is that share of the formula's full value, or 77.14. The formula is evaluated with other scores to
//! find the 70, so that it may have any shape.

use super::CourseRules;
use crate::formula::{Evaluator, Mode, Number};
use crate::{Mark, Percent, Totals};

/// The highest full value that is still a percentage with extra credit.
const MAX_PERCENTAGE: i128 = 125;

impl CourseRules {
    /// Returns the current value of the column `score`. Returns `None` if no graded work counts towards it.
    ///
    /// `current` must be the student's evaluator in [`Mode::Current`].
    pub(super) fn score_from_graded_work(&self, current: &Evaluator<'_>, totals: &Totals) -> Option<Number> {
        let index = self.score?;
        let mut plan = self.plan.clone()?;
        let graded_parts = |totals: &Totals| current.graded_parts(totals).column(index)[0].ok();

        let earned = graded_parts(totals)?;
        let least = graded_parts(&plan.totals(&self.marks_with(totals, has_score, false)))?;
        let most = graded_parts(&plan.totals(&self.marks_with(totals, has_score, true)))?;
        if most <= least {
            return None;
        }

        let all_done = plan.totals(&self.marks_with(totals, |mark| !mark.excused, true));
        let full = Evaluator::new(&self.program, &all_done, Mode::Final).column(index)[0].ok()?;
        let to_come = minus(self.scale(index, full)?.max(most), most)?;

        let share = minus(earned, least)?.divided_by(minus(most, least)?)?;
        earned.plus(share.times(to_come)?)
    }

    /// Returns the student's marks, with full marks or with 0 for the chosen work.
    fn marks_with(&self, totals: &Totals, is_chosen: fn(&Mark) -> bool, is_full: bool) -> Vec<Mark> {
        let mut marks = totals.marks.clone();
        for (mark, assignment) in marks.iter_mut().zip(&self.program.catalog.assignments) {
            if is_chosen(mark) {
                mark.score = Some(if is_full { assignment.possible } else { 0 });
                mark.done = is_full;
                mark.late = false;
            }
        }
        marks
    }

    /// Returns what the column is out of, given its value with full marks in all published work.
    ///
    /// A percentage is out of 100, even if extra credit is still open. That is also the only scale that is known before
    /// all work is published, because students must not learn the points of a draft.
    fn scale(&self, index: usize, full: Number) -> Option<Number> {
        let root = self.program.columns[index].formula.root.as_ref().ok()?;
        let has_unpublished = root.shape.has_unpublished;
        let top_cutoff = self.scheme.levels().first().map_or(Percent::FULL, |level| level.from);
        let is_percentage =
            (Percent(5_000)..=Percent::FULL).contains(&top_cutoff) && full <= Number::integer(MAX_PERCENTAGE);

        if is_percentage && (has_unpublished || full > Number::HUNDRED) {
            return Some(Number::HUNDRED);
        }
        (!has_unpublished).then_some(full)
    }
}

fn has_score(mark: &Mark) -> bool {
    mark.score.is_some()
}

fn minus(left: Number, right: Number) -> Option<Number> {
    left.plus(right.negated()?)
}
