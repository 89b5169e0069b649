//! Points out scores that may surprise a grader, because a correction, a curve or the late penalty doesn't reach them.

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, BulkChangeRecord, GradeRecord};
use lectern_proto::v1::{self, ScoreNoteKind};

use crate::access::actor::CourseAccess;
use crate::access::context::View;
use crate::records::assignment::points_possible;
use crate::records::gradebook_rows::Row;
use crate::records::origin::Origin;
use crate::records::quizzes::quiz;
use crate::records::{anonymous, curves, former_students, grade, marking, team};
use crate::requests::grading::bulk::{Plan, UNDO_HISTORY_LEN, find_assignment};
use crate::requests::grading::regrades::GrantedRegrade;
use crate::rules::class_curves::ClassCurves;
use crate::rules::{calculated_score, settle};
use crate::store::phrases::{self, rows};
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::{StoreExt, limits, paging, tables};

/// Lists the notes on an assignment's scores, or on one student's. Requires staff.
pub fn list_score_notes(view: &View<'_>, request: &v1::ListScoreNotesRequest) -> Result<v1::ListScoreNotesResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    access.require_staff()?;
    let assignment = find_assignment(view.store, &access, &request.assignment)?;

    let class = ClassCurves::read(view, &access, &assignment)?;
    let change_ids = changes_in_effect(view, &assignment)?;
    let has_regrades = !view.store.keys(tables::RegradesByStudent, assignment.id(), 1)?.is_empty();
    let mut list =
        NoteList { view, access: &access, assignment: &assignment, class, change_ids, has_regrades, notes: Vec::new() };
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
    class: ClassCurves<'a>,
    /// The recent bulk changes of this assignment that are still in effect.
    change_ids: Vec<String>,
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

        if let Some(score) = self.class.other_score(grade)? {
            self.add(grade, ScoreNoteKind::CurvedDifferently, score)?;
        }
        if grade.curved.is_some() || origin == Origin::Missing {
            return Ok(());
        }
        if grade.replaced.as_ref().is_some_and(|replaced| replaced.curved.is_some()) {
            self.add(grade, ScoreNoteKind::CurveRemoved, 0)?;
        } else if self.class.covers(grade)? || self.has_lost_curve(grade)? {
            self.add(grade, ScoreNoteKind::NotCurved, 0)?;
        }
        Ok(())
    }

    /// A regrade or a typed total is kept as an adjustment, so a later correction may give the same credit again.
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
        if adjustment > 0 && curves::raw_score(grade) > possible {
            self.add(grade, ScoreNoteKind::AboveFullMarks, possible)?;
        }
        Ok(())
    }

    /// Returns true if a recent curve reached this work, although its calculated score has none. A curve ends if the
    /// score is removed for a while, which can happen to the whole class at once.
    fn has_lost_curve(&self, grade: &GradeRecord) -> Result<bool> {
        if Origin::of(grade) == Origin::Typed {
            return Ok(false);
        }

        for change_id in &self.change_ids {
            let key = (change_id.as_str(), self.assignment.id(), grade.user_id());
            if self.view.store.get(tables::BulkGrades, key)?.is_some_and(|saved| saved.added_curve) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Notes a score whose late days a recalculation would change. A frozen score can only rise, which happens if an
    /// older release froze it together with other work that has left it late days.
    fn check_late_days(&mut self, grade: &GradeRecord) -> Result<()> {
        if grade.attempt == 0 || grade.points_possible.is_none() {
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
        if gain > 0 || (gain < 0 && grade.frozen.is_none()) {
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

/// Returns the ids of an assignment's recent bulk changes that no undo has reached. Undoing a curve also removes its
/// copies, so the changes between a change and its undo are left out too.
fn changes_in_effect(view: &View<'_>, assignment: &AssignmentRecord) -> Result<Vec<String>> {
    let changes: Vec<BulkChangeRecord> =
        view.store.scan(tables::BulkChanges, assignment.course_id(), UNDO_HISTORY_LEN)?;

    let mut change_ids = Vec::new();
    let mut last_undo_ms: Option<i64> = None;
    for change in changes {
        if view.store.keys(tables::BulkGrades, (change.change_id.as_str(), assignment.id()), 1)?.is_empty() {
            continue;
        }

        last_undo_ms = last_undo_ms.max(change.undone_at_ms);
        if last_undo_ms < Some(change.at_ms) {
            change_ids.push(change.change_id);
        }
    }
    Ok(change_ids)
}

/// Adds notes to the preview of an import, which starts with one row for each of the plan's changes.
pub(super) fn annotate_import(view: &View<'_>, plan: &Plan, preview: &mut [v1::GradeChange]) -> Result<()> {
    let mut curved = Vec::new();
    for assignment in &plan.assignments {
        curved.push(ClassCurves::read(view, &plan.access, assignment)?);
    }

    for (change, row) in plan.changes.iter().zip(preview) {
        let Some(after) = change.after.grade() else { continue };
        let entered =
            GradeRecord { user_id: change.user_id.to_string(), given_at_ms: Some(view.now_ms), ..after.clone() };
        let mut notes = Vec::new();

        let is_waived_by_import = after.replaced.as_ref().is_some_and(|replaced| replaced.waived_by_import);
        if plan.has_final_scores && (is_waived_by_import || after.points_deducted > 0) {
            notes.push(rows::late_but_final());
        } else if after.points_deducted > 0 {
            notes.push(rows::late_penalty_taken(&points::format(after.points_deducted)));
        }

        if after.curved.is_some() {
            notes.push(rows::curve_kept(&points::format(curves::raw_score(after))));
        } else if change.removes_curves() {
            notes.push(rows::curve_removed());
        } else if curved[change.assignment].covers(&entered)? {
            notes.push(rows::not_curved());
        }

        let assignment = &plan.assignments[change.assignment];
        if grade::is_far_above_maximum(assignment, after) {
            notes.push(rows::far_above_maximum(&points::format(points_possible(assignment))));
        }

        if after.own {
            notes.push(rows::individual_score());
        }
        row.note = notes.iter().map(phrases::render).collect::<Vec<_>>().join("; ");
    }
    Ok(())
}
