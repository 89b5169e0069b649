//! Points out scores that may surprise a grader, because a correction, a curve or the late penalty doesn't reach them.

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, CurvesRecord, GradeRecord};
use lectern_proto::v1::{self, ScoreNoteKind};

use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::records::gradebook_rows::Row;
use crate::records::origin::Origin;
use crate::records::quizzes::quiz;
use crate::records::{anonymous, curves, earn_back, former_students, grade, marking, team};
use crate::requests::grading::bulk::{Plan, find_assignment};
use crate::requests::grading::regrades::GrantedRegrade;
use crate::rules::{calculated_score, settle};
use crate::store::phrases::{self, rows};

/// Lists the notes on an assignment's scores, or on one student's. Requires staff.
pub fn list_score_notes(view: &View<'_>, request: &v1::ListScoreNotesRequest) -> Result<v1::ListScoreNotesResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let assignment = find_assignment(view.store, &access, &request.assignment)?;

    let curves = curves::read(view.store, &assignment)?;
    let has_regrades = !view.store.keys(tables::RegradesByStudent, assignment.id(), 1)?.is_empty();
    let mut list = NoteList { view, access: &access, assignment: &assignment, curves, has_regrades, notes: Vec::new() };
    if request.user.is_empty() {
        paging::each(view.store, tables::Grades, assignment.id(), limits::STUDENTS_COUNTED, |grade| {
            list.check(&grade)?;
            list.check_late_days(&grade)
        })?;
    } else {
        let student = anonymous::student_by_name(view, &access, &assignment, &request.user)?;
        if let Some(grade) = grade::grade(view.store, assignment.id(), student.user_id())? {
            list.check(&grade)?;
            list.check_teammates(&grade)?;
        }
    }

    // Ordering by user id would reveal identities under anonymous grading.
    list.notes.sort_by_cached_key(|note| note.student.as_ref().map(|student| student.username.clone()));
    Ok(v1::ListScoreNotesResponse { notes: list.notes })
}

struct NoteList<'a> {
    view: &'a View<'a>,
    access: &'a CourseAccess,
    assignment: &'a AssignmentRecord,
    curves: CurvesRecord,
    /// False if nobody has asked for a regrade, which saves a lookup for each student.
    has_regrades: bool,
    notes: Vec<v1::ScoreNote>,
}

