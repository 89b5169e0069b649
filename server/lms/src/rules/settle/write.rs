//! Stores a student's recalculated grades where they differ from the old ones. Also updates the grading counts, writes
//! audit entries and emits events.

use std::collections::BTreeMap;

use lectern_grading::derive::{Outcome, Score, Selection, Source, Work};
use lectern_proto::internal::v1::{
    AssignmentRecord, CountedRecord, CourseRecord, GradeRecord, JudgementRecord, SubmissionRecord,
};
use lectern_proto::v1::{EventKind, ResultsWhen};

use crate::access::prelude::*;
use crate::records::gradebook_rows::Cell;
use crate::records::origin::Origin;
use crate::records::quizzes::quiz;
use crate::records::{effective_attempt, grade};
use crate::rules::grading::{Report, emit_event};
use crate::rules::settle::Cause;
use crate::rules::settle::facts::Facts;
use crate::rules::settle::kept::Keeper;
use crate::rules::settle::student::Student;
use crate::rules::{
    checks, counts, deadline_sweep, grade_review, gradebook_cells, missing, resubmissions, stored_files, usage,
};
use crate::store::decode;
use crate::store::phrases::audit_messages;

/// Stores a grade without recalculating it, and updates the grading counts and the gradebook. If the score changed, the
/// caller is responsible for the recalculation. A person's score stays unless `cause` may replace it.
pub(crate) fn put_grade(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: Option<&GradeRecord>,
    after: &GradeRecord,
    cause: Cause,
) -> StoreResult<()> {
    if before.is_none_or(|before| cause.may_replace(before, Some(after))) {
        store(tx, assignment, before, after)?;
    }
    Ok(())
}

fn store(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: Option<&GradeRecord>,
    after: &GradeRecord,
) -> StoreResult<()> {
    // Skip the other updates if nothing that the gradebook shows has changed, e.g. if only the feedback files differ.
    let shows_same = before.is_some_and(|before| {
        before.revision == after.revision
            && before.posted == after.posted
            && before.is_frozen == after.is_frozen
            && before.points_possible == after.points_possible
    });
    if !shows_same {
        resubmissions::follow_grade(tx, assignment, before, Some(after))?;
    }

    tx.put(tables::Grades, (assignment.id(), after.user_id()), after);
    if shows_same { Ok(()) } else { counts::grade_changed(tx, assignment, before, after) }
}

/// Removes a grade, but remembers its revision so that the next grade continues the numbering. Otherwise a grader who
/// loaded the removed grade could pass the revision check and overwrite the next one.
///
/// Returns false if `cause` doesn't allow the removal. A posted score is then left as the kept score.
pub(crate) fn remove_grade(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    before: Option<&GradeRecord>,
    cause: Cause,
) -> Result<bool> {
    if let Some(before) = before {
        if !cause.may_replace(before, None) {
            return Ok(false);
        }
        if before.posted && !cause.may_lower() && Origin::of(before) != Origin::Missing {
            store(tx, assignment, Some(before), &without_raw_score(before, tx.context.index))?;
            return Ok(false);
        }

        for file_id in &before.feedback_file_ids {
            stored_files::delete_file(tx, file_id)?;
        }
    }

    resubmissions::follow_grade(tx, assignment, before, None)?;

    let assignment_id = assignment.id();
    let revision = grade::next_revision(&*tx.store, assignment_id, user_id, before)?;
    tx.delete(tables::Grades, (assignment_id, user_id));
    tx.put_raw(tables::RemovedGrades, (assignment_id, user_id), revision.to_be_bytes().into());
    counts::grade_removed(tx, assignment, user_id, before)?;

    let has_work = effective_attempt::attempt(&*tx.store, assignment_id, user_id)? > 0;
    counts::set_needs_grading(tx, assignment, user_id, has_work)?;
    Ok(true)
}

/// Takes the raw score from a grade, and freezes it at the score that it shows.
pub(crate) fn leave_kept_score(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    before: &GradeRecord,
) -> Result<()> {
    let after = without_raw_score(before, tx.context.index);
    store(tx, assignment, Some(before), &after)?;
    report_grade(tx, course, assignment, Some(before), Some(&after), false)
}

fn without_raw_score(grade: &GradeRecord, index: u64) -> GradeRecord {
    let index = grade.kept.filter(|_| grade.is_frozen).map_or(index, |kept| kept.index);
    GradeRecord { raw_score: None, kept: Some(grade::to_kept(grade, index)), is_frozen: true, ..grade.clone() }
}

