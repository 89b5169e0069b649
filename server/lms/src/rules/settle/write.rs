//! Stores a student's recalculated grades where they differ from the old ones. Also updates the grading counts, writes
//! audit entries and emits events.

use std::collections::BTreeMap;

use lectern_grading::derive::{Outcome, Score, Selection, Source, Work};
use lectern_proto::internal::v1::{
    AssignmentRecord, CountedRecord, CourseRecord, FrozenRecord, GradeRecord, JudgementRecord, SubmissionRecord,
    UnscaledRecord,
};
use lectern_proto::v1::{EventKind, ResultsWhen};

use crate::access::context::{Audience, Tx};
use crate::records::gradebook_rows::Cell;
use crate::records::origin::Origin;
use crate::records::quizzes::quiz;
use crate::records::{curves, effective_attempt, grade};
use crate::rules::settle::cause::{Cause, Verdict};
use crate::rules::settle::facts::Facts;
use crate::rules::settle::student::Student;
use crate::rules::{anonymity, audit, checks, counts, deadline_sweep, gradebook_cells, missing, stored_files, usage};
use crate::store::phrases::{Value, audit_messages};
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::tables::Table;
use crate::store::{Order, StoreResult, decode, lookup, tables};

/// Stores a grade without recalculating it, and updates the grading counts and the gradebook. If the score changed, the
/// caller is responsible for the recalculation. If `cause` doesn't allow the change, the stored score stays.
pub(crate) fn put_grade(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: Option<&GradeRecord>,
    after: &GradeRecord,
    cause: Cause,
) -> StoreResult<()> {
    if admit(tx, assignment, before, Some(after), cause)? {
        store(tx, assignment, before, after)?;
    }
    Ok(())
}

/// Returns true if `cause` allows a change. Freezes the grade if the change lacks consent.
fn admit(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: Option<&GradeRecord>,
    after: Option<&GradeRecord>,
    cause: Cause,
) -> StoreResult<bool> {
    let Some(before) = before else { return Ok(true) };
    let verdict = cause.judge(before, after);
    if verdict == Verdict::Freeze {
        let frozen = GradeRecord { frozen: Some(frozen_mark(tx, before)), ..before.clone() };
        store(tx, assignment, Some(before), &frozen)?;
    }
    Ok(verdict == Verdict::Allow)
}

fn store(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: Option<&GradeRecord>,
    after: &GradeRecord,
) -> StoreResult<()> {
    tx.put(tables::Grades, (assignment.id(), after.user_id()), after);

    // Skip the gradebook update if nothing that it shows has changed, e.g. if only the feedback files differ.
    if let Some(before) = before
        && before.revision == after.revision
        && before.posted == after.posted
        && before.frozen == after.frozen
        && before.points_possible == after.points_possible
    {
        return Ok(());
    }
    counts::grade_changed(tx, assignment, before, after)
}

/// Removes a grade, but remembers its revision so that the next grade continues the numbering. Otherwise a grader who
/// loaded the removed grade could pass the revision check and overwrite the next one.
///
/// Returns false if `cause` doesn't allow the removal.
pub(crate) fn remove_grade(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    before: Option<&GradeRecord>,
    cause: Cause,
) -> Result<bool> {
    if !admit(tx, assignment, before, None, cause)? {
        return Ok(false);
    }
    if let Some(before) = before {
        for file_id in &before.feedback_file_ids {
            stored_files::delete_file(tx, file_id)?;
        }
    }

    let assignment_id = assignment.id();
    let revision = grade::next_revision(&*tx.store, assignment_id, user_id, before)?;
    tx.delete(tables::Grades, (assignment_id, user_id));
    tx.put_raw(tables::RemovedGrades, (assignment_id, user_id), revision.to_be_bytes().into());
    counts::grade_removed(tx, assignment, user_id, before)?;

    let has_work = effective_attempt::attempt(&*tx.store, assignment_id, user_id)? > 0;
    counts::set_needs_grading(tx, assignment, user_id, has_work)?;
    Ok(true)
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
    mut student: Student<'a>,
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
            cause: student.causes[at],
            keeps_stored: student.keeps_stored,
            protected_points: student.protected_points(at),
        };
        writer.write(tx, student.is_fixed(at), summary)?;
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
    cause: Cause,
    /// See [`Student::keeps_stored`].
    keeps_stored: bool,
    /// See [`Student::protected_points`].
    protected_points: Option<i64>,
}

