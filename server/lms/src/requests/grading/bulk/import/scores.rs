//! Compares a row's scores with the student's grades, and plans a change for each one that differs.

use lectern_proto::internal::v1::{GradeRecord, Words};

use super::cells::{ScoreCell, read_score};
use super::new_grade::is_waived_by_import;
use super::{Columns, Reader, ScoreKind, Student, anonymous_assignment};
use crate::records::{anonymous, audience, curves, grade};
use crate::requests::grading::bulk::{Change, NewGrade, Plan};
use crate::requests::people::sis::Line;
use crate::requests::people::sis_users::ok_or_record;
use crate::rules::typed_score::TypedScore;
use crate::store::phrases::rows;
use crate::store::prelude::*;

impl Reader<'_> {
    /// Plans the scores in one row. Adds an error to `errors` for each cell that can't be imported.
    pub(super) fn read_scores(
        &mut self,
        plan: &mut Plan,
        columns: &Columns,
        row: &Line,
        student: &Student,
        errors: &mut Vec<Words>,
    ) -> Result<()> {
        let user_id: &UserId = &student.user_id;
        let by_number = anonymous_assignment(plan).is_some();
        let gradebook_row = audience::row(self.view.store, plan.access.course.id(), &plan.assignments, user_id)?;

        for column in &columns.scores {
            let assignment = plan.assignments[column.assignment].clone();
            let cell = row.cells.get(column.position).map_or("", String::as_str);
            if cell.is_empty() {
                continue;
            }

            let slug = &assignment.slug;
            let is_excuse = cell.eq_ignore_ascii_case("ex");
            if !by_number && !is_excuse && anonymous::is_active(&assignment) {
                errors.push(rows::anonymous(&slug));
                continue;
            }

            let current = gradebook_row.cell(assignment.number);
            let score = match read_score(slug, cell) {
                Ok(ScoreCell::Points(score)) => score,
                // Revealing whether an anonymous student is excused would identify them.
                Ok(ScoreCell::Excused) if by_number => {
                    errors.push(rows::excused_by_number(&slug));
                    continue;
                }
                Ok(ScoreCell::Excused) if current.excused => {
                    plan.unchanged += 1;
                    continue;
                }
                Ok(ScoreCell::Excused) => {
                    errors.push(rows::not_excused(&slug));
                    continue;
                }
                Err(problem) => {
                    errors.push(problem);
                    continue;
                }
            };

            if assignment.settings.as_ref().is_some_and(|settings| !settings.team_set.is_empty()) {
                self.team_scores.insert((column.assignment, user_id.to_owned()), score);
            }

            // Most cells of an export are unedited, and need no read of the grade.
            let is_current = self.score_kind.may_be_final() && current.score == Some(score);
            if is_current && !self.keep_curve {
                plan.unchanged += 1;
                continue;
            }

            let before = grade::grade(self.view.store, assignment.id(), user_id)?;
            if let Some(stored) = &before
                && (is_current || self.is_unchanged(stored, score))
            {
                plan.unchanged += 1;
                if let Some(reason) = self.reason_to_list(stored, score) {
                    plan.skip(student.person.clone(), column.assignment, Some(stored), reason);
                }
                continue;
            }
            if before.as_ref().is_some_and(|stored| is_outdated(stored, score)) {
                plan.skip(student.person.clone(), column.assignment, before.as_ref(), rows::imported_before());
                continue;
            }
            if ok_or_record(grade::check_score(&assignment, score), errors)?.is_none() {
                continue;
            }

            let grade = self.new_grade(plan, &assignment, user_id, before.as_ref(), score)?;
            plan.changes.push(Change {
                line: row.line,
                user_id: user_id.to_owned(),
                student: student.person.clone(),
                assignment: column.assignment,
                before,
                after: NewGrade::Grade(Box::new(grade)),
            });
        }
        Ok(())
    }

    /// Returns true if the file's score is the stored one in another form than the gradebook shows.
    fn is_unchanged(&self, stored: &GradeRecord, score: i64) -> bool {
        match self.score_kind {
            ScoreKind::Final => {
                let uncurved = grade::score(stored) - stored.curve_points;
                score == uncurved
            }
            ScoreKind::Exported => TypedScore { score, attempt: stored.attempt, keep_curve: false }.repeats(stored),
            ScoreKind::MayBeRaw => score == curves::shown_raw_score(stored),
            // The same number now gets the late penalty that an import of final scores waived.
            ScoreKind::Raw if is_waived_by_import(stored) => false,
            ScoreKind::Raw => score == curves::shown_raw_score(stored) || score == stored.entered_score,
        }
    }

    /// Says why a cell changes nothing, if the user may have meant it to.
    fn reason_to_list(&self, stored: &GradeRecord, score: i64) -> Option<Words> {
        if self.keep_curve && self.is_with_curves(stored, score) {
            return Some(rows::already_with_curve());
        }

        let wants_final = self.score_kind == ScoreKind::Final && !self.keep_curve && stored.curve_points != 0;
        let wants_curves = self.score_kind == ScoreKind::Raw && self.keep_curve && !stored.skipped_curve_ids.is_empty();
        let is_repeated = stored.imported_score == Some(score);
        (is_repeated && (wants_final || wants_curves)).then(rows::imported_differently)
    }

    /// Returns true if an unchanged cell has the curved score. It may be an unedited export, or a new raw score.
    fn is_with_curves(&self, stored: &GradeRecord, score: i64) -> bool {
        let exported = if self.score_kind.may_be_final() { grade::score(stored) } else { stored.entered_score };
        stored.curve_points != 0 && score == exported
    }
}

/// Returns true if the cell repeats the last import, although the score has been corrected since.
fn is_outdated(stored: &GradeRecord, score: i64) -> bool {
    stored.imported_score == Some(score) && score != curves::shown_raw_score(stored) && score != grade::score(stored)
}