/// Collects the changes to missing-work scores in a batch of students. Audit entries and the next check for missing
/// work are then written per assignment instead of per student.
#[derive(Default)]
pub(super) struct Summary<'a> {
    by_number: BTreeMap<u32, AssignmentSummary<'a>>,
}

struct AssignmentSummary<'a> {
    assignment: &'a AssignmentRecord,
    work: MissingWork,
}

#[derive(Default)]
struct MissingWork {
    score: i64,
    scored: Vec<String>,
    not_due: Vec<String>,
    submitted: Vec<String>,
    recheck_at_ms: Option<i64>,
}

impl<'a> Summary<'a> {
    fn of(&mut self, assignment: &'a AssignmentRecord) -> &mut MissingWork {
        let empty = AssignmentSummary { assignment, work: MissingWork::default() };
        let summary = self.by_number.entry(assignment.number).or_insert(empty);
        &mut summary.work
    }

    pub(super) fn finish(self, tx: &mut Tx<'_, '_>, course: &CourseRecord) -> Result<()> {
        for AssignmentSummary { assignment, work } in self.by_number.into_values() {
            missing::audit_removed(tx, course, assignment, &work.not_due, &audit_messages::not_missing_now())?;
            missing::audit_removed(tx, course, assignment, &work.submitted, &audit_messages::work_submitted())?;
            missing::audit_scored(tx, course, assignment, &work.scored, work.score)?;
            if let Some(time_ms) = work.recheck_at_ms {
                deadline_sweep::sweep_at(tx, assignment, time_ms.max(tx.now_ms() + 1));
            }
        }
        Ok(())
    }
}

/// Derives a student's grades and writes what changed.
pub(super) fn student<'a>(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    student: &Student<'a>,
    summary: &mut Summary<'a>,
) -> Result<()> {
    let outcomes = student.derive();
    for (at, outcome) in outcomes.into_iter().enumerate() {
        let facts = &student.cells[at];
        let is_new_work = facts.assignment.number == student.new_work;
        let writer = Writer {
            course,
            user_id: &student.user_id,
            facts,
            work: &student.works[at],
            outcome,
            is_new_work,
            keeper: student.keeper(at, outcome, tx.context.index),
        };
        writer.write(tx, summary)?;
    }
    Ok(())
}

/// Stores the recalculated result of one student's work on one assignment.
struct Writer<'w, 'a> {
    course: &'w CourseRecord,
    user_id: &'w UserId,
    facts: &'w Facts<'a>,
    work: &'w Work,
    outcome: Outcome,
    /// Whether the student's work has just changed.
    is_new_work: bool,
    keeper: Keeper<'w>,
}