impl NoteList<'_> {
    fn check(&mut self, grade: &GradeRecord) -> Result<()> {
        let assignment = self.assignment;
        let origin = Origin::of(grade);

        let is_calculable = assignment.rubric || assignment.checker || quiz::is_quiz(assignment);
        if origin == Origin::Typed
            && grade.minimum.is_none()
            && is_calculable
            && let Some(calculated) = calculated_score::beneath(self.view, &self.access.course, assignment, grade)?
            && (!calculated.automatic || quiz::is_quiz(assignment))
        {
            self.add(grade, ScoreNoteKind::Typed, grade::score(&calculated))?;
        }

        self.check_adjustment(grade)?;

        if self.has_regrades
            && let Some(regrade) = GrantedRegrade::latest(self.view.store, assignment, grade.user_id())?
            && regrade.was_replaced_by(grade)
        {
            self.add(grade, ScoreNoteKind::LostRegrade, regrade.score)?;
        }

        if !grade.skipped_curve_ids.is_empty() {
            let unskipped = GradeRecord { skipped_curve_ids: Vec::new(), ..grade.clone() };
            let curved = curves::apply(&self.curves, assignment, unskipped);
            if curved.curve_points != grade.curve_points {
                self.add(grade, ScoreNoteKind::NotCurved, grade::score(&curved))?;
            }
        }
        Ok(())
    }

    /// A later correction may give the credit of an adjustment again.
    fn check_adjustment(&mut self, grade: &GradeRecord) -> Result<()> {
        let assignment = self.assignment;
        let is_quiz = Origin::of(grade) == Origin::Attempt && quiz::is_quiz(assignment);
        if !is_quiz && Origin::of(grade) != Origin::Rubric {
            return Ok(());
        }

        let marking = marking::read(self.view.store, assignment, grade.user_id(), grade.attempt)?;
        let adjustment = marking.map_or(0, |marking| marking.adjustment);
        if is_quiz && adjustment != 0 {
            self.add(grade, ScoreNoteKind::Adjusted, adjustment)?;
        }

        let possible = points_possible(assignment);
        if adjustment > 0 && curves::shown_raw_score(grade) > possible {
            self.add(grade, ScoreNoteKind::AboveFullMarks, possible)?;
        }
        Ok(())
    }

    /// Notes a score whose late days a recalculation would change. A frozen score can only rise, if an upgrade has
    /// pinned it.
    fn check_late_days(&mut self, grade: &GradeRecord) -> Result<()> {
        if grade.attempt == 0 {
            return Ok(());
        }
        let course = &self.access.course;
        let cell = Row::read(self.view.store, course.id(), grade.user_id())?.cell(self.assignment.number);
        if cell.late_days == 0 && !cell.wants_late_days {
            return Ok(());
        }

        let steps = settle::explain(self.view, course, &[self.assignment], grade.user_id())?.concat();
        let Some(by_rules) = steps.iter().find(|step| step.kind() == v1::ScoreStepKind::Frozen) else { return Ok(()) };

        let gain = by_rules.points - grade::score(grade);
        if gain > 0 || (gain < 0 && !grade.is_frozen) {
            self.add(grade, ScoreNoteKind::Outdated, by_rules.points)?;
        }
        Ok(())
    }

    fn check_teammates(&mut self, shared: &GradeRecord) -> Result<()> {
        if shared.own {
            return Ok(());
        }

        let assignment_id = self.assignment.id();
        for user_id in team::co_submitters(self.view.store, assignment_id, shared.user_id(), shared.attempt)? {
            if let Some(theirs) = grade::grade(self.view.store, assignment_id, &user_id)?
                && theirs.own
            {
                self.add(&theirs, ScoreNoteKind::Individual, 0)?;
            }
        }
        Ok(())
    }

    /// Adds a note, unless the caller can't see the student or the score doesn't count.
    fn add(&mut self, grade: &GradeRecord, kind: ScoreNoteKind, calculated: i64) -> Result<()> {
        let store = self.view.store;
        let user_id = grade.user_id();
        // Leaving out a student who has left would tell whose anonymous work it is.
        let has_left =
            !anonymous::is_active(self.assignment) && former_students::is_former(store, grade.course_id(), user_id)?;
        if has_left || !self.access.sees_user(store, user_id)? || grade::is_excused(store, self.assignment, user_id)? {
            return Ok(());
        }

        let student = Some(anonymous::person(self.view, self.assignment, user_id)?);
        self.notes.push(v1::ScoreNote { student, kind: kind.into(), score: grade::score(grade), calculated });
        Ok(())
    }
}

/// Adds notes to the preview of an import, which starts with one row for each of the plan's changes.
pub(super) fn annotate_import(view: &View<'_>, plan: &Plan, preview: &mut [v1::GradeChange]) -> Result<()> {
    for (change, row) in plan.changes.iter().zip(preview) {
        let Some(after) = change.after.grade() else { continue };
        let mut notes = Vec::new();

        let assignment = &plan.assignments[change.assignment];
        row.is_resubmission = after.points_deducted != 0 && earn_back::is_graded_in(view.store, assignment, after)?;
        if row.is_resubmission {
            notes.push(rows::scores_resubmission(&points::format(curves::shown_raw_score(after))));
        } else if after.points_deducted > 0 {
            row.late_penalty = after.points_deducted;
            notes.push(rows::late_penalty_taken(&points::format(after.points_deducted)));
        }

        if after.curve_points != 0 {
            notes.push(rows::curve_kept(&points::format(curves::shown_raw_score(after))));
        } else if !after.skipped_curve_ids.is_empty() {
            notes.push(rows::not_curved());
        }

        row.curve_points = after.curve_points;
        row.far_above_maximum = grade::is_far_above_maximum(assignment, after);

        if after.own {
            notes.push(rows::individual_score());
        }
        row.note = notes.iter().map(phrases::render).collect::<Vec<_>>().join("; ");
    }
    Ok(())
}