impl<'a> Writer<'_, 'a> {
    fn write(&self, tx: &mut Tx<'_, '_>, is_fixed: bool, summary: &mut Summary<'a>) -> Result<()> {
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
        if !is_fixed {
            self.write_grade(tx, is_eased, summary)?;
        }

        self.update_grading_queue(tx)?;
        if self.needs_test_result() {
            checks::outcome::redeliver(tx, assignment, user_id, outcome.counted)?;
        }

        if let Some(before) = before_easing {
            let before = effective_attempt::describe_lateness(&before);
            let after = effective_attempt::of(&*tx.store, assignment.id(), user_id)?;
            let after = effective_attempt::describe_lateness(&after);
            if before != after {
                let change = AuditedChange { action: "submission.ease", before: &before, after: &after };
                write_audit(tx, self.course, assignment, user_id, change, &audit_messages::by_the_current_due_date())?;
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

        self.is_switched() && (self.is_new_work || self.work.frozen.is_none())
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
            late: self.work.is_late(counted),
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
        let after = self.outcome.score.map(|score| self.record(tx, score)).transpose()?;
        if before == after.as_ref() {
            return Ok(());
        }

        match &after {
            Some(after) => put_grade(tx, assignment, before, after, self.cause)?,
            None => remove_grade(tx, assignment, user_id, before, self.cause).map(drop)?,
        }
        if facts.given.is_some() {
            return Ok(());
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
            (_, Some(after)) if self.is_new_work && after.automatic && after.frozen.is_none() => {}
            _ => return report_grade(tx, self.course, assignment, before, after.as_ref(), is_eased),
        }

        let is_posted = after.as_ref().or(before).is_some_and(|grade| grade.posted);
        emit_event(tx, assignment, user_id, is_posted);
        Ok(())
    }

    /// Builds the grade record for a derived score.
    fn record(&self, tx: &Tx<'_, '_>, score: Score) -> Result<GradeRecord> {
        if let Some(given) = &self.facts.given {
            return Ok(self.given_record(tx, given, score));
        }

        let feedback = if score.source == Source::Quiz { self.facts.quiz_feedback.get(&score.attempt) } else { None };
        if let Some(before) = &self.facts.grade
            && self.is_same_grade(before, score, feedback)
        {
            return Ok(self.recalculated_record(tx, before, score));
        }

        let feedback = feedback.or_else(|| self.comment()).cloned().unwrap_or_default();
        let automatic = self.automatic_record(tx, score.source, feedback)?;
        let mut after = self.with_score(automatic, score);
        if self.work.frozen.is_some()
            && let Some(before) = &self.facts.grade
        {
            after.frozen = Some(frozen_mark(tx, before));
        }

        Ok(after)
    }

    /// Returns `record` with the derived score, and not frozen.
    fn with_score(&self, record: GradeRecord, score: Score) -> GradeRecord {
        let record = GradeRecord {
            attempt: score.attempt,
            late_waived: score.waived,
            points_possible: Some(self.work.possible),
            frozen: None,
            skipped_curve_ids: self.facts.skipped_curve_ids.clone(),
            ..record
        };
        curves::with_score(record, &score)
    }

    /// Builds the record for a score that is being entered.
    fn given_record(&self, tx: &Tx<'_, '_>, given: &GradeRecord, score: Score) -> GradeRecord {
        let before = match &self.facts.grade {
            Some(before) if self.work.frozen.is_some() => before,
            _ => return self.with_score(given.clone(), score),
        };

        let mut mark = frozen_mark(tx, before);
        let mut base = given;
        if !self.keeps_stored {
            mark.rubric_score = None;
        } else if given.by_rubric && before.by_rubric && given.attempt == before.attempt {
            mark.rubric_score = Some(curves::raw_score(given));
        } else {
            // Another attempt's score is turned down, so the stored grade stays, with the total behind it.
            base = before;
        }

        GradeRecord { frozen: Some(mark), ..self.with_score(base.clone(), score) }
    }

    /// Returns true if `score` only recalculates the stored grade, and false if it is a new automatic grade.
    fn is_same_grade(&self, before: &GradeRecord, score: Score, feedback: Option<&String>) -> bool {
        if self.facts.stored_score().is_none_or(|stored| stored.source != score.source) {
            return false;
        }
        if self.work.frozen.is_some() {
            return true;
        }

        let is_rescored = self.is_new_work && curves::raw_score(before) != score.entered;
        let is_same_work = !before.automatic || (before.attempt == score.attempt && !is_rescored);
        is_same_work && feedback.is_none_or(|feedback| *feedback == before.feedback)
    }

    /// Builds the record for a stored grade under the current rules.
    fn recalculated_record(&self, tx: &Tx<'_, '_>, before: &GradeRecord, score: Score) -> GradeRecord {
        let mut after = self.with_score(before.clone(), score);
        if self.work.frozen.is_some() {
            // If the frozen score was scaled, remember the rubric's total behind it.
            let mut mark = frozen_mark(tx, before);
            let total = curves::raw_score(before);
            if before.by_rubric && score.entered != total {
                mark.rubric_score.get_or_insert(total);
            }

            after.frozen = Some(mark);
        }
        after.unscaled = self.unscaled(before, &after);

        let is_changed = before.entered_score != after.entered_score
            || before.points_deducted != after.points_deducted
            || before.attempt != after.attempt
            || before.late_waived != after.late_waived;
        if is_changed {
            // Remember the revision from before the recalculation, so that a grader who loaded it can still save an
            // edit without a conflict.
            after.given_revision = Some(before.given_revision.unwrap_or(before.revision));
            after.given_at_ms = Some(grade::given_at_ms(before));
            after.revision = before.revision + 1;
            after.graded_at_ms = tx.now_ms();
        }

        after
    }

    /// Returns the points that a typed score was meant for, for as long as it waits to be scaled to other points.
    fn unscaled(&self, before: &GradeRecord, after: &GradeRecord) -> Option<UnscaledRecord> {
        let is_agreed = self.cause == Cause::Consent && after.frozen.is_none();
        let unscaled = if let Some(points_possible) = self.protected_points
            && grade::is_typed(self.facts.assignment, before)
        {
            before.unscaled.or(Some(UnscaledRecord { points_possible, points_deducted: before.points_deducted }))
        } else if is_agreed || after.points_deducted > before.points_deducted {
            None
        } else {
            before.unscaled
        };

        unscaled.filter(|it| it.points_possible != self.work.possible)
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

/// Returns the mark that freezes this grade. An already frozen grade keeps its mark, and a grade from before
/// release 0.3 gets the log index 0.
pub(super) fn frozen_mark(tx: &Tx<'_, '_>, grade: &GradeRecord) -> FrozenRecord {
    let index = if grade.points_possible.is_some() { tx.context.index } else { 0 };
    grade.frozen.unwrap_or(FrozenRecord { index, rubric_score: None })
}

/// Makes the grades that this log entry has frozen so far count as frozen by the previous one. The consent of the
/// entry's own command then doesn't cover them.
pub(crate) fn backdate_freezes(tx: &mut Tx<'_, '_>) -> StoreResult<()> {
    let index = tx.context.index;
    let changed = tx.store.changes(Table::Grades, &[], None, Order::Ascending).filter_map(|(_, bytes)| bytes);
    let grades: Vec<GradeRecord> = changed.map(|bytes| decode(Table::Grades, bytes)).collect::<StoreResult<_>>()?;
    for mut grade in grades {
        if let Some(frozen) = grade.frozen.as_mut().filter(|frozen| frozen.index == index) {
            frozen.index = index.saturating_sub(1);
            tx.put(tables::Grades, (grade.assignment_id(), grade.user_id()), &grade);
        }
    }
    Ok(())
}

/// Audits a grade that the rules have changed, frozen or unfrozen, and notifies watchers.
pub(super) fn report_grade(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    before: Option<&GradeRecord>,
    after: Option<&GradeRecord>,
    is_eased: bool,
) -> Result<()> {
    let Some(grade) = after.or(before) else { return Ok(()) };
    let was_frozen = before.is_some_and(|grade| grade.frozen.is_some());
    let is_frozen = after.is_some_and(|grade| grade.frozen.is_some());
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
    write_audit(tx, course, assignment, grade.user_id(), AuditedChange { action, before, after }, &reason)?;
    emit_event(tx, assignment, grade.user_id(), grade.posted && new != old);
    Ok(())
}

#[derive(Clone, Copy)]
struct AuditedChange<'a> {
    action: &'a str,
    before: &'a dyn Value,
    after: &'a dyn Value,
}

fn write_audit(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    AuditedChange { action, before, after }: AuditedChange<'_>,
    reason: &dyn Value,
) -> StoreResult<()> {
    let subject = format!("{}/{} {}", course.slug, assignment.slug, lookup::person(&*tx.store, user_id)?.username);
    let entry = audit::Entry { course_id: course.id(), action, subject: &subject, before, after, reason };
    anonymity::write_audit(tx, assignment, user_id, entry)
}

/// Emits a grade event. A student must not learn that an unposted grade exists.
fn emit_event(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, user_id: &UserId, to_student: bool) {
    let audience = if to_student { Audience::UserAndStaff(user_id.into()) } else { Audience::StaffOf(user_id.into()) };
    tx.event(EventKind::Grade, assignment.course_id(), &assignment.assignment_id, audience);
}