impl<'a> Writer<'_, 'a> {
    fn write(&self, tx: &mut Tx<'_, '_>, summary: &mut Summary<'a>) -> Result<()> {
        let Self { facts, user_id, outcome, .. } = *self;
        let assignment = facts.assignment;

        let attempts: Vec<SubmissionRecord> = self.changed_attempts().collect();
        let is_eased = attempts.iter().any(|after| after.eased != facts.submissions[&after.attempt].eased);
        let before_easing =
            if is_eased { Some(effective_attempt::of(&*tx.store, assignment.id(), user_id)?) } else { None };
        for attempt in &attempts {
            tx.put(tables::Submissions, (assignment.id(), user_id, attempt.attempt), attempt);
        }

        self.write_counted(tx);
        self.write_cell(tx)?;
        self.write_grade(tx, is_eased, summary)?;

        self.update_grading_queue(tx)?;
        if self.needs_test_result() {
            checks::outcome::redeliver(tx, assignment, user_id, outcome.counted)?;
        }

        if let Some(before) = before_easing {
            let before = effective_attempt::describe_lateness(&before);
            let after = effective_attempt::of(&*tx.store, assignment.id(), user_id)?;
            let after = effective_attempt::describe_lateness(&after);
            if before != after {
                let student = lookup::person(&*tx.store, user_id)?;
                let reason = audit_messages::by_the_current_due_date();
                let report = Report { student: &student, action: "submission.ease", reason: &reason };
                report.audit(tx, self.course, assignment, &before, &after)?;
            }
        }

        if (self.is_switched() || !attempts.is_empty()) && !self.is_new_work && facts.given.is_none() {
            let audience = Audience::UserAndStaff(user_id.into());
            tx.event(EventKind::Submission, assignment.course_id(), &assignment.assignment_id, audience);
        }

        if let Some(time_ms) = facts.recheck_at_ms {
            let earliest = &mut summary.of(assignment).recheck_at_ms;
            *earliest = Some(earliest.map_or(time_ms, |other| other.min(time_ms)));
        }
        Ok(())
    }

    /// Returns true if another attempt counts now.
    fn is_switched(&self) -> bool {
        self.outcome.counted != self.facts.stored_counted()
    }

    /// Returns the score, if it is for the attempt that counts.
    fn counted_score(&self) -> Option<Score> {
        self.outcome.score.filter(|score| score.attempt == self.outcome.counted)
    }

    fn update_grading_queue(&self, tx: &mut Tx<'_, '_>) -> StoreResult<()> {
        let facts = self.facts;
        let score = self.counted_score();
        let is_automatic = score.is_some_and(|score| matches!(score.source, Source::Quiz | Source::Submitting));

        // Taking back the points for submitting leaves the written answers to be scored.
        let lost_score = score.is_none()
            && facts.grade.as_ref().is_some_and(|grade| grade.automatic && grade.attempt == self.outcome.counted);

        let needs_grading = if facts.awaits_answers && (self.is_new_work || self.is_switched() || lost_score) {
            true
        } else if self.is_switched() {
            score.is_none()
        } else if is_automatic && facts.cell.needs_grading && !facts.awaits_answers {
            false
        } else {
            return Ok(());
        };
        counts::set_needs_grading(tx, facts.assignment, self.user_id, needs_grading)
    }

    /// Returns true if the tests must deliver their result for the attempt that counts now.
    fn needs_test_result(&self) -> bool {
        // If a rubric grade moves to another attempt, the tests must fill in that attempt's rubric scores.
        if self.facts.given.is_none()
            && let Some(grade) = &self.facts.grade
            && let Some(score) = self.counted_score()
            && grade.by_rubric
            && grade.attempt != score.attempt
        {
            return true;
        }

        self.is_switched()
    }

    /// Returns the attempts whose lateness or late days have changed.
    fn changed_attempts(&self) -> impl Iterator<Item = SubmissionRecord> {
        self.work.attempts.iter().filter_map(|attempt| {
            let before = &self.facts.submissions[&attempt.number];
            let status = JudgementRecord { due_at_ms: attempt.effective_due_ms(), late: self.work.is_late(attempt) };
            let matches_receipt = status.due_at_ms == before.due_at_ms && status.late == before.late;
            let eased = if matches_receipt { None } else { Some(status) };

            let late_days = match self.outcome.score {
                Some(score) if score.attempt == attempt.number => score.units,
                _ if self.outcome.counted == attempt.number => self.outcome.units,
                _ => 0,
            };

            if eased == before.eased && late_days == before.late_days {
                return None;
            }
            Some(SubmissionRecord { eased, late_days, ..before.clone() })
        })
    }

    /// Stores which attempt counts for the grade, unless a person chose it. The latest attempt counts by default, so no
    /// record is stored for it.
    fn write_counted(&self, tx: &mut Tx<'_, '_>) {
        let attempt = self.outcome.counted;
        let is_quiz = quiz::is_quiz(self.facts.assignment);
        let has_result = self.work.attempts.iter().any(|it| it.number == attempt && it.result.is_some());
        let kept = is_quiz || (self.work.selection == Selection::Best && has_result);
        let record = CountedRecord { attempt, kept, ..CountedRecord::default() };
        let record = if attempt == self.facts.last_attempt() { None } else { Some(record) };

        let is_chosen = !is_quiz && self.work.selection == Selection::Chosen(attempt);
        if is_chosen || record == self.facts.counted {
            return;
        }

        let key = (self.facts.assignment.id(), self.user_id);
        match record {
            Some(record) => tx.put(tables::Counted, key, &record),
            None => tx.delete(tables::Counted, key),
        }
    }

    fn write_cell(&self, tx: &mut Tx<'_, '_>) -> StoreResult<()> {
        let Some(counted) = self.work.attempts.iter().find(|it| it.number == self.outcome.counted) else {
            return Ok(());
        };
        let after = Cell {
            late: self.work.is_late(self.work.first_of(counted)),
            late_days: self.outcome.units,
            wants_late_days: self.work.wants_units(),
            paid_on_time: self.outcome.paid_on_time,
            ..self.facts.cell
        };

        if after == self.facts.cell {
            return Ok(());
        }
        gradebook_cells::change(tx, self.facts.assignment, self.user_id, |cell| *cell = after)
    }

    fn write_grade(&self, tx: &mut Tx<'_, '_>, is_eased: bool, summary: &mut Summary<'a>) -> Result<()> {
        let Self { facts, user_id, .. } = *self;
        let assignment = facts.assignment;
        let before = facts.grade.as_ref();
        let after = self.record(tx)?;
        if before == after.as_ref() {
            return Ok(());
        }

        let cause = self.keeper.occasion.cause;
        match &after {
            Some(after) => put_grade(tx, assignment, before, after, cause)?,
            None => remove_grade(tx, assignment, user_id, before, cause).map(drop)?,
        }
        if facts.given.is_some() {
            return Ok(());
        }

        if let Some(pinned) = after.as_ref().filter(|after| after.is_frozen)
            && before.is_some_and(|before| before.is_pinned && !before.is_frozen)
            && self.keeper.occasion.is_idle
        {
            grade_review::note_pinned(tx, assignment, pinned, self.outcome.score.map(|score| score.points()))?;
        }

        let old_bytes = before.map_or(0, |grade| grade.feedback.len());
        let new_bytes = after.as_ref().map_or(0, |grade| grade.feedback.len());
        if old_bytes != new_bytes {
            usage::free_text(tx, assignment.course_id(), None, old_bytes)?;
            usage::add_text(tx, assignment.course_id(), None, new_bytes)?;
        }

        let is_missing = |grade: &GradeRecord| Origin::of(grade) == Origin::Missing;
        match (before, &after) {
            (None, Some(after)) if is_missing(after) => {
                let work = summary.of(assignment);
                work.score = after.entered_score;
                work.scored.push(user_id.into());
            }
            (Some(before), None) if is_missing(before) => {
                let work = summary.of(assignment);
                let list = if self.outcome.counted == 0 { &mut work.not_due } else { &mut work.submitted };
                list.push(user_id.into());
            }

            // No audit entry is needed if the student's own work caused the new automatic score.
            (_, Some(after)) if self.is_new_work && after.automatic && !after.is_frozen => {}
            _ => return report_grade(tx, self.course, assignment, before, after.as_ref(), is_eased),
        }

        let is_posted = after.as_ref().or(before).is_some_and(|grade| grade.posted);
        emit_event(tx, assignment, user_id, is_posted);
        Ok(())
    }

    /// Builds the grade to store, if the student has one.
    fn record(&self, tx: &Tx<'_, '_>) -> Result<Option<GradeRecord>> {
        if let Some(given) = &self.facts.given {
            return Ok(self.keeper.settle(given.clone()));
        }

        let mut feedback = None;
        if let Some(score) = self.outcome.score.filter(|score| score.source == Source::Quiz) {
            feedback = self.facts.quiz_feedback.get(&score.attempt);
        }
        if let Some(before) = &self.facts.grade
            && self.outcome.score.is_none_or(|score| self.is_same_grade(before, score, feedback))
        {
            let after = self.keeper.settle(before.clone());
            return Ok(after.map(|after| revised(before, after, tx.now_ms())));
        }

        let Some(score) = self.outcome.score else { return Ok(None) };
        let feedback = feedback.or_else(|| self.comment()).cloned().unwrap_or_default();
        Ok(self.keeper.settle(self.automatic_record(tx, score.source, feedback)?))
    }

    /// Returns true if `score` only recalculates the stored grade, and false if it is a new automatic grade.
    fn is_same_grade(&self, before: &GradeRecord, score: Score, feedback: Option<&String>) -> bool {
        if self.facts.source(before) != score.source {
            return false;
        }

        let is_rescored = self.is_new_work && before.raw_score != Some(score.entered);
        let is_same_work = !before.automatic || (before.attempt == score.attempt && !is_rescored);
        is_same_work && feedback.is_none_or(|feedback| *feedback == before.feedback)
    }

    /// Returns the feedback that outlasts a new automatic score. Feedback on written answers stays with its attempt.
    fn comment(&self) -> Option<&String> {
        let before = self.facts.grade.as_ref()?;
        if before.attempt == 0 || self.facts.quiz_feedback.contains_key(&before.attempt) {
            return None;
        }
        Some(&before.feedback)
    }

    /// Builds a new automatic grade, without its score.
    fn automatic_record(&self, tx: &Tx<'_, '_>, source: Source, feedback: String) -> Result<GradeRecord> {
        let assignment = self.facts.assignment;
        let before = self.facts.grade.as_ref();
        let mut posts = grade::posts_automatically(assignment);
        if source != Source::Missing && quiz::is_quiz(assignment) {
            let settings = quiz::read(&*tx.store, assignment)?.and_then(|quiz| quiz.settings).unwrap_or_default();
            posts &= settings.scores() == ResultsWhen::AfterAttempt;
        }

        // The score for missing work may be posted even if a quiz hides its scores. The grade that replaces it must not
        // inherit that posted state.
        let inherited = before.filter(|before| posts || before.attempt > 0);
        let (posted, posted_at_ms) = grade::posting_state(posts, inherited, tx.now_ms());
        Ok(GradeRecord {
            course_id: assignment.course_id.clone(),
            assignment_id: assignment.assignment_id.clone(),
            user_id: self.user_id.into(),
            graded_at_ms: tx.now_ms(),
            posted,
            posted_at_ms,
            revision: grade::next_revision(&*tx.store, assignment.id(), self.user_id, before)?,
            automatic: true,
            feedback,
            feedback_file_ids: before.map_or_default(|grade| grade.feedback_file_ids.clone()),
            ..GradeRecord::default()
        })
    }
}

