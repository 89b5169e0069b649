//! Calculates the totals that a student would have with some other scores.
//!
//! A score that replaces a posted grade is entered on a copy of the state. The late rule alone doesn't give the deduction
//! of a frozen grade or of an average, nor the late days that pass to other work.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord};
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::records::course_totals::Ledger;
use crate::records::{curves, effective_attempt, final_grade, forecast, grade};
use crate::rules::preview;
use crate::rules::settle::{self, Cause};

/// Maps the index of an assignment in the ledger to the score to try. `None` tries the work without a score.
type Tried = BTreeMap<usize, Option<i64>>;

/// Returns the calling student's totals with `scores`. Excused work stays excused.
pub(crate) fn project(
    view: &View<'_>,
    access: &CourseAccess,
    ledger: &mut Ledger,
    scores: &[v1::WhatIfScore],
) -> Result<v1::GradeProjection> {
    let row = ledger.row(view.store, access.course.id(), view.actor.user_id())?;
    let marks = ledger.marks(&row, true);

    let mut tried = Tried::new();
    for v1::WhatIfScore { assignment_slug: slug, score } in scores {
        let found = ledger.assignments.iter().position(|it| it.slug == *slug && !row.cell(it.number).context.not_shown);
        let Some(index) = found else { return refuse(because::no_assignment_for_you(slug, &access.course.slug)) };
        tried.insert(index, if marks[index].excused { None } else { *score });
    }

    preview::run(view, |tx| {
        let mut entered = Vec::new();
        for (&index, &score) in &tried {
            let Some(score) = score else { continue };
            validate::points("score", score)?;
            if replace_posted(tx, access, &ledger.assignments[index], score)? {
                entered.push(index);
            }
        }

        totals(&tx.view(), access, ledger, &tried, &entered)
    })
}

/// Enters a score as a grader would, if the student has submitted the work and has a posted grade. Returns true if so.
fn replace_posted(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    score: i64,
) -> Result<bool> {
    let user_id = tx.actor.user_id();
    let counted = effective_attempt::attempt(&*tx.store, assignment.id(), user_id)?;
    let stored = grade::grade(&*tx.store, assignment.id(), user_id)?;
    let Some(posted) = stored else { return Ok(false) };
    if !posted.posted || counted == 0 {
        return Ok(false);
    }

    let typed = GradeRecord {
        raw_score: Some(score),
        attempt: counted,
        late_waived: posted.late_waived && posted.attempt == counted,
        waived_by_final: posted.waived_by_final && posted.attempt == counted,
        grader_user_id: user_id.into(),
        automatic: false,
        // The score that it would become could reveal a curve that isn't posted yet.
        skipped_curve_ids: curves::ids_for(&*tx.store, assignment, user_id)?,
        minimum: None,
        revision: posted.revision + 1,
        ..posted
    };
    settle::enter(tx, &access.course, assignment, typed, Cause::Grader)?;
    Ok(true)
}

/// Returns the totals once the scores at the indexes `entered` are stored. The late rules price the other scores.
fn totals(
    view: &View<'_>,
    access: &CourseAccess,
    ledger: &mut Ledger,
    tried: &Tried,
    entered: &[usize],
) -> Result<v1::GradeProjection> {
    let user_id = view.actor.user_id();
    let row = ledger.row(view.store, access.course.id(), user_id)?;
    let mut marks = ledger.marks(&row, true);
    let mut scores = BTreeMap::new();
    for (&index, &score) in tried {
        marks[index].score = None;
        marks[index].done = row.cell(ledger.assignments[index].number).attempts > 0;
        if let Some(score) = score {
            scores.insert(index, score);
        }
    }

    let indexes: Vec<usize> = scores.keys().copied().collect();
    let mut after_deductions = Vec::new();
    for work in forecast::open_work(view, access, ledger, user_id, &indexes)? {
        let assignment = &ledger.assignments[work.index];
        let score = scores[&work.index];
        let mark = &mut marks[work.index];
        *mark = work.mark(score, points_possible(assignment));
        if entered.contains(&work.index) {
            mark.score = row.cell(assignment.number).score;
        }

        if mark.score != Some(score) {
            after_deductions.push(v1::WhatIfScore { assignment_slug: assignment.slug.clone(), score: mark.score });
        }
    }

    let final_override = final_grade::visible(view.store, access, user_id)?;
    let course_grade = ledger.grade(view.store, access.course.id(), user_id, &marks, final_override)?;
    let dropped = ledger.assignments.iter().filter(|it| course_grade.dropped.contains(&it.number));
    Ok(v1::GradeProjection {
        dropped: dropped.map(|assignment| assignment.slug.clone()).collect(),
        total: course_grade.total,
        group_totals: course_grade.groups,
        after_deductions,
    })
}