/// Gives a recalculated grade its next revision, if it shows anything new.
fn revised(before: &GradeRecord, after: GradeRecord, now_ms: i64) -> GradeRecord {
    let is_changed = before.entered_score != after.entered_score
        || before.points_deducted != after.points_deducted
        || before.attempt != after.attempt
        || before.late_waived != after.late_waived;
    if !is_changed {
        return after;
    }

    GradeRecord {
        // A grader who loaded the grade before the recalculation can still save an edit without a conflict.
        given_revision: Some(before.given_revision.unwrap_or(before.revision)),
        given_at_ms: Some(grade::given_at_ms(before)),
        revision: before.revision + 1,
        graded_at_ms: now_ms,
        ..after
    }
}

/// Makes the grades that this log entry has frozen so far count as frozen by the previous one. The consent of the
/// entry's own command then doesn't cover them.
pub(crate) fn backdate_freezes(tx: &mut Tx<'_, '_>) -> StoreResult<()> {
    let index = tx.context.index;
    let changed = tx.store.changes(Table::Grades, &[], None, Order::Ascending).filter_map(|(_, bytes)| bytes);
    let grades: Vec<GradeRecord> = changed.map(|bytes| decode(Table::Grades, bytes)).collect::<StoreResult<_>>()?;
    for mut grade in grades {
        if let Some(kept) = grade.kept.as_mut().filter(|kept| kept.index == index) {
            kept.index = index.saturating_sub(1);
            tx.put(tables::Grades, (grade.assignment_id(), grade.user_id()), &grade);
        }
    }
    Ok(())
}

/// Audits a grade that the rules have changed, frozen or unfrozen, and notifies watchers.
fn report_grade(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    before: Option<&GradeRecord>,
    after: Option<&GradeRecord>,
    is_eased: bool,
) -> Result<()> {
    let Some(grade) = after.or(before) else { return Ok(()) };
    let was_frozen = before.is_some_and(|grade| grade.is_frozen);
    let is_frozen = after.is_some_and(|grade| grade.is_frozen);
    let old = before.map(grade::score);
    let new = after.map(grade::score);

    let action = if is_eased && new > old {
        "grade.ease"
    } else if new != old {
        "grade.recalculate"
    } else if is_frozen && !was_frozen {
        "grade.freeze"
    } else if was_frozen && !is_frozen {
        "grade.unfreeze"
    } else {
        return Ok(());
    };

    let reason = match action {
        "grade.ease" => audit_messages::by_the_current_due_date(),
        "grade.freeze" => audit_messages::rules_would_lower(),
        _ => audit_messages::by_the_current_rules(),
    };

    let before = &before.map_or_else(audit_messages::no_grade, grade::describe);
    let after = &after.map_or_else(audit_messages::no_grade, grade::describe);
    let student = lookup::person(&*tx.store, grade.user_id())?;
    Report { student: &student, action, reason: &reason }.audit(tx, course, assignment, before, after)?;
    emit_event(tx, assignment, grade.user_id(), grade.posted && new != old);
    Ok(())
}
